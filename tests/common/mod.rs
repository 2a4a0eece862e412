//! Shared test fixtures: the study-guide model and small random models.

pub(crate) use fencepost_test_support::effort;

use std::sync::Arc;

use fencepost_catalogue as catalogue;
use fencepost_loader::{Fencing, Model, ModelFile, Override};
use fencepost_search::{
    Abort, Engine, Failure, Findings, Limits, Pass, Plain, Restart, Task, Until, driver,
};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckSet, Property};
use proptest::prelude::*;

/// Two clients that loop for ever, five servers, leases of ten ticks, any pause (study guide, 4).
pub(crate) fn study_guide(fencing: Fencing) -> Model {
    study_guide_with(&[&format!("resource.fencing={}", fencing.name())])
}

/// The study guide's model with these settings.
pub(crate) fn study_guide_with(settings: &[&str]) -> Model {
    let file = catalogue::get("study-guide").expect("it is in the catalogue");
    let set = settings
        .iter()
        .map(|set| Override::parse(set).expect("a setting"));
    file.model(None, &set.collect::<Vec<_>>())
        .expect("a valid model")
}

/// The model of a text.
pub(crate) fn model(text: &str) -> Model {
    let file = ModelFile::parse("test.toml", text);
    let file = file.unwrap_or_else(|errors| panic!("{}\n{text}", errors[0]));
    file.model(None, &[]).expect("a valid model")
}

/// Client names.
pub(crate) const NAMES: [&str; 4] = ["A", "B", "C", "D"];

/// The text of a short-form model.
pub(crate) fn short_form(lock: &str, clients: &str, fencing: Fencing, pauses: &str) -> String {
    format!(
        "name = \"test\"\nsummary = \"A model of a test\"\nsource = \"A test\"\n[lock]\n{lock}\n\
         token = \"counter\"\n{clients}[resource]\nfencing = \"{}\"\n[adversary]\npauses = {pauses}\n",
        fencing.name()
    )
}

/// `count` clients that acquire, read, write and release, each with the extra keys `more`.
pub(crate) fn workers(count: usize, more: &str) -> String {
    (0..count).map(|at| worker(at, more)).collect()
}

/// One such client, named by its index.
pub(crate) fn worker(at: usize, more: &str) -> String {
    client_text(NAMES[at], r#""read", "write", "release""#, more)
}

fn client_text(name: &str, program: &str, more: &str) -> String {
    format!("[[client]]\nname = \"{name}\"\nprogram = [\"acquire\", {program}]\n{more}")
}

/// Every tick variant of a [`effort::sample`] of the catalogue, with its name.
pub(crate) fn models_of_the_catalogue() -> Vec<(String, Model)> {
    let mut models = Vec::new();
    for (name, _) in effort::sample(catalogue::entries()) {
        let file = catalogue::get(name).expect("it is in the catalogue");
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).expect("a valid model");
            if model.program.timing.is_none() {
                models.push((format!("{name}, {}", variant.name), model));
            }
        }
    }
    assert!(
        models.len() >= effort::scale(15, 330),
        "only {} models",
        models.len()
    );
    models
}

/// Every built-in property that applies to this model.
pub(crate) fn applicable(model: &Model) -> impl Iterator<Item = Property> {
    let all = Property::ALL.into_iter();
    all.filter(|property| model.not_asked(*property).is_none())
}

/// The [`applicable`] properties, as a search takes them.
pub(crate) fn asked_of(model: &Model) -> CheckSet {
    applicable(model).collect()
}

/// The applicable safety properties.
pub(crate) fn violable(model: &Model) -> CheckSet {
    asked_of(model).filter(|check| !check.is_liveness())
}

/// The search task for these properties.
pub(crate) fn task(model: &Model, asked: CheckSet) -> Task {
    Task {
        program: Arc::clone(&model.program),
        asked,
    }
}

/// Limits a search to this many states.
pub(crate) fn max_states(states: usize) -> Limits {
    Limits {
        states: Some(states),
        ..Limits::default()
    }
}

/// The interpreter with the monitors of every applicable safety property.
pub(crate) fn checked(model: &Model) -> Product {
    Product::new(&model.program, violable(model))
}

/// Runs the driver as the command does, but through all states, so that counts can be compared.
pub(crate) fn search(
    engine: &dyn Engine,
    model: &Model,
    asked: CheckSet,
    limits: &Limits,
) -> Result<Findings, Failure> {
    driver::check_until(engine, &task(model, asked), Until::Complete, limits).map(|it| it.findings)
}

/// One pass of an engine; `None` if an abstraction was not enough.
pub(crate) fn try_pass(
    engine: &dyn Engine,
    pass: &Pass,
    limits: &Limits,
) -> Result<Option<Findings>, Failure> {
    match driver::run_pass(engine, pass, limits) {
        Ok(findings) => Ok(Some(findings)),
        Err(Abort::Failure(failure)) => Err(failure),
        Err(Abort::Restart(Restart::InexactRanks(_) | Restart::TooManyIds)) => Ok(None),
        Err(other) => panic!("{other:?}"),
    }
}

/// One pass of an engine, on a model that needs no other.
pub(crate) fn one_pass(
    engine: &dyn Engine,
    task: &Task,
    limits: &Limits,
) -> Result<Findings, Failure> {
    Ok(try_pass(engine, &Pass::new(task), limits)?.expect("the abstractions are exact"))
}

/// Explores the whole state space for every applicable property.
pub(crate) fn explore(model: &Model) -> Findings {
    search(&Plain, model, asked_of(model), &Limits::default()).expect("no runtime error")
}

