//! One lowering pass over all routines of a model, which assembles the program and its yield points.
//!
//! - A *routine* is one body of code: an operation, rule, action or fault of a service, a thread of a client, or a handler.
//! - A *rule* (`when C`) must run when its guard holds, an *action* may run then, and a *fault* runs only if the model enables it.
//!   A *binder*, such as `for any client c`, repeats any of the three for each value of a *domain*.
//! - A *kind* is a group of clients with the same code. A *notice* is an asynchronous notification to a client.
//! - A *yield point* is an instruction at which a routine is suspended between two atomic steps. `Code::rests` lists them.
//! - A service without a message delay is on the *instant network*, where a call is executed without messages in flight.
//!
//! The resolver repeats this pass with `report.quiet` set until the inferred types stop changing, and then runs it once more to
//! report errors.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;
use fencepost_document::help::{Change, Help};
use fencepost_document::wording::quoted;

use super::diagnostics::Diagnostics;
use super::env::{self, Env, VariableEnv};
use super::lower::{Binding, Context, Lower};
use super::number::to_id;
use super::type_exprs::{self, Owner};
use super::types::{as_domain, type_name};
use super::{adversary, paths, summary};
use crate::failed_calls::fails_at_any_time;
use crate::program::parameter_uses::ParameterUses;
use crate::program::{
    Client, ClientId, ClientKind, Code, CodeId, DeadVariables, Delay, Domain, Expr, Fault, Handler,
    IdRange, Instruction, InternalAction, Machine, Network, Node, Notification, Operation, Pc,
    Program, Service, ServiceId, Thread, ThreadId, ThreadKind, TiSlice, TiVec, Type, Variable,
    YieldPoint,
};
use crate::resolve::declaration::OWN_FAULTS;
use crate::syntax::ast::{self, Item, Spanned};
use crate::syntax::limits;

/// The domains, the guard and the maximum delay of a rule, action or fault.
type Header = (Vec<Domain>, Expr, u16);

struct ProgramBuilder<'e, 'p, 'r> {
    env: &'e mut Env<'p>,
    report: &'r mut Diagnostics,
    codes: TiVec<CodeId, Code>,
    /// For each routine in `codes`, what kind of routine it is.
    contexts: Vec<Context>,
    /// For each routine in `codes`, the positions of the jumps that repeat a loop which is known to terminate.
    bounded: Vec<BTreeSet<usize>>,
    parameter_uses: ParameterUses,
}

pub(super) fn program(env: &mut Env<'_>, report: &mut Diagnostics) -> Program {
    let decl = env.decl;
    env.code_size = 0;
    let mut built = ProgramBuilder {
        env,
        report,
        codes: TiVec::new(),
        contexts: Vec::new(),
        bounded: Vec::new(),
        parameter_uses: ParameterUses::default(),
    };
    let services: TiVec<ServiceId, Service> = (0..built.env.services.len())
        .map(|service| built.service(service))
        .collect();
    let kinds: Vec<ClientKind> = (0..built.env.kinds.len())
        .map(|kind| built.kind(kind))
        .collect();
    let restarts: BTreeSet<CodeId> = kinds.iter().filter_map(|kind| kind.on_restart).into_set();
    built.check(&services, &restarts);
    let ProgramBuilder {
        env,
        report,
        codes,
        mut parameter_uses,
        ..
    } = built;
    parameter_uses
        .initialised
        .clone_from(&env.initialised_by_parameter);
    let (clients, threads) = clients(env, &kinds);
    adversary::check_faults(decl, &services, report);
    let adversary = adversary::adversary(decl, env, &services, &threads, report);
    let nodes = env.nodes.iter().map(|node| Node {
        name: node.name.clone(),
        state: node.state.iter().map(variable).collect(),
    });
    let network = Network {
        delays: decl.services.iter().map(|service| service.delay).collect(),
        ..Network::default()
    };
    let notices = env.notices.iter().map(|notice| Notification {
        name: notice.name.clone(),
        value: notice.value.clone(),
    });
    let mut program = Program {
        services,
        clients,
        kinds,
        nodes: nodes.collect(),
        threads,
        codes,
        locks: env.locks.clone(),
        sharing: env.sharing.clone(),
        data: env.data.clone(),
        notices: notices.collect(),
        effects: env.effects.clone(),
        classes: TiVec::new(),
        adversary,
        timing: env.durations.map(|it| it.timing.clone()),
        network,
        properties: Default::default(),
        annotations: Default::default(),
        mode: Default::default(),
        parameter_uses,
        storage: None,
    };
    if !report.quiet {
        remove_instant_yield_points(&mut program);
    }
    program
}

