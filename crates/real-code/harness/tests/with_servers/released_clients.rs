//! The files in `tests/released` that need more than Redis and Python.

use std::fs;

use fencepost_harness::Status;

use crate::common::{failures, library_directory, run, supported, verdict, worker};

#[test]
#[ignore = "needs the servers"]
fn released_server_files_show_a_lost_update() {
    for (server, lease, request) in [
        ("consul", "10s", 4),
        ("dynamodb", "2s", 4),
        ("mariadb", "2s", 4),
        ("mongodb", "2s", 3),
    ] {
        let file = worker(&format!("../released/format-4/servers/{server}.toml"));
        let options =
            format!("--server {file} --lease {lease} --schedule short,short/A:{request}:pause");
        let report = supported(&options, &format!("server_files/on_{server}.py correct"));
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        assert_eq!(
            verdict(&report, "lost-update"),
            "violated",
            "{}",
            report.text()
        );
    }
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn the_released_node_worker_runs_with_its_own_and_the_current_support_file() {
    let release = "../released/format-6";
    for support in [release, "../../templates"] {
        // Node looks for packages in the directories above the script.
        let directory = tempfile::tempdir_in(library_directory("node")).unwrap();
        for (from, name) in [(release, "worker.mjs"), (support, "fencepost_job.mjs")] {
            fs::copy(
                worker(&format!("{from}/{name}")),
                directory.path().join(name),
            )
            .unwrap();
        }
        let script = directory.path().join("worker.mjs");
        let command = ["node", script.to_str().unwrap()];
        let report = run("--schedule short,short/A:3:pause", &command).unwrap();
        assert_eq!(
            failures(&report),
            "stale-overwrite lost-update",
            "{}",
            report.text()
        );
    }
}
