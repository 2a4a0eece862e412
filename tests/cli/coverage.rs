//! Reports list code that never executes, and flag vacuous proofs.

use std::fs;

use serde_json::Value;
use tempfile::TempDir;

use crate::process::{command, fencepost, stderr, stdout};

/// A store that never accepts a write. No client calls `steal`, and every release comes after the
/// lease has expired, because the work takes as long as a lease.
const SHUT: &str = r#"name    = "shut"
summary = "A store that never accepts a write"
source  = "A test"

[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 3

operation release
  if owner is caller
    owner = nobody

operation steal
  owner = nobody
'''

[service.store]
code = '''
state
  value: data
  open: yes/no = no

operation read
  read value

operation write
  refuse unless open
  write value
'''

[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: want
           retry lock.acquire
           hold
  load:    store.read
  save:    if store.write
             again: store.write
  done:    drop
           lock.release
'''
pace = "lockstep"

[adversary]
pauses = "any"
"#;

/// The properties about accepted writes.
const WRITE_PROPERTIES: [&str; 3] = ["stale-overwrite", "lost-update", "unlocked-write"];

const VACUOUS: &str = "no write is ever accepted in this model";

fn model_directory(model: &str) -> TempDir {
    let model_directory = tempfile::tempdir().unwrap();
    fs::write(model_directory.path().join("shut.toml"), model).unwrap();
    model_directory
}

fn check(model: &str, arguments: &[&str]) -> String {
    let model_directory = model_directory(model);
    let mut command = command(&[&["check", "shut.toml"], arguments].concat());
    let output = command
        .current_dir(model_directory.path())
        .output()
        .unwrap();
    let is_cut_off = arguments.contains(&"--max-states");
    assert_eq!(
        stderr(&output).is_empty(),
        !is_cut_off,
        "{}",
        stderr(&output)
    );
    stdout(&output)
}

fn run(model: &str, arguments: &[&str]) -> Value {
    let report = check(model, &[arguments, &["--format", "json"]].concat());
    let report: Value = serde_json::from_str(&report).unwrap();
    report["runs"][0].clone()
}

/// The model with a `[[variant]]` that expects its actual verdicts.
fn with_expectations() -> String {
    format!(
        "{SHUT}\n[[variant]]\nname = \"shut\"\n[variant.expect]\ngrant-overlap = \"proved\"\n\
         double-grant = \"proved\"\nbelief-overlap = \"violated\"\nstale-overwrite = \"proved\"\n\
         lost-update = \"proved\"\nfalse-rejection = \"violated\"\nunlocked-write = \"proved\"\n\
         belief-without-end = \"proved\"\nstuck-lock = \"proved\"\nwork-done = \"violated\"\n"
    )
}

/// The uncovered code, with line numbers.
fn expected() -> Vec<String> {
    let line = |code: &str| {
        let mut lines = SHUT.lines();
        let found = lines.position(|line| line.trim() == code);
        found.unwrap_or_else(|| panic!("no {code}")) + 1
    };
    vec![
        format!(
            "shut.toml:{}: `if owner is caller` always takes the same branch",
            line("if owner is caller")
        ),
        format!(
            "shut.toml:{}: `owner = nobody` is never reached",
            line("if owner is caller") + 1
        ),
        format!(
            "shut.toml:{}: `lock.steal` never happens",
            line("operation steal") + 1
        ),
        format!(
            "shut.toml:{}: `refuse unless open` always takes the same branch",
            line("refuse unless open")
        ),
        format!(
            "shut.toml:{}: `write value` is never reached",
            line("write value")
        ),
        format!(
            "shut.toml:{}: `save:    if store.write` always takes the same branch",
            line("save:    if store.write")
        ),
        format!(
            "shut.toml:{}: `again: store.write` is never reached",
            line("again: store.write")
        ),
    ]
}

#[test]
fn uncovered_code_is_listed_in_the_text_report() {
    let folded = format!(
        "Never taken in any execution: code on {} lines (--verbose shows where).\n",
        expected().len()
    );
    assert!(check(SHUT, &[]).contains(&folded));
    let text = check(SHUT, &["--verbose"]);
    let (_, list) = text
        .split_once("Never taken in any execution:\n")
        .unwrap_or_else(|| panic!("no list in: {text}"));
    let list: Vec<_> = list.lines().take_while(|line| !line.is_empty()).collect();
    let expected: Vec<_> = expected().iter().map(|line| format!("  {line}")).collect();
    assert_eq!(list, expected);
}

#[test]
#[ignore = "slow"]
fn uncovered_code_is_listed_in_the_json_report() {
    let found = run(SHUT, &[]);
    assert_eq!(found["never_taken"], serde_json::json!(expected()));
    for options in [
        &["--engine", "plain"][..],
        &["--no-reductions"],
        &["--threads", "3"],
        &["--engine", "stateright"],
    ] {
        let other = run(SHUT, options);
        assert_eq!(other["never_taken"], found["never_taken"], "{options:?}");
    }
}

#[test]
fn uncovered_code_is_listed_in_the_html_report() {
    let model_directory = model_directory(SHUT);
    let mut command = command(&["check", "shut.toml", "--report", "report"]);
    command
        .current_dir(model_directory.path())
        .output()
        .unwrap();
    let page = fs::read_to_string(model_directory.path().join("report/index.html")).unwrap();
    assert!(page.contains("Never taken in any execution:"), "{page}");
    for line in expected() {
        assert!(page.contains(&format!("<li>{line}</li>")), "no {line}");
    }

    assert_eq!(page.matches(VACUOUS).count(), WRITE_PROPERTIES.len());
}

/// Only the properties about writes are marked.
#[test]
fn a_proof_without_accepted_writes_is_marked_vacuous() {
    let text = check(SHUT, &[]).replace(|c: char| c.is_whitespace(), " ");
    let words: Vec<_> = text.split(' ').filter(|word| !word.is_empty()).collect();
    let text = words.join(" ");
    assert_eq!(
        text.matches(&format!("vacuous {VACUOUS}")).count(),
        2,
        "{text}"
    );
    let found = run(SHUT, &[]);
    for row in found["properties"].as_array().unwrap() {
        let name = row["name"].as_str().unwrap();
        let expected = if WRITE_PROPERTIES.contains(&name) {
            Value::from(VACUOUS)
        } else {
            Value::Null
        };
        assert_eq!(row["hollow"], expected, "{name}");
        if WRITE_PROPERTIES.contains(&name) {
            assert_eq!(row["verdict"], "proved", "{name}");
        }
    }
}

#[test]
fn an_expected_proof_without_accepted_writes_is_marked_vacuous() {
    let model = with_expectations();
    assert!(check(&model, &[]).contains("shut: UNKNOWN"));
    let xml = check(&model, &["--format", "junit"]);
    for property in WRITE_PROPERTIES {
        let sentence = format!("the proof of {property} is vacuous: {VACUOUS}");
        assert!(xml.to_lowercase().contains(&sentence), "{xml}");
    }
}

#[test]
fn no_proof_is_vacuous_if_writes_are_accepted() {
    let open = SHUT.replace("yes/no = no", "yes/no = yes");
    let found = run(&open, &[]);
    for row in found["properties"].as_array().unwrap() {
        assert_eq!(row["hollow"], Value::Null, "{}", row["name"]);
    }
    let never = found["never_taken"].to_string();
    assert!(!never.contains("write value"), "{never}");
    assert!(never.contains("`lock.steal` never happens"), "{never}");
    assert!(!check(&open, &[]).contains(VACUOUS));
}

/// An incomplete search cannot know that code is unreachable.
#[test]
fn a_cut_off_search_reports_no_coverage() {
    let found = run(SHUT, &["--max-states", "5"]);
    assert_eq!(found["complete"], false);
    assert_eq!(found["never_taken"], serde_json::json!([]));
    for row in found["properties"].as_array().unwrap() {
        assert_eq!(row["hollow"], Value::Null, "{}", row["name"]);
    }
    let text = check(SHUT, &["--max-states", "5"]);
    assert!(
        !text.contains("Never taken") && !text.contains(VACUOUS),
        "{text}"
    );
}

/// The study guide executes every line of the library's lock, store and client.
#[test]
#[ignore = "slow"]
fn the_study_guide_has_full_coverage() {
    for rule in ["off", "on", "reads"] {
        let output = fencepost(&["check", "--fencing", rule, "--format", "json"]);
        let report: Value = serde_json::from_slice(&output.stdout).unwrap();
        let found = &report["runs"][0];
        assert_eq!(found["never_taken"], serde_json::json!([]), "{rule}");
        for row in found["properties"].as_array().unwrap() {
            assert_eq!(row["hollow"], Value::Null, "{rule}: {}", row["name"]);
        }
    }
}

/// A procedure is inlined at each call site.
#[test]
fn a_procedure_is_covered_if_one_call_site_reaches_it() {
    let model = SHUT
        .replace(
            "code = '''\nloop",
            "code = '''\nprocedure look\n  store.read\n\nloop",
        )
        .replace("load:    store.read", "load:    look")
        .replace("again: store.write", "again: look");
    let text = check(&model, &["--verbose"]);
    assert!(text.contains("`save:    if store.write` always takes the same branch"));
    assert!(!text.contains("`store.read` is never reached"), "{text}");
}

#[test]
fn a_proof_without_a_reachable_effect_is_marked_vacuous() {
    let idle = "name = \"idle\"\nsummary = \"A job that nobody does\"\n[service.jobs]\ncode = '''\nstate\n  \
                due: id\n\noperation next\n  refuse if due is none\n  return due\n\noperation plan\n  due = fresh id\n\
                '''\n[client.worker]\ncopies = 2\ncode = '''\nloop\n  pick: retry job = jobs.next\n  run:  effect \
                backup for job\n'''\n";
    let found = run(idle, &[]);
    let row = &found["properties"][0];
    assert_eq!(row["name"], "duplicate-effect");
    assert_eq!(row["verdict"], "proved");
    assert_eq!(row["hollow"], "no `effect` is ever reached in this model");
}

/// A grant needs more messages in flight than the bound allows, so it may still be possible.
#[test]
fn a_bound_that_leaves_no_grant_gives_unknown_which_a_variant_can_expect() {
    let narrow = "name = \"narrow\"\nsummary = \"Room for one message\"\n[service.lock]\ncode = '''\nstate\n  \
                  owner: grant\n\noperation ping\n  return\n\noperation acquire\n  refuse unless owner is nobody\n  \
                  owner = caller for 6\n'''\n[client.worker]\ncopies = 2\ncode = '''\nloop\n  wait any\n  \
                  acquire: send lock.ping\n           lock.acquire within 2\n'''\n[network]\ndelay = \"any\"\n\
                  under-way = 1\n";
    let found = run(narrow, &[]);
    let row = &found["properties"][0];
    assert_eq!(row["verdict"], "unknown");
    assert!(row["undecided"].as_str().unwrap().contains("under-way"));
    let exit = |text: &str, verdict, args: &[&str]| {
        let text = format!(
            "{text}[[variant]]\nname = \"v\"\nexpect = {{ grant-overlap = '{verdict}', double-grant = '{verdict}' }}\n"
        );
        crate::process::check_text(&text, args)
            .status
            .code()
            .unwrap()
    };
    assert_eq!(exit(narrow, "proved within bounds", &[]), 3);
    assert_eq!(exit(narrow, "unknown", &[]), 0);
    let wider = narrow.replace("under-way = 1", "under-way = 2");
    assert_eq!(exit(&wider, "unknown", &[]), 1);
    assert_eq!(exit(&wider, "unknown", &["--max-states", "1"]), 3);
}
