//! The bump allocator of slots. A compiled state is a vector of small integers, and a *slot* is one element of that vector. The
//! allocator flattens each variable into consecutive slots according to its *shape*, names the slots and declares the timers.
//!
//! Every slot records its *owner*, such as a client or a server. Symmetry reduction needs the owner in order to move the slot when it
//! swaps two identical clients or servers. A *domain* is the set of indices of a table, such as all clients. A counter is stored as its
//! *rank*, its position among the counters that it can be compared with. The *monitors* are the code that checks the properties. A
//! *timed* program has real durations instead of ticks. The flag `local` says that a variable is a local variable, whose records can be
//! `none`.

use std::sync::Arc;

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{ClientId, Domain, Machine, Program, Type, Variable};
use fencepost_semantics::next_state::{Owner, Slot, SlotType};
use fencepost_semantics::property::Monitors;

use super::shape::{Scalar, Shape};
use super::slots::{Layout, Storage};
use super::types::Shapes;
use crate::ir::{MAX_RAISES, Sort, Timer, TimerDecl, TimerKind};

pub(super) fn member_name(program: &Program, domain: &Domain, index: u16) -> String {
    match domain {
        Domain::Client => program.clients.raw[usize::from(index)].name.clone(),
        Domain::Server(_) => (index + 1).to_string(),
        Domain::Number(low, _) => (low + i32::from(index)).to_string(),
        Domain::Choice(_) => index.to_string(),
        Domain::YesNo => if index == 0 { "no" } else { "yes" }.into(),
    }
}

pub(super) fn to_u16(count: usize) -> u16 {
    u16::try_from(count).expect("the front end limits the size of a program")
}

pub(super) struct Allocator<'a> {
    pub(super) program: &'a Program,
    pub(super) shapes: Shapes<'a>,
    pub(super) layout: Layout,
    /// The clock of the machine being laid out, if it can deviate from true time.
    pub(super) clock: Option<u8>,
}

