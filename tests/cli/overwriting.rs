//! No output replaces a file that Fencepost reads, and each replaces its own earlier file.

use std::fs;

use tempfile::TempDir;

use crate::process::{directory_with, outcome, run_in, shows, stdout};

const MODEL: &str = "name = 'm'\n[service.lock]\nfile = 'code'\n\
    [client.a]\ncopies = 2\ncode = '''\nacquire: retry lock.acquire\nhold\nwait 3\n'''\n";
const CODE: &str = "state\n  owner: grant\noperation acquire\n  \
    refuse unless owner is nobody\n  owner = caller for 2\n";
const SCHEDULE: &str = "model = 'study-guide'\n[[client]]\nname = 'A'\nsteps = ['0 acquire']\n";
const HISTORY: &str = include_str!("../../docs/examples/paused-holder.jsonl");
const LOG: &str = include_str!("../../docs/examples/pod-a.log");
const JEPSEN: &str = "{:process 0, :type :invoke, :f :acquire, :time 1}\n";

/// A name, its content, and what the refusal calls it.
const KEPT: [(&str, &str, &str); 15] = [
    ("m.toml", MODEL, "a model"),
    ("BROKEN.TOML", "name = ", "a model"),
    ("model.txt", MODEL, "a model"),
    ("cell.Lock", CODE, "a `.lock` file"),
    ("story.toml", SCHEDULE, "a schedule"),
    (
        "found.toml",
        "format = 6\ndefects = []",
        "an expectations file",
    ),
    ("job.toml", "run = 'job'", "an application file"),
    ("server.toml", "start = 'server'", "a server file"),
    ("rules.toml", "[[rule]]\nmatch = 'x'", "a log profile"),
    ("Cargo.toml", "[package]", "a TOML file of another tool"),
    ("run.jsonl", HISTORY, "a history"),
    ("run.csv", "op,client,start\nhold,a,1\n", "a history"),
    ("history.edn", JEPSEN, "a Jepsen history"),
    ("pod-a.log", LOG, "a log"),
    (
        "pod-b.txt",
        include_str!("../../docs/examples/pod-b.log"),
        "a log",
    ),
];

/// Each option that names a file, and the kind that it may replace.
const OPTIONS: [(&str, &str); 14] = [
    ("check m.toml --format json --out", ""),
    (
        "check m.toml --property belief-overlap --trace-format svg --trace-out",
        "",
    ),
    (
        "check m.toml --property belief-overlap --trace-format schedule --trace-out",
        "a schedule",
    ),
    ("sweep pause=1..2 --svg", ""),
    ("sweep pause=1..2 --png", ""),
    ("sweep pause=1..2 --csv", ""),
    ("sweep pause=1..2 --json", ""),
    ("sweep pause=1..2 --out", ""),
    ("margin pause-against-lease pause --to 2 --out", ""),
    ("run story.toml --out", ""),
    ("export m.toml --format promela --out", ""),
    ("audit run.jsonl --format json --out", ""),
    ("test job.toml --format junit --out", ""),
    ("test job.toml --save-expect", "an expectations file"),
];

fn workspace() -> TempDir {
    let files = KEPT.map(|(name, content, _)| (name, content));
    directory_with(&[&files[..], &[("code", CODE)]].concat())
}

/// Asserts that the command stops before it reports anything, and leaves the file as it is.
#[track_caller]
fn assert_refused(directory: &TempDir, line: &str, file: &str, cause: &str) {
    let content = || fs::read(directory.path().join(file)).ok();
    let (before, output) = (content(), run_in(directory, line));
    let (code, text) = outcome(&output);
    assert!(code == 2 && text.contains(cause), "{line}: {text}");
    assert_eq!(stdout(&output), "", "{line}");
    assert_eq!(content(), before, "{line}");
}

#[test]
fn no_option_replaces_a_file_of_another_kind() {
    let directory = workspace();
    for (file, _, kind) in KEPT {
        let cause = format!("cannot write {file}: that would overwrite {kind};");
        for (option, _) in OPTIONS.iter().filter(|(_, purpose)| *purpose != kind) {
            assert_refused(&directory, &format!("{option} {file}"), file, &cause);
        }
        let line = format!("test --schedule short,short --history {file} -- worker");
        assert_refused(&directory, &line, file, &cause);
    }
}

#[test]
fn an_input_is_kept_whatever_its_name_and_content() {
    let directory = workspace();
    for file in ["notes", "other"] {
        fs::write(directory.path().join(file), CODE).unwrap();
    }
    for (line, file) in [
        ("check m.toml --format json --out code", "code"),
        ("check m.toml --trace-format html --trace-out code", "code"),
        (
            "check m.toml --set service.lock.file=other --format json --out other",
            "other",
        ),
        (
            "check m.toml --hosts notes --process 0 --format json --out notes",
            "notes",
        ),
        ("check notes --format junit --out notes", "notes"),
        ("export m.toml --format promela --out code", "code"),
        ("sweep m.toml client.a.copies=1..2 --png code", "code"),
        ("margin m.toml client.a.copies --out code", "code"),
        ("audit notes --format json --out ./notes", "notes"),
        (
            "audit run.jsonl --profile notes --format json --out notes",
            "notes",
        ),
        ("test --save-expect notes -- python3 notes", "notes"),
        (
            "test --expect notes --format json --out notes -- worker",
            "notes",
        ),
    ] {
        assert_refused(&directory, line, file, "an input of this command");
    }
}

