//! The rows of an outline in which a lock is taken, renewed, lost or released.
//!
//! An *outline* is the timeline of a counterexample in a model with a storage, where the library supplies the clients'
//! work. The user has not seen that code, so the rows tell what happens to the lock, and show no threads or variables.
//!
//! - A *position* is an index into the steps of the trace.
//! - A client *has a quorum* while enough servers record it as holder. It *acts as holder*, or *believes*, from its
//!   `hold` to its `drop`. Either can be true without the other.
//! - A lock is *implicit* if the model has `hold` but no `grant` field. No server records a holder for it.

use fencepost_language::program::{ClientId, CodeId, Instruction, LockId, ServerId, ServiceId};
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::interpreter::{ClearedBy, Event, Observation, Response};
use fencepost_semantics::property::Property;

use super::{Column, Moment, Outline};
use crate::calls::{Call, Stage};
use crate::leases::lease_of;
use crate::narrate::grouped;
use crate::queries::holders;
use crate::rule::{Rule, timers};
use crate::timeline::cell::TextStyle;
use crate::{LeaseEnd, phrase, time};

/// A change in who has a quorum of a lock.
struct Change {
    position: usize,
    lock: LockId,
    client: ClientId,
}

impl Outline<'_> {
    /// The locks whose holders the servers record. There are none if the lock is implicit.
    fn locks(&self) -> impl Iterator<Item = LockId> + use<> {
        let is_implicit = self.program.sharing.is_implicit();
        LockId(0).onwards().take(if is_implicit {
            0
        } else {
            self.program.locks.len()
        })
    }

    fn column(&self, lock: LockId) -> Column {
        Column::Service(self.program.locks[lock].service)
    }

    /// The steps in which a client gains a quorum if `has_quorum` is true, and otherwise the steps in which a client loses its quorum.
    fn changes(&self, has_quorum: bool) -> Vec<Change> {
        let mut changes = Vec::new();
        for position in 0..self.trace.steps.len() {
            for lock in self.locks() {
                let clients = self.trace.client_ids().filter(|client| {
                    [position, position + 1].map(|at| self.trace.has_quorum(at, *client, lock))
                        == [!has_quorum, has_quorum]
                });
                changes.extend(clients.map(|client| Change {
                    position,
                    lock,
                    client,
                }));
            }
        }
        changes
    }

    /// "held by A", "held by A on servers 1, 3" or "free", after a step.
    fn state(&self, position: usize, lock: LockId) -> String {
        let (program, now) = (self.program, &self.trace.steps[position].after);
        let all = 0..phrase::servers_of(program, lock);
        let share = |client: ClientId| {
            let own = Vec::from_iter(
                all.clone()
                    .filter(|server| now.records(program, (lock, *server, client))),
            );
            self.name(client) + &self.on(lock, &own)
        };
        let shares = Vec::from_iter(holders(program, now, lock).into_iter().map(share));
        let state = match &shares[..] {
            [] => "held by nobody".to_owned(),
            _ => format!("held by {}", phrase::listed(&shares)),
        };
        format!("{} {state}", phrase::lock_suffix(program, lock))
            .trim_start()
            .to_owned()
    }

    /// " on server 2", unless these are all that can grant the lock.
    fn on(&self, lock: LockId, servers: &[ServerId]) -> String {
        if servers.len() == usize::from(phrase::servers_of(self.program, lock)) {
            return String::new();
        }
        let service = self.program.locks[lock].service;
        phrase::prefixed(
            " on ",
            &phrase::some_servers(self.program, service, servers),
        )
    }

    /// Says who has the lock, unless that is this client alone.
    pub(super) fn add_other_holders(&mut self, at: Moment, client: ClientId) {
        for lock in self.locks() {
            if holders(self.program, &self.trace.steps[at.position].after, lock) != [client] {
                self.add(at, self.column(lock), self.state(at.position, lock))
                    .style = TextStyle::Idle;
            }
        }
    }

    /// Adds a row wherever a client gains a quorum. The row moves to the client's `hold` if no other row and no long wait lies
    /// between.
    pub(super) fn add_grants(&mut self) {
        for Change {
            position,
            lock,
            client,
        } in self.changes(true)
        {
            let holds = |seen: &Observation| matches!(*seen, Observation::Held { client: holder, lock: held, .. } if (holder, held) == (client, lock));
            let held = (position..self.trace.steps.len())
                .take_while(|later| self.trace.has_quorum(later + 1, client, lock))
                .find(|later| self.trace.steps[*later].observes(holds));
            let position = held
                .filter(|held| self.is_one_row(position, *held))
                .unwrap_or(position);
            let at = Moment {
                position,
                index: usize::MAX,
            };
            self.add(at, self.column(lock), self.state(position, lock));
        }
    }

    /// Adds a row where a client begins to act as holder, and where it stops doing so although its work goes on.
    pub(super) fn add_beliefs(&mut self) {
        let (trace, program) = (self.trace, self.program);
        let shows_tokens = self.property == Property::TokenOrder || self.uses_tokens();
        for (position, step) in trace.steps.iter().enumerate() {
            let mut believes = trace.before(position).believes.clone();
            for (index, seen) in step.seen.iter().enumerate() {
                let (client, lock, now) = match *seen {
                    Observation::Held {
                        client, lock, now, ..
                    }
                    | Observation::Believes { client, lock, now } => (client, lock, now),
                    Observation::Dropped(client, lock) => (client, lock, false),
                    _ => continue,
                };
                let before =
                    std::mem::replace(&mut believes[usize::from(client)][usize::from(lock)], now);
                let name = phrase::lock(program, lock);
                let text = match *seen {
                    Observation::Held { token, .. } if !before => {
                        let token = token
                            .filter(|_| shows_tokens)
                            .map(|token| format!(", token {token}"));
                        let has_lock = program.sharing.is_implicit()
                            || [position, position + 1]
                                .iter()
                                .any(|at| trace.has_quorum(*at, client, lock));
                        let verb = if has_lock { "takes" } else { "believes it has" };
                        format!("{verb} {name}{}", token.unwrap_or_default())
                    }
                    _ if !before || now || !self.goes_on(client, position) => continue,
                    Observation::Dropped(..) if self.releases(position) => continue,
                    Observation::Dropped(..) => format!("gives up {name}, but keeps working"),
                    _ if step.after.is_paused(program, client) => continue,
                    _ => "its own deadline passes".to_owned(),
                };
                self.add(Moment { position, index }, Column::Client(client), text)
                    .is_background = before;
            }
        }
    }

    fn releases(&self, position: usize) -> bool {
        let mut own = self
            .notes
            .iter()
            .filter(|note| note.at.position == position);
        own.any(|note| note.request == Some("release"))
    }

    /// Whether a client makes a request to the storage after a step, before it takes a lock again.
    fn goes_on(&self, client: ClientId, position: usize) -> bool {
        let next = self.calls.iter().find(|request| {
            request.position > position
                && request.call.is_new
                && request.call.service == self.store
                && self.program.client_of(request.call.thread) == client
        });
        next.is_some_and(|next| {
            self.next_hold(client, position + 1)
                .is_none_or(|hold| hold > next.position)
        })
    }

    /// The first step from this one on in which a client begins to act as holder.
    pub(super) fn next_hold(&self, client: ClientId, from: usize) -> Option<usize> {
        let holds = |seen: &Observation| matches!(*seen, Observation::Held { client: holder, .. } if holder == client);
        (from..self.trace.steps.len()).find(|position| self.trace.steps[*position].observes(holds))
    }

    /// Adds rows for the releases, expiries and revocations that end a client's quorum, and for the leases that a server forgets.
    pub(super) fn add_losses_of_locks(&mut self) {
        let (trace, program) = (self.trace, self.program);
        for Change {
            position,
            lock,
            client,
        } in self.changes(false)
        {
            let step = &trace.steps[position];
            let is_own = |seen: &Observation| {
                lease_of(seen).is_some_and(|(of, _, holder)| (of, holder) == (lock, client))
            };
            // If the step does not mention the client's lease, a new grant has replaced the old grant, and the new grant has its own
            // row.
            let Some(index) = step.seen.iter().rposition(is_own) else {
                continue;
            };
            let (at, name) = (Moment { position, index }, self.name(client));
            let is_call = matches!(
                step.event,
                Event::Act { .. }
                    | Event::Handle { .. }
                    | Event::Deliver { .. }
                    | Event::Proceed { .. }
            );
            let caller = step.client(program).filter(|_| is_call);
            let lock_name = phrase::lock(program, lock);
            let expires = format!("{name}'s lease{} expires", phrase::of_lock(program, lock));
            let text = match (&step.seen[index], caller) {
                (Observation::Expired { .. }, _) => expires,
                (_, Some(caller)) if caller == client => {
                    self.add(at, Column::Client(client), format!("releases {lock_name}"))
                        .request = Some("release");
                    self.state(position, lock)
                }
                (
                    Observation::Cleared {
                        by: ClearedBy::Client(other),
                        ..
                    },
                    _,
                ) => {
                    self.add(at, Column::Client(*other), format!("frees {name}'s lock"))
                        .request = Some("release");
                    format!("{name} loses {lock_name}")
                }
                _ if Rule::is_timeout(program, &step.event) => expires,
                (
                    Observation::Cleared {
                        by: ClearedBy::Nobody,
                        ..
                    },
                    None,
                ) => continue,
                _ => format!("{name} loses {lock_name}"),
            };
            self.add(at, self.column(lock), text);
            if let Some(delay) = self.lock_delay(position, lock) {
                self.add(
                    at,
                    self.column(lock),
                    format!("lock delay of {}", time::duration(program, delay)),
                );
            }
        }
        // One server's loss matters even if the client keeps its quorum.
        for (position, step) in trace.steps.iter().enumerate() {
            let is_call = step
                .seen
                .iter()
                .any(|seen| matches!(seen, Observation::Called { .. }));
            let forgotten = step
                .seen
                .iter()
                .enumerate()
                .filter_map(|(index, seen)| match *seen {
                    Observation::Cleared {
                        lock,
                        client,
                        by: ClearedBy::Nobody,
                        ..
                    } => Some(((lock, client), index)),
                    _ => None,
                });
            for ((lock, client), indices) in grouped(forgotten) {
                if !is_call && !Rule::is_timeout(program, &step.event) {
                    let text = format!(
                        "forgets {}'s lease{}",
                        self.name(client),
                        phrase::of_lock(program, lock)
                    );
                    self.add(
                        Moment {
                            position,
                            index: indices[0],
                        },
                        self.column(lock),
                        text,
                    );
                }
            }
        }
    }

    /// Adds a row for each lease that a server's wrong clock ends early, unless the loss of a quorum already has a row there.
    pub(super) fn add_early_expiries(&mut self) {
        let trace = self.trace;
        for lease in &trace.leases {
            let Some(LeaseEnd::TooEarly(time)) = lease.ended else {
                continue;
            };
            let (lock, server, client) = lease.key();
            let expiry = Observation::Expired {
                lock,
                server,
                client,
            };
            let mut steps = trace.steps.iter();
            let position =
                steps.position(|step| step.seen_at() == time && step.seen.contains(&expiry));
            if let Some(position) = position.filter(|at| trace.lost_lock(*at, client).is_none()) {
                let text = format!(
                    "{}'s lease expires{}",
                    self.name(client),
                    self.on(lock, &[server])
                );
                self.add(
                    Moment {
                        position,
                        index: usize::MAX,
                    },
                    self.column(lock),
                    text,
                );
            }
        }
    }

    fn lines(&self, code: CodeId) -> &[Instruction] {
        &self.program.codes[code].lines
    }

    /// The length of the *lock delay*, a period after the loss of a lock in which the service does not grant it again. The delay is
    /// recognised as a timer that starts in this step, that the granting operation tests, and that ends before the next client gets
    /// the lock.
    fn lock_delay(&self, position: usize, lock: LockId) -> Option<u64> {
        let step = &self.trace.steps[position];
        let service = &self.program.services[self.program.locks[lock].service];
        let codes = service
            .operations
            .iter()
            .map(|operation| self.lines(operation.code));
        let granting = codes.filter(|lines| {
            lines
                .iter()
                .any(|line| matches!(line, Instruction::Grant { .. }))
        });
        let tested = Vec::from_iter(granting.flatten().flat_map(|line| match line {
            Instruction::Branch(condition, _) => Vec::from_iter(timers(condition)),
            _ => Vec::new(),
        }));
        let mut lines = step
            .lines
            .iter()
            .filter_map(|line| self.trace.instruction(*line));
        lines.any(|line| matches!(line, Instruction::StartTimer(place, _) if tested.contains(&place.base))).then_some(())?;
        let mut timers = step.after.node.state.timers.iter();
        let started =
            timers.find(|timer| timer.age == 0 && matches!(timer.site, Site::Variable(_)))?;
        let length = started.least.unsigned_abs();
        let mut grants = self.changes(true).into_iter();
        let next = grants.find(|grant| grant.position >= position && grant.lock == lock)?;
        (self.time(next.position) >= step.seen_at() + length).then_some(length)
    }

    /// Whether an instruction of a service can extend a lease: it grants a lease with an expiry, or starts a timer at whose end a rule
    /// revokes a lease.
    fn extends(&self, service: ServiceId, line: &Instruction) -> bool {
        let rules = self.program.services[service].acts.iter();
        let mut revoking = rules.filter(|rule| {
            self.lines(rule.code)
                .iter()
                .any(|line| matches!(line, Instruction::Revoke(_)))
        });
        match line {
            Instruction::Grant { length, .. } => length.is_some(),
            Instruction::StartTimer(place, _) => {
                revoking.any(|rule| timers(&rule.condition).any(|timer| timer == place.base))
            }
            _ => false,
        }
    }

    /// Whether a request comes from a client that acts as holder, and could extend its lease.
    pub(super) fn is_renewal(&self, call: &Call, issued: usize) -> bool {
        let client = usize::from(self.program.client_of(call.thread));
        self.trace.before(issued).believes[client].contains(&true)
            && self
                .lines(call.callee(self.program).code)
                .iter()
                .any(|line| self.extends(call.service, line))
    }

    /// Adds one row for each run of renewals that no other row of the client interrupts, at the last renewal of the run. Also adds a
    /// row for the first rejected renewal.
    pub(super) fn add_renewals(&mut self) {
        let (trace, program) = (self.trace, self.program);
        let (mut renewals, mut refusals) = (Vec::new(), Vec::new());
        for request in self.executed() {
            let (call, position, issued) = (&request.call, request.position, self.issued(&request));
            let client = program.client_of(call.thread);
            let mut lines = trace.steps[position]
                .lines
                .iter()
                .filter(|(code, _)| *code == call.callee(program).code);
            let keeps_lock = self.locks().any(|lock| {
                self.column(lock) == Column::Service(call.service)
                    && [issued, position, position + 1]
                        .iter()
                        .all(|at| trace.has_quorum(*at, client, lock))
            });
            // The client learns of a rejection only if the reply is not lost.
            let is_heard =
                !(self.calls.iter()).any(|later| later.id == request.id && self.is_lost(later));
            let is_refused = call.stage == Stage::Executed(Response::No);
            if is_refused && is_heard && !keeps_lock && self.is_renewal(call, issued) {
                refusals.push((
                    (client, self.stretch(client, position)),
                    Moment::of(&request),
                ));
            }
            if keeps_lock
                && !is_refused
                && self.is_renewal(call, issued)
                && lines.any(|line| {
                    trace
                        .instruction(*line)
                        .is_some_and(|line| self.extends(call.service, line))
                })
            {
                renewals.push((
                    (client, self.stretch(client, position)),
                    (issued, Moment::of(&request)),
                ));
            }
        }
        for ((client, _), run) in grouped(refusals.into_iter()) {
            let note = self.add(run[0], Column::Client(client), "its renewal is refused");
            (note.style, note.is_background) = (TextStyle::Refused, true);
        }
        for ((client, _), run) in grouped(renewals.into_iter()) {
            let (mut issued, moments): (Vec<_>, Vec<_>) = run.into_iter().unzip();
            issued.dedup();
            let text = match trace.occurrences(&issued) {
                1 => "renews the lease".to_owned(),
                count => format!("last of {count} renewals"),
            };
            self.add(moments[moments.len() - 1], Column::Client(client), text)
                .is_background = true;
        }
    }

    /// If the trace ends in a loop, adds rows for the clients that ask for the lock and never get it, and for the servers that they do
    /// get.
    pub(super) fn add_failed_attempts(&mut self) {
        let (trace, program) = (self.trace, self.program);
        let Some(from) = trace.loop_from else {
            return;
        };
        for client in trace.client_ids() {
            if self.next_hold(client, from).is_some()
                || trace.before(from).believes[usize::from(client)].contains(&true)
            {
                continue;
            }
            let first = self.calls.iter().find(|request| {
                request.position >= from
                    && request.call.is_new
                    && request.call.service != self.store
                    && program.client_of(request.call.thread) == client
            });
            if let Some(at) = first.map(Moment::of) {
                let note = self.add(at, Column::Client(client), "asks without success");
                (note.style, note.is_background) = (TextStyle::Refused, true);
            }
            for (position, step) in trace.steps.iter().enumerate().skip(from) {
                for (index, seen) in step.seen.iter().enumerate() {
                    if let Observation::Granted {
                        lock,
                        server,
                        client: holder,
                        ..
                    } = *seen
                        && holder == client
                        && !trace.has_quorum(position + 1, client, lock)
                    {
                        let text = format!(
                            "{} gets server {}",
                            self.name(client),
                            u16::from(server) + 1
                        );
                        self.add(Moment { position, index }, self.column(lock), text);
                    }
                }
            }
        }
    }
}
