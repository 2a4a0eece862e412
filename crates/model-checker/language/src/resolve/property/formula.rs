//! Lowers quantifiers (`all`, `some`, `count`) and implications to ordinary expressions.
//!
//! A quantifier becomes a sum over all values. Unlike a chain of `and` or `or`, a sum evaluates
//! every operand, so even its run-time errors do not depend on the order of clients or servers.
//! Ids, counters and records have too many values, so their sum is over the positions of the collection.

use fencepost_document::wording::{listed, quoted};

use crate::program::call_failure::Failure;
use crate::program::{ClientId, Domain, Expr, Literal, PathStep, Type};
use crate::resolve::env::{Part, member_at};
use crate::resolve::expr::negated;
use crate::resolve::lower::{Binding, Context, Lower, Symbol, Typed};
use crate::resolve::number::to_id;
use crate::resolve::type_exprs;
use crate::resolve::types::{as_domain, can_be_none, number};
use crate::syntax::ast::{self, Binder, Formula, Quantifier, Span, SpannedExpr};
use crate::syntax::limits;

/// What a bound variable ranges over.
pub(super) enum Range<'e> {
    Values(Vec<Literal>, Type),
    /// The distinct members of a queue or set, other than `none`.
    Collection(&'e SpannedExpr),
}

/// A meaning of the bound variable, and the condition under which it is in the range.
type Case = (Binding, Option<Expr>);

impl Lower<'_, '_> {
    pub(in crate::resolve) fn formula(&mut self, formula: &Formula, span: &Span) -> Typed {
        let typed = match formula {
            Formula::Quantified(quantifier, binder, body) => {
                let outer = self.no_calls;
                self.no_calls = outer.or(Some(
                    "a quantifier (`all`, `some` or `count`) cannot call an operation; assign \
                     the result of the call to a variable first",
                ));
                let typed = self.quantified(*quantifier, binder, body);
                self.no_calls = outer;
                if typed.as_ref().is_some_and(|it| !it.expr.is_deterministic()) {
                    self.report
                        .error(
                            span,
                            "a quantifier (`all`, `some` or `count`) cannot use `any` or \
                             `fresh id`",
                        )
                        .help("assign that value to a variable first");
                    return Typed::unknown();
                }
                typed
            }
            Formula::Implies(premise, conclusion) => {
                let unless = negated(self.yes_no(premise)).expr;
                Some(Typed::yes_no(Expr::Or(
                    Box::new(unless),
                    Box::new(self.yes_no(conclusion).expr),
                )))
            }
            Formula::CallWasRefused => Some(self.has_call_failed(Failure::Refused, span)),
            Formula::CallTimedOut => Some(self.has_call_failed(Failure::TimedOut, span)),
            _ if self.context != Context::Property => {
                self.report
                    .error(
                        span,
                        "the conditions `holds` and `at` can only be used in a property",
                    )
                    .note("the code of a client or service can only see its own variables")
                    .help("write the condition as `always` in a `[property.NAME]` table");
                None
            }
            Formula::Holds(client, lock) => self.holds(client, lock.as_ref(), span),
            Formula::At(client, label) => self.is_at(client, label),
            Formula::Doubling(..) => unreachable!("`Lower::begin_backoff` takes the interval"),
        };
        typed.unwrap_or_else(Typed::unknown)
    }

    fn quantified(
        &mut self,
        quantifier: Quantifier,
        binder: &Binder,
        body: &SpannedExpr,
    ) -> Option<Typed> {
        let cases = match self.range(binder)? {
            Range::Values(values, ty) => Vec::from_iter(
                values
                    .into_iter()
                    .map(|it| (Binding::Constant(it, ty.clone()), None)),
            ),
            Range::Collection(of) => self.member_cases(quantifier, of)?,
        };
        let (name, span) = (&binder.name.node, &binder.name.span);
        let mut terms = Vec::new();
        for (binding, is_member) in cases {
            self.quantified += 1;
            self.report
                .within(limits::QUANTIFIED, self.quantified, span);
            self.report
                .within(limits::CODE_SIZE, self.env.code_size, span);
            if self.report.has_exceeded_limit() {
                return None;
            }
            self.scope.push((name.clone(), binding));
            let errors = self.report.count();
            let body = self.yes_no(body);
            self.scope.pop();
            if self.report.count() > errors {
                return None;
            }
            // `all` counts the exceptions.
            let term = if quantifier == Quantifier::All {
                negated(body)
            } else {
                body
            }
            .expr;
            terms.push(match is_member {
                Some(is_member) => Expr::And(Box::new(is_member), Box::new(term)),
                None => term,
            });
        }
        Some(match quantifier {
            Quantifier::All => negated(any(terms)),
            Quantifier::Some => any(terms),
            Quantifier::Count => {
                let ty = number(0, to_id(terms.len()));
                Typed::new(count(terms), ty)
            }
        })
    }

