//! stateright's Explorer behind `fencepost explore`, through its HTTP routes.

use std::io::Write;
use std::net::SocketAddr;
use std::time::Duration;

use serde_json::Value;

use crate::server::{Server, browse, command, request, send};

pub(crate) fn get(addr: SocketAddr, path: &str) -> Value {
    let response = request(addr, "GET", path);
    assert!(response.starts_with("HTTP/1.1 200"), "{path}: {response}");
    serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
}

/// A text field of the last step of a path such as `0/3/1`.
pub(crate) fn last_step(addr: SocketAddr, path: &str, field: &str) -> String {
    let (before, index) = path.rsplit_once('/').unwrap();
    let steps = get(addr, &format!("/.states/{before}"));
    steps[index.parse::<usize>().unwrap()][field]
        .as_str()
        .unwrap()
        .to_string()
}

pub(crate) fn path_of(link: &str) -> &str {
    let (_, path) = link.split_once("#/steps/").unwrap();
    path.split('?').next().unwrap()
}

/// Presses "Run to completion" and returns the final status.
pub(super) fn run_to_completion(addr: SocketAddr) -> Value {
    let response = request(addr, "POST", "/.runtocompletion");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    final_status(addr)
}

fn final_status(addr: SocketAddr) -> Value {
    let begin = std::time::Instant::now();
    loop {
        assert!(begin.elapsed() < crate::process::WATCHDOG);
        let status = get(addr, "/.status");
        if status["done"] == true {
            return status;
        }
        std::thread::sleep(Duration::from_millis(50));
    }
}

/// The path that stateright found for a listed property.
fn discovery<'a>(status: &'a Value, name: &str) -> Option<&'a str> {
    let mut properties = status["properties"].as_array().unwrap().iter();
    properties.find(|property| property[1] == name).unwrap()[2].as_str()
}

fn explore_text(model: &str, options: &[&str]) -> Server {
    let mut file = tempfile::NamedTempFile::new().unwrap();
    file.write_all(model.as_bytes()).unwrap();
    let mut command = command(file.path().to_str().unwrap(), "127.0.0.1:0");
    command.args(options);
    Server::launch(command)
}