impl Allocator<'_> {
    /// The index of the next free slot. It saturates in a layout that is too large, which [`Allocator::check_size`] rejects.
    pub(super) fn next_slot(&self) -> u16 {
        u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX)
    }

    /// The front end limits the variables, but cannot count all that is stored beside them.
    pub(super) fn check_size(&self) -> Result<(), String> {
        match self.layout.slots.get(usize::from(u16::MAX)) {
            None => Ok(()),
            Some(slot) => Err(format!(
                "the state of the model has more than 65,535 values, including those for \
                 notifications, leases and property checks; `{}` is the first value that does \
                 not fit. Use smaller variables and notifications, or fewer locks, servers or \
                 clients",
                slot.name
            )),
        }
    }

    /// A slot for `0..=max`, initially 0.
    pub(super) fn slot(&mut self, name: String, max: u16, owner: Owner) -> u16 {
        self.typed_slot(name, max, owner, SlotType::Plain)
    }

    fn typed_slot(&mut self, name: String, max: u16, owner: Owner, meaning: SlotType) -> u16 {
        self.layout.slots.push(Slot {
            name,
            most: max,
            owner,
            meaning,
        });
        self.layout.initial.push(0);
        self.next_slot() - 1
    }

    pub(super) fn initialise(&mut self, slot: Option<u16>, value: u16) {
        if let Some(slot) = slot {
            self.layout.initial[usize::from(slot)] = value;
        }
    }

    /// Makes the timers that are declared next run on this owner's clock.
    pub(super) fn use_clock(&mut self, owner: ClockOwner) {
        let clocks = &self.program.adversary.clocks;
        let clock = clocks.of(owner).filter(|it| !clocks.keeps_time(*it));
        self.clock = clock.and_then(|it| u8::try_from(it).ok());
    }

    /// A timer for up to `max` ticks, which zeroes the slots in `clears` when it expires.
    pub(super) fn timer(
        &mut self,
        name: String,
        kind: TimerKind,
        max: u16,
        owner: Owner,
        mut clears: Vec<u16>,
    ) -> u16 {
        // `base` is the content of the slot when no time remains. The values below it encode the inactive states of the timer. Only
        // the timers that a machine measures itself run on that machine's clock.
        let (base, clock) = match kind {
            TimerKind::Variable | TimerKind::Lease | TimerKind::Wait => (0, self.clock),
            TimerKind::Deadline => (1, self.clock),
            TimerKind::Delay => (0, None),
            TimerKind::Outage | TimerKind::Instant | TimerKind::Response => (1, None),
            TimerKind::Notification => (2, None),
        };
        let slot = self.slot(name, base + max, owner);
        clears.extend((kind == TimerKind::Outage).then_some(slot));
        if max > 0 {
            self.layout.timers.insert(
                slot,
                TimerDecl {
                    timer: Timer { slot, base },
                    kind,
                    clock,
                    clears,
                },
            );
        }
        slot
    }

    /// The timer of code that waits for up to `max` ticks, if it waits at all.
    pub(super) fn wait_timer(&mut self, name: String, max: u16, owner: Owner) -> Option<u16> {
        (max > 0).then(|| {
            self.timer(
                name,
                TimerKind::Wait,
                self.shapes.stretched(max),
                owner,
                Vec::new(),
            )
        })
    }

    /// The owner of one element of a table. If [`Owner`] cannot express a further client or server, the element stays with the table's
    /// owner, and symmetry reduction must not swap the members of the domain.
    pub(super) fn indexed(&mut self, owner: Owner, domain: &Domain, index: u16) -> Owner {
        let member = || u8::try_from(index).expect("clients and servers have 8-bit ids");
        match (owner, domain) {
            (Owner::World, Domain::Client) => Owner::Client(ClientId(member())),
            (Owner::World, Domain::Server(service)) => Owner::Server(*service, member()),
            (Owner::Client(client), Domain::Client) => Owner::Clients(client, ClientId(member())),
            (Owner::Client(client), Domain::Server(service)) => {
                Owner::ServerOfClient(*service, member(), client)
            }
            (Owner::Server(service, server), Domain::Client) => {
                Owner::ServerOfClient(service, server, ClientId(member()))
            }
            (_, Domain::Client | Domain::Server(_)) => {
                if !self.layout.unpermuted.contains(domain) {
                    self.layout.unpermuted.push(domain.clone());
                }
                owner
            }
            _ => owner,
        }
    }

    /// The owner of a machine's slots. A node belongs to its client if exactly one client runs on it.
    pub(super) fn owner_of(&self, machine: Machine) -> Owner {
        match machine {
            Machine::Server(service, server) => Owner::Server(service, server),
            Machine::Node(node) => match self.program.inhabitants(node).collect::<Vec<_>>()[..] {
                [client] => Owner::Client(client),
                _ => Owner::World,
            },
        }
    }

    pub(super) fn variables(
        &mut self,
        prefix: &str,
        variables: &[Variable],
        owner: Owner,
        local: bool,
    ) -> Result<Vec<Storage>, String> {
        variables
            .iter()
            .map(|it| self.variable(prefix, it, owner, local))
            .collect()
    }

    pub(super) fn variable(
        &mut self,
        prefix: &str,
        variable: &Variable,
        owner: Owner,
        local: bool,
    ) -> Result<Storage, String> {
        let storage = self.storage(
            &format!("{prefix}.{}", variable.name),
            &variable.ty,
            owner,
            local,
        );
        self.check_size()?;
        let value = self.shapes.constant(&variable.initial, Some(&variable.ty));
        match storage
            .shape
            .encode(&value, &mut self.layout.initial[storage.first.into()..])
        {
            Some(()) => Ok(storage),
            None => Err(format!(
                "the initial value of `{}` does not fit its type",
                storage.name
            )),
        }
    }

    /// Space for a value that may be absent.
    pub(super) fn optional(&mut self, name: &str, ty: &Type, owner: Owner) -> Storage {
        let mut ty = ty.clone();
        if let Type::Number { optional, .. } | Type::Choice { optional, .. } = &mut ty {
            *optional = true;
        }
        self.storage(name, &ty, owner, true)
    }

    fn storage(&mut self, name: &str, ty: &Type, owner: Owner, local: bool) -> Storage {
        let (first, shape) = (self.next_slot(), self.shapes.of(ty, local));
        if self.layout.slots.len() <= usize::from(u16::MAX) {
            self.flatten(name, ty, &shape, owner);
        }
        Storage {
            name: name.into(),
            first,
            shape: Arc::new(shape),
        }
    }

    fn flatten(&mut self, name: &str, ty: &Type, shape: &Shape, owner: Owner) {
        match (ty, shape) {
            (_, Shape::Scalar(scalar)) => {
                self.scalar(name.into(), scalar, owner);
            }
            (_, Shape::Grant { holder, max_lease }) => {
                let holder = self.scalar(name.into(), holder, owner);
                if *max_lease > 0 {
                    self.timer(
                        format!("left of {name}"),
                        TimerKind::Lease,
                        *max_lease,
                        owner,
                        vec![holder],
                    );
                }
            }
            (_, Shape::ClientSet { clients, .. }) => {
                self.typed_slot(
                    name.into(),
                    to_u16((1 << clients) - 1),
                    owner,
                    SlotType::Clients,
                );
            }
            (
                Type::Queue(ty, _) | Type::Set(ty, _),
                Shape::Queue(member, capacity) | Shape::Set(member, capacity),
            ) => {
                self.slot(format!("length of {name}"), *capacity, owner);
                (1..=*capacity)
                    .for_each(|it| self.flatten(&format!("{name}({it})"), ty, member, owner));
            }
            (Type::Record(types), Shape::Record { optional, fields }) => {
                if *optional {
                    self.slot(format!("{name} is present"), 1, owner);
                }
                for ((field, ty), shape) in types.iter().zip(fields) {
                    self.flatten(&format!("{name}.{field}"), ty, shape, owner);
                }
            }
            (Type::Table(domain, ty), Shape::Table(count, element)) => {
                for index in 0..*count {
                    let name = format!("{name}[{}]", member_name(self.program, domain, index));
                    let owner = self.indexed(owner, domain, index);
                    self.flatten(&name, ty, element, owner);
                }
            }
            _ => {}
        }
    }

    fn scalar(&mut self, name: String, scalar: &Scalar, owner: Owner) -> u16 {
        let slot = match (scalar.sort, scalar.meaning) {
            (Sort::Timer, _) => {
                self.timer(name, TimerKind::Variable, scalar.max(), owner, Vec::new())
            }
            (Sort::Instant, _) => self.timer(
                name,
                TimerKind::Instant,
                scalar.max() - 1,
                owner,
                Vec::new(),
            ),
            // A counter exceeds its ranks only within a transition, and is normalised before the state is stored. So the slot needs no
            // room for these increments.
            (_, SlotType::Rank(..)) => {
                self.typed_slot(name, scalar.max() - MAX_RAISES, owner, scalar.meaning)
            }
            _ => self.typed_slot(name, scalar.max(), owner, scalar.meaning),
        };
        match scalar.sort {
            Sort::Instant if -scalar.low > scalar.high => {
                self.layout.ordered_instants.push((slot, *scalar));
            }
            Sort::Copy(data) | Sort::Version(data) => {
                self.layout.snapshots.entry(data).or_default().push(slot);
            }
            _ => {}
        }
        slot
    }

    /// The slots through which a search tells the commands of a timed program about its timers.
    pub(super) fn timer_inputs(&mut self) {
        let Some(stamps) = self.program.stamps() else {
            return;
        };
        self.layout.expiring = Some(self.slot("expiring timer".into(), u16::MAX, Owner::World));
        for time in &stamps.remainders {
            let slot = self.slot(format!("timers beyond {time} ns"), u16::MAX, Owner::World);
            self.layout.remainders.push(slot);
        }
    }

    /// Allocates the slots of the monitors, and a slot with one bit for each of the `safety` properties that a step can violate.
    pub(super) fn monitors(&mut self, monitors: &Monitors, safety: usize) {
        let first = self.next_slot();
        for mut slot in monitors.slots().iter().cloned() {
            if let SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset) = slot.meaning
            {
                let ranks = self.shapes.limits.ranks[usize::from(class)].max(1);
                slot.most = slot
                    .most
                    .min(offset + self.shapes.last_key(class) + ranks - 1);
            }
            self.layout.slots.push(slot);
        }
        self.layout.initial.extend(monitors.initial());
        self.layout.monitors = first..self.next_slot();
        self.layout.violated = (safety > 0)
            .then(|| self.slot("violated".into(), to_u16((1 << safety) - 1), Owner::World));
    }
}
