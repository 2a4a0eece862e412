//! Compares "safe whatever the lock does", and the safe cells of a table, with the full search.

mod cells;
mod random;

use fencepost::{Checker, Property, Verdict};
use fencepost_check::Request;
use fencepost_loader::{ModelFile, Override};
use fencepost_search::{Fast, Limits};
use fencepost_semantics::property::PropertyId;
use fencepost_test_support::rng::{each_seed, seeds};

use self::random::Departure;

/// Enough for the proof of the work alone with any number of clients.
const MAX_STATES: usize = 150_000;

/// What the two checks of a model have in common.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Agreement {
    SafeWhateverTheLockDoes,
    SafeWithThisLock,
    Violated,
    Undecided,
}

fn compare(
    seed: u64,
    departure: Option<Departure>,
    settings: &[(&str, &str)],
) -> Result<Agreement, String> {
    let text = random::text(seed, departure);
    let failure = |reason: String| format!("{departure:?} {settings:?}: {reason}\n{text}");
    let checker = || {
        let checker = Checker::from_toml("model.toml", &text)?;
        let checker =
            (settings.iter()).fold(checker, |checker, (key, value)| checker.set(key, value));
        Ok(checker.threads(1).max_states(MAX_STATES))
    };
    let default = checker().and_then(|checker| checker.run());
    let default = default.map_err(|error| failure(error.to_string()))?;
    let mut harms = vec![Property::LostUpdate, Property::DuplicateEffect];
    harms.retain(|harm| !matches!(default.verdict(*harm), Verdict::NotChecked(_)));
    assert!(!harms.is_empty(), "{text}\n{default}");
    let words = Vec::from_iter(default.to_string().split_whitespace().map(str::to_owned));
    let by_default = (words.join(" ")).contains("The data is safe whatever the lock does");

    let mut agreement = if by_default {
        Agreement::SafeWhateverTheLockDoes
    } else {
        Agreement::SafeWithThisLock
    };
    let full = full_search(&text, settings, &harms).map_err(&failure)?;
    for (harm, expected) in harms.iter().zip(full) {
        let found = default.verdict(*harm);
        let is_proof = found.holds() || matches!(found, Verdict::Vacuous(_));
        let is_violated = expected.counterexample().is_some();
        if is_proof && is_violated || found == Verdict::Violated && expected.is_proof() {
            let (name, expected) = (harm.name(), expected.word());
            return Err(failure(format!(
                "{name} is {found}, but {expected} in the full search"
            )));
        }
        if is_violated {
            agreement = Agreement::Violated;
        } else if !expected.is_proof() && agreement != Agreement::Violated {
            agreement = Agreement::Undecided;
        }
    }
    Ok(agreement)
}

/// The verdicts of a search of the whole model.
fn full_search(
    text: &str,
    settings: &[(&str, &str)],
    harms: &[Property],
) -> Result<Vec<fencepost_search::Verdict>, String> {
    let file = ModelFile::parse("model.toml", text).unwrap();
    let option = |(key, value): &(&str, &str)| Override::parse(&format!("{key}={value}")).unwrap();
    let overrides = Vec::from_iter(settings.iter().map(option));
    let named = Vec::from_iter(harms.iter().map(|harm| PropertyId::from(harm.name())));
    let plan = Request::new(&file, &overrides, &named).plan(None).unwrap();
    let limits = Limits {
        states: Some(MAX_STATES),
        ..Limits::default()
    };
    let search = plan.queries()[0].search(&Fast::default(), &limits);
    let search = search.map_err(|failure| failure.message)?;
    Ok(named.iter().map(|id| search.verdict(*id)).collect())
}

#[test]
#[ignore = "slow"]
fn the_full_search_confirms_the_proof_without_the_lock() {
    let results = each_seed(seeds(4, 120), |seed| compare(seed, None, &[]));
    let confirmed = results
        .iter()
        .filter(|result| **result == Agreement::SafeWhateverTheLockDoes);
    assert!(2 * confirmed.count() >= results.len(), "{results:?}");
}

#[test]
#[ignore = "slow"]
fn the_proof_without_the_lock_covers_a_late_commit_and_the_rows() {
    let early = [("unlock", "before-commit"), ("storage-timeout", "2")];
    let crash = [("only-fault", "crash"), ("storage-delay", "1")];
    for settings in [&early[..], &crash, &[("only-fault", "lost-answer")]] {
        let results = each_seed(seeds(2, 30), |seed| compare(seed, None, settings));
        let is_confirmed = results.contains(&Agreement::SafeWhateverTheLockDoes);
        assert!(is_confirmed, "{settings:?}: {results:?}");
    }
}

/// Each seed draws models until the departure has done its harm, or has been compared if none is known.
#[test]
#[ignore = "slow"]
fn a_departure_from_the_work_alone_hides_no_violation() {
    const DRAWS: u64 = 20;
    for departure in Departure::ALL {
        each_seed(seeds(1, 8), |seed| {
            for draw in 0..DRAWS {
                match compare(seed * DRAWS + draw, Some(departure), &[])? {
                    Agreement::Violated => return Ok(()),
                    Agreement::Undecided => {}
                    _ if departure.can_harm() => {}
                    _ => return Ok(()),
                }
            }
            Err(format!(
                "{departure:?}: none of {DRAWS} models was decided as expected"
            ))
        });
    }
}
