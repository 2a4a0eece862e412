//! The state variables of an exported model: their types and declarations.
//!
//! A *slot* is one variable of the compiled model. Counters are stored as *ranks*, which only give their order within a *class* of
//! counters. A rank can grow during a transition, and is *normalised*, or renumbered without gaps, at the end of the transition.

use std::collections::BTreeMap;

use fencepost_compiler::ir::MAX_RAISES;
use fencepost_language::program::ClassId;
use fencepost_semantics::next_state::{Slot, SlotType};

use crate::identifiers::Identifiers;
use crate::syntax::comment;

pub(crate) struct Variable {
    pub(crate) name: String,
    description: String,
    /// The largest value, during a transition too.
    pub(crate) max: u32,
    pub(crate) initial: u16,
    pub(crate) meaning: SlotType,
}

pub(crate) struct Variables {
    pub(crate) all: Vec<Variable>,
    identifiers: Identifiers,
    /// For each class of counters, a bound on its stored ranks before they are normalised.
    rank_bounds: BTreeMap<ClassId, u32>,
}

impl Variables {
    /// Creates an empty set of variables. The slots determine how large ranks can get.
    pub(crate) fn new(slots: &[Slot]) -> Variables {
        let mut rank_bounds = BTreeMap::new();
        for slot in slots {
            if let SlotType::Rank(class, _) | SlotType::WeakRank(class, _) = slot.meaning {
                let bound: &mut u32 = rank_bounds.entry(class).or_default();
                *bound = (*bound).max(u32::from(slot.most) + u32::from(MAX_RAISES) + 1);
            }
        }
        Variables {
            all: Vec::new(),
            identifiers: Identifiers::default(),
            rank_bounds,
        }
    }

    /// Declares a variable and returns its identifier. `max` does not apply to ranks.
    pub(crate) fn declare(
        &mut self,
        description: &str,
        max: u32,
        initial: u16,
        meaning: SlotType,
    ) -> String {
        let name = self.identifiers.add(description);
        let max = match meaning {
            SlotType::Rank(class, _) | SlotType::WeakRank(class, _) => self.rank_bounds[&class],
            _ => max,
        };
        self.all.push(Variable {
            name: name.clone(),
            description: comment(description),
            max,
            initial,
            meaning,
        });
        name
    }

    /// Declares a number that is initially 0.
    pub(crate) fn number(&mut self, description: &str, max: u32) -> String {
        self.declare(description, max, 0, SlotType::Plain)
    }
}

impl Variable {
    pub(crate) fn declaration(&self) -> String {
        let Variable {
            name,
            description,
            initial,
            ..
        } = self;
        let ty = match self.max {
            0..=1 => "bit",
            2..=255 => "byte",
            256..=32_767 => "short",
            _ => "int",
        };
        let encoding = match self.meaning {
            SlotType::Plain => String::new(),
            SlotType::Client(offset) => format!(" (client + {offset})"),
            SlotType::Server(_, offset) => format!(" (server + {offset})"),
            SlotType::Clients => " (one bit per client)".to_owned(),
            SlotType::Rank(..) | SlotType::WeakRank(..) => " (rank)".to_owned(),
            SlotType::Id(_) | SlotType::WeakId(_) => " (id)".to_owned(),
        };
        format!("{ty} {name} = {initial}; /* {description}{encoding} */\n")
    }
}
