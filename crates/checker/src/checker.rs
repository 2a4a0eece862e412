//! The builder that loads a model, configures a search and runs it.
//!
//! A *variant* is a named set of settings in a model file, with the results that it expects.
//! An *override* changes one setting, as `--set` does. A *job* is the code that handles a request, a
//! message or a scheduled run, described in one line.

use std::fmt::Display;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;
use std::time::Duration;

use fencepost_catalogue as catalogue;
use fencepost_check::{Backend, Mode, Options, Session};
use fencepost_document::SpecError;
use fencepost_loader::{CLIENT_COUNT, ModelFile, Override, in_applied_order, jobs};
use fencepost_search::{Fast, Limits};

use crate::{Clients, Error, PropertyId, Report};

/// The same limit as for `--threads` on the command line.
const MAX_THREADS: usize = 128;

/// A model and the options for checking it.
///
/// By default it checks every property that applies, on one thread and without limits. Options are validated when
/// the check runs. A search that hits a limit reports [`Verdict::Unknown`](crate::Verdict::Unknown) for each
/// property that it has not found violated.
#[derive(Clone, Debug)]
#[must_use = "nothing is checked until `run` is called"]
#[non_exhaustive]
pub struct Checker {
    file: ModelFile,
    variant: Option<String>,
    jobs: Vec<String>,
    overrides: Vec<String>,
    properties: Vec<PropertyId>,
    engine: Fast,
    limits: Limits,
}

impl Checker {
    /// Loads a model file, and the code files that it names.
    ///
    /// # Errors
    /// If a file is unreadable or the model is invalid.
    pub fn from_file(path: impl AsRef<Path>) -> Result<Checker, Error> {
        Checker::new(ModelFile::read(path.as_ref()))
    }

    /// Loads a model from its text. Diagnostics and reports use `file_name` to refer to it.
    ///
    /// # Errors
    /// If the model is invalid.
    pub fn from_toml(file_name: &str, text: &str) -> Result<Checker, Error> {
        Checker::new(ModelFile::parse(file_name, text))
    }

    /// Loads a built-in model, such as `"redlock"`.
    ///
    /// # Errors
    /// If the name is not one of [`Checker::catalogue`].
    pub fn from_catalogue(name: &str) -> Result<Checker, Error> {
        let text = catalogue::text(name).map_err(Error::input)?;
        Checker::new(catalogue::parse(name, text))
    }

    /// Checks one job, like `--job`, under an ideal lock, which does not stand for any particular
    /// lock service. [`job`](Checker::job) adds more jobs.
    ///
    /// # Errors
    /// If the line is invalid.
    pub fn from_job(line: &str) -> Result<Checker, Error> {
        let checker = Checker::new(ModelFile::ideal_lock())?.job(line);
        jobs::read_jobs(&jobs::option(&checker.jobs).entry().node).map_err(Error::input)?;
        Ok(checker)
    }

