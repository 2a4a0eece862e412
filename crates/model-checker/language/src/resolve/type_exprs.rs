//! Resolves type expressions, domains, initial values, and references to locks and data.
//!
//! A *domain* is a finite set of values that can be enumerated, such as all clients or `0..3`. A *choice* is an enumeration of
//! words. A *grant* is a variable that stores the holder of a lock, and a `data` variable is a value that a lock protects. A table
//! of locks or of data has consecutive ids, so its first id identifies it.

use fencepost_document::duration::checked;
use fencepost_document::help::{Change, Help};
use fencepost_document::wording::{counted, listed, quoted};

use super::constant::{self, NotConstant, Parameters, Value, dimensions};
use super::diagnostics::Diagnostics;
use super::env::{Env, SourceScope, initial_value_count};
use super::number::to_id;
use super::size;
use super::types::{as_domain, can_be_none, duration, initial, number, type_name};
use crate::program::timing::Nanos;
use crate::program::{DataId, Domain, Literal, LockId, ServerId, ServiceId, Type};
use crate::syntax::ast::{self, Expr, Span, Spanned, SpannedExpr, TypeExpr, at};
use crate::syntax::{hints, limits};

/// Whose code or declaration is being resolved. The number is the index of the service, the kind of client or the node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Owner {
    Service(usize),
    Kind(usize),
    Node(usize),
    Property,
}

pub(super) fn text<'e, 'p>(env: &'e Env<'p>, owner: &Owner) -> Option<&'e SourceScope<'p>> {
    match owner {
        Owner::Service(service) => Some(&env.services[*service].text),
        Owner::Kind(kind) => Some(&env.kinds[*kind].text),
        Owner::Node(_) | Owner::Property => None,
    }
}

pub(super) fn parameters<'p>(env: &Env<'p>, owner: &Owner) -> Parameters<'p> {
    match text(env, owner) {
        Some(text) => text.parameters.clone(),
        None => env.decl.parameters.iter().collect(),
    }
}

