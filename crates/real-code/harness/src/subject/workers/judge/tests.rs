//! Feeds the ledger and the judge with written runs, without servers. The lease is 2 s.

mod defects;
mod recovery;
mod renewal;
mod working;

use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;

use clap::Parser;

use super::*;
use crate::fault::Fault;
use crate::findings::{Action, Lifetime, Renewal};
use crate::names::named;
use crate::options::Options;
use crate::runner::record::{Failover, Origin, ReportedError};
use crate::server::node::STORE;
use crate::server::service::{Key, Keys};
use crate::subject::workers::ledger::Ledger;

#[derive(Parser)]
struct Arguments {
    #[command(flatten)]
    options: Options,
}

fn keys(name: &str, value: &str, key: Key) -> Keys {
    let key = Key {
        value: value.into(),
        entries: [value.into()].into(),
        ..key
    };
    [(name.into(), key)].into()
}

/// `tries` is a `sets` that is refused.
fn pattern(node: usize, verb: &str) -> Pattern {
    Pattern {
        node: Some(node),
        request: verb.replace("tries", "sets"),
        answer: (verb == "tries").then(|| "nil".to_owned()),
    }
}

/// Plays one step: `TIME WORKER VERB [ARGUMENT]`, with `@NODE` after a verb that is not for the first lock server.
/// `A2` is the second thread of A.
fn play(step: &str, ledger: &mut Ledger, record: &mut Record) {
    let words: Vec<_> = step.split_whitespace().collect();
    let (now, name): (Millis, _) = (words[0].parse().unwrap(), words[1]);
    let (verb, node) = words[2]
        .split_once('@')
        .map_or((words[2], 1), |it| (it.0, it.1.parse().unwrap()));
    let number: Option<Millis> = words.get(3).and_then(|it| it.parse().ok());
    let session = name.as_bytes()[0] - b'A';
    let (worker, is_second) = (usize::from(session), name.ends_with('2'));
    ledger.sessions.insert(session.into(), worker);
    record.now = now;
    record.workers[worker].has_second_thread |= is_second;
    let is_lock_server = matches!(
        verb,
        "sets" | "locks" | "deletes" | "asks" | "ping" | "is-refused" | "subscribe" | "tries"
    );
    let step = Step {
        action: Action::Call,
        commands: vec![verb.to_owned()],
        pattern: Some(pattern(node, verb)),
        ..Step::default()
    };
    record.message(worker, is_lock_server, step);
    let request = Origin::Worker { worker, sent: now };
    let mut observe = |key: Option<Key>, origin| {
        let keys = key.map(|it| keys("job", name, it)).unwrap_or_default();
        ledger.observe_lock(node - 1, &keys, origin, record);
    };
    match verb {
        "sets" => observe(
            Some(Key {
                expires: number.map(|it| now + it + 1),
                ..Key::default()
            }),
            request,
        ),
        "locks" => observe(
            Some(Key {
                session: Some(session.into()),
                ..Key::default()
            }),
            request,
        ),
        "deletes" => observe(None, request),
        "expires" => observe(None, Origin::Time),
        "is-disconnected" => observe(None, Origin::Disconnection),
        "is-forgotten" => observe(None, Origin::ServerFault),
        "holds" => ledger.observe_hold(
            Hold {
                worker,
                is_second,
                ..Hold::default()
            },
            record,
        ),
        "drops" => ledger.observe_drop(worker, is_second, record),
        "writes" => {
            assert!(ledger.observe_data(words[3].into(), worker, record.last_hold(worker), record));
        }
        "fails" | "exits" => {
            let status = ExitStatus::from_raw(i32::from(verb == "fails") << 8);
            record.workers[worker].exit = Some((record.moment(), status));
        }
        "raises" => {
            let error = ReportedError {
                kind: named(words[3], "").unwrap(),
                is_second,
                text: String::new(),
                at: record.moment(),
            };
            record.workers[worker].errors.push(error);
        }
        "connects" => {
            let count = (record.moment(), words[3].parse().unwrap());
            record.workers[worker].connections.push(count);
        }
        "misses-failover" => {
            record.failovers.push(Failover {
                at: record.moment(),
                lost_writer: None,
            });
            record.workers[worker].is_on_old_primary = true;
        }
        "reports-errors" => record.workers[worker].reports_errors = true,
        "asks" | "ping" | "is-refused" | "subscribe" | "tries" | "waits" => {}
        kind => {
            let fault: Fault = format!("{name}:1:{kind}").parse().unwrap();
            record.apply(fault, node, number.unwrap_or(0));
        }
    }
}

