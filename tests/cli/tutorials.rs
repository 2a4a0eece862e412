//! Follows the tutorials of `test` and `audit`: runs their commands in a shell, and compares the output that they quote.

use std::fs;
use std::path::Path;
use std::process::Command;

use fencepost_test_support::manual;

use crate::process::outcome;

/// The info string and the content of each code block.
fn blocks(page: &str) -> impl Iterator<Item = (&str, &str)> {
    let blocks = page.split("```").skip(1).step_by(2);
    blocks.map(|it| it.split_once('\n').unwrap())
}

fn first_block<'a>(page: &'a str, info: &str) -> &'a str {
    blocks(page).find(|(it, _)| *it == info).expect(info).1
}

fn shell(directory: &Path, line: &str) -> Command {
    let mut shell = Command::new("sh");
    shell
        .args(["-c", &format!("fencepost() {{ \"$0\" \"$@\"; }}; {line}")])
        .arg(env!("CARGO_BIN_EXE_fencepost"))
        .current_dir(directory)
        .env_remove("CARGO_MANIFEST_DIR")
        .env("NO_COLOR", "1");
    shell
}

/// Runs the commands of the `console` blocks, and returns their exit codes. Such a block quotes the beginning of a
/// command's output, and a `text` block quotes some lines of the latest output.
fn follow(page: &str, command: impl Fn(&str) -> Command) -> Vec<i32> {
    let (mut codes, mut latest) = (Vec::new(), String::new());
    for (info, block) in blocks(page) {
        if info == "console" {
            for step in block.strip_prefix("$ ").expect(block).split("\n$ ") {
                let (line, quoted) = step.split_once('\n').unwrap_or((step, ""));
                let (code, printed) = outcome(&command(line).output().unwrap());
                assert!(
                    printed.starts_with(quoted.trim_end()),
                    "$ {line}\n{printed}"
                );
                codes.push(code);
                latest = printed;
            }
        } else if info == "text" {
            let mut printed = latest.lines();
            for line in block.lines() {
                assert!(printed.any(|it| it == line), "no {line:?} in\n{latest}");
            }
        }
    }
    codes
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
    fn the_test_of_a_worker_prints_what_its_tutorial_quotes() {
        let page = manual::page("docs/start/tutorial-test.md");
        let directory = tempfile::tempdir().unwrap();
        let command = |line: &str| shell_with_libraries(directory.path(), line);
        let created = command(first_block(page, "sh")).output().unwrap();
        assert!(created.status.success(), "{created:?}");
        assert_eq!(follow(page, command), [1, 0, 0, 1]);
    }

    /// The whole search tries only pauses. The harness's tests of the example applications try all faults.
    #[test]
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    fn the_test_of_an_application_prints_what_its_tutorial_quotes() {
        let page = manual::page("docs/start/tutorial-application.md");
        let mut setup = first_block(page, "sh").lines();
        let directory = setup.find_map(|it| it.strip_prefix("cd ")).unwrap();
        let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join(directory);
        let codes = follow(page, |line| {
            let line = match line.contains("--schedule") || line.contains("--fail-fast") {
                true => line.to_owned(),
                false => format!("{line} --kinds pause --yields 0"),
            };
            shell_with_libraries(&directory, &line)
        });
        assert_eq!(codes, [1, 1, 1, 0]);
    }
}
