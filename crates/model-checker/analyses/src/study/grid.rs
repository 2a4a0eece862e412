//! A grid of pause length against lease length: does a paused holder corrupt the protected value?
//!
//! Two clients each acquire, read, write and release, one step per tick. A acquires in tick 0 and pauses before its
//! write, which moves from tick 2 to tick `pause + 2`. B gets the lock once it has arrived and A's lease has expired,
//! in tick `max(arrival, ttl)`. It reads one tick later and writes two ticks later.
//!
//! The grid is computed in three ways: from that one schedule ([`written`]), by a search of all schedules
//! ([`searched`]), and by comparing those ticks ([`is_corrupt`], [`can_be_stale`], [`can_lose_update`]).

use std::sync::{Mutex, PoisonError};

use fencepost_loader::Fencing;
use fencepost_schedule::Execution;
use fencepost_semantics::property::Property;

use super::StudyError;
use super::experiment::{B, Experiment};
use super::search::{Query, SearchOptions};

/// The lengths of a lease, in ticks: one for each row.
pub const TTLS: [u16; 10] = [1, 3, 5, 10, 13, 15, 17, 25, 40, 1000];

/// The lengths of A's pause, in ticks: one for each column.
pub const PAUSES: [u16; 14] = [2, 5, 8, 11, 14, 17, 20, 23, 26, 29, 32, 35, 38, 41];

/// The effect on the protected value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// Nothing is lost.
    Clean,
    /// An update is lost without a stale overwrite. B has read before A's write, and writes after it.
    LostUpdate,
    /// A write overwrites that of a newer grant. Only this outcome is called corrupt.
    StaleOverwrite,
}

/// One cell of a grid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cell {
    /// The length of a lease, in ticks.
    pub ttl: u16,
    /// The length of A's pause, in ticks; where all schedules are searched, the longest.
    pub pause: u16,
    /// The effect on the protected value.
    pub outcome: Outcome,
}

/// Runs the schedule with this lease and this pause. A goes first within a tick.
///
/// # Errors
/// If the built-in schedule does not work.
pub fn run(ttl: u16, pause: u16, fencing: Fencing) -> Result<Execution, StudyError> {
    let guide = Experiment::guide()?;
    let (from, _) = guide.pause_of_a()?;
    guide
        .with("lock.ttl", ttl)
        .with("resource.fencing", fencing.name())
        .a_paused(&[(from, Some(from + u64::from(pause)))])
        .run()
}

/// The grid in row-major order, from one scheduled run per cell.
///
/// # Errors
/// As [`run`].
pub fn written(fencing: Fencing) -> Result<Vec<Cell>, StudyError> {
    Ok(runs(fencing)?.iter().map(|run| run.cell).collect())
}

/// What the sections need to know of a cell's run.
#[derive(Clone)]
pub(super) struct CellRun {
    cell: Cell,
    pub(super) leases: Leases,
}

/// How the leases of a run relate to each other in time.
#[derive(Clone, Copy)]
pub(super) struct Leases {
    pub(super) overlap: bool,
    /// Whether a lease begins in the tick in which another lease ends.
    pub(super) touch: bool,
}

impl Leases {
    pub(super) fn of(Execution { trace, .. }: &Execution) -> Leases {
        let touch = trace.leases.iter().any(|lease| {
            let end = (lease.lock, lease.server, lease.end);
            let mut others = trace.leases.iter();
            others.any(|other| (other.lock, other.server, Some(other.start)) == end)
        });
        let overlap = !trace.leases_are_disjoint();
        Leases { overlap, touch }
    }
}

/// Returns the scheduled run of every cell. Three sections of the guide use these runs, so they are cached.
pub(super) fn runs(fencing: Fencing) -> Result<Vec<CellRun>, StudyError> {
    static KNOWN: Mutex<Vec<(Fencing, Vec<CellRun>)>> = Mutex::new(Vec::new());
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((_, runs)) = known.iter().find(|(rule, _)| *rule == fencing) {
        return Ok(runs.clone());
    }
    let mut runs = Vec::new();
    for ttl in TTLS {
        for pause in PAUSES {
            let execution = run(ttl, pause, fencing)?;
            let outcome = outcome(|property| execution.violations().contains(property));
            runs.push(CellRun {
                cell: Cell {
                    ttl,
                    pause,
                    outcome,
                },
                leases: Leases::of(&execution),
            });
        }
    }
    known.push((fencing, runs.clone()));
    Ok(runs)
}