/// `setup` has options, `unobserved` for a lock without a key, and `fixed` for one that never renews.
/// The steps after a `|` are those of a control run. The last of these repeats.
fn examine(setup: &str, steps: &str) -> (Vec<Violation>, Observations) {
    let flags = setup.split(' ').filter(|it| it.starts_with("--"));
    let Arguments { options } = Arguments::parse_from(
        ["test", "--workload=long"]
            .into_iter()
            .chain(flags)
            .chain(["--", "worker"]),
    );
    let traits = Traits {
        lock_key: (!setup.contains("unobserved")).then(|| "job".into()),
        has_fixed_lease: setup.contains("fixed"),
        renews: !setup.contains("fixed"),
        extends_lease: setup.contains("extending"),
        lifetime: if setup.contains("timing-out") {
            Lifetime::Timeout(1500)
        } else if setup.contains("long-lived") {
            Lifetime::Timeout(8000)
        } else if setup.contains("unlimited") {
            Lifetime::Unlimited
        } else {
            Lifetime::Lease
        },
        ignores_work: !setup.contains("working"),
        lingers: setup.contains("lingering"),
        ends_with_connection: setup.contains("connection-bound"),
        usual_exchanges: ["sets", "locks", "asks", "ping"]
            .map(|verb| pattern(1, verb))
            .into(),
        heartbeats: [pattern(1, "asks")].into(),
        renewals: ["is-refused", "sets"]
            .map(|request| Renewal {
                request: request.to_owned(),
                is_periodic: setup.contains("periodic"),
                ..Renewal::default()
            })
            .into(),
        writers: [0].into(),
        ..Traits::default()
    };
    let record_of = |steps: &str| {
        let mut ledger = Ledger::new(traits.lock_key.clone(), options.nodes.into(), options.lease);
        let mut record = Record::default();
        for step in steps.split_terminator(';') {
            play(step, &mut ledger, &mut record);
        }
        record
    };
    let (steps, mut controls) = steps.split_once('|').unwrap_or((steps, ""));
    let record = record_of(steps);
    let schedule = Schedule::without_faults(options.workloads().remove(0));
    let judge = Judge {
        settings: Settings::new(&options, &schedule),
        traits: &traits,
        schedule: &schedule,
        record: &record,
    };
    let mut control = |_: &Schedule, _| {
        let (next, rest) = controls.split_once('|').unwrap_or((controls, controls));
        controls = rest;
        Ok(record_of(next))
    };
    let (mut found, observations) = judge.examine(&mut control).unwrap();
    if let Some(fault) = record
        .applied
        .iter()
        .find(|it| it.fault.kind == Kind::ClockJump)
    {
        blame_clock(&mut found, &record, fault, &[]);
    }
    (found, observations)
}

fn violations(setup: &str, steps: &str) -> Vec<Violation> {
    examine(setup, steps).0
}

/// Compares the defects or the excuse of each violation of a property. `?` stands for neither.
#[track_caller]
fn assert_names(setup: &str, steps: &str, property: &str, expected: &str) {
    let name = |it: &Evidence| it.reason.name();
    let found = violations(setup, steps)
        .into_iter()
        .filter(|it| it.property.name() == property);
    let names = found.map(|it| {
        if it.evidence.is_empty() {
            "?".to_owned()
        } else {
            Vec::from_iter(it.evidence.iter().map(name)).join("+")
        }
    });
    assert_eq!(
        Vec::from_iter(names).join(" "),
        expected,
        "{setup}: {steps}"
    );
}

#[track_caller]
fn assert_finds(setup: &str, steps: &str, expected: &str) {
    let found: Vec<_> = violations(setup, steps)
        .iter()
        .map(|it| format!("{}:{}", it.property.name(), it.cause.name()))
        .collect();
    assert_eq!(found.join(" "), expected, "{setup}: {steps}");
}

const A_HOLDS: &str = "0 A sets 2000; 0 A holds";
const B_TAKES_OVER: &str = "2001 A expires; 2100 B sets 2000; 2100 B holds";

#[test]
fn only_a_stall_across_the_end_of_the_lease_excuses_a_renewing_holder() {
    for (fault, observed, unobserved) in [
        ("A pause 5000", "lease", "lease"),
        ("A delay@0 5000", "lease", "lease"),
        ("A pause 500", "library", "unknown"),
        ("B pause 1500", "library", "unknown"),
        ("A partition 5000", "library", "unknown"),
        ("A delay 5000", "library", "unknown"),
    ] {
        let steps = format!("{A_HOLDS}; 100 {fault}; {B_TAKES_OVER}");
        assert_finds("", &steps, &format!("belief-overlap:{observed}"));
        assert_finds(
            "unobserved",
            &steps,
            &format!("belief-overlap:{unobserved}"),
        );
    }
}

