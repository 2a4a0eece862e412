//! User properties from file to verdict, on models whose verdicts follow from their text.

use std::sync::Arc;

use fencepost_compiler::lockstep::{lockstep, whole};
use fencepost_language::program::Program;
use fencepost_search::{Cause, Engine, Fast, Findings, Limits, Plain, Verdict};
use fencepost_semantics::interpreter::Evidence;
use fencepost_semantics::property::{CheckId, CheckSet, Property, PropertyId};
use fencepost_test_support::random_property;
use fencepost_test_support::rng::{each_seed, seeds};

use super::explore::concrete_violations;
use super::{assert_most_were_compared, effort, model};
use super::{check_program, confirm_all};

/// A holder releases its lease of 3 ticks after 2.
const LEASE: &str = "name = 'lease'
[service.lock]
code = '''
state
  owner: grant
  last:  counter
operation acquire
  refuse unless owner is nobody
  raise last
  owner = caller for 3
  return last
operation release
  # release
  if owner is caller
    owner = nobody
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  take: retry token = lock.acquire
        hold with token
  work: wait 1
  give: drop
        lock.release
'''
";
const PAUSE: &str = "[adversary]\npauses = { count = 1, length = 3 }\n";

fn with_property(model: &str, table: &str) -> String {
    format!("{model}\n[property.p]\n{table}")
}

fn with_code(service: &str, client: &str) -> String {
    format!(
        "name = 'm'\n[service.s]\ncode = '''\n{service}\n'''\n[client.c]\ncode = '''\n{client}\n'''\n"
    )
}

fn selected(text: &str) -> Arc<Program> {
    let program = model(text)
        .unwrap_or_else(|error| panic!("{error}"))
        .program;
    PropertyId::stated_in(&program)[0].select(&program).unwrap()
}

fn search(program: &Arc<Program>) -> (Findings, Arc<Program>) {
    check_program(
        &Fast::default(),
        program,
        CheckSet::selected_in(program),
        &Limits::default(),
    )
    .unwrap()
}

/// Asserts `proved`, the reason for a vacuous proof, or `found` with the values of the evidence.
#[track_caller]
fn assert_result(text: &str, expected: &str) {
    let (findings, program) = search(&selected(text));
    confirm_all(&program, &findings).unwrap();
    lockstep(&program, CheckSet::selected_in(&program), whole(), 60).unwrap();
    let result = match findings.verdict(CheckId::selected_in(&program).unwrap(), &[]) {
        Verdict::Violated(Some(path)) => {
            let values = Evidence::of(
                &program,
                &crate::events_of(&program, &path.choices, None).unwrap(),
            )
            .unwrap()
            .values;
            values
                .iter()
                .fold("found".to_owned(), |all, (name, value)| {
                    format!("{all}, {name} = {value}")
                })
        }
        verdict => findings
            .selected_vacuity(&program)
            .unwrap_or(verdict.word())
            .to_owned(),
    };
    assert!(result.starts_with(expected), "{result}\n{text}");
}

#[test]
fn a_pause_breaks_the_invariants_of_a_lease() {
    for (invariant, values) in [
        (
            "(count c in worker: c holds) <= 1",
            "found, A holds = yes, B holds = yes",
        ),
        // Only the expiry of the lease changes anything here.
        (
            "A holds lock.owner implies lock.owner is A",
            "found, A holds = yes, lock.owner = nobody",
        ),
        (
            "B holds implies B.token is lock.last",
            "found, B holds = yes, B.token = 1, lock.last = 2",
        ),
        (
            "not all c in client: c at work",
            "found, A at work = yes, B at work = yes",
        ),
    ] {
        let text = with_property(LEASE, &format!("always = '{invariant}'\n"));
        assert_result(&text, "proved");
        assert_result(&(text + PAUSE), values);
    }
}

#[test]
fn goals_are_found_in_any_reachable_state() {
    for (goal, result) in [
        ("lock.owner is nobody", "found"),
        ("left of lock.owner is 1", "found, left of lock.owner = 1"),
        ("B at give and A.token is none", "found"),
        ("lock.owner at work", "found"),
        ("lock.owner at give", "proved"),
        ("A is down", "proved"),
        // The code no longer needs the token at `give`.
        ("some c in worker: c at give and c.token is none", "proved"),
    ] {
        assert_result(
            &with_property(LEASE, &format!("reachable = '{goal}'")),
            result,
        );
    }
}

#[test]
fn a_deadline_includes_its_last_tick() {
    for (ticks, faults, result) in [
        (0, "", "found"),
        (1, "", "found"),
        (2, "", "proved"),
        (2, PAUSE, "found"),
        (3, PAUSE, "proved"),
    ] {
        let table = format!(
            "whenever = 'lock.owner is not nobody'\neventually = 'lock.owner is nobody'\nwithin = {ticks}\n{faults}"
        );
        assert_result(&with_property(LEASE, &table), result);
    }
}

