//! Explains in a few sentences how a counterexample comes about. A repair is suggested only if the execution shows that the
//! design does not already have that repair.
//!
//! The counterexample is an execution of the user's actors. Its *history* has a `Record` for each move of an actor. An *event* says
//! what a move means for the lock, such as a grant or a write. A *tenure* is a period in which a client holds the lock.

mod data;
mod drift;
mod lock;

use std::time::Duration;

use super::history::{End, Record, Tenure};
use super::timeline::{Timeline, time};
use super::wording::{count, field, sentence};
use crate::event::{Event, Kind};
use crate::plan::Property;
use crate::semantics::property::BuiltIn;
use crate::semantics::step::Input;

/// The number of faults that an explanation describes. Further faults are only counted.
const MOST_FAULTS: usize = 3;

/// The field `Cause` for a property that the last step violates, and `Fix` if there is one.
pub(crate) fn explain(timeline: &Timeline<'_>, name: &str) -> Option<String> {
    let plan = timeline.plan;
    let property = plan.checked().find(|property| property.name() == name)?;
    let story = Story {
        timeline,
        names: &plan.machine.settings.names,
    };
    let Explanation { causes, repair } = match property {
        Property::BuiltIn(BuiltIn::GrantOverlap | BuiltIn::DoubleGrant) => story.overlap()?,
        Property::BuiltIn(BuiltIn::TokenOrder) => story.token()?,
        Property::BuiltIn(BuiltIn::BeliefOverlap) => story.belief()?,
        Property::BuiltIn(property) => story.write(*property)?,
        Property::NeverLongerThan(_, longest) => story.wait(name, *longest),
        Property::Invariant(_) | Property::Sometimes(_) => story.invariant(name),
    };
    let sentences = [story.faults()].into_iter().chain(story.late_starts());
    let sentences = Vec::from_iter(sentences.chain(causes));
    let mut text = field("Cause", 8, &format!("{}.", sentences.join(". ")));
    if let Some(repair) = plan.repairs.get(name).or(repair.as_ref()) {
        text += &field("Fix", 8, &format!("{repair} (unchecked)."));
    }
    Some(text)
}

/// The counterexample that is being explained, with the names of its actors.
struct Story<'a> {
    timeline: &'a Timeline<'a>,
    names: &'a [String],
}

/// Sentences without their full stops.
#[derive(Default)]
struct Explanation {
    causes: Vec<String>,
    repair: Option<String>,
}

/// An event of the execution.
#[derive(Clone, Copy)]
struct Occurrence {
    /// The index, in the timeline's history, of the record that contains the event.
    index: usize,
    time: Duration,
    event: Event,
}

impl Story<'_> {
    /// Returns " at" and the time, or an empty string if the system has no clock.
    fn at(&self, when: Duration) -> String {
        let tick = self.timeline.plan.machine.settings.tick;
        tick.map_or(String::new(), |_| format!(" at {}", time(when)))
    }

    fn step(&self, record: &Record) -> String {
        let names = Vec::from_iter(self.names.iter().map(String::as_str));
        sentence(&names, &(record.made.clone(), Vec::new())) + &self.at(record.time)
    }

    /// Returns the events of the execution, newest first.
    fn events(&self) -> impl Iterator<Item = Occurrence> {
        let records = self.timeline.history.iter().enumerate().rev();
        records.flat_map(|(index, record)| {
            record.events.iter().rev().map(move |&event| Occurrence {
                index,
                time: record.time,
                event,
            })
        })
    }

    /// The tokens that are taken, newest first.
    fn tokens(&self) -> impl Iterator<Item = (Occurrence, u64)> {
        self.events().filter_map(|seen| match seen.event.kind {
            Kind::Token(token) => Some((seen, token)),
            _ => None,
        })
    }

    /// Returns the client's last tenure that starts no later than the record with this index.
    fn tenure(&self, client: usize, index: usize) -> Option<&Tenure> {
        let mut tenures = self.timeline.tenures.iter();
        tenures.rfind(|tenure| tenure.client == client && tenure.start <= index)
    }

    /// How the tenure has ended, if it has.
    fn loss(&self, tenure: &Tenure) -> Option<String> {
        let name = &self.names[tenure.client];
        Some(match tenure.end? {
            End::Expiry(when) => format!("{name}'s lease expires{}", self.at(when)),
            End::Release(index) => {
                let step = self.step(&self.timeline.history[index]);
                format!("{step}, which ends {name}'s lease")
            }
        })
    }

    fn restarts_after(&self, actor: usize, index: usize) -> bool {
        let mut later = self.timeline.history[index..].iter();
        later.any(|Record { made, .. }| made.actor == actor && made.input == Input::Restart)
    }

    fn late_starts(&self) -> Option<String> {
        let late = self
            .timeline
            .history
            .iter()
            .filter(|record| record.is_late_start());
        let starts = Vec::from_iter(late.map(|record| self.step(record)));
        (!starts.is_empty()).then(|| starts.join("; "))
    }

    /// Describes the faults of the execution in one sentence.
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
                // A position above 0 means that the message has overtaken an earlier message from the same sender.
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
        faults.extend(self.drifts());
        if faults.len() > MOST_FAULTS {
            let others = faults.split_off(MOST_FAULTS).len();
            faults.push(format!("the table has {}", count(others, "more fault")));
        }
        if faults.is_empty() {
            return "No actor pauses or crashes, and no message is lost".to_owned();
        }
        faults.join("; ")
    }

    fn wait(&self, name: &str, longest: Duration) -> Explanation {
        let now = self.at(self.timeline.now);
        Explanation {
            causes: vec![format!(
                "`{name}` still holds{now}, after more than {longest:?} without a break"
            )],
            repair: None,
        }
    }

    fn invariant(&self, name: &str) -> Explanation {
        let last = self.timeline.history.last();
        let cause = match last.filter(|last| last.made.input != Input::Start) {
            Some(last) => format!("{}, which makes `{name}` false", self.step(last)),
            None => format!("`{name}` is false in an initial state"),
        };
        Explanation {
            causes: vec![cause],
            repair: None,
        }
    }
}
