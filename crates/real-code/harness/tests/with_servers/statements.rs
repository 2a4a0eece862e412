//! SQL statements get their faults whatever their names and comments are, and can overlap.

use fencepost_harness::{Report, Status};
use serde_json::Value;

use crate::common::{findings, json, run_application};

const INSERT: &str =
    "INSERT INTO runs SELECT 1 WHERE NOT EXISTS (SELECT FROM runs) ON CONFLICT DO NOTHING";

/// The program ignores the errors of its statements. The query must give 1.
fn test(options: &str, schema: &str, statements: &[&str], query: &str) -> Report {
    let text = format!(
        "run = {run}\nlease = '10s'\nevery = '10s'\nsetup = {setup}\n\
         [servers]\nDATABASE_URL = 'postgres'\n[checks.once]\nrun = {check}\nexpect = '1'\n",
        run = Value::from(
            shlex::try_join(
                ["psql"]
                    .into_iter()
                    .chain(statements.iter().flat_map(|it| ["-c", it]))
            )
            .unwrap()
        ),
        setup = Value::from(format!("psql -q -c '{schema}'")),
        check = Value::from(format!("psql -Atc '{query}'")),
    );
    run_application(&format!("--threads 1 {options}"), &text).unwrap()
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_race_within_one_statement_fails_and_its_fix_passes() {
    let claim = |lock| {
        format!(
            "BEGIN; WITH job AS (UPDATE jobs SET taken = true WHERE id = (SELECT id FROM jobs WHERE NOT taken {lock}) \
             RETURNING id) INSERT INTO runs SELECT id FROM job; COMMIT"
        )
    };
    for (statement, constraint, options, schedule) in [
        (INSERT, "", "--faults 0", Some("A:2:overlap")),
        (
            INSERT,
            "",
            "--kinds delay-commit --yields 0",
            Some("A:2:delay-commit"),
        ),
        (INSERT, "UNIQUE", "--kinds delay-commit", None),
        (&claim(""), "", "--faults 0", Some("A:2:overlap")),
        (&claim("FOR UPDATE"), "", "--faults 0", None),
    ] {
        let schema = format!(
            "CREATE TABLE runs (id int {constraint}); CREATE TABLE jobs AS SELECT 1 AS id, false AS taken"
        );
        let report = test(options, &schema, &[statement], "SELECT count(*) FROM runs");
        let (findings, text) = (findings(&report, "once"), report.text());
        assert_eq!(
            findings.first().and_then(|it| it["schedule"].as_str()),
            schedule,
            "{text}"
        );
        match schedule {
            Some(_) => assert!(
                report.diagnoses()[0]
                    .cause
                    .contains("runs the same statement"),
                "{text}"
            ),
            None => assert_eq!(report.status(), Status::Passed, "{text}"),
        }
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn names_and_comments_do_not_change_the_schedules() {
    const WORDS: [&str; 7] = [
        "start",
        "set",
        "begin",
        "show",
        "prepare",
        "commit",
        "savepoint",
    ];
    let outcome = |[table, column, comment]: [String; 3]| {
        let mark = format!("{comment}UPDATE {table} SET {column} = {column} + 1");
        let pay = format!(
            "{comment}INSERT INTO paid SELECT 1 FROM {table} WHERE {column} <= 2 ON CONFLICT DO NOTHING"
        );
        let schema = format!(
            "CREATE TABLE {table} AS SELECT 0 AS {column}; CREATE TABLE paid (id int UNIQUE)"
        );
        let options = "--kinds crash,error-reply --yields 0";
        let report = json(&test(
            options,
            &schema,
            &[&mark, &pay],
            "SELECT count(*) FROM paid",
        ));
        (
            report["schedules"]["run"].clone(),
            report["untested"].clone(),
        )
    };
    let plain = outcome(["items".into(), "level".into(), String::new()]);
    assert_eq!(plain.1, Value::Array(Vec::new()));
    for seed in [0, 3] {
        let word = |offset: usize| WORDS[(seed + offset) % WORDS.len()];
        let comment = format!("-- {} the job's row\n/* {}; */", word(1), word(2));
        assert_eq!(
            outcome([
                format!("{}_log", word(3)),
                format!("period_{}", word(0)),
                comment
            ]),
            plain
        );
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_function_can_time_out() {
    let schema = "CREATE TABLE runs (id int); CREATE TABLE failures (id int); \
                  CREATE FUNCTION mark() RETURNS void LANGUAGE sql AS $$ INSERT INTO runs VALUES (1) $$";
    let statements = [
        "SELECT mark()",
        "INSERT INTO failures SELECT 1 WHERE NOT EXISTS (SELECT FROM runs)",
    ];
    let query = "SELECT sign(count(*)) - (SELECT count(*) FROM failures) FROM runs";
    let report = test("--kinds error-reply --yields 0", schema, &statements, query);
    assert_eq!(report.status(), Status::Failed, "{}", report.text());
}

#[test]
#[ignore = "needs PostgreSQL"]
fn the_statements_before_a_rejected_one_arrive_unchanged() {
    let query = format!(r"SET application_name = E'CORP\\user'; {INSERT}");
    let (schema, count) = ("CREATE TABLE runs (id int)", "SELECT count(*) FROM runs");
    let text = test("--schedule A:2:error-reply", schema, &[&query], count).text();
    assert!(
        text.contains("statement timeout") && !text.contains("Unicode"),
        "{text}"
    );
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_race_is_found_whatever_synchronous_commit_is() {
    // B must get past its first commit while A's second one waits.
    let (log, count) = ("INSERT INTO log VALUES (1)", "SELECT count(*) FROM runs");
    for (setup, session, constraint, status) in [
        ("", "SET synchronous_commit = on", "", Status::Failed),
        ("", "SET synchronous_commit = off", "", Status::Failed),
        (
            "ALTER ROLE postgres SET synchronous_commit = remote_apply",
            "SET a.b = 1",
            "",
            Status::Failed,
        ),
        (
            "ALTER DATABASE postgres SET synchronous_commit = local",
            "SET a.b = 1",
            "",
            Status::Failed,
        ),
        ("", "SET synchronous_commit = on", "UNIQUE", Status::Passed),
        ("", "SET synchronous_commit = off", "UNIQUE", Status::Passed),
    ] {
        let schema =
            format!("CREATE TABLE log (id int); CREATE TABLE runs (id int {constraint}); {setup}");
        let options = "--schedule late/A:4:delay-commit --deny-warnings";
        let report = test(options, &schema, &[session, log, INSERT], count);
        let (text, is_violated) = (report.text(), !findings(&report, "once").is_empty());
        assert_eq!(
            (report.status(), is_violated),
            (status, status == Status::Failed),
            "{text}"
        );
        assert!(!text.contains("synchronous replication"), "{text}");
    }
}

#[test]
#[ignore = "needs PostgreSQL"]
fn a_commit_that_does_not_wait_is_reported_if_it_could_hide_a_race() {
    let asynchronous = format!("SET LOCAL synchronous_commit = off; {INSERT}");
    let rollback = "BEGIN; INSERT INTO runs VALUES (1); ROLLBACK";
    for (table, first, status, is_reported) in [
        ("TABLE", asynchronous.as_str(), Status::Unknown, true),
        ("UNLOGGED TABLE", INSERT, Status::Unknown, true),
        (
            "TABLE",
            "SELECT pg_advisory_unlock_all()",
            Status::Passed,
            false,
        ),
        ("TABLE", "NOTIFY jobs", Status::Passed, false),
        ("TABLE", rollback, Status::Passed, false),
    ] {
        let schema = format!("CREATE {table} runs (id int)");
        let report = test(
            "--schedule A:2:overlap",
            &schema,
            &[first, INSERT],
            "SELECT count(*) FROM runs",
        );
        let text = report.text();
        assert_eq!(
            (report.status(), text.contains("could not delay a commit")),
            (status, is_reported),
            "{text}"
        );
    }
}
