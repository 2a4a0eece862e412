//! Removes the steps that a counterexample does not need.

use super::findings::Fact;
use crate::plan::Plan;
use crate::semantics::enabled::{can_wait, enabled};
use crate::semantics::step::{Path, Step};
use crate::semantics::world::World;

/// Leaves out one step at a time, with the later ones that become impossible, for as long as the
/// execution still reaches the fact. Returns the execution and its last state.
pub(super) fn shrink(plan: &Plan, mut path: Path, fact: &Fact) -> (Path, World) {
    let machine = &plan.machine;
    loop {
        let length = path.len();
        let mut world = machine.next(&machine.before_start(), &path[0]);
        let mut index = 1;
        while index < path.len() {
            if let Some(rest) = reach(plan, &world, &path[index + 1..], fact) {
                path.splice(index.., rest);
            } else {
                world = machine.next(&world, &path[index]);
                index += 1;
            }
        }
        if path.len() == length {
            return (join_waits(path), world);
        }
    }
}

/// Takes those of the steps that are possible. Returns them, if they reach the fact.
fn reach(plan: &Plan, start: &World, steps: &[Step], fact: &Fact) -> Option<Path> {
    let machine = &plan.machine;
    let (mut world, mut taken) = (start.clone(), Path::new());
    for step in steps {
        let is_possible = match step {
            Step::Wait(ticks) => can_wait(&machine.settings, &world, *ticks),
            Step::Moves(_) => enabled(machine, &world).contains(step),
        };
        if is_possible {
            world = machine.next(&world, step);
            taken.push(step.clone());
            if !plan.searches(&world) {
                return None;
            } else if Fact::all_of(plan, &world).contains(fact) {
                return Some(taken);
            }
        }
    }
    None
}

fn join_waits(mut path: Path) -> Path {
    path.dedup_by(|later, earlier| match (earlier, later) {
        (Step::Wait(total), Step::Wait(ticks)) if *ticks <= u32::MAX - *total => {
            *total += *ticks;
            true
        }
        _ => false,
    });
    path
}
