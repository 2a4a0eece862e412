//! Follows the pages of the manual: runs their commands in a shell, and compares the output that they quote.
//!
//! A `console` block has commands, each with the beginning of its output. A line `...` stands for any lines. A block with
//! `file=NAME` is saved first.

use std::fs;
use std::path::Path;
use std::process::Command;

use fencepost_test_support::manual;
use tempfile::TempDir;

use crate::process::outcome;

/// The info string and the content of each code block.
fn blocks(page: &str) -> impl Iterator<Item = (&str, &str)> {
    let blocks = page.split("```").skip(1).step_by(2);
    blocks.map(|it| it.split_once('\n').unwrap())
}

fn first_block<'a>(page: &'a str, info: &str) -> &'a str {
    blocks(page).find(|(it, _)| *it == info).expect(info).1
}

pub(super) fn shell(directory: &Path, line: &str) -> Command {
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &format!("fencepost() {{ \"$0\" \"$@\"; }}; {line}")])
        .arg(env!("CARGO_BIN_EXE_fencepost"))
        .current_dir(directory)
        .env_remove("CARGO_MANIFEST_DIR")
        .env("NO_COLOR", "1");
    shell
}

#[track_caller]
fn assert_quotes(quoted: &str, printed: &str, line: &str) {
    let mut rest = printed;
    for (index, part) in quoted.split("...\n").map(str::trim_end).enumerate() {
        let start = rest.find(part).filter(|it| index > 0 || *it == 0);
        let start = start.unwrap_or_else(|| panic!("no {part:?} in\n$ {line}\n{printed}"));
        rest = &rest[start + part.len()..];
    }
}

/// Runs the commands of the `console` blocks, and returns their exit codes. In a tutorial, a `text` block quotes some
/// lines of the latest output.
fn follow(page: &str, command: impl Fn(&str) -> Command) -> Vec<i32> {
    let (mut codes, mut latest) = (Vec::new(), String::new());
    for (info, block) in blocks(page) {
        if let Some((_, name)) = info.split_once(" file=") {
            fs::write(command("").get_current_dir().unwrap().join(name), block).unwrap();
        } else if info == "console" {
            for step in block.strip_prefix("$ ").expect(block).split("\n$ ") {
                let (line, quoted) = step.split_once('\n').unwrap_or((step, ""));
                let (code, printed) = outcome(&command(line).output().unwrap());
                assert_quotes(quoted, &printed, line);
                codes.push(code);
                latest = printed;
            }
        } else if info == "text" && page.starts_with("# Tutorial") {
            let mut printed = latest.lines();
            for line in block.lines() {
                assert!(printed.any(|it| it == line), "no {line:?} in\n{latest}");
            }
        }
    }
    codes
}

/// A new directory with the files of another.
fn copy_of(directory: &str) -> TempDir {
    let copy = tempfile::tempdir().unwrap();
    let files = fs::read_dir(Path::new(env!("CARGO_MANIFEST_DIR")).join(directory)).unwrap();
    for file in files.map(|it| it.unwrap().path()).filter(|it| it.is_file()) {
        fs::copy(&file, copy.path().join(file.file_name().unwrap())).unwrap();
    }
    copy
}

#[test]
#[ignore = "slow"]
fn the_pages_without_servers_print_what_they_quote() {
    for (path, expected) in [
        ("guides/data", &[1, 1][..]),
        ("guides/shared-locks", &[0, 0, 1]),
        ("guides/storage", &[1, 0, 1, 1, 1, 0]),
        ("guides/study", &[1]),
        ("guides/threads", &[1, 0, 0, 3]),
        ("jobs/booking", &[1, 0, 0]),
        ("jobs/cache", &[1, 1, 0]),
        ("jobs/consumer", &[1, 0]),
        ("jobs/outbox", &[1, 0]),
        ("jobs/scheduled-job", &[1, 1, 0, 0, 0, 0]),
        ("jobs/transfer", &[1, 0, 1]),
        ("jobs/webhook", &[1, 0]),
        ("jobs/withdrawal", &[1, 0]),
        ("reference/audit", &[1, 1, 3, 0, 3, 1, 3, 0]),
        ("reference/defects", &[0]),
        ("reference/faults", &[2]),
        ("reference/job-rule", &[1, 0]),
        ("reference/jobs", &[0, 0, 1, 3, 1, 1, 1]),
        ("reference/properties", &[1]),
        ("reference/schedules", &[1]),
        ("reference/statements", &[0]),
        ("start/concepts", &[1, 0]),
        ("start/proved", &[0]),
        ("start/start", &[1, 0, 0]),
    ] {
        let (page, directory) = (
            manual::page(&format!("docs/{path}.md")),
            copy_of("docs/examples"),
        );
        assert_eq!(
            follow(page, |line| shell(directory.path(), line)),
            expected,
            "{path}"
        );
    }
}

#[test]
fn the_check_of_a_model_prints_what_its_tutorial_quotes() {
    let page = manual::page("docs/start/tutorial.md");
    let directory = tempfile::tempdir().unwrap();
    let models = blocks(page).filter(|(info, _)| *info == "toml");
    for (name, (_, model)) in ["first.toml", "second.toml"].into_iter().zip(models) {
        fs::write(directory.path().join(name), model).unwrap();
    }
    let command = |line: &str| shell(directory.path(), line);
    let (before, variants) = page.split_once("## Keep the verdicts").unwrap();
    assert_eq!(follow(before, command), [1, 0, 1]);
    let file = directory.path().join("second.toml");
    let second = fs::read_to_string(&file).unwrap();
    assert!(manual::page("docs/examples/second.toml").starts_with(&second));

    fs::write(&file, second + first_block(variants, "toml variants")).unwrap();
    let exit_code = || outcome(&command("fencepost check second.toml").output().unwrap()).0;
    assert_eq!(exit_code(), 1, "the bug is not yet expected");
    assert_eq!(follow(variants, command), [0]);
    assert_eq!(exit_code(), 0);
}

