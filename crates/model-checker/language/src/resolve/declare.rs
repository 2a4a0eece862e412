//! The declaration pass, which builds the symbol table (`Env`) before the code of any routine is translated.
//!
//! It collects the services with their operations, the clients, the nodes on which clients run, and all their variables. A *kind* is
//! the code and the parameters that several copies of a client share. A field of type `grant` is a lock, and a field of type `data`
//! is a *protected value*, whose reads and writes the properties track. A `per` clause makes a field a table, whose indexes form a
//! *domain*. Each entry of such a table is a separate lock or protected value with its own id.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::help::{Change, Help};
use fencepost_document::wording::{listed, quoted};

use super::diagnostics::{Diagnostics, head};
use super::duration_table::DurationTable;
use super::env::{
    ClientEnv, Counters, Env, KindEnv, NodeEnv, OperationEnv, Procedure, ServiceEnv, Shape,
    SourceScope, ThreadEnv, VariableEnv, innermost, members,
};
use super::names::{RESERVED, check_name};
use super::number::to_id;
use super::type_exprs::{self, Owner};
use super::types::initial;
use super::{sharing, size};
use crate::program::{DataField, DataId, Domain, Lock, LockId, ServerId, Sharing, TiVec, Type};
use crate::resolve::declaration::{ModelDecl, Parameter};
use crate::syntax::ast::{self, Item, StateKind};
use crate::syntax::limits;

pub(super) fn declare<'p>(
    decl: &'p ModelDecl,
    durations: Option<&'p DurationTable>,
    report: &mut Diagnostics,
) -> Env<'p> {
    let mut env = Env {
        decl,
        durations,
        services: Vec::new(),
        kinds: Vec::new(),
        nodes: Vec::new(),
        clients: Vec::new(),
        locks: TiVec::new(),
        sharing: Sharing::default(),
        data: TiVec::new(),
        shapes: BTreeMap::new(),
        notices: Vec::new(),
        effects: Vec::new(),
        counters: Counters::default(),
        locals: BTreeMap::new(),
        assigned: BTreeMap::new(),
        read: BTreeSet::new(),
        used: BTreeSet::new(),
        initialised_by_parameter: BTreeSet::new(),
        records: BTreeMap::new(),
        procedure_params: BTreeMap::new(),
        used_procedures: BTreeSet::new(),
        tokens: BTreeMap::new(),
        growing: None,
        lengths: Vec::new(),
        promises: Vec::new(),
        changed: false,
        untyped_is_none: false,
        shift: 0,
        code_size: 0,
        state_size: 0,
        crashes: Vec::new(),
        partition: None,
        properties: &[],
        property_scope: SourceScope {
            parameters: decl.parameters.iter().collect(),
            ..SourceScope::default()
        },
        assertions: Vec::new(),
        annotations: Default::default(),
        thread_names: BTreeMap::new(),
    };
    for parameter in all_parameters(decl) {
        if let Some(words) = &parameter.one_of
            && words.len() > limits::WORDS.max
        {
            report.exceed_in_declaration(limits::WORDS, parameter.place);
        }
        if RESERVED.contains(&parameter.name.as_str()) {
            let title = format!(
                "{} is a reserved word, so it cannot be a name",
                quoted(&parameter.name)
            );
            report
                .in_declaration(parameter.place, title)
                .note(format!("reserved words: {}", listed(RESERVED, "and")));
        }
    }
    for service in &decl.services {
        let mut text = source_scope(decl, service.source, &service.parameters, report);
        // A service is lenient if it comes from the library.
        if service.lenient {
            // The names in a library component must not clash with the model's parameters, so the component sees only its own
            // parameters and the model's step time.
            let step = decl
                .parameters
                .iter()
                .filter(|known| known.name == crate::program::timing::STEP_KEY);
            text.parameters = service.parameters.iter().chain(step).collect();
        }
        env.services.push(ServiceEnv {
            name: &service.name,
            servers: service.servers.max(1),
            lenient: service.lenient,
            text,
            state: Vec::new(),
            shared: Vec::new(),
            operations: Vec::new(),
        });
    }
    clients(&mut env, decl, report);
    size::check_machines(&env, report);
    for service in 0..env.services.len() {
        protected(&mut env, service, report);
    }
    // From here on, the ids of services, threads, nodes, locks and protected values must fit their types.
    if report.has_exceeded_limit() {
        return env;
    }
    // For each lock, the longest lease (or guaranteed lease) found so far, and whether some lease never expires.
    env.lengths = vec![(0, false); env.locks.len()];
    env.promises = vec![(0, false); env.locks.len()];
    for service in 0..env.services.len() {
        service_state(&mut env, service, report);
        sharing::exclusions(&mut env, service, report);
    }
    guards(&mut env, report);
    for service in 0..env.services.len() {
        operations(&mut env, service, report);
    }
    for kind in 0..env.kinds.len() {
        client_state(&mut env, kind, report);
    }
    for node in &decl.nodes {
        node_state(&mut env, node, report);
    }
    for service in 0..env.services.len() {
        super::returned_words::declare(&mut env, service, report);
    }
    env.crashes = super::adversary::crashes(decl, &env, report);
    env.partition = super::adversary::partition(decl, &env, report);
    env
}

