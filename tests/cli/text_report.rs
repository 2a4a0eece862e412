//! The layout of the text report: the result first, the table of variants, and `--verbose`.

use fencepost_loader::template;
use fencepost_test_support::manual;

use crate::process::{check_text, fencepost, stdout};

#[test]
fn the_manual_quotes_the_table_exactly() {
    let (_, quoted) = manual::page("docs/reference/checking.md")
        .split_once("text_report.rs. -->\n```text\n")
        .unwrap();
    let printed = stdout(&fencepost(&["check"]));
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
            &[
                &["--set", "ttl=1", "--set", "client.*.pace=lockstep"],
                options,
            ]
            .concat(),
        ))
    };
    let (short, verbose) = (check(&[]), check(&["--verbose"]));
    assert!(
        short.starts_with("t: passed (tolerated violations: belief-overlap, unlocked-write)\n"),
        "{short}"
    );
    assert!(
        !short.contains("not applicable") && verbose.contains("stale-read          not applicable"),
        "{short}"
    );
    assert!(short.contains(" 2 clients;") && verbose.contains("\nAssumptions: 2 clients;"));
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
    let (list, _) = printed
        .split_once("  unfenced: NOT AS EXPECTED")
        .expect(&printed);
    insta::assert_snapshot!(list);
    assert!(
        printed.contains("The proofs assume: 2 clients; no message delay.\n"),
        "{printed}"
    );
    let verbose = stdout(&check_text(
        &model,
        &["--property", "grant-overlap", "--verbose"],
    ));
    let (shared, own) = verbose.split_once("\n  unfenced\n").expect(&verbose);
    let bound = "at most 1 crash";
    assert!(!shared.contains(bound) && own.contains(bound), "{verbose}");
}

#[test]
fn the_first_command_fits_sixty_lines() {
    let printed = stdout(&fencepost(&["check", "--fencing", "off"]));
    assert!(printed.lines().count() <= 60, "{printed}");
    assert_eq!(printed.matches("── the shortest").count(), 1);
    for part in [
        "\nScope   2 clients",
        "counterexample to stale-overwrite",
        "/stateright/#/steps/",
        " fencepost check --fencing off --property lost-update\n",
    ] {
        assert!(printed.contains(part), "no {part:?} in {printed}");
    }
}

#[test]
#[ignore = "slow"]
fn verbose_and_named_properties_show_every_counterexample() {
    let check = |options: &[&str]| {
        stdout(&fencepost(
            &[&["check", "--fencing", "off"], options].concat(),
        ))
    };
    let verbose = check(&["--verbose"]);
    let named = check(&["--property", "lost-update", "--property", "stale-overwrite"]);
    for printed in [&verbose, &named] {
        assert_eq!(printed.matches("── the shortest").count(), 2, "{printed}");
    }
    for part in [
        "\nModel: 5 lock servers",
        "── belief-overlap is tolerated",
        "\nor the timeline ",
    ] {
        assert!(verbose.contains(part), "no {part:?} in {verbose}");
    }
}

#[test]
fn lost_data_comes_before_overlapping_beliefs() {
    let model = template::text("t");
    let required = "require = ['belief-overlap', 'lost-update', 'stale-overwrite']";
    let strict = format!("{required}\n{model}");
    let printed = stdout(&check_text(&strict, &["--variant", "unfenced"]));
    assert!(
        printed.contains("(violated: stale-overwrite, lost-update,"),
        "{printed}"
    );
    assert!(
        printed.contains("counterexample to stale-overwrite"),
        "{printed}"
    );
    let printed = stdout(&check_text(&model, &[]));
    assert!(
        printed.ends_with("--variant unfenced --property stale-overwrite\n"),
        "{printed}"
    );
}

#[test]
fn each_variant_says_what_it_means() {
    let printed = stdout(&check_text(&template::text("t"), &["--verbose"]));
    let line = "\n  unfenced  A pause that outlasts the lease corrupts the value\n";
    assert!(printed.contains(line), "{printed}");
}

#[test]
fn with_several_locks_a_verdict_is_about_each_one() {
    let model = "name = 'm'
        service.fs.code = '''
          state
            lock: grant per 0..1
          operation take(i: 0..1)
            refuse unless lock[i] is nobody
            lock[i] = caller
        '''
        client.process.copies = 2
        client.process.code = '''
          i = any n in 0..1
          if fs.take(i)
            hold fs.lock[i]
          wait any
        '''";
    for options in [&[][..], &["--verbose"]] {
        let output = check_text(
            model,
            &[&["--property", "belief-overlap"], options].concat(),
        );
        let printed = stdout(&output)
            .split_whitespace()
            .collect::<Vec<_>>()
            .join(" ");
        assert!(printed.contains("hold the same lock"), "{output:?}");
    }
}
