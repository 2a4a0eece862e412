//! Network partitions: the ways to split the machines into two sides, and which machines a partition can separate.
//!
//! A *machine* is either a server of a service, or a *node*, on which clients run. The *adversary* is the list of faults that the
//! model allows. Its `PartitionRule` lists the machines that can be separated in the field `of`.

use fencepost_document::collections::OrderBy;

use crate::program::{Adversary, CodeId, Machine, PartitionRule, Program, ServiceId, ThreadId};

/// The maximum number of machines that a partition rule can list. The search explores every split, and their number doubles with
/// each machine.
pub const MOST_APART: usize = 8;

impl PartitionRule {
    /// Returns all splits, each given by its smaller side, in order of size. A split into equal halves is listed once for each
    /// side.
    #[must_use]
    pub fn ways(&self) -> Vec<Vec<Machine>> {
        let members = 0..self.of.len();
        // `set` is a bit mask of positions in `self.of`.
        let side = |set: u32| -> Vec<Machine> {
            let is_in = |at: &usize| set >> at & 1 == 1;
            members
                .clone()
                .filter(is_in)
                .map(|at| self.of[at])
                .collect()
        };
        let mut splits: Vec<Vec<Machine>> = (1..1_u32 << self.of.len().min(MOST_APART))
            .map(side)
            .filter(|side| side.len() * 2 <= self.of.len())
            .collect();
        splits.order_by(Vec::len);
        splits
    }
}

impl Adversary {
    /// The rule for partitions, or `None` if no partition can happen.
    #[must_use]
    #[inline]
    pub fn partitions(&self) -> Option<&PartitionRule> {
        self.partition.as_ref().filter(|rule| rule.count != Some(0))
    }

    /// Whether a partition can put these two machines on different sides.
    #[must_use]
    pub fn can_separate(&self, one: Machine, other: Machine) -> bool {
        let has = |rule: &PartitionRule| rule.of.contains(&one) && rule.of.contains(&other);
        one != other && self.partitions().is_some_and(has)
    }
}

impl Program {
    /// The machine on which a thread runs. If the id stands for a message in flight, this is the machine that sent the message.
    #[must_use]
    pub fn home(&self, thread: ThreadId) -> Machine {
        self.origin(self.sent_by(thread))
    }

    /// Whether the service has several servers, and the code is an action or a fault that runs once for the whole service instead
    /// of on each server.
    #[must_use]
    pub fn is_of_all_servers(&self, service: ServiceId, code: CodeId) -> bool {
        let known = &self.services[service];
        let mut actions = known.acts.iter();
        let mut faults = known.faults.iter();
        known.servers > 1
            && (actions.any(|act| act.code == code && !act.of_each_server)
                || faults.any(|fault| fault.code == code && !fault.of_each_server))
    }

    /// Whether a partition can have servers of one service on both sides.
    #[must_use]
    pub fn can_be_split(&self, service: ServiceId) -> bool {
        let [one, other] = [0, 1].map(|server| Machine::Server(service, server));
        self.adversary.can_separate(one, other)
    }

    /// Whether a partition can separate a client from this service.
    #[must_use]
    pub fn can_be_cut_off(&self, service: ServiceId) -> bool {
        let nodes = (0..).take(self.nodes.len()).map(Machine::Node);
        let mut nodes = nodes.into_iter();
        nodes.any(|node| {
            self.adversary
                .can_separate(node, Machine::Server(service, 0))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_partition_is_listed_by_its_smaller_side() {
        let [a, b, lock] = [
            Machine::Node(0),
            Machine::Node(1),
            Machine::Server(ServiceId(0), 0),
        ];
        let rule = |of: &[Machine]| PartitionRule {
            of: of.to_vec(),
            count: Some(1),
            length: None,
        };
        assert_eq!(rule(&[a, b, lock]).ways(), [[a], [b], [lock]]);
        // Four machines: each alone, and the six pairs.
        let store = Machine::Server(ServiceId(1), 0);
        assert_eq!(rule(&[a, b, lock, store]).ways().len(), 4 + 6);
    }
}
