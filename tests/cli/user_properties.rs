//! User properties in every command, report format and entry point.

use std::assert_matches;
use std::fs;
use std::process::Output;

use fencepost::{Checker, ErrorKind, Property, Verdict};
use fencepost_loader::template;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::process::{check_text, run_in, stderr, stdout};
use crate::schema::assert_valid;

/// Two clients each borrow from a pool once, for more than one tick. No built-in property applies.
pub(crate) const POOL: &str = r#"name = "pool"
parameter.size = 2
[service.pool]
code = """
state
  used: 0..2
operation borrow
  refuse if used >= size
  used = used + 1
  assert used < 2
operation restore
  used = used - 1
"""
[client.worker]
copies = 2
code = """
wait any
borrow: retry pool.borrow
wait 3
restore: pool.restore
"""
[property]
exclusive.always = "pool.used <= 1"
full.reachable = "pool.used >= 2"
prompt = { whenever = "pool.used > 0", eventually = "pool.used < 1", within = 1 }
reused = { whenever = "pool.used < 1", eventually = "pool.used > 0" }
"#;

const VARIANTS: &str = r#"
[[variant]]
name = "two"
expect = { assertions = "violated", exclusive = "violated", full = "reached", prompt = "violated", reused = "violated" }
[[variant]]
name = "one"
set.size = 1
expect = { assertions = "proved", exclusive = "proved", full = "unreachable", prompt = "violated", reused = "violated" }
"#;

fn directory(model: &str) -> TempDir {
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("model.toml"), model).unwrap();
    directory
}

/// Asserts the exit code, and that the output has these parts, ignoring line breaks and padding.
#[track_caller]
fn assert_output(output: &Output, code: i32, parts: &[&str]) {
    let text = stdout(output) + &stderr(output);
    assert_eq!(output.status.code(), Some(code), "{text}");
    let flat = text.split_whitespace().collect::<Vec<_>>().join(" ");
    for part in parts {
        assert!(flat.contains(part), "no {part:?} in\n{text}");
    }
}

#[test]
fn one_report_has_all_verdicts_with_values_and_locations() {
    assert_output(
        &check_text(POOL, &["--verbose"]),
        1,
        &[
            "pool: FAILED (violated: assertions, exclusive, prompt, reused)",
            "full reached",
            "5 searches",
            "used = 2.",
            "The condition is at model.toml:10.",
            "`pool.used <= 1` is false: pool.used = 2.",
            "The condition is at model.toml:23.",
            "fencepost explore model.toml --property exclusive",
        ],
    );
}

#[test]
fn a_missed_deadline_is_marked_although_only_time_passes() {
    assert_output(
        &check_text(POOL, &["--property", "prompt"]),
        1,
        &["<-- violates prompt", "From tick 0"],
    );
}

/// The template's lock is unfair: a holder can take it again between two polls of the other client.
#[test]
fn starvation_is_checked_only_if_requested_or_expected() {
    let template = template::text("t");
    let model =
        template.split_once("[adversary]").unwrap().0.to_owned() + "[[variant]]\nname = 'v'\n";
    let expecting = format!("{model}expect.starvation = 'violated'");
    let (variant, named) = (["--variant", "v"], ["--property", "starvation"]);
    assert_output(&check_text(&model, &variant), 0, &["passed"]);
    assert_output(
        &check_text(&expecting, &variant),
        1,
        &[
            "FAILED (violated: starvation)",
            "The lock fails: a running client asks",
        ],
    );
    assert_output(
        &check_text(&model, &named),
        1,
        &["NOT AS EXPECTED", "counterexample to starvation"],
    );
    assert_output(&check_text(&expecting, &named), 0, &["as expected"]);
}

#[test]
fn exit_codes_follow_the_selected_property() {
    let home = directory(POOL);
    for (options, code, part) in [
        ("exclusive --set size=1", 0, "pool: passed"),
        ("full", 0, "an example of full"),
        ("full --set size=1", 1, "FAILED (unreachable: full)"),
        (
            "full --set size=1 --max-states 2",
            3,
            "UNKNOWN (unknown: full)",
        ),
        ("prompt --set size=0", 3, "No evidence for prompt"),
        (
            "prompt --property exclusive --set size=0",
            3,
            "UNKNOWN (vacuous: prompt)",
        ),
        ("exclusiv", 2, "did you mean `exclusive`"),
        ("starvation", 2, "cannot be checked"),
    ] {
        assert_output(
            &run_in(&home, &format!("check model.toml --property {options}")),
            code,
            &[part],
        );
    }
}

