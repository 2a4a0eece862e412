//! The clock, the network and the faults that the user has chosen for a system of actors. This module validates these settings, and
//! converts durations to *ticks*, the unit in which time passes. An actor is identified by its index in `names`.

use std::ops::Range;
use std::time::Duration;

use stateright::actor::model_timeout;

use super::countdown::{Countdown, Window};
use super::failure::{Failure, Need, asymmetric, invalid};
use crate::limit::Limit::{self, AtMost, Unlimited};

/// The ledger keeps sets of actors in a `u64`.
const MAX_ACTORS: usize = 64;

#[derive(Clone)]
pub(crate) struct Settings {
    pub(crate) names: Vec<String>,
    /// `None` if the system has no clock.
    pub(crate) tick: Option<Duration>,
    /// The longest time that a message can take.
    pub(crate) delay: Limit<Duration>,
    pub(crate) reordering: bool,
    pub(crate) faults: Vec<Fault>,
    /// Each entry has a list of actors, and the percentage by which their timers can fire early or late.
    pub(crate) drifts: Vec<(Vec<usize>, u32)>,
    pub(crate) starts_together: bool,
    /// The actors that are down until they start, which is at any time or never.
    pub(crate) late_starters: Vec<usize>,
    /// The servers that act as one: their equal messages and equal timeouts are a single step.
    pub(crate) lockstep: Vec<usize>,
    /// The servers that differ only in their ids, so that the search may renumber them.
    pub(crate) interchangeable: Vec<usize>,
    /// Whether the user maps messages and timeouts to events, such as grants and writes, for the built-in properties.
    pub(crate) has_events: bool,
    /// If the network is a set, the information about messages that the events have needed so far. The search drops the rest. This is
    /// `None` outside a check, and all information is then kept.
    pub(crate) needs: Option<Vec<Need>>,
    /// The number of servers that must give a client a lease before it holds the lock.
    pub(crate) quorum: usize,
}

/// A fault that can happen `count` times in an execution.
#[derive(Clone)]
pub(crate) struct Fault {
    pub(crate) kind: FaultKind,
    pub(crate) count: Limit<u32>,
}

#[derive(Clone)]
pub(crate) enum FaultKind {
    /// The actors that can pause, and the longest pause.
    Pause(Vec<usize>, Limit<Duration>),
    /// The actors that can crash.
    Crash(Vec<usize>),
    Loss,
    Duplicate,
}

impl Fault {
    pub(crate) fn crashes(&self, actor: usize) -> bool {
        matches!(&self.kind, FaultKind::Crash(actors) if actors.contains(&actor))
    }

    pub(crate) fn pauses(&self, actor: usize) -> bool {
        matches!(&self.kind, FaultKind::Pause(actors, length)
            if actors.contains(&actor) && *length != AtMost(Duration::ZERO))
    }
}

impl Settings {
    pub(crate) fn new(tick: Option<Duration>) -> Self {
        Settings {
            names: Vec::new(),
            tick,
            delay: tick.map_or(Unlimited, |_| AtMost(Duration::ZERO)),
            reordering: false,
            faults: Vec::new(),
            drifts: Vec::new(),
            starts_together: false,
            late_starters: Vec::new(),
            lockstep: Vec::new(),
            interchangeable: Vec::new(),
            has_events: false,
            needs: None,
            quorum: 1,
        }
    }

    pub(crate) fn validate(&self) -> Result<(), Failure> {
        let actors = self.names.len();
        if !(1..=MAX_ACTORS).contains(&actors) {
            return invalid(format!(
                "the system has {actors} actors; add 1 to {MAX_ACTORS} with `actors`"
            ));
        }
        if !(1..=actors).contains(&self.quorum) {
            return invalid(format!(
                "the quorum is {}; choose one from 1 to the number of servers",
                self.quorum
            ));
        }
        if self.tick == Some(Duration::ZERO) {
            return invalid("the tick is zero; choose one that divides every duration");
        }
        self.limit("the delay", self.delay)?;
        for actor in &self.lockstep {
            self.require_actor("`lockstep`", *actor)?;
        }
        for actor in &self.interchangeable {
            self.require_actor("`interchangeable`", *actor)?;
        }
        if !self.lockstep.is_empty() && !self.interchangeable.is_empty() {
            return invalid("`lockstep` cannot be used with `interchangeable`; remove one of them");
        }
        for fault in &self.faults {
            match &fault.kind {
                FaultKind::Pause(actors, length) => {
                    self.require_targets("`pauses`", actors)?;
                    self.limit("a pause", *length)?;
                }
                FaultKind::Crash(actors) => self.require_targets("`crashes`", actors)?,
                FaultKind::Loss | FaultKind::Duplicate => {}
            }
        }
        if !self.late_starters.is_empty() {
            self.require_targets("`late_starts`", &self.late_starters)?;
        }
        for (actors, percent) in &self.drifts {
            self.require_targets("`drift`", actors)?;
            if *percent > 100 {
                return invalid(format!("the drift is {percent}%; choose at most 100%"));
            }
        }
        Ok(())
    }

