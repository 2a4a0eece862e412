//! The resolver: checks names, types and bounds, folds parameters and lowers syntax trees to a
//! [`Program`].
//!
//! Declarations are collected first. Ranges of locals, reply types and counter classes are then
//! inferred by fixed-point iteration: all code is lowered with diagnostics suppressed until nothing
//! changes. If reachable code still has no type, inference resumes with the rule that a value without a
//! type is `none`. A final pass reports errors and produces the program.
//!
//! A *counter* is an unbounded number, such as a fencing token, and counters that are compared with or assigned to one another form
//! a *counter class*. A *timed* model has real durations instead of ticks, and is resolved with a `DurationTable`.

mod adversary;
mod annotation_sites;
mod backoff;
mod call;
mod call_failure;
mod clocks;
mod constant;
mod counters;
pub mod declaration;
mod declare;
mod diagnostics;
mod duration_table;
mod durations;
mod emit;
mod env;
mod expr;
mod first_member;
mod growth;
mod growth_source;
mod initial_state;
mod lower;
mod names;
mod number;
mod paths;
mod place;
mod program;
mod property;
mod reads;
mod returned_words;
mod servers;
mod sharing;
mod size;
mod state_words;
mod statement;
mod summary;
mod tabulation;
mod thresholds;
mod time_stamps;
mod type_exprs;
mod types;
mod unused;

#[cfg(test)]
mod tests;

pub use types::{can_be_none, how_to_avoid_none, type_name};

use fencepost_document::wording::quoted;

use crate::analysis::live_variables;
use crate::program::{ClassId, CounterClass, Lock, LockId, Program, TiVec, Type};
use declaration::{Dependency, LocatedDiagnostic, ModelDecl, Parameter, PropertyDecl};
use diagnostics::Diagnostics;
use duration_table::DurationTable;
pub use duration_table::{Remark, RemarkKind, resolve_timed};
use env::Env;

/// The number of inference passes after which a range that still grows counts as unbounded.
const MAX_PASSES: usize = 40;

/// The highest counter value that is explored without rank normalisation, which replaces the values of counters by their order.
const COUNTER_BOUND: u16 = 15;

/// Resolves a model.
///
/// # Errors
/// All independent errors, in source order.
pub fn resolve(decl: &ModelDecl) -> Result<Program, Vec<LocatedDiagnostic>> {
    resolve_with(decl, &[])
}

/// Resolves a model and its `[property]` tables.
///
/// # Errors
/// The same errors as for [`resolve`].
pub fn resolve_with(
    decl: &ModelDecl,
    properties: &[PropertyDecl],
) -> Result<Program, Vec<LocatedDiagnostic>> {
    resolve_once(decl, properties, None)
}

/// Resolves a model with a fixed table of durations, which is `None` for a model in ticks.
fn resolve_once(
    decl: &ModelDecl,
    properties: &[PropertyDecl],
    durations: Option<&DurationTable>,
) -> Result<Program, Vec<LocatedDiagnostic>> {
    let mut report = Diagnostics::default();
    let mut env = declare::declare(decl, durations, &mut report);
    env.properties = properties;
    // Invalid declarations would cause spurious errors in code.
    if !report.is_empty() {
        return Err(report.into_sorted());
    }
    infer(&mut env, &mut report);
    // The caller starts again with a table that has the missing durations.
    if report.has_exceeded_limit() || durations.is_some_and(DurationTable::is_incomplete) {
        return Err(report.into_sorted());
    }
    let classes = close(&mut env);
    env.used_procedures.clear();
    env.assigned.clear();
    let mut program = lower_all(&mut env, &mut report);
    report.reject_omission();
    if let Some(rule) = program.ambiguous_pause_gap() {
        let title =
            "this pause rule cannot have a `gap`, because another rule pauses the same thread";
        let error = report.in_declaration(decl.adversary.pauses[rule].place, title);
        error.help("let only one pause rule apply to each client");
    }
    clocks::check_names(decl, &program, &mut report);
    program.adversary.clocks = clocks::clocks(decl, &program, &mut report);
    if report.is_empty() {
        // Another error may hide a use.
        unused(&env, &mut report);
        unused::unread(&env, &mut report);
        initial_state::too_many(&env, &mut report);
    }
    if !report.is_empty() {
        return Err(report.into_sorted());
    }
    program.classes = classes;
    program.locks = locks(&env);
    size::check_promises(&env, &program, &mut report);
    size::count_versions(&env, &mut program, &mut report);
    if report.has_exceeded_limit() {
        return Err(report.into_sorted());
    }
    program.queue_notices();
    live_variables::fill(&mut program);
    if durations.is_none() {
        program.delay_notifications();
    }
    if let Err(service) = program.allocate_links() {
        size::report_links(&program, service, &mut report);
    }
    program.add_contenders();
    program.add_workers();
    program.number_writes();
    size::check_state(&env, &program, &mut report);
    if durations.is_some() {
        thresholds::fill(&mut program, &mut report);
    }
    if !report.is_empty() {
        return Err(report.into_sorted());
    }
    program.find_requests();
    if durations.is_none() {
        program.bound_instants(env.shift, clocks::max_skew(decl));
    }
    Ok(program)
}

