//! The questions under `Or`.

use super::{check, json, texts};
use crate::process::{shows, unwrapped};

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

#[test]
#[ignore = "slow"]
fn a_question_promises_a_pass_only_if_its_lines_pass() {
    let mut promises = 0;
    for (job, options) in [
        ("on message: lock; write status; unlock", ""),
        ("on schedule: lock; write status; unlock", ""),
        ("on schedule with retry: try lock; write a; unlock", ""),
        ("on message: write file; write checksum", ""),
        ("on request: lock; write status; unlock", ""),
        (
            "on message: lock; write status; unlock",
            "--property stale-overwrite",
        ),
    ] {
        let run = json(job, options);
        let questions = run["job"]["restatements"].as_array().unwrap();
        assert!(!questions.is_empty(), "{job}");
        let (_, report) = unwrapped(&check(job, options));
        let answers = Vec::from_iter(report.split("If so, the check ").skip(1));
        assert_eq!(answers.len(), questions.len(), "{report}");
        for (question, answer) in questions.iter().zip(answers) {
            let lines = texts(&question["jobs"]).join(" | ");
            let passes = check(&lines, options).status.success();
            assert_eq!(answer.starts_with("passes"), passes, "{lines}: {report}");
            promises += usize::from(passes);
        }
    }
    assert!(promises > 0);
}
