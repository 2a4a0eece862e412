//! The errors of running a schedule: why the model rejects a step, with messages and suggested fixes.
//!
//! A *schedule* prescribes when each client arrives, steps and pauses. It must be a *path* of its model, which means that the model
//! allows (*enables*) each event in the state in which it occurs. A *round* is one run of a client's program. Times are counted
//! in *ticks*, or in nanoseconds in a *timed* model, which has real durations.

use std::fmt;

use fencepost_document::duration;
use fencepost_document::wording::{counted, quoted};
use fencepost_language::program::ClientId;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, ModelError, Product};
use fencepost_semantics::property::CheckSet;
use fencepost_trace::{Trace, describe_event, time};

/// The reason why a schedule is not a path of its model.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Obstacle {
    /// The client concerned, or 0 if there is none.
    pub client: ClientId,
    /// The tick at which execution failed. In a timed model, the unit is nanoseconds.
    pub tick: u64,
    /// The offending part of the schedule.
    pub spot: SchedulePart,
    pub(super) reason: Reason,
    /// A description of the client's last step.
    pub(super) last: Option<String>,
    pub(super) is_timed: bool,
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
pub(super) enum Reason {
    /// The schedule names the step `step`, but the client's next step is `next`.
    NotNext {
        step: String,
        next: String,
    },
    /// The step description matches none of the enabled steps, `others`.
    DescriptionMismatch {
        what: String,
        next: String,
        others: Box<[String]>,
    },
    /// The model lets the client arrive only at this time.
    ArrivesLater(u64),
    /// The client has already arrived, so it must act or be paused.
    HasArrived,
    /// The model starts the client's next round immediately, but the schedule leaves the client idle.
    BeginsAgain,
    RoundsAreOver,
    PausedBeforeArrival,
    PausedAfterEnd,
    NotPausable,
    NoPausesLeft,
    /// The model ends the pause before the schedule does.
    TooLong,
    /// The run does not finish.
    NoEnd,
    /// A timed run has reached this limit on the number of its events.
    TooManySteps(usize),
    /// The client waits for a response.
    Waits,
    WaitsUntil(u64),
    /// The client has crashed.
    IsDown,
    /// The event `what` is not enabled. `others` has the events that are enabled.
    NotEnabled {
        what: String,
        others: Vec<String>,
    },
    /// The model itself has a run-time error, with this message.
    Model(String),
}

impl Obstacle {
    /// The obstacle for a run-time error of the model. Its time comes from replaying all events but the last.
    pub(super) fn of_model(model: &Model, events: &[Event], error: &ModelError) -> Obstacle {
        let earlier = &events[..events.len().saturating_sub(1)];
        let time = |trace: Trace| match model.program.timing {
            Some(_) => Some(trace.last_tick()),
            // The tick in which the last step happens, also if it ends that tick.
            None => trace
                .steps
                .last()
                .map(|step| step.tick + step.event.duration().saturating_sub(1)),
        };
        Obstacle {
            client: ClientId(0),
            tick: replay(model, earlier).and_then(time).unwrap_or(0),
            spot: SchedulePart::Client,
            reason: Reason::Model(error.to_string()),
            last: None,
            is_timed: model.program.timing.is_some(),
        }
    }

    pub(super) fn last_step(model: &Model, path: &[Event], client: ClientId) -> Option<String> {
        let trace = replay(model, path)?;
        let position = trace
            .steps
            .iter()
            .rposition(|step| step.is_step_of(&model.program, client))?;
        let description = describe_event(&trace, position);
        Some(format!(
            "{}: {description}",
            time::instant(&model.program, trace.steps[position].tick)
        ))
    }

    /// A one-line message without a full stop.
    #[must_use]
    pub fn title(&self, model: &Model) -> String {
        let name = model.client_name(self.client);
        let instant = |time| time::instant(&model.program, time);
        let now = instant(self.tick);
        let cannot_act = |why: &str| format!("{name} cannot act at {now}: {why}");
        let cannot_pause = |why: &str| format!("{name} cannot be paused at {now}: {why}");
        match &self.reason {
            Reason::NotNext { step, next } => {
                format!("{name} cannot `{step}` at {now}: its next step is `{next}`")
            }
            Reason::DescriptionMismatch { what, next, .. } => format!(
                "at {now}, {name} cannot take the step {}: its next step is `{next}`",
                quoted(what)
            ),
            Reason::ArrivesLater(at) => {
                cannot_act(&format!("in this model it arrives at {}", instant(*at)))
            }
            Reason::HasArrived => {
                format!("{name} has to act at {now}: in this model it has arrived by then")
            }
            Reason::BeginsAgain => {
                format!(
                    "{name} has to act at {now}: in this model it begins another round immediately"
                )
            }
            Reason::RoundsAreOver => cannot_act("it has finished all its rounds"),
            Reason::PausedBeforeArrival => cannot_pause("it has not asked for the lock yet"),
            Reason::PausedAfterEnd => {
                format!("{name} has finished by {now}, before this pause begins")
            }
            Reason::NotPausable => cannot_pause("this model does not allow this client to pause"),
            Reason::NoPausesLeft => cannot_pause("this model allows no more pauses"),
            Reason::TooLong => {
                format!(
                    "{name} cannot be paused at {now} any longer: {}",
                    limit(model)
                )
            }
            Reason::Waits => cannot_act("it is waiting for a response"),
            Reason::WaitsUntil(at) => cannot_act(&format!("it is waiting until {}", instant(*at))),
            Reason::IsDown => cannot_act("it has crashed"),
            Reason::NotEnabled { what, .. } => {
                format!("at {now}, the event {} cannot happen", quoted(what))
            }
            Reason::Model(diagnostic) => format!("the model has an error: {diagnostic}"),
            Reason::TooManySteps(limit) => {
                format!("the run has reached the limit of {limit} steps at {now}")
            }
            Reason::NoEnd => {
                format!("the run does not end: {name} has not finished by {now}")
            }
        }
    }

