//! The cells, explored on all cores. What is found does not depend on how many there are.

use std::num::NonZeroUsize;
use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering};
use std::thread;
use std::time::Instant;

use fencepost_loader::Model;
use fencepost_search::{Engine, Failure, Limit, Limits};
use fencepost_semantics::property::PropertySet;

use super::grid::{Cell, Grid};
use super::plan::Plan;

/// How much may be spent on a sweep, and who is told how far it is.
pub struct SweepOptions<'a> {
    /// How a cell is explored.
    pub engine: &'a (dyn Engine + Sync),
    /// When to stop, for all cells together; the verdicts are unknown of those that it comes to.
    pub limits: Limits,
    /// How many threads to use; `None` for one a core.
    pub threads: Option<NonZeroUsize>,
    /// Once it is set no further cell is begun, and what was not begun is unknown.
    pub stop: &'a AtomicBool,
    /// Called after each cell.
    pub on_cell: &'a (dyn Fn() + Sync),
}

/// The model of a cell could not be explored: it makes a mistake, or the checker has a defect.
#[derive(Debug)]
pub struct CellFailure {
    /// What happened.
    pub failure: Failure,
    /// The model of the cell.
    pub model: Box<Model>,
    /// Which cell it is: "ttl=3, pause=2".
    pub cell: String,
}

impl Plan {
    /// Explores every cell, or as many as there was time for.
    ///
    /// # Errors
    /// If the world of a cell panics.
    pub fn compute(&self, effort: &SweepOptions<'_>) -> Result<Grid, CellFailure> {
        let pool = Pool {
            plan: self,
            effort,
            limits: effort.limits.begun(),
            stopped: OnceLock::new(),
            next: AtomicUsize::new(0),
            found: AtomicUsize::new(0),
            done: (0..self.cells()).map(|_| OnceLock::new()).collect(),
        };
        thread::scope(|scope| {
            for _ in 1..effort.thread_count() {
                // A machine that refuses another thread is served by those there are.
                let _ = thread::Builder::new().spawn_scoped(scope, || pool.work());
            }
            pool.work();
        });
        let never_begun = Cell {
            cut_off: pool.stopped.into_inner(),
            ..Cell::default()
        };
        let cells = pool.done.into_iter();
        let cells = cells.map(|cell| cell.into_inner().unwrap_or(Ok(never_begun)));
        let mut cells = cells.collect::<Result<Vec<_>, _>>()?;
        count_in_order(&mut cells, &effort.limits);
        Ok(Grid::new(self, cells))
    }
}

impl SweepOptions<'_> {
    fn thread_count(&self) -> usize {
        let cores = || thread::available_parallelism().ok();
        self.threads.or_else(cores).map_or(1, NonZeroUsize::get)
    }
}

/// The limit of states holds for the cells in their order, whoever has explored them: so what is unknown
/// does not depend on how many threads there are. The first cell had it to itself.
fn count_in_order(cells: &mut [Cell], limits: &Limits) {
    let mut found = 0_usize;
    for cell in cells {
        let before = found;
        found += cell.states;
        if before > 0
            && let Some(limit) = limits.too_many(found)
        {
            *cell = Cell {
                cut_off: Some(limit),
                ..Cell::default()
            };
        }
    }
}

struct Pool<'a> {
    plan: &'a Plan,
    effort: &'a SweepOptions<'a>,
    limits: Limits,
    /// Why no further cell was begun, if that is so.
    stopped: OnceLock<Limit>,
    /// The first cell that nobody has begun.
    next: AtomicUsize,
    /// How many states were found in the cells that are done.
    found: AtomicUsize,
    done: Vec<OnceLock<Result<Cell, CellFailure>>>,
}

impl Pool<'_> {
    /// Takes one cell after another until there is none, or time to stop.
    fn work(&self) {
        while self.over().is_none() {
            let number = self.next.fetch_add(1, Ordering::Relaxed);
            let (Some(model), Some(place)) = (self.plan.model(number), self.done.get(number))
            else {
                return;
            };
            let cell = self.explore(number, &model);
            let failed = cell.is_err();
            let states = cell.as_ref().map_or(0, |cell| cell.states);
            self.found.fetch_add(states, Ordering::Relaxed);
            // Every number is handed out once, so the place is empty.
            let _ = place.set(cell);
            (self.effort.on_cell)();
            if failed {
                return;
            }
        }
    }

    /// Why no further cell is to be begun; `None` if one is.
    fn over(&self) -> Option<Limit> {
        let found = self.found.load(Ordering::Relaxed);
        let is_stopped = self.effort.stop.load(Ordering::Relaxed);
        let limit = is_stopped
            .then_some(Limit::Interrupted)
            .or_else(|| self.limits.too_many(found))
            .or_else(|| self.limits.is_over(Instant::now()))?;
        Some(*self.stopped.get_or_init(|| limit))
    }

    fn explore(&self, number: usize, model: &Model) -> Result<Cell, CellFailure> {
        let asked = self.plan.asked;
        let outcome = fencepost_search::explore(self.effort.engine, model, asked, &self.limits)
            .map_err(|failure| CellFailure {
                failure,
                model: Box::new(model.clone()),
                cell: self.plan.name_of(number),
            })?;
        let violated: PropertySet = outcome.violations.keys().copied().collect();
        let proved = asked.iter().filter(|property| {
            !violated.contains(*property) && outcome.undecided(*property).is_none()
        });
        let proved = match outcome.cut_off {
            None => proved.collect(),
            Some(_) => PropertySet::EMPTY,
        };
        Ok(Cell {
            violated,
            proved,
            is_bounded: !outcome.bounds(model).is_empty(),
            states: outcome.states,
            cut_off: outcome.cut_off,
        })
    }
}
