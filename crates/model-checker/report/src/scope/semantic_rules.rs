//! The rules of the model language that leave out behaviour of real systems. A report lists each rule as an assumption, but only for
//! the models in which the rule can matter.
//!
//! A *notice* is a notification that a service sends to a client, and a *handler* is the client's code that runs on such an event.
//! A *tick* is the unit of time of a model without real durations. The *adversary* is the part of a model that lists its faults. A
//! fault whose `count`, `times` or `budget` is `Some(0)` is turned off.

use fencepost_language::analysis::repeated_writes::continued_writes;
use fencepost_language::program::{
    ClientId, CodeId, Instruction, LockId, LossKind, Program, ThreadId, Type,
};
use fencepost_loader::Model;
use fencepost_semantics::property::Property;
use indexmap::{IndexMap, IndexSet};

use crate::hints::evidence::line_of;

pub(crate) const ACTIONS: &str = "each action is atomic, and may happen at any time or never";

/// What the storage table's row for a crash assumes about a write that takes less than a second.
pub(crate) fn slow_start_up(model: &Model) -> Option<String> {
    (model.work.is_some() && model.storage_faults.has_slow_start_up)
        .then(|| "a crashed process restarts only after its write has arrived".to_owned())
}

/// Returns one phrase for each rule that applies. The rules for messages without a delay are in `assumptions.rs` instead.
pub(crate) fn rules(model: &Model) -> Vec<String> {
    let program = &*model.program;
    // A thread that can be delayed has an `await` with a timeout.
    let awaits_late = threads(program).any(|thread| {
        let mut lines = program.thread_code(thread).lines.iter();
        can_be_delayed(program, thread)
            && lines.any(|it| {
                matches!(
                    it,
                    Instruction::Await {
                        within: Some(_),
                        ..
                    }
                )
            })
    });
    let notifies = program
        .reachable_lines()
        .any(|it| matches!(it, Instruction::Notify { .. }));
    // A handler sends to a service whose messages have a delay.
    let shares_connection = clients(program).any(|client| {
        let mut lines = handlers(program, client).flat_map(|it| &program.codes[it].lines);
        lines.any(|it| matches!(it, Instruction::Send(call) if program.network.delay(call.service).is_some()))
    });
    let mut jumps = program.adversary.clocks.jumps.iter();
    let jumps_ahead =
        program.timing.is_some() && jumps.any(|it| it.times != Some(0) && it.ahead > 0);
    let renews = Property::ForeignRelease.not_asked(program).is_none()
        && program.locks.keys().any(|it| program.may_extend(it));
    let rules = [
        (program.has_actions(), ACTIONS),
        (
            renews,
            "acquiring a lock that the client still holds counts as a renewal, so it does not \
             make an earlier release late",
        ),
        (notifies, "only crashes and partitions lose notifications"),
        (
            awaits_late,
            "a delayed `await` still receives a notification that arrives after its timeout",
        ),
        (
            shares_connection,
            "handlers send on the connection of their client's first thread",
        ),
        (
            jumps_ahead,
            "if one clock jump ends several timers, they end in any order",
        ),
    ];
    let rules = applying(rules).into_iter().map(str::to_string);
    let rules = rules.chain(of_writes(program).into_iter().map(str::to_string));
    let rules = start_of_tick(program).into_iter().chain(rules);
    rules
        .chain(slow_start_up(model))
        .chain(annotated(model))
        .chain(unassigned_locals(model))
        .collect()
}

/// Describes the behaviour that is allowed only because the model's annotations declare it as intended.
pub(crate) fn annotated(model: &Model) -> impl Iterator<Item = String> {
    marks(model)
        .into_iter()
        .chain(crate::scope::work_assumptions::of(model))
}

/// Describes the lines with `indefinitely`, at which a holder may keep a lock forever. The lines are grouped by the locks that they
/// name.
fn marks(model: &Model) -> IndexSet<String> {
    let (program, mut lines) = (&model.program, IndexMap::<_, IndexSet<_>>::new());
    for mark @ (code, pc) in &program.annotations.indefinitely {
        let named = program
            .annotations
            .marked_locks
            .get(mark)
            .into_iter()
            .flatten();
        let name = |locks: &Vec<LockId>| {
            Vec::from_iter(
                locks
                    .iter()
                    .map(|it| format!("`{}`", program.locks[*it].name)),
            )
            .join(" or ")
        };
        let line = line_of(model, *code, *pc);
        lines
            .entry(Vec::from_iter(named.map(name)).join(" and "))
            .or_default()
            .insert(line);
    }
    let phrase = |(locks, lines): (String, IndexSet<String>)| {
        let locks = if locks.is_empty() { "its lock" } else { &locks };
        format!(
            "a holder may keep {locks} indefinitely at line {}",
            Vec::from_iter(lines).join(" or ")
        )
    };
    lines.into_iter().map(phrase).collect()
}

