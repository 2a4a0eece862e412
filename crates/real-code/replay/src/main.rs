//! Replays executions of Fencepost's models on real servers; see `docs/internals/replay.md`.
//!
//! [`path`] finds an execution, [`translate`] turns it into a [`script`], and [`run`] executes that script through one
//! [`driver`] per server.
//!
//! A *counterexample* is an execution of the model that violates a property. The model counts time in *ticks*, and the replay gives each
//! tick a real length. A replay has *diverged* if a server disagrees with the model. It is *inconclusive* if, for example, a step was late
//! or a request failed, and is then tried again with longer ticks.

mod driver;
mod error;
mod interrupt;
mod output;
mod path;
mod run;
mod script;
mod timers;
mod translate;
mod value;

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use clap::{Parser, value_parser};
use fencepost_check::{PlanError, Request};
use fencepost_language::program::Program;
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::Property;

use driver::{Config, System};
use error::{Error, Result};
use script::Script;

/// Replays a counterexample on real Redis, etcd, ZooKeeper or PostgreSQL servers, which it starts and stops
#[derive(Parser)]
#[command(
    version,
    after_help = "Exit codes: 0 the servers agree with the model, 1 diverged, 2 error, 3 inconclusive"
)]
struct Arguments {
    /// A catalogue model, or an edited copy of its file
    model: String,
    /// The variant of the model
    #[arg(long)]
    variant: Option<String>,
    /// Override a setting of the model
    #[arg(long, value_name = "KEY=VALUE")]
    set: Vec<String>,
    /// Replay the counterexample to this safety property
    #[arg(long, value_parser = safety_property, required_unless_present = "random")]
    property: Option<Property>,
    /// Then replay the same schedule in this variant, which must refuse it
    #[arg(long, value_name = "VARIANT", conflicts_with = "random")]
    repair: Option<String>,
    /// Replay this many random paths instead of a counterexample
    #[arg(long, value_name = "PATHS", conflicts_with = "property", value_parser = value_parser!(u16).range(1..=1000))]
    random: Option<u16>,
    /// The seed of the first random path; later paths count up from it
    #[arg(long, default_value_t = 1, conflicts_with = "property")]
    seed: u32,
    /// The length of a random path
    #[arg(long, default_value_t = 20, conflicts_with = "property", value_parser = value_parser!(u16).range(1..=1000))]
    ticks: u16,
    /// The real length of a tick [default: depends on the system]
    #[arg(long, value_name = "MS", value_parser = value_parser!(u64).range(1..=60_000))]
    tick_ms: Option<u64>,
    /// How often to repeat an inconclusive replay, doubling the tick each time
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u8).range(..=5))]
    retries: u8,
}

fn safety_property(name: &str) -> Result<Property, String> {
    let safety = || Property::ALL.into_iter().filter(|it| !it.is_about_loops());
    safety().find(|it| it.name() == name).ok_or_else(|| {
        let names: Vec<_> = safety().map(Property::name).collect();
        format!(
            "only the built-in safety properties can be replayed: {}",
            names.join(", ")
        )
    })
}

fn main() -> ExitCode {
    let result = match Arguments::try_parse() {
        Ok(arguments) => Session::new(arguments).and_then(|session| session.run()),
        Err(usage) if usage.use_stderr() => Err(Error::Setup(usage.to_string())),
        Err(help) => {
            output::line(&help.to_string());
            Ok(())
        }
    };
    // Ctrl-C also reaches the servers, so it can surface as any other error.
    let Err(error) = interrupt::check().and(result) else {
        return ExitCode::SUCCESS;
    };
    match &error {
        Error::Diverged(result) | Error::Inconclusive(result) => output::line(result),
        Error::Setup(diagnostic) => output::error(diagnostic),
        Error::Interrupted => output::error("interrupted"),
    }
    ExitCode::from(error.exit_code())
}

/// Loads a model file, or else the built-in model of that name.
fn load_model(argument: &str) -> Result<ModelFile> {
    let path = Path::new(argument);
    if path.is_dir() {
        Err(Error::setup("name one model, not a directory"))
    } else if path.exists() {
        Ok(ModelFile::read(path)?)
    } else {
        let text = fencepost_catalogue::text(argument)?;
        Ok(fencepost_catalogue::parse(argument, text)?)
    }
}

