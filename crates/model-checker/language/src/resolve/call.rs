//! Type-checks calls, `send` and `retry`, and translates (*lowers*) them into instructions.
//!
//! A call goes to one or more servers of a service. It succeeds if `enough` of them, its *quorum*, reply positively. An *aggregate*
//! (`gather` in the syntax tree), such as `highest of` or `count of`, combines the replies into one value. The *targets* of an
//! assignment are the variables that receive the result. A *snapshot* is a copy of data that the checker tracks.
//!
//! The types of replies are inferred, so the code is lowered repeatedly until nothing changes. In an early pass, an operation's reply
//! type may still be unknown. Code is *dead* if constants make it unreachable, and dead code does not take part in the inference.

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::{counted, listed, quoted};

use super::declaration::Dependency;
use super::emit::Mark;
use super::lower::{Binding, Context, Lower, ResolvedPlace, Typed};
use super::number::to_id;
use super::types::{Ty, can_be_none, is_assignable, number, only_none, optional, type_name};
use super::{constant, type_exprs};
use crate::program::{
    self, Base, CallTarget, DataId, Domain, Expr, Instruction, Place, ReplyMode, ServiceId, Type,
};
use crate::syntax::ast::{self, Aggregate, Quorum, Span, SpannedExpr, at};

/// A call whose service, arguments and servers are known.
pub(super) struct Prepared {
    service: ServiceId,
    operation: usize,
    args: Vec<Expr>,
    to: CallTarget,
    /// How many servers are asked, if that is known.
    asked: Option<u8>,
    enough: u8,
    within: Option<Expr>,
}

impl Prepared {
    fn one_server(&self) -> bool {
        matches!(self.to, CallTarget::One(_) | CallTarget::AnyOne)
    }

    fn line(self, answer: ReplyMode, results: Vec<Place>) -> program::Call {
        program::Call {
            service: self.service,
            operation: to_id(self.operation),
            args: self.args,
            to: self.to,
            enough: self.enough,
            answer,
            results,
            failure: None,
            within: self.within,
        }
    }
}

impl Lower<'_, '_> {
    /// Returns the expression as a call, if it is a call. A call without arguments, such as `store.read`, is parsed as a field access.
    pub(super) fn as_call(&mut self, expr: &SpannedExpr) -> Option<ast::Call> {
        match &expr.node {
            ast::Expr::Call(_) if constant::function_call(expr).is_some() => None,
            ast::Expr::Call(call) => Some((**call).clone()),
            ast::Expr::Field(base, operation) if self.context != Context::Property => {
                let ast::Expr::Name(service) = &base.node else {
                    return None;
                };
                if self.lookup(service).is_some() {
                    return None;
                }
                let known = self.env.service(service);
                if let Some(number) = known {
                    let service = &self.env.services[usize::from(number)];
                    let has =
                        |name: &str| service.operations.iter().any(|one| one.name.node == name);
                    let is_field = self
                        .env
                        .fields(number.into())
                        .any(|one| one.name == operation.node);
                    if is_field && !has(&operation.node) {
                        return None;
                    }
                } else if self.scope.iter().any(|(name, _)| name == service) {
                    return None;
                }
                let service = at(service.clone(), base.span.clone());
                Some(ast::Call::new(Some(service), operation.clone(), Vec::new()))
            }
            _ => None,
        }
    }

    pub(super) fn has_call(&mut self, expr: &SpannedExpr) -> bool {
        match &expr.node {
            ast::Expr::Call(_) => constant::function_call(expr).is_none(),
            ast::Expr::Field(..) => self.as_call(expr).is_some(),
            ast::Expr::Not(inner) | ast::Expr::Minus(inner) | ast::Expr::IsState(inner, ..) => {
                self.has_call(inner)
            }
            ast::Expr::Binary(one, _, other)
            | ast::Expr::Index(one, other)
            | ast::Expr::In(one, other, _) => self.has_call(one) || self.has_call(other),
            ast::Expr::Choose(one, two, three) => {
                self.has_call(one) || self.has_call(two) || self.has_call(three)
            }
            _ => false,
        }
    }