#[cfg(unix)]
#[test]
fn links_do_not_hide_a_file() {
    use std::os::unix::fs::symlink;

    let directory = workspace();
    let path = |name| directory.path().join(name);
    fs::hard_link(path("code"), path("hard")).unwrap();
    let line = "check m.toml --format json --out hard";
    assert_refused(&directory, line, "code", "an input of this command");

    fs::write(path("first"), "mine").unwrap();
    fs::hard_link(path("first"), path("second")).unwrap();
    let line = "sweep pause=1..2 --csv first --svg second";
    assert_refused(&directory, line, "first", "another output");

    run_in(&directory, "check m.toml --report report");
    for (line, link) in [
        ("sweep pause=1..2 --csv soft", "soft"),
        ("check m.toml --report report", "report/index.html"),
        ("check m.toml --report report", "report/belief-overlap.svg"),
        ("man --dir .", "fencepost-check.1"),
        ("models --pages .", "README.md"),
    ] {
        let _ = fs::remove_file(path(link));
        symlink(path("cell.Lock"), path(link)).unwrap();
        assert_refused(&directory, line, "cell.Lock", "a `.lock` file");
        fs::remove_file(path(link)).unwrap();
    }
}

#[test]
fn the_name_of_each_counterexample_is_checked_before_the_search() {
    let directory = workspace();
    let line = "check m.toml --trace-out bug.toml";
    fs::write(directory.path().join("bug-model.toml"), MODEL).unwrap();
    for _ in 0..2 {
        shows(&run_in(&directory, line), 1, &["belief-overlap"]);
    }
    let file = "bug-belief-overlap.toml";
    assert!(directory.path().join(file).is_file());
    fs::write(directory.path().join(file), MODEL).unwrap();
    assert_refused(&directory, line, file, "would overwrite a model");
}

#[test]
fn a_report_cannot_take_the_name_of_an_input_or_of_another_output() {
    let directory = workspace();
    for (line, file, cause) in [
        (
            "sweep --json new.toml pause=1..2",
            "new.toml",
            "reserved for input files",
        ),
        (
            "test job.toml --save-expect new.lock",
            "new.lock",
            "reserved for input files",
        ),
        ("sweep pause=1..2 --csv a --out ./a", "a", "another output"),
        (
            "test job.toml --save-expect a --format json --out a",
            "a",
            "another output",
        ),
        (
            "check m.toml --trace-out a.html --format html --out a.html",
            "a.html",
            "another output",
        ),
        (
            "check m.toml --report r --format junit --out r/index.html",
            "r/index.html",
            "another output",
        ),
        ("sweep pause=1..2 --csv a --svg a/b", "a", "another output"),
        ("sweep pause=1..2 --csv a/", "a", "name of a directory"),
        ("new m", "m.toml", "already exists"),
    ] {
        assert_refused(&directory, line, file, cause);
    }
}

#[test]
fn each_command_replaces_its_own_earlier_output() {
    let directory = workspace();
    let options = OPTIONS.iter().map(|(option, _)| option.to_string());
    // Those of `test` need servers.
    let mut options = Vec::from_iter(options.filter(|option| !option.starts_with("test")));
    for format in ["human", "json", "junit", "github", "html", "markdown"] {
        for command in [
            "check m.toml -v",
            "audit run.jsonl -v",
            "audit pod-a.log pod-b.txt -v",
        ] {
            options.push(format!("{command} --format {format} --out"));
        }
    }
    for format in ["timeline", "html", "mermaid", "itf", "json"] {
        let check = "check m.toml --property belief-overlap";
        options.push(format!("{check} --trace-format {format} --trace-out"));
    }
    options.extend(
        [
            "run story.toml --format json --out",
            "check m.toml --report",
            "man --dir",
        ]
        .map(String::from),
    );
    for (index, option) in options.iter().enumerate() {
        let file = format!("{index}.log");
        for _ in 0..2 {
            let (code, text) = outcome(&run_in(&directory, &format!("{option} {file}")));
            assert!(code < 2, "{option}: {text}");
            assert!(directory.path().join(&file).exists(), "{option}");
        }
    }
}

#[test]
fn a_report_that_quotes_a_log_is_no_log() {
    let quoted = String::from_iter(LOG.lines().map(|line| format!("  | {line}\n")));
    let directory = directory_with(&[("report.log", &format!("error: A has exited\n{quoted}"))]);
    shows(
        &run_in(&directory, "sweep pause=1..2 --csv report.log"),
        0,
        &[],
    );
}

