//! The templates of version 0.3, as a view of the table of runtimes.

use clap::ValueEnum;

use crate::runtime::{self, Runtime};

/// The language of a worker. [`Runtime`] has all languages.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
pub enum Template {
    /// A Python script
    Python,
    /// A Node module
    Node,
}

impl Template {
    fn runtime(self) -> Runtime {
        match self {
            Template::Python => runtime::PYTHON,
            Template::Node => runtime::NODE,
        }
    }

    /// The extension of its file.
    pub fn extension(self) -> &'static str {
        self.runtime().extension()
    }

    /// The source.
    pub fn text(self) -> &'static str {
        self.runtime().template()
    }

    /// The commands that install its client library and test it.
    pub fn next_steps(self, file: &str) -> String {
        self.runtime().next_steps(file)
    }
}
