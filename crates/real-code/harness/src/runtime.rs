//! The table of language runtimes: what makes each repeatable, and the worker that `fencepost new` writes for it.
//!
//! A *worker* is a small program that uses the lock library under test. Its *support file* implements the *worker contract*, which is
//! the set of output lines and environment variables through which it talks to the test. A run is *repeatable* if the same faults lead
//! to the same requests in the same order.

use clap::ValueEnum;
use clap::builder::PossibleValue;

/// A change to a worker's environment.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Setting {
    /// Sets a variable.
    Set(&'static str, &'static str),
    /// Sets a variable, unless the user has already set it.
    Default(&'static str, &'static str),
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
    /// The name and source of the file that the template imports.
    support: (&'static str, &'static str),
    /// Pairs of a label and a command. In a command, `{file}` stands for the worker's source file, and `{stem}` for the file's name
    /// without its extension.
    next_steps: &'static [(&'static str, &'static str)],
    settings: &'static [Setting],
}

const PYTHON: Runtime = Runtime {
    name: "python",
    description: "A Python script",
    extension: "py",
    template: include_str!("../templates/worker.py"),
    support: (
        "fencepost_job.py",
        include_str!("../templates/fencepost_job.py"),
    ),
    next_steps: &[
        ("Install its client:", "pip install redis"),
        ("Test it:", "fencepost test --fork -- python3 {file}"),
    ],
    settings: &[
        Setting::Set("PYTHONHASHSEED", "0"),
        Setting::Set("PYTHONUNBUFFERED", "1"),
    ],
};

const NODE: Runtime = Runtime {
    name: "node",
    description: "A Node module",
    extension: "mjs",
    template: include_str!("../templates/worker.mjs"),
    support: (
        "fencepost_job.mjs",
        include_str!("../templates/fencepost_job.mjs"),
    ),
    next_steps: &[
        ("Install its client:", "npm install ioredis"),
        ("Test it:", "fencepost test -- node {file}"),
    ],
    settings: &[
        // The kernel's queues of io_uring would hide pending work when the harness tests whether the process is idle.
        Setting::Set("UV_USE_IO_URING", "0"),
        Setting::Load {
            variable: "NODE_OPTIONS",
            option: "--require",
            file: "seed.cjs",
            text: include_str!("../preload/seed.cjs"),
        },
    ],
};

const GO: Runtime = Runtime {
    name: "go",
    description: "A Go program",
    extension: "go",
    template: include_str!("../templates/worker.go"),
    support: (
        "fencepost_job.go",
        include_str!("../templates/fencepost_job.go"),
    ),
    next_steps: &[
        ("Build it:", "go build {file} fencepost_job.go"),
        ("Test it:", "fencepost test -- ./{stem}"),
    ],
    settings: &[
        // Goroutines that run in parallel would send their requests in varying orders.
        Setting::Set("GOMAXPROCS", "1"),
        // Lets a worker seed `math/rand`. With `randautoseed=0`, all workers would draw the same tokens.
        Setting::Default("GODEBUG", "randseednop=0"),
    ],
};

const JAVA: Runtime = Runtime {
    name: "java",
    description: "A Java program",
    extension: "java",
    template: include_str!("../templates/worker.java"),
    support: (
        "FencepostJob.java",
        include_str!("../templates/FencepostJob.java"),
    ),
    next_steps: &[
        (
            "Build it:",
            "javac --release 25 -XDstringConcat=inline -d {stem} {file} FencepostJob.java",
        ),
        (
            "Test it:",
            "fencepost test -- java -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:-UsePerfData -Xrs \
             -XX:+DisableAttachMechanism -XX:+UnlockDiagnosticVMOptions -XX:GuaranteedSafepointInterval=0 \
             -Djavax.net.ssl.trustStore=NONE -cp {stem} Worker",
        ),
    ],
    settings: &[],
};

const RUST: Runtime = Runtime {
    name: "rust",
    description: "A Rust program",
    extension: "rs",
    template: include_str!("../templates/worker.rs"),
    support: (
        "fencepost_job.rs",
        include_str!("../templates/fencepost_job.rs"),
    ),
    next_steps: &[
        ("Build it:", "rustc --edition 2024 {file}"),
        ("Test it:", "fencepost test -- ./{stem}"),
    ],
    settings: &[],
};

const RUNTIMES: &[Runtime] = &[PYTHON, NODE, GO, JAVA, RUST];

/// Ruby has no template.
const RUBY: Setting = Setting::Load {
    variable: "RUBYOPT",
    option: "-r",
    file: "seed.rb",
    text: include_str!("../preload/seed.rb"),
};

/// Every worker gets the settings of all runtimes, because a script may start any of them.
pub(crate) fn settings() -> impl Iterator<Item = Setting> {
    RUNTIMES
        .iter()
        .flat_map(|it| it.settings)
        .copied()
        .chain([RUBY])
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

    /// The name and source of the file that implements the worker contract. It belongs beside the worker.
    pub fn support_file(self) -> (&'static str, &'static str) {
        self.support
    }

    /// The commands that prepare and test the worker in `file`.
    pub fn next_steps(self, file: &str) -> String {
        let stem = file.rsplit_once('.').map_or(file, |it| it.0);
        let line = |(label, command): &(&str, &str)| {
            let command = command.replace("{stem}", stem).replace("{file}", file);
            format!("{label:21}{command}\n")
        };
        self.next_steps.iter().map(line).collect()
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
