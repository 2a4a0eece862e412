//! Says in a few sentences how a counterexample comes about, and what usually repairs it.

use std::time::Duration;

use fencepost_escape::printable;

use super::timeline::{Record, Timeline, time};
use super::wording::{count, sentence, wrap};
use crate::event::{Event, Kind};
use crate::plan::Property;
use crate::semantics::property::BuiltIn;
use crate::semantics::step::Input;

/// Further faults are only counted.
const MOST_FAULTS: usize = 3;

/// The fields `Cause` and `Fix` for a property that the last step violates.
pub(crate) fn explain(timeline: &Timeline<'_>, name: &str) -> Option<String> {
    let plan = timeline.plan;
    let property = plan.checked().find(|property| property.name() == name)?;
    let story = Story {
        timeline,
        names: &plan.machine.settings.names,
    };
    let (cause, usual) = match property {
        Property::BuiltIn(BuiltIn::GrantOverlap | BuiltIn::DoubleGrant) => story.overlap()?,
        Property::BuiltIn(BuiltIn::TokenOrder) => story.token()?,
        Property::BuiltIn(property) => story.write(*property)?,
        Property::NeverLongerThan(_, longest) => story.wait(name, *longest),
        Property::Invariant(_) | Property::Sometimes(_) => story.invariant(name),
    };
    let repair = plan.repairs.get(name).map_or(usual, String::as_str);
    Some(
        field("Cause", &format!("{}. {cause}.", story.faults()))
            + &field("Fix", &format!("{repair} (unchecked).")),
    )
}

fn field(label: &str, text: &str) -> String {
    format!(
        "{label:8}{}\n",
        wrap(&printable(text), 92).join("\n        ")
    )
}

struct Story<'a> {
    timeline: &'a Timeline<'a>,
    names: &'a [String],
}

