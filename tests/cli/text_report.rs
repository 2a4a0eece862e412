//! The layout of the text report: the result first, the table of variants, and `--verbose`.

use fencepost_loader::template;

use crate::process::{check_text, fencepost, stdout};

#[test]
fn the_manual_quotes_the_table_exactly() {
    let (_, quoted) = include_str!("../../docs/checking.md")
        .split_once("```text\n")
        .unwrap();
    let printed = stdout(&fencepost(&["check", "no-expiry"]));
    assert!(
        printed.starts_with(quoted.split_once("```").unwrap().0),
        "{printed}"
    );
}

#[test]
fn reasons_for_skipping_a_property_need_verbose() {
    let check = |options: &[&str]| {
        stdout(&check_text(
            &template::text("t"),
            &[&["--set", "ttl=1"], options].concat(),
        ))
    };
    let (short, verbose) = (check(&[]), check(&["--verbose"]));
    assert!(
        short.starts_with("t: FAILED (violated: belief-overlap)\n"),
        "{short}"
    );
    assert!(
        short.contains("\n  not asked: foreign-release, stale-read, duplicate-effect\n"),
        "{short}"
    );
    assert!(short.contains("\nAssumptions: 2 clients;"));
    assert!(!short.contains("`serve`") && verbose.contains("`serve`"));
}

#[test]
fn bounds_and_assumptions_stay_with_their_variants() {
    let model = template::text("t").replace(
        "{ fenced = false }",
        "{ ttl = 1, \"adversary.worker.crash\" = 1 }",
    );
    let (model, _) = model.rsplit_once("[variant.expect]").unwrap();
    let model = format!("{model}expect.grant-overlap = \"violated\"");
    let printed = stdout(&check_text(&model, &["--property", "grant-overlap"]));
    insta::assert_snapshot!(
        printed
            .split_once("  unfenced: NOT AS EXPECTED")
            .expect(&printed)
            .0
    );
}
