//! The parsed form of a schedule, and the action that it prescribes for each client at each tick.
//!
//! A *schedule* is a file that fixes one execution of a model, for `fencepost run`. A *tick* is the unit of time, and a *timed* model
//! uses real durations instead. A *round* is one run of a client's program.

use fencepost_language::program::ClientId;

/// A schedule for one model. Ticks are absolute, from 0. In a timed model they are nanoseconds.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// The order in which clients act within a tick. Lists every client once.
    pub order: Vec<ClientId>,
    /// Each client's schedule, indexed by client id.
    pub courses: Vec<ClientSchedule>,
    /// Events other than client steps, in source order.
    pub happens: Vec<ScheduledEvent>,
    /// The run covers the ticks `[0, until)`. Without it the run ends when every client has finished.
    pub until: Option<u64>,
}

/// An event other than a client step, such as a crash, a delivery or a clock jump.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledEvent {
    /// The tick in which the event happens.
    pub tick: u64,
    /// The event as timelines describe it: "store crashes", "A's write arrives".
    pub what: String,
}

impl ScheduledEvent {
    pub(super) fn is(&self, sentence: &str) -> bool {
        matches_description(sentence, &self.what)
    }

    /// Whether this entry delivers or loses the message in the description `arrives`.
    pub(super) fn is_about(&self, arrives: &str) -> bool {
        let of_message = arrives.split_once(" arrives").map(|(message, _)| message);
        let matches_description = |message: &str| {
            let rest = self.what.strip_prefix(message);
            rest.is_some_and(|rest| rest == " arrives" || rest == " is lost")
        };
        of_message.map_or_else(|| self.is(arrives), matches_description)
    }
}

/// Whether `sentence` begins with `what`, and a word ends there.
pub(super) fn matches_description(sentence: &str, what: &str) -> bool {
    let rest = sentence.strip_prefix(what);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', ',', ':', ';']))
}

/// The schedule of one client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientSchedule {
    /// The client never arrives.
    Away,
    /// After arriving, the client steps in every tick outside its pauses.
    Free(FreeRunning),
    /// The client takes these steps, at increasing ticks, and is paused between and after them.
    Steps(Vec<ScheduledStep>),
}

/// A client that acts whenever it is not paused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FreeRunning {
    /// The tick of the client's first attempt to acquire the lock.
    pub arrives: u64,
    /// How many rounds of its program the client runs, at least one.
    pub rounds: u16,
    /// The client's pauses, the earliest first. They do not overlap.
    pub pauses: Vec<Pause>,
}

/// A pause: the client takes no step in the ticks `[from, to)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pause {
    /// The first paused tick.
    pub from: u64,
    /// The tick in which the client acts again, or `None` if it never does.
    pub to: Option<u64>,
}

/// One step of a client's program at its tick.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledStep {
    /// The tick in which the step is taken.
    pub tick: u64,
    /// The step's label, or its timeline description, such as "sends save".
    pub step: String,
}

/// What the schedule prescribes for one client in one tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Intent {
    /// The client has not arrived, or has finished.
    Absent,
    /// The pause at this index covers the tick.
    Paused(usize),
    /// No step is scheduled, so a client in mid-program is paused.
    Gap,
    /// The client takes its next step, whichever that is.
    Act,
    /// The client takes the scheduled step at this index.
    Take(usize),
}

impl ClientSchedule {
    pub(super) fn intent(&self, tick: u64, rounds_done: u16) -> Intent {
        match self {
            ClientSchedule::Away => Intent::Absent,
            ClientSchedule::Free(free) => free.intent(tick, rounds_done),
            ClientSchedule::Steps(steps) => at_written_step(steps, tick),
        }
    }

    pub(super) fn is_over(&self, tick: u64, rounds_done: u16) -> bool {
        match self {
            ClientSchedule::Away => true,
            ClientSchedule::Free(free) => {
                let paused_forever = |pause: &Pause| pause.from < tick && pause.to.is_none();
                rounds_done >= free.rounds || free.pauses.iter().any(paused_forever)
            }
            ClientSchedule::Steps(steps) => steps.iter().all(|step| step.tick < tick),
        }
    }
}

impl FreeRunning {
    fn intent(&self, tick: u64, rounds_done: u16) -> Intent {
        let covers = |pause: &Pause| pause.from <= tick && pause.to.is_none_or(|to| tick < to);
        if tick < self.arrives {
            return Intent::Absent;
        }
        match self.pauses.iter().position(covers) {
            Some(position) => Intent::Paused(position),
            None if rounds_done >= self.rounds => Intent::Absent,
            None => Intent::Act,
        }
    }
}

fn at_written_step(steps: &[ScheduledStep], tick: u64) -> Intent {
    let begun = steps.first().is_some_and(|first| first.tick <= tick);
    match steps.iter().position(|written| written.tick == tick) {
        Some(position) => Intent::Take(position),
        None if begun => Intent::Gap,
        None => Intent::Absent,
    }
}
