//! A holder must not act on a read whose value another holder has replaced.

use super::fixtures::{assert_check, named};
use crate::process::{check_text, shows};

const VIOLATED: &str = "stale-decision violated";

/// The model in which each worker takes these steps under the lock. Each step gets a label, unless it is indented or
/// continues an `either`.
fn with_work(steps: &[&str]) -> String {
    let lines = steps.iter().enumerate().map(|(at, step)| {
        if step.starts_with(' ') || *step == "or" {
            format!("          {step}")
        } else {
            format!("    s{at}:   {step}")
        }
    });
    named("decisions").replace("    WORK", &Vec::from_iter(lines).join("\n"))
}

#[track_caller]
fn assert_stale(steps: &[&str]) {
    assert_check(&with_work(steps), 1, &[VIOLATED]);
}

#[track_caller]
fn assert_safe(steps: &[&str]) {
    assert_check(&with_work(steps), 0, &[]);
}

#[test]
fn a_decrement_after_a_test_of_the_stock_can_oversell() {
    let cause = ["replaces that value", "still writes based on the old value"];
    assert_check(&with_work(&["db.get-a", "db.add-to-a"]), 1, &cause);
    assert_stale(&["db.get-a", "db.add-to-copy"]);
    assert_stale(&["db.get-a", "send db.add-to-a"]);
    assert_stale(&["if not db.a-exists", "  insert: db.add-to-a"]);
    // Neither another write nor a first decrement makes the read current.
    assert_stale(&[
        "db.fenced-get(token)",
        "if db.fenced-log(token)",
        "  sell: db.add-to-a",
    ]);
    assert_stale(&["v = db.get-a", "if db.put-a(v)", "  more: db.add-to-a"]);
    // The new holder's read is replaced by the old holder's late write.
    assert_stale(&["db.get-a", "db.fenced-add(token)"]);
}

#[test]
fn a_decrement_after_the_unlock_or_in_a_started_thread_can_oversell() {
    let late =
        with_work(&["db.get-a"]).replace("lock.release", "lock.release\n    sell: db.add-to-a");
    assert_check(&late, 1, &[VIOLATED]);
    let thread = with_work(&["db.get-a", "start sale", "wait until sale is stopped"]).replace(
        "thread main",
        "thread sale, stopped\n  sell: db.add-to-a\nthread main",
    );
    assert_check(&thread, 1, &[VIOLATED]);
}

#[test]
fn a_version_column_on_one_of_two_rows_allows_write_skew() {
    let write = ["either", "  db.put-a(x)", "or", "  db.put-b(y)"];
    assert_stale(&[&["x = db.get-a", "y = db.get-b"], &write[..]].concat());
    assert_stale(&[&["x, y = db.get-both"], &write[..]].concat());
}

#[test]
fn a_payment_before_the_debit_can_pay_twice_from_one_balance() {
    let withdrawal = with_work(&["v = db.get-a", "bank.pay", "db.put-a(v)"]);
    let advice = [
        "still performs the effect payout",
        "Commit the decision with a conditional write first",
    ];
    assert_check(&withdrawal, 1, &advice);
    assert_stale(&[
        "if db.fenced-get(token)",
        "  pay: bank.pay",
        "  save: db.fenced-put(token)",
    ]);
    assert_stale(&["v = db.get-a", "effect mail for token", "db.put-a(v)"]);
    assert_stale(&["v = db.get-a", "db.put-a(v)", "bank.pay"]);
    assert_stale(&[
        "db.fenced-get(token)",
        "if db.fenced-log(token)",
        "  pay: bank.pay",
        "  save: db.fenced-put(token)",
    ]);
}

#[test]
fn conditional_writes_that_cover_every_read_are_safe() {
    assert_safe(&["v = db.get-a", "db.put-a(v)"]);
    assert_safe(&["v = db.get-a", "db.update-a(v)"]);
    assert_safe(&["x = db.get-a", "y = db.get-b", "db.put-both(x, y)"]);
    assert_safe(&["x = db.get-a", "db.put-a(x)", "y = db.get-b", "db.put-b(y)"]);
    assert_safe(&["if db.fenced-get(token)", "  sell: db.fenced-add(token)"]);
}

