//! Loads a schedule from TOML, validates it against its model and builds its [`Plan`].
//!
//! A *schedule* prescribes the order of the steps and faults in one execution, which `fencepost run` executes. It has one of three
//! forms:
//!
//! - It says when each client arrives, steps and pauses, and lists other events under `happens`. This form becomes a plan, whose
//!   `courses` are the schedules of the clients.
//! - It lists every event in a `path` and a `loop`, as a saved counterexample does (see `path.rs`).
//! - It lists the steps of jobs, if its model has jobs (see `jobs/`).
//!
//! An *override* is a setting that changes the model, as `--set` does.

use std::path::Path;

use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::{Entry, Node};
use fencepost_document::text::SourceText;
use fencepost_document::wording::{listed, quoted};
use fencepost_document::{Errors, Location, SpecError, read, toml};
use fencepost_language::program::{ClientId, Program};
use fencepost_language::settings::client::tables;
use fencepost_language::settings::{Override, file_kind, overrides};
use fencepost_loader::jobs::JobSet;
use fencepost_loader::{Arrival, Model, ModelFile};
use fencepost_trace::time::{instant, short};

use crate::client::{self, ParsedClient};
use crate::locations::{ClientLocations, Locations};
use crate::path::EventPath;
use crate::plan::{ClientSchedule, Plan, ScheduledEvent};
use crate::{Execution, jobs, keys, migration, model, time};

/// A schedule that has been read and checked against its model.
#[derive(Clone, Debug)]
pub struct ScheduleFile {
    /// The path or name shown in diagnostics.
    pub origin: String,
    /// A one-line description.
    pub summary: Option<String>,
    /// A citation for the scenario.
    pub source: Option<String>,
    /// The model it runs in.
    pub model: ModelFile,
    variant: Option<String>,
    /// The entries of the file's `set` table, which change the model.
    set: Vec<Entry>,
    /// The whole file. Its steps are parsed again for each model, because overrides can change the model.
    document: Node,
}

impl ScheduleFile {
    /// Reads a schedule file. Paths in it are relative to its directory.
    ///
    /// # Errors
    /// If the file or its model is unreadable or invalid.
    pub fn read(path: &Path) -> Result<ScheduleFile, Vec<SpecError>> {
        let text = read::text(path, "the schedule").map_err(|error| vec![error])?;
        let directory = path.parent().unwrap_or(Path::new(""));
        ScheduleFile::parse(&path.display().to_string(), &text, Some(directory))
    }

    /// Parses a schedule; `origin` names it in diagnostics. Without a directory, its model must be built in.
    ///
    /// # Errors
    /// As [`ScheduleFile::read`].
    pub fn parse(
        origin: &str,
        text: &str,
        directory: Option<&Path>,
    ) -> Result<ScheduleFile, Vec<SpecError>> {
        let document = toml::parse(&SourceText::file(origin, text)).map_err(|error| vec![error])?;
        file_kind::no_model(&document).map_err(|error| vec![error])?;
        let mut errors = Errors::default();
        let Some(fields) = fields(&document, &mut errors) else {
            return Err(errors.sorted());
        };
        let mut words = |key| {
            let words = fields
                .optional(key)
                .map(|field| field.text().map(String::from));
            errors.take(words.transpose()).flatten()
        };
        let (summary, source, variant) = (words("summary"), words("source"), words("variant"));
        let set = fields.optional("set");
        let set = errors.take(set.map_or(Ok(Vec::new()), |set| overrides::settings(&set)));
        let model = errors.take(fields.required("model"));
        let model = model.map(|field| model::read(&field, directory));
        let (Some(Ok(model)), Some(set)) = (&model, &set) else {
            errors.extend(model.and_then(Result::err).unwrap_or_default());
            return Err(errors.sorted());
        };
        if let Some((name, field)) = variant.as_ref().zip(fields.optional("variant"))
            && model.variant(name).is_err()
        {
            let names = || model.variants.iter().map(|it| &it.name);
            let title = format!("the model has no variant {}", quoted(name));
            let error = SpecError::at(&field.node.place, title, "unknown variant");
            let known = names()
                .next()
                .map(|_| format!("its variants are {}", listed(names(), "and")));
            errors.push(error.help(known));
            return Err(errors.sorted());
        }
        let file = ScheduleFile {
            origin: origin.to_string(),
            summary,
            source,
            model: model.clone(),
            variant,
            set: set.clone(),
            document: document.clone(),
        };
        // The steps are parsed once now, only to report their errors.
        let valid = if file.model.has_jobs() {
            file.job_set(&[])
                .and_then(|_| jobs::entries(&fields).map(drop))
        } else {
            file.in_model(&[])
                .and_then(|model| match file.path(&model)? {
                    Some(_) => Ok(()),
                    None => file.plan(&model).map(drop),
                })
        };
        errors.extend(valid.err().unwrap_or_default());
        errors.unless(|| file)
    }

