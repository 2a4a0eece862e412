//! A builder for variations of the study guide's baseline run (section 6.1).
//!
//! In the *baseline run*, client A acquires the lock and pauses, client B arrives and writes, and A then writes too late. An
//! experiment is one fixed execution, and not a search. A *tick* is the unit of time, and a *round* is one pass through a client's
//! program. The plan has a *course* for each client. A `Free` course gives only the client's arrival, pauses and rounds.

use std::sync::{LazyLock, OnceLock};

use fencepost_document::SpecError;
use fencepost_language::program::ClientId;
use fencepost_language::settings::Override;
use fencepost_loader::{Model, first};
use fencepost_schedule::{ClientSchedule, Execution, Pause, Plan, ScheduleFile, catalogue};
use fencepost_semantics::property::{Level, Property};

use super::StudyError;

/// The client that is paused.
pub const A: ClientId = ClientId(0);

/// The client that arrives during the pause.
pub const B: ClientId = ClientId(1);

static GUIDE: LazyLock<Result<ScheduleFile, SpecError>> =
    LazyLock::new(|| catalogue::resolve_built_in("study-guide").map_err(first));

/// The run of section 6.1 with changes. Ticks are absolute.
#[derive(Clone, Debug)]
pub struct Experiment {
    overrides: Vec<Override>,
    plan: Plan,
}

impl Experiment {
    /// The unmodified baseline run.
    ///
    /// # Errors
    /// If the built-in schedule is invalid.
    pub fn guide() -> Result<Experiment, StudyError> {
        static PLAN: OnceLock<Result<Plan, Vec<SpecError>>> = OnceLock::new();
        let file = file()?;
        let plan = PLAN.get_or_init(|| file.plan(&file.in_model(&[])?));
        Ok(Experiment {
            overrides: Vec::new(),
            plan: plan.clone()?,
        })
    }

    /// Overrides a model key.
    #[must_use]
    pub fn with(mut self, key: &str, value: impl ToString) -> Experiment {
        self.overrides
            .extend(Override::parse(&format!("{key}={}", value.to_string())));
        self
    }

    /// Sets A's pauses as half-open tick intervals. `None` never ends; empty intervals are dropped.
    #[must_use]
    pub fn a_paused(mut self, pauses: &[(u64, Option<u64>)]) -> Experiment {
        let stops = pauses.iter().map(|(from, to)| Pause {
            from: *from,
            to: *to,
        });
        if let ClientSchedule::Free(free) = &mut self.plan.courses[usize::from(A)] {
            free.pauses = stops.filter(|pause| pause.to != Some(pause.from)).collect();
        }
        self
    }

    /// Sets how many rounds A runs.
    #[must_use]
    pub fn a_rounds(mut self, rounds: u16) -> Experiment {
        if let ClientSchedule::Free(free) = &mut self.plan.courses[usize::from(A)] {
            free.rounds = rounds;
        }
        self
    }

    /// Sets B's arrival tick.
    #[must_use]
    pub fn b_arrives(mut self, tick: u64) -> Experiment {
        if let ClientSchedule::Free(free) = &mut self.plan.courses[usize::from(B)] {
            free.arrives = tick;
        }
        self
    }

    /// Removes B.
    #[must_use]
    pub fn without_b(mut self) -> Experiment {
        self.plan.courses[usize::from(B)] = ClientSchedule::Away;
        self
    }

    /// Ends the run before this tick.
    #[must_use]
    pub fn until(mut self, tick: u64) -> Experiment {
        self.plan.until = Some(tick);
        self
    }

    /// A's first pause, as a half-open tick interval.
    ///
    /// # Errors
    /// If A has no finite first pause.
    pub fn pause_of_a(&self) -> Result<(u64, u64), StudyError> {
        let missing = || StudyError::defect("A is not paused");
        match &self.plan.courses[usize::from(A)] {
            ClientSchedule::Free(free) => {
                let pause = free.pauses.first().ok_or_else(missing)?;
                Ok((pause.from, pause.to.ok_or_else(missing)?))
            }
            ClientSchedule::Away | ClientSchedule::Steps(_) => Err(missing()),
        }
    }

    /// The model it runs in.
    ///
    /// # Errors
    /// If a value does not fit the model.
    pub fn model(&self) -> Result<Model, StudyError> {
        Ok(file()?.in_model(&self.overrides)?)
    }

    /// Executes it.
    ///
    /// # Errors
    /// If the model does not allow it.
    pub fn run(&self) -> Result<Execution, StudyError> {
        // The guide's tables cover the grants of the lock and the effects on the data, but not whether a client believes that it
        // holds the lock.
        let is_monitored = |property: &Property| property.level() != Level::Beliefs;
        let properties = Property::ALL.into_iter().filter(is_monitored);
        Ok(Execution::watched(self.model()?, &self.plan, properties)?)
    }
}

fn file() -> Result<&'static ScheduleFile, StudyError> {
    GUIDE
        .as_ref()
        .map_err(|error| StudyError::from(error.clone()))
}
