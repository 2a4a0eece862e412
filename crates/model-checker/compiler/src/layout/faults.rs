//! Allocates the state of pauses, crashes, partitions and inexact clocks, and the fault budgets.
//!
//! A *budget* is the number of times that a fault can still happen. A budget that is unlimited or 0 has no slot.
//!
//! A state is a vector of small integers called *slots*. The *adversary* is the part of the model that says which faults can happen. A
//! drifting clock cycles through *phases*, which the program lists in `beats`, and a clock's *offset* is its distance from real time.

use fencepost_document::collections::IntoTree;
use fencepost_language::program::PauseTarget;
use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{Bound, Machine};
use fencepost_semantics::next_state::Owner;

use super::allocator::{Allocator, to_u16};
use super::slots::{ClockSlots, PartitionSlots, PauseSlots};
use crate::ir::TimerKind;

impl Allocator<'_> {
    pub(super) fn faults(&mut self) {
        let (program, adversary) = (self.program, &self.program.adversary);
        self.pauses();
        for machine in adversary
            .machines()
            .into_iter()
            .filter(|it| adversary.can_be_down(*it))
        {
            let slot = self.flag(machine, "is down");
            self.layout.down.insert(machine, slot);
        }
        self.layout.partition = adversary.partitions().map(|rule| {
            let sides: Vec<u16> = rule
                .of
                .iter()
                .map(|it| self.flag(*it, "is cut off"))
                .collect();
            PartitionSlots {
                state: self.timer(
                    "partition".into(),
                    TimerKind::Outage,
                    rule.length.unwrap_or(0),
                    Owner::World,
                    sides.clone(),
                ),
                budget: self.budget("partitions left", rule.count),
                sides: rule.of.iter().copied().zip(sides).into_map(),
            }
        });
        self.layout.pause_budgets = adversary
            .pauses
            .iter()
            .map(|it| self.budget("pauses left", it.count))
            .collect();
        for rule in &adversary.losses {
            let slot = self.budget(
                &format!("losses left at {}", program.services[rule.service].name),
                rule.budget,
            );
            self.layout.loss_budgets.push(slot);
        }
        for rule in &adversary.crashes {
            let slot = self.budget(
                if rule.stays_down {
                    "crashes left"
                } else {
                    "restarts left"
                },
                rule.count,
            );
            self.layout.crash_budgets.push(slot);
        }
        for service in &program.services {
            let slots = service
                .faults
                .iter()
                .map(|it| self.budget(&format!("{}.{} left", service.name, it.name), it.budget))
                .collect();
            self.layout.fault_budgets.push(slots);
        }
    }

    /// Allocates a slot with the values 0 and 1 for a fact about a machine.
    fn flag(&mut self, machine: Machine, predicate: &str) -> u16 {
        self.slot(
            format!("{} {predicate}", self.program.machine_name(machine)),
            1,
            self.owner_of(machine),
        )
    }

    fn budget(&mut self, name: &str, bound: Bound) -> Option<u16> {
        let max = bound.filter(|it| *it > 0)?;
        let slot = Some(self.slot(name.into(), max, Owner::World));
        self.initialise(slot, max);
        slot
    }

    fn pauses(&mut self) {
        let all = &self.program.adversary.pauses;
        let active = || (0..all.len()).filter(|it| all[*it].count != Some(0));
        for &target in active().flat_map(|it| &all[it].of).into_set() {
            let rules: Vec<usize> = active()
                .filter(|it| all[*it].of.contains(&target))
                .collect();
            let longest = rules
                .iter()
                .filter_map(|it| all[*it].length)
                .max()
                .unwrap_or(0);
            let owner = match target {
                PauseTarget::Node(node) => self.owner_of(Machine::Node(node)),
                PauseTarget::Client(client) => Owner::Client(client),
                PauseTarget::Thread(thread) => Owner::Client(self.program.client_of(thread)),
            };
            let name = format!("{} is paused", self.program.pause_name(target));
            let state = self.timer(name, TimerKind::Outage, longest, owner, Vec::new());
            self.layout
                .pauses
                .insert(target, PauseSlots { state, rules });
        }
    }

    pub(super) fn clocks(&mut self) {
        let clocks = &self.program.adversary.clocks;
        for (index, clock) in clocks.all.iter().enumerate() {
            let owner = match clock.of {
                ClockOwner::Server(service, server) => {
                    self.owner_of(Machine::Server(service, server))
                }
                ClockOwner::Node(node) => self.owner_of(Machine::Node(node)),
                ClockOwner::Shared(_) => Owner::World,
            };
            let (low, high) = clocks.range(index);
            // Slots cannot be negative, so an offset is stored as its distance from the lowest possible offset.
            let encode = |offset: i32| to_u16((low..offset).len());
            let mut slot = |what: &str, max| {
                (max > 0).then(|| self.slot(format!("clock of {}: {what}", clock.name), max, owner))
            };
            let phase = slot("phase", to_u16(clock.beats.len() - 1));
            let offset = slot("offset", if clock.is_read { encode(high) } else { 0 });
            self.initialise(
                offset,
                clock.ahead.first().map_or(0, |it| encode((*it).into())),
            );
            self.layout.clocks.push(ClockSlots { phase, offset });
        }
        self.layout.jump_budgets = clocks
            .jumps
            .iter()
            .map(|it| self.budget("clock jumps left", it.times))
            .collect();
    }
}
