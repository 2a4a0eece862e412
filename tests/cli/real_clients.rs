//! `fencepost test` as a command. The tests of `crates/real-code/harness` cover what it finds.

use crate::process::{command, fencepost, stderr, stdout};

#[test]
fn new_writes_a_worker_and_says_how_to_test_it() {
    let directory = tempfile::tempdir().unwrap();
    for (language, file) in [("python", "job.py"), ("node", "job.mjs")] {
        let mut new = command(&["new", "job", "--worker", language]);
        let output = new.current_dir(&directory).output().unwrap();
        assert!(
            stdout(&output).contains("fencepost test")
                && stdout(&output).ends_with(&format!("{file}\n"))
        );
        let worker = std::fs::read_to_string(directory.path().join(file)).unwrap();
        assert!(worker.contains("fencepost_job"));

        let support = directory.path().join(format!("fencepost_{file}"));
        assert!(
            std::fs::read_to_string(&support)
                .unwrap()
                .contains("DATA_PORT")
        );
        std::fs::write(&support, "edited").unwrap();
        let mut second = command(&["new", "second", "--worker", language]);
        let output = second.current_dir(&directory).output().unwrap();
        assert!(stdout(&output).contains("Kept fencepost_job"));
        assert_eq!(std::fs::read_to_string(&support).unwrap(), "edited");
    }
}

