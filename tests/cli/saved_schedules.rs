//! Counterexamples saved as schedules, and schedules with a `path`.

use std::assert_matches;
use std::fs;
use std::path::Path;
use std::process::Output;

use fencepost_schedule::ScheduleFile;
use fencepost_test_support::catalogue;
use fencepost_trace::describe_event;

use crate::process::{fencepost, stderr, stdout};

fn text(path: &Path) -> &str {
    path.to_str().unwrap()
}

/// Saves every counterexample of a check, and requires that each runs with the same steps and the same violation.
/// Returns their number.
pub(super) fn round_trip(arguments: &[&str]) -> usize {
    let directory = tempfile::tempdir().unwrap();
    for file in ["saved.toml", "saved.json"] {
        let file = directory.path().join(file);
        let output = fencepost(
            &[
                &["check", "--threads", "1", "--trace-out", text(&file)],
                arguments,
            ]
            .concat(),
        );
        assert_matches!(
            output.status.code(),
            Some(0 | 1),
            "{arguments:?}: {}",
            stderr(&output)
        );
    }
    let files = fs::read_dir(directory.path())
        .unwrap()
        .map(|it| it.unwrap().path());
    let schedules: Vec<_> = files
        .filter(|it| it.extension().unwrap() == "toml")
        .collect();
    for path in &schedules {
        let saved = fs::read_to_string(path).unwrap();
        let found: serde_json::Value =
            serde_json::from_slice(&fs::read(path.with_extension("json")).unwrap()).unwrap();
        let execution = ScheduleFile::read(path).and_then(|it| it.run(&[]));
        let trace = execution
            .unwrap_or_else(|errors| panic!("{}\n{saved}", errors[0]))
            .trace;
        let steps = (0..trace.steps.len())
            .map(|it| serde_json::json!([trace.steps[it].tick, describe_event(&trace, it)]));
        let expected = found["steps"]
            .as_array()
            .unwrap()
            .iter()
            .map(|it| serde_json::json!([it["tick"], it["event"]]));
        assert_eq!(
            steps.collect::<Vec<_>>(),
            expected.collect::<Vec<_>>(),
            "{saved}"
        );
        assert_eq!(
            serde_json::json!(trace.loop_from),
            found["loop_from"],
            "{saved}"
        );
        let report = stdout(&fencepost(&["run", text(path)]));
        let words: Vec<_> = report.split_whitespace().collect();
        let is_verdict = |it: &[&str]| {
            it[0] == found["property"] && ["violated,", "tolerated,", "reached,"].contains(&it[1])
        };
        assert!(
            words.windows(2).any(is_verdict),
            "{}\n{report}",
            found["property"]
        );
    }
    schedules.len()
}

#[test]
#[ignore = "slow"]
fn counterexamples_of_the_cases_run_again() {
    let is_case = |name: &&String| Path::new(&format!("models/cases/{name}.toml")).exists();
    let cases = catalogue::entries().iter().map(|it| &it.0).filter(is_case);
    for name in cases {
        assert!(round_trip(&[name]) > 0, "{name}");
    }
}