fn variable(variable: &VariableEnv) -> Variable {
    Variable {
        name: variable.name.clone(),
        ty: variable.ty.clone(),
        initial: variable.initial.clone(),
        survives: variable.survives,
    }
}

fn clients(
    env: &Env<'_>,
    kinds: &[ClientKind],
) -> (TiVec<ClientId, Client>, TiVec<ThreadId, Thread>) {
    let mut clients = TiVec::new();
    let mut threads = TiVec::new();
    for (position, client) in env.clients.iter().enumerate() {
        let first = to_id(threads.len());
        for (number, thread) in kinds[client.kind].threads.iter().enumerate() {
            threads.push(Thread {
                name: thread.name.clone(),
                client: to_id(position),
                number: to_id(number),
                code: thread.code,
            });
        }
        clients.push(Client {
            name: client.name.clone(),
            kind: to_id(client.kind),
            node: to_id(client.node),
            threads: IdRange::new(first, to_id(threads.len())),
        });
    }
    (clients, threads)
}

/// A source range with normalised whitespace.
fn words(env: &Env<'_>, source: u16, from: usize, to: usize) -> String {
    let text = env
        .decl
        .sources
        .get(usize::from(source))
        .map_or("", |source| source.text.as_str());
    let words = text.get(from..to).unwrap_or("");
    words.split_whitespace().collect::<Vec<_>>().join(" ")
}

