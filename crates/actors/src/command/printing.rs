//! Runs a check, and prints its counterexamples while the search goes on.
//!
//! A *counterexample* is an execution that violates a property. A violation is *tolerated* if it is reported but does not fail
//! the check. Only `belief-overlap` can be tolerated, and that depends on the other verdicts, so its counterexample is not
//! printed until the search has ended.

use std::io::{self, Write};
use std::sync::{Mutex, MutexGuard};

use crate::error::Error;
use crate::output::timeline::Detail;
use crate::plan::{PANIC, Plan};
use crate::report::{COUNTEREXAMPLE, Execution, Paths, Report, Verdict};
use crate::semantics::property::BuiltIn;
use crate::semantics::step::Path;

/// The names of the properties whose counterexamples have been printed. The list is global, like the standard output. It prevents
/// a second printing when a search starts again and finds the same violations.
static PRINTED: Mutex<Vec<String>> = Mutex::new(Vec::new());

fn printed() -> MutexGuard<'static, Vec<String>> {
    PRINTED.lock().expect("no code panics with this lock")
}

/// Runs the check, and prints its executions and then its verdicts.
pub(super) fn check(plan: &mut Plan, is_verbose: bool) -> Result<(Report, Paths), Error> {
    printed().clear();
    let postponed = Some(BuiltIn::BeliefOverlap.name()).filter(|name| plan.may_tolerate(name));
    let (report, paths) = Report::check(
        plan,
        if is_verbose {
            print_each
        } else {
            print_briefly
        },
    )?;
    let is_brief = !is_verbose && !plan.has_named_properties;
    // Select the executions that were not printed during the search. A brief report leaves out tolerated violations. If a
    // property is violated, a brief report also leaves out the executions of the properties that are not violated.
    let remaining = report.executions(|entry| {
        if entry.is_tolerated {
            !is_brief
        } else if entry.verdict == Verdict::Violated {
            entry.name == PANIC || Some(entry.name.as_str()) == postponed
        } else {
            !(is_brief && report.has(Verdict::Violated))
        }
    });
    print(&(remaining + &report.verdict_text(is_brief)))?;
    Ok((report, paths))
}

/// Prints every new counterexample with all of its steps. `names` are the properties that `path` violates.
fn print_each(plan: &Plan, names: &[&str], path: &Path) {
    print_counterexample(plan, &to_print(plan, names), path, Detail::Steps);
}

/// Prints only the first counterexample, unless the user has named the properties.
fn print_briefly(plan: &Plan, names: &[&str], path: &Path) {
    let has_counterexample = !printed().is_empty();
    let names = to_print(plan, names);
    if names.is_empty() || (has_counterexample && !plan.has_named_properties) {
        return;
    }
    // The tokens, reads and writes are enough to explain a violation of these properties. For the other properties, any message
    // can be the cause, so all steps are printed.
    let told_by_events = [
        BuiltIn::TokenOrder,
        BuiltIn::StaleOverwrite,
        BuiltIn::LostUpdate,
    ];
    let is_told_by_events = |name: &&str| {
        told_by_events
            .iter()
            .any(|property| property.name() == *name && plan.checks(*property))
    };
    let detail = if names.iter().all(is_told_by_events) {
        Detail::Events
    } else {
        Detail::Steps
    };
    print_counterexample(plan, &names, path, detail);
}

/// Returns the names that have not been printed yet, and records them as printed. It leaves out a property that may be tolerated,
/// because that is known only after the search.
fn to_print<'a>(plan: &Plan, names: &[&'a str]) -> Vec<&'a str> {
    let mut printed = printed();
    let mut names = names.to_vec();
    names.retain(|name| !plan.may_tolerate(name) && !printed.iter().any(|known| known == name));
    printed.extend(names.iter().copied().map(str::to_owned));
    names
}

fn print_counterexample(plan: &Plan, names: &[&str], path: &Path, detail: Detail) {
    if let Some(first) = names.first() {
        // The error can be ignored here, because printing then fails again for the verdicts, where it is reported.
        _ = print(
            &Execution::new(plan, path, Some(first), detail).with_heading(COUNTEREXAMPLE, names),
        );
    }
}

/// Writes to the standard output. A closed pipe, as after `| head`, is not an error.
pub(super) fn print(text: &str) -> Result<(), Error> {
    match io::stdout().write_all(text.as_bytes()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Error(format!("cannot print the report: {error}")))
        }
        _ => Ok(()),
    }
}
