//! Resolves `[property]` tables and `assert` statements, with which users state their own properties of a model.
//!
//! A property with `for-each` has one *instance* for each value of its variable. The *trigger* of a property is the condition under
//! which the property demands something: its `whenever`, or the premise of an invariant. A *probe* is a local of a condition that is
//! an alias for a part of the global state.
//!
//! Each condition of a `PropertyDecl` is a pair of the index of its source text (`.0`) and its syntax tree (`.1`).

mod formula;
mod global;

use std::collections::BTreeMap;

use self::formula::Range;
use super::diagnostics::Diagnostics;
use super::env::{Env, ThreadNames};
use super::lower::{Binding, Context, GlobalScope, Lower, Named};
use super::number::to_id;
use crate::program::properties::{Condition, Instance, NamedProperty, PropertyKind};
use crate::program::{Code, Instruction, Literal, Machine, Program, Type};
use crate::resolve::declaration::PropertyDecl;
use crate::syntax::ast::{self, Formula, Quantifier, Span, SpannedExpr, at};
use crate::syntax::limits;

/// Adds the properties to a program whose code has been lowered.
pub(super) fn add_all(env: &mut Env<'_>, report: &mut Diagnostics, program: &mut Program) {
    program.properties.assertions = std::mem::take(&mut env.assertions);
    for (count, decl) in (1..).zip(env.properties) {
        report.source = Some(decl.condition.0);
        report.within(limits::PROPERTIES, count, &decl.condition.1.span);
        if report.has_exceeded_limit() {
            return;
        }
        let resolver = Resolver {
            env,
            report,
            program,
            decl,
            named: Named::default(),
        };
        let property = resolver.property();
        program.properties.named.extend(property);
    }
}

/// The names that one instance of a property binds.
type Scope = Vec<(String, Binding)>;

struct Resolver<'a, 'p> {
    env: &'a mut Env<'p>,
    report: &'a mut Diagnostics,
    program: &'a mut Program,
    decl: &'p PropertyDecl,
    named: Named,
}

impl<'p> Resolver<'_, 'p> {
    fn property(mut self) -> Option<NamedProperty> {
        let decl = self.decl;
        let (instances, scopes): (Vec<_>, Vec<_>) = self.instances()?.into_iter().unzip();
        let trigger = match decl.kind {
            PropertyKind::Always => premise(&decl.condition.1).map(|it| (decl.condition.0, it)),
            _ => decl.whenever.clone(),
        };
        Some(NamedProperty {
            name: decl.name.clone(),
            summary: decl.summary.clone(),
            kind: decl.kind,
            formula: self.formula(),
            condition: self.condition(&decl.condition, &scopes),
            trigger: trigger.map(|it| self.condition(&it, &scopes)),
            instances,
            named_clients: self.named.clients,
            named_servers: self.named.servers,
        })
    }

    /// A context for lowering a condition that is written in this source text.
    fn lower(&mut self, source: u16) -> Lower<'_, 'p> {
        self.env.property_scope.source = source;
        let mut lower = Lower::new(
            self.env,
            self.report,
            Context::Property,
            self.program.codes.len(),
        );
        lower.no_calls =
            Some("a property cannot call an operation; read the service's variables instead");
        lower.global = Some(GlobalScope {
            program: self.program,
            probes: BTreeMap::new(),
            named: &mut self.named,
        });
        lower
    }

    /// The instances of the property. A property without `for-each` has one instance, which binds no names.
    fn instances(&mut self) -> Option<Vec<(Instance, Scope)>> {
        let Some((source, binder)) = &self.decl.for_each else {
            return Some(vec![Default::default()]);
        };
        let (values, ty) = match self.lower(*source).range(binder)? {
            Range::Values(values, ty) => (values, ty),
            Range::Collection(collection) => {
                self.report
                    .error(
                        &collection.span,
                        "`for-each` needs a range that does not change",
                    )
                    .help(
                        "let `for-each` go over all possible values, and test in `whenever` \
                         whether the value is in the collection",
                    );
                return None;
            }
        };
        if !self
            .report
            .within(limits::INSTANCES, values.len(), &binder.name.span)
        {
            return None;
        }
        if let Type::Server(service) = ty {
            // The liveness search supports acceptance conditions per client, but not per server.
            self.named.servers.insert(service);
        }
        let name = &binder.name.node;
        let instance = |value: Literal| {
            let (text, client) = match (&value, &ty) {
                (Literal::Client(client), _) => {
                    (self.program.clients[*client].name.clone(), Some(*client))
                }
                (Literal::Server(server), Type::Server(service)) => (
                    self.program
                        .machine_name(Machine::Server(*service, *server)),
                    None,
                ),
                (Literal::Number(number), _) => (number.to_string(), None),
                (Literal::YesNo(true), _) => ("yes".to_owned(), None),
                (Literal::YesNo(false), _) => ("no".to_owned(), None),
                _ => unreachable!("only a collection has other members"),
            };
            (
                Instance {
                    binding: Some((name.clone(), text)),
                    client,
                },
                vec![(name.clone(), Binding::Constant(value, ty.clone()))],
            )
        };
        Some(values.into_iter().map(instance).collect())
    }

    /// Lowers a condition once for each instance. It stops after the first instance that has an error.
    fn condition(&mut self, (source, expr): &(u16, SpannedExpr), scopes: &[Scope]) -> Condition {
        let mut lower = self.lower(*source);
        let mut exprs = Vec::new();
        let errors = lower.report.count();
        for scope in scopes {
            if lower.report.count() > errors {
                break;
            }
            lower.scope.clone_from(scope);
            exprs.push(lower.yes_no(expr).expr);
        }
        let probes = std::mem::take(&mut lower.global().probes);
        let (finished, mut locals) = lower.finish(Instruction::End);
        for local in probes.keys() {
            // A probe is an alias and needs no space. Its places carry the real type.
            let local = &mut locals[usize::from(*local)];
            (local.ty, local.initial) = (Type::YesNo, Literal::YesNo(false));
        }
        let code = to_id(self.program.codes.len());
        self.program.codes.push(Code {
            name: format!("property.{}", self.decl.name),
            lines: finished.lines,
            spans: vec![expr.span.clone()],
            source: *source,
            locals,
            rests: Vec::new(),
        });
        Condition {
            text: self.text(*source),
            code,
            probes,
            exprs,
        }
    }

    /// A source text on one line, without comments.
    fn text(&self, source: u16) -> String {
        let lines = self.env.decl.sources[usize::from(source)].text.lines();
        let code = lines.filter_map(|line| line.split('#').next());
        code.flat_map(str::split_whitespace)
            .collect::<Vec<_>>()
            .join(" ")
    }

    /// The whole property in words, for reports.
    fn formula(&self) -> String {
        let decl = self.decl;
        let condition = self.text(decl.condition.0);
        let for_each = decl
            .for_each
            .iter()
            .map(|it| format!("for each `{}`, ", self.text(it.0)));
        let whenever = decl
            .whenever
            .iter()
            .map(|it| format!("whenever `{}`, ", self.text(it.0)));
        let claim = match decl.kind {
            PropertyKind::Always => format!("always `{condition}`"),
            PropertyKind::Reachable => format!("`{condition}` is reachable"),
            PropertyKind::Response(None) => format!("eventually `{condition}`"),
            PropertyKind::Response(Some(ticks)) => {
                format!("`{condition}` within {}", self.program.describe_time(ticks))
            }
        };
        for_each.chain(whenever).chain([claim]).collect()
    }
}