#[test]
fn the_ci_step_of_getting_started_fails_without_the_fix() {
    let page = manual::page("docs/start/start.md");
    let (_, section) = page.split_once("## Put it in CI").unwrap();
    let model = first_block(section, "toml file=lock.toml");
    let step = first_block(section, "console").lines().next().unwrap();
    let directory = tempfile::tempdir().unwrap();
    for (rule, expected) in [("\"reads\"", 0), ("\"off\"", 1), ("\"on\"", 1)] {
        let edited = model.replace("\"reads\"", rule);
        fs::write(directory.path().join("lock.toml"), edited).unwrap();
        let mut command = shell(directory.path(), step.trim_start_matches("$ "));
        let (code, printed) = outcome(&command.output().unwrap());
        assert_eq!(code, expected, "{printed}");
        let has_fix = printed.contains("`--fencing reads` (checked)");
        assert_eq!(has_fix, expected == 1, "{printed}");
    }
}

/// The command that a job of the CI guide gives to the action.
fn command_of_workflow(yaml: &str) -> String {
    let inputs = yaml.lines().filter_map(|line| line.trim().split_once(": "));
    let arguments = inputs.filter_map(|(input, value)| match input {
        "models" | "args" => Some(value.to_owned()),
        "jobs" => Some(format!("--job {value}")),
        _ => None,
    });
    format!("fencepost check {}", Vec::from_iter(arguments).join(" "))
}

#[test]
#[ignore = "slow"]
fn each_job_of_the_ci_guide_passes_and_fails_after_its_change() {
    let page = manual::page("docs/guides/ci.md");
    let directory = tempfile::tempdir().unwrap();
    let model = first_block(manual::page("docs/start/start.md"), "toml file=lock.toml");
    fs::write(directory.path().join("lock.toml"), model).unwrap();
    let command = |line: &str| shell(directory.path(), line);
    let jobs = Vec::from_iter(blocks(page).filter(|(info, _)| *info == "yaml"));
    assert_eq!(jobs.len(), 3);
    for (_, job) in jobs {
        let line = command_of_workflow(job);
        let (code, printed) = outcome(&command(&line).output().unwrap());
        assert_eq!(code, 0, "$ {line}\n{printed}");
    }
    assert!(directory.path().join("locks.html").exists());
    // Each 1 is a change that must fail. The others prepare a file.
    assert_eq!(follow(page, command), [0, 1, 1, 1, 0, 0, 1]);
}

#[test]
fn the_report_on_the_site_is_current() {
    let (path, command) = (
        "docs/examples/report.html",
        "fencepost check --fencing off --format html",
    );
    let report = outcome(&shell(Path::new("."), command).output().unwrap()).1;
    if std::env::var("INSTA_UPDATE").is_ok_and(|it| it == "always") {
        fs::write(path, &report).unwrap();
    }
    assert!(
        manual::page(path) == report,
        "{path} is outdated; INSTA_UPDATE=always rewrites it"
    );
}

#[test]
fn the_audit_prints_what_its_tutorial_quotes() {
    let page = manual::page("docs/start/tutorial-audit.md");
    let directory = tempfile::tempdir().unwrap();
    fs::write(directory.path().join("jobs.csv"), first_block(page, "csv")).unwrap();
    let codes = follow(page, |line| shell(directory.path(), line));
    assert_eq!(codes, [2, 1, 1, 0, 0]);
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod with_servers {
    use super::*;
    use crate::process::python_path;

    fn shell_with_libraries(directory: &Path, line: &str) -> Command {
        let mut shell = shell(directory, line);
        shell.env("PYTHONPATH", python_path());
        shell
    }

    #[test]
    #[ignore = "needs Redis, Python and pinned libraries"]
    fn the_pages_about_workers_print_what_they_quote() {
        for (path, expected) in [
            ("start/tutorial-test", &[1, 0, 0, 1][..]),
            ("reference/test", &[1]),
        ] {
            let page = manual::page(&format!("docs/{path}.md"));
            let directory = tempfile::tempdir().unwrap();
            let command = |line: &str| shell_with_libraries(directory.path(), line);
            let created = command(first_block(page, "sh")).output().unwrap();
            assert!(created.status.success(), "{created:?}");
            assert_eq!(follow(page, command), expected, "{path}");
        }
    }

    /// A whole search tries only pauses. The harness's tests of the example applications try all faults.
    #[test]
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    fn the_pages_about_applications_print_what_they_quote() {
        for (path, expected) in [
            ("start/tutorial-application", &[1, 1, 1, 0][..]),
            ("reference/applications", &[0, 1]),
            ("guides/sql-fence", &[1, 0, 1, 0]),
        ] {
            let page = manual::page(&format!("docs/{path}.md"));
            let billing = "examples/applications/billing";
            assert!(page.contains(billing), "{path}");
            let directory = copy_of(billing);
            let codes = follow(page, |line| {
                let line = if line.ends_with("--fork") {
                    format!("{line} --kinds pause --yields 0")
                } else {
                    line.to_owned()
                };
                shell_with_libraries(directory.path(), &line)
            });
            assert_eq!(codes, expected, "{path}");
        }
    }
}
