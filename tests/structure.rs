//! Protocols live in model files: the checker's code must not special-case any of them. And tests stay where
//! they are run.

mod imports;

use std::fs;
use std::path::{Path, PathBuf};

use proc_macro2::{Delimiter, Group, TokenStream, TokenTree};

/// The identifiers and literals of non-test code, without attributes and documentation.
fn words(tokens: TokenStream) -> Vec<String> {
    let mut found = Vec::new();
    for token in tokens {
        match token {
            TokenTree::Group(group) if is_documentation(&group) => {}
            TokenTree::Group(_) if found.last().is_some_and(|last| last == "tests") => {}
            TokenTree::Group(group) => found.extend(words(group.stream())),
            other => found.push(other.to_string()),
        }
    }
    found
}

fn is_documentation(group: &Group) -> bool {
    group.delimiter() == Delimiter::Bracket
        && matches!(group.stream().into_iter().next(), Some(TokenTree::Ident(it)) if it == "doc")
}

/// `is_forbidden` gets each word, and each pair of segments of a path, as in `Event::Jump`.
fn assert_never_mentions(path: &Path, is_forbidden: &dyn Fn(&Path, &str) -> bool) {
    let exempt = [
        "tests",
        "tests.rs",
        "test-support",
        "crates/real-code/harness",
        "crates/real-code/replay",
        "profile/builtin.rs",
        "property/fixtures.rs",
        "crates/model-checker/catalogue",
    ];
    if exempt.iter().any(|name| path.ends_with(name)) {
        return;
    }
    if fs::metadata(path).expect("the path exists").is_dir() {
        for entry in fs::read_dir(path).expect("a readable directory") {
            assert_never_mentions(&entry.expect("a readable entry").path(), is_forbidden);
        }
    } else if path.extension().is_some_and(|it| it == "rs") {
        let source = fs::read_to_string(path).expect("a readable file");
        let words = words(source.parse().expect("valid Rust"));
        let paths = words.windows(4).filter(|it| it[1..3] == [":", ":"]);
        for word in paths.map(<[String]>::concat).chain(words.iter().cloned()) {
            assert!(
                !is_forbidden(path, &word),
                "{} mentions `{word}`",
                path.display()
            );
        }
    }
}

/// The directories of the crates in this directory and in its folders.
fn crates_in(directory: PathBuf) -> Vec<PathBuf> {
    if directory.join("Cargo.toml").exists() {
        return vec![directory];
    }
    let entries = fs::read_dir(directory).expect("a readable directory");
    entries
        .flat_map(|entry| crates_in(entry.expect("a readable entry").path()))
        .collect()
}

fn containing(parts: &[&str]) -> impl Fn(&Path, &str) -> bool {
    move |_, word| parts.iter().any(|it| word.to_lowercase().contains(it))
}

#[test]
#[ignore = "slow"]
fn core_crates_name_no_protocol_step() {
    let steps = ["acquire", "fencing", "redlock", "renew"];
    for name in [
        "shared/document",
        "model-checker/language",
        "model-checker/semantics",
        "model-checker/ir",
        "model-checker/compiler",
        "model-checker/search",
        "model-checker/promela",
    ] {
        // Messages call the token of `hold with` by its standard name.
        assert_never_mentions(&Path::new("crates").join(name), &|path, word| {
            containing(&steps)(path, &word.replace("fencing token", "token"))
        });
    }
}

#[test]
#[ignore = "slow"]
fn no_crate_names_a_catalogue_system() {
    let systems = [
        "chubby",
        "consul",
        "dynamo",
        "etcd",
        "hazelcast",
        "hdfs",
        "kafka",
        "kubernetes",
        "postgres",
        "redis",
        "redlock",
        "shedlock",
        "terraform",
        "zookeeper",
    ];
    for directory in ["src", "crates"] {
        assert_never_mentions(Path::new(directory), &|path, word| {
            // These sections of the study guide are about Redlock, and search its model.
            !path.ends_with("study/lock_faults.rs") && containing(&systems)(path, word)
        });
    }
}

/// A guard that depends on the subject belongs in `Subject`, which every subject must then implement.
#[test]
fn the_runner_and_the_servers_know_no_subject_and_no_command_line() {
    let source = Path::new("crates/real-code/harness/src");
    let is_above_runner = |_: &Path, word: &str| {
        let is_identifier = !word.contains('"');
        is_identifier && word.to_lowercase().contains("application")
            || ["Workers", "Options", "report"].contains(&word)
    };
    assert_never_mentions(&source.join("runner"), &is_above_runner);
    assert_never_mentions(&source.join("server"), &|path, word| {
        is_above_runner(path, word) || ["runner", "subject"].contains(&word)
    });
}

