//! SVG layout: one slot of the time axis per timeline row, and one lane per client, server group
//! and service. Lengths are in pixels.

use fencepost_language::program::{ClientId, LockId, ServerId, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::Property;

use super::paint::{CHARACTER, LINE, text_width};
use crate::timeline;
use crate::timeline::cell::{Cell, TextStyle};
use crate::timeline::row::Row;
use crate::timeline::rows::{Line, unmarked};
use crate::{LeaseInterval, Trace, clocks, phrase, time};

pub(super) const LEFT: f64 = 16.0;
pub(super) const TOP: f64 = 34.0;
/// Height of a server lane with one row of leases.
pub(super) const SERVER_LANE: f64 = 44.0;
/// Height of each further row.
pub(super) const SERVER_ROW: f64 = 30.0;
/// Height of a lane's name and marks, above its labels.
pub(super) const HEAD: f64 = 34.0;

const NARROWEST_SLOT: f64 = 40.0;
const LANE_GAP: f64 = 16.0;
/// Label wrap width in characters.
const LABEL: usize = 15;
/// Right margin, for leases that outlast the trace.
const RIGHT: f64 = 40.0;

#[derive(Debug)]
pub(super) struct Slot {
    pub row: Row,
    pub left: f64,
    pub right: f64,
    /// The label in each client lane.
    pub labels: Vec<Vec<(String, TextStyle)>>,
    /// The label in each service lane.
    pub services: Vec<Vec<(String, TextStyle)>>,
    /// A violation at a service that has only lease lanes.
    pub lock_mark: Option<String>,
    pub is_violation: bool,
    /// Readings of skewed clocks, in a tick's first slot.
    pub clocks: Vec<String>,
}

impl Slot {
    /// The x of the slot's marks.
    pub(super) fn mark(&self) -> f64 {
        self.left + 10.0
    }

    pub(super) fn middle(&self) -> f64 {
        f64::midpoint(self.left, self.right)
    }

    pub(super) fn last_tick(&self) -> u64 {
        self.row.tick + self.row.folded.unwrap_or(1) - 1
    }

    /// Adds clock readings and widens the slot to fit.
    fn show_clocks(&mut self, trace: &Trace, differing: &[usize]) {
        if self.row.folded.is_some() {
            return;
        }
        let shown = &trace.steps[self.row.position].after.clocks;
        let all = &trace.program().adversary.clocks.all;
        let labels = differing.iter().map(|clock| {
            format!(
                "{} {}",
                phrase::plain(&all[*clock].name),
                time::short(trace.program(), shown[*clock])
            )
        });
        self.clocks = labels.collect();
        let widest = self.clocks.iter().map(|label| text_width(label));
        let width = widest.fold(0.0, f64::max) + 14.0;
        self.right = self.right.max(self.left + width);
    }
}

fn begins_tick(last: &Slot, next: &Slot) -> bool {
    last.last_tick() != next.row.tick
}

/// Servers with the same history share a lane.
#[derive(Debug)]
pub(super) struct ServerLane<'a> {
    pub lock: LockId,
    pub servers: Vec<ServerId>,
    pub top: f64,
    /// `(granting step, lease, row)`. Overlapping leases get different rows.
    pub leases: Vec<(usize, &'a LeaseInterval, u32)>,
}

#[derive(Debug)]
pub(super) struct Scene<'a> {
    pub trace: &'a Trace,
    pub slots: Vec<Slot>,
    pub clients: Vec<(ClientId, f64)>,
    pub servers: Vec<ServerLane<'a>>,
    /// The y of [`Slot::lock_mark`] labels.
    pub lock_mark: f64,
    /// The services with a lane of their own, and its top.
    pub services: Vec<(ServiceId, f64)>,
    pub axis: f64,
    pub legend: f64,
    pub right: f64,
    pub width: f64,
    pub height: f64,
    /// The x at which the cycle starts.
    pub loop_from: Option<f64>,
}

