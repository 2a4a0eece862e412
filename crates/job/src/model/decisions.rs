//! The statements for the three forms of `stale-decision`.
//!
//! `misses[p][q]` says that piece `p` has acted on a read without the change of `q`, or misses a piece that misses `q`. So a
//! circle shows as `misses[p][p]`. A worker that has not started has no job yet, so `p` notes which jobs it would miss.

use std::collections::BTreeSet;

use super::code::{Code, any_of, record};
use super::place::Place;
use super::reads::Fact;
use super::variables::Variables;
use crate::harm::Harm;
use crate::job::{Position, rivals};

impl Variables<'_> {
    pub(super) fn has_misses(&self) -> bool {
        !self.reads.rows(Fact::Seen).is_empty()
    }

    /// The indexes of the jobs that some piece of work can miss.
    pub(super) fn missed_jobs(&self) -> impl Iterator<Item = usize> {
        let (rows, jobs) = (self.reads.rows(Fact::Seen), &self.design.jobs);
        (0..jobs.len()).filter(move |index| rows.iter().any(|row| jobs[*index].changes(row)))
    }

    /// Whether the piece `other` has made the change of this row that counts.
    pub(super) fn has_changed(&self, row: &String) -> String {
        let is_deciding = |place: &Place<'_>| {
            let change = place.job.deciding_change(row);
            change.is_some_and(|position| position.step == place.step)
        };
        let done = any_of(
            self.places()
                .filter(is_deciding)
                .map(|place| format!("{}[other]", self.did(place))),
        );
        format!("other is not piece[a] and {}", done.unwrap_or_default())
    }

    /// For a call or a change: whom it misses, and whether it changes a row after that piece.
    pub(super) fn act(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let (jobs, operation) = (&self.design.jobs, place.job.at(position));
        let (mut missed_jobs, mut lacks) = (BTreeSet::new(), Vec::new());
        for asked in self
            .reads
            .asked_at(place, position)
            .filter(|asked| asked.fact == Fact::Seen)
        {
            let changers = Vec::from_iter(rivals(jobs, place.job, asked.row));
            let is_changer = any_of(
                changers
                    .iter()
                    .map(|index| format!("job[other] is {}", index + 1)),
            );
            lacks.extend(is_changer.map(|is_changer| {
                format!("{is_changer} and not {}[a][other]", self.seen(asked.row))
            }));
            missed_jobs.extend(changers);
        }
        let Some(lacks) = any_of(lacks) else {
            return Vec::new();
        };
        let is_first = operation
            .has_key()
            .then(|| format!(" and not {}[piece[a]]", self.did(place)));
        let is_first = is_first.unwrap_or_default();
        let conflicts = |earlier: &Place<'_>| {
            earlier.has(|other| {
                let kinds = operation.change_kind().zip(other.change_kind());
                kinds.is_some_and(|(own, theirs)| own.conflicts_with(theirs))
                    && other
                        .changed_rows()
                        .iter()
                        .any(|row| operation.changed_rows().contains(row))
            })
        };
        let came_first = any_of(
            self.places()
                .filter(conflicts)
                .map(|earlier| format!("{}[other]", self.did(earlier))),
        );

        let mut lines = vec![
            "for each other in 1..workers".to_owned(),
            format!(
                "  is-missed = piece[other] is other and other is not piece[a] and {lacks}{is_first}"
            ),
            "  misses[piece[a]][other] = misses[piece[a]][other] or is-missed".to_owned(),
        ];
        lines.extend(came_first.map(|came_first| {
            format!(
                "  {}",
                record(Harm::StaleDecision, &format!("is-missed and {came_first}"))
            )
        }));
        for number in missed_jobs.into_iter().map(|index| index + 1) {
            let flag = format!("{}[piece[a]]", would_miss(number));
            lines.push(format!(
                "{flag} = {flag} or started < workers and last-job <= {number}{is_first}"
            ));
        }
        lines.push("follow-misses(piece[a])".to_owned());
        lines
    }

    pub(super) fn write_follow_misses(&self, code: &mut Code) {
        let body = [
            "for each q in 1..workers",
            "  misses[p][q] = misses[p][q] or (some via in 1..workers: misses[p][via] and misses[via][q])",
            "for each earlier in 1..workers",
            "  for each q in 1..workers",
            "    misses[earlier][q] = misses[earlier][q] or misses[earlier][p] and misses[p][q]",
        ];
        if self.has_misses() {
            code.block(
                "procedure follow-misses(p: 1..workers)",
                &body.map(String::from),
            );
        }
    }

    /// For the start of a worker: who has missed its piece of work already.
    pub(super) fn miss_new_piece(&self) -> Vec<String> {
        let numbers = Vec::from_iter(self.missed_jobs().map(|index| index + 1));
        let of_job =
            |number: &usize| format!("last-job is {number} and {}[via]", would_miss(*number));
        let Some(would) = any_of(numbers.iter().map(of_job)) else {
            return Vec::new();
        };
        let mut lines = vec![
            "for each p in 1..workers".to_owned(),
            format!(
                "  misses[p][started] = last-piece is started and (some via in 1..workers: (via is p or misses[p][via]) and {would})"
            ),
            "for each p in 1..workers".to_owned(),
        ];
        lines.extend(
            numbers
                .into_iter()
                .map(would_miss)
                .map(|flag| format!("  {flag}[p] = {flag}[p] and started < workers")),
        );
        lines
    }

    /// Compares the reads before a blind write with those before the write which it replaces.
    pub(super) fn read_order(
        &self,
        place: Place<'_>,
        position: Position,
        row: &String,
    ) -> Vec<String> {
        let mut lines = Vec::new();
        for derived in self
            .derived_rows
            .iter()
            .filter(|derived| derived.row == row)
        {
            let (source, mut asked) = (
                self.source_version(*derived),
                self.reads.asked_at(place, position),
            );
            if asked.any(|asked| asked.fact == Fact::Version && asked.row == derived.source) {
                let is_older = format!("{}[a] < {source}", self.read_version(derived.source));
                lines.push(record(Harm::StaleDecision, &is_older));
                lines.push(format!(
                    "{source} = {}[a]",
                    self.upper_version(derived.source)
                ));
            } else {
                lines.push(format!("{source} = {}", self.first_version(derived.source)));
            }
        }
        lines
    }
}

/// Whether a piece of work misses any piece of this job that is yet to start.
pub(super) fn would_miss(number: usize) -> String {
    format!("would-miss-job-{number}")
}
