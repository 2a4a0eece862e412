//! The table of language runtimes: what makes each repeatable, and the worker that `fencepost new` writes for it.

use clap::ValueEnum;
use clap::builder::PossibleValue;

/// A change to a worker's environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Setting {
    /// Sets a variable.
    Set(&'static str, &'static str),
    /// Writes a file, and adds `option` and the file's path to the user's value of `variable`.
    Load {
        variable: &'static str,
        option: &'static str,
        file: &'static str,
        text: &'static str,
    },
}

/// A language for which there is a template of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Runtime {
    name: &'static str,
    description: &'static str,
    extension: &'static str,
    template: &'static str,
    /// Labels and commands, in which `{file}` stands for the worker's source.
    next_steps: &'static [(&'static str, &'static str)],
    settings: &'static [Setting],
}

pub(crate) const PYTHON: Runtime = Runtime {
    name: "python",
    description: "A Python script",
    extension: "py",
    template: include_str!("../templates/worker.py"),
    next_steps: &[
        ("Install its client:", "pip install redis"),
        ("Test it:", "fencepost test --fork -- python3 {file}"),
    ],
    settings: &[
        Setting::Set("PYTHONHASHSEED", "0"),
        Setting::Set("PYTHONUNBUFFERED", "1"),
    ],
};

pub(crate) const NODE: Runtime = Runtime {
    name: "node",
    description: "A Node module",
    extension: "mjs",
    template: include_str!("../templates/worker.mjs"),
    next_steps: &[
        ("Install its client:", "npm install ioredis"),
        ("Test it:", "fencepost test -- node {file}"),
    ],
    settings: &[
        // The kernel's queues of io_uring would hide work from the test for quiescence.
        Setting::Set("UV_USE_IO_URING", "0"),
        Setting::Load {
            variable: "NODE_OPTIONS",
            option: "--require",
            file: "seed.cjs",
            text: include_str!("../preload/seed.cjs"),
        },
    ],
};

const RUNTIMES: &[Runtime] = &[PYTHON, NODE];

/// Every worker gets the settings of all runtimes, because a script may start any of them.
pub(crate) fn settings() -> impl Iterator<Item = Setting> {
    RUNTIMES.iter().flat_map(|it| it.settings).copied()
}

impl Runtime {
    /// The extension of a source file.
    pub fn extension(self) -> &'static str {
        self.extension
    }

    /// The source of a worker.
    pub fn template(self) -> &'static str {
        self.template
    }

    /// The commands that prepare and test the worker in `file`.
    pub fn next_steps(self, file: &str) -> String {
        let steps = self.next_steps.iter();
        steps
            .map(|(label, command)| format!("{label:21}{}\n", command.replace("{file}", file)))
            .collect()
    }
}

impl ValueEnum for Runtime {
    fn value_variants<'a>() -> &'a [Runtime] {
        RUNTIMES
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        Some(PossibleValue::new(self.name).help(self.description))
    }
}
