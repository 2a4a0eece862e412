//! Resolves places (lvalues): variables, table entries and record fields.
//!
//! A *table* is a variable that is declared with `per`, such as `timer per client`. A *grant* is a variable that stores the holder
//! of a lock. A *shared grant* can have several holders, and is stored as a table with one entry per client. A `data` variable is a
//! value that the lock protects, and reading it gives a *snapshot*. A *choice* is an enumeration of words.

use fencepost_document::wording::{listed, quoted};

use super::counters::COUNTER_IS_A_TYPE;
use super::diagnostics::DiagnosticBuilder;
use super::env::{Part, Variable, innermost, member_at};
use super::lower::{Lower, ResolvedPlace, Symbol, Typed};
use super::number::to_id;
use super::returned_words::choice_with;
use super::types::{Ty, number, type_name};
use crate::program::{self, Base, DataPlace, Domain, Literal, PathStep, Place, Type};
use crate::syntax::ast::{self, Expr, SpannedExpr, at};
use crate::syntax::hints;

impl Lower<'_, '_> {
    /// Resolves a variable, or a part of a variable, that may be changed. Returns `None` after a reported error.
    pub(super) fn place(&mut self, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        let found = self.place_to_read(expr)?;
        if found.is_copy {
            self.report
                .error(
                    &expr.span,
                    "this is part of a copy of a member, so it can only be read",
                )
                .help(
                    "assign the member to a variable first; to change the member, `remove` it \
                     and `push` the changed copy",
                );
            return None;
        }
        Some(found)
    }

    /// Resolves a place that is only read. Unlike [`Lower::place`], it also accepts a field of a member of a collection.
    pub(super) fn place_to_read(&mut self, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        if let Some(field) = self.as_field_of_first(expr) {
            return self.place_to_read(&field);
        }
        match &expr.node {
            Expr::Name(name) => self.named_place(name, expr),
            Expr::Index(base, index) => self.indexed(base, index),
            Expr::Field(base, field) if self.is_owner(base) => self.global_variable(base, field),
            Expr::Field(base, field) => self.field(base, field),
            Expr::Error => {
                self.report.has_failed = true;
                None
            }
            _ => {
                self.report.error(&expr.span, "a variable is expected here");
                None
            }
        }
    }

    /// Resolves an assignment target. An undeclared name becomes a local.
    pub(super) fn target(&mut self, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        let found = self.variable_to_assign(expr)?;
        if self.is_in_shared_grant(&found) {
            self.report
                .error(&expr.span, "a shared grant cannot be assigned")
                .help(
                    "to add or remove a holder, write for example `push caller to readers` or \
                     `remove caller from readers`",
                );
            return None;
        }
        Some(found)
    }

    /// Whether a place is a shared grant, a table of shared grants, or one client's entry in a shared grant.
    fn is_in_shared_grant(&self, found: &ResolvedPlace) -> bool {
        matches!(innermost(&found.place.ty), Type::Grant(lock) if self.env.sharing.is_shared(*lock))
    }

    pub(super) fn variable_to_assign(&mut self, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        let Expr::Name(name) = &expr.node else {
            return self.place(expr);
        };
        match self.lookup(name) {
            Some(Symbol::Variable(base)) => {
                let found = self.found(base);
                self.assigns(name, &found, &expr.span);
                Some(found)
            }
            Some(Symbol::Parameter(_) | Symbol::Constant(..) | Symbol::Member(_)) => {
                self.report
                    .error(&expr.span, format!("{} is a constant", quoted(name)))
                    .note("parameters cannot be assigned");
                None
            }
            None => {
                let name = at(name.clone(), expr.span.clone());
                if !self.may_be_local(&name) {
                    return None;
                }
                let local = self.assigned(&name.node);
                let found = self.found(Base::Local(local));
                self.assigns(&name.node, &found, &name.span);
                Some(found)
            }
        }
    }

    /// Marks a variable as read.
    pub(super) fn reads(&mut self, found: &ResolvedPlace) {
        if let Some(variable) = &found.variable {
            self.env.read.insert(variable.clone());
        }
    }

