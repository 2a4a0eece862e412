//! The choices of the strategy, for invented results.

use fencepost_loader::ModelFile;
use fencepost_semantics::coverage::Trigger;
use fencepost_semantics::property::Property::{self, GrantOverlap, LostUpdate, StuckLock};
use fencepost_test_support::catalogue;

use super::super::approximations::{Approximations, Steps};
use super::*;
use crate::{AFTER_FAILURE, Counterexample, Findings, Limit, Verdict};
use Width::{Lockstep, Model, WithoutPauses};

/// The sizes that the product uses, to which the limits of a [`Demand`] are matched.
const SIZES: Sizes = Sizes {
    large: 1 << 19,
    many_zones: 8_000,
};

#[derive(Clone, Copy)]
enum Answer {
    TooLarge,
    /// Likewise, before anything has happened.
    Idle,
    Holds,
    Vacuous,
    Violates(Property),
    AtBound,
    Stopped(Limit),
}
use Answer::{AtBound, Holds, Idle, Stopped, TooLarge, Vacuous, Violates};

/// Requires searches at exactly these widths, and returns the findings of the narrowest program.
fn play(asked: &[Property], demand: Demand, script: &[(Width, Answer)]) -> Findings {
    play_in("study-guide", asked, demand, script)
}

/// Likewise, for another model of the catalogue. The zone engine takes no shortcuts.
fn play_in(
    model: &str,
    asked: &[Property],
    demand: Demand,
    script: &[(Width, Answer)],
) -> Findings {
    let file = ModelFile::parse("test.toml", catalogue::text(model)).unwrap();
    let asked = asked.iter().copied().collect();
    let program = file.program(None, &[]).unwrap();
    let takes_shortcuts = program.timing.is_none();
    let programs = Approximations::new(
        &program,
        Steps::Faster,
        CheckSet::filter(asked, |_| takes_shortcuts),
    );
    let mut board = Board::new(
        &programs,
        SIZES,
        Findings {
            asked,
            ..Findings::default()
        },
    );
    let mut strategy = Strategy {
        takes_shortcuts,
        demand,
        ..Strategy::default()
    };
    for (number, (width, answer)) in script.iter().enumerate() {
        let attempt = strategy.next(&board).unwrap();
        assert_eq!(attempt.width, *width, "search {number}");
        let mut found = Findings {
            asked: attempt.asked,
            ..Findings::default()
        };
        found.statistics.states = attempt.states.unwrap_or(board.sizes.large);
        let coverage = found.coverage.insert(Coverage::default());
        if !matches!(answer, Idle | Vacuous | Stopped(_)) {
            coverage.triggers = [Trigger::Grant, Trigger::Write, Trigger::Want].into();
        }
        match *answer {
            TooLarge | Idle => {}
            Holds | Vacuous => found.complete(CheckSet::EMPTY),
            Violates(property) => {
                let path = Counterexample {
                    choices: vec![0],
                    loop_from: None,
                };
                found.violations.insert(property.into(), path);
            }
            AtBound => found.cutoffs = [Cutoff::InFlightBound].into(),
            Stopped(limit) => found.stop = Stop::Limit(limit),
        }
        board.record(attempt, found).unwrap();
        strategy.charge(&board);
    }
    assert_eq!(strategy.next(&board), None);
    board.findings(programs.narrowest, None)
}

fn verdict(script: &[(Width, Answer)]) -> (&'static str, bool) {
    let found = play(&[LostUpdate], Demand::default(), script);
    (
        found.verdict(LostUpdate, &[]).word(),
        found.vacuity(LostUpdate).is_some(),
    )
}

