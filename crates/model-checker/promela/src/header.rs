//! The comment at the top of an exported file: how to run it, and what SPIN's result means.
//!
//! Invariant: it states every limit of a proof that does not fail an assertion.
//!
//! SPIN is another model checker, and Promela is its language. The invariant means that if something can keep a run without errors
//! from being a proof, then it either fails an assertion or is mentioned in this comment.

use fencepost_language::program::Program;
use fencepost_language::program::properties::PropertyKind;
use fencepost_semantics::interpreter::may_stop_time;
use fencepost_semantics::property::CheckSet;
use fencepost_semantics::static_cutoffs::known_in_advance;

use crate::model::{Model, define};
use crate::syntax::comment;

/// SPIN's default limit on the state vector, in bytes.
const VECTOR_SIZE: usize = 1_024;

/// What the header of an exported file says about the model.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Head {
    /// The model's name.
    pub name: String,
    /// The file that it comes from, or the command that wrote it.
    pub source: String,
    /// The numbers of states and transitions, if they are known.
    pub counts: Option<(u64, u64)>,
}

pub(crate) fn header(head: &Head, program: &Program, asked: CheckSet, model: &Model) -> String {
    let mut title = vec![format!("{}: a Fencepost model in Promela", head.name)];
    if !head.source.is_empty() {
        title.push(format!("from {}", head.source));
    }
    let sections = [
        title,
        usage(head, model),
        properties(program, asked),
        limits(program, asked, model),
        legend(program),
    ];
    let sections = sections.map(|lines| {
        lines
            .iter()
            .map(|it| format!(" * {}\n", comment(it)))
            .collect::<String>()
    });
    format!("/*\n{} */\n\n", sections.join(" *\n"))
}

fn usage(head: &Head, model: &Model) -> Vec<String> {
    let vector = match model.vector_size {
        ..VECTOR_SIZE => String::new(),
        size => format!(" -DVECTORSZ={}", (size + 1).next_multiple_of(VECTOR_SIZE)),
    };
    let mut lines = vec![
        "To explore all states and print every violation:".into(),
        "  spin -o2 -o3 -a model.pml".into(),
        format!("  cc -O2 -DSAFETY -DNOREDUCE -DPRINTF{vector} -o pan pan.c"),
        "  ./pan -m10000000 -w26".into(),
        "-o2 keeps write-only variables in the state, and -o3 turns off statement merging.".into(),
        "\"states, stored\" is the number of states without reductions, monitors included.".into(),
        "\"transitions\" counts one extra for the initial state, and one for each line \"discarded\".".into(),
    ];
    if let Some((states, transitions)) = head.counts {
        lines.push(format!(
            "Expected: {states} states, {transitions} transitions ({} for SPIN).",
            u128::from(transitions) + 1
        ));
    }
    lines
}

fn properties(program: &Program, asked: CheckSet) -> Vec<String> {
    let names: Vec<_> = asked.iter().map(|it| it.id(program).name()).collect();
    let mut lines = vec![format!("Asked: {}.", names.join(", "))];
    if program
        .selected_property()
        .is_some_and(|it| it.kind == PropertyKind::Reachable)
    {
        lines.push("This is a reachability goal: \"violated\" means that it is reached.".into());
    }
    if let Some(define) = asked
        .iter()
        .find(|it| !it.is_liveness())
        .map(|it| define(it.id(program).name()))
    {
        lines.extend([
            "For a counterexample, make a property an assertion (-DCHECK_ALL asserts them all):"
                .into(),
            format!("  spin -o2 -o3 -D{define} -a model.pml"),
            "Compile with -DREACH, run ./pan -i for a short trail, and replay it:".into(),
            format!("  spin -o2 -o3 -D{define} -t -g model.pml"),
        ]);
    }
    lines
}

fn limits(program: &Program, asked: CheckSet, model: &Model) -> Vec<String> {
    let mut lines = vec!["A model error fails an assertion. So does a limit of the checker, after a line \"unknown\".".into()];
    let liveness = asked.iter().filter(|it| it.is_liveness());
    lines.extend(liveness.map(|it| {
        format!(
            "Not checked: {}, a liveness property.",
            it.id(program).name()
        )
    }));
    if may_stop_time(program) {
        lines.push("Not checked: that no cycle of urgent actions stops time.".into());
    }
    if model.discards {
        lines.extend([
            "A discarded transition (cut_off_) leads to the initial state. After a line \"discarded: bound\",".into(),
            "a proof holds only within that bound, and is vacuous if the bound removes every relevant event.".into(),
        ]);
    }
    for class in program.classes.iter().filter(|it| !it.ranks) {
        lines.push(format!(
            "Bound: {} counts up to {}.",
            class.members.join(", "),
            class.bound
        ));
    }
    if program.without_merged_notices().is_some() {
        lines.extend([
            "Assumed: merging the waiting notices of an idempotent handler hides no violation."
                .into(),
            "Export with --exact-notices for a proof without this assumption.".into(),
        ]);
    }
    let safety = asked.iter().filter(|it| !it.is_liveness()).collect();
    for cutoff in known_in_advance(program, safety) {
        let reason = cutoff.reason();
        lines.push(format!(
            "WARNING: a run without violations is not a proof, because {reason}."
        ));
    }
    lines
}

fn legend(program: &Program) -> Vec<String> {
    let numbered = |names: Vec<String>| {
        (0..)
            .zip(names)
            .map(|(at, name)| format!("{at} is {name}"))
            .collect::<Vec<_>>()
            .join(", ")
    };
    let mut lines = vec![
        "A variable holds its value minus the lowest of its type. If it can be `none`, that is 0 and".into(),
        "the other values start at 1.".into(),
    ];
    if !program.clients.is_empty() {
        lines.push(format!(
            "Clients: {}.",
            numbered(program.clients.iter().map(|it| it.name.clone()).collect())
        ));
    }
    for thread in program.threads.keys() {
        let steps = program.thread_code(thread).rests.iter();
        let steps = steps.map(|it| {
            it.label
                .clone()
                .unwrap_or_else(|| format!("instruction {}", it.pc))
        });
        lines.push(format!(
            "Steps of {}: {}.",
            program.thread_name(thread),
            numbered(steps.chain(["stopped".into()]).collect())
        ));
    }
    lines
}