    fn may_be_local(&mut self, name: &ast::Name) -> bool {
        let what = if self.env.service(&name.node).is_some() {
            "a service"
        } else if self.text().procedures.contains_key(name.node.as_str()) {
            "a procedure"
        } else if self.thread(&name.node).is_some() {
            "a thread"
        } else {
            return self.may_declare(name);
        };
        let title = format!("{} is the name of {what}", quoted(&name.node));
        self.report
            .error(&name.span, title)
            .help("choose a different name");
        false
    }

    pub(super) fn thread(&self, name: &str) -> Option<usize> {
        let kind = self.context.kind()?;
        let threads = &self.env.kinds[kind].threads;
        threads.iter().position(|thread| thread.name == name)
    }

    /// The names of this client's threads.
    pub(super) fn own_threads(&self) -> Vec<String> {
        let kinds = self.context.kind().into_iter();
        let threads = kinds.flat_map(|kind| &self.env.kinds[kind].threads);
        threads.map(|thread| thread.name.clone()).collect()
    }

    /// The place of a whole variable.
    pub(super) fn found(&self, base: Base) -> ResolvedPlace {
        let ty = self.type_of(base);
        ResolvedPlace {
            place: Place {
                base,
                path: Vec::new(),
                ty: ty.clone().unwrap_or(Type::Client),
            },
            ty: ty.map_or(Ty::Unknown, Ty::Is),
            variable: self.variable(base),
            parts: Vec::new(),
            is_copy: false,
        }
    }

    fn named_place(&mut self, name: &str, expr: &SpannedExpr) -> Option<ResolvedPlace> {
        match self.lookup(name) {
            Some(Symbol::Variable(base)) if self.is_always_none(base) => {
                self.report
                    .error(&expr.span, format!("{} is always `none`", quoted(name)))
                    .help("assign another value to the variable, or declare it under `state`");
                None
            }
            Some(Symbol::Variable(base)) => {
                let found = self.found(base);
                if found.ty == Ty::Unknown {
                    self.omit(&expr.span);
                }
                Some(self.of_each(found))
            }
            Some(Symbol::Member(member)) => Some(member),
            Some(Symbol::Parameter(_) | Symbol::Constant(..)) => {
                self.report
                    .error(&expr.span, format!("{} is a constant", quoted(name)))
                    .label("a variable is expected here");
                None
            }
            None => {
                self.unknown_name(name, expr, None);
                None
            }
        }
    }

    /// In `to those where …`, per-server tables are implicitly indexed by the candidate server.
    fn of_each(&self, found: ResolvedPlace) -> ResolvedPlace {
        if let Some((service, local)) = self.those
            && let Type::Table(Domain::Server(of), member) = found.place.ty.clone()
            && usize::from(of) == service
        {
            let server = self.local_place(local, Type::Server(of));
            let step = PathStep::Index(program::Expr::Load(server), Domain::Server(of));
            return found.narrowed(step, Part::Member, *member);
        }
        found
    }

