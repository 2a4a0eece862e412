//! How the driver splits a large search by property.
//!
//! Each monitor multiplies the states, but influences neither the model nor another verdict. So a large search gives
//! each monitor a search of its own if the model itself is small, and otherwise drops the monitor of each property
//! once it is violated. It also tries a symbolic proof if messages go to several servers.
//!
//! Every search here ends with all states of some cost, so every decision is deterministic.

use std::cmp::Reverse;

use fencepost_document::collections::OrderBy;
use fencepost_semantics::property::{CheckSet, Monitors};

use super::Driver;
use super::probe::{MANY_STATES, Probe};
use crate::engine::{Abort, Pass, Until};
use crate::findings::{Findings, Stop};

/// A model with at most this many states, without monitors, is small.
const FEW_STATES: usize = MANY_STATES / 4;

impl Driver<'_> {
    pub(super) fn search_or_split(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let can_split = has_monitors(pass) && pass.asked.iter().count() > 1;
        if !self.engine().allows_splitting() || self.limits.states.is_some() {
            return self.search(pass, &self.limits.clone());
        }
        if !can_split {
            return self.search_or_prove(pass.clone());
        }
        let mut all = match self.probe(pass, MANY_STATES)? {
            Probe::Finished(findings) => return Ok(findings),
            Probe::TooLarge(findings) => findings.uncounted(),
        };
        let rest = pass.asking(all.open());
        let mut groups = groups(&rest);
        if groups.len() < 2 || !self.is_small(pass)? {
            groups = vec![rest.asked];
        }
        for group in groups {
            let next =
                self.dropping_violated(&pass.asking(group).because("a part of a large search"))?;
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

    fn is_small(&mut self, pass: &Pass) -> Result<bool, Abort> {
        let bare = self.probe(
            &pass
                .asking(CheckSet::EMPTY)
                .because("the size of the model without monitors"),
            FEW_STATES,
        )?;
        Ok(matches!(bare, Probe::Finished(it) if it.stop == Stop::Complete))
    }

    /// Starts again without each property that it finds violated, and counts the states of the last search.
    fn dropping_violated(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let (mut all, mut rest) = (Findings::default(), pass.clone());
        loop {
            let next = self.until_first_violation(&rest)?;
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

    fn until_first_violation(&mut self, pass: &Pass) -> Result<Findings, Abort> {
        let mut pass = pass.clone();
        if has_monitors(&pass) {
            pass.until = Until::AnyViolated;
        }
        self.search_or_prove(pass)
    }

    fn search_or_prove(&mut self, mut pass: Pass) -> Result<Findings, Abort> {
        pass.tries_symbolically = reaches_several_servers(&pass);
        self.search(&pass, &self.limits.clone())
    }
}

/// Whether delayed messages go to several servers.
pub(super) fn reaches_several_servers(pass: &Pass) -> bool {
    pass.program.network.links.iter().any(|it| it.server > 0)
}

fn has_monitors(pass: &Pass) -> bool {
    pass.program.properties.selected.is_none() && !pass.safety().is_empty()
}

/// The safety properties in groups, each with the monitor state of just one of its members. Then all liveness
/// properties, which share their monitors.
fn groups(pass: &Pass) -> Vec<CheckSet> {
    let slots = |asked: CheckSet| Monitors::new(&pass.program, asked.into()).slots().len();
    let alone = pass.safety().iter().map(|it| [it].into_iter().collect());
    let mut alone: Vec<CheckSet> = alone.collect();
    alone.order_by(|it| Reverse(slots(*it)));
    let mut groups: Vec<CheckSet> = Vec::new();
    for own in alone {
        let covers = |it: &&mut CheckSet| slots(it.union(own)) == slots(**it);
        match groups.iter_mut().find(covers) {
            Some(group) => *group = group.union(own),
            None => groups.push(own),
        }
    }
    groups.extend(Some(pass.liveness()).filter(|it| !it.is_empty()));
    groups
}