pub(super) fn all_parameters(decl: &ModelDecl) -> impl Iterator<Item = &Parameter> {
    let copies = decl.clients.iter().flat_map(|client| &client.copies);
    decl.parameters
        .iter()
        .chain(decl.services.iter().flat_map(|service| &service.parameters))
        .chain(copies.flat_map(|copy| &copy.parameters))
}

/// What a text declares for itself: records and procedures.
fn source_scope<'p>(
    decl: &'p ModelDecl,
    source: u16,
    own: &'p [Parameter],
    report: &mut Diagnostics,
) -> SourceScope<'p> {
    report.source = Some(source);
    let mut text = SourceScope {
        source,
        parameters: own.iter().chain(&decl.parameters).collect(),
        records: BTreeMap::new(),
        procedures: BTreeMap::new(),
    };
    for item in decl.items(source) {
        match &item.node {
            Item::Record { name, fields } => {
                let known = text.records.insert(&name.node, fields);
                known
                    .iter()
                    .for_each(|_| report_duplicate(name, "record", report));
            }
            Item::Procedure { name, params, body } => {
                check_name(name, &text.parameters, report);
                let procedure = Procedure { name, params, body };
                if text.procedures.insert(&name.node, procedure).is_some() {
                    report_duplicate(name, "procedure", report);
                }
            }
            _ => {}
        }
    }
    text
}

fn report_duplicate(name: &ast::Name, what: &str, report: &mut Diagnostics) {
    let title = format!("there are two {what}s named {}", quoted(&name.node));
    report.error(&name.span, title);
}

/// Declares the clients, groups their copies into kinds, and numbers their nodes. A client without `on` has a node of its own name.
fn clients<'p>(env: &mut Env<'p>, decl: &'p ModelDecl, report: &mut Diagnostics) {
    let mut nodes: Vec<String> = Vec::new();
    let mut node = |name: &str| {
        let known = nodes.iter().position(|one| one == name);
        known.unwrap_or_else(|| {
            nodes.push(name.to_string());
            nodes.len() - 1
        })
    };
    for client in &decl.clients {
        let first = env.kinds.len();
        // Copies are of one kind if they have the same parameters, and see the variables of the same node.
        let mut groups = Vec::new();
        for copy in &client.copies {
            let of_copy: Vec<_> = copy
                .parameters
                .iter()
                .map(|one| (one.name.as_str(), &one.value))
                .collect();
            let on = client.node_of(copy);
            let of_copy = (of_copy, on);
            let known = groups.iter().position(|group| *group == of_copy);
            let group = known.unwrap_or_else(|| {
                groups.push(of_copy);
                env.kinds.push(kind(decl, client, &copy.parameters, report));
                groups.len() - 1
            });
            // Identical copies share their code, so a use of a parameter counts for all.
            env.clients.push(ClientEnv {
                name: copy.name.clone(),
                kind: first + group,
                node: node(on.unwrap_or(&copy.name)),
            });
            env.kinds[first + group].node = on.map(&mut node);
        }
    }
    for named in &decl.nodes {
        node(&named.name);
    }
    env.nodes = nodes
        .into_iter()
        .map(|name| NodeEnv {
            name,
            state: Vec::new(),
        })
        .collect();
}

