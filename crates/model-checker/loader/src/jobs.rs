//! Loads a file that lists `jobs`, each in one line such as `on request: lock; read row; write row; unlock`.
//!
//! The file has variants and options as a model file does, but loading it gives a [`JobSet`] instead of a model.

use fencepost_document::fields::{Field, Fields};
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::wording::{did_you_mean, quoted};
use fencepost_document::{Errors, Location, SourceText, SpecError};
use fencepost_job_line::{Design, Fault, Harm, Harms, Job, LineError};
use fencepost_language::settings::client::MAX_CLIENTS;
use fencepost_language::settings::{Override, overrides};
use fencepost_semantics::property::PropertyId;
use serde_json::json;

use crate::code::Source;
use crate::common_keys::{self as common, CLIENT_COUNT};
use crate::file_format::FORMATS;
use crate::key::{Key, array, key, number, one_of, table, words};
use crate::keys;
use crate::settings::derived;

/// The key that `--job` sets.
pub const JOBS: &str = "jobs";

/// The built-in model that `--job` changes, unless a file of jobs is named.
pub const IDEAL_LOCK: &str = "ideal-lock";

/// The TOML text of the built-in model `ideal-lock`.
pub const IDEAL_LOCK_TEXT: &str =
    "# Jobs under an ideal lock, whose holder can lose it at any time. `--job` replaces them.
name = \"ideal-lock\"
jobs = [\"on request: lock; read row; write row; unlock\"]
";

/// One configuration of a file of jobs.
#[derive(Clone, Debug)]
pub struct JobSet {
    /// The jobs, the faults and the number of workers.
    pub design: Design,
    /// Where the value of `jobs` is, in a file or in an option.
    pub place: Location,
    /// Whether the user has set the number of workers.
    pub has_exact_workers: bool,
    /// The properties of `require`, or else all properties.
    pub required: Harms,
    /// The properties of `accept`.
    pub accepted: Harms,
    /// What the lines must still say. Jobs with an omission cannot pass.
    pub omissions: Vec<SpecError>,
    /// Whether an omission is a word that probably has another meaning than its author has intended.
    /// No verdict would be about the user's job then.
    pub is_ambiguous: bool,
}

/// The properties of jobs among these properties.
pub fn harms<'a>(properties: impl IntoIterator<Item = &'a PropertyId>) -> Harms {
    properties
        .into_iter()
        .filter_map(|id| Harm::named(id.name()))
        .collect()
}

/// The error of every command that needs a model, but gets jobs.
#[must_use]
pub fn not_a_model() -> SpecError {
    SpecError::new("this command needs a model, and jobs cannot be turned into a model")
        .note(
            "only `check`, `explore` and `run` accept jobs, because a model cannot express \
             the rule that decides whether a job is safe",
        )
        .help([
            "docs/examples/job-with-a-branch.toml shows how to write a job as an ordinary model",
        ])
}

pub(crate) const CLIENTS: &str = "clients";
const LOCK: &str = "lock";

/// The key that turns the other faults off.
pub const ONLY_FAULT: &str = "only-fault";

/// The value of `only-fault` for no fault.
const NO_FAULT: &str = "none";

