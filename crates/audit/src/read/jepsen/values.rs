//! The meaning of `:value`, which each Jepsen test chooses for itself. What is inferred or ignored is reported.

use std::collections::{BTreeSet, HashMap};

use serde_json::Value;

use super::{Call, text};
use crate::event::{Op, Outcome};
use crate::history::History;
use crate::read::dialect::Dialect;

/// If every invocation has a string or a keyword, that names its lock.
pub(super) fn name_locks(calls: &mut [Call], history: &mut History) {
    let invoked = || calls.iter().filter(|it| it.op != Op::Lost);
    let Some(example) = invoked().find(|it| !it.argument.is_null() && !it.is_explained) else {
        return;
    };
    if !invoked().all(|it| it.argument.is_string() && !it.is_explained) {
        return history.warnings.push(format!(
            "ignored the `:value` of invocations, as for line {}; if it names the lock, pass `--map lock=value` or `--map lock=value.KEY`",
            example.line
        ));
    }
    let (mut users, mut is_shared) = (HashMap::new(), false);
    for call in calls.iter_mut().filter(|it| it.op != Op::Lost) {
        call.lock = call.argument.as_str().map(Into::into);
        is_shared |= *users.entry(call.lock.clone()).or_insert(call.process) != call.process;
    }
    history
        .assumptions
        .push("the `:value` of an invocation names its lock".to_owned());
    if !is_shared {
        let warning = "no two processes use the same lock; if `:value` names the client, pass `--map client=value`";
        history.warnings.push(warning.to_owned());
    }
}

/// A call can complete with `:ok` because the service has answered, and have the refusal in its value.
pub(super) fn find_refusals(calls: &mut [Call], dialect: &Dialect, history: &mut History) {
    let has_content = |it: &&Call| {
        it.reply
            .as_ref()
            .is_some_and(|it| !it.is_null() && it != "")
    };
    let answered: BTreeSet<Op> = calls.iter().filter(has_content).map(|it| it.op).collect();
    let (mut refusals, mut unexplained) = (0, None);
    // A function that never returns anything cannot refuse in this way.
    for call in calls.iter_mut().filter(|it| answered.contains(&it.op)) {
        let Some(reply) = &call.reply else { continue };
        let word = text(reply);
        match dialect.result(&word) {
            Some(result) => call.result = result,
            None if word == "false" || word.is_empty() => {
                call.result = Outcome::Refused;
                refusals += 1;
            }
            None if word == "true" => {}
            None => unexplained = unexplained.or(Some(call.line)),
        }
    }
    if refusals > 0 {
        history.assumptions.push(format!(
            "an `:ok` with a false or empty `:value` is a refusal ({refusals} in all)"
        ));
    }
    history.warnings.extend(unexplained.map(|line| format!(
        "an `:ok` with an unknown `:value` counts as a success, as in line {line}; name those that are not, as in `--map refused=timeout` or `--map refused=nil`"
    )));
}

/// The value at a path such as `value.name`. It is null if it is missing.
pub(super) fn at<'a>(operation: &'a Value, path: &str) -> &'a Value {
    path.split('.')
        .fold(operation, |value, key| match key.parse::<usize>() {
            Ok(index) => &value[index],
            Err(_) => &value[key.trim_start_matches(':')],
        })
}
