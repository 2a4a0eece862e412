//! Workers that break their contract get an error that says how.

use std::io::ErrorKind;
use std::net::TcpListener;
use std::process::Command;

use crate::common::{failures, python, run, with_habits};

fn assert_refused(command: &[&str], parts: &[&str]) {
    let error = run("--threads 1", command).unwrap_err().to_string();
    assert!(
        parts.iter().all(|it| error.contains(it)) && error.len() < 6000,
        "{error}"
    );
}

fn assert_script_refused(script: &str, parts: &[&str]) {
    assert_refused(&["python3", "-c", script], parts);
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_that_fails_alone_is_shown_with_its_output() {
    assert_refused(&["no-such-worker"], &["cannot run `no-such-worker`"]);
    assert_script_refused("1 / 0", &["A exited with code 1", "| ZeroDivisionError"]);
    assert_script_refused("print('held')", &["without printing `hold`", "| held"]);
    assert_script_refused("print('hold')", &["without printing `drop`"]);
    assert_script_refused("print('hold x')", &["not a whole number"]);
    assert_script_refused(
        "import signal; signal.pause()",
        &["did not print `hold` within 6 leases"],
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_flood_of_output_is_cut_off() {
    assert_script_refused("while True: print('x' * 9999)", &["more than 4 MiB"]);
}

#[test]
#[ignore = "needs Redis and Python, and computes for ten seconds"]
fn a_busy_wait_is_refused() {
    let script = "import time\nend = time.time() + 1\nwhile time.time() < end: pass";
    assert_script_refused(script, &["a busy wait never ends"]);
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_busy_wait_after_a_fault_does_not_end_the_search() {
    let options = "--workload short --yields 0 --kinds refuse,delay-reply";
    let text = python(options, &["redis-3.0.1"], "busy_reconnect.py", &[]).text();
    assert!(
        text.starts_with("Failed: late-grant.") && text.contains("loops without"),
        "{text}"
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_cannot_reach_another_port() {
    let bystander = TcpListener::bind("127.0.0.1:0").unwrap();
    bystander.set_nonblocking(true).unwrap();
    let port = bystander.local_addr().unwrap().port();
    let script = format!("import socket; socket.create_connection(('127.0.0.1', {port}))");
    assert_script_refused(&script, &[&format!("tried to connect to port {port}")]);
    assert_eq!(
        bystander.accept().unwrap_err().kind(),
        ErrorKind::WouldBlock
    );
}

#[test]
#[ignore = "needs Redis and Python"]
fn data_must_grow_by_the_name() {
    let script = "import os, socket\n\
                  store = socket.create_connection(('127.0.0.1', int(os.environ['FENCEPOST_DATA_PORT'])))\n\
                  print('hold'); store.send(b'INCR data\\r\\n'); store.recv(9); print('drop')";
    assert_script_refused(script, &["did not just append its name"]);
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_child_in_a_new_session_ends_with_its_worker() {
    let directory = tempfile::tempdir().unwrap();
    let (script, lock) = (
        directory.path().join("worker.py"),
        directory.path().join("lock"),
    );
    // The child has no preloaded library, and shares a lock on the file for as long as it lives.
    let source = "import fcntl, subprocess, sys\n\
                  file = open(sys.argv[1], 'w'); fcntl.flock(file, fcntl.LOCK_SH)\n\
                  subprocess.Popen(['/bin/sleep', '60'], stdin=file, env={}, start_new_session=True)\n\
                  print('hold'); print('drop')";
    std::fs::write(&script, source).unwrap();
    for fork in ["--fork", ""] {
        let command = ["python3", script.to_str().unwrap(), lock.to_str().unwrap()];
        run(&format!("{fork} --schedule short,short"), &command).unwrap();
        let mut wait = Command::new("flock");
        wait.args(["--wait", "20"]).arg(&lock).arg("true");
        assert!(wait.status().unwrap().success(), "{fork}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_run_that_tests_nothing_names_the_cause() {
    for (options, habits, cause) in [
        ("", "unflushed no-write", "is buffered"),
        ("", "unflushed no-sleep", "is buffered"),
        ("", "unflushed no-sleep no-write", "is buffered"),
        ("", "stderr", "not of standard error"),
        ("", "prefix", "without a prefix"),
        ("", "key-prefix", "wrote `app:data` on the store"),
        ("", "data-db1", "wrote `db1:data` on the store"),
        ("", "one-port", "wrote `data` on a lock server"),
        ("--rounds 2", "", "FENCEPOST_ROUNDS"),
        ("--lock-key jab", "", "the servers have `job`"),
    ] {
        let error = with_habits(&format!("--threads 1 {options}"), habits)
            .unwrap_err()
            .to_string();
        assert!(error.contains(cause), "{habits}: {error}");
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_need_not_write_work_or_linger() {
    for habits in ["no-write", "no-sleep", "no-write no-sleep"] {
        let report = with_habits("--schedule short,short", habits).unwrap();
        assert_eq!(failures(&report), "", "{habits}");
        assert!(report.text().contains("leaked locks were not tested"));
    }
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_that_fails_in_another_protocol_is_told_so() {
    let script = "import os, socket\n\
                  lock = socket.create_connection(('127.0.0.1', int(os.environ['FENCEPOST_PORTS'])))\n\
                  lock.send(bytes([22, 3, 1])); lock.recv(9)";
    assert_script_refused(script, &["did not print `hold`", "TLS is not supported"]);
}

#[test]
#[ignore = "needs Redis and Python"]
fn a_worker_that_does_not_wait_for_the_lock_makes_the_test_unknown() {
    for (habit, start) in [
        ("tries-once", "Unknown: worker B gives up"),
        ("none", "Passed"),
    ] {
        let report = with_habits("--faults 0 --workload short --workers 2", habit).unwrap();
        assert!(report.text().starts_with(start), "{}", report.text());
    }
}
