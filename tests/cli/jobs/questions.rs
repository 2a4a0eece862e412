//! The questions under `Or`.

use super::{check, json, texts};
use crate::process::shows;

#[test]
fn a_restatement_is_a_question_and_never_the_fix() {
    for (jobs, question, restated) in [
        (
            "on schedule: try lock; read orders; call ship with key; write orders if unchanged; unlock",
            "Does the job skip its work once `write orders if unchanged` is done?",
            "read pending orders",
        ),
        (
            "on message: lock in database; read incidents; insert incidents; unlock",
            "Does the job skip its work once `insert incidents` is done? If so, the check passes",
            "read pending incidents",
        ),
        (
            "on schedule: try lock; skip if done; write assets; mark done; unlock",
            "Does every worker store the same value with `write assets`? If so, the check passes",
            "set assets",
        ),
        (
            "on message: lock; read orders; write orders; unlock",
            "Does the job skip its work once `write orders` is done?",
            "read pending orders; write orders",
        ),
        (
            "on schedule: try lock; write a; write b; unlock",
            "Does every worker store the same value with `write a` and `write b`?",
            "set a; set b",
        ),
        (
            "on request: lock cart; read cart in redis; write cart; unlock",
            "Does the job only add an amount to `cart`",
            "lock cart; increment cart in redis; unlock",
        ),
        (
            "on request: read parent; insert child | on request: delete parent and delete child",
            "Is `insert child` independent of `parent`?",
            "insert child; read parent",
        ),
        (
            "on request: lock; write log; unlock",
            "Does `write log` add a new row?",
            "insert log",
        ),
    ] {
        shows(&check(jobs, ""), 1, &[question, restated]);
        let fix = json(jobs, "")["job"]["fix"]["jobs"].to_string();
        assert!(!fix.contains(restated), "{fix}");
    }
}

#[test]
fn a_report_asks_at_most_two_questions_and_the_same_value_first() {
    let run = json("on message: try lock; write assets; unlock", "");
    let questions = run["job"]["restatements"].as_array().unwrap();
    assert_eq!(questions.len(), 2, "{questions:?}");
    let first = &json("on request: lock; write assets; unlock", "")["job"]["restatements"][0];
    assert_eq!(
        texts(&first["jobs"]),
        ["on request: lock; set assets; unlock"]
    );
}

#[test]
fn a_report_never_suggests_leaving_out_a_call() {
    for job in [
        "on request: call quote; write price",
        "on message: call charge; insert orders",
    ] {
        for question in json(job, "")["job"]["restatements"].as_array().unwrap() {
            assert!(question["jobs"].to_string().contains("call"), "{question}");
        }
    }
}