#[test]
fn a_lease_that_is_never_renewed_excuses_long_work_only_after_its_full_length() {
    assert_finds(
        "fixed",
        &format!("{A_HOLDS}; {B_TAKES_OVER}"),
        "belief-overlap:lease",
    );
    let short =
        "0 A sets 1000; 0 A holds; 1001 A expires; 1100 B sets 1000; 1100 B holds; 5000 A drops";
    assert_finds("fixed", short, "belief-overlap:library short-lease:library");
    assert_finds("fixed unobserved", short, "belief-overlap:library");
}

#[test]
fn time_excuses_no_holder_of_a_lock_that_does_not_expire() {
    for (lifetime, event, takeover, cause) in [
        ("unlimited", "waits", 3000, "library"),
        ("unlimited", "pause 5000", 3000, "library"),
        ("unlimited", "delay@0 5000", 3000, "library"),
        ("unlimited", "reset", 100, "lease"),
        ("long-lived", "waits", 3000, "library"),
        ("long-lived", "pause 5000", 3000, "library"),
        ("long-lived", "waits", 8000, "lease"),
    ] {
        let steps = format!(
            "0 A asks; 0 A holds; 9 A {event}; {takeover} B asks; {takeover} B holds; {} A drops",
            takeover + 100
        );
        assert_finds(
            &format!("fixed unobserved connection-bound {lifetime}"),
            &steps,
            &format!("belief-overlap:{cause}"),
        );
    }
}

#[test]
fn a_pause_does_not_excuse_a_takeover_before_the_end_of_the_lease() {
    let takeover =
        |time| format!("0 A sets; 0 A holds; 0 A pause 5000; {time} B sets; {time} B holds");
    assert_finds("", &takeover(1000), "belief-overlap:library");
    assert_finds("", &takeover(2000), "belief-overlap:lease");
}

#[test]
fn an_excused_overlap_hides_no_later_one() {
    let steps = format!("{A_HOLDS}; 0 A pause 5000; {B_TAKES_OVER}; 2200 C holds");
    assert_finds(
        "--workers=3",
        &steps,
        "belief-overlap:library belief-overlap:lease hold-without-grant:library",
    );
}

#[test]
fn a_session_that_ends_without_warning_excuses_one_lease() {
    let steps = |end| {
        format!("0 A locks; 0 A holds; 9 A reset; 9 A is-disconnected; 9 B locks; 9 B holds; {end}")
    };
    for setup in ["fixed", "fixed unobserved"] {
        assert_finds(setup, &steps("2009 A drops"), "belief-overlap:lease");
        assert_finds(setup, &steps("2010 A drops"), "belief-overlap:library");
        assert_finds(
            setup,
            &steps("12000 A waits"),
            "belief-overlap:library belief-without-end:library",
        );
    }
}

#[test]
fn a_loss_of_data_is_a_cause_of_its_own() {
    let steps = format!("{A_HOLDS}; 9 B restart-empty; 9 A is-forgotten; 9 B sets 2000; 9 B holds");
    assert_finds("", &steps, "grant-overlap:server belief-overlap:server");
}

#[test]
fn each_hold_needs_a_grant_from_a_majority() {
    assert_finds("--nodes=3", A_HOLDS, "hold-without-grant:library");
    assert_finds("--nodes=3", &format!("0 A sets@3 2000; {A_HOLDS}"), "");
    let again = format!("{A_HOLDS}; 1 A drops; 1 A deletes; 2 A holds; 3 A writes A");
    assert_finds(
        "",
        &again,
        "unlocked-write:library hold-without-grant:library",
    );
    assert_finds("unobserved", "0 A holds", "hold-without-grant:library");
}

#[test]
fn a_late_hold_is_excused_by_a_pause_and_not_by_a_late_reply() {
    let steps = |fault| format!("0 A sets 2000; 0 A {fault} 5000; 2001 A expires; 5000 A holds");
    assert_finds("fixed", &steps("pause-reply"), "hold-after-expiry:lease");
    assert_finds("fixed", &steps("delay-reply"), "hold-after-expiry:library");
}

