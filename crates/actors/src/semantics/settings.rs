//! The clock and the faults that the user has chosen.

use std::ops::Range;
use std::time::Duration;

use stateright::actor::model_timeout;

use super::handlers::Failure;
use crate::limit::Limit::{self, AtMost, Unlimited};

/// The ledger keeps sets of actors in a `u64`.
const MAX_ACTORS: usize = 64;

#[derive(Clone)]
pub(crate) struct Settings {
    pub(crate) names: Vec<String>,
    /// `None` if the system has no clock.
    pub(crate) tick: Option<Duration>,
    pub(crate) delay: Limit<Duration>,
    pub(crate) reordering: bool,
    pub(crate) faults: Vec<Fault>,
    /// Actors, and the percentage by which their timers can be wrong.
    pub(crate) drifts: Vec<(Vec<usize>, u32)>,
    pub(crate) lockstep: Vec<usize>,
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
    Pause(Vec<usize>, Limit<Duration>),
    Crash(Vec<usize>),
    Loss,
    Duplicate,
}

pub(crate) fn invalid<T>(message: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::Invalid(message.into()))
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
            lockstep: Vec::new(),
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
                "{fault} names no actor; list those that it affects"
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
    pub(crate) fn timer(
        &self,
        actor: usize,
        range: &Range<Duration>,
    ) -> Result<(u32, Limit<u32>), Failure> {
        if self.tick.is_none() || *range == model_timeout() {
            return Ok((0, Unlimited));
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
                Ok(ticks) if hundredths.is_multiple_of(100) => Ok(ticks),
                _ => invalid(format!(
                    "{drift}% of a timer of {duration:?} is {:?}, which does not fit the tick; change the tick or the drift",
                    duration / 100 * drift
                )),
            }
        };
        Ok((
            scaled(range.start, 100 - drift)?,
            AtMost(scaled(range.end, 100 + drift)?),
        ))
    }

    pub(crate) fn limit(&self, what: &str, limit: Limit<Duration>) -> Result<Limit<u32>, Failure> {
        match limit {
            AtMost(duration) => self.ticks(what, duration).map(AtMost),
            Unlimited => Ok(Unlimited),
        }
    }

    fn ticks(&self, what: &str, duration: Duration) -> Result<u32, Failure> {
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

    pub(crate) fn list(&self, actors: &[usize]) -> String {
        let names: Vec<_> = actors.iter().map(|it| self.names[*it].as_str()).collect();
        names.join(", ")
    }
}
