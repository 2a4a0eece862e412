//! Replays an execution with absolute times.

use std::fmt;

use fencepost_escape::printable;

use super::wording::{Made, count, sentences};
use crate::limit::Limit::{AtMost, Unlimited};
use crate::plan::{Plan, Property};
use crate::semantics::handlers::Failure;
use crate::semantics::ledger::Lease;
use crate::semantics::property::Evidence;
use crate::semantics::step::{Move, Step, enabled};
use crate::semantics::world::World;

pub(crate) struct Timeline<'a> {
    pub(crate) plan: &'a Plan,
    pub(crate) rows: Vec<Row>,
    world: World,
    now: usize,
    /// The ticks that the last row stands for.
    idle_ticks: usize,
}

pub(crate) struct Row {
    /// Empty while time passes.
    pub(crate) tick: String,
    pub(crate) text: String,
    pub(crate) is_violation: bool,
    pub(crate) moves: Vec<Move>,
    /// The state after the row.
    pub(crate) world: World,
    status: String,
}

impl<'a> Timeline<'a> {
    pub(crate) fn start(plan: &'a Plan) -> Self {
        let mut made = Vec::new();
        let world = plan
            .machine
            .start(&mut |it, events| made.push((it.clone(), events.to_vec())));
        // A start is worth a row only if it has events, or fails.
        let failed = made.pop_if(|_| world.failure.is_some());
        made.retain(|(_, events)| !events.is_empty());
        made.extend(failed);
        let mut timeline = Timeline {
            plan,
            rows: Vec::new(),
            world,
            now: 0,
            idle_ticks: 0,
        };
        timeline.add_moves(&made);
        timeline
    }

    pub(crate) fn replay(plan: &'a Plan, path: &[usize]) -> Self {
        let mut timeline = Self::start(plan);
        for index in path {
            timeline.take(&enabled(&plan.machine.settings, &timeline.world)[*index]);
        }
        timeline
    }

    pub(crate) fn take(&mut self, step: &Step) {
        let mut made = Vec::new();
        let next = self
            .plan
            .machine
            .next(&self.world, step, &mut |it, events| {
                made.push((it.clone(), events.to_vec()));
            });
        if *step == Step::Tick {
            self.add_tick(next);
        } else {
            self.world = next;
            self.add_moves(&made);
        }
    }

    fn add_tick(&mut self, next: World) {
        let ticks = self.idle_ticks + 1;
        self.rows.pop_if(|_| ticks > 1);
        let verb = if ticks == 1 { "passes" } else { "pass" };
        self.add(format!("{} {verb}", count(ticks, "tick")))
            .tick
            .clear();
        self.idle_ticks = ticks;

        let before = std::mem::replace(&mut self.world, next);
        self.now += 1;
        for leases in before.ledger.leases_by_client() {
            let name = &self.plan.machine.settings.names[leases[0].client];
            match leases
                .iter()
                .filter(|it| it.ticks_left == AtMost(1))
                .count()
            {
                0 => continue,
                1 => self.add(format!("{name}'s lease expires")),
                servers => self.add(format!("{name}'s lease expires on {servers} servers")),
            };
        }
    }

    fn add_moves(&mut self, made: &[Made]) {
        let sentences = sentences(&self.plan.machine.settings, made);
        let moves_per_row = if sentences.len() == 1 { made.len() } else { 1 };
        for (text, moves) in sentences.into_iter().zip(made.chunks(moves_per_row)) {
            self.add(text).moves = moves.iter().map(|it| it.0.clone()).collect();
        }
        let is_violated = |it: &&Property| it.evidence(&self.world) == Ok(Some(Evidence::Violated));
        let violated: Vec<_> = self
            .plan
            .checked()
            .filter(is_violated)
            .map(Property::name)
            .collect();
        let text = match &self.world.failure {
            Some(Failure::Panic(_)) => "^ panics".to_owned(),
            Some(Failure::Invalid(_)) => "^ error".to_owned(),
            None if violated.is_empty() => return,
            None => format!("^ violates {}", violated.join(", ")),
        };
        let row = self.add(text);
        row.is_violation = true;
        row.tick.clear();
        row.status.clear();
    }

    fn add(&mut self, text: String) -> &mut Row {
        self.idle_ticks = 0;
        let has_clock = self.plan.machine.settings.tick.is_some();
        self.rows.push(Row {
            tick: if has_clock {
                self.now.to_string()
            } else {
                "-".to_owned()
            },
            text: printable(&text),
            is_violation: false,
            moves: Vec::new(),
            world: self.world.clone(),
            status: self.status(),
        });
        self.rows.last_mut().expect("a row was added")
    }

    fn status(&self) -> String {
        let names = &self.plan.machine.settings.names;
        let is_alike = |a: &Lease, b: &Lease| (a.client, a.ticks_left) == (b.client, b.ticks_left);
        let mut parts = Vec::new();
        for leases in self.world.ledger.leases.chunk_by(is_alike) {
            let name = &names[leases[0].client];
            let end = match leases[0].ticks_left {
                AtMost(ticks) => (self.now + ticks as usize).to_string(),
                Unlimited => "released".to_owned(),
            };
            parts.push(match leases.len() {
                1 => format!("{name} until {end}"),
                servers => format!("{name} until {end} (x{servers})"),
            });
        }
        for (name, process) in names.iter().zip(&self.world.actors) {
            if process.pause.is_some() {
                parts.push(format!("{name} paused"));
            } else if process.state.is_none() && self.world.failure.is_none() {
                parts.push(format!("{name} down"));
            }
        }
        parts.join(", ")
    }
}

impl fmt::Display for Timeline<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut lines = vec![["tick", "step", "leases and pauses"]];
        lines.extend(self.rows.iter().map(|it| [&*it.tick, &it.text, &it.status]));
        let width = lines
            .iter()
            .map(|it| it[1].chars().count())
            .max()
            .unwrap_or(0);
        // One long message must not push every status off the screen.
        let width = width.min(80);
        for [tick, text, status] in lines {
            writeln!(
                f,
                "{}",
                format!("{tick:>4}  {text:width$}  {status}").trim_end()
            )?;
        }
        Ok(())
    }
}
