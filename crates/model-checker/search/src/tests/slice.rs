//! The slice without timing has every violation and every error of its model.

use std::sync::Arc;

use fencepost_compiler::lockstep::all;
use fencepost_language::program::Program;
use fencepost_language::program::properties::Selection;
use fencepost_semantics::property::Property::{
    BeliefOverlap, DuplicateEffect, GrantOverlap, LostUpdate, StaleOverwrite, StuckLock,
    UnlockedWrite,
};
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::{random_model, random_timers};

use super::load;
use super::simulation::compare_slice;
use crate::driver::{check_with, run_pass};
use crate::fast::{Fast, Reductions};
use crate::slice::Slice;
use crate::{Abort, Findings, Hints, Limits, Pass, Steps, Task, Until};

const UNREDUCED: Fast = Fast {
    threads: 1,
    reductions: Reductions::NONE,
};

fn explore(program: &Arc<Program>, asked: CheckSet, states: usize) -> Result<Findings, Abort> {
    let limits = Limits {
        states: Some(states),
        ..Limits::default()
    };
    let program = Arc::clone(program);
    run_pass(&UNREDUCED, &Pass::new(&Task { program, asked }), &limits)
}

/// What the slice of a model has shown.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Comparison {
    proofs: usize,
    /// The violations or errors of the model, each of which the slice has too.
    defects: usize,
}

/// Searches the slice, however small the model is.
fn compare(text: &str, asked: CheckSet) -> Result<Comparison, String> {
    let model = Steps::Faster.of(&load(text)?);
    let Some(slice) = Slice::of(&model, asked) else {
        return Ok(Comparison::default());
    };
    let [real, wider] =
        [&model, &slice.program].map(|program| explore(program, slice.can_prove, 20_000));
    let proofs = wider.map_or(CheckSet::EMPTY, |found| {
        let is_exact = found.limit().is_none() && found.cutoffs.is_empty();
        found.unviolated.filter(|_| is_exact)
    });
    let defects = match real {
        Ok(found) => found.violations.into_keys().collect(),
        Err(Abort::Failure(_)) => slice.can_prove,
        Err(Abort::Restart(_)) => CheckSet::EMPTY,
    };
    match proofs.iter().find(|id| defects.contains(*id)) {
        Some(id) => Err(format!("the slice proves {id:?}\n{text}")),
        None => Ok(Comparison {
            proofs: proofs.iter().count(),
            defects: defects.iter().count(),
        }),
    }
}

#[test]
#[ignore = "slow"]
fn the_slice_of_a_random_model_proves_nothing_that_is_violated() {
    for generate in [random_timers::text, random_model::text] {
        let results = each_seed(seeds(24, 400), |seed| compare(&generate(seed), all()));
        let proofs: usize = results.iter().map(|result| result.proofs).sum();
        let defects: usize = results.iter().map(|result| result.defects).sum();
        assert!(4 * proofs.min(defects) >= results.len(), "{results:?}");
    }
}

/// A model of one service and two clients. A variable must be read, so there is a thread for that, which never starts.
fn model(service: &str, client: &str, tables: &str) -> String {
    format!(
        "name = 'm'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  value: data\n  alive: timer\n  \
         flag: yes/no\n{service}\noperation inspect\n  refuse if flag or alive is running or owner is nobody\n  read value\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\nstate\n  valid: timer\n{client}\n\
         thread inspector, stopped, background\n  if valid is running\n    lock.inspect\n'''\n{tables}"
    )
}

/// The model must violate the property or have an error, and its slice, if it has one, must not prove it.
#[track_caller]
fn assert_found(property: Property, service: &str, client: &str, tables: &str) {
    let (text, asked) = (
        model(service, client, tables),
        [property].into_iter().collect(),
    );
    let real = explore(&Steps::Faster.of(&load(&text).unwrap()), asked, 100_000);
    assert!(real.map_or(true, |found| !found.violations.is_empty()));
    assert_eq!(compare(&text, asked).unwrap().proofs, 0);
    compare_slice(&load(&text).unwrap()).unwrap();
}

const ACQUIRE: &str = "operation acquire\n  refuse unless owner is nobody\n  owner = caller";
const PAY_TWICE: &str = "effect pay\n    effect pay";
const IDLE_HELPER: &str = "thread helper, stopped, background\n  wait 3\n  start valid for 3";

