//! Finds the code of a service that an event runs without a request from a client.
//!
//! There are three kinds of such code. A `when` *rule* runs when its condition holds. An *action* is optional: the service may run
//! it or not. A declared *fault* is a `fault` block of the model. `Rule` describes all three in the same form.

use fencepost_language::program::{
    Base, ClientId, CodeId, Domain, Expr, Program, ServerId, ServiceId, Variable,
};
use fencepost_language::syntax::ast::Span;
use fencepost_semantics::interpreter::{Event, Value};

#[derive(Clone, Copy, PartialEq)]
pub(crate) enum RuleKind {
    Rule,
    Action,
    Fault,
}

impl RuleKind {
    pub(crate) fn keyword(self) -> &'static str {
        match self {
            RuleKind::Rule => "rule",
            RuleKind::Action => "action",
            RuleKind::Fault => "fault",
        }
    }
}

pub(crate) struct Rule<'a> {
    pub kind: RuleKind,
    pub service: ServiceId,
    /// `None` if it runs once for the whole service.
    pub server: Option<ServerId>,
    pub name: Option<&'a str>,
    /// The header of a `when` rule.
    pub trigger: Option<&'a str>,
    /// The values of its `for any` variables.
    pub bindings: Vec<(&'a Variable, Value)>,
    pub code: CodeId,
    pub condition: Option<&'a Expr>,
    /// The place of its header.
    pub span: &'a Span,
}

impl<'a> Rule<'a> {
    /// Whether an event is a rule or action that waits for a timer.
    pub(crate) fn is_timeout(program: &Program, event: &Event) -> bool {
        let rule = Rule::of(program, event).filter(|rule| rule.kind != RuleKind::Fault);
        let condition = rule.and_then(|rule| rule.condition);
        condition.is_some_and(|condition| timers(condition).next().is_some())
    }

    pub(crate) fn of(program: &'a Program, event: &Event) -> Option<Rule<'a>> {
        let (Event::Serve { instance, .. } | Event::Fault { instance, .. }) = event else {
            return None;
        };
        let declared = &program.services[instance.service];
        let number = usize::from(instance.number);
        let bindings = |code: CodeId, binders: &[Domain]| {
            let values = binders
                .iter()
                .zip(&instance.bound)
                .map(|(domain, &index)| match domain {
                    Domain::Client => Value::Client(ClientId(index)),
                    Domain::Server(_) => Value::Server(index),
                    Domain::Number(low, _) => Value::Number(low + i32::from(index)),
                    Domain::Choice(_) => Value::Choice(index),
                    Domain::YesNo => Value::YesNo(index == 1),
                });
            let locals = &program.codes[code].locals;
            locals.iter().zip(values).collect()
        };
        Some(if let Event::Serve { .. } = event {
            let it = &declared.acts[number];
            let is_rule = !it.is_optional;
            Rule {
                kind: if is_rule {
                    RuleKind::Rule
                } else {
                    RuleKind::Action
                },
                service: instance.service,
                server: it.of_each_server.then_some(instance.server),
                name: it.given_name(),
                trigger: is_rule.then(|| it.trigger()),
                bindings: bindings(it.code, &it.binders),
                code: it.code,
                condition: Some(&it.condition),
                span: &it.span,
            }
        } else {
            let it = &declared.faults[number];
            Rule {
                kind: RuleKind::Fault,
                service: instance.service,
                server: it.of_each_server.then_some(instance.server),
                name: Some(&it.name),
                trigger: None,
                bindings: bindings(it.code, &it.binders),
                code: it.code,
                condition: it.condition.as_ref(),
                span: &it.span,
            }
        })
    }
}

/// The timers that a condition tests.
pub(crate) fn timers(condition: &Expr) -> impl Iterator<Item = Base> {
    condition.subexpressions().filter_map(|part| match part {
        Expr::IsRunning(place) => Some(place.base),
        _ => None,
    })
}
