//! Lowers network partitions, and the reachability tests that depend on them.
//!
//! There is at most one partition at a time. It has two sides, and each machine has one bit for its side.
//! All bits are 0 while there is no partition.

use fencepost_language::program::{Machine, ServiceId};
use fencepost_semantics::interpreter::{Choices, Event};

use super::builder::Builder;
use super::command::Priority;
use super::scope::Scope;
use super::value::Value;
use crate::ir::{Expr, FALSE, TRUE, sum};

impl Builder<'_> {
    pub(super) fn partition_commands(&mut self) {
        let (Some(slots), Some(rule)) =
            (&self.layout.partition, self.program.adversary.partitions())
        else {
            return;
        };
        let heal = |b: &mut Self| b.reset(slots.sides.values().copied().chain([slots.state]));
        self.command(
            "the partition ends".into(),
            Event::Heal,
            Priority::Environment,
            self.start_of_tick(),
            |b| b.get(slots.state).gt(0),
            heal,
        );
        self.command(
            "a partition begins".into(),
            Event::Part {
                choices: Choices::new(),
            },
            Priority::Environment,
            vec![(slots.state, 0)],
            |b| b.has_budget(slots.budget),
            |b| {
                let minorities = rule.ways();
                let choice = b.choose(minorities.len());
                b.switch(choice, minorities, |b, minority| {
                    minority.iter().for_each(|it| b.set(slots.sides[it], 1));
                });
                b.set(slots.state, 1 + rule.length.unwrap_or(0));
                b.charge(slots.budget);
            },
        );
    }

    pub(super) fn are_connected(&self, from: Machine, to: Machine) -> Expr {
        let side = |machine| Some(self.get(*self.layout.partition.as_ref()?.sides.get(&machine)?));
        side(from)
            .zip(side(to))
            .map_or(TRUE, |(a, b)| a.is(b).or(from == to))
    }

    /// Whether a machine is up and connected to the executor of some code.
    pub(super) fn is_reachable(&self, from: &Scope, to: Machine) -> Expr {
        self.is_up(to).and(
            from.machine(self.program)
                .map_or(TRUE, |from| self.are_connected(from, to)),
        )
    }

    /// `is up` as a service sees it: the server runs, and is connected to a majority of the servers.
    pub(super) fn is_in_majority(&self, service: ServiceId, server: &Value) -> Expr {
        let count = self.program.services[service].servers;
        let servers = || (0..count).map(|it| Machine::Server(service, it));
        let test = |it| {
            self.is_up(it)
                .and(sum(servers().map(|other| self.are_connected(it, other))).gt(count / 2))
        };
        server
            .number_or(-1)
            .select(servers().map(test).chain([FALSE]))
    }
}
