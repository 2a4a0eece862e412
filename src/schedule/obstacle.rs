//! Errors of schedule execution: why the model rejects a step, with messages and suggested fixes.

use std::fmt;

use fencepost_language::document::wording::{counted, quoted};
use fencepost_language::program::ClientId;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, ModelError, Product};
use fencepost_semantics::property::PropertySet;
use fencepost_trace::{Trace, describe_event};

/// The reason why a schedule is not a path of its model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Obstacle {
    /// The client concerned, or 0 if there is none.
    pub client: ClientId,
    /// The tick at which execution failed.
    pub tick: u64,
    /// The offending part of the schedule.
    pub spot: SchedulePart,
    pub(super) trouble: Trouble,
    /// The client's last step.
    pub(super) last: Option<String>,
}

/// A reference to part of a schedule.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SchedulePart {
    /// The client as a whole.
    Client,
    /// The pause at this index.
    Pause(usize),
    /// The scheduled step at this index.
    Step(usize),
    /// The `happens` entry at this index.
    Happening(usize),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Trouble {
    NotNext { step: String, next: String },
    /// The step description matches none of the enabled steps, `others`.
    DoesOther {
        what: String,
        next: String,
        others: Box<[String]>,
    },
    ArrivesLater(u64),
    /// The client has already arrived, so it must act or be paused.
    HasArrived,
    BeginsAgain,
    RoundsAreOver,
    PausedBeforeArrival,
    PausedAfterEnd,
    NotPausable,
    NoPausesLeft,
    /// The model ends the pause before the schedule does.
    TooLong,
    NoEnd,
    Waits,
    WaitsUntil(u64),
    IsDown,
    /// The event is not enabled; `others` are.
    CannotHappen { what: String, others: Vec<String> },
    Mistake(String),
}

impl Obstacle {
    pub(super) fn of_model(model: &Model, events: &[Event], error: &ModelError) -> Obstacle {
        let checked = Product::new(&model.program, PropertySet::EMPTY);
        let ticks = Trace::replay(&checked, &events[..events.len().saturating_sub(1)], None);
        Obstacle {
            client: 0,
            tick: ticks
                .ok()
                .and_then(|trace| Some(trace.steps.last()?.tick))
                .unwrap_or(0),
            spot: SchedulePart::Client,
            trouble: Trouble::Mistake(error.to_string()),
            last: None,
        }
    }

    pub(super) fn last_deed(model: &Model, path: &[Event], client: ClientId) -> Option<String> {
        let checked = Product::new(&model.program, PropertySet::EMPTY);
        let trace = Trace::replay(&checked, path, None).ok()?;
        let position = trace
            .steps
            .iter()
            .rposition(|step| step.is_step_of(&model.program, client))?;
        let deed = describe_event(&trace, position);
        Some(format!("tick {}: {deed}", trace.steps[position].tick))
    }

    /// A one-line message without a full stop.
    #[must_use]
    pub fn title(&self, model: &Model) -> String {
        let name = model.client_name(self.client);
        let tick = self.tick;
        match &self.trouble {
            Trouble::NotNext { step, next } => format!(
                "{name} cannot `{}` at tick {tick}: its next step is `{}`",
                step, next
            ),
            Trouble::DoesOther { what, next, .. } => format!(
                "at tick {tick} it cannot happen that {name} {}: its next step is `{next}`",
                quoted(what)
            ),
            Trouble::ArrivesLater(at) => {
                format!("{name} cannot act at tick {tick}: in this model it arrives at tick {at}")
            }
            Trouble::HasArrived => {
                format!("{name} has to act at tick {tick}: in this model it has arrived by then")
            }
            Trouble::BeginsAgain => format!(
                "{name} has to act at tick {tick}: in this model it begins another round at once"
            ),
            Trouble::RoundsAreOver => {
                format!("{name} cannot act at tick {tick}: it has finished all its rounds")
            }
            Trouble::PausedBeforeArrival => {
                format!("{name} cannot be paused at tick {tick}: it has not asked for the lock yet")
            }
            Trouble::PausedAfterEnd => {
                format!("{name} has finished by tick {tick}, before this pause begins")
            }
            Trouble::NotPausable => {
                format!("{name} cannot be paused at tick {tick}: in this model it never is")
            }
            Trouble::NoPausesLeft => {
                format!("{name} cannot be paused at tick {tick}: this model allows no more pauses")
            }
            Trouble::TooLong => {
                format!(
                    "{name} cannot be paused at tick {tick} any longer: {}",
                    limit(model)
                )
            }
            Trouble::Waits => {
                format!("{name} cannot act at tick {tick}: it waits for an answer")
            }
            Trouble::WaitsUntil(at) => {
                format!("{name} cannot act at tick {tick}: it waits until tick {at}")
            }
            Trouble::IsDown => format!("{name} cannot act at tick {tick}: it has crashed"),
            Trouble::CannotHappen { what, .. } => {
                format!("at tick {tick} it cannot happen that {}", quoted(what))
            }
            Trouble::Mistake(mistake) => format!("the model makes a mistake: {mistake}"),
            Trouble::NoEnd => {
                format!("the run does not end: {name} has not finished by tick {tick}")
            }
        }
    }