impl ProgramBuilder<'_, '_, '_> {
    /// Adds a routine. `make` lowers its body, and `ending` becomes its last instruction.
    fn code(
        &mut self,
        context: Context,
        name: String,
        ending: Instruction,
        make: impl FnOnce(&mut Lower<'_, '_>),
    ) -> CodeId {
        let number = self.codes.len();
        // Start with an empty set, to learn whether this routine itself uses a parameter.
        let mut used_before = std::mem::take(&mut self.env.used);
        let mut lower = Lower::new(self.env, self.report, context, number);
        make(&mut lower);
        let returns = lower.returns;
        let source = lower.text().source;
        if !lower.env.used.is_empty() {
            self.parameter_uses.codes.insert(to_id(number));
        }
        for (line, _) in lower.emit.since(0) {
            self.parameter_uses.record(to_id(number), source, line);
        }
        let (finished, locals) = lower.finish(ending);
        self.env.used.append(&mut used_before);
        if let Context::Operation(service, operation) = context {
            let known = &mut self.env.services[service].operations[operation];
            // An operation without any `return` answers without values.
            if known.answers.is_none() && !returns {
                known.answers = Some(Vec::new());
                self.env.changed = true;
            }
        }
        let mut code = Code {
            name,
            lines: finished.lines,
            spans: finished.spans,
            source,
            locals,
            rests: Vec::new(),
        };
        code.rests = yield_points(
            &code,
            &finished.labels,
            matches!(context, Context::Thread(..)),
        );
        self.codes.push(code);
        self.contexts.push(context);
        self.bounded.push(finished.bounded);
        to_id(number)
    }

    fn service(&mut self, service: usize) -> Service {
        let operations = (0..self.env.services[service].operations.len())
            .map(|operation| self.operation(service, operation))
            .collect();
        let decl = self.env.decl;
        let source = self.env.services[service].text.source;
        let items = decl.items(source);
        let mut built = Service {
            name: self.env.services[service].name.to_string(),
            servers: self.env.services[service].servers,
            state: Vec::new(),
            shared: Vec::new(),
            operations,
            acts: Vec::new(),
            faults: Vec::new(),
            on_restart: None,
        };
        for item in items {
            match &item.node {
                Item::When { .. } => self.internal_action(service, &mut built, item),
                Item::Fault {
                    name,
                    binders,
                    condition,
                    body,
                } => self.fault(service, &mut built, name, binders, condition.as_ref(), body),
                Item::OnRestart(body) => {
                    built.on_restart = self.on_restart(Context::Action(service), &built.name, body);
                }
                _ => {}
            }
            let rules = built.acts.len().max(built.faults.len());
            if !self.report.within(limits::DECLARATIONS, rules, &item.span) {
                break;
            }
        }
        for (action, header) in decl.actions(source) {
            self.optional_action(service, &mut built, action, header);
            if !self
                .report
                .within(limits::DECLARATIONS, built.acts.len(), header)
            {
                break;
            }
        }
        self.check_single_restart(items, source);
        let known = &self.env.services[service];
        built.state = known.state.iter().map(variable).collect();
        built.shared = known.shared.iter().map(variable).collect();
        built
    }

    fn operation(&mut self, service: usize, operation: usize) -> Operation {
        let known = &self.env.services[service].operations[operation];
        let (params, body, name) = (known.params.clone(), known.body, known.name);
        let full = format!("{}.{}", self.env.services[service].name, name.node);
        let context = Context::Operation(service, operation);
        let code = self.code(context, full, Instruction::End, |lower| {
            for (index, param) in params.iter().enumerate() {
                let variable = env::Variable::Argument(service, operation, index);
                lower.declared(param, Some(variable));
            }
            lower.block(body);
        });
        let lowered = &mut self.codes[code];
        let mut tracked =
            super::reads::read_what_is_returned(lowered).and_then(|()| lowered.remember_writes());
        let summary = summary::summary(&self.codes[code].lines, self.env);
        if self.env.services[service].operations[operation].reads != summary.reads {
            self.env.services[service].operations[operation].reads = summary.reads.clone();
            self.env.changed = true;
        }
        let known = &self.env.services[service].operations[operation];
        let mut answers = known.answers.clone().unwrap_or_default();
        // If a caller keeps the snapshot of the protected data that the operation reads, that snapshot is the answer.
        if known.kept
            && let Some(place) = summary.reads
        {
            answers = vec![Type::Copy(place.first)];
            let lowered = &mut self.codes[code];
            tracked = tracked.and_then(|()| super::reads::answer_with_snapshot(lowered, &place));
        } else if !answers.is_empty() {
            self.check_returns(code, name);
        }
        if let Err(span) = tracked {
            self.report.exceed(limits::GENERATED_INSTRUCTIONS, &span);
        }
        Operation {
            name: name.node.clone(),
            arguments: to_id(params.len()),
            answers,
            code,
            can_write: summary.can_write,
            can_read: summary.can_read,
            waits: summary.waits || self.env.decl.services[service].delay.is_some(),
            can_clear: summary.can_clear,
        }
    }

    /// Checks that every positive reply returns values.
    fn check_returns(&mut self, code: CodeId, name: &ast::Name) {
        let code = &self.codes[code];
        self.report.source = Some(code.source);
        if code.lines.last() == Some(&Instruction::End) {
            let title = format!("{} does not always return a value", quoted(&name.node));
            self.report
                .error(&name.span, title)
                .label(
                    "the operation can reach its end without `return`, and then responds \
                     without a value",
                )
                .help("end that path with `return …`, `refuse` or `no answer`");
        }
        let plain = code
            .lines
            .iter()
            .zip(&code.spans)
            .find(|(line, _)| matches!(line, Instruction::Return(given) if given.is_empty()));
        if let Some((_, span)) = plain {
            self.report
                .error(
                    span,
                    "the operation returns without a value here, but returns values elsewhere",
                )
                .help(
                    "return the same number of values everywhere, or write `refuse` to reject the \
                 request",
                );
        }
    }

    /// Adds a `when` rule to the service.
    fn internal_action(&mut self, service: usize, built: &mut Service, item: &Spanned<Item>) {
        let Item::When {
            binders,
            condition,
            within,
            body,
        } = &item.node
        else {
            return;
        };
        let within = within.as_ref();
        let end = within.map_or(condition.span.end, |within| within.span.end);
        self.add_action(
            service,
            built,
            item.span.start..end,
            body,
            false,
            &|lower| lower.action_header(binders, Some(condition), within),
        );
    }

    fn optional_action(
        &mut self,
        service: usize,
        built: &mut Service,
        action: &ast::Action,
        header: &ast::Span,
    ) {
        let code = self.add_action(
            service,
            built,
            header.clone(),
            &action.body,
            true,
            &|lower| lower.action_header(&action.binders, action.condition.as_ref(), None),
        );
        self.codes[code].name = format!("{}: action {}", built.name, action.name.node);
    }

    /// Adds a rule, or an `action` if `is_optional` is set. `span` is its first line, which `header` lowers.
    fn add_action(
        &mut self,
        service: usize,
        built: &mut Service,
        span: ast::Span,
        body: &ast::Block,
        is_optional: bool,
        header: &dyn Fn(&mut Lower<'_, '_>) -> Header,
    ) -> CodeId {
        let source = self.env.services[service].text.source;
        let mut name = words(self.env, source, span.start, span.end);
        if name.is_empty() {
            name = "when".to_string();
        }
        let mut head = (Vec::new(), Expr::Value(crate::program::Literal::None), 0);
        let full = format!("{}: {name}", built.name);
        let code = self.code(Context::Action(service), full, Instruction::End, |lower| {
            // The placeholder gives a run-time error in the guard a position in the source.
            lower.emit.placeholder(&span);
            head = header(lower);
            lower.block(body);
        });
        let (domains, condition, within) = head;
        self.check_bindings(&domains, &span);
        let routine = &self.codes[code];
        let known = &self.env.services[service];
        let action = InternalAction {
            name,
            binders: domains,
            of_each_server: summary::is_of_each_server(Some(&condition), routine, known),
            is_optional,
            condition,
            within,
            code,
            span,
        };
        if let Some(name) = action.given_name()
            && built.acts.iter().any(|it| it.given_name() == Some(name))
        {
            self.report
                .error(
                    &action.span,
                    format!("two rules or actions are named `{name}`"),
                )
                .help("rename one of them");
        }
        built.acts.push(action);
        code
    }

    /// Enforces the limits on the number of combinations of the binders' values, and on the values of a single binder.
    fn check_bindings(&mut self, domains: &[Domain], span: &ast::Span) {
        let sizes = domains.iter().map(|domain| env::members(self.env, domain));
        let (widest, all) = (
            sizes.clone().max().unwrap_or(0),
            sizes.fold(1, usize::saturating_mul),
        );
        if self.report.within(limits::BINDINGS, all, span) {
            self.report.within(limits::BINDER_VALUES, widest, span);
        }
    }

    fn fault(
        &mut self,
        service: usize,
        built: &mut Service,
        name: &ast::Name,
        binders: &[ast::Binder],
        condition: Option<&ast::SpannedExpr>,
        body: &ast::Block,
    ) {
        self.report.source = Some(self.env.services[service].text.source);
        if built.faults.iter().any(|fault| fault.name == name.node) {
            let title = format!("there are two faults named {}", quoted(&name.node));
            self.report.error(&name.span, title);
        }
        if OWN_FAULTS.contains(&name.node.as_str()) {
            let title = format!("{} is a built-in fault", quoted(&name.node));
            self.report
                .error(&name.span, title)
                .note("`crash` and `restart` are enabled in `[adversary]` and need no declaration")
                .help("give this fault another name, such as `fault forget`");
        }
        let mut head = (Vec::new(), Expr::Value(crate::program::Literal::None), 0);
        let full = format!("{}: fault {}", built.name, name.node);
        let code = self.code(Context::Action(service), full, Instruction::End, |lower| {
            if let Some(guard) = condition {
                lower.emit.placeholder(&guard.span);
            }
            head = lower.action_header(binders, condition, None);
            lower.block(body);
        });
        self.check_bindings(&head.0, &name.span);
        let always = Expr::Value(crate::program::Literal::YesNo(true));
        let condition = Some(head.1).filter(|condition| *condition != always);
        let known = &self.env.services[service];
        let routine = &self.codes[code];
        built.faults.push(Fault {
            name: name.node.clone(),
            binders: head.0,
            of_each_server: summary::is_of_each_server(condition.as_ref(), routine, known),
            condition,
            budget: adversary::budget(self.env.decl, &built.name, &name.node),
            code,
            span: name.span.clone(),
        });
    }

    /// Lowers an `on restart` handler. If no machine with this code can restart, the handler is checked and discarded.
    fn on_restart(&mut self, context: Context, of: &str, body: &ast::Block) -> Option<CodeId> {
        let is_it = |env: &Env<'_>, machine: &Machine| match (context.owner(), machine) {
            (Owner::Service(service), Machine::Server(of, _)) => usize::from(*of) == service,
            (Owner::Kind(kind), Machine::Node(node)) => {
                let mut clients = env.clients.iter();
                clients.any(|client| client.kind == kind && client.node == usize::from(*node))
            }
            _ => false,
        };
        if self.env.can_restart(|machine| is_it(self.env, machine)) {
            let name = format!("{of}: on restart");
            return Some(self.code(context, name, Instruction::End, |lower| lower.block(body)));
        }
        // The types of locals are stored by routine number. The offset keeps the discarded handler's locals apart from the locals of
        // the next routines.
        let number = self.codes.len() + 10_000;
        let mut lower = Lower::new(self.env, self.report, context, number);
        lower.dead = true;
        lower.block(body);
        lower.finish(Instruction::End);
        None
    }

    /// Rejects a second `on restart`.
    fn check_single_restart(&mut self, items: &[Spanned<Item>], source: u16) {
        let mut all = items
            .iter()
            .filter(|item| matches!(item.node, Item::OnRestart(_)));
        if let Some(second) = all.nth(1) {
            self.report.source = Some(source);
            self.report
                .error(&second.span, "`on restart` is declared twice")
                .help("merge the two blocks into one");
        }
    }

    fn kind(&mut self, kind: usize) -> ClientKind {
        let mut threads = Vec::new();
        for thread in 0..self.env.kinds[kind].threads.len() {
            let known = &self.env.kinds[kind].threads[thread];
            let (name, stopped, body) = (known.name.clone(), known.stopped, known.body);
            let owner = self.env.kinds[kind].name;
            let full = if name == owner {
                name.clone()
            } else {
                format!("{owner}.{name}")
            };
            let context = Context::Thread(kind, thread);
            let code = self.code(context, full, Instruction::Stop, |lower| {
                lower.block(body);
                lower.emit.yield_at_entry(lower.is_timed());
                lower.export_names();
            });
            if self.env.kinds[kind].threads[thread].background {
                self.env.annotations.background.push(code);
            }
            threads.push(ThreadKind {
                name,
                code,
                stopped,
            });
        }
        let decl = self.env.decl;
        let source = self.env.kinds[kind].text.source;
        let items = decl.items(source);
        let mut handlers: Vec<Handler> = Vec::new();
        let mut on_restart = None;
        for item in items {
            match &item.node {
                Item::OnNotice { name, value, body } => {
                    self.handler(kind, name, value.as_ref(), body, &mut handlers);
                }
                Item::OnRestart(body) => {
                    let name = self.env.kinds[kind].name;
                    on_restart = self.on_restart(Context::Handler(kind), name, body);
                }
                _ => {}
            }
        }
        self.check_single_restart(items, source);
        let known = &self.env.kinds[kind];
        ClientKind {
            name: known.name.to_string(),
            state: known.state.iter().map(variable).collect(),
            handlers,
            any_pace: known.any_pace,
            is_lockstep: known.is_lockstep,
            threads,
            on_restart,
        }
    }

    fn handler(
        &mut self,
        kind: usize,
        name: &ast::Name,
        value: Option<&ast::Name>,
        body: &ast::Block,
        handlers: &mut Vec<Handler>,
    ) {
        let mut notice = None;
        let full = format!("{}: on notice {}", self.env.kinds[kind].name, name.node);
        let code = self.code(Context::Handler(kind), full, Instruction::End, |lower| {
            notice = lower.lookup_notification(name);
            if let Some(value) = value {
                lower.notice_value(value, notice);
            }
            lower.block(body);
        });
        let Some(notice) = notice else {
            return;
        };
        if handlers.iter().any(|other| other.notice == notice) {
            let title = format!(
                "there are two handlers for the notice {}",
                quoted(&name.node)
            );
            self.report.error(&name.span, title);
        }
        handlers.push(Handler {
            notice,
            takes_value: value.is_some(),
            code,
        });
    }

    /// Checks that need all routines.
    fn check(&mut self, services: &TiSlice<ServiceId, Service>, restarts: &BTreeSet<CodeId>) {
        if self.report.quiet {
            return;
        }
        let delays = self.env.decl.services.iter();
        let delays: Vec<_> = delays.map(|service| service.delay).collect();
        let contexts = self.contexts.iter().zip(&self.bounded);
        for ((number, code), (context, bounded)) in self.codes.iter_enumerated().zip(contexts) {
            let is_thread = matches!(context, Context::Thread(..));
            paths::check(code, is_thread, bounded, services, self.report);
            check_delays(code, *context, services, &delays, self.report);
            if restarts.contains(&number) {
                sends_at_restart(code, services, &delays, self.report);
            }
        }
    }
}

