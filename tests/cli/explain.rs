//! `fencepost explain`, and the manual's tables that share its text.

#[path = "../../src/explain/topics.rs"]
mod topics;

use std::collections::BTreeSet;
use std::fs;

use fencepost_semantics::property::PropertyId;

use crate::process::{fencepost, run, shows, stderr, stdout};
use topics::{COMMANDS, Kind, Topic};

/// The first cell of a topic's row in the manual, and the others.
fn row(topic: &Topic) -> (String, String) {
    let cell = |text: &str| match text {
        "" => "|".to_owned(),
        _ => format!(" {text} |"),
    };
    let label = match topic.field("label") {
        "" => format!("`{}`", Vec::from_iter(topic.names()).join("`, `")),
        label => label.to_owned(),
    };
    let mut rest = cell(topic.field("meaning"));
    if topic.kind == Kind::Property {
        // The table of the properties that `check` lacks has no column for it.
        let first = usize::from(topic.field("check").is_empty());
        rest += &COMMANDS.map(|it| cell(topic.field(it)))[first..].concat();
    }
    (format!("| {label} |"), rest)
}

#[test]
fn the_tables_of_the_manual_are_current() {
    let updates = std::env::var("INSTA_UPDATE").is_ok_and(|it| it == "always");
    let has_table = |it: &Topic| it.kind != Kind::SeededFault;
    for topic in topics::all().into_iter().filter(has_table) {
        let (page, (label, rest)) = (topic.page(), row(&topic));
        let text = fs::read_to_string(&page).unwrap();
        // A defect and a property can share their name, but not their number of columns.
        let columns = rest.matches('|').count();
        let is_row = |line: &&str| {
            line.strip_prefix(&label)
                .is_some_and(|it| it.matches('|').count() == columns)
        };
        let found = text.lines().find(is_row);
        let expected = label + &rest;
        let found = found.unwrap_or_else(|| panic!("add this row to {page}:\n{expected}"));
        if updates && found != expected {
            fs::write(
                &page,
                text.replacen(&format!("\n{found}"), &format!("\n{expected}"), 1),
            )
            .unwrap();
        } else {
            assert_eq!(
                found, expected,
                "{page} differs from src/explain; INSTA_UPDATE=always rewrites it"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_topic_is_listed_and_has_an_example_and_a_repair() {
    let list = stdout(&run("explain"));
    for topic in topics::all() {
        let texts = ["example", "repair"].map(|it| topic.field(it));
        for name in topic.names() {
            assert!(texts.iter().all(|it| it.ends_with('.')), "{name}");
            assert!(list.split([' ', ',', '\n']).any(|it| it == name), "{name}");
            let text = shows(&fencepost(&["explain", name]), 0, &texts);
            assert!(!text.contains("]("), "{text}");
        }
    }
}

#[test]
fn the_properties_of_check_and_audit_are_explained() {
    let topics = topics::all();
    let assert_has = |command, name: &str| {
        let is_it = |it: &Topic| it.field("names") == name && !it.field(command).is_empty();
        assert!(topics.iter().any(is_it), "{name} of {command}");
    };
    for property in PropertyId::predefined() {
        assert_has("check", property.name());
    }
    for property in fencepost_audit::Property::ALL {
        assert_has("audit", property.name());
    }
}

#[test]
fn a_storage_rule_gets_its_whole_recipe() {
    let page = fencepost_test_support::manual::page("docs/reference/storage-rules.md");
    let list = stdout(&run("explain"));
    for (rule, part) in [
        ("cas", "CREATE TABLE done_jobs"),
        ("issued", "-- MySQL, once"),
        ("reads", "read, write, value: a term"),
        ("on", "can lose an update"),
        ("if-match", "If-None-Match: *"),
        ("if-match-nonce", "If-None-Match: *"),
        ("idempotency-key", "must keep the key"),
    ] {
        assert!(list.split([' ', ',', '\n']).any(|name| name == rule));
        let text = shows(&fencepost(&["explain", rule]), 0, &["a unique id", part]);
        assert!(!text.contains("```") && !text.contains("]("), "{text}");
        for section in page.split("\n### ").skip(1) {
            let (heading, body) = section.split_once('\n').unwrap();
            let mut code = body.split("```").nth(1).unwrap().lines().skip(1);
            if heading.contains(&format!("`{rule}`")) {
                assert!(code.all(|line| text.contains(line)), "{text}");
            }
        }
        assert_eq!(text.contains("COLUMN version"), rule == "cas", "{text}");
    }
    shows(&run("explain if-mtach"), 2, &["did you mean `if-match`?"]);
}

/// The heading and the text of each step on the page of statements.
fn steps() -> Vec<(&'static str, &'static str)> {
    let page = fencepost_test_support::manual::page("docs/reference/statements.md");
    let sections = page
        .split("\n## ")
        .flat_map(|it| it.split("\n### ").skip(1));
    sections.map(|it| it.split_once('\n').unwrap()).collect()
}

fn names_in(heading: &str) -> impl Iterator<Item = &str> {
    heading.split('`').skip(1).step_by(2)
}

#[test]
fn every_step_is_listed_and_prints_its_statements() {
    let list = stdout(&run("explain"));
    for (heading, body) in steps() {
        let blocks = body.split("```").skip(1).step_by(2);
        let code = Vec::from_iter(blocks.flat_map(|block| block.lines().skip(1)));
        for name in names_in(heading) {
            let mut listed = list.split([' ', ',', '\n']);
            assert!(listed.any(|it| it == name.replace(' ', "-")), "{name}");
            let text = shows(&run(&format!("explain {name}")), 0, &[": a part of a job"]);
            assert!(code.iter().all(|line| text.contains(line)), "{text}");
            assert!(!text.contains("```") && !text.contains("]("), "{text}");
        }
    }
    shows(&run("explain ensure"), 0, &["CREATE UNIQUE INDEX"]);
    shows(&run("explain read"), 0, &["read, write, value: a term"]);
    shows(&run("explain ensrue"), 2, &["did you mean `ensure`?"]);
}

/// The first cell and the rest of each row of the tables between two headings of the page on jobs.
fn table_rows(from: &str, to: &str) -> Vec<(&'static str, &'static str)> {
    let page = fencepost_test_support::manual::page("docs/reference/jobs.md");
    let section = &page[page.find(from).unwrap()..page.find(to).unwrap()];
    let rows = section.lines().filter_map(|it| it.strip_prefix("| "));
    rows.map(|it| it.split_once(" | ").unwrap()).collect()
}

#[test]
fn every_word_of_a_job_has_statements() {
    let headings = Vec::from_iter(steps().into_iter().flat_map(|it| names_in(it.0)));
    let known = BTreeSet::from_iter(headings.iter().flat_map(|name| name.split(' ')));
    let rows = table_rows("## Triggers", "## Faults");
    let forms = rows.iter().flat_map(|(form, _)| names_in(form));
    let mut words = Vec::from_iter(forms.flat_map(|form| form.split([' ', ':'])));
    assert!(words.contains(&"ensure") && words.contains(&"ttl"));
    // Placeholders are in upper case, and two stores are examples.
    words.retain(|it| it.starts_with(char::is_lowercase) && !["redis", "s3"].contains(it));
    words.retain(|it| !known.contains(it));
    assert!(words.is_empty(), "{words:?}");
}

#[test]
fn the_code_in_the_table_of_steps_is_part_of_their_statements() {
    let rows = table_rows("## From code to steps", "## Triggers");
    let mut compared = 0;
    for (code, step) in rows.into_iter().filter(|it| it.1.starts_with('[')) {
        let anchor = step.split(['#', ')']).nth(1).unwrap();
        let has_anchor = |(heading, _): &(&str, &str)| {
            heading.replace(['`', ','], "").replace(' ', "-") == anchor
        };
        let (_, body) = steps().into_iter().find(has_anchor).expect(anchor);
        let body = Vec::from_iter(body.split_whitespace()).join(" ");
        for part in names_in(code).flat_map(|span| span.split('…')) {
            assert!(body.contains(part.trim()), "`{part}` is not in {anchor}");
            compared += 1;
        }
    }
    assert!(compared > 30, "{compared}");
}

#[test]
fn a_name_gets_all_its_meanings() {
    shows(
        &run("explain crash"),
        0,
        &["a fault of models", "a fault of `test`"],
    );
    shows(
        &run("explain pause-until-hold"),
        0,
        &["pause: a fault of `test`", "ends at that event"],
    );
}

#[test]
#[ignore = "slow"]
fn every_term_of_the_glossary_is_explained() {
    let page = fencepost_test_support::manual::page("docs/start/glossary.md");
    let rows = page.lines().filter_map(|it| it.strip_prefix("| "));
    let rows = rows.filter(|row| !row.starts_with("Term |"));
    let terms = Vec::from_iter(rows.flat_map(|it| it.split(" | ").next().unwrap().split(", ")));
    assert!(
        ["Diverged", "Vacuous", "Lease"]
            .iter()
            .all(|it| terms.contains(it))
    );
    for term in terms {
        let text = shows(&fencepost(&["explain", term]), 0, &[": a term"]);
        assert!(!text.contains("]("), "{text}");
    }
}

/// Terms that users know from elsewhere. Each has the property or step that corresponds to it, and the exit code of the
/// command that its explanation suggests.
const FAMILIAR_TERMS: [(&str, &str, i32); 10] = [
    ("deadlock", "stuck-lock", 1),
    ("race condition", "lost-update", 1),
    ("write skew", "stale-decision", 1),
    ("split brain", "belief-overlap", 1),
    ("mutual exclusion", "double-grant", 1),
    ("optimistic locking", "if unchanged", 0),
    ("idempotency", "with key", 0),
    ("deduplication", "claim", 0),
    ("dedup", "claim", 0),
    ("exactly once", "duplicate-effect", 1),
];

#[test]
fn a_familiar_term_is_explained_with_a_space_a_hyphen_or_two_arguments() {
    for (term, counterpart, _) in FAMILIAR_TERMS {
        let parts = [": a term", counterpart, "Try fencepost check "];
        let text = shows(&fencepost(&["explain", term]), 0, &parts);
        for spelling in [term.to_owned(), term.replace(' ', "-")] {
            assert_eq!(stdout(&run(&format!("explain {spelling}"))), text);
        }
    }
}

#[test]
#[ignore = "slow"]
fn the_command_for_a_familiar_term_shows_what_the_explanation_says() {
    for (term, counterpart, code) in FAMILIAR_TERMS {
        let text = stdout(&fencepost(&["explain", term]));
        let (_, rest) = text.split_once("\nTry      fencepost ").unwrap();
        let command = rest.lines().next().unwrap();
        let words = shlex::split(command).unwrap();
        let output = fencepost(&Vec::from_iter(words.iter().map(String::as_str)));
        let report = shows(&output, code, &[]);
        // A failing command reports the property, and a passing command uses the step.
        let evidence = if code == 0 { command } else { report.as_str() };
        assert!(evidence.contains(counterpart), "{term}: {evidence}");
    }
}

#[test]
fn the_other_terms_name_a_page_of_the_manual() {
    for term in topics::tables(include_str!("../../src/explain/terms.toml")) {
        assert!(fs::exists(&term["page"]).unwrap(), "{term:?}");
    }
    shows(&run("explain basis"), 0, &["docs/guides/data.md"]);
}

/// The words of the first report that have no technical meaning.
const PLAIN_WORDS: &str = "\
    all and based before breaks browse but can covering data every explain fencepost from \
    happen has http its lists lost more newer not off older one open other replaces seen \
    shortest shows the then under verbose with without works";

#[test]
#[ignore = "slow"]
fn every_word_of_the_first_report_is_plain_or_explained() {
    let report = stdout(&run("check --fencing off")).to_lowercase();
    let words = report.split(|it: char| !it.is_ascii_alphabetic() && it != '-');
    let mut words = BTreeSet::from_iter(words.map(|it| it.trim_matches('-')));
    words.retain(|word| word.len() > 2 && !PLAIN_WORDS.split(' ').any(|it| it == *word));
    assert!(words.contains("fencing") && words.contains("token"));
    words.retain(|it| !fencepost(&["explain", it]).status.success());
    assert!(
        words.is_empty(),
        "add these to src/explain/terms.toml, or to PLAIN_WORDS: {words:?}"
    );
}

#[test]
fn a_word_is_explained_in_any_form() {
    for (words, start) in [
        ("proves", "proved, proof, never, always:"),
        ("violations", "violated:"),
        ("fenced", "fence, fencing:"),
        ("properties", "property:"),
        ("overlapping", "overlap:"),
        ("LOST UPDATES", "lost-update:"),
        ("Symmetry reduction", "symmetry-reduction,"),
        ("not asked", "not-asked,"),
        // A name of its own is no form of `check`.
        ("checked", "fix, checked:"),
    ] {
        let text = stdout(&run(&format!("explain {words}")));
        assert!(text.starts_with(start), "{words}: {text}");
    }
}

#[test]
fn an_unknown_name_gets_a_suggestion() {
    shows(
        &run("explain lost-updaet"),
        2,
        &["did you mean `lost-update`?"],
    );
    shows(&run("explain clock"), 2, &["`wall-clock`, `clock-jump`"]);
    let output = fencepost(&["explain", "\u{1b}[2J"]);
    shows(&output, 2, &["`fencepost explain` lists them"]);
    assert!(!stderr(&output).contains('\u{1b}'));
}
