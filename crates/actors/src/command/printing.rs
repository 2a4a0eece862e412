//! Runs a check, and prints its counterexamples while the search goes on.

use std::io::{self, Write};
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use crate::error::Error;
use crate::output::timeline::Detail;
use crate::plan::{PANIC, Plan};
use crate::report::{COUNTEREXAMPLE, Execution, Paths, Report, Verdict};
use crate::semantics::property::BuiltIn;
use crate::semantics::step::Path;

/// Whether the standard output, which the process shares, has the one counterexample of a brief report.
static HAS_COUNTEREXAMPLE: AtomicBool = AtomicBool::new(false);

pub(super) fn check(plan: &mut Plan, is_verbose: bool) -> Result<(Report, Paths), Error> {
    HAS_COUNTEREXAMPLE.store(false, Relaxed);
    let (report, paths) = Report::check(
        plan,
        if is_verbose {
            print_each
        } else {
            print_briefly
        },
    )?;
    let is_brief = !is_verbose && !plan.has_named_properties;
    let remaining = report.executions(|entry| {
        if entry.is_tolerated {
            !is_brief
        } else if entry.verdict == Verdict::Violated {
            entry.name == PANIC || plan.may_tolerate(&entry.name)
        } else {
            !(is_brief && report.has(Verdict::Violated))
        }
    });
    print(&(remaining + &report.verdict_text(is_brief)))?;
    Ok((report, paths))
}

fn print_each(plan: &Plan, names: &[&str], path: &Path) {
    print_counterexample(plan, &failing(plan, names), path, Detail::Steps);
}

/// Prints only the first counterexample, unless the user has named the properties.
fn print_briefly(plan: &Plan, names: &[&str], path: &Path) {
    let names = failing(plan, names);
    if names.is_empty() || (HAS_COUNTEREXAMPLE.swap(true, Relaxed) && !plan.has_named_properties) {
        return;
    }
    // Tokens, reads and writes explain these. For the others, any message can be the cause.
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

/// Whether the others are tolerated is known only after the search.
fn failing<'a>(plan: &Plan, names: &[&'a str]) -> Vec<&'a str> {
    Vec::from_iter(
        names
            .iter()
            .copied()
            .filter(|name| !plan.may_tolerate(name)),
    )
}

fn print_counterexample(plan: &Plan, names: &[&str], path: &Path, detail: Detail) {
    if let Some(first) = names.first() {
        // If printing fails, it fails again for the verdicts.
        _ = print(
            &Execution::new(plan, path, Some(first), detail).with_heading(COUNTEREXAMPLE, names),
        );
    }
}

pub(super) fn print(text: &str) -> Result<(), Error> {
    match io::stdout().write_all(text.as_bytes()) {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => {
            Err(Error(format!("cannot print the report: {error}")))
        }
        _ => Ok(()),
    }
}