/// The keys that `--set` accepts for jobs.
const KEYS: &[Key] = &[
    common::NAME,
    common::SUMMARY,
    common::SOURCE,
    key(JOBS, r#"["on request: lock; read row; write row; unlock"]"#)
        .about("The jobs, each as a trigger and its steps.")
        .takes(|| array(words())),
    key(CLIENTS, "3")
        .about(
            "The number of workers. By default, Fencepost checks 2 workers, or as many as \
             the jobs need, and then tries one more worker in a search with a small limit.",
        )
        .takes(|| json!({ "type": "integer", "minimum": 2, "maximum": MAX_CLIENTS })),
    key(ONLY_FAULT, r#"["lost-lock", "crash"]"#)
        .about("The faults that can happen. By default, all faults can happen.")
        .takes(
            || json!({ "anyOf": [words(), array(one_of(fault_words().map(|(word, _)| word)))] }),
        ),
    common::REQUIRE,
    common::ACCEPT,
];

const LOCK_KEYS: &[Key] = &[
    key("model", r#""lease""#)
        .about("The name of a lock in the catalogue, or the path of a model file.")
        .takes(words),
    key("variant", r#""defaults""#)
        .about("A variant of that model.")
        .takes(words),
    key("set", r#"{ ttl = "30s", work = "20s" }"#)
        .about("The settings of the lock. The keys are the same as for `--set`.")
        .takes(|| json!({ "type": "object" })),
];

pub(crate) fn all_keys() -> Vec<Key> {
    let others = [
        key(LOCK, r#"{ model = "lease", set = { ttl = "30s" } }"#)
            .about(
                "The lock that the jobs really use. The report then says which faults make a \
                 worker lose this lock.",
            )
            .takes(|| json!({ "anyOf": [words(), table(LOCK_KEYS, &["model"])] })),
        common::FORMAT.takes(|| number(&FORMATS)),
        common::VARIANTS.takes(|| array(table(keys::VARIANT, &["name"]))),
    ];
    [KEYS, &others].concat()
}

pub(crate) fn schema() -> serde_json::Value {
    table(&all_keys(), &["name", JOBS])
}

/// Whether the document is a file of jobs. The misspelling `job` counts too, so that the error names it.
pub(crate) fn is_form(root: &Node) -> bool {
    [JOBS, "job"].iter().any(|key| root.entry(key).is_some())
}

/// Whether an override concerns the jobs, and not a lock that is named beside them.
#[must_use]
pub fn is_key(key: &str) -> bool {
    key == CLIENT_COUNT || KEYS.iter().any(|known| known.name == key)
}

/// The override of `--job`, whose errors point into each line.
#[must_use]
pub fn option(lines: &[String]) -> Override {
    let node = |line: &String| Node {
        value: Value::Text(line.clone()),
        place: Location::new(&SourceText::argument("--job", line), 0..line.len()),
    };
    let list = Value::List(lines.iter().map(node).collect());
    let written = Override::new(JOBS, &list.written());
    Override::of_entry(&derived(written.entry(), JOBS, list))
}

/// Applies one setting to a file of jobs. `layer` says where the setting comes from, such as a variant or an option.
pub(crate) fn apply(root: &mut Node, entry: &Entry, layer: usize) -> Result<(), SpecError> {
    if !is_key(&entry.key) {
        let title = format!("{} is not a setting of jobs", quoted(&entry.key));
        let error = SpecError::at(&entry.key_place, title, "unknown key");
        let typo = did_you_mean(&entry.key, KEYS.iter().map(|known| known.name));
        let lock = "durations are settings of a lock, so to set a duration, name the lock, as \
             in `fencepost check LOCK --job …`";
        return Err(error.help([typo.unwrap_or(lock.into())]));
    }
    let mut entry = entry.clone().in_layer(layer);
    if entry.key == CLIENT_COUNT {
        CLIENTS.clone_into(&mut entry.key);
        entry.node.value = entry.node.whole().map_or(entry.node.value, Value::Whole);
    }
    if let Some(table) = root.table_mut() {
        table.put(entry);
    }
    Ok(())
}

/// Reads the value of `jobs`, which is a list of lines or a single line.
///
/// # Errors
/// The first mistake, with its place in the line.
pub fn read_jobs(node: &Node) -> Result<Vec<Job>, SpecError> {
    let nodes = line_nodes(node);
    if nodes.is_empty() {
        return Err(jobs_field(node).must_be("a list of at least one job"));
    }
    let lines = nodes.iter().map(|line| jobs_field(line).text());
    fencepost_job_line::parse(&lines.collect::<Result<Vec<_>, _>>()?)
        .map_err(|error| located(nodes, error))
}

/// The errors that `find` reports about valid lines.
pub(crate) fn errors_in_lines(node: &Node, find: fn(&[&str]) -> Vec<LineError>) -> Vec<SpecError> {
    let nodes = line_nodes(node);
    let found = find(&Vec::from_iter(nodes.iter().filter_map(Node::text)));
    found
        .into_iter()
        .map(|error| located(nodes, error))
        .collect()
}

fn jobs_field(node: &Node) -> Field<'_> {
    Field {
        path: JOBS.into(),
        node,
    }
}

fn line_nodes(node: &Node) -> &[Node] {
    node.list().unwrap_or(std::slice::from_ref(node))
}

fn located(lines: &[Node], error: LineError) -> SpecError {
    let place = Source::of_string(&lines[error.line].place).place(&error.span);
    SpecError::at(&place, error.title, "").help([error.help])
}

/// The key `lock` of a file of jobs.
pub struct NamedLock<'a> {
    /// A name of the catalogue, or a path.
    pub model: Field<'a>,
    /// The variant of the lock's model.
    pub variant: Option<&'a str>,
    /// The settings to apply to the lock's model, from the key `lock.set`.
    pub set: Vec<Override>,
}

pub(crate) fn named_lock(root: &Node) -> Result<Option<NamedLock<'_>>, Vec<SpecError>> {
    let Some(Entry { node, .. }) = root.entry(LOCK).filter(|_| is_form(root)) else {
        return Ok(None);
    };
    if node.text().is_some() {
        return Ok(Some(NamedLock {
            model: Field {
                path: LOCK.into(),
                node,
            },
            variant: None,
            set: Vec::new(),
        }));
    }
    let mut errors = Errors::default();
    let fields = errors.fields(LOCK, LOCK, node, LOCK_KEYS);
    let fields = errors.unless(|| fields)?.ok_or_else(Vec::new)?;
    let read = || {
        let entries = fields.optional("set").map(|set| overrides::settings(&set));
        Ok(Some(NamedLock {
            model: fields.required("model")?,
            variant: fields
                .optional("variant")
                .map(|field| field.text())
                .transpose()?,
            set: entries
                .transpose()?
                .iter()
                .flatten()
                .map(Override::of_entry)
                .collect(),
        }))
    };
    read().map_err(|error| vec![error])
}

/// Reads the jobs, the faults and the number of workers.
pub(crate) fn design(fields: &Fields<'_>) -> Result<Design, SpecError> {
    fields.required("name")?.kebab_case()?;
    let jobs = read_jobs(fields.required(JOBS)?.node)?;
    let most = u16::try_from(MAX_CLIENTS).unwrap_or(u16::MAX);
    let workers = fields.optional(CLIENTS).map(|field| field.whole(2..=most));
    let possible = Fault::possible(&jobs);
    let mut faults = possible.clone();
    if let Some(field) = fields.optional(ONLY_FAULT) {
        faults = named_faults(&field)?;
        if !faults.iter().all(|fault| possible.contains(fault)) {
            return Err(field.error(
                "includes `redelivery`, but that fault needs a job that runs `on message`",
            ));
        }
    }
    Ok(Design {
        workers: workers
            .transpose()?
            .map_or_else(|| Design::usual_workers(&jobs), usize::from),
        jobs,
        faults,
    })
}

/// The value of `only-fault` that turns all other faults off.
#[must_use]
pub fn only_fault(faults: &[Fault]) -> String {
    match faults {
        [] => NO_FAULT.to_owned(),
        _ => Vec::from_iter(faults.iter().map(|fault| fault.word())).join(","),
    }
}

/// The choices of `only-fault`.
fn fault_words() -> impl Iterator<Item = (&'static str, Option<Fault>)> {
    let faults = Fault::ALL.map(|fault| (fault.word(), Some(fault)));
    [(NO_FAULT, None)].into_iter().chain(faults)
}

/// Reads `"crash"`, `"crash,lost-lock"` or a list.
fn named_faults(field: &Field<'_>) -> Result<Vec<Fault>, SpecError> {
    let (choices, mut named) = (Vec::from_iter(fault_words()), Vec::new());
    for node in &field.items() {
        named.extend(
            Field {
                path: field.path.clone(),
                node,
            }
            .choice(&choices)?,
        );
    }
    Ok(Fault::ALL
        .into_iter()
        .filter(|fault| named.contains(fault))
        .collect())
}