fn kind<'p>(
    decl: &'p ModelDecl,
    client: &'p crate::resolve::declaration::ClientDecl,
    own: &'p [Parameter],
    report: &mut Diagnostics,
) -> KindEnv<'p> {
    let text = source_scope(decl, client.source, own, report);
    let mut threads: Vec<ThreadEnv<'p>> = Vec::new();
    for item in decl.items(client.source) {
        match &item.node {
            Item::Thread {
                name,
                stopped,
                background,
                body,
            } => {
                if let Some(name) = name {
                    check_name(name, &text.parameters, report);
                    if threads.iter().any(|thread| thread.name == name.node) {
                        report_duplicate(name, "thread", report);
                    }
                }
                let named = name.as_ref().map_or(&client.name, |name| &name.node);
                threads.push(ThreadEnv {
                    name: named.clone(),
                    stopped: *stopped,
                    background: *background,
                    body,
                });
            }
            Item::Operation { .. } | Item::When { .. } | Item::Fault { .. } => {
                misplaced(
                    item,
                    "can only be declared in a service, and not in a client",
                    report,
                );
            }
            _ => {}
        }
    }
    if !reject_actions(decl, client.source, report) && threads.is_empty() {
        let title = format!(
            "the code of the client {} does not have any statements to run",
            quoted(&client.name)
        );
        report
            .error(&(0..0), title)
            .help("write what the client does, starting for example with `loop` or `thread NAME`");
    }
    KindEnv {
        name: &client.name,
        text,
        state: Vec::new(),
        threads,
        node: None,
        any_pace: client.any_pace,
        is_lockstep: client.is_lockstep,
    }
}

/// Reports the actions in the code of a client or node. Returns whether there are any.
fn reject_actions(decl: &ModelDecl, source: u16, report: &mut Diagnostics) -> bool {
    for (_, header) in decl.actions(source) {
        report
            .error(header, "an action can only be declared in a service")
            .help(
                "to let a client do something at any time, write a thread with `wait any` in a \
                 `loop`",
            );
    }
    decl.actions(source).next().is_some()
}

fn misplaced(item: &ast::Spanned<Item>, why: &str, report: &mut Diagnostics) {
    report.error(&head(&item.span), format!("this {why}"));
}

/// Declares the locks and protected values of a service.
fn protected(env: &mut Env<'_>, service: usize, report: &mut Diagnostics) {
    let decl = env.decl;
    let source = decl.services[service].source;
    report.source = Some(source);
    for (kind, field) in decl.state_fields(source) {
        let shared = kind == StateKind::Shared;
        let (owner, span) = (Owner::Service(service), &field.name.span);
        match field.ty.node {
            ast::TypeExpr::Grant | ast::TypeExpr::SharedGrant { .. } => {
                let permits = sharing::permits(env, service, field, report);
                let domains = domains(env, &owner, field, report);
                let total = entries(env, &domains).saturating_add(env.locks.len());
                if !report.within(limits::LOCKS, total, span) {
                    return;
                }
                let names = names_of(env, service, &field.name.node, None, &domains);
                for name in names {
                    let lock = Lock {
                        name,
                        service: to_id(service),
                        shared,
                        quorum: quorum(env, service, shared),
                        longest: Some(0),
                    };
                    if let Some(permits) = permits {
                        env.sharing.permits.insert(to_id(env.locks.len()), permits);
                    }
                    env.locks.push(lock);
                }
            }
            ast::TypeExpr::Data => {
                let domains = domains(env, &owner, field, report);
                let servers = if shared {
                    1
                } else {
                    env.services[service].servers
                };
                let count = entries(env, &domains);
                let total = count
                    .saturating_mul(servers.into())
                    .saturating_add(env.data.len());
                if !report.within(limits::PROTECTED_VALUES, total, span) {
                    return;
                }
                let first = to_id::<DataId>(env.data.len());
                for server in 0..servers {
                    let prefix = (servers > 1).then_some(server);
                    for name in names_of(env, service, &field.name.node, prefix, &domains) {
                        env.data.push(DataField {
                            name,
                            service: to_id(service),
                            server: (!shared).then_some(server),
                            guard: None,
                        });
                    }
                }
                let shape = Shape {
                    count: to_id(count),
                    of_each_server: !shared,
                };
                env.shapes.insert(first, shape);
            }
            _ => {}
        }
    }
}

