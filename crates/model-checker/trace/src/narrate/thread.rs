//! Narrates a step of a client's thread or handler as the list of its actions, in execution order.
//!
//! An `Action` is a phrase such as "acquires". Its `lane` text and the *aliases* of the step are the wordings by which stored
//! schedules select the step, and its `shown` text appears in the timeline. A *handler* is the code that a client runs when it gets a
//! notification. An *observation* is the interpreter's record of one effect of the step.
//!
//! The statements `hold` and `drop` mark where a client starts and stops believing that it holds the lock. `serve` marks where the
//! client uses a value that it has read.

use fencepost_document::collections::OrderBy;
use fencepost_language::program::{ClientId, Expr, Instruction, ThreadId};
use fencepost_semantics::interpreter::{
    DeliveryStage, Observation, ObservedValue, Reply, awaits_lost_call,
};

use super::action::{Action, ActionKind};
use super::request::finds_timeout;
use super::{Narration, Narrator};
use crate::phrase::{self, plain, prefixed};
use crate::timeline::cell::{TextStyle, assignment};
use crate::timeline::row::ThreadPrefix;
use crate::{changes, variables};

impl Narrator<'_> {
    pub(super) fn thread_step(&self, out: &mut Narration, thread: ThreadId) {
        let client = self.program.client_of(thread);
        let mut actions: Vec<_> = self.failed_call(thread).into_iter().collect();
        actions.extend(self.actions(out, client));
        let fallback = self.fallback(thread);
        out.aliases.push(fallback.lane.clone());
        let stops = self.step.seen.contains(&Observation::Stopped(thread));
        if actions.is_empty() {
            actions.push(self.with_inputs(self.reaches_label(thread).unwrap_or(fallback)));
        }
        let lanes: Vec<_> = actions.iter().map(|it| it.lane.clone()).collect();
        out.aliases.push(lanes.join("; "));
        out.aliases.extend(lanes);
        out.row.is_poll &= actions.len() == 1 && !stops;
        self.show(out, client, &self.actor(client), actions);
        if stops {
            out.row.act(client, "stops", TextStyle::Plain);
        }
        if let Some((name, (_, lane, _))) =
            phrase::thread_of_several(self.program, thread).zip(out.row.actions.first_mut())
        {
            let prefix = format!("{name}: ");
            lane.insert_str(0, &prefix);
            let len = prefix.len();
            out.row.threads.insert(client, ThreadPrefix { thread, len });
        }
        self.leases(out);
    }

    pub(super) fn handler(&self, out: &mut Narration, client: ClientId, handler: u8) {
        let kind = self.program.clients[client].kind;
        let notice = self
            .notice(self.program.kinds[usize::from(kind)].handlers[usize::from(handler)].notice);
        let mut actions = vec![Action::new(format!("hears: {notice}"))];
        actions.extend(self.actions(out, client));
        self.show(out, client, &self.name(client), actions);
        self.leases(out);
    }

    /// Shows the effects, `serve`s and `hold`s of code that runs outside a client's own step.
    pub(super) fn outputs(&self, out: &mut Narration) {
        for (at, seen) in self.step.seen.iter().enumerate() {
            let client = match *seen {
                Observation::Effect { thread, .. } | Observation::Served(thread, ..) => {
                    self.program.client_of(thread)
                }
                Observation::Held { client, .. } => client,
                _ => continue,
            };
            let action = self.local_action(out, at);
            self.show(out, client, &self.name(client), action);
        }
    }

    /// Adds the actions to the client's column in the row, and to the summary, in which `subject` precedes them.
    fn show(
        &self,
        out: &mut Narration,
        client: ClientId,
        subject: &str,
        actions: impl IntoIterator<Item = Action>,
    ) {
        let mut summary = Vec::new();
        for action in actions {
            let shown = action.shown.as_ref().unwrap_or(&action.lane);
            out.row
                .act(client, shown, TextStyle::refused_if(action.fails));
            summary.push(action.summary.unwrap_or(action.lane));
        }
        if !summary.is_empty() {
            out.summary
                .push(format!("{subject} {}", summary.join("; ")));
        }
    }

    /// The client's requests and other actions, sorted by the index of their first observation.
    fn actions(&self, out: &mut Narration, client: ClientId) -> Vec<Action> {
        let mut actions = self.requests(out, client);
        // Acquiring implies `hold`, releasing implies `drop`, and a call implies what led to it.
        let releases = actions.iter().any(|(_, it)| it.kind == ActionKind::Release);
        for (at, seen) in self.step.seen.iter().enumerate() {
            let is_implied = match *seen {
                Observation::Held { lock, now, .. } => now && self.grant(lock, client).is_some(),
                Observation::Dropped(_, lock) => {
                    let holds = self.step.seen[..at]
                        .iter()
                        .any(|it| matches!(it, Observation::Held { .. }));
                    releases
                        || !holds && !self.before.believes[usize::from(client)][usize::from(lock)]
                }
                Observation::Wanted(..) | Observation::LookedAtTimer(_, true) => {
                    !self.calls.is_empty()
                }
                _ => false,
            };
            if !is_implied {
                actions.extend(self.local_action(out, at).map(|it| (at, it)));
            }
        }
        actions.order_by(|it| it.0);
        actions.into_iter().map(|it| it.1).collect()
    }

    /// The action of the observation at this index, unless it belongs to a call.
    fn local_action(&self, out: &mut Narration, at: usize) -> Option<Action> {
        let (program, seen) = (self.program, &self.step.seen[at]);
        Some(Action::new(match *seen {
            Observation::Wanted(_, lock) => format!("wants {}", phrase::lock(program, lock)),
            Observation::Held {
                lock, token, now, ..
            } => {
                let text = format!("believes it holds {}", phrase::lock(program, lock));
                let token = token
                    .map(|it| format!(" with token {it}"))
                    .unwrap_or_default();
                if now {
                    text + &token
                } else {
                    format!("runs hold{token} on an expired timer")
                }
            }
            Observation::Dropped(_, lock) => {
                format!("stops believing it holds {}", phrase::lock(program, lock))
            }
            Observation::Served(_, data, ..) => {
                format!("serves its copy of {}", phrase::data(program, data))
            }
            Observation::Effect { effect, .. }
                if program.storage.is_some()
                    && ["outside-call", "change"]
                        .contains(&&*program.effects[usize::from(effect)]) =>
            {
                return None;
            }
            Observation::Effect { effect, job, .. } => {
                let name = plain(&program.effects[usize::from(effect)]);
                let job = (job != ObservedValue::None).then(|| variables::shown(program, job));
                format!(
                    "performs {name}{}",
                    prefixed(" for ", &job.unwrap_or_default())
                )
            }
            Observation::LookedAtTimer(thread, runs) => {
                let state = if runs { "running" } else { "expired" };
                out.is_check |=
                    self.before.believes[usize::from(program.client_of(thread))].contains(&true);
                let timer = self
                    .tested_timer(at)
                    .map_or("its timer".to_owned(), |it| format!("`{it}`"));
                let shown = format!(
                    "checks {timer}: {}{state}",
                    if runs { "still " } else { "" }
                );
                let action = Action::new(format!("finds its timer {state}"));
                return Some(action.shown(shown).failing(!runs));
            }
            Observation::Started(thread) | Observation::Stopped(thread)
                if self.step.thread() != Some(thread) =>
            {
                let verb = if *seen == Observation::Started(thread) {
                    "starts"
                } else {
                    "stops"
                };
                let text = format!("{verb} {}", plain(&program.threads[thread].name));
                return Some(Action::new(text));
            }
            _ => return None,
        }))
    }

    /// The name of the timer whose test is observed at this index.
    fn tested_timer(&self, at: usize) -> Option<String> {
        let (program, step) = (self.program, self.step);
        let (client, code) = (step.client(program)?, step.lines.first()?.0);
        let routine = &program.codes[code];
        let own = step
            .lines
            .iter()
            .filter(|it| it.0 == code && !program.is_assertion(code, it.1));
        // Each entry of `own` is a routine and the index of an instruction in it. The nth branch on a timer belongs to the nth
        // observation of a timer test.
        let mut timers = own.filter_map(|it| {
            let Instruction::Branch(condition, _) = routine.lines.get(usize::from(it.1))? else {
                return None;
            };
            match condition
                .subexpressions()
                .find(|it| !matches!(it, Expr::Not(_)))?
            {
                Expr::IsRunning(place) => Some(place.base),
                _ => None,
            }
        });
        let earlier = step.seen[..at]
            .iter()
            .filter(|it| matches!(it, Observation::LookedAtTimer(..)));
        phrase::own_variable(program, client, code, timers.nth(earlier.count())?)
    }

    /// Adds the client's variables that a step without visible actions reads.
    fn with_inputs(&self, action: Action) -> Action {
        let inputs = changes::inputs(self.trace, self.position);
        let inputs: Vec<_> = inputs
            .iter()
            .map(|(name, value)| assignment(name, value))
            .collect();
        let shown = action.shown.as_ref().unwrap_or(&action.lane).clone();
        action.shown(shown + &prefixed(", finds ", &inputs.join(", ")))
    }

    /// The action for a call that ends in this step without enough positive replies, either on a network with delays or by a timeout.
    fn failed_call(&self, thread: ThreadId) -> Option<Action> {
        let Instruction::Call(call) = variables::line(self.program, self.before, thread)? else {
            return None;
        };
        let links = self
            .program
            .network
            .links
            .iter()
            .zip(&self.before.node.state.messages);
        let own =
            links.filter(|(link, _)| (link.from.thread, link.service) == (thread, call.service));
        let awaited: Vec<_> = own
            .flat_map(|it| it.1)
            .filter(|it| it.is_awaited)
            .map(|it| &it.way)
            .collect();
        // For each server, `Some(true)` is a positive reply, `Some(false)` is a negative reply, and `None` means that no reply has
        // arrived.
        let mut answers: Vec<_> = awaited
            .iter()
            .map(|it| match it {
                DeliveryStage::Answered(values) => Some(values.is_some()),
                _ => None,
            })
            .collect();
        if let Some(state) = &self.before.node.state.threads[thread].call
            && (state
                .replies
                .iter()
                .any(|(_, reply)| matches!(reply, Reply::Waits(_)))
                || awaits_lost_call(self.program, &self.before.node.state, thread))
        {
            answers.extend(state.replies.iter().map(|it| match it.1 {
                Reply::Yes(_) => Some(true),
                Reply::No => Some(false),
                Reply::Silence | Reply::Waits(_) => None,
            }));
        }
        let [positive, negative, silent] = [Some(true), Some(false), None]
            .map(|answer| answers.iter().filter(|it| **it == answer).count());
        let (result, verb) = match positive {
            _ if answers.is_empty() || positive >= usize::from(call.enough) => return None,
            _ if finds_timeout(call, positive, negative, silent) => ("no answer", "times out on"),
            0 if negative > 0 => ("refused", "gets a refusal of"),
            0 => ("no answer", "times out on"),
            _ => ("too few", "gets too few positive answers to"),
        };
        let operation = phrase::operation(self.program, call.service, call.operation);
        Some(
            Action::new(format!("{operation}: {result}"))
                .summary(format!("{verb} {operation}"))
                .failing(true),
        )
    }

    /// Describes a step that only makes a test, and ends at a label that takes no time.
    fn reaches_label(&self, thread: ThreadId) -> Option<Action> {
        let label = variables::label(self.program, &self.step.after, thread)?;
        let model = &self.trace.model;
        model
            .continues(&self.before.node, &self.step.event)
            .then(|| Action::new(format!("reaches {label}")))
    }

    /// Describes a step without visible actions by its place in the code.
    fn fallback(&self, thread: ThreadId) -> Action {
        if let Some(Instruction::NextTick) = variables::line(self.program, self.before, thread) {
            return Action::new("ends its round");
        }
        if variables::begins_first_wait(self.program, self.before, &self.step.after, thread) {
            let status = variables::thread_status(self.program, &self.step.after, thread);
            return Action::new("goes on").shown(status.clone()).summary(status);
        }
        let first = variables::label(self.program, self.before, thread);
        let action = Action::new(
            first
                .as_ref()
                .map_or("goes on".to_string(), |it| it.replace('-', " ")),
        );
        if let Some(Instruction::Await { notice, .. }) =
            variables::line(self.program, self.before, thread)
            && self.step.seen.contains(&Observation::TookNotice(
                self.program.client_of(thread),
                *notice,
            ))
            && self.step.labels(self.program).last().is_none()
        {
            return action.shown(format!("hears: {}", self.notice(*notice)));
        }
        let Some(label) = self.step.labels(self.program).last().map(plain).or(first) else {
            let next = variables::label(self.program, &self.step.after, thread);
            return action
                .shown("goes on".to_string() + &prefixed(" to ", &next.unwrap_or_default()));
        };
        let text = format!("is at step {label}");
        action.shown(text.clone()).summary(text)
    }
}
