//! Programs without lockstep: against the other back end, the oracle, and the same models with real durations.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_language::program::Program;
use fencepost_search::{Fast, Limits};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model;
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::explore::{asked, concrete_violations};
use super::protocols::Protocol;
use super::timed::is_exact;
use super::{assert_most_were_compared, check_program, confirm_all, effort, model};

fn safety(program: &Program) -> CheckSet {
    asked(program)
        .iter()
        .filter(|check| !check.is_liveness())
        .collect()
}

/// The violated safety properties; `None` if the search is too large, inexact, or meets a model error.
fn violations(program: &Arc<Program>) -> Option<CheckSet> {
    let limits = Limits {
        states: Some(scale(5_000, 50_000)),
        ..Limits::default()
    };
    let (found, program) =
        check_program(&Fast::default(), program, safety(program), &limits).ok()?;
    confirm_all(&program, &found).unwrap();
    (found.limit().is_none() && is_exact(&found)).then(|| found.violations.into_keys().collect())
}

fn includes(larger: CheckSet, smaller: CheckSet, text: &str) -> Result<(), String> {
    match smaller.iter().find(|it| !larger.contains(*it)) {
        Some(missed) => Err(format!("{missed:?} is missed\n{text}")),
        None => Ok(()),
    }
}

#[test]
fn both_back_ends_have_the_same_fast_steps() {
    assert_most_were_compared(&each_seed(seeds(4, 120), |seed| {
        let text = match seed % 2 {
            0 => Protocol::new(seed).text(),
            _ => random_model::text(seed),
        };
        let fast = Arc::new(model(&text)?.program.without_lockstep());
        let states = lockstep(&fast, safety(&fast), whole(), scale(100, 400));
        Ok(states.map_err(|why| format!("{why}\n{text}"))? > 20)
    }));
}

#[test]
#[ignore = "slow"]
fn the_search_finds_every_violation_of_lockstep_and_of_concrete_executions() {
    assert_most_were_compared(&each_seed(seeds(8, 120), |seed| {
        let text = Protocol::new(seed).text();
        let program = model(&text)?.program;
        let fast = Arc::new(program.without_lockstep());
        let Some((in_lockstep, found)) = violations(&program).zip(violations(&fast)) else {
            return Ok(false);
        };
        let concrete: CheckSet = concrete_violations(&fast, effort()).into_keys().collect();
        includes(
            found,
            in_lockstep.union(concrete.filter(|it| !it.is_liveness())),
            &text,
        )?;
        Ok(true)
    }));
}

/// Two clients that run once. Each duration is followed by `UNIT`.
fn with_client(ttl: u8, code: &str, tables: &str) -> String {
    format!(
        "name = 'm'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
         operation acquire\n  refuse unless owner is nobody\n  owner = caller for {ttl}UNIT\n\
         operation release\n  if owner is caller\n    owner = nobody\n'''\n\
         [service.db]\ncode = '''\nstate\n  row: data\noperation load\n  read row\noperation save\n  write row\n'''\n\
         [client.app]\ncopies = 2\ncode = '''\n{code}\n'''\n{tables}\n"
    )
}

/// The clients may unlock too early, or work for longer than the lease.
fn random_text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let mut steps = vec!["load: db.load", "save: db.save"];
    steps.insert(rng.one(&[0, 1, 1, 2, 2]), "free: drop\nlock.release");
    for extra in ["peek: db.load", "wait 2UNIT", "wait 1UNIT..2UNIT"] {
        if rng.once_in(4) {
            steps.insert(rng.one(&[0, 1, 2]), extra);
        }
    }
    let arrival = rng.one(&["wait any\n", "wait any\n", ""]);
    let request = rng.one(&[
        "retry lock.acquire",
        "retry lock.acquire every 2UNIT",
        "if not lock.acquire\n  stop",
    ]);
    let tables = rng.one(&[
        "",
        "",
        "[adversary]\npauses = { count = 1, length = '2UNIT' }",
        "[adversary]\napp.restart = 1",
        "[network.db]\ndelay = ['1UNIT', '2UNIT']",
    ]);
    let code = format!("{arrival}take: want\n{request}\nhold\n{}", steps.join("\n"));
    with_client(rng.one(&[2, 3, 5, 9]), &code, tables)
}

fn in_ticks(text: &str) -> Arc<Program> {
    model(&text.replace("UNIT", "")).unwrap().program
}

fn in_seconds(text: &str, step: &str) -> Arc<Program> {
    let text = format!("{}[time]\nstep = '{step}'", text.replace("UNIT", "s"));
    model(&text).unwrap().program
}

/// With a tick of a second, a proof holds for short steps, and a counterexample exists for steps of up to a second.
#[test]
#[ignore = "slow"]
fn verdicts_in_ticks_agree_with_real_durations() {
    let lockstep_differs = each_seed(seeds(20, 150), |seed| {
        let text = random_text(seed);
        let programs = [
            in_ticks(&text),
            Arc::new(in_ticks(&text).without_lockstep()),
            in_seconds(&text, "50ms"),
            in_seconds(&text, "1s"),
        ];
        let [Some(lockstep), Some(ticks), Some(short), Some(long)] =
            programs.each_ref().map(violations)
        else {
            return Ok(None);
        };
        includes(ticks, short, &format!("in ticks\n{text}"))?;
        includes(long, ticks, &format!("in seconds\n{text}"))?;
        Ok(Some(includes(lockstep, short, "").is_err()))
    });
    assert_most_were_compared(&Vec::from_iter(
        lockstep_differs.iter().map(Option::is_some),
    ));
    let missed = lockstep_differs.iter().flatten().filter(|it| **it).count();
    println!("lockstep misses a violation in {missed}");
    assert!(missed > 0);
}

#[test]
fn a_timer_ends_before_the_steps_of_its_instant_only_in_ticks() {
    let code = "state\n  valid: timer\nwait any\ntake: want\nretry lock.acquire\nstart valid for 3UNIT\nhold while valid\n\
                wait until valid is over\ndrop\nlock.release\nload: db.load\nsave: db.save";
    let overlaps = |program| {
        violations(&program)
            .unwrap()
            .contains(Property::BeliefOverlap)
    };
    for (ttl, in_real_time) in [(3, true), (4, false)] {
        let text = with_client(ttl, code, "");
        assert!(!overlaps(Arc::new(in_ticks(&text).without_lockstep())));
        assert_eq!(overlaps(in_seconds(&text, "1s")), in_real_time);
    }
}
