//! Builds the timeline row of a thread step: the client's action and each service's response.

use std::collections::BTreeMap;

use fencepost_language::program::{ClientId, DataId, LockId, ServerId, ServiceId, ThreadId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use super::cell::{Cell, NBSP, TextStyle, non_breaking};
use super::row::Row;
use crate::describe::{ends_round, kept, reaction};
use crate::phrase::{self, interval, on_some, third_person};
use crate::queries::{holders, locks_of};
use crate::step_summary::StepSummary;
use crate::{Frame, Grant, Step, Trace, lost_replies, lost_requests, refusal, replies, variables};

pub(super) struct RowBuilder<'a> {
    pub trace: &'a Trace,
}

impl RowBuilder<'_> {
    pub(super) fn act(&self, position: usize, thread: ThreadId) -> Row {
        let step = &self.trace.steps[position];
        let program = self.trace.program();
        let client = self.trace.client_of(thread);
        let summary = StepSummary::of(self.trace, position, thread);
        let does = format!(
            "{}{}",
            self.does(position, thread, &summary),
            reaction(self.trace, position, thread, &summary)
        );
        let mut row = Row::of(program);
        let hears_no = summary == StepSummary::Continued
            && replies::refusal(self.trace, position, thread).is_some();
        let style = if summary.is_refusal() || hears_no {
            TextStyle::Refused
        } else {
            TextStyle::Plain
        };
        row.actions.push((client, does, style));
        self.at_services(position, thread, &summary, &mut row);
        let requests = lost_requests::describe(program, step, thread).into_iter();
        for (service, lost) in requests.chain(lost_replies::answers(program, &step.seen)) {
            row.services[usize::from(service)].push(lost, TextStyle::Refused);
        }
        row
    }

    fn at_services(&self, position: usize, thread: ThreadId, summary: &StepSummary, row: &mut Row) {
        let program = self.trace.program();
        let step = &self.trace.steps[position];
        let before = self.trace.before(position);
        let of_lock = |lock: LockId| usize::from(program.locks[usize::from(lock)].service);
        match summary {
            StepSummary::Acquired { lock, .. } => {
                row.services[of_lock(*lock)] = self.grants(step, *lock);
            }
            StepSummary::Denied { lock, granted } => {
                row.services[of_lock(*lock)] = self.denial(position, thread, *lock, granted);
            }
            StepSummary::Waits { lock } => {
                row.services[of_lock(*lock)] = self.denial(position, thread, *lock, &[]);
            }
            StepSummary::Unanswered(lock) => {
                let service = program.locks[usize::from(*lock)].service;
                row.services[usize::from(service)] = silence(step, service);
            }
            StepSummary::Promised { lock, servers } => {
                row.services[of_lock(*lock)] = self.promise(step, thread, *lock, servers);
            }
            StepSummary::Renewed { lock } => {
                row.services[of_lock(*lock)] = self.renewal(step, thread, *lock);
            }
            StepSummary::Read {
                data,
                accepted: true,
            } => self.shows_value(step, *data, row),
            StepSummary::Read { data, .. } => {
                let cell = refusal(&refusal::of_data(self.trace, position, *data));
                row.services[self.service_of(*data)] = cell;
            }
            StepSummary::Write { data, accepted } => {
                self.shows_held(before, *data, row);
                if *accepted {
                    self.applied(position, *data, row);
                    row.is_write = true;
                } else {
                    let mut cell = refusal(&refusal::of_data(self.trace, position, *data));
                    let value = &step.after.values[usize::from(*data)];
                    cell.push(format!("stays {}", self.shown(value)), TextStyle::Plain);
                    append(&mut row.services[self.service_of(*data)], cell);
                }
            }
            StepSummary::Released { lock, servers } => {
                row.services[of_lock(*lock)] = self.release(position, thread, *lock, servers);
            }
            StepSummary::Checked { service, .. } => {
                row.services[usize::from(*service)] = self.held_at(*service, before);
            }
            StepSummary::Called {
                service,
                operation,
                answer,
                values,
            } => {
                row.services[usize::from(*service)] =
                    self.answer(position, *service, *operation, *answer, values);
            }
            StepSummary::Sent { .. }
            | StepSummary::LookedAtTimer { .. }
            | StepSummary::Effect { .. }
            | StepSummary::Served { .. }
            | StepSummary::Held(_)
            | StepSummary::Dropped(_)
            | StepSummary::Wants(_)
            | StepSummary::Continued => {}
        }
    }

    fn service_of(&self, data: DataId) -> usize {
        usize::from(self.trace.program().data[usize::from(data)].service)
    }

    /// The text for the client's lane.
    fn does(&self, position: usize, thread: ThreadId, summary: &StepSummary) -> String {
        let written = |data: DataId| self.shown(&self.trace.written(position, thread, data));
        let program = self.trace.program();
        match summary {
            StepSummary::Acquired { lock, .. } => format!("acquires{}", self.which(*lock)),
            StepSummary::Denied { lock, .. } => format!("asks{}, denied", self.which(*lock)),
            StepSummary::Unanswered(lock) => format!("asks{}, nobody answers", self.which(*lock)),
            StepSummary::Promised { lock, servers } => {
                let all = phrase::servers_of(program, *lock);
                format!(
                    "is promised{} {} of {all}",
                    self.which(*lock),
                    servers.len()
                )
            }
            StepSummary::Waits { lock } => format!("asks{}, waits", self.which(*lock)),
            StepSummary::Renewed { lock } => format!("renews{}", self.which(*lock)),
            StepSummary::Read {
                data,
                accepted: true,
            } => {
                let value = &self.trace.steps[position].after.values[usize::from(*data)];
                format!("reads{} {}", self.what(*data), self.shown(value))
            }
            StepSummary::Read { data, .. } => format!("reads{}: refused", self.what(*data)),
            StepSummary::Write {
                data,
                accepted: true,
            } => {
                let value = &self.trace.steps[position].after.values[usize::from(*data)];
                format!("writes{} {}", self.what(*data), self.shown(value))
            }
            StepSummary::Write { data, .. } => {
                format!("writes{} {}: refused", self.what(*data), written(*data))
            }
            StepSummary::Released { lock, .. } => format!("releases{}", self.which(*lock)),
            StepSummary::Checked {
                service,
                operation,
                yes,
            } => {
                let verb = self.verb(*service, *operation);
                let is_about_lock = program.asks_for_the_holder(*service, *operation);
                match (is_about_lock, yes) {
                    (true, true) => format!("{verb}: holds the lock"),
                    (true, false) => format!("{verb}: lost the lock"),
                    (false, true) => format!("{verb}: yes"),
                    (false, false) => format!("{verb}: no"),
                }
            }
            StepSummary::Called {
                service,
                operation,
                answer,
                ..
            } => {
                let verb = self.verb(*service, *operation);
                match answer {
                    Response::Yes | Response::Later => verb,
                    Response::No => format!("{verb}: refused"),
                    Response::Silence => format!("{verb}: no answer"),
                }
            }
            StepSummary::Sent {
                service,
                operation,
                servers,
            } => {
                let operation = phrase::operation(program, *service, *operation);
                format!(
                    "sends {operation}{}",
                    phrase::to_some(program, *service, servers)
                )
            }
            StepSummary::LookedAtTimer { runs: true } => "looks at clock: in time".to_string(),
            StepSummary::LookedAtTimer { runs: false } => "looks at clock: too late".to_string(),
            StepSummary::Effect { effect } => {
                third_person(&phrase::plain(&program.effects[usize::from(*effect)]))
            }
            StepSummary::Served { data } => format!("serves{} what it read", self.what(*data)),
            StepSummary::Held(lock) => format!("acts as holder{}", phrase::of_lock(program, *lock)),
            StepSummary::Dropped(_) => "stops acting as holder".to_string(),
            StepSummary::Wants(lock) => format!("wants {}", phrase::lock(program, *lock)),
            StepSummary::Continued => match replies::refusal(self.trace, position, thread) {
                Some((operation, how)) => format!("{operation}: {how}"),
                None if ends_round(self.trace, position, thread) => "ends its round".to_string(),
                None => self.label(position, thread),
            },
        }
    }

    /// " overlap" where there are several locks.
    fn which(&self, lock: LockId) -> String {
        match self.trace.program().locks.len() {
            1 => String::new(),
            _ => format!(
                " {}",
                phrase::plain(&self.trace.program().locks[usize::from(lock)].name)
            ),
        }
    }

    /// " store.value" where there are several protected values.
    fn what(&self, data: DataId) -> String {
        match self.trace.program().data.len() {
            1 => String::new(),
            _ => format!(
                " {}",
                phrase::plain(&self.trace.program().data[usize::from(data)].name)
            ),
        }
    }

    fn verb(&self, service: ServiceId, operation: u8) -> String {
        let service = &self.trace.program().services[usize::from(service)];
        phrase::calls(&phrase::plain(
            &service.operations[usize::from(operation)].name,
        ))
    }

    fn label(&self, position: usize, thread: ThreadId) -> String {
        let before = self.trace.before(position);
        let label = variables::label(self.trace.program(), before, thread);
        label.map_or("goes on".to_string(), |label| label.replace('-', " "))
    }

    /// Adds grants that start outside their client's own step, as when a queue advances.
    pub(super) fn grants_to_others(&self, position: usize, row: &mut Row) {
        let step = &self.trace.steps[position];
        let actor = match step.event {
            Event::Act { thread, .. } => Some(self.trace.client_of(thread)),
            _ => None,
        };
        for grant in step
            .began
            .iter()
            .filter(|grant| Some(grant.client) != actor)
        {
            let service = self.trace.program().locks[usize::from(grant.lock)].service;
            let cell = self.grant(grant);
            if !self.merge_grant_into_delivery(row, service, &cell) {
                append(&mut row.services[usize::from(service)], cell);
            }
        }
    }

    /// For a single server, merges the grant into the delivery's text. Returns whether it did.
    fn merge_grant_into_delivery(&self, row: &mut Row, service: ServiceId, grant: &Cell) -> bool {
        let program = self.trace.program();
        let (Some(delivery), [(text, _)]) = (&mut row.delivery, &grant.0[..]) else {
            return false;
        };
        let is_only = program.services[usize::from(service)].servers == 1;
        let is_said = text.replace(NBSP, " ").starts_with(&delivery.outcome);
        if !is_only || delivery.service != service || !is_said {
            return false;
        }
        delivery.outcome.clone_from(text);
        row.services[usize::from(service)] = Cell::plain(delivery.text(program));
        true
    }

    fn grants(&self, step: &Step, lock: LockId) -> Cell {
        let mut cell = Cell::default();
        for grant in step.began.iter().filter(|grant| grant.lock == lock) {
            append(&mut cell, self.grant(grant));
        }
        cell
    }

    fn grant(&self, grant: &Grant) -> Cell {
        let program = self.trace.program();
        let leases = self.trace.leases_of(grant);
        let end = leases.first().and_then(|lease| lease.at_first);
        let lease = non_breaking(&interval(grant.tick, end));
        let mut servers: Vec<_> = grant.servers.iter().map(|(server, _)| *server).collect();
        servers.sort_unstable();
        let on = on_some(program, grant.lock, &servers);
        let name = self.name(grant.client);
        let Some(token) = grant.token else {
            return Cell::plain(format!("{name} {lease}{on}"));
        };
        let mut cell = Cell::plain(format!(
            "{name} {lease}{on}, {}",
            non_breaking(&format!("token {token}"))
        ));
        let lower = grant.servers.iter().filter_map(|(server, own)| {
            let own = own.filter(|own| *own != token)?;
            Some(format!("server {} counts {own}", u16::from(*server) + 1))
        });
        let lower: Vec<_> = lower.collect();
        if !lower.is_empty() {
            cell.push(lower.join(", "), TextStyle::Plain);
        }
        cell
    }

    fn renewal(&self, step: &Step, thread: ThreadId, lock: LockId) -> Cell {
        let client = self.trace.client_of(thread);
        match promised_until(step, client, lock) {
            Some(end) => Cell::plain(format!("{} until {end}", self.name(client))),
            _ => Cell::plain(format!("{}, without end", self.name(client))),
        }
    }

    /// Leases short of a quorum.
    fn promise(&self, step: &Step, thread: ThreadId, lock: LockId, servers: &[ServerId]) -> Cell {
        let program = self.trace.program();
        let client = self.trace.client_of(thread);
        let lease = non_breaking(&interval(step.tick, promised_until(step, client, lock)));
        let on = on_some(program, lock, servers);
        Cell::plain(format!("{} {lease}{on}", self.name(client)))
    }

    fn denial(
        &self,
        position: usize,
        thread: ThreadId,
        lock: LockId,
        granted: &[ServerId],
    ) -> Cell {
        let program = self.trace.program();
        let client = self.trace.client_of(thread);
        let (step, before) = (&self.trace.steps[position], self.trace.before(position));
        let mut cell = Cell::plain(self.held(before, lock));
        let lost = step
            .seen
            .iter()
            .filter(|seen| matches!(seen, Observation::Lost { answer: false, .. }));
        if lost.count() > 0 {
            let reached = step.seen.iter().filter_map(|seen| match seen {
                Observation::Called {
                    server,
                    sent: false,
                    ..
                } => Some(*server),
                _ => None,
            });
            let reached: Vec<_> = reached.collect();
            let reached = phrase::servers(program, lock, &reached);
            cell.push(
                format!("{} reaches only {reached}", self.name(client)),
                TextStyle::Plain,
            );
        }
        if !granted.is_empty() {
            let on = on_some(program, lock, granted);
            let handed_back = freed(step, lock).contains_key(&client);
            let text = if handed_back {
                let lease = non_breaking(&interval(step.tick, Some(step.tick)));
                format!("{} {lease}{on}: too few, handed back", self.name(client))
            } else {
                format!("{}{on}: too few", self.name(client))
            };
            cell.push(text, TextStyle::Plain);
        }
        for (holder, servers) in freed(step, lock) {
            if holder != client {
                cell.push(self.freed(lock, holder, &servers), TextStyle::Plain);
            }
        }
        cell
    }

    fn release(
        &self,
        position: usize,
        thread: ThreadId,
        lock: LockId,
        servers: &[ServerId],
    ) -> Cell {
        let (client, before) = (self.trace.client_of(thread), self.trace.before(position));
        let mut by_holder: BTreeMap<ClientId, Vec<ServerId>> = BTreeMap::new();
        for server in servers {
            if let Some(holder) = before.holders[usize::from(lock)][usize::from(*server)] {
                by_holder.entry(holder).or_default().push(*server);
            }
        }
        let mut cell = Cell::default();
        for (holder, servers) in by_holder {
            if holder == client {
                let on = on_some(self.trace.program(), lock, &servers);
                cell.push(
                    format!("{}'s lease ends{on}", self.name(client)),
                    TextStyle::Plain,
                );
            } else {
                cell.push(self.freed(lock, holder, &servers), TextStyle::Plain);
            }
        }
        if cell.0.is_empty() {
            let name = self.name(client);
            let text = match kept(self.trace, position, client, lock) {
                Some(kept) => format!("{name} {kept}"),
                None => format!("no lease of {name} is out"),
            };
            cell.push(text, TextStyle::Plain);
        }
        cell
    }

    pub(super) fn freed(&self, lock: LockId, holder: ClientId, servers: &[ServerId]) -> String {
        let on = on_some(self.trace.program(), lock, servers);
        format!("frees {}'s lease{on}", self.name(holder))
    }

    fn answer(
        &self,
        position: usize,
        service: ServiceId,
        operation: u8,
        answer: Response,
        values: &fencepost_semantics::interpreter::Values,
    ) -> Cell {
        match answer {
            Response::No => refusal(&refusal::of(self.trace, position, service, operation)),
            Response::Silence => silence(&self.trace.steps[position], service),
            Response::Later => Cell::new("under way", TextStyle::Idle),
            Response::Yes => {
                let program = self.trace.program();
                let step = &self.trace.steps[position];
                let values: Vec<_> = values
                    .iter()
                    .map(|value| variables::shown(program, *value))
                    .collect();
                let changed =
                    variables::changed(program, self.trace.before(position), &step.after, service);
                let mut parts = values;
                parts.extend(changed);
                Cell::plain(parts.join(", "))
            }
        }
    }

    fn shows_value(&self, step: &Step, data: DataId, row: &mut Row) {
        append(
            &mut row.services[self.service_of(data)],
            Cell::plain(self.value_and_more(step, data)),
        );
    }

    /// Shows the holder of the lock that guards the value.
    fn shows_held(&self, before: &Frame, data: DataId, row: &mut Row) {
        let it = &self.trace.program().data[usize::from(data)];
        if let Some(lock) = it.guard {
            let service = self.trace.program().locks[usize::from(lock)].service;
            row.services[usize::from(service)] = Cell::plain(self.held(before, lock));
        }
    }

    /// Shows an accepted write and what it replaced.
    fn applied(&self, position: usize, data: DataId, row: &mut Row) {
        let step = &self.trace.steps[position];
        let before = self.trace.value_before(position, data);
        let mut cell = Cell::plain(self.value_and_more(step, data));
        if !step.after.values[usize::from(data)].starts_with(before) {
            let old = self.shown(before);
            cell.push(format!("replaces {old}"), TextStyle::Plain);
        }
        append(&mut row.services[self.service_of(data)], cell);
    }

    /// The value and its fencing counters: "'AB', bar 2".
    fn value_and_more(&self, step: &Step, data: DataId) -> String {
        let it = &self.trace.program().data[usize::from(data)];
        let value = self.shown(&step.after.values[usize::from(data)]);
        let more = variables::compared(self.trace.program(), &step.after, it.service, it.server);
        std::iter::once(value)
            .chain(more.iter().map(|text| non_breaking(text)))
            .collect::<Vec<_>>()
            .join(", ")
    }

    /// A value, with the length suffix kept on one line.
    fn shown(&self, value: &[ClientId]) -> String {
        self.trace
            .show(value)
            .replace(" appended", &non_breaking(" appended"))
    }

    /// The lock's holders according to the servers.
    pub(super) fn held(&self, now: &Frame, lock: LockId) -> String {
        let of = self.which(lock);
        match holders(self.trace.program(), now, lock).as_slice() {
            [] => format!("{}held by nobody", lead(&of)),
            holders => {
                let names = phrase::names(self.trace.program(), holders);
                format!("{}held by {names}", lead(&of))
            }
        }
    }

    /// The holders of each of a service's locks.
    pub(super) fn held_at(&self, service: ServiceId, now: &Frame) -> Cell {
        let mut cell = Cell::default();
        for lock in locks_of(self.trace.program(), service) {
            cell.push(self.held(now, lock), TextStyle::Plain);
        }
        cell
    }

    pub(super) fn name(&self, client: ClientId) -> String {
        phrase::name(self.trace.program(), client)
    }
}

