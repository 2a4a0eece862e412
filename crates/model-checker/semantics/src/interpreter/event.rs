//! Events: the transition labels of the interpreter. A state and an event determine the successor.
//!
//! Where the model allows several outcomes, the event's *nondeterministic choices* record which outcome was taken.
//!
//! Time normally passes in discrete *ticks*. A *timed* program uses real durations instead of ticks. A *blocked operation* is
//! server code that waits before it replies. A *binder* is a parameter of a server's action or fault, such as the client that it
//! concerns. A *busy loop* is a cycle that one thread can run alone, such as polling, and a *round* is one pass through that cycle.

use std::iter::{RepeatN, repeat_n};

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClientId, Machine, PauseTarget, Program, ServerId, ThreadId};

use super::instance::{Choices, Instance};

/// One transition of the interpreter.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Event {
    /// A pause ends. Happens at the start of a tick, before any step.
    Resume(PauseTarget),
    /// A thread takes its next step.
    Act {
        /// The thread.
        thread: ThreadId,
        /// The nondeterministic choices that the step makes.
        choices: Choices,
    },
    /// A pause begins, in place of a step.
    Pause(PauseTarget),
    /// A blocked operation resumes.
    Proceed {
        /// The caller.
        thread: ThreadId,
        /// The server.
        server: ServerId,
        /// The nondeterministic choices that the resumed operation makes.
        choices: Choices,
    },
    /// A message advances: the request arrives, its operation resumes, or the reply arrives.
    Deliver {
        /// The message's pseudo-thread id.
        message: ThreadId,
        /// The nondeterministic choices that the delivery makes.
        choices: Choices,
    },
    /// A client's handler takes a notification.
    Handle {
        /// The client.
        client: ClientId,
        /// The handler's index in the client kind.
        handler: u8,
        /// The nondeterministic choices that the handler makes.
        choices: Choices,
    },
    /// A delayed notification arrives.
    Arrive {
        /// The client.
        client: ClientId,
        /// The notification.
        notice: u8,
    },
    /// A server executes an internal action.
    Serve {
        /// The action, its server and the values of its binders.
        instance: Instance,
        /// The nondeterministic choices that the action makes.
        choices: Choices,
    },
    /// A declared fault happens.
    Fault {
        /// The fault, its server and the values of its binders.
        instance: Instance,
        /// The nondeterministic choices that the fault makes.
        choices: Choices,
    },
    /// A crashed machine recovers. Happens at the start of a tick, before any step.
    Recover {
        /// The machine.
        machine: Machine,
        /// The nondeterministic choices that the recovery makes.
        choices: Choices,
    },
    /// A machine crashes and recovers immediately.
    Restart {
        /// The machine.
        machine: Machine,
        /// The nondeterministic choices that the restart makes.
        choices: Choices,
    },
    /// A server or a node crashes, and is down.
    Crash(Machine),
    /// A partition begins; the choice selects its sides.
    Part {
        /// The nondeterministic choices that select the sides of the partition.
        choices: Choices,
    },
    /// The partition heals. Happens at the start of a tick, before any step.
    Heal,
    /// The first event: chooses initial values, clock rates and clock offsets.
    Begin {
        /// The nondeterministic choices that select the values, rates and offsets.
        choices: Choices,
    },
    /// A clock jumps.
    Jump {
        /// The rule that allows it.
        rule: u8,
        /// Which clock.
        clock: u8,
        /// How far, and in which direction.
        choices: Choices,
    },
    /// The tick ends.
    Tick,
    /// In a timed program, time passes or a timer ends.
    Time(TimeEvent),
}

/// An event of continuous time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum TimeEvent {
    /// This much time passes.
    Delay(Nanos),
    /// The timer at this position of [`State::timers`](super::State::timers) ends.
    Expiry(usize),
    /// The round of busy loops that has just ended repeats for this long.
    Repeat(Nanos),
}

impl Event {
    /// The nondeterministic choices of the event.
    #[must_use]
    pub fn choices(&self) -> Option<&Choices> {
        match self {
            Event::Act { choices, .. }
            | Event::Proceed { choices, .. }
            | Event::Deliver { choices, .. }
            | Event::Handle { choices, .. }
            | Event::Serve { choices, .. }
            | Event::Fault { choices, .. }
            | Event::Recover { choices, .. }
            | Event::Restart { choices, .. }
            | Event::Part { choices }
            | Event::Begin { choices }
            | Event::Jump { choices, .. } => Some(choices),
            Event::Resume(_)
            | Event::Pause(_)
            | Event::Arrive { .. }
            | Event::Crash(_)
            | Event::Heal
            | Event::Tick
            | Event::Time(_) => None,
        }
    }

    /// Whether only clocks and timers change, which can end leases and waits.
    pub fn moves_clocks(&self) -> bool {
        matches!(self, Event::Tick | Event::Time(_) | Event::Jump { .. })
    }

    /// The event of continuous time that this is, if any.
    pub fn as_time(&self) -> Option<TimeEvent> {
        match *self {
            Event::Time(time) => Some(time),
            _ => None,
        }
    }

    /// The time that the event takes: ticks, or nanoseconds in a timed program.
    pub fn duration(&self) -> u64 {
        match self.as_time() {
            Some(TimeEvent::Delay(time) | TimeEvent::Repeat(time)) => time.unsigned_abs(),
            _ => u64::from(*self == Event::Tick),
        }
    }

    /// The events that the interpreter executes for this event. In a program in ticks, a trace can fold idle ticks into a delay.
    pub fn unfolded(&self, program: &Program) -> RepeatN<Event> {
        match self.as_time() {
            Some(TimeEvent::Delay(ticks)) if program.timing.is_none() => {
                repeat_n(Event::Tick, ticks.try_into().unwrap_or(0))
            }
            _ => repeat_n(self.clone(), 1),
        }
    }

    /// The event as it is listed before its choices are made.
    #[must_use]
    pub fn without_choices(&self) -> Event {
        self.clone().with(Choices::new())
    }

    /// Returns this event with its choices replaced by `chosen`.
    #[must_use]
    pub fn with(mut self, chosen: Choices) -> Event {
        match &mut self {
            Event::Act { choices, .. }
            | Event::Proceed { choices, .. }
            | Event::Deliver { choices, .. }
            | Event::Handle { choices, .. }
            | Event::Serve { choices, .. }
            | Event::Fault { choices, .. }
            | Event::Recover { choices, .. }
            | Event::Restart { choices, .. }
            | Event::Part { choices }
            | Event::Begin { choices }
            | Event::Jump { choices, .. } => *choices = chosen,
            _ => {}
        }
        self
    }
}

/// Whether an event runs a `when` rule, which must happen by its deadline.
#[must_use]
pub fn runs_rule(program: &Program, event: &Event) -> bool {
    matches!(event, Event::Serve { instance, .. } if !instance.is_optional(program))
}

/// Whether an event runs an `action`, which need never happen.
#[must_use]
pub fn runs_action(program: &Program, event: &Event) -> bool {
    matches!(event, Event::Serve { instance, .. } if instance.is_optional(program))
}