#[test]
fn expectations_are_enforced() {
    let check = |from, to| check_text(&(POOL.to_owned() + &VARIANTS.replace(from, to)), &["-v"]);
    assert_output(
        &check("", ""),
        0,
        &[
            "two X X r X X one + + U X X",
            "two: `--set size=1` (checked). The price: full becomes unreachable",
            "All 10 verdicts in 2 variants",
        ],
    );
    assert_output(
        &check("reached", "unreachable"),
        1,
        &[
            "two X X r!X X",
            "full is reached, but \"unreachable\" is expected",
        ],
    );
    assert_output(
        &check("full = \"unreachable\",", ""),
        1,
        &["if that is intended, add full = \"unreachable\""],
    );
    assert_output(
        &check("unreachable", "proved"),
        2,
        &["model.toml:34", "unreachable within bounds"],
    );
    assert_output(&check("prompt", "promt"), 2, &["did you mean `prompt`"]);
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn every_format_names_the_property_even_for_an_empty_path() {
    let home = directory(&format!("{POOL}report.always = \"pool.used > 0\""));
    let output = run_in(
        &home,
        "check model.toml --report out --format github --format junit --out junit.xml",
    );
    assert_output(
        &output,
        1,
        &[
            "::error file=model.toml,line=10,",
            "At the start, `pool.used > 0` is false",
        ],
    );
    let read = |name: &str| fs::read_to_string(home.path().join(name)).unwrap();
    let files: Vec<_> = fs::read_dir(home.path().join("out"))
        .unwrap()
        .map(|it| it.unwrap().path())
        .collect();
    assert_eq!(files.len(), 3 + 6 * 5);
    for file in files {
        let text = fs::read_to_string(&file)
            .unwrap()
            .replace([' ', '\u{a0}'], "-");
        // No file may report a user property under the name of a built-in one.
        for property in [Property::GrantOverlap, Property::BeliefWithoutEnd] {
            assert!(!text.contains(property.name()), "{property:?} in {file:?}");
        }
    }
    for extension in ["txt", "svg", "mmd", "itf.json", "json"] {
        assert!(
            read(&format!("out/exclusive.{extension}")).contains("exclusive"),
            "{extension}"
        );
    }
    assert_eq!(read("junit.xml").matches("<failure").count(), 5);
    assert_eq!(read("out/index.html").matches("class=\"world\"").count(), 1);
    assert_valid("report.schema.json", &read("out/report.json"));
    for trace in ["out/exclusive.json", "out/report-2.json"] {
        assert_valid("trace.schema.json", &read(trace));
    }
    let report: Value = serde_json::from_str(&read("out/report.json")).unwrap();
    let properties = &report["runs"][0]["properties"];
    assert_eq!(
        properties[1]["counterexample"]["values"],
        json!({ "pool.used": "2" })
    );
    assert_eq!(properties[5]["counterexample"]["steps"], json!([]));
}

#[test]
fn a_sweep_finds_the_boundaries_of_user_properties() {
    let home = directory(POOL);
    let sweep = |options| run_in(&home, &format!("sweep size=1..3 model.toml {options}"));
    assert_output(
        &sweep("--threads 2"),
        0,
        &[
            "exclusive is violated in 2 of 3 cells, exactly where size >= 2",
            "full is unreachable in 1 of 3 cells, exactly where size <= 1",
        ],
    );
    assert_output(
        &sweep("--property exclusive --csv -"),
        0,
        &[
            "size,kind,exclusive,states 1,clean,proved,",
            "2,other,violated,",
        ],
    );
    assert_output(
        &sweep("--property exclusive --formula size>1 --json -"),
        0,
        &[r#""property": "exclusive""#],
    );
    assert_output(
        &sweep("--property exclusive --formula size>2"),
        1,
        &["wrong about exclusive in 1 of 3"],
    );
    assert_output(
        &sweep("--property full --max-states 2"),
        3,
        &["full is unknown in every cell"],
    );
}

#[test]
fn a_schedule_fails_on_a_violation_but_not_on_a_missed_goal() {
    let home = directory(&POOL.replace("within = 1", "within = 9"));
    let with_arrival = |tick: u8| {
        let schedule = format!(
            "model = 'model.toml'\n[[client]]\nname = 'A'\narrives = 0\n[[client]]\nname = 'B'\narrives = {tick}"
        );
        fs::write(home.path().join("schedule.toml"), schedule).unwrap();
        run_in(&home, "run schedule.toml")
    };
    assert_output(
        &with_arrival(1),
        1,
        &[
            "exclusive violated, tick 1",
            "full reached, tick 1",
            "pool.used = 2",
        ],
    );
    assert_output(
        &with_arrival(8),
        0,
        &["exclusive not violated", "full not reached"],
    );
}

#[test]
fn an_export_holds_one_user_property_and_names_the_others() {
    let home = directory(POOL);
    for (options, code, part) in [
        ("", 0, "note: `exclusive` must be exported separately"),
        (" --property exclusive", 0, "violated: exclusive"),
        (
            " --property exclusive --property full",
            2,
            "error: `full` must be exported separately",
        ),
        (" --property reused", 2, "liveness property"),
    ] {
        assert_output(
            &run_in(
                &home,
                &format!("export model.toml --format promela{options}"),
            ),
            code,
            &[part],
        );
    }
}

#[test]
fn the_facade_accepts_user_property_names() {
    let checker = Checker::from_toml("pool.toml", &format!("{POOL}{VARIANTS}")).unwrap();
    let [two, one] = &checker.run_variants().unwrap()[..] else {
        panic!("one report per variant")
    };
    two.assert_passed();
    two.assert_holds("full");
    assert!(two.assert_violated("reused").cycle_start().is_some());
    assert_matches!(two.verdict(Property::GrantOverlap), Verdict::NotChecked(_));
    one.assert_proved("exclusive");
    assert_eq!(one.verdict("full"), Verdict::Unreachable(Vec::new()));
    assert!(!checker.run().unwrap().passed());
    let kind = |name| checker.clone().property(name).run().unwrap_err().kind();
    assert_eq!(
        (kind("starvation"), kind("typo")),
        (ErrorKind::NotApplicable, ErrorKind::Input)
    );
}

#[test]
fn a_violated_user_property_fails_a_model_whose_built_in_properties_hold() {
    let template = template::text("t");
    let (correct, _) = template.split_once("[adversary]").unwrap();
    let model = format!("{correct}[property.unused]\nalways = 'lock.owner is nobody'");
    let checker = Checker::from_toml("t.toml", &model).unwrap();
    let report = checker.run().unwrap();
    assert!(!report.passed());
    report.assert_holds(Property::GrantOverlap);
    report.assert_violated("unused");
    assert_output(
        &check_text(&model, &[]),
        1,
        &["t: FAILED (violated: unused) grant-overlap never"],
    );
}
