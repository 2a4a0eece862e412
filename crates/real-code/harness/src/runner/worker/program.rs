//! The command line and the environment of a worker's process.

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
    /// What messages call it.
    pub(crate) title: String,
    /// Distinguishes its files and its random numbers from those of the lane's other programs.
    pub(crate) id: &'static str,
    pub(crate) seed: u16,
    pub(crate) words: Vec<OsString>,
    pub(crate) directory: Option<PathBuf>,
    pub(crate) environment: Environment,
    pub(crate) mechanism: Mechanism,
    /// Whether its words start the fork server.
    pub(crate) is_forked: bool,
    /// See [`fencepost_clock::Clock::log_files`].
    pub(crate) logs_files: bool,
    /// The only ones that it may connect to.
    pub(crate) ports: Vec<u16>,
    /// A sentence that tells its author where to find them.
    pub(crate) port_advice: &'static str,
    /// Keeps the port that it may listen on.
    pub(crate) _own_port: Option<ReservedPort>,
}

impl Program {
    /// Never zero, and different for each program and each of its starts in a run.
    pub(super) fn seed(&self, restarts: u32) -> u32 {
        let seed = u32::from(self.seed) << 8 | self.id.bytes().map(u32::from).sum::<u32>();
        // The multiplier is odd, so the upper 24 bits differ for each start.
        seed ^ restarts.wrapping_mul(0x9e_3779) << 8
    }

    /// `installed` has the files that it loads.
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