    /// Hoists a call out of an expression into a temporary.
    pub(super) fn call_in_expression(
        &mut self,
        call: &ast::Call,
        expr: &SpannedExpr,
        expected: Option<&Type>,
    ) -> Typed {
        if let Some(why) = self.no_calls {
            self.report.error(&expr.span, why);
            return Typed::unknown();
        }
        let Some(prepared) = self.prepared(call, &expr.span, true) else {
            return Typed::unknown();
        };
        let snapshot = match expected {
            Some(Type::Copy(data)) => Some(*data),
            _ => None,
        };
        let Some((answer, types)) = self.answer(&prepared, call, 1, snapshot, &expr.span) else {
            return Typed::unknown();
        };
        let ty = types.into_iter().next().flatten();
        let name = self.call_name(call);
        let local = self.temporary(&name, ty.clone());
        let place = self.found(Base::Local(local)).place;
        let typed = match ty {
            Some(ty) => Typed::new(Expr::Load(place.clone()), ty),
            None if answer == ReplyMode::Value => Typed::none(),
            None => Typed::unknown(),
        };
        let line = Instruction::Call(prepared.line(answer, vec![place]));
        self.emit.line(line, &expr.span);
        typed
    }

    fn call_name(&self, call: &ast::Call) -> String {
        let operation = &call.operation.node;
        match &call.service {
            Some(service) => format!("answer of {}.{operation}", service.node),
            None => format!("answer of {operation}"),
        }
    }

    /// Checks everything about a call except the use of its reply. `waiting` is true for a call, and false for a `send`.
    fn prepared(&mut self, call: &ast::Call, span: &Span, waiting: bool) -> Option<Prepared> {
        let service = self.called_service(call)?;
        let operation = self.called_operation(service, call)?;
        if waiting && !self.may_wait(span) {
            return None;
        }
        let args = self.call_arguments(service, operation, call, span);
        let servers = self.env.services[service].servers;
        let (to, asked) = self.call_target(service, call, span, waiting)?;
        let enough = match &call.enough {
            None => asked,
            Some(enough) => self.quorum(enough, servers, asked, span)?,
        };
        if waiting
            && enough.is_none()
            && call
                .gather
                .as_ref()
                .is_none_or(|one| !matches!(one.node, Aggregate::Count | Aggregate::Each))
        {
            self.report
                .error(
                    span,
                    "this call must say how many positive responses it needs",
                )
                .note("the number of servers that it calls is not a constant")
                .help(Help::new(
                    Change::Append,
                    "add one of `{}`, `{}`",
                    &["from any", "from 2"],
                ));
            return None;
        }
        let within = match &call.within {
            None => None,
            Some(within) => Some(self.length_or_remainder(within)?.0),
        };
        Some(Prepared {
            service: to_id(service),
            operation,
            args: args?,
            to,
            asked,
            enough: enough.unwrap_or(servers),
            within,
        })
    }

    fn may_wait(&mut self, span: &Span) -> bool {
        match self.context {
            Context::Thread(..) | Context::Handler(_) => true,
            Context::Operation(..) | Context::Action(_) | Context::Property => {
                self.report
                    .error(span, "a server cannot wait for the response to a call")
                    .help("write `send` before the call, so that the server does not wait");
                false
            }
        }
    }

    fn called_service(&mut self, call: &ast::Call) -> Option<usize> {
        match (&call.service, self.context.service()) {
            (Some(name), _) => {
                type_exprs::known_service(self.env, name, self.report).map(usize::from)
            }
            (None, Some(service)) => Some(service),
            (None, None) => {
                let procedures: Vec<&str> = self.text().procedures.keys().copied().collect();
                let name = &call.operation;
                let mut services = self.env.services.iter();
                let owner =
                    services.find(|it| it.operations.iter().any(|it| it.name.node == name.node));
                let title = format!("there is no procedure {}", quoted(&name.node));
                let error = self
                    .report
                    .error(&name.span, title)
                    .nearest(&name.node, &procedures);
                if let Some(owner) = owner.map(|it| it.name) {
                    error.help(Help::replace(
                        "did you mean `{}`?",
                        &[&format!("{owner}.{}", name.node)],
                    ));
                }
                None
            }
        }
    }

    fn called_operation(&mut self, service: usize, call: &ast::Call) -> Option<usize> {
        let operations = &self.env.services[service].operations;
        let name = &call.operation;
        let found = operations.iter().position(|one| one.name.node == name.node);
        if found.is_none() {
            let names: Vec<&str> = operations
                .iter()
                .map(|one| one.name.node.as_str())
                .collect();
            let title = format!(
                "the service {} does not have an operation {}",
                quoted(self.env.services[service].name),
                quoted(&name.node)
            );
            self.report
                .unknown(name, title, "available operations:", &names);
        }
        found
    }