#[test]
fn a_poller_can_lose_for_ever_but_some_client_wins() {
    for (response, result) in [
        ("c holds", "found, c = "),
        ("some d in worker: d holds", "proved"),
    ] {
        let table =
            format!("for-each = 'c in worker'\nwhenever = 'c at take'\neventually = '{response}'");
        assert_result(&with_property(LEASE, &table), result);
    }
}

#[test]
fn responses_assume_fair_threads_but_not_the_end_of_a_fault() {
    let text = with_property(LEASE, "whenever = 'A at work'\neventually = 'A at give'\n");
    assert_result(
        &text.replace("copies = 2", "copies = 1\npace = 'any'"),
        "proved",
    );
    assert_result(&format!("{text}[adversary]\nA.crash = 1"), "found");
    let crashed = "reachable = 'A is down and (A at work or A holds)'\n[adversary]\nA.crash = 1";
    assert_result(&with_property(LEASE, crashed), "proved");
}

#[test]
fn an_absent_client_or_server_is_neither_up_nor_down() {
    let with_primary = LEASE.replace("  last:  counter", "  last:  counter\n  primary: server");
    let with_primary = with_primary.replace("# release", "primary = me");
    for (text, variable) in [(LEASE, "lock.owner"), (&with_primary, "lock.primary")] {
        let never_down = format!("always = 'not ({variable} is down)'");
        assert_result(&with_property(text, &never_down), "proved");
        let up_if_present = format!("always = '({variable} is up) is ({variable} is not none)'");
        assert_result(&with_property(text, &up_if_present), "proved");
    }
    let crashed = "reachable = 'lock.owner is down'\n[adversary]\nA.crash = 1";
    assert_result(&with_property(LEASE, crashed), "found");
}

#[test]
fn a_loop_that_raises_the_counters_of_a_table_is_a_counterexample() {
    let text = include_str!("../../../../../tests/soundness/token-per-key.toml");
    let table =
        "whenever = 'A at take'\neventually = 'A holds pool.slot[0] and A holds pool.slot[1]'";
    assert_result(
        &with_property(&text.replace("  wait any\n", ""), table),
        "found",
    );
}

#[test]
fn assertions_fail_with_the_values_at_their_line() {
    let text = LEASE.replace("# release", "assert owner is caller");
    assert_result(&text, "proved");
    assert_result(&(text + PAUSE), "found, owner = nobody, caller = ");
    for (service, client, result) in [
        (
            "operation go",
            "n = 1\nassert (n + 1) is 3\nn = 2",
            "found, n = 1",
        ),
        ("operation go", "assert(no)", "found"),
        (
            "state\n  x: yes/no\nwhen not x\n  assert x\n  x = yes",
            "wait any",
            "found, x = no",
        ),
        (
            "state\n  q: set of 0..2 at most 2\noperation go\n  push 2 to q\n  assert all n in q: n < 2",
            "s.go",
            "found, q = [2]",
        ),
        // This handler must not be taken for one that ignores other sessions.
        (
            "operation go\n  notify caller of lost fresh id",
            "state\n  v: id\non notice lost with x\n  assert x is v\nv = fresh id\ns.go",
            "found",
        ),
        (
            "operation go\n  assert no",
            "wait any",
            "no `assert` is ever reached",
        ),
    ] {
        assert_result(&with_code(service, client), result);
    }
}

#[test]
fn a_label_counts_even_if_the_thread_never_waits_before_it() {
    let text = with_code(
        "operation go",
        "state\n  x: yes/no\nwait 1\nif not x\n  quit: x = yes",
    );
    assert_result(
        &with_property(&text, "reachable = 'c at quit and c.x'"),
        "found",
    );
}

#[test]
fn the_placeholder_of_an_open_value_is_not_examined() {
    let text = with_code("state\n  who: client = any", "wait any");
    assert_result(
        &with_property(&text, "always = 's.who is not nobody'"),
        "proved",
    );
}

#[test]
fn merged_and_symmetric_servers_are_counted_separately() {
    let text = with_code("state\n  x: yes/no\noperation go\n  x = yes", "s.go to all")
        .replace("[service.s]", "[service.s]\nservers = 3");
    let one = text.replace("to all", "at any server");
    for (text, goal, result) in [
        (&text, "(count r in s: r.x) is 3", "found"),
        (&text, "s[3].x and not s[1].x", "proved"),
        (&one, "s[1].x", "found"),
        (&one, "s[2].x", "found"),
        (&one, "(count r in s: s[r].x) > 1", "proved"),
    ] {
        assert_result(
            &with_property(text, &format!("reachable = '{goal}'")),
            result,
        );
    }
}

