//! Runs the command as a process. The ignored tests need the servers that `.ci/lib/tools` installs.

use std::fs::{self, Permissions};
use std::io::{BufRead, BufReader, Read};
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::Duration;

use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use tempfile::{NamedTempFile, TempDir};

/// A running replay with a temporary directory of its own.
struct Replay {
    process: Child,
    stdout: BufReader<ChildStdout>,
    output: String,
    directory: TempDir,
}

impl Replay {
    fn start(arguments: &str) -> Replay {
        Replay::with_environment(arguments, &[])
    }

    fn without_servers(arguments: &str) -> Replay {
        Replay::with_environment(arguments, &[("PATH", "/nonexistent")])
    }

    fn with_environment(arguments: &str, variables: &[(&str, &str)]) -> Replay {
        let directory = TempDir::new().expect("a directory");
        fs::set_permissions(&directory, Permissions::from_mode(0o755)).expect("our directory");
        let mut process = Command::new(env!("CARGO_BIN_EXE_fencepost-replay"))
            .args(arguments.split_whitespace())
            .env("TMPDIR", directory.path())
            .envs(variables.iter().copied())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("the command starts");
        Replay {
            stdout: BufReader::new(process.stdout.take().expect("a pipe")),
            process,
            output: String::new(),
            directory,
        }
    }

    fn wait_for(&mut self, text: &str) {
        while !self.output.contains(text) {
            let length = self.stdout.read_line(&mut self.output).expect("text");
            assert_ne!(length, 0, "no `{text}` in:\n{}", self.output);
        }
    }

    fn signal(&self, signal: Signal) {
        kill(Pid::from_raw(self.process.id().cast_signed()), signal).expect("our process");
    }

    /// Checks the exit code and output, and that no server or file is left.
    fn assert_ends(mut self, code: i32, texts: &[&str]) {
        self.stdout.read_to_string(&mut self.output).expect("text");
        let result = self.process.wait_with_output().expect("the command ends");
        let output = self.output + &String::from_utf8_lossy(&result.stderr);
        assert_eq!(result.status.code(), Some(code), "{output}");
        for text in texts {
            assert!(output.contains(text), "no `{text}` in:\n{output}");
        }
        assert_eq!(
            fs::read_dir(&self.directory)
                .expect("our directory")
                .count(),
            0
        );
        if output.contains("Servers:") {
            assert_eq!(processes_in(self.directory.path()), 0);
        }
    }
}

fn processes_in(directory: &Path) -> usize {
    let processes = fs::read_dir("/proc").expect("Linux").flatten();
    processes
        .filter_map(|it| fs::read_link(it.path().join("cwd")).ok())
        .filter(|it| it.starts_with(directory))
        .count()
}

/// A copy of a catalogue model with one text replaced.
fn edited(model: &str, old: &str, new: &str) -> NamedTempFile {
    let text = fencepost_catalogue::text(model).expect("a catalogue model");
    assert!(text.contains(old), "{model} has no `{old}`");
    let file = NamedTempFile::new().expect("a file");
    fs::write(&file, text.replace(old, new)).expect("our file");
    file
}

#[test]
fn unusable_requests_are_explained_without_a_server() {
    for (arguments, message) in [
        ("redis-single --random 1", "package `redis-server`"),
        ("etcd-mutex --random 1", "package `etcd-server`"),
        ("zookeeper --random 1", "package `zookeeper`"),
        (
            "study-guide --random 1",
            "no driver for a model named `study-guide`",
        ),
        ("redlock --property stuck-lock", "safety properties"),
        ("redlock --variant clock-jump --random 1", "exact clocks"),
        ("etcd-mutex --random 1 --tick-ms 100", "whole seconds"),
        (
            "etcd-mutex --random 1 --set reads=serializable",
            "use linearizable",
        ),
        (
            "zookeeper --variant lonely-follower --random 5",
            "fault `zk.lose-leader` has no mapping",
        ),
        ("postgres-locks --property lost-update", "is proved"),
        (
            "postgres-locks --variant connection-lost --property lost-update --repair connection-lost-token",
            "also violates",
        ),
        (
            "postgres-locks --variant connection-lost --property lost-update --repair session-lock",
            "does not make a server reject",
        ),
    ] {
        Replay::without_servers(arguments).assert_ends(2, &[message]);
    }
}