    fn call_arguments(
        &mut self,
        service: usize,
        operation: usize,
        call: &ast::Call,
        span: &Span,
    ) -> Option<Vec<Expr>> {
        let params = self.env.services[service].operations[operation]
            .params
            .clone();
        let lenient = self.env.services[service].lenient;
        let left_out = params.get(call.args.len()..).unwrap_or_default();
        // A library service is lenient: a call may leave out trailing arguments if they can be `none`.
        let may_be = lenient && left_out.iter().all(|param| can_be_none(&param.ty));
        if params.len() < call.args.len() || !(left_out.is_empty() || may_be) {
            let takes = match params.len() {
                0 => "takes no arguments".to_string(),
                1 => "takes one argument".to_string(),
                n => format!("takes {n} arguments"),
            };
            let title = format!(
                "{} {takes}, not {}",
                quoted(&call.operation.node),
                call.args.len()
            );
            let span = if call.args.is_empty() {
                &call.operation.span
            } else {
                span
            };
            let error = self.report.error(span, title);
            if !params.is_empty() {
                let names: Vec<&str> = params.iter().map(|param| param.name.as_str()).collect();
                error.note(format!("the operation takes {}", listed(&names, "and")));
            } else {
                drop(error);
            }
            for arg in &call.args {
                self.expr(arg, None);
            }
            return None;
        }
        let mut args = Some(Vec::new());
        for (index, (param, arg)) in params.iter().zip(&call.args).enumerate() {
            match self.expected(arg, &param.ty) {
                Some(typed) => {
                    let variable = super::env::Variable::Argument(service, operation, index);
                    if let Ty::Is(ty) = &typed.ty
                        && !self.dead
                    {
                        self.env.infer(&variable, &[], ty);
                    }
                    if let Some(args) = &mut args {
                        args.push(typed.expr);
                    }
                }
                None => args = None,
            }
        }
        if let Some(args) = &mut args {
            args.extend(left_out.iter().map(|_| Expr::Value(program::Literal::None)));
        }
        args
    }

    /// The target servers and, if statically known, their number.
    fn call_target(
        &mut self,
        service: usize,
        call: &ast::Call,
        span: &Span,
        waiting: bool,
    ) -> Option<(CallTarget, Option<u8>)> {
        let servers = self.env.services[service].servers;
        let server = Type::Server(to_id(service));
        match &call.to {
            ast::CallTarget::Unsaid if servers == 1 => {
                Some((CallTarget::One(Self::only_server()), Some(1)))
            }
            ast::CallTarget::Unsaid if call.enough.is_some() || call.gather.is_some() => {
                Some((CallTarget::All, Some(servers)))
            }
            ast::CallTarget::Unsaid => {
                let name = self.env.services[service].name;
                let error = self.report.error(
                    span,
                    format!(
                        "the service {} has {servers} servers, so the call must say which of \
                         them it goes to",
                        quoted(name)
                    ),
                );
                if waiting {
                    error.help(Help::new(
                        Change::Append,
                        "add `{}`, `{}` or `{}`, or add `at S` to call the server S",
                        &["from majority", "to all", "at any server"],
                    ));
                } else {
                    error.help(Help::new(
                        Change::Append,
                        "add `{}`, `{}` or `{}`, or add `to S` to send to the server S",
                        &["to all", "to others", "at any server"],
                    ));
                }
                None
            }
            ast::CallTarget::At(expr) | ast::CallTarget::To(expr) => {
                let typed = self.expected(expr, &server)?;
                Some((CallTarget::One(typed.expr), Some(1)))
            }
            ast::CallTarget::AnyOne => Some((CallTarget::AnyOne, Some(1))),
            ast::CallTarget::All => Some((CallTarget::All, Some(servers))),
            ast::CallTarget::Others => {
                if self.context.service() != Some(service) {
                    self.report
                        .error(
                            span,
                            "`others` can only be used by a server that sends to its own service",
                        )
                        .help("to call every server, write `to all`");
                    return None;
                }
                Some((CallTarget::Others, Some(servers - 1)))
            }
            ast::CallTarget::Those(condition) => {
                let local = self.temporary("server", Some(server));
                let saved = self.those.replace((service, local));
                let no_calls = self
                    .no_calls
                    .replace("calls are not allowed in this condition");
                self.scope
                    .push(("server".to_string(), Binding::Local(local)));
                let typed = self.yes_no(condition);
                self.scope.pop();
                self.no_calls = no_calls;
                self.those = saved;
                Some((CallTarget::Those(local, typed.expr), None))
            }
        }
    }

