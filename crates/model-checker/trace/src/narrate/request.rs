//! Narrates the calls and sends in a client's step, by what they did at the servers.
//!
//! A *request* is one `call` or `send` statement. It can go to several servers, and has a `Call` for each server. The request becomes
//! an `Action`, a phrase such as "acquires" or "reads". An action has up to three wordings: `lane`, by which stored schedules select
//! it, `shown` for the timeline, and `summary` for the one-line summary.
//!
//! An *observation* is the interpreter's record of one effect of a step. A *protected value* is the data that the lock guards. A
//! *grant* begins when a client has leases from enough servers to hold the lock.

use fencepost_language::program::call_failure::Failure;
use fencepost_language::program::{self, ClientId, DataId, Instruction, LockId, Pc, ServerId};
use fencepost_semantics::interpreter::{ClearedBy, Observation, Response};

use super::action::{Action, ActionKind};
use super::service::LeaseChange;
use super::{Narration, Narrator, grouped, refusal};
use crate::calls::{Call, Stage};
use crate::phrase::{self, lock_suffix, of_lock, plain, prefixed};
use crate::timeline::cell::{TextStyle, non_breaking};
use crate::value::APPENDED;
use crate::{queries, variables};

/// One call statement at all its servers.
struct Request<'a> {
    narrator: &'a Narrator<'a>,
    client: ClientId,
    calls: &'a [&'a Call],
    servers: Vec<ServerId>,
    /// The observations since the previous request.
    seen: &'a [Observation],
}

/// Whether the caller tests `call timed out`, and finds it true although some servers may have answered.
pub(super) fn finds_timeout(call: &program::Call, yes: usize, no: usize, silent: usize) -> bool {
    call.failure.is_some() && call.failure_of(yes, no, silent) == Some(Failure::TimedOut)
}

impl Narrator<'_> {
    /// The client's instruction in this step that makes the call, with its index in the code. Returns `None` for a `send` by a server.
    pub(super) fn call_site(&self, call: &Call) -> Option<(Pc, &program::Call)> {
        let operations = || self.program.services.iter().flat_map(|it| &it.operations);
        let mut own = self
            .step
            .lines
            .iter()
            .rev()
            .filter(|(code, _)| operations().all(|it| it.code != *code));
        own.find_map(|&(code, pc)| {
            let line = self.trace.instruction((code, pc))?.request()?;
            ((line.service, line.operation) == (call.service, call.operation)).then_some((pc, line))
        })
    }

    /// The client's requests as actions, each with the index of its first observation.
    pub(super) fn requests(&self, out: &mut Narration, client: ClientId) -> Vec<(usize, Action)> {
        let own: Vec<_> = self
            .calls
            .iter()
            .filter(|it| self.call_site(it).is_some())
            .collect();
        let (mut actions, mut from) = (Vec::<(usize, Action)>::new(), 0);
        // A statement calls its servers in ascending order. A call therefore begins another request if it has another operation, or if
        // it is a new call whose server number does not increase.
        for calls in own.chunk_by(|one, next| {
            one.has_callee_of(next) && (one.server < next.server || !next.is_new)
        }) {
            let (service, to) = (calls[0].service, calls[calls.len() - 1].at + 1);
            let servers = calls
                .iter()
                .filter(|it| it.is_new)
                .map(|it| it.server)
                .collect();
            let request = Request {
                narrator: self,
                client,
                calls,
                servers,
                seen: &self.step.seen[from..to],
            };
            from = to;
            // Releasing nothing after a denial is part of the failed attempt.
            // Each entry of `actions` is the index of an observation and its action.
            let follows_denial = actions
                .last()
                .is_some_and(|it| it.1.kind == ActionKind::Attempt);
            if follows_denial
                && request.only_releases()
                && self.lease_events(request.seen).is_empty()
            {
                continue;
            }
            out.row.service.get_or_insert(service);
            actions.extend(request.actions(out).into_iter().map(|it| (calls[0].at, it)));
        }
        if let Some(service) = out.row.service {
            out.cell(
                service,
                [self.notices(), self.forwarded(service)]
                    .concat()
                    .join(", "),
            );
        }
        actions
    }
}

/// Why a call has too few positive answers.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Shortfall {
    Waits,
    NoAnswer,
    TooFew,
    Refused,
}

impl Shortfall {
    fn words(self) -> &'static str {
        match self {
            Shortfall::Waits => "waits",
            Shortfall::NoAnswer => "no answer",
            Shortfall::TooFew => "too few",
            Shortfall::Refused => "refused",
        }
    }
}