/// Removes the yield points of calls that cannot take time. A thread's initial yield point always stays.
fn remove_instant_yield_points(program: &mut Program) {
    for index in program.codes.keys() {
        let is_thread = program.threads.iter().any(|thread| thread.code == index);
        let code = &program.codes[index];
        let mut points = code.rests.clone();
        points.retain(|point| match &code.lines[usize::from(point.pc)] {
            Instruction::Call(call) if point.pc != code.rests_first() => {
                program.callee(call).waits || is_thread && fails_at_any_time(program, call)
            }
            _ => true,
        });
        program.codes[index].rests = points;
    }
}

/// Rejects calls and notifications that the service's delay setting cannot support.
fn check_delays(
    code: &Code,
    context: Context,
    services: &TiSlice<ServiceId, Service>,
    delays: &[Option<Delay>],
    report: &mut Diagnostics,
) {
    report.source = Some(code.source);
    for (line, span) in code.lines.iter().zip(&code.spans) {
        if let (Instruction::Notify { .. }, Owner::Service(service)) = (line, context.owner())
            && delays[service].is_some_and(|delay| delay.endless)
        {
            let name = &services[ServiceId::from(service)].name;
            report
                .error(
                    span,
                    format!("`{name}` sends notifications, so its message delay must have a limit"),
                )
                .note(
                    "a notification has the message delay of its service, and this service's \
                     delay is unlimited",
                )
                .help(add_delay(name, "and for example", "delay = [1, 3]"));
        }
        let (call, sent) = match line {
            Instruction::Call(call) => (call, false),
            Instruction::Send(call) => (call, true),
            _ => continue,
        };
        let service = &services[call.service];
        let operation = &service.operations[usize::from(call.operation)];
        if !operation.waits {
            continue;
        }
        let full = format!("`{}.{}`", service.name, operation.name);
        let has_delay = delays[usize::from(call.service)].is_some();
        let help = add_delay(&service.name, "and", "delay = [1, 1]");
        if let (Context::Handler(_), false) = (context, sent) {
            report
                .error(
                    span,
                    format!("{full} can block, but a handler must finish in one step"),
                )
                .help("call the operation from a thread instead");
        } else if sent && !has_delay {
            report
                .error(
                    span,
                    format!(
                        "{full} can block, so `send` cannot be used with it while messages \
                         arrive instantly"
                    ),
                )
                .note("give the service a message delay")
                .help(help);
        }
    }
}

