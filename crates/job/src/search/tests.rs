//! Each reduction against the search without any. `tests/cli/jobs/random.rs` compares the search with the translation.

use fencepost_test_support::random_jobs;
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use stateright::{Checker, Model, Property};

use super::state::State;
use super::*;
use crate::Fault;

const NONE: Reductions = Reductions {
    forgets: false,
    merges_steps: false,
    frees_keys: false,
    drops_futile_requests: false,
    sorts_workers: false,
    separates_pieces: false,
    omits_conditions: false,
};

type Switch = fn(&mut Reductions) -> &mut bool;

/// Each reduction, with a design and a harm whose proof it at least halves.
const REDUCTIONS: [(Switch, usize, &str, Harm); 7] = [
    (|all| &mut all.forgets, 2, FENCED, Harm::LostUpdate),
    (|all| &mut all.merges_steps, 2, FENCED, Harm::LostUpdate),
    (
        |all| &mut all.frees_keys,
        3,
        TWO_KEYS,
        Harm::DuplicateEffect,
    ),
    (
        |all| &mut all.drops_futile_requests,
        3,
        FENCED,
        Harm::LostUpdate,
    ),
    (|all| &mut all.sorts_workers, 3, FENCED, Harm::LostUpdate),
    (|all| &mut all.separates_pieces, 3, SHIPPING, Harm::LostWork),
    (|all| &mut all.omits_conditions, 2, SHIPPING, Harm::LostWork),
];

const FENCED: &str = "on schedule: lock; read cursor with token; read batch with token; call export with key; \
                      write batch with token; write cursor with token; publish exported with key; unlock";
const TWO_KEYS: &str =
    "on message: lock a; lock b; read pending row; write row if unchanged; unlock b; unlock a";
const SHIPPING: &str = "on message: lock; skip if done; read order; read stock; write order, stock if unchanged; call carrier; mark done; unlock";

fn parse(text: &str) -> Option<Vec<crate::Job>> {
    crate::parse(&Vec::from_iter(text.split(" | "))).ok()
}

fn design(text: &str, workers: usize) -> Design {
    let jobs = parse(text).unwrap();
    Design {
        faults: Fault::possible(&jobs),
        jobs,
        workers,
    }
}

/// The decision and its states, unless there are more than `most`.
fn decide(
    design: &Design,
    harm: Harm,
    reductions: Reductions,
    most: usize,
) -> Option<(Decision, usize)> {
    let search = Search {
        reductions,
        ..Search::new(design)
    };
    let mut visited = Visited::default();
    let mut check_limits = |visited: Visited| {
        if visited.states > most {
            Err(())
        } else {
            Ok(())
        }
    };
    let decision = search.decide(harm, &mut visited, &mut check_limits).ok()?;
    Some((decision, visited.states))
}

fn flipped(mut reductions: Reductions, switch: Switch) -> Reductions {
    *switch(&mut reductions) ^= true;
    reductions
}

/// Whether each harm is present, as far as the search without reductions is small enough.
fn compare(design: &Design) -> Result<Vec<(Harm, bool)>, String> {
    let mut decided = Vec::new();
    for harm in design.harms() {
        let Some((expected, _)) = decide(design, harm, NONE, 20_000) else {
            continue;
        };
        let alone = REDUCTIONS.map(|(switch, ..)| flipped(NONE, switch));
        for reductions in alone.into_iter().chain([Reductions::ALL]) {
            let found = decide(design, harm, reductions, usize::MAX).unwrap().0;
            if found != expected {
                return Err(format!(
                    "{harm:?} is {found:?} with {reductions:?}, but {expected:?} in {design:?}"
                ));
            }
        }
        decided.push((harm, expected != Decision::Absent));
    }
    Ok(decided)
}

#[test]
#[ignore = "slow"]
fn no_reduction_changes_a_decision() {
    let decided = each_seed(seeds(200, 3_000), |seed| {
        let (text, workers) =
            random_jobs::design(seed, &|text| Some(parse(text)?.last()?.steps.len()));
        let (mut design, mut rng) = (design(&text, workers), Rng::new(seed));
        design.faults.retain(|_| !rng.once_in(3));
        compare(&design)
    });
    let decided = IndexSet::<_>::from_iter(decided.into_iter().flatten());
    assert_eq!(decided.len(), 2 * Harm::ALL.len(), "{decided:?}");
}

#[test]
fn each_reduction_halves_some_proof() {
    for (switch, workers, text, harm) in REDUCTIONS {
        let without = flipped(Reductions::ALL, switch);
        let [all, others] = [Reductions::ALL, without].map(|reductions| {
            decide(&design(text, workers), harm, reductions, usize::MAX).unwrap()
        });
        assert_eq!((all.0, others.0), (Decision::Absent, Decision::Absent));
        assert!(
            2 * all.1 <= others.1,
            "{} and {} states with {without:?}",
            all.1,
            others.1
        );
    }
}

struct Owned {
    program: Program,
    team: Team,
}

impl Owned {
    fn system(&self) -> System<'_> {
        System {
            program: &self.program,
            team: &self.team,
        }
    }
}

impl Model for Owned {
    type State = State;
    type Action = State;

    fn init_states(&self) -> Vec<State> {
        vec![self.system().initial()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<State>) {
        self.system()
            .each_successor(state, &mut |next| actions.push(next));
    }

    fn next_state(&self, _: &State, action: State) -> Option<State> {
        Some(action)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![Property::always("no goal", |owned: &Owned, state| {
            !owned.system().has_goal(state)
        })]
    }
}

#[test]
fn stateright_visits_the_same_states() {
    let unfenced = FENCED.replace(" with token", "");
    for (text, is_safe) in [(FENCED, true), (&unfenced, false)] {
        let search = Search::new(&design(text, 2));
        let goal = Goal::all(Harm::LostUpdate, &search.design, &search.accesses)[0];
        let program = search.programs(goal).pop().unwrap();
        let team = Team::with_one_piece(&program, 2).next().unwrap();
        let owned = Owned { program, team };
        let mut visited = Visited::default();
        assert_eq!(owned.system().is_safe(&mut visited, &mut |_| true), is_safe);
        let checker = owned.checker().spawn_bfs().join();
        assert_eq!(checker.discoveries().is_empty(), is_safe);
        assert!(!is_safe || checker.unique_state_count() == visited.states);
    }
}
