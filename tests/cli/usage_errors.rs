//! A usage error changes no file. Every option that names an output is combined with every kind of mistake.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::time::SystemTime;

use clap::{Arg, value_parser};
use tempfile::TempDir;

use crate::process::{directory_with, outcome, run_in};

const MODEL: &str = "name = 'm'\n[service.lock]\nuse = 'library/lock'\nttl = 2\n\
    [client.a]\ncopies = 2\ncode = '''\nacquire: retry lock.acquire\nhold\nwait 3\n'''\n";

/// The options that name a file which is only read.
const INPUT_OPTIONS: [&str; 3] = ["hosts", "expect", "profile"];

/// A valid command line for each option that names an output, with `@` in place of the output.
const VALID_LINES: [(&str, &str); 17] = [
    ("out", "check m.toml --format json --out @"),
    ("trace-out", "check m.toml --trace-format svg --trace-out @"),
    ("report", "check m.toml --report @"),
    ("out", "test --format junit --out @ -- sh worker.sh"),
    ("save-expect", "test --save-expect @ -- sh worker.sh"),
    (
        "history",
        "test --schedule short,short --history @ -- sh worker.sh",
    ),
    ("out", "audit prod.jsonl --format markdown --out @"),
    ("out", "sweep m.toml lock.ttl=1..2 --out @"),
    ("svg", "sweep m.toml lock.ttl=1..2 --svg @"),
    ("png", "sweep m.toml lock.ttl=1..2 --png @"),
    ("csv", "sweep m.toml lock.ttl=1..2 --csv @"),
    ("json", "sweep m.toml lock.ttl=1..2 --json @"),
    ("out", "margin m.toml lock.ttl --out @"),
    ("out", "run story.toml --out @"),
    ("out", "export m.toml --format promela --out @"),
    ("pages", "models --pages @"),
    ("dir", "man --dir @"),
];

/// Options with a wrong value. Each command gets the mistakes for which clap lists the first option.
const WRONG_OPTIONS: [&str; 19] = [
    "--variant missing",
    "--set missing=1",
    "--set without-value",
    "--property missing",
    "--accept missing",
    "--compare missing",
    "--job lcok",
    "--storage sql --fencing if-match",
    "--engine plain --threads 2",
    "--hosts missing.txt --process 0",
    "--formula ttl>",
    "--tolerate long",
    "--skew soon",
    "--ttl long",
    "--profile missing.toml",
    "--time-zone other.log=UTC",
    "--expect missing.toml",
    "--budget 5",
    "--format json --out m.toml",
];

/// Each pair is a correct word of a command line, and a mistake for it.
const WRONG_WORDS: [(&str, &str); 9] = [
    ("m.toml", "missing.toml"),
    ("m.toml", "empty"),
    ("story.toml", "missing.toml"),
    ("prod.jsonl", "prod.jsonl missing.jsonl"),
    ("prod.jsonl", "empty"),
    ("lock.ttl", "missing"),
    (" lock.ttl=1..2", ""),
    ("-- sh", "-- no-such-program"),
    ("worker.sh", "missing.sh"),
];

/// A folder of the user's own files, with an earlier report.
fn folder() -> TempDir {
    let directory = directory_with(&[
        ("m.toml", MODEL),
        (
            "story.toml",
            "model = 'study-guide'\n[[client]]\nname = 'A'\nsteps = ['0 acquire']\n",
        ),
        (
            "prod.jsonl",
            include_str!("../../docs/examples/paused-holder.jsonl"),
        ),
        ("README.md", "# Shop\n"),
        ("README-belief-overlap.md", "Notes\n"),
        (
            "NOTES.md",
            "FAILED  lost-update\nNext    fencepost explain lost-update\n",
        ),
        ("TODO.md", "Fix the lock\n"),
        ("app.log", "started\n"),
        ("app.log.1", "started\n"),
        ("pod-a", "started\n"),
        ("pod-b", "started\n"),
        ("bug-stuck-lock.py", "print()\n"),
        ("deploy.sh", "true\n"),
        ("design.pdf", "%PDF\n"),
        ("package.json", "{}\n"),
        ("prices.csv", "item,price\n"),
        ("shop.html", "<h1>Shop</h1>\n"),
        ("worker.py", "print()\n"),
        ("worker.sh", "true\n"),
        ("empty/.keep", ""),
    ]);
    #[cfg(unix)]
    std::os::unix::fs::symlink("README.md", directory.path().join("latest.md")).unwrap();
    assert_eq!(
        outcome(&run_in(
            &directory,
            "check m.toml --property belief-overlap --report earlier"
        ))
        .0,
        1
    );
    directory
}

/// The content and the modification time of each file. A directory has neither.
type Snapshot = BTreeMap<PathBuf, Option<(Vec<u8>, SystemTime)>>;

fn snapshot(directory: &Path) -> Snapshot {
    let mut entries = Snapshot::new();
    for entry in fs::read_dir(directory).unwrap() {
        let (path, metadata) = entry
            .map(|entry| (entry.path(), entry.metadata().unwrap()))
            .unwrap();
        if metadata.is_dir() {
            entries.extend(snapshot(&path));
            entries.insert(path, None);
        } else {
            let file = (fs::read(&path).unwrap(), metadata.modified().unwrap());
            entries.insert(path, Some(file));
        }
    }
    entries
}

#[track_caller]
fn assert_changes_nothing(directory: &TempDir, lines: impl IntoIterator<Item = String>) {
    let before = snapshot(directory.path());
    for line in lines {
        let (code, text) = outcome(&run_in(directory, &line));
        assert_eq!(code, 2, "{line}: {text}");
        assert!(snapshot(directory.path()) == before, "{line}: {text}");
    }
}

