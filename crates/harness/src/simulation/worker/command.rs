//! The command line and the environment of a worker's process.

use std::path::PathBuf;
use std::process::Command;

use fencepost_clock::Mechanism;
use fencepost_document::wording::for_a_shell;

use super::{FORK_SERVER, Worker};
use crate::application::Application;
use crate::error::Result;
use crate::runtime::{self, Setting};
use crate::schedule::worker_name;

/// The set-up command or a check of an application.
pub(super) struct Script {
    /// What messages call it.
    name: String,
    text: String,
}

impl Worker<'_> {
    /// Makes it run this script in place of the application's program.
    pub(in crate::simulation) fn become_command(&mut self, name: String, text: &str) -> Result<()> {
        if let Some(application) = self.options.application {
            self.mechanism = Mechanism::for_script(text, &application.directory)?;
        }
        self.script = Some(Script {
            name,
            text: text.to_owned(),
        });
        Ok(())
    }

    /// What messages call it.
    pub(super) fn name(&self) -> String {
        match (&self.script, self.options.application) {
            (Some(script), _) => script.name.clone(),
            (None, Some(_)) => format!("copy {}", worker_name(self.index)),
            (None, None) => format!("worker {}", worker_name(self.index)),
        }
    }

    pub(super) fn is_forked(&self) -> bool {
        self.options.fork && self.script.is_none()
    }

    /// Never zero, and different for each worker and each of its starts in a run.
    pub(super) fn seed(&self) -> u32 {
        let name = if self.script.is_some() {
            "S"
        } else {
            worker_name(self.index)
        };
        let seed = u32::from(self.options.seed) << 8 | name.bytes().map(u32::from).sum::<u32>();
        // The multiplier is odd, so the upper 24 bits differ for each start.
        seed ^ self.restarts.wrapping_mul(0x9e_3779) << 8
    }

    fn command_of_worker(&self) -> Command {
        let mut words: Vec<_> = self.options.command.iter().map(PathBuf::from).collect();
        if let Some(script) = self.options.script_position().filter(|_| self.is_forked()) {
            words.insert(script, self.directory.join(FORK_SERVER.0));
        }
        let lock_ports: Vec<_> = self.ports[1..].iter().map(u16::to_string).collect();
        let mut command = Command::new(&words[0]);
        command
            .args(&words[1..])
            .env("FENCEPOST_PORTS", lock_ports.join(","))
            .env("FENCEPOST_DATA_PORT", self.ports[0].to_string())
            .env("FENCEPOST_LEASE_MS", self.options.lease.to_string())
            .env("FENCEPOST_COMMANDS", &self.commands.path)
            .envs(self.variables.iter().cloned());
        command
    }

    fn command_of_application(&self, application: &Application) -> Command {
        let text = match (&self.script, application.split_at_script()) {
            (Some(script), _) => script.text.clone(),
            (None, Some((python, script))) if self.is_forked() => {
                let server = for_a_shell(&self.directory.join(FORK_SERVER.0).to_string_lossy());
                format!(
                    "exec env {}{server} {script}",
                    python.trim_start_matches("exec ")
                )
            }
            (None, _) => application.run.clone(),
        };
        let mut command = Command::new("/bin/sh");
        command
            .args(["-euc", &text, "sh"])
            .current_dir(&application.directory)
            .env(
                "HOSTNAME",
                format!("copy-{}", worker_name(self.index).to_lowercase()),
            );
        command
    }

    pub(super) fn command(&self) -> Command {
        let mut command = match self.options.application {
            Some(application) => self.command_of_application(application),
            None => self.command_of_worker(),
        };
        command
            .env("FENCEPOST_NAME", worker_name(self.index))
            .env("FENCEPOST_SEED", self.seed().to_string());
        for (variable, value) in &self.client_settings {
            match value {
                Some(value) => command.env(variable, value),
                None => command.env_remove(variable),
            };
        }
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
                    let mut value = std::env::var_os(variable).unwrap_or_default();
                    value.push(format!(" {option} "));
                    value.push(self.directory.join(file));
                    command.env(variable, value)
                }
            };
        }
        command
    }
}
