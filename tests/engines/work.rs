//! Compares the work of commands with `tests/work.tsv`; see `docs/internals/testing.md`.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use fencepost_test_support::manual;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use tempfile::TempDir;

use crate::process::{directory_with, fencepost_in, stderr};

const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/work.tsv");

/// Tests take turns to read and renew the table.
static TURN: Mutex<()> = Mutex::new(());

/// Which test runs a row. A costly variant makes its test run the whole file.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub(super) enum Group {
    Catalogue,
    Cheap,
    Costly,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
struct Row {
    group: Group,
    command: String,
    variant: String,
    exit: i32,
    searches: u64,
    states: u64,
    transitions: u64,
    comparisons: u64,
    /// The sum of the four counts in the last release, if that is known.
    released: Option<u64>,
    reason: String,
}

impl Row {
    fn counts(&self) -> [u64; 4] {
        [
            self.searches,
            self.states,
            self.transitions,
            self.comparisons,
        ]
    }

    fn is_close_to(&self, recorded: &Row) -> bool {
        let mut counts = self.counts().into_iter().zip(recorded.counts());
        (&self.variant, self.exit) == (&recorded.variant, recorded.exit)
            && counts.all(|(new, old)| 10 * new.abs_diff(old) <= old)
    }

    fn lacks_reason(&self) -> bool {
        let total: u64 = self.counts().iter().sum();
        self.reason.trim().is_empty() && self.released.is_some_and(|old| total >= 2 * old)
    }
}

/// Reads the table, and writes it back if `edit` returns true.
fn with_table(edit: impl FnOnce(&mut Vec<Row>) -> bool) -> Vec<Row> {
    let _turn = TURN.lock().unwrap_or_else(PoisonError::into_inner);
    let reader = csv::ReaderBuilder::new()
        .delimiter(b'\t')
        .quoting(false)
        .from_path(TABLE);
    let mut rows = reader
        .unwrap()
        .into_deserialize()
        .map(Result::unwrap)
        .collect();
    if edit(&mut rows) {
        let mut writer = csv::WriterBuilder::new()
            .delimiter(b'\t')
            .quote_style(csv::QuoteStyle::Never)
            .from_path(TABLE)
            .unwrap();
        rows.iter().for_each(|row| writer.serialize(row).unwrap());
        writer.flush().unwrap();
    }
    rows
}

fn table() -> Vec<Row> {
    with_table(|_| false)
}

/// The variants of a command that the tests of the catalogue leave out.
pub(super) fn costly_variants(command: &str) -> Vec<String> {
    let rows = table().into_iter();
    let costly = rows.filter(|row| row.command == command && row.group == Group::Costly);
    costly.map(|row| row.variant).collect()
}

/// A directory with a copy of the model file that lacks these variants. `--variant` would ignore the expectations.
fn without_variants(path: &str, names: &[String]) -> TempDir {
    const HEADER: &str = "\n[[variant]]\n";
    let text = std::fs::read_to_string(Path::new(crate::REPOSITORY).join(path)).unwrap();
    let is_named = |block: &str| {
        let name = block.lines().next().and_then(|line| line.split('"').nth(1));
        names.iter().any(|costly| Some(costly.as_str()) == name)
    };
    let kept = Vec::from_iter(text.split(HEADER).filter(|block| !is_named(block)));
    directory_with(&[(path, &kept.join(HEADER))])
}

