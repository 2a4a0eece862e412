//! Runs the `fencepost` binary to completion and captures its output and exit code.

use std::path::Path;
use std::process::{Child, Command, Output};
use std::sync::mpsc;
use std::time::Duration;

/// How long a test waits for another process. It only keeps a hung test from blocking the suite.
pub(crate) const WATCHDOG: Duration = Duration::from_mins(2);

/// The `fencepost` command with these arguments and without colour.
pub(crate) fn command(arguments: &[&str]) -> Command {
    let mut command = Command::new(crate::BINARY);
    command
        .args(arguments)
        .current_dir(crate::REPOSITORY)
        .env_remove("CARGO_MANIFEST_DIR")
        .env("NO_COLOR", "1");
    command
}

pub(crate) fn fencepost(arguments: &[&str]) -> Output {
    command(arguments).output().expect("the binary starts")
}

/// The `PYTHONPATH` with the pinned clients of Redis and PostgreSQL.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
pub(crate) fn python_path() -> String {
    let libraries = std::env::var("FENCEPOST_LIBRARIES").expect("CI sets FENCEPOST_LIBRARIES");
    format!("{libraries}/redis-8.2.1:{libraries}/psycopg2-binary-2.9.13")
}

pub(crate) fn words(line: &str) -> Vec<&str> {
    line.split_whitespace().collect()
}

/// Runs a command line that needs no quotes.
pub(crate) fn run(line: &str) -> Output {
    fencepost(&words(line))
}

pub(crate) fn run_in(directory: impl AsRef<Path>, line: &str) -> Output {
    fencepost_in(directory, &Vec::from_iter(line.split(' ')))
}

pub(crate) fn fencepost_in(directory: impl AsRef<Path>, arguments: &[&str]) -> Output {
    command(arguments)
        .current_dir(directory)
        .output()
        .expect("the binary starts")
}

/// A temporary directory with these files, which may be in subdirectories.
pub(crate) fn directory_with(files: &[(&str, &str)]) -> tempfile::TempDir {
    let directory = tempfile::tempdir().expect("a temporary directory");
    for (name, content) in files {
        let path = directory.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a parent")).expect("a directory");
        std::fs::write(path, content).expect("the file is written");
    }
    directory
}

/// Runs in a directory that has only this file.
pub(crate) fn with_file(name: &str, content: &str, arguments: &[&str]) -> Output {
    let directory = directory_with(&[(name, content)]);
    fencepost_in(directory.path(), arguments)
}

/// Runs `check` on a file `model.toml` with this content.
pub(crate) fn check_text(model: &str, options: &[&str]) -> Output {
    with_file(
        "model.toml",
        model,
        &[&["check", "model.toml"], options].concat(),
    )
}

/// The exit code, and both streams.
pub(crate) fn outcome(output: &Output) -> (i32, String) {
    (
        output.status.code().expect("no signal ends it"),
        stdout(output) + &stderr(output),
    )
}

/// The exit code and the output, with the lines unwrapped.
pub(crate) fn unwrapped(output: &Output) -> (i32, String) {
    let (code, text) = outcome(output);
    (code, words(&text).join(" "))
}

/// Asserts the exit code and that the unwrapped output has these parts. Returns the output.
#[track_caller]
pub(crate) fn shows(output: &Output, code: i32, parts: &[&str]) -> String {
    let ((found, text), flat) = (outcome(output), unwrapped(output).1);
    assert_eq!(found, code, "{text}");
    for part in parts {
        assert!(flat.contains(part), "no {part:?} in\n{text}");
    }
    text
}

/// Waits for the process and returns its output. Kills it and panics after [`WATCHDOG`].
pub(crate) fn wait(child: Child) -> Output {
    let id = child.id().to_string();
    let (sender, receiver) = mpsc::channel();
    std::thread::spawn(move || sender.send(child.wait_with_output()));
    let Ok(output) = receiver.recv_timeout(WATCHDOG) else {
        let _ = Command::new("kill").args(["-KILL", &id]).status();
        panic!("process {id} did not exit");
    };
    output.expect("the output can be read")
}

/// Waits until a process has used a second of CPU time, and so is past its start however loaded the machine is.
/// A search prints nothing that a test could wait for. Panics if the process exits, or after [`WATCHDOG`].
#[cfg(unix)]
pub(crate) fn wait_until_searching(child: &mut Child) {
    let (id, begin) = (child.id().to_string(), std::time::Instant::now());
    while begin.elapsed() < WATCHDOG {
        assert_eq!(child.try_wait().unwrap(), None, "it has exited");
        let time = Command::new("ps").args(["-o", "time=", "-p", &id]).output();
        // Linux prints `00:00:01`, and macOS `0:01.25`.
        let time = stdout(&time.expect("there is ps"));
        let mut whole_seconds = time.chars().take_while(|it| *it != '.');
        if whole_seconds.any(|it| matches!(it, '1'..='9')) {
            return;
        }
        std::thread::sleep(Duration::from_millis(100));
    }
    let _ = child.kill();
    panic!("process {id} did not start its search");
}

/// Sends a signal to a process, such as `-INT`, which is Ctrl-C.
#[cfg(unix)]
pub(crate) fn signal(child: &Child, signal: &str) {
    let sent = Command::new("kill")
        .args([signal, &child.id().to_string()])
        .status();
    assert!(sent.expect("there is kill").success());
}

/// The exit code and the report in each format, from a single search. `run` gets the options that ask for the reports.
pub(crate) fn in_formats(formats: &[&str], run: impl FnOnce(&str) -> Output) -> Vec<(i32, String)> {
    let directory = tempfile::tempdir().unwrap();
    let file = |format| directory.path().join(format);
    let option = |format| format!("--format {format} --out {}", file(format).display());
    let (code, _) = outcome(&run(&Vec::from_iter(formats.iter().map(option)).join(" ")));
    let report = |format| (code, std::fs::read_to_string(file(format)).unwrap());
    formats.iter().map(report).collect()
}

pub(crate) fn stdout(output: &Output) -> String {
    String::from_utf8(output.stdout.clone()).expect("the output is UTF-8")
}

pub(crate) fn stderr(output: &Output) -> String {
    String::from_utf8(output.stderr.clone()).expect("messages are UTF-8")
}

/// A field of a report's closing block, on one line.
pub(crate) fn field(report: &str, label: &str) -> Option<String> {
    let block = report.rsplit("\n\n").next()?;
    let mut lines = block.lines();
    let first = lines.find_map(|it| it.strip_prefix(label))?;
    let rest = lines.take_while(|it| it.starts_with(' '));
    Some(
        Vec::from_iter([first].into_iter().chain(rest).map(str::trim))
            .join(" ")
            .trim_start()
            .to_owned(),
    )
}
