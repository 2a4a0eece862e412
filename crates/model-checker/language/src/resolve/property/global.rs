//! Resolves the references of a user's property to the global state, such as `A.token`, `lock[2].owner` or `c holds`.
//!
//! Each reference becomes a [`Probe`]: a local of the condition that is an alias for a variable, so that the rest of the expression
//! language applies unchanged. A *ghost* is a Boolean that the checker records only for properties, such as whether a client holds a
//! lock. A type is *abstracted* if the search may merge different values of it, so a property cannot use that type.
//!
//! `named` collects the clients and servers that a property mentions individually, and so distinguishes from the others.

use fencepost_document::collections::IntoTree;
use fencepost_document::help::Help;
use fencepost_document::wording::{listed, quoted};

use super::formula::any;
use crate::analysis::types::contains;
use crate::program::initial_state::VariableOwner;
use crate::program::properties::{Ghost, Probe};
use crate::program::{
    Base, ClientId, Domain, Expr, IdRange, Literal, LockId, Machine, ServerId, ServiceId, ThreadId,
    Type,
};
use crate::resolve::env::{ThreadNames, Variable, VariableEnv, innermost};
use crate::resolve::lower::{Context, GlobalScope, Lower, ResolvedPlace, Symbol, Typed};
use crate::resolve::number::to_id;
use crate::resolve::type_exprs;
use crate::resolve::types::Ty;
use crate::syntax::ast::{self, Expr as Ast, Span, SpannedExpr};
use crate::syntax::limits;

/// What stands before the dot in `A.token` or `lock[2].owner`.
#[derive(Clone, Copy)]
enum Subject {
    Client(ClientId),
    Node(u8),
    /// Without a server, only shared variables are accessible.
    Service(ServiceId, Option<ServerId>),
}

