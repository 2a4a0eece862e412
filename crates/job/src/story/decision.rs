//! The [`Finding`] for each form of `stale-decision`.

use std::collections::VecDeque;

use super::finding::{last_write, targets};
use super::history::{Effect, History};
use super::line::Thing;
use super::{Finding, series};
use crate::design::worker_name;
use crate::operation::Operation;

/// An effect that acts on a read without the change of another piece of work.
#[derive(Clone, Copy)]
struct Miss<'h, 'a> {
    effect: &'h Effect<'a>,
    row: &'a String,
    missed_piece: usize,
}

impl Miss<'_, '_> {
    fn phrase(&self) -> String {
        let [own, other] = [self.effect.attempt.worker, self.missed_piece].map(worker_name);
        format!("{own} has acted on `{}` without {other}'s change", self.row)
    }
}

/// `reads` has each effect that is to blame, with its row. The verdict names the last.
fn finding(reads: &[(&Effect<'_>, &String)], conclusion: String) -> Option<Finding> {
    let (effect, row) = reads.last()?;
    let things = reads.iter().flat_map(|(effect, row)| {
        [targets(effect.step()), vec![Thing::Row((*row).clone())]].concat()
    });
    Some(Finding {
        last_lines: Vec::new(),
        words: "acts on old data",
        possibility: format!("`{}` can act on an old value of `{row}`", effect.step()),
        conclusion,
        things: things.collect(),
    })
}

impl<'a> History<'a> {
    pub(super) fn stale_decision(&self) -> Option<Finding> {
        self.circle()
            .or_else(|| self.late_change())
            .or_else(|| self.older_copy())
    }

    fn misses<'h>(&'h self, effect: &'h Effect<'a>) -> Vec<Miss<'h, 'a>> {
        let (own, mut all) = (&effect.attempt, Vec::new());
        let is_ignored = effect.is_repeat && effect.operation().has_key();
        for row in own
            .job
            .acted_on(effect.position)
            .into_iter()
            .filter(|_| !is_ignored)
        {
            for other in self
                .workers
                .iter()
                .filter(|other| other.piece == other.worker && other.piece != own.piece)
            {
                let Some(position) = other.job.deciding_change(row) else {
                    continue;
                };
                let mut effects = self.effects.iter();
                let change = effects.find(|change| {
                    change.attempt.piece == other.piece && change.position == position
                });
                if change.is_none_or(|change| change.changes_after(row, own.reads[row])) {
                    all.push(Miss {
                        effect,
                        row,
                        missed_piece: other.piece,
                    });
                }
            }
        }
        all
    }

    /// The shortest circle that the last step closes.
    fn circle(&self) -> Option<Finding> {
        let all = Vec::from_iter(self.effects.iter().flat_map(|effect| self.misses(effect)));
        let closing = self.effects[self.last_step..]
            .iter()
            .flat_map(|effect| self.misses(effect));
        let mut paths = VecDeque::from_iter(closing.map(|miss| vec![miss]));
        while let Some(mut path) = paths.pop_front() {
            let reached = path.last()?.missed_piece;
            if reached == path[0].effect.attempt.piece {
                path.rotate_left(1);
                let phrases = Vec::from_iter(path.iter().map(Miss::phrase));
                let reads = Vec::from_iter(path.iter().map(|miss| (miss.effect, miss.row)));
                return finding(
                    &reads,
                    series(&Vec::from_iter(phrases.iter().map(String::as_str))) + ".",
                );
            }
            let is_new = |miss: &Miss<'_, '_>| {
                path.iter()
                    .all(|known| known.missed_piece != miss.missed_piece)
            };
            let further = all
                .iter()
                .filter(|miss| miss.effect.attempt.piece == reached && is_new(miss));
            paths.extend(further.map(|miss| [&path[..], &[*miss]].concat()));
        }
        None
    }

    /// A change of a row that the missed piece of work has already changed.
    fn late_change(&self) -> Option<Finding> {
        self.in_last_step(|last, earlier| {
            let (own, kind) = (last.operation(), last.operation().change_kind()?);
            self.misses(last).into_iter().find_map(|miss| {
                let of_missed = earlier
                    .iter()
                    .filter(|other| other.attempt.piece == miss.missed_piece)
                    .map(Effect::operation);
                let conflicting = of_missed.filter(|other| {
                    other
                        .change_kind()
                        .is_some_and(|theirs| kind.conflicts_with(theirs))
                });
                let row = conflicting
                    .flat_map(Operation::changed_rows)
                    .find(|row| own.changed_rows().contains(row))?;
                let conclusion = format!(
                    "{}, and has changed `{row}` after {}.",
                    miss.phrase(),
                    worker_name(miss.missed_piece)
                );
                finding(&[(last, miss.row)], conclusion)
            })
        })
    }

    /// A blind write that replaces one from a newer read.
    fn older_copy(&self) -> Option<Finding> {
        let is_blind = |effect: &&Effect<'_>| {
            !effect
                .attempt
                .job
                .overwritten_rows(effect.position)
                .is_empty()
        };
        self.in_last_step(|last, earlier| {
            let rows = last.attempt.job.overwritten_rows(last.position).iter();
            rows.filter_map(|row| last_write(earlier, row))
                .filter(is_blind)
                .find_map(|other| {
                    let mut reads = last.attempt.reads.iter();
                    let (source, _) =
                        reads.find(|(row, own)| other.attempt.reads.get(*row) > Some(own))?;
                    let writer = worker_name(other.attempt.worker);
                    finding(
                        &[(last, source)],
                        format!(
                            "That replaces what {writer} wrote after a newer read of `{source}`."
                        ),
                    )
                })
        })
    }
}
