//! Metamorphic laws: changes to a model whose effect on the verdicts is known without knowing the verdicts.

mod actions;
mod front_end;
mod refactoring;
mod threads;
mod work;

use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_loader::Model;
use fencepost_search::{Cause, Engine, Failure, Fast, Findings, Limits, Plain, Verdict};
use fencepost_semantics::property::{CheckSet, Level, Property};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::explore::asked;
use super::protocols::Protocol;
use super::{assert_most_were_compared, check_program, effort, model};

/// `None` if the model is too large.
type Searched<T> = Result<Option<T>, Failure>;

/// Leaves out a generated model that has a model error. An equivalent rewrite of any other model must not have one.
fn unless_invalid<T>(searched: Searched<T>) -> Result<Option<T>, String> {
    match searched {
        Err(failure) if failure.cause == Cause::Model => Ok(None),
        searched => searched.map_err(|it| it.message),
    }
}

/// The findings for all properties that apply.
fn search(model: &Model, max_states: usize) -> Searched<Findings> {
    let program = &model.program;
    search_with(&Fast::default(), program, asked(program), max_states)
}

fn search_with(
    engine: &dyn Engine,
    program: &Arc<Program>,
    asked: CheckSet,
    max_states: usize,
) -> Searched<Findings> {
    let limits = Limits {
        states: Some(max_states),
        ..Limits::default()
    };
    let (findings, _) = check_program(engine, program, asked, &limits)?;
    Ok(findings.limit().is_none().then_some(findings))
}

/// What a change does to the executions of a model.
#[derive(Clone, Copy)]
enum Executions {
    Same,
    /// The new ones may end in a model error.
    More,
}

/// Checks a relation between the verdicts of random protocols and those of their changed texts.
fn law(
    executions: Executions,
    change: impl Fn(Protocol, &mut Rng) -> String,
    holds: impl Fn(Property, &Verdict, &Verdict) -> bool,
) {
    assert_most_were_compared(&each_seed(seeds(5, 80), |seed| {
        let protocol = Protocol::new(seed);
        let (old, new) = (protocol.text(), change(protocol, &mut Rng::new(!seed)));
        assert_ne!(old, new);
        let with_texts = |why| format!("{why}\n{old}\n{new}");
        let before = unless_invalid(search(&model(&old)?, effort().states));
        let Some(before) = before.map_err(with_texts)? else {
            return Ok(false);
        };
        let after = search(&model(&new)?, effort().states);
        let after = match executions {
            Executions::Same => after.map_err(|it| it.message),
            Executions::More => unless_invalid(after),
        };
        let Some(after) = after.map_err(with_texts)? else {
            return Ok(false);
        };
        match before.asked.iter().find(|it| {
            !holds(
                it.built_in().unwrap(),
                &before.verdict(*it, &[]),
                &after.verdict(*it, &[]),
            )
        }) {
            Some(property) => Err(format!("{property:?} changes\n{old}\n{new}")),
            None => Ok(true),
        }
    }));
}

#[test]
#[ignore = "slow"]
fn more_faults_wider_delays_or_any_pace_never_turn_violated_into_proved() {
    let widen = |mut protocol: Protocol, rng: &mut Rng| {
        if let Some(delay) = protocol.settings.iter_mut().find(|it| it.1 == "delay = 1") {
            delay.1 = "delay = [1, 2]";
        } else if !protocol.any_pace && rng.once_in(2) {
            protocol.any_pace = true;
        } else {
            protocol.add_fault(rng);
        }
        protocol.text()
    };
    law(Executions::More, widen, |_, before, after| {
        before.counterexample().is_none() || !after.is_proof()
    });
}

#[test]
#[ignore = "slow"]
fn dead_code_renaming_and_split_constants_change_no_verdict() {
    let rewrite = |protocol: Protocol, _: &mut Rng| {
        let dead = "operation unused\n  refuse if stamp is not none and stamp + 1 < now\n  door = nobody\noperation leave";
        let text = protocol.text().replace("operation leave", dead).replace(
            "if token is none\n      stop",
            "if token is none\n      if token is not none\n        send store.write(token)\n      stop",
        );
        text.replace("token", "epoch")
            .replace("store", "archive")
            .replace("now + 2", "now + 1 + 1")
            .replace("for 3", "for 1 + 2")
    };
    law(Executions::Same, rewrite, |_, before, after| {
        before.word() == after.word()
    });
}

#[test]
#[ignore = "slow"]
fn moving_drop_changes_no_verdict_about_data() {
    let early = |protocol: Protocol, _: &mut Rng| {
        let mut text = String::new();
        for line in protocol.text().lines() {
            text += &format!("{line}\n");
            if let Some((indent, _)) = line.split_once("hold lock.owner") {
                text += &format!("{indent}drop lock.owner\n");
            }
        }
        text
    };
    law(Executions::Same, early, |property, before, after| {
        property.level() != Level::Effects || before.word() == after.word()
    });
}

/// Compares the findings for random protocols with those of another search, which may have more states.
fn same_findings(
    other: impl Fn(&Arc<Program>, usize) -> Searched<Findings>,
    are_same: impl Fn(&Verdict, &Verdict) -> bool,
) {
    assert_most_were_compared(&each_seed(seeds(8, 40), |seed| {
        let text = Protocol::new(seed).text();
        let with_text = |why| format!("{why}\n{text}");
        let (model, max_states) = (model(&text)?, 1_500);
        let Some(reduced) = unless_invalid(search(&model, max_states)).map_err(with_text)? else {
            return Ok(false);
        };
        let Some(full) =
            other(&model.program, 5 * max_states).map_err(|it| with_text(it.message))?
        else {
            return Ok(false);
        };
        for property in reduced.asked.iter() {
            let [reduced, full] = [&reduced, &full].map(|it| it.verdict(property, &[]));
            if !are_same(&reduced, &full) {
                return Err(with_text(format!("{property:?}: {reduced:?} and {full:?}")));
            }
        }
        Ok(true)
    }));
}

/// The plain engine has no symmetry, and so it needs no relaxed liveness conditions.
#[test]
#[ignore = "slow"]
fn symmetry_changes_no_verdict_and_no_counterexample() {
    same_findings(
        |program, max_states| search_with(&Plain, program, asked(program), max_states),
        |reduced, full| reduced == full,
    );
}

#[test]
#[ignore = "slow"]
fn resetting_dead_grants_changes_no_verdict() {
    let keeping_grants = |program: &Arc<Program>, max_states| {
        let mut keeping = Program::clone(program);
        for point in keeping.codes.iter_mut().flat_map(|it| &mut it.rests) {
            point.forget.grants.clear();
        }
        search_with(
            &Fast::default(),
            &Arc::new(keeping),
            asked(program),
            max_states,
        )
    };
    same_findings(keeping_grants, |reset, kept| reset.word() == kept.word());
}
