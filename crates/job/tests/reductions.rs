//! Each reduction against the search without any. `tests/cli/jobs/random.rs` compares the search with the translation.

#![allow(clippy::unwrap_used, reason = "test helpers")]

use fencepost_job::{Decision, Design, Fault, Harm, Job, Reductions, Search, Visited};
use fencepost_test_support::random_jobs;
use fencepost_test_support::rng::{Rng, each_seed, seeds};
use indexmap::IndexSet;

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

fn parse(text: &str) -> Option<Vec<Job>> {
    fencepost_job::parse(&Vec::from_iter(text.split(" | "))).ok()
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
    let search = Search::with_reductions(design, reductions);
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