#[test]
fn lockstep_only_refutes_and_a_wider_program_only_proves() {
    assert_eq!(
        verdict(&[(Lockstep, Holds), (WithoutPauses, Holds)]),
        ("proved", false)
    );
    let suspect = [(Lockstep, TooLarge), (WithoutPauses, Violates(LostUpdate))];
    let then = |rest: &[_]| verdict(&[&suspect, rest].concat());
    assert_eq!(
        then(&[(Lockstep, Violates(LostUpdate))]),
        ("violated", false)
    );
    assert_eq!(
        then(&[(Lockstep, Holds), (Model, Holds)]),
        ("proved", false)
    );
}

#[test]
fn a_wider_proof_waits_for_a_real_execution_that_exercises_the_property() {
    let claim = [(Lockstep, Idle), (WithoutPauses, Holds)];
    let then = |rest: &[_]| verdict(&[&claim, rest].concat());
    assert_eq!(
        then(&[(Lockstep, Idle), (Lockstep, TooLarge)]),
        ("proved", false)
    );
    assert_eq!(
        then(&[(Lockstep, Vacuous), (Model, Vacuous)]),
        ("proved", true)
    );
    assert_eq!(
        then(&[(Lockstep, Stopped(Limit::Interrupted))]),
        ("unknown", false)
    );
}

#[test]
fn after_a_limit_only_a_smaller_program_that_may_fit_is_searched() {
    let stopped = |limit| vec![(Lockstep, TooLarge), (WithoutPauses, Stopped(limit))];
    let fallback = [stopped(Limit::States(9)), vec![(Lockstep, Holds)]].concat();
    for script in [stopped(Limit::Interrupted), fallback] {
        let found = play(&[LostUpdate, StuckLock], Demand::default(), &script);
        assert!(found.unviolated.is_empty() && found.limit().is_some());
    }
}

#[test]
fn a_decisive_violation_limits_all_later_searches() {
    let demand = Demand {
        decisive: [LostUpdate].into_iter().collect(),
        states_after_failure: AFTER_FAILURE,
        ..Demand::default()
    };
    let script = [(Lockstep, Violates(LostUpdate)), (WithoutPauses, TooLarge)];
    let found = play(&[GrantOverlap, LostUpdate, StuckLock], demand, &script);
    assert_eq!(
        (found.violations.len(), found.unviolated),
        (1, CheckSet::EMPTY)
    );
}

#[test]
fn an_unprovable_property_gets_one_limited_search_at_each_pace() {
    let demand = Demand {
        optional: [StuckLock].into_iter().collect(),
        ..Demand::default()
    };
    let script = [(Lockstep, AtBound), (Model, TooLarge), (Lockstep, TooLarge)];
    let unknown = Verdict::Unknown(Undecided::Cutoff(Cutoff::InFlightBound));
    assert_eq!(
        play(&[StuckLock], demand, &script).verdict(StuckLock, &[]),
        unknown
    );
}

#[test]
fn a_timed_program_is_searched_only_as_it_is() {
    let verdict = |answer| {
        let found = play_in(
            "lease",
            &[LostUpdate],
            Demand::default(),
            &[(Model, answer)],
        );
        found.verdict(LostUpdate, &[]).word()
    };
    let answers = [Holds, Violates(LostUpdate), Stopped(Limit::States(9))];
    assert_eq!(answers.map(verdict), ["proved", "violated", "unknown"]);
}

#[test]
fn after_a_decisive_violation_a_timed_program_gets_one_search_for_progress_and_none_for_safety() {
    let demand = Demand {
        decisive: [LostUpdate].into_iter().collect(),
        states_after_failure: AFTER_FAILURE,
        ..Demand::default()
    };
    let failure = (Model, Violates(LostUpdate));
    let safety = play_in("lease", &[GrantOverlap, LostUpdate], demand, &[failure]);
    assert!(!safety.verdict(GrantOverlap, &[]).is_proof());
    for (answer, is_proof) in [(Holds, true), (TooLarge, false)] {
        let found = play_in(
            "lease",
            &[LostUpdate, StuckLock],
            demand,
            &[failure, (Model, answer)],
        );
        assert_eq!(found.verdict(StuckLock, &[]).is_proof(), is_proof);
    }
}
