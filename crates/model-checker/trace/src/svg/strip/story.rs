//! Decides what the *strip* shows. The strip is an overview of a whole trace, in which time runs to the right. Everything here is
//! placed by owner and instant rather than in pixels.
//!
//! An *owner* is a client or a server, and has one horizontal line for each of its *tracks*. A *bar* shows a period, and a *mark*
//! shows an event. A *quorum* is enough servers to hold the lock. A server has *promised* a lease until the lease's end, even if the
//! server has forgotten it. Such a forgotten lease is called *broken*. A client *acts as holder* while it believes that it holds the
//! lock.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::clocks::Rate;
use fencepost_language::program::{ClientId, LockId, Machine, ThreadId};
use fencepost_semantics::interpreter::{Event, Observation, Response};

use crate::calls::{self, Stage};
use crate::losses::MIN_REPEATS;
use crate::rule::Rule;
use crate::svg::elements::Actor;
use crate::svg::rows::Rows;
use crate::svg::spans::is_broken;
use crate::svg::tokens;
use crate::timeline::cell::TextStyle;
use crate::{Frame, Trace, phrase};

/// A time, and the number of steps taken, which orders the events of that time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Instant {
    pub time: u64,
    pub taken: usize,
}

/// Identifies one of an owner's lines. The lines are drawn in this order.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Track {
    Lease(LockId),
    Holder(LockId),
    /// The marks, pauses and downtime.
    Main,
    Thread(ThreadId),
    Network,
    Losses,
    Repetition,
    Loop,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BarKind {
    /// A quorum of servers records the client's lease.
    Lease,
    /// A quorum of servers has promised the lease, but no longer records it.
    Promise,
    /// Some servers record the lease, but fewer than a quorum.
    Minority,
    Holder,
    Paused,
    /// Down, cut off, or losing many messages.
    Absent,
    /// A write has been sent, and has not arrived.
    InFlight,
    Repeats(TextStyle),
}

impl BarKind {
    /// Whether a bar of this kind is thin. A thin bar has no text in it, and the axis is not stretched for it.
    pub(super) fn is_thin(self) -> bool {
        matches!(self, BarKind::Minority | BarKind::InFlight)
    }
}

pub(super) struct Bar {
    pub kind: BarKind,
    pub name: String,
    pub from: Instant,
    /// `None` if it lasts beyond the trace.
    pub to: Option<Instant>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum MarkKind {
    Read,
    Write,
    Effect,
    Attempt,
    Refused,
    Lost,
    Crash,
    Fault,
}

#[derive(Clone, PartialEq)]
pub(super) struct Mark {
    pub kind: MarkKind,
    pub name: String,
    pub at: Instant,
    /// Whether its step is a failure.
    pub fails: bool,
}

#[derive(Default)]
pub(super) struct Line {
    pub bars: Vec<Bar>,
    /// The marks, in the order of their instants.
    pub marks: Vec<Mark>,
}

/// How the story ends: with a violation, or else with the last refused read or write.
pub(super) struct Ending {
    pub at: Instant,
    pub text: String,
    pub style: TextStyle,
}

pub(super) struct Story<'a> {
    rows: &'a Rows<'a>,
    /// Where a bar can start or end, in order.
    instants: Vec<Instant>,
    /// A line without an owner concerns the whole system.
    pub lines: BTreeMap<(Option<Actor>, Track), Line>,
    pub outcome: Option<Ending>,
    pub end: Instant,
}

/// The instant after the first `taken` steps.
fn after(trace: &Trace, taken: usize) -> Instant {
    let time = trace.time_before(taken);
    Instant { time, taken }
}

