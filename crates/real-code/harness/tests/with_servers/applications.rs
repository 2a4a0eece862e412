//! Tests of applications: what fails, what passes, and what is no evidence for a pass.

use std::fs;
use std::net::TcpListener;

use fencepost_harness::{Report, Result, Status};

use crate::common::{findings, json, library_directory, run_application as run, worker};

pub(super) const ONCE: &str = "run = 'grep -c /send $MAIL_REQUESTS'\nexpect = '1'";
/// As if the mail service ignored repetitions.
pub(super) const AT_LEAST_ONCE: &str = "run = 'sort -u $MAIL_REQUESTS | wc -l'\nexpect = '1'";

pub(super) fn job(habits: &str, check: &str) -> String {
    let libraries = ["redis-8.2.1", "psycopg2-binary-2.9.13"]
        .map(library_directory)
        .join(":");
    let lock = if habits == "advisory" {
        "postgres"
    } else {
        "redis"
    };
    format!(
        "run = 'PYTHONPATH={libraries} python3 {} {habits}'\nlease = '30s'\nevery = '1m'\n\
         [servers]\nLOCK_URL = '{lock}'\nDATA_URL = 'redis'\nMAIL_URL = 'http'\n[checks.mailed]\n{check}\n",
        worker("job.py")
    )
}

pub(super) fn test(options: &str, habits: &str, check: &str) -> Report {
    run(&format!("--fork {options}"), &job(habits, check)).unwrap()
}

