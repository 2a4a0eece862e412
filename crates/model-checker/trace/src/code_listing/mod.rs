//! A model's code, with marks on the lines on which a violation depends.
//!
//! `execution` relates the lines of a step to its reads and writes, `relevance` selects among them, `effects` and
//! `values` say what each did, and `blocks` has the text.
//! All texts are printable, but not escaped for markup.
//!
//! A *mark* says that a step of the counterexample executed a line, and what the line did. The *slice* is the set of steps on which
//! the violation depends. To *fold* steps is to replace a series of similar steps by a count.

mod blocks;
mod effects;
mod execution;
mod relevance;
mod values;

use fencepost_document::collections::OrderBy;
use fencepost_document::wording::counted;
use fencepost_language::program::Machine;
use fencepost_loader::Source;
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::CheckId;

use crate::narrate::grouped;
use crate::rounding::rounded;
use crate::rule::Rule;
use crate::slice::Slice;
use crate::{Trace, phrase, timers};
use execution::{Execution, LineId};

/// The code of a model, marked for one trace.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct CodeListing {
    /// The code of each service and client, in the order of the file.
    pub blocks: Vec<CodeBlock>,
}

/// The code of a service or client.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeBlock {
    /// "service lock", "client worker", "storage procedures of client worker".
    pub title: String,
    /// Where the user finds the lines: a path, or "the output of `fencepost models redlock`".
    pub file: String,
    /// All of its lines.
    pub lines: Vec<CodeLine>,
}

/// A line of code.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CodeLine {
    /// The line's number in [`CodeBlock::file`], from 1. The procedures of a storage are in no file, and count from their start.
    pub number: usize,
    /// The text of the line, with its indentation.
    pub text: String,
    /// The marked steps that executed the line, in order.
    pub marks: Vec<Mark>,
}

/// The execution of a line in one step.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The position of the step in the trace.
    pub position: usize,
    /// Who takes the step: "A", "A.renewer", "lock\[2\]". An operation runs for its caller.
    pub who: String,
    /// What this line did: "owner: nobody → A (no end)", "refused". Empty if its text says it all.
    pub effects: Vec<String>,
}

/// A step and its marked lines, in the order of their execution.
struct MarkedStep<'a> {
    execution: Execution<'a>,
    lines: Vec<LineId>,
    /// The number of similar steps before it that get no marks.
    folded: usize,
}

impl CodeListing {
    /// Marks the lines on which the violation of `violated` depends. Without a violation, it marks the lines of the last step.
    /// `sources` are the source texts of the model.
    #[must_use]
    pub fn of(trace: &Trace, violated: Option<CheckId>, sources: &[Source]) -> CodeListing {
        let trace = &*rounded(trace);
        let slice = violated.and_then(|it| Slice::of(trace, it));
        let slice = slice.map(|it| with_timers(trace, it));
        let positions = match &slice {
            Some(slice) => Vec::from_iter(slice.steps.iter().copied()),
            None => Vec::from_iter(trace.steps.len().checked_sub(1)),
        };
        let steps = positions.into_iter().filter_map(|position| {
            let execution = Execution::of(trace, position, sources);
            let lines = relevance::lines(&execution, slice.as_ref());
            (!lines.is_empty()).then_some(MarkedStep {
                execution,
                lines,
                folded: 0,
            })
        });
        let steps = match &slice {
            Some(slice) => fold(trace, slice, steps),
            None => steps.collect(),
        };

        let mut blocks = blocks::of(trace.program(), sources);
        for step in &steps {
            let position = step.execution.position;
            for (index, line) in step.lines.iter().enumerate() {
                let mut effects = effects::of(&step.execution, *line);
                if index == 0 {
                    effects.extend(history(trace, step));
                }
                let parts = blocks
                    .iter_mut()
                    .filter(|(source, _)| *source == line.source);
                let mut lines = parts.flat_map(|(_, block)| &mut block.lines);
                if let Some(line) = lines.nth(line.index) {
                    line.marks.push(Mark {
                        position,
                        who: who(trace, position),
                        effects,
                    });
                }
            }
        }
        CodeListing {
            blocks: blocks.into_iter().map(|it| it.1).collect(),
        }
    }
}

/// Adds to the slice the last start of each timer that decides the violation. No step reads the timer of a `hold while`, so the
/// slice does not have its restarts.
fn with_timers(trace: &Trace, mut slice: Slice) -> Slice {
    for period in timers::deciding(trace, Some(&slice.steps)) {
        if period.started < slice.length {
            slice.add_store(period.started, period.timer);
        }
    }
    slice
}

/// Shortens a series of steps in which someone takes the same way through the code, such as heartbeats. It keeps the first step,
/// the last step, and the steps that are part of the violation, have a fault or gain a lock.
fn fold<'a>(
    trace: &Trace,
    slice: &Slice,
    steps: impl Iterator<Item = MarkedStep<'a>>,
) -> Vec<MarkedStep<'a>> {
    let classes = grouped(steps.map(|it| {
        let position = it.execution.position;
        ((who(trace, position), &trace.steps[position].lines), it)
    }));
    let mut kept = Vec::new();
    for (_, class) in classes {
        let (last, mut folded) = (class.len() - 1, 0);
        for (index, step) in class.into_iter().enumerate() {
            let position = step.execution.position;
            let stands_out = slice.witness.contains(&position)
                || trace.steps[position].faults > 0
                || !trace.steps[position].began.is_empty();
            if index == 0 || index == last || stands_out {
                let folded = std::mem::take(&mut folded);
                kept.push(MarkedStep { folded, ..step });
            } else {
                folded += 1;
            }
        }
    }
    kept.order_by(|it| it.execution.position);
    kept
}

/// Describes what precedes a step and has no mark of its own: a pause, or similar steps that were folded.
fn history(trace: &Trace, step: &MarkedStep<'_>) -> impl Iterator<Item = String> {
    let (program, position) = (trace.program(), step.execution.position);
    let follows_pause = matches!(trace.steps[position].event, Event::Act { thread, .. } if {
        let acts = |it: &Event| matches!(it, Event::Act { thread: it, .. } if *it == thread);
        let targets = program.pauses_of_thread(thread);
        let earlier = trace.steps[..position].iter().rev();
        let mut since = earlier.take_while(|it| !acts(&it.event));
        since.any(|it| targets.iter().any(|target| it.after.paused.contains(target)))
    });
    let folded = format!("after {}", counted(step.folded, "similar step"));
    let pause = follows_pause.then(|| "after a pause".to_string());
    pause.into_iter().chain((step.folded > 0).then_some(folded))
}

fn who(trace: &Trace, position: usize) -> String {
    let program = trace.program();
    let of_thread = |thread| {
        let client = phrase::name(program, program.client_of(thread));
        match phrase::thread_of_several(program, thread) {
            Some(name) => format!("{client}.{name}"),
            None => client,
        }
    };
    let event = &trace.steps[position].event;
    if let Some(rule) = Rule::of(program, event) {
        return phrase::plain(&match rule.server {
            Some(server) => program.machine_name(Machine::Server(rule.service, server)),
            None => program.services[rule.service].name.clone(),
        });
    }
    phrase::plain(&match *event {
        Event::Act { thread, .. } | Event::Proceed { thread, .. } => of_thread(thread),
        Event::Deliver { message, .. } => of_thread(program.sender(message)),
        Event::Handle { client, .. } => phrase::name(program, client),
        Event::Restart { machine, .. } | Event::Recover { machine, .. } => {
            program.machine_name(machine)
        }
        // No other event executes code.
        _ => String::new(),
    })
}
