//! Partitions: who reaches whom.
//!
//! The network falls into two sides, and nothing gets from one to the other: no request, no answer, no
//! notice. Who sends does not learn of it. There is one partition at a time; it ends at the start of a tick,
//! after its time at the latest, if it has one.

use fencepost_language::program::{CodeId, Machine, Program, ServerId, ServiceId};

use super::Observation;
use super::run::{Done, Run, Who};
use super::state::{Partition, State};

impl State {
    /// Whether what one machine sends gets to another.
    #[must_use]
    pub fn reaches(&self, program: &Program, from: Machine, to: Machine) -> bool {
        let is_cut_off = |it: &Partition| it.cut_off.contains(&from) != it.cut_off.contains(&to);
        !program.adversary.can_separate(from, to)
            || !self.partition.as_ref().is_some_and(is_cut_off)
    }

    /// Whether a server is up as its service knows it: it runs, and at least half of the others reach it, so
    /// that it is one of a majority.
    pub(super) fn seems_up(&self, program: &Program, service: ServiceId, server: ServerId) -> bool {
        let of = |server| Machine::Server(service, server);
        let servers = program.services[usize::from(service)].servers;
        let reaching = (0..servers).filter(|other| self.reaches(program, of(*other), of(server)));
        self.is_up(of(server)) && 2 * reaching.count() > usize::from(servers)
    }

    /// Whether the network can fall apart now.
    pub(super) fn can_part(&self, program: &Program) -> bool {
        program.adversary.partitions().is_some()
            && self.partition.is_none()
            && self.partitions_left != Some(0)
    }
}

impl Run<'_> {
    /// The network falls apart: who is on which side is a free choice.
    pub(super) fn part(&mut self) -> Done<()> {
        let Some(rule) = self.program().adversary.partitions() else {
            return Ok(());
        };
        let mut ways = rule.ways();
        let mut cut_off = ways.swap_remove(self.choose(ways.len())?);
        cut_off.sort_unstable();
        for machine in &cut_off {
            self.see(Observation::CutOff(*machine));
        }
        self.state.partitions_left = self.state.partitions_left.map(|left| left - 1);
        self.state.partition = Some(Partition {
            cut_off,
            left: rule.length,
        });
        self.faults += 1;
        Ok(())
    }

    /// Everybody reaches everybody again.
    pub(super) fn heal(&mut self) {
        let ended = self.state.partition.take();
        for machine in ended.into_iter().flat_map(|it| it.cut_off) {
            self.see(Observation::Rejoined(machine));
        }
    }

    /// A tick ends.
    pub(super) fn tick_of_partition(&mut self) {
        let Some(partition) = &mut self.state.partition else {
            return;
        };
        match partition.left {
            Some(1) => self.heal(),
            Some(left) => partition.left = Some(left - 1),
            None => {}
        }
    }

    /// Where code is executed; none if all servers of a service do it together, who reach everybody.
    pub(super) fn home_of(&self, who: Who, code: CodeId) -> Option<Machine> {
        match who {
            Who::Thread(thread) => Some(self.program().home(thread)),
            Who::Server {
                service, server, ..
            } => {
                let is_one = !self.program().is_of_all_servers(service, code);
                is_one.then_some(Machine::Server(service, server))
            }
        }
    }

    /// Whether what is sent from there gets to a machine that is up.
    pub(super) fn arrives(&self, from: Option<Machine>, to: Machine) -> bool {
        let reaches = |from| self.state.reaches(self.program(), from, to);
        self.state.is_up(to) && from.is_none_or(reaches)
    }
}
