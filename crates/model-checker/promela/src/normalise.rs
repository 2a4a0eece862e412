//! Rank normalisation in Promela: after each transition, counters and ids are renumbered without gaps.
//!
//! A counting sort marks the values in use in the table `rank_`, numbers the marks, and maps each variable through
//! the table. Order and equality are preserved. A weak variable marks nothing, and becomes 0 if its value is unused.
//!
//! Counters and ids can grow without limit, but only their order and equality matter. Replacing 3, 7 and 7 by their *ranks* 1, 2
//! and 2 keeps the number of states finite. A *weak* variable only remembers a value for as long as another variable has that value
//! too. Ids come from *pools*, which are separate ranges of numbers.

use std::collections::BTreeMap;

use fencepost_compiler::ir::System;
use fencepost_language::program::ClassId;
use fencepost_semantics::next_state::{IDS_PER_POOL, SlotType};

use crate::syntax::{Block, for_range, set, set_if, ternary, unknown, when};
use crate::variables::{Variable, Variables};

/// A variable that holds a value plus `offset`. Only positive values are renumbered.
pub(crate) struct Member<'a> {
    pub(crate) name: &'a str,
    pub(crate) offset: u16,
    pub(crate) is_weak: bool,
}

impl Member<'_> {
    /// The value, or 0 if it is not positive.
    pub(crate) fn value(&self) -> String {
        match (self.name, self.offset) {
            (name, 0) => name.to_owned(),
            (name, offset) => format!("({name} > {offset} -> {name} - {offset} : 0)"),
        }
    }
}

/// Variables that are renumbered together.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Class {
    Counter(ClassId),
    Ids,
}

pub(crate) fn classify(variable: &Variable) -> Option<(Class, Member<'_>)> {
    let (class, offset) = match variable.meaning {
        SlotType::Rank(class, lowest) | SlotType::WeakRank(class, lowest) => {
            (Class::Counter(class), lowest - 1)
        }
        SlotType::Id(offset) | SlotType::WeakId(offset) => (Class::Ids, offset),
        _ => return None,
    };
    let is_weak = matches!(
        variable.meaning,
        SlotType::WeakRank(..) | SlotType::WeakId(_)
    );
    Some((
        class,
        Member {
            name: &variable.name,
            offset,
            is_weak,
        },
    ))
}

/// Normalises all counters and ids. Also returns the length that `rank_` needs.
pub(crate) fn counters_and_ids(variables: &Variables, system: &System) -> (Block, u32) {
    // For each class, collect its variables and an exclusive upper bound on their values.
    let mut classes = BTreeMap::<Class, (Vec<Member<'_>>, u32)>::new();
    for variable in &variables.all {
        if let Some((class, member)) = classify(variable) {
            let (members, end) = classes.entry(class).or_default();
            members.push(member);
            *end = (*end).max(variable.max + 1);
        }
    }
    let block = classes.iter().flat_map(|(class, (members, end))| {
        let (stride, fresh_id) = match class {
            Class::Counter(class) => (system.key_strides.get(class).copied(), None),
            Class::Ids => (Some(IDS_PER_POOL), Some(system.fresh_id)),
        };
        renumber_blocks(members, &end.to_string(), stride, fresh_id)
    });
    (
        block.collect(),
        classes.values().map(|it| it.1).max().unwrap_or(0),
    )
}

/// Renumbers values below `end` from 1.
pub(crate) fn renumber(members: &[Member<'_>], end: &str) -> Block {
    renumber_blocks(members, end, None, None)
}

/// As [`renumber`], but starts again at each multiple of `stride`. Ids must stay below `fresh_id` in their pool.
fn renumber_blocks(
    members: &[Member<'_>],
    end: &str,
    stride: Option<u16>,
    fresh_id: Option<u16>,
) -> Block {
    let entry = |member: &Member<'_>| format!("rank_[{}]", member.value());
    let mut block = for_range(0, end, vec![set("rank_[i_]", 0)]);
    block.extend(
        members
            .iter()
            .filter(|it| !it.is_weak)
            .map(|it| set(entry(it), 1)),
    );
    let mut step = vec![
        set("n_", "n_ + rank_[i_]"),
        set_if("rank_[i_]", "rank_[i_]", "n_"),
    ];
    if let Some(stride) = stride {
        step.insert(0, set_if(&format!("(i_ % {stride} == 0)"), "n_", "i_"));
    }
    if let Some(fresh_id) = fresh_id {
        let collides = format!("(n_ % {IDS_PER_POOL} >= {fresh_id})");
        step.extend(when(
            &collides,
            unknown("a client has too many live ids for the export"),
        ));
    }
    block.extend([set("rank_[0]", 0), set("n_", 0)]);
    block.extend(for_range(1, end, step));
    block.extend(
        members
            .iter()
            .map(|member| match (member.name, member.offset) {
                (name, 0) => set(name, entry(member)),
                (name, offset) => {
                    let rank = format!("rank_[{name} - {offset}]");
                    set_if(
                        &format!("({name} > {offset})"),
                        name,
                        ternary(&rank, format!("{rank} + {offset}"), 0),
                    )
                }
            }),
    );
    block
}
