//! What a schedule says, without the words in which it says it.

use fencepost_language::program::ClientId;

/// A written schedule for one world. Ticks are absolute, from 0.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Plan {
    /// Who goes first within a tick: every client of the world once.
    pub order: Vec<ClientId>,
    /// What each client does, in the order of the world's clients.
    pub courses: Vec<ClientSchedule>,
    /// What happens without a step of a client, in the order in which it is written.
    pub happens: Vec<ScheduledEvent>,
    /// The run covers the ticks `[0, until)`. Without it the run ends when every client has finished.
    pub until: Option<u64>,
}

/// A crash, a message that arrives, a clock that jumps: whatever is no step of a client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledEvent {
    /// The tick in which it happens.
    pub tick: u64,
    /// What happens, as a timeline or the Explorer says it: "store crashes", "A's write arrives".
    pub what: String,
}

impl ScheduledEvent {
    /// Whether a sentence about an event says this, and perhaps more: what came of it.
    pub(super) fn is(&self, sentence: &str) -> bool {
        says(sentence, &self.what)
    }

    /// Whether it is about the message of which a sentence says that it arrives.
    pub(super) fn is_about(&self, arrives: &str) -> bool {
        let of_message = arrives.split_once(" arrives").map(|(message, _)| message);
        let says = |message: &str| {
            let rest = self.what.strip_prefix(message);
            rest.is_some_and(|rest| rest == " arrives" || rest == " is lost")
        };
        of_message.map_or_else(|| self.is(arrives), says)
    }
}

/// Whether a sentence says what is written, and perhaps more.
pub(super) fn says(sentence: &str, what: &str) -> bool {
    let rest = sentence.strip_prefix(what);
    rest.is_some_and(|rest| rest.is_empty() || rest.starts_with([' ', ',', ':', ';']))
}

/// What one client does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientSchedule {
    /// It never comes.
    Away,
    /// It takes a step in every tick from its arrival on, except in its pauses.
    Free(FreeRunning),
    /// It takes these steps at these ticks, which rise, and is paused in between and after the last.
    Steps(Vec<ScheduledStep>),
}

/// A client that acts whenever it is not paused.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct FreeRunning {
    /// The tick of its first attempt to acquire.
    pub arrives: u64,
    /// How many rounds of its program it runs, at least one.
    pub rounds: u16,
    /// Its pauses, which do not overlap, the earliest first.
    pub pauses: Vec<Pause>,
}

/// A pause: the client takes no step in the ticks `[from, to)`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Pause {
    /// The first tick that the client loses.
    pub from: u64,
    /// The tick in which it acts again; `None` if it never does.
    pub to: Option<u64>,
}

/// One step of a client's program at its tick.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScheduledStep {
    /// The tick in which it is taken.
    pub tick: u64,
    /// The label of the step, or what the client does in it as a timeline says it: "sends save".
    pub step: String,
}

/// What a client is meant to do in one tick.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Intent {
    /// Nothing: it has not come yet, or has finished.
    Absent,
    /// The pause with this position covers the tick.
    Asleep(usize),
    /// Nothing is written for this tick: a client in the middle of its program is paused.
    Gap,
    /// Its next step, whichever that is.
    Act,
    /// The written step with this position.
    Take(usize),
}

impl ClientSchedule {
    /// What the client is meant to do at this tick, after so many rounds.
    pub(super) fn intent(&self, tick: u64, rounds_done: u16) -> Intent {
        match self {
            ClientSchedule::Away => Intent::Absent,
            ClientSchedule::Free(free) => free.intent(tick, rounds_done),
            ClientSchedule::Steps(steps) => at_written_step(steps, tick),
        }
    }

    /// Whether nothing is left for the client to do from this tick on.
    pub(super) fn is_over(&self, tick: u64, rounds_done: u16) -> bool {
        match self {
            ClientSchedule::Away => true,
            ClientSchedule::Free(free) => {
                let asleep_for_ever = |stop: &Pause| stop.from < tick && stop.to.is_none();
                rounds_done >= free.rounds || free.pauses.iter().any(asleep_for_ever)
            }
            ClientSchedule::Steps(steps) => steps.iter().all(|step| step.tick < tick),
        }
    }
}

impl FreeRunning {
    fn intent(&self, tick: u64, rounds_done: u16) -> Intent {
        let covers = |stop: &Pause| stop.from <= tick && stop.to.is_none_or(|to| tick < to);
        if tick < self.arrives {
            return Intent::Absent;
        }
        match self.pauses.iter().position(covers) {
            Some(position) => Intent::Asleep(position),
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