    /// The quorum size. The result is `Some(None)` if the size depends on the state, and `None` after an error.
    fn quorum(
        &mut self,
        enough: &Quorum,
        servers: u8,
        asked: Option<u8>,
        span: &Span,
    ) -> Option<Option<u8>> {
        match enough {
            Quorum::Majority => Some(Some(servers / 2 + 1)),
            Quorum::All => Some(asked),
            Quorum::Any => Some(Some(1)),
            Quorum::Number(expr) => {
                let number = self.constant(expr)?;
                let max = asked.unwrap_or(servers);
                match u8::try_from(number) {
                    Ok(number) if (1..=max).contains(&number) => Some(Some(number)),
                    _ => {
                        let span = if expr.span.is_empty() {
                            span
                        } else {
                            &expr.span
                        };
                        self.report.error(
                            span,
                            format!(
                                "this call cannot wait for {} from {}",
                                counted(number, "response"),
                                counted(max, "server")
                            ),
                        ).help("the number after `from` must be at least 1, and at most the number \
                             of servers that are called");
                        None
                    }
                }
            }
        }
    }

    /// Once inference has converged, an operation that still has no reply type answers a plain yes.
    fn settle_reply(&mut self, prepared: &Prepared) {
        let service = &mut self.env.services[usize::from(prepared.service)];
        let operation = &mut service.operations[prepared.operation];
        if self.env.untyped_is_none && !self.dead && operation.answers.is_none() {
            operation.answers = Some(Vec::new());
            operation.has_no_reachable_return = true;
            self.env.changed = true;
        }
    }

    /// Whether a call would assign values that only unreachable `return`s have.
    fn lacks_values(&mut self, prepared: &Prepared, call: &ast::Call) -> bool {
        self.settle_reply(prepared);
        let service = &self.env.services[usize::from(prepared.service)];
        let operation = &service.operations[prepared.operation];
        let takes_values = match &call.gather {
            Some(gather) => !matches!(gather.node, Aggregate::Count | Aggregate::Each),
            None => prepared.one_server(),
        };
        takes_values
            && operation.has_no_reachable_return
            && !operation.unreachable_values.is_empty()
    }

    /// How the replies of a call are combined, and the type of each result. A value that is always `none` has no type.
    ///
    /// `targets` is the number of variables that receive results. `snapshot` is set if the caller expects a copy of that data.
    fn answer(
        &mut self,
        prepared: &Prepared,
        call: &ast::Call,
        targets: usize,
        snapshot: Option<DataId>,
        span: &Span,
    ) -> Option<(ReplyMode, Vec<Option<Type>>)> {
        let service = usize::from(prepared.service);
        if targets > 0 {
            self.settle_reply(prepared);
        }
        let operation = &self.env.services[service].operations[prepared.operation];
        let values = operation.answers.clone();
        let name = operation.name.node.clone();
        if let Some(gather) = &call.gather {
            if targets > 1 {
                self.report.error(
                    &gather.span,
                    "this prefix combines the responses into one value, which cannot be \
                         assigned to several variables",
                );
                return None;
            }
            return self.aggregate(prepared, gather, values, &name);
        }
        let Some(values) = values else {
            // The reply type is not inferred yet.
            return Some((ReplyMode::YesNo, vec![None; targets]));
        };
        if !prepared.one_server() {
            if targets > 1 {
                self.report
                    .error(
                        span,
                        "a call to several servers only returns `yes` or `no`, which cannot be \
                         assigned to several variables",
                    )
                    .help(
                        "to get a value from the responses, assign to one variable, and write \
                         `highest of`, `lowest of`, `same of` or `each of` before the call",
                    );
                return None;
            }
            return Some((ReplyMode::YesNo, vec![Some(Type::YesNo); targets]));
        }
        if let (Some(data), [] | [Type::Copy(_)]) = (snapshot, values.as_slice()) {
            let reads = operation.reads.as_ref().map(|place| place.first);
            if reads == Some(data) {
                self.keep_snapshot(service, prepared.operation);
                return Some((ReplyMode::Value, vec![Some(Type::Copy(data))]));
            }
        }
        // A snapshot added to the reply for another caller is a plain yes for this one.
        let callee = &self.env.services[service].operations[prepared.operation];
        let values = if callee.kept { Vec::new() } else { values };
        if targets > 1 && targets != values.len() {
            let has = match values.len() {
                0 => "no values".to_string(),
                1 => "one value".to_string(),
                n => format!("{n} values"),
            };
            let title = format!(
                "{} returns {has}, but the call is assigned to {targets} variables",
                quoted(&name)
            );
            self.report
                .error(span, title)
                .depends_on(Dependency::Operation(name));
            return None;
        }
        if values.is_empty() || targets == 0 {
            return Some((ReplyMode::YesNo, vec![Some(Type::YesNo); targets]));
        }
        if targets != values.len() {
            let values = counted(values.len(), "value");
            let title = format!("{} returns {values}", quoted(&name));
            self.report
                .error(span, title)
                .depends_on(Dependency::Operation(name))
                .help("assign each value to a variable, as in `a, b = …`");
            return None;
        }
        let types = values
            .iter()
            .map(|ty| (*ty != only_none()).then(|| optional(ty)));
        Some((ReplyMode::Value, types.collect()))
    }