impl<'a> Scene<'a> {
    pub(super) fn new(trace: &'a Trace) -> Scene<'a> {
        let clients = trace.active_clients();
        let lines = timeline::lines(trace, Property::ALL.into_iter().collect());
        let services = services(trace, &lines);
        let differing = clocks::skewed(trace);
        let mut slots: Vec<Slot> = Vec::new();
        let mut loop_from = None;
        let mut left = LEFT;
        for line in lines {
            match line {
                Line::Row(row) => {
                    let mut slot = slot(trace, &clients, &services, row, left);
                    if slots.last().is_none_or(|last| begins_tick(last, &slot)) {
                        slot.show_clocks(trace, &differing);
                    }
                    left = slot.right;
                    slots.push(slot);
                }
                Line::Remark(_) if loop_from.is_none() => loop_from = Some(left),
                Line::Remark(_) => {}
            }
        }
        let right = left.max(LEFT + 420.0);
        let mut scene = Scene {
            trace,
            slots,
            clients: Vec::new(),
            servers: Vec::new(),
            lock_mark: 0.0,
            services: Vec::new(),
            axis: 0.0,
            legend: 0.0,
            right,
            width: right + RIGHT,
            height: 0.0,
            loop_from,
        };
        scene.stack_lanes(&clients, &services);
        scene
    }

    fn stack_lanes(&mut self, clients: &[ClientId], services: &[ServiceId]) {
        let mut y = TOP;
        for (lane, client) in clients.iter().enumerate() {
            self.clients.push((*client, y));
            let deepest = self.slots.iter().map(|slot| slot.labels[lane].len()).max();
            y += HEAD + lines_height(deepest.unwrap_or(0)) + LANE_GAP;
        }
        for (lock, servers) in server_groups(self.trace) {
            let leases = stacked(self.trace, lock, servers[0]);
            let rows = leases.iter().map(|(_, _, row)| row + 1).max().unwrap_or(1);
            self.servers.push(ServerLane {
                lock,
                servers,
                top: y,
                leases,
            });
            y += SERVER_LANE + f64::from(rows - 1) * SERVER_ROW;
        }
        self.lock_mark = y + 4.0;
        if self.slots.iter().any(|slot| slot.lock_mark.is_some()) {
            y += LINE;
        }
        for (lane, service) in services.iter().enumerate() {
            self.services.push((*service, y));
            let deepest = self
                .slots
                .iter()
                .map(|slot| slot.services[lane].len())
                .max();
            y += HEAD + lines_height(deepest.unwrap_or(0)) + LANE_GAP;
        }
        self.axis = y;
        let clocks = self.slots.iter().map(|slot| slot.clocks.len()).max();
        self.legend = y + 40.0 + lines_height(clocks.unwrap_or(0));
        self.height = self.legend + lines_height(self.legend_text().len()) + 2.0;
    }

    /// The x at which a tick starts; `None` beyond the picture.
    pub(super) fn begin_of(&self, tick: u64) -> Option<f64> {
        let slot = self
            .slots
            .iter()
            .find(|slot| tick < slot.row.tick + slot.row.folded.unwrap_or(1))?;
        let into = tick.saturating_sub(slot.row.tick);
        let ticks = slot.row.folded.unwrap_or(1);
        #[expect(
            clippy::cast_precision_loss,
            reason = "far fewer ticks than a double can count"
        )]
        let share = into as f64 / ticks as f64;
        Some(slot.left + share * (slot.right - slot.left))
    }

    pub(super) fn legend_text(&self) -> Vec<String> {
        const ENTRIES: &str = "● takes a step;  × is refused;  hatched zzz: paused, without noticing;  \
            ●──○ a lease, from its first instant to the one at which it is over;  ■ write applied;  \
            ○ read;  // idle time";
        let is_down = self.slots.iter().any(|slot| !slot.row.down.is_empty());
        let down = if is_down {
            ";  hatched down: crashed"
        } else {
            ""
        };
        #[expect(
            clippy::cast_possible_truncation,
            clippy::cast_sign_loss,
            reason = "a width in characters"
        )]
        let columns = ((self.width - 2.0 * LEFT) / CHARACTER) as usize;
        let has_messages = self.trace.steps.iter().any(|step| {
            let mut seen = step.seen.iter();
            seen.any(|seen| matches!(seen, Observation::Sent { .. }))
        });
        let messages = if has_messages {
            ";  thin arrows: messages on their way, answers dashed, × lost"
        } else {
            ""
        };
        let clocks = if self.slots.iter().any(|slot| !slot.clocks.is_empty()) {
            ";  below the time: what clocks show that differ from it"
        } else {
            ""
        };
        let repeats = match self.slots.iter().any(|slot| slot.row.is_repetition) {
            true => " or repeated steps (×N)",
            false => "",
        };
        let text = format!("{ENTRIES}{repeats}{down}{messages}{clocks}");
        let lines = textwrap::wrap(&text, columns);
        lines.into_iter().map(String::from).collect()
    }

    /// The y of each legend line.
    pub(super) fn legend_lines(&self) -> impl Iterator<Item = f64> {
        let first = self.legend;
        (0..).map(move |line| first + f64::from(line) * LINE)
    }

    pub(super) fn slot_of(&self, position: usize) -> Option<&Slot> {
        let after = self
            .slots
            .partition_point(|slot| slot.row.position <= position);
        self.slots.get(after.saturating_sub(1))
    }
}