/// The number of entries of a table, saturating.
fn entries(env: &Env<'_>, domains: &[Domain]) -> usize {
    let sizes = domains.iter().map(|it| members(env, it).max(1));
    sizes.fold(1, usize::saturating_mul)
}

/// How many servers must grant a lock. A shared field exists only once for all servers, so its quorum is 1.
fn quorum(env: &Env<'_>, service: usize, shared: bool) -> u8 {
    let servers = env.services[service].servers;
    match env.decl.services[service].quorum {
        _ if shared => 1,
        Some(quorum) => quorum,
        None => servers / 2 + 1,
    }
}

fn domains(
    env: &mut Env<'_>,
    owner: &Owner,
    field: &ast::Declaration,
    report: &mut Diagnostics,
) -> Vec<Domain> {
    field
        .per
        .iter()
        .filter_map(|per| Some(type_exprs::domain(env, owner, per, report)?.0))
        .collect()
}

/// `lock.owner`, or `locks.owner[2]` for each index.
fn names_of(
    env: &Env<'_>,
    service: usize,
    field: &str,
    server: Option<ServerId>,
    domains: &[Domain],
) -> Vec<String> {
    let name = env.services[service].name;
    let base = match server {
        Some(server) => format!("{name}[{}].{field}", server + 1),
        None => format!("{name}.{field}"),
    };
    let mut names = vec![base];
    for domain in domains {
        let indices: Vec<String> = match domain {
            Domain::Client => env.clients.iter().map(|one| one.name.clone()).collect(),
            Domain::Number(low, high) => (*low..=*high).map(|n| n.to_string()).collect(),
            Domain::YesNo => vec!["no".to_string(), "yes".to_string()],
            Domain::Server(_) => (1..=members(env, domain)).map(|n| n.to_string()).collect(),
            Domain::Choice(words) => (0..words.len()).map(|n| n.to_string()).collect(),
        };
        names = names
            .iter()
            .flat_map(|name| indices.iter().map(move |index| format!("{name}[{index}]")))
            .collect();
    }
    names
}

/// Declares the variables of a service, and puts the ids of its locks and protected values into their types.
fn service_state(env: &mut Env<'_>, service: usize, report: &mut Diagnostics) {
    let decl = env.decl;
    let source = decl.services[service].source;
    report.source = Some(source);
    let mut locks = first_of(
        env.locks.iter().map(|lock| usize::from(lock.service)),
        service,
    );
    let mut data = first_of(
        env.data.iter().map(|data| usize::from(data.service)),
        service,
    );
    let owner = Owner::Service(service);
    for (kind, field) in decl.state_fields(source) {
        let Some(mut variable) = variable(env, &owner, field, report) else {
            continue;
        };
        // Locks and protected values are numbered in the order of the text.
        let places = size::values(env, &variable.ty);
        match innermost_mut(&mut variable.ty) {
            Type::Grant(lock) => {
                *lock = to_id(locks);
                locks += env.lock_count(&variable.ty);
            }
            Type::Data(first) => {
                *first = to_id(data);
                let shape = env.shapes.get(first).copied();
                let each = shape.is_some_and(|shape| shape.of_each_server);
                let servers = usize::from(env.services[service].servers);
                data += places * if each { servers } else { 1 };
            }
            _ => {}
        }
        variable.survives = kind != StateKind::Volatile;
        if kind == StateKind::Durable {
            report
                .error(
                    &field.name.span,
                    "`durable state` cannot be used in a service",
                )
                .note(
                    "use `state`, which survives a restart of the server, or `volatile state`, \
                     which a restart resets",
                );
        }
        if let (StateKind::Volatile, Type::Data(_)) = (kind, innermost(&variable.ty)) {
            report
                .error(
                    &field.name.span,
                    "a `data` variable cannot be volatile, because protected data survives a \
                     restart",
                )
                .help("declare it under `state`; the lock that guards it can still be volatile");
        }
        check_unique(env.fields(service), field, report);
        let service = &mut env.services[service];
        let list = match kind {
            StateKind::Shared => &mut service.shared,
            StateKind::State | StateKind::Volatile | StateKind::Durable => &mut service.state,
        };
        list.push(variable);
    }
}