/// The properties that a search found violated.
pub(crate) fn violated(outcome: &Findings) -> CheckSet {
    outcome.violations.keys().copied().collect()
}

/// A client of an arbitrary model.
#[derive(Clone, Debug)]
struct Client {
    program: &'static str,
    arrives: Option<u16>,
    rounds: Option<u16>,
    attempts: Option<u16>,
    pausable: bool,
}

impl Client {
    /// Its TOML keys other than name and program.
    fn more(&self) -> String {
        let number = |key: &str, number: Option<u16>| {
            number.map_or(String::new(), |number| format!("{key} = {number}\n"))
        };
        format!(
            "pausable = {}\n{}{}{}",
            self.pausable,
            number("arrives", self.arrives),
            number("rounds", self.rounds),
            number("attempts", self.attempts),
        )
    }
}

/// The parameters of a random model.
#[derive(Clone, Debug)]
struct Setup {
    servers: u8,
    ttl: u16,
    expires: bool,
    partial: bool,
    clients: Vec<Client>,
    fencing: Fencing,
    pauses: (Option<u16>, Option<u16>),
}

impl Setup {
    fn text(&self) -> String {
        let expiry = if self.expires { "clock" } else { "never" };
        let reach = if self.partial { "any" } else { "all" };
        let lock = format!(
            "servers = {}\nttl = {}\nexpiry = \"{expiry}\"\nreach = \"{reach}\"",
            self.servers, self.ttl
        );
        let clients = self.clients.iter().zip(NAMES);
        let clients: String = clients
            .map(|(client, name)| client_text(name, client.program, &client.more()))
            .collect();
        let bound = |bound: Option<u16>| bound.map_or("\"any\"".to_string(), |it| it.to_string());
        let (count, length) = self.pauses;
        let pauses = format!("{{ count = {}, length = {} }}", bound(count), bound(length));
        short_form(&lock, &clients, self.fencing, &pauses)
    }

    /// The model, if the parameters are compatible.
    fn model(&self) -> Option<Model> {
        let file = ModelFile::parse("test.toml", &self.text()).ok()?;
        file.model(None, &[]).ok()
    }
}

fn any_setup() -> impl Strategy<Value = Setup> {
    let lock = (
        1..=3_u8,
        1..=4_u16,
        any::<bool>(),
        prop::bool::weighted(0.2),
    );
    let clients = prop::collection::vec(any_client(), 1..=2);
    let rule = prop::sample::select(Fencing::ALL.to_vec());
    let pauses = (prop::option::of(0..=2_u16), prop::option::of(1..=4_u16));
    (lock, clients, rule, pauses).prop_map(
        |((servers, ttl, expires, partial), clients, fencing, pauses)| {
            let mut setup = Setup {
                servers,
                ttl,
                expires,
                partial,
                clients,
                fencing,
                pauses,
            };
            bound_partial_reach(&mut setup);
            setup
        },
    )
}

/// Small models of every kind: all rules, programs with every step.
pub(crate) fn any_model() -> impl Strategy<Value = Model> {
    any_setup().prop_filter_map("these do not go together", |setup| setup.model())
}

/// Random models in which every client has a bounded number of rounds.
pub(crate) fn any_bounded_model() -> impl Strategy<Value = Model> {
    any_setup().prop_filter_map("these do not go together", |mut setup| {
        for client in &mut setup.clients {
            client.rounds.get_or_insert(1);
        }
        setup.model()
    })
}

/// Models in which some clients have equal setups, and attempts may reach any servers.
pub(crate) fn any_symmetric_model() -> impl Strategy<Value = Model> {
    let partial = prop::bool::weighted(0.4);
    let others = prop::collection::vec(prop::bool::weighted(0.7), 1..=2);
    (any_setup(), partial, 2..=3_u8, others).prop_filter_map(
        "these do not go together",
        |(mut setup, partial, servers, twins)| {
            let first = setup.clients[0].clone();
            let other = setup.clients.pop().unwrap_or_else(|| first.clone());
            let others = twins.iter().map(|twin| if *twin { &first } else { &other });
            setup.clients = std::iter::once(&first).chain(others).cloned().collect();
            for client in &mut setup.clients {
                client.rounds.get_or_insert(1);
            }
            setup.ttl = setup.ttl.min(2);
            if partial {
                setup.partial = true;
                setup.servers = servers;
                for client in &mut setup.clients {
                    client.rounds = Some(1);
                    client.attempts = Some(1 + u16::from(servers < 3));
                }
            }
            setup.model()
        },
    )
}

fn any_client() -> impl Strategy<Value = Client> {
    let tail = prop::sample::select(vec![
        r#""read", "write", "release""#,
        r#""read", "write""#,
        r#""release""#,
        r#""read", "write", "write", "release""#,
        r#""read", "check", "write", "release""#,
        r#""read", "check-deadline", "write", "release""#,
        r#""seal", "read", "write", "release""#,
        r#""release", "read", "write""#,
    ]);
    let arrives = prop::option::of(0..=3_u16);
    let rounds = prop::option::of(1..=2_u16);
    (tail, arrives, rounds, any::<bool>()).prop_map(|(program, arrives, rounds, pausable)| Client {
        program,
        arrives,
        rounds,
        attempts: None,
        pausable,
    })
}

/// With partial reach the counters drift apart, and the space is finite only if attempts are bounded.
fn bound_partial_reach(setup: &mut Setup) {
    if setup.partial {
        setup.servers = setup.servers.min(2);
        for client in &mut setup.clients {
            client.rounds = Some(1);
            client.attempts = Some(2);
        }
    }
}