#[test]
fn a_delayed_write_is_excused_only_if_its_holder_waited_for_it() {
    for (end, cause) in [(1000, "lease"), (600, "library")] {
        let steps = format!(
            "{A_HOLDS}; 600 A delay@{STORE} 5000; {end} A drops; {end} A deletes; \
             1000 B sets 2000; 1000 B holds; 1600 B writes B; 1600 B drops; 5600 A writes A"
        );
        assert_finds(
            "",
            &steps,
            &format!("stale-overwrite:{cause} lost-update:{cause} unlocked-write:{cause}"),
        );
    }
}

#[test]
fn a_semaphore_admits_its_permits() {
    let two = "0 A asks; 0 A holds; 0 B asks; 0 B holds; 0 C asks";
    assert_finds("--permits=2 unobserved", two, "");
    assert_finds(
        "--permits=2 unobserved",
        &format!("{two}; 0 C holds"),
        "belief-overlap:library",
    );
    assert_finds(
        "--permits=2 unobserved",
        &format!("{two}; 9 A drops; 12009 C asks"),
        "stuck-lock:library",
    );
}

#[test]
fn a_leaked_lock_is_stuck_unless_keepalives_would_free_it() {
    let steps = |step| format!("0 A locks; 0 A holds; 600 A drops; 600 {step}; 12600 A waits");
    assert_finds("--server=postgres", &steps("B asks"), "stuck-lock:library");
    assert_finds("--server=postgres", &steps("B fails"), "stuck-lock:library");
    assert_finds("--server=postgres", &steps("A isolate"), "");
    assert_finds(
        "--server=zookeeper",
        &steps("A isolate"),
        "stuck-lock:library",
    );
}

#[test]
fn a_worker_must_survive_a_fault_on_a_minority() {
    let steps = |fault| format!("0 A {fault}; 0 A fails; 0 B asks; 0 B holds");
    assert_finds(
        "unobserved --nodes=3",
        &steps("lose-request"),
        "worker-failure:library",
    );
    assert_finds("unobserved --nodes=3", &steps("reset"), "");
    assert_finds("unobserved", &steps("lose-request"), "");
}

#[test]
fn a_pause_stops_being_an_excuse_once_the_holder_could_know() {
    for (after, cause) in [
        ("5000 A asks; 5500 A drops", "lease"),
        ("5000 A asks; 5501 A drops", "library"),
        ("7000 A drops", "lease"),
        ("7001 A drops", "library"),
    ] {
        let steps = format!("{A_HOLDS}; 0 A pause 5000; {B_TAKES_OVER}; {after}");
        assert_finds("", &steps, &format!("belief-overlap:{cause}"));
    }
}

#[test]
fn a_waiter_that_gives_up_does_not_hide_a_stuck_lock() {
    let steps = |drop| format!("0 A asks; 0 A holds; 0 B asks; {drop} A drops; 6000 B fails");
    assert_finds("unobserved", &steps(600), "stuck-lock:library");
    assert_finds("unobserved", &steps(3000), "");
}

#[test]
fn a_lapse_is_named_by_what_kept_the_holder_from_renewing() {
    for (before, after, names) in [
        ("A partition 5000", "waits", "hung-renewal"),
        ("A delay-reply 5000", "waits", "hung-renewal"),
        ("A reset", "waits", "failed-renewal"),
        ("A error-reply", "waits", "failed-renewal"),
        ("A refuse 5000", "waits", "failed-renewal"),
        ("B partition 5000", "waits", "missed-renewal"),
        (
            "A partition 5000",
            "is-refused",
            "refused-renewal+hung-renewal",
        ),
        ("A pause 5000", "is-refused", "refused-renewal"),
        ("A pause 5000", "waits", "stalled"),
        ("A pause 5000", "asks", "?"),
    ] {
        let steps = format!(
            "{A_HOLDS}; 700 {before}; {B_TAKES_OVER}; 2700 B drops; 5700 A {after}; 6500 A drops"
        );
        for setup in ["", "unobserved"] {
            assert_names(setup, &steps, "belief-overlap", names);
        }
    }
}

#[test]
fn a_failed_renewal_is_the_reason_until_a_later_one_succeeds() {
    for (setup, fault, expiry, name) in [
        ("", "lose-reply; 700 A sets 2000", 2701, "failed-renewal"),
        (
            "unobserved",
            "lose-reply; 700 A sets 2000",
            2701,
            "failed-renewal",
        ),
        ("", "reset; 900 A ping", 2001, "failed-renewal"),
        ("", "reset; 1400 A sets 2000", 3401, "missed-renewal"),
    ] {
        let steps =
            format!("{A_HOLDS}; 700 A {fault}; {expiry} A expires; 4000 B sets 2000; 4000 B holds");
        assert_names(setup, &steps, "belief-overlap", name);
    }
}

