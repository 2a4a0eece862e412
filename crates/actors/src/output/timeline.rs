//! Replays an execution of the actors, and turns it into the rows of the timeline that a report prints. The search only tracks how much
//! time is left on each countdown, so the replay adds the absolute times.
//!
//! - A *world* is a state of the whole system, and a *tick* is the unit of time.
//! - A *move* is one actor's handling of one input, such as a message. A *step* is either a group of moves or a wait.
//! - An *event* is what a move means for the lock, such as a grant or a write.
//! - A *tenure* is a period in which a client holds leases from a quorum of servers.
//! - Servers in *lockstep* take their matching moves in a single step. *Interchangeable* servers differ only in their ids.

use std::collections::BTreeSet;
use std::time::Duration;

use fencepost_escape::printable;

use super::copies::Unreceived;
use super::history::{End, Record, Tenure};
use super::repeats::{self, Repeat};
use super::wording::{self, Made, count, sentences};
use crate::plan::{Plan, Property};
use crate::semantics::failure::Failure;
use crate::semantics::ledger::Lease;
use crate::semantics::property::{BuiltIn, Evidence};
use crate::semantics::step::{Input, Move, Step};
use crate::semantics::world::World;

/// Which steps get a row in the timeline.
#[derive(Clone, Copy, Debug, PartialEq)]
pub(crate) enum Detail {
    Steps,
    /// Only events and faults get a row. Interchangeable servers share a column, and their equal events share a row.
    Events,
}

pub(crate) struct Timeline<'a> {
    pub(crate) plan: &'a Plan,
    detail: Detail,
    pub(crate) rows: Vec<Row>,
    /// Every move, including those of the rows that are folded.
    pub(super) history: Vec<Record>,
    /// The periods in which a client has had a quorum, oldest first.
    pub(super) tenures: Vec<Tenure>,
    /// Whether some token has not risen with the grants, even if `token-order` is skipped.
    pub(super) has_misordered_tokens: bool,
    pub(super) world: World,
    pub(super) now: Duration,
    /// The number of ticks that the last row stands for if that row is a wait, and otherwise 0.
    idle_ticks: u32,
    /// The names of the properties that were violated after the previous step.
    violated: Vec<&'a str>,
    unreceived: Unreceived,
}

pub(crate) struct Row {
    /// Empty while time passes.
    pub(crate) time: String,
    pub(crate) text: String,
    pub(crate) is_violation: bool,
    pub(crate) moves: Vec<Move>,
    /// The state after the row.
    pub(crate) world: World,
    pub(super) leases: String,
}

impl<'a> Timeline<'a> {
    pub(crate) fn replay(plan: &'a Plan, path: &[Step]) -> Self {
        Self::with_detail(plan, path, Detail::Steps)
    }

    pub(crate) fn with_detail(plan: &'a Plan, path: &[Step], detail: Detail) -> Self {
        let mut timeline = Timeline {
            plan,
            detail,
            rows: Vec::new(),
            history: Vec::new(),
            tenures: Vec::new(),
            has_misordered_tokens: false,
            world: plan.machine.before_start(),
            now: Duration::ZERO,
            idle_ticks: 0,
            violated: Vec::new(),
            unreceived: Unreceived::default(),
        };
        for (index, step) in path.iter().enumerate() {
            match step {
                Step::Wait(ticks) => timeline.add_wait(*ticks),
                Step::Moves(_) => timeline.add_moves(step, index == 0),
            }
            timeline.add_violations();
        }
        timeline.fold_repeats();
        timeline
    }

    /// Adds one row for the wait, and one row for each expiry during the wait. A wait that directly follows another wait's row replaces
    /// that row with their sum.
    fn add_wait(&mut self, mut ticks: u32) {
        let settings = &self.plan.machine.settings;
        if self.detail == Detail::Steps {
            let joined = self.idle_ticks.checked_add(ticks).unwrap_or(ticks);
            self.rows.pop_if(|_| joined > ticks);
            self.add(wording::step(settings, &Step::Wait(joined)))
                .time
                .clear();
            self.idle_ticks = joined;
        }
        while ticks > 0 {
            let before = self.world.ledger.clone();
            let left = |lease: &Lease| lease.ticks_left.ticks();
            let part = before.leases.iter().filter_map(left).fold(ticks, u32::min);
            self.world = self.plan.machine.next(&self.world, &Step::Wait(part));
            self.now = self.now.saturating_add(settings.duration(part));
            ticks -= part;
            for leases in before.leases_by_client() {
                let name = &settings.names[leases[0].client];
                match leases
                    .iter()
                    .filter(|lease| left(lease) == Some(part))
                    .count()
                {
                    0 => continue,
                    1 => self.add(format!("{name}'s lease expires")),
                    servers => self.add(format!("{name}'s lease expires on {servers} servers")),
                };
            }
            self.update_tenures(End::Expiry(self.now));
        }
    }