    /// Builds the model, applying the schedule's `variant`, its `set` and then `overrides`.
    ///
    /// # Errors
    /// If a setting is invalid for the model.
    pub fn in_model(&self, overrides: &[Override]) -> Result<Model, Vec<SpecError>> {
        match self.variant() {
            None => self.model.of_schedule(&self.set, overrides),
            variant => {
                let overrides = self.overrides(overrides).map_err(|error| vec![error])?;
                self.model.model(variant, &overrides)
            }
        }
    }

    /// Like [`ScheduleFile::in_model`], for a model that has jobs.
    ///
    /// # Errors
    /// If a setting is invalid for the jobs.
    pub fn job_set(&self, overrides: &[Override]) -> Result<JobSet, Vec<SpecError>> {
        let own = self.set.iter().map(Override::of_entry);
        let mut all = Vec::from_iter(
            own.filter(|own| overrides.iter().all(|given| given.key() != own.key())),
        );
        all.extend_from_slice(overrides);
        self.model.jobs(self.variant(), &all)
    }

    /// Executes the schedule with these jobs, and then continues without faults until all workers have ended.
    ///
    /// # Errors
    /// If the jobs do not allow the schedule.
    pub fn run_jobs(&self, jobs: &JobSet) -> Result<fencepost_job::Execution, Vec<SpecError>> {
        let mut errors = Errors::default();
        let fields = fields(&self.document, &mut errors).ok_or_else(|| errors.sorted())?;
        jobs::run(&jobs.design, &jobs::entries(&fields)?).map_err(|error| vec![error])
    }

    fn path(&self, model: &Model) -> Result<Option<EventPath>, Vec<SpecError>> {
        // Unknown keys are reported when the file is parsed.
        let fields = fields(&self.document, &mut Errors::default());
        let mut errors = Errors::default();
        let path = fields.and_then(|it| EventPath::read(&it, &model.program, &mut errors));
        errors.unless(|| path)
    }

    /// Builds the plan for a model from [`ScheduleFile::in_model`].
    ///
    /// # Errors
    /// All errors that can be found without running the plan. Only execution shows whether the model allows the plan. A schedule with
    /// a `path` does not have a plan.
    pub fn plan(&self, model: &Model) -> Result<Plan, Vec<SpecError>> {
        Ok(self.plan_with_locations(model)?.0)
    }

    /// Executes the schedule.
    ///
    /// # Errors
    /// If an override is invalid, or the model does not allow the schedule.
    pub fn run(&self, overrides: &[Override]) -> Result<Execution, Vec<SpecError>> {
        let model = self.in_model(overrides)?;
        self.run_in(model.clone()).or_else(|errors| {
            // If a built-in model has gained a choice since a path was saved, the path's entries have other numbers. So the path is
            // also tried with each setting that removes such a choice.
            let earlier = migration::without_added_choices(&self.model)
                .filter(|_| self.has_path())
                .filter_map(|setting| self.in_model(&[&[setting], overrides].concat()).ok());
            // A connection that is full of messages disables events, so the schedule may only need larger connections. The first of
            // these models is the model that has just failed.
            let larger = model.with_growing_links().skip(1);
            larger
                .chain(earlier)
                .find_map(|model| self.run_in(model).ok())
                .ok_or(errors)
        })
    }

