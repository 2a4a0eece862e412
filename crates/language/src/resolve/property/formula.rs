//! Lowers quantifiers and implications to ordinary expressions.
//!
//! A quantifier becomes a sum over all values. Unlike a chain of `and` or `or`, a sum evaluates
//! every operand, so even its run-time errors do not depend on the order of clients or servers.

use crate::document::wording::{listed, quoted};
use crate::program::call_failure::Failure;
use crate::program::{Domain, Expr, Literal, Type};
use crate::resolve::env::member_at;
use crate::resolve::expr::negated;
use crate::resolve::lower::{Binding, Context, Lower, Symbol, Typed};
use crate::resolve::number::to_id;
use crate::resolve::type_exprs;
use crate::resolve::types::number;
use crate::syntax::ast::{self, Binder, Formula, Quantifier, Span, SpannedExpr, at};
use crate::syntax::limits;

/// The values of a bound variable.
pub(super) struct Range<'e> {
    pub values: Vec<Literal>,
    pub ty: Type,
    /// If present, only the values in this queue or set count.
    pub collection: Option<&'e SpannedExpr>,
}

impl Lower<'_, '_> {
    pub(in crate::resolve) fn formula(&mut self, formula: &Formula, span: &Span) -> Typed {
        let typed = match formula {
            Formula::Quantified(quantifier, binder, body) => {
                self.quantified(*quantifier, binder, body)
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
                    .error(span, "an `assert` cannot use `holds` or `at`")
                    .note("it sees only the variables of its own code")
                    .help("state the condition as `always` in a `[property.NAME]` table");
                None
            }
            Formula::Holds(client, lock) => self.holds(client, lock.as_ref(), span),
            Formula::At(client, label) => self.is_at(client, label),
            Formula::Doubling(..) => unreachable!("`Lower::begin_backoff` takes the interval"),
            Formula::Indefinitely(_) | Formula::Background => {
                unreachable!("`Lower::block` takes the marks")
            }
        };
        typed.unwrap_or_else(Typed::unknown)
    }

    fn quantified(
        &mut self,
        quantifier: Quantifier,
        binder: &Binder,
        body: &SpannedExpr,
    ) -> Option<Typed> {
        let range = self.range(binder)?;
        let (name, span) = (&binder.name.node, &binder.name.span);
        let spanned = |node| Box::new(at(node, span.clone()));
        let is_member = range.collection.map(|it| {
            spanned(ast::Expr::In(
                spanned(ast::Expr::Name(name.clone())),
                Box::new(it.clone()),
                false,
            ))
        });
        let mut terms = Vec::new();
        for value in range.values {
            self.quantified += 1;
            self.report
                .within(limits::QUANTIFIED, self.quantified, span);
            self.report
                .within(limits::CODE_SIZE, self.env.code_size, span);
            if self.report.has_exceeded_limit() {
                return None;
            }
            self.scope
                .push((name.clone(), Binding::Constant(value, range.ty.clone())));
            let errors = self.report.count();
            let is_member = is_member.as_ref().map(|it| self.yes_no(it).expr);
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

    pub(super) fn range<'e>(&mut self, binder: &'e Binder) -> Option<Range<'e>> {
        if !self.may_declare(&binder.name) {
            return None;
        }
        let (domain, ty, collection) = match &binder.over {
            ast::Domain::Type(ty) => {
                let owner = self.context.owner();
                let (domain, member) = type_exprs::domain(self.env, &owner, ty, self.report)?;
                (domain, member, None)
            }
            ast::Domain::Members(of) => {
                if let ast::Expr::Name(name) = &of.node
                    && !matches!(self.lookup(name), Some(Symbol::Variable(_)))
                {
                    return self.named_range(name, &of.span);
                }
                let (_, member, _) = self.collection(of)?;
                let wording = (
                    "a quantifier",
                    "use `in`, `length of` or `first p in … where …`",
                );
                (self.domain_of(wording, &member, of)?, member, Some(of))
            }
        };
        Some(Range {
            values: self.values(&domain),
            ty,
            collection,
        })
    }

    /// The copies of a client kind, or the servers of a service.
    fn named_range(&mut self, name: &str, span: &Span) -> Option<Range<'static>> {
        let env = &*self.env;
        let copies = (0..)
            .zip(&env.clients)
            .filter(|(_, it)| env.kinds[it.kind].name == name);
        let copies: Vec<_> = copies.map(|(client, _)| Literal::Client(client)).collect();
        let (values, ty) = if !copies.is_empty() {
            (copies, Type::Client)
        } else if let Some(service) = env.service(name) {
            (self.values(&Domain::Server(service)), Type::Server(service))
        } else {
            let kinds = env.decl.clients.iter().map(|it| it.name.as_str());
            let names: Vec<_> = ["client"]
                .into_iter()
                .chain(kinds)
                .chain(env.services.iter().map(|it| it.name))
                .collect();
            self.report
                .error(
                    span,
                    format!("there is no client kind or service {}", quoted(name)),
                )
                .nearest(name, &names)
                .note(format!(
                    "a variable ranges over numbers, a collection, {}",
                    listed(&names, "or")
                ));
            return None;
        };
        Some(Range {
            values,
            ty,
            collection: None,
        })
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
