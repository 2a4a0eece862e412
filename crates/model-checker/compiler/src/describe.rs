//! Describes a compiled program for `models --slots`: its state vector and its dependency matrix.
//!
//! As in LTSmin, the matrix has a row for each transition group and a column for each slot, in search order.
//!
//! A *slot* is one small integer of a state. A *transition group* is a set of transitions that read and write the same slots.

use std::fmt::Write;

use fencepost_document::wording::counted;
use fencepost_semantics::next_state::{NextState, Owner, SlotType};

use super::Compiled;

/// The slots and groups of a compiled program.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Described {
    /// The slots.
    pub slots: Vec<DescribedSlot>,
    /// The groups, followed by one more group for the tick, which is the transition that advances time.
    pub groups: Vec<DescribedGroup>,
}

/// One slot of the state vector.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribedSlot {
    /// The slot's name.
    pub name: String,
    /// The number of values that the slot can hold.
    pub values: u32,
    /// The slot's width in bits.
    pub bits: u32,
    /// The part of the model that the slot belongs to.
    pub owner: Owner,
    /// The type of the slot's value.
    pub meaning: SlotType,
    /// Whether the slot is computed from other slots instead of stored.
    pub is_derived: bool,
}

/// One transition group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DescribedGroup {
    /// The group's display name.
    pub label: String,
    /// The slots that the group may read.
    pub reads: Vec<u16>,
    /// The slots that the group may write.
    pub writes: Vec<u16>,
}

impl Compiled {
    /// Describes the slots and groups.
    #[must_use]
    pub fn describe(&self) -> Described {
        let derived = self.derived();
        let slots = (0u16..).zip(self.slots()).map(|(at, slot)| DescribedSlot {
            name: slot.name.clone(),
            values: u32::from(slot.most) + 1,
            bits: slot.most.bit_width(),
            owner: slot.owner,
            meaning: slot.meaning,
            is_derived: derived.contains(&at),
        });
        let groups = self.groups().iter().map(|group| DescribedGroup {
            label: group.label.clone(),
            reads: group.reads.clone(),
            writes: group.writes.clone(),
        });
        let mut changed: Vec<u16> = self
            .parts()
            .iter()
            .flat_map(|part| part.slots.clone())
            .collect();
        changed.sort_unstable();
        let tick = DescribedGroup {
            label: "the tick ends".to_owned(),
            reads: self.tick_reads().clone(),
            writes: changed,
        };
        Described {
            slots: slots.collect(),
            groups: groups.chain([tick]).collect(),
        }
    }
}

impl Described {
    /// The width of a stored state.
    #[must_use]
    pub fn bits(&self) -> u32 {
        let stored = self.slots.iter().filter(|slot| !slot.is_derived);
        stored.map(|slot| slot.bits).sum()
    }

    /// The list of slots, and the matrix of reads (`r`), writes (`w`) and both (`+`).
    #[must_use]
    pub fn text(&self) -> String {
        let mut text = String::new();
        self.write_slots(&mut text);
        text.push('\n');
        self.write_matrix(&mut text);
        text
    }

    fn write_slots(&self, text: &mut String) {
        let stored = self.slots.iter().filter(|slot| !slot.is_derived).count();
        let _ = writeln!(
            text,
            "{}, {} per state",
            counted(stored, "slot"),
            counted(self.bits(), "bit")
        );
        let name = width(self.slots.iter().map(|slot| slot.name.as_str()));
        for (at, slot) in self.slots.iter().enumerate() {
            let values = match (slot.is_derived, slot.values) {
                (true, _) => "derived".to_owned(),
                (false, values) => {
                    format!(
                        "{}, {}",
                        counted(values, "value"),
                        counted(slot.bits, "bit")
                    )
                }
            };
            let _ = writeln!(text, "{at:>4}  {:name$}  {values}", slot.name);
        }
    }

    fn write_matrix(&self, text: &mut String) {
        let labels = self.labels();
        let label = width(labels.iter().map(String::as_str));
        // The heading writes each slot's number vertically, with one line for each digit.
        for unit in [100, 10, 1] {
            if unit > 1 && self.slots.len() <= unit {
                continue;
            }
            let digits: String = (0..self.slots.len())
                .map(|at| {
                    char::from_digit(u32::try_from(at / unit % 10).unwrap_or(0), 10).unwrap_or(' ')
                })
                .collect();
            let head = if unit == 1 { "slot" } else { "" };
            let _ = writeln!(text, "{head:>label$}  {digits}");
        }
        for (group, name) in self.groups.iter().zip(&labels) {
            let row: String = (0u16..)
                .zip(&self.slots)
                .map(|(at, _)| mark(group.reads.contains(&at), group.writes.contains(&at)))
                .collect();
            let _ = writeln!(text, "{name:label$}  {}", row.trim_end());
        }
        text.push_str("\nr: reads the slot, w: writes it, +: both, ·: neither\n");
    }

    /// The groups' labels. Equal labels, such as the labels of a `retry`, are numbered.
    fn labels(&self) -> Vec<String> {
        let same = |label: &str, groups: &[DescribedGroup]| {
            groups.iter().filter(|group| group.label == label).count()
        };
        let groups = self.groups.iter().enumerate();
        groups
            .map(|(at, group)| match same(&group.label, &self.groups) {
                1 => group.label.clone(),
                all => {
                    let number = same(&group.label, &self.groups[..=at]);
                    format!("{} ({number} of {all})", group.label)
                }
            })
            .collect()
    }
}

fn mark(reads: bool, writes: bool) -> char {
    match (reads, writes) {
        (true, true) => '+',
        (true, false) => 'r',
        (false, true) => 'w',
        (false, false) => '·',
    }
}

fn width<'a>(names: impl Iterator<Item = &'a str>) -> usize {
    names.map(|name| name.chars().count()).max().unwrap_or(0)
}