impl<'a> Story<'a> {
    pub(super) fn of(rows: &'a Rows<'a>) -> Story<'a> {
        let (trace, program) = (rows.trace, rows.trace.program());
        // No step marks the end of a lease that its server has dropped.
        let broken = trace.leases.iter().filter(|it| is_broken(it));
        let ends = broken.filter_map(|it| it.end.filter(|end| *end < trace.last_tick()));
        let ends = ends.map(|time| Instant {
            time,
            taken: trace.steps.partition_point(|it| it.seen_at() < time),
        });
        let steps = (0..=trace.steps.len()).map(|it| after(trace, it));
        let mut story = Story {
            rows,
            instants: Vec::from_iter(BTreeSet::from_iter(steps.chain(ends))),
            lines: BTreeMap::new(),
            outcome: None,
            end: after(trace, trace.steps.len()),
        };
        for client in trace.client_ids() {
            story.add_client(client);
        }
        for (service, it) in program.services.iter_enumerated() {
            for server in 0..it.servers {
                story.add_absence(
                    Actor::Server(service, server),
                    Machine::Server(service, server),
                );
            }
        }
        story.add_accesses();
        for position in 0..trace.steps.len() {
            story.add_fault(position);
            story.add_observations(position);
        }
        story.add_repetitions();
        story.add_violation();
        for line in story.lines.values_mut() {
            line.marks.sort_by_key(|it| it.at);
            line.marks.dedup();
        }
        story.fold_losses();
        story
    }

    /// Draws a long run of lost messages as one bar. Its marks would run together, and take the room of the other events.
    fn fold_losses(&mut self) {
        let mut bars = Vec::new();
        for (&(owner, _), line) in &mut self.lines {
            let marks = std::mem::take(&mut line.marks);
            let are_lost = |one: &Mark, next: &Mark| [one.kind, next.kind] == [MarkKind::Lost; 2];
            for run in marks.chunk_by(are_lost) {
                if run.len() < MIN_REPEATS {
                    line.marks.extend_from_slice(run);
                    continue;
                }
                let bar = Bar {
                    kind: BarKind::Absent,
                    name: "loses messages".to_owned(),
                    from: run[0].at,
                    to: Some(run[run.len() - 1].at),
                };
                bars.push((owner, bar));
            }
        }
        for (owner, bar) in bars {
            let line = self.lines.entry((owner, Track::Losses)).or_default();
            line.bars.push(bar);
        }
        self.lines
            .retain(|_, line| !line.bars.is_empty() || !line.marks.is_empty());
    }

    /// Adds a bar for each period in which the condition `holds` is true.
    fn add_bars(
        &mut self,
        (actor, track): (Actor, Track),
        (kind, name): (BarKind, &str),
        holds: impl Fn(Instant, &Frame) -> bool,
    ) {
        let trace = self.rows.trace;
        let holds_at = |at: Instant| holds(at, trace.before(at.taken));
        // One step can stand for many repetitions of a sequence of steps, which is called a round. A bar is drawn across that step
        // only if its condition is true throughout the round.
        let lasts = |at: Instant| {
            let mut round = trace.repeated_round(at.taken).into_iter().flatten();
            holds_at(at) && round.all(|it| holds_at(after(trace, it)))
        };
        let mut instants = self.instants.iter().copied();
        while let Some(from) = instants.find(|it| lasts(*it)) {
            let to = instants.find(|it| !lasts(*it));
            // Every client has a minority of the servers on its way to a quorum, so a minority is only drawn if it lasts for some
            // time.
            if kind != BarKind::Minority || to.is_none_or(|it| it.time > from.time) {
                let (line, name) = (self.lines.entry((Some(actor), track)), name.to_owned());
                line.or_default().bars.push(Bar {
                    kind,
                    name,
                    from,
                    to,
                });
            }
        }
    }

    fn add_client(&mut self, client: ClientId) {
        let (rows, program) = (self.rows, self.rows.trace.program());
        let (actor, declared) = (Actor::Client(client), &program.clients[client]);
        for lock in program.locks.keys() {
            if !program.sharing.is_implicit() {
                self.add_leases(client, lock);
            }
            let name = format!("believes it holds {}", phrase::lock(program, lock));
            let acts = rows.acts_as_holder(client, lock);
            self.add_bars(
                (actor, Track::Holder(lock)),
                (BarKind::Holder, &name),
                |at, _| at.taken.checked_sub(1).is_some_and(&acts),
            );
        }
        self.add_bars(
            (actor, Track::Main),
            (BarKind::Paused, "paused"),
            |_, now| now.is_paused(program, client),
        );
        for thread in declared.threads.clone() {
            if let Some(name) = phrase::thread_of_several(program, thread) {
                let name = format!("{name} paused");
                self.add_bars(
                    (actor, Track::Thread(thread)),
                    (BarKind::Paused, &name),
                    |_, now| {
                        now.node.state.pause_of(program, thread).is_some()
                            && !now.is_paused(program, client)
                    },
                );
            }
        }
        self.add_absence(actor, Machine::Node(declared.node));
    }

    fn add_leases(&mut self, client: ClientId, lock: LockId) {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let servers = phrase::servers_of(program, lock);
        let quorum = usize::from(program.locks[lock].quorum);
        // Each entry is the position of the step that granted a lease, and the lease.
        let broken = Vec::from_iter(trace.leases_with_steps().filter(|it| is_broken(it.1)));
        let kind_at = |at: Instant, now: &Frame| {
            let keys = || (0..servers).map(|server| (lock, server, client));
            let is_promised = |key| {
                let mut granted = broken.iter().filter(|it| it.0 < at.taken);
                now.records(program, key)
                    || granted.any(|it| it.1.key() == key && it.1.covers(at.time))
            };
            match keys().filter(|it| now.records(program, *it)).count() {
                recorded if recorded >= quorum => Some(BarKind::Lease),
                _ if keys().filter(|it| is_promised(*it)).count() >= quorum => {
                    Some(BarKind::Promise)
                }
                0 => None,
                _ => Some(BarKind::Minority),
            }
        };
        for (kind, suffix) in [
            (
                BarKind::Lease,
                if servers > 1 { " on a quorum" } else { "" },
            ),
            (BarKind::Promise, " dropped early"),
            (BarKind::Minority, " on too few servers"),
        ] {
            let name = format!("lease{}{suffix}", phrase::of_lock(program, lock));
            let place = (Actor::Client(client), Track::Lease(lock));
            self.add_bars(place, (kind, &name), |at, now| {
                kind_at(at, now) == Some(kind)
            });
        }
    }

    /// Adds bars for the periods in which a machine is down, or is cut off by a partition.
    fn add_absence(&mut self, actor: Actor, machine: Machine) {
        self.add_bars((actor, Track::Main), (BarKind::Absent, "down"), |_, now| {
            !now.node.state.is_up(machine)
        });
        let mut is_cut_off = vec![false];
        for (position, step) in self.rows.trace.steps.iter().enumerate() {
            let stays =
                is_cut_off[position] && !step.seen.contains(&Observation::Rejoined(machine));
            is_cut_off.push(stays || step.seen.contains(&Observation::CutOff(machine)));
        }
        self.add_bars(
            (actor, Track::Network),
            (BarKind::Absent, "cut off"),
            |at, _| is_cut_off[at.taken],
        );
    }

    fn mark(
        &mut self,
        actors: impl IntoIterator<Item = Actor>,
        position: usize,
        kind: MarkKind,
        name: &str,
    ) {
        for actor in actors {
            let line = self.lines.entry((Some(actor), Track::Main)).or_default();
            line.marks.push(Mark {
                kind,
                name: name.to_owned(),
                at: after(self.rows.trace, position + 1),
                fails: self.rows.failure(position).is_some(),
            });
        }
    }

    /// Each read and write is marked when the server executes it.
    fn add_accesses(&mut self) {
        let (trace, calls) = (self.rows.trace, calls::tracked(self.rows.trace));
        for (tracked, access) in calls.iter().zip(tokens::accesses(trace, &calls)) {
            let Some(access) = access else { continue };
            let client = trace.client_of(tracked.call.thread);
            let [from, to] = [
                trace.sent_at(tracked.position, tracked.call.thread),
                tracked.position,
            ]
            .map(|it| after(trace, it + 1));
            if access.is_write && from.time < to.time {
                let line = self.lines.entry((Some(Actor::Client(client)), Track::Main));
                line.or_default().bars.push(Bar {
                    kind: BarKind::InFlight,
                    name: "write in flight".to_owned(),
                    from,
                    to: Some(to),
                });
            }
            let (mut kind, mut name) = if access.is_write {
                (MarkKind::Write, "write")
            } else {
                (MarkKind::Read, "read")
            };
            if tracked.call.stage == Stage::Executed(Response::No)
                && !(access.is_write && access.is_accepted)
            {
                let request = if access.is_accepted { "request" } else { name };
                self.outcome = Some(Ending {
                    at: to,
                    text: format!(
                        "{}'s {request} is refused",
                        phrase::name(trace.program(), client)
                    ),
                    style: TextStyle::Title,
                });
                (kind, name) = (MarkKind::Refused, "refused");
            }
            self.mark([Actor::Client(client)], tracked.position, kind, name);
        }
    }

    fn add_fault(&mut self, position: usize) {
        let (program, step) = (self.rows.trace.program(), &self.rows.trace.steps[position]);
        let rule = Rule::of(program, &step.event);
        let own = || match &rule {
            Some(rule) => Actor::of_rule(program, rule),
            None => Vec::from_iter(step.client(program).map(Actor::Client)),
        };
        let (actors, kind, name) = match step.event {
            Event::Crash(it) => (Actor::on(program, it), MarkKind::Crash, "crash"),
            Event::Restart { machine: it, .. } => {
                (Actor::on(program, it), MarkKind::Crash, "restart")
            }
            Event::Jump { clock, .. } => (
                Actor::of_clock(program, clock),
                MarkKind::Fault,
                "clock jump",
            ),
            Event::Fault { .. } => (
                own(),
                MarkKind::Fault,
                rule.as_ref().and_then(|it| it.name).unwrap_or("fault"),
            ),
            Event::Pause(_) | Event::Part { .. } => return,
            _ if step.faults == 0 => return,
            _ if step.observes(|it| matches!(it, Observation::Doubled { .. })) => {
                (own(), MarkKind::Fault, "duplicated request")
            }
            _ => (own(), MarkKind::Lost, "lost message"),
        };
        self.mark(actors, position, kind, &phrase::plain(name));
    }

    fn add_observations(&mut self, position: usize) {
        let (trace, program) = (self.rows.trace, self.rows.trace.program());
        let client = |thread| [Actor::Client(trace.client_of(thread))];
        for seen in &trace.steps[position].seen {
            match *seen {
                Observation::Effect { thread, effect, .. } => {
                    let name = format!(
                        "effect {}",
                        phrase::plain(&program.effects[usize::from(effect)])
                    );
                    self.mark(client(thread), position, MarkKind::Effect, &name);
                }
                // A client that waits forever may have nothing else to show.
                Observation::Wanted(client, lock) if trace.loop_from.is_some() => {
                    let name = format!("asks for {}", phrase::lock(program, lock));
                    self.mark([Actor::Client(client)], position, MarkKind::Attempt, &name);
                }
                Observation::Served(thread, ..) => {
                    self.mark(
                        client(thread),
                        position,
                        MarkKind::Effect,
                        "serves what it read",
                    );
                }
                Observation::ClockSet { clock, rate, ahead }
                    if ahead != 0 || rate != Rate::TRUE =>
                {
                    let name = if ahead == 0 {
                        "clock drift"
                    } else {
                        "clock offset"
                    };
                    self.mark(
                        Actor::of_clock(program, clock),
                        position,
                        MarkKind::Fault,
                        name,
                    );
                }
                _ => {}
            }
        }
    }

    fn add_repetitions(&mut self) {
        let trace = self.rows.trace;
        let mut add = |track, style, name: &str, from, to: Option<usize>| {
            self.lines.entry((None, track)).or_default().bars.push(Bar {
                kind: BarKind::Repeats(style),
                name: name.to_owned(),
                from: after(trace, from),
                to: to.map(|it| after(trace, it)),
            });
        };
        for (position, step) in trace.steps.iter().enumerate() {
            if step.event.as_repetition().is_some() {
                add(
                    Track::Repetition,
                    TextStyle::Idle,
                    "steps repeat",
                    position,
                    Some(position + 1),
                );
            }
        }
        if let Some(from) = trace.loop_from {
            add(
                Track::Loop,
                self.rows.loop_style(),
                "repeats forever",
                from,
                None,
            );
        }
    }

    fn add_violation(&mut self) {
        let (rows, trace) = (self.rows, self.rows.trace);
        let violation = match rows.violated {
            Some(property) => Some((trace.length_until(property), property)),
            None => (0..trace.steps.len())
                .rev()
                .find_map(|it| Some((it + 1, rows.failure(it)?))),
        };
        if let Some((taken, property)) = violation {
            let verdict = rows.verdict(property);
            self.outcome = Some(Ending {
                at: after(trace, taken),
                text: verdict.rest,
                style: verdict.style,
            });
        }
    }
}
