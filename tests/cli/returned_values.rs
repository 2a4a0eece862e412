//! What a client can do with the values of a call. Each error's advice is followed, and must lead to the right verdict.

use super::fixtures::{assert_check, model};
use crate::process::{check_text, shows};

/// A service whose `position` refuses, or returns any of 0 to 6.
const LOG: &str = "state\n  tip: 0..6 = any\n  closed: yes/no = any\n\
    operation position\n  refuse if closed\n  return tip";

const TEST_A_LOCAL: &str = "assign it to an undeclared variable (`result = …`), test `if result is none`, \
    and then copy `result` to the declared variable";

fn with_code(service: &str, client: &str) -> String {
    format!(
        "name = 'm'\n[service.log]\ncode = '''\n{service}\n'''\n[client.c]\ncode = '''\n{client}\n'''\n"
    )
}

#[track_caller]
fn assert_one_error(model: &str, phrases: &[&str]) {
    let text = shows(&check_text(model, &[]), 2, phrases);
    assert_eq!(text.matches("error: ").count(), 1, "{text}");
}

/// Asserts that `value` is at most `highest` after the client's code, and that it can be as high.
#[track_caller]
fn assert_highest(client: &str, value: &str, highest: u8) {
    let asserting = |bound| with_code(LOG, &format!("{client}\nassert {value} <= {bound}"));
    assert_check(&asserting(highest), 0, &[]);
    assert_check(&asserting(highest - 1), 1, &["assertions violated"]);
}

#[test]
fn a_number_that_can_be_none_gets_the_same_advice_with_and_without_a_test() {
    let stored = "state\n  slot: 0..6\nslot = log.position\nassert slot <= 6";
    for (client, title) in [
        (stored, "`none` is stored where a number is required"),
        (
            &format!("{stored}\nif slot is none\n  stop"),
            "a number is never `none`",
        ),
        (
            "n = log.position\nassert n * 2 <= 12",
            "a number that cannot be `none`",
        ),
    ] {
        assert_one_error(&with_code(LOG, client), &[title, TEST_A_LOCAL]);
    }
    let advised =
        "state\n  slot: 0..6\nresult = log.position\nif result is none\n  stop\nslot = result";
    assert_highest(advised, "slot * 2", 12);
}

#[test]
fn a_sum_with_the_answer_of_a_failed_call_asks_for_a_test() {
    let text = with_code(LOG, "n = log.position\nassert n + 1 <= 7");
    assert_one_error(
        &text,
        &[
            "`none` is used in an addition or a subtraction",
            "test `if x is none` first",
        ],
    );
}

#[test]
fn a_record_that_can_be_none_gets_a_test_that_applies_to_records() {
    let record = "record row\n  tip: 0..6\n";
    let service = format!(
        "{record}{}",
        LOG.replace("return tip", "return row(tip: tip)")
    );
    let check = |client| with_code(&service, &format!("{record}state\n  kept: row\n{client}"));
    let test = "if call was refused or call timed out";
    for client in [
        "kept = log.position\nassert kept.tip <= 6",
        "kept = log.position\nassert kept is not none",
    ] {
        assert_one_error(&check(client), &[test]);
    }
    let advised =
        format!("result = log.position\n{test}\n  stop\nkept = result\nassert kept.tip <= 6");
    assert_check(&check(&advised), 0, &[]);
}

#[test]
fn a_local_that_is_computed_from_itself_is_told_to_take_another_name() {
    let asked = "n = log.position\nif n is none\n  stop";
    for value in ["n + 1", "1 + n", "n + 1 if n < 6 else 0"] {
        let text = with_code(LOG, &format!("{asked}\nn = {value}\nassert n <= 7"));
        let advice = format!("`new-n = {value}`");
        let phrases = ["the range of `n`", &advice, "`n: 0..9`", TEST_A_LOCAL];
        assert_one_error(&text, &phrases);
    }
    assert_highest(&format!("{asked}\nnew-n = n + 1"), "new-n", 7);
}

