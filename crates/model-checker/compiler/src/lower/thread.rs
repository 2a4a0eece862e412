//! Translates (*lowers*) client threads into guarded commands, with one command for each control location.
//!
//! A *guarded command* is a condition with a body. In each state of the model, the search tries every command whose condition is
//! true. The methods of `Builder`, such as `when`, `set` and `goto`, emit the code of a body, so only Rust's own `if` runs now.
//!
//! A *control location* is a line at which a thread can be suspended, such as a label, a wait or a call. `Code::rests` lists them.
//! A *step* runs atomically from one location to the next. Its `Progress` says whether it has done nothing so far, has only tested
//! something, or has had an effect. `goto_line` continues after an effect, and `continue_at` after a line that may have none.
//!
//! A *slot* is one integer of the model's state. Each thread has slots for its location, for the time that it still waits, and for
//! whether it has stepped. A step sets `stepped` to 1, and the next tick clears it.
//!
//! Time passes in whole *ticks*, except in a *timed* model, which has real durations. In *lockstep*, a thread takes at most one
//! step per tick, not counting a step that only tests something. The next tick cannot happen while a thread is ready to step,
//! unless the thread has `pace = "any"`, which allows it to be arbitrarily slow.
//!
//! A call on the *instant network* has no message delay, and gets its replies within the caller's step unless the operation waits
//! or a message is lost. A call is *decided* when further replies cannot change whether it succeeds. `fails_at_any_time` is true
//! for a call that can be lost, if the search chooses the moment at which the caller gives up.

