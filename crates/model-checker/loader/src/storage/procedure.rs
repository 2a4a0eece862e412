//! Generates the procedure `work-on-storage`, which is the client's side of the storage that `--storage` selects.
//!
//! The loader appends the procedure to the code that calls it. The comments here call this
//! procedure *the work*. Its text comes from a file of the built-in library, in which `append`
//! replaces some placeholders. A model can define a procedure `compute`, which the work then calls.

use fencepost_document::node::Node;
use fencepost_document::{SourceText, duration};
use fencepost_language::program::{Machine, Program, ServiceId};
use fencepost_language::syntax::ast::{Code, Item};

use super::kinds::Storage;
use super::single_fault::LATE_MESSAGES;
use super::tokens::TokenProof;
use crate::code::{Source, names};
use crate::origin::BUILT_IN;

const NAME: &str = "work-on-storage";
const WRITE_WORK: &str = include_str!("../../library/write-work.lock");
const TOKEN_WORK: &str = include_str!("../../library/token-work.lock");
const CALL_WORK: &str = include_str!("../../library/call-work.lock");
const LATE_COMMIT: &str = include_str!("../../library/late-commit.lock");

// The parts of the library code that `append` replaces, besides `TIMEOUT`.
const SHORTEST_WAIT: &str = "shortest-wait";
const START_UP_TIME: &str = "start-up-time";
const TOKEN_PARAMETER: &str = "(token: counter)";
const TOKEN_AS_FIRST_ARGUMENT: &str = "(token,";
const TOKEN_AS_ONLY_ARGUMENT: &str = "(token)";
const CALL_OF_COMPUTE: &str = "    compute\n";

/// The names that the work uses internally. A model that used them could interfere with the work.
pub(crate) const INTERNAL_NAMES: [&str; 7] = [
    "loaded",
    "job-id",
    "previous-job",
    "job-series",
    "commit-to-storage",
    "finish-storage-job",
    super::unlock::THREAD,
];

/// The parameter for the timeout of a write.
pub(crate) const TIMEOUT: &str = "storage-timeout";

/// Returns the timeout of a write in the notation of the model file. The default is 60 seconds, or 8 ticks in a model without
/// `[time]`.
pub(crate) fn timeout(root: &Node) -> String {
    match root.get("parameter").and_then(|all| all.get(TIMEOUT)) {
        Some(stated) => stated
            .get("value")
            .unwrap_or(stated)
            .value
            .written()
            .replace('"', ""),
        None if root.get("time").is_some() => "60s".to_owned(),
        None => "8".to_owned(),
    }
}

/// The procedure `work-on-storage` for an SQL row or an S3 object, if the code mentions the
/// procedure.
#[must_use]
pub fn work_on_storage(code: &str) -> Option<Source> {
    let is_named = names(code).any(|(_, name)| name == NAME);
    is_named.then(|| Source::whole(&SourceText::file(format!("{NAME}{BUILT_IN}"), WRITE_WORK)))
}

/// Appends `work-on-storage` to the code, if the code calls that procedure and does not define it. Returns whether it was appended.
pub(crate) fn append(
    source: &mut Source,
    storage: Storage,
    root: &Node,
    proof: Option<TokenProof>,
) -> bool {
    let code = source.code();
    let defines = |procedure| {
        names(code)
            .any(|(at, name)| name == procedure && code[..at].trim_end().ends_with("procedure"))
    };
    let Some((at, _)) = names(code).find(|(_, name)| *name == NAME && !defines(NAME)) else {
        return false;
    };
    let mut text = match storage {
        Storage::Sql if proof == Some(TokenProof::OfLock) => TOKEN_WORK,
        Storage::Sql | Storage::S3 => WRITE_WORK,
        Storage::Api => CALL_WORK,
    }
    .to_owned();
    if super::unlock::is_early(root) {
        let shortest = root.get("time").map_or("1", |_| "0");
        text += &LATE_COMMIT.replace(SHORTEST_WAIT, shortest);
    }
    if let Some(time) = super::single_fault::start_up_time(root) {
        text = text.replace(START_UP_TIME, &duration::literal(time));
    }
    if root
        .get("parameter")
        .and_then(|all| all.get(TIMEOUT))
        .is_none()
    {
        text = text.replace(TIMEOUT, &timeout(root));
    }
    // If possible, substitute the call's argument, the fencing token, into the text of the procedure, so that the read itself
    // evaluates the token. Copying the token first would be a step of its own. Spaces replace the argument in the call, which keeps
    // all offsets.
    let rest = code[at + NAME.len()..]
        .split(['\n', '#'])
        .next()
        .unwrap_or_default();
    let (argument, mut own) = (rest.trim_end(), code.to_owned());
    // One text serves all calls, so an argument can be substituted only if there is a single call.
    if argument.is_empty() || names(code).filter(|(_, name)| *name == NAME).count() == 1 {
        let token = argument.trim_start().strip_prefix('(');
        let token = token.and_then(|token| token.strip_suffix(')'));
        let token = token.filter(|token| !token.trim().is_empty());
        text = text
            .replace(TOKEN_PARAMETER, "")
            .replace(
                TOKEN_AS_FIRST_ARGUMENT,
                &format!("({},", token.unwrap_or("none")),
            )
            .replace(TOKEN_AS_ONLY_ARGUMENT, argument);
        own.replace_range(
            at + NAME.len()..at + NAME.len() + argument.len(),
            &" ".repeat(argument.len()),
        );
    }
    if !defines("compute") {
        text = text.replace(CALL_OF_COMPUTE, "");
    }
    // Indent the procedure like the model's own code.
    let first = code
        .lines()
        .find(|line| !line.trim().is_empty())
        .unwrap_or_default();
    let indent = &first[..first.len() - first.trim_start().len()];
    let text = String::from_iter(text.lines().map(|line| format!("{indent}{line}\n")));
    source.extend(&own, &text, at..at + NAME.len());
    true
}

