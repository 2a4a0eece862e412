//! Connects an automaton that is reduced by symmetry to the full one, in which counterexamples are built.
//!
//! Symmetry reduction is exact. It renames clients and servers, with their timers, under the conditions of the
//! explicit search. The code of a fault with a budget of 0 never runs, so it may name clients. The tests below check
//! that renaming commutes with every event, and the random comparison checks each program's safety with and without
//! it.
//!
//! A search for progress renames clients only with weaker conditions that name none (`zones/conditions.rs`). Every
//! violation is then a cycle of the reduced automaton that meets one. So that automaton can prove progress.
//!
//! Nothing is renamed for a user property, if partitions are possible, or if `left of` is compared. Machines keep
//! their names if their clocks can differ and their readings are compared. If the reduced search can neither confirm
//! nor exclude a violation, it is repeated with fewer reductions.

use fencepost_language::program::{Instruction, Program};
use fencepost_semantics::interpreter::timed::{Interchangeable, Permutation};

use super::automaton::{Automaton, INITIAL};
use super::edge::EdgeId;
use super::timer_tags::origin_of;

/// The clients and servers that the explicit search would reduce. Its conditions do not depend on the kind of time.
pub(super) fn interchangeable(program: &Program) -> Interchangeable {
    let mut in_ticks = Program::clone(program);
    in_ticks.timing = None;
    // A fault that never happens tells no clients apart.
    let faults = program.services.iter().flat_map(|it| &it.faults);
    for fault in faults.filter(|it| it.budget == Some(0)) {
        let lines = &mut in_ticks.codes[fault.code].lines;
        lines.fill(Instruction::End);
    }
    fencepost_compiler::interchangeable(&in_ticks)
}

/// The path of the `full` automaton that a path of the `reduced` one stands for.
pub(super) fn lift(
    reduced: &Automaton,
    path: &[EdgeId],
    full: &mut Automaton,
) -> Option<Vec<EdgeId>> {
    let symmetry = reduced.symmetry.as_ref()?;
    let (mut at, mut back, mut lifted) = (INITIAL, Permutation::default(), Vec::new());
    // For each timer of the full location, its position in the reduced one.
    let mut timers: Vec<usize> = (0..full.timers(at).len()).collect();
    for edge in path.iter().map(|it| &reduced.edges[*it]) {
        back = symmetry.undo_before(&edge.permutation, &back);
        let mut target = reduced.state(edge.to);
        symmetry.apply(&back, &mut target);
        let positions = target.state.timers.iter().map(origin_of);
        let next: Vec<usize> = positions.collect::<Option<_>>()?;
        let origins: Vec<_> = edge.origins().collect();
        let in_reduced = |timer: Option<usize>| timer.map(|it| timers[it]);
        let to = full.intern(&mut target, Some(at));
        let found = (0..full.actions(at).len()).find_map(|action| {
            if in_reduced(full.actions(at)[action].guard) != edge.guard {
                return None;
            }
            full.edges_of(at, action).find(|it| {
                let it = &full.edges[*it];
                (it.to, it.faults) == (to, edge.faults)
                    && it
                        .origins()
                        .map(in_reduced)
                        .eq(next.iter().map(|it| origins[*it]))
            })
        });
        lifted.push(found?);
        (at, timers) = (to, next);
    }
    Some(lifted)
}

#[cfg(test)]
mod tests {
    use std::collections::HashSet;

    use fencepost_loader::{ModelFile, Override};
    use fencepost_semantics::interpreter::cutoff::Cutoffs;
    use fencepost_semantics::interpreter::timed::Symmetry;
    use fencepost_semantics::interpreter::{ObservedStep, Product, ProductState};
    use fencepost_semantics::property::{CheckId, CheckSet, Property};
    use fencepost_test_support::effort::{sample, scale};
    use fencepost_test_support::rng::{Rng, each_seed, seeds};
    use fencepost_test_support::{catalogue, random_model};

    use super::*;
    use crate::zones::conditions::Condition;
    use crate::{Limits, Pass, Plain, Task};

    /// The age of the awaited timer, the label and the target. `None` stands for a model error.
    type Step = (Option<i64>, Option<(Label, ProductState)>);

    /// The faults, and the result of each test that a condition makes of the marks and of the target's facts.
    type Label = (u32, Vec<bool>);

    fn tests(condition: &Condition, marks: u32, facts: u64) -> impl Iterator<Item = bool> {
        let fair = condition.rest.fair.iter();
        let fair = fair.map(move |it| it.0 & marks != 0 || it.1 & facts != 0);
        fair.chain([condition.allows(facts), condition.rest.never & marks != 0])
    }

    fn asked(model: &fencepost_loader::Model, liveness: bool) -> CheckSet {
        let all = Property::ALL
            .into_iter()
            .filter(|it| it.is_about_loops() == liveness && model.not_asked(*it).is_none());
        all.map(CheckId::from)
            .chain(liveness.then_some(CheckId::LeakedLock))
            .collect()
    }

    fn steps(
        product: &Product,
        conditions: &[Condition],
        node: &ProductState,
    ) -> (Vec<Step>, bool) {
        let (events, may_wait) = product.untimed_events(node);
        let steps = events.iter().flat_map(|event| {
            let guard = node.state.awaited_timer(&product.world.program, event);
            let age = guard.map(|it| node.state.timers[it].age);
            let all = product.outcomes(node, &product.highest(node), event, &Cutoffs::default());
            let label = move |it: &ObservedStep| {
                let facts = product.facts(&it.node);
                (
                    it.faults,
                    conditions
                        .iter()
                        .flat_map(|one| tests(one, it.marks, facts))
                        .collect(),
                )
            };
            all.into_iter()
                .map(move |it| (age, it.1.ok().map(|it| (label(&it), it.node))))
        });
        (steps.collect(), may_wait)
    }

