//! Timed protocols whose verdicts turn at durations that can be derived by hand. The step is 10 ms, and a message
//! takes 1 to 50 ms.

use fencepost_loader::{ModelFile, Override};
use fencepost_search::{Fast, Findings, Limits};
use fencepost_semantics::property::{CheckId, CheckSet, Property, PropertyId};

use super::{check_program, confirm_all};

pub(super) const SINGLE: &str = include_str!("../../../../../tests/timed/single.toml");
pub(super) const SESSION: &str = include_str!("../../../../../tests/timed/session.toml");
pub(super) const ELECTION: &str = include_str!("../../../../../tests/timed/election.toml");

/// The findings and the verdict. The oracle has confirmed the counterexample.
pub(super) fn check(text: &str, property: &str, settings: &[&str]) -> (Findings, &'static str) {
    let settings: Vec<_> = settings
        .iter()
        .map(|it| Override::parse(it).unwrap())
        .collect();
    let model = ModelFile::parse("test.toml", text).and_then(|it| it.model(None, &settings));
    let mut program = model
        .unwrap_or_else(|errors| panic!("{}", errors[0]))
        .program;
    let property = Property::from_name(property)
        .map(CheckId::from)
        .unwrap_or_else(|| {
            program = PropertyId::stated_in(&program)[0].select(&program).unwrap();
            CheckId::selected_in(&program).unwrap()
        });
    let (findings, program) = check_program(
        &Fast::default(),
        &program,
        CheckSet::from_iter([property]),
        &Limits::default(),
    )
    .unwrap();
    assert_eq!(confirm_all(&program, &findings), Ok(()));
    let verdict = findings.verdict(property, &[]).word();
    (findings, verdict)
}

#[track_caller]
fn assert_turns(text: &str, property: &str, common: &[&str], safe: &str, violated: &str) {
    let verdicts = [safe, violated].map(|it| check(text, property, &[common, &[it]].concat()).1);
    assert_eq!(verdicts, ["proved", "violated"]);
}

/// Violated if longest delay + 2 steps + work ≥ lease + shortest delay.
#[test]
fn work_must_end_within_the_lease() {
    assert_turns(
        SINGLE,
        "belief-overlap",
        &[],
        "work=29930ms",
        "work=29931ms",
    );
}

/// Violated if margin ≤ longest delay + step - shortest delay.
#[test]
fn a_deadline_from_the_answer_needs_a_margin() {
    assert_turns(SESSION, "belief-overlap", &[], "margin=60ms", "margin=59ms");
}

/// Violated if the answer takes lease - deadline - period = 3 s. That includes the step in which the leader takes it.
#[test]
#[ignore = "slow"]
fn a_slow_answer_extends_the_leaders_deadline() {
    assert_turns(
        // The work does not test the deadline, so only the elector's belief has this threshold.
        &ELECTION.replace("work, stopped", "work, stopped, background"),
        "belief-overlap",
        &[],
        "latency=2989ms",
        "latency=2990ms",
    );
}

/// The work of 5 s leaves 24.931 s. The thread has another step's time after the pause.
#[test]
fn a_pause_adds_to_the_work() {
    let pause = |length| format!("adversary.pauses={{ count = 1, length = \"{length}\" }}");
    assert_turns(
        SINGLE,
        "belief-overlap",
        &[],
        &pause("24920ms"),
        &pause("24921ms"),
    );
}

/// Both end the lease after 24 s, which is 6 s early.
#[test]
#[ignore = "slow"]
fn a_fast_clock_or_a_jump_shortens_the_lease() {
    for fault in [
        r#"clock.lock.rate=["1", "5/4"]"#,
        r#"clock.lock.jump={ ahead = "6s", times = 1 }"#,
    ] {
        assert_turns(
            SINGLE,
            "belief-overlap",
            &[fault],
            "work=23930ms",
            "work=23931ms",
        );
        assert_eq!(
            check(SINGLE, "grant-overlap", &[fault, "work=25s"]).1,
            "violated"
        );
    }
}

/// The step after the work takes up to 10.1 ms of a fast clock. A slow wait and a fast deadline would overlap from 9.793 s.
#[test]
fn the_timers_of_each_interchangeable_client_drift_together() {
    let text = "name = 'overrun'
time.step = '10ms'
clock.drift = '1%'
parameter.work = '1s'
service.lock = { use = 'library/lock', ttl = '30s' }
[client.worker]
copies = 2
code = '''
state
  deadline: timer
wait any
take: want
      retry lock.acquire every 1s
      hold
      start deadline for 10s
      wait work
end:  if deadline is over
        wait any
      drop
'''";
    assert_turns(text, "belief-overlap", &[], "work=9989ms", "work=9990ms");
}

/// The holder drops the lock after its work and one step.
#[test]
fn a_response_may_take_exactly_its_deadline() {
    let text = format!(
        "{SINGLE}[property.ends]\nwhenever = 'A holds'\neventually = 'not A holds'\nwithin = '6s'"
    );
    assert_turns(&text, "ends", &[], "work=5990ms", "work=5991ms");
}

/// A waiter can poll any number of times within a lease, but not for ever.
#[test]
#[ignore = "slow"]
fn progress_is_judged_on_runs_in_which_time_diverges() {
    let (pauses, unlimited) = (
        ["adversary.pauses=any"],
        SINGLE.replace("owner = caller for ttl", "if ttl > 0\n    owner = caller"),
    );
    assert_eq!(check(SINGLE, "stuck-lock", &pauses).1, "proved");
    assert_turns(
        &unlimited,
        "stuck-lock",
        &[],
        "adversary.pauses=none",
        pauses[0],
    );
}

#[test]
fn the_number_of_zones_does_not_depend_on_the_scale() {
    let zones = |settings: &[&str]| {
        check(ELECTION, "belief-overlap", settings)
            .0
            .statistics
            .states
    };
    let scaled = [
        "time.step=10s",
        "lease=15000s",
        "deadline=10000s",
        "period=2000s",
        "latency=50s",
    ];
    assert_eq!(zones(&[]), zones(&scaled));
    assert!(zones(&["time.step=1ms"]) <= 3 * zones(&["time.step=100ms"]));
}

#[test]
fn the_number_of_zones_does_not_depend_on_the_lease() {
    let zones = |ttl| check(SINGLE, "belief-overlap", &[ttl]).0.statistics.states;
    assert_eq!(zones("ttl=30s"), zones("ttl=1h"));
}

/// The counterexample is found among renamed states, and replays with the real names.
#[test]
fn a_third_client_does_not_move_the_threshold() {
    assert_turns(
        SINGLE,
        "belief-overlap",
        &["client.worker.copies=3"],
        "work=29930ms",
        "work=29931ms",
    );
}

/// The second `send` exceeds the bound, so no execution lasts until the deadline.
#[test]
fn a_bound_that_stops_time_proves_no_deadline() {
    let text = "name = 'cut'
        time.step = '10ms'
        service.s.code = '''\nstate\n  done: yes/no\noperation f\n  done = no\n'''
        client.c.code = '''\nloop\n  ask: send s.f\n'''
        network = { delay = '1s', under-way = 1 }
        property.late = { whenever = 'c at ask', eventually = 's.done', within = '5s' }";
    assert_eq!(check(text, "late", &[]).1, "unknown");
}
