//! Continues a complete search with longer pauses, to find the longest for which it shows no violation.
//!
//! The length of a pause is only the deadline of its timer. So the automaton is the same for every length, and what is
//! reachable with short pauses stays reachable with longer ones. Partial searches choose the length, and one complete
//! search proves it.
//!
//! A *suspect* is a reached location with a violation or a model error. The zones over-approximate, so it can be spurious.
//! The *threshold* is the shortest pause with which a suspect is reached.
//!
//! A proof needs a fixed point without a violation, an error or a cutoff. A model that needs merged notices or a second
//! search for its clocks gets an ordinary check instead.
//! `crates/model-checker/oracle/src/tests/longer_pauses.rs` compares extended proofs with ordinary ones.
//!
//! A *location* is a state of the model without the ages of its timers, and an *edge* is a step from one location to the next. A
//! *zone* is a set of possible ages of the timers. A *cutoff* is a reason why a search may have missed executions or violations,
//! such as a full connection. The *resolution* is the step in which lengths are tried, and a *sketch* is a counterexample that a
//! later search can try first.

use std::rc::Rc;

use fencepost_language::program::Program;
use fencepost_language::program::timing::Nanos;
use fencepost_semantics::interpreter::timed::Site;
use fencepost_semantics::property::CheckSet;

use super::automaton::Automaton;
use super::edge::{EdgeId, LocationId};
use super::error::is_error;
use super::guided::Distances;
use super::reach::Reach;
use super::safety;
use crate::hints::{LongestPause, Loops, PauseRange, Sketch};

/// A counterexample is sought this many resolutions beyond the threshold, because the first suspects can be spurious.
const EXCESSES: [Nanos; 3] = [1, 8, 64];

/// The first estimate is too long anyway, so it is narrowed only to this fraction of itself.
const ROUGHNESS: Nanos = 512;

/// The longest pause of a timed program, if it has one rule for pauses.
#[must_use]
pub fn pause_length(program: &Program) -> Option<Nanos> {
    match &program.adversary.pauses[..] {
        [rule] => Some(program.timing.as_ref()?.duration(rule.length?)),
        _ => None,
    }
}

/// The stages of the search, in order.
#[derive(Clone, Copy, PartialEq)]
enum Stage {
    /// Finds a rough upper bound on the threshold. Pauses far beyond it add very many locations, so this stage delivers
    /// messages before anything else happens. It proves nothing.
    Estimate,
    /// Lowers the length until a complete search has no suspect.
    Prove,
    /// Collects many suspects beyond the threshold, breadth first, so that one of them has a counterexample.
    Refute,
}

/// What a search with longer pauses adds to the base, up to its first suspects.
struct Trial {
    length: Nanos,
    edges: Vec<EdgeId>,
    suspects: Vec<LocationId>,
}

struct Search<'a> {
    automaton: &'a mut Automaton,
    /// The complete search with the program's own pauses.
    base: Rc<Reach>,
    /// The locations of `base` in which a pause lasts.
    paused: Vec<LocationId>,
    stage: Stage,
}

/// Continues `base`, a complete search for violations of safety. Returns `None` if `base` has already reached a suspect. Also
/// returns a counterexample for [`LongestPause::next`], if one is easy to find.
pub(super) fn longest(
    automaton: &mut Automaton,
    base: Reach,
    range: PauseRange,
) -> Option<(LongestPause, Option<Sketch>)> {
    let (longest, resolution) = (range.longest, range.resolution);
    let own = pause_length(automaton.program()).filter(|it| *it < longest)?;
    let mut search = Search::new(automaton, base)?;
    let mut length = longest;
    while length > own {
        let shortest = search
            .run(length, None)
            .map(|it| search.shorten(it, own, resolution));
        match shortest {
            Some(shortest) => length = own.max((shortest - 1) / resolution * resolution),
            None if search.stage == Stage::Estimate => {}
            None => break,
        }
        search.stage = Stage::Prove;
    }
    let proved = proved(search.automaton);
    let beyond = EXCESSES.map(|it| longest.min((length / resolution + it) * resolution));
    let mut longer = beyond.into_iter().filter(|it| *it > length);
    let refuted = longer.find_map(|it| Some((it, search.refute(it)?)));
    let next = refuted.as_ref().map_or(beyond[0], |it| it.0);
    let pause = LongestPause {
        length,
        proved,
        next,
    };
    Some((pause, refuted.map(|(_, sketch)| sketch)))
}

