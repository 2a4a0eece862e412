//! Builds the note that follows a search which a limit has stopped. The note says how to make the
//! search smaller.
//!
//! It samples the model's states, and names the variables that take the most distinct values. It
//! then tries smaller settings, such as one server fewer, and suggests the settings that save the
//! most bits per state. A model with real durations is not sampled, and gets only the advice to
//! reduce its clients, servers or pauses.

use std::time::{Duration, Instant};

use fencepost_check::{CheckPlan, Search};
use fencepost_document::wording::listed;
use fencepost_language::settings::Override;
use fencepost_loader::ModelFile;
use fencepost_search::size::Size;
use fencepost_search::{Limit, Limits, Undecided};

/// The largest number of states that are sampled.
const SAMPLE: usize = 20_000;

/// The largest number of variables, and of settings, that the note names.
const SHOWN: usize = 4;

/// How long the estimate may take after a timeout or Ctrl-C.
const GRACE: Duration = Duration::from_millis(500);

/// Returns the note. Returns `None` if the search was complete, or if the estimate has no result in
/// the time that is left.
pub(super) fn note(file: &ModelFile, plan: &CheckPlan, search: &Search) -> Option<String> {
    // `Confirming` means that all states were searched, and the limit came while possible
    // violations were being confirmed. The size of the search was then not the cause.
    if search
        .found
        .undecided
        .values()
        .any(|it| *it == Undecided::Confirming)
    {
        return None;
    }
    let limits = match search.found.limit()? {
        Limit::States(_) => Limits::default(),
        _ => Limits {
            time: Some(GRACE),
            ..Limits::default()
        },
    };
    let limits = limits.begun();
    let variant = plan.variant.as_deref();
    // Each candidate is a smaller setting that the model accepts, paired with the program that
    // results.
    let settings = file.settings(variant, &plan.overrides).ok()?.smaller();
    let candidates = settings
        .into_iter()
        .take_while(|_| limits.is_over(Instant::now()).is_none())
        .filter_map(|setting| {
            let overrides = [&plan.overrides[..], std::slice::from_ref(&setting)].concat();
            Some((file.program(variant, &overrides).ok()?, setting))
        });
    if plan.model.program.timing.is_some() {
        let is_count = |it: &Override| {
            matches!(
                it.key().rsplit('.').next(),
                Some("copies" | "servers" | "pauses")
            )
        };
        let settings = candidates.map(|it| it.1).filter(is_count);
        let cause = "note: with real durations, the search grows with the number of clients, \
             servers and faults, and not with the length of the durations";
        return Some(cause.to_owned() + &advice(settings, &plan.overrides));
    }
    // Sampling the states may take only half of the time, which leaves the rest for trying the
    // settings.
    let half = Limits {
        time: limits.time.map(|it| it / 2),
        ..limits.clone()
    };
    let size = Size::estimate(
        &search.query.keyed_task(),
        SAMPLE.min(search.found.statistics.states.saturating_mul(4)),
        &half,
    )?;
    let largest = size.variables.iter().take(SHOWN);
    let largest: Vec<_> = largest
        .map(|(name, values)| format!("`{name}` ({values})"))
        .collect();
    // Pairs of the bits that a setting saves per state and the setting, with the largest saving
    // first.
    let mut savings: Vec<_> = candidates
        .filter_map(|(program, setting)| Some((size.saving(&program, &limits)?, setting)))
        .filter(|it| it.0 > 0.0)
        .collect();
    savings.sort_by(|one, other| other.0.total_cmp(&one.0));
    (!largest.is_empty()).then(|| {
        let advice = advice(savings.into_iter().map(|it| it.1), &plan.overrides);
        format!(
            "note: in a sample of the states, the variables with the most distinct values are \
             {}{advice}",
            largest.join(", ")
        )
    })
}

/// Suggests the settings as `--set` options. `given` has the overrides that the user has already
/// passed.
fn advice(settings: impl Iterator<Item = Override>, given: &[Override]) -> String {
    let settings: Vec<_> = settings.take(SHOWN).collect();
    let option = |it: &Override| format!("--set {}", it.argument());
    let options: Vec<_> = settings.iter().map(option).collect();
    let is_given = |it: &Override| given.iter().any(|old| old.key() == it.key());
    let replacing = if settings.iter().any(is_given) {
        ", instead of your `--set` for the same key"
    } else {
        ""
    };
    if options.is_empty() {
        String::new()
    } else {
        format!(
            "\n  to shrink the search, try {}{replacing}\n  this changes the model, so the \
             results can differ, and a shorter timeout can even make the search larger",
            listed(&options, "or")
        )
    }
}
