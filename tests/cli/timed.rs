//! Reports, traces, the Explorer and schedules on timed models.

use std::process::Output;

use serde_json::{Value, json};

use super::stateright::{get, last_step, path_of};
use crate::process::{check_text, fencepost, run, shows};
use crate::schema::assert_valid;
use crate::server::{browse, request};

/// One client acquires at 0 and writes 60 times, and the other acquires at 3 s.
const BUSY: &str = "tests/timed/busy.toml --property belief-overlap";

#[track_caller]
fn assert_no_ticks(text: &str) {
    let mut words = text.split(|c: char| !c.is_alphabetic());
    assert!(
        !words.any(|it| ["tick", "ticks", "Tick"].contains(&it)),
        "{text}"
    );
}

#[test]
fn the_report_has_units_and_a_long_wait_is_one_row() {
    let output = run("check tests/timed/single.toml --set work=30s --property belief-overlap");
    let text = shows(
        &output,
        1,
        &[
            " zones,",
            "message delay of 1 ms to 50 ms",
            "with the fewest faults",
            "[10 ms, 30.01 s)",
            "expires at 30.01 s.",
        ],
    );
    assert_eq!(
        text.lines().filter(|it| it.starts_with('⋮')).count(),
        1,
        "{text}"
    );
    assert_no_ticks(&text);
    let verbose = run("check tests/timed/single.toml --set work=30s --property belief-overlap -v");
    shows(
        &verbose,
        1,
        &[
            "a thread that is ready takes its next step within 10 ms",
            "leases expire first",
        ],
    );
}

