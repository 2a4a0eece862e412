//! `check --save-expect`.

use std::fs;

use tempfile::TempDir;

use crate::process::{check_text, directory_with, run, run_in, shows};

const MODEL: &str = include_str!("models/plain-lock.toml");
const VARIANTS: &str = r#"
[[variant]]
name = "two"
[variant.expect] # as of today
double-grant       = 'violated'  # wrong
belief-without-end = "proved"

# Nobody competes.
[[variant]]
name = "alone"
set  = { "client.worker.copies" = 1 }
"#;

fn text(directory: &TempDir) -> String {
    fs::read_to_string(directory.path().join("a.toml")).unwrap()
}

/// Saves the verdicts, and asserts that the model then passes and has nothing more to save. Returns its text.
#[track_caller]
fn saved(model: &str, parts: &[&str]) -> String {
    let directory = directory_with(&[("a.toml", model)]);
    shows(&run_in(&directory, "check a.toml --save-expect"), 0, parts);
    let after = text(&directory);
    shows(&run_in(&directory, "check a.toml --deny-warnings"), 0, &[]);
    let again = run_in(&directory, "check a.toml --save-expect");
    shows(&again, 0, &["No expectation changed"]);
    assert_eq!(text(&directory), after);
    after
}

#[test]
fn verdicts_are_saved_and_the_rest_of_the_file_is_kept() {
    let parts = [
        "variant two",
        "double-grant violated -> proved",
        "stuck-lock proved (new)",
        "SAVED",
    ];
    let after = saved(&format!("{MODEL}{VARIANTS}"), &parts);
    let expected = r#"
[[variant]]
name = "two"
[variant.expect] # as of today
double-grant       = 'proved'    # wrong
belief-without-end = "proved"
grant-overlap      = "proved"
belief-overlap     = "proved"
stuck-lock         = "proved"
leaked-lock        = "proved"

# Nobody competes.
[[variant]]
name = "alone"
set  = { "client.worker.copies" = 1 }
[variant.expect]
grant-overlap      = "proved vacuously"
double-grant       = "proved vacuously"
belief-overlap     = "proved vacuously"
belief-without-end = "proved"
stuck-lock         = "proved"
leaked-lock        = "proved"
"#;
    assert_eq!(after, format!("{MODEL}{expected}"));
}

#[test]
fn the_encoding_and_the_line_endings_are_kept() {
    let windows = |text: &str| {
        let text = format!("\u{feff}{}", text.replace('\n', "\r\n"));
        Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes))
    };
    let (directory, model) = (directory_with(&[]), format!("{MODEL}{VARIANTS}"));
    let path = directory.path().join("a.toml");
    fs::write(&path, windows(&model)).unwrap();
    shows(&run_in(&directory, "check a.toml --save-expect"), 0, &[]);
    assert_eq!(fs::read(path).unwrap(), windows(&saved(&model, &[])));
}

#[test]
fn a_file_without_variants_gets_one() {
    let model = MODEL.replace("format = 9\n", "# Mine.\n");
    let after = saved(&model, &["added the variant `default`"]);
    assert!(
        after.starts_with(&(model + "\n[[variant]]\nname = \"default\"\n")),
        "{after}"
    );
}

#[test]
fn a_newly_expected_violation_is_pointed_out() {
    let parts = [
        "The file now expects a violation",
        "Next fencepost check a.toml --property",
    ];
    saved(&MODEL.replace("retry ", ""), &parts);
}

#[test]
fn expectations_that_no_longer_load_are_repaired() {
    let model = MODEL.replace("format = 9", "format = 9\nbounds = ['one round']");
    let variant =
        "[[variant]]\nname = 'v'\nexpect = { lost-update = 'violated', stuck-lock = 'proved' }\n";
    let parts = [
        "stuck-lock proved -> proved within bounds",
        "lost-update removed",
    ];
    assert!(!saved(&(model + variant), &parts).contains("lost-update"));
}

#[test]
fn an_unknown_verdict_is_never_recorded() {
    let model = format!("{MODEL}{VARIANTS}");
    let directory = directory_with(&[("a.toml", &model)]);
    let output = run_in(&directory, "check a.toml --save-expect --max-states 1");
    shows(&output, 3, &["Not recorded for plain-lock, variant two"]);
    assert_eq!(text(&directory), model);
}

#[test]
fn a_variant_and_a_property_select_what_is_saved() {
    let model = format!("{MODEL}{VARIANTS}");
    let directory = directory_with(&[("a.toml", &model)]);
    let line = "check a.toml --save-expect --variant two --property double-grant";
    shows(&run_in(&directory, line), 0, &["Changed 1 expectation"]);
    assert_eq!(text(&directory), model.replace("'violated'", "'proved'  "));
}