/// Removes a procedure `compute` that only `work-on-storage` would call.
pub(crate) fn drop_unused_hook(code: &mut Code, source: &Source) {
    if names(source.code())
        .filter(|(_, name)| *name == "compute")
        .count()
        == 1
    {
        code.items.retain(
            |item| !matches!(&item.node, Item::Procedure { name, .. } if name.node == "compute"),
        );
    }
}

/// What can happen to the calls that the work makes to the store. The variants are ordered from the mildest to the worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Delivery {
    /// Each call is executed once, and gets its response in time. A job then does not need an id.
    Reliable,
    /// Calls can be lost, or can be late with at most [`LATE_MESSAGES`] in flight.
    Late,
    /// Calls can also be duplicated or pile up in flight, or the store can fail.
    Worse,
}

/// Determines what the model's faults can do to the calls to `store`. `timeout` is the timeout of a
/// write, in the notation of the model file.
pub(crate) fn delivery(program: &Program, store: ServiceId, timeout: &str) -> Delivery {
    let (adversary, delay) = (&program.adversary, program.network.delay(store));
    // The store is *prompt* if its delay cannot make a response miss the timeout.
    let is_prompt = delay.is_none_or(|delay| {
        let (most, timeout) = match &program.timing {
            _ if delay.endless || !adversary.clocks.jumps.is_empty() => return false,
            Some(timing) => (timing.duration(delay.most), duration::parse(timeout).ok()),
            None => (delay.most.into(), timeout.parse().ok()),
        };
        // A request and its response each take up to `most`. If the model has inexact clocks, the margin is much larger, because a
        // clock that runs fast shortens the timeout.
        let factor = if adversary.clocks.all.is_empty() {
            2
        } else {
            100
        };
        timeout > Some(most.saturating_mul(factor))
    });
    let in_flight = delay.and_then(|delay| delay.under_way);
    let is_bounded = is_prompt || in_flight.is_some_and(|most| most <= LATE_MESSAGES);
    let can_lose = adversary.losses.iter().any(|rule| rule.service == store);
    if !is_bounded
        || adversary.doubles(store) != Some(0)
        || adversary.can_restart(Machine::Server(store, 0))
    {
        Delivery::Worse
    } else if !is_prompt || can_lose || program.can_be_cut_off(store) {
        Delivery::Late
    } else {
        Delivery::Reliable
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A pattern that no longer occurs would leave the code as it is, without any error.
    #[test]
    fn each_replaced_pattern_occurs_in_the_library() {
        let of_all = [TOKEN_PARAMETER, TOKEN_AS_ONLY_ARGUMENT, CALL_OF_COMPUTE];
        let of_writes = [TOKEN_AS_FIRST_ARGUMENT, START_UP_TIME, TIMEOUT];
        for (code, patterns) in [
            (WRITE_WORK, [of_all, of_writes].concat()),
            (
                TOKEN_WORK,
                [&of_all[..], &[TOKEN_AS_FIRST_ARGUMENT]].concat(),
            ),
            (CALL_WORK, [&of_all[..], &[TIMEOUT]].concat()),
            (LATE_COMMIT, vec![SHORTEST_WAIT, TIMEOUT]),
        ] {
            for pattern in patterns {
                assert!(code.contains(pattern), "no {pattern:?} in\n{code}");
            }
        }
    }
}
