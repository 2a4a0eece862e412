//! The layout of the state vector: which slots hold each variable, thread, message and fault budget.
//!
//! Slots are allocated in two passes, because the number of ranks that a counter needs depends on the number
//! of slots that hold one. Symmetric clients and servers get corresponding slots in the same order.

mod allocator;
mod clients;
mod durations;
mod faults;
mod messages;
mod property;
mod services;
mod shape;
mod slots;
mod types;

use fencepost_language::program::Program;
use fencepost_semantics::next_state::{Owner, SlotType};
use fencepost_semantics::property::Monitors;

use self::allocator::Allocator;
pub(crate) use self::clients::location_at;
pub(crate) use self::services::{instances, server_name};
pub(crate) use self::shape::{Constant, Scalar, Shape};
pub(crate) use self::slots::*;
pub(crate) use self::types::{FIRST_MARK, MAX_FRESH_IDS, just_replaced, lowest};
use self::types::{Limits, Shapes};
use crate::ir::to_i32;

impl Layout {
    /// `safety` is the number of properties that a transition can violate.
    pub(crate) fn new(
        program: &Program,
        monitors: &Monitors,
        safety: usize,
    ) -> Result<Layout, String> {
        let allocate = |limits: &Limits| -> Result<Layout, String> {
            let mut allocator = Allocator {
                program,
                shapes: Shapes { program, limits },
                layout: Layout::default(),
                clock: None,
            };
            allocator.services()?;
            allocator.clients()?;
            allocator.links()?;
            allocator.faults();
            allocator.actions();
            let uninitialised = program
                .is_open()
                .then(|| allocator.slot("uninitialised".into(), 1, Owner::World));
            allocator.initialise(uninitialised, 1);
            allocator.clocks();
            allocator.timer_inputs();
            allocator.user_property();
            allocator.monitors(monitors, safety);
            allocator.check_size()?;
            Ok(Layout {
                uninitialised,
                ..allocator.layout
            })
        };
        let mut limits = Limits {
            ranks: vec![0; program.classes.len()],
            ids: 0,
            pools: to_i32(program.clients.len()) + i32::from(program.services_make_ids()),
            leases: durations::max_leases(program)?,
        };
        for slot in allocate(&limits)?.slots {
            match slot.meaning {
                SlotType::Rank(class, _) | SlotType::WeakRank(class, _) => {
                    limits.ranks[usize::from(class)] += 1;
                }
                SlotType::Id(_) | SlotType::WeakId(_) => limits.ids += 1,
                _ => {}
            }
        }
        let layout = allocate(&limits)?;
        Ok(Layout { limits, ..layout })
    }
}
