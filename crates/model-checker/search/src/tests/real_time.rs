//! A model in ticks with a long lease is proved with zones.

use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::Property::BeliefOverlap;
use fencepost_test_support::catalogue;

use super::load;
use super::simulation::compare_real_time;
use crate::driver::check_with;
use crate::{Fast, Hints, Limits, Steps, Task, Until, Verdict};

/// The state shows how much of the lease was left when the client had run its `code`.
fn model(service: &str, code: &str, handler: &str, tables: &str) -> String {
    let code = code.replace('\n', "\n    ");
    format!(
        "name = 'm'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  marked: yes/no\n\
         operation acquire\n  refuse unless owner is nobody\n  owner = caller for 9\n\
         operation mark\n  refuse if marked\n  marked = yes\n{service}\n'''\n\
         [client.worker]\ncode = '''\nstate\n  rest: timer\n  copy: timer\n\
         thread main\n  want\n  retry lock.acquire\n  hold\n  start rest for 4\n  step:\n    {code}\n  \
         end: lock.mark\n  if rest is over and copy is over\n    drop\n{handler}\n'''\n{tables}\n"
    )
}

const URGENT_RULE: &str = "when marked and owner is nobody\n  marked = no";

fn with_code(code: &str) -> String {
    model("", code, "", "")
}

fn with_tables(tables: &str) -> String {
    model("", "wait 3", "", tables)
}

#[test]
fn each_kind_of_duration_keeps_its_length() {
    let cases = [
        with_code("wait 3..5"),
        with_code("wait until rest is over"),
        with_code("wait 2\ncopy = rest\nstop rest\nwait until copy is over"),
        model(
            "operation slow\n  wait 6\n  marked = yes",
            "lock.slow within 5",
            "",
            "",
        ),
        model(
            "operation ask\n  notify caller of told within 6",
            "send lock.ask\nawait told within 5",
            "",
            "",
        ),
        model("when marked within 5\n  marked = no", "wait 3", "", ""),
        model(URGENT_RULE, "wait 3", "", "[network]\npartition = 1"),
        with_tables("[network]\ndelay = [2, 5]"),
        with_tables("[network]\npartition = { times = 1, length = 5 }"),
        with_tables("[adversary]\npauses = { count = 1, length = 5 }"),
        // A paused handler has no deadline.
        model(
            "operation ask\n  notify caller of told",
            "send lock.ask\nwait until copy is running\nwait until copy is over",
            "on notice told\n  start copy for 2",
            "[adversary]\npauses = 'any'",
        ),
    ];
    for text in cases {
        assert_eq!(compare_real_time(&load(&text).unwrap()), Ok(true), "{text}");
    }
}

#[test]
fn a_thread_that_begins_with_a_wait_waits_once() {
    for wait in ["wait 3", "wait 2..5", "wait 0..3", "wait 2..any"] {
        for (start, state) in [("start other", "stopped, "), ("wait 1", "")] {
            let thread = format!("thread other, {state}background\n  {wait}\n  lock.mark");
            let text = model("", &format!("{start}\nwait 8"), &thread, "");
            assert_eq!(compare_real_time(&load(&text).unwrap()), Ok(true), "{text}");
        }
    }
}

/// Each of these models is at the edge of some other abstraction, so together they have the rare constructs.
#[test]
#[ignore = "slow"]
fn real_time_reaches_every_state_of_the_hard_cases() {
    let directory = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../tests/soundness");
    let paths = std::fs::read_dir(directory)
        .unwrap()
        .map(|entry| entry.unwrap().path());
    let texts = paths.filter_map(|path| std::fs::read_to_string(path).ok());
    let compared = texts.filter(|text| {
        load(text).is_ok_and(|program| {
            compare_real_time(&program).unwrap_or_else(|why| panic!("{why}\n{text}"))
        })
    });
    assert!(compared.count() >= 30);
}

#[test]
fn what_real_time_may_not_follow_is_refused() {
    let cases = [
        with_code("if left of rest > 2\n  stop"),
        with_code("begin = now\nwait until now > begin + 2"),
        with_code("length = any 1..3\nwait length"),
        model(
            "operation take(other: timer)\n  marked = other is over",
            "lock.take(rest)",
            "",
            "",
        ),
        model("when marked within 2\n  marked = yes", "wait 1", "", ""),
        // A tick forces a rule at its deadline, and the end of a partition, even while an urgent rule is due.
        model(
            &format!("{URGENT_RULE}\nwhen marked within 2\n  marked = no"),
            "wait 1",
            "",
            "",
        ),
        model(
            URGENT_RULE,
            "wait 1",
            "",
            "[network]\npartition = { times = 1, length = 5 }",
        ),
        with_tables("[clock.lock]\nrate = ['1', '5/4']"),
        with_tables("[clock.lock]\njump = { ahead = 2, times = 1 }"),
    ];
    for text in cases {
        assert!(load(&text).expect(&text).in_real_time().is_none(), "{text}");
    }
}

/// The verdict on `belief-overlap`, and the zones of a proof in real time.
fn check_redis(settings: &[&str]) -> (Verdict, Option<usize>) {
    let settings = Vec::from_iter(
        settings
            .iter()
            .map(|setting| Override::parse(setting).unwrap()),
    );
    let file = ModelFile::parse("redis-single", catalogue::text("redis-single")).unwrap();
    let task = Task {
        program: file
            .model(Some("as-documented"), &settings)
            .unwrap()
            .program,
        asked: [BeliefOverlap].into_iter().collect(),
    };
    let hints = Hints::default();
    let checked = check_with(
        &Fast::default(),
        &task,
        Steps::Faster,
        Until::AllViolated,
        &hints,
        &Limits::default(),
    )
    .unwrap();
    let has_zones = hints
        .meter
        .entries()
        .iter()
        .any(|entry| entry.reason == "a proof in real time");
    let findings = checked.findings;
    (
        findings.verdict(BeliefOverlap, &[]),
        has_zones.then_some(findings.statistics.states),
    )
}

#[test]
#[ignore = "slow"]
fn the_length_of_a_lease_makes_no_difference() {
    let [short, long] = ["ttl=120", "ttl=5000"].map(|ttl| check_redis(&[ttl]));
    assert_eq!((&short.0, short.1.is_some()), (&Verdict::Proved, true));
    assert_eq!(short, long);
}

#[test]
#[ignore = "slow"]
fn a_violation_is_still_found_in_ticks() {
    let (verdict, _) = check_redis(&["ttl=40", "validity-check=false"]);
    assert!(matches!(verdict, Verdict::Violated(_)));
}