/// Runs one pass over all code and all properties.
fn lower_all(env: &mut Env<'_>, report: &mut Diagnostics) -> Program {
    report.begin_pass();
    let mut program = program::program(env, report);
    program.annotations = std::mem::take(&mut env.annotations).locate(&program.codes);
    property::add_all(env, report, &mut program);
    program
}

/// Repeats passes, with their errors discarded, until no type changes.
fn infer(env: &mut Env<'_>, report: &mut Diagnostics) {
    report.quiet = true;
    for round in 0..=MAX_PASSES {
        env.changed = false;
        env.growing = None;
        lower_all(env, report);
        if !env.changed && !env.untyped_is_none && report.has_unexplained_omission() {
            env.untyped_is_none = true;
            env.changed = true;
        }
        if !env.changed || report.has_exceeded_limit() {
            break;
        }
        if round == MAX_PASSES {
            report.quiet = false;
            env.growing.take().unwrap_or_default().report(report);
        }
    }
    report.quiet = false;
}

/// Gives the classes of counters their final numbers.
fn close(env: &mut Env<'_>) -> TiVec<ClassId, CounterClass> {
    let (map, members) = env.counters.close();

    env.for_each_type(|ty| {
        env::for_each_class(ty, &mut |class: &mut ClassId| {
            *class = map.get(usize::from(*class)).copied().unwrap_or(ClassId(0));
        });
    });
    members
        .into_iter()
        .map(|members| CounterClass {
            members,
            ranks: true,
            bound: COUNTER_BOUND,
        })
        .collect()
}

/// The model's locks, each with the longest time for which a lease is promised. That time is `None` if a promise never expires.
fn locks(env: &Env<'_>) -> TiVec<LockId, Lock> {
    let mut locks = env.locks.clone();
    for service in 0..env.services.len() {
        for variable in env.fields(service) {
            let Type::Grant(first) = env::innermost(&variable.ty) else {
                continue;
            };
            let first = usize::from(*first);
            let count = env.lock_count(&variable.ty);
            let (longest, endless) = env.promises.get(first).copied().unwrap_or_default();
            for lock in locks.iter_mut().skip(first).take(count) {
                lock.longest = (!endless).then_some(longest);
            }
        }
    }
    locks
}

/// Reports unused parameters and procedures.
fn unused(env: &Env<'_>, report: &mut Diagnostics) {
    let is_used = |parameter: &Parameter| parameter.used || env.used.contains(&parameter.place);
    for parameter in declare::all_parameters(env.decl) {
        // Identical copies share code, which uses the first copy's parameter.
        let of_copies = env.decl.clients.iter().find_map(|client| {
            let parameters = || client.copies.iter().flat_map(|copy| &copy.parameters);
            let is_own = parameters().any(|own| own.place == parameter.place);
            is_own.then(|| parameters().any(|own| own.name == parameter.name && is_used(own)))
        });
        if !is_used(parameter) && of_copies != Some(true) {
            let title = format!("the parameter {} is never used", quoted(&parameter.name));
            report
                .in_declaration(parameter.place, title)
                .depends_on(Dependency::AllCode)
                .help("use the parameter in the code, or remove it");
        }
    }
    let texts = env
        .services
        .iter()
        .map(|service| &service.text)
        .chain(env.kinds.iter().map(|kind| &kind.text));
    for text in texts {
        report.source = Some(text.source);
        for (name, procedure) in &text.procedures {
            let key = (text.source, (*name).to_string());
            if !env.used_procedures.contains(&key) {
                let title = format!("the procedure {} is never called", quoted(name));
                report
                    .error(&procedure.name.span, title)
                    .depends_on(Dependency::AllCode);
            }
        }
    }
}
