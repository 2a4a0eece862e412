//! Searches the cells of a sweep on a thread pool.
//!
//! The state limit is applied in cell order, so only time and memory limits or Ctrl-C make results
//! depend on threads.
//!
//! A *sweep* checks a model for every combination of the values of one or two settings, and each combination is a *cell*. A *row* is
//! the result for one property in a cell. A *note* is a finding that does not fail a check. A proof is *vacuous* if the situation
//! that its property is about never arises.

use std::num::NonZeroUsize;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use fencepost_check::{
    Backend, CheckPlan, Conclusion, PropertyResult, RuntimeError, SearchError, Session, Status,
};
use fencepost_search::meter::Meter;
use fencepost_search::{Limit, Limits, Verdict};
use indexmap::IndexMap;

use super::grid::{Cell, CellResult, CellRow, Grid};
use super::plan::Plan;

/// The engine, limits and progress callback of a sweep.
pub struct SweepOptions<'a> {
    /// Gives each cell its engine.
    pub backend: &'a (dyn Fn() -> Backend + Sync),
    /// Limits for all cells together. Cells that they cut off are unknown.
    pub limits: Limits,
    /// The number of threads, or `None` for one per core.
    pub threads: Option<NonZeroUsize>,
    /// Once set, no new cell is started and the rest are unknown.
    pub stop: &'a AtomicBool,
    /// Called after each cell.
    pub on_cell: &'a (dyn Fn() + Sync),
}

/// A model error or internal error in one cell.
#[derive(Debug)]
pub struct CellFailure {
    /// What has gone wrong.
    pub error: CellError,
    /// The cell's coordinates, such as "ttl=3, pause=2".
    pub cell: String,
}

/// Why a cell ends the sweep.
#[derive(Debug)]
pub enum CellError {
    /// The model has a runtime error.
    Model(Box<RuntimeError>),
    /// A search has failed.
    Search(SearchError),
}

impl Plan {
    /// Searches every cell, until a limit is reached.
    ///
    /// # Errors
    /// On a model error or an internal error in a cell.
    pub fn compute(&self, options: &SweepOptions<'_>) -> Result<Grid, CellFailure> {
        let pool = Pool {
            plan: self,
            options,
            limits: options.limits.begun(),
            stopped: OnceLock::new(),
            meter: Meter::default(),
            next: AtomicUsize::new(0),
            found: AtomicUsize::new(0),
            done: (0..self.cells()).map(|_| OnceLock::new()).collect(),
        };
        thread::scope(|scope| {
            for _ in 1..options.thread_count() {
                // If spawning fails, the existing threads do the work.
                let _ = thread::Builder::new().spawn_scoped(scope, || pool.work());
            }
            pool.work();
        });
        let never_begun = Cell {
            cut_off: pool.stopped.into_inner(),
            ..Cell::default()
        };
        let cells = pool.done.into_iter();
        let cells = cells.map(|cell| cell.into_inner().unwrap_or(Ok((never_begun, Vec::new()))));
        let mut cells = cells.collect::<Result<Vec<_>, _>>()?;
        count_in_order(&mut cells, &options.limits);
        let mut grid = Grid::new(self, cells);
        grid.work = pool.meter.total();
        Ok(grid)
    }
}

impl SweepOptions<'_> {
    fn thread_count(&self) -> usize {
        let cores = || thread::available_parallelism().ok();
        self.threads.or_else(cores).map_or(1, NonZeroUsize::get)
    }
}

/// Applies the state limit in cell order, for determinism. The first cell's own search has applied it already.
fn count_in_order(cells: &mut [CellResult], limits: &Limits) {
    let mut found = 0_usize;
    for (cell, rows) in cells {
        let before = found;
        found += cell.states;
        if before > 0
            && let Some(limit) = limits.too_many(found)
        {
            rows.clear();
            *cell = Cell {
                cut_off: Some(limit),
                ..Cell::default()
            };
        }
    }
}