/// These targets have `test = false`, which saves compiling them twice. `crates/testing/test-engines` runs the tests of some.
#[test]
fn no_unit_test_is_in_a_target_that_runs_none() {
    let crates = crates_in("crates".into()).into_iter();
    let elsewhere = fs::read_to_string("crates/testing/test-engines/Cargo.toml").unwrap();
    let runs_none = |it: &PathBuf| {
        let manifest = fs::read_to_string(it.join("Cargo.toml")).unwrap();
        let source = format!("/{}/src/lib.rs\"", it.file_name().unwrap().display());
        manifest.contains("[lib]\ntest = false") && !elsewhere.contains(&source)
    };
    let mut paths = Vec::from_iter(crates.filter(runs_none).map(|it| it.join("src")));
    paths.push("src/main.rs".into());
    while let Some(path) = paths.pop() {
        if path.is_dir() {
            paths.extend(fs::read_dir(path).unwrap().map(|it| it.unwrap().path()));
        } else if path.extension().is_some_and(|it| it == "rs") {
            let has_test = fs::read_to_string(&path).unwrap().contains("#[test]");
            assert!(!has_test, "move the tests of {path:?} to `tests/`");
        }
    }
}

/// A user's test should not compile these, and the pipeline below it also runs in a browser.
#[test]
fn the_checker_needs_no_command_line_server_allocator_or_harness() {
    let arguments = "tree --frozen --edges normal --prefix none --package fencepost-checker";
    let output = std::process::Command::new(env!("CARGO"))
        .args(arguments.split(' '))
        .output()
        .unwrap();
    let tree = String::from_utf8_lossy(&output.stdout);
    let uses = |name| tree.lines().any(|it| it.split(' ').next() == Some(name));
    assert!(uses("fencepost-search"), "{output:?}");
    for name in [
        "clap",
        "tokio",
        "mimalloc",
        "fencepost-harness",
        "fencepost-audit",
        "fencepost-lsp",
    ] {
        assert!(!uses(name), "the checker depends on {name}");
    }
}

#[test]
#[ignore = "slow"]
fn no_files_import_each_other() {
    let crates = crates_in("crates".into()).into_iter();
    let sources = crates.chain([PathBuf::new()]).map(|it| it.join("src"));
    let sources = sources.filter(|source| !source.starts_with("crates/testing/test-engines"));
    let found = Vec::from_iter(sources.flat_map(|source| imports::in_cycles(&source)));
    assert!(
        found.is_empty(),
        "move what these files share to a file below them: {found:#?}"
    );
}

#[test]
fn a_seeded_cycle_is_found_however_it_is_written() {
    let cases = [
        ("use crate::a::A;", 3),
        ("use super::{a::{self as other}};", 3),
        ("use crate::a::*;", 3),
        ("use crate::Renamed;", 3),
        ("fn f() { let _ = vec![S { x: crate::a::A }]; }", 3),
        ("mod inner { use super::super::a::A; }", 3),
        ("#[cfg(test)] mod tests; use crate::a::A;", 3),
        ("use crate::b::B;", 2),
        ("#[cfg(test)] mod tests { use crate::a::A; }", 0),
        ("/** [`crate::a::A`] */ use {crate::Root, other::a::A};", 0),
    ];
    let source = tempfile::tempdir().unwrap();
    let write = |name, code| fs::write(source.path().join(name), code).unwrap();
    write("lib.rs", "mod a; mod b; mod c; pub use a::A as Renamed;");
    write("a.rs", "use crate::b::B;");
    write("b.rs", "use super::c::C;");
    for (code, length) in cases {
        write("c.rs", code);
        assert_eq!(imports::in_cycles(source.path()).len(), length, "{code}");
    }
}

#[test]
fn a_cycle_through_a_re_export_is_found() {
    let source = tempfile::tempdir().unwrap();
    fs::create_dir(source.path().join("fix")).unwrap();
    let write = |name, code| fs::write(source.path().join(name), code).unwrap();
    write("lib.rs", "mod fix; mod result; pub use fix::Advice;");
    write(
        "fix/mod.rs",
        "pub mod advice; pub use advice::Advice; use crate::result::Row;",
    );
    write("fix/advice.rs", "pub struct Advice;");
    for (code, length) in [
        ("use crate::fix::Advice;", 2),
        ("use crate::Advice;", 2),
        ("use crate::fix::advice::Advice;", 0),
    ] {
        write("result.rs", code);
        assert_eq!(imports::in_cycles(source.path()).len(), length, "{code}");
    }
}
