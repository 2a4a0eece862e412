//! The search of a job leaves out the parts of a run that earlier runs have shown. That must never change a result.

use fencepost_harness::{Report, Status};

use crate::common::{findings, json, library_directory, run_application, test_each, worker};

const ASSUMPTION: &str = "This assumes that the program does not keep state anywhere else";
/// `READS` in `hidden_state.py`.
const READS: u64 = 10;
const SHORT_PERIOD: &str = "lease = '1s'\nevery = '10s'";
const SQL: &str = "setup = \"psql -c 'CREATE TABLE notes (id int); CREATE SEQUENCE numbers'\"\nservers.SQL_URL = 'postgres'";

/// Tests `hidden_state.py`. `keys` are further lines of the application file.
fn test(options: &str, argument: &str, keys: &str) -> Report {
    let libraries = ["redis-8.2.1", "psycopg2-binary-2.9.13"].map(library_directory);
    let outside = tempfile::tempdir().unwrap();
    let file = format!(
        "run = 'OUTSIDE={} PYTHONPATH={} python3 {} {argument}'\n\
         servers.DATA_URL = 'redis'\n\
         checks.done = {{ server = 'DATA_URL', query = 'EXISTS done', expect = '1' }}\n\
         checks.harmless = {{ server = 'DATA_URL', query = 'EXISTS harm', expect = '0' }}\n{keys}",
        outside.path().display(),
        libraries.join(":"),
        worker("hidden_state.py")
    );
    run_application(&format!("--fork {options}"), &file).unwrap()
}

/// The kinds of fault after which the check `harmless` fails, each with the number of such schedules.
fn harmful_faults(report: &Report) -> Vec<(String, u64)> {
    let describe = |it: &serde_json::Value| {
        let kind = it["faults"].as_str().unwrap().to_owned();
        (kind, it["check"]["schedules"].as_u64().unwrap())
    };
    let mut faults = Vec::from_iter(findings(report, "harmless").iter().map(describe));
    faults.sort();
    faults
}

fn assert_note_is_found(argument: &str, keys: &str) -> Report {
    let options = "--threads 1 --kinds lose-request,lose-reply,error-reply --yields 0";
    let report = test(options, argument, &format!("{SHORT_PERIOD}\n{keys}"));
    let kinds = Vec::from_iter(harmful_faults(&report).into_iter().map(|it| it.0));
    assert_eq!(
        kinds,
        ["error-reply", "lose-reply", "lose-request"],
        "{}",
        report.text()
    );
    report
}

fn a_run_that_differs_in_one_place_is_not_shortened(place: &str, keys: &str) {
    let report = assert_note_is_found(place, keys);
    assert!(report.shortened_runs() > 0, "{}", report.text());
}

test_each! {
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    a_run_that_differs_in_one_place_is_not_shortened:
    shared_file(""),
    own_file(""),
    project_file(""),
    outside_file(""),
    other_database(""),
    expiry(""),
    script_cache(""),
    table(super::SQL),
    sequence(super::SQL),
    schema(super::SQL),
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn the_runs_of_a_daemon_are_never_shortened() {
    assert_eq!(assert_note_is_found("daemon", "").shortened_runs(), 0);
}

/// A lost request is retried at 18:00, and an outage lasts until the next day. The data is the same before both retries.
#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn a_key_that_depends_on_the_date_fails_after_each_outage() {
    let keys = "lease = '1h'\nevery = '10h'";
    let options = "--threads 1 --kinds lose-request,lose-reply,outage --yields 0";
    let report = test(options, "dated_key", keys);
    assert!(report.shortened_runs() > 0, "{}", report.text());
    // The outage can begin at each read after the mail, or at the last write.
    let expected = [("outage".to_owned(), READS + 1)];
    assert_eq!(harmful_faults(&report), expected, "{}", report.text());
    for (kind, status) in [("lose-request", Status::Passed), ("outage", Status::Failed)] {
        let options = format!("--schedule A:{}:{kind}", READS + 5);
        assert_eq!(test(&options, "dated_key", keys).status(), status);
    }
}

/// The digest in the JSON report covers every schedule, and the times and kinds of all its requests.
#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn shortened_runs_give_the_same_result_as_whole_runs_with_any_number_of_threads() {
    let search = |threads: usize, check: &str| {
        let options = format!("--threads {threads} --kinds crash,pause-reply,outage");
        let keys = format!("{SHORT_PERIOD}\nchecks.extra.run = '{check}'");
        test(&options, "irregular", &keys)
    };
    // No run is shortened if a check writes a file outside the test.
    let whole = search(1, "touch checked");
    assert_eq!(whole.status(), Status::Passed, "{}", whole.text());
    assert_eq!(whole.shortened_runs(), 0);
    assert!(!whole.scope().contains(ASSUMPTION), "{}", whole.scope());

    let [one, two] = [1, 2].map(|threads| search(threads, "true"));
    for report in [one, two] {
        assert!(report.shortened_runs() > 0);
        let [actual, expected] = [&report, &whole].map(json);
        for field in ["status", "schedules", "properties"] {
            assert_eq!(actual[field], expected[field], "{field}");
        }
        assert!(report.scope().contains(ASSUMPTION), "{}", report.scope());
        assert!(actual["bounds"]["text"].to_string().contains(ASSUMPTION));
    }
}
