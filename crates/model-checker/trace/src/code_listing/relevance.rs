//! Selects the lines of a model's code that get a *mark* in the listing of a counterexample. A mark says that a step executed the
//! line.
//!
//! The *slice* is the set of steps on which the violation depends. With a slice, only the lines that contribute to the violation
//! are marked. A *position* is the index of a step, and a step's *journal* lists its reads and writes of variables.

use fencepost_language::program::{Instruction, Type};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::interpreter::journal::Entry;

use super::execution::{Executed, Execution, LineId};
use crate::Trace;
use crate::slice::Slice;

/// The lines of one step that get a mark, in the order of their execution. Without a slice, these are all lines that do
/// something.
pub(super) fn lines(execution: &Execution<'_>, slice: Option<&Slice>) -> Vec<LineId> {
    let mut lines = Vec::from_iter(execution.header);
    for it in &execution.instructions {
        if !lines.contains(&it.line) && matters(execution, it, slice) {
            lines.push(it.line);
        }
    }
    lines
}

/// Whether an executed instruction deserves a mark. `it.next` is `None` if the step ends at the instruction, and `it.is_first` is
/// true if the step begins there.
fn matters(execution: &Execution<'_>, it: &Executed, slice: Option<&Slice>) -> bool {
    use Instruction as I;
    let (trace, position) = (execution.trace, execution.position);
    match (it.instruction(trace.program()), slice) {
        (I::Step | I::Jump(_) | I::NextTick | I::End, _) => false,
        (I::Wait { .. } | I::WaitAny, None) => it.next.is_none(),
        (_, None) => true,
        (I::Want(_) | I::WaitAny, _) => false,
        // A wait can be too short or too long, if time passes before the violation.
        (I::Wait { .. }, Some(slice)) => {
            it.next.is_none()
                && trace.wait_after(position).is_some()
                && trace.time_before(slice.length) > trace.steps[position].tick
        }
        // The step that continues past the wait gets the mark. If the thread stays at the wait forever, in a counterexample that
        // ends in a loop, the thread's last step gets the mark.
        (I::WaitUntil(_) | I::Await { .. }, Some(_)) => {
            it.is_first || trace.loop_from.is_some() && is_last_of_thread(trace, position)
        }
        // A change of a server's record of the lock holder always matters.
        (I::Set(place, _), _) if matches!(place.ty, Type::Grant(_)) => true,
        (
            I::Set(..) | I::Raise(_) | I::StartTimer(..) | I::Push(..) | I::Remove(..),
            Some(slice),
        ) => is_read_later(execution, it, slice),
        (I::StartThread(number), Some(slice)) => {
            has_step(execution, *number, slice.steps.range(position..))
        }
        (I::StopThread(number), Some(slice)) => {
            has_step(execution, *number, slice.steps.range(..position))
        }
        _ => true,
    }
}

/// Whether one of `steps` is taken by the thread with this number in the executing client.
fn has_step<'a>(
    execution: &Execution<'_>,
    number: u8,
    mut steps: impl Iterator<Item = &'a usize>,
) -> bool {
    let (trace, program) = (execution.trace, execution.trace.program());
    let client = trace.steps[execution.position].client(program);
    let thread = client.map(|it| program.clients[it].threads.start + number);
    steps.any(|it| trace.steps[*it].thread() == thread)
}

/// Whether the thread of the step at `position` does not take any later step.
fn is_last_of_thread(trace: &Trace, position: usize) -> bool {
    let thread = trace.steps[position].thread();
    let mut later = trace.steps[position + 1..].iter();
    !later.any(|it| it.thread() == thread && matches!(it.event, Event::Act { .. }))
}

/// Whether the rest of the step or of the slice reads what an assignment stores.
fn is_read_later(execution: &Execution<'_>, it: &Executed, slice: &Slice) -> bool {
    let journal = &execution.journal;
    journal.iter().enumerate().any(|(index, entry)| {
        let Entry::Store { location, at, .. } = entry else {
            return false;
        };
        let reads = |it: &Entry| matches!(it, Entry::Load(it) if it.overlaps(location));
        *at == Some(it.at)
            && (slice.needs(execution.position, location) || journal[index..].iter().any(reads))
    })
}
