//! The evaluator of the intermediate representation (IR): executes a guarded command in a state, to find its transitions.
//!
//! A command's choices are enumerated depth first, which is the order of transitions. At a choice, the evaluator saves its
//! variables, and it restores them for the next alternative.
//!
//! A state is a vector of integers called *slots*. A transition leads from the *source* state to a *target* state. A *path* is one
//! run of the command, with one alternative for each nondeterministic choice. The *monitors* are the code that checks the
//! properties. *Marks* are flags on a transition, which the liveness check uses. A *cutoff* records that a transition was discarded
//! because it exceeded a bound of the search. A *trace* records the lines, the choices and the monitors' inputs of a path, and the
//! monitors do not run while the evaluator traces.

use std::cell::Cell;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_language::program::Program;
use fencepost_semantics::cancel;
use fencepost_semantics::coverage_bits::CoverageBits;
use fencepost_semantics::interpreter::cutoff::{Cutoff, Cutoffs};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::next_state::TransitionLabel;
use fencepost_semantics::property::CheckSet;

use super::code::{Address, Alternatives, Code, Instruction};
use super::term::{Term, Variables};
use super::{
    Event, Expr, MAX_CHOICES, MAX_LINES, Procedure, Query, System, TOO_MANY_CHOICES, to_i32,
};
use crate::coverage::Coverage;
use crate::trace::{Input, Mark, Trace};

/// What evaluation records besides successor states. It only grows, and all search threads share it.
#[derive(Debug)]
pub struct Findings {
    pub coverage: Coverage,
    pub cutoffs: Cutoffs,
    /// For each class of counters, whether [`Stmt::Lag`](crate::Stmt::Lag) was executed. If so, it is not sound to store only the
    /// order of these counters instead of their values.
    pub inexact_ranks: Vec<AtomicBool>,
    /// Whether a derived slot, which is computed from other slots instead of being stored, has differed from its definition.
    pub underived: AtomicBool,
}

impl Findings {
    /// The coverage as plain bits, which the processes of a cluster merge.
    pub fn coverage_bits(&self) -> &CoverageBits {
        let Coverage(bits) = &self.coverage;
        bits
    }

    pub fn new(program: &Program) -> Findings {
        Findings {
            coverage: Coverage::new(program),
            cutoffs: Cutoffs::default(),
            inexact_ranks: program.classes.iter().map(|_| false.into()).collect(),
            underived: false.into(),
        }
    }
}

/// Why a path has no transition.
enum Exit<'a> {
    /// The path's choices differ from the choices that the caller has forced.
    Excluded,
    Discard,
    Fail(&'a str),
}

/// A point in an active procedure.
#[derive(Clone, Copy, Default)]
struct Point {
    /// An index into [`System::procedures`]; `None` in the outermost code.
    procedure: Option<usize>,
    address: Address,
    /// The position of its first local in the stack.
    frame: usize,
    /// The index of its call in [`Memory::calls`].
    call: usize,
}

/// What a path has done so far, apart from its writes.
#[derive(Clone, Copy, Default)]
struct Path {
    /// The number of choices that have been made.
    choices: usize,
    /// The number of source lines that have been executed.
    lines: u32,
    kind: TransitionLabel,
    /// One bit for each violated property, in the order of `System::violated`.
    violated: u16,
}

/// A choice that has another alternative.
struct ChoicePoint {
    point: Point,
    path: Path,
    /// The alternative to take next.
    alternative: i32,
    /// The position in the trace to return to.
    mark: Mark,
    /// The lengths of the stack and the calls.
    stack: usize,
    calls: usize,
}

/// The buffers of an evaluator. Each thread reuses them.
#[derive(Default)]
struct Memory {
    /// The state being written.
    target: Vec<u16>,
    /// The scratch variables, then the locals of each active procedure.
    stack: Vec<i32>,
    /// Every call on the path. Those that have returned stay, because a choice point may be inside one.
    calls: Vec<Point>,
    choice_points: Vec<ChoicePoint>,
    /// The target and the stack at each choice point, concatenated.
    saved_targets: Vec<u16>,
    saved_stacks: Vec<i32>,
}

