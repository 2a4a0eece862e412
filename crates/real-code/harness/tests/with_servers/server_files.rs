//! Servers that a file describes: the shipped files, those for NATS and memcached, and files with mistakes.

use fencepost_harness::{Report, Result, SERVER_TEMPLATE, Status};

use crate::common::{findings, json, run, supported, test_each, verdict, worker};

fn test(server: &str, options: &str, defect: &str) -> Report {
    let argument = match server {
        "consul" => "consul --lease 10s".to_owned(),
        "nats" | "memcached" => worker(&format!("server_files/{server}.toml")),
        _ => server.to_owned(),
    };
    supported(
        &format!("--server {argument} {options}"),
        &format!("server_files/on_{server}.py {defect}"),
    )
}

/// Each defect has the schedule that shows it, and its property.
fn assert_defects_fail(server: &str, defects: [(&str, &str, &str); 3]) {
    for (defect, schedule, property) in defects {
        let report = test(server, &format!("--schedule short,short{schedule}"), defect);
        assert_eq!(
            (report.status(), verdict(&report, property)),
            (Status::Failed, "violated"),
            "{}",
            report.text()
        );
    }
}

test_each! {
    #[ignore = "needs the server"]
    a_correct_lock_passes:
    consul(), dynamodb(), mariadb(), mongodb(), nats(),
}

fn a_correct_lock_passes(server: &str) {
    let report = test(server, "--workload short", "correct");
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert_eq!(verdict(&report, "grant-overlap"), "not asked");
    // As in the catalogue's models of Consul and DynamoDB, a deadline does not survive a pause before the write.
    assert!(
        findings(&report, "lost-update")
            .iter()
            .any(|it| it["faults"] == "pause"),
        "{}",
        report.text()
    );
}

#[test]
#[ignore = "needs mariadbd"]
fn seeded_defects_fail_on_mariadb() {
    assert_defects_fail(
        "mariadb",
        [
            ("result-ignored", "", "belief-overlap"),
            ("error-is-grant", "/B:2:lose-request", "belief-overlap"),
            ("release-on-other-connection", "", "stuck-lock"),
        ],
    );
}

#[test]
#[ignore = "needs mongod"]
fn seeded_defects_fail_on_mongodb() {
    assert_defects_fail(
        "mongodb",
        [
            ("expiry-by-own-clock", "/B:0:clock-ahead", "belief-overlap"),
            ("error-is-grant", "/B:1:lose-request", "hold-without-grant"),
            ("never-expires", "/A:2:crash", "stuck-lock"),
        ],
    );
}

#[test]
#[ignore = "needs consul"]
fn seeded_defects_fail_on_consul() {
    assert_defects_fail(
        "consul",
        [
            ("result-ignored", "", "belief-overlap"),
            ("error-is-grant", "/B:2:error-reply", "belief-overlap"),
            ("never-expires", "/A:3:crash", "stuck-lock"),
        ],
    );
}

#[test]
#[ignore = "needs dynalite"]
fn seeded_defects_fail_on_dynamodb() {
    assert_defects_fail(
        "dynamodb",
        [
            ("get-then-put", "/A:2:yield", "belief-overlap"),
            (
                "no-deadline",
                "/A:2:delay-reply-until-hold",
                "belief-overlap",
            ),
            ("never-expires", "/A:3:crash", "stuck-lock"),
        ],
    );
}

const REDIS: &str = "start = 'pwd; redis-server --bind 127.0.0.1 --port $PORT --appendonly yes'\ntimer-resolution = '200ms'\n";

fn with_file(text: &str, schedule: &str) -> Result<Report> {
    let directory = tempfile::tempdir().unwrap();
    let file = directory.path().join("own.toml");
    std::fs::write(&file, text).unwrap();
    run(
        &format!("--fork --server {} --schedule {schedule}", file.display()),
        &["python3", &worker("seeded.py")],
    )
}

#[test]
#[ignore = "needs redis-server"]
fn the_template_of_a_server_file_runs() {
    let report = with_file(SERVER_TEMPLATE, "short,short").unwrap();
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert_eq!(json(&report)["server"], "own");
}