    fn run_in(&self, model: Model) -> Result<Execution, Vec<SpecError>> {
        if let Some(path) = self.path(&model)? {
            return path.run(model).map_err(|error| vec![error]);
        }
        let (plan, locations) = self.plan_with_locations(&model)?;
        Execution::of(model.clone(), &plan)
            .map_err(|obstacle| vec![locations.diagnostic(&obstacle, &model)])
    }

    /// The schedule's `set` as overrides, followed by `overrides`.
    ///
    /// # Errors
    /// Never for a file that has been parsed.
    pub fn overrides(&self, overrides: &[Override]) -> Result<Vec<Override>, SpecError> {
        let own = self.set.iter().map(|entry| {
            let place = &entry.node.place;
            let value = &place.text().content[place.span()];
            Override::parse(&format!("{}={value}", entry.key))
        });
        own.chain(overrides.iter().cloned().map(Ok)).collect()
    }

    fn plan_with_locations(&self, model: &Model) -> Result<(Plan, Locations), Vec<SpecError>> {
        let mut errors = Errors::default();
        let Some(fields) = fields(&self.document, &mut errors) else {
            return Err(errors.sorted());
        };
        // The earliest time that `until` accepts is 1.
        let until = fields
            .optional("until")
            .map(|field| time::read(&field, 1, &model.program));
        let mut plan = Plan {
            order: order(fields.optional("first").as_ref(), model, &mut errors),
            courses: vec![ClientSchedule::Away; model.program.clients.len()],
            happens: Vec::new(),
            until: errors.take(until.transpose()).flatten(),
        };
        // Absent clients have no location of their own.
        let nowhere = ClientLocations::new(&self.document.place);
        let mut locations = Locations {
            file: self.document.place.clone(),
            clients: vec![nowhere; model.program.clients.len()],
            happens: Vec::new(),
        };
        if let Some(field) = fields.optional("happens") {
            let nodes = errors.take(field.list("events, as in `[\"3 store crashes\"]`"));
            for node in nodes.unwrap_or_default() {
                let entry = time::entry(node, "an event", "3 store crashes", &model.program);
                if let Some((tick, what)) = errors.take(entry) {
                    plan.happens.push(ScheduledEvent { tick, what });
                    locations.happens.push(node.place.clone());
                }
            }
        }
        // A schedule must have `client`, or `happens` if the model does not have clients.
        let written = if model.program.clients.is_empty() {
            errors
                .take(fields.required("happens"))
                .and(fields.optional("client"))
        } else {
            errors.take(fields.required("client"))
        };
        let written = written.map(|field| clients(&field, model, &mut errors));
        for written in written.unwrap_or_default() {
            let client = usize::from(written.client);
            plan.courses[client] = written.schedule;
            locations.clients[client] = written.locations;
        }
        check_until(&model.program, &plan, &locations, &mut errors);
        errors.unless(|| (plan, locations))
    }

    /// Whether the schedule lists every event, as a saved counterexample does.
    #[must_use]
    pub fn has_path(&self) -> bool {
        ["path", "loop"]
            .into_iter()
            .any(|key| self.document.entry(key).is_some())
    }

    /// The variant of the model, if the file names one.
    #[must_use]
    pub fn variant(&self) -> Option<&str> {
        self.variant.as_deref()
    }
}

fn fields<'a>(document: &'a Node, errors: &mut Errors) -> Option<Fields<'a>> {
    errors.fields("", "the schedule", document, keys::SCHEDULE)
}