#[test]
fn an_error_is_not_taken_for_a_grant_if_a_further_attempt_is_refused() {
    for (after, name) in [
        ("B tries", "assumed-grant"),
        ("B tries@2", "error-as-grant"),
        ("B deletes", "error-as-grant"),
    ] {
        let steps = format!("0 B lose-request; 9 {after}; 9 B holds");
        assert_names("--nodes=3", &steps, "hold-without-grant", name);
    }
}

#[test]
fn a_late_answer_is_named_by_its_request() {
    let late = "A delay-reply 5000; 2601 A expires";
    let grant = format!("600 A sets 2000; 600 {late}; 5600 A holds");
    assert_names("fixed", &grant, "hold-after-expiry", "late-grant");
    let renewal = format!("{A_HOLDS}; 600 A sets 2000; 600 {late}; 5600 A writes A");
    assert_names("fixed", &renewal, "unlocked-write", "late-renewal");
}

#[test]
fn a_deleted_key_hides_no_defect_of_its_holder() {
    for (end, names) in [
        ("700 A is-refused; 700 A drops", "lost-grant"),
        (
            "700 A is-refused; 5000 A drops",
            "refused-renewal+lost-grant",
        ),
        ("700 A ping; 5000 A drops", "unwatched-key+lost-grant"),
    ] {
        let steps =
            format!("{A_HOLDS}; 9 A delete-key; 9 A is-forgotten; 9 B sets 2000; 9 B holds; {end}");
        assert_names("", &steps, "belief-overlap", names);
    }
}

#[test]
fn a_shutdown_does_not_excuse_a_release_during_the_work() {
    let steps = format!("{A_HOLDS}; 9 A shutdown; 9 A deletes; 9 B sets 2000; 9 B holds");
    assert_names("", &steps, "belief-overlap", "early-release");
}

#[test]
fn a_release_must_change_something() {
    for (release, name) in [
        ("A is-refused", "failed-release"),
        ("A shutdown; 600 A is-refused", "failed-release"),
        ("A error-reply; 600 A is-refused", "unretried-release"),
        ("A waits", "no-release"),
        ("A ping", "no-release"),
        ("A lose-request", ""),
        ("A is-refused; 700 A deletes", ""),
        // Two ways to keep a minimum holding time.
        ("A sets 900", ""),
        ("A waits; 1500 A deletes", ""),
    ] {
        let steps = format!("{A_HOLDS}; 600 A drops; 600 {release}; {B_TAKES_OVER}");
        assert_names("", &steps, "unreleased-lock", name);
    }
}

#[test]
fn a_grant_that_is_kept_alive_for_nobody_is_a_leak_without_a_waiter() {
    for (steps, name) in [
        ("1 A holds; 600 A drops; 11000 A sets 2000", "leaked-grant"),
        ("1 A cancel; 11000 A sets 2000", "unclaimed-grant"),
        ("1 A cancel; 2002 A expires", ""),
        ("1 A holds; 11000 A sets 2000", ""),
        // The release leaves a marker.
        ("1 A holds; 600 A drops; 600 A sets", ""),
    ] {
        let steps = format!("0 B cancel; 1 A sets 2000; {steps}; 12000 A waits");
        assert_names("lingering", &steps, "leaked-lock", name);
    }
}

#[test]
fn long_work_may_be_abandoned_only_if_it_was_never_done_or_after_a_fault() {
    for (first, second, name) in [
        ("writes A", "waits", "abandoned-work"),
        ("waits", "waits", ""),
        ("writes A", "shutdown", ""),
    ] {
        let steps = format!(
            "0 A locks; 0 A holds; 5000 A {first}; 5000 A drops; 5000 A deletes; \
             5800 A locks; 5800 A holds; 7600 A {second}; 7600 A drops"
        );
        assert_names("--rounds=2", &steps, "work-done", name);
    }
}

#[test]
fn without_a_key_a_broken_connection_is_not_blamed_on_the_library() {
    let steps = "0 A asks; 0 A holds; 9 A reset; 9 B asks; 9 B holds; 300 A drops";
    assert_finds("unobserved", steps, "belief-overlap:unknown");
    assert_names("unobserved", steps, "belief-overlap", "?");
    assert_names(
        "unobserved connection-bound",
        steps,
        "belief-overlap",
        "disconnected",
    );
}