#[test]
fn the_local_without_a_bound_is_named_and_not_what_is_computed_from_it() {
    for client in [
        "retry n = log.position\nloop\n  m = n\n  assert m < 9\n  n = n + 1\n  wait 1",
        "state\n  t: timer\nretry n = log.position\nn = n + 1\nstart t for n\nwait until t is over",
    ] {
        assert_one_error(&with_code(LOG, client), &["the range of `n`"]);
    }
}

#[test]
fn a_declared_bound_is_checked_while_counting() {
    let counting = |times: u8| {
        format!(
            "state\n  n: 0..9\nresult = log.position\nif result is none\n  stop\nn = result\n\
             repeat {times}\n  n = n + 1"
        )
    };
    assert_highest(&counting(3), "n", 9);
    let overflowing = with_code(LOG, &format!("{}\nassert n >= 0", counting(4)));
    assert_one_error(&overflowing, &["10 is outside the bounds 0..9"]);
}

#[test]
fn yes_or_no_is_returned_beside_another_value_on_every_network() {
    let delayed = model("soundness/yes-no-among-values");
    let instant = delayed.replace("delay        = [1, 2]", "");
    let timed = delayed.replace("[1, 2]", "['1s', '2s']");
    let timed = timed.replace("every 1", "every 1s") + "[time]\nstep = '10ms'";
    for text in [&delayed, &instant, &timed] {
        let expectations = text
            .lines()
            .filter_map(|line| line.strip_prefix("# expect "));
        let expectations: Vec<_> = expectations.collect();
        assert_eq!(expectations.len(), 6);
        for expectation in expectations {
            let (property, verdict) = expectation.split_once(": ").unwrap();
            let code = i32::from(verdict == "violated");
            shows(&check_text(text, &["--property", property]), code, &[]);
        }
    }
}

#[test]
fn yes_or_no_is_no_wherever_another_value_would_be_none() {
    let client = "expired = yes\nask: n, expired = log.get\nassert expired is no";
    for (body, code) in [
        ("refuse if off\n  return 1, yes", 0),
        ("if off\n    return 1, none\n  return 1, yes", 0),
        ("if off\n    refuse\n  else\n    return 1, yes", 0),
        ("refuse unless off\n  return 1, yes", 1),
    ] {
        // A parameter makes code unreachable on loading, and a variable only in the search.
        let service = format!("operation get\n  {body}");
        let with_parameter = with_code(&service, client) + "[parameter]\noff = true";
        let with_variable = with_code(&format!("state\n  off: yes/no = yes\n{service}"), client);
        for text in [with_parameter, with_variable] {
            shows(&check_text(&text, &["--property", "assertions"]), code, &[]);
        }
    }
}

#[test]
fn a_write_from_the_snapshot_of_another_value_is_told_to_keep_a_copy() {
    let cache = |entry: &str, set: &str, refresh: &str| {
        format!(
            "name = 'm'\n[service.db]\ncode = '''\nstate\n  row: data\n\
             operation update\n  read row\n  write row\n  return row\n'''\n\
             [service.cache]\ncode = '''\nstate\n  {entry}\n\
             operation get\n  return entry\noperation set(x: copy of db.row)\n  {set}\n'''\n\
             [client.c]\ncode = '''\nsave: x = db.update\nfill: cache.set(x)\n\
             again: x = db.update\n{refresh}\nwait 1\nlook: y = cache.get\nserve y\n'''\n"
        )
    };
    let refresh = "refresh: cache.set(x)";
    assert_one_error(
        &cache("entry: data", "write entry from x", refresh),
        &[
            "this is a snapshot of `db.row`, not of `cache.entry`",
            "declare `entry: copy of db.row` and write `entry = x`",
        ],
    );
    for (refresh, code) in [(refresh, 0), ("", 1)] {
        let text = cache("entry: copy of db.row", "entry = x", refresh);
        shows(&check_text(&text, &["--property", "stale-read"]), code, &[]);
    }
}
