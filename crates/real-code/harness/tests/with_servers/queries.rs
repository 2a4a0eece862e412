//! Checks that are queries, which the test sends itself.

use fencepost_harness::{Report, Result, Status};

use crate::common::run_application;

const POSTGRES: (&str, &str) = (
    "postgres",
    r#"psql -c "CREATE TABLE IF NOT EXISTS t AS SELECT 1 a, NULL b UNION ALL SELECT 2, 'x y'" || :"#,
);
const REDIS: (&str, &str) = ("redis", "redis-cli -u $S_URL HSET 'a b' c d");

fn test((server, run): (&str, &str), query: &str, expect: &str) -> Result<Report> {
    let text = format!(
        "lease = '5s'\nevery = '10s'\nrecovery = '10s'\nrun = {run:?}\nservers.S_URL = '{server}'\n\
         checks.done = {{ query = {query:?}, expect = {expect:?} }}"
    );
    run_application("--schedule none", &text)
}

#[test]
#[ignore = "needs Redis and PostgreSQL"]
fn a_result_reads_as_the_usual_client_prints_it() {
    for (server, query, expect) in [
        (POSTGRES, "SELECT * FROM t ORDER BY a -- all", "1|\n2|x y"),
        (REDIS, "HGETALL 'a b'", "c\nd"),
    ] {
        let report = test(server, query, expect).unwrap();
        assert_eq!(report.status(), Status::Passed, "{}", report.text());
    }
}

#[test]
#[ignore = "needs Redis and PostgreSQL"]
fn an_error_is_no_empty_result() {
    for (server, query, message) in [
        (POSTGRES, "SELECT FROM missing", "does not exist"),
        (POSTGRES, "DELETE FROM t", "read-only transaction"),
        (REDIS, "LRANGE 'a b' 0 -1 -1", "the error ERR"),
    ] {
        let error = test(server, query, "")
            .map(|it| it.text())
            .unwrap_err()
            .to_string();
        assert!(
            error.contains("fails after copy A") && error.contains(message),
            "{error}"
        );
    }
}
