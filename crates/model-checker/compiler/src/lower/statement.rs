//! Translates (*lowers*) control flow into the intermediate representation, together with the statements that mean the same in
//! threads, handlers and operations.
//!
//! A worklist turns each reachable line of the model into a block. Every block ends in a goto or a failure.
//!
//! A *step* is the code that a thread runs atomically. Whether a label ends the step depends on the step's *progress*: so far it
//! has done nothing, has only tested something, or has had an effect. A line therefore gets one block for each progress with which
//! it can be reached. `observe` and `signal` report events to the *monitors*, the code that checks the properties. A *protected
//! value* is data whose reads and writes the monitors track, and a *snapshot* is a copy of such a value in a variable.

use fencepost_document::collections::OrderBy;
use fencepost_language::analysis::steps::Progress;
use fencepost_language::program::{
    Basis, DataId, DataPlace, Expr as Source, Instruction, Pc, Type,
};
use fencepost_semantics::interpreter::observation::{Observation, ObservedValue, Provenance};
use fencepost_semantics::interpreter::signal::Signal;

use super::builder::{Builder, EXIT, Flag, Scratch};
use super::expression::member_type;
use super::scope::Scope;
use super::value::Value;
use crate::ir::{Event, Expr, FALSE, Sort, Stmt, TRUE};
use fencepost_language::program::timing::MAX_DURATIONS;
use fencepost_semantics::interpreter::timed::RADIX;

/// A point in the execution of some code.
#[derive(Clone, Copy)]
pub(super) struct Point {
    pub(super) pc: Pc,
    /// Whether the transition resumes at this line, so that its wait is over.
    pub(super) resumed: bool,
    /// What a thread has done in this step. Always [`Progress::Effective`] in other code.
    pub(super) progress: Progress,
}

/// A line can have one block for each of these values. The label of the block is `STAGES.len() * pc + progress`.
const STAGES: [Progress; 3] = [Progress::Idle, Progress::Tested, Progress::Effective];

impl<'a> Builder<'a> {
    /// Continues at a line after an effect.
    pub(super) fn goto_line(&mut self, pc: Pc) {
        self.goto(STAGES.len() * usize::from(pc) + Progress::Effective as usize);
    }

    /// Continues at a line after a jump, a test or the end of a wait.
    pub(super) fn continue_at(&mut self, scope: &Scope, from: Point, pc: Pc) {
        if self
            .program
            .annotations
            .requests
            .begins_with_jump(scope.code, from.pc, pc)
        {
            self.begin_request(scope, scope.actor.thread(self.program));
        }
        let progress = from.progress.after(self.program, scope.code, from.pc);
        self.goto(STAGES.len() * usize::from(pc) + progress as usize);
    }