#[test]
fn conditions_see_shared_and_implicit_locks() {
    let three = |text: String| text.replace("[client.c]", "[client.c]\ncopies = 3");
    let shared = three(with_code(
        "state\n  slots: shared grant at most 2\noperation take\n  refuse if length of slots is 2\n  push caller to slots",
        "retry s.take\nhold\nwait any",
    ));
    let implicit = three(with_code("operation go", "hold\nwait any"));
    for (text, invariant, result) in [
        (&shared, "all d in s.slots: d holds s.slots", "proved"),
        (&shared, "length of s.slots < 2", "found, s.slots = [A, B]"),
        (&shared, "(count d in c: d holds) <= 2", "proved"),
        (&implicit, "(count d in c: d holds) <= 2", "found"),
    ] {
        assert_result(
            &with_property(text, &format!("always = '{invariant}'")),
            result,
        );
    }
}

#[test]
fn vacuous_proofs_give_their_reason() {
    for (table, reason) in [
        ("always = '1 < 2'", "the condition is constant"),
        (
            "always = 'all c in worker: c is down implies c holds'",
            "the left side of `implies`",
        ),
        (
            "whenever = 'A holds and B holds'\neventually = 'no'",
            "the condition of `whenever`",
        ),
    ] {
        assert_result(&with_property(LEASE, table), reason);
    }
    let text = LEASE.replace("refuse unless", "refuse if");
    assert_result(
        &with_property(&text, "always = 'not A holds'"),
        "no client ever believes that it holds the lock",
    );
}

#[test]
fn an_undefined_condition_is_a_model_error() {
    // Initially, after a step, and after a tick.
    for premise in ["yes", "A holds", "left of lock.owner is 2"] {
        let program = selected(&with_property(
            LEASE,
            &format!("always = '{premise} implies B.token <= lock.last'"),
        ));
        for engine in [&Fast::default() as &dyn Engine, &Plain] {
            let failure = check_program(
                engine,
                &program,
                CheckSet::selected_in(&program),
                &Limits::default(),
            )
            .unwrap_err();
            assert_eq!(failure.cause, Cause::Model);
            assert!(
                failure.message.starts_with("in `property.p`: `none`"),
                "{failure}"
            );
        }
    }
}

#[test]
fn a_property_does_not_change_the_search_for_others() {
    let summary = |text: &str| {
        let asked = [Property::TokenOrder].into_iter().collect();
        let (findings, _) = check_program(
            &Fast::default(),
            &model(text).unwrap().program,
            asked,
            &Limits::default(),
        )
        .unwrap();
        (
            findings.statistics.states,
            findings.statistics.transitions,
            findings.coverage,
        )
    };
    assert_eq!(
        summary(LEASE),
        summary(&with_property(
            LEASE,
            "always = 'A at give implies A.token is lock.last'"
        ))
    );
}

#[test]
fn the_oracle_rejects_a_path_that_ends_one_step_early() {
    for table in [
        "always = 'not A at give'",
        "whenever = 'A holds'\neventually = 'A at give'\nwithin = 1",
    ] {
        let (mut findings, program) = search(&selected(&with_property(LEASE, table)));
        findings
            .violations
            .values_mut()
            .next()
            .unwrap()
            .choices
            .pop();
        assert!(
            confirm_all(&program, &findings)
                .unwrap_err()
                .contains("does not violate")
        );
    }
}

#[test]
#[ignore = "slow"]
fn the_oracle_agrees_on_random_properties() {
    let limits = Limits {
        states: Some(effort().states),
        ..Limits::default()
    };
    let compare = |program: Arc<Program>| {
        let (findings, program) = match check_program(
            &Fast::default(),
            &program,
            CheckSet::selected_in(&program),
            &limits,
        ) {
            Err(failure) if failure.cause == Cause::Model => return Ok(false),
            result => result.map_err(|it| it.message)?,
        };
        confirm_all(&program, &findings)?;
        let check = CheckId::selected_in(&program).unwrap();
        match findings.verdict(check, &[]) {
            Verdict::Proved | Verdict::ProvedWithin(_) => concrete_violations(&program, effort())
                .remove(&check)
                .map_or(Ok(true), Err),
            Verdict::Violated(Some(path)) => Evidence::of(
                &program,
                &crate::events_of(&program, &path.choices, None).unwrap(),
            )
            .map(|_| true)
            .ok_or("no evidence".to_owned()),
            _ => Ok(false),
        }
    };
    assert_most_were_compared(
        &each_seed(seeds(4, 16), |seed| {
            let text = random_property::text(seed);
            let Ok(model) = model(&text) else {
                return Ok(vec![false; 5]);
            };
            PropertyId::stated_in(&model.program)
                .iter()
                .map(|id| {
                    compare(id.select(&model.program).unwrap())
                        .map_err(|why| format!("{id}: {why}\n{text}"))
                })
                .collect()
        })
        .concat(),
    );
}