/// Rejects a `send` in `on restart` to a service with a delay. Repeated restarts within a tick could otherwise send an unbounded
/// number of messages.
fn sends_at_restart(
    code: &Code,
    services: &TiSlice<ServiceId, Service>,
    delays: &[Option<Delay>],
    report: &mut Diagnostics,
) {
    report.source = Some(code.source);
    for (line, span) in code.lines.iter().zip(&code.spans) {
        let Instruction::Send(call) = line else {
            continue;
        };
        if delays[usize::from(call.service)].is_some() {
            let name = &services[call.service].name;
            report
                .error(
                    span,
                    format!(
                        "`on restart` cannot send to `{name}`, because that service has a \
                         message delay"
                    ),
                )
                .note("`on restart` runs instantly, so it cannot do anything that takes time")
                .help("send the request in the first step of a thread instead");
        }
    }
}

/// The yield points of a routine: each instruction that ends a step or can wait, and the start of a thread.
fn yield_points(
    code: &Code,
    labels: &[Option<std::rc::Rc<str>>],
    is_thread: bool,
) -> Vec<YieldPoint> {
    let mut points: Vec<YieldPoint> = Vec::new();
    let first = is_thread.then(|| code.rests_first());
    for (position, line) in code.lines.iter().enumerate() {
        let pc: Pc = to_id(position);
        if line.ends_step() || line.can_wait() || first == Some(pc) {
            points.push(YieldPoint {
                pc,
                label: label(code, labels, position),
                forget: DeadVariables::default(),
            });
        }
    }
    points
}