    /// Lowers the lines reachable from `start`, once per procedure. What is emitted afterwards runs at [`EXIT`].
    pub(super) fn lines(
        &mut self,
        scope: &Scope,
        start: Point,
        lower: &mut dyn FnMut(&mut Self, Point, &'a Instruction),
    ) {
        let lines = &self.program.codes[scope.code].lines;
        // Nothing jumps to the entry block, so it gets a label that no line has.
        let mut next = Some((EXIT - 1, start));
        while let Some((label, point)) = next {
            self.emit(Stmt::Line(scope.code, point.pc));
            if let Some(agent) = scope.actor.agent() {
                self.signal_all(agent.signals_at(self.program, scope.code, point.pc));
                self.share_holds(scope, point.pc);
            }
            lower(
                self,
                point,
                lines
                    .get(usize::from(point.pc))
                    .unwrap_or(&Instruction::End),
            );
            self.frame
                .blocks
                .push((label, std::mem::take(&mut self.frame.block)));
            next = self.frame.pending.pop_first().map(|label| {
                let pc = Pc::try_from(label / STAGES.len()).expect("labels are made from lines");
                (
                    label,
                    Point {
                        pc,
                        resumed: false,
                        progress: STAGES[label % STAGES.len()],
                    },
                )
            });
        }
        // The analysis converges fastest when most jumps go forward.
        self.frame.blocks[1..]
            .order_by(|(label, _)| (label / STAGES.len() <= start.pc.into(), *label));
    }

    /// Lowers a line that does not wait, with the jump to its successor.
    pub(super) fn statement(&mut self, scope: &Scope, point: Point, line: &Instruction) {
        let pc = point.pc;
        match line {
            Instruction::Under(_) => self.continue_at(scope, point, pc + 1),
            Instruction::Jump(target) => self.continue_at(scope, point, *target),
            Instruction::Branch(condition, otherwise) => {
                let condition = self.condition(scope, condition);
                let side = |b: &mut Self, taken: bool, target| {
                    b.emit(Stmt::Side(scope.code, pc, taken));
                    if !taken && b.program.checks_assertion(scope.code, pc) {
                        b.violate();
                    }
                    b.continue_at(scope, point, target);
                };
                self.branch(
                    condition,
                    |b| side(b, true, pc + 1),
                    |b| side(b, false, *otherwise),
                );
            }
            Instruction::Either(targets) => {
                let choice = self.choose(targets.len());
                self.switch(choice, targets, |b, target| {
                    b.continue_at(scope, point, *target);
                });
            }
            _ => {
                if let Some(call) = line.request() {
                    self.signal_call(scope, call);
                }
                if *line == Instruction::Step {
                    self.enter_label(
                        scope.actor.thread.filter(|_| scope.actor.server.is_none()),
                        pc,
                    );
                }
                self.effect(scope, pc, line);
                self.goto_line(pc + 1);
            }
        }
    }

    /// Lowers a statement that always continues at the next line.
    fn effect(&mut self, scope: &Scope, pc: Pc, line: &Instruction) {
        let (actor, program) = (scope.actor, self.program);
        let thread = || actor.thread(program);
        match line {
            Instruction::Step => {}
            Instruction::Set(place, to) if matches!(place.ty, Type::Grant(_)) => {
                // A plain assignment to a lock's field grants the lock without a lease, and does not replicate an existing grant.
                self.grant(scope, place, to, [&None, &None], false);
            }
            Instruction::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => self.grant(scope, place, to, [length, promised], *joins),
            Instruction::Clear(place) | Instruction::Revoke(place) => {
                let field = self.address(scope, place);
                self.with_target(&field, &mut |b, field| {
                    b.release(actor, field, matches!(line, Instruction::Revoke(_)));
                });
            }
            Instruction::Set(place, value) | Instruction::StartTimer(place, value) => {
                let value = self.value(scope, value, Some(&place.ty));
                let address = self.address(scope, place);
                let service = scope.actor.server.map(|(service, _)| usize::from(service));
                let unread = service.and_then(|service| self.unread.get(service));
                if unread.is_some_and(|unread| unread.contains(&place.base)) {
                    // Nothing reads this variable, so the value is not stored. The assignment must still make its choices and checks.
                    self.encode(&address.name, &address.shape, &value);
                } else {
                    self.store(&address, &value);
                }
            }
            Instruction::Raise(place) => self.raise(scope, place),
            Instruction::Push(place, member) | Instruction::Remove(place, member) => {
                let member = self.value(scope, member, member_type(place));
                let address = self.address(scope, place);
                let changed = match line {
                    Instruction::Push(..) => pushed(&self.load(&address), &member),
                    _ => self.removed(&self.load(&address), &member),
                };
                self.store(&address, &changed);
            }
            Instruction::Read(place) => self.with_data(scope, place, |b, data| {
                b.set_flag(Flag::Read(data));
                b.observe(Observation::Read(thread(), data));
            }),
            Instruction::Write(place, basis) => {
                self.with_data(scope, place, |b, data| b.write_data(scope, data, basis));
            }
            Instruction::Serve(snapshot) => self.serve_value(scope, snapshot),
            Instruction::Effect(effect, job) => self.external_effect(scope, *effect, job.as_ref()),
            Instruction::Notify {
                client,
                notice,
                value,
                within,
            } => {
                let client = self.value(scope, client, Some(&Type::Client));
                let value = value
                    .as_ref()
                    .map_or(Value::None, |it| self.value(scope, it, None));
                // If the recipient is `nobody`, the index -1 selects no client, and nothing is sent.
                self.switch(client.number_or(-1), self.clients(), |b, client| {
                    b.notify(scope, client, *notice, *within, &value);
                });
            }
            Instruction::Want(lock) => {
                let client = self.client(actor);
                self.want(scope, pc, *lock);
                self.observe(Observation::Wanted(client, *lock));
                self.signal_all(actor.agent().map(|it| Signal::Wants(it, *lock)));
            }
            Instruction::Hold { lock, while_, with } => {
                self.hold(scope, *lock, while_.as_ref(), with.as_ref());
                self.signal_all(actor.agent().map(|it| Signal::TakesGrant(it, *lock)));
            }
            Instruction::Drop(lock) => {
                self.drop_hold(scope, pc, *lock);
                self.signal_all(actor.agent().map(|it| Signal::Drops(it, *lock)));
            }
            Instruction::StartThread(other) => {
                let other = self.sibling(actor, *other);
                self.set_label(other, None);
                self.start_thread(other);
                self.signal_all(actor.agent().map(|it| Signal::Starts(it, other)));
            }
            Instruction::StopThread(other) => {
                let other = self.sibling(actor, *other);
                self.set_label(other, None);
                self.signal(Signal::GivesUp(other));
                self.stop_thread(other);
            }
            Instruction::Send(call) => {
                let request = self.request(scope, call);
                self.send(scope, &request);
            }
            Instruction::Call(call) if actor.server.is_none() && !self.is_delayed(call) => {
                let request = self.request(scope, call);
                let replies = self.invoke(scope, &request, None);
                self.finish_call(scope, call, &replies);
            }
            Instruction::Call(_)
            | Instruction::Jump(_)
            | Instruction::Branch(..)
            | Instruction::Either(_)
            | Instruction::Under(_)
            | Instruction::Refuse
            | Instruction::NoAnswer
            | Instruction::Return(_)
            | Instruction::Await { .. }
            | Instruction::Wait { .. }
            | Instruction::WaitUntil(_)
            | Instruction::WaitAny
            | Instruction::NextTick
            | Instruction::Stop
            | Instruction::End => {
                self.fail("this statement is not allowed here");
            }
        }
    }

    /// The length of `wait min..max`, or `min` if there is no upper bound.
    pub(super) fn wait_length(
        &mut self,
        scope: &Scope,
        min: &Source,
        max: Option<&Source>,
    ) -> Expr {
        let min = self.duration(scope, min).expr;
        self.fail_if(
            min.is(0)
                .and(scope.actor.server.is_none() && !self.is_timed()),
            "a thread waits for 0 ticks",
        );
        match max.map(|it| self.duration(scope, it).expr) {
            Some(max) if max != min => {
                self.fail_if(max.lt(&min), "the range of a wait is empty");
                if self.is_timed() {
                    interval(&min, &max)
                } else {
                    min.plus(self.choose(max.minus(&min).plus(1)))
                }
            }
            _ => min,
        }
    }

    /// A collection without the first occurrence of a member.
    fn removed(&mut self, collection: &Value, member: &Value) -> Value {
        let (mut found, mut items) = (FALSE, Vec::new());
        for (index, (exists, item)) in collection.items().iter().enumerate() {
            // In a dense collection, the members have no gaps between them, so the members after the removed one move up.
            items.push(if collection.is_dense() {
                found = self.save(&found.or(item.equals(member)));
                let (has_next, next) = collection
                    .items()
                    .get(index + 1)
                    .map_or((&FALSE, item), |it| (&it.0, &it.1));
                (
                    found.if_else(has_next, exists),
                    Value::select(&found, &[item, next]),
                )
            } else {
                (exists.and(item.equals(member).not()), item.clone())
            });
        }
        Value::collection(items, collection.is_dense())
    }

    /// Emits a branch with `body` for each protected value that a place can refer to.
    fn with_data(&mut self, scope: &Scope, place: &DataPlace, body: impl FnMut(&mut Self, DataId)) {
        let server = scope.actor.server.filter(|_| place.of_each_server);
        let first = place.first + server.map_or(0, |(_, server)| server * place.count);
        let index = place
            .index
            .as_ref()
            .map_or(Value::int(0), |it| self.value(scope, it, None));
        let index = self.index(
            &self.program.data[first].name,
            &index,
            0,
            place.count.into(),
        );
        self.switch(index, (0..place.count).map(|it| first + it), body);
    }

    /// Lowers a `write` of a protected value. `basis` is the earlier read from which the new value is computed, if there is any.
    fn write_data(&mut self, scope: &Scope, data: DataId, basis: &Basis) {
        let thread = scope.actor.thread(self.program);
        let wrote = |b: &mut Self, from| b.observe(Observation::Wrote { thread, data, from });
        match basis {
            Basis::LastRead => wrote(self, Provenance::LastRead),
            Basis::Blind => wrote(self, Provenance::Nothing),
            Basis::Copy(snapshot) => self.with_snapshot(scope, snapshot, None, |b, from, _| {
                if from == Provenance::Nothing {
                    b.signal(Signal::WritesFrom(thread, data, None));
                }
                wrote(b, from);
            }),
        }
        self.set_flag(Flag::Wrote);
        // Every snapshot of the value becomes stale. The caller updates its own locals.
        for slot in self.layout.snapshots.get(&data).into_iter().flatten() {
            self.set(*slot, self.outdated(&self.get(*slot)));
        }
        for (_, local) in scope
            .local_snapshots()
            .into_iter()
            .filter(|it| it.0 == data)
        {
            self.assign(local, self.outdated(&local.get()));
        }
        let wrote = self.scratch(Scratch::Wrote(data));
        self.assign(wrote, true);
    }

    /// Lowers `effect`, a side effect that should happen once for each value of `job`.
    fn external_effect(&mut self, scope: &Scope, effect: u8, job: Option<&Source>) {
        let thread = scope.actor.thread(self.program);
        let sort = job.and_then(|it| self.sort_of(it)).unwrap_or(Sort::Number);
        let job = job.map_or(Value::None, |it| self.value(scope, it, None));
        let fixed = |job| {
            Event::Fixed(Observation::Effect {
                thread,
                effect,
                job,
            })
        };
        let event = job
            .as_number()
            .map_or(fixed(ObservedValue::Whole), |it| Event::Effect {
                thread,
                effect,
                job: it.expr.clone(),
                sort,
            });
        self.branch(
            job.is_none(),
            |b| b.event(fixed(ObservedValue::None)),
            |b| b.event(event),
        );
    }
}

/// A collection with a member appended.
fn pushed(collection: &Value, member: &Value) -> Value {
    let (mut items, mut previous) = (collection.items().to_vec(), TRUE);
    if collection.is_dense() {
        for (exists, item) in &mut items {
            *item = Value::select(exists, &[member, item]);
            std::mem::swap(exists, &mut previous);
        }
    }
    items.push((previous, member.clone()));
    Value::collection(items, collection.is_dense())
}

/// Encodes a wait between two durations as one number, as the interpreter's `interval` does. This is used in models with real
/// durations, where `min` and `max` are indexes into the program's table of durations.
fn interval(min: &Expr, max: &Expr) -> Expr {
    let shortest = min.select((0..=MAX_DURATIONS).map(|it| (it + 1) * RADIX));
    min.is(max).if_else(max, shortest.plus(max))
}
