//! The zone engine against explicit enumeration of the timed semantics on a grid, and against the oracle.

use std::sync::Arc;

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClassId, Program};
use fencepost_search::{Cause, Findings, Limits, Reference, Until, reference};
use fencepost_semantics::interpreter::timed::TimeEvent;
use fencepost_semantics::interpreter::{Product, ProductState};
use fencepost_semantics::next_state::{AcceptanceCondition, TransitionLabel};
use fencepost_semantics::property::{Property, PropertyId, PropertySet, carrier, marks};
use fencepost_semantics::space::{StateSpace, Transition};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model::in_seconds;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_model, random_property};

use super::explore::{Effort, compare};
use super::protocols::Protocol;
use super::{check_program, confirm_all};
use super::{effort, model};

const SECOND: Nanos = 1_000_000_000;

/// The executions whose delays are multiples of `grid`.
struct Grid {
    product: Product,
    grid: Nanos,
}

impl StateSpace for Grid {
    type State = ProductState;

    fn initial(&self) -> ProductState {
        self.product.initial()
    }

    fn transitions(&self, node: &ProductState) -> Vec<Transition<ProductState>> {
        let (listed, delay) = (
            self.product.events(node),
            TimeEvent::Delay(self.grid).into(),
        );
        let may_wait = node
            .state
            .allows(&self.product.world.program, &listed, &delay);
        let events = listed
            .iter()
            .filter(|it| it.duration() == 0)
            .chain(may_wait.then_some(&delay));
        events
            .map(|event| {
                let step = self.product.told(node, event).map_err(|it| it.message)?;
                let marks = step.marks | if *event == delay { marks::TICK } else { 0 };
                Ok((
                    TransitionLabel {
                        faults: step.faults.try_into().unwrap(),
                        marks,
                    },
                    step.node,
                ))
            })
            .collect()
    }

    fn violated(&self, node: &ProductState) -> PropertySet {
        node.violated
    }

    fn facts(&self, node: &ProductState) -> u64 {
        self.product.facts(node)
    }

    fn loops(&self) -> Vec<AcceptanceCondition> {
        self.product.loops()
    }

    fn lagged(&self) -> Option<ClassId> {
        None
    }
}

fn is_exact(findings: &Findings) -> bool {
    findings.bounds.is_empty() && findings.cutoffs.is_empty() && findings.undecided.is_empty()
}

/// Compares the verdicts, on finer grids while one misses a violation. `false` if the grid has too many states.
fn agrees_with_grid(program: &Arc<Program>, zones: &Findings) -> Result<bool, String> {
    let limits = Limits {
        states: Some(scale(1_000, 6_000)),
        ..Limits::default()
    };
    for parts in [1, 2, 4, 12] {
        let space = Grid {
            product: Product::new(program, zones.asked),
            grid: SECOND / parts,
        };
        let grid = reference::search_space(&space, zones.asked, Until::Complete, &limits)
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

/// Only a search without liveness is reduced by symmetry. It must find the same violations.
fn agrees_on_safety(program: &Arc<Program>, all: &Findings) -> Result<(), String> {
    let safety: PropertySet = all.asked.iter().filter(|it| !it.is_about_loops()).collect();
    let limits = Limits {
        states: Some(scale(2_000, 10_000)),
        ..Limits::default()
    };
    let (reduced, program) =
        check_program(&Reference, program, safety, &limits).map_err(|it| it.message)?;
    confirm_all(&program, &reduced)?;
    let differs = |it: &_| reduced.verdict(*it, &[]).word() != all.verdict(*it, &[]).word();
    match safety.iter().find(differs) {
        Some(property) if reduced.limit().is_none() && all.limit().is_none() => {
            Err(format!("symmetry changes the verdict of {property:?}"))
        }
        _ => Ok(()),
    }
}

#[test]
fn zones_agree_with_a_grid_and_with_the_oracle() {
    let compared = each_seed(seeds(8, 200), |seed| {
        let text = match seed % 4 {
            0 | 3 => in_seconds(&Protocol::new(seed).text()),
            _ => random_model::timed(seed),
        };
        let Ok(model) = model(&text) else {
            return Ok(false);
        };
        let effort = Effort {
            states: scale(300, 1_500),
            executions: 10,
            walks: scale(1, 3),
            ..effort()
        };
        let result = compare(&model.program, effort).and_then(|zones| match zones {
            Some(zones) if is_exact(&zones) => agrees_on_safety(&model.program, &zones)
                .and_then(|()| agrees_with_grid(&model.program, &zones)),
            Some(zones) => {
                println!("seed {seed}: {:?} {:?}", zones.cutoffs, zones.undecided);
                Ok(false)
            }
            None => Ok(false),
        });
        result.map_err(|why| format!("{why}\n{text}"))
    });
    let count = compared.iter().filter(|it| **it).count();
    println!("{count} of {} programs compared", compared.len());
    assert!(6 * count >= compared.len());
}

/// Safety properties alone take other passes than all properties together, and so do user properties.
#[test]
fn zones_agree_with_a_grid_on_single_properties() {
    let compared = each_seed(seeds(4, 60), |seed| {
        let text = random_property::timed(seed);
        let model = model(&text)?;
        let stated = PropertyId::stated_in(&model.program)
            .into_iter()
            .map(|it| it.select(&model.program).unwrap());
        let safety = super::explore::asked(&model.program)
            .iter()
            .filter(|it| !it.is_about_loops())
            .collect();
        let limits = Limits {
            states: Some(scale(200, 1_000)),
            ..Limits::default()
        };
        let compare = |(asked, program)| match check_program(&Reference, &program, asked, &limits) {
            Ok((zones, program)) if zones.limit().is_none() && is_exact(&zones) => {
                confirm_all(&program, &zones)?;
                agrees_with_grid(&program, &zones).map(usize::from)
            }
            Err(failure) if failure.cause != Cause::Model => Err(failure.message),
            _ => Ok(0),
        };
        let all = stated
            .map(|it| (carrier::asked(&it), it))
            .chain([(safety, model.program.clone())]);
        all.map(compare)
            .sum::<Result<usize, String>>()
            .map_err(|why| format!("{why}\n{text}"))
    });
    let count: usize = compared.iter().sum();
    println!("{count} searches compared");
    assert!(2 * count >= compared.len());
}

#[test]
fn a_timer_that_is_wrongly_called_dead_keeps_running_in_concrete_mode() {
    let text = include_str!("../../../../tests/soundness/hold-while-after-call-timed.toml");
    let mut program = Program::clone(&model(text).unwrap().program);
    let code = usize::from(program.threads[0].code);
    for point in &mut program.codes[code].rests {
        point.forget.state = vec![0];
    }
    let effort = Effort {
        walks: 20,
        ..effort()
    };
    let found = super::explore::concrete_violations(&program, effort);
    assert!(found.contains_key(&Property::BeliefOverlap));
}