#[test]
#[ignore = "slow"]
fn loops_run_again() {
    for (model, variant, property) in [
        ("setnx-then-expire", "as-reported", "stuck-lock"),
        ("lease-shorter-than-the-work", "as-reported", "work-done"),
        ("waiter-overtaken", "reported", "starvation"),
        ("watch-begins-too-late", "as-reported", "belief-without-end"),
    ] {
        assert_eq!(
            round_trip(&[model, "--variant", variant, "--property", property]),
            1
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_write_under_a_grant_from_an_earlier_round_is_stale_again() {
    let arguments = [
        "success-before-the-record",
        "--variant",
        "as-reported",
        "--property",
        "stale-overwrite",
    ];
    assert_eq!(round_trip(&arguments), 1);
}

#[test]
#[ignore = "slow"]
fn timed_counterexamples_run_again() {
    let timed = [
        "--fencing",
        "off",
        "--set",
        "time.step=10ms",
        "--set",
        "lock.ttl=30s",
    ];
    assert_eq!(round_trip(&timed), 4);
}

#[test]
fn a_model_file_is_found_from_the_directory_of_the_schedule() {
    assert_eq!(round_trip(&["tests/cli/models/timed-out.toml"]), 1);
    assert!(round_trip(&["tests/cli/models/release-of-another-session.toml"]) > 0);
}

#[test]
fn a_saved_path_passes_in_the_repaired_model() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("bug.toml");
    fencepost(&[
        "check",
        "--fencing",
        "off",
        "--property",
        "stale-overwrite",
        "--trace-out",
        text(&file),
    ]);
    assert_eq!(fencepost(&["run", text(&file)]).status.code(), Some(1));
    let fenced = fencepost(&["run", text(&file), "--fencing", "on", "--verbose"]);
    assert_eq!(fenced.status.code(), Some(0), "{}", stderr(&fenced));
    assert!(
        stdout(&fenced).contains("call: store.write(token = 1): refused"),
        "{}",
        stdout(&fenced)
    );
}

#[test]
fn the_model_is_not_overwritten() {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("model.toml");
    fs::copy("tests/cli/models/timed-out.toml", &file).unwrap();
    let output = fencepost(&[
        "check",
        text(&file),
        "--property",
        "no-timeout",
        "--trace-out",
        text(&file),
    ]);
    assert!(
        stderr(&output).contains("would overwrite a model"),
        "{}",
        stderr(&output)
    );
    assert!(
        fs::read_to_string(&file)
            .unwrap()
            .contains("[service.lock]")
    );
}

fn run(lines: &str) -> Output {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("schedule.toml");
    fs::write(&file, format!("model = \"study-guide\"\n{lines}")).unwrap();
    fencepost(&["run", text(&file)])
}

#[test]
#[ignore = "slow"]
fn a_path_that_the_model_does_not_have_is_an_error() {
    for (lines, expected) in [
        (
            "path = [\"0 A runs write\"]",
            "at tick 0, the event `A runs write` cannot happen",
        ),
        (
            "path = [\"0 A runs acquire\", \"2 A runs read\"]",
            "time cannot pass from tick 1 to tick 2",
        ),
        (
            "path = [\"1 A runs acquire\", \"0 B runs acquire\"]",
            "tick 0 comes after tick 1",
        ),
        (
            "loop = [\"0 A runs acquire\", \"1 time passes\"]",
            "the loop does not return",
        ),
        ("path = []\nuntil = 3", "cannot have `until`"),
        (
            "variant = \"nothing\"\npath = []",
            "the model has no variant",
        ),
    ] {
        let output = run(lines);
        assert_eq!(output.status.code(), Some(2), "{lines}");
        assert!(stderr(&output).contains(expected), "{}", stderr(&output));
    }
}

/// A job's `duplicate-effect` is a property of its own, although a built-in property has the same name.
#[test]
fn a_saved_job_still_fails_if_its_violated_property_is_selected() {
    let schedule = "tests/cli/released/0.13.0/schedules/pending-rows.toml";
    let run = ["run", schedule, "--property", "duplicate-effect"];
    let output = crate::process::fencepost_in(crate::REPOSITORY, &run);
    assert_eq!(output.status.code(), Some(1), "{}", stdout(&output));
}

#[test]
fn a_schedule_in_new_directories_names_its_model_by_a_relative_path() {
    let model = super::fixtures::model("soundness/deadline-beside-urgent-rule");
    let directory = crate::process::directory_with(&[("m.toml", &model)]);
    let line = "check m.toml --property duplicate-effect --trace-out new/deeper/saved.toml";
    let output = crate::process::run_in(&directory, line);
    assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
    let saved = fs::read_to_string(directory.path().join("new/deeper/saved.toml")).unwrap();
    assert!(saved.contains("\"../../m.toml\""), "{saved}");
}
