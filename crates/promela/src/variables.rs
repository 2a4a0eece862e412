//! The state variables of an exported model: their identifiers, types and declarations.
//!
//! Invariant: identifiers are unique and have an underscore inside. That keeps them apart from most keywords of
//! Promela and C, and from the export's own one-word names such as `temp_`.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_compiler::ir::MAX_RAISES;
use fencepost_semantics::next_state::{Slot, SlotType};

use crate::syntax::comment;

/// Prefixes of Promela keywords, of macros in the C headers that `pan.c` includes, and of the export's own names.
const RESERVED: [&str; 12] = [
    "c_",
    "d_",
    "D_p",
    "pc_",
    "get_pr",
    "set_pr",
    "sa_",
    "si_",
    "st_",
    "sigev_",
    "check_violated",
    "cut_off",
];
/// SPIN copies identifiers into fixed-size buffers. The declaration's comment has the full name.
const MAX_LENGTH: usize = 60;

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
    taken: BTreeSet<String>,
    /// For each class of counters, a bound on its stored ranks before they are normalised.
    rank_bounds: BTreeMap<u8, u32>,
}

impl Variables {
    /// No variables yet. The slots determine how large ranks can get.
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
            taken: BTreeSet::new(),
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
        let name = self.identifier(description);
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

    fn identifier(&mut self, description: &str) -> String {
        let words = description.split(|it: char| !it.is_ascii_alphanumeric());
        let mut stem = words
            .filter(|it| !it.is_empty())
            .collect::<Vec<_>>()
            .join("_");
        stem.truncate(MAX_LENGTH);
        // Names without a lower-case letter could be macros.
        let is_safe = stem.contains('_')
            && stem.starts_with(char::is_alphabetic)
            && stem.contains(char::is_lowercase)
            && !RESERVED.iter().any(|it| stem.starts_with(it));
        if !is_safe {
            stem.insert_str(0, "v_");
        }
        let (mut name, mut suffix) = (stem.clone(), 1);
        while !self.taken.insert(name.clone()) {
            suffix += 1;
            name = format!("{stem}_{suffix}");
        }
        name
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

#[cfg(test)]
mod tests {
    use super::Variables;

    #[test]
    fn identifiers_are_unique_and_not_reserved() {
        let mut variables = Variables::new(&[]);
        for (description, expected) in [
            ("lock[2].owner", "lock_2_owner"),
            ("lock 2 owner", "lock_2_owner_2"),
            ("if", "v_if"),
            ("d: step", "v_d_step"),
            ("CHECK.ALL", "v_CHECK_ALL"),
            ("7 up", "v_7_up"),
        ] {
            assert_eq!(variables.identifier(description), expected);
        }
    }
}
