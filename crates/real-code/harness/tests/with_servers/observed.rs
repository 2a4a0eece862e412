//! A finding needs a run that shows it.

use std::os::unix::fs::PermissionsExt;

use fencepost_harness::Status;

use super::features::with_servers_in;
use super::recovery::{assert_verdict, test_script};
use crate::common::{library_directory, run, verdict, worker};

/// The arguments that run a worker with the support file.
fn with_support(script: &str, arguments: &str) -> Vec<String> {
    let libraries = library_directory("psycopg2-binary-2.9.13");
    let path = format!("PYTHONPATH={}:{libraries}", worker("../../templates"));
    let words = ["env", &path, "python3", "-B", &worker(script)].map(str::to_owned);
    let arguments = arguments.split_whitespace().map(str::to_owned);
    words.into_iter().chain(arguments).collect()
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_server_that_fails_to_restart_is_an_error_in_every_round() {
    let directory = tempfile::tempdir().unwrap();
    let (program, marker) = (directory.path().join("redis-server"), ".has-started");
    // A restart keeps the server's directory.
    let script = format!(
        "#!/bin/sh\n[ -e {marker} ] && echo 'No space left on device' && exit 1\n\
         : >{marker}\nexec /usr/bin/redis-server \"$@\"\n"
    );
    std::fs::write(&program, script).unwrap();
    for path in [directory.path(), &program] {
        std::fs::set_permissions(path, PermissionsExt::from_mode(0o755)).unwrap();
    }
    with_servers_in(directory.path().to_str().unwrap(), || {
        let command = with_support("renewing.py", "");
        let command = Vec::from_iter(command.iter().map(String::as_str));
        for round in ["", "/again"] {
            let options = format!("--fork --threads 1 --schedule short,short/A:2:restart{round}");
            let error = run(&options, &command).unwrap_err().to_string();
            assert!(error.contains("No space left on device"), "{error}");
        }
    });
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_release_that_never_works_again_after_a_restart_is_a_finding() {
    let options = "--workers 2 --yields 0 --kinds restart --workload short";
    for (reopened, status, words) in [
        ("never", Status::Failed, "Failed: failed-release"),
        ("at-once", Status::Passed, "Passed"),
        ("next-time", Status::Passed, "Passed"),
    ] {
        let report = test_script("release_connection.py", options, reopened);
        assert_verdict(&report, status, words);
    }
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_renewal_is_late_only_if_its_delay_ends_the_lock() {
    for (arguments, expected) in [
        ("1 1", "violated"),
        ("1 1.3", "violated"),
        ("1 0.77", "violated"),
        ("1 0.5 checkpoint", "violated"),
        ("3 0.77 checkpoint", "not found"),
        // The rival's second attempt follows the last renewal.
        ("1 0.3", "not asked"),
        ("1 8 checkpoint", "violated"),
        ("1 8 another", "violated"),
        ("3 1 checkpoint", "not found"),
        ("1.2 8 checkpoint", "not found"),
    ] {
        let command = with_support("row_lease.py", arguments);
        let command = Vec::from_iter(command.iter().map(String::as_str));
        let report = run("--fork --server postgres --schedule long,short", &command).unwrap();
        let found = verdict(&report, "renewal-margin");
        assert_eq!(found, expected, "{arguments}: {}", report.text());
    }
}