#[test]
fn a_thread_that_only_serves_timers_is_omitted() {
    let client = format!("thread main\n  start helper\n  lock.acquire\n{IDLE_HELPER}");
    let program = load(&model(ACQUIRE, &client, "")).unwrap();
    assert_eq!(program.without_timing().unwrap().omitted.len(), 1);
    let asked = [GrantOverlap].into_iter().collect();
    assert_eq!(
        compare(&model(ACQUIRE, &client, ""), asked).unwrap().proofs,
        1
    );
}

#[test]
fn a_thread_stays_if_other_code_tests_whether_it_runs() {
    let client = format!(
        "thread main\n  start helper\n  if helper is running\n    {PAY_TWICE}\n{IDLE_HELPER}"
    );
    assert_found(DuplicateEffect, ACQUIRE, &client, "");
}

#[test]
fn a_thread_stays_if_it_works_under_the_lock() {
    let service = format!("{ACQUIRE}\noperation release\n  owner = nobody");
    let client = "thread main\n  take: want\n        retry lock.acquire\n        hold\n        start job\n  \
                  free: drop\n        lock.release\nthread job, stopped\n  wait 5";
    assert_found(BeliefOverlap, &service, client, "");
}

#[test]
fn a_thread_stays_if_its_calls_change_more_than_timers() {
    let service = "operation ping\n  flag = yes\noperation test\n  refuse unless flag";
    let client = format!(
        "thread main\n  start helper\n  wait 2\n  if lock.test\n    {PAY_TWICE}\n\
         thread helper, stopped, background\n  lock.ping"
    );
    assert_found(DuplicateEffect, service, &client, "");
}

#[test]
fn a_thread_stays_if_it_can_fail() {
    let service = "state\n  ends: timer per client\noperation ping(who: client)\n  refuse if ends[caller] is running\n  start ends[who] for 2";
    let client = "thread main\n  start helper\n  wait 2\nthread helper, stopped, background\n  lock.ping(nobody)";
    assert_found(DuplicateEffect, service, client, "");
}

#[test]
fn a_thread_stays_if_it_sets_a_variable_of_its_client() {
    let client = format!(
        "  ready: yes/no\nthread main\n  start helper\n  wait 2\n  if ready\n    {PAY_TWICE}\n\
         thread helper, stopped, background\n"
    );
    let service = "operation agree\n  return yes";
    for line in ["ready = yes", "ready = lock.agree"] {
        assert_found(DuplicateEffect, service, &format!("{client}  {line}"), "");
    }
}

#[test]
fn a_thread_stays_if_one_of_its_lines_can_be_an_error() {
    let service = "state\n  count: 0..3\n  last: client\n  ends: timer per client\n\
                   operation add\n  count = 3\n  last = nobody\n  start ends[caller] for 2\n\
                   operation get\n  return count\noperation take(small: 0..1)\n  refuse if small is 0\n\
                   operation test\n  refuse if ends[last] is running\n\
                   operation assign\n  is-live = ends[last] is running\n  refuse if is-live";
    for lines in [
        "get: large = lock.get\n  take: lock.take(large)",
        "lock.take(0) at spare",
        "lock.test",
        "lock.assign",
    ] {
        let client = format!(
            "  spare: server of lock\nthread main\n  lock.add\n  start helper\n  wait until spare is none\n\
             thread helper, stopped, background\n  {lines}"
        );
        assert_found(DuplicateEffect, service, &client, "");
    }
}

#[test]
fn starting_a_thread_that_runs_from_the_beginning_is_an_error() {
    let client =
        "thread main\n  start helper\nthread helper, background\n  wait 3\n  start valid for 3";
    assert_found(DuplicateEffect, ACQUIRE, client, "");
}

#[test]
fn starting_an_omitted_thread_twice_is_an_error() {
    let client = format!("thread main\n  one: start helper\n  two: start helper\n{IDLE_HELPER}");
    assert_found(DuplicateEffect, ACQUIRE, &client, "");
}

#[test]
fn a_timer_can_run_or_be_over_at_each_test() {
    for test in ["valid is running", "left of valid > 1"] {
        let client = format!("thread main\n  start valid for 3\n  if {test}\n    {PAY_TWICE}");
        assert_found(DuplicateEffect, ACQUIRE, &client, "");
    }
}