/// The label of the step that follows a yield point. It is the label directly after a wait, or else the enclosing label.
fn label(code: &Code, labels: &[Option<std::rc::Rc<str>>], position: usize) -> Option<String> {
    let own = || labels[position].as_deref().map(str::to_string);
    match &code.lines[position] {
        Instruction::Wait { .. }
        | Instruction::WaitUntil(_)
        | Instruction::WaitAny
        | Instruction::NextTick => {
            let mut at = position + 1;
            for _ in 0..code.lines.len() {
                match code.lines.get(at) {
                    Some(Instruction::Jump(to)) => at = usize::from(*to),
                    Some(Instruction::Step) => return labels[at].as_deref().map(str::to_string),
                    _ => break,
                }
            }
            own()
        }
        _ => own(),
    }
}

impl Lower<'_, '_> {
    /// Lowers a guard. It is re-evaluated continually, so it cannot choose or create ids.
    pub(super) fn guard_condition(&mut self, condition: &ast::SpannedExpr) -> Expr {
        let typed = self.yes_no(condition);
        if !typed.expr.is_deterministic() {
            let title = "the condition of `when` or `wait until` cannot use `any` or `fresh id`";
            self.report.error(&condition.span, title).help(
                "name the value before the condition, as in `for any client c, when …`, or \
                     choose it in a statement",
            );
        }
        typed.expr
    }

