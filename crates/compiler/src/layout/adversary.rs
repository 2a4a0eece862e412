//! What goes wrong: pauses, crashes and partitions, and how often.

use std::collections::BTreeMap;

use fencepost_language::program::{Machine, PauseTarget};
use fencepost_semantics::next_state::SlotType;

use super::{Belongs, Lay, MachineSlots, PauseSlots};
use crate::parted::PartitionSlots;

impl Lay<'_> {
    pub(super) fn pauses(&mut self) {
        let mut targets: BTreeMap<PauseTarget, Vec<usize>> = BTreeMap::new();
        for (number, rule) in self.program.adversary.pauses.iter().enumerate() {
            if rule.count == Some(0) {
                continue;
            }
            for of in &rule.of {
                let rules = targets.entry(*of).or_default();
                if !rules.contains(&number) {
                    rules.push(number);
                }
            }
        }
        for (of, rules) in targets {
            let longest = rules
                .iter()
                .filter_map(|rule| self.program.adversary.pauses[*rule].length)
                .max()
                .unwrap_or(0);
            let (name, belongs) = self.pause_name(of);
            let most = 1 + longest;
            let paused = self.slot(
                format!("{name} is paused"),
                most,
                belongs,
                SlotType::Plain,
                0,
            );
            self.layout.pauses.push(PauseSlots {
                of,
                paused,
                most,
                rules,
            });
        }
    }

    pub(super) fn machines(&mut self) {
        let adversary = &self.program.adversary;
        for of in adversary.machines() {
            let rules = |stays_down: bool| -> Vec<usize> {
                let rules = adversary.crashes.iter().enumerate();
                rules
                    .filter(|(_, rule)| rule.stays_down == stays_down && rule.count != Some(0))
                    .filter(|(_, rule)| rule.of.contains(&of))
                    .map(|(number, _)| number)
                    .collect()
            };
            let (restarts, crashes) = (rules(false), rules(true));
            if !crashes.is_empty() {
                let (name, belongs) = self.machine_name(of);
                let name = format!("{name} is down");
                let slot = self.slot(name, 1, belongs, SlotType::Plain, 0);
                self.layout.downs.insert(of, slot);
            }
            self.layout.machines.push(MachineSlots {
                of,
                restarts,
                crashes,
            });
        }
    }

    pub(super) fn partition(&mut self) {
        let Some(rule) = self.program.adversary.partitions() else {
            return;
        };
        let mut cut_off = BTreeMap::new();
        for of in &rule.of {
            let (name, belongs) = self.machine_name(*of);
            let slot = self.slot(format!("{name} is cut off"), 1, belongs, SlotType::Plain, 0);
            cut_off.insert(*of, slot);
        }
        let length = rule.length.unwrap_or(0);
        let name = "the network is parted".into();
        let lasts = self.slot(name, 1 + length, Belongs::default(), SlotType::Plain, 0);
        self.layout.partition = Some(PartitionSlots {
            lasts,
            length,
            budget: self.budget("partitions left", rule.count),
            cut_off,
        });
    }

    pub(super) fn machine_name(&self, of: Machine) -> (String, Belongs) {
        match of {
            Machine::Node(node) => self.node_name(node),
            Machine::Server(service, server) => {
                let name = self.program.machine_name(of);
                (name, Belongs::server(service, server))
            }
        }
    }

    pub(super) fn node_name(&self, node: u8) -> (String, Belongs) {
        let name = self.program.nodes[usize::from(node)].name.clone();
        (name, self.belongs_to_node(node))
    }

    /// To whom a node belongs: to its only client, if it has just one.
    pub(super) fn belongs_to_node(&self, node: u8) -> Belongs {
        let mut clients = self.program.inhabitants(node);
        match (clients.next(), clients.next()) {
            (Some(client), None) => Belongs::client(client),
            _ => Belongs::default(),
        }
    }

    pub(super) fn pause_name(&self, of: PauseTarget) -> (String, Belongs) {
        match of {
            PauseTarget::Node(node) => self.node_name(node),
            PauseTarget::Thread(thread) => {
                let client = self.program.threads[usize::from(thread)].client;
                (self.program.thread_name(thread), Belongs::client(client))
            }
        }
    }

    pub(super) fn budgets(&mut self) {
        let adversary = &self.program.adversary;
        for rule in &adversary.pauses {
            let slot = self.budget("pauses left", rule.count);
            self.layout.pause_budgets.push(slot);
        }
        for rule in &adversary.losses {
            let name = format!(
                "losses left at {}",
                self.program.services[usize::from(rule.service)].name
            );
            let slot = self.budget(&name, rule.budget);
            self.layout.loss_budgets.push(slot);
        }
        for rule in &adversary.crashes {
            let name = if rule.stays_down {
                "crashes left"
            } else {
                "restarts left"
            };
            let slot = self.budget(name, rule.count);
            self.layout.crash_budgets.push(slot);
        }
        for service in &self.program.services {
            let mut slots = Vec::new();
            for fault in &service.faults {
                slots.push(self.budget(
                    &format!("{}.{} left", service.name, fault.name),
                    fault.budget,
                ));
            }
            self.layout.fault_budgets.push(slots);
        }
    }

    pub(crate) fn budget(&mut self, name: &str, bound: Option<u16>) -> Option<u16> {
        let most = bound.filter(|bound| *bound > 0)?;
        Some(self.slot(name.into(), most, Belongs::default(), SlotType::Plain, most))
    }
}
