//! `check --watch`.

#![cfg(unix)]

use std::fs;
use std::io::{BufRead, BufReader};
use std::path::Path;
use std::process::Child;
use std::sync::mpsc::{self, Receiver};

use crate::process::{WATCHDOG, command, fencepost, signal, stderr};
use crate::saves::{LOCK_CODE, endless, project, save, unsafe_lock_code, with_code_file};

/// A running `check --watch`. It is killed when this is dropped.
struct Watcher {
    process: Child,
    /// Of both standard output and standard error.
    lines: Receiver<String>,
}

impl Watcher {
    fn start(directory: impl AsRef<Path>, arguments: &[&str]) -> Watcher {
        let (reader, writer) = std::io::pipe().unwrap();
        let process = command(&["check", "--watch", "--threads", "1"])
            .args(arguments)
            .current_dir(directory)
            .stdout(writer.try_clone().unwrap())
            .stderr(writer)
            .spawn()
            .unwrap();
        let (sender, lines) = mpsc::channel();
        let mut output = BufReader::new(reader).lines().map_while(Result::ok);
        std::thread::spawn(move || output.try_for_each(|line| sender.send(line)));
        Watcher { process, lines }
    }

    /// The output up to the next line that contains `end`.
    fn read_until(&self, end: &str) -> String {
        let mut text = String::new();
        while !text.contains(end) {
            let line = self.lines.recv_timeout(WATCHDOG);
            text += &line.unwrap_or_else(|_| panic!("no `{end}` in: {text}"));
            text.push('\n');
        }
        text
    }

    /// Waits for the end of a check, whose output must contain each text.
    #[track_caller]
    fn expect(&self, texts: &[&str]) -> String {
        let output = self.read_until("Watching for changes");
        assert!(texts.iter().all(|it| output.contains(it)), "{output}");
        output
    }

    fn interrupt(mut self) -> Option<i32> {
        signal(&self.process, "-INT");
        while self.lines.recv_timeout(WATCHDOG).is_ok() {}
        let _ = self.process.kill();
        self.process.wait().unwrap().code()
    }
}

impl Drop for Watcher {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

const PASSES: &str = "saved: passed";
const FAILS: &str = "counterexample to";

#[test]
fn each_save_of_the_model_or_its_code_is_checked() {
    let here = project();
    let watcher = Watcher::start(&here, &["model.toml"]);
    watcher.expect(&[PASSES]);
    save(&here, "code/service.lock", &unsafe_lock_code());
    watcher.expect(&["== code/service.lock changed", FAILS]);
    save(&here, "model.toml", &with_code_file("renamed"));
    watcher.expect(&["== model.toml changed", FAILS]);
    fs::write(here.path().join("model.toml"), with_code_file("in-place")).unwrap();
    watcher.expect(&["== model.toml changed", FAILS]);
    assert_eq!(watcher.interrupt(), Some(1));
}

#[test]
#[ignore = "slow"]
fn errors_and_missing_files_do_not_end_the_watch() {
    let here = tempfile::tempdir().unwrap();
    save(&here, "model.toml", "name = ");
    let watcher = Watcher::start(&here, &["model.toml"]);
    watcher.expect(&["error", "model.toml:1"]);
    save(&here, "model.toml", &with_code_file("first"));
    watcher.expect(&["the code file cannot be read"]);
    save(&here, "code/service.lock", "operation (");
    watcher.expect(&["service.lock:1"]);
    fs::remove_file(here.path().join("model.toml")).unwrap();
    watcher.expect(&["there is no model"]);
    save(&here, "code/service.lock", LOCK_CODE);
    save(&here, "model.toml", &with_code_file("first"));
    watcher.expect(&[PASSES]);
    assert_eq!(watcher.interrupt(), Some(0));
}

#[test]
fn a_directory_is_watched_for_models_and_not_for_reports() {
    let here = project();
    let formats = ["--format", "human", "--format", "json", "--out", "out.json"];
    let watcher = Watcher::start(&here, &[&["."], &formats[..]].concat());
    watcher.expect(&[PASSES]);
    save(&here, "notes.txt", "not a model");
    save(&here, "second.toml", &with_code_file("second"));
    let output = watcher.expect(&["== second.toml changed"]);
    assert_eq!(output.matches(PASSES).count(), 2, "{output}");
}

#[test]
fn a_deleted_model_does_not_leave_its_pass_in_a_report() {
    let here = project();
    let formats = ["--format", "human", "--format", "json", "--out", "out.json"];
    let watcher = Watcher::start(&here, &[&["model.toml"], &formats[..]].concat());
    watcher.expect(&[PASSES]);
    fs::remove_file(here.path().join("model.toml")).unwrap();
    watcher.expect(&["there is no model"]);
    let report = fs::read_to_string(here.path().join("out.json")).unwrap();
    assert!(report.contains("there is no model"), "{report}");
}

#[test]
fn a_save_behind_a_symbolic_link_is_noticed() {
    let here = project();
    save(&here, "real/model.toml", &with_code_file("first"));
    std::os::unix::fs::symlink("real/model.toml", here.path().join("link.toml")).unwrap();
    let watcher = Watcher::start(&here, &["link.toml"]);
    watcher.expect(&[PASSES]);
    save(&here, "real/model.toml", "name = ");
    watcher.expect(&["== link.toml changed", "error"]);
    assert_eq!(watcher.interrupt(), Some(2));
}

#[test]
fn a_save_cancels_the_search_and_ctrl_c_reports_it() {
    let here = project();
    save(&here, "large.toml", &endless());
    let watcher = Watcher::start(&here, &["model.toml", "large.toml"]);
    // The first model is reported while the second is searched.
    watcher.read_until(PASSES);
    save(&here, "large.toml", &with_code_file("small"));
    let output = watcher.expect(&["== large.toml changed"]);
    assert!(!output.contains("unknown"), "{output}");
    assert_eq!(output.matches(PASSES).count(), 2, "{output}");

    save(&here, "large.toml", &endless());
    watcher.read_until(PASSES);
    signal(&watcher.process, "-INT");
    watcher.read_until("unknown");
    let mut watcher = watcher;
    assert_eq!(watcher.process.wait().unwrap().code(), Some(3));
}

#[test]
fn there_must_be_a_file_to_watch() {
    for (arguments, message) in [
        ("", "--watch needs a model file"),
        ("study-guide", "--watch needs a model file"),
        ("missing.toml", "there is no model"),
        (
            "models --hosts hosts.txt --process 0",
            "cannot be used with",
        ),
    ] {
        let arguments = format!("check --watch {arguments}");
        let output = fencepost(&arguments.split_whitespace().collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
    }
}