    /// Resolves what a bound variable, such as `c` in `all c in client`, ranges over.
    pub(super) fn range<'e>(&mut self, binder: &'e Binder) -> Option<Range<'e>> {
        if !self.may_declare(&binder.name) {
            return None;
        }
        match &binder.over {
            ast::Domain::Type(ty) => {
                let owner = self.context.owner();
                let (domain, member) = type_exprs::domain(self.env, &owner, ty, self.report)?;
                Some(Range::Values(self.values(&domain), member))
            }
            ast::Domain::Members(of) => {
                if let ast::Expr::Name(name) = &of.node
                    && !matches!(
                        self.lookup(name),
                        Some(Symbol::Variable(_) | Symbol::Member(_))
                    )
                {
                    return self.named_range(name, &of.span);
                }
                Some(Range::Collection(of))
            }
        }
    }

    /// The cases of a quantifier over a collection. There is one case for each value that a member can have, if these values can be
    /// enumerated, and otherwise one case for each position.
    fn member_cases(&mut self, quantifier: Quantifier, of: &SpannedExpr) -> Option<Vec<Case>> {
        let (place, ty, capacity) = self.collection(of)?;
        let length = Expr::LengthOf(place.clone());
        let size = length.subexpressions().count();
        if let Some(domain) = as_domain(&ty) {
            self.charge(size * self.members(&domain), &of.span)?;
            let case = |value: Literal| {
                let is_member = Expr::In(Expr::Value(value.clone()).into(), place.clone());
                (Binding::Constant(value, ty.clone()), Some(is_member))
            };
            return Some(self.values(&domain).into_iter().map(case).collect());
        }
        self.check_comparable(&ty, &of.span);
        // `count` counts distinct members, but a queue can contain a value several times.
        let skips_repeats = quantifier == Quantifier::Count && matches!(place.ty, Type::Queue(..));
        if skips_repeats && self.context == Context::Property {
            self.require_exact(&ty, &of.span)?;
        }
        let whole = self.place_to_read(of)?;
        let member = |at| {
            whole
                .clone()
                .narrowed(PathStep::Field(at), Part::Member, ty.clone())
        };
        let load = |at| Expr::Load(member(at).place);
        let mut cases = Vec::new();
        for at in 0..capacity {
            // A position counts if it is filled, and its member is neither `none` nor a repeat that must be skipped.
            let earlier = (0..at).filter(|_| skips_repeats).map(load);
            let excluded = earlier.chain(can_be_none(&ty).then_some(Expr::Value(Literal::None)));
            let excluded = Vec::from_iter(excluded.map(|it| Expr::Is(load(at).into(), it.into())));
            self.charge(size * (1 + excluded.len()), &of.span)?;
            let exists = Expr::Less(constant(at.into()), length.clone().into());
            let is_member = Expr::And(exists.into(), negated(any(excluded)).expr.into());
            cases.push((Binding::Member(member(at)), Some(is_member)));
        }
        Some(cases)
    }

    /// Counts generated expressions against the size limit.
    fn charge(&mut self, size: usize, span: &Span) -> Option<()> {
        self.env.code_size += size;
        self.report
            .within(limits::CODE_SIZE, self.env.code_size, span)
            .then_some(())
    }

    /// The copies of a client kind, or the servers of a service.
    fn named_range(&mut self, name: &str, span: &Span) -> Option<Range<'static>> {
        let env = &*self.env;
        let copies = (0..)
            .zip(&env.clients)
            .filter(|(_, it)| env.kinds[it.kind].name == name);
        let copies: Vec<_> = copies
            .map(|(client, _)| Literal::Client(ClientId(client)))
            .collect();
        let own = self.context.service().filter(|_| name == "server");
        let (values, ty) = if !copies.is_empty() {
            (copies, Type::Client)
        } else if let Some(service) = env.service(name).or(own.map(to_id)) {
            (self.values(&Domain::Server(service)), Type::Server(service))
        } else {
            let kinds = env.decl.clients.iter().map(|it| it.name.as_str());
            let names: Vec<_> = ["client"]
                .into_iter()
                .chain(kinds)
                .chain(env.services.iter().map(|it| it.name))
                .collect();
            let mut known = self.visible();
            known.extend(names.iter().map(ToString::to_string));
            self.report
                .error(
                    span,
                    format!(
                        "there is no collection, client table or service named {}",
                        quoted(name)
                    ),
                )
                .nearest(name, &known)
                .note(format!(
                    "after `in`, write a range of numbers, a collection, {}",
                    listed(&names, "or")
                ));
            return None;
        };
        Some(Range::Values(values, ty))
    }

    pub(super) fn values(&self, domain: &Domain) -> Vec<Literal> {
        (0..self.members(domain))
            .map(|it| member_at(domain, it))
            .collect()
    }
}

fn constant(value: i32) -> Box<Expr> {
    Box::new(Expr::Value(Literal::Number(value)))
}

/// Whether at least one of the conditions is true.
pub(super) fn any(mut conditions: Vec<Expr>) -> Typed {
    Typed::yes_no(match conditions.len() {
        1 => conditions.remove(0),
        _ => Expr::Less(constant(0), Box::new(count(conditions))),
    })
}

/// The number of true conditions, as a balanced sum.
fn count(mut conditions: Vec<Expr>) -> Expr {
    match conditions.len() {
        0 => *constant(0),
        1 => Expr::Choose(Box::new(conditions.remove(0)), constant(1), constant(0)),
        length => {
            let right = conditions.split_off(length / 2);
            Expr::Plus(Box::new(count(conditions)), Box::new(count(right)))
        }
    }
}