/// The grid by exhaustive search. A pauses once, anywhere, for up to the cell's length, and either
/// client may go first in a tick. B arrives as in the schedule and never pauses.
///
/// # Errors
/// If the built-in model fails, or a search is cut off.
pub fn searched(fencing: Fencing, searches: &SearchOptions<'_>) -> Result<Vec<Cell>, StudyError> {
    let mut cells = Vec::new();
    for ttl in TTLS {
        let outcome = |pause| search(ttl, pause, fencing, searches);
        let [shorter @ .., longest] = PAUSES;
        let worst = outcome(longest)?;
        let row = bisect(&shorter, Outcome::Clean, worst, &outcome)?;
        let row = PAUSES.into_iter().zip(row.into_iter().chain([worst]));
        cells.extend(row.map(|(pause, outcome)| Cell {
            ttl,
            pause,
            outcome,
        }));
    }
    Ok(cells)
}

/// Returns the outcomes of `pauses`, which lie between a shorter pause with the outcome `best` and a longer pause with the outcome
/// `worst`. A cell has every schedule of the cells to its left, so its outcome is at least as bad.
fn bisect(
    pauses: &[u16],
    best: Outcome,
    worst: Outcome,
    outcome: &dyn Fn(u16) -> Result<Outcome, StudyError>,
) -> Result<Vec<Outcome>, StudyError> {
    if best == worst || pauses.is_empty() {
        return Ok(vec![worst; pauses.len()]);
    }
    let middle = pauses.len() / 2;
    let found = outcome(pauses[middle])?;
    let shorter = bisect(&pauses[..middle], best, found, outcome)?;
    let longer = bisect(&pauses[middle + 1..], found, worst, outcome)?;
    Ok([shorter, vec![found], longer].concat())
}

/// One cell of [`searched`].
///
/// # Errors
/// As [`searched`].
pub fn search(
    ttl: u16,
    pause: u16,
    fencing: Fencing,
    searches: &SearchOptions<'_>,
) -> Result<Outcome, StudyError> {
    let asked = [Property::StaleOverwrite, Property::LostUpdate];
    let found = searches.search(&query(ttl, pause, fencing), &asked)?;
    Ok(outcome(|property| {
        !found.verdict(property.into()).is_proof()
    }))
}

pub(super) fn query(ttl: u16, pause: u16, fencing: Fencing) -> Query {
    Query::variant("idle-competitor", "competitor-comes")
        .with("lock.ttl", ttl)
        .with("resource.fencing", fencing.name())
        .with("adversary.pauses.length", pause)
        .with("client.B.pausable", false)
}

/// The tick in which B arrives and first asks for the lock.
///
/// # Errors
/// If the built-in schedule does not work.
pub fn b_comes() -> Result<u64, StudyError> {
    let asked = Experiment::guide()?.run()?.asked_at(B);
    asked.ok_or_else(|| StudyError::defect("B does not come"))
}

/// Whether A writes in a later tick than B: the pause outlasts both the lease and B's arrival time.
#[must_use]
pub fn is_corrupt(ttl: u16, pause: u16, b_comes: u64) -> bool {
    u64::from(pause) > b_comes.max(u64::from(ttl))
}

/// Whether some schedule has a stale write: [`is_corrupt`] plus its boundary, since B can go first in a tick.
#[must_use]
pub fn can_be_stale(ttl: u16, pause: u16, b_comes: u64) -> bool {
    u64::from(pause) >= b_comes.max(u64::from(ttl))
}

/// Whether some schedule loses an update: A's write need not come after B's, only after B's read, which
/// is one tick earlier.
#[must_use]
pub fn can_lose_update(ttl: u16, pause: u16, b_comes: u64) -> bool {
    u64::from(pause) + 1 >= b_comes.max(u64::from(ttl))
}

fn outcome(violated: impl Fn(Property) -> bool) -> Outcome {
    if violated(Property::StaleOverwrite) {
        Outcome::StaleOverwrite
    } else if violated(Property::LostUpdate) {
        Outcome::LostUpdate
    } else {
        Outcome::Clean
    }
}

/// How many cells have this outcome.
#[must_use]
pub fn count(cells: &[Cell], outcome: Outcome) -> usize {
    cells.iter().filter(|cell| cell.outcome == outcome).count()
}
