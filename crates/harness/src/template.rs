//! The workers that `fencepost new` writes.

use clap::ValueEnum;

/// The language of a worker.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Template {
    /// A Python script
    Python,
    /// A Node module
    Node,
}

impl Template {
    /// The extension of its file.
    pub fn extension(self) -> &'static str {
        match self {
            Template::Python => "py",
            Template::Node => "mjs",
        }
    }

    /// The source.
    pub fn text(self) -> &'static str {
        match self {
            Template::Python => include_str!("../templates/worker.py"),
            Template::Node => include_str!("../templates/worker.mjs"),
        }
    }

    /// The commands that install its client library and test it.
    pub fn next_steps(self, file: &str) -> String {
        let (install, test) = match self {
            Template::Python => ("pip install redis", "--fork -- python3"),
            Template::Node => ("npm install ioredis", "-- node"),
        };
        format!(
            "Install its client:  {install}\nTest it:             fencepost test {test} {file}\n"
        )
    }
}