    /// Ends the tenure of each client that has lost its quorum, and starts a tenure for each client that has gained a quorum.
    fn update_tenures(&mut self, end: End) {
        let quorum = self.plan.machine.settings.quorum;
        let mut holders = BTreeSet::from_iter(self.world.ledger.holders(quorum));
        for tenure in &mut self.tenures {
            if tenure.end.is_none() && !holders.remove(&tenure.client) {
                tenure.end = Some(end);
            }
        }
        self.tenures
            .extend(holders.into_iter().map(|client| Tenure {
                client,
                start: self.history.len() - 1,
                end: None,
            }));
    }

    fn add_moves(&mut self, step: &Step, is_first: bool) {
        let settings = &self.plan.machine.settings;
        let mut made: Vec<Made> = Vec::new();
        let after = self
            .plan
            .machine
            .next_with(&self.world, step, &mut |next, events| {
                made.push((next.clone(), events.to_vec()));
            });
        for (next, events) in &mut made {
            let mut record = Record::new(&self.plan.machine, &self.world, self.now, next, events);
            if settings.network_is_set() {
                self.unreceived.follow(settings, next, &record.sends);
                record.made = next.clone();
            }
            self.history.push(record);
        }
        self.world = after;
        self.update_tenures(End::Release(self.history.len().saturating_sub(1)));
        self.has_misordered_tokens |= self.last_step_violates(BuiltIn::TokenOrder);
        if self.detail == Detail::Events {
            for index in self.history.len() - made.len()..self.history.len() {
                self.add_events(index);
            }
            return;
        }
        // A start in the first step is worth a row only if it has events, crashes or fails.
        let failed = made.pop_if(|_| self.world.failure.is_some());
        made.retain(|(next, events)| {
            !is_first || next.input != Input::Start || next.crash.is_some() || !events.is_empty()
        });
        made.extend(failed);
        let sentences = sentences(settings, &made);
        let moves_per_row = if sentences.len() == 1 { made.len() } else { 1 };
        for (text, moves) in sentences.into_iter().zip(made.chunks(moves_per_row)) {
            self.add(text).moves = moves.iter().map(|(next, _)| next.clone()).collect();
        }
    }