#[test]
#[ignore = "slow"]
fn every_readable_format_folds_a_busy_loop() {
    for format in [
        "",
        "--format junit",
        "--trace-format svg",
        "--trace-format mermaid",
    ] {
        let text = shows(&run(&format!("check {BUSY} {format}")), 1, &["3 s", "×5"]);
        assert!(text.matches("writes").count() < 30, "{text}");
        assert_no_ticks(&text);
    }
    shows(
        &run(&format!("check {BUSY} --format github")),
        1,
        &["at 3 s"],
    );
    let directory = tempfile::tempdir().unwrap();
    let page = directory.path().join("report.html");
    shows(
        &run(&format!("check {BUSY} --trace-out {}", page.display())),
        1,
        &[],
    );
    let page = std::fs::read_to_string(page).unwrap();
    assert!(
        page.contains("t=3 s") && page.matches("<li>").count() < 30,
        "{page}"
    );
    assert_no_ticks(page.split_once("<script").unwrap().0);
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn machine_readable_formats_have_every_step_in_nanoseconds() {
    let text = |format| crate::process::stdout(&run(&format!("check {BUSY} {format}")));
    let parse = |text: &str| serde_json::from_str::<Value>(text).unwrap();
    let (report, trace, ttl) = (
        text("--format json"),
        text("--trace-format json"),
        3_000_000_000_u64,
    );
    assert_valid("report.schema.json", &report);
    assert_valid("trace.schema.json", &trace);
    assert_eq!(parse(&report)["runs"][0]["time_unit"], "ns");
    let trace = parse(&trace);
    assert_eq!(trace["time_unit"], "ns");
    assert_eq!(trace["leases"][0]["end"], ttl);
    let steps = trace["steps"].as_array().unwrap();
    assert_eq!(steps[7]["event"], "the last round repeats for 2.6 s");
    let last = steps.last().unwrap();
    assert_eq!((&last["tick"], &last["time"]), (&json!(ttl), &json!("3 s")));
    assert_eq!(last["state"]["servers"][0]["remaining"], ttl);
    assert_eq!(
        last["state"]["resource"]["value"].as_array().unwrap().len(),
        4
    );
    assert_eq!(
        last["calls"][0]["arguments"][0],
        json!({ "name": "length", "type": "duration", "value": ttl })
    );
    let itf = parse(&text("--trace-format itf"));
    assert_eq!(
        itf["states"][steps.len()]["time_ns"]["#bigint"],
        ttl.to_string()
    );
}

#[test]
fn an_explanation_counts_repeated_faults() {
    let model = r#"
        name = "lossy"
        time.step = "10ms"
        service.api.code = """
          operation ping
            return
        """
        network.api.loss = "any"
        client.A.code = """
          state
            deadline: timer
          start deadline for 1s
          retry api.ping every 100ms
          assert deadline is running
        """
    "#;
    // Nine rounds of 110 ms and a last step end before 1 s, so ten are lost. The first also starts the timer.
    let text = shows(
        &check_text(model, &[]),
        1,
        &[
            "A's `ping` is lost 10 times from 0 s to 900 ms",
            "A's ping: 9 lost, 100 ms",
            "A fails `assert deadline is running` (line 14): deadline = over",
        ],
    );
    assert_no_ticks(&text);
}

#[test]
fn the_path_to_a_model_error_has_times() {
    let model = include_str!("../timed/busy.toml")
        .replace("owner: grant", "owner: grant\n  grants: 0..1")
        .replace("for length", "for length\n  grants = grants + 1");
    let text = shows(
        &check_text(&model, &[]),
        2,
        &["at 0 s, ", "×5", "at 3 s, the next step of"],
    );
    assert!(text.lines().count() < 50, "{text}");
}

#[test]
#[ignore = "slow"]
fn both_explorer_pages_open_a_long_counterexample() {
    let (server, link) = browse(BUSY);
    let route = link.split_once(&server.addr.to_string()).unwrap().1;
    let redirect = request(server.addr, "GET", route);
    assert!(
        redirect.contains("Location: /stateright/#/steps/0/"),
        "{redirect}"
    );
    let path = path_of(redirect.lines().last().unwrap());
    assert!(path.split('/').count() < 30, "{path}");
    let action = last_step(server.addr, path, "action");
    assert!(
        action.starts_with("[3 s] ") && action.contains("acquires"),
        "{action}"
    );
    assert!(last_step(server.addr, path, "outcome").contains("(3 s left)"));
    assert!(last_step(server.addr, path, "svg").contains("×5"));
    assert!(
        request(server.addr, "GET", "/path/belief-overlap")
            .contains(&format!("Location: /#/steps/{path}\r"))
    );
    assert!(request(server.addr, "GET", "/path/other").starts_with("HTTP/1.1 404"));
    let view = get(server.addr, &format!("/way{}", &path[1..]));
    assert_eq!(
        view["account"]["states"]
            .as_array()
            .unwrap()
            .last()
            .unwrap()["when"],
        "3 s"
    );
    assert_no_ticks(&view.to_string());
}

#[test]
fn commands_that_need_ticks_refuse_a_timed_model() {
    let directory = crate::process::directory_with(&[("hosts", "127.0.0.1:1\n127.0.0.1:2\n")]);
    let hosts = directory.path().join("hosts").display().to_string();
    for line in [
        "check MODEL --engine plain",
        "check MODEL --engine stateright",
        "check MODEL --hosts HOSTS --process 0",
        "explore MODEL --engine plain --addr 127.0.0.1:0",
        "margin MODEL ttl --engine plain",
        "sweep MODEL ttl=1s..2s..1s --engine plain",
        "export MODEL --format promela",
    ] {
        shows(
            &run(&line
                .replace("MODEL", "tests/timed/single.toml")
                .replace("HOSTS", &hosts)),
            2,
            &["real durations", "without `time.step`"],
        );
    }
}

fn schedule(text: &str) -> Output {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("schedule.toml");
    std::fs::copy(
        "tests/timed/single.toml",
        directory.path().join("single.toml"),
    )
    .unwrap();
    std::fs::write(&path, text).unwrap();
    fencepost(&["run", path.to_str().unwrap()])
}

/// A schedule of the study guide with a lease of 30 s, in which B arrives at 31 s.
fn incident(settings: &str, client: &str) -> Output {
    schedule(&format!(
        "model = 'study-guide'\nset = {{ 'time.step' = '10ms', 'lock.ttl' = '30s'{settings} }}\n\
         client = [{{ name = 'A', {client} }}, {{ name = 'B', arrives = '31s' }}]"
    ))
}

const PAUSED: &str = "arrives = 0, pauses = [{ from = '15ms', to = '40s' }]";
const WRITTEN: &str = "steps = ['0 acquire', '1 ms read', '40s write']";

#[test]
#[ignore = "slow"]
fn a_schedule_has_times_with_units() {
    for client in [PAUSED, WRITTEN] {
        assert_no_ticks(&shows(
            &incident("", client),
            1,
            &["stale-overwrite violated, 40 s", "B [31 s, 31.03 s)"],
        ));
        shows(
            &incident(", 'resource.fencing' = 'on'", client),
            0,
            &["refused"],
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_schedule_that_the_timed_model_forbids_is_an_error() {
    let bounded = ", 'adversary.pauses' = { count = 1, length = '8s' }";
    let never = ", 'adversary.pauses' = 'none'";
    for (settings, client, error) in [
        (bounded, PAUSED, "A cannot be paused at 8.015 s any longer"),
        (bounded, WRITTEN, "A cannot be paused at 8.011 s any longer"),
        (never, PAUSED, "A cannot be paused at 15 ms"),
        (never, WRITTEN, "A cannot be paused at 11 ms"),
        (
            "",
            "steps = ['0 acquire', '5ms write']",
            "A cannot `write` at 5 ms",
        ),
        (
            "",
            "steps = ['1s acquire', '5ms read']",
            "5 ms comes after 1 s",
        ),
        ("", "steps = ['3 acquire']", "`3` needs a unit"),
        ("", "arrives = 3", "`3` needs a unit"),
        ("", "arrives = '-1s'", "negative"),
    ] {
        assert_no_ticks(&shows(&incident(settings, client), 2, &[error]));
    }
    shows(
        &schedule("model = 'study-guide'\nclient = [{ name = 'A', arrives = '1s' }]"),
        2,
        &["a time with a unit needs a model with real durations"],
    );
}

#[test]
fn a_schedule_delays_messages_and_moves_clocks() {
    let with = |happens: &str| {
        schedule(&format!(
            "model = 'single.toml'\nset = {{ 'clock.lock.jump' = {{ ahead = '40s', times = 1 }} }}\n\
         happens = [{happens}]\nclient = [{{ name = 'A', arrives = 0 }}]"
        ))
    };
    shows(
        &with(r#""37ms A's acquire arrives", "40ms the clock of lock jumps 40 s ahead""#),
        0,
        &[
            "[37 ms, 30.037 s)",
            "40.04 s",
            "expired at 40 ms, too early",
        ],
    );
    shows(
        &with(r#""51ms A's acquire arrives""#),
        2,
        &["at 51 ms, the event `A's acquire arrives` cannot happen"],
    );
}
