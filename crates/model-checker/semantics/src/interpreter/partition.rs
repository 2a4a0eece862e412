//! Network partitions.
//!
//! A partition has two sides and silently drops all requests, replies and notifications between
//! them. At most one exists at a time. It heals at the start of a tick, at the latest when its
//! length is reached.

use fencepost_language::program::{CodeId, Machine, Program, ServerId, ServiceId};

use super::Observation;
use super::run::{Executor, Fallible, Run};
use super::state::{Partition, State};

impl State {
    /// Whether no partition separates two machines.
    #[must_use]
    pub fn reaches(&self, program: &Program, from: Machine, to: Machine) -> bool {
        let is_cut_off = |it: &Partition| it.cut_off.contains(&from) != it.cut_off.contains(&to);
        !program.adversary.can_separate(from, to)
            || !self.partition.as_ref().is_some_and(is_cut_off)
    }

    /// Whether a server is up and connected to a majority of its service.
    pub(super) fn is_seen_as_up(
        &self,
        program: &Program,
        service: ServiceId,
        server: ServerId,
    ) -> bool {
        let of = |server| Machine::Server(service, server);
        let servers = program.services[service].servers;
        let reaching = (0..servers).filter(|other| self.reaches(program, of(*other), of(server)));
        self.is_up(of(server)) && 2 * reaching.count() > usize::from(servers)
    }

    /// Whether a partition can begin.
    pub(super) fn can_partition(&self, program: &Program) -> bool {
        program.adversary.partitions().is_some()
            && self.partition.is_none()
            && self.partitions_left != Some(0)
    }
}

impl Run<'_> {
    /// Begins a partition with nondeterministically chosen sides.
    pub(super) fn partition(&mut self) -> Fallible<()> {
        let Some(rule) = self.program().adversary.partitions() else {
            return Ok(());
        };
        let mut splits = rule.ways();
        let mut cut_off = splits.swap_remove(self.choose(splits.len())?);
        cut_off.sort_unstable();
        for machine in &cut_off {
            self.emit(Observation::CutOff(*machine));
        }
        self.state.partitions_left = self.state.partitions_left.map(|left| left - 1);
        self.state.partition = Some(Partition {
            cut_off,
            left: rule.length,
        });
        self.output.faults += 1;
        Ok(())
    }

    pub(super) fn heal(&mut self) {
        let ended = self.state.partition.take();
        for machine in ended.into_iter().flat_map(|it| it.cut_off) {
            self.emit(Observation::Rejoined(machine));
        }
    }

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

    /// The machine that executes code; `None` for service-wide code, which reaches every machine.
    pub(super) fn machine_of(&self, executor: Executor, code: CodeId) -> Option<Machine> {
        match executor {
            Executor::Thread(thread) => Some(self.program().home(thread)),
            Executor::Server {
                service, server, ..
            } => {
                let is_one = !self.program().is_of_all_servers(service, code);
                is_one.then_some(Machine::Server(service, server))
            }
        }
    }

    /// Whether the destination is up and reachable.
    pub(super) fn arrives(&self, from: Option<Machine>, to: Machine) -> bool {
        let reaches = |from| self.state.reaches(self.program(), from, to);
        self.state.is_up(to) && from.is_none_or(reaches)
    }
}