pub(super) fn constant_number(
    env: &mut Env<'_>,
    owner: &Owner,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<i32> {
    let parameters = parameters(env, owner);
    let value = constant::number(expr, &parameters, &mut env.used);
    let value = value.map_err(|error| error.report(report)).ok()?;
    number_in_range(value, &expr.span, report)
}

/// Reports a constant that no variable can hold.
pub(super) fn number_in_range(value: i64, span: &Span, report: &mut Diagnostics) -> Option<i32> {
    if let Ok(value @ -30_000..=30_000) = i32::try_from(value) {
        return Some(value);
    }
    let error = report.error(span, format!("{value} is too large"));
    error.note("a number must be between -30000 and 30000");
    None
}

fn has_unit(env: &mut Env<'_>, owner: &Owner, expr: &SpannedExpr) -> bool {
    let value = constant::evaluate(expr, &parameters(env, owner), &mut env.used);
    value.is_ok_and(|it| it.is_duration())
}

fn constant_duration(
    env: &mut Env<'_>,
    owner: &Owner,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<Nanos> {
    let parameters = parameters(env, owner);
    constant::evaluate(expr, &parameters, &mut env.used)
        .and_then(|value| dimensions::as_duration((expr, &value), &parameters))
        .and_then(|exact| {
            let nanos = checked(exact.rounded());
            if let Some(table) = env.durations {
                table.note_rounding(exact, report.source, &expr.span);
            }
            nanos.map_err(|cause| NotConstant::new(&expr.span, cause))
        })
        .map_err(|error| error.report(report))
        .ok()
}

/// Resolves a written type. `name` is the variable that has the type, with a dotted path for a field of a record.
pub(super) fn type_of(
    env: &mut Env<'_>,
    owner: &Owner,
    ty: &Spanned<TypeExpr>,
    name: &str,
    report: &mut Diagnostics,
) -> Option<Type> {
    if report.has_exceeded_limit() {
        return None;
    }
    let resolved = match &ty.node {
        TypeExpr::YesNo => Some(Type::YesNo),
        TypeExpr::Range(low, high) if has_unit(env, owner, high) => {
            if constant_duration(env, owner, low, report)? != 0 {
                report.error(&low.span, "a range of durations must start at 0");
            }
            Some(duration())
        }
        TypeExpr::Range(low, high) => {
            let low = constant_number(env, owner, low, report)?;
            let high = constant_number(env, owner, high, report)?;
            if low > high {
                report
                    .error(&ty.span, format!("{low}..{high} is an empty range"))
                    .help("write the lower bound first");
                return None;
            }
            Some(number(low, high))
        }
        TypeExpr::Choice(words) => {
            let words: Vec<String> = words.iter().map(|word| word.node.clone()).collect();
            Some(Type::Choice {
                words,
                optional: false,
            })
        }
        TypeExpr::Client if env.has_only_actions() => {
            report.error(&ty.span, "the model has no clients").help(
                "use numbers for the processes, as in `1..3`, or add a `[client.NAME]` table",
            );
            None
        }
        TypeExpr::Client => Some(Type::Client),
        TypeExpr::Server(service) => server(env, owner, ty, service.as_ref(), report),
        TypeExpr::Id => Some(Type::Id),
        TypeExpr::Counter => {
            let full = match owner {
                Owner::Service(service) => format!("{}.{name}", env.services[*service].name),
                Owner::Kind(kind) => format!("{}.{name}", env.kinds[*kind].name),
                Owner::Node(node) => format!("{}.{name}", env.nodes[*node].name),
                Owner::Property => name.to_owned(),
            };
            let class = env.counters.add(full);
            if class.is_none() {
                report.exceed(limits::COUNTERS, &ty.span);
            }
            class.map(Type::Counter)
        }
        // The zeros in timers, instants, grants and data are placeholders. The real bounds and ids are filled in later.
        TypeExpr::Timer => Some(Type::Timer(0)),
        TypeExpr::Instant => Some(Type::Instant { past: 0, ahead: 0 }),
        TypeExpr::Grant => Some(Type::Grant(LockId(0))),
        TypeExpr::SharedGrant { .. } => {
            report
                .error(
                    &ty.span,
                    "only a variable of a service can be a shared grant",
                )
                .help("declare it under `state` in a service");
            None
        }
        TypeExpr::Data => Some(Type::Data(DataId(0))),
        TypeExpr::Copy(of) => named_data(env, owner, of, report).map(Type::Copy),
        TypeExpr::Queue(member, max) => {
            let max = at_most(env, owner, ty, max.as_deref(), "queue", report);
            let member = type_of(env, owner, member, name, report)?;
            Some(Type::Queue(Box::new(member), max?))
        }
        TypeExpr::Set(member, max) => {
            let max = at_most(env, owner, ty, max.as_deref(), "set", report);
            let member = type_of(env, owner, member, name, report)?;
            Some(Type::Set(Box::new(member), max?))
        }
        TypeExpr::Named(word) => record(env, owner, ty, word, name, report),
    }?;
    report
        .within(limits::TYPE_SIZE, size::values(env, &resolved), &ty.span)
        .then_some(resolved)
}

fn server(
    env: &Env<'_>,
    owner: &Owner,
    ty: &Spanned<TypeExpr>,
    service: Option<&ast::Name>,
    report: &mut Diagnostics,
) -> Option<Type> {
    match (service, owner) {
        (Some(name), _) => known_service(env, name, report).map(Type::Server),
        (None, Owner::Service(service)) => Some(Type::Server(to_id(*service))),
        (None, Owner::Kind(_) | Owner::Node(_) | Owner::Property) => {
            let error = report.error(&ty.span, "`server` needs a service name here");
            if let Some(service) = env.services.first() {
                error.help(format!(
                    "name the service, as in `server of {}`",
                    service.name
                ));
            }
            None
        }
    }
}

pub(super) fn known_service(
    env: &Env<'_>,
    name: &ast::Name,
    report: &mut Diagnostics,
) -> Option<ServiceId> {
    let found = env.service(&name.node);
    if found.is_none() {
        let names: Vec<&str> = env.services.iter().map(|one| one.name).collect();
        let title = format!("there is no service {}", quoted(&name.node));
        report.unknown(name, title, "available:", &names);
    }
    found
}

/// Resolves the capacity `at most n` of a queue or a set.
fn at_most(
    env: &mut Env<'_>,
    owner: &Owner,
    ty: &Spanned<TypeExpr>,
    max: Option<&SpannedExpr>,
    what: &str,
    report: &mut Diagnostics,
) -> Option<u8> {
    let Some(max) = max else {
        report
            .error(&ty.span, format!("this {what} needs a maximum size"))
            .help(format!("add `at most`, as in `{what} of … at most 3`"));
        return None;
    };
    let number = constant_number(env, owner, max, report)?;
    let bound = u8::try_from(number)
        .ok()
        .filter(|bound| (1..=64).contains(bound));
    if bound.is_none() {
        report
            .error(
                &max.span,
                format!("the maximum size of this {what} is out of range"),
            )
            .label("must be from 1 to 64");
    }
    bound
}

/// Resolves the record type that is called `word`, for the variable or field `name`.
fn record(
    env: &mut Env<'_>,
    owner: &Owner,
    ty: &Spanned<TypeExpr>,
    word: &str,
    name: &str,
    report: &mut Diagnostics,
) -> Option<Type> {
    let fields = text(env, owner).and_then(|text| text.records.get(word).copied());
    let Some(fields) = fields else {
        let error = report.error(&ty.span, format!("there is no type {}", quoted(word)));
        if let Some(suggestion) = hints::instead_of(word) {
            error.help(suggestion);
            return None;
        }
        let known = [
            "yes/no", "client", "server", "id", "counter", "timer", "instant", "grant", "data",
        ];
        error
            .note(format!(
                "the types are {}, ranges of numbers such as `0..9`, choices such as \
                     `waiting or done`, queues, sets and records",
                listed(known, "and")
            ))
            .nearest(word, known);
        return None;
    };
    // `name` has one dot for each record around this record.
    let depth = name.matches('.').count() + 1;
    if !report.within(limits::FIELDS, fields.len(), &ty.span)
        || !report.within(limits::RECORD_DEPTH, depth, &ty.span)
    {
        return None;
    }
    let mut values = 0;
    let mut resolved = Vec::new();
    for field in fields {
        if let Some(per) = field.per.first() {
            report.error(&per.span, "a record field cannot have a `per` clause");
        }
        let nested = format!("{name}.{}", field.name.node);
        // Rejects recursive records.
        if let TypeExpr::Named(inner) = &field.ty.node
            && depth > 4
        {
            report
                .error(&field.ty.span, format!("{} contains itself", quoted(inner)))
                .note(
                    "this error also appears if more than 5 records are nested directly inside \
                     each other",
                );
            return None;
        }
        let field_type = type_of(env, owner, &field.ty, &nested, report)?;
        if let Type::Grant(_) | Type::Data(_) = field_type {
            report.error(
                &field.ty.span,
                "a field of a record cannot have the type `grant` or `data`",
            );
            return None;
        }
        values += size::values(env, &field_type);
        if !report.within(limits::TYPE_SIZE, values, &field.name.span) {
            return None;
        }
        resolved.push((field.name.node.clone(), field_type));
    }
    Some(Type::Record(resolved))
}

const BOUNDED: &str = "the allowed types are `client`, `server`, ranges of numbers such as `0..3`, choices and \
     `yes/no`";

/// The values of a type that can be enumerated, and the type itself.
pub(super) fn domain(
    env: &mut Env<'_>,
    owner: &Owner,
    ty: &Spanned<TypeExpr>,
    report: &mut Diagnostics,
) -> Option<(Domain, Type)> {
    let member = type_of(env, owner, ty, "", report)?;
    let Some(domain) = as_domain(&member) else {
        let title = format!(
            "{} cannot be used here, because Fencepost cannot list all its possible values",
            type_name(&member)
        );
        report.error(&ty.span, title).note(BOUNDED);
        return None;
    };
    Some((domain, member))
}

pub(super) fn initial_value(
    env: &mut Env<'_>,
    owner: &Owner,
    ty: &Type,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<Literal> {
    if let Type::Table(_, member) = ty {
        let value = initial_value(env, owner, member, expr, report)?;
        return Some(Literal::Each(Box::new(value)));
    }
    let wrong = |report: &mut Diagnostics| {
        report
            .error(&expr.span, "invalid initial value")
            .label(format!("{} is expected", type_name(ty)));
        None
    };
    match (&expr.node, ty) {
        (Expr::None, ty) if can_be_none(ty) => Some(match ty {
            Type::Grant(_) => Literal::Empty,
            _ => Literal::None,
        }),
        (Expr::Name(word), _) if word == "any" => any(env, ty, &expr.span, report),
        (Expr::Pick(pick), _) if !pick.first && pick.condition.is_none() => {
            any(env, ty, &expr.span, report)
        }
        (Expr::Name(word), Type::Choice { words, .. }) if words.contains(word) => words
            .iter()
            .position(|one| one == word)
            .map(|position| Literal::Choice(to_id(position))),
        _ if ty.is_duration() => {
            let nanos = constant_duration(env, owner, expr, report)?;
            env.durations?.note_stated(nanos);
            Some(Literal::Number(env.durations?.storable(nanos)?.into()))
        }
        (_, Type::Number { low, high, .. }) => {
            let value = constant_number(env, owner, expr, report)?;
            if !(*low..=*high).contains(&value) {
                report.error(
                    &expr.span,
                    format!("{value} is not in the range {low}..{high}"),
                );
                return None;
            }
            Some(Literal::Number(value))
        }
        (_, Type::Server(service)) => {
            let name = Expr::Name(env.services[usize::from(*service)].name.to_string());
            let number = match &expr.node {
                Expr::Index(base, number) if base.node == name => number,
                _ => expr,
            };
            let number = constant_number(env, owner, number, report)?;
            server_literal(env, *service, number, &expr.span, report)
        }
        (_, Type::Counter(_)) => match constant_number(env, owner, expr, report)? {
            0 => Some(initial(ty)),
            _ => wrong(report),
        },
        (_, Type::YesNo | Type::Choice { .. }) => {
            let parameters = parameters(env, owner);
            match (constant::evaluate(expr, &parameters, &mut env.used), ty) {
                (Ok(Value::YesNo(value)), Type::YesNo) => Some(Literal::YesNo(value)),
                (Ok(Value::Word(word)), Type::Choice { words, .. }) => words
                    .iter()
                    .position(|one| *one == word)
                    .map(|position| Literal::Choice(to_id(position)))
                    .or_else(|| wrong(report)),
                (Ok(_), _) => wrong(report),
                (Err(error), _) => {
                    error.report(report);
                    None
                }
            }
        }
        _ => wrong(report),
    }
}

/// The largest number of values from which the initial value `any` may choose.
const MAX_CHOICES: usize = 255;

fn any(env: &Env<'_>, ty: &Type, span: &ast::Span, report: &mut Diagnostics) -> Option<Literal> {
    match initial_value_count(env, ty) {
        Some(1..=MAX_CHOICES) => return Some(Literal::Any),
        Some(0) => report.error(
            span,
            format!(
                "`= any` must choose {}, but the model does not have one",
                type_name(ty)
            ),
        ),
        Some(values) => report
            .error(
                span,
                format!("`= any` would choose among {values} values, which is too many"),
            )
            .note(format!("the limit is {MAX_CHOICES}")),
        None => report
            .error(
                span,
                format!("{} cannot have the initial value `any`", type_name(ty)),
            )
            .note(BOUNDED)
            .help(Help::new(
                Change::Remove,
                "leave out `{}`, and choose the value in the code",
                &["= any"],
            )),
    };
    None
}

/// Resolves `store.value`, or `value` within its service, to the field's first id.
pub(super) fn named_data(
    env: &Env<'_>,
    owner: &Owner,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<DataId> {
    let own = match owner {
        Owner::Service(service) => Some(*service),
        Owner::Kind(_) | Owner::Node(_) | Owner::Property => None,
    };
    let (service, field) = named_field(env, own, expr, report)?;
    let source = env.decl.services[service].source;
    // The variables of other services may not be declared yet.
    let mut position = env
        .data
        .iter()
        .position(|data| usize::from(data.service) == service)
        .unwrap_or(0);
    for (_, declared) in env.decl.state_fields(source) {
        if declared.ty.node != TypeExpr::Data {
            continue;
        }
        if declared.name.node == field.node {
            return Some(to_id(position));
        }
        let shape = env.shapes.get(&to_id(position))?;
        position += shape.total(env.services[service].servers);
    }
    let names = env.data.iter().map(|data| data.name.as_str());
    let error = report.error(
        &field.span,
        format!(
            "{} is not a `data` variable of that service",
            quoted(&field.node)
        ),
    );
    if !env.data.is_empty() {
        error.note(format!("available: {}", listed(names, "and")));
    }
    None
}

/// Resolves `service.variable` to the index of the service and the variable's name. `own` is the service whose code is being
/// resolved, if any, and is used if no service is named.
fn named_field(
    env: &Env<'_>,
    own: Option<usize>,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<(usize, ast::Name)> {
    match &expr.node {
        Expr::Field(base, field) => {
            let Expr::Name(service) = &base.node else {
                report.error(&base.span, "the name of a service is expected here");
                return None;
            };
            let name = at(service.clone(), base.span.clone());
            let service = known_service(env, &name, report)?;
            Some((usize::from(service), field.clone()))
        }
        Expr::Name(field) => match own {
            Some(service) => Some((service, at(field.clone(), expr.span.clone()))),
            None => {
                let has = |service: &usize| env.fields(*service).any(|one| one.name == *field);
                let service = (0..env.services.len()).find(has);
                let error = report.error(&expr.span, "this variable needs the name of its service");
                if let Some(service) = service {
                    let service = env.services[service].name;
                    error.help(Help::write(&format!("{service}.{field}")));
                }
                None
            }
        },
        Expr::Error => {
            report.has_failed = true;
            None
        }
        _ => {
            let title = "expected `service.variable`";
            report.error(&expr.span, title);
            None
        }
    }
}

/// Resolves a lock field to its first id and number of entries.
pub(super) fn named_lock(
    env: &Env<'_>,
    own: Option<usize>,
    expr: &SpannedExpr,
    report: &mut Diagnostics,
) -> Option<(LockId, usize)> {
    let (mut base, mut indices) = (expr, Vec::new());
    while let Expr::Index(table, index) = &base.node {
        indices.push(index);
        base = table;
    }
    let (service, field) = named_field(env, own, base, report)?;
    let Some(mut first) = env.lock(service, &field.node) else {
        let names: Vec<&str> = env.locks.iter().map(|lock| lock.name.as_str()).collect();
        let title = format!("{} is not a lock of that service", quoted(&field.node));
        report.unknown(&field, title, "available:", &names);
        return None;
    };
    let mut ty = env
        .fields(service)
        .find(|one| one.name == field.node)
        .map(|one| &one.ty)?;
    for index in indices.into_iter().rev() {
        let Type::Table(Domain::Number(low, high), row) = ty else {
            report.error(
                &index.span,
                "this lock is not a table that is indexed by numbers",
            );
            return None;
        };
        let Some(offset) = (*low..=*high).position(|it| index.node == Expr::Number(it.into()))
        else {
            let title = format!(
                "the index must be a number from {low} to {high}, and cannot be a variable"
            );
            report
                .error(&index.span, title)
                .note("Fencepost must know which lock is meant before the model runs");
            return None;
        };
        first = to_id(
            offset
                .saturating_mul(env.lock_count(row))
                .saturating_add(first.into()),
        );
        ty = row;
    }
    Some((first, env.lock_count(ty)))
}

/// The server with this number. Numbers count from 1, as in traces.
pub(super) fn server_literal(
    env: &Env<'_>,
    service: ServiceId,
    number: i32,
    span: &Span,
    report: &mut Diagnostics,
) -> Option<Literal> {
    let service = &env.services[usize::from(service)];
    let server = ServerId::try_from(number - 1).ok();
    let server = server.filter(|it| *it < service.servers);
    if server.is_none() {
        let title = format!("{} does not have a server {number}", quoted(service.name));
        let servers = counted(service.servers, "server");
        report
            .error(span, title)
            .note(format!("the service has {servers}, numbered from 1"));
    }
    server.map(Literal::Server)
}