/// Turns " jobs" into "jobs ".
fn lead(of: &str) -> String {
    match of.trim() {
        "" => String::new(),
        of => format!("{of} "),
    }
}

/// The end of the lease granted in this step, if it expires.
fn promised_until(step: &Step, client: ClientId, lock: LockId) -> Option<u64> {
    let lease = step.seen.iter().find_map(|seen| match seen {
        Observation::Granted {
            lock: of,
            client: to,
            lease,
            ..
        } if (*of, *to) == (lock, client) => Some(*lease),
        _ => None,
    });
    lease.flatten().map(|ticks| step.tick + u64::from(ticks))
}

/// "no answer", unless the request was lost, which the row shows already.
fn silence(step: &Step, service: ServiceId) -> Cell {
    let answers = |seen: &Observation| matches!(seen, Observation::Called { service: of, .. } if *of == service);
    match step.seen.iter().any(answers) {
        true => Cell::new("no answer", TextStyle::Refused),
        false => Cell::default(),
    }
}

fn append(cell: &mut Cell, more: Cell) {
    cell.0.extend(more.0);
}

fn refusal(why: &str) -> Cell {
    if why.is_empty() {
        return Cell::new("refused", TextStyle::Refused);
    }
    Cell::new(
        format!("refused: {}", non_breaking(why)),
        TextStyle::Refused,
    )
}

/// The servers released in a step, by former holder.
fn freed(step: &Step, lock: LockId) -> BTreeMap<ClientId, Vec<ServerId>> {
    let mut by_holder: BTreeMap<ClientId, Vec<ServerId>> = BTreeMap::new();
    for seen in &step.seen {
        if let Observation::Cleared {
            lock: of,
            server,
            client,
            ..
        } = seen
            && *of == lock
        {
            by_holder.entry(*client).or_default().push(*server);
        }
    }
    by_holder
}
