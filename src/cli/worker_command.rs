//! Finds a mistyped program or script in the command of a worker, before `fencepost test` replaces
//! its output files.
//!
//! A *worker* is the user's program that `test` runs, as in `fencepost test -- python3 worker.py`.

use std::env;
use std::path::{Path, is_separator};

/// The programs whose first argument is the path of a script. Their names can end with a version, as in `python3.15`.
const INTERPRETERS: [&str; 6] = ["python", "node", "ruby", "php", "bash", "sh"];

pub(super) fn check(command: &[String]) -> Result<(), String> {
    let Some(program) = command.first() else {
        return Ok(());
    };
    if program.contains(is_separator) {
        if !Path::new(program).is_file() {
            return Err(format!("cannot run `{program}`: the file does not exist"));
        }
    } else if !is_on_path(program) {
        return Err(format!("cannot run `{program}`: it is not on PATH"));
    }
    match command.get(1) {
        Some(script) if is_interpreter(program) && is_missing_script(script) => {
            Err(format!("cannot run `{script}`: the file does not exist"))
        }
        _ => Ok(()),
    }
}

/// Without `PATH`, the system has its own list of directories, so the program may exist.
fn is_on_path(program: &str) -> bool {
    env::var_os("PATH").is_none_or(|path| {
        env::split_paths(&path).any(|directory| directory.join(program).is_file())
    })
}

fn is_interpreter(program: &str) -> bool {
    let name = program.rsplit(is_separator).next().unwrap_or(program);
    INTERPRETERS.contains(&name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.'))
}

fn is_missing_script(argument: &str) -> bool {
    let path = Path::new(argument);
    !argument.starts_with('-') && path.extension().is_some() && !path.exists()
}
