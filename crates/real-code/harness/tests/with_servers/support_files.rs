//! Each support file reports errors, runs two threads and passes on an error of the store. Its template is edited to fail when the lock is taken.

use std::process::Command;

use crate::common::{json, library_directory, run};

/// Each edit replaces one text. `$` in a command is the directory with the files.
fn check([worker, support]: [&str; 2], edits: &[(&str, &str)], build: Option<&str>, command: &str) {
    // Node looks for packages above the script.
    let directory = tempfile::tempdir_in(library_directory("node")).unwrap();
    let read = |name| {
        std::fs::read_to_string(format!("{}/templates/{name}", env!("CARGO_MANIFEST_DIR"))).unwrap()
    };
    let source = edits.iter().fold(read(worker), |text, (old, new)| {
        assert!(text.contains(old), "{old}");
        text.replacen(old, new, 1)
    });
    std::fs::write(directory.path().join(worker), source).unwrap();
    std::fs::write(directory.path().join(support), read(support)).unwrap();
    if let Some(build) = build {
        assert!(
            Command::new("sh")
                .args(["-c", build])
                .current_dir(&directory)
                .status()
                .unwrap()
                .success()
        );
    }
    let command = command.replace('$', directory.path().to_str().unwrap());
    let report = run(
        "--schedule short,short/threads",
        &Vec::from_iter(command.split(' ')),
    )
    .unwrap();
    let text = report.text();
    assert_eq!(
        json(&report)["failures"],
        serde_json::json!(["acquire-error"]),
        "{text}"
    );
    // Only the error of B is declared to mean that the lock is taken.
    assert!(
        text.contains("refused A (second thread)") && !text.contains("refused B"),
        "{text}"
    );
    assert!(
        text.contains("drop (second thread)") && text.contains("data is AAB"),
        "{text}"
    );
    for fault in ["work-error", "lose-request", "lose-reply"] {
        let options = format!("--schedule short,short/A:2:{fault}");
        let report = run(&options, &Vec::from_iter(command.split(' '))).unwrap();
        let text = report.text();
        let is_released = text.contains("0.000 s     A has released the lock");
        assert!(
            is_released && text.contains("0.000 s  A  error: "),
            "{text}"
        );
        assert_eq!(json(&report)["defects"], serde_json::json!([]), "{text}");
    }
}

#[test]
#[ignore = "needs Redis, Python and pinned libraries"]
fn python_threads_and_tasks() {
    let command = format!(
        "env PYTHONPATH={} python3 $/worker.py",
        library_directory("redis-8.2.1")
    );
    let tasks =
        "import asyncio\nasyncio.run(job.serve_tasks(lambda it: asyncio.to_thread(use_lock, it)))";
    for serve in ["job.serve_threads(use_lock)", tasks] {
        let edits = [
            ("= ()", "= OSError if job.name == 'B' else ()"),
            ("use_lock()", "use_lock(job)"),
            (
                "release()",
                "release()\n    else: raise OSError('refused ' + job.name)",
            ),
            ("job.serve(use_lock)", serve),
        ];
        check(["worker.py", "fencepost_job.py"], &edits, None, &command);
    }
}

#[test]
#[ignore = "needs Redis, Node and pinned libraries"]
fn node_tasks() {
    let edits = [
        ("() => false", "(it) => it.message.endsWith('B')"),
        ("serve(async (", "serveTasks(async (job, "),
        ("\n});", " else throw Error('refused ' + job.name) });"),
    ];
    check(
        ["worker.mjs", "fencepost_job.mjs"],
        &edits,
        None,
        "node $/worker.mjs",
    );
}

#[test]
#[ignore = "needs Redis and Go"]
fn goroutines() {
    let edits = [
        ("return false", r#"return job.Name == "B""#),
        ("Serve(", "ServeThreads("),
        ("Context)", "Context, job *Job)"),
        (
            "return err",
            r#"return fmt.Errorf("%v refused %s", err, job.Name)"#,
        ),
    ];
    check(
        ["worker.go", "fencepost_job.go"],
        &edits,
        Some("CGO_ENABLED=0 go build -o worker *.go"),
        "$/worker",
    );
}

#[test]
#[ignore = "needs Redis and a JDK"]
fn java_threads() {
    let edits = [
        ("false", r#"job.name.equals("B")"#),
        ("serve(()", "serveThreads(own"),
        ("job.runUntil", "own.runUntil"),
        (
            "});",
            r#"else throw new Exception("refused " + job.name); });"#,
        ),
    ];
    check(
        ["worker.java", "FencepostJob.java"],
        &edits,
        Some("javac -Xlint:all -Werror *.java"),
        "java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -cp $ Worker",
    );
}

#[test]
#[ignore = "needs Redis"]
fn rust_threads() {
    let edits = [
        ("|_| false", "|it| it.to_string().ends_with('B')"),
        ("serve(||", "serve_threads(|job|"),
        ("Ok(())", r#"Err(format!("refused {}", job.name).into())"#),
    ];
    check(
        ["worker.rs", "fencepost_job.rs"],
        &edits,
        Some("rustc --edition 2024 -D warnings worker.rs"),
        "$/worker",
    );
}