fn command_of(line: &str) -> &str {
    line.split(' ').next().unwrap()
}

fn takes_a_path(option: &Arg) -> bool {
    let names = option.get_value_names().unwrap_or_default();
    option.get_value_parser().type_id() == value_parser!(PathBuf).type_id()
        || ["FILE", "DIR", "PATH"]
            .iter()
            .any(|word| names.iter().any(|name| name.contains(word)))
}

/// The variants of a valid line that have one mistake each.
fn with_each_mistake(line: &str) -> Vec<String> {
    let (name, rest) = line.split_once(' ').unwrap();
    let definition = fencepost::command_line_definition();
    let command = definition.find_subcommand(name).unwrap();
    let has_option = |mistake: &&str| {
        let option = command_of(mistake).trim_start_matches('-');
        command
            .get_arguments()
            .any(|it| it.get_long() == Some(option))
    };
    // `models --pages` does not read the options that select a configuration.
    let options = WRONG_OPTIONS
        .into_iter()
        .filter(|_| name != "models")
        .filter(has_option);
    let options = options.chain(["--no-such-option"]);
    let words = WRONG_WORDS.iter().filter(|(right, _)| line.contains(right));
    options
        .map(|mistake| format!("{name} {mistake} {rest}"))
        .chain(words.map(|(right, wrong)| line.replace(right, wrong)))
        .chain([format!("{name}x {rest}")])
        .collect()
}

#[test]
fn every_option_that_names_an_output_has_a_valid_line() {
    let definition = fencepost::command_line_definition();
    let mut from_clap = BTreeSet::new();
    for command in definition.get_subcommands() {
        let options = command
            .get_arguments()
            .filter(|option| takes_a_path(option));
        let outputs = options
            .filter_map(Arg::get_long)
            .filter(|name| !INPUT_OPTIONS.contains(name));
        from_clap.extend(outputs.map(|option| (command.get_name(), option)));
    }
    let listed = VALID_LINES.map(|(option, line)| (command_of(line), option));
    assert_eq!(from_clap, BTreeSet::from(listed));
}

/// Otherwise the other tests could pass because of an error that they do not intend.
#[test]
fn the_valid_lines_are_accepted() {
    let directory = folder();
    // `test` would start servers, and `models --pages` takes long to render the catalogue.
    let lines = VALID_LINES
        .iter()
        .filter(|(_, line)| command_of(line) != "test");
    for (index, (_, line)) in lines.filter(|(option, _)| *option != "pages").enumerate() {
        let line = line.replace('@', &format!("output{index}"));
        let (code, text) = outcome(&run_in(&directory, &line));
        assert_ne!(code, 2, "{line}: {text}");
    }
}

#[test]
fn no_mistake_changes_the_file_that_an_option_names() {
    let lines = VALID_LINES.iter().flat_map(|(option, line)| {
        let existing = match *option {
            "report" | "pages" | "dir" => "earlier",
            // Markup is quick to check, because Fencepost does not try to read it as a log.
            _ => "shop.html",
        };
        with_each_mistake(&line.replace('@', existing))
    });
    assert_changes_nothing(&folder(), lines);
}

#[test]
fn a_missing_input_creates_no_file_and_no_directory() {
    let lines = VALID_LINES.iter().filter_map(|(_, line)| {
        let (right, wrong) = WRONG_WORDS.iter().find(|(right, _)| line.contains(right))?;
        Some(line.replace(right, wrong).replace('@', "new/output"))
    });
    assert_changes_nothing(&folder(), lines);
}

#[test]
fn common_typing_mistakes_change_no_file() {
    let lines = [
        "check m.toml --out README.md",
        "check m.toml --out README.md --format json",
        "check m.toml --out latest.md",
        "check --format json --out NOTES.md README.md TODO.md",
        "check --format json --out README.md deploy.sh m.toml worker.py",
        "check m.toml --trace-out design.pdf",
        "check m.toml --trace-out bug/",
        "check m.toml --trace-format svg --trace-out bug/",
        "check m.toml --format json --out README.md --format junit --out ./README.md",
        "check m.toml --format json --out README.md --report empty",
        "check README.md missing.toml --format json --out package.json",
        "check README.md --engine plain --threads 2 --format json --out package.json",
        "check study-guide --watch --format json --out package.json",
        "check m.toml missing.toml --save-expect",
        "chek m.toml --trace-out worker.py",
        "test --history prod.jsonl",
        "test --schedule short,short --history prod.jsonl -- sh worker.sh",
        "test missing.toml --format json --out package.json",
        "sweep --csv prices.csv",
        "sweep lease --json package.json",
        "run --out deploy.sh",
        "export --out worker.py",
        "margin --out README.md",
        "audit --out NOTES.md prod.jsonl",
        "audit --format human --out NOTES.md README.md TODO.md",
        "audit --format markdown --out NOTES.md --map client=missing-field prod.jsonl",
        "audit --format markdown --out NOTES.md worker.py",
        "audit --format json --out app.log app.log.1",
        "audit --format json --out pod-a pod-b",
        "run --out NOTES.md m.toml",
        "run TODO.md --out package.json",
        "test m.toml --format json --out NOTES.md",
        "margin worker.py ttl --format json --out NOTES.md",
        "export --format promela --out NOTES.md worker.py",
        "sweep ttl=1..2 worker.py --csv prices.csv",
        "fmt m.toml missing.toml",
        "new m",
    ];
    assert_changes_nothing(&folder(), lines.map(String::from));
}
