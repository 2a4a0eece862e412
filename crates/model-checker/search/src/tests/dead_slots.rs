//! Resetting the dead variables of a service changes no verdict and no path.

use fencepost_semantics::property::{CheckSet, PropertyId};
use fencepost_test_support::rng::{Rng, each_seed, seeds};

use super::{findings, load};
use crate::Limits;
use crate::fast::{Fast, Reductions};

/// Two processes, whose steps read and write their own variables, and sometimes each other's.
fn processes(seed: u64) -> String {
    let (mut rng, mut actions) = (Rng::new(seed), String::new());
    for step in 0..6 {
        let phase = step % 4;
        actions += &format!("action step-{step} for any p in 0..1, when phase[p] is {phase}\n");
        let statements = [
            "x[p] = common",
            "x[p] = 2 - common",
            "x[p] = 1",
            "common = x[p]",
            "common = p",
            "if common is 1\n    x[p] = 2",
            "assert x[p] + common < 4",
            "x[1 - p] = common",
            "if common is 2\n    phase[1 - p] = 3",
            "if x[p] is 2\n    common = 1",
        ];
        let next = if step < 4 {
            (step + 1) % 4
        } else {
            rng.below(4)
        };
        actions += &format!("  {}\n  phase[p] = {next}\n", rng.one(&statements));
    }
    actions += "action look for any p in 0..1, when phase[p] is 2\n  assert x[p] + common > 0\n";
    format!(
        "name = 'processes'\n[service.s]\ncode = '''\nstate\n  phase: 0..3 per 0..1\n  \
         x: 0..2 per 0..1 = 2\n  common: 0..2\n{actions}'''\n"
    )
}

#[test]
fn random_processes_have_the_same_errors_and_coverage() {
    let is_smaller = each_seed(seeds(60, 1_000), |seed| {
        let text = processes(seed);
        let program = load(&text)?;
        let [reduced, plain] = [Reductions::ALL, Reductions::NONE].map(|reductions| {
            let engine = Fast {
                threads: 1,
                reductions,
            };
            findings(&engine, &program, CheckSet::EMPTY, &Limits::default())
        });
        match (reduced, plain) {
            (Ok(reduced), Ok(plain)) if reduced.coverage == plain.coverage => {
                Ok(reduced.statistics.states < plain.statistics.states)
            }
            (Err(reduced), Err(plain)) if reduced == plain => Ok(false),
            results => Err(format!("{results:?}\n{text}")),
        }
    });
    assert!(10 * is_smaller.iter().filter(|is_smaller| **is_smaller).count() > is_smaller.len());
}

/// The states with and without reductions, or the error of both, if an operation has this statement besides.
fn with_unread_variable(statement: &str) -> Result<[usize; 2], String> {
    let text = format!(
        "name = 'log'\n[service.s]\ncode = '''\nstate\n  last: 0..3\n  count: 0..4\noperation note(n: 0..4)\n  \
         refuse if n is 4\n  last = n\n  {statement}\noperation never-called\n  return last + count\n'''\
         \n[client.c]\ncopies = 1\npace = 'any'\ncode = '''\n\
         loop\n  note: s.note(any 0..4)\n'''\n"
    );
    let program = load(&text).expect(&text);
    let [reduced, plain] = [Reductions::ALL, Reductions::NONE].map(|reductions| {
        let engine = Fast {
            threads: 1,
            reductions,
        };
        findings(&engine, &program, CheckSet::EMPTY, &Limits::default())
    });
    assert_eq!(reduced.as_ref().err(), plain.as_ref().err());
    let states = |found: Result<crate::Findings, crate::Failure>| {
        found
            .map(|found| found.statistics.states)
            .map_err(|failure| failure.message)
    };
    Ok([states(reduced)?, states(plain)?])
}

#[test]
fn a_variable_that_nothing_reads_is_not_stored_but_keeps_its_errors() {
    let [reduced, plain] = with_unread_variable("count = 0").unwrap();
    assert!(reduced < plain);
    let [reduced, plain] = with_unread_variable("count = last").unwrap();
    assert_eq!(reduced, plain);
    let error = with_unread_variable("last = n + 1").unwrap_err();
    assert!(error.contains("outside the bounds"), "{error}");
}

/// The states in the search for an invariant, in a model where `seen` is read only to compute `twice`.
fn with_formula(invariant: &str, index: &str) -> Result<usize, String> {
    let text = format!(
        "name = 'log'\n[service.s]\ncode = '''\nstate\n  seen: yes/no per 1..2\n  twice: yes/no\n  last: 1..3\n\
         action note for any n in 1..2\n  twice = twice or seen[{index}]\n  seen[n] = yes\n  last = n + 1\n'''\n\
         [property.p]\nalways = '{invariant}'\n"
    );
    let program = PropertyId::from("p")
        .select(&load(&text).expect(&text))
        .unwrap();
    let found = findings(
        &Fast::default(),
        &program,
        CheckSet::selected_in(&program),
        &Limits::default(),
    );
    found
        .map(|found| found.statistics.states)
        .map_err(|failure| failure.message)
}

#[test]
fn a_formula_reads_its_flags_only_if_its_result_is_read_or_it_can_fail() {
    assert_eq!(with_formula("s.last > 0", "n"), Ok(3));
    assert!(with_formula("s.last > 0 or s.twice", "n").unwrap() > 3);
    assert!(with_formula("s.last > 0", "last").is_err());
}
