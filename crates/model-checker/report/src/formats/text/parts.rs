//! The paragraphs that the text reports on a configuration and on a variant have in common.
//!
//! A model with real durations is searched by the *zone engine*. It stores *zones*, which are sets
//! of states that differ only in their times.

use fencepost_check::CheckResult;
use fencepost_document::wording::{counted, grouped};
use fencepost_output::terminal::wrapped;

use crate::options::ReportOptions;

/// The error of a check without any property, after an empty line, or nothing.
pub(super) fn empty_check(check: &CheckResult, indent: &str, options: &ReportOptions) -> String {
    let error = |message| {
        let message = wrapped(&format!("error: {message}"), indent, indent);
        format!("\n{}\n", options.paint().bad(&message))
    };
    check.empty_check().map(error).unwrap_or_default()
}

/// The size of the search, as in "3,179 states". If a limit has stopped the search, the count is
/// approximate, because it depends on the timing of threads.
pub(super) fn stored(check: &CheckResult) -> String {
    let about = check.cut_off().map_or("", |_| "about ");
    let unit = match check.plan.model.program.timing {
        Some(_) => "zone",
        None => "state",
    };
    about.to_owned() + &counted(grouped(check.statistics().states), unit)
}

pub(super) fn statistics(check: &CheckResult) -> String {
    let statistics = check.statistics();
    let searches = match check.searches.len() {
        _ if check.any_clients.is_some() => "in all, ".to_owned(),
        1 => String::new(),
        count => format!("{count} searches, "),
    };
    let depth = match statistics.depth {
        0 if statistics.states > 1 => String::new(),
        depth => format!(", depth {}", grouped(depth)),
    };
    let engine = match check.plan.model.program.timing {
        Some(_) => "zone engine: ",
        None => "",
    };
    format!(
        "{engine}{searches}{}, {}{depth}, {:.2} s",
        stored(check),
        counted(grouped(statistics.transitions), "transition"),
        statistics.time.as_secs_f64()
    )
}
