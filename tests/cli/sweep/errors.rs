//! An invalid sweep prints one error, exits with 2 and writes no files.

use crate::process::{fencepost, stderr, stdout};

/// The error for these arguments. Asserts that the sweep wrote none of its files.
fn error_of(arguments: &[&str]) -> String {
    let directory = tempfile::tempdir().unwrap();
    let files = ["a.csv", "a.svg"].map(|name| directory.path().join(name));
    let files = [
        "--csv",
        files[0].to_str().unwrap(),
        "--svg",
        files[1].to_str().unwrap(),
    ];
    let output = fencepost(&[&["sweep"], arguments, &files].concat());
    let message = stderr(&output);
    assert_eq!(output.status.code(), Some(2), "{arguments:?}: {message}");
    assert_eq!(stdout(&output), "", "{arguments:?}");
    assert_eq!(message.matches("error").count(), 1, "{message}");
    let left = std::fs::read_dir(directory.path()).unwrap().count();
    assert_eq!(left, 0, "{arguments:?} left files behind");
    message
}

#[test]
#[ignore = "slow"]
fn invalid_arguments_give_one_error_with_the_allowed_values() {
    let cases: [(&[&str], &[&str]); 19] = [
        (&["study-guide"], &["a sweep needs an axis", "ttl=1..40"]),
        (
            &["pause=1..2", "ttl=1..2", "servers=1..3"],
            &["at most two axes", "servers"],
        ),
        (
            &["ttl=1..2", "lock.ttl=3..4"],
            &["both axes set `lock.ttl`"],
        ),
        (&["rounds=1..2", "A.rounds=3..4"], &["both axes set"]),
        (&["ttl=9..3"], &["empty", "3..9"]),
        (
            &["ttl=1..9..0"],
            &["a step must be a whole number of at least 1"],
        ),
        (
            &["servers=0..5"],
            &["`lock.servers` is a whole number from 1 to 64"],
        ),
        (
            &["ttl=1..20000"],
            &["`lock.ttl` is a whole number from 1 to 10000"],
        ),
        (
            &["tll=1..2"],
            &[
                "`tll` is not a numeric key of a model",
                "did you mean `ttl`",
            ],
        ),
        (
            &["resource.fencing=1..2"],
            &["`resource.fencing` is not a numeric key"],
        ),
        (&["ttl=1"], &["KEY=FROM..TO"]),
        (
            &["C.arrives=1..2"],
            &["there is no client `C`", "`A` and `B`"],
        ),
        (
            &["ttl=1..1000", "pause=1..1000"],
            &["at most 100000 cells, not 1000000"],
        ),
        (
            &["ttl=1..2", "--set", "lock.ttl=3"],
            &["both set with --set and used as an axis"],
        ),
        (
            &["ttl=1..2", "study-guide", "no-expiry"],
            &["one model", "no-expiry"],
        ),
        (
            &["ttl=1..2", "no-such-model"],
            &["no-such-model", "fencepost models"],
        ),
        (
            &["pause=1..2", "study-guide"],
            &["`adversary.pauses` is the word `any`"],
        ),
        (
            &["ttl=1..2", "--formula", "tll > 3"],
            &["did you mean `ttl`", "^^^"],
        ),
        (
            &["ttl=1..2", "--formula", "1 / (ttl - 1) > 0"],
            &["divides by zero"],
        ),
    ];
    for (arguments, fragments) in cases {
        let message = error_of(arguments);
        for fragment in fragments {
            assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        }
    }
}

#[test]
fn the_model_of_every_cell_is_validated_first() {
    let message = error_of(&["servers=5..8", "independent-counters"]);
    assert!(message.contains("at most 6 servers, not 7"), "{message}");
    assert!(message.contains("5..8"), "{message}");
}

#[test]
fn a_runtime_error_names_its_cell() {
    let model = "name = \"overflow\"\nsummary = \"A number that leaves its range\"\n[parameter]\nttl = 1\n\
                 [service.lock]\ncode = '''\nstate\n  owner: grant\n  used: 0..2\noperation acquire\n  \
                 refuse unless owner is nobody\n  owner = caller for ttl\n  if ttl is 3\n    used = used + 1\n'''\n\
                 [client.worker]\ncopies = 1\ncode = '''\nloop\n  acquire: retry lock.acquire\n'''\n";
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("overflow.toml");
    std::fs::write(&path, model).unwrap();
    let message = error_of(&["ttl=1..4", path.to_str().unwrap()]);
    assert!(
        message.starts_with("in the cell ttl=3:\n\nerror: "),
        "{message}"
    );
    assert!(
        message.contains("3 is outside the bounds 0..2"),
        "{message}"
    );
}

#[test]
fn a_file_that_cannot_be_written_is_named_before_anything_is_computed() {
    // Computing this sweep would take hours.
    let axes = ["sweep", "ttl=1..10000", "study-guide"];
    for (file, fragment) in [
        ("Cargo.toml/a.csv", "cannot write Cargo.toml/a.csv"),
        (".", "it is a directory"),
    ] {
        for option in ["--csv", "--json", "--svg", "--png"] {
            let output = fencepost(&[&axes[..], &[option, file]].concat());
            assert_eq!(output.status.code(), Some(2));
            let message = stderr(&output);
            assert!(message.contains(fragment), "{message}");
            assert_eq!(message.matches("error").count(), 1, "{message}");
        }
    }
    let twice = fencepost(&[&axes[..], &["--csv", "-", "--json", "-"]].concat());
    assert_eq!(twice.status.code(), Some(2));
}

#[test]
#[ignore = "slow"]
fn errors_match_their_snapshot() {
    let messages = [
        error_of(&["servers=0..5"]),
        error_of(&["pause=1..9", "ttl=1..9", "--formula", "pause > max(12, ttl"]),
        error_of(&["pause=1..9", "ttl=1..9", "--formula", "1 < pause < ttl"]),
        error_of(&["pause=1..9", "ttl=1..9", "--formula", "pause + 1"]),
    ];
    insta::assert_snapshot!(messages.join("\n"));
}