#[test]
fn a_payment_after_a_successful_debit_is_safe() {
    assert_safe(&["v = db.get-a", "if db.put-a(v)", "  pay: bank.pay"]);
    assert_safe(&[
        "v = db.get-a",
        "if db.put-a(v)",
        "  pay: bank.pay",
        "  note: db.add-to-b",
    ]);
    assert_safe(&[
        "x, y = db.get-both",
        "either",
        "  done = db.put-a-if-both(x, y)",
        "or",
        "  done = db.put-b-if-both(x, y)",
        "if done",
        "  bank.pay",
    ]);
}

#[test]
fn a_later_read_replaces_an_earlier_read() {
    assert_safe(&["db.get-a", "v = db.get-a", "db.put-a(v)"]);
    assert_safe(&[
        "loop",
        "  load: v = db.get-a",
        "  save: if db.put-a(v)",
        "          break",
        "bank.pay",
    ]);
    let conditional = with_work(&["db.get-a", "db.take-if-left"]);
    shows(
        &check_text(&conditional, &["--accept", "work-done,false-rejection"]),
        0,
        &[],
    );
}

#[test]
fn a_refusal_that_the_worker_ignores_is_no_new_read() {
    let options = ["--property", "stale-decision"];
    let check = |steps: &[&str], code| {
        let model = with_work(steps).replace("left:      0..2 = 2", "left: 0..1 = 1");
        shows(&check_text(&model, &options), code, &["stale-decision"]);
    };
    check(&["db.get-a", "db.take-if-left", "bank.pay"], 1);
    check(&["db.get-a", "db.take-if-left", "db.add-to-b"], 1);
    let logged = ["if not db.take-if-left", "  log: wait 1", "bank.pay"];
    check(&[&["db.get-a"], &logged[..]].concat(), 1);
    check(&["db.get-a", "if db.take-if-left", "  pay: bank.pay"], 0);
    // A refund of the deposit relies on the refusal, which is current.
    check(
        &["db.get-a", "if not db.take-if-left", "  undo: bank.pay"],
        0,
    );
}

#[test]
fn a_blind_write_relies_on_a_read_whose_answer_is_used() {
    assert_stale(&["if not db.a-exists", "  insert: db.fenced-replace(token)"]);
    assert_stale(&[
        "found = db.a-exists",
        "if not found",
        "  db.fenced-replace(token)",
    ]);
    assert_safe(&[
        "if db.fenced-get(token)",
        "  save: db.fenced-replace(token)",
    ]);
}

#[test]
fn a_read_on_which_nothing_relies_is_safe() {
    assert_safe(&["db.add-to-a", "db.get-a"]);
    assert_safe(&["db.get-b", "db.add-to-a"]);
    assert_safe(&["db.get-a", "db.fenced-replace(token)"]);
    let outside = with_work(&["db.add-to-a"]).replace("wait any", "wait any\n    peek: db.get-a");
    assert_check(&outside, 0, &[]);
}

#[test]
#[ignore = "slow"]
fn all_engines_and_networks_give_the_same_verdict() {
    let stale = with_work(&["if not db.a-exists", "  insert: db.add-to-a"]);
    let safe = with_work(&["v = db.get-a", "if db.put-a(v)", "  pay: bank.pay"]);
    for (model, code) in [(stale, 1), (safe, 0)] {
        for options in [
            "--engine plain",
            "--engine stateright",
            "--no-reductions",
            "--set network.db.delay=1",
            "--set time.step=100ms --set lock.ttl=5s",
        ] {
            let options = Vec::from_iter(
                ["--property", "stale-decision"]
                    .into_iter()
                    .chain(options.split(' ')),
            );
            shows(&check_text(&model, &options), code, &["stale-decision"]);
        }
    }
}

#[test]
fn a_model_can_have_its_own_property_of_that_name() {
    let own = "\n[property.stale-decision]\nalways = 'db.left is 2'\n";
    assert_check(&(with_work(&["v = db.get-a", "db.put-a(v)"]) + own), 0, &[]);
    assert_check(&(with_work(&["db.take-if-left"]) + own), 1, &[VIOLATED]);
    // The built-in property is then not proved, so it cannot excuse the stale write.
    let oversold = with_work(&["db.get-a", "db.add-to-a"]) + own;
    assert_check(&oversold, 1, &["stale-overwrite violated"]);
}