    pub(super) fn label(&self) -> String {
        match (&self.trouble, self.spot) {
            (Trouble::NotNext { next, .. } | Trouble::DoesOther { next, .. }, _) => {
                format!("`{}` comes first", next)
            }
            (Trouble::TooLong, SchedulePart::Step(_)) => {
                "the pause after this step is too long".to_string()
            }
            (Trouble::TooLong, _) => "too long".to_string(),
            (Trouble::NotPausable | Trouble::NoPausesLeft, SchedulePart::Step(_)) => {
                "nothing is written for the tick after this one, so it would be a pause".to_string()
            }
            (_, SchedulePart::Pause(_)) => "this pause".to_string(),
            (_, SchedulePart::Step(_)) => "this step".to_string(),
            (_, SchedulePart::Happening(_)) => "not possible then".to_string(),
            (_, SchedulePart::Client) => "this client".to_string(),
        }
    }

    pub(super) fn help(&self, model: &Model) -> Option<String> {
        let name = model.client_name(self.client);
        match &self.trouble {
            Trouble::NotNext { .. }
            | Trouble::PausedAfterEnd
            | Trouble::Waits
            | Trouble::WaitsUntil(_)
            | Trouble::IsDown
            | Trouble::Mistake(_) => None,
            Trouble::DoesOther { next, others, .. } => Some(format!(
                "write the label, `{} {next}`, or what {name} can do then: {}",
                self.tick,
                first_of(others)
            )),
            Trouble::CannotHappen { others, .. } if others.is_empty() => Some(
                "what the model does not allow cannot be written: see its `[adversary]`, `[network]` \
                 and `[clock]`"
                    .to_string(),
            ),
            Trouble::CannotHappen { others, .. } => {
                Some(format!("what can happen then: {}", first_of(others)))
            }
            Trouble::ArrivesLater(at) => Some(format!(
                "let it come at tick {at}, or set `\"client.{name}.arrives\" = \"any\"`"
            )),
            Trouble::HasArrived => Some(format!(
                "let it come earlier, or set `\"client.{name}.arrives\" = \"any\"`"
            )),
            Trouble::BeginsAgain => Some(format!(
                "set `\"client.{name}.rounds\" = 1`, or `\"client.{name}.arrives\" = \"any\"`"
            )),
            Trouble::RoundsAreOver => Some(format!("set `\"client.{name}.rounds\" = \"any\"`")),
            Trouble::PausedBeforeArrival => Some("let it come later instead".to_string()),
            Trouble::NotPausable => Some(format!("set `\"client.{name}.pausable\" = true`")),
            Trouble::NoPausesLeft | Trouble::TooLong => {
                Some("set `\"adversary.pauses\" = \"any\"`".to_string())
            }
            Trouble::NoEnd => {
                Some("say where the run stops, for example `until = 100`".to_string())
            }
        }
    }
}

const MOST_OTHERS: usize = 6;

/// Alternatives are never abbreviated, so that they can be pasted into the schedule.
fn first_of(others: &[String]) -> String {
    let first = others.iter().take(MOST_OTHERS);
    let first: Vec<String> = first.map(|other| format!("`{other}`")).collect();
    match others.len().saturating_sub(MOST_OTHERS) {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}

fn limit(model: &Model) -> String {
    match model.longest_pause() {
        Some(most) => {
            let most = counted(most, "tick");
            format!("in this model a pause lasts {most} at most")
        }
        None => "its pause has ended".to_string(),
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(
            f,
            "the world does not allow the schedule at tick {}",
            self.tick
        )
    }
}

impl std::error::Error for Obstacle {}