#[test]
fn the_rest_of_a_timer_must_not_be_stored() {
    let client = format!(
        "thread main\n  start valid for 3\n  rest = left of valid\n  if rest > 1\n    {PAY_TWICE}"
    );
    assert_found(DuplicateEffect, ACQUIRE, &client, "");
}

/// A rule without its timer would have to run at once, before the second call.
#[test]
fn a_rule_with_a_timer_can_be_late() {
    let service = "operation begin\n  flag = yes\n  start alive for 2\noperation test\n  refuse unless flag\n\
                   rule end when flag and alive is over\n  flag = no";
    let client = format!("thread main\n  lock.begin\n  wait 1\n  if lock.test\n    {PAY_TWICE}");
    assert_found(DuplicateEffect, service, &client, "");
}

#[test]
fn a_hold_outlasts_its_timer() {
    let client = "thread main\n  take: want\n        retry lock.acquire\n        start valid for 5\n        \
                  hold while valid\n  wait any";
    assert_found(BeliefOverlap, &format!("{ACQUIRE} for 1"), client, "");
}

#[test]
fn a_rule_that_stops_time_is_an_error() {
    let service = "operation begin\n  flag = yes\n  start alive for 2\nrule spin when flag and alive is over\n  owner = nobody";
    assert_found(
        DuplicateEffect,
        service,
        "thread main\n  lock.begin\n  wait 3",
        "",
    );
}

#[track_caller]
fn assert_no_slice(service: &str, client: &str) {
    let client = format!("thread main\n  start valid for 3\n  {client}");
    let program = load(&model(service, &client, "")).unwrap();
    assert!(Slice::of(&program, all()).is_none());
}

#[test]
fn a_filter_cannot_choose_the_result_of_a_timer() {
    let service = "state\n  line: queue of client at most 2\n  ends: timer per client\noperation next\n  \
                   start ends[caller] for 2\n  push caller to line\n  return first who in line where ends[who] is running";
    assert_no_slice(service, "lock.next");
}

#[test]
fn a_timer_cannot_choose_the_servers_of_a_call() {
    assert_no_slice(ACQUIRE, "send lock.acquire to those where valid is running");
}

#[test]
fn an_operation_must_not_wait_in_a_loop() {
    let service = "operation watch\n  loop\n    wait until flag\n    flag = no";
    assert_no_slice(service, "lock.watch");
}

#[test]
fn an_operation_must_not_wait_for_a_timer() {
    let service = "operation sleep\n  start alive for 2\n  wait until alive is over";
    assert_no_slice(service, "lock.sleep");
}

#[test]
fn a_guard_that_can_fail_is_not_replaced() {
    let service = "state\n  ends: timer per client\n  last: client\noperation ping\n  start ends[caller] for 2\n  \
                   last = caller\naction expire when ends[last] is over\n  owner = nobody";
    assert_no_slice(service, "lock.ping");
}

#[test]
fn a_handler_must_not_call_a_service() {
    let service = "operation ping\n  notify caller of pong";
    assert_no_slice(service, "lock.ping\non notice pong\n  send lock.ping");
}

#[test]
fn a_timed_hold_rules_out_several_contenders() {
    let contend = "take: want\n        retry lock.acquire\n        hold while valid\n  free: drop";
    assert_no_slice(ACQUIRE, &format!("{contend}\nthread other\n  {contend}"));
}

#[test]
fn a_user_property_has_no_slice() {
    let client = "thread main\n  start valid for 3\n  wait 2\n  lock.acquire";
    let property = "[property.idle]\nalways = 'lock.alive is over'";
    let program = load(&model(ACQUIRE, client, property)).unwrap();
    assert!(program.without_timing().is_some());
    assert!(
        program
            .select(Selection::Named(0))
            .without_timing()
            .is_none()
    );
}

/// The lease lasts for one tick, so the write is late only if its step waits for the lost call.
#[test]
fn a_thread_waits_at_a_lost_call_if_its_step_has_had_an_effect() {
    let service = "operation acquire\n  owner = caller for 1\noperation ping\n  flag = yes\n\
                   operation save\n  refuse unless owner is nobody\n  write value blind";
    for timeout in ["3", "left of valid"] {
        let client = format!(
            "thread main\n  start valid for 5\n  take: send lock.acquire\n        \
             lock.ping within {timeout}\n        send lock.save"
        );
        assert_found(
            UnlockedWrite,
            service,
            &client,
            "[network.lock.ping]\nloss = 1",
        );
    }
}

