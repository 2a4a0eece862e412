//! Why a world does not allow what a schedule says.

use std::fmt;

use fencepost_language::document::wording::{counted, quoted};
use fencepost_language::program::ClientId;
use fencepost_loader::Model;
use fencepost_semantics::interpreter::{Event, ModelError, Product};
use fencepost_semantics::property::PropertySet;
use fencepost_trace::{Trace, describe_event};

/// What keeps a schedule from being a path of its world.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Obstacle {
    /// The client that cannot do what is written; the first, if it is about none.
    pub client: ClientId,
    /// The absolute tick at which it shows.
    pub tick: u64,
    /// What of the schedule is wrong.
    pub spot: SchedulePart,
    pub(super) trouble: Trouble,
    /// The last thing that the client did before.
    pub(super) last: Option<String>,
}

/// A part of a client's course.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SchedulePart {
    /// The client as a whole.
    Client,
    /// The pause with this position.
    Pause(usize),
    /// The written step with this position.
    Step(usize),
    /// What happens without a step of a client: the happening with this position.
    Happening(usize),
}

/// What the trouble is.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Trouble {
    /// Another step is next in the client's program.
    NotNext { step: String, next: String },
    /// The client does something else than what is written in the words of a timeline: one of these.
    DoesOther {
        what: String,
        next: String,
        others: Box<[String]>,
    },
    /// In this world the client arrives at this later tick.
    ArrivesLater(u64),
    /// In this world the client has arrived already, and must act or be paused.
    HasArrived,
    /// In this world the client begins another round at once.
    BeginsAgain,
    /// In this world the client has no round left.
    RoundsAreOver,
    /// The client has not asked for the lock yet.
    PausedBeforeArrival,
    /// The client has finished.
    PausedAfterEnd,
    /// The client is never paused in this world.
    NotPausable,
    /// There are no more pauses in this world.
    NoPausesLeft,
    /// The world ends the pause before the schedule does.
    TooLong,
    /// Somebody asks for ever.
    NoEnd,
    /// The client waits for an answer.
    Waits,
    /// The client waits until this tick, as its program says.
    WaitsUntil(u64),
    /// The client has crashed.
    IsDown,
    /// This cannot happen then, and these can.
    CannotHappen { what: String, others: Vec<String> },
    /// The model makes a mistake on the way.
    Mistake(String),
}

impl Obstacle {
    /// The model makes a mistake while these events are replayed.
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

    /// "tick 12: B asks and is denied": what the client did last on this path.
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

    /// What is wrong, in one line without a full stop.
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

    /// What to say beneath the underlined words.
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

    /// Ways out.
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

/// So many things are named that could happen instead of what is written.
const MOST_OTHERS: usize = 6;

/// The first of these, each in full: they are there to be written down.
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