#[test]
#[ignore = "needs redis-server"]
fn a_shared_port_changes_no_step_of_a_run() {
    for schedule in ["short,short/A:2:refuse", "short,short,short/B:1:partition"] {
        let [own, shared] = [false, true].map(|it| {
            let file = format!("{REDIS}protocol = 'redis'\nshared-port = {it}");
            json(&with_file(&file, schedule).unwrap())["timeline"].take()
        });
        assert!(own.to_string().contains(r#""worker":"B""#), "{own}");
        assert_eq!(own, shared);
    }
}

#[test]
#[ignore = "needs redis-server"]
fn a_restart_keeps_the_lock_unless_it_is_empty() {
    let file = format!(
        "{REDIS}protocol = 'redis'\nsaves-data = 'on-exit'\nreset = 'redis-cli -p $PORT FLUSHALL'"
    );
    for (kind, expected) in [("restart", "not found"), ("restart-empty", "violated")] {
        let directory = tempfile::tempdir().unwrap();
        let path = directory.path().join("own.toml");
        std::fs::write(&path, &file).unwrap();
        let report = supported(
            &format!(
                "--server {} --schedule short,short/A:2:{kind}",
                path.display()
            ),
            "replicas/on_redis.py",
        );
        assert_eq!(
            verdict(&report, "belief-overlap"),
            expected,
            "{}",
            report.text()
        );
    }
}

#[test]
#[ignore = "needs redis-server"]
fn a_failing_server_file_is_explained_and_leaves_nothing() {
    let redis = |line: &str| format!("{REDIS}{line}");
    for (file, message) in [
        (
            "start = 'pwd; no-such-server'\ninstall = 'Get it'".to_owned(),
            "not on PATH or cannot be run. Get it",
        ),
        ("start = 'pwd; echo $PROT'".to_owned(), "PROT"),
        ("start = 'pwd; sleep 100 &'".to_owned(), "in the foreground"),
        (
            "start = 'pwd; sleep 100'".to_owned(),
            "did not listen on 127.0.0.1",
        ),
        (
            "start = 'pwd; sleep 100'\nready = 'up'".to_owned(),
            "did not print `up`",
        ),
        (
            "start = 'pwd; LD_PRELOAD= sleep 100'".to_owned(),
            "waits in real time",
        ),
        (
            REDIS.replace("yes'", "yes & sleep 9; exit 3'"),
            "has stopped: `start` exited with code 3",
        ),
        (
            redis("prepare = 'pwd; false'"),
            "`prepare` exited with code 1",
        ),
        (
            redis("reset = 'echo oh; false'"),
            "output of `reset`:\n  | oh",
        ),
        (
            REDIS.replace("yes'", "yes & sleep 9; kill -9 $!; sleep 999'"),
            "the server no longer listens",
        ),
        (
            redis("shared-port = true").replace("pwd;", "pwd; redis-cli -p $SHARED_PORT PING &"),
            "the server has connected to $SHARED_PORT",
        ),
        (redis("setup = 'sleep 100'"), "`setup` did not end"),
        (redis("reset = 'true'"), "`reset` leaves the lock held"),
    ] {
        let error = with_file(&file, "short,short")
            .expect_err(message)
            .to_string();
        assert!(error.contains(message), "{message}: {error}");
        let directory = error
            .lines()
            .find_map(|it| it.strip_circumfix("  | ", "/data"))
            .expect(&error);
        assert!(!std::fs::exists(directory).unwrap());
        for process in std::fs::read_dir("/proc").unwrap().flatten() {
            assert!(
                !process
                    .path()
                    .join("cwd")
                    .read_link()
                    .is_ok_and(|it| it.starts_with(directory)),
                "{message}"
            );
        }
    }
}

#[test]
#[ignore = "needs redis-server"]
fn ignored_requests_are_reported_and_must_not_hide_the_acquisition() {
    let file = |texts: &str| format!("{REDIS}ignored-requests = [{texts}]");
    let report = with_file(&file("'PING'"), "short,short").unwrap();
    assert!(report.text().contains("`PING`"), "{}", report.text());
    let any = String::from_iter(('!'..='~').map(|it| format!("{:?},", it.to_string())));
    let text = with_file(&file(&any), "short,short").unwrap().text();
    assert!(text.contains("Warning: the server file ignores"), "{text}");
}

#[test]
#[ignore = "needs redis-server"]
fn an_ignored_request_that_keeps_a_rival_out_gets_its_faults() {
    let server = tempfile::NamedTempFile::new().unwrap();
    let keys = "protocol = 'redis'\nignored-requests = ['PING', 'ECHO']";
    std::fs::write(
        &server,
        format!("start = 'redis-server --bind 127.0.0.1 --port $PORT'\n{keys}"),
    )
    .unwrap();
    let script = r#"redis="redis-cli -p $FENCEPOST_PORTS"; $redis ECHO hello
        until test "$($redis SET SHIPPING 1 NX PX 2000)" = OK; do sleep 0.5; done
        $redis INCR turns; echo hold; sleep 0.6; echo drop; $redis DEL SHIPPING"#;
    let options = format!(
        "--server {} --schedule short,short",
        server.path().display()
    );
    let report = crate::common::run(&options, &["sh", "-c", script]).unwrap();
    let text = report.text();
    assert!(text.contains("#1 lock: SET SHIPPING"), "{text}");
    assert!(
        report
            .scope()
            .contains("not injected at requests with `ECHO`"),
        "{text}"
    );
    assert!(
        report
            .json()
            .contains("may be part of their data: `lock: ECHO hello`."),
        "{text}"
    );
}

#[test]
#[ignore = "needs memcached"]
fn a_later_start_shows_a_lease_in_whole_seconds() {
    let options = "--workload long --faults 0 --yields 0";
    let report = test("memcached", options, "exact-ttl");
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
    assert!(
        report.text().contains("long,short/start-"),
        "{}",
        report.text()
    );
    assert_eq!(
        test("memcached", options, "correct").status(),
        Status::Passed
    );
}

#[test]
#[ignore = "needs mongod"]
fn a_lock_that_is_named_like_a_heartbeat_gets_its_faults() {
    for (server, request, warns) in [
        ("mongodb", 2, false),
        (&worker("../released/servers/mongodb.toml"), 3, true),
    ] {
        let options =
            format!("--server {server} --schedule short,short/A:{request}:delay-reply-until-hold");
        let text = supported(&options, "server_files/named_lock.py say-hello").text();
        assert!(text.starts_with("Failed: late-grant."), "{text}");
        assert_eq!(text.contains("the server file ignores"), warns, "{text}");
    }
}

#[test]
#[ignore = "needs consul and dynalite"]
fn a_rejected_request_gets_the_error_of_the_file() {
    for (server, error) in [
        ("consul", r#"→ 500 "No cluster leader""#),
        ("dynamodb", "→ 400 ProvisionedThroughputExceededException"),
    ] {
        let text = test(server, "--schedule short,short/A:2:error-reply", "correct").text();
        assert!(text.starts_with("Passed") && text.contains(error), "{text}");
    }
}
