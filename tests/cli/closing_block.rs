//! The block that ends each report, and the options that the commands share.

use fencepost_loader::template;
use serde_json::Value;

use crate::process::{check_text, field, run, run_in, shows, stdout, words};

fn check(model: &str, options: &str) -> String {
    stdout(&check_text(model, &words(options)))
}

#[test]
fn a_failure_ends_with_its_cause_and_a_fix_that_works() {
    let text = stdout(&run("check --fencing off"));
    assert_eq!(
        field(&text, "FAILED").unwrap(),
        "The lock works, but the data is not safe: lost updates and stale writes can happen."
    );
    assert_eq!(
        words(&text)
            .join(" ")
            .matches(&field(&text, "Cause").unwrap())
            .count(),
        1
    );
    assert!(
        field(&text, "Fix")
            .unwrap()
            .contains("`--fencing reads` (checked)")
    );
    assert!(!text.contains("Legend"));
    shows(
        &run("check --fencing reads"),
        0,
        &["lost updates and stale writes cannot happen."],
    );
}

#[test]
fn data_is_safe_only_if_all_of_its_properties_are_proved() {
    for (options, row) in [
        ("", "fenced safe with pauses; tolerated: belief-overlap"),
        (
            "--property stale-overwrite",
            "fenced no violation (checked only stale-overwrite) with pauses",
        ),
        (
            "--property double-grant,grant-overlap",
            "fenced no violation (checked only grant-overlap, double-grant)",
        ),
        ("--max-states 5", "fenced undecided"),
    ] {
        let text = check(&template::text("t"), options);
        assert!(words(&text).join(" ").contains(row), "{text}");
    }
}

#[test]
#[ignore = "slow"]
fn all_variants_of_redlock_fit_40_rows() {
    let text = shows(
        &run("check redlock"),
        0,
        &["Lost updates can happen in 7 variants", "within bounds"],
    );
    assert!(text.lines().count() <= 40, "{text}");
}

#[test]
fn an_accepted_violation_passes_and_is_still_named() {
    let accept = |options| check_text(&template::text("t"), &words(options));
    shows(
        &accept("--variant unfenced --accept lost-update"),
        1,
        &["the data is not safe: stale writes can happen. Cause"],
    );
    shows(
        &accept("--variant unfenced --accept lost-update,stale-overwrite"),
        0,
        &[
            "Writes can still be stale and updates can still be lost; `--set fenced=true` prevents that (checked). The check passes because of `--accept lost-update,stale-overwrite`.",
        ],
    );
    shows(
        &accept("--variant unfenced --accept lost-updat"),
        2,
        &["did you mean"],
    );
    shows(&accept("--accept lost-update"), 2, &["--variant"]);
}

#[test]
fn a_margin_has_its_timeline_only_with_verbose() {
    let [brief, verbose] =
        ["", "-v"].map(|it| stdout(&run(&format!("margin pause-against-lease pause {it}"))));
    assert!(
        field(&brief, "MARGIN").unwrap().contains("safe up to 10"),
        "{brief}"
    );
    assert!(
        field(&brief, "Cause")
            .unwrap()
            .contains("an update is lost"),
        "{brief}"
    );
    assert!(!brief.contains("<-- lost update") && verbose.contains("<-- lost update"));
}

#[test]
fn margin_sweep_and_run_write_json_to_a_file() {
    for (command, code) in [
        ("margin pause-against-lease pause --to 2", 0),
        ("sweep pause=1..2", 0),
        ("run study-guide", 1),
    ] {
        let directory = tempfile::tempdir().unwrap();
        let output = run_in(&directory, &format!("{command} --format json --out r.json"));
        assert_eq!(
            (output.status.code(), stdout(&output).as_str()),
            (Some(code), "")
        );
        let json: Value =
            serde_json::from_slice(&std::fs::read(directory.path().join("r.json")).unwrap())
                .unwrap();
        assert_eq!(json["format"], 1, "{command}");
        if code == 1 {
            let mut properties = json["properties"].as_array().unwrap().iter();
            assert!(properties.any(|it| it["name"] == "lost-update"
                && it["verdict"] == "violated"
                && it["fails"] == true));
        }
    }
    assert_eq!(
        run("sweep pause=1..2 --format json --csv -").status.code(),
        Some(2)
    );
}

#[test]
fn the_block_names_a_limit_and_an_expected_violation() {
    let text = check(&template::text("t"), "--max-states 50");
    assert!(
        field(&text, "Cause")
            .unwrap()
            .contains("cut off by the limit of 50 states")
    );
    let text = stdout(&run("check get-then-del"));
    assert!(
        field(&text, "AS EXPECTED")
            .unwrap()
            .contains("Violations are expected in 2 variants")
    );
}

#[test]
fn a_verbose_report_has_its_cause_once() {
    let text = stdout(&run("check --fencing off --property lost-update -v"));
    let cause = field(&text, "Cause").unwrap();
    assert_eq!(words(&text).join(" ").matches(&cause).count(), 1);
}

#[test]
fn a_check_that_is_cut_off_ends_with_a_command_without_the_limit() {
    let text = stdout(&run("check --fencing off --max-states 5"));
    let next = field(&text, "Next").unwrap();
    assert!(
        next.ends_with("check --fencing off --property stale-overwrite"),
        "{text}"
    );
}
