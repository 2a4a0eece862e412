//! What ordinary applications rely on: timeouts, process trees, large messages and database rights.

use fencepost_harness::{Report, Status};

use super::applications::script;
use crate::common::{json, library_directory, run_application as run, test_each, worker};

/// An application with these `servers`, whose check is that a copy has written `expect` to the file `$FENCEPOST_DIR/result`.
fn application(servers: &str, setup: &str, command: &str, expect: &str) -> String {
    let libraries = ["redis-8.2.1", "psycopg2-binary-2.9.13"].map(library_directory);
    format!(
        "lease = '5m'\nevery = '1h'\nrecovery = '10m'\nservers = {{ {servers} }}\nsetup = ''' {setup} '''\n\
         run = '''export PYTHONPATH={}; {command} '''\n\
         checks.result = {{ run = 'sort -u $FENCEPOST_DIR/result', expect = '{expect}' }}",
        libraries.join(":")
    )
}

fn ordinary(behaviour: &str) -> String {
    format!(
        "python3 {} {behaviour} >> $FENCEPOST_DIR/result",
        worker("ordinary.py")
    )
}

fn passes(options: &str, file: &str) -> Report {
    let report = run(&format!("--threads 1 {options}"), file).unwrap_or_else(|it| panic!("{it}"));
    assert_eq!(report.status(), Status::Passed, "{}", report.text());
    report
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn blocking_commands_end_on_time() {
    let file = application("REDIS_URL = 'redis'", ":", &ordinary("blocks"), "on time");
    passes("--schedule none", &file);
}

#[test]
#[ignore = "needs Redis"]
fn an_endless_block_costs_no_steps() {
    // At intervals of a twentieth of the lease, the run would reach the limit of steps.
    let file = script(":", "$redis SET n 1; $redis BLPOP jobs 0");
    passes(
        "--schedule none",
        &file.replace("'5s'", "'1s'\nrecovery = '2h'"),
    );
}

#[test]
#[ignore = "needs PostgreSQL, Python and pinned libraries"]
fn a_crash_closes_the_connections_of_the_whole_tree_at_once() {
    let setup = "psql -c 'CREATE TABLE job AS SELECT 0 AS done'";
    let file = application(
        "DATABASE_URL = 'postgres'",
        setup,
        &format!("setsid -w {}; :", ordinary("updates")),
        "done",
    );
    let report = passes("--schedule A:4:crash", &file);
    let steps = json(&report)["timeline"].take();
    let mut steps = steps.as_array().unwrap().iter();
    let commit = steps.find(|it| it["worker"] == "B" && it["text"].to_string().contains("COMMIT"));
    assert_eq!(commit.unwrap()["ms"], 2000, "{}", report.text());
}

#[test]
#[ignore = "needs Redis"]
fn an_error_keeps_the_findings_so_far() {
    // A lost reply makes the copy count twice. After the loss of a later one, the check cannot run.
    let lines = "$redis SET lock 1 NX | grep -q OK || exit 0\n\
                 $count || $count; $redis SET end 1 || touch $FENCEPOST_DIR/broken";
    let file = script(":", lines);
    let file = file.replace(
        "GET n'",
        "GET n; test ! -e $FENCEPOST_DIR/broken || exit 127'",
    );
    let options = "--threads 1 --kinds lose-reply --yields 0";
    let report = run(options, &file).unwrap();
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
    assert!(report.text().contains("code 127"), "{}", report.text());
    assert_eq!(report.expectations(), None);

    let expected = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&expected, "once = 'violated'").unwrap();
    let result = run(
        &format!("{options} --expect {}", expected.path().display()),
        &file,
    );
    let error = result.map(|it| it.text()).unwrap_err().to_string();
    assert!(
        error.contains("code 127") && error.contains("Found before this error: once"),
        "{error}"
    );
}

#[test]
#[ignore = "needs Redis"]
fn keys_can_hold_a_process_id_or_a_random_value() {
    let lines = "id=$(cat /proc/sys/kernel/random/uuid); $redis SET worker:$HOSTNAME:$$ alive EX 10\n\
                 $redis SET reply:$id $id; $redis GET reply:$id; $redis SET n 1; sleep 9999";
    passes("--schedule none", &script(":", lines));
}

#[test]
#[ignore = "needs Redis and Node"]
fn the_uuids_of_node_follow_the_seed() {
    let node = "node -p 'require(`crypto`).randomUUID() + require(`crypto`).randomUUIDv7()'";
    let lines =
        format!("a=$({node}); b=$({node}); test $a != $b; $redis MSET n 1 id $a; sleep 9999");
    let file = script(":", &lines);
    let [first, second] =
        [(); 2].map(|()| json(&passes("--schedule none", &file))["timeline"].take());
    assert_eq!(first, second);
}

fn large_messages_pass(name: &str, servers: &str) {
    let file = application(servers, ":", &ordinary(&format!("large_{name}")), "equal");
    passes("--schedule none", &file);
}

test_each! {
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    large_messages_pass:
    redis("REDIS_URL = 'redis'"),
    postgres("DATABASE_URL = 'postgres'"),
    http("MAIL_URL = 'http'"),
}

/// Each statement fails if an earlier schedule has left its effect.
fn setup_administers_postgres(_: &str, statements: &[&str], command: &str, expect: &str) {
    let statements = Vec::from_iter(statements.iter().map(|it| format!("-c \"{it}\"")));
    let setup = format!("psql -v ON_ERROR_STOP=1 {}", statements.join(" "));
    let command = format!("psql -At {command} >> $FENCEPOST_DIR/result");
    passes(
        "--schedule none",
        &application("DATABASE_URL = 'postgres'", &setup, &command, expect),
    );
}

test_each! {
    #[ignore = "needs PostgreSQL"]
    setup_administers_postgres:
    roles_and_databases(
        &[
            "CREATE ROLE admin LOGIN PASSWORD 'secret'",
            "CREATE DATABASE shop OWNER admin",
            "ALTER DATABASE shop SET work_mem = '7MB'",
            "DROP SCHEMA public",
            "CREATE SCHEMA public",
            "CREATE EXTENSION pg_stat_statements",
            "SELECT count(*) FROM pg_stat_statements"
        ],
        "-U admin shop -c 'SHOW work_mem'",
        "7MB"
    ),
    templates(&["\\c template1", "CREATE TABLE inherited ()"], "-c 'SELECT 1'", "1"),
    settings(
        &[
            "SELECT 1 / (current_setting('work_mem') = '4MB')::int",
            "ALTER SYSTEM SET work_mem = '7MB'",
            "SELECT pg_reload_conf()"
        ],
        "-c 'SHOW is_superuser'",
        "off"
    ),
}

#[test]
#[ignore = "needs PostgreSQL"]
fn ordinary_objects_need_no_new_server() {
    // Each start of a server has another port.
    let setup = "psql -c 'CREATE SCHEMA shop' -c 'CREATE EXTENSION pgcrypto' -c 'CREATE TABLE job (id serial PRIMARY KEY)' \
                 -c 'GRANT ALL ON job TO PUBLIC' -c 'CREATE TEMP TABLE own ()'; psql -Atc 'SHOW port' >> ports; test $(sort -u ports | wc -l) -le 2";
    let command = "psql -Atc 'SELECT count(*) FROM job' >> $FENCEPOST_DIR/result";
    passes(
        "--schedule none",
        &application("DATABASE_URL = 'postgres'", setup, command, "0"),
    );
}
