//! The command line and the environment of a process that the test starts, such as a worker that uses the lock library.
//!
//! A *lane* is the set of servers and programs that one thread of the test uses. With `--fork`, a *fork server* imports a Python
//! program once, and forks a process for each start.

use std::collections::HashMap;
use std::ffi::OsString;
use std::path::{Path, PathBuf};
use std::process::Command;

use fencepost_clock::Mechanism;

use crate::runtime;
use crate::runtime::Setting;
use crate::server::reserved_port::ReservedPort;
use crate::server::service::{Environment, set_variables};

pub(crate) struct Program {
    /// The name of the program in messages.
    pub(crate) title: String,
    /// Distinguishes the program's files and random numbers from those of the lane's other programs.
    pub(crate) id: &'static str,
    pub(crate) seed: u16,
    /// The executable, followed by its arguments.
    pub(crate) words: Vec<OsString>,
    pub(crate) directory: Option<PathBuf>,
    pub(crate) environment: Environment,
    /// How the program gets the virtual clock.
    pub(crate) mechanism: Mechanism,
    /// Whether `words` is the command that starts the fork server.
    pub(crate) is_forked: bool,
    /// See [`fencepost_clock::Clock::log_files`].
    pub(crate) logs_files: bool,
    /// The only ports that the program may connect to.
    pub(crate) ports: Vec<u16>,
    /// A sentence that tells the program's author where to find these ports.
    pub(crate) port_advice: &'static str,
    /// Keeps the port on which the program may listen reserved.
    pub(crate) _own_port: Option<ReservedPort>,
}

impl Program {
    /// The seed of the program's random numbers after this number of restarts. It is never zero, and it is different for each
    /// program and each of its starts in a run.
    pub(super) fn seed(&self, restarts: u32) -> u32 {
        // The lowest 8 bits come from the program's id, and the bits above them from `--seed`.
        let seed = u32::from(self.seed) << 8 | self.id.bytes().map(u32::from).sum::<u32>();
        // The multiplier is odd, so the upper 24 bits differ for each start.
        seed ^ restarts.wrapping_mul(0x9e_3779) << 8
    }

    /// The command that starts the program. `installed` is the directory with the files that language runtimes are told to load.
    pub(super) fn command(
        &self,
        variables: &[(&str, String)],
        seed: u32,
        installed: &Path,
    ) -> Command {
        let mut command = Command::new(&self.words[0]);
        command
            .args(&self.words[1..])
            .envs(variables.iter().cloned())
            .env("FENCEPOST_SEED", seed.to_string());
        if let Some(directory) = &self.directory {
            command.current_dir(directory);
        }
        set_variables(&mut command, &self.environment);
        let mut options = HashMap::new();
        for setting in runtime::settings() {
            match setting {
                Setting::Set(variable, value) => command.env(variable, value),
                Setting::Default(variable, value) => {
                    command.env(variable, std::env::var_os(variable).unwrap_or(value.into()))
                }
                Setting::Load {
                    variable,
                    option,
                    file,
                    ..
                } => {
                    let value = options.entry(variable);
                    let value =
                        value.or_insert_with(|| std::env::var_os(variable).unwrap_or_default());
                    value.push(format!(" {option} "));
                    value.push(installed.join(file));
                    command.env(variable, value)
                }
            };
        }
        command
    }
}
