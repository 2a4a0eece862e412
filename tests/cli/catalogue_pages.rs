//! The generated pages in `models/`, and the kinds of variants.

use std::fs;
use std::path::Path;

use fencepost_catalogue as catalogue;
use fencepost_loader::{ModelFile, VariantKind};
use fencepost_report::catalogue as report;

use super::catalogue_claims::{rows, text};
use crate::process::{fencepost, run, stderr, stdout};

const MODELS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/models");

/// The Markdown files of the catalogue's directories, with their text.
fn pages_in(root: &Path) -> Vec<(String, String)> {
    let mut pages = Vec::new();
    for directory in ["", "study/", "cases/", "algorithms/"] {
        for entry in fs::read_dir(root.join(directory)).unwrap() {
            let path = entry.unwrap().path();
            if path.extension().is_some_and(|it| it == "md") {
                let name = format!("{directory}{}", path.file_name().unwrap().display());
                pages.push((name, fs::read_to_string(path).unwrap()));
            }
        }
    }
    pages.sort();
    pages
}

#[test]
#[ignore = "slow"]
fn the_pages_are_current() {
    let directory = tempfile::tempdir().unwrap();
    let output = fencepost(&["models", "--pages", directory.path().to_str().unwrap()]);
    assert!(output.status.success(), "{}", stderr(&output));
    assert!(
        pages_in(directory.path()) == pages_in(Path::new(MODELS)),
        "the pages have drifted: cargo run -- models --pages models"
    );
}

#[test]
fn a_system_page_starts_with_causes_and_fixes_and_reads_as_plain_text() {
    for row in rows() {
        let page = fs::read_to_string(format!("{MODELS}/{}.md", text(&row, "model"))).unwrap();
        let headings = Vec::from_iter(page.lines().filter(|it| it.starts_with("## ")));
        assert_eq!(headings[..2], ["## What breaks it", "## What fixes it"]);
        // A command stays on one line, so that it can be copied.
        for line in page.lines().filter(|it| !it.contains("`fencepost ")) {
            assert!(line.chars().count() <= 120, "{line}");
        }
    }
}

/// `storage.rs` verifies `passing_rules`, which `lease` lacks.
#[test]
#[ignore = "slow"]
fn the_rules_of_the_front_page_pass_with_every_lock() {
    let page = fs::read_to_string(format!("{MODELS}/README.md")).unwrap();
    for (storage, rule) in [
        ("sql", "cas"),
        ("sql", "issued"),
        ("s3", "if-match"),
        ("api", "idempotency-key"),
    ] {
        assert!(page.contains(&format!("`{rule}`")), "{rule}");
        for row in rows() {
            let passing = row["passing_rules"].as_array();
            assert!(passing.is_none_or(|rules| rules.contains(&rule.into())));
        }
        let output = run(&format!("check lease --storage {storage} --fencing {rule}"));
        assert!(output.status.success(), "{}", stdout(&output));
    }
}

#[test]
fn the_front_page_names_an_added_token_and_both_limits_of_a_pause() {
    let page = fs::read_to_string(format!("{MODELS}/README.md")).unwrap();
    let row = |model: &str| {
        let start = format!("| [`{model}`]");
        page.lines().find(|line| line.starts_with(&start)).unwrap()
    };
    assert!(row("redis-single").contains("| Only with an added `INCR`"));
    assert!(row("zookeeper").ends_with("| Yes |"));
    let (tolerated, none) = row("redisson").split_once("**None**").unwrap();
    assert!(tolerated.contains("**19.8s**") && none.starts_with(" if renewals can be lost"));
}

#[test]
fn a_page_lists_what_each_variant_violates() {
    let page = fs::read_to_string(format!("{MODELS}/study-guide.md")).unwrap();
    for (variant, violated) in [
        ("unfenced", "belief-overlap, stale-overwrite, lost-update"),
        ("fenced", "belief-overlap, lost-update"),
        ("fenced-reads", "belief-overlap"),
    ] {
        let (_, rest) = page.split_once(&format!("- `{variant}`")).unwrap();
        let (entry, _) = rest.split_once("\n- ").unwrap();
        assert!(
            entry.ends_with(&format!("**violated**: {violated}")),
            "{entry}"
        );
    }
}

#[test]
fn a_table_of_expectations_matches_the_table_of_check() {
    let page = report::markdown(&[catalogue::get("no-expiry").unwrap()]);
    let (_, rest) = page.split_once("```text\n").unwrap();
    let (table, _) = rest.split_once("\n\n").unwrap();
    let printed = stdout(&fencepost(&["check", "no-expiry", "--verbose"]));
    assert!(
        table.contains(" X ") && printed.contains(table),
        "{table}\n{printed}"
    );
}

/// A system's results by fault, with each item on one line.
fn summary(name: &str) -> String {
    let page = report::markdown(&[catalogue::get(name).unwrap()]);
    let (_, rest) = page.split_once("\n- With ").unwrap();
    rest.split_once("```").unwrap().0.replace("\n    ", " ")
}

#[test]
#[ignore = "slow"]
fn a_summary_does_not_rely_on_the_speed_of_the_clients() {
    // `recheck-before-the-revoke` and `lock-delay-forgotten` have a stale overwrite only with faster steps.
    let election = summary("etcd-election");
    assert!(!election.contains("recheck = true"), "{election}");
    assert!(election.contains("prevented by `fence = \"revision\""));
    let consul = summary("consul");
    let restart = consul
        .split("- With ")
        .find(|it| it.contains("consul.restart"));
    assert!(
        restart
            .unwrap()
            .contains("stale-overwrite, belief-overlap: **violated**")
    );
}

#[test]
fn a_summary_says_when_a_proof_has_bounds() {
    // Every variant of Patroni bounds the time of a demotion.
    let bounded = summary("patroni");
    assert!(bounded.contains(": proved within bounds\n") && !bounded.contains(": proved\n"));
    assert!(summary("study-guide").contains(": proved\n"));
}

#[test]
fn a_summary_leaves_out_historical_and_hypothetical_variants() {
    let kafka = summary("kafka-leader");
    assert!(kafka.contains("in `unclean-election`") && !kafka.contains("before-kip-101"));
    let raft = summary("redis-raft");
    assert!(raft.contains("in `as-documented`") && !raft.contains("by-the-log"));
}

#[test]
fn a_kind_is_one_of_four_words() {
    let parse = |kind: &str| {
        let text = catalogue::text("get-then-del").unwrap();
        let text = format!("{text}\n[[variant]]\nname = \"new\"\nkind = \"{kind}\"\n");
        let file = ModelFile::parse("my.toml", &text).map_err(|errors| errors[0].to_string())?;
        Ok::<_, String>(file.variant("new").unwrap().kind)
    };
    assert_eq!(parse("historical"), Ok(Some(VariantKind::Historical)));
    assert!(parse("shipped").unwrap_err().contains("`as-shipped`"));
}