/// Says which value a local variable has at each line that can read it before it is assigned.
fn unassigned_locals(model: &Model) -> IndexSet<String> {
    let reads = model.program.unassigned_reads().into_iter().map(|read| {
        let line = line_of(model, read.code, read.pc);
        let value = match &read.local.ty {
            Type::Choice { words, .. } => format!("`{}`", words[0]),
            _ => "the lowest value that any line assigns".to_string(),
        };
        format!(
            "`{}` is {value} if line {line} reads it before it is assigned",
            read.local.name
        )
    });
    reads.collect()
}

/// The rules that decide the properties of writes.
fn of_writes(program: &Program) -> Vec<&'static str> {
    let is_asked = |property: Property| property.not_asked(program).is_none();
    // A write can be repeated, because a fault other than a lost request can strike an operation that writes.
    let repeats = program.adversary.losses.iter().any(|rule| {
        let operations = &program.services[rule.service].operations;
        let writes = (0..)
            .zip(operations)
            .any(|(at, it)| rule.operation.is_none_or(|of| of == at) && !it.can_write.is_empty());
        writes && rule.what != LossKind::Request && rule.budget != Some(0)
    });
    let is_replicated = program.data.iter().any(|it| it.server > Some(0));
    applying([
        (
            !program.writes_without_under().is_empty() && is_asked(Property::StaleOverwrite),
            "a write before the first grant counts as an unlocked write, but never as a stale \
             write",
        ),
        (
            program.can_answer_without_writing() && is_asked(Property::FalseRejection),
            "a successful response without a write is not a rejection",
        ),
        (
            repeats && is_asked(Property::LostUpdate),
            "a repeated write counts as based on its first copy",
        ),
        (
            is_replicated && is_asked(Property::LostUpdate),
            if has_continued_write(program) {
                "equal calls with the same snapshot count as the same write on each replica"
            } else {
                "replicas get the same write only from the same call"
            },
        ),
    ])
}

/// Whether some thread spreads one write over several calls, which the monitors treat as the same write.
fn has_continued_write(program: &Program) -> bool {
    threads(program).any(|thread| {
        let mut values = program.data.keys();
        values.any(|data| !continued_writes(program, thread, data).is_empty())
    })
}

/// Lists the events that can happen only at the start of a tick. Returns `None` for a model with real durations.
fn start_of_tick(program: &Program) -> Option<String> {
    let adversary = &program.adversary;
    let events = applying([
        (!program.network.is_instant(), "messages arrive"),
        (
            adversary.pauses.iter().any(|it| it.count != Some(0)),
            "pauses end",
        ),
        (
            adversary.partition.iter().any(|it| it.count != Some(0)),
            "partitions end",
        ),
        (
            adversary
                .machines()
                .into_iter()
                .any(|it| adversary.can_be_down(it)),
            "machines recover",
        ),
        (
            adversary.clocks.jumps.iter().any(|it| it.times != Some(0)),
            "clocks jump",
        ),
    ]);
    let events = match events.split_last().filter(|_| program.timing.is_none())? {
        (last, []) => (*last).to_string(),
        (last, others) => format!("{} and {last}", others.join(", ")),
    };
    Some(format!("{events} at the start of a tick"))
}

/// The steps that test a timer or a clock and then write, serve or have an effect, in code that can be delayed.
pub(crate) fn atomic_steps(model: &Model) -> Vec<String> {
    let program = &*model.program;
    let of_threads = threads(program)
        .filter(|it| can_be_delayed(program, *it))
        .map(|it| program.threads[it].code);
    let of_handlers = clients(program)
        .filter(|it| program.allows_pause(&program.pauses_of_client(*it)))
        .flat_map(|it| handlers(program, it));
    let mut steps = IndexSet::new();
    for id in of_threads.chain(of_handlers).collect::<IndexSet<_>>() {
        let code = &program.codes[id];
        for pc in program.atomic_time_tests(id) {
            let line = line_of(model, id, pc);
            let label = (0..pc)
                .rev()
                .filter(|it| code.lines[usize::from(*it)] == Instruction::Step)
                .find_map(|it| code.label_of_step(it));
            steps.insert(format!("`{}` (line {line})", label.unwrap_or(&code.name)));
        }
    }
    steps.into_iter().collect()
}

/// Takes pairs of a condition and a phrase, and returns the phrases whose condition is true.
pub(crate) fn applying<const N: usize>(phrases: [(bool, &'static str); N]) -> Vec<&'static str> {
    phrases
        .into_iter()
        .filter_map(|(applies, phrase)| applies.then_some(phrase))
        .collect()
}

/// Whether any amount of time can pass between two steps of the thread, because it runs at any pace or can be paused.
fn can_be_delayed(program: &Program, thread: ThreadId) -> bool {
    program.kind_of_thread(thread).any_pace
        || program.allows_pause(&program.pauses_of_thread(thread))
}

fn threads(program: &Program) -> impl Iterator<Item = ThreadId> {
    program.threads.keys()
}

fn clients(program: &Program) -> impl Iterator<Item = ClientId> {
    program.clients.keys()
}

/// A client's handlers, including `on restart`.
fn handlers(program: &Program, client: ClientId) -> impl Iterator<Item = CodeId> {
    program.kinds[usize::from(program.clients[client].kind)].other_codes()
}
