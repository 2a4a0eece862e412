//! Explains a counterexample in which the data is damaged, and suggests a repair.
//!
//! A *stale write* is accepted under an older grant of the lock than an earlier write. In a *lost update*, a write replaces a value
//! that its client has not seen. The *resource* is the actor that stores the data. A *tenure* is a period in which a client holds
//! the lock. Throughout this file, `write` is the last write of the execution, and `replaced` is the previous write to the same
//! resource.

use super::{Explanation, Occurrence, Story};
use crate::event::Kind;
use crate::semantics::property::BuiltIn;

impl Story<'_> {
    pub(super) fn write(&self, property: BuiltIn) -> Option<Explanation> {
        // `events` yields the newest event first.
        let mut writes = self.events().filter(|seen| seen.event.kind.is_write());
        let write = writes.next()?;
        let replaced = writes.find(|seen| seen.event.actor == write.event.actor)?;
        let [resource, writer, rival] =
            [write.event.actor, write.event.client, replaced.event.client]
                .map(|actor| &self.names[actor]);
        let is_stale = self.timeline.last_step_violates(BuiltIn::StaleOverwrite);
        let read = self.events().find(|Occurrence { event, .. }| {
            matches!(event.kind, Kind::Read(_))
                && (event.actor, event.client) == (write.event.actor, write.event.client)
        });
        let outdated_read = read.filter(|read| read.index < replaced.index);

        let mut explanation =
            if let Some(ignored) = self.ignored_answer(&replaced, &write).filter(|_| !is_stale) {
                ignored
            } else if self.timeline.has_misordered_tokens {
                self.token().unwrap_or_default()
            } else if is_stale {
                self.stale_write(&replaced, &write)
            } else {
                outdated_read
                    .and_then(|read| self.unprotected_read(&read, &replaced, &write))
                    .unwrap_or_default()
            };
        let (then, now) = (self.at(replaced.time), self.at(write.time));
        explanation.causes.push(match outdated_read {
            _ if property == BuiltIn::StaleOverwrite => {
                format!("{resource} accepts {writer}'s write{now}, after a write from a later holder \
                     of the lock")
            }
            Some(read) => format!(
                "{resource} sends {writer} its value{}, and {rival}'s write replaces that value{then}. \
                 {resource} still accepts {writer}'s write{now}",
                self.at(read.time)
            ),
            None => format!("{resource} accepts {writer}'s write{now}, which is not based on {rival}'s \
                 write{then}"),
        });
        Some(explanation)
    }

    /// Explains the violation if the writer received a current value after `replaced`, but did nothing with it. That step does not
    /// count as a read. This explanation does not apply to a write with versions, which names the version that it builds on.
    fn ignored_answer(&self, replaced: &Occurrence, write: &Occurrence) -> Option<Explanation> {
        let answer = self.timeline.history[replaced.index..]
            .iter()
            .rfind(|record| {
                let src = record.made.input.envelope().map(|sent| sent.src);
                record.ignores_answer
                    && (src, record.made.actor) == (Some(write.event.actor), write.event.client)
            })?;
        let is_by_versions = matches!(write.event.kind, Kind::Write(Some(_)));
        (!is_by_versions).then(|| Explanation {
            causes: vec![format!(
                "{}, but that step changes nothing, so it does not count as a read",
                self.step(answer)
            )],
            repair: Some(format!(
                "If {} does use this response, map its writes to `versioned_write`",
                self.names[write.event.client]
            )),
        })
    }

    /// Whether the client of the first event has a lower token than that of the second, each at its time.
    fn has_lower_token(&self, first: &Occurrence, second: &Occurrence) -> bool {
        let token_at = |action: &Occurrence| {
            self.tokens().find_map(|(taken, token)| {
                (taken.event.client == action.event.client && taken.index <= action.index)
                    .then_some(token)
            })
        };
        matches!((token_at(first), token_at(second)), (Some(low), Some(high)) if low < high)
    }

    fn stale_write(&self, replaced: &Occurrence, write: &Occurrence) -> Explanation {
        let resource = &self.names[write.event.actor];
        let fence = "reject reads and writes with a token below the highest token that it has seen";
        let has_tokens = self.tokens().next().is_some();
        let repair = if has_tokens && !self.has_lower_token(write, replaced) {
            None
        } else if self.restarts_after(write.event.actor, replaced.index) {
            Some(format!(
                "Make {resource} reject an earlier holder after a restart too: save the highest \
                 token with the value"
            ))
        } else if has_tokens {
            Some(format!("Make {resource} {fence}"))
        } else {
            Some(format!(
                "Send a fencing token that increases with each new holder, and make {resource} \
                 {fence}"
            ))
        };
        let tenure = self.tenure(write.event.client, replaced.index);
        Explanation {
            causes: Vec::from_iter(tenure.and_then(|tenure| self.loss(tenure))),
            repair,
        }
    }

    /// Explains why the writer's lock did not prevent another client's write between the writer's read and its write.
    fn unprotected_read(
        &self,
        read: &Occurrence,
        replaced: &Occurrence,
        write: &Occurrence,
    ) -> Option<Explanation> {
        let [resource, writer] =
            [write.event.actor, write.event.client].map(|actor| &self.names[actor]);
        let own = self.tenure(write.event.client, write.index)?;
        if read.index < own.start {
            return Some(Explanation {
                causes: vec![format!("{writer} gets the lock only after its read")],
                repair: Some(format!("Make {writer} read after it has taken the lock")),
            });
        }
        let earlier = self
            .tenure(replaced.event.client, replaced.index)
            .filter(|other| other.start < own.start)?;
        let repair = if self.restarts_after(write.event.actor, read.index) {
            None
        } else if self.tokens().next().is_some() {
            self.has_lower_token(replaced, write).then(|| {
                format!(
                    "Make {resource} reject a write whose token is below the token of an earlier \
                     read"
                )
            })
        } else {
            Some(format!(
                "Make {resource} reject a write if a later holder has read or written"
            ))
        };
        Some(Explanation {
            causes: Vec::from_iter(self.loss(earlier)),
            repair,
        })
    }
}