fn clients(field: &Field<'_>, model: &Model, errors: &mut Errors) -> Vec<ParsedClient> {
    let Some(nodes) = errors.take(tables(field, "client")) else {
        return Vec::new();
    };
    if nodes.is_empty() {
        errors.push(field.must_be("a list of at least one client"));
    }
    let mut all: Vec<ParsedClient> = Vec::new();
    for node in nodes {
        let Some(written) = client::read(node, model, errors) else {
            continue;
        };
        if let Some(other) = all.iter().find(|other| other.client == written.client) {
            let name = quoted(model.client_name(written.client));
            let title = format!("the schedule lists client {name} twice");
            let error = SpecError::at(&written.name, title, "listed again here");
            errors.push(error.beside(&other.name, "first listed here"));
        }
        all.push(written);
    }
    // A client that failed to parse would be reported as missing.
    if all.len() == nodes.len() {
        errors.take(check_required_clients(&all, field, model));
    }
    all
}

/// A client with a fixed arrival time in the model must appear in the schedule.
fn check_required_clients(
    all: &[ParsedClient],
    field: &Field<'_>,
    model: &Model,
) -> Result<(), SpecError> {
    let is_missing = |client: &ClientId| {
        matches!(model.arrives(*client), Arrival::At(_))
            && all.iter().all(|written| written.client != *client)
    };
    let Some(client) = model.client_ids().find(is_missing) else {
        return Ok(());
    };
    let name = model.client_name(client);
    let title = format!("the schedule says nothing about client {}", quoted(name));
    Err(SpecError::at(
        &field.node.place,
        title,
        "this client is missing from the list",
    )
    .note("the model gives this client a fixed arrival time, so it must take part")
    .help([format!(
        "add a `[[client]]` of this name, or set `\"client.{name}.arrives\" = \"any\"`"
    )]))
}

/// The order in which the clients act within a tick: the clients that `first` names, and then the others in the order of the model.
fn order(field: Option<&Field<'_>>, model: &Model, errors: &mut Errors) -> Vec<ClientId> {
    let nodes = field.map(|field| (&field.path, field.list("names of clients")));
    let mut order: Vec<ClientId> = Vec::new();
    if let Some((path, nodes)) = nodes {
        for node in errors.take(nodes).unwrap_or_default() {
            let path = path.clone();
            let client = errors.take(client::named(&Field { path, node }, model));
            if let Some(client) = client.filter(|client| order.contains(client)) {
                let title = format!("`first` lists {} twice", model.client_name(client));
                errors.push(SpecError::at(&node.place, title, "remove this duplicate"));
            }
            order.extend(client.filter(|client| !order.contains(client)));
        }
    }
    let others = model.client_ids().filter(|client| !order.contains(client));
    let others: Vec<_> = others.collect();
    order.extend(others);
    order
}

/// Rejects entries at or after `until`, which would otherwise be ignored.
fn check_until(program: &Program, plan: &Plan, locations: &Locations, errors: &mut Errors) {
    let Some(until) = plan.until else {
        return;
    };
    let happens = plan.happens.iter().zip(&locations.happens);
    let late = happens.filter(|(entry, _)| entry.tick >= until);
    for (entry, place) in late {
        errors.push(never_reached(program, entry.tick, until, place));
    }
    for (schedule, locations) in plan.courses.iter().zip(&locations.clients) {
        let late = match schedule {
            ClientSchedule::Away => None,
            ClientSchedule::Free(free) => {
                let pauses = free.pauses.iter().zip(&locations.pauses);
                let late = pauses.filter(|(pause, _)| pause.from >= until);
                late.map(|(pause, place)| (pause.from, place)).next()
            }
            ClientSchedule::Steps(steps) => {
                let steps = steps.iter().zip(&locations.steps);
                let late = steps.filter(|(step, _)| step.tick >= until);
                late.map(|(step, place)| (step.tick, place)).next()
            }
        };
        if let Some((tick, place)) = late {
            errors.push(never_reached(program, tick, until, place));
        }
    }
}

fn never_reached(program: &Program, tick: u64, until: u64, place: &Location) -> SpecError {
    let title = format!(
        "{} is not before the end of the run, `until = {}`",
        instant(program, tick),
        short(program, until)
    );
    SpecError::at(place, title, "the run ends before this can happen")
}
