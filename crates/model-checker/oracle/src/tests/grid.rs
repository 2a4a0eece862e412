//! Explicit enumeration of the timed semantics on a grid of times.

use std::sync::Arc;

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClassId, Program};
use fencepost_search::{Findings, Limits, Until, plain};
use fencepost_semantics::interpreter::{Event, Product, ProductState, TimeEvent};
use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};
use fencepost_semantics::property::{CheckSet, marks};
use fencepost_semantics::space::{StateSpace, Transition};

const SECOND: Nanos = 1_000_000_000;

/// How far an execution may leave the grid. A strict comparison of instants turns one nanosecond after a point of it.
const MAX_EXCESS: Nanos = 2;

/// The executions whose events lie on multiples of `grid`, or just after them where a comparison makes time stop.
struct Grid {
    product: Product,
    grid: Nanos,
}

/// A state, and the time since the last point of the grid.
type Point = (ProductState, Nanos);

impl StateSpace for Grid {
    type State = Point;

    fn initial(&self) -> Point {
        (self.product.initial(), 0)
    }

    fn transitions(&self, (node, excess): &Point) -> Vec<Transition<Point>> {
        let listed = self.product.events(node);
        let short = (1..=MAX_EXCESS - excess).rev().map(|it| (it, excess + it));
        let delay =
            [(self.grid - excess, 0)]
                .into_iter()
                .chain(short)
                .find_map(|(time, excess)| {
                    let delay = Event::Time(TimeEvent::Delay(time));
                    let is_allowed =
                        node.state
                            .allows(&self.product.world.program, &listed, &delay);
                    let is_deadline = listed.last() == Some(&delay);
                    (is_allowed && (excess == 0 || is_deadline)).then_some((delay, excess))
                });
        let instant = listed.iter().filter(|it| it.duration() == 0);
        instant
            .map(|it| (it.clone(), *excess))
            .chain(delay)
            .map(|(event, excess)| {
                let step = self.product.told(node, &event).map_err(|it| it.message)?;
                let marks = step.marks | if event.duration() > 0 { marks::TICK } else { 0 };
                let faults = step.faults.try_into().unwrap();
                Ok((TransitionLabel { faults, marks }, (step.node, excess)))
            })
            .collect()
    }

    fn violated(&self, (node, _): &Point) -> CheckSet {
        node.violated
    }

    fn facts(&self, (node, _): &Point) -> u64 {
        self.product.facts(node)
    }

    fn acceptance(&self) -> Vec<AcceptanceCondition> {
        self.product.acceptance()
    }

    fn lagged(&self) -> Option<ClassId> {
        None
    }
}

/// Compares the verdicts, on finer grids while one misses a violation. `false` if the grid has too many states.
pub(super) fn agrees_with_grid(
    program: &Arc<Program>,
    zones: &Findings,
    states: usize,
) -> Result<bool, String> {
    let limits = Limits {
        states: Some(states),
        ..Limits::default()
    };
    // The zone search has had as much room on its links as it needed.
    let larger = std::iter::successors(Some(Program::clone(program)), Program::with_larger_links);
    let program = &Arc::new(larger.last().unwrap());
    for parts in [1, 2, 4, 12] {
        let space = Grid {
            product: Product::new(program, zones.asked),
            grid: SECOND / parts,
        };
        let grid = plain::search_space(&space, zones.asked, Until::Complete, &limits)
            .map_err(|it| it.message)?;
        if let Some(property) = grid
            .violations
            .keys()
            .find(|it| zones.verdict(**it, &[]).is_proof())
        {
            return Err(format!("{property:?} is proved, but violated on the grid"));
        }
        if grid.limit().is_some() || grid.violations.keys().eq(zones.violations.keys()) {
            return Ok(grid.limit().is_none());
        }
    }
    Err("no grid gives the same verdicts".into())
}
