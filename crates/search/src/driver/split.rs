//! How the driver splits a large search by property.
//!
//! Each monitor multiplies the states, but influences neither the model nor another verdict. So a large search gives
//! each property a search of its own if the model itself is small, and otherwise drops the monitor of each property
//! once it is violated. If messages go to several servers, it also tries a symbolic proof.
//!
//! Every decision depends only on the sizes of complete state spaces or on cheapest violations, so it is deterministic.

use fencepost_semantics::property::PropertySet;

use super::Driver;
use crate::engine::{Abort, Pass, Until};
use crate::findings::{Findings, Stop};
use crate::limits::{Limit, Limits};

/// A search with more states is large. Smaller in the crate's tests.
const MANY_STATES: usize = if cfg!(test) { 1 << 8 } else { 1 << 19 };

/// A model with at most this many states, without monitors, is small.
const FEW_STATES: usize = MANY_STATES / 4;

/// The result of a search of limited size.
enum Probe {
    Finished(Box<Findings>),
    TooLarge { has_violation: bool },
}

impl Driver<'_> {
    pub(super) fn search_or_split(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let groups = groups(pass);
        let can_split = has_monitors(pass) && groups.len() > 1;
        if !self.engine.allows_splitting()
            || self.limits.states.is_some()
            || !(reaches_several_servers(pass) || can_split)
        {
            return self.search(pass, &self.limits.clone());
        }
        let first = match self.probe(pass, MANY_STATES)? {
            Probe::Finished(findings) => return Ok(*findings),
            too_large @ Probe::TooLarge { .. } => too_large,
        };
        if !can_split || !self.is_small(pass)? {
            return self.dropping_violated(pass, Some(first));
        }
        let mut all = Findings::default();
        for group in groups {
            let next = self.dropping_violated(&pass.asking(group), None)?;
            if pass.until == Until::AnyViolated && next.stop == Stop::Answered {
                return Ok(next);
            }
            all.merge(next);
            if all.limit().is_some() {
                break;
            }
        }
        Ok(all)
    }

    fn probe(&mut self, pass: &Pass, states: usize) -> Result<Probe, Abort> {
        let limits = Limits {
            states: Some(self.limits.spent.states + states),
            ..self.limits.clone()
        };
        let findings = self.search(pass, &limits)?;
        Ok(match findings.stop {
            Stop::Limit(Limit::States(_)) => Probe::TooLarge {
                has_violation: !findings.violations.is_empty(),
            },
            _ => Probe::Finished(Box::new(findings)),
        })
    }

    fn is_small(&mut self, pass: &Pass) -> Result<bool, Abort> {
        let bare = self.probe(&pass.asking(PropertySet::EMPTY), FEW_STATES)?;
        Ok(matches!(bare, Probe::Finished(it) if it.stop == Stop::Complete))
    }

    /// Starts again without each property that it finds violated, and counts the states of the last search. `first` is
    /// the probe of the whole pass, if that was done.
    fn dropping_violated(
        &mut self,
        pass: &Pass,
        mut first: Option<Probe>,
    ) -> Result<Findings, Abort> {
        let (mut all, mut rest) = (Findings::default(), pass.clone());
        loop {
            let next = self.until_first_violation(&rest, first.take())?;
            rest.asked = next.open();
            let is_answered = match pass.until {
                Until::Complete => false,
                Until::AllViolated => rest.asked.is_empty(),
                Until::AnyViolated => true,
            };
            if next.stop != Stop::Answered || is_answered {
                all.merge(next);
                return Ok(all);
            }
            all.merge(next.uncounted());
        }
    }

    fn until_first_violation(
        &mut self,
        pass: &Pass,
        probe: Option<Probe>,
    ) -> Result<Findings, Abort> {
        if reaches_several_servers(pass) {
            match probe.map_or_else(|| self.probe(pass, MANY_STATES), Ok)? {
                Probe::Finished(findings) => return Ok(*findings),
                Probe::TooLarge {
                    has_violation: true,
                } => {}
                Probe::TooLarge { .. } => {
                    let proof = self.engine.prove_symbolically(pass, &self.limits);
                    let is_enough = |it: &Findings| !pass.builds_lassos || it.open().is_empty();
                    if let Some(findings) = proof.filter(is_enough) {
                        return Ok(findings);
                    }
                }
            }
        }
        let mut pass = pass.clone();
        if has_monitors(&pass) {
            pass.until = Until::AnyViolated;
        }
        self.search(&pass, &self.limits.clone())
    }
}

/// Whether delayed messages go to several servers.
fn reaches_several_servers(pass: &Pass) -> bool {
    pass.program.network.links.iter().any(|it| it.server > 0)
}

fn has_monitors(pass: &Pass) -> bool {
    pass.program.properties.selected.is_none() && !pass.safety().is_empty()
}

/// Each safety property alone, then all liveness properties, which share their monitors.
fn groups(pass: &Pass) -> Vec<PropertySet> {
    let groups = pass.safety().iter().map(|it| [it].into_iter().collect());
    groups
        .chain([pass.liveness()])
        .filter(|it: &PropertySet| !it.is_empty())
        .collect()
}