fn lines_height(lines: usize) -> f64 {
    f64::from(u32::try_from(lines).unwrap_or(u32::MAX)) * LINE
}

/// The services that need a lane besides their leases: those with data, without locks, or with an
/// internal action or fault in the trace.
fn services(trace: &Trace, lines: &[Line]) -> Vec<ServiceId> {
    let program = trace.program();
    let has_lane = |service: &ServiceId| {
        program.data.iter().any(|data| data.service == *service)
            || program.locks.iter().all(|lock| lock.service != *service)
            || lines.iter().any(|line| {
                let Line::Row(row) = line else {
                    return false;
                };
                let step = &trace.steps[row.position];
                (step.faults > 0 || matches!(step.event, Event::Serve { .. }))
                    && !row.services[usize::from(*service)].0.is_empty()
            })
    };
    (0..)
        .take(program.services.len())
        .filter(has_lane)
        .collect()
}

fn slot(trace: &Trace, clients: &[ClientId], services: &[ServiceId], row: Row, left: f64) -> Slot {
    let labels: Vec<_> = clients.iter().map(|client| label(&row, *client)).collect();
    let is_mark = |style: TextStyle| style == TextStyle::Violation;
    let has_lane = |service: usize| services.iter().any(|lane| usize::from(*lane) == service);
    let without_lane = row
        .services
        .iter()
        .enumerate()
        .filter(|(service, _)| !has_lane(*service));
    let lock_mark = without_lane
        .flat_map(|(_, cell)| &cell.0)
        .find(|(_, style)| is_mark(*style))
        .map(|(text, _)| unmarked(text));
    let lanes = services.iter().map(|service| {
        let cell = &row.services[usize::from(*service)];
        cell.0
            .iter()
            .flat_map(|(text, style)| wrapped(&unmarked(text), *style))
            .collect::<Vec<_>>()
    });
    let lanes: Vec<_> = lanes.collect();
    let is_violation =
        lock_mark.is_some() || lanes.iter().flatten().any(|(_, style)| is_mark(*style));
    let texts = labels.iter().flatten().chain(lanes.iter().flatten());
    let widest = texts.map(|(text, _)| text_width(text)).fold(0.0, f64::max);
    let lock = lock_mark.as_deref().map_or(0.0, text_width);
    let leases = lease_labels(trace, &row);
    let width = widest.max(lock).max(leases) + 14.0;
    let axis = match row.folded {
        Some(length) => text_width(&fold_label(trace, length)) + 14.0,
        None if trace.program().timing.is_some() => text_width(&time_label(trace, row.tick)) + 14.0,
        None => 0.0,
    };
    Slot {
        right: left + width.max(axis).max(NARROWEST_SLOT),
        left,
        labels,
        services: lanes,
        lock_mark,
        is_violation,
        clocks: Vec::new(),
        row,
    }
}