#[test]
fn bad_options_are_refused_before_a_server_starts() {
    for (options, message) in [
        ("--schedule A:1:pause", "starts with its workload"),
        ("--lease 1ms", "from 100ms"),
        ("--server postgres --nodes 3", "only Redis"),
        ("--fork", "needs one command that runs Python"),
        (
            "--workers 3 --workload long,short",
            "each of the 3 --workers",
        ),
        ("--expect missing.toml", "cannot be read\n--> missing.toml"),
        ("--history run.jsonl", "--schedule"),
        ("--partition 0/8", "from 1/N to N/N"),
        (
            "--partition 1/8 --save-expect e.toml",
            "cannot be used with",
        ),
        ("--fail-fast --save-expect e.toml", "cannot be used with"),
    ] {
        let arguments = format!("test {options} -- worker");
        let output = fencepost(&arguments.split(' ').collect::<Vec<_>>());
        assert_eq!(output.status.code(), Some(2), "{options}");
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
    }
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[test]
fn a_missing_server_names_its_package() {
    let output = command(&["test", "--", "/bin/sh"])
        .env("PATH", "")
        .output()
        .unwrap();
    assert_eq!(output.status.code(), Some(2));
    assert!(
        stderr(&output).contains("install the package `redis-server`"),
        "{}",
        stderr(&output)
    );
}

/// `.ci/parts/commands` selects these by the name of the module.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod with_servers {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;
    use std::path::Path;
    use std::process::{Command, Stdio};
    use std::time::{Duration, Instant};

    use crate::process::{WATCHDOG, command, signal, stdout, wait};

    const WORKER: &str = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/crates/real-code/harness/tests/workers/seeded.py"
    );

    fn test(options: &str, directory: &Path) -> Command {
        let mut test = command(&["test", "--fork"]);
        test.args(options.split(' '))
            .args(["--", "python3", WORKER, "no-expiry"])
            .current_dir(directory);
        test
    }

    #[test]
    #[ignore = "needs Redis and Python"]
    fn the_next_command_lifts_a_timeout_and_never_repeats_the_schedule() {
        let directory = tempfile::tempdir().unwrap();
        let run = |options| stdout(&test(options, directory.path()).output().unwrap());
        let field = crate::process::field;
        let text = run("--timeout 0");
        assert!(
            field(&text, "UNKNOWN").unwrap().contains("by --timeout"),
            "{text}"
        );
        assert!(
            field(&text, "Next")
                .unwrap()
                .contains(" test --fork -- python3 "),
            "{text}"
        );
        let text = run("--schedule short,short/A:2:crash");
        assert!(
            field(&text, "FAILED").is_some() && field(&text, "Next").is_none(),
            "{text}"
        );
    }

    #[test]
    #[ignore = "needs Redis and Python"]
    fn a_finding_reaches_every_report_and_can_be_expected() {
        let directory = tempfile::tempdir().unwrap();
        let run = |options: &str| {
            test(
                &format!("--workload short --kinds crash {options}"),
                directory.path(),
            )
            .output()
            .unwrap()
        };
        let read = |name: &str| fs::read_to_string(directory.path().join(name)).unwrap();
        let output = run(
            "--format github --format junit --out r.xml --format json --out r.json --save-expect e.toml",
        );
        assert_eq!(output.status.code(), Some(1));
        assert!(
            stdout(&output).starts_with("::error file=")
                && stdout(&output).contains("title=stuck-lock")
        );
        let xml = read("r.xml");
        let xml = roxmltree::Document::parse(&xml).unwrap();
        let failures = xml.descendants().filter(|it| it.has_tag_name("failure"));
        let failed: Vec<_> = failures
            .map(|it| it.parent().unwrap().attribute("name").unwrap())
            .collect();
        assert_eq!(failed, ["stuck-lock"]);
        let json: serde_json::Value = serde_json::from_str(&read("r.json")).unwrap();
        assert_eq!(json["exit_code"], 1);
        let text = stdout(&run("--format human"));
        let repair = crate::process::field(&text, "Fix").expect(&text);
        assert!(
            !text.contains("Repair:") && !text.contains("Bounds:"),
            "{text}"
        );
        assert!(stdout(&output).contains(&format!("Fix: {repair}")));
        assert!(stdout(&run("--verbose")).contains("Bounds:"));
        assert_eq!(run("--expect e.toml").status.code(), Some(0));
    }

    #[test]
    #[ignore = "needs Redis and Python"]
    fn audit_finds_the_same_in_a_saved_run() {
        let directory = tempfile::tempdir().unwrap();
        let options = "--schedule short,short/A:3:pause --history run.jsonl";
        let mut sound = command(&["test"]);
        sound
            .args(options.split(' '))
            .args(["--", "python3", WORKER]);
        assert!(
            stdout(&sound.current_dir(&directory).output().unwrap())
                .contains("Failed: stale-overwrite, lost-update")
        );
        for (property, code) in [
            ("stale-overwrite", 1),
            ("lost-update", 1),
            ("grant-overlap", 0),
        ] {
            let mut audit = command(&["audit", "run.jsonl", "--property", property]);
            assert_eq!(
                audit
                    .current_dir(&directory)
                    .output()
                    .unwrap()
                    .status
                    .code(),
                Some(code),
                "{property}"
            );
        }
    }

    #[test]
    #[ignore = "needs Redis and Python"]
    fn a_stopped_test_says_that_it_saves_no_expectations() {
        let directory = tempfile::tempdir().unwrap();
        let mut test = test("--timeout 0 --save-expect e.toml", directory.path());
        let errors = String::from_utf8(test.output().unwrap().stderr).unwrap();
        assert!(errors.contains("nothing was written to e.toml"), "{errors}");
        assert!(!directory.path().join("e.toml").exists());
    }

    /// The processes that have a clock in this directory.
    fn processes_in(directory: &Path) -> usize {
        let maps = fs::read_dir("/proc")
            .unwrap()
            .flatten()
            .filter_map(|it| fs::read_to_string(it.path().join("maps")).ok());
        maps.filter(|it| it.contains(directory.to_str().unwrap()))
            .count()
    }

    fn wait_until(condition: impl Fn() -> bool) {
        let start = Instant::now();
        while !condition() {
            assert!(start.elapsed() < WATCHDOG);
            std::thread::sleep(Duration::from_millis(20));
        }
    }

    #[test]
    #[ignore = "needs Redis and Python"]
    fn nothing_outlives_the_command() {
        for name in ["-INT", "-KILL"] {
            let directory = tempfile::tempdir().unwrap();
            fs::set_permissions(&directory, fs::Permissions::from_mode(0o755)).unwrap();
            let mut test = test("--threads 1 --faults 2", directory.path());
            let child = test
                .env("TMPDIR", directory.path())
                .stdout(Stdio::piped())
                .stderr(Stdio::piped())
                .spawn()
                .unwrap();
            // Two servers, and a worker with its fork server.
            wait_until(|| processes_in(directory.path()) >= 4);
            signal(&child, name);
            let output = wait(child);
            wait_until(|| processes_in(directory.path()) == 0);
            if name == "-INT" {
                assert!(
                    stdout(&output).contains("The search was stopped early"),
                    "{}",
                    stdout(&output)
                );
                assert_eq!(fs::read_dir(&directory).unwrap().count(), 0);
            }
            wait_until(|| fs::read_dir(&directory).unwrap().count() == 0);
        }
    }
}
