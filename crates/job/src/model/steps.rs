//! The actions of one step: one for each outcome.

use super::code::{Code, any_of, record};
use super::event::{Event, Outcome};
use super::place::Place;
use super::variables::Variables;
use crate::harm::Harm;
use crate::job::{Position, Trigger};
use crate::operation::Operation;

/// When a step has each outcome.
struct Conditions {
    /// The step is refused without one of these, before anything else is tested.
    connected: Vec<String>,
    /// Otherwise it is skipped if one of these holds.
    skips: Vec<String>,
    /// Otherwise it is refused without one of these.
    accepted: Vec<String>,
    /// Otherwise it waits for this.
    awaited: Option<String>,
}

impl<'a> Variables<'a> {
    pub(super) fn write_step(&self, code: &mut Code, place: Place<'a>) {
        let can_be_late = self.can_be_late(place);
        let attempts = if can_be_late {
            "2 * workers"
        } else {
            "workers"
        };
        let replicated = self.replicated(place);
        let mut action = |name: &str, outcome, conditions: &[String], mut body: Vec<String>| {
            let mut binders = format!("for any a in 1..{attempts},");
            let mut all = vec![format!("next[a] is {}", self.step(place))];
            for row in &replicated {
                let old = self.is_old(row);
                binders += &format!(" for any {old} in 0..1,");
                all.push(format!("({old} is 0 or {})", self.changed(row)));
            }
            all.extend_from_slice(conditions);
            body.extend(
                (can_be_late && outcome != Outcome::Refused).then(|| "end-if-late(a)".into()),
            );
            let event = Event::Step {
                job: place.index,
                step: place.step,
                outcome,
                replicated: replicated.iter().copied().cloned().collect(),
            };
            if outcome == Outcome::Executed {
                code.comment(&place.job.steps[place.step].to_string());
            }
            let head = format!("action {name} {binders} when {}", all.join(" and "));
            code.event(event, &head, &body);
        };

        let Conditions {
            connected,
            skips,
            accepted,
            awaited,
        } = self.conditions(place);
        let negated = |conditions: &[String]| {
            Vec::from_iter(conditions.iter().map(|own| format!("not ({own})")))
        };
        let is_open = negated(&skips);
        action(
            &self.step(place),
            Outcome::Executed,
            &[&connected, &is_open, &accepted, awaited.as_slice()].concat(),
            self.body(place),
        );
        if let Some(skips) = any_of(skips) {
            let finished = any_of(self.finished_rows(place));
            let mut body = Vec::from_iter(finished.map(|found| {
                format!("found-finished[piece[a]] = found-finished[piece[a]] or {found}")
            }));
            body.push("next[a] = finish".into());
            action(
                &self.about_step("skipped", place),
                Outcome::Skipped,
                &[&connected[..], &[skips]].concat(),
                body,
            );
        }
        let rejected = any_of(negated(&accepted))
            .map(|rejected| [is_open, vec![rejected]].concat().join(" and "));
        if let Some(refusal) = any_of(negated(&connected).into_iter().chain(rejected)) {
            action(
                &self.about_step("refused", place),
                Outcome::Refused,
                &[refusal],
                vec!["fail(a)".into()],
            );
        }
    }

    fn conditions(&self, place: Place<'_>) -> Conditions {
        let (job, step) = (place.job, &place.job.steps[place.step]);
        let guarding = job.guarding_keys(place.step);
        let mut all = Conditions {
            connected: guarding
                .map(|key| format!("{} is a", self.own_holder(key)))
                .collect(),
            skips: self.finished_rows(place),
            accepted: place
                .positions()
                .flat_map(|position| self.guards(place, position))
                .collect(),
            awaited: None,
        };
        all.skips.extend(
            step.has(Operation::tests_record)
                .then(|| "done[piece[a]]".to_owned()),
        );
        if let Some(holder) = step.locked_key().map(|key| self.own_holder(key)) {
            if !step.has(Operation::is_try) {
                all.awaited = Some(format!("{holder} is 0"));
            } else if job.trigger == Trigger::Message {
                all.skips.push(format!("{holder} is not 0"));
            } else {
                all.accepted.push(format!("{holder} is 0"));
            }
        }
        all
    }