/// One or two sentences, and the usual repair.
type Explanation = (String, &'static str);

impl Story<'_> {
    fn at(&self, when: Duration) -> String {
        let tick = self.timeline.plan.machine.settings.tick;
        tick.map_or(String::new(), |_| format!(" at {}", time(when)))
    }

    fn step(&self, record: &Record) -> String {
        let names = Vec::from_iter(self.names.iter().map(String::as_str));
        sentence(&names, &(record.made.clone(), Vec::new())) + &self.at(record.time)
    }

    /// The newest comes first.
    fn events(&self) -> impl Iterator<Item = (&Record, &Event)> {
        let records = self.timeline.history.iter().rev();
        records.flat_map(|record| record.events.iter().rev().map(move |event| (record, event)))
    }

    fn has_crashed(&self, actor: usize) -> bool {
        self.timeline
            .history
            .iter()
            .any(|Record { made, .. }| made.actor == actor && made.input == Input::Restart)
    }

    fn faults(&self) -> String {
        let history = &self.timeline.history;
        let (mut faults, mut losses) = (Vec::new(), Vec::new());
        for (index, record) in history.iter().enumerate() {
            let (made, name) = (&record.made, &self.names[record.made.actor]);
            match &made.input {
                Input::Lose(sent) => losses.push(format!(
                    "{:?} from {} to {name} is lost{}",
                    sent.msg,
                    self.names[sent.src],
                    self.at(record.time)
                )),
                Input::Pause(_) | Input::Hold(_) => {
                    let end = history[index..].iter().find(|later| {
                        later.made.actor == made.actor
                            && matches!(later.made.input, Input::Resume | Input::Crash)
                    });
                    let end = end.map_or("on".to_owned(), |end| format!("to {}", time(end.time)));
                    let place = if made.is_hold() {
                        " between a handler and its messages"
                    } else {
                        ""
                    };
                    faults.push(format!(
                        "{name} pauses{place} from {} {end}",
                        time(record.time)
                    ));
                }
                _ if made.fault.is_some() || made.crash.is_some() => faults.push(self.step(record)),
                input if input.envelope().is_some_and(|sent| sent.position > 0) => {
                    faults.push(self.step(record) + " out of order");
                }
                _ => {}
            }
        }
        if losses.len() > 2 {
            losses = vec![format!("{} messages are lost", losses.len())];
        }
        faults.extend(losses);
        if faults.len() > MOST_FAULTS {
            let others = faults.split_off(MOST_FAULTS).len();
            faults.push(format!("the table has {}", count(others, "more fault")));
        }
        if faults.is_empty() {
            return "No actor pauses or crashes, and no message is lost".to_owned();
        }
        faults.join("; ")
    }

    fn overlap(&self) -> Option<Explanation> {
        let (_, grant) = self
            .events()
            .find(|(_, event)| matches!(event.kind, Kind::Grant(_) | Kind::Renew(_)))?;
        let rival = self
            .timeline
            .world
            .ledger
            .leases
            .iter()
            .filter(|lease| lease.client != grant.client)
            .min_by_key(|lease| lease.server != grant.actor)?;
        let [server, client, holder] =
            [grant.actor, grant.client, rival.client].map(|actor| &self.names[actor]);
        let now = self.at(self.timeline.now);
        let mut cause =
            format!("{server} grants {client} a lease{now}, while {holder}'s still runs");
        let release = self
            .events()
            .filter(|(_, event)| event.actor == rival.server)
            .take_while(|(_, event)| {
                event.client != rival.client
                    || !matches!(event.kind, Kind::Grant(_) | Kind::Renew(_))
            })
            .find(|(_, event)| event.kind == Kind::Release);
        let repair = if rival.server != grant.actor {
            "Require a majority of the servers, and set `quorum` to it"
        } else if rival.predates_crash {
            "Save each lease before granting it, or grant nothing for one lease after a restart"
        } else if let Some((record, _)) = release {
            let owner = if record.predates_lease {
                "an earlier"
            } else {
                "another client's"
            };
            cause = format!(
                "{}, the release of {owner} lease. {cause}",
                self.step(record)
            );
            "Let a release name its grant, and ignore it unless that grant holds the lock"
        } else {
            "Refuse other clients until the lease has ended, with a margin for drift"
        };
        Some((cause, repair))
    }

    fn token(&self) -> Option<Explanation> {
        let mut tokens = self.events().filter_map(|(record, event)| {
            let Kind::Token(token) = event.kind else {
                return None;
            };
            Some(format!(
                "{} takes token {token}{}",
                self.names[event.client],
                self.at(record.time)
            ))
        });
        let (last, before) = (tokens.next()?, tokens.next()?);
        let forgets = self.events().any(|(_, event)| {
            matches!(event.kind, Kind::Grant(_)) && self.has_crashed(event.actor)
        });
        let repair = if forgets {
            "Save the counter before sending its token"
        } else {
            "Raise one counter for each grant, or store each token on a majority before it is used"
        };
        Some((
            format!("{before}. {last}, so the tokens do not rise with the grants"),
            repair,
        ))
    }

    fn write(&self, property: BuiltIn) -> Option<Explanation> {
        let (_, write) = self
            .events()
            .find(|(_, event)| matches!(event.kind, Kind::Write(_) | Kind::BlindWrite))?;
        let [resource, writer] = [write.actor, write.client].map(|actor| &self.names[actor]);
        let expiry = self
            .timeline
            .expiries
            .iter()
            .max_by_key(|(_, client)| *client == write.client);
        let expiry = expiry.map_or(String::new(), |(when, client)| {
            format!(
                "{}'s lease expires{}. ",
                self.names[*client],
                self.at(*when)
            )
        });
        let harm = if property == BuiltIn::StaleOverwrite {
            "after a write under a newer grant"
        } else {
            "although it does not build on the current value"
        };
        let repair = if self.has_crashed(write.actor) {
            "Let the resource save its value and the highest token, and refuse lower tokens"
        } else {
            "Give each grant a higher token, and let the resource refuse reads and writes with a \
             token below the highest that it has seen"
        };
        let now = self.at(self.timeline.now);
        Some((
            format!("{expiry}{resource} accepts {writer}'s write{now}, {harm}"),
            repair,
        ))
    }

    fn wait(&self, name: &str, longest: Duration) -> Explanation {
        let now = self.at(self.timeline.now);
        (
            format!("`{name}` still holds{now}, after more than {longest:?} without a break"),
            "Let the lock expire, and repeat each request until it is answered",
        )
    }

    fn invariant(&self, name: &str) -> Explanation {
        let Timeline {
            history,
            world,
            now,
            ..
        } = self.timeline;
        let Some(last) = history
            .last()
            .filter(|last| last.made.input != Input::Start)
        else {
            return (
                format!("`{name}` is false at a start"),
                "Correct `on_start` or the invariant",
            );
        };
        let cause = format!("{}, which makes `{name}` false", self.step(last));
        let running = world
            .timers
            .iter()
            .filter(|set| set.actor != last.made.actor && set.window.latest.ticks().is_some());
        let running = Vec::from_iter(
            running.map(|set| format!("{:?} of {}", set.timer, self.names[set.actor])),
        );
        if running.is_empty() || now.is_zero() {
            return (cause, "Let the last step wait until it keeps the invariant");
        }
        (
            format!(
                "{cause}. These timers have yet to fire: {}",
                running.join(", ")
            ),
            "If an actor gives up its role too late, end the role at a deadline that is shorter \
             than the others' wait, with a margin for delay and drift",
        )
    }
}
