//! `setup` is replayed only where that is exact.

use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;

use fencepost_harness::Status;

use crate::common::application;

/// A value that no seed controls, so that each run of `setup` can be told apart.
const MARK: &str = "cat /proc/sys/kernel/random/uuid >$FENCEPOST_DIR/mark";
const REDIS: &str = "redis-cli -u $REDIS_URL";

/// Runs a search that must pass. Returns the share of its checks that followed a new run of `setup`.
fn share_of_new_runs(setup: &str, run: &str, check: &str) -> f64 {
    let check = format!(
        "cat $FENCEPOST_DIR/mark >>marks; ln -sfn $(cat $FENCEPOST_DIR/mark) link; {check}"
    );
    let text = format!(
        "lease = '5s'\nevery = '10s'\nsetup = {:?}\nrun = {run:?}\n\
         servers = {{ REDIS_URL = 'redis', DATABASE_URL = 'postgres' }}\nchecks.done.run = {check:?}",
        format!("{MARK}; {setup}")
    );
    let (directory, options) =
        application("--threads 1 --kinds crash,lose-reply --yields 0", &text).unwrap();
    let report = fencepost_harness::run(&options, &Arc::default(), &mut |_| {}).unwrap();
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    let marks = fs::read_to_string(directory.path().join("marks")).unwrap();
    BTreeSet::from_iter(marks.lines()).len() as f64 / marks.lines().count() as f64
}

/// For a program that only sets a key, in three requests.
fn share_after(setup: &str) -> f64 {
    let run = format!("for it in a b n; do {REDIS} SET $it 1; done");
    share_of_new_runs(setup, &run, &format!("test \"$({REDIS} GET n)\" = 1"))
}

#[test]
#[ignore = "needs Redis, PostgreSQL and Python"]
fn a_replay_restores_rows_sequences_expiries_and_files() {
    let setup = format!(
        "psql -c 'CREATE TABLE t (id serial, n int); INSERT INTO t (n) VALUES (1), (2)' -c 'TABLE t'; \
         {REDIS} SET early 1 PX 2500; sleep 2; {REDIS} SET late 1 PX 2500; \
         cd $FENCEPOST_DIR; mkdir -p a/b; echo 'exit 7' >a/b/c; chmod +x a/b/c; touch gone; rm gone; \
         for it in 3 1 2; do python3 -c pass; touch a/$it; done"
    );
    // Each copy refuses to work unless it finds the keys and files as they were left.
    let run = format!(
        "test $(date +%s) -gt 1800000002 || test $({REDIS} PTTL early) -le 500; \
         $FENCEPOST_DIR/a/b/c || test $? = 7; test ! -e $FENCEPOST_DIR/gone; \
         test \"$(ls -tr $FENCEPOST_DIR/a | xargs)\" = 'b 3 1 2'; \
         psql -c 'BEGIN' -c 'LOCK t' -c 'UPDATE t SET n = 0' -c 'COMMIT'"
    );
    let check = "test \"$(psql -Atc 'SELECT sum(id), sum(n), max(last_value) FROM t, t_id_seq')\" = '3|0|2'";
    assert!(share_of_new_runs(&setup, &run, check) < 0.5);
}

#[test]
#[ignore = "needs Redis, PostgreSQL and Python"]
fn the_state_file_of_libuuid_does_not_prevent_a_replay() {
    // Without -I, Python lists the directory, which the checks change.
    assert!(share_after("python3 -IBc 'import uuid; uuid.uuid1()'") < 0.5);
}

#[test]
#[ignore = "needs Redis and PostgreSQL"]
fn setup_runs_each_time_if_a_replay_could_differ() {
    assert!(share_after("test ! -e lock") < 0.5);
    for setup in [
        // An effect outside, although it leaves no trace.
        "rm -f lock",
        "rm -f /proc/self/cwd/lock",
        "ln -s /tmp $FENCEPOST_DIR/link",
        "touch -d 2020-01-01 $FENCEPOST_DIR/old",
        // The checks change this file, and the link.
        "cat marks || :",
        "cat /dev/fd/3/marks 3<. || :",
        "readlink link || :",
        // The server answers differently each time.
        "psql -c 'CREATE TABLE t ()' -c \"SELECT 't'::regclass::oid\"",
    ] {
        assert_eq!(share_after(setup), 1.0, "{setup}");
    }
}
