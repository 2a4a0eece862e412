//! What an [`Event`] means.
//!
//! [`Event`] is released and cannot gain variants, so a [`TimeEvent`] is stored as a clock jump of a reserved rule. Only this
//! module knows that. Other code matches on [`EventKind`].

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClientId, Machine, PauseTarget, Program, ServerId, ThreadId};

use super::event::{Choices, Event};
use super::instance::Instance;
use super::timed::timer::{handle, timer_of};

/// An [`Event`] without its choices, in which continuous time has a variant of its own.
#[derive(Clone, Debug, PartialEq, Eq)]
#[allow(missing_docs, reason = "`Event` describes the variants")]
pub enum EventKind {
    Resume(PauseTarget),
    Act(ThreadId),
    Pause(PauseTarget),
    Proceed(ThreadId, ServerId),
    Deliver(ThreadId),
    Handle { client: ClientId, handler: u8 },
    Arrive { client: ClientId, notice: u8 },
    Serve(Instance),
    Fault(Instance),
    Recover(Machine),
    Restart(Machine),
    Crash(Machine),
    Part,
    Heal,
    Begin,
    Jump { rule: u8, clock: u8 },
    Tick,
    Time(TimeEvent),
}

/// An event of continuous time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TimeEvent {
    /// This much time passes.
    Delay(Nanos),
    /// The timer at this position of [`State::timers`](super::State::timers) ends.
    Expiry(usize),
    /// The round of busy loops that has just ended repeats for this long.
    Repeat(Nanos),
}

/// The rule of a jump that stores a [`TimeEvent`]. Its clock is the variant, and its choices are the bytes of the operand.
const TIME_RULE: u8 = u8::MAX;

impl EventKind {
    /// The meaning of an event.
    #[inline]
    pub fn of(event: &Event) -> EventKind {
        match *event {
            Event::Resume(target) => EventKind::Resume(target),
            Event::Act { thread, .. } => EventKind::Act(thread),
            Event::Pause(target) => EventKind::Pause(target),
            Event::Proceed { thread, server, .. } => EventKind::Proceed(thread, server),
            Event::Deliver { letter, .. } => EventKind::Deliver(letter),
            Event::Handle {
                client, handler, ..
            } => EventKind::Handle { client, handler },
            Event::Arrive { client, notice } => EventKind::Arrive { client, notice },
            Event::Serve {
                service,
                server,
                act,
                ref bound,
                ..
            } => EventKind::Serve(Instance::new(service, server, act, bound.clone())),
            Event::Fault {
                service,
                server,
                fault,
                ref bound,
                ..
            } => EventKind::Fault(Instance::new(service, server, fault, bound.clone())),
            Event::Recover { machine, .. } => EventKind::Recover(machine),
            Event::Restart { machine, .. } => EventKind::Restart(machine),
            Event::Crash(machine) => EventKind::Crash(machine),
            Event::Part { .. } => EventKind::Part,
            Event::Heal => EventKind::Heal,
            Event::Begin { .. } => EventKind::Begin,
            Event::Jump { rule, clock, .. } => event
                .as_time()
                .map_or(EventKind::Jump { rule, clock }, EventKind::Time),
            Event::Tick => EventKind::Tick,
        }
    }

    /// Whether only clocks and timers change, which can end leases and waits.
    pub fn moves_clocks(&self) -> bool {
        matches!(self, Self::Tick | Self::Time(_) | Self::Jump { .. })
    }
}

impl From<TimeEvent> for Event {
    fn from(event: TimeEvent) -> Event {
        let (variant, operand) = match event {
            TimeEvent::Delay(time) => (0, time.to_le_bytes()[..].into()),
            TimeEvent::Expiry(timer) => (1, handle(timer).to_le_bytes()[..].into()),
            TimeEvent::Repeat(time) => (2, time.to_le_bytes()[..].into()),
        };
        Event::jump(TIME_RULE, variant, operand)
    }
}

impl Event {
    pub(super) fn jump(rule: u8, clock: u8, choices: Choices) -> Event {
        Event::Jump {
            rule,
            clock,
            choices,
        }
    }

    /// The event of continuous time that this is, if any.
    pub fn as_time(&self) -> Option<TimeEvent> {
        let Event::Jump {
            rule: TIME_RULE,
            clock,
            choices,
        } = self
        else {
            return None;
        };
        Some(match clock {
            0 => TimeEvent::Delay(Nanos::from_le_bytes(choices[..].try_into().ok()?)),
            2 => TimeEvent::Repeat(Nanos::from_le_bytes(choices[..].try_into().ok()?)),
            _ => TimeEvent::Expiry(timer_of(u16::from_le_bytes(choices[..].try_into().ok()?))?),
        })
    }

    /// The time that the event takes: ticks, or nanoseconds in a timed program.
    pub fn duration(&self) -> u64 {
        match self.as_time() {
            Some(TimeEvent::Delay(time) | TimeEvent::Repeat(time)) => time.unsigned_abs(),
            _ => u64::from(*self == Event::Tick),
        }
    }

    /// The event as it is listed before its choices are made.
    #[must_use]
    pub fn without_choices(&self) -> Event {
        self.clone().with(Choices::new())
    }

    pub(super) fn with(mut self, chosen: Choices) -> Event {
        let is_time = self.as_time().is_some();
        match &mut self {
            _ if is_time => {}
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
    matches!(EventKind::of(event), EventKind::Serve(it) if !it.is_optional(program))
}

/// Whether an event runs an `action`, which need never happen.
#[must_use]
pub fn runs_action(program: &Program, event: &Event) -> bool {
    matches!(EventKind::of(event), EventKind::Serve(it) if it.is_optional(program))
}