struct Session {
    arguments: Arguments,
    file: ModelFile,
    overrides: Vec<Override>,
    system: &'static System,
}

/// One replay, with the lines to print before it and on success.
struct Job {
    title: String,
    script: Script,
    config: Config,
    success: String,
}

impl Session {
    fn new(arguments: Arguments) -> Result<Session> {
        interrupt::install_handler()?;
        let file = load_model(&arguments.model)?;
        let overrides = arguments.set.iter().map(|it| Override::parse(it));
        Ok(Session {
            overrides: overrides.collect::<Result<_, _>>()?,
            system: System::of(&file.name)?,
            file,
            arguments,
        })
    }

    /// Prepares all jobs before the first server starts, and stops at the first job that does not succeed.
    fn run(&self) -> Result<()> {
        let jobs = match self.arguments.property {
            Some(property) => self.counterexample_jobs(property)?,
            None => self.random_jobs()?,
        };
        for (index, job) in jobs.into_iter().enumerate() {
            let separator = if index == 0 { "" } else { "\n" };
            output::line(&format!("{separator}{}: {}", self.file.name, job.title));
            self.replay_with_retries(&job.script, job.config)?;
            output::line(&job.success);
        }
        Ok(())
    }

    fn replay_with_retries(&self, script: &Script, mut config: Config) -> Result<()> {
        for _ in 0..self.arguments.retries {
            let result = run::replay(script, &config);
            interrupt::check()?;
            let Err(Error::Inconclusive(why)) = result else {
                return result;
            };
            output::line(&format!("{why}\nRetrying with a longer tick."));
            config.tick *= 2;
        }
        run::replay(script, &config)
    }

    fn load(&self, variant: Option<&str>) -> Result<(Arc<Program>, Config)> {
        let program = self.file.program(variant, &self.overrides)?;
        let tick = Duration::from_millis(self.arguments.tick_ms.unwrap_or(self.system.tick_ms));
        let config = Config::new(&self.file.settings(variant, &self.overrides)?, tick);
        if config.is_timed() {
            return Err(Error::setup(
                "a model with `time.step` cannot be replayed; choose a variant that counts ticks",
            ));
        }
        if !program.adversary.clocks.all.is_empty() {
            return Err(Error::setup(
                "clock drift and jumps cannot be replayed; choose a variant with exact clocks",
            ));
        }
        Ok((program, config))
    }

    fn counterexample_jobs(&self, property: Property) -> Result<Vec<Job>> {
        let (name, variant) = (property.name(), self.arguments.variant.as_deref());
        let (_, config) = self.load(variant)?;
        let plan = |variant| {
            let plan = Request::new(&self.file, &self.overrides, &[property.into()]).plan(variant);
            plan.map_err(|error| Error::Setup(PlanError::from(error).render(false)))
        };
        let trace = path::counterexample(plan(variant)?)?;
        let mut jobs = vec![Job {
            title: format!("the counterexample to {name}"),
            script: translate::script(self.system, &path::execution(&trace)?)?,
            config,
            success: format!("reproduced: {name}"),
        }];
        if let Some(repair) = self.arguments.repair.as_deref() {
            let (_, config) = self.load(Some(repair))?;
            let repaired = path::until_refusal(&trace, &plan(Some(repair))?, property)?;
            jobs.push(Job {
                title: format!("the same schedule in {repair}"),
                script: translate::script(self.system, &path::execution(&repaired)?)?,
                config,
                success: format!("refused at step {}: {repair}", repaired.steps.len()),
            });
        }
        Ok(jobs)
    }

    fn random_jobs(&self) -> Result<Vec<Job>> {
        let (program, config) = self.load(self.arguments.variant.as_deref())?;
        let job = |offset: u16| {
            let seed = u64::from(self.arguments.seed) + u64::from(offset);
            let execution = path::random(&program, seed, self.arguments.ticks)?;
            let script = translate::script(self.system, &execution)?;
            Ok(Job {
                title: format!("the random path with seed {seed}"),
                success: format!("conforms: seed {seed}, {} calls", script.count_calls()),
                script,
                config: config.clone(),
            })
        };
        self.arguments
            .random
            .into_iter()
            .flat_map(|paths| 0..paths)
            .map(job)
            .collect()
    }
}
