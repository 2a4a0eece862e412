//! `explore` serves the fix and the variants beside the configuration of its command line.

use serde_json::{Value, json};

use super::reload::wait_until;
use super::stateright::{get, path_of, run_to_completion};
use crate::saves::{endless, project, save, unsafe_lock_code, with_code_file};
use crate::server::{Server, browse, command, request};

fn progress(server: &Server, mount: &str) -> Value {
    let response = request(server.addr, "POST", &format!("{mount}/.check"));
    serde_json::from_str(response.split_once("\r\n\r\n").unwrap().1).unwrap()
}

/// Waits for the check, and returns its error.
fn check(server: &Server, mount: &str) -> Option<String> {
    wait_until(|| progress(server, mount)["stage"] != "checking");
    progress(server, mount)["error"].as_str().map(str::to_owned)
}

#[track_caller]
fn assert_in_side_bar(server: &Server, mount: &str, wanted: &str) {
    assert_eq!(check(server, mount), None);
    let status = get(server.addr, &format!("{mount}/.status?brief"));
    let line = |row: &Value| {
        let [summary, expectation, name] =
            ["summary", "expectation", "name"].map(|it| row[it].as_str().unwrap());
        format!("{summary}{expectation} {name}\n")
    };
    let text = String::from_iter(status["properties"].as_array().unwrap().iter().map(line));
    assert!(text.contains(wanted), "{mount}: {wanted} in\n{text}");
}

#[test]
#[ignore = "slow"]
fn each_configuration_has_its_own_routes() {
    let (server, _) = browse("--fencing off --set lock.ttl=4");
    let page = |path: &str| request(server.addr, "GET", path);
    assert!(page("/stateright/").contains("href=\"/fix/stateright/#/steps/0\""));
    assert!(page("/").contains("href=\"/variant=fenced/#/steps/0\""));
    assert!(page("/fix/stateright/").contains("/fix/waiting.mjs"));
    assert!(page("/fix/.check").starts_with("HTTP/1.1 405"));
    assert!(page("/fix/.states/0").starts_with("HTTP/1.1 503"));
    for (mount, verdict) in [
        ("/fix", "Safety holds: Always no-lost-update"),
        (
            "/variant=unfenced/fix",
            "Safety holds: Always no-lost-update",
        ),
        // `--fencing off` does not apply to a variant.
        ("/variant=fenced", "Safety holds: Always no-stale-overwrite"),
        ("", "Counterexample found: Always no-stale-overwrite"),
        ("", "Safety holds: Always token-order"),
        ("", "Liveness holds: Always no-stuck-lock"),
        ("", "Tolerated:  belief-overlap"),
    ] {
        assert_in_side_bar(&server, mount, verdict);
    }
    assert_eq!(
        get(server.addr, "/fix/.reload")["configuration"],
        "study-guide, resource.fencing=reads, lock.ttl=4"
    );
    assert!(
        page("/variant=fenced/path/lost-update").contains("Location: /variant=fenced/#/steps/0/")
    );
    let proved = page("/fix/path/lost-update");
    assert!(proved.starts_with("HTTP/1.1 404"));
    assert!(
        proved.contains("lost-update. Its verdict is \"never\""),
        "{proved}"
    );
    assert!(page("/stateright/path/other").contains("no property \"other\""));
    assert!(
        check(&server, "/fix/fix")
            .unwrap()
            .contains("did not find a fix")
    );
    assert!(check(&server, "/variant=x").unwrap().contains("no variant"));
}

#[test]
fn the_second_search_adds_counterexamples_but_no_proofs() {
    let mut command = command("study-guide", "127.0.0.1:0");
    command.args(["--set", "lock.ttl=4", "--max-states", "1"]);
    let server = Server::launch(command);
    assert_in_side_bar(&server, "", "Unknown: Always no-lost-update");
    run_to_completion(server.addr);
    assert_in_side_bar(&server, "", "Unknown: Always no-grant-overlap");
    assert_in_side_bar(&server, "", "Counterexample found: Always no-lost-update");
}

#[test]
fn accepted_violations_do_not_fail() {
    let mut command = command("study-guide", "127.0.0.1:0");
    command.args([
        "--set",
        "lock.ttl=4",
        "--accept",
        "stale-overwrite,lost-update",
    ]);
    let server = Server::launch(command);
    assert!(request(server.addr, "GET", "/").contains("PASSED"));
}

#[test]
fn a_tolerated_violation_has_that_name_even_if_it_harms_the_data() {
    let mut command = command("study-guide", "127.0.0.1:0");
    command.args(["--fencing", "cas", "--set", "lock.ttl=4"]);
    let server = Server::launch(command);
    assert_in_side_bar(&server, "", "Tolerated:  false-rejection");
    assert_in_side_bar(&server, "", "Tolerated:  stale-overwrite");
}

#[test]
fn a_save_reaches_the_variants() {
    let here = project();
    save(
        &here,
        "model.toml",
        &(with_code_file("first") + "[[variant]]\nname = 'same'\n"),
    );
    let mut command = command("model.toml", "127.0.0.1:0");
    command.current_dir(&here);
    let server = Server::launch(command);
    assert_in_side_bar(&server, "/variant=same", "holds: Always no-belief-overlap");
    let version = || get(server.addr, "/.reload")["version"].clone();
    let before = version();
    save(&here, "code/service.lock", &unsafe_lock_code());
    wait_until(|| version() != before);
    assert_in_side_bar(&server, "/variant=same", "found: Always no-belief-overlap");
}

#[test]
fn a_long_check_shows_progress_and_blocks_no_page() {
    let here = tempfile::tempdir().unwrap();
    save(
        &here,
        "model.toml",
        &(endless() + "\n[[variant]]\nname = 'large'\n"),
    );
    let mut command = command("model.toml", "127.0.0.1:0");
    command.args(["--clients", "2", "--set", "lock.ttl=3", "--threads", "1"]);
    command.current_dir(&here);
    let server = Server::launch(command);
    wait_until(|| {
        progress(&server, "/variant=large")["states"]
            .as_u64()
            .unwrap()
            > 0
    });
    assert_in_side_bar(&server, "", "Safety holds: Always no-grant-overlap");
    assert_eq!(progress(&server, "/variant=large")["stage"], "checking");
}

#[test]
#[ignore = "slow"]
fn the_page_gets_one_drawing_for_a_whole_path() {
    let (server, link) = browse("--fencing off --set lock.ttl=4");
    let path = path_of(&link);
    let (before, last) = path.rsplit_once('/').unwrap();
    let step =
        &get(server.addr, &format!("/.states/{before}?brief"))[last.parse::<usize>().unwrap()];
    assert!(step["svg"].is_null());
    assert_eq!(step["properties"][0]["name"], "no-stale-overwrite");
    let panel = get(server.addr, &format!("/.panel/{path}"));
    assert!(panel["html"].as_str().unwrap().contains("<svg"));
    let numbers = (1..path.split('/').count()).map(|it| it.to_string());
    assert_eq!(panel["numbers"], json!(Vec::from_iter(numbers)));
    for wrong in ["/.panel", "/.panel/1", "/.panel/0/99", "/.panel/0/x"] {
        assert!(request(server.addr, "GET", wrong).starts_with("HTTP/1.1 404"));
    }
}