    /// The servers that share one column.
    pub(super) fn grouped_servers(&self) -> &'a [usize] {
        let settings = &self.plan.machine.settings;
        if self.detail == Detail::Events
            && settings.lockstep.is_empty()
            && settings.interchangeable.len() > 1
        {
            &settings.interchangeable
        } else {
            &settings.lockstep
        }
    }

    /// Adds a row for the record at this index of the history, if the record has an event or a fault.
    fn add_events(&mut self, index: usize) {
        let names = Vec::from_iter(self.plan.machine.settings.names.iter().map(String::as_str));
        let record = &self.history[index];
        let made = record.made.clone();
        if record.is_unusual() {
            let text = wording::sentence(&names, &(made.clone(), record.events.clone()));
            self.add(text).moves = vec![made];
            return;
        }
        let phrases = record
            .events
            .iter()
            .map(|event| wording::event_phrase(names[event.client], event));
        let phrase = printable(&Vec::from_iter(phrases).join(", "));
        if phrase.is_empty() {
            return;
        }
        let is_server = |made: &Move| self.grouped_servers().contains(&made.actor);
        let text = |moves: &[Move]| match moves {
            [only] => format!("{} {phrase}", names[only.actor]),
            _ => format!("{phrase} (x{})", moves.len()),
        };
        // The same event at the same time on another server of the shared column is counted in the last row, as in "(x3)".
        let joins_last = self.rows.last().is_some_and(|last| {
            is_server(&made)
                && last.moves.first().is_some_and(is_server)
                && last.moves.iter().all(|earlier| earlier.actor != made.actor)
                && (&last.time, &last.text) == (&self.time_of_row(), &text(&last.moves))
        });
        let mut moves = self
            .rows
            .pop_if(|_| joins_last)
            .map_or(Vec::new(), |last| last.moves);
        moves.push(made);
        let row = self.add(text(&moves));
        row.moves = moves;
    }

    fn time_of_row(&self) -> String {
        let tick = self.plan.machine.settings.tick;
        tick.map_or("-".to_owned(), |_| time(self.now))
    }

    /// Whether the last step violates the property, even if the property is not checked.
    pub(super) fn last_step_violates(&self, property: BuiltIn) -> bool {
        self.world
            .ledger
            .evidence
            .contains(&(property, Evidence::Violated))
    }

    pub(super) fn is_violated(&self, property: &Property) -> bool {
        property.evidence(&self.plan.machine, &self.world) == Ok(Some(Evidence::Violated))
    }

    /// A violation that lasts is marked only where it begins.
    fn add_violations(&mut self) {
        let all = self
            .plan
            .checked()
            .filter(|property| self.is_violated(property));
        let all = Vec::from_iter(all.map(Property::name));
        let mut violated = all.clone();
        violated.retain(|name| !self.violated.contains(name));
        self.violated = all;
        if let Some(index) = violated
            .iter()
            .position(|name| self.plan.may_tolerate(name))
        {
            violated.remove(index);
            let workers = Vec::from_iter(self.world.ledger.workers());
            let names = self.plan.machine.settings.list(&workers);
            self.add(format!("^ working at the same time: {names}"))
                .time
                .clear();
        }
        let text = match &self.world.failure {
            Some(Failure::Panic(_)) => "^ panics".to_owned(),
            Some(_) => "^ error".to_owned(),
            None if violated.is_empty() => return,
            None => format!("^ violates {}", violated.join(", ")),
        };
        let row = self.add(text);
        row.is_violation = true;
        row.time.clear();
    }

    /// Replaces the repeats of a block by one row. The waits between its steps may differ.
    fn fold_repeats(&mut self) {
        let is_step = |row: &Row| row.is_violation || !row.time.is_empty();
        let steps = Vec::from_iter((0..self.rows.len()).filter(|row| is_step(&self.rows[*row])));
        // The step before a violation stays visible.
        let is_cause = |row: usize| self.rows.get(row + 1).is_some_and(|next| next.is_violation);
        let texts = steps
            .iter()
            .map(|&row| (&self.rows[row].text, is_cause(row).then_some(row)));
        let found = repeats::find(&Vec::from_iter(texts));
        for Repeat {
            start,
            length,
            times,
        } in found.into_iter().rev()
        {
            let first = steps[start + length - 1] + 1;
            let last = steps[start + length * (times + 1) - 1];
            let block = if length == 1 {
                "step repeats".to_owned()
            } else {
                format!("{length} steps repeat")
            };
            self.rows[last].text = format!("(the last {block} {})", count(times, "more time"));
            self.rows[last].moves.clear();
            self.rows.drain(first..last);
        }
    }

    fn add(&mut self, text: String) -> &mut Row {
        self.idle_ticks = 0;
        self.rows.push(Row {
            time: self.time_of_row(),
            text: printable(&text),
            is_violation: false,
            moves: Vec::new(),
            world: self.world.clone(),
            leases: match self.detail {
                Detail::Steps => self.leases(),
                Detail::Events => String::new(),
            },
        });
        self.rows.last_mut().expect("a row was added")
    }

    fn leases(&self) -> String {
        let names = &self.plan.machine.settings.names;
        let is_alike = |a: &Lease, b: &Lease| (a.client, a.ticks_left) == (b.client, b.ticks_left);
        let mut parts = Vec::new();
        for leases in self.world.ledger.leases.chunk_by(is_alike) {
            let name = &names[leases[0].client];
            let end = match leases[0].ticks_left.ticks() {
                Some(ticks) => time(
                    self.now
                        .saturating_add(self.plan.machine.settings.duration(ticks)),
                ),
                None => "released".to_owned(),
            };
            parts.push(match leases.len() {
                1 => format!("{name} until {end}"),
                servers => format!("{name} until {end} (x{servers})"),
            });
        }
        parts.join(", ")
    }
}

pub(super) fn time(since_start: Duration) -> String {
    if since_start.is_zero() {
        "0s".to_owned()
    } else {
        format!("{since_start:?}")
    }
}
