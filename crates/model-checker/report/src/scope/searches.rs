//! Lists each search of a check with its reason, work and time, for `--verbose`.
//!
//! A check runs several searches: some for its verdicts, and others afterwards for *advice*, such as a suggested fix. The *meter* of
//! the check has one entry for each search. *Work* is counted in states and transitions. A search with real durations counts *zones*
//! (sets of timer values) instead of states, and a search for any number of clients counts *views* (parts of states).

use fencepost_check::CheckResult;
use fencepost_document::wording::{counted, grouped};
use fencepost_output::terminal::wrapped;
use fencepost_search::meter::{End, Entry, Purpose, Unit, Work};
use fencepost_trace::escape::printable;

/// Returns one line for each search that was made for the verdicts.
pub(crate) fn lines(check: &CheckResult) -> Vec<String> {
    lines_where(check, |entry| !is_for_advice(entry))
}

/// The work of all searches of a model's checks, and the searches that followed their verdicts.
pub(crate) fn summary(checks: &[CheckResult]) -> String {
    summary_where(checks, is_for_advice)
}

fn summary_where(checks: &[CheckResult], is_listed: fn(&Entry) -> bool) -> String {
    let each = checks.iter().map(|check| check.plan.meter.total());
    let mut text = total(each.fold(Work::default(), |sum, work| sum + work));
    for line in checks
        .iter()
        .flat_map(|check| lines_where(check, is_listed))
    {
        text += &(wrapped(&printable(&line), "  ", "    ") + "\n");
    }
    text
}

/// "Total work: 3 searches, 900 states, 2,000 transitions.", with its line break.
pub fn total(work: Work) -> String {
    let searches = if work.searches == 1 {
        "search"
    } else {
        "searches"
    };
    let mut parts = vec![
        format!("{} {searches}", work.searches),
        amount(work.states, "state"),
        amount(work.transitions, "transition"),
    ];
    parts.extend((work.comparisons > 0).then(|| amount(work.comparisons, "zone comparison")));
    wrapped(&format!("Total work: {}.", parts.join(", ")), "", "  ") + "\n"
}

fn amount(count: u64, noun: &str) -> String {
    counted(grouped(usize::try_from(count).unwrap_or(usize::MAX)), noun)
}

fn is_for_advice(entry: &Entry) -> bool {
    matches!(
        entry.purposes.first(),
        Some(Purpose::Acceptance | Purpose::Fix | Purpose::Comparison | Purpose::Fault(_))
    )
}

fn lines_where(check: &CheckResult, is_listed: fn(&Entry) -> bool) -> Vec<String> {
    let entries = check.plan.meter.entries().into_iter().filter(is_listed);
    entries.map(|entry| line(check, &entry)).collect()
}

fn line(check: &CheckResult, entry: &Entry) -> String {
    let names = Vec::from_iter(entry.asked.iter().map(|id| id.name()));
    let properties = check.plan.properties.iter();
    let mut built_in = properties.filter(|id| id.built_in().is_some());
    let names = match names.len() {
        0 => "no property".to_owned(),
        1..=3 => names.join(", "),
        _ if built_in.all(|id| entry.asked.contains(id)) => "built-in properties".to_owned(),
        count => format!("{count} properties"),
    };
    let unit = match entry.unit {
        Unit::State => "state",
        Unit::Zone => "zone",
        Unit::View => "view",
    };
    let end = match entry.end {
        End::Finished => "",
        End::CutOff => "cut off after ",
        End::Abandoned => "abandoned after ",
    };
    format!(
        "{}{} ({names}): {end}{}, {:.2} s",
        entry.reason,
        String::from_iter(entry.purposes.iter().map(context)),
        amount(entry.work.states, unit),
        entry.time.as_secs_f64()
    )
}

/// Words why a search was made on a changed model. *Lockstep* is the assumption that each thread takes one step per tick.
fn context(purpose: &Purpose) -> String {
    let phrase = match purpose {
        Purpose::FasterSteps => "without lockstep",
        Purpose::Clients(count) => &format!("with {}", counted(count, "client")),
        Purpose::WorkAlone => "without the lock",
        Purpose::Acceptance => "for an accepted violation",
        Purpose::Fix => "for a fix",
        Purpose::Comparison => "for the comparison",
        Purpose::Fault(name) => &format!("to try {name}"),
    };
    format!(", {phrase}")
}
