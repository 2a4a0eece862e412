//! Partitions: the network falls into two sides, and nothing gets from one to the other.

use super::program::{Adversary, CodeId, Machine, PartitionRule, Program, ServiceId, ThreadId};

/// So many machines at most can be separated: each way to do it is a free choice.
pub const MOST_APART: usize = 8;

impl PartitionRule {
    /// The ways in which these machines can fall into two sides, each said by its smaller side: one machine
    /// alone first, then two, and so on. Of two sides that are as large either can be the one that is said.
    #[must_use]
    pub fn ways(&self) -> Vec<Vec<Machine>> {
        let members = 0..self.of.len();
        let side = |set: u32| -> Vec<Machine> {
            let is_in = |at: &usize| set >> at & 1 == 1;
            members
                .clone()
                .filter(is_in)
                .map(|at| self.of[at])
                .collect()
        };
        let mut ways: Vec<Vec<Machine>> = (1..1_u32 << self.of.len().min(MOST_APART))
            .map(side)
            .filter(|side| side.len() * 2 <= self.of.len())
            .collect();
        ways.sort_by_key(Vec::len);
        ways
    }
}

impl Adversary {
    /// The rule about partitions, if there can be any.
    #[must_use]
    pub fn partitions(&self) -> Option<&PartitionRule> {
        self.partition.as_ref().filter(|rule| rule.count != Some(0))
    }

    /// Whether these two can be separated.
    #[must_use]
    pub fn can_separate(&self, one: Machine, other: Machine) -> bool {
        let has = |rule: &PartitionRule| rule.of.contains(&one) && rule.of.contains(&other);
        one != other && self.partitions().is_some_and(has)
    }
}

impl Program {
    /// Where a thread runs, or a letter was sent.
    #[must_use]
    pub fn home(&self, thread: ThreadId) -> Machine {
        self.origin(self.sent_by(thread))
    }

    /// Whether code is what a service of several servers does as a whole.
    #[must_use]
    pub fn is_of_all_servers(&self, service: ServiceId, code: CodeId) -> bool {
        let known = &self.services[usize::from(service)];
        let mut acts = known.acts.iter();
        let mut faults = known.faults.iter();
        known.servers > 1
            && (acts.any(|act| act.code == code && !act.of_each_server)
                || faults.any(|fault| fault.code == code && !fault.of_each_server))
    }

    /// Whether a partition can have servers of one service on both sides.
    #[must_use]
    pub fn can_be_split(&self, service: ServiceId) -> bool {
        let [one, other] = [0, 1].map(|server| Machine::Server(service, server));
        self.adversary.can_separate(one, other)
    }

    /// Whether a client may call a service in vain, as a partition lies between them.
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
    fn of_two_sides_the_smaller_one_is_said() {
        let [a, b, lock] = [Machine::Node(0), Machine::Node(1), Machine::Server(0, 0)];
        let rule = |of: &[Machine]| PartitionRule {
            of: of.to_vec(),
            count: Some(1),
            length: None,
        };
        assert_eq!(rule(&[a, b, lock]).ways(), [[a], [b], [lock]]);
        // Four machines: each alone, and the six pairs.
        let store = Machine::Server(1, 0);
        assert_eq!(rule(&[a, b, lock, store]).ways().len(), 4 + 6);
    }
}