impl Request<'_> {
    /// Words the request by its effects on leases and protected values. A request without these effects is worded as a failed attempt
    /// to acquire, a release without effect, a test of the lock or a plain call, whichever fits first.
    fn actions(&self, out: &mut Narration) -> Vec<Action> {
        let (program, call) = (self.narrator.program, self.calls[0]);
        if call.stage == Stage::Sent {
            out.row.is_send = true;
            let sends = format!(
                "sends {}",
                phrase::operation(program, call.service, call.operation)
            );
            let to = phrase::some(program, " to ", call.service, &self.servers);
            let service = phrase::service(program, call.service)
                + &phrase::some(program, " ", call.service, &self.servers);
            let arguments = self.narrator.details(call, &[]);
            let shown = format!("{sends}{to}{}", self.arguments());
            return vec![
                Action::new(format!("{sends}{to}{arguments}"))
                    .shown(shown)
                    .summary(format!("{sends} to {service}{arguments}")),
            ];
        }
        let mut actions = self.lease_actions(out);
        let write = self
            .seen
            .iter()
            .position(|it| matches!(it, Observation::Wrote { .. }));
        let writes_first =
            write.is_some_and(|at| self.narrator.lease_events(&self.seen[..at]).is_empty());
        let at = if writes_first { 0 } else { actions.len() };
        actions.splice(at..at, self.access(out));
        if let Some(first) = actions.first_mut() {
            *first = self.naming_call(std::mem::take(first));
            let results = self.results(|it| self.narrator.other_results(it));
            out.cell(call.service, results);
        } else {
            let action = self
                .attempt(out)
                .map(|it| self.naming_call(it))
                .or_else(|| self.empty_release(out))
                .or_else(|| self.check(out));
            actions.push(action.unwrap_or_else(|| self.plain_call(out)));
        }
        actions
    }

    fn name(&self) -> String {
        self.narrator.name(self.client)
    }

    /// The text of each different response, followed by the servers that gave it unless all servers did.
    fn results(&self, text: impl Fn(&Call) -> Option<String>) -> String {
        let answers = self
            .calls
            .iter()
            .filter_map(|it| Some((text(it)?, it.server)));
        let answers = grouped(answers).into_iter();
        let with_servers = |(text, servers): (_, Vec<_>)| {
            if servers == self.servers {
                text
            } else {
                format!("{text} on {}", phrase::numbers(&servers))
            }
        };
        answers
            .map(with_servers)
            .collect::<Vec<String>>()
            .join(", ")
    }

    /// The arguments in parentheses, as in " (s = 0)".
    fn arguments(&self) -> String {
        phrase::bracketed(&self.narrator.arguments(self.calls[0]))
    }

    /// Adds the arguments to an action that is worded by its effect, and the operation unless the verb names it.
    fn naming_call(&self, action: Action) -> Action {
        let (operation, arguments) = (self.operation(), self.arguments());
        let (kind, outcome) = (action.kind, action.outcome);
        let deed = &action.lane[..action.lane.len() - outcome.len()];
        let is_request_for_lock = matches!(kind, ActionKind::Attempt | ActionKind::PartialGrant);
        let is_named = kind.verb() == self.verb() || operation == "acquire" && is_request_for_lock;
        let via = if is_named {
            String::new()
        } else {
            format!(" via {operation}")
        };
        let shown = format!("{deed}{via}{arguments}{outcome}");
        action.shown(shown)
    }

    fn verb(&self) -> String {
        phrase::calls(&self.operation())
    }

    fn operation(&self) -> String {
        plain(&self.calls[0].callee(self.narrator.program).name)
    }

    fn code(&self) -> &[Instruction] {
        let program = self.narrator.program;
        &program.codes[self.calls[0].callee(program).code].lines
    }

    /// Whether the operation can end a lease, but cannot grant a lease or access a protected value.
    fn only_releases(&self) -> bool {
        let callee = self.calls[0].callee(self.narrator.program);
        let grants = self
            .code()
            .iter()
            .any(|it| matches!(it, Instruction::Grant { .. }));
        !callee.can_clear.is_empty()
            && callee.can_write.is_empty()
            && callee.can_read.is_empty()
            && !grants
    }

    /// Why the client does not have enough positive answers; `None` if it does.
    fn failure(&self) -> Option<Shortfall> {
        let is_lost = |server| {
            self.calls
                .iter()
                .any(|it| (it.server, it.stage) == (server, Stage::ReplyLost))
        };
        let count = |response| {
            self.calls
                .iter()
                .filter(|it| it.stage == Stage::Executed(response) && !is_lost(it.server))
                .count()
        };
        let (_, line) = self.narrator.call_site(self.calls[0])?;
        let needs_quorum = line.destinations().next().is_some() && !line.waits_for_all();
        let (yes, no) = (count(Response::Yes), count(Response::No));
        let silent = self.servers.len().saturating_sub(yes + no);
        let later = count(Response::Later);
        // A `send` needs no answer, but its operation can wait.
        // The call is still undecided if the responses that are still to come can change its result.
        let is_open = line.enough == 0 || !line.is_decided_by(yes, later);
        match yes {
            1.. if !needs_quorum || yes >= usize::from(line.enough) => None,
            _ if later > 0 && is_open => Some(Shortfall::Waits),
            _ if finds_timeout(line, yes, no, silent) => Some(Shortfall::NoAnswer),
            1.. => Some(Shortfall::TooFew),
            0 if no > 0 => Some(Shortfall::Refused),
            0 => Some(Shortfall::NoAnswer),
        }
    }

    /// Shows a refusal in the service's column, and returns its reason, if known.
    fn refusal(&self, out: &mut Narration) -> String {
        let service = self.calls[0].service;
        let reason = refusal::reason(self.narrator.trace, self.narrator.position, service)
            .unwrap_or_default();
        out.styled_cell(
            service,
            format!("refused{}", prefixed(": ", &non_breaking(&reason))),
            TextStyle::Refused,
        );
        reason
    }

    fn show_holders(&self, out: &mut Narration, lock: LockId) {
        let Narrator {
            program, before, ..
        } = *self.narrator;
        let service = program.locks[lock].service;
        for lock in program.sharing.family(lock) {
            out.cell(
                service,
                phrase::held(program, lock, &queries::holders(program, before, lock)),
            );
        }
    }

    /// The actions for the acquisitions, renewals and releases that the request makes.
    fn lease_actions(&self, out: &mut Narration) -> Vec<Action> {
        let Narrator {
            program, before, ..
        } = *self.narrator;
        let mut actions = Vec::new();
        let released = self.seen.iter().filter_map(|seen| match *seen {
            Observation::Cleared {
                lock,
                server,
                by: ClearedBy::Client(_),
                ..
            } => Some((lock, server)),
            _ => None,
        });
        let share =
            |lock, count: usize| format!("{count} of {}", phrase::servers_of(program, lock));
        for (lock, servers) in grouped(released) {
            let action = Action::of_kind(ActionKind::Release, &lock_suffix(program, lock), "");
            let summary = format!("{}: {}", action.lane, share(lock, servers.len()));
            actions.push(action.summary(summary));
        }
        for ((lock, client, change), servers) in self.narrator.lease_events(self.seen) {
            if client != self.client || !matches!(change, LeaseChange::Until(_)) {
                continue;
            }
            let which = lock_suffix(program, lock);
            let had_lease = |it: &ServerId| before.records(program, (lock, *it, client));
            let action = if let Some(grant) = self.narrator.grant(lock, client) {
                let token = grant
                    .token
                    .map(|it| format!(", token {it}"))
                    .unwrap_or_default();
                Action::of_kind(ActionKind::Acquisition, &which, "").summary(format!(
                    "acquires{which}: {}{token}",
                    share(lock, grant.servers.len())
                ))
            } else if servers.iter().any(had_lease) {
                Action::of_kind(ActionKind::Renewal, &which, "")
                    .summary(format!("renews {}", phrase::lock(program, lock)))
            } else {
                let share = share(lock, servers.len());
                out.aliases.push(format!("is promised{which} {share}"));
                let leases = format!(" {share} leases{}", of_lock(program, lock));
                Action::of_kind(ActionKind::PartialGrant, &leases, "")
            };
            actions.push(action);
        }
        actions
    }

    /// The action for the request's reads or writes of protected values.
    fn access(&self, out: &mut Narration) -> Option<Action> {
        let Narrator {
            trace,
            position,
            program,
            step,
            ..
        } = *self.narrator;
        let is_refused = self
            .calls
            .iter()
            .any(|it| it.stage == Stage::Executed(Response::No));
        // Group the values by `(is_accepted, is_write)`. Only the greatest key is narrated, so an accepted access is preferred to a
        // rejected access, and then a write is preferred to a read.
        let accesses = grouped(self.seen.iter().filter_map(|seen| match *seen {
            Observation::Wrote { data, .. } => Some(((true, true), data)),
            Observation::Read(_, data) => Some(((true, false), data)),
            Observation::WriteRefused(_, data) if is_refused => Some(((false, true), data)),
            Observation::ReadRefused(_, data) if is_refused => Some(((false, false), data)),
            _ => None,
        }));
        let ((is_accepted, is_write), all) = accesses.into_iter().max()?;
        let (data, kind) = (
            all[0],
            if is_write {
                ActionKind::Write
            } else {
                ActionKind::Read
            },
        );
        let field = &program.data[data];
        if let Some(lock) = field.guard.filter(|_| is_write) {
            self.show_holders(out, lock);
        }
        if !is_accepted {
            return Some(self.refused_access(out, kind, &all));
        }
        let value = |data| {
            trace
                .show(trace.accessed(position, self.calls[self.calls.len() - 1].at, data))
                .replace(APPENDED, &non_breaking(APPENDED))
        };
        let counters = variables::compared(program, &step.after, field.service, self.servers[0]);
        out.counters.clone_from(&counters);
        let counters = counters.iter().map(|it| format!(", {}", non_breaking(it)));
        out.cell(field.service, value(data) + &counters.collect::<String>());
        let old = trace.value_before(position, data);
        // A value is the list of its writers. If the new list does not extend the old list, the write has discarded an earlier write.
        if is_write && !step.after.values[usize::from(data)].starts_with(old) {
            out.cell(field.service, format!("replaces {}", trace.show(old)));
        }
        let values: Vec<_> = all
            .iter()
            .map(|it| format!("{} {}", phrase::data_suffix(program, *it), value(*it)))
            .collect();
        let on = phrase::some(program, " on server ", field.service, &self.servers);
        let summary = if is_write {
            "writes: accepted"
        } else {
            kind.verb()
        };
        Some(Action::of_kind(kind, &(values.join(",") + &on), "").summary(format!("{summary}{on}")))
    }

    fn refused_access(&self, out: &mut Narration, kind: ActionKind, all: &[DataId]) -> Action {
        let (trace, position) = (self.narrator.trace, self.narrator.position);
        let (data, reason) = (all[0], self.refusal(out));
        let mut object = String::new();
        // A refusal is observed for every value that the operation could have accessed.
        if all.len() == 1 {
            object += &phrase::data_suffix(trace.program(), data);
            if kind == ActionKind::Write {
                let value = trace.written(position, self.calls[0].thread, data);
                object = format!("{object} {}", trace.show(&value));
                let stays = format!("stays {}", self.narrator.value(data));
                out.cell(self.calls[0].service, stays);
            }
        }
        let summary = format!("{}: refused{}", kind.verb(), prefixed(", ", &reason));
        Action::of_kind(kind, &object, ": refused")
            .summary(summary)
            .failing(true)
    }

    /// The action for a request for a lock that fails or has to wait.
    fn attempt(&self, out: &mut Narration) -> Option<Action> {
        let Narrator { program, step, .. } = *self.narrator;
        let (pc, _) = self.narrator.call_site(self.calls[0])?;
        let thread = step.thread()?;
        let locks = || queries::locks_of(program, self.calls[0].service);
        let asked: Vec<_> = locks()
            .filter(|it| program.is_in_attempt(thread, pc, *it))
            .collect();
        let wanted = locks().find(|it| self.seen.contains(&Observation::Wanted(self.client, *it)));
        let lock = wanted.or_else(|| (asked.len() == 1).then(|| asked[0]))?;
        let failure = self.failure()?;
        let (short, long) = match failure {
            Shortfall::Waits => (", waits", "waits for the answer"),
            Shortfall::NoAnswer => (", nobody answers", "nobody answers"),
            Shortfall::TooFew | Shortfall::Refused => (", denied", "is denied"),
        };
        if failure != Shortfall::NoAnswer {
            self.show_holders(out, lock);
        }
        let has_no_effect =
            |it: &Observation| matches!(it, Observation::Wanted(..) | Observation::Called { .. });
        out.row.is_poll = failure == Shortfall::Refused && step.seen.iter().all(has_no_effect);
        let which = lock_suffix(program, lock);
        Some(
            Action::of_kind(ActionKind::Attempt, &which, short)
                .summary(format!("asks{} and {long}", prefixed(" for", &which)))
                .failing(failure != Shortfall::Waits),
        )
    }

    /// The action for a release that does not end any lease.
    fn empty_release(&self, out: &mut Narration) -> Option<Action> {
        let (program, before) = (self.narrator.program, self.narrator.before);
        let call = self.calls[0];
        let [lock] = call.callee(program).can_clear[..] else {
            return None;
        };
        let is_answered = matches!(self.failure(), None | Some(Shortfall::Refused));
        if !self.only_releases()
            || !is_answered
            || !self.narrator.lease_events(self.seen).is_empty()
        {
            return None;
        }
        let result = if before.holders[usize::from(lock)].contains(&Some(self.client)) {
            "keeps its lease"
        } else {
            "has no lease"
        };
        out.cell(call.service, format!("{} {result}", self.name()));

        let calls = format!("calls {}{}", self.operation(), self.arguments());
        Some(
            Action::of_kind(ActionKind::Release, &lock_suffix(program, lock), "")
                .summary(format!("{calls}: it {result}"))
                .shown(calls),
        )
    }

    /// The action for a read-only operation that asks whether the client holds the lock. Returns `None` if the response disagrees with
    /// the servers' records, because the wording would then be false.
    fn check(&self, out: &mut Narration) -> Option<Action> {
        let (program, before) = (self.narrator.program, self.narrator.before);
        let call = self.calls[0];
        if !self.code().iter().all(refusal::is_control_flow) {
            return None;
        }
        let yes = self.failure().is_none();
        let (answer, meaning) = if yes {
            ("yes", "holds the lock")
        } else {
            ("no", "lost the lock")
        };
        let verb = self.verb();
        out.aliases
            .extend([answer, meaning].map(|it| format!("{verb}: {it}")));
        let [lock] = queries::locks_of(program, call.service).collect::<Vec<_>>()[..] else {
            return None;
        };
        let is_accurate = queries::holders(program, before, lock).contains(&self.client) == yes;
        let is_yes_or_no = call.results.is_empty() && self.failure() != Some(Shortfall::NoAnswer);
        if !is_accurate
            || !is_yes_or_no
            || !program.asks_for_the_holder(call.service, call.operation)
        {
            return None;
        }
        out.is_check = true;
        self.show_holders(out, lock);
        let fact = if yes {
            "it holds the lock"
        } else {
            "it has lost the lock"
        };
        Some(
            Action::new(format!("{verb}: {meaning}"))
                .shown(format!("{verb}{}: {meaning}", self.arguments()))
                .summary(format!("{verb}: {fact}"))
                .failing(!yes),
        )
    }

    /// Words a call to the built-in storage `library/api` in the terms of the user's application.
    fn library_call(&self) -> Option<&'static str> {
        let narrator = self.narrator;
        narrator
            .program
            .storage
            .filter(|store| *store == self.calls[0].service)?;
        let job = |seen: &Observation| match *seen {
            Observation::Effect { job, .. } => Some(job),
            _ => None,
        };
        let mut earlier = narrator.trace.steps[..narrator.position]
            .iter()
            .flat_map(|step| &step.seen);
        Some(
            match (&*self.operation(), narrator.step.seen.iter().find_map(job)) {
                ("read", _) if self.failure().is_none() => "finds an open job",
                ("record", _) => "records the job as done",
                ("call", None) if self.failure().is_none() => {
                    "calls the service, which ignores the repeated key"
                }
                ("call", own @ Some(_)) if earlier.any(|seen| job(seen) == own) => {
                    "calls the service again"
                }
                ("call", _) => "calls the service",
                _ => return None,
            },
        )
    }

    /// The action for any other request. It names the operation, and the results or the failure.
    fn plain_call(&self, out: &mut Narration) -> Action {
        let (narrator, call) = (self.narrator, self.calls[0]);
        let skips_write = self
            .seen
            .iter()
            .any(|it| matches!(it, Observation::WriteRefused(..)));
        let kind = self.failure();
        let failure = kind
            .map(Shortfall::words)
            .or(skips_write.then_some("writes nothing"))
            .unwrap_or("");
        if let Some(text) = self.library_call() {
            return Action::new(text.to_owned() + &prefixed(": ", failure))
                .failing(!failure.is_empty());
        }
        let results = self.results(|it| narrator.results(it));
        let mut outcome = vec![results.clone()];
        out.cell(call.service, results.clone());
        // `true` selects the scalar variables.
        outcome.extend(narrator.changes(call.service, true));
        outcome.push(failure.to_string());
        if kind == Some(Shortfall::Refused) {
            outcome.push(self.refusal(out));
        }
        outcome.retain(|it| !it.is_empty());
        let calls = format!(
            "calls {}{}",
            self.operation(),
            narrator.details(call, &self.servers)
        );
        let details = narrator.with_servers(narrator.arguments(call), call, &self.servers);
        let shown = format!("calls {}{details}", self.operation());
        Action::new(calls.clone() + &prefixed(": ", failure))
            .shown(shown + &prefixed(": ", failure))
            .summary(calls.clone() + &prefixed(": ", &outcome.join(", ")))
            .failing(kind.map_or(skips_write, |kind| kind != Shortfall::Waits))
    }
}