    /// Notes that a caller keeps the snapshot which an operation without return values reads, so that the reply must carry it.
    fn keep_snapshot(&mut self, service: usize, operation: usize) {
        let operation = &mut self.env.services[service].operations[operation];
        if !operation.kept && operation.answers.as_ref().is_some_and(Vec::is_empty) {
            operation.kept = true;
            self.env.changed = true;
        }
    }

    /// The reply mode and result type of a call with `count of`, `each of`, `highest of`, `lowest of` or `same of`. `values` has the
    /// types that the operation returns, if they have been inferred yet.
    fn aggregate(
        &mut self,
        prepared: &Prepared,
        gather: &ast::Spanned<Aggregate>,
        values: Option<Vec<Type>>,
        name: &str,
    ) -> Option<(ReplyMode, Vec<Option<Type>>)> {
        let servers = self.env.services[usize::from(prepared.service)].servers;
        let max = i32::from(prepared.asked.unwrap_or(servers));
        if gather.node == Aggregate::Count {
            return Some((ReplyMode::Count, vec![Some(number(0, max))]));
        }
        let Some(values) = values else {
            return Some((ReplyMode::Same, vec![None]));
        };
        let value = match (values.as_slice(), gather.node) {
            ([], Aggregate::Each) => Type::YesNo,
            ([one], Aggregate::Each) => optional(one),
            ([one], _) => one.clone(),
            (others, _) => {
                let has = if others.is_empty() {
                    "no value"
                } else {
                    "several values"
                };
                self.report
                    .error(
                        &gather.span,
                        format!(
                            "{} returns {has}, but this prefix needs exactly one value from \
                             each server",
                            quoted(name)
                        ),
                    )
                    .depends_on(Dependency::Operation(name.to_owned()));
                return None;
            }
        };
        if gather.node == Aggregate::Same {
            self.check_comparable(&value, &gather.span);
        } else if let Aggregate::Highest | Aggregate::Lowest = gather.node {
            self.check_without_instants(&value, &gather.span);
        }
        let ordered = value.is_duration()
            || matches!(
                value,
                Type::Number { .. } | Type::Counter(_) | Type::Instant { .. }
            );
        if let Aggregate::Highest | Aggregate::Lowest = gather.node
            && !ordered
        {
            let title = format!(
                "{} returns {}, which does not have a highest or lowest value",
                quoted(name),
                type_name(&value)
            );
            self.report
                .error(&gather.span, title)
                .depends_on(Dependency::Operation(name.to_owned()))
                .help("write `same of` to get the value on which all positive responses agree");
            return None;
        }
        if let (Aggregate::Highest | Aggregate::Lowest, Type::Counter(_)) = (gather.node, &value) {
            self.unify_counters(&value.clone(), &value);
        }
        Some(match gather.node {
            Aggregate::Highest => (ReplyMode::Highest, vec![Some(optional(&value))]),
            Aggregate::Lowest => (ReplyMode::Lowest, vec![Some(optional(&value))]),
            Aggregate::Same => (ReplyMode::Same, vec![Some(optional(&value))]),
            Aggregate::Count => (ReplyMode::Count, vec![Some(number(0, max))]),
            Aggregate::Each => {
                let domain = Domain::Server(prepared.service);
                let table = Type::Table(domain, Box::new(value));
                (ReplyMode::Each, vec![Some(table)])
            }
        })
    }