/// The error about the missing application or worker shows that the output was accepted.
#[test]
fn a_test_may_replace_expectations_and_its_own_history() {
    let directory = workspace();
    let conflict = "# The findings that `fencepost test --expect` accepts\n<<<<<<< HEAD\n";
    fs::write(directory.path().join("merged.toml"), conflict).unwrap();
    let saved = HISTORY.replace("}\n", ",\"fencepost\":\"test\"}\n");
    fs::write(directory.path().join("saved.jsonl"), saved).unwrap();
    shows(
        &run_in(&directory, "audit saved.jsonl"),
        1,
        &["lost-update"],
    );
    for (line, error) in [
        (
            "test missing.toml --expect found.toml --save-expect found.toml",
            "cannot be read",
        ),
        (
            "test missing.toml --save-expect merged.toml",
            "cannot be read",
        ),
        (
            "test --schedule short,short --history saved.jsonl --nodes 2 --server etcd -- worker",
            "--nodes",
        ),
    ] {
        let text = shows(&run_in(&directory, line), 2, &[error]);
        assert!(!text.contains("cannot write"), "{line}: {text}");
    }
}

#[test]
fn a_log_that_only_the_commands_options_can_read_is_kept() {
    let profile = "[[rule]]\nmatch = 'became leader'\nop = 'hold'\n[[rule]]\nmatch = 'stepped down'\nop = 'drop'";
    let text = "2026-03-04T10:00:00Z became leader\n2026-03-04T10:00:09Z stepped down\n";
    let table = "action,pod,at\nhold,a,1\ndrop,a,9\nhold,b,2\ndrop,b,8\n";
    for (content, options) in [
        (text, "--profile p.toml"),
        (table, "--map op=action,client=pod,start=at"),
    ] {
        let directory = directory_with(&[("p.toml", profile), ("a", content), ("b", content)]);
        for format in ["human", "markdown", "json", "junit", "html", "github"] {
            let audit = format!("audit {options} --format {format} --out");
            assert_refused(
                &directory,
                &format!("{audit} a b"),
                "a",
                "that would overwrite a",
            );
            let broken = format!("audit --profile missing.toml --format {format} --out a b");
            assert_eq!(outcome(&run_in(&directory, &broken)).0, 2);
            assert_eq!(
                fs::read_to_string(directory.path().join("a")).unwrap(),
                content
            );
            for _ in 0..2 {
                let (code, text) = outcome(&run_in(&directory, &format!("{audit} report a b")));
                assert_ne!(code, 2, "{audit}: {text}");
            }
        }
    }
}

#[test]
fn a_file_with_the_extension_of_an_input_is_replaced_only_if_it_is_a_report() {
    let directory = directory_with(&[("h.log", HISTORY)]);
    let path = directory.path().join("r.log");
    for format in ["human", "markdown", "json", "junit", "html", "github"] {
        let line = format!("audit --format {format} --out r.log h.log");
        // The first run replaces an empty file, and the second run replaces a report.
        fs::write(&path, "").unwrap();
        for _ in 0..2 {
            assert_eq!(outcome(&run_in(&directory, &line)).0, 1, "{line}");
        }
        let report = fs::read_to_string(&path).unwrap();
        for note in [
            format!("Notes on the incident\n\n{report}"),
            format!("{report}\nI do not believe this report.\n"),
            "FAILED  lost-update\nNext    fencepost explain lost-update\n".to_owned(),
            "{\"name\": \"shop\", \"fencepost\": \"1.0\"}".to_owned(),
        ] {
            fs::write(&path, note).unwrap();
            assert_refused(&directory, &line, "r.log", "cannot write r.log");
        }
    }
}

#[test]
fn a_file_whose_name_only_resembles_a_counterexample_is_kept() {
    let similar = [
        "cex.svg",
        "cex-belief-overlap-annotated.svg",
        "cex-old-belief-overlap.svg",
    ];
    let directory = workspace();
    let path = |name| directory.path().join(name);
    for name in similar {
        fs::write(path(name), "mine").unwrap();
    }
    for (limit, code, is_empty) in [("", 1, false), (" --max-states 1", 3, true)] {
        let line = format!("check m.toml --trace-out cex.svg{limit}");
        assert_eq!(outcome(&run_in(&directory, &line)).0, code, "{line}");
        let own = fs::read(path("cex-belief-overlap.svg")).unwrap();
        assert_eq!(own.is_empty(), is_empty, "{line}");
        for name in similar {
            assert_eq!(fs::read_to_string(path(name)).unwrap(), "mine", "{line}");
        }
    }
}

#[test]
fn a_directory_option_does_not_replace_the_files_of_a_project() {
    let directory = directory_with(&[("README.md", "# Shop\n"), ("index.html", "<p>Shop</p>")]);
    assert_refused(
        &directory,
        "models --pages .",
        "README.md",
        "not a generated page",
    );
    run_in(
        &directory,
        "run study-guide --format json --out report.json",
    );
    assert_refused(
        &directory,
        "check --report .",
        "index.html",
        "does not contain a fencepost report",
    );
}