thread_local! {
    /// The buffers that this thread's last evaluator has left for the next evaluator.
    static SPARE: Cell<Option<Box<Memory>>> = const { Cell::new(None) };
}

pub struct Evaluator<'a, 'm> {
    system: &'a System,
    findings: &'a Findings,
    source: &'a [u16],
    memory: &'m mut Memory,
    path: Path,
    trace: Option<&'m mut Trace>,
}

impl<'a> Evaluator<'a, '_> {
    /// Runs `evaluate` with an evaluator for a source state.
    #[inline]
    pub fn with<T>(
        system: &'a System,
        findings: &'a Findings,
        source: &'a [u16],
        evaluate: impl FnOnce(&mut Evaluator<'a, '_>) -> T,
    ) -> T {
        let mut memory = SPARE.take().unwrap_or_default();
        let result = evaluate(&mut Evaluator {
            system,
            findings,
            source,
            memory: &mut memory,
            path: Path::default(),
            trace: None,
        });
        SPARE.set(Some(memory));
        result
    }

    /// Evaluates a condition in the source state.
    #[inline]
    pub fn holds(&mut self, query: &'a Query) -> Result<bool, &'a str> {
        let code = query.code();
        if query.locals > 0 || !query.prelude.is_empty() {
            let start = self.enter(code, self.source);
            if let Err(Exit::Fail(error)) = self.run(code, start, &[], 0) {
                return Err(error);
            }
        }
        let variables = Variables {
            state: self.source,
            ..self.variables(self.system.scratch)
        };
        Ok(variables.value(&code.results[0]) != 0)
    }

    /// Applies a deterministic update to a state.
    pub fn update(&mut self, update: &'a Procedure, state: &mut [u16]) {
        let start = self.enter(update.code(), state);
        // Only a condition can fail here. The next command that evaluates it reports the error.
        let _ = self.run(update.code(), start, &[], 0);
        state.copy_from_slice(&self.memory.target);
        if let Some((slot, _)) = self.system.violated {
            state[usize::from(slot)] |= self.path.violated;
        }
    }

    /// Visits the transitions of an enabled command whose first choices are `forced`. A path with fewer choices counts
    /// as if zeros followed. Returns whether a fault-free transition was discarded.
    pub fn fire(
        &mut self,
        body: &'a Procedure,
        marks: u32,
        forced: &[u8],
        visit: &mut dyn FnMut(TransitionLabel, &[u16]),
    ) -> Result<bool, &'a str> {
        let (code, mut discarded, mut count) = (body.code(), false, 0);
        let mut next = Some((self.enter(code, self.source), 0));
        self.system.derive(&mut self.memory.target);
        self.path.kind.marks = marks;
        while let Some((point, alternative)) = next {
            cancel::checkpoint_growing(count, size_of_val(self.source));
            match self.run(code, point, forced, alternative) {
                Ok(()) if forced.iter().skip(self.path.choices).all(|it| *it == 0) => {
                    self.finish();
                    visit(self.path.kind, &self.memory.target);
                }
                Ok(()) | Err(Exit::Excluded) => {}
                Err(Exit::Discard) => discarded |= self.path.kind.faults == 0,
                Err(Exit::Fail(error)) => return Err(error),
            }
            (next, count) = (self.backtrack(), count + 1);
        }
        Ok(discarded)
    }

    /// Visits each transition of an enabled command with its faults, its target and its trace.
    pub fn trace(
        &mut self,
        body: &'a Procedure,
        trace: &mut Trace,
        visit: &mut dyn FnMut(u8, &[u16], &Trace),
    ) -> Result<(), &'a str> {
        trace.return_to(Mark::default());
        trace.cutoffs = Cutoffs::default();
        let mut tracer = Evaluator {
            memory: self.memory,
            trace: Some(trace),
            ..*self
        };
        let (code, mut count) = (body.code(), 0);
        let mut next = Some((tracer.enter(code, self.source), 0));
        while let Some((point, alternative)) = next {
            cancel::checkpoint_growing(count, size_of_val(self.source));
            match (tracer.run(code, point, &[], alternative), &tracer.trace) {
                (Err(Exit::Fail(error)), _) => return Err(error),
                (Ok(()), Some(trace)) => {
                    visit(tracer.path.kind.faults, &tracer.memory.target, trace);
                }
                _ => {}
            }
            (next, count) = (tracer.backtrack(), count + 1);
        }
        Ok(())
    }

    /// Resets the buffers for a new run from a state, and returns the point at which the code starts.
    fn enter(&mut self, code: &Code, state: &[u16]) -> Point {
        let (memory, frame) = (&mut *self.memory, self.system.scratch);
        memory.target.clear();
        memory.target.extend_from_slice(state);
        memory.stack.clear();
        memory.stack.resize(frame + code.locals, 0);
        memory.calls.clear();
        memory.choice_points.clear();
        memory.saved_targets.clear();
        memory.saved_stacks.clear();
        self.path = Path::default();
        Point {
            address: code.entry,
            frame,
            ..Point::default()
        }
    }

    /// Records a transition's violations, and checks its derived slots.
    fn finish(&mut self) {
        let target = &mut self.memory.target;
        if let Some((slot, _)) = self.system.violated {
            target[usize::from(slot)] = self.path.violated;
        }
        let mut derived = self.system.derived.iter();
        if derived.any(|it| target[usize::from(it.slot)] != it.value(target)) {
            self.findings.underived.store(true, Ordering::Relaxed);
        }
    }

    /// Takes the first alternative from `first` on, and saves a choice point if there is another.
    fn choose(
        &mut self,
        all: &Alternatives,
        point: Point,
        forced: &[u8],
        first: i32,
    ) -> Result<i32, Exit<'a>> {
        let variables = self.variables(point.frame);
        let (count, tests) = match all {
            Alternatives::Below(count) => match variables.value(count) {
                count @ ..=MAX_CHOICES => (count.max(1), &[][..]),
                _ => return Err(Exit::Fail(TOO_MANY_CHOICES)),
            },
            Alternatives::Where(tests) => (to_i32(tests.len()) + 1, &tests[..]),
        };
        // An alternative is open if it can be taken. The extra alternative after the tests is open only if no test holds.
        let is_open = |index: &i32| match tests.get(index.cast_unsigned() as usize) {
            Some(test) => variables.holds(test),
            None => !tests.iter().any(|it| variables.holds(it)),
        };
        let mut candidates = match forced.get(self.path.choices) {
            Some(&only) => i32::from(only)..count.min(i32::from(only) + 1),
            None => first..count,
        };
        let taken = candidates.find(is_open).ok_or(Exit::Excluded)?;
        let next = candidates.find(is_open);
        // A trace numbers the open alternatives, as the interpreter does.
        let position = (self.trace.as_ref()).map_or(0, |_| (0..taken).filter(is_open).count());
        let mark = self
            .trace
            .as_ref()
            .map_or_else(Mark::default, |it| it.mark());
        if let Some(trace) = &mut self.trace
            && (position > 0 || next.is_some())
        {
            let position = u8::try_from(position).expect("a choice has at most 255 alternatives");
            trace.choices.push(position);
        }
        if let Some(alternative) = next {
            let memory = &mut *self.memory;
            memory.saved_targets.extend_from_slice(&memory.target);
            memory.saved_stacks.extend_from_slice(&memory.stack);
            memory.choice_points.push(ChoicePoint {
                point,
                path: self.path,
                alternative,
                mark,
                stack: memory.stack.len(),
                calls: memory.calls.len(),
            });
        }
        self.path.choices += 1;
        Ok(taken)
    }

    /// Restores the last choice point. Returns it with its next alternative.
    fn backtrack(&mut self) -> Option<(Point, i32)> {
        let memory = &mut *self.memory;
        let choice = memory.choice_points.pop()?;
        restore(
            &mut memory.saved_targets,
            self.source.len(),
            &mut memory.target,
        );
        restore(&mut memory.saved_stacks, choice.stack, &mut memory.stack);
        memory.calls.truncate(choice.calls);
        self.path = choice.path;
        if let Some(trace) = &mut self.trace {
            trace.return_to(choice.mark);
        }
        Some((choice.point, choice.alternative))
    }

    /// Runs one path to the end of `outermost`. Its next choice takes no alternative before `first`.
    fn run(
        &mut self,
        outermost: &'a Code,
        mut at: Point,
        forced: &[u8],
        mut first: i32,
    ) -> Result<(), Exit<'a>> {
        let (procedures, findings) = (&self.system.procedures, self.findings);
        let code_at = |point: Point| {
            point
                .procedure
                .map_or(outermost, |it| procedures[it].code())
        };
        let mut code = code_at(at);
        loop {
            let (ref instruction, mut next) = code.instructions[at.address];
            let variables = self.variables(at.frame);
            match instruction {
                Instruction::Jump => {}
                Instruction::Branch(test, then) => {
                    if variables.holds(test) {
                        next = *then;
                    }
                }
                Instruction::Switch(index, cases) => {
                    let case = cases.get(variables.value(index).cast_unsigned() as usize);
                    next = case.copied().unwrap_or(next);
                }
                Instruction::SetSlot(slot, term) => {
                    self.memory.target[usize::from(*slot)] = narrow(variables.value(term));
                }
                Instruction::SetScratch(index, term) => {
                    self.memory.stack[*index] = variables.value(term);
                }
                Instruction::SetLocal(index, term) => {
                    self.memory.stack[at.frame + index] = variables.value(term);
                }
                Instruction::Choose(local, all) => {
                    self.memory.stack[at.frame + local] = self.choose(all, at, forced, first)?;
                    first = 0;
                }
                Instruction::Call(procedure, args, _) => {
                    let (frame, call) = (self.memory.stack.len(), self.memory.calls.len());
                    for arg in args {
                        let value = self.variables(at.frame).value(arg);
                        self.memory.stack.push(value);
                    }
                    self.memory.calls.push(at);
                    (at.procedure, at.frame, at.call) = (Some(*procedure), frame, call);
                    code = code_at(at);
                    self.memory.stack.resize(frame + code.locals, 0);
                    next = code.entry;
                }
                Instruction::Return if at.procedure.is_none() => return Ok(()),
                Instruction::Return => {
                    let (frame, results) = (at.frame, &code.results);
                    at = self.memory.calls[at.call];
                    code = code_at(at);
                    let (Instruction::Call(_, _, locals), after) = &code.instructions[at.address]
                    else {
                        unreachable!("a procedure returns to a call")
                    };
                    for (local, result) in locals.clone().zip(results) {
                        self.memory.stack[at.frame + local] = self.variables(frame).value(result);
                    }
                    self.memory.stack.truncate(frame);
                    next = *after;
                }
                Instruction::Line(code, pc) => {
                    self.path.lines += 1;
                    if self.path.lines > MAX_LINES {
                        return Err(Exit::Fail("a step does not terminate"));
                    }
                    match &mut self.trace {
                        Some(trace) => trace.lines.push((*code, *pc)),
                        None => findings.coverage.line(*code, *pc),
                    }
                }
                Instruction::Side(code, pc, side) => match &mut self.trace {
                    Some(trace) => trace.branches.push((*code, *pc, *side)),
                    None => findings.coverage.side(*code, *pc, *side),
                },
                Instruction::Observe(event, operands) => self.observe(event, operands, at.frame),
                Instruction::Violate(property) => self.violate([*property].into_iter().collect()),
                Instruction::CountFault => self.path.kind.faults += 1,
                Instruction::Fail(error) => return Err(Exit::Fail(error)),
                Instruction::Discard(cutoff) => {
                    let cutoffs = (self.trace.as_ref()).map_or(&findings.cutoffs, |it| &it.cutoffs);
                    cutoff.iter().for_each(|it| cutoffs.note(*it));
                    return Err(Exit::Discard);
                }
                Instruction::Lag(class) => match &mut self.trace {
                    Some(trace) => trace.lagged.push(*class),
                    None => {
                        findings.inexact_ranks[usize::from(*class)].store(true, Ordering::Relaxed);
                    }
                },
            }
            at.address = next;
        }
    }

    #[inline(always)]
    fn variables(&self, frame: usize) -> Variables<'_> {
        Variables {
            state: &self.memory.target,
            source: self.source,
            stack: &self.memory.stack,
            frame,
        }
    }

    fn monitor_state(&mut self) -> &mut [u16] {
        let slots = &self.system.monitor_slots;
        &mut self.memory.target[usize::from(slots.start)..usize::from(slots.end)]
    }

    #[inline(never)]
    fn observe(&mut self, event: &Event, operands: &[Term], frame: usize) {
        let monitors = &self.system.monitors;
        match event {
            Event::Fixed(observation) => self.run_monitors(observation, false),
            Event::Tick(part) => monitors.tick_part(*part, self.monitor_state()),
            Event::Signal(signal) if let Some(trace) = &mut self.trace => {
                trace.inputs.push(Input::Signal(signal.clone()));
            }
            Event::Signal(signal) => {
                let output = monitors.observe_signal(self.monitor_state(), signal);
                self.path.kind.marks |= output.marks;
                self.violate(output.violated);
                output
                    .cutoffs()
                    .for_each(|it| self.findings.cutoffs.note(it));
            }
            _ => {
                let mut values = operands.iter().map(|it| self.variables(frame).value(it));
                let value = |_: &Expr| values.next().expect("each operand has a term");
                if let Some((observation, is_new)) = event.observation(value) {
                    self.run_monitors(&observation, is_new);
                }
            }
        }
    }

    /// Passes an observation to the monitors. `is_new` is true only for a grant that completes the quorum of a client.
    fn run_monitors(&mut self, observation: &Observation, is_new: bool) {
        if let Some(trace) = &mut self.trace {
            return (trace.inputs).push(Input::Observation(observation.clone(), is_new));
        }
        let verdict = self
            .system
            .monitors
            .observe_with(self.monitor_state(), observation, is_new);
        self.path.kind.marks |= verdict.marks;
        if verdict.is_full {
            self.findings.cutoffs.note(Cutoff::Jobs);
        }
        self.violate(verdict.violated);
    }

    fn violate(&mut self, violated: CheckSet) {
        if !violated.is_empty()
            && let Some((_, properties)) = &self.system.violated
        {
            for (bit, property) in properties.iter().enumerate() {
                self.path.violated |= u16::from(violated.contains(*property)) << bit;
            }
        }
    }
}