use fencepost_language::analysis::steps::Progress;
use fencepost_language::failed_calls::{fails_at_any_time, forgets_timeout};
use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::properties::outlives_thread;
use fencepost_language::program::{Call, Expr as Source, Instruction, Pc, ServiceId, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::interpreter::{Choices, Event, first_countdown};
use fencepost_semantics::property::marks;

use super::builder::{Builder, EXIT, Key};
use super::command::{Equalities, Priority};
use super::rpc::Reply;
use super::scope::{Actor, Scope};
use super::statement::Point;
use super::value::Value;
use crate::ir::{Expr, FALSE, TRUE, ThreadStatus, ZERO, all, any, sum};
use crate::layout::{Continuation, Storage, ThreadSlots, location_at, status};

/// In a timed model, the value of a thread's slot `stepped` after a step that ends at a label which takes no time. The end of the
/// event adds 1, which gives the index of `Deadline::Immediate` in `DEADLINES`.
const CONTINUES: u16 = 2;

impl<'a> Builder<'a> {
    pub(super) fn slots_of(&self, thread: ThreadId) -> &'a ThreadSlots {
        &self.layout.threads[thread]
    }

    pub(super) fn thread_actor(&self, thread: ThreadId) -> Actor {
        Actor::of_client(self.program.client_of(thread), Some(thread))
    }

    pub(super) fn location(&self, thread: ThreadId) -> Expr {
        self.get(self.slots_of(thread).location)
    }

    /// Whether a thread is stopped. The index after the last control location stands for a stopped thread.
    pub(super) fn is_stopped(&self, thread: ThreadId) -> Expr {
        self.location(thread)
            .is(self.program.thread_code(thread).rests.len())
    }

    pub(super) fn has_any_pace(&self, thread: ThreadId) -> bool {
        self.kind_of(self.program.client_of(thread)).any_pace
    }

    pub(super) fn line_of(&self, thread: ThreadId, pc: Pc) -> &'a Instruction {
        self.program
            .thread_code(thread)
            .lines
            .get(usize::from(pc))
            .unwrap_or(&Instruction::End)
    }

    /// The slots and values which say that a thread is not paused, and has not stepped in this tick.
    pub(super) fn schedulable(&self, thread: ThreadId) -> Equalities {
        let has_not_stepped = (!self.is_timed()).then_some((self.slots_of(thread).stepped, 0));
        [Vec::from_iter(has_not_stepped), self.unpaused(thread)].concat()
    }

    pub(super) fn thread_commands(&mut self, thread: ThreadId) {
        // A mark is a flag on a transition. This mark tells the fairness check that a thread with `pace = "any"` has stepped.
        let mark = marks::acted(thread).filter(|_| self.has_any_pace(thread));
        for (index, location) in (0..).zip(&self.program.thread_code(thread).rests) {
            let name = location
                .label
                .clone()
                .unwrap_or_else(|| format!("line {}", location.pc));
            let label = format!("{}: {name}", self.program.thread_name(thread));
            let line = self.line_of(thread, location.pc);
            let equalities = [
                vec![(self.slots_of(thread).location, index)],
                if self.program.can_step_again(thread, Some(line)) {
                    self.unpaused(thread)
                } else {
                    self.schedulable(thread)
                },
            ]
            .concat();
            let command = self.command(
                label,
                Event::Act {
                    thread,
                    choices: Choices::new(),
                },
                Priority::Normal,
                equalities,
                |b| {
                    b.can_leave(thread, location.pc)
                        .or(b.can_fail_call(thread, location.pc))
                },
                |b| {
                    b.set(b.slots_of(thread).stepped, 1);
                    b.shared(&Key::Step(thread, location.pc), |b| {
                        b.step(thread, location.pc);
                    });
                    b.reset_dead(b.program.client_of(thread), Some(thread));
                    b.update_beliefs();
                },
            );
            command.marks = mark.unwrap_or(0);
        }
        if !self.has_any_pace(thread) && !self.is_timed() {
            // Time cannot pass while the thread is ready. The flag says that this does not become true repeatedly within one tick.
            self.urgent(false, |b| b.is_ready(thread));
        }
    }

    /// Builds a condition that depends on the line at which a thread waits. The condition is false if the thread is stopped.
    pub(super) fn by_location(
        &mut self,
        thread: ThreadId,
        mut condition: impl FnMut(&mut Self, Pc) -> Expr,
    ) -> Expr {
        let (locations, mut results) = (&self.program.thread_code(thread).rests, Vec::new());
        self.switch(self.location(thread), locations, |b, it| {
            results.push(condition(b, it.pc));
        });
        self.location(thread)
            .select(results.into_iter().chain([FALSE]))
    }

    /// Whether a thread can take a step that it may not postpone indefinitely.
    pub(super) fn is_ready(&mut self, thread: ThreadId) -> Expr {
        self.shared_condition(&Key::IsReady(thread), |b| {
            b.and_then(b.all_hold(&b.schedulable(thread)), |b| {
                b.by_location(thread, |b, pc| {
                    if is_unbounded(b.line_of(thread, pc)) {
                        FALSE
                    } else {
                        b.can_leave(thread, pc)
                    }
                })
            })
        })
    }

    /// Whether a thread that waits at this line can continue when its countdown reaches 0.
    pub(super) fn has_timeout(&self, line: &Instruction) -> bool {
        match line {
            Instruction::Wait { .. }
            | Instruction::Await {
                within: Some(_), ..
            } => true,
            Instruction::Call(call) => {
                self.program.can_time_out(call)
                    || call.within.is_some() && fails_at_any_time(self.program, call)
            }
            _ => false,
        }
    }

    /// Whether the wait at a line is over.
    pub(super) fn can_leave(&mut self, thread: ThreadId, pc: Pc) -> Expr {
        let (line, slots) = (self.line_of(thread, pc), self.slots_of(thread));
        let timed_out = self.is_zero(slots.wait).and(self.has_timeout(line));
        timed_out.or(match line {
            Instruction::Wait { .. } => FALSE,
            Instruction::WaitUntil(condition) => {
                let scope = self.read_only_scope(
                    self.program.threads[thread].code,
                    self.thread_actor(thread),
                    &[],
                );
                self.condition(&scope, condition)
            }
            Instruction::Await { notice, .. } => {
                self.has_notification(self.program.client_of(thread), *notice)
            }
            Instruction::Call(call) if self.is_blocking(thread, pc, call) => {
                self.has_result(thread, pc)
            }
            _ => TRUE,
        })
    }

    /// The status of a call on the instant network at each server.
    fn statuses(&self, states: &[Continuation]) -> Vec<Expr> {
        states.iter().map(|state| self.get(state.stage)).collect()
    }

    /// Whether the replies that the caller can see decide its call. If the call can fail at any time, a lost message counts as an
    /// operation that still waits, because the caller cannot distinguish the two.
    fn is_answered(&self, call: &Call, statuses: &[Expr]) -> Expr {
        if !fails_at_any_time(self.program, call) {
            return statuses_decide(call, statuses);
        }
        let seen = |status: &Expr| status.is(status::SILENCE).if_else(status::WAITING, status);
        statuses_decide(call, &Vec::from_iter(statuses.iter().map(seen)))
    }

    /// Whether a thread may end a lost call now, although it need not.
    fn can_fail_call(&self, thread: ThreadId, pc: Pc) -> Expr {
        match self.line_of(thread, pc) {
            Instruction::Call(call) if fails_at_any_time(self.program, call) => {
                match self.slots_of(thread).calls.get(&pc) {
                    Some(states) => statuses_decide(call, &self.statuses(states)),
                    None => self.is_decided_or_lost(thread, call),
                }
            }
            _ => FALSE,
        }
    }

    /// Whether a thread is suspended at the call that it has just made on the instant network.
    ///
    /// If a lost message has decided the call, the search chooses whether the call fails immediately or the thread waits. The call
    /// must fail immediately if its timeout does not leave a tick to wait.
    fn waits_for(&mut self, scope: &Scope, call: &Call, statuses: &[Expr]) -> Expr {
        let can_end = statuses_decide(call, statuses);
        if !fails_at_any_time(self.program, call) {
            return can_end.not();
        }
        let choice = self.variable(0);
        self.when(
            can_end.and(self.is_answered(call, statuses).not()),
            |builder| {
                let has_time = builder.or_else(builder.is_timed().into(), |builder| {
                    let timeout = call.within.as_ref();
                    timeout.map_or(FALSE, |within| builder.duration(scope, within).expr.gt(0))
                });
                builder.when(has_time, |builder| {
                    let chosen = builder.choose(2);
                    builder.assign(choice, &chosen);
                });
            },
        );
        can_end.not().or(choice.get().is(1))
    }

    /// Whether the replies to the call at which a thread waits have decided it.
    pub(super) fn has_result(&self, thread: ThreadId, pc: Pc) -> Expr {
        match (
            self.line_of(thread, pc),
            self.slots_of(thread).calls.get(&pc),
        ) {
            (Instruction::Call(call), Some(states)) => {
                self.is_answered(call, &self.statuses(states))
            }
            (Instruction::Call(call), None) if self.is_delayed(call) => {
                self.is_decided(thread, call)
            }
            _ => FALSE,
        }
    }

    /// Whether a thread's call to a service is over, and the thread may be delayed while further replies arrive.
    /// In continuous time, a reply can also arrive between the timeout and the thread's next step.
    pub(super) fn is_late_for(&mut self, thread: ThreadId, service: ServiceId) -> Expr {
        let is_delayed = self
            .all_hold(&self.unpaused(thread))
            .not()
            .or(self.has_any_pace(thread));
        let is_over = |b: &mut Self, pc| match b.line_of(thread, pc) {
            line @ Instruction::Call(call) if call.service == service => {
                let timed_out = b.is_zero(b.slots_of(thread).wait).and(b.has_timeout(line));
                let is_decided = b.is_decided(thread, call);
                // A surplus reply arrives after the quorum is complete, and can still change the value that the call returns.
                let has_surplus = is_decided.and(b.program.uses_surplus_replies(call));
                (is_decided.not().and(timed_out)).or(has_surplus.and(is_delayed.or(!b.is_timed())))
            }
            _ => FALSE,
        };
        self.and_then(is_delayed.or(self.is_timed()), |b| {
            b.by_location(thread, is_over)
        })
    }

    /// Whether a thread can be suspended at a call: its messages have delays, or the call has slots to wait on the instant network.
    fn is_blocking(&self, thread: ThreadId, pc: Pc, call: &Call) -> bool {
        self.is_delayed(call) || self.slots_of(thread).calls.contains_key(&pc)
    }

    /// Describes a thread for the liveness check: where it is, whether it is paused, and when fairness does not require it to step.
    pub(super) fn thread_status(&mut self, thread: ThreadId) -> ThreadStatus {
        let unpaused = self.all_hold(&self.unpaused(thread));
        let will_step = |b: &mut Self, pc| match b.line_of(thread, pc) {
            line if is_unbounded(line) => FALSE,
            line if b.has_timeout(line) => TRUE,
            _ => b.can_leave(thread, pc),
        };
        ThreadStatus {
            location: self.slots_of(thread).location,
            pauses: self
                .unpaused(thread)
                .iter()
                .map(|(slot, _)| *slot)
                .collect(),
            idle: self.has_any_pace(thread).then(|| {
                self.query(|b| {
                    b.and_then(unpaused, |b| b.by_location(thread, will_step))
                        .not()
                })
            }),
        }
    }

    /// Lowers the step that a thread takes when it resumes at the line `pc`.
    fn step(&mut self, thread: ThreadId, pc: Pc) {
        let declared = &self.program.threads[thread];
        let scope = &self.scope(declared.code, self.thread_actor(thread), &[]);
        let requests = &self.program.annotations.requests;
        self.lines(
            scope,
            Point {
                pc,
                resumed: true,
                progress: Progress::Idle,
            },
            &mut |b, point, line| {
                let is_instant = matches!(line, Instruction::Call(call) if !b.is_blocking(thread, point.pc, call));
                if requests.begins_at(scope.code, point.pc) || is_instant && requests.begins_with_call(scope.code, point.pc) {
                    b.begin_request(scope, thread);
                }
                b.thread_line(scope, point, line);
            },
        );
    }

    /// Lowers one line of a thread. The lines that can end a step are handled here, and `statement` handles the other lines.
    fn thread_line(&mut self, scope: &Scope, point: Point, line: &Instruction) {
        let thread = scope.actor.thread(self.program);
        let declared = &self.program.threads[thread];
        match line {
            Instruction::Step if point.progress != Progress::Idle => {
                // A step that has only tested something takes no time, so the thread can step again in the same tick or instant.
                if point.progress == Progress::Tested {
                    let stepped = if self.is_timed() { CONTINUES } else { 0 };
                    self.set(self.slots_of(thread).stepped, stepped);
                }
                self.yield_at(thread, point.pc, ZERO);
            }
            Instruction::Wait { .. }
            | Instruction::WaitUntil(_)
            | Instruction::WaitAny
            | Instruction::NextTick
                if point.resumed =>
            {
                self.continue_at(scope, point, point.pc + 1);
            }
            Instruction::WaitUntil(_) | Instruction::WaitAny | Instruction::NextTick => {
                self.yield_at(thread, point.pc, ZERO);
            }
            Instruction::Wait {
                least: min,
                most: max,
            } => {
                let ticks = self.wait_length(scope, min, max.as_ref());
                self.yield_at(thread, point.pc, self.countdown(thread, &ticks));
            }
            Instruction::Await { within, .. } if !point.resumed => {
                self.yield_with_timeout(scope, point.pc, within.as_ref());
            }
            Instruction::Await { notice, into, .. } => {
                let arrived = self.has_notification(declared.client, *notice);

                let into = into.as_ref().map(|it| self.address(scope, it));
                self.branch(
                    arrived,
                    |b| {
                        let value = b.take_notification(declared.client, *notice, into.as_ref());
                        b.signal_notice(thread, *notice, &value);
                    },
                    |b| {
                        // The wait has timed out. Cells that are all 0 encode its result, which is `none` or `no`.
                        into.iter().for_each(|it| {
                            b.store(
                                it,
                                &Value::decode(&it.shape, &vec![ZERO; it.shape.size().into()]),
                            );
                        });
                    },
                );
                self.goto_line(point.pc + 1);
            }
            Instruction::Call(call) if self.is_blocking(thread, point.pc, call) => {
                self.blocking_call(scope, point, call);
            }
            Instruction::StopThread(other) if *other != declared.number => {
                self.statement(scope, point, line);
            }
            Instruction::Stop | Instruction::End | Instruction::StopThread(_) => {
                self.signal_giving_up(thread, point.pc);
                self.stop_thread(thread);
                self.goto(EXIT);
            }
            _ => self.statement(scope, point, line),
        }
    }

    /// The countdown of a wait. `wait 1` means the next tick, however the node's clock runs.
    fn countdown(&self, thread: ThreadId, ticks: &Expr) -> Expr {
        let clocks = &self.program.adversary.clocks;
        let drifts = clocks
            .of(ClockOwner::Node(self.program.node_of(thread)))
            .is_some_and(|it| !clocks.keeps_time(it));
        ticks
            .is(1)
            .and(drifts && !self.is_timed())
            .if_else(0, ticks)
    }

    /// Lowers a call at which a thread can be suspended. The code either collects the replies to the pending call, or makes the call.
    fn blocking_call(&mut self, scope: &Scope, point: Point, call: &Call) {
        let thread = scope.actor.thread(self.program);
        // `states` has the call's slots for each server on the instant network. It is `None` if the messages have delays.
        let states = self.slots_of(thread).calls.get(&point.pc);
        // A thread that waits at a call has made it, unless the thread starts there.
        let is_pending = match states {
            _ if !point.resumed => FALSE,
            _ if self.program.thread_code(thread).rests_first() != point.pc => TRUE,
            Some(states) => any(states.iter().map(|it| self.get(it.stage).gt(status::NONE))),
            None => self.count_awaited(thread, call).gt(0),
        };
        let finish = |b: &mut Self, replies: &[Reply], has_waited| {
            b.finish_call(scope, call, replies);
            if has_waited {
                b.continue_at(scope, point, point.pc + 1);
            } else {
                b.goto_line(point.pc + 1);
            }
        };
        let resume = |b: &mut Self| {
            let replies = match states {
                Some(states) => b.take_replies(states),
                None => b.collect_replies(thread, call),
            };
            finish(b, &replies, true);
        };
        self.branch(is_pending, resume, |b| {
            if b.program
                .annotations
                .requests
                .begins_with_call(scope.code, point.pc)
            {
                b.begin_request(scope, thread);
            }
            b.signal_call(scope, call);
            let request = b.request(scope, call);
            if let Some(states) = states {
                let line = b.program.callee(call).waits.then_some(point.pc);
                let replies = b.invoke(scope, &request, line);
                let statuses: Vec<_> = replies.iter().map(|it| it.status.clone()).collect();
                let waits = b.waits_for(scope, call, &statuses);
                b.when(waits, |b| {
                    states
                        .iter()
                        .zip(&replies)
                        .for_each(|(state, reply)| b.record_reply(state, reply));
                    let counts_down = !forgets_timeout(b.program, call);
                    let within = call.within.as_ref().filter(|_| counts_down);
                    b.yield_with_timeout(scope, point.pc, within);
                });
                b.reset(states.iter().flat_map(Continuation::slots));
                finish(b, &replies, false);
            } else {
                b.enqueue(scope.actor, &request, true);
                let replies: Vec<_> = request
                    .targets
                    .iter()
                    .map(|_| Reply::empty(status::NONE))
                    .collect();
                b.branch(
                    any(request.targets),
                    |b| b.yield_with_timeout(scope, point.pc, call.within.as_ref()),
                    |b| finish(b, &replies, false),
                );
            }
        });
    }

    fn yield_with_timeout(&mut self, scope: &Scope, pc: Pc, timeout: Option<&Source>) {
        let ticks = timeout.map_or(ZERO, |it| self.duration(scope, it).expr);
        self.yield_at(scope.actor.thread(self.program), pc, ticks);
    }

    /// Ends the step at a line, where the thread then waits for `ticks`. It resets the locals that the thread can no longer use.
    fn yield_at(&mut self, thread: ThreadId, pc: Pc, ticks: Expr) {
        let (code, slots) = (self.program.thread_code(thread), self.slots_of(thread));
        let Some(location) = location_at(code, pc) else {
            return self.fail("a step ends at a line that is not a control location");
        };
        self.forget_step(thread, Some(self.line_of(thread, pc)));
        self.set(slots.wait, ticks);
        self.set(slots.location, location);
        let dead = code.rests[usize::from(location)].forget.locals.iter();
        self.reset(
            dead.flat_map(|it| &slots.locals[usize::from(*it)])
                .flat_map(Storage::slots),
        );
        self.signal_giving_up(thread, pc);
        self.goto(EXIT);
    }

    fn forget_step(&mut self, thread: ThreadId, line: Option<&Instruction>) {
        if self.program.forgets_step(thread, line) {
            self.set(self.slots_of(thread).stepped, 0);
        }
    }

    fn signal_giving_up(&mut self, thread: ThreadId, pc: Pc) {
        if self.program.gives_up(self.program.threads[thread].code, pc) {
            self.signal(Signal::GivesUp(thread));
        }
    }

    /// Starts a thread. Its first step is in the next tick.
    pub(super) fn start_thread(&mut self, thread: ThreadId) {
        let slots = self.slots_of(thread);
        self.fail_if(self.is_stopped(thread).not(), "a running thread is started");
        self.reset_locals(thread, true);
        self.set(slots.location, slots.entry);
        self.set(slots.stepped, 1);
        self.set(
            slots.wait,
            first_countdown(self.program, self.program.thread_code(thread)),
        );
        self.observe(Observation::Started(thread));
        self.choose_first_wait(thread);
    }

    /// Begins the `wait a..b` at which a thread starts, in a tick in which the thread can take no step to do so.
    pub(super) fn choose_first_wait(&mut self, thread: ThreadId) {
        let (code, slots) = (self.program.thread_code(thread), self.slots_of(thread));
        if let Some(wait) = code.first_wait().filter(|_| !self.is_timed())
            && let Some(location) = location_at(code, wait.pc)
        {
            let ticks = self.choose(wait.most - wait.least + 1).plus(wait.least);
            self.set(slots.wait, self.countdown(thread, &ticks));
            self.set(slots.location, location);
        }
    }

    pub(super) fn stop_thread(&mut self, thread: ThreadId) {
        self.shared(&Key::Stop(thread), |b| {
            b.when(b.is_stopped(thread).not(), |b| {
                b.clear_thread(thread);
                b.forget_step(thread, None);
                b.abandon_messages(thread);
                b.observe(Observation::Stopped(thread));
            });
        });
    }

    /// Resets the locals that [outlive their thread](outlives_thread) if `outliving` is true, and the other locals if it is false.
    pub(super) fn reset_locals(&mut self, thread: ThreadId, outliving: bool) {
        let program = self.program;
        let locals = (0..).zip(&self.slots_of(thread).locals);
        let chosen = locals.filter(|it| outlives_thread(program, thread, it.0) == outliving);
        self.reset(chosen.flat_map(|it| it.1).flat_map(Storage::slots));
    }

    /// Puts a thread's slots into the stopped state.
    pub(super) fn clear_thread(&mut self, thread: ThreadId) {
        let slots = self.slots_of(thread);
        self.set(slots.location, self.program.thread_code(thread).rests.len());
        self.set(slots.wait, 0);
        self.reset_locals(thread, false);
        self.reset(slots.calls.values().flatten().flat_map(Continuation::slots));
        self.forget_work_timers(thread);
    }
}

/// Whether a thread may wait at this line for ever.
pub(super) fn is_unbounded(line: &Instruction) -> bool {
    matches!(
        line,
        Instruction::WaitAny | Instruction::Wait { most: None, .. }
    )
}

/// Whether a call on the instant network has enough positive answers, or the operations that still wait cannot change its
/// result.
fn statuses_decide(call: &Call, statuses: &[Expr]) -> Expr {
    let has_ended = |it: &Expr| it.lt(status::WAITING);
    let positive = sum(statuses.iter().map(|it| it.is(status::YES)));
    let possible = positive.plus(sum(statuses.iter().map(|it| has_ended(it).not())));
    let has_failed = possible.lt(call.enough).and(!call.waits_for_all());
    let has_quorum = positive.lt(call.enough).not();
    all(statuses.iter().map(has_ended)).or(has_quorum.or(has_failed).and(statuses.len() > 1))
}
