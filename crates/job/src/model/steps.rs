//! The actions of one step: one for each outcome.

use super::code::{Code, any_of, when};
use super::event::{Event, Outcome};
use super::variables::{Place, Variables, flag, replicated};
use crate::design::Harm;
use crate::job::{Operation, Position};

impl Variables<'_> {
    pub(super) fn write_step(&self, code: &mut Code, place: Place<'_>) {
        let can_be_late = self.can_be_late(place);
        let attempts = if can_be_late {
            "2 * workers"
        } else {
            "workers"
        };
        let replicated = replicated(place.job, Position::start_of(place.step));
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

        let skips = place
            .has(Operation::tests_record)
            .then(|| "done[piece[a]]".to_owned());
        let is_open = Vec::from_iter(skips.iter().map(|test| format!("not {test}")));
        let accepted = Vec::from_iter(
            place
                .positions()
                .flat_map(|position| self.guards(place, position)),
        );
        let is_free = place.job.steps[place.step]
            .locked_key()
            .map(|key| format!("{} is 0", self.holder(key)));
        action(
            &self.step(place),
            Outcome::Executed,
            &[&is_open[..], &accepted, is_free.as_slice()].concat(),
            self.body(place),
        );
        if skips.is_some() {
            let (name, body) = (
                self.about_step("skipped", place),
                vec!["next[a] = finish".into()],
            );
            action(&name, Outcome::Skipped, skips.as_slice(), body);
        }
        if let Some(refusal) = any_of(accepted.iter().map(|guard| format!("not {guard}"))) {
            let (name, body) = (self.about_step("refused", place), vec!["fail(a)".into()]);
            action(
                &name,
                Outcome::Refused,
                &[is_open, vec![refusal]].concat(),
                body,
            );
        }
    }

    fn is_old(&self, row: &str) -> String {
        self.names.of(&format!("old {row}"))
    }

    /// The conditions without which the operation is refused.
    fn guards(&self, place: Place<'_>, position: Position) -> Vec<String> {
        let (job, mut guards) = (place.job, Vec::new());
        let operation = job.at(position);
        let compares = matches!(
            operation,
            Operation::Write {
                if_unchanged: true,
                ..
            }
        );
        for row in operation.rows() {
            // Nothing changes a row after a read in the same transaction.
            if compares && job.last_read(row, position) < Some(Position::start_of(place.step)) {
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
        match operation {
            Operation::Lock { key } => {
                lines.push(format!("{} = a", self.holder(key)));
                if self.token_keys.contains(key.as_str()) {
                    let last = self.last_token(key);
                    lines.extend([
                        format!("raise {last}"),
                        format!("{}[a] = {last}", self.token(key)),
                    ]);
                }
            }
            Operation::Unlock { key } => lines.extend(self.release(key)),
            Operation::Read {
                rows, from_replica, ..
            } => {
                for row in rows.iter().filter(|row| job.is_read_needed(row, position)) {
                    let is_current = from_replica.then(|| format!("{} is 0", self.is_old(row)));
                    let is_current = is_current.as_deref().unwrap_or("yes");
                    lines.push(format!("{}[a] = {is_current}", self.current(row)));
                }
            }
            Operation::Write {
                rows, if_unchanged, ..
            } => {
                for row in rows {
                    let is_blind = job.last_read(row, position).is_none();
                    if !is_blind && !if_unchanged {
                        let is_outdated = format!("not {}[a]", self.current(row));
                        lines.push(record(Harm::LostUpdate, &is_outdated));
                    }
                    lines.extend(self.grant_order(place, row, is_blind));
                    lines.extend(self.change(row));
                }
            }
            Operation::MarkDone | Operation::Claim if self.has_record() => {
                lines.push("done[piece[a]] = yes".to_owned());
            }
            Operation::FillCache => {
                for row in job.basis(position) {
                    let current = format!("{}[a]", self.current(row));
                    lines.push(format!(
                        "cache = {} if {current} else stale",
                        self.copy_of(row)
                    ));
                    lines.extend(
                        (!job.is_read_needed(row, position)).then(|| format!("{current} = no")),
                    );
                }
            }
            Operation::DeleteCache if !self.cached_rows.is_empty() => {
                lines.push("cache = absent".to_owned());
            }
            _ => {}
        }
        lines
    }

    pub(super) fn release(&self, key: &str) -> [String; 2] {
        let holder = self.holder(key);
        when(&format!("{holder} is a"), &format!("{holder} = 0"))
    }

    /// Compares the grant of a write with that of the value which it replaces.
    fn grant_order(&self, place: Place<'_>, row: &String, is_blind: bool) -> Vec<String> {
        let mut lines = Vec::new();
        for guarded in self
            .guarded_rows
            .iter()
            .filter(|guarded| guarded.row == row)
        {
            let (token, writer) = (
                format!("{}[a]", self.token(guarded.key)),
                self.writer(*guarded),
            );
            if is_blind
                && place
                    .job
                    .granted_keys(place.step)
                    .any(|key| key == guarded.key)
            {
                lines.extend(when(
                    &format!("{token} < {writer}"),
                    "has-overwritten = yes",
                ));
            }
            lines.push(format!("{writer} = {token}"));
        }
        lines
    }

    /// Outdates every copy of the row.
    fn change(&self, row: &String) -> Vec<String> {
        let mut lines = Vec::new();
        if self.basis_rows.contains(row) {
            lines.push("for each reader in 1..2 * workers".to_owned());
            lines.push(format!("  {}[reader] = no", self.current(row)));
        }
        if self.replicated_rows.contains(row) {
            lines.push(format!("{} = yes", self.changed(row)));
        }
        if self.cached_rows.contains(row) {
            lines.extend(when(
                &format!("cache is {}", self.copy_of(row)),
                "cache = stale",
            ));
        }
        lines
    }
}

/// Without a branch, so that the search for another harm can leave out what only this one reads.
fn record(harm: Harm, condition: &str) -> String {
    let flag = flag(harm).unwrap_or_default();
    format!("{flag} = {flag} or {condition}")
}