/// The position of a service's first lock or protected value, given the service of each lock or value.
fn first_of(mut services: impl Iterator<Item = usize>, service: usize) -> usize {
    services.position(|one| one == service).unwrap_or(0)
}

fn innermost_mut(ty: &mut Type) -> &mut Type {
    match ty {
        Type::Table(_, member) => innermost_mut(member),
        other => other,
    }
}

fn check_unique<'v>(
    mut others: impl Iterator<Item = &'v VariableEnv>,
    field: &ast::Declaration,
    report: &mut Diagnostics,
) {
    if let Some(other) = others.find(|other| other.name == field.name.node) {
        let title = format!("{} is declared twice", quoted(&field.name.node));
        report
            .error(&field.name.span, title)
            .beside(&other.span, "first defined here");
    }
}

fn variable(
    env: &mut Env<'_>,
    owner: &Owner,
    field: &ast::Declaration,
    report: &mut Diagnostics,
) -> Option<VariableEnv> {
    check_name(&field.name, &type_exprs::parameters(env, owner), report);
    check_shadowing(env, owner, &field.name, report);
    let mut ty = match field.ty.node {
        ast::TypeExpr::SharedGrant { .. } => {
            // A lock with several holders has one entry for each client. The id is 0 here, and `service_state` fills it in.
            Type::Table(Domain::Client, Box::new(Type::Grant(LockId(0))))
        }
        _ => type_exprs::type_of(env, owner, &field.ty, &field.name.node, report)?,
    };
    if field.guarded_by.is_some() && ty != Type::Data(DataId(0)) {
        report
            .error(
                &field.name.span,
                "`guarded by` can only be used with the type `data`",
            )
            .help(Help::new(Change::Remove, "leave out `{}`", &["guarded by"]));
    }
    for per in field.per.iter().rev() {
        let (domain, _) = type_exprs::domain(env, owner, per, report)?;
        ty = Type::Table(domain, Box::new(ty));
    }
    let values = size::values(env, &ty);
    env.state_size = env.state_size.saturating_add(values);
    if !report.within(limits::TYPE_SIZE, values, &field.name.span)
        || !report.within(limits::STATE_SIZE, env.state_size, &field.name.span)
    {
        return None;
    }
    let value = match &field.initial {
        None => initial(&ty),
        Some(expr) => {
            // Start with an empty set, to learn whether this initial value uses a parameter.
            let mut used_before = std::mem::take(&mut env.used);
            let value = type_exprs::initial_value(env, owner, &ty, expr, report);
            if !env.used.is_empty() {
                env.initialised_by_parameter.insert(field.name.node.clone());
            }
            env.used.append(&mut used_before);
            value?
        }
    };
    Some(VariableEnv {
        name: field.name.node.clone(),
        ty,
        initial: value,
        survives: true,
        span: field.name.span.clone(),
        index_words: field.per.iter().find_map(words_of).unwrap_or_default(),
    })
}

/// Rejects a variable that shadows a service or procedure.
fn check_shadowing(env: &Env<'_>, owner: &Owner, name: &ast::Name, report: &mut Diagnostics) {
    let procedures = type_exprs::text(env, owner).map(|text| &text.procedures);
    let what = if env.services.iter().any(|service| service.name == name.node) {
        "a service"
    } else if procedures.is_some_and(|known| known.contains_key(name.node.as_str())) {
        "a procedure"
    } else {
        return;
    };
    let title = format!("{} is the name of {what}", quoted(&name.node));
    report
        .error(&name.span, title)
        .help("choose a different name");
}

fn words_of(ty: &ast::Spanned<ast::TypeExpr>) -> Option<Vec<String>> {
    match &ty.node {
        ast::TypeExpr::Choice(words) => Some(words.iter().map(|word| word.node.clone()).collect()),
        _ => None,
    }
}