    /// Lowers a call whose results are assigned to `targets`. Returns the condition that the call has succeeded, or `None` after an
    /// error. That condition is meaningful only if `tested` is true, as it is for `retry`.
    pub(super) fn call_into(
        &mut self,
        targets: &[SpannedExpr],
        call: &ast::Call,
        span: &Span,
        tested: bool,
    ) -> Option<Expr> {
        let prepared = self.prepared(call, span, true);
        let found: Vec<Option<ResolvedPlace>> =
            targets.iter().map(|one| self.target(one)).collect();
        for one in found.iter().flatten() {
            self.takes_answer(&one.variable);
            if found.len() > 1 {
                // All values must be assigned, so unused ones are not reported.
                self.reads(one);
            }
        }
        let prepared = prepared?;
        let snapshot = match found.as_slice() {
            [
                Some(ResolvedPlace {
                    ty: Ty::Is(Type::Copy(data)),
                    ..
                }),
            ] => Some(*data),
            _ => None,
        };
        if !targets.is_empty() && snapshot.is_none() && self.lacks_values(&prepared, call) {
            // The answer can still be positive, but each target becomes `none` or `no`.
            let service = &self.env.services[usize::from(prepared.service)];
            let types = service.operations[prepared.operation]
                .unreachable_values
                .clone();
            for (found, ty) in found.iter().zip(&types) {
                if let (Some(found), Some(ty)) = (found, ty) {
                    self.infer(found, &Ty::Is(ty.clone()));
                }
            }
            let test = self.untargeted(prepared, (ReplyMode::YesNo, None), call, span, tested);
            for (index, target) in targets.iter().enumerate() {
                let absent = match types.get(index) {
                    Some(Some(Type::YesNo)) => ast::Expr::No,
                    _ => ast::Expr::None,
                };
                let absent = at(absent, target.span.clone());
                self.assign(std::slice::from_ref(target), &absent, span);
            }
            return test;
        }
        let (answer, types) = self.answer(&prepared, call, targets.len(), snapshot, span)?;
        let yes_no = answer == ReplyMode::YesNo;
        if tested && let ReplyMode::Count | ReplyMode::Each = answer {
            self.report
                .error(span, "`retry` cannot be used with `count of` or `each of`")
                .note(
                    "`retry` repeats a call until it succeeds, but `count of` and `each of` \
                     never fail",
                );
            return None;
        }
        if targets.is_empty() {
            // `same of` can fail although enough answers are positive, so its value is needed.
            let value = types
                .into_iter()
                .flatten()
                .next()
                .filter(|_| answer == ReplyMode::Same);
            return self.untargeted(prepared, (answer, value), call, span, tested);
        }
        let mut into = Vec::new();
        let mut moved = Vec::new();
        let mut test = None;
        for (index, (found, ty)) in found.into_iter().zip(types).enumerate() {
            let found = found?;
            let (Some(ty), target) = (ty, &targets[index]) else {
                if answer != ReplyMode::Value && (tested || found.ty != Ty::Unknown) {
                    self.omit(span);
                }
                test.get_or_insert_with(|| positive(&found.place, yes_no));
                into.push(found.place);
                continue;
            };
            if let Ty::Is(known) = &found.ty
                && !is_assignable(known, &ty)
            {
                let title = format!(
                    "the call returns {}, but this variable holds {}",
                    type_name(&ty),
                    type_name(known)
                );
                let error = self.report.error(&target.span, title);
                if ty == Type::YesNo && !call.to.eq(&ast::CallTarget::Unsaid) {
                    error.help(
                        "to get a value from several servers, write `highest of`, `same of` or \
                         `each of` before the call",
                    );
                }
                return None;
            }
            self.infer(&found, &Ty::Is(ty.clone()));
            // A failed attempt returns `none`. If the target of a `retry` cannot hold `none`, the result goes to a temporary
            // variable, and is moved to the target after the call has succeeded.
            let direct = can_be_none(&found.place.ty) || yes_no || !can_be_none(&ty) || !tested;
            let place = if direct {
                found.place.clone()
            } else {
                let name = self.call_name(call);
                let local = self.temporary(&name, Some(ty.clone()));
                let place = self.local_place(local, ty.clone());
                moved.push((found.place.clone(), Expr::Load(place.clone())));
                place
            };
            if index == 0 && tested {
                // A returned `no` looks the same as a failed call.
                test = Some(if ty == Type::YesNo && !yes_no {
                    self.has_call_succeeded(span)
                } else {
                    positive(&place, yes_no)
                });
            }
            into.push(place);
        }
        self.emit
            .line(Instruction::Call(prepared.line(answer, into)), span);
        self.moved = moved;
        Some(test.unwrap_or(Expr::Value(program::Literal::YesNo(true))))
    }

