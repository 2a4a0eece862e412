//! Infers what the field `:value` means in a Jepsen history. Each Jepsen test chooses that meaning for itself.
//!
//! A call is recorded as an *invocation*, whose `:value` is the argument and may name the lock, and a *completion*, whose `:value`
//! is the reply and may be a rejection. The report lists each inference as an assumption.

use std::collections::{BTreeSet, HashMap};

use fencepost_document::collections::IntoTree;
use serde_json::Value;

use super::{Call, text};
use crate::event::{Op, Outcome};
use crate::history::History;
use crate::read::BadLine;
use crate::read::dialect::Dialect;

/// Takes the argument as the name of the lock, if the argument of every invocation is a string or a keyword.
///
/// If no two processes have the same argument, it could name the client just as well. Where that matters, the user must say which.
pub(super) fn name_locks(calls: &mut [Call], history: &mut History) -> Result<(), BadLine> {
    let invoked = || calls.iter().filter(|it| it.op != Op::Lost);
    if invoked().all(|call| call.argument.is_null() || call.is_explained) {
        return Ok(());
    }
    let are_names = invoked().all(|it| it.argument.is_string() && !it.is_explained);
    let mut users = HashMap::new();
    if are_names
        && invoked()
            .any(|it| *users.entry(it.argument.as_str()).or_insert(it.process) != it.process)
    {
        for call in calls {
            call.lock = call.argument.as_str().map(Into::into);
        }
        history
            .assumptions
            .push("the `:value` of an invocation names its lock".to_owned());
    } else if are_names && let Some(line) = second_holder(calls) {
        let question = "two processes hold the lock at the same time, and each has a different \
             `:value`; pass `--map lock=value` if `:value` names the lock, or else `--map \
             client=value`";
        return Err((line, question.to_owned()));
    }
    Ok(())
}

/// The first line at which two processes have acquired and not begun to release.
fn second_holder(calls: &[Call]) -> Option<u32> {
    let changes = calls.iter().filter_map(|it| match (it.op, it.result) {
        (Op::Acquire, Outcome::Ok) => Some((it.end?.position, it)),
        (Op::Release | Op::Lost, _) => Some((it.start.position, it)),
        _ => None,
    });
    let mut holders = BTreeSet::new();
    changes.into_map().into_values().find_map(|call| {
        match call.op {
            Op::Acquire => holders.insert(call.process),
            _ => holders.remove(&call.process),
        };
        (holders.len() > 1).then_some(call.line)
    })
}

/// Finds the calls that complete with `:ok` because the service has responded, but whose `:value` is a rejection.
pub(super) fn find_refusals(calls: &mut [Call], dialect: &Dialect, history: &mut History) {
    let has_content = |it: &&Call| {
        it.reply
            .as_ref()
            .is_some_and(|it| !it.is_null() && it != "")
    };
    let answered: BTreeSet<Op> = calls.iter().filter(has_content).map(|it| it.op).into_set();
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
    history.warnings.extend(unexplained.map(|line| {
        format!(
            "an `:ok` with an unknown `:value` counts as a success, as in line {line}; name the \
         values that mean failure, as in `--map refused=timeout` or `--map refused=nil`"
        )
    }));
}

/// The value at a path such as `value.name`. It is null if it is missing.
pub(super) fn at<'a>(operation: &'a Value, path: &str) -> &'a Value {
    path.split('.')
        .fold(operation, |value, key| match key.parse::<usize>() {
            Ok(index) => &value[index],
            Err(_) => &value[key.trim_start_matches(':')],
        })
}
