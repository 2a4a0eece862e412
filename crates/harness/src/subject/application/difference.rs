//! Finds the first write that is extra, missing or different, in two lists of writes.

use std::collections::{BTreeSet, HashMap};
use std::hash::Hash;

use super::writes::{Targets, Write, WriteKind, place};
use crate::findings::Difference;
use crate::runner::record::{FaultPoint, Record};

pub(super) struct Finding<'a> {
    pub(super) difference: Difference,
    /// Of the passing run if it is missing, and else of the failing one.
    pub(super) write: &'a Write,
    /// For the timeline.
    pub(super) remark: String,
    pub(super) sentence: String,
}

/// The writes that a check sees in two runs.
pub(super) struct Runs<'a> {
    pub(super) failing: Vec<&'a Write>,
    pub(super) passing: Vec<&'a Write>,
    pub(super) routine: &'a BTreeSet<WriteKind>,
}

fn text(write: &Write) -> (usize, &str) {
    (write.point.node, &write.access.text)
}

/// The writes beyond as many as `others` has with the same key.
fn surplus<'a, K: Eq + Hash>(
    writes: &[&'a Write],
    others: &[&'a Write],
    key: impl Fn(&'a Write) -> K,
) -> Vec<&'a Write> {
    let mut balances = HashMap::<K, isize>::new();
    for write in others {
        *balances.entry(key(write)).or_default() += 1;
    }
    let is_beyond = |write: &&'a Write| {
        let balance = balances.entry(key(write)).or_default();
        *balance -= 1;
        *balance < 0
    };
    writes.iter().copied().filter(is_beyond).collect()
}

impl<'a> Runs<'a> {
    pub(super) fn first_difference(&self) -> Option<Finding<'a>> {
        self.repeated()
            .or_else(|| self.extra())
            .or_else(|| self.missing())
            .or_else(|| self.changed())
    }

    /// A write of a kind that `others` has less often. The number of routine writes depends only on the length of a run.
    fn unmatched(&self, writes: &[&'a Write], others: &[&'a Write]) -> Option<&'a Write> {
        let mut by_kind = surplus(writes, others, |it| &it.kind).into_iter();
        let kind = &by_kind.find(|it| !self.routine.contains(&it.kind))?.kind;
        surplus(writes, others, text)
            .into_iter()
            .find(|it| it.kind == *kind)
    }

    fn repeated(&self) -> Option<Finding<'a>> {
        let (write, first) = surplus(&self.failing, &self.passing, text)
            .into_iter()
            .find_map(|write| {
                let first = *self.failing.iter().find(|it| text(it) == text(write))?;
                (!std::ptr::eq(first, write)).then_some((write, first))
            })?;
        let usual = match self
            .passing
            .iter()
            .filter(|it| text(it) == text(write))
            .count()
        {
            0 => "does not have it".to_owned(),
            1 => "has it once".to_owned(),
            count => format!("has it {count} times"),
        };
        let fact = format!("repeats {}. A passing run {usual}", place(first.point));
        Some(Finding {
            difference: Difference::Extra,
            write,
            remark: format!("extra: this write {fact}"),
            sentence: format!("{}, {write}, {fact}.", place(write.point)),
        })
    }

    fn extra(&self) -> Option<Finding<'a>> {
        let write = self.unmatched(&self.failing, &self.passing)?;
        Some(Finding {
            difference: Difference::Extra,
            write,
            remark: "extra: a passing run does not have this write".to_owned(),
            sentence: format!(
                "A passing run does not have {}, {write}.",
                place(write.point)
            ),
        })
    }

    fn missing(&self) -> Option<Finding<'a>> {
        let write = self.unmatched(&self.passing, &self.failing)?;
        Some(Finding {
            difference: Difference::Missing,
            write,
            remark: format!("missing: a passing run writes {write}"),
            sentence: format!("The write {write} of a passing run is missing."),
        })
    }

    fn changed(&self) -> Option<Finding<'a>> {
        let lacking = surplus(&self.passing, &self.failing, text);
        surplus(&self.failing, &self.passing, text)
            .into_iter()
            .find_map(|write| {
                let usual = lacking.iter().find(|it| it.kind == write.kind)?;
                Some(Finding {
                    difference: Difference::Changed,
                    write,
                    remark: format!("different: a passing run writes {usual}"),
                    sentence: format!(
                        "{} is {write}, where a passing run has {usual}.",
                        place(write.point)
                    ),
                })
            })
    }

    /// The first write whose key or table a rival has written since its copy read it, with that read and the rival's
    /// write, and a sentence on them.
    pub(super) fn lost_update(
        &self,
        record: &Record,
    ) -> Option<(&'a Write, [FaultPoint; 2], String)> {
        self.failing.iter().find_map(|&write| {
            let (targets, own) = (Targets::of_write(write), write.point);
            let mut earlier = record
                .exchanges
                .iter()
                .filter(|it| it.point.worker == own.worker && it.point.at < own.at);
            let read = earlier
                .rfind(|it| targets.has_any_of(it))
                .filter(|it| !it.is_write)?
                .point;
            let is_between =
                |it: &&&Write| (read.at..own.at).contains(&it.point.at) && targets.names(it);
            let rival = self.failing.iter().find(is_between)?.point;
            let sentence = format!(
                "{} comes between {} and #{}, which read and write the same data.",
                place(rival),
                place(read),
                own.request
            );
            Some((write, [read, rival], sentence))
        })
    }
}
