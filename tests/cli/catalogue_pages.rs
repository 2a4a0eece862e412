//! The generated pages in `models/`, the kinds of variants, and the claims of the table that compares the systems.

use std::fs;
use std::path::Path;

use fencepost::catalogue;
use fencepost::report::catalogue as report;
use fencepost_loader::{ModelFile, VariantKind};
use serde_json::Value;

use crate::process::{fencepost, stderr, stdout};

const MODELS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/models");

fn rows() -> Vec<Value> {
    serde_json::from_str(include_str!("../../models/comparison.json")).unwrap()
}

fn text<'a>(value: &'a Value, key: &str) -> &'a str {
    value[key].as_str().unwrap()
}

/// The Markdown files of the catalogue's directories, with their text.
fn pages_in(root: &Path) -> Vec<(String, String)> {
    let mut pages = Vec::new();
    for directory in ["", "study/", "cases/"] {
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
fn every_system_is_compared_and_gives_each_variant_a_kind() {
    let rows = rows();
    for (name, _) in catalogue::entries() {
        if *name == "study-guide" || !Path::new(MODELS).join(format!("{name}.toml")).exists() {
            continue;
        }
        assert!(rows.iter().any(|row| row["model"] == *name), "{name}");
        let variants = catalogue::get(name).unwrap().variants;
        assert!(variants.iter().all(|it| it.kind.is_some()), "{name}");
        let shipped = Some(VariantKind::AsShipped);
        assert!(variants.iter().any(|it| it.kind == shipped), "{name}");
    }
}

#[test]
fn every_claim_agrees_with_the_verdict_that_its_variant_expects() {
    for row in rows() {
        let file = catalogue::get(text(&row, "model")).unwrap();
        for column in ["breaks", "pauses", "fixes"] {
            for claim in row[column].as_array().unwrap() {
                let variant = file.variant(text(claim, "variant")).unwrap();
                let property = claim["property"].as_str().unwrap_or("lost-update");
                let mut expectations = variant.expectations.iter();
                let (_, expected) = expectations.find(|(id, _)| id.name() == property).unwrap();
                let verdict = match column == "breaks" || claim["pause"] == "none" {
                    true => "violated",
                    false => "proved",
                };
                assert!(expected.word.starts_with(verdict), "{claim}");
                assert_eq!(claim["pause"].is_string(), column == "pauses", "{claim}");
                assert!(column == "fixes" || variant.kind.unwrap().is_available());
            }
        }
    }
}

#[test]
#[ignore = "exhaustive"]
fn every_tolerated_pause_is_proved_and_a_longer_one_loses_an_update() {
    for row in rows() {
        for claim in row["pauses"].as_array().unwrap() {
            let verdict = |pauses: &str| {
                let output = fencepost(&[
                    "check",
                    text(&row, "model"),
                    "--variant",
                    text(claim, "variant"),
                    "--property=lost-update",
                    "--format=json",
                    &format!("--set=adversary.pauses={pauses}"),
                ]);
                let report: Value = serde_json::from_str(&stdout(&output)).unwrap();
                let mut properties = report["runs"][0]["properties"].as_array().unwrap().iter();
                let found = properties.find(|it| it["name"] == "lost-update").unwrap();
                text(found, "verdict").to_string()
            };
            let one = |length: &str| verdict(&format!("{{ count = 1, length = \"{length}\" }}"));
            match text(claim, "pause") {
                "none" => assert_eq!(verdict("none"), "violated", "{claim}"),
                "any" => assert!(verdict("any").starts_with("proved"), "{claim}"),
                length => {
                    assert!(one(length).starts_with("proved"), "{claim}");
                    assert_eq!(one(&format!("{length} 100ms")), "violated", "{claim}");
                }
            }
        }
    }
}

#[test]
fn a_summary_leaves_out_historical_and_hypothetical_variants() {
    let summary = |name: &str| {
        let page = report::markdown(&[catalogue::get(name).unwrap()]);
        let (_, rest) = page.split_once("| Faults |").unwrap();
        rest.split_once("| Variant |").unwrap().0.to_string()
    };
    let kafka = summary("kafka-leader");
    assert!(kafka.contains("--variant unclean-election") && !kafka.contains("before-kip-101"));
    let raft = summary("redis-raft");
    assert!(raft.contains("--variant as-documented") && !raft.contains("by-the-log"));
}

#[test]
fn a_kind_is_one_of_four_words_and_needs_format_4() {
    let parse = |format: u16, kind: &str| {
        let text = catalogue::text("study-guide").unwrap();
        let text = text.replace("format  = 4", &format!("format = {format}"));
        let text = format!("{text}\n[[variant]]\nname = \"new\"\nkind = \"{kind}\"\n");
        let file = ModelFile::parse("my.toml", &text).map_err(|errors| errors[0].to_string())?;
        Ok::<_, String>(file.variant("new").unwrap().kind)
    };
    assert_eq!(parse(4, "historical"), Ok(Some(VariantKind::Historical)));
    assert!(parse(4, "shipped").unwrap_err().contains("`as-shipped`"));
    let error = parse(3, "historical").unwrap_err();
    assert!(error.contains("`kind` needs format 4"), "{error}");
}