#[test]
#[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
fn each_kind_of_bug_fails_its_check() {
    for (habits, options, schedule, seen, repair) in [
        ("", "--kinds pause", "A:3:pause", "2", "the late write"),
        (
            "daemon listens",
            "--kinds pause",
            "A:4:pause",
            "2",
            "the late write",
        ),
        (
            "",
            "--kinds lose-reply",
            "A:3:lose-reply",
            "2",
            "safe to repeat",
        ),
        ("mark-first", "--kinds crash", "A:4:crash", "0", ""),
        (
            "no-expiry",
            "--kinds crash --accept stalled-copy",
            "A:3:crash",
            "0",
            "Set the expiry",
        ),
        ("unlocked", "--faults 0", "none", "2", "claim the work"),
        (
            "advisory",
            "--kinds reset",
            "late/A:",
            "2",
            "safe to repeat",
        ),
        (
            "",
            "--kinds lag-failover --replicas 1",
            "late/A:1:lag-failover",
            "2",
            "safe to repeat",
        ),
    ] {
        let report = test(options, habits, ONCE);
        let text = report.text();
        assert!(text.starts_with("Failed: mailed."), "{habits}: {text}");
        let finding = &findings(&report, "mailed")[0];
        assert!(
            finding["schedule"].as_str().unwrap().starts_with(schedule),
            "{habits}: {text}"
        );
        assert_eq!(finding["check"]["seen"], seen, "{habits}: {text}");
        let given = finding["check"]["repair"].as_str().unwrap();
        assert!(
            given.contains(repair) && given.is_empty() == repair.is_empty(),
            "{habits}: {text}"
        );
        assert_eq!(
            text.matches("mail: POST /send").count().to_string(),
            seen,
            "{habits}: {text}"
        );
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn orders_vary_after_a_lost_request() {
    let check = "run = 'grep -q /send $MAIL_REQUESTS'\n[checks.not-twice]\nrun = 'test $(wc -l < $MAIL_REQUESTS) -lt 2'";
    let passing = test("--schedule B:1:lose-request", "leads-after-error", check);
    assert_eq!(passing.status(), Status::Passed, "{}", passing.text());
    let count = |yields| {
        let report = test(
            &format!("--kinds lose-request --yields {yields}"),
            "leads-after-error",
            check,
        );
        findings(&report, "not-twice")
            .first()
            .and_then(|it| it["check"]["schedules"].as_u64())
    };
    assert!(count(1) > count(0));
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_correct_job_passes_with_any_number_of_threads() {
    let [one, two] = [1, 2].map(|threads| {
        let options = format!("--threads {threads} --accept unexpected-exit");
        test(&options, "fails-if-taken", AT_LEAST_ONCE)
    });
    assert_eq!(one.status(), Status::Passed, "{}", one.text());
    assert_eq!(json(&one)["schedules"]["diverged"], 0);
    assert_eq!(json(&one)["schedules"], json(&two)["schedules"]);
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn long_work_gets_time_to_recover() {
    let report = test("--kinds crash", "slow", AT_LEAST_ONCE);
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    assert_eq!(json(&report)["application"]["recovery_ms"], 330_000);
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_pass_needs_evidence() {
    let hidden = format!("{ONCE}\n[checks.other]\nrun = 'cat missing | uniq -d'\nexpect = ''");
    for (file, message) in [
        (job("", "run = 'true'"), "all checks pass before"),
        (job("", "run = 'false'"), "fails after copy A has run alone"),
        (job("", "run = 'no-such-program'"), "cannot run"),
        (job("", "run = 'sleep 9999'"), "did not end"),
        (job("", "run = 'cat $MAIL_REQUEST'"), "MAIL_REQUEST: "),
        (job("", &hidden), "may not have run"),
        (
            job("", "run = 'no-such-program || grep -q send $MAIL_REQUESTS'"),
            "may not have run",
        ),
        (
            job(
                "",
                &format!("{ONCE}\n[checks.other]\nrun = 'wc -l $MAIL_REQUESTS'"),
            ),
            "nothing compares its output",
        ),
        (
            job("", "run = 'cat $MAIL_REQUESTS >> all; test -s all'"),
            "what an earlier run has left",
        ),
        (
            job("", ONCE).replace("lease =", "setup = 'exit 4'\nlease ="),
            "`setup` exited with code 4",
        ),
    ] {
        let error = run("--fork --faults 0", &file).unwrap_err().to_string();
        assert!(error.contains(message), "{file}: {error}");
    }
    let report = test("--kinds crash --yields 0", "varies", AT_LEAST_ONCE);
    assert_eq!(report.status(), Status::Unknown, "{}", report.text());
    assert!(
        report
            .text()
            .starts_with("Unknown: the program did not repeat")
    );
}

/// A shell script that must count to 1, with `$get` and `$count` for its requests.
pub(super) fn script(setup: &str, lines: &str) -> String {
    format!(
        "lease = '5s'\nevery = '10s'\nsetup = '{setup}'\nrun = '''\n\
         redis=\"redis-cli -u $REDIS_URL\"; get=\"$redis GET n\"; count=\"$redis INCR n\"\n{lines}'''\n\
         servers.REDIS_URL = 'redis'\nchecks.once = {{ run = 'redis-cli -u $REDIS_URL GET n', expect = '1' }}"
    )
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_copy_that_this_machine_shuts_out_never_passes() {
    let [port] = fencepost_harness::server::free_ports().unwrap();
    let work = r#"test -n "$($get || echo error)" || $count"#;
    let lock = "exec 9>$FENCEPOST_DIR/lock; flock";
    for file in [
        job("single-instance unlocked", ONCE),
        job("single-instance waits", ONCE),
        job("daemon pid-file", ONCE),
        job("daemon listens", ONCE).replace("PYTHONPATH", &format!("PORT={port} PYTHONPATH")),
        // B gets another reply than a lone copy, which is not why it stops.
        script(":", &format!("$redis INCR starts; {lock} -n 9; {work}")),
        // The lock covers neither the first write nor the last.
        script(
            ":",
            &format!("$redis INCR starts; {lock} 9; {work}; flock -u 9; $redis INCR ends"),
        ),
        // The check passes without the part that the lock covers.
        script(
            ":",
            &format!("$redis SET n 1; {lock} -n 9; $redis INCR more"),
        ),
        // B skips the item that A has locked, and works on the other.
        script(
            ":",
            "$redis SET n 1; for it in 1 2; do flock -n $FENCEPOST_DIR/$it $redis SET item $it || :; done",
        ),
        script(
            "rm -rf lock",
            &format!("$redis INCR starts; mkdir lock || exit 0; {work}; rmdir lock"),
        ),
        // The copies have no request in common.
        script(
            ":",
            &format!("{lock} -n 9; $redis SET leader:$HOSTNAME 1; sleep 9999"),
        )
        .replace("GET n'", "DBSIZE'"),
        // B sends another amount, in a request that names it.
        script(
            ":",
            "$redis SET n 1; mkdir $FENCEPOST_DIR/marker && amount=10 || amount=0; $redis RPUSH paid $amount $HOSTNAME $$",
        ),
        // B skips one of the requests with a process id in their keys.
        script(
            ":",
            "$redis SET n 1; flock -n $FENCEPOST_DIR/lock $redis SET item:$$:$(sh -c 'echo $$') 1 || :; $redis SET item:$$ 1; $redis SET item:last 1",
        ),
        // B sends another amount to such a key.
        script(
            ":",
            "$redis SET n 1; mkdir $FENCEPOST_DIR/marker && amount=10 || amount=0; $redis RPUSH paid:$$ $amount",
        ),
        // B skips the one request that names it.
        script(
            ":",
            "$redis SET n 1; flock -n $FENCEPOST_DIR/lock $redis SET item:$HOSTNAME 1 || :; $redis SET end:$HOSTNAME 1",
        ),
    ] {
        let fork = if file.contains("job.py") {
            "--fork"
        } else {
            ""
        };
        // Some of these copies also exit or stall. Accepting that must not lead to a pass.
        let accept = "--accept unexpected-exit,stalled-copy,crash-loop";
        let options = format!("{fork} --threads 1 --faults 0 --yields 0 {accept}");
        let result = run(&options, &file);
        let error = result.map(|it| it.text()).unwrap_err().to_string();
        assert!(error.contains("copy B cannot work"), "{file}: {error}");
    }
}

#[test]
#[ignore = "needs Redis"]
fn every_copy_must_work_beside_the_others() {
    let slot = |it| format!("flock -n $FENCEPOST_DIR/{it} $redis SET n 1");
    let file = script(":", &format!("{} || {}", slot(1), slot(2)));
    let report = run("--faults 0", &file).unwrap();
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    let error = run("--faults 0 --workers 3", &file)
        .unwrap_err()
        .to_string();
    assert!(error.contains("copy C cannot work"), "{error}");
}

#[test]
#[ignore = "needs Redis"]
fn a_request_that_a_lone_copy_does_not_repeat_is_no_evidence() {
    // Only A's second run, which is the long one, has more than one request. B always has.
    let file = script(
        "echo >> runs",
        "$redis SET n 1; test $FENCEPOST_NAME = A -a $(wc -l < runs) != 5 || $get; sleep 9999",
    );
    let error = run("--threads 1 --faults 0", &file)
        .unwrap_err()
        .to_string();
    assert!(error.contains("copy A does not repeat itself"), "{error}");
}

#[test]
#[ignore = "needs Redis"]
fn a_copy_that_only_the_data_keeps_from_working_can_pass() {
    for (accept, file) in [
        // B cannot finish what A has claimed, and the claim never ends.
        (
            "--accept stalled-copy",
            script(
                ":",
                r#"$redis SET owner $HOSTNAME NX; test "$($redis GET owner)" != $HOSTNAME || $redis SET n 1"#,
            ),
        ),
        // The requests name the copy.
        (
            "",
            script(
                ":",
                "$redis SET seen:$HOSTNAME $$; $redis RPUSH log $TMPDIR $FENCEPOST_DIR $(date +%s); $redis SET n 1",
            ),
        ),
        // A shared file says that the work is done.
        (
            "",
            script(
                "mkdir $FENCEPOST_DIR/state",
                "cd $FENCEPOST_DIR/state; test -f done || $redis SET n 1; touch done; $redis INCR ends",
            ),
        ),
    ] {
        let report = run(&format!("--kinds pause {accept}"), &file).unwrap();
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

/// Two lone runs often get the same member, and a third then need not.
#[test]
#[ignore = "needs Redis"]
fn a_random_reply_need_not_recur() {
    let file = script(
        "redis-cli -u $REDIS_URL SADD items a b",
        "$redis SET n 1; for key in p q r s t u; do $redis SET $key $($redis SRANDMEMBER items); done",
    );
    let report = run("--schedule none", &file).unwrap();
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_refused_connection_is_reported_with_its_address() {
    let outside = TcpListener::bind("127.0.0.1:0").unwrap();
    outside.set_nonblocking(true).unwrap();
    let address = outside.local_addr().unwrap();
    // The word `sh` selects the tracer.
    for habits in ["telemetry", "telemetry sh"] {
        let file = job(habits, ONCE).replace(
            "PYTHONPATH",
            &format!("OUTSIDE={} PYTHONPATH", address.port()),
        );
        let text = run("--fork --schedule none", &file).unwrap().text();
        assert!(
            text.lines().next().unwrap().contains(&address.to_string()),
            "{text}"
        );
    }
    let check = format!("run = '! redis-cli -p {} PING'", address.port());
    let error = run("", &job("", &check)).unwrap_err().to_string();
    assert!(error.contains(&address.to_string()), "{error}");
    assert!(outside.accept().is_err());
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn expectations_name_checks() {
    let options = "--kinds lose-reply --yields 0";
    let saved = test(options, "", ONCE).expectations().unwrap();
    assert!(saved.ends_with("mailed = [\"lose-reply\"]\n"), "{saved}");
    let file = tempfile::NamedTempFile::new().unwrap();
    fs::write(&file, saved).unwrap();
    let options = format!("{options} --expect {}", file.path().display());
    assert_eq!(test(&options, "", ONCE).status(), Status::Passed);
    assert!(
        test(&options, "", AT_LEAST_ONCE)
            .text()
            .contains("Gone: mailed")
    );
}

/// Set-up takes virtual time, and the shell's `date` is on the same clock as the copies.
#[test]
#[ignore = "needs all servers, and their clients"]
fn each_kind_of_server_is_reached_through_its_variables() {
    let mariadb = "mariadb --no-defaults --skip-ssl -h $S_HOST -P $S_PORT -u test test -e";
    for (server, write, read) in [
        (
            "redis",
            "redis-cli -u $S_URL SET a done",
            "redis-cli -u $S_URL GET a",
        ),
        (
            "postgres",
            "psql -c 'CREATE TABLE IF NOT EXISTS done ()'",
            "psql $S_URL -c '\\d'",
        ),
        (
            "etcd",
            "curl -s $S_URL/v3/kv/put -d '{\"key\": \"done\"}'",
            "curl -s $S_URL/v3/kv/range -d '{\"key\": \"done\"}'",
        ),
        (
            "s3",
            "curl -s -X PUT $S_URL/fencepost/a -d done",
            "curl -s $S_URL/fencepost/a",
        ),
        (
            "consul",
            "curl -s -X PUT $S_URL/v1/kv/done -d 1",
            "curl -s $S_URL/v1/kv/done",
        ),
        (
            "mariadb",
            &format!("{mariadb} 'CREATE TABLE IF NOT EXISTS done (a int)'"),
            &format!("{mariadb} 'SHOW TABLES'"),
        ),
    ] {
        let file = format!(
            "lease = '10s'\nevery = '5s'\nsetup = 'sleep 2; date +%s > $FENCEPOST_DIR/time'\n\
             run = '''date +%s >> $FENCEPOST_DIR/starts; {write} '''\n\
             [servers]\nS_URL = '{server}'\n[checks.done]\nrun = '''{read} | grep -q done; cd $FENCEPOST_DIR; cat time starts | sort -nc'''"
        );
        let report = run("--threads 1 --kinds crash --yields 0", &file)
            .unwrap_or_else(|it| panic!("{server}: {it}"));
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis"]
fn copies_can_follow_an_advertised_address() {
    let server = tempfile::NamedTempFile::new().unwrap();
    let start = "redis-server --bind 127.0.0.1 --port $PORT --replica-announce-port $SHARED_PORT";
    let text = format!(
        "start = '{start}'\nshared-port = true\nprotocol = 'redis'\nignored-requests = ['ECHO']"
    );
    fs::write(&server, text).unwrap();
    let own = format!("servers.OWN_URL = '{}'\nservers.", server.path().display());
    let file = script(
        ":",
        "$redis SET n 1; redis-cli -p $(redis-cli -u $OWN_URL CONFIG GET replica-announce-port | tail -1) SET by $HOSTNAME",
    )
    .replace("servers.", &own);
    let report = run("--schedule none", &file).unwrap();
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    let steps = json(&report)["timeline"].take();
    for (copy, name) in [("A", "copy-a"), ("B", "copy-b")] {
        let mut steps = steps.as_array().unwrap().iter();
        let step = steps.find(|it| {
            it["text"]
                .to_string()
                .contains(&format!("own: SET by {name}"))
        });
        assert_eq!(step.unwrap()["worker"], copy);
    }
    assert!(report.scope().contains("ECHO"), "{}", report.scope());
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_rival_in_step_does_not_hide_lost_work() {
    let report = test(
        "--kinds crash --yields 0",
        "unlocked mark-first",
        AT_LEAST_ONCE,
    );
    assert_eq!(findings(&report, "mailed")[0]["schedule"], "late/A:3:crash");
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_longer_recovery_does_not_hide_a_lease_that_is_stated_too_short() {
    let file = job("", ONCE).replace(
        "'30s'\nevery = '1m'",
        "'1s'\nevery = '10s'\nrecovery = '50s'",
    );
    let report = run("--fork --schedule A:3:pause", &file).unwrap();
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_write_outside_a_transaction_does_not_repeat_one_inside() {
    let file = r#"
        lease = "1s"
        every = "10s"
        setup = "psql -c 'CREATE TABLE account AS SELECT 0 AS debit, 0 AS credit'"
        run = """
        for it in 1 2 3 4 5 6; do
            test $it = 6 || echo 'BEGIN;'
            echo "UPDATE account SET debit = debit + $it; UPDATE account SET credit = credit + $it;"
            test $it = 6 || echo 'COMMIT;'
        done | psql"""
        servers = { DATABASE_URL = "postgres" }
        checks.balanced = { run = "psql -Atc 'SELECT debit = credit AND debit > 0 FROM account'", expect = "t" }"#;
    let report = run("--kinds crash --yields 0", file).unwrap();
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
}

/// A job that ships once under a lock, on the Redis of a server file with these further `keys`.
fn ship(keys: &str, work: &str) -> Result<Report> {
    let server = tempfile::NamedTempFile::new().unwrap();
    let start = "start = 'redis-server --bind 127.0.0.1 --port $PORT'\nreset = 'redis-cli -p $PORT FLUSHALL'";
    fs::write(
        &server,
        format!("{start}\ntimer-resolution = '500ms'\n{keys}"),
    )
    .unwrap();
    let lines = format!(
        "test $($redis SET lock 1 NX PX 5000) = OK && test $($redis EXISTS SHIPPING) = 0 || exit 0\n{work}"
    );
    let path = format!("'{}'", server.path().display());
    run(
        "--kinds crash --yields 0",
        &script(":", &lines).replace("'redis'", &path),
    )
}

#[test]
#[ignore = "needs Redis"]
fn an_ignored_write_hides_no_failure() {
    for keys in [
        "protocol = 'redis'\nignored-requests = ['PING']",
        "protocol = 'redis'\nignored-patterns.ping = '^.*PING'",
        // Without a protocol, each line must match.
        "url = 'redis://127.0.0.1:$PORT'\nignored-requests = ['*', '$', 'SET', 'PING', 'done']",
    ] {
        let result = ship(keys, "$count; $redis SET SHIPPING done");
        let error = result.map(|it| it.text()).unwrap_err().to_string();
        for part in [
            "hides a failure of the check `once`: expected 1, but saw 2",
            "A crashes before sending #4",
            "SHIPPING",
        ] {
            assert!(error.contains(part), "{keys}: {error}");
        }
    }
}

#[test]
#[ignore = "needs Redis"]
fn only_a_text_within_a_request_needs_a_second_search() {
    for (entry, searches_again) in [
        ("ignored-requests = ['PING']", true),
        (r"ignored-patterns.ping = '^\*1\r\n\$4\r\nPING'", false),
    ] {
        let keys = format!("protocol = 'redis'\n{entry}");
        let report = ship(&keys, "$redis PING; $redis MSET n 1 SHIPPING done").unwrap();
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
        let warnings = json(&report)["warnings"].to_string();
        assert_eq!(
            warnings.contains("A second search"),
            searches_again,
            "{warnings}"
        );
    }
}