    pub(super) fn unknown_name(
        &mut self,
        name: &str,
        expr: &SpannedExpr,
        expected: Option<&Type>,
    ) -> DiagnosticBuilder<'_> {
        let mut names = self.visible();
        let words = match expected {
            Some(Type::Choice { words, .. }) => words.clone(),
            _ => Vec::new(),
        };
        let title = if self.env.service(name).is_some() {
            format!("{} is a service, not a value", quoted(name))
        } else if self.thread(name).is_some() {
            format!("{} is a thread, not a value", quoted(name))
        } else {
            format!("{} is not known here", quoted(name))
        };
        names.extend(words.iter().cloned());
        let suggestion = hints::minus(name, |part| names.iter().any(|known| known == part))
            .or_else(|| hints::instead_of(name))
            .or_else(|| (name == "counter").then(|| COUNTER_IS_A_TYPE.into()));
        let is_word = expected.is_none() && choice_with(self.env, &[name]).is_some();
        let error = self.report.error(&expr.span, title);
        let error = match suggestion {
            Some(suggestion) => error.help(suggestion),
            None => error.nearest(name, &names),
        };
        if !words.is_empty() {
            error.note(format!("the possible values are {}", listed(&words, "or")))
        } else if is_word {
            error.note(
                "this word is a value of a choice type, so it can only be used with a variable \
                 that is declared with that type",
            )
        } else {
            error
        }
    }

    fn indexed(&mut self, base: &SpannedExpr, index: &SpannedExpr) -> Option<ResolvedPlace> {
        if self.as_service(base).is_some() {
            let server = base.span.start..index.span.end + 1;
            let name = self.written(&server);
            self.report
                .error(&server, "this is a server, not a variable")
                .help(format!(
                    "to call this server, write `at {name}` after the call"
                ));
            return None;
        }
        // The table is indexed explicitly here, so the implicit index of `to those where …` must not apply to it.
        let saved = self.those.take();
        let found = self.place_to_read(base);
        self.those = saved;
        let found = found?;
        if found.ty == Ty::Unknown {
            self.expr(index, None);
            return None;
        }
        let Type::Table(domain, member) = found.place.ty.clone() else {
            let title = format!(
                "this is {}, which cannot be indexed",
                type_name(&found.place.ty)
            );
            self.report
                .error(&base.span, title)
                .note("only variables declared with `per` can be indexed");
            return None;
        };
        let expected = self.member_type(&domain, found.variable.as_ref());
        let typed = self.expected(index, &expected)?;
        let index = match innermost(&member) {
            Type::Grant(_) | Type::Data(_) => self.chosen_once(typed, &index.span),
            _ => typed.expr,
        };
        Some(found.narrowed(PathStep::Index(index, domain), Part::Member, *member))
    }

    /// Stores a nondeterministic index in a temporary, because locks and `data` evaluate their indexes several times.
    fn chosen_once(&mut self, index: Typed, span: &ast::Span) -> program::Expr {
        let chooses = index.expr.chooses();
        // Where calls cannot be hoisted, the expression is evaluated conditionally or repeatedly.
        let (Ty::Is(ty), true, None) = (index.ty, chooses, self.no_calls) else {
            return index.expr;
        };
        let local = self.temporary("index", Some(ty.clone()));
        let place = self.local_place(local, ty);
        self.emit
            .line(program::Instruction::Set(place.clone(), index.expr), span);
        program::Expr::Load(place)
    }

    /// The type that an index into a table over `domain` must have. `variable` is the variable that contains the table.
    pub(super) fn member_type(&self, domain: &Domain, variable: Option<&Variable>) -> Type {
        match domain {
            Domain::Client => Type::Client,
            Domain::Server(service) => Type::Server(*service),
            Domain::Number(low, high) => number(*low, *high),
            Domain::YesNo => Type::YesNo,
            Domain::Choice(all) => {
                // Only the words of the declaration can be written as an index.
                let words = variable
                    .map(|variable| self.env.index_words(variable).to_vec())
                    .filter(|words| words.len() == all.len());
                Type::Choice {
                    words: words.unwrap_or_else(|| vec![String::new(); all.len()]),
                    optional: false,
                }
            }
        }
    }

    fn field(&mut self, base: &SpannedExpr, field: &ast::Name) -> Option<ResolvedPlace> {
        if let Some(service) = self.as_service(base) {
            self.remote(base, field, usize::from(service));
            return None;
        }
        let found = match &base.node {
            Expr::Pick(pick) => self.member(pick, base)?,
            _ => self.place_to_read(base)?,
        };
        if found.ty == Ty::Unknown {
            return None;
        }
        let Type::Record(fields) = &found.place.ty else {
            let title = format!(
                "this is {}, which does not have fields",
                type_name(&found.place.ty)
            );
            self.report.error(&base.span, title);
            return None;
        };
        let Some(index) = fields.iter().position(|(name, _)| *name == field.node) else {
            let names: Vec<&str> = fields.iter().map(|(name, _)| name.as_str()).collect();
            self.report
                .error(
                    &field.span,
                    format!("the record does not have a field {}", quoted(&field.node)),
                )
                .nearest(&field.node, &names)
                .note(format!("available fields: {}", listed(&names, "and")));
            return None;
        };
        let ty = fields[index].1.clone();
        let step = PathStep::Field(u8::try_from(index).unwrap_or(u8::MAX));
        Some(found.narrowed(step, Part::Field(index), ty))
    }

    /// Reports direct access to a service's variable.
    fn remote(&mut self, base: &SpannedExpr, field: &ast::Name, service: usize) {
        let operations: Vec<&str> = self.env.services[service]
            .operations
            .iter()
            .map(|one| one.name.node.as_str())
            .collect();
        if self.env.fields(service).any(|one| one.name == field.node) {
            self.report
                .error(
                    &(base.span.start..field.span.end),
                    "a service's variables cannot be accessed from outside the service",
                )
                .note("other code can only call the service's operations")
                .help("add an operation to the service that returns the value");
        } else if operations.contains(&field.node.as_str()) {
            let span = base.span.start..field.span.end;
            self.report
                .error(&span, "this is an operation, not a variable");
        } else {
            self.report
                .error(
                    &field.span,
                    format!(
                        "the service {} does not have an operation {}",
                        quoted(self.env.services[service].name),
                        quoted(&field.node)
                    ),
                )
                .nearest(&field.node, &operations)
                .note(format!(
                    "available operations: {}",
                    listed(&operations, "and")
                ));
        }
    }

    /// Resolves an access to a `data` variable. Its indexes are combined into one index that counts from 0.
    pub(super) fn data_place(&mut self, expr: &SpannedExpr) -> Option<DataPlace> {
        let found = self.place(expr)?;
        let Type::Data(first) = found.place.ty else {
            let title = match found.ty {
                Ty::Is(ty) => format!("this is {}, not `data`", type_name(&ty)),
                Ty::Unknown | Ty::None => return None,
            };
            self.report.error(&expr.span, title);
            return None;
        };
        let shape = self.env.shapes.get(&first).copied()?;
        let path = found.place.path;
        let index = match path.first().cloned() {
            _ if path.len() > 1 => self.row_major(&path, shape.count).map(Box::new),
            Some(PathStep::Index(index, Domain::Number(low, _))) if low != 0 => {
                let low = program::Expr::Value(Literal::Number(low));
                Some(Box::new(program::Expr::Minus(
                    Box::new(index),
                    Box::new(low),
                )))
            }
            Some(PathStep::Index(index, _)) => Some(Box::new(index)),
            _ => None,
        };
        Some(DataPlace {
            first,
            count: shape.count,
            index,
            of_each_server: shape.of_each_server,
        })
    }

    /// The position in a table with several indices and `count` entries. It is out of range if any index is.
    fn row_major(&self, path: &[PathStep], count: u8) -> Option<program::Expr> {
        use program::Expr::{Choose, Is, Plus, Value};
        let constant = |it: usize| Value(Literal::Number(to_id(it)));
        let mut stride = usize::from(count);
        let offsets = path.iter().filter_map(|step| {
            let PathStep::Index(index, domain) = step else {
                return None;
            };
            let members = self.members(domain);
            stride /= members.max(1);
            // Compare the index with each member of its domain in turn. If no member matches, the offset is `count`, which is out of
            // range.
            Some(
                (0..members.min(count.into())).fold(constant(count.into()), |otherwise, at| {
                    let member = member_at(domain, at);
                    let is_member = Is(Box::new(index.clone()), Box::new(Value(member)));
                    Choose(
                        Box::new(is_member),
                        Box::new(constant(at * stride)),
                        Box::new(otherwise),
                    )
                }),
            )
        });
        offsets.reduce(|a, b| Plus(Box::new(a), Box::new(b)))
    }

    /// The expression that reads a resolved place.
    pub(super) fn load(&mut self, expr: &SpannedExpr, found: ResolvedPlace) -> Typed {
        if matches!(found.place.ty, Type::Table(..)) && self.is_in_shared_grant(&found) {
            self.report
                .error(
                    &expr.span,
                    "a shared grant can have several holders, so it cannot be used as one value",
                )
                .help(
                    "test it as you would test a set, as in `caller in readers`, \
                     `readers is empty` or `length of readers`",
                );
            return Typed::unknown();
        }
        self.reads(&found);
        if let Type::Data(first) = found.place.ty {
            return match self.data_place(expr) {
                Some(data) => Typed::new(program::Expr::SnapshotOf(data), Type::Copy(first)),
                None => Typed::unknown(),
            };
        }
        let ty = match &found.ty {
            Ty::Is(ty) => Ty::Is(super::env::value_of(ty)),
            other => other.clone(),
        };
        Typed {
            expr: program::Expr::Load(found.place),
            ty,
        }
    }
}