    /// The text that a diagnostic shows beside the offending part of the schedule.
    pub(super) fn label(&self, model: &Model) -> String {
        match (&self.reason, self.spot) {
            (Reason::NotNext { next, .. } | Reason::DescriptionMismatch { next, .. }, _) => {
                format!("`{}` comes first", next)
            }
            (Reason::TooLong, SchedulePart::Step(_)) => {
                "the pause after this step is too long".to_string()
            }
            (Reason::TooLong, _) => "too long".to_string(),
            (Reason::NotPausable | Reason::NoPausesLeft, SchedulePart::Step(_))
                if self.is_timed =>
            {
                "no step follows within `time.step`, which means that the client pauses".to_string()
            }
            (Reason::NotPausable | Reason::NoPausesLeft, SchedulePart::Step(_)) => {
                "no step is listed for the next tick, which means that the client pauses"
                    .to_string()
            }
            (_, SchedulePart::Pause(_)) => "this pause".to_string(),
            (_, SchedulePart::Step(_)) => "this step".to_string(),
            (_, SchedulePart::Happening(_)) => {
                "this event is not possible at that time".to_string()
            }
            (_, SchedulePart::Client) if model.program.clients.is_empty() => {
                "this schedule".to_string()
            }
            (_, SchedulePart::Client) => "this client".to_string(),
        }
    }

    pub(super) fn help(&self, model: &Model) -> Option<String> {
        let name = model.client_name(self.client);
        match &self.reason {
            Reason::NotNext { .. }
            | Reason::PausedAfterEnd
            | Reason::Waits
            | Reason::WaitsUntil(_)
            | Reason::IsDown
            | Reason::Model(_) => None,
            Reason::DescriptionMismatch { next, others, .. } => Some(format!(
                "write the label of the step, as in `{} {next}`, or one of the things that \
                 {name} can do at that time: {}",
                time::short(&model.program, self.tick),
                first_of(others)
            )),
            Reason::NotEnabled { others, .. } if others.is_empty() => Some(
                "the model does not allow this event; check its `[adversary]`, `[network]` and \
                 `[clock]` tables"
                    .to_string(),
            ),
            Reason::NotEnabled { others, .. } => Some(format!(
                "the events that can happen at that {}: {}",
                time::title(&model.program),
                first_of(others)
            )),
            Reason::ArrivesLater(at) => Some(format!(
                "let the client arrive at {}, or set `\"client.{name}.arrives\" = \"any\"`",
                time::instant(&model.program, *at)
            )),
            Reason::HasArrived => Some(format!(
                "let the client arrive earlier, or set `\"client.{name}.arrives\" = \"any\"`"
            )),
            Reason::BeginsAgain => Some(format!(
                "set `\"client.{name}.rounds\" = 1`, or `\"client.{name}.arrives\" = \"any\"`"
            )),
            Reason::RoundsAreOver => Some(format!("set `\"client.{name}.rounds\" = \"any\"`")),
            Reason::PausedBeforeArrival => Some("let the client arrive later instead".to_string()),
            Reason::NotPausable => Some(format!("set `\"client.{name}.pausable\" = true`")),
            Reason::NoPausesLeft | Reason::TooLong => {
                Some("set `\"adversary.pauses\" = \"any\"`".to_string())
            }
            Reason::TooManySteps(_) => {
                Some("stop the run earlier with `until`, or increase `time.step`".to_string())
            }
            Reason::NoEnd if self.is_timed => {
                Some("say where the run stops, for example `until = \"1m\"`".to_string())
            }
            Reason::NoEnd => Some("say where the run stops, for example `until = 100`".to_string()),
        }
    }
}

/// An error lists at most this many enabled events.
const MAX_ALTERNATIVES: usize = 6;

/// Lists the first alternatives. They are never abbreviated, so that they can be pasted into the schedule.
fn first_of(others: &[String]) -> String {
    let first = others.iter().take(MAX_ALTERNATIVES);
    let first: Vec<String> = first.map(|other| format!("`{other}`")).collect();
    match others.len().saturating_sub(MAX_ALTERNATIVES) {
        0 => first.join(", "),
        more => format!("{} and {more} more", first.join(", ")),
    }
}

fn limit(model: &Model) -> String {
    match model.longest_pause() {
        Some(max) => {
            let max = counted(max, "tick");
            format!("in this model a pause lasts at most {max}")
        }
        None if model.program.timing.is_some() => {
            "the pause has reached the `length` that the model allows".to_string()
        }
        None => "its pause has ended".to_string(),
    }
}

impl fmt::Display for Obstacle {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = match i64::try_from(self.tick) {
            Ok(nanos) if self.is_timed => duration::format(nanos),
            _ => format!("tick {}", self.tick),
        };
        write!(f, "the model does not allow the schedule at {time}")
    }
}

impl std::error::Error for Obstacle {}

fn replay(model: &Model, events: &[Event]) -> Option<Trace> {
    let product = Product::new(&model.program, CheckSet::EMPTY);
    Trace::folded(&[product], events, None).ok()?.pop()
}
