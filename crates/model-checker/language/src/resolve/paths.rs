//! Checks the control flow of a routine. A *step* is a part of a routine that runs atomically, so every unbounded loop must pass
//! through the end of a step, and one step must not contain two calls that wait for a response.

use std::collections::{BTreeSet, HashSet};

use super::diagnostics::Diagnostics;
use crate::program::control_flow::successors;
use crate::program::{Code, Instruction, Service, ServiceId, TiSlice};

/// Runs both checks. `bounded` has the positions of the backward jumps that can only be taken a limited number of times.
pub(super) fn check(
    code: &Code,
    is_thread: bool,
    bounded: &BTreeSet<usize>,
    services: &TiSlice<ServiceId, Service>,
    report: &mut Diagnostics,
) {
    report.source = Some(code.source);
    // A statement with an error may have been meant to end a step, so code with such a statement is not checked.
    let is_incomplete = report.incomplete.contains(&report.source);
    if is_incomplete || has_stepless_cycle(code, is_thread, bounded, report) {
        return;
    }
    calls(code, services, report);
}

/// Reports the first loop that can repeat without ending a step, and returns whether there is such a loop.
fn has_stepless_cycle(
    code: &Code,
    is_thread: bool,
    bounded: &BTreeSet<usize>,
    report: &mut Diagnostics,
) -> bool {
    #[derive(Clone, Copy, PartialEq)]
    enum Seen {
        Never,
        Open,
        Done,
    }
    let count = code.lines.len();
    let mut seen = vec![Seen::Never; count];
    let mut found = false;
    for start in 0..count {
        if seen[start] != Seen::Never {
            continue;
        }
        // This is a depth-first search. Each stack entry has an instruction, which is `Open`, and its successors that remain to
        // visit.
        let mut stack: Vec<(usize, Vec<usize>)> = vec![(start, within_step(code, bounded, start))];
        seen[start] = Seen::Open;
        while let Some((at, next)) = stack.last_mut() {
            let Some(following) = next.pop() else {
                seen[*at] = Seen::Done;
                stack.pop();
                continue;
            };
            match seen[following] {
                Seen::Done => {}
                Seen::Never => {
                    seen[following] = Seen::Open;
                    stack.push((following, within_step(code, bounded, following)));
                }
                Seen::Open => {
                    let cycle = stack.iter().rev().take_while(|(at, _)| *at != following);
                    let places = cycle.map(|(at, _)| *at).chain([following]);
                    let first = places.filter(|at| !code.spans[*at].is_empty()).max();
                    if !found && let Some(first) = first {
                        let error = report
                            .error(
                                &code.spans[first],
                                "this loop can repeat without ending the step",
                            )
                            .note(
                                "a step runs atomically, so the loop could run forever while \
                                 nothing else happens",
                            );
                        if is_thread {
                            error.help("put a label, `wait 1` or `continue` into the loop");
                        } else {
                            error.help("use `repeat` or `for each`, which always terminate");
                        }
                    }
                    found = true;
                }
            }
        }
    }
    found
}

/// The successors within the same step, excluding bounded back edges.
fn within_step(code: &Code, bounded: &BTreeSet<usize>, at: usize) -> Vec<usize> {
    if code.lines[at].ends_step() || bounded.contains(&at) {
        return Vec::new();
    }
    successors(&code.lines, at)
}

/// Reports a second blocking call in one step.
fn calls(code: &Code, services: &TiSlice<ServiceId, Service>, report: &mut Diagnostics) {
    let mut reported: HashSet<usize> = HashSet::new();
    for (first, line) in code.lines.iter().enumerate() {
        let Instruction::Call(call) = line else {
            continue;
        };
        let mut seen = HashSet::new();
        let mut open = successors(&code.lines, first);
        while let Some(at) = open.pop() {
            if !seen.insert(at) || code.lines[at].ends_step() {
                continue;
            }
            let Instruction::Call(other) = &code.lines[at] else {
                open.extend(successors(&code.lines, at));
                continue;
            };
            if reported.insert(at) {
                let name = |call: &crate::program::Call| {
                    let service = &services[call.service];
                    let operation = &service.operations[usize::from(call.operation)];
                    format!("`{}.{}`", service.name, operation.name)
                };
                let (one, two) = (name(call), name(other));
                let error = report
                    .error(
                        &code.spans[at],
                        "this step waits for the responses to two calls",
                    )
                    .label(format!("{two} can follow {one} in the same step"));
                // Unrolled iterations share a span.
                let error = if code.spans[at] == code.spans[first] {
                    error
                } else {
                    error.beside(&code.spans[first], format!("{one} is the first call"))
                };
                error
                    .note("a step runs atomically, so it can wait for at most one call")
                    .help("put a label before the second call, or `wait 1` between the calls");
            }
        }
    }
}