    fn require_targets(&self, fault: &str, actors: &[usize]) -> Result<(), Failure> {
        if actors.is_empty() {
            return invalid(format!(
                "{fault} does not name any actor; list the actors that it affects"
            ));
        }
        let servers = &self.interchangeable;
        let named = servers
            .iter()
            .filter(|server| actors.contains(server))
            .count();
        if named != 0 && named != servers.len() {
            return asymmetric(&format!(
                "{fault} names only some of them; name all or none"
            ));
        }
        for actor in actors {
            self.require_actor(fault, *actor)?;
            if self.lockstep.contains(actor) {
                let name = &self.names[*actor];
                return invalid(format!(
                    "{fault} and `lockstep` both name {name}; remove it from one"
                ));
            }
        }
        Ok(())
    }

    pub(crate) fn require_actor(&self, what: &str, actor: usize) -> Result<(), Failure> {
        let last = self.names.len() - 1;
        if actor > last {
            return invalid(format!(
                "{what} names Id({actor}), but the actors are Id(0) to Id({last}), in the order added"
            ));
        }
        Ok(())
    }

    /// The earliest and the latest tick of a timer, from now.
    pub(crate) fn timer(&self, actor: usize, range: &Range<Duration>) -> Result<Window, Failure> {
        if self.tick.is_none() || *range == model_timeout() {
            return Ok(Window {
                earliest: Countdown::ZERO,
                latest: Countdown::Never,
            });
        }
        if range.start > range.end {
            return invalid(format!(
                "a timer has the range {range:?}; put the shorter duration first"
            ));
        }
        let drifts = self.drifts.iter().filter(|it| it.0.contains(&actor));
        let drift = drifts.map(|it| it.1).max().unwrap_or(0);
        let scaled = |duration, percent: u32| {
            let hundredths = u64::from(self.ticks("a timer", duration)?) * u64::from(percent);
            match u32::try_from(hundredths / 100) {
                Ok(ticks) if hundredths.is_multiple_of(100) => Ok(Countdown::Ticks(ticks)),
                Ok(_) => Err(Failure::DriftNeedsShorterTick),
                Err(_) => invalid(format!(
                    "a timer of {duration:?} has too many ticks; choose a longer tick"
                )),
            }
        };
        Ok(Window {
            earliest: scaled(range.start, 100 - drift)?,
            latest: scaled(range.end, 100 + drift)?,
        })
    }

    pub(crate) fn limit(&self, what: &str, limit: Limit<Duration>) -> Result<Countdown, Failure> {
        match limit {
            AtMost(duration) => self.ticks(what, duration).map(Countdown::Ticks),
            Unlimited => Ok(Countdown::Never),
        }
    }

    pub(crate) fn duration(&self, ticks: u32) -> Duration {
        self.tick.unwrap_or_default().saturating_mul(ticks)
    }

    pub(crate) fn ticks(&self, what: &str, duration: Duration) -> Result<u32, Failure> {
        let Some(tick) = self.tick else {
            return invalid(format!(
                "{what} of {duration:?} needs a clock; use `System::new`, or `Unlimited`"
            ));
        };
        if !duration.as_nanos().is_multiple_of(tick.as_nanos()) {
            return invalid(format!(
                "{what} of {duration:?} does not fit the tick of {tick:?}; give `System::new` a tick that divides it"
            ));
        }
        u32::try_from(duration.as_nanos() / tick.as_nanos()).or_else(|_| {
            invalid(format!(
                "{what} of {duration:?} has too many ticks of {tick:?}; choose a longer tick"
            ))
        })
    }

    pub(crate) fn can_crash(&self, actor: usize) -> bool {
        self.faults
            .iter()
            .any(|fault| fault.crashes(actor) && !fault.count.is_zero())
    }

    /// The index of a fault that can repeat each message for ever.
    pub(crate) fn unlimited_duplicates(&self) -> Option<usize> {
        let mut faults = self.faults.iter();
        faults.position(|fault| {
            matches!(fault.kind, FaultKind::Duplicate) && fault.count == Unlimited
        })
    }

    /// Whether the messages in flight form a set, as in stateright's default network: each message can be delivered at any time, in any
    /// order and any number of times. The rules of the `message_set` module then apply.
    pub(crate) fn network_is_set(&self) -> bool {
        self.reordering && self.delay == Unlimited && self.unlimited_duplicates().is_some()
    }

    /// The actor, or the first one that is interchangeable with it.
    pub(crate) fn representative(&self, actor: usize) -> usize {
        if self.interchangeable.contains(&actor) {
            self.interchangeable[0]
        } else {
            actor
        }
    }

    pub(crate) fn list(&self, actors: &[usize]) -> String {
        let names: Vec<_> = actors.iter().map(|it| self.names[*it].as_str()).collect();
        names.join(", ")
    }
}
