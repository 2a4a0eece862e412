//! `fencepost test FILE` as a command. The tests of `crates/real-code/harness` cover what it finds.

use crate::process::{command, stderr, stdout};

#[test]
fn the_options_of_workers_are_refused_for_an_application() {
    let directory = tempfile::tempdir().unwrap();
    let run = |line: &str| {
        command(&Vec::from_iter(line.split(' ')))
            .current_dir(&directory)
            .output()
            .unwrap()
    };
    assert!(stdout(&run("new job --application")).ends_with("fencepost test job.toml\n"));
    assert!(run("new model").status.success());
    for (arguments, message) in [
        ("job.toml --lease 5s", "that is only for workers"),
        ("job.toml -- worker", "cannot be used with"),
        ("job.toml --kinds isolate", "only for workers"),
        ("job.toml --schedule short,short", "is for workers"),
        (
            "job.toml --save-expect job.toml",
            "would overwrite an application file",
        ),
        ("model.toml", "not an application file"),
        ("missing.toml", "cannot be read"),
        ("worker.py", "follows `--`"),
    ] {
        let output = run(&format!("test {arguments}"));
        assert_eq!(output.status.code(), Some(2), "{arguments}");
        assert!(stderr(&output).contains(message), "{}", stderr(&output));
    }
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod with_servers {
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    const RACE: &str = r#"format = 1
        run = 'touch $TMPDIR/own; test -n "$(redis-cli -u $REDIS_URL GET n)" || redis-cli -u $REDIS_URL INCR n'
        lease = "1s"
        every = "1m"
        servers.REDIS_URL = "redis"
        [checks.once]
        run = "redis-cli -u $REDIS_URL GET n"
        expect = "1""#;

    #[test]
    #[ignore = "needs Redis"]
    fn a_failed_check_reaches_every_report_and_leaves_no_files() {
        let directory = tempfile::tempdir().unwrap();
        fs::set_permissions(&directory, fs::Permissions::from_mode(0o755)).unwrap();
        fs::write(directory.path().join("job.toml"), RACE).unwrap();
        for (format, text) in [
            ("human", "Failed: once."),
            ("json", r#""seen": "2""#),
            ("junit", r#"<testcase name="once""#),
            ("github", "job.toml,line=6"),
            ("html", "expected 1, but saw 2"),
        ] {
            let mut test = command(&["test", "job.toml", "--schedule", "none", "--format", format]);
            let output = test
                .current_dir(&directory)
                .env("TMPDIR", directory.path())
                .output()
                .unwrap();
            assert_eq!(output.status.code(), Some(1), "{}", stderr(&output));
            assert!(stdout(&output).contains(text), "{}", stdout(&output));
        }
        assert_eq!(fs::read_dir(&directory).unwrap().count(), 1);
    }
}
