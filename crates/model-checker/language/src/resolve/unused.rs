//! Reports variables that are never read, which are usually typos.
//!
//! Assigning an undeclared name creates a local, so `onwer = nobody` would otherwise silently skip
//! a release.

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;

use super::declaration::Dependency;
use super::diagnostics::Diagnostics;
use super::env::{Assigned, Env, Variable, VariableEnv, declared, innermost};
use super::lower::{Lower, ResolvedPlace};
use crate::program::Type;
use crate::syntax::ast::Span;

impl Lower<'_, '_> {
    /// Records the first assignment to an undeclared local variable. The other names that are visible there are recorded too, so
    /// that the error can suggest the name that was probably meant.
    pub(super) fn assigns(&mut self, name: &str, found: &ResolvedPlace, span: &Span) {
        let Some(variable @ Variable::Local(..)) = &found.variable else {
            return;
        };
        if self.env.assigned.contains_key(variable) {
            return;
        }
        let mut others = self.visible();
        others.retain(|other| other != name);
        let assigned = Assigned {
            source: self.text().source,
            span: span.clone(),
            is_answer: false,
            others,
        };
        self.env.assigned.insert(variable.clone(), assigned);
    }

    /// Records that the variable receives a response or a notification, so that the error can suggest leaving out the assignment.
    pub(super) fn takes_answer(&mut self, variable: &Option<Variable>) {
        let known = variable
            .as_ref()
            .and_then(|one| self.env.assigned.get_mut(one));
        if let Some(assigned) = known {
            assigned.is_answer = true;
        }
    }
}

/// Reports each local variable and each declared variable that no code reads.
pub(super) fn unread(env: &Env<'_>, report: &mut Diagnostics) {
    for (variable, assigned) in &env.assigned {
        if !env.read.contains(variable) {
            unread_local(env, variable, assigned, report);
        }
    }
    for (source, variable, declared) in declared(env) {
        if !env.read.contains(&variable) && !is_monitored(declared) {
            report.source = Some(source);
            let title = format!("{} is declared but never read", quoted(&declared.name));
            report
                .error(&declared.span, title)
                .depends_on(Dependency::AllCode)
                .help("remove the variable or use it");
        }
    }
}

fn unread_local(env: &Env<'_>, variable: &Variable, assigned: &Assigned, report: &mut Diagnostics) {
    let Variable::Local(code, name) = variable else {
        return;
    };
    report.source = Some(assigned.source);
    let title = format!("{} is assigned but never read", quoted(name));
    let error = report
        .error(&assigned.span, title)
        .depends_on(Dependency::AllCode)
        .label("this name is not declared, so it is a new local variable");
    // Whether another routine in the same source text assigns a local variable with the same name.
    let is_elsewhere = env.assigned.iter().any(|(other, known)| {
        known.source == assigned.source
            && matches!(other, Variable::Local(one, other) if one != code && other == name)
    });
    if let Some(near) = fencepost_document::wording::did_you_mean(name, &assigned.others) {
        error.help(near);
    } else if is_elsewhere {
        error
            .note(
                "each operation and each thread has its own local variables, even if they have \
                 the same name",
            )
            .help(format!(
                "to share the variable, declare {} under `state`",
                quoted(name)
            ));
    } else if assigned.is_answer {
        error.help(Help::new(
            Change::Remove,
            "leave out `{}`",
            &[&format!("{name} =")],
        ));
    } else {
        error.help("remove the assignment or use the variable");
    }
}

/// Whether the variable is a lock or protected data. The property checks read these variables even if the model's code does not.
fn is_monitored(variable: &VariableEnv) -> bool {
    matches!(innermost(&variable.ty), Type::Grant(_) | Type::Data(_))
}
