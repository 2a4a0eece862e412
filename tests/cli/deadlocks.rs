//! `Cause` names the cycle of a deadlock, and `Fix` advises one order of the locks.

use super::fixtures::named;
use crate::process::{check_text, field, run, shows};

const ONE_ORDER: &str = "(not checked): Make all clients take their locks in the same order";
const OPPOSITE: &str = r#"{ name = "A", from = 1, to = 2 }, { name = "B", from = 2, to = 1 }"#;
const CYCLE: &str = "A holds redis.lock[1] and waits for redis.lock[2]; \
                     B holds redis.lock[2] and waits for redis.lock[1]: a deadlock";
const REFUSES: &str = "refuse unless lock[account] is nobody";

fn with_leases() -> String {
    named("transfer-both")
}

fn without_leases() -> String {
    with_leases()
        .replace(" for ttl", "")
        .replace("[parameter]\nttl = 12\n", "")
}

#[track_caller]
fn assert_deadlock(model: &str, property: &str, cycle: &str) -> String {
    let output = check_text(model, &["--property", property]);
    let report = shows(&output, 1, &[cycle, ONE_ORDER]);
    for wrong in ["expiry", "with `indefinitely`"] {
        assert!(!report.contains(wrong), "{report}");
    }
    report
}

#[track_caller]
fn assert_no_deadlock(model: &str, property: &str) -> String {
    let report = shows(&check_text(model, &["--property", property]), 1, &["Cause"]);
    assert!(
        !report.contains("deadlock") && !report.contains("the same order"),
        "{report}"
    );
    report
}

#[test]
fn opposite_orders_deadlock_for_ever_without_leases() {
    let blocks = without_leases().replace(REFUSES, "wait until lock[account] is nobody");
    for model in [without_leases(), blocks] {
        for property in ["stuck-lock", "leaked-lock", "work-done"] {
            assert_deadlock(&model, property, &format!("{CYCLE}."));
        }
    }
}

#[test]
fn a_cycle_can_have_three_clients() {
    let ring = r#"{ name = "A", from = 1, to = 2 }, { name = "B", from = 2, to = 3 }, { name = "C", from = 3, to = 1 }"#;
    let model = without_leases()
        .replace(OPPOSITE, ring)
        .replace("1..2", "1..3");
    let cycle = "A holds redis.lock[1] and waits for redis.lock[2]; B holds redis.lock[2] and waits for redis.lock[3]; \
                 C holds redis.lock[3] and waits for redis.lock[1]: a deadlock.";
    assert_deadlock(&model, "stuck-lock", cycle);
}

#[test]
fn leases_turn_the_deadlock_into_harm() {
    let cycle = format!("{CYCLE}, until a lease expires.");
    for property in ["stale-overwrite", "lost-update", "belief-overlap"] {
        assert_deadlock(&with_leases(), property, &cycle);
    }
    let timed = with_leases().replace("ttl = 12", "ttl = \"2s\"\n[time]\nstep = \"100ms\"");
    let report = assert_deadlock(&timed, "lost-update", &cycle);
    assert!(!report.contains("fencepost margin"), "{report}");
}

#[test]
fn one_order_is_the_repair() {
    let ordered = r#"{ name = "A", from = 1, to = 2 }, { name = "B", from = 1, to = 2 }"#;
    let [endless, expiring] =
        [without_leases(), with_leases()].map(|model| model.replace(OPPOSITE, ordered));
    shows(&check_text(&endless, &[]), 0, &[]);
    shows(&check_text(&expiring, &[]), 0, &[]);

    let crashes = endless + "[adversary.worker]\ncrash = 1\n";
    let report = assert_no_deadlock(&crashes, "stuck-lock");
    assert!(field(&report, "Fix").unwrap().contains("Set an expiry"));
}

#[test]
fn clients_that_give_up_their_first_lock_are_in_no_deadlock() {
    let backs_off = with_leases().replace(
        "retry redis.acquire(to)",
        "if not redis.acquire(to)\n             wait 13\n             go to release",
    );
    assert_no_deadlock(&backs_off, "belief-overlap");
}

#[test]
fn no_order_helps_two_readers_that_upgrade() {
    let output = run("check docs/examples/upgrade.toml --variant default --property stuck-lock");
    let report = shows(&output, 1, &[": a deadlock."]);
    assert!(!report.contains("usual fix"), "{report}");
}