/// Records which lock guards each protected value. A table of values has either a single lock, or one lock for each entry.
fn guards(env: &mut Env<'_>, report: &mut Diagnostics) {
    let decl = env.decl;
    for service in 0..env.services.len() {
        let source = decl.services[service].source;
        report.source = Some(source);
        for (_, field) in decl.state_fields(source) {
            if field.ty.node != ast::TypeExpr::Data {
                continue;
            }
            let variable = env.fields(service).find(|one| one.name == field.name.node);
            let Some(Type::Data(first)) = variable.map(|one| innermost(&one.ty)) else {
                continue;
            };
            let first = usize::from(*first);
            let shape = env.shapes.get(&to_id(first)).copied();
            let is_table = shape.is_some_and(|shape| shape.count > 1);
            let guard = guard(env, service, field, is_table, report);
            let Some(((lock, locks), shape)) = guard.zip(shape) else {
                continue;
            };
            let total = shape.total(env.services[service].servers);
            let count = usize::from(shape.count);
            if locks > 1 && locks != count {
                report
                    .error(
                        &field.name.span,
                        "the data and its lock have different `per` clauses",
                    )
                    .help(
                        "give both the same `per` clause, or name a single lock that guards all \
                         entries",
                    );
                continue;
            }
            for (position, data) in env.data[DataId::from(first)..]
                .iter_mut()
                .take(total)
                .enumerate()
            {
                let offset = if locks > 1 { position % count } else { 0 };
                data.guard = Some(to_id(usize::from(lock) + offset));
            }
        }
    }
}

/// The first lock that guards a field, and how many there are.
fn guard(
    env: &Env<'_>,
    service: usize,
    field: &ast::Declaration,
    is_table: bool,
    report: &mut Diagnostics,
) -> Option<(LockId, usize)> {
    let Some(guarded_by) = &field.guarded_by else {
        let locks = env.locks.keys();
        let for_writing: Vec<LockId> = locks.filter(|it| !env.sharing.is_read_lock(*it)).collect();
        return match for_writing[..] {
            [] => None,
            [only] => Some((only, 1)),
            _ => {
                let title = format!(
                    "the model must say which lock guards {}",
                    quoted(&field.name.node)
                );
                let names = env.locks.iter().map(|lock| lock.name.as_str());
                // A table of values usually has a table of locks, and not one lock of that table.
                let example = match env.locks[LockId(0)].name.split_once('[') {
                    Some((table, _)) if is_table => table,
                    _ => &env.locks[LockId(0)].name,
                };
                report
                    .error(&field.name.span, title)
                    .note(format!(
                        "the model has several locks: {}",
                        listed(names, "and")
                    ))
                    .help(format!(
                        "name the lock after the type, as in `data guarded by {example}`"
                    ));
                None
            }
        };
    };
    type_exprs::named_lock(env, Some(service), guarded_by, report)
}

fn operations(env: &mut Env<'_>, service: usize, report: &mut Diagnostics) {
    let decl = env.decl;
    let source = decl.services[service].source;
    report.source = Some(source);
    for item in decl.items(source) {
        match &item.node {
            Item::Operation { name, params, body } => {
                let known = &env.services[service].operations;
                if !report.within(limits::DECLARATIONS, known.len() + 1, &name.span)
                    || !report.within(limits::ARGUMENTS, params.len(), &name.span)
                {
                    return;
                }
                if known.iter().any(|other| other.name.node == name.node) {
                    report_duplicate(name, "operation", report);
                    continue;
                }
                let owner = Owner::Service(service);
                let params = arguments(env, &owner, params, report);
                env.services[service].operations.push(OperationEnv {
                    name,
                    params,
                    body,
                    words: Vec::new(),
                    answers: None,
                    unreachable_values: Vec::new(),
                    has_no_reachable_return: false,
                    reads: None,
                    kept: false,
                });
            }
            Item::Thread { .. } | Item::OnNotice { .. } => {
                misplaced(
                    item,
                    "can only be declared in a client, and not in a service",
                    report,
                );
            }
            _ => {}
        }
    }
}

