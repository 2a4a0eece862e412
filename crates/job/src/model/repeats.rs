//! The statements for the work that a repeated step loses.

use super::place::Place;
use super::variables::Variables;
use crate::job::Position;

impl Variables<'_> {
    fn undone(&self, place: Place<'_>) -> String {
        self.about_step("undone", place)
    }

    fn emptied(&self, place: Place<'_>) -> String {
        self.about_step("emptied", place)
    }

    /// The variables that say that a piece of work has lost this step.
    pub(super) fn losses(&self, place: Place<'_>) -> Vec<String> {
        let undone = is_undone(place).then(|| self.undone(place));
        undone
            .into_iter()
            .chain(is_emptied(place).then(|| self.emptied(place)))
            .collect()
    }

    pub(super) fn repeat(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let did = |step| format!("{}[piece[a]]", self.did(Place { step, ..place }));
        let set_if = |flag: String, condition: String| {
            format!("{flag}[piece[a]] = {flag}[piece[a]] or {condition}")
        };
        let undone = place.job.undone_steps(position);
        let mut lines = Vec::from_iter(
            undone.map(|step| set_if(self.undone(Place { step, ..place }), did(step))),
        );
        for read in place.job.empty_reads(position) {
            let flag = self.emptied(Place {
                step: read.last_effect,
                ..place
            });
            lines.push(set_if(
                flag,
                format!("{} and not {}", did(read.delete), did(read.last_effect)),
            ));
        }
        lines.extend(
            (position.operation == 0 && is_undone(place))
                .then(|| format!("{}[piece[a]] = no", self.undone(place))),
        );
        lines
    }
}

fn is_undone(Place { job, step, .. }: Place<'_>) -> bool {
    job.positions()
        .any(|position| job.undone_steps(position).any(|undone| undone == step))
}

fn is_emptied(Place { job, step, .. }: Place<'_>) -> bool {
    job.positions().any(|position| {
        job.empty_reads(position)
            .any(|read| read.last_effect == step)
    })
}