#[test]
fn an_unmapped_operation_is_named_before_a_server_starts() {
    let model = edited("redis-single", "delete(", "unlink(");
    Replay::without_servers(&format!("{} --random 3", model.path().display()))
        .assert_ends(2, &["operation `redis.unlink` has no mapping"]);
}

#[test]
#[ignore = "needs servers"]
fn marked_counterexamples_are_reproduced_and_repairs_reject_them() {
    let rows: Vec<_> = include_str!("../../../../models/replayed.csv")
        .lines()
        .skip(1)
        .collect();
    assert!(rows.len() >= 5);
    for row in rows {
        let [model, variant, property, repair, server] = row.split(',').collect::<Vec<_>>()[..]
        else {
            panic!("not five columns: {row}");
        };
        let (product, _version) = server.split_once(' ').unwrap();
        Replay::start(&format!(
            "{model} --variant {variant} --property {property} --repair {repair}"
        ))
        .assert_ends(
            0,
            &[
                product,
                &format!("reproduced: {property}"),
                "refused at step",
            ],
        );
    }
}

#[test]
#[ignore = "needs servers"]
fn random_paths_conform() {
    for (arguments, covered) in [
        ("redis-single --variant fenced --ticks 40", "lease expires"),
        ("redlock --variant forgetful-restart", "SIGKILL"),
        (
            "etcd-mutex --variant pauses-revision --ticks 12",
            "lease expires",
        ),
        ("zookeeper --variant pauses-czxid", "lease expires"),
        (
            "postgres-locks --variant connection-lost-token-reads --ticks 100",
            "pg_terminate_backend",
        ),
    ] {
        Replay::start(&format!("{arguments} --random 1"))
            .assert_ends(0, &["conforms: seed 1", covered]);
    }
}

#[test]
#[ignore = "needs servers"]
fn wrong_models_diverge() {
    for (model, old, new, property, reason) in [
        (
            "redis-single",
            "refuse unless owner is nobody",
            "",
            "double-grant",
            "`set` is `refused`",
        ),
        // Every answer agrees; only the real key's expiry reveals this one.
        (
            "redis-single",
            "caller for ttl",
            "caller for ttl + 4",
            "stale-overwrite",
            "redis has nothing",
        ),
        (
            "etcd-mutex",
            "created[k] < mine",
            "created[k] > mine",
            "double-grant",
            "`wait-deletes` is `refused`",
        ),
        (
            "zookeeper",
            "refuse unless first of nodes is caller",
            "",
            "double-grant",
            "`get-children` is `refused`",
        ),
        (
            "postgres-locks",
            "or pooled and",
            "or not pooled and",
            "double-grant",
            "`take` is `refused`",
        ),
    ] {
        let file = edited(model, old, new);
        Replay::start(&format!("{} --property {property}", file.path().display()))
            .assert_ends(1, &["diverged at step", reason]);
    }
}

#[test]
#[ignore = "needs servers"]
fn a_lease_that_outlives_the_models_is_not_reproduced() {
    let file = edited("redis-single", "caller for ttl", "caller for ttl - 6");
    let arguments = format!(
        "{} --property belief-overlap --tick-ms 300 --retries 0",
        file.path().display()
    );
    Replay::start(&arguments).assert_ends(3, &["inconclusive at step"]);
}

#[test]
#[ignore = "needs servers"]
fn a_stalled_replay_is_inconclusive_and_retried() {
    let mut replay = Replay::start("redis-single --property stale-overwrite --tick-ms 250");
    replay.wait_for("NX PX");
    replay.signal(Signal::SIGSTOP);
    std::thread::sleep(Duration::from_secs(2));
    replay.signal(Signal::SIGCONT);
    replay.assert_ends(
        0,
        &["the step was late", "One tick is 500 ms", "reproduced"],
    );
}

#[test]
#[ignore = "needs servers"]
fn signals_stop_the_servers() {
    for (model, signal) in [
        ("redlock", Signal::SIGINT),
        ("postgres-locks", Signal::SIGTERM),
    ] {
        let mut replay = Replay::start(&format!("{model} --random 1 --tick-ms 5000"));
        replay.wait_for("Servers:");
        let running = processes_in(replay.directory.path());
        replay.signal(signal);
        replay.assert_ends(130, &["interrupted"]);
        assert_ne!(running, 0);
    }
}
