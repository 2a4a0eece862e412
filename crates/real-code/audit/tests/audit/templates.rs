//! Messages that a logger writes as a template, with its values beside it.

use fencepost_audit::Verdict::{NotSeen, Violated};
use serde_json::json;

use crate::profiles::{files, verdict};
use crate::read;

#[test]
fn logback_keeps_the_names_of_locks_in_its_arguments() {
    let [first, second] = [
        include_str!("../logs/logback-a.jsonl"),
        include_str!("../logs/logback-b.jsonl"),
    ];
    let wrappers: [fn(&str) -> String; 3] = [
        str::to_owned,
        |line| json!({"log": line}).to_string(),
        |line| format!("2027-01-05T02:55:00Z stdout F {line}"),
    ];
    for wrap in wrappers {
        let wrapped = |log: &str| String::from_iter(log.lines().map(|line| wrap(line) + "\n"));
        for (lock, expected) in [("billing", NotSeen), ("report", Violated)] {
            let second = wrapped(&second.replace("billing", lock));
            let history = files(&[("a", &wrapped(first)), ("b", &second)]);
            assert_eq!(verdict(&history), expected, "{second}");
        }
    }
}

#[test]
fn each_form_of_a_message_names_the_lock_or_is_refused() {
    let line = |fields: &str| {
        format!(r#"{{"timestamp":1799117667569,{fields}}}"#)
            .replace("REST", ", lock will be held at most until")
    };
    for (fields, lock) in [
        (r#""formattedMessage":"Locked 'job'REST""#, "job"),
        (
            r#""message":"Locked '{}'REST {}","formattedMessage":"Locked 'job'REST""#,
            "job",
        ),
        (r#""arguments":[7],"message":"Locked '{}'REST {}""#, "7"),
        (
            r#""message":"Locked '{}'REST {}","arguments":["a{}",null]"#,
            "a{}",
        ),
        (
            r#""message":"\\{} Locked '{}'REST","arguments":["job"]"#,
            "job",
        ),
        (
            r#""@mt":"Locked '{Name:l}'REST {Other}","Name":"job""#,
            "job",
        ),
    ] {
        let history = read(line(fields)).unwrap();
        assert_eq!(history.event(0).lock.unwrap(), lock, "{fields}");
    }
    let error = read(line(r#""message":"Locked '{}'REST {}""#)).unwrap_err();
    assert!(
        error.message.contains("a template without its values"),
        "{error}"
    );
}
