//! Go and Java libraries, as `examples/libraries/build.sh` builds their workers.

use fencepost_harness::Report;

use crate::common::{failures, library_directory, run};

/// `worker` is a target of the script, and its arguments.
pub(super) fn test(options: &str, worker: &str) -> Report {
    let words: Vec<_> = worker.split(' ').collect();
    let program = library_directory(&format!("bin/{}", words[0]));
    let java = ["java", &format!("@{program}.options")];
    let start = if worker.starts_with("java") {
        &java[..]
    } else {
        &[&*program]
    };
    run(options, &[start, &words[1..]].concat()).unwrap()
}

#[test]
#[ignore = "needs Redis and the Go workers"]
fn redsync_4_4_2_refuses_an_extension_whose_reply_is_late() {
    for (release, expected) in [
        ("4.3.0", "stale-overwrite lost-update unlocked-write"),
        ("4.4.2", ""),
    ] {
        let report = test(
            "--accept lease --workload short --kinds delay-reply",
            &format!("redsync-extend@{release}"),
        );
        assert_eq!(failures(&report), expected, "{}", report.text());
    }
}

#[test]
#[ignore = "needs ZooKeeper and the Java workers"]
fn curator_no_longer_lets_a_writer_in_beside_a_downgraded_lock() {
    for (target, expected) in [("java@5.4.0", "belief-overlap"), ("java", "")] {
        let report = test(
            "--server zookeeper --schedule short,short",
            &format!("{target} CuratorDowngrade"),
        );
        assert_eq!(failures(&report), expected, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Kubernetes, and a worker that takes minutes to build"]
fn a_renewal_that_a_shutdown_overtakes_is_no_failed_release() {
    let options = "--server kubernetes --lease 15s --schedule long,short/A:3:shutdown";
    let text = test(options, "client-go").text();
    assert!(
        text.contains("no-release") && !text.contains("failed-release"),
        "{text}"
    );
}