pub(super) fn arguments(
    env: &mut Env<'_>,
    owner: &Owner,
    params: &[ast::Param],
    report: &mut Diagnostics,
) -> Vec<VariableEnv> {
    let mut arguments: Vec<VariableEnv> = Vec::new();
    for param in params {
        let parameters = type_exprs::text(env, owner)
            .map(|text| text.parameters.clone())
            .unwrap_or_default();
        check_name(&param.name, &parameters, report);
        let is_namesake = |one: &&VariableEnv| one.name == param.name.node;
        let shadowed = match owner {
            Owner::Service(service) => env.fields(*service).find(is_namesake),
            Owner::Kind(kind) => env.kinds[*kind].state.iter().find(is_namesake),
            Owner::Node(_) | Owner::Property => None,
        };
        if let Some(shadowed) = shadowed {
            let title = format!(
                "{} is already the name of a variable",
                quoted(&param.name.node)
            );
            report
                .error(&param.name.span, title)
                .beside(&shadowed.span, "declared here")
                .help("choose a different name");
        }
        if arguments.iter().any(|one| one.name == param.name.node) {
            report_duplicate(&param.name, "argument", report);
        }
        // A placeholder type keeps the positions of later arguments.
        let ty = type_exprs::type_of(env, owner, &param.ty, &param.name.node, report)
            .unwrap_or(Type::YesNo);
        arguments.push(VariableEnv {
            name: param.name.node.clone(),
            initial: initial(&ty),
            ty,
            survives: true,
            span: param.name.span.clone(),
            index_words: Vec::new(),
        });
    }
    arguments
}

fn client_state(env: &mut Env<'_>, kind: usize, report: &mut Diagnostics) {
    let decl = env.decl;
    let source = env.kinds[kind].text.source;
    report.source = Some(source);
    let owner = Owner::Kind(kind);
    for (block, field) in decl.state_fields(source) {
        if let StateKind::Shared | StateKind::Volatile = block {
            report
                .error(
                    &field.name.span,
                    "a client can only declare variables under `state` or `durable state`",
                )
                .note("a client's `state` is the memory of its process, so a restart resets it");
        }
        let Some(mut variable) = variable(env, &owner, field, report) else {
            continue;
        };
        variable.survives = block == StateKind::Durable;
        refuse_protected(&variable, report);
        check_unique(env.kinds[kind].state.iter(), field, report);
        if let Some(thread) = env.kinds[kind]
            .threads
            .iter()
            .find(|thread| thread.name == variable.name)
            && thread.name != env.kinds[kind].name
        {
            let title = format!("{} is the name of a thread", quoted(&variable.name));
            report.error(&field.name.span, title);
        }
        env.kinds[kind].state.push(variable);
    }
}

fn refuse_protected(variable: &VariableEnv, report: &mut Diagnostics) {
    if let Type::Grant(_) | Type::Data(_) = innermost(&variable.ty) {
        report
            .error(
                &variable.span,
                "`grant` and `data` variables can only be declared in a service",
            )
            .help(
                "to keep a value that the client has read, declare a snapshot of the data, as in \
                 `copy of store.value`",
            );
    }
}

fn node_state(
    env: &mut Env<'_>,
    node: &crate::resolve::declaration::NodeDecl,
    report: &mut Diagnostics,
) {
    report.source = Some(node.source);
    let Some(position) = env.nodes.iter().position(|one| one.name == node.name) else {
        return;
    };
    let decl = env.decl;
    reject_actions(decl, node.source, report);
    for item in decl.items(node.source) {
        if !matches!(item.node, Item::State { .. } | Item::Action(_)) {
            misplaced(
                item,
                "cannot be declared in a node, because a node can only have `state`",
                report,
            );
        }
    }
    for (kind, field) in decl.state_fields(node.source) {
        let Some(mut variable) = variable(env, &Owner::Node(position), field, report) else {
            continue;
        };
        variable.survives = kind == StateKind::Durable;
        refuse_protected(&variable, report);
        check_unique(env.nodes[position].state.iter(), field, report);
        env.nodes[position].state.push(variable);
    }
}