/// Runs a command and returns its report. Adds to `failures` if its rows have moved.
pub(super) fn run(group: Group, command: &str, failures: &mut String) -> Value {
    let is_study = command == "study";
    let format = if is_study {
        "--verbose"
    } else {
        "--format json"
    };
    let words = shlex::split(&format!("{command} --threads 1 {format}")).unwrap();
    let left_out = if group == Group::Catalogue {
        costly_variants(command)
    } else {
        Vec::new()
    };
    let copy = (!left_out.is_empty()).then(|| without_variants(&words[1], &left_out));
    let output = fencepost_in(
        copy.as_ref()
            .map_or(Path::new(crate::REPOSITORY), TempDir::path),
        &Vec::from_iter(words.iter().map(String::as_str)),
    );
    let report: Value = if is_study {
        let text = String::from_utf8_lossy(&output.stdout).replace(',', "");
        let (_, total) = text.split_once("Total work:").unwrap();
        let counts = Vec::from_iter(total.split(' ').flat_map(str::parse::<u64>));
        let [searches, states, transitions] = counts[..] else {
            panic!("{total}")
        };
        serde_json::json!({ "work": {
            "searches": searches, "states": states, "transitions": transitions, "comparisons": 0
        } })
    } else {
        serde_json::from_slice(&output.stdout)
            .unwrap_or_else(|_| panic!("{command}: {}", stderr(&output)))
    };
    let recorded = Vec::from_iter(table().into_iter().filter(|row| row.command == command));
    // Only the report of `check` has runs.
    let runs = report["runs"]
        .as_array()
        .map_or(std::slice::from_ref(&report), Vec::as_slice);
    let mut measured = Vec::from_iter(runs.iter().map(|run| {
        let variant = run["variant"].as_str().unwrap_or_default();
        let old = recorded.iter().find(|row| row.variant == variant);
        let count = |name| run["work"][name].as_u64().unwrap();
        Row {
            group: old.or(recorded.first()).map_or(group, |row| row.group),
            command: command.to_owned(),
            variant: variant.to_owned(),
            exit: output.status.code().unwrap(),
            searches: count("searches"),
            states: count("states"),
            transitions: count("transitions"),
            comparisons: count("comparisons"),
            released: old.and_then(|row| row.released),
            reason: old.map(|row| row.reason.clone()).unwrap_or_default(),
        }
    }));
    for (index, row) in recorded.iter().enumerate() {
        if left_out.contains(&row.variant) {
            measured.insert(index.min(measured.len()), row.clone());
        }
    }
    if std::env::var_os("FENCEPOST_RENEW_WORK").is_some() {
        with_table(|rows| {
            rows.retain(|row| row.command != command);
            rows.extend(measured);
            rows.sort_by_key(|row| row.command.clone());
            true
        });
        return report;
    }
    for index in 0..measured.len().max(recorded.len()) {
        match (measured.get(index), recorded.get(index)) {
            (Some(new), Some(old)) if new.is_close_to(old) => {}
            (new, old) => {
                *failures += &format!(
                    "tests/work.tsv has {old:?}\nbut the work is    {new:?}\n\
                     If that is intended, repeat this `cargo test` with FENCEPOST_RENEW_WORK=1.\n"
                );
            }
        }
    }
    report
}

fn run_all(group: Group) {
    let mut rows = Vec::from_iter(table().into_iter().filter(|row| row.group == group));
    rows.dedup_by_key(|row| row.command.clone());
    let mut failures = String::new();
    for row in &rows {
        run(group, &row.command, &mut failures);
    }
    assert!(!rows.is_empty() && failures.is_empty(), "{failures}");
}

#[test]
#[ignore = "slow"]
fn cheap_commands_take_their_recorded_work() {
    run_all(Group::Cheap);
}

#[test]
#[ignore = "slow"]
fn costly_commands_take_their_recorded_work() {
    run_all(Group::Costly);
}

#[test]
fn twice_the_work_of_the_last_release_has_a_reason() {
    let rows = Vec::from_iter(table().into_iter().filter(Row::lacks_reason));
    assert!(rows.is_empty(), "{rows:#?}");
}

#[test]
fn a_moved_count_or_exit_code_and_a_doubling_are_noticed() {
    let row = |exit, states| Row {
        exit,
        states,
        searches: 0,
        transitions: 0,
        comparisons: 0,
        released: Some(100),
        reason: String::new(),
        ..table().remove(0)
    };
    let is_close = [89, 90, 110, 111].map(|states| row(0, states).is_close_to(&row(0, 100)));
    assert_eq!(is_close, [false, true, true, false]);
    assert!(!row(3, 100).is_close_to(&row(0, 100)));
    assert!(row(0, 200).lacks_reason() && !row(0, 199).lacks_reason());
}