/// The safety properties that a complete search without suspects proves with no bound.
fn proved(automaton: &Automaton) -> CheckSet {
    let product = &automaton.product;
    let is_exact = automaton.inexact_ranks.is_none() && product.cutoffs.met().next().is_none();
    if is_exact {
        product.asked.filter(|it| !it.is_liveness())
    } else {
        CheckSet::EMPTY
    }
}

fn is_suspect(automaton: &Automaton, at: LocationId) -> bool {
    !automaton.violated(at).is_empty() || is_error(automaton, at)
}

impl<'a> Search<'a> {
    fn new(automaton: &'a mut Automaton, base: Reach) -> Option<Self> {
        let reached = (0..automaton.locations()).filter(|it| base.has_reached(*it));
        if reached.clone().any(|it| is_suspect(automaton, it)) {
            return None;
        }
        let is_paused = |at: &LocationId| {
            let mut timers = automaton.timers(*at).iter();
            timers.any(|it| matches!(it.site, Site::Pause(_)))
        };
        Some(Search {
            paused: reached.filter(is_paused).collect(),
            base: Rc::new(base),
            stage: Stage::Estimate,
            automaton,
        })
    }

    /// Searches with pauses of this length; `None` if there is no suspect. With `within`, it visits only the locations that
    /// led to the suspects of an earlier trial, and ends at the first suspect.
    fn run(&mut self, length: Nanos, within: Option<&Distances>) -> Option<Trial> {
        self.automaton.windows.set_pause_length(length);
        let contains = |at| within.is_none_or(|it| it.is_finite(at));
        let sources = self.paused.iter().copied().filter(|it| contains(*it));
        let mut reach = Reach::resumed(self.automaton, &self.base, sources);
        reach.abstraction.delivers_first = self.stage == Stage::Estimate;
        reach.prefers_few_timers = within.is_none() && self.stage != Stage::Refute;
        let (mut suspects, mut steps, mut budget) = (Vec::new(), 0, usize::MAX);
        while steps < budget
            && let Some(at) = reach.pop()
        {
            steps += 1;
            if is_suspect(self.automaton, at) {
                suspects.push(at);
                // Later suspects often need a shorter pause, so the search goes on for a fraction of its steps so far.
                let further_steps = match (within, self.stage) {
                    (Some(_), _) => 0,
                    (None, Stage::Estimate | Stage::Prove) => steps / 8,
                    (None, Stage::Refute) => steps / 2,
                };
                budget = budget.min(steps + further_steps);
            } else {
                reach.explore(self.automaton, at, &|_, edge| contains(edge.to));
            }
        }
        (!suspects.is_empty()).then(|| Trial {
            length,
            edges: reach.taken().collect(),
            suspects,
        })
    }

    /// The shortest pause above `safe` with which the edges of a trial still lead to a suspect.
    fn shorten(&mut self, trial: Trial, mut safe: Nanos, resolution: Nanos) -> Nanos {
        let mut length = trial.length;
        let mut within = Distances::to(self.automaton, trial.edges.into_iter(), &trial.suspects);
        // Later trials are often close to the threshold, so they descend in growing strides.
        let mut stride = match self.stage {
            Stage::Estimate => Nanos::MAX,
            Stage::Prove | Stage::Refute => 16 * resolution,
        };
        loop {
            let next = (safe / resolution + 1) * resolution;
            let is_close = self.stage == Stage::Estimate && length - safe < length / ROUGHNESS;
            if next >= length || is_close {
                return length;
            }
            let target = safe.midpoint(length).max(length - stride);
            let target = next.max(target - target % resolution);
            stride = stride.saturating_mul(8);
            match self.run(target, Some(&within)) {
                Some(trial) => {
                    length = target;
                    within =
                        Distances::to(self.automaton, trial.edges.into_iter(), &trial.suspects);
                }
                None => safe = target,
            }
        }
    }

    /// A counterexample with pauses of this length.
    fn refute(&mut self, length: Nanos) -> Option<Sketch> {
        // The trials of `shorten` end at their first suspect, which can need more faults than others.
        self.stage = Stage::Refute;
        let trial = self.run(length, None)?;
        let violated = |at: LocationId| self.automaton.violated(at);
        let property = violated(trial.suspects[0]).iter().next()?;
        let suspects = trial.suspects.iter().copied();
        let suspects = Vec::from_iter(suspects.filter(|it| violated(*it).contains(property)));
        let edges = self.base.taken().chain(trial.edges);
        let distances = Distances::to(self.automaton, edges, &suspects);
        let faults = distances.fewest_faults()?;
        let levels = [Loops::WithoutFaults, Loops::All];
        let mut witness = safety::refute(self.automaton, property, distances, faults, &levels)?;
        Sketch::of(&mut witness, property, &self.automaton.product, false)
    }
}
