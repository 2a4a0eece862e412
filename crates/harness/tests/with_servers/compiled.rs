//! Go and Java libraries, as `examples/libraries/build.sh` builds their workers.

use fencepost_harness::Report;

use crate::common::{failures, library_directory, run, verdict};

/// `worker` is a target of the script, and its arguments.
fn test(options: &str, worker: &str) -> Report {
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

/// Runs rows of the file from which the catalogue takes its marks.
fn confirm(is_selected: fn(&str) -> bool) {
    let file = concat!(env!("CARGO_MANIFEST_DIR"), "/../../models/confirmed.csv");
    let text = std::fs::read_to_string(file).unwrap();
    let rows: Vec<_> = text.lines().skip(1).filter(|it| is_selected(it)).collect();
    assert!(!rows.is_empty());
    for row in rows {
        let [
            _,
            _,
            property,
            repair,
            _,
            options,
            work,
            fault,
            worker,
            repaired,
        ] = row.split(',').collect::<Vec<_>>().try_into().unwrap();
        let options = format!("{options} --schedule {work},short/{fault}");
        let repaired = (!repair.is_empty()).then_some((repaired, "not found"));
        for (worker, expected) in [(worker, "violated")].into_iter().chain(repaired) {
            let report = test(&options, worker);
            assert_eq!(verdict(&report, property), expected, "{}", report.text());
        }
    }
}

#[test]
#[ignore = "needs all servers, and the Go and Java workers"]
fn the_catalogue_holds_on_real_libraries() {
    confirm(|it| !it.contains("client-go"));
}

#[test]
#[ignore = "needs Kubernetes, and a worker that takes minutes to build"]
fn the_catalogue_holds_on_client_go() {
    confirm(|it| it.contains("client-go"));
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
