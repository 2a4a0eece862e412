//! A reachable state from which time can never pass is a model error, in every engine.

use fencepost_check::RuntimeError;
use fencepost_loader::Model;
use fencepost_search::fast::Reductions;
use fencepost_search::{Engine, Failure, Fast, Limits, Plain, StaterightBfs};

use crate::common::{asked_of, model, search};

const WORKER: &str = "loop\n  wait any\n  acquire: lock.acquire";
const POKER: &str = "wait any\nacquire: lock.acquire\npoke: lock.poke";

/// A lease service with extra code, two clients, and extra tables.
fn lease(service: &str, client: &str, tables: &str) -> Model {
    model(&text(service, client, tables))
}

fn text(service: &str, client: &str, tables: &str) -> String {
    format!(
        "name = 'lease'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  n: 0..1200\n\
         operation acquire\n  refuse unless owner is nobody or n is 7\n  owner = caller for 3\n{service}\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{client}\n'''\n{tables}"
    )
}

/// The failure on which all engines agree, or `None` if all complete their search.
fn failure(model: &Model) -> Option<Failure> {
    let run =
        |engine: &dyn Engine| search(engine, model, asked_of(model), &Limits::default()).err();
    let plain = run(&Plain);
    assert_eq!(run(&StaterightBfs { threads: 2 }), plain);
    for (threads, reductions) in [
        (1, Reductions::NONE),
        (1, Reductions::ALL),
        (3, Reductions::ALL),
    ] {
        assert_eq!(
            run(&Fast {
                threads,
                reductions
            }),
            plain
        );
    }
    plain
}

fn assert_stops(model: &Model, phrases: &[&str]) -> Failure {
    let failure = failure(model).expect("time stops");
    let report = RuntimeError::of(&failure, model).unwrap().render(false);
    for phrase in ["no time can pass", "--> test.toml:"].iter().chain(phrases) {
        assert!(report.contains(phrase), "{phrase} in {report}");
    }
    failure
}

const TWO_ACTIONS: &str = "when left of owner is 1 and n is 0\n  n = 1\nwhen n is 1\n  n = 0";

#[test]
fn two_actions_that_undo_each_other_stop_time() {
    let failure = assert_stops(
        &lease(TWO_ACTIONS, WORKER, ""),
        &["| when left of owner", "the last 2 steps repeat"],
    );
    assert_eq!(failure.choices.len(), 3, "the grant and two ticks");
}

#[test]
fn a_delayed_action_that_never_clears_its_condition_stops_time() {
    let act = "when owner is not nobody and n < 2 within 1\n  n = 1";
    assert_stops(&lease(act, WORKER, ""), &["the last step repeats"]);
}

#[test]
fn handlers_that_notify_each_other_stop_time() {
    let service =
        "operation poke\n  notify caller of ping\noperation reply\n  notify caller of pong";
    let client = "thread main\n  wait any\n  acquire: lock.acquire\n  poke: lock.poke\n\
                  on notice ping\n  send lock.reply\non notice pong\n  send lock.poke";
    assert_stops(&lease(service, client, ""), &["send lock."]);
}

fn polling(ticks: &str) -> String {
    format!("operation poke\n  loop\n    wait {ticks}\n    refuse if owner is nobody")
}

#[test]
fn an_operation_that_polls_without_delay_stops_time() {
    assert_stops(&lease(&polling("0"), POKER, ""), &["wait 0"]);
    assert_eq!(failure(&lease(&polling("0..1"), POKER, "")), None);
}

#[test]
fn a_fault_does_not_count_as_a_way_out() {
    let service = polling("0") + "\nfault evict\n  owner = nobody";
    assert_stops(
        &lease(&service, POKER, "[adversary]\nlock.evict = 1"),
        &["wait 0"],
    );
}

#[test]
fn a_cycle_that_a_free_choice_can_leave_is_no_error() {
    let act = "when owner is not nobody and n < 2\n  either\n    n = 1\n  or\n    n = 2";
    assert_eq!(failure(&lease(act, WORKER, "")), None);
}

#[test]
fn a_cycle_that_another_action_can_end_is_no_error() {
    let acts = "when owner is not nobody and n < 2\n  n = 1\nwhen n is 1\n  n = 2";
    assert_eq!(failure(&lease(acts, WORKER, "")), None);
}

#[test]
#[ignore = "slow"]
fn a_long_finite_run_of_actions_is_no_error() {
    assert_eq!(
        failure(&lease("when n < 1200\n  n = n + 1", WORKER, "")),
        None
    );
}

#[test]
fn a_cycle_whose_exit_is_cut_by_a_bound_is_no_error() {
    let client = "thread main\n  wait any\n  acquire: lock.acquire\n  poke: lock.poke\n\
                  on notice ping\n  either\n    send lock.poke\n  or\n    send log.note\n    send log.note";
    let log = "[service.log]\ncode = '''\noperation note\n  return\n'''\n[network.log]\ndelay = 2\nunder-way = 1";
    assert_eq!(
        failure(&lease(
            "operation poke\n  notify caller of ping",
            client,
            log
        )),
        None
    );
}

#[test]
fn a_schedule_cannot_run_past_stopped_time() {
    let directory = tempfile::tempdir().unwrap();
    let schedule = directory.path().join("story.toml");
    std::fs::write(
        directory.path().join("lease.toml"),
        text(TWO_ACTIONS, WORKER, ""),
    )
    .unwrap();
    let schedule_text = "summary = 'A test'\nmodel = 'lease.toml'\nuntil = 9\n[[client]]\nname = 'A'\nsteps = ['0 acquire', '5 acquire']";
    std::fs::write(&schedule, schedule_text).unwrap();
    let output = crate::process::fencepost(&["run", schedule.to_str().unwrap()]);
    let error = crate::process::stderr(&output);
    assert!(error.contains("no time can pass"), "{error}");
    assert_eq!(output.status.code(), Some(2));
}
