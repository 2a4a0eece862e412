//! Lists each search of a check with its reason, states and time, for `--verbose`.

use fencepost_check::prelude::*;
use fencepost_check::{CheckResult, Search};
use fencepost_document::wording::{counted, grouped};

pub(super) fn lines(check: &CheckResult) -> Vec<String> {
    let mut lines = Vec::new();
    add_all(&mut lines, check, "");
    if let Some(second) = check.with_fast_steps() {
        add_all(&mut lines, second, ", without lockstep");
    }
    lines
}

fn add_all(lines: &mut Vec<String>, check: &CheckResult, pace: &str) {
    for search in check.searches() {
        add(lines, search, pace);
    }
    for (clients, search) in check.any_clients().iter().flat_map(|it| &it.searches) {
        add(
            lines,
            search,
            &format!("{pace}, with {}", counted(clients, "client")),
        );
    }
}

fn add(lines: &mut Vec<String>, search: &Search, context: &str) {
    let program = &search.query.model.program;
    let unit = if program.timing.is_some() {
        "zone"
    } else {
        "state"
    };
    for entry in search.found().log.entries() {
        let names: Vec<_> = entry.asked.iter().map(|it| it.id(program).name()).collect();
        let names = match names.len() {
            0 => "no property".to_owned(),
            1..=3 => names.join(", "),
            _ if entry.asked == search.found().asked => "built-in properties".to_owned(),
            count => format!("{count} properties"),
        };
        let size = entry
            .states
            .map_or("abandoned".to_owned(), |it| counted(grouped(it), unit));
        lines.push(format!(
            "{}{context} ({names}): {size}, {:.2} s",
            entry.reason,
            entry.time.as_secs_f64()
        ));
    }
    if let Some(enforced) = search.enforced() {
        add(lines, enforced, ", to find the thread at work");
    }
    if let Some(assumed) = search.assumed() {
        add(lines, assumed, ", with assumed annotations");
    }
}