    /// Lowers the binders, the guard and the deadline of a rule, action or fault. A binder over a collection ranges over all values
    /// of the members' type, and adds a test of membership to the guard.
    fn action_header(
        &mut self,
        binders: &[ast::Binder],
        condition: Option<&ast::SpannedExpr>,
        within: Option<&ast::SpannedExpr>,
    ) -> Header {
        let saved = self
            .no_calls
            .replace("calls are not allowed in this condition");
        let mut domains = Vec::new();
        let mut members = Vec::new();
        for binder in binders {
            if !self.may_declare(&binder.name) {
                continue;
            }
            let (domain, ty, of) = match &binder.over {
                ast::Domain::Type(ty) => {
                    let owner = self.context.owner();
                    let (domain, member) =
                        type_exprs::domain(self.env, &owner, ty, self.report).unzip();
                    (domain, member, None)
                }
                ast::Domain::Members(of) => match self.collection(of) {
                    Some((place, member, _)) => {
                        let domain = self.domain_of(&member, of);
                        (domain, Some(member), Some(place))
                    }
                    None => (None, None, None),
                },
            };
            let (Some(domain), Some(ty)) = (domain, ty) else {
                continue;
            };
            let local = self.temporary(&binder.name.node, Some(ty.clone()));
            self.scope
                .push((binder.name.node.clone(), Binding::Local(local)));
            domains.push(domain);
            if let Some(place) = of {
                let member = Expr::Load(self.local_place(local, ty));
                members.push(Expr::In(Box::new(member), place));
            }
        }
        let typed = condition.map(|condition| self.guard_condition(condition));
        self.no_calls = saved;
        let always = Expr::Value(crate::program::Literal::YesNo(true));
        let own = typed.filter(|condition| *condition != always);
        let all = members.into_iter().chain(own);
        let condition = all
            .reduce(|one, other| Expr::And(Box::new(one), Box::new(other)))
            .unwrap_or(always);
        (domains, condition, self.max_delay(within))
    }

    /// The domain of a collection's members.
    fn domain_of(&mut self, ty: &Type, of: &ast::SpannedExpr) -> Option<Domain> {
        let domain = as_domain(ty);
        if domain.is_none() {
            let title = format!(
                "`for any` cannot be used with this collection, because each member is {}",
                type_name(ty)
            );
            self.report
                .error(&of.span, title)
                .note("`for any` only works with clients, servers, numbers and choices")
                .help("pick a member in the body of the rule instead: `any p in … where …`");
        }
        domain
    }

    /// Declares the variable `name` of `on notice … with name`, which receives the value of the notice.
    fn notice_value(&mut self, name: &ast::Name, notice: Option<u8>) {
        if !self.may_declare(name) {
            return;
        }
        let known = notice.map(|notice| self.env.notices[usize::from(notice)].value.clone());
        if let Some(None) = known
            && !self.report.quiet
        {
            self.report
                .error(&name.span, "this notification does not carry a value")
                .help("leave out `with …`");
        }
        let local = self.temporary(&name.node, known.flatten());
        self.scope.push((name.node.clone(), Binding::Local(local)));
    }
}

fn add_delay(service: &str, conjunction: &str, delay: &str) -> Help {
    let table = format!("[network.{service}]");
    let sentence = format!("write `{table}` {conjunction} `{delay}`");
    Help::new(Change::AddTable, &sentence, &[&format!("{table}\n{delay}")])
}
