//! `explore` serves its pages while the check is still running.

use std::io::Write;
use std::net::TcpStream;

use serde_json::Value;

use super::reload::wait_until;
use super::stateright::get;
use crate::saves::{endless, project, save, unsafe_lock_code, with_code_file};
use crate::server::{Server, command, request};
use crate::staged::Staged;

#[track_caller]
fn assert_has(response: &str, parts: &[&str]) {
    for part in parts {
        assert!(response.contains(part), "{part} in {response}");
    }
}

fn explore_during_check(directory: &tempfile::TempDir, options: &[&str]) -> Server {
    let mut command = command("model.toml", "127.0.0.1:0");
    command.args(options).args(["--threads", "1"]);
    command.current_dir(directory);
    Server::launch_during_check(command)
}

#[test]
fn each_result_is_served_before_the_next_and_no_link_changes_its_meaning() {
    let mut staged = Staged::start();
    let addr = staged.addr;
    let (page, check) = (
        |path: &str| request(addr, "GET", path),
        |mount: &str| request(addr, "POST", &format!("{mount}/.check")),
    );
    assert_has(&page("/stateright/"), &["/waiting.mjs"]);
    // The preview does not have this property, so the request must wait instead of getting a 404.
    let mut waiting = TcpStream::connect(addr).unwrap();
    let head = "GET /path/stale-overwrite HTTP/1.1\r\nHost: localhost\r\n\r\n";
    waiting.write_all(head.as_bytes()).unwrap();

    staged.show_next();
    assert_has(&page("/"), &["FAILED", "lost updates can happen"]);
    assert_has(&check(""), &["\"has_preview\":true"]);
    assert_has(
        &page("/stateright/path/lost-update"),
        &["Location: /preview/stateright/#/steps/0/"],
    );
    let in_preview = || get(addr, "/preview/.status?brief")["properties"].clone();
    let preview = in_preview();
    assert_eq!(preview[0]["name"], "no-lost-update");

    staged.show_next();
    let response = std::io::read_to_string(waiting).unwrap();
    assert_has(&response, &["Location: /#/steps/0/"]);
    assert_has(&page("/"), &["FAILED", "still searching for advice"]);
    assert_has(&check("/fix"), &["\"stage\":\"checking\""]);
    let before = get(addr, "/.reload");
    assert_eq!(before["pending"], "advice");

    staged.show_next();
    let (after, complete) = (get(addr, "/.reload"), page("/"));
    assert_has(&complete, &["Open the fix", "With a version column"]);
    assert!(!complete.contains("still searching"), "{complete}");
    assert_eq!(after["pending"], Value::Null);
    for field in ["version", "counterexamples"] {
        assert_eq!(before[field], after[field]);
    }
    assert_eq!(in_preview(), preview);
    wait_until(|| check("/fix").contains("the fix has been asked for"));
}

#[test]
fn a_check_without_verdicts_has_a_page_that_claims_nothing() {
    let here = tempfile::tempdir().unwrap();
    save(&here, "model.toml", &endless());
    let server = explore_during_check(&here, &[]);
    let page = request(server.addr, "GET", "/stateright/");
    assert_has(&page, &["HTTP/1.1 200", "/waiting.mjs"]);
    assert!(!page.contains("PASSED"), "{page}");

    save(&here, "code/service.lock", &unsafe_lock_code());
    save(&here, "model.toml", &with_code_file("first"));
    wait_until(|| request(server.addr, "GET", "/").contains("FAILED"));
}

#[test]
fn a_counterexample_is_served_while_its_advice_is_pending_and_also_after_a_save() {
    let here = tempfile::tempdir().unwrap();
    // The search of the compared variant does not end.
    let model = |ttl| {
        let small = format!("'lock.ttl' = {ttl}, 'lock.servers' = 1, 'resource.fencing' = 'off'");
        format!(
            "{}\n[[variant]]\nname = 'small'\nset = {{ {small} }}\n[[variant]]\nname = 'large'\n",
            endless()
        )
    };
    save(&here, "model.toml", &model(2));
    let options = "--variant small --compare large --property lost-update --engine plain";
    let server = explore_during_check(&here, &Vec::from_iter(options.split(' ')));
    let status = || get(server.addr, "/.reload");
    let first = status();
    assert_eq!(first["pending"], "advice");
    assert_has(&request(server.addr, "GET", "/"), &["FAILED"]);

    save(&here, "model.toml", &model(3));
    wait_until(|| status()["version"] != first["version"]);
    assert_eq!(status()["pending"], "advice");
    assert_eq!(status()["counterexamples"][0][0], "lost-update");
}

/// The server leaves the working directory before the search for a fix loads the model again.
#[test]
fn the_fix_of_a_model_with_a_relative_path_and_a_code_file_is_found() {
    let here = project();
    let code = crate::saves::LOCK_CODE.replace("refuse unless", "refuse if guarded and not");
    save(&here, "code/service.lock", &code);
    let model = with_code_file("first") + "[parameter]\nguarded = false\n";
    save(&here, "model.toml", &model);
    let mut command = command("model.toml", "127.0.0.1:0");
    command.current_dir(&here);
    let server = Server::launch(command);
    assert_has(
        &request(server.addr, "GET", "/"),
        &["Open the fix: <code>--set guarded=true"],
    );
}
