//! Protocols live in model files: the checker's code must not special-case any of them.

use std::fs;
use std::path::Path;

use proc_macro2::{TokenStream, TokenTree};

/// The identifiers and literals of non-test code, without attributes and documentation.
fn words(tokens: TokenStream) -> Vec<String> {
    let mut found = Vec::new();
    for token in tokens {
        match token {
            TokenTree::Group(group) if group.to_string().starts_with("[doc") => {}
            TokenTree::Group(_) if found.last().is_some_and(|last| last == "tests") => {}
            TokenTree::Group(group) => found.extend(words(group.stream())),
            other => found.push(other.to_string().to_lowercase()),
        }
    }
    found
}

fn assert_never_mentions(path: &Path, forbidden: &[&str]) {
    let exempt = [
        "tests",
        "tests.rs",
        "test-support",
        "crates/replay",
        "property/fixtures.rs",
        "src/catalogue.rs",
        "document/keys.rs",
    ];
    if exempt.iter().any(|name| path.ends_with(name)) {
        return;
    }
    if fs::metadata(path).expect("the path exists").is_dir() {
        for entry in fs::read_dir(path).expect("a readable directory") {
            assert_never_mentions(&entry.expect("a readable entry").path(), forbidden);
        }
    } else if path.extension().is_some_and(|it| it == "rs") {
        let source = fs::read_to_string(path).expect("a readable file");
        for word in words(source.parse().expect("valid Rust")) {
            let found = forbidden.iter().find(|it| word.contains(**it));
            assert_eq!(found, None, "{} mentions `{word}`", path.display());
        }
    }
}

#[test]
fn core_crates_name_no_protocol_step() {
    let steps = ["acquire", "fencing", "redlock", "renew"];
    for name in ["language", "semantics", "compiler", "search", "promela"] {
        assert_never_mentions(&Path::new("crates").join(name), &steps);
    }
}

#[test]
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
        assert_never_mentions(Path::new(directory), &systems);
    }
}