#[test]
fn nothing_is_saved_after_an_error_or_an_empty_check() {
    let invalid = format!("{MODEL}[[variant]]\nname = 'v'\nexpect.stuck-lock = 'prooved'\n");
    let empty = include_str!("models/nothing-asked.toml");
    for (model, options, code, part) in [
        (MODEL, "b.toml", 2, "this is not valid TOML"),
        (MODEL, "--clients 3", 2, "cannot be used with"),
        (MODEL, "--variant x", 2, "has no variant `x`"),
        (&invalid, "--max-states 1", 2, "nothing was saved"),
        (empty, "--threads 1", 3, "no property applies"),
    ] {
        let directory = directory_with(&[("a.toml", model), ("b.toml", "name = ")]);
        let output = run_in(&directory, &format!("check --save-expect a.toml {options}"));
        shows(&output, code, &[part]);
        assert_eq!(text(&directory), model);
    }
    shows(
        &run("check --save-expect"),
        2,
        &["fencepost models study-guide > my-lock.toml"],
    );
}

#[test]
fn a_variant_without_expect_fails_only_for_a_violation() {
    let model = format!("{MODEL}[[variant]]\nname = 'v'\n");
    shows(&check_text(&model, &[]), 0, &["no violation"]);
    let parts = [
        "if that is intended, add belief-overlap = \"violated\"",
        "Next fencepost check model.toml --variant v --save-expect",
    ];
    shows(&check_text(&model.replace("retry ", ""), &[]), 1, &parts);
}

#[test]
fn several_entries_are_removed_from_each_of_several_variants() {
    let expect =
        "expect = { lost-update = 'proved', stale-read = 'proved', stuck-lock = 'violated' }";
    let variants = ["a", "b", "c"].map(|it| format!("[[variant]]\nname = '{it}'\n{expect}\n"));
    let after = saved(&(MODEL.to_owned() + &variants.concat()), &[]);
    assert_eq!(
        after.matches("expect = { stuck-lock = 'proved', ").count(),
        3,
        "{after}"
    );
}

#[test]
fn a_read_only_file_is_refused_and_no_other_changes() {
    let directory = directory_with(&[("a.toml", MODEL), ("b.toml", MODEL)]);
    let path = directory.path().join("b.toml");
    let mut permissions = fs::metadata(&path).unwrap().permissions();
    permissions.set_readonly(true);
    fs::set_permissions(&path, permissions).unwrap();
    shows(
        &run_in(&directory, "check . --save-expect"),
        2,
        &["b.toml: it is read-only"],
    );
    assert_eq!(
        [text(&directory), fs::read_to_string(path).unwrap()],
        [MODEL; 2]
    );
}

#[cfg(unix)]
#[test]
fn a_hard_link_gets_the_new_text() {
    let directory = directory_with(&[("a.toml", MODEL)]);
    let [path, link] = ["a.toml", "link"].map(|it| directory.path().join(it));
    fs::hard_link(path, &link).unwrap();
    shows(&run_in(&directory, "check a.toml --save-expect"), 0, &[]);
    assert_eq!(fs::read_to_string(link).unwrap(), saved(MODEL, &[]));
}

#[test]
#[ignore = "slow"]
fn a_file_that_would_be_too_long_to_load_is_not_saved() {
    let model = format!("{MODEL}#{}\n", "x".repeat((1 << 20) - 20 - MODEL.len()));
    let directory = directory_with(&[("a.toml", &model)]);
    shows(
        &run_in(&directory, "check a.toml --save-expect"),
        2,
        &["would become longer than 1 MiB"],
    );
    assert_eq!(text(&directory).len(), model.len());
}

#[test]
fn a_model_that_loses_data_in_every_variant_keeps_a_notice() {
    let directory = directory_with(&[]);
    shows(&run_in(&directory, "new a"), 0, &[]);
    let line = "check a.toml --deny-warnings --format github";
    assert_eq!(shows(&run_in(&directory, line), 0, &[]), "");
    let model = text(&directory).replace("fenced = true", "fenced = false");
    let (unfenced, _) = model.split_once("\n[[variant]]").unwrap();
    fs::write(directory.path().join("a.toml"), saved(unfenced, &[])).unwrap();
    let parts = [
        "::notice file=a.toml,",
        "the file expects lost updates",
        "--property lost-update",
    ];
    shows(&run_in(&directory, line), 0, &parts);
}