#[test]
fn both_pages_show_user_properties() {
    let mut server = explore_text(super::user_properties::POOL, &[]);
    let link = server.printed_link("exclusive");
    let (addr, path) = (server.addr, path_of(&link));
    let action = last_step(addr, path, "action");
    assert!(
        action.ends_with("[violates assertions] [violates exclusive] [reaches full]"),
        "{action}"
    );
    assert!(last_step(addr, path, "svg").contains("pool.used = 2"));
    let state = last_step(addr, path, "outcome");
    assert!(
        state.contains("pool.used: 1 → 2") && !state.contains("grant-overlap"),
        "{state}"
    );

    let timeline = get(addr, &format!("/way{}", &path[1..]));
    let last = timeline["account"]["steps"]
        .as_array()
        .unwrap()
        .last()
        .unwrap();
    assert_eq!(
        last["violates"],
        serde_json::json!(["assertions", "exclusive"])
    );
    assert!(request(addr, "GET", "/").contains(r#""property":"reused","verdict":"violated""#));
    let status = run_to_completion(addr);
    for name in ["assertions", "exclusive", "full", "prompt"] {
        assert!(discovery(&status, name).is_some(), "{name}");
    }

    let mut server = explore_text(super::user_properties::POOL, &["--property", "full"]);
    let link = server.printed_link("full");
    assert!(
        last_step(server.addr, path_of(&link), "outcome").contains("the last event reaches full")
    );

    let server = explore_text(super::user_properties::POOL, &["--set", "size=1"]);
    let status = run_to_completion(server.addr);
    for name in ["assertions", "exclusive", "full"] {
        assert_eq!(discovery(&status, name), None);
    }
}

#[test]
fn released_routes_answer() {
    let server = Server::start("study-guide");
    for (path, content_type, content) in [
        ("/", "text/html", "Verdicts"),
        ("/app.css", "text/css", "#steps"),
        ("/app.js", "text/javascript", "#/steps/0"),
        ("/way", "application/json", r#""moves":"#),
        ("/way/0", "application/json", r#""account":"#),
        ("/.status", "application/json", r#""unique_state_count":"#),
        ("/.states", "application/json", r#""fingerprint":"#),
        ("/.states/0", "application/json", r#""actionIndex":0"#),
        ("/stateright/", "text/html", "Stateright Explorer"),
        ("/stateright/app.css", "text/css", ".path-list"),
        ("/stateright/app.js", "text/javascript", "/.states"),
    ] {
        let response = request(server.addr, "GET", path);
        for part in [
            "HTTP/1.1 200",
            &format!("Content-Type: {content_type}"),
            content,
        ] {
            assert!(response.contains(part), "{path} lacks {part}: {response}");
        }
    }
    for (method, path, status) in [
        ("GET", "/.states/0/99", 404),
        ("GET", "/.states/x", 404),
        ("GET", "/stateright/missing.js", 404),
        ("GET", "/stateright", 307),
        ("GET", "/.runtocompletion", 405),
        ("POST", "/.status", 405),
        ("HEAD", "/.status", 200),
    ] {
        let response = request(server.addr, method, path);
        assert!(
            response.starts_with(&format!("HTTP/1.1 {status}")),
            "{path}: {response}"
        );
    }
}

#[test]
fn staterights_routes_check_host_and_origin() {
    let server = Server::start("study-guide");
    for (headers, status) in [
        ("Accept: */*", 400),
        ("Host: localhost\r\nHost: localhost", 400),
        ("Host: other.example", 421),
        ("Host: localhost\r\nOrigin: http://other.example", 403),
        ("Host: localhost:1\r\nOrigin: http://localhost:2", 403),
        ("Host: localhost\r\nOrigin: null", 403),
        ("Host: localhost:1\r\nOrigin: http://localhost:1", 200),
    ] {
        for route in [
            "GET /stateright/",
            "GET /.states/0",
            "POST /.runtocompletion",
        ] {
            let response = send(server.addr, &format!("{route} HTTP/1.1\r\n{headers}"));
            assert!(
                response.starts_with(&format!("HTTP/1.1 {status}")),
                "{route} {headers}: {response}"
            );
        }
    }
}

#[test]
fn run_to_completion_finds_the_stale_overwrite_only_without_fencing() {
    for (fencing, violated) in [("off", true), ("on", false)] {
        let mut command = command("study-guide", "127.0.0.1:0");
        command.args(["--fencing", fencing, "--set", "lock.ttl=4"]);
        let server = Server::launch(command);
        let status = run_to_completion(server.addr);
        assert_eq!(discovery(&status, "grant-overlap"), None);
        assert_eq!(discovery(&status, "no-model-error"), None);
        assert!(discovery(&status, "unlocked-write").is_some());
        assert!(!status.to_string().contains("stuck-lock"), "{status}");
        let found = discovery(&status, "stale-overwrite");
        assert_eq!(found.is_some(), violated, "{status}");
        if let Some(path) = found {
            let action = last_step(server.addr, path, "action");
            assert!(action.contains("[violates stale-overwrite]"), "{action}");
        }
    }
}

fn entry_page(addr: SocketAddr) -> String {
    get(addr, "/.states")[0]["svg"].as_str().unwrap().to_owned()
}

fn labels(addr: SocketAddr, path: &str) -> Vec<String> {
    let steps = get(addr, &format!("/.states/{path}"));
    let label = |it: &Value| it["action"].as_str().unwrap().to_owned();
    steps.as_array().unwrap().iter().map(label).collect()
}

#[test]
fn the_entry_page_has_the_verdicts_and_a_small_search_starts_by_itself() {
    let (server, link) = browse("--fencing off --set lock.ttl=4");
    let page = entry_page(server.addr);
    let counterexample = format!("<a href=\"#/steps/{}\">", path_of(&link));
    for wanted in ["<h1>study-guide", "FAILED", "(checked)", &counterexample] {
        assert!(page.contains(wanted), "{wanted} in {page}");
    }
    assert!(discovery(&final_status(server.addr), "stale-overwrite").is_some());
}

/// stateright would say "Safety holds" where the check has no verdict.
#[test]
fn no_search_starts_after_a_check_that_was_cut_off() {
    let server = explore_text(&lock_with("", ""), &["--max-states", "1"]);
    let page = entry_page(server.addr);
    assert!(page.contains("UNKNOWN"));
    assert_eq!(get(server.addr, "/.status")["unique_state_count"], 1);
}

#[test]
#[ignore = "slow"]
fn a_violation_on_another_branch_gets_its_cause() {
    let (server, link) = browse("--fencing off --set lock.ttl=4");
    // The counterexample with A and B exchanged.
    let (mut known, mut own) = ("0".to_owned(), "0".to_owned());
    for index in path_of(&link).split('/').skip(1) {
        known = format!("{known}/{index}");
        let exchanged = |c| match c {
            'A' => 'B',
            'B' => 'A',
            c => c,
        };
        let label = last_step(server.addr, &known, "action");
        let label = String::from_iter(label.chars().map(exchanged));
        let choice = labels(server.addr, &own).iter().position(|it| *it == label);
        own = format!("{own}/{}", choice.expect(&label));
    }
    assert_ne!(own, known);
    let panel = last_step(server.addr, &own, "svg");
    assert!(panel.contains("B pauses before write"), "{panel}");
    let timeline = get(server.addr, &format!("/way{}", &own[1..]));
    assert_eq!(timeline["violations"][0]["property"], "stale-overwrite");
}

#[test]
#[ignore = "slow"]
fn no_two_choices_have_the_same_label_and_ticks_are_numbered() {
    let mut command = command("redlock", "127.0.0.1:0");
    command.args(["--variant", "no-validity-check"]);
    command.args(["--property", "belief-overlap"]);
    let mut server = Server::launch(command);
    let link = server.printed_link("belief-overlap");
    let (mut path, mut all) = (String::new(), Vec::new());
    for index in path_of(&link).split('/') {
        path += &format!("{index}/");
        let labels = labels(server.addr, &path);
        let distinct = std::collections::BTreeSet::from_iter(&labels);
        assert_eq!(distinct.len(), labels.len(), "{labels:?}");
        all.extend(labels);
    }
    let has = |start: &str, end: &str| {
        all.iter()
            .any(|it| it.starts_with(start) && it.contains(end))
    };
    assert!(has("[tick 2] a tick passes", ""), "{all:?}");
    assert!(has("[tick ", "an answer reaches A (redis."), "{all:?}");
}

#[test]
fn printed_links_end_at_the_violation() {
    for (arguments, property) in [
        ("--fencing off", "stale-overwrite"),
        ("--fencing on --property lost-update", "lost-update"),
        ("--set lock.ttl=4 --set lock.servers=3", "stale-overwrite"),
        ("no-expiry --variant lease", "stale-overwrite"),
    ] {
        let (mut server, link) = browse(arguments);
        let action = last_step(server.addr, path_of(&link), "action");
        assert!(
            action.contains(&format!("[violates {property}]")),
            "{arguments}: {action}"
        );
        assert_eq!(server.printed_link(property), link);
    }
}

#[test]
fn a_liveness_link_shows_its_loop() {
    let (server, link) = browse("no-expiry --variant unfenced --property stuck-lock");
    let text = last_step(server.addr, path_of(&link), "outcome");
    assert!(text.contains("stuck-lock: violated\nThe last "), "{text}");
    let drawing = last_step(server.addr, path_of(&link), "svg");
    assert!(
        drawing.contains("repeats") && drawing.contains("?loop="),
        "{drawing}"
    );
    // Only `no-model-error` is listed: the printed command kept `--property`.
    let status = get(server.addr, "/.status");
    assert_eq!(status["properties"].as_array().unwrap().len(), 1);
}

/// A lock with one more variable, whose `acquire` runs `statement` before it raises its token.
fn lock_with(variable: &str, statement: &str) -> String {
    format!(
        "name = 'own'
[service.lock]
code = '''
state
  owner: grant
  ticket: counter
  {variable}

operation acquire
  refuse unless owner is nobody
  owner = caller for 2
  {statement}
  raise ticket
  return ticket
'''
[client.worker]
copies = 2
code = '''
loop
  wait any
  take: want
        retry token = lock.acquire
        hold with token
        wait 2
  done: drop
'''
"
    )
}

/// Resetting a counter makes the search bound it. stateright has to explore that same program.
#[test]
fn a_bounded_counter_keeps_its_verdict_and_its_name() {
    let mut server = explore_text(
        &lock_with("zero: counter", "ticket = zero"),
        &["--property", "token-order"],
    );
    let status = run_to_completion(server.addr);
    assert_eq!(discovery(&status, "no-model-error"), None);
    assert!(discovery(&status, "token-order").is_some());
    let link = server.printed_link("token-order");
    let state = last_step(server.addr, path_of(&link), "state");
    assert!(
        state.contains("ticket") && state.contains("token-order"),
        "{state}"
    );
}

#[test]
fn a_model_error_beyond_the_search_limit_is_a_counterexample() {
    let server = explore_text(
        &lock_with("uses: 0..2", "uses = uses + 1"),
        &["--max-states", "1"],
    );
    let status = run_to_completion(server.addr);
    let path = discovery(&status, "no-model-error").unwrap();
    let action = last_step(server.addr, path, "action");
    assert!(action.starts_with("error: "), "{action}");
    assert_eq!(
        get(server.addr, &format!("/.states/{path}")),
        Value::Array(Vec::new())
    );
}

#[cfg(unix)]
#[test]
fn a_model_can_come_from_a_pipe() {
    let (reader, mut writer) = std::io::pipe().unwrap();
    writer.write_all(lock_with("", "").as_bytes()).unwrap();
    drop(writer);
    let mut command = command("/dev/stdin", "127.0.0.1:0");
    command.stdin(reader);
    let server = Server::launch(command);
    assert!(last_step(server.addr, "0/0", "state").contains("ticket"));
}