    /// Lowers a call whose result is not assigned. If `tested` is true, the result goes to a temporary variable for the test of success.
    /// `value` is the type of that result if the test needs the returned value, and `None` if yes or no is enough.
    fn untargeted(
        &mut self,
        prepared: Prepared,
        (answer, value): (ReplyMode, Option<Type>),
        call: &ast::Call,
        span: &Span,
        tested: bool,
    ) -> Option<Expr> {
        if !tested {
            let line = Instruction::Call(prepared.line(answer, Vec::new()));
            self.emit.line(line, span);
            return Some(Expr::Value(program::Literal::YesNo(true)));
        }
        let name = self.call_name(call);
        let yes_no = value.is_none();
        let (answer, ty) = value.map_or((ReplyMode::YesNo, Type::YesNo), |ty| (answer, ty));
        let local = self.temporary(&name, Some(ty.clone()));
        let place = self.local_place(local, ty);
        let line = Instruction::Call(prepared.line(answer, vec![place.clone()]));
        self.emit.line(line, span);
        Some(positive(&place, yes_no))
    }

    /// `retry x = CALL`: one attempt per step, or per interval, until the reply is positive.
    pub(super) fn retry(
        &mut self,
        targets: &[SpannedExpr],
        call: &ast::Call,
        interval: Option<&SpannedExpr>,
        span: &Span,
    ) {
        if !matches!(self.context, Context::Thread(..)) {
            self.report.error(
                span,
                "`retry` can only be used in a thread of a client, because it takes several \
                     steps",
            );
            return;
        }
        let backoff = interval.and_then(|it| self.begin_backoff(it));
        let again: Mark = self.emit.mark();
        let done = self.emit.mark();
        self.emit.place(again);
        let Some(positive) = self.call_into(targets, call, span, true) else {
            self.emit.place(done);
            return;
        };
        let negative = Expr::Not(Box::new(positive));
        self.emit.line(Instruction::Branch(negative, done), span);
        match (backoff, interval) {
            (Some(backoff), _) => self.back_off(backoff, span),
            (None, Some(interval)) => {
                let saved = self.no_calls.replace("a call is not allowed after `every`");
                self.wait(interval, None, span);
                self.no_calls = saved;
            }
            (None, None) => self.emit.line(Instruction::NextTick, span),
        }
        self.emit.line(Instruction::Jump(again), span);
        self.emit.place(done);
        for (place, value) in std::mem::take(&mut self.moved) {
            self.emit.line(Instruction::Set(place, value), span);
        }
    }

    pub(super) fn send(&mut self, call: &ast::Call, span: &Span) {
        if let Context::Action(_) = self.context {
            self.report
                .error(span, "a server can only `send` from an operation")
                .note(
                    "a server sends on behalf of the client that called the operation, and this \
                     code does not have a caller",
                );
            return;
        }
        if let Some(gather) = &call.gather {
            self.report.error(
                &gather.span,
                "`send` does not wait for responses, so it cannot combine them",
            );
        }
        if call.enough.is_some() {
            self.report
                .error(
                    span,
                    "`send` does not wait for responses, so it cannot be used with `from`",
                )
                .help("leave out `from …`; to send to all servers, write `to all`");
            return;
        }
        if let Some(prepared) = self.prepared(call, span, false) {
            let prepared = Prepared {
                enough: 0,
                ..prepared
            };
            let line = Instruction::Send(prepared.line(ReplyMode::YesNo, Vec::new()));
            self.emit.line(line, span);
        }
    }
}

/// The condition that a call has succeeded, given the place of its first result. If `yes_no` is true, that result is the condition
/// itself. Otherwise the call has succeeded if the result is not `none`.
fn positive(place: &Place, yes_no: bool) -> Expr {
    let value = Expr::Load(place.clone());
    if yes_no {
        return value;
    }
    let none = Expr::Value(program::Literal::None);
    Expr::Not(Box::new(Expr::Is(Box::new(value), Box::new(none))))
}