    /// The names of the built-in models.
    pub fn catalogue() -> impl Iterator<Item = &'static str> {
        catalogue::entries().iter().map(|(name, _)| *name)
    }

    fn new(file: Result<ModelFile, Vec<SpecError>>) -> Result<Checker, Error> {
        Ok(Checker {
            file: file.map_err(Error::input)?,
            variant: None,
            jobs: Vec::new(),
            overrides: Vec::new(),
            properties: Vec::new(),
            engine: Fast::default(),
            limits: Limits::default(),
        })
    }

    /// The names of the model's variants.
    pub fn variants(&self) -> impl Iterator<Item = &str> {
        self.file.variants.iter().map(|variant| &*variant.name)
    }

    /// Selects a variant, like `--variant`.
    pub fn variant(mut self, name: &str) -> Checker {
        self.variant = Some(name.to_owned());
        self
    }

    /// Overrides a value of the model or variant, like `--set key=value`.
    pub fn set(mut self, key: &str, value: impl Display) -> Checker {
        self.overrides.push(format!("{key}={value}"));
        self
    }

    /// Adds a job, like `--job`. If the loaded file lists jobs, the added jobs replace them. Any
    /// other model is treated as the lock that the jobs use.
    pub fn job(mut self, line: &str) -> Checker {
        self.jobs.push(line.to_owned());
        self
    }

    /// Sets the number of identical clients, like `--clients`. With [`Clients::Any`],
    /// [`Report::clients`] says which verdicts apply to any number of clients.
    pub fn clients(self, clients: impl Into<Clients>) -> Checker {
        self.set(CLIENT_COUNT, clients.into())
    }

    /// Checks only this property, like `--property`. Call it again to add others.
    ///
    /// It takes a [`Property`](crate::Property) or a name, such as `"starvation"` or one that the model declares.
    pub fn property(mut self, property: impl Into<PropertyId>) -> Checker {
        self.properties.push(property.into());
        self
    }

    /// Sets the number of search threads, 1 to 128. The result of a complete search does not depend on it.
    pub fn threads(mut self, count: usize) -> Checker {
        self.engine.threads = count;
        self
    }

    /// Stops each search after this many distinct states.
    pub fn max_states(mut self, count: usize) -> Checker {
        self.limits.states = Some(count);
        self
    }

    /// Stops a search when the whole process needs more than this many bytes.
    pub fn max_memory(mut self, bytes: usize) -> Checker {
        self.limits.memory = Some(bytes);
        self
    }

    /// Stops the check of each variant after this time, which its searches share.
    pub fn timeout(mut self, timeout: Duration) -> Checker {
        self.limits.time = Some(timeout);
        self
    }

    /// Stops the search when another thread sets `flag`.
    pub fn cancel_on(mut self, flag: Arc<AtomicBool>) -> Checker {
        self.limits.interrupt = Some(flag);
        self
    }

    /// Checks the model, with the selected variant and overrides. After a violation, it also searches for a fix.
    ///
    /// # Errors
    /// If an option is wrong or the search fails; see [`ErrorKind`](crate::ErrorKind).
    pub fn run(&self) -> Result<Report, Error> {
        Ok(self.check(Mode::Configuration)?.remove(0))
    }

    /// Checks each variant against its `expect` table, like `fencepost check MODEL`.
    ///
    /// There is at least one report: a model without variants is checked as it is. Variants to which none of the
    /// requested properties applies are left out.
    ///
    /// # Errors
    /// In the same cases as [`run`](Checker::run), and also if a variant, an override or a job is
    /// set.
    pub fn run_variants(&self) -> Result<Vec<Report>, Error> {
        if self.variant.is_some() || !self.overrides.is_empty() || !self.jobs.is_empty() {
            return Err(Error::option(
                "`run_variants` checks all variants as the file defines them; to use `variant` \
                 or `set`, call `run` instead",
            ));
        }
        self.check(Mode::Automatic)
    }

    fn check(&self, mode: Mode) -> Result<Vec<Report>, Error> {
        let jobs = (!self.jobs.is_empty()).then(|| Ok(jobs::option(&self.jobs)));
        let overrides =
            (jobs.into_iter()).chain(self.overrides.iter().map(|set| Override::parse(set)));
        let options = Options {
            mode,
            variant: self.variant.clone(),
            set: in_applied_order(overrides.collect::<Result<_, _>>().map_err(Error::input)?),
            property: self.properties.clone(),
            ..Options::default()
        };
        // The first closure starts the search session. The second closure receives intermediate
        // results, which this API does not show.
        let (reports, _) =
            fencepost_pipeline::check(&[&self.file], &options, |_| self.session(), |_, _| Ok(()))
                .map_err(Error::pipeline)?;
        let of_jobs = reports
            .jobs
            .into_iter()
            .map(|check| Ok(Report::of_jobs(check)));
        of_jobs
            .chain(reports.checks.into_iter().map(Report::of_model))
            .collect()
    }

    fn session(&self) -> Result<Session, Error> {
        if !(1..=MAX_THREADS).contains(&self.engine.threads) {
            return Err(Error::option(format!(
                "`threads` must be between 1 and {MAX_THREADS}"
            )));
        }
        Ok(Session {
            limits_per_check: Some(self.limits.clone()),
            ..Session::new(Backend::Fast(self.engine), &self.limits)
        })
    }
}