pub(super) fn time_label(trace: &Trace, instant: u64) -> String {
    format!("t={}", time::short(trace.program(), instant))
}

pub(super) fn fold_label(trace: &Trace, ticks: u64) -> String {
    format!("⋮ {}", time::duration(trace.program(), ticks))
}

pub(super) fn lease_label(trace: &Trace, lease: &LeaseInterval) -> String {
    let token = lease
        .token
        .map_or(String::new(), |token| format!(" token {token}"));
    format!(
        "{} {}{token}",
        phrase::name(trace.program(), lease.client),
        time::interval(trace.program(), lease.start, lease.end),
    )
}

/// Width of the widest label among the leases granted in this row.
fn lease_labels(trace: &Trace, row: &Row) -> f64 {
    trace
        .leases_with_steps()
        .filter(|(position, _)| *position == row.position && row.folded.is_none())
        .map(|(_, lease)| text_width(&lease_label(trace, lease)))
        .fold(0.0, f64::max)
}

fn label(row: &Row, client: ClientId) -> Vec<(String, TextStyle)> {
    let actions = row.actions.iter().filter(|(actor, ..)| *actor == client);
    actions
        .flat_map(|(_, text, style)| wrapped(text, *style))
        .collect()
}

fn wrapped(text: &str, style: TextStyle) -> Vec<(String, TextStyle)> {
    Cell::new(text, style).lines(LABEL.max(longest_word(text)))
}

fn longest_word(text: &str) -> usize {
    text.split(' ')
        .map(crate::timeline::cell::width)
        .max()
        .unwrap_or(0)
}

/// Assigns each of a server's leases the first row where it overlaps no other.
fn stacked(trace: &Trace, lock: LockId, server: ServerId) -> Vec<(usize, &LeaseInterval, u32)> {
    let mut stacked: Vec<(usize, &LeaseInterval, u32)> = Vec::new();
    for (granted, lease) in trace.leases_with_steps() {
        if (lease.lock, lease.server) != (lock, server) {
            continue;
        }
        let is_free = |row: &u32| {
            let mut others = stacked.iter().filter(|(_, _, other)| other == row);
            others.all(|(_, other, _)| !lease.overlaps(other))
        };
        let row = (0..).find(is_free).unwrap_or(0);
        stacked.push((granted, lease, row));
    }
    stacked
}

/// Groups each lock's servers by lease history.
fn server_groups(trace: &Trace) -> Vec<(LockId, Vec<ServerId>)> {
    let locks = (0..).take(trace.program().locks.len());
    locks
        .filter(|_| !trace.program().sharing.is_implicit())
        .flat_map(|lock| {
            server_groups_of(trace, lock)
                .into_iter()
                .map(move |servers| (lock, servers))
        })
        .collect()
}

fn server_groups_of(trace: &Trace, lock: LockId) -> Vec<Vec<ServerId>> {
    let history = |server: ServerId| {
        let leases = trace
            .leases
            .iter()
            .filter(move |lease| (lease.lock, lease.server) == (lock, server));
        leases
            .map(|lease| LeaseInterval {
                server: 0,
                is_copy: false,
                ..lease.clone()
            })
            .collect::<Vec<_>>()
    };
    let mut groups: Vec<(Vec<LeaseInterval>, Vec<ServerId>)> = Vec::new();
    for server in 0..phrase::servers_of(trace.program(), lock) {
        let own = history(server);
        match groups.iter_mut().find(|(other, _)| *other == own) {
            Some((_, servers)) => servers.push(server),
            None => groups.push((own, vec![server])),
        }
    }
    groups.into_iter().map(|(_, servers)| servers).collect()
}
