//! `fencepost audit` on the logs that real libraries write under `fencepost test`.

/// `.ci/parts/commands` selects these by the name of the module.
#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod with_servers {
    use crate::process::{command, stderr, stdout};

    fn libraries() -> String {
        std::env::var("FENCEPOST_LIBRARIES").expect("the directory that .ci/lib/tools fills")
    }

    /// `point` is a request that worker A sends as holder.
    fn assert_only_a_pause_gives_two_holders(options: &str, point: &str, worker: &[&str]) {
        for (fault, code) in [
            (String::new(), 0),
            (format!("/{point}:crash"), 0),
            (format!("/{point}:pause"), 1),
        ] {
            let directory = tempfile::tempdir().unwrap();
            let mut test = command(&["test", "--threads=1"]);
            test.args(format!("{options}{fault}").split(' '));
            // The schedule runs last, so its logs replace those of the calibration.
            test.args([
                "--",
                "sh",
                "-c",
                r#"exec "$@" 2>"$FENCEPOST_NAME.log""#,
                "sh",
            ]);
            let test = test.args(worker).current_dir(&directory).output().unwrap();
            let audit = command(&["audit", "A.log", "B.log"])
                .current_dir(&directory)
                .output()
                .unwrap();
            let both = [&test, &audit].map(|it| stdout(it) + &stderr(it)).concat();
            assert_eq!(audit.status.code(), Some(code), "{both}");
            assert!(stdout(&audit).contains("1 lock, 2 clients"), "{both}");
            for output in [&test, &audit] {
                assert_eq!(
                    stdout(output).contains("A and B both believe"),
                    code == 1,
                    "{both}"
                );
            }
        }
    }

    #[test]
    #[ignore = "needs Kubernetes, and a worker that takes minutes to build"]
    fn client_go_logs_two_leaders_only_after_a_pause() {
        let options = "--server kubernetes --lease 15s --schedule long,short";
        assert_only_a_pause_gives_two_holders(
            options,
            "A:5",
            &[&format!("{}/bin/client-go", libraries())],
        );
    }

    #[test]
    #[ignore = "needs PostgreSQL and the Java workers"]
    fn shedlock_logs_two_holders_only_after_a_pause() {
        let root = libraries();
        let jvm = format!("@{root}/bin/java.options");
        let classes = format!("{root}/bin/java/*:{root}/logging:{root}/logging/*");
        let worker = ["java", &jvm, "-cp", &classes, "ShedLockTask"];
        assert_only_a_pause_gives_two_holders(
            "--server postgres --schedule short,short",
            "A:11",
            &worker,
        );
    }
}