impl Event {
    /// Turns this event into an observation for the monitors, with `value` evaluating its operands. The flag says whether the event is
    /// a grant that completes the quorum of a client. Returns `None` for signals and ticks.
    pub(super) fn observation(
        &self,
        mut value: impl FnMut(&Expr) -> i32,
    ) -> Option<(Observation, bool)> {
        Some(match *self {
            Event::Fixed(ref observation) => (observation.clone(), false),
            Event::Granted {
                lock,
                server,
                client,
                thread,
                ref lease,
                ref is_new,
            } => {
                let lease = lease.as_ref().map(|it| narrow(value(it)));
                (
                    Observation::Granted {
                        lock,
                        server,
                        client,
                        lease,
                        thread,
                    },
                    value(is_new) != 0,
                )
            }
            Event::Held {
                client,
                lock,
                ref token,
                ref now,
            } => {
                let (token, now) = (u16::try_from(value(token)).ok(), value(now) != 0);
                (
                    Observation::Held {
                        client,
                        lock,
                        token,
                        now,
                    },
                    false,
                )
            }
            Event::Effect {
                thread,
                effect,
                ref job,
                sort,
            } => {
                let job = sort.show(value(job));
                (
                    Observation::Effect {
                        thread,
                        effect,
                        job,
                    },
                    false,
                )
            }
            Event::Signal(_) | Event::Tick(_) => {
                return None;
            }
        })
    }
}

#[inline]
fn narrow(value: i32) -> u16 {
    u16::try_from(value).expect("lowering checks the range of every stored value")
}

/// Moves the last `len` saved values back.
fn restore<T: Copy>(saved: &mut Vec<T>, len: usize, to: &mut Vec<T>) {
    let first = saved.len() - len;
    to.clear();
    to.extend_from_slice(&saved[first..]);
    saved.truncate(first);
}