impl<'a> Lower<'a, '_> {
    pub(in crate::resolve) fn global(&mut self) -> &mut GlobalScope<'a> {
        self.global
            .as_mut()
            .expect("only properties access the global state")
    }

    /// Lowers an expression of a property, and rejects what has no exact value there.
    pub(in crate::resolve) fn property_expr(
        &mut self,
        expr: &SpannedExpr,
        expected: Option<&Type>,
    ) -> Typed {
        let (what, help) = match &expr.node {
            Ast::Me | Ast::Caller => (
                "`me` or `caller`",
                "name a client, or write `all c in client: …`",
            ),
            Ast::FreshId => (
                "`fresh id`",
                "compare the ids that are stored in variables instead",
            ),
            Ast::Pick(pick) if !pick.first => {
                ("`any`", "to test several values, use `all` or `some`")
            }
            Ast::Record(..) => ("a record literal", "compare the fields one by one instead"),
            Ast::VersionOf(_) => ABSTRACTED,
            _ => {
                let typed = self
                    .client_literal(expr, expected)
                    .unwrap_or_else(|| self.expr_node(expr, expected));
                match &typed.expr {
                    Expr::First(place, _) if matches!(place.ty, Type::Set(..)) => (
                        "the first member of a set",
                        "to test the members, use `all` or `some`",
                    ),
                    _ if typed.ty.known().is_some_and(is_abstracted) => ABSTRACTED,
                    _ => return typed,
                }
            }
        };
        self.reject(&expr.span, (what, help));
        Typed::unknown()
    }

    /// Rejects a type whose values a property cannot compare.
    pub(super) fn require_exact(&mut self, ty: &Type, span: &Span) -> Option<()> {
        if is_abstracted(ty) {
            self.reject(span, ABSTRACTED);
            return None;
        }
        Some(())
    }

    fn reject(&mut self, span: &Span, (what, help): (&str, &str)) {
        self.report
            .error(span, format!("a property cannot use {what}"))
            .help(help);
    }

    /// The name of a client as a value. Variables, parameters and the words of a choice come first.
    fn client_literal(&mut self, expr: &SpannedExpr, expected: Option<&Type>) -> Option<Typed> {
        let Ast::Name(name) = &expr.node else {
            return None;
        };
        if self.lookup(name).is_some() || matches!(expected, Some(Type::Choice { .. })) {
            return None;
        }
        Some(Typed::new(
            Expr::Value(Literal::Client(self.named_client(name)?)),
            Type::Client,
        ))
    }

    fn named_client(&mut self, name: &str) -> Option<ClientId> {
        let client = to_id(self.env.clients.iter().position(|it| it.name == name)?);
        self.global().named.clients.insert(client);
        Some(client)
    }

    /// Whether `base.x` selects a variable of a client, node or service, and not a field of a record.
    pub(in crate::resolve) fn is_owner(&mut self, base: &SpannedExpr) -> bool {
        self.context == Context::Property
            && name_and_index(base).is_some_and(|(name, _)| {
                !matches!(
                    self.lookup(name),
                    Some(Symbol::Variable(_) | Symbol::Member(_))
                )
            })
    }

    fn subject(&mut self, base: &SpannedExpr) -> Option<Subject> {
        let (name, index) = name_and_index(base)?;
        let subject = match (self.lookup(name), self.env.service(name)) {
            (Some(Symbol::Constant(Literal::Client(client), _)), _) => Subject::Client(client),
            (Some(Symbol::Constant(Literal::Server(server), Type::Server(service))), _) => {
                Subject::Service(service, Some(server))
            }
            (_, Some(service)) => {
                let server = match index {
                    Some(index) => Some(self.server_index(service, index)?),
                    None => (self.env.services[usize::from(service)].servers == 1).then_some(0),
                };
                return Some(Subject::Service(service, server));
            }
            _ => self.client_or_node(name, &base.span)?,
        };
        if let Some(index) = index {
            self.report
                .error(
                    &index.span,
                    "only the name of a service can have an index here",
                )
                .help("leave out the index");
            return None;
        }
        Some(subject)
    }

    fn client_or_node(&mut self, name: &str, span: &Span) -> Option<Subject> {
        if let Some(client) = self.named_client(name) {
            return Some(Subject::Client(client));
        }
        if let Some(node) = self
            .env
            .nodes
            .iter()
            .position(|it| it.name == name)
            .map(to_id)
        {
            let global = self.global();
            global
                .named
                .clients
                .extend(global.program.inhabitants(node));
            return Some(Subject::Node(node));
        }
        let env = &*self.env;
        let services = env.services.iter().map(|it| it.name);
        let names = services
            .chain(env.clients.iter().map(|it| &*it.name))
            .chain(env.nodes.iter().map(|it| &*it.name))
            .into_set();
        let error = self
            .report
            .error(
                span,
                format!("there is no service, client or node {}", quoted(name)),
            )
            .note(format!("the model has {}", listed(&names, "and")));
        if env.kinds.iter().any(|it| it.name == name) {
            error.help(format!(
                "name one copy of the client, or write `all c in {name}: …`"
            ));
        } else {
            error.nearest(name, &names);
        }
        None
    }

    /// Resolves the index in `lock[…]`. It is a server that a quantifier has bound, or a number that counts from 1, as in traces.
    fn server_index(&mut self, service: ServiceId, index: &SpannedExpr) -> Option<ServerId> {
        let declared = &self.env.services[usize::from(service)];
        let (name, servers) = (declared.name, declared.servers);
        let typed = self.expr(index, None);
        match (typed.expr, typed.ty.known()?) {
            (Expr::Value(Literal::Server(server)), ty) if *ty == Type::Server(service) => {
                Some(server)
            }
            (Expr::Value(Literal::Number(number)), _) if (1..=servers.into()).contains(&number) => {
                self.global().named.servers.insert(service);
                ServerId::try_from(number - 1).ok()
            }
            _ => {
                self.report
                    .error(
                        &index.span,
                        format!(
                            "the index of a server must be a constant from 1 to {servers}, or a \
                             variable of `all`, `some` or `count`"
                        ),
                    )
                    .help(format!(
                        "write `all s in {name}: …`, and compare `s` where needed"
                    ));
                None
            }
        }
    }

    fn missing_server(&mut self, service: ServiceId, span: &Span) {
        let name = self.env.services[usize::from(service)].name;
        self.report
            .error(
                span,
                format!(
                    "{} has several servers, so the property must say which server it means",
                    quoted(name)
                ),
            )
            .help(Help::replace(
                &format!(
                    "write `{{}}` for one server, or `{name}[s]` after `all s in {name}: …` for \
                     every server"
                ),
                &[&format!("{name}[1]")],
            ));
    }

    pub(in crate::resolve) fn global_variable(
        &mut self,
        base: &SpannedExpr,
        field: &ast::Name,
    ) -> Option<ResolvedPlace> {
        let subject = self.subject(base)?;
        let program = self.global().program;
        let owner = match subject {
            Subject::Client(client) => program.clients[client].name.clone(),
            Subject::Node(node) => program.machine_name(Machine::Node(node)),
            Subject::Service(service, Some(server)) => {
                program.machine_name(Machine::Server(service, server))
            }
            Subject::Service(service, None) => program.services[service].name.clone(),
        };
        let (mut found, others): (Vec<_>, Vec<_>) = self
            .variables(subject)
            .into_iter()
            .partition(|it| it.0 == field.node);
        let Some((name, variable, probe)) = found.pop() else {
            let names: Vec<_> = others.iter().map(|it| it.0.as_str()).collect();
            let title = format!(
                "{} does not have a variable {}",
                quoted(&owner),
                quoted(&field.node)
            );
            self.report
                .unknown(field, title, "available variables:", &names);
            return None;
        };
        if !found.is_empty() {
            self.report
                .error(
                    &field.span,
                    format!(
                        "{} has several variables named {}",
                        quoted(&owner),
                        quoted(&name)
                    ),
                )
                .help("give each of these variables a different name");
            return None;
        }
        if let (Subject::Service(service, None), Variable::State(..)) = (subject, &variable) {
            self.missing_server(service, &base.span);
            return None;
        }
        if self.env.type_of(&variable).is_some_and(has_abstracted_set) {
            self.reject(&field.span, ABSTRACTED);
            return None;
        }
        let local = self.probe(&format!("{owner}.{name}"), probe, Some(variable));
        Some(self.found(Base::Local(local)))
    }

    /// The variables of a subject that a property can read. Each has its name, its key for type inference, and its probe.
    fn variables(&mut self, subject: Subject) -> Vec<(String, Variable, Probe)> {
        let program = self.global().program;
        let mut all = Vec::new();
        let mut add = |owner, variable: fn(usize, usize) -> Variable, of: usize| {
            for (index, it) in (0..).zip(program.variables_of(owner)) {
                all.push((
                    it.name.clone(),
                    variable(of, usize::from(index)),
                    Probe::Variable(owner, index),
                ));
            }
        };
        match subject {
            Subject::Node(node) => add(VariableOwner::Node(node), Variable::Node, node.into()),
            Subject::Service(service, server) => {
                add(
                    VariableOwner::Server(service, server.unwrap_or(0)),
                    Variable::State,
                    service.into(),
                );
                add(
                    VariableOwner::Service(service),
                    Variable::Shared,
                    service.into(),
                );
            }
            Subject::Client(client) => {
                let declared = &program.clients[client];
                add(
                    VariableOwner::Client(client),
                    Variable::Client,
                    declared.kind.into(),
                );
                add(
                    VariableOwner::Node(declared.node),
                    Variable::Node,
                    declared.node.into(),
                );
                for thread in declared.threads.clone() {
                    let code = program.threads[thread].code.into();
                    for (name, local) in self.thread_names(thread).locals.clone() {
                        let variable = Variable::Local(code, name.clone());
                        if self.env.type_of(&variable).is_some() {
                            all.push((name, variable, Probe::Local(thread, local)));
                        }
                    }
                }
            }
        }
        all
    }

    fn thread_names(&mut self, thread: ThreadId) -> &ThreadNames {
        let code = self.global().program.threads[thread].code;
        &self.env.thread_names[&usize::from(code)]
    }

    /// Finds or creates the local for a probe. A probe without a variable is Boolean.
    fn probe(&mut self, name: &str, probe: Probe, variable: Option<Variable>) -> u16 {
        if let Some((local, _)) = self.global().probes.iter().find(|it| *it.1 == probe) {
            return *local;
        }
        let local = self.local(name, Some(Type::YesNo), variable);
        self.global().probes.insert(local, probe);
        local
    }

    fn boolean_probe(&mut self, name: &str, probe: Probe) -> Expr {
        let local = self.probe(name, probe, None);
        Expr::Load(self.local_place(local, Type::YesNo))
    }

    /// An expression that is true if at least one of the ghosts is true.
    fn any_ghost(&mut self, ghosts: impl IntoIterator<Item = Ghost>) -> Expr {
        let program = self.global().program;
        any(ghosts
            .into_iter()
            .map(|it| self.boolean_probe(&it.name(program), Probe::Ghost(it)))
            .collect())
        .expr
    }

    /// Applies a predicate to a client or server that may depend on the state. It is false for `none`.
    fn dispatch(
        &mut self,
        subject: &Expr,
        domain: &Domain,
        mut predicate: impl FnMut(&mut Self, u8) -> Expr,
    ) -> Typed {
        let mut cases = Vec::new();
        for (index, value) in (0..).zip(self.values(domain)) {
            match subject {
                Expr::Value(it) if *it == value => cases.push(predicate(self, index)),
                Expr::Value(_) => {}
                _ => {
                    let is_it = Expr::Is(Box::new(subject.clone()), Box::new(Expr::Value(value)));
                    cases.push(Expr::And(Box::new(is_it), Box::new(predicate(self, index))));
                }
            }
        }
        any(cases)
    }

    /// Lowers `client holds [lock]`. Without a lock, or for a table of locks, it is true if the client holds any of them.
    pub(super) fn holds(
        &mut self,
        client: &SpannedExpr,
        lock: Option<&SpannedExpr>,
        span: &Span,
    ) -> Option<Typed> {
        let client = self.client_operand(client)?;
        let (first, count) = match lock {
            Some(lock) => {
                let (first, count, _) = self.lock_range(lock)?;
                (first, count)
            }
            None => (LockId(0), self.env.locks.len()),
        };
        if count == 0 {
            self.report
                .error(
                    span,
                    "`holds` needs a lock, but the model does not have one",
                )
                .help("mark the critical section with `hold` and `drop`");
            return None;
        }
        Some(self.dispatch(&client, &Domain::Client, |lower, client| {
            lower.any_ghost(
                first
                    .onwards()
                    .take(count)
                    .map(|lock| Ghost::Holds(ClientId(client), lock)),
            )
        }))
    }

    fn client_operand(&mut self, client: &SpannedExpr) -> Option<Expr> {
        if client.node == Ast::None {
            self.report
                .error(&client.span, "expected a client")
                .help("to say that no client meets the condition, write `not some c in client: …`");
            return None;
        }
        let expr = self.expected(client, &Type::Client)?.expr;
        self.charge_copies(&expr, &client.span).then_some(expr)
    }

    /// Counts the copies that [`Lower::dispatch`] makes of its subject against the size limit.
    fn charge_copies(&mut self, subject: &Expr, span: &Span) -> bool {
        let copies = self
            .env
            .services
            .iter()
            .map(|it| usize::from(it.servers))
            .fold(self.env.clients.len(), usize::max);
        self.env.code_size += copies * subject.subexpressions().count();
        self.report
            .within(limits::CODE_SIZE, self.env.code_size, span)
    }

    /// The first lock, the number of locks and the declaration of a `grant` field with constant indices.
    fn lock_range(&mut self, lock: &SpannedExpr) -> Option<(LockId, usize, VariableEnv)> {
        let Ast::Index(table, index) = &lock.node else {
            let (first, count) = type_exprs::named_lock(self.env, None, lock, self.report)?;
            let mut fields = self.env.fields(self.env.locks[first].service.into());
            let field = fields
                .find(|it| *innermost(&it.ty) == Type::Grant(first))
                .expect("a named lock is a field");
            return Some((first, count, field.clone()));
        };
        let (first, count, mut field) = self.lock_range(table)?;
        let words = Type::Choice {
            words: field.index_words.clone(),
            optional: false,
        };
        let typed = self.expr(index, (!field.index_words.is_empty()).then_some(&words));
        typed.ty.known()?;
        if let (Type::Table(domain, entry), Expr::Value(value)) = (field.ty, typed.expr)
            && let Some(position) = self.values(&domain).iter().position(|it| *it == value)
            && let stride @ 1.. = count / self.members(&domain)
        {
            field.ty = *entry;
            return Some((first + to_id::<u8>(position * stride), stride, field));
        }
        self.report
            .error(
                &index.span,
                "this must be a constant that is a valid index of the lock",
            )
            .help(
                "use a constant or a variable of `all`, `some` or `count`, or leave out the index",
            );
        None
    }

    /// Lowers `client at label`, which is true if any thread of the client is at that label.
    pub(super) fn is_at(&mut self, client: &SpannedExpr, label: &ast::Name) -> Option<Typed> {
        let program = self.global().program;
        let subject = self.client_operand(client)?;
        // A variable may range over kinds of which only some have the label.
        let threads = match self.client_literal(client, None).map(|it| it.expr) {
            Some(Expr::Value(Literal::Client(client))) => program.clients[client].threads.clone(),
            _ => IdRange::new(ThreadId(0), program.threads.next_key()),
        };
        let labels = threads
            .flat_map(|it| self.thread_names(it).labels.clone())
            .into_set();
        if !labels.contains(&label.node) {
            let title = format!("this client does not have a label {}", quoted(&label.node));
            let labels: Vec<_> = labels.iter().map(String::as_str).collect();
            self.report
                .unknown(label, title, "available labels:", &labels);
            return None;
        }
        Some(self.dispatch(&subject, &Domain::Client, |lower, client| {
            let threads = program.clients[ClientId(client)].threads.clone();
            let threads: Vec<_> = threads
                .filter(|it| lower.thread_names(*it).labels.contains(&label.node))
                .collect();
            lower.any_ghost(
                threads
                    .into_iter()
                    .map(|it| Ghost::At(it, label.node.clone())),
            )
        }))
    }

    /// `A is up`, `lock[2] is up`, `lock.primary is up`: whether the machine has not crashed or, if `up` is false,
    /// whether it has. `nobody` and `none` are neither up nor down.
    pub(in crate::resolve) fn machine_is(&mut self, of: &SpannedExpr, up: bool) -> Typed {
        let program = self.global().program;
        let node = |client: ClientId| Machine::Node(program.clients[client].node);
        let is_so = |lower: &mut Self, machine| {
            let name = format!("{} is up", program.machine_name(machine));
            let is_up = lower.boolean_probe(&name, Probe::Up(machine));
            if up {
                is_up
            } else {
                Expr::Not(Box::new(is_up))
            }
        };
        if self.is_owner(of) {
            let machine = match self.subject(of) {
                Some(Subject::Client(client)) => node(client),
                Some(Subject::Node(node)) => Machine::Node(node),
                Some(Subject::Service(service, Some(server))) => Machine::Server(service, server),
                Some(Subject::Service(service, None)) => {
                    self.missing_server(service, &of.span);
                    return Typed::unknown();
                }
                None => return Typed::unknown(),
            };
            return Typed::yes_no(is_so(self, machine));
        }
        let typed = self.expr(of, None);
        match typed.ty {
            _ if !self.charge_copies(&typed.expr, &of.span) => Typed::unknown(),
            Ty::Is(Type::Server(service)) => {
                self.dispatch(&typed.expr, &Domain::Server(service), |lower, it| {
                    is_so(lower, Machine::Server(service, it))
                })
            }
            _ if self.check(of, &typed, &Type::Client) => {
                self.dispatch(&typed.expr, &Domain::Client, |lower, it| {
                    is_so(lower, node(ClientId(it)))
                })
            }
            _ => Typed::unknown(),
        }
    }
}

/// Splits `name` or `name[index]`.
fn name_and_index(expr: &SpannedExpr) -> Option<(&str, Option<&SpannedExpr>)> {
    let (name, index) = match &expr.node {
        Ast::Index(name, index) => (&name.node, Some(&**index)),
        other => (other, None),
    };
    match name {
        Ast::Name(name) => Some((name, index)),
        _ => None,
    }
}

/// What a property cannot use because it is abstracted, and the help for that error.
const ABSTRACTED: (&str, &str) = (
    "instants, `data`, snapshots or versions",
    "Fencepost tracks these values only as precisely as the code compares them, so write an \
     `assert` in the code instead",
);

/// Whether the search may merge different values of a type.
fn is_abstracted(ty: &Type) -> bool {
    contains(ty, &|it| {
        matches!(it, Type::Instant { .. } | Type::Copy(_) | Type::Version(_))
    })
}

/// Whether a type contains a set of abstracted values. Even the length of that set can be inexact.
fn has_abstracted_set(ty: &Type) -> bool {
    contains(
        ty,
        &|it| matches!(it, Type::Set(member, _) if is_abstracted(member)),
    )
}
