//! Puts the fork server into a command that runs Python: a script, a module, or a console script such as `celery`.
//!
//! The *fork server* is the Python script behind `--fork`. It imports the program once, and forks a new process for each run. A
//! *console script* is an executable Python file that pip installs.

use std::fs::File;
use std::io::Read;
use std::path::{Path, PathBuf};

pub(crate) const FORK_ADVICE: &str = "--fork needs one command that runs Python, such as `python3 job.py`, \
    `python3 -m job` or `celery worker`. For a wrapper such as a shim of pyenv, name the real program";

/// A command, split where the fork server goes.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct ForkedCommand<'a> {
    before: Vec<&'a str>,
    /// For a console script, its interpreter's command and its path. They replace the script's name in the command.
    script: Option<(Vec<String>, String)>,
    after: Vec<&'a str>,
}

impl<'a> ForkedCommand<'a> {
    /// Splits the words of a command that runs in `directory`. Returns `None` if the command is not recognised as Python.
    pub(crate) fn of(words: &[&'a str], directory: &Path) -> Option<Self> {
        // The program's name can follow `env`, `exec` and assignments of environment variables.
        let is_prefix = |it: &str| ["", "env", "exec"].contains(&it) || it.contains('=');
        let program = words.iter().position(|it| !is_prefix(it))?;
        let mut arguments = program + 1..words.len();
        let is_script = |it: &usize| words[*it].trim_end_matches(['"', '\'']).ends_with(".py");
        let is_module = |it: &usize| words[*it] == "-m" && names_python(&words[program..*it]);
        if let Some(position) = arguments.find(|it| is_script(it) || is_module(it)) {
            return Some(ForkedCommand {
                before: words[..position].into(),
                script: None,
                after: words[position..].into(),
            });
        }
        // `find` searches this process's `PATH`, which does not apply to a command that sets its own.
        let sets_path = words[..program].iter().any(|it| it.starts_with("PATH="));
        let path = find(words[program], directory).filter(|_| !sets_path)?;
        Some(ForkedCommand {
            before: words[..program].into(),
            script: Some((interpreter(&path)?, path.to_str()?.to_owned())),
            after: words[program + 1..].into(),
        })
    }

    /// Returns the command with the fork server at the path `server` inserted. `quote` is applied only to the new words.
    pub(crate) fn words(&self, server: &Path, quote: fn(&str) -> String) -> Vec<String> {
        let server = server.to_string_lossy().into_owned();
        let new = match self.script.clone() {
            Some((interpreter, path)) => [interpreter, vec![server, path]].concat(),
            None => vec![server],
        };
        let [before, after] =
            [&self.before, &self.after].map(|it| it.iter().map(|it| (*it).to_owned()));
        before
            .chain(new.iter().map(|it| quote(it)))
            .chain(after)
            .collect()
    }
}

fn names_python(words: &[impl AsRef<str>]) -> bool {
    let mut names = words.iter().filter_map(|it| it.as_ref().rsplit('/').next());
    names.any(|it| it.to_lowercase().contains("python"))
}

fn find(program: &str, directory: &Path) -> Option<PathBuf> {
    let path = if program.contains('/') {
        ".".into()
    } else {
        std::env::var_os("PATH")?
    };
    let mut files = std::env::split_paths(&path).map(|it| directory.join(it).join(program));
    files.find(|it| it.is_file())
}

/// The command in the first line of a Python script. If its path is long, pip writes it into the second line, for a shell.
fn interpreter(script: &Path) -> Option<Vec<String>> {
    let mut start = Vec::new();
    File::open(script)
        .ok()?
        .take(4096)
        .read_to_end(&mut start)
        .ok()?;
    let start = String::from_utf8_lossy(&start);
    let mut lines = start.strip_prefix("#!")?.lines();
    let first = Vec::from_iter(lines.next()?.split_whitespace().map(String::from));
    let words = match lines.next().and_then(|it| it.strip_prefix("'''exec' ")) {
        Some(second) => shlex::split(second.strip_suffix(r#" "$0" "$@""#)?)?,
        None => first,
    };
    names_python(&words).then_some(words)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_server_follows_the_interpreter() {
        let directory = tempfile::tempdir().unwrap();
        for (name, text) in [
            ("tool", "#!/usr/bin/env python3\nimport tool"),
            (
                "long",
                "#!/bin/sh\n'''exec' \"/v env/python\" \"$0\" \"$@\"\n",
            ),
            ("shim", "#!/usr/bin/env bash\nexec python"),
        ] {
            std::fs::write(directory.path().join(name), text).unwrap();
        }
        for (command, forked) in [
            (
                "A=1 python3 -B job.py x.py",
                Some("A=1 python3 -B S job.py x.py"),
            ),
            ("uv run job.py", Some("uv run S job.py")),
            ("python3 -u -m job 1", Some("python3 -u S -m job 1")),
            ("python3 -m job x.py", Some("python3 S -m job x.py")),
            ("python3 job.py -m 1", Some("python3 S job.py -m 1")),
            (
                "PYTHONPATH=. ./tool -m 1",
                Some("PYTHONPATH=. /usr/bin/env python3 S tool -m 1"),
            ),
            ("./long 1", Some("/v env/python S long 1")),
            ("./shim", None),
            ("PATH=bin ./tool", None),
            ("A=1 ./missing.py", None),
            ("sh -m job", None),
        ] {
            let words = Vec::from_iter(command.split(' '));
            let prefix = format!("{}/././", directory.path().display());
            let result = ForkedCommand::of(&words, directory.path()).map(|it| {
                it.words(Path::new("S"), str::to_owned)
                    .join(" ")
                    .replace(&prefix, "")
            });
            assert_eq!(result.as_deref(), forked, "{command}");
        }
    }
}
