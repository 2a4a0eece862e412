//! Describes a step that a service takes without being called: a `when` rule, an `action`, or a fault that the model declares.
//! The description has the name of the rule and what it changed.
//!
//! It is written to the service's *cell* in a row of the timeline, and to the step's one-line *summary*. A stored *schedule*
//! selects the step by a prefix of that summary, or of an *alias*, which is another accepted wording. The *trigger* is the header
//! of a `when` rule, and the *bindings* are the values of its parameters.

use super::{Narration, Narrator};
use crate::phrase::{self, bracketed, plain, prefixed};
use crate::rule::{Rule, RuleKind};

impl Narrator<'_> {
    pub(super) fn rule(&self, out: &mut Narration) {
        let program = self.program;
        let Some(rule) = Rule::of(program, &self.step.event) else {
            return;
        };
        let service = rule.service;
        let bindings = rule
            .bindings
            .iter()
            .map(|(variable, value)| self.binding(variable, value));
        let bindings = bracketed(&bindings.collect::<Vec<_>>());
        let which = rule
            .server
            .map_or_else(String::new, |it| phrase::which(program, service, it));
        let name = plain(rule.name.unwrap_or("a rule"));
        // `title` goes into the cell, and `head` begins the summary.
        let (title, head) = match rule.trigger {
            Some(trigger) => (format!("runs {name}"), plain(rule.name.unwrap_or(trigger))),
            None if rule.kind == RuleKind::Action => (name.clone(), name),
            None => (
                format!("fault: {name}"),
                format!("fault, {}", name.replace('-', " ")),
            ),
        };
        (out.row.service, out.is_rule) = (Some(service), true);
        out.styled_cell(service, format!("{which}{title}{bindings}"), self.style());
        let leases = self.leases(out);
        for notice in self.notices() {
            out.cell(service, notice);
        }
        // `changes` lists the scalar variables for `true`, and the other variables for `false`.
        let mut effects = [
            self.notices(),
            self.changes(service, true),
            self.changes(service, false),
        ]
        .concat();
        effects.extend(leases);
        let subject_name = phrase::server(program, service, rule.server.unwrap_or(0));
        let effects = prefixed(": ", &effects.join(", "));
        let summary = |head: &str| match rule.kind {
            // A schedule names an action with its bindings, and may leave out the effects.
            RuleKind::Action => format!("{subject_name}: {head}{bindings}{effects}"),
            RuleKind::Rule | RuleKind::Fault => {
                format!("{subject_name}: {head}{effects}{bindings}")
            }
        };
        out.summary.push(summary(&head));
        out.aliases.extend(rule.trigger.map(summary));
    }
}
