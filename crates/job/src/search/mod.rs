//! [`Search`]: decides the harms of a design from its steps, without a model.
//!
//! A harm is split into [goals](goal). For each goal, the jobs are compiled to a [program](program) that keeps only what bears on
//! it, and each [team](team) of workers is searched breadth first. The smallest teams come first.
//!
//! It gives no counterexample. The [translation](crate::Translation) finds that, and must agree.

mod access;
mod compile;
mod goal;
mod instruction;
mod monitors;
mod program;
mod reductions;
mod state;
mod step;
mod system;
mod team;
#[cfg(test)]
mod tests;
mod transitions;

use foldhash::fast::FixedState;
use indexmap::IndexSet;

use crate::design::Design;
use crate::harm::Harm;
use access::Accesses;
use goal::Goal;
use program::Program;
use reductions::Conditions;
pub use reductions::Reductions;
use system::System;
use team::Team;

#[derive(Debug)]
pub struct Search {
    design: Design,
    accesses: Accesses,
    reductions: Reductions,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Decision {
    Absent,
    Present { fewest_workers: usize },
}

impl Decision {
    pub fn fewest_workers(self) -> Option<usize> {
        match self {
            Decision::Absent => None,
            Decision::Present { fewest_workers } => Some(fewest_workers),
        }
    }
}

/// What a search has visited so far.
#[derive(Clone, Copy, Debug, Default)]
pub struct Visited {
    pub states: usize,
    pub transitions: usize,
}

impl Search {
    pub fn new(design: &Design) -> Search {
        Search::with_reductions(design, Reductions::ALL)
    }

    pub fn with_reductions(design: &Design, reductions: Reductions) -> Search {
        Search {
            accesses: Accesses::of(design),
            design: design.clone(),
            reductions,
        }
    }

    /// Adds its work to `visited`, which it shows to `check_limits` before each state.
    ///
    /// # Errors
    /// The first of `check_limits`.
    pub fn decide<Limit>(
        &self,
        harm: Harm,
        visited: &mut Visited,
        check_limits: &mut dyn FnMut(Visited) -> Result<(), Limit>,
    ) -> Result<Decision, Limit> {
        let mut limit = None;
        let decision = self.decide_while(harm, visited, &mut |visited| {
            limit = limit.take().or_else(|| check_limits(visited).err());
            limit.is_none()
        });
        limit.map_or(Ok(decision), Err)
    }

    /// Unlike a generic function, this is compiled with the optimisation of this crate. The result is void once `goes_on` says no.
    fn decide_while(
        &self,
        harm: Harm,
        visited: &mut Visited,
        goes_on: &mut dyn FnMut(Visited) -> bool,
    ) -> Decision {
        let goals = Goal::all(harm, &self.design, &self.accesses);
        let mut programs = Vec::from_iter(goals.into_iter().map(|goal| {
            let versions = self.programs(goal);
            (
                self.reductions.separates_pieces && versions[0].has_independent_pieces,
                versions,
            )
        }));
        let mut is_safe =
            |program: &Program, team: &Team| System { program, team }.is_safe(visited, goes_on);
        for size in 1..=self.design.workers {
            for (is_safe_by_piece, versions) in &mut programs {
                let (widest, exact) = (&versions[0], &versions[versions.len() - 1]);
                // If pieces of work share nothing, a team is as safe as each of its pieces.
                *is_safe_by_piece = *is_safe_by_piece
                    && Team::with_one_piece(widest, size).all(|team| is_safe(widest, &team));
                let mut has_goal =
                    |team: &Team| !versions.iter().any(|program| is_safe(program, team));
                if !*is_safe_by_piece && Team::any(exact, size, &mut has_goal) {
                    return Decision::Present {
                        fewest_workers: size,
                    };
                }
            }
        }
        Decision::Absent
    }

    /// The goal is reachable if it is in all of these. The last is exact, and those before it have more executions but fewer states.
    fn programs(&self, goal: Goal) -> Vec<Program> {
        let all = Conditions::all(&self.design, &self.accesses, goal, self.reductions);
        let compile = |conditions| {
            compile::program(
                &self.design,
                &self.accesses,
                goal,
                conditions,
                self.reductions,
            )
        };
        let mut versions = Vec::from_iter(all.into_iter().map(compile));
        versions.dedup();
        versions
    }
}

impl System<'_> {
    /// Whether it has visited every state, and none has the goal.
    fn is_safe(self, visited: &mut Visited, goes_on: &mut dyn FnMut(Visited) -> bool) -> bool {
        let mut states = IndexSet::with_hasher(FixedState::default());
        states.insert(self.initial());
        visited.states += 1;
        let (mut expanded, mut has_goal) = (0, false);
        while let Some(state) = states.get_index(expanded).cloned() {
            self.each_successor(&state, &mut |next| {
                has_goal |= self.has_goal(&next);
                visited.transitions += 1;
                visited.states += usize::from(states.insert(next));
            });
            if !goes_on(*visited) || has_goal {
                return false;
            }
            expanded += 1;
        }
        true
    }
}