    /// Checks on a random walk that renaming commutes with every event. Returns whether there is any symmetry.
    fn commutes(model: &fencepost_loader::Model, seed: u64) -> Result<bool, String> {
        Ok(commutes_for(model, seed, false, true)?
            | commutes_for(model, seed, true, false)?
            | commutes_for(model, seed, true, true)?)
    }

    fn commutes_for(
        model: &fencepost_loader::Model,
        seed: u64,
        liveness: bool,
        renames_clients: bool,
    ) -> Result<bool, String> {
        let product = Product::new(&model.program, asked(model, liveness));
        let each = product.asked.filter(CheckId::is_liveness).iter().map(|it| {
            if renames_clients {
                Condition::symmetric(&product, it)
            } else {
                Some(Condition::exact(&product, it))
            }
        });
        let conditions = Vec::from_iter(each.flatten().flatten());
        let mut alike = interchangeable(&model.program);
        alike.clients.retain(|_| renames_clients);
        let Some(symmetry) = Symmetry::new(&product, &alike) else {
            return Ok(false);
        };
        let (mut rng, mut node) = (Rng::new(seed), product.initial());
        for _ in 0..scale(60, 300) {
            (1..)
                .zip(&mut node.state.timers)
                .for_each(|(age, it)| it.age = age);
            let (own, may_wait) = steps(&product, &conditions, &node);
            for permutation in symmetry.generators().filter(|_| node != product.initial()) {
                let (mut renamed, mut expected) = (node.clone(), own.clone());
                symmetry.apply(&permutation, &mut renamed);
                let targets = expected.iter_mut().filter_map(|it| it.1.as_mut());
                targets.for_each(|it| symmetry.apply(&permutation, &mut it.1));
                let (found, waits) = steps(&product, &conditions, &renamed);
                let [expected, found]: [HashSet<_>; 2] = [expected, found].map(HashSet::from_iter);
                if (&expected, may_wait) != (&found, waits) {
                    let difference: Vec<_> = expected.symmetric_difference(&found).collect();
                    return Err(format!("{permutation:?} of {node:?}: {difference:?}"));
                }
            }
            let mut targets: Vec<_> = own.into_iter().filter_map(|it| it.1).collect();
            node = match targets.len() {
                0 => product.initial(),
                count => targets.swap_remove(rng.below(count)).1,
            };
        }
        Ok(true)
    }

    #[test]
    #[ignore = "slow"]
    fn client_symmetry_changes_no_verdict_on_progress() {
        let limits = Limits {
            states: Some(500),
            ..Limits::default()
        };
        let compared = each_seed(seeds(40, 400), |seed| {
            let text = random_model::timed(seed);
            let model = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]));
            let model = model.expect(&text);
            let task = Task {
                asked: asked(&model, true),
                program: model.program,
            };
            let search = |renames_clients| {
                let pass = Pass {
                    renames_clients,
                    ..Pass::new(&task)
                };
                let found = crate::driver::run_pass(&Plain, &pass, &limits).ok()?;
                (found.limit().is_none() && found.undecided.is_empty()).then_some(found.unviolated)
            };
            let is_symmetric = !interchangeable(&task.program).clients.is_empty();
            match is_symmetric
                .then(|| Some((search(false)?, search(true)?)))
                .flatten()
            {
                Some((exact, reduced)) if exact != reduced => {
                    Err(format!("{exact:?}, {reduced:?}\n{text}"))
                }
                both => Ok(both.is_some()),
            }
        });
        let count = compared.iter().filter(|it| **it).count();
        println!("{count} of {} programs are compared", compared.len());
        assert!(40 * count >= compared.len());
    }

    #[test]
    #[ignore = "slow"]
    fn renaming_commutes_with_the_events_of_random_programs() {
        let symmetric = each_seed(seeds(40, 400), |seed| {
            let text = random_model::timed(seed);
            let model = ModelFile::parse("random", &text).and_then(|it| it.model(None, &[]));
            commutes(&model.expect(&text), seed).map_err(|why| format!("{why}\n{text}"))
        });
        let count = symmetric.iter().filter(|it| **it).count();
        println!("{count} of {} programs are symmetric", symmetric.len());
        assert!(10 * count >= symmetric.len());
    }

    #[test]
    #[ignore = "slow"]
    fn renaming_commutes_with_the_events_of_the_catalogue() {
        for (name, client, fault) in sample([
            ("redis-single", "worker", "adversary.redis.restart=1"),
            (
                "redlock",
                "worker",
                r#"clock.redis.jump={ ahead = "2s", times = 2 }"#,
            ),
            ("redlock", "worker", "fenced=true"),
            ("etcd-mutex", "worker", "latency=10ms"),
            ("zookeeper", "worker", "adversary.zk.lose-leader=any"),
            ("kubernetes-lease", "candidate", "speed=5"),
            ("consul", "worker", "fencing=reads"),
        ]) {
            let copies = format!("client.{client}.copies=3");
            let settings =
                [&copies, "adversary.pauses=any", fault].map(|it| Override::parse(it).unwrap());
            let file = ModelFile::parse(name, catalogue::text(name)).unwrap();
            let model = file.model(Some("defaults"), &settings).unwrap();
            assert_eq!(commutes(&model, 1), Ok(true), "{name}");
        }
    }
}
