//! Writing counterexamples and reports with `--trace-format`, `--trace-out` and `--report`.

use std::fs;
use std::path::Path;
use std::process::Output;

use tempfile::TempDir;

use crate::process::{fencepost_in, stderr, stdout};

fn check(directory: &Path, arguments: &[&str]) -> Output {
    fencepost_in(directory, &[&["check"], arguments].concat())
}

fn empty() -> TempDir {
    tempfile::tempdir().expect("a temporary directory")
}

fn names(directory: &Path) -> Vec<String> {
    let entries = fs::read_dir(directory).expect("a directory");
    let name = |entry: std::io::Result<fs::DirEntry>| entry.expect("an entry").file_name();
    let mut names: Vec<_> = entries
        .map(|entry| name(entry).to_string_lossy().into_owned())
        .collect();
    names.sort();
    names
}

const LOST: [&str; 4] = ["--fencing", "on", "--property", "lost-update"];

#[test]
#[ignore = "slow"]
fn without_a_file_the_trace_replaces_the_report() {
    let here = empty();
    for (format_name, begins) in [
        ("timeline", "the shortest counterexample to lost-update"),
        ("svg", "<svg "),
        ("html", "<!doctype html>"),
        ("mermaid", "sequenceDiagram\n"),
        ("itf", "{"),
        ("json", "{"),
    ] {
        let output = check(
            here.path(),
            &[&LOST[..], &["--trace-format", format_name]].concat(),
        );
        let (out, err) = (stdout(&output), stderr(&output));
        assert_eq!(
            output.status.code(),
            Some(1),
            "the exit code is that of the check"
        );
        assert!(
            out.starts_with(begins),
            "{format_name}: {}",
            out.lines().next().unwrap_or_default()
        );
        assert_eq!(err, "");
    }
    assert_eq!(names(here.path()), Vec::<String>::new());
}

#[test]
fn a_single_trace_gets_the_given_file_name() {
    let here = empty();
    let output = check(
        here.path(),
        &[&LOST[..], &["--trace-out", "a.mmd"]].concat(),
    );
    assert_eq!(output.status.code(), Some(1));
    assert!(
        stdout(&output).contains("lost-update"),
        "the report is still printed"
    );
    assert_eq!(names(here.path()), ["a.mmd"]);
}

#[test]
#[ignore = "slow"]
fn several_traces_get_a_file_each_but_share_an_html_page() {
    let here = empty();
    check(
        here.path(),
        &["--fencing", "on", "--trace-out", "a.itf.json"],
    );
    assert_eq!(
        names(here.path()),
        [
            "a-belief-overlap.itf.json",
            "a-lost-update.itf.json",
            "a-unlocked-write.itf.json"
        ]
    );
    let here = empty();
    check(here.path(), &["--fencing", "on", "--trace-out", "a.html"]);
    assert_eq!(names(here.path()), ["a.html"]);
}

#[test]
#[ignore = "slow"]
fn the_suffix_precedes_the_extension() {
    for (format, file, expected) in [
        ("svg", "a/b.svg", "a/b-lost-update.svg"),
        ("itf", "b.itf.json", "b-lost-update.itf.json"),
        ("svg", "b.x", "b-lost-update.x"),
        ("svg", "b", "b-lost-update"),
        ("svg", ".b", ".b-lost-update"),
    ] {
        let here = empty();
        fs::create_dir(here.path().join("a")).unwrap();
        let model = ["--fencing=off", "--set=lock.servers=1", "--set=lock.ttl=4"];
        let trace = ["--trace-format", format, "--trace-out", file];
        let output = check(here.path(), &[&model[..], &trace].concat());
        assert!(here.path().join(expected).is_file(), "{file}: {output:?}");
    }
}

#[test]
fn without_a_counterexample_a_note_is_printed_and_no_file_written() {
    let here = empty();
    let proved = ["--fencing", "reads", "--property", "lost-update"];
    for more in [&["--trace-out", "a.svg"][..], &["--trace-format", "svg"]] {
        let output = check(here.path(), &[&proved[..], more].concat());
        assert_eq!(output.status.code(), Some(0));
        assert!(stderr(&output).contains("no counterexample"));
    }
    assert_eq!(names(here.path()), Vec::<String>::new());
}

/// As the help of `--trace-out` says.
#[test]
fn an_html_page_is_written_without_a_violation() {
    let here = empty();

    let nothing = ["--fencing", "reads", "--property", "lost-update"];
    let arguments = [&nothing[..], &["--trace-out", "page.html"]];
    let output = check(here.path(), &arguments.concat());
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert_eq!(names(here.path()), ["page.html"]);
}