#[test]
fn a_thread_waits_at_a_call_whose_answer_is_lost() {
    let service = "operation acquire\n  owner = caller for 1\noperation save\n  refuse unless owner is nobody\n  write value blind";
    let client = "thread main\n  start valid for 5\n  take: if not lock.acquire within 3\n          send lock.save";
    assert_found(
        UnlockedWrite,
        service,
        client,
        "[network.lock.acquire]\nlost-answers = 1",
    );
}

#[test]
fn a_timed_hold_rules_out_the_properties_that_depend_on_attempts() {
    let service = format!("{ACQUIRE} for 3\noperation save\n  write value blind");
    let client = "thread main\n  take: want\n        retry lock.acquire\n        start valid for 2\n        \
                  hold while valid\n        start job\n  wait 1\n  lock.save\nthread job, stopped\n  lock.save";
    let asked = [StaleOverwrite, GrantOverlap].into_iter().collect();
    let slice = Slice::of(&load(&model(&service, client, "")).unwrap(), asked);
    assert_eq!(
        slice.unwrap().can_prove,
        [GrantOverlap].into_iter().collect()
    );
}

#[test]
fn an_omitted_thread_rules_out_the_properties_that_depend_on_attempts() {
    let service = format!("{ACQUIRE} for 3\noperation save\n  write value blind");
    let client = format!(
        "thread main\n  take: want\n        retry lock.acquire\n        hold\n        start job\n        \
         start helper\n  wait 1\n  lock.save\nthread job, stopped\n  lock.save\n{IDLE_HELPER}"
    );
    let asked = [StaleOverwrite, GrantOverlap].into_iter().collect();
    let slice = Slice::of(&load(&model(&service, &client, "")).unwrap(), asked);
    assert_eq!(
        slice.unwrap().can_prove,
        [GrantOverlap].into_iter().collect()
    );
}

#[test]
fn the_slice_does_not_prove_progress() {
    let client =
        "thread main\n  start valid for 3\n  take: want\n        retry lock.acquire\n        hold";
    let program = load(&model(ACQUIRE, client, "")).unwrap();
    let has_slice = |property| Slice::of(&program, [property].into_iter().collect()).is_some();
    assert_eq!([GrantOverlap, StuckLock].map(has_slice), [true, false]);
}

/// Only the slice reaches the write. The counters make the model large enough for the search to try the slice.
#[test]
#[ignore = "slow"]
fn a_proof_on_the_slice_is_not_taken_for_exercised() {
    let service = "state\n  count: 0..40 per client\noperation add\n  refuse if count[caller] is 40\n  \
                   count[caller] = count[caller] + 1\noperation change\n  read value\n  write value";
    let client = "thread main\n  loop\n    add: start valid for 3\n         if valid is over\n           \
                  lock.change\n         else\n           lock.add";
    let in_ticks = model(service, client, "");
    // The zone engine first tries the slice at 1,000 zones. Counters up to 40 give 861 zones, and counters up to 60 give 1,891.
    let timed = random_model::in_seconds(&in_ticks.replace("40", "60"));
    for text in [timed, in_ticks] {
        let task = Task {
            program: load(&text).unwrap(),
            asked: [LostUpdate].into_iter().collect(),
        };
        let search = |engine: &Fast| {
            let (hints, limits) = (Hints::default(), Limits::default());
            let checked = check_with(
                engine,
                &task,
                Steps::Faster,
                Until::AllViolated,
                &hints,
                &limits,
            );
            (checked.unwrap().findings, hints.meter)
        };
        let (found, meter) = search(&Fast::default());
        assert!(found.verdict(LostUpdate, &[]).is_proof() && found.vacuity(LostUpdate).is_some());
        if task.program.timing.is_some() {
            // The zone engine does not list the slice as a separate search, so the slice shows only as additional work.
            let (plain, plain_meter) = search(&UNREDUCED);
            assert_eq!(found.statistics.states, plain.statistics.states);
            assert!(meter.total().states > plain_meter.total().states);
        } else {
            let mut reasons = meter.entries().into_iter().map(|entry| entry.reason);
            assert!(reasons.any(|reason| reason == "a proof without timing"));
        }
    }
}