/// The condition under which an invariant of the form `all x in D: P implies Q` says anything.
fn premise(invariant: &SpannedExpr) -> Option<SpannedExpr> {
    let ast::Expr::Formula(formula) = &invariant.node else {
        return None;
    };
    match &**formula {
        Formula::Implies(premise, _) => Some(premise.clone()),
        Formula::Quantified(Quantifier::All, binder, body) => {
            let some = Formula::Quantified(Quantifier::Some, binder.clone(), premise(body)?);
            Some(at(
                ast::Expr::Formula(Box::new(some)),
                invariant.span.clone(),
            ))
        }
        _ => None,
    }
}

impl Lower<'_, '_> {
    /// Makes the locals and labels of the current thread visible to properties.
    pub(super) fn export_names(&mut self) {
        let names = ThreadNames {
            locals: self.named.clone(),
            labels: self
                .labels
                .iter()
                .flat_map(|it| it.known.keys().cloned())
                .collect(),
        };
        self.env.thread_names.insert(self.code, names);
    }

    pub(super) fn assertion(&mut self, args: &[SpannedExpr], span: &Span) {
        let [condition] = args else {
            self.report
                .error(span, "`assert` takes one condition")
                .help("write, for example, `assert owner is nobody`");
            return;
        };
        let saved = self.no_calls.replace(
            "an `assert` cannot call an operation; assign the result of the call to a \
                 variable first",
        );
        let expr = self.yes_no(condition).expr;
        self.no_calls = saved;
        if !expr.is_deterministic() {
            self.report
                .error(
                    &condition.span,
                    "an `assert` cannot use `any` or `fresh id`",
                )
                .help("to test several values, use `all` or `some`");
        }
        // An assertion is a branch whose two outcomes continue at the same instruction. Its source and span identify it.
        let next = self.emit.mark();
        self.emit.line(Instruction::Branch(expr, next), span);
        self.emit.place(next);
        let site = (self.text().source, span.clone());
        if !self.env.assertions.contains(&site) {
            self.env.assertions.push(site);
        }
    }
}