#[test]
fn invalid_options_are_errors_and_write_nothing() {
    let here = empty();
    fs::write(here.path().join("mine.txt"), "mine").expect("written");
    let cases: [(&[&str], &str); 7] = [
        (&["--fencing", "on", "--trace-format", "svg"], "--property"),
        (&["--trace-out", "a.png"], "--trace-format"),
        (
            &["--trace-out", "mine.txt/a.svg"],
            "a part of its path is a file",
        ),
        (
            &["--trace-out", ".", "--trace-format", "svg"],
            "a directory",
        ),
        (&["--report", "."], "does not contain a fencepost report"),
        (&["--report", "mine.txt"], "mine.txt"),
        (
            &["--trace-format", "json", "--format", "json"],
            "standard output",
        ),
    ];
    for (arguments, expected) in cases {
        let output = check(here.path(), arguments);
        let (out, err) = (stdout(&output), stderr(&output));
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {err}");
        assert!(err.contains(expected), "{expected} in {err}");
        assert_eq!(out, "");
    }
    assert_eq!(names(here.path()), ["mine.txt"]);
}

#[test]
#[ignore = "slow"]
fn a_report_directory_has_all_formats_and_keeps_other_files() {
    let here = empty();
    let report = here.path().join("deep/report");
    let arguments = ["--fencing", "on", "--report", "deep/report"];
    assert_eq!(check(here.path(), &arguments).status.code(), Some(0));
    let written = names(&report);
    assert_eq!(
        written.len(),
        18,
        "a page, the report, their list, three findings in five forms: {written:?}"
    );
    fs::write(report.join("notes.md"), "mine").expect("written");
    fs::write(report.join("index.html"), "old").expect("written");
    assert_eq!(check(here.path(), &arguments).status.code(), Some(0));
    assert!(
        fs::read_to_string(report.join("index.html"))
            .expect("a page")
            .len()
            > 10_000
    );
    assert_eq!(
        fs::read_to_string(report.join("notes.md")).expect("notes"),
        "mine"
    );
    assert_eq!(names(&report).len(), 19, "nothing else is left behind");
}

#[test]
#[cfg(unix)]
fn symlinks_and_devices_are_kept_and_files_are_readable_by_others() {
    use std::os::unix::fs::PermissionsExt;
    let here = empty();
    fs::write(here.path().join("real.svg"), "old").expect("written");
    std::os::unix::fs::symlink("real.svg", here.path().join("link.svg")).expect("a link");
    check(
        here.path(),
        &[&LOST[..], &["--trace-out", "link.svg"]].concat(),
    );
    assert!(here.path().join("link.svg").is_symlink());
    let real = here.path().join("real.svg");
    assert!(
        fs::read_to_string(&real)
            .expect("a picture")
            .starts_with("<svg")
    );
    let mode = fs::metadata(&real).expect("a file").permissions().mode();
    assert_eq!(mode & 0o400, 0o400);
    assert_ne!(mode & 0o077, 0, "not as private as a temporary file");
    // A device is written to, not replaced.
    check(
        here.path(),
        &[
            &LOST[..],
            &["--trace-out", "/dev/null", "--trace-format", "svg"],
        ]
        .concat(),
    );
    assert!(!fs::metadata("/dev/null").expect("a device").is_file());
}

#[test]
fn a_report_removes_only_the_unchanged_files_of_the_earlier_one() {
    let directory = empty();
    let report = directory.path().join("report");
    let write = |fencing| {
        check(
            directory.path(),
            &["--fencing", fencing, "--report", "report"],
        )
    };
    assert_eq!(write("off").status.code(), Some(1));
    assert!(report.join("stale-overwrite.svg").exists());
    // The first is the user's edit of a counterexample, and the second only has the name of one.
    let own = ["stale-overwrite.txt", "stuck-lock.txt"];
    for name in own {
        fs::write(report.join(name), "my notes").unwrap();
    }
    assert_eq!(write("reads").status.code(), Some(0));
    let mut left = names(&report);
    left.retain(|name| {
        ["stale-overwrite", "lost-update", "stuck-lock"]
            .iter()
            .any(|proved| name.starts_with(proved))
    });
    assert_eq!(left, own);
    assert!(report.join("belief-overlap.svg").exists());
}

#[test]
fn the_list_of_a_report_cannot_name_a_file_outside_its_directory() {
    let directory = empty();
    let path = |name| directory.path().join(name);
    let write = |fencing| {
        check(
            directory.path(),
            &["--fencing", fencing, "--report", "report"],
        )
    };
    write("off");
    fs::rename(path("report/lost-update.svg"), path("kept.svg")).unwrap();
    let list = fs::read_to_string(path("report/.fencepost.json")).unwrap();
    assert!(list.contains("\"lost-update.svg\""));
    fs::write(
        path("report/.fencepost.json"),
        list.replace("lost-update.svg", "../kept.svg"),
    )
    .unwrap();
    assert_eq!(write("reads").status.code(), Some(0));
    assert!(path("kept.svg").exists());
}
