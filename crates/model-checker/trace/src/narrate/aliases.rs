//! Generates the wordings that earlier releases used for steps. They are no longer printed.
//!
//! A stored schedule selects each step by its wording, so the old wordings must still be recognised. An *alias* is such an old
//! wording. A *lane* is a client's column in the timeline, and a *summary* is the one-line description of a step.

use fencepost_language::program::Program;
use fencepost_semantics::interpreter::{Observation, Response, describe_id};
use fencepost_semantics::next_state::IDS_PER_POOL;

use super::{Narration, Narrator};
use crate::calls::Stage;
use crate::phrase::{self, data_suffix, lock_suffix};

/// Returns the text of a step or an event with the phrases that earlier releases used for `hold`, `drop` and labels.
#[must_use]
pub fn former_wording(program: &Program, text: &str) -> String {
    let mut text = text.replace("is at step ", "is at ");
    for lock in program.locks.keys() {
        let (name, of) = (phrase::lock(program, lock), phrase::of_lock(program, lock));
        for (new, old) in [("believes", "acts"), ("believing", "acting")] {
            text = text.replace(
                &format!("{new} it holds {name}"),
                &format!("{old} as holder{of}"),
            );
        }
    }
    text
}

/// Adds variants of the wordings with the former phrases and with the former numbering.
pub(super) fn with_former_wordings(program: &Program, mut wordings: Vec<String>) -> Vec<String> {
    let added = wordings.iter().map(|it| former_wording(program, it));
    let added: Vec<_> = added.filter(|it| !wordings.contains(it)).collect();
    wordings.extend(added);
    with_former_numbers(program, wordings)
}

/// Adds variants of the wordings with the old numbering, which counted the servers of protected values from 0, and numbered the ids
/// of all clients in one sequence.
fn with_former_numbers(program: &Program, mut wordings: Vec<String>) -> Vec<String> {
    let former = |text: &String| {
        let mut text = text.clone();
        for data in &program.data {
            if let Some(server) = data.server {
                let service = &program.services[data.service].name;
                let [old, new] = [server, server + 1].map(|it| format!("{service}[{it}]"));
                text = text.replace(&data.name, &data.name.replacen(&new, &old, 1));
            }
        }
        if text.contains("id ") {
            for pool in program.clients.keys().map(u16::from) {
                for number in (1..IDS_PER_POOL).rev() {
                    let old = format!("id {}", pool * IDS_PER_POOL + number);
                    text = text.replace(&describe_id(program, pool, number), &old);
                }
            }
        }
        text
    };
    let added = wordings.iter().map(former);
    let added: Vec<_> = added.filter(|it| !wordings.contains(it)).collect();
    wordings.extend(added);
    wordings
}

impl Narrator<'_> {
    /// The former lane texts of a thread step, with the reaction that could follow a refusal.
    pub(super) fn lane_aliases(&self, out: &mut Narration) {
        let (program, seen) = (self.program, &self.step.seen);
        let mut attempts = Vec::new();
        for call in &self.calls {
            let (result, attempt) = match call.stage {
                Stage::Sent | Stage::ReplyDelivered => continue,
                Stage::Executed(Response::Yes) => ("", None),
                Stage::Executed(Response::No) => (": refused", Some("denied")),
                Stage::Executed(Response::Later) => ("", Some("waits")),
                _ => (": no answer", Some("nobody answers")),
            };
            attempts.extend(attempt.filter(|_| self.step.began.is_empty()));
            let callee = call.callee(program);
            out.aliases.push(phrase::calls(&callee.name) + result);
            out.aliases.extend(
                callee
                    .can_clear
                    .first()
                    .map(|it| format!("releases{}", lock_suffix(program, *it))),
            );
        }
        for seen in seen {
            let asks = |lock, result| format!("asks{}, {result}", lock_suffix(program, lock));
            let alias = match *seen {
                Observation::Wanted(_, lock) => {
                    out.aliases
                        .extend(attempts.iter().map(|it| asks(lock, *it)));
                    continue;
                }
                Observation::Granted { lock, .. } if self.step.began.is_empty() => {
                    asks(lock, "denied")
                }
                Observation::Held { lock, .. } => {
                    format!("acts as holder{}", phrase::of_lock(program, lock))
                }
                Observation::Dropped(..) => "stops acting as holder".to_string(),
                Observation::Served(_, data, ..) => {
                    format!("serves{} what it read", data_suffix(program, data))
                }
                Observation::Effect { effect, .. } => {
                    phrase::third_person(&program.effects[usize::from(effect)])
                }
                Observation::LookedAtTimer(_, true) => "looks at clock: in time".to_string(),
                Observation::LookedAtTimer(_, false) => "looks at clock: too late".to_string(),
                Observation::ReadRefused(_, data) => {
                    format!("reads{}: refused", data_suffix(program, data))
                }
                Observation::WriteRefused(thread, data) => {
                    let value = self
                        .trace
                        .show(&self.trace.written(self.position, thread, data));
                    format!("writes{} {value}: refused", data_suffix(program, data))
                }
                _ => continue,
            };
            out.aliases.push(alias);
        }
        let reaction = if seen.iter().any(|it| matches!(it, Observation::Rests(_))) {
            "; gives up"
        } else {
            "; goes on all the same"
        };
        out.aliases.iter_mut().for_each(|it| *it += reaction);
    }

    /// The former summary of any other event, which said less about leases.
    pub(super) fn summary_alias(&self, out: &mut Narration) {
        let mut text = out.summary();
        for (new, old) in [
            (" is copied", ""),
            (" is revoked", " ends"),
            (" on servers ", " on "),
            (" on server ", " on "),
            ("writes nothing", "refused"),
        ] {
            text = text.replace(new, old);
        }
        for token in self.step.began.iter().filter_map(|it| it.token) {
            text = text.replace(&format!("), token {token}"), ")");
        }
        out.aliases.push(text);
    }
}