/// The calls of `check` and `margin` in a page.
fn commands(page: &str) -> impl Iterator<Item = &'static str> + use<> {
    manual::page(page)
        .split(['`', '\n', '#'])
        .filter_map(|span| {
            let span = span
                .trim_start_matches("cargo run -- ")
                .trim_start_matches("fencepost ");
            (span.starts_with("check ") || span.starts_with("margin ")).then_some(span.trim_end())
        })
}

#[test]
fn the_readme_and_each_claim_for_any_number_of_clients_have_rows() {
    let files = std::fs::read_dir("models").unwrap();
    let files = files.map(|file| file.unwrap().path().display().to_string());
    let claims = files
        .filter(|path| path.ends_with(".md"))
        .flat_map(|path| commands(&path))
        .filter(|command| command.contains("--clients any"));
    let guide = manual::page("docs/guides/storage.md").lines();
    let suggested = guide.filter_map(|line| line.strip_prefix("| `")?.split('`').next());
    let suggested = suggested.filter(|command| command.starts_with("check "));
    let all = Vec::from_iter(commands("README.md").chain(suggested).chain(claims));
    let rows = table();
    assert!(all.len() >= 25, "{all:?}");
    for command in all {
        assert!(rows.iter().any(|row| row.command == command), "{command}");
    }
}

/// The total of the JSON, which must be the sum of the searches that `--verbose` lists.
fn listed_work(command: &str, purpose: &str) -> Value {
    let run = |options| crate::process::run(&format!("check {command} {options}"));
    let (_, text) = crate::process::unwrapped(&run("--verbose --threads 2"));
    assert!(
        text.contains(purpose) && text.contains("Total work: "),
        "{text}"
    );
    let sizes = text.split("): ").skip(1).filter_map(|rest| {
        let rest = rest
            .trim_start_matches("abandoned after ")
            .trim_start_matches("cut off after ");
        let (number, rest) = rest.split_once(' ')?;
        let is_size = ["state", "zone", "view"]
            .iter()
            .any(|unit| rest.starts_with(unit));
        number
            .replace(',', "")
            .parse::<u64>()
            .ok()
            .filter(|_| is_size)
    });
    let report: Value = serde_json::from_slice(&run("--format json --threads 1").stdout).unwrap();
    let run = &report["runs"][0];
    assert_eq!(run["work"]["searches"], sizes.clone().count(), "{text}");
    assert_eq!(run["work"]["states"], sizes.sum::<u64>(), "{text}");
    run.clone()
}

#[test]
#[ignore = "slow"]
fn the_work_has_every_kind_of_search_and_does_not_depend_on_threads() {
    for (command, purpose) in [
        ("--fencing off", ", for a fix"),
        (
            "--fencing reads --set lock.ttl=3 --clients any",
            "a proof for any number of clients",
        ),
        (
            "study-guide --variant unfenced --compare fenced",
            ", for the comparison",
        ),
        (
            "--set lock.servers=1 --set lock.ttl=2 --property grant-overlap --try-faults",
            ", to try ",
        ),
        (
            "tests/timed/single.toml --set work=30s --property belief-overlap",
            " zones, ",
        ),
    ] {
        let run = listed_work(command, purpose);
        assert!(
            run["work"]["states"].as_u64() > run["states"].as_u64(),
            "{command}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_failed_text_report_leaves_expensive_properties_to_the_command_that_it_names() {
    use crate::process::{run, shows};
    let command = "check etcd-mutex --variant cut-off";
    let report = shows(
        &run(command),
        1,
        &["may fail too", &format!("{command} --verbose")],
    );
    assert!(report.contains("unknown: grant-overlap"), "{report}");
    let report = shows(&run(&format!("{command} --format json")), 1, &[]);
    assert!(!report.contains("\"verdict\": \"unknown\""), "{report}");
}