    /// For each row of a `read pending`, whether the read shows it as finished.
    fn finished_rows(&self, place: Place<'_>) -> Vec<String> {
        let step = &place.job.steps[place.step];
        let is_finished = |row: &String| {
            let is_current = step
                .has(Operation::is_from_replica)
                .then(|| format!(" and {} is 0", self.is_old(row)));
            self.finished(row) + &is_current.unwrap_or_default()
        };
        step.operations
            .iter()
            .flat_map(Operation::pending_rows)
            .map(is_finished)
            .collect()
    }

    fn is_old(&self, row: &str) -> String {
        self.names.of(&format!("old {row}"))
    }

    /// The conditions without which the operation is refused.
    fn guards(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let (job, mut guards) = (place.job, Vec::new());
        let operation = job.at(position);
        for row in operation.rows() {
            // Nothing changes a row after a read in the same transaction.
            if operation.compares()
                && job.last_read(row, position) < Some(Position::start_of(place.step))
            {
                guards.push(format!("{}[a]", self.current(row)));
            }
            if let Some(token) = self.presented_token(place, operation) {
                guards.push(format!("{token} >= {}", self.fence(row)));
            }
        }
        guards
    }

    fn presented_token(&self, place: Place<'_>, operation: &Operation) -> Option<String> {
        let key = place.job.granted_keys(place.step).next();
        let key = key.filter(|_| operation.has_token())?;
        Some(format!("{}[a]", self.token(key)))
    }

    fn body(&self, place: Place<'_>) -> Vec<String> {
        let job = place.job;
        let mut lines = Vec::from_iter(
            place
                .positions()
                .flat_map(|position| self.effects(place, position)),
        );
        let did = format!("{}[piece[a]]", self.did(place));
        if place
            .positions()
            .any(|position| job.must_not_repeat(position))
        {
            lines.push(record(Harm::DuplicateEffect, &did));
        }
        if place.has(Operation::is_effect) {
            lines.push(format!("{did} = yes"));
        }
        let next = Place {
            step: place.step + 1,
            ..place
        };
        lines.push(format!("next[a] = {}", self.step(next)));
        lines
    }

    fn effects(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let (job, mut lines) = (place.job, Vec::new());
        let operation = job.at(position);
        if let Some(token) = self.presented_token(place, operation) {
            lines.extend(
                operation
                    .rows()
                    .map(|row| format!("{} = {token}", self.fence(row))),
            );
        }
        lines.extend(self.act(place, position));
        lines.extend(self.repeat(place, position));
        match operation {
            Operation::Lock { key, .. } => lines.extend(self.take(key)),
            Operation::Unlock { key, .. } => lines.extend(self.release(key)),
            Operation::Read {
                rows, from_replica, ..
            } => {
                for row in rows {
                    let is_old = from_replica.then(|| self.is_old(row));
                    lines.extend(self.remember(place, position, row, is_old.as_deref()));
                }
            }
            Operation::Write { rows, .. } | Operation::Change { rows, .. } => {
                lines.extend(
                    rows.iter()
                        .flat_map(|row| self.change(place, position, row)),
                );
            }
            Operation::MarkDone | Operation::Claim if self.has_record() => {
                lines.push("done[piece[a]] = yes".to_owned());
            }
            Operation::FillCache => {
                let rows = job.basis(position).into_iter().collect();
                let current = Vec::from_iter(
                    job.basis(position)
                        .iter()
                        .map(|row| format!("{}[a]", self.current(row))),
                );
                lines.push(format!(
                    "cache = {} if {} else stale",
                    self.copy_of(&rows),
                    current.join(" and ")
                ));
            }
            Operation::DeleteCache if !self.entries.is_empty() => {
                lines.push("cache = absent".to_owned());
            }
            _ => {}
        }
        lines.extend(self.forget(place, position));
        lines
    }
}
