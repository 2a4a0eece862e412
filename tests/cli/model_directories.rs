//! Which files of a directory `check` takes, and what it says about the others.

use std::fs;

use tempfile::TempDir;

use crate::process::{directory_with, run_in, shows};

const SAFE: &str = include_str!("models/plain-lock.toml");
const APPLICATION: &str = "format = 1\nrun = 'job'\n[checks.once]\nrun = 'true'\n";

fn repository() -> TempDir {
    directory_with(&[
        ("locks/a.toml", SAFE),
        ("locks/job.toml", APPLICATION),
        ("locks/server.toml", "start = 'server'\n"),
        ("locks/Cargo.toml", "[package]\nname = 'a'\n"),
        ("locks/billing/eu/b.toml", &SAFE.replace("retry ", "")),
        ("locks/jobs/job.toml", APPLICATION),
        ("locks/.old/c.toml", "name = "),
    ])
}

#[cfg(unix)]
#[test]
fn all_that_is_skipped_is_named_or_counted() {
    let directory = repository();
    let output = run_in(&directory, "check locks");
    assert_eq!(output.status.code(), Some(0));
    assert_eq!(
        crate::process::stderr(&output),
        "note: skipped 1 application file and 1 server file, which other commands read\n\
         note: skipped the TOML files of other tools: locks/Cargo.toml\n\
         note: skipped the models in locks/billing; `check --recursive` includes subdirectories\n\
         note: skipped the models in locks/.old; to include a hidden directory or a symbolic link, name it on the command line\n"
    );
    let both = run_in(&directory, "check locks locks/billing/eu");
    assert!(!shows(&both, 1, &[]).contains("--recursive"));
}

#[test]
fn recursive_finds_a_violation_in_a_subdirectory() {
    let directory = repository();
    let output = run_in(&directory, "check locks --recursive");
    let parts = [
        "1 of 2 configurations passed",
        "2 application files",
        ".old",
    ];
    assert!(!shows(&output, 1, &parts).contains("--recursive"));
}

#[cfg(unix)]
#[test]
fn a_link_is_not_followed_and_is_named_if_it_hides_a_model() {
    let directory = directory_with(&[("locks/a.toml", SAFE), ("shared/b.toml", SAFE)]);
    for (target, link) in [(".", "locks/loop"), ("../shared", "locks/linked")] {
        std::os::unix::fs::symlink(target, directory.path().join(link)).unwrap();
    }
    let output = run_in(&directory, "check locks --recursive");
    shows(
        &output,
        0,
        &["skipped the models in locks/linked; to include"],
    );
}

#[test]
fn hidden_files_and_expectations_are_skipped_unless_they_are_named() {
    let directory = directory_with(&[
        ("a.toml", SAFE),
        ("._a.toml", "\0\u{5}"),
        (".b.toml", &SAFE.replace("retry ", "")),
        ("findings.toml", "format = 5\nlost-update = 'violated'"),
    ]);
    #[cfg(unix)]
    std::os::unix::fs::symlink("me@host.7", directory.path().join(".#a.toml")).unwrap();
    let parts = ["1 expectations file", "skipped hidden files:", ".b.toml"];
    shows(&run_in(&directory, "check ."), 0, &parts);
    shows(&run_in(&directory, "check . .b.toml"), 1, &["1 of 2"]);
}

#[test]
fn a_hidden_model_is_checked_if_there_is_no_other() {
    let directory = directory_with(&[(".a.toml", SAFE)]);
    shows(&run_in(&directory, "check ."), 0, &[]);
}

#[test]
fn a_broken_model_is_not_skipped() {
    let directory = repository();
    for text in [&format!("run = 'job'\n{SAFE}"), "run = ", ""] {
        fs::write(directory.path().join("locks/broken.toml"), text).unwrap();
        shows(&run_in(&directory, "check locks"), 2, &["broken.toml"]);
    }
}

#[test]
fn a_directory_without_models_is_an_error_that_says_what_it_has() {
    let directory = repository();
    for (name, part) in [("jobs", "1 application file"), ("billing", "--recursive")] {
        let output = run_in(&directory, &format!("check locks/{name}"));
        shows(&output, 2, &["the directory has no models", part]);
    }
}

#[test]
fn a_property_is_checked_in_the_models_to_which_it_applies() {
    let goal = format!("{SAFE}[property.held]\nreachable = 'A holds'\n");
    let directory = directory_with(&[("a.toml", SAFE), ("b.toml", &goal)]);
    for (options, code, part) in [
        (
            "held",
            0,
            "skipped held in a.toml: the model does not declare it",
        ),
        ("held,double-grant", 0, "2 of 2 configurations passed"),
        (
            "held,lost-update",
            2,
            "`--property lost-update` applies to none of the 2 models",
        ),
        ("hold", 2, "did you mean `held`?"),
        ("held --set lock.tll=1", 2, "tll"),
    ] {
        let output = run_in(
            &directory,
            &format!("check a.toml b.toml --property {options}"),
        );
        shows(&output, code, &[part]);
    }
}

#[test]
fn out_creates_its_directory() {
    let directory = directory_with(&[("a.toml", SAFE)]);
    let check = |options| {
        run_in(
            &directory,
            &format!("check a.toml --format junit {options}"),
        )
    };
    shows(&check("--out new/er/junit.xml --report new"), 0, &[]);
    for file in ["new/er/junit.xml", "new/index.html"] {
        assert!(directory.path().join(file).is_file(), "{file}");
    }
    shows(
        &check("--out a.toml/x"),
        2,
        &["the directory a.toml cannot be created"],
    );
    shows(
        &check("--out other/../a.toml"),
        2,
        &["would overwrite a model"],
    );
}