struct Pool<'a> {
    plan: &'a Plan,
    options: &'a SweepOptions<'a>,
    limits: Limits,
    stopped: OnceLock<Limit>,
    /// The index of the next cell that a thread will take.
    next: AtomicUsize,
    meter: Meter,
    /// States counted by finished searches.
    found: AtomicUsize,
    done: Vec<OnceLock<Result<CellResult, CellFailure>>>,
}

impl Pool<'_> {
    fn work(&self) {
        while self.over().is_none() {
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let (Some(check), Some(place)) = (self.plan.check(number), self.done.get(number))
            else {
                return;
            };
            let cell = self.explore(number, check);
            let failed = cell.is_err();
            let states = cell.as_ref().map_or(0, |(cell, _)| cell.states);
            self.found.fetch_add(states, Ordering::Relaxed);
            // Each index is claimed once, so the slot is empty.
            let _ = place.set(cell);
            (self.options.on_cell)();
            if failed {
                return;
            }
        }
    }

    /// Returns the limit that ends the sweep, if a limit has been reached.
    fn over(&self) -> Option<Limit> {
        let found = self.found.load(Ordering::Relaxed);
        let is_stopped = self.options.stop.load(Ordering::Relaxed);
        let limit = is_stopped
            .then_some(Limit::Interrupted)
            .or_else(|| self.limits.too_many(found))
            .or_else(|| self.limits.is_over(Instant::now()))?;
        Some(*self.stopped.get_or_init(|| limit))
    }

    fn explore(&self, number: usize, plan: CheckPlan) -> Result<CellResult, CellFailure> {
        let in_cell = |error| CellFailure {
            error,
            cell: self.plan.name_of(number),
        };
        let mut session = Session::new((self.options.backend)(), &self.limits);
        let check = session.check_and_decide(plan.metered(&self.meter, None), None);
        let check = check.map_err(|error| in_cell(CellError::Search(error)))?;
        if let Some(error) = check.model_error() {
            return Err(in_cell(CellError::Model(Box::new(error.clone()))));
        }
        // A further check with other faults can be shown in place of the cell's own check. Its proofs say nothing about the cell, so
        // only its results that do not pass are added.
        let asked = check.as_asked();
        let objections =
            (check.properties()).filter(|row| row.status.conclusion() != Conclusion::Holds);
        let rows = asked
            .properties()
            .chain(objections)
            .map(|row| (row.id, row));
        let rows = IndexMap::<_, _>::from_iter(rows);
        let mut cell = Cell {
            is_bounded: !asked.plan.model.bounds().is_empty(),
            states: asked.statistics().states,
            cut_off: check.cut_off(),
            has_gap: check.conclusion() == Conclusion::Unknown
                || check.conclusion_of_table() != Conclusion::Holds,
            ..Cell::default()
        };
        for row in rows.values() {
            let Some(property) = row.id.built_in() else {
                continue;
            };
            match row.verdict {
                Verdict::Violated(_) | Verdict::Reached(_) => cell.violated.insert(property),
                Verdict::Proved | Verdict::ProvedWithin(_) => cell.proved.insert(property),
                Verdict::Unknown(_) => {}
            }
            cell.is_bounded |= !row.search.bounds().is_empty();
        }
        Ok((cell, rows.into_values().map(cell_row).collect()))
    }
}

fn cell_row(row: &PropertyResult) -> CellRow {
    let is_note = row.status == Status::Note && !row.plan.asked_by_name;
    // An inapplicable property is swept only for the sake of other cells. A `check` of this cell would leave it out.
    let is_inapplicable = row.plan.model.why_inapplicable(row.id).is_some();
    CellRow {
        id: row.id,
        word: row.verdict.word(),
        is_excused: is_note || is_inapplicable,
        is_harmless: row.is_harmless,
        vacuity: row.vacuity().filter(|_| row.is_vacuous_gap()),
        is_rounded: !row.plan.model.rounded().is_empty(),
        broken_limits: row.plan.model.broken_limits.to_vec(),
    }
}
