//! `explore` loads its model again after a save.

use std::time::{Duration, Instant};

use serde_json::Value;
use tempfile::TempDir;

use crate::process::WATCHDOG;
use crate::saves::{endless, project, save, unsafe_lock_code, with_code_file};
use crate::server::{Server, command, request};

fn explore(directory: &TempDir) -> Server {
    explore_with(directory, &[])
}

fn explore_with(directory: &TempDir, options: &[&str]) -> Server {
    let mut command = command("model.toml", "127.0.0.1:0");
    command.args(options);
    command.args(["--threads", "1"]).current_dir(directory);
    command.env("CLICOLOR_FORCE", "1").env_remove("NO_COLOR");
    Server::launch(command)
}

fn get(server: &Server, path: &str) -> String {
    let response = request(server.addr, "GET", path);
    assert!(response.starts_with("HTTP/1.1 200"), "{path}: {response}");
    response.split_once("\r\n\r\n").unwrap().1.to_string()
}

#[track_caller]
pub(super) fn wait_until(condition: impl Fn() -> bool) {
    let begin = Instant::now();
    while !condition() {
        assert!(begin.elapsed() < WATCHDOG, "the condition never held");
        std::thread::sleep(Duration::from_millis(20));
    }
}

fn status(server: &Server) -> Value {
    serde_json::from_str(&get(server, "/.reload")).unwrap()
}

/// Saves the file and waits until the check of the new version has ended.
fn reload(server: &Server, directory: &TempDir, name: &str, text: &str) {
    let before = status(server);
    save(directory, name, text);
    wait_until(|| {
        let now = status(server);
        now["version"] != before["version"] && now["pending"].is_null()
    });
}

#[test]
fn both_pages_serve_the_saved_model() {
    let here = project();
    let mut server = explore(&here);
    assert!(!get(&server, "/.states/0").contains("second"));
    reload(&server, &here, "model.toml", &with_code_file("second"));
    assert!(get(&server, "/.states/0").contains("second"));
    assert!(get(&server, "/way").contains("second: want"));
    let version = status(&server)["version"].as_str().unwrap().to_string();
    for page in ["/", "/stateright/"] {
        assert!(get(&server, page).contains(&format!("/reload.mjs?version={version}")));
    }

    reload(&server, &here, "code/service.lock", &unsafe_lock_code());
    let link = server.printed_link("belief-overlap");
    let path = link.split_once("#/steps").unwrap().1;
    let before_last = path.rsplit_once('/').unwrap().0;
    assert!(get(&server, &format!("/.states{before_last}")).contains("[violates belief-overlap]"));
}

#[test]
fn a_broken_save_keeps_the_previous_version() {
    let here = project();
    let server = explore(&here);
    let (before, states) = (status(&server), get(&server, "/way/0"));
    save(&here, "code/service.lock", "operation (");
    wait_until(|| status(&server)["error"].is_string());
    let broken = status(&server);
    let error = broken["error"].as_str().unwrap();
    assert!(error.contains("service.lock:1"), "{error}");
    assert!(!error.contains('\u{1b}'), "{error}");
    assert_eq!(broken["version"], before["version"]);
    assert_eq!(get(&server, "/way/0"), states);
    get(&server, "/.states/0");

    reload(&server, &here, "code/service.lock", &unsafe_lock_code());
    assert_eq!(status(&server)["error"], Value::Null);
}

#[test]
fn the_previous_version_is_served_during_a_check_and_a_save_cancels_it() {
    let here = project();
    let server = explore(&here);
    save(&here, "model.toml", &endless());
    wait_until(|| status(&server)["checking"] == true);
    assert!(get(&server, "/way").contains("first: want"));
    reload(&server, &here, "model.toml", &with_code_file("second"));
    assert!(get(&server, "/way").contains("second: want"));
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn a_reload_stops_the_previous_instance_of_stateright() {
    let here = project();
    // After a check that was cut off, stateright's search waits to be started.
    let mut server = explore_with(&here, &["--max-states", "1"]);
    let process = format!("/proc/{}", server.process.id());
    let count = |directory: &str, is_counted: &dyn Fn(std::path::PathBuf) -> bool| {
        let entries = std::fs::read_dir(format!("{process}/{directory}")).unwrap();
        entries.flatten().filter(|it| is_counted(it.path())).count()
    };
    let sockets = || {
        let is_socket = |it: std::path::PathBuf| it.to_string_lossy().starts_with("socket:");
        count("fd", &|it| it.read_link().is_ok_and(is_socket))
    };
    let checkers = || {
        let name = |it: std::path::PathBuf| std::fs::read_to_string(it.join("comm"));
        count("task", &|it| {
            name(it).is_ok_and(|it| it.starts_with("checker"))
        })
    };
    get(&server, "/.status");
    let before = sockets();
    for label in ["a", "b", "c", "d", "e"] {
        request(server.addr, "POST", "/.runtocompletion");
        reload(&server, &here, "model.toml", &with_code_file(label));
    }
    reload(&server, &here, "model.toml", &with_code_file("never-run"));
    reload(&server, &here, "model.toml", &with_code_file("last"));
    wait_until(|| sockets() <= before && checkers() == 1);
    assert!(get(&server, "/.status").contains("\"done\":false"));

    crate::process::signal(&server.process, "-INT");
    assert!(server.process.wait().unwrap().success());
}
