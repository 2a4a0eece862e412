//! The built-in models: the files of `models/` and its directories, embedded at compile time.

use fencepost_document::SpecError;
use fencepost_document::help::Help;
use fencepost_document::wording::{ask_if_meant, did_you_mean, quoted};
use fencepost_loader::ModelFile;
use fencepost_loader::jobs::{IDEAL_LOCK, IDEAL_LOCK_TEXT};
use fencepost_loader::origin::BUILT_IN;

/// Passes the names of all built-in models, grouped by directory, to the macro `$with`. The names are in reading order: real
/// systems, questions of the study guide, reported bugs, and algorithms.
macro_rules! catalogue {
    ($with:ident) => {
        $with! {
            "": [
                "study-guide",
                "redlock",
                "redis-single",
                "redis-failover",
                "chubby",
                "zookeeper",
                "etcd-mutex",
                "etcd-election",
                "kafka-leader",
                "kafka-producer",
                "hdfs-qjm",
                "s3-conditional-writes",
                "redis-raft",
                "consul",
                "kubernetes-lease",
                "dynamodb-lock-client",
                "hazelcast-fenced-lock",
                "postgres-locks",
                "shedlock",
                "terraform-state",
                "redisson",
                "patroni",
                "lease",
            ],
            "study/": [
                "server-counts",
                "lease-lengths",
                "pause-against-lease",
                "no-expiry",
                "recheck",
                "strict-two-writes",
                "idle-competitor",
                "sealed",
                "independent-counters",
                "seeded-faults",
                "user-properties",
            ],
            "cases/": [
                "child-outlives-its-lock",
                "commit-record-cleaned-up-too-early",
                "elected-by-a-faster-clock",
                "every-instance-its-own-name",
                "extend-sets-the-key-again",
                "failover-forgets-a-lock",
                "fence-forgotten-by-a-restart",
                "fischer-mutex",
                "free-by-anothers-clock",
                "get-then-del",
                "granted-after-its-lease-ended",
                "handed-out-past-its-validity",
                "heartbeat-revives-a-released-lock",
                "leader-quits-in-an-outage",
                "lease-judged-by-anothers-length",
                "lease-shorter-than-the-work",
                "majority-of-lost-keys",
                "one-path-without-a-fence",
                "paid-twice-after-a-collection",
                "reaper-frees-a-living-lock",
                "released-while-the-work-runs",
                "retried-acquire-counted-twice",
                "retried-unlock-deletes-the-next-lock",
                "revoked-by-a-deposed-leader",
                "row-moved-on-twice",
                "semaphore-refilled",
                "setnx-then-expire",
                "stale-lock-removed-by-two",
                "success-before-the-record",
                "tested-by-taking",
                "token-fetched-before-the-write",
                "token-that-never-rises",
                "unlock-deletes-anothers-lock",
                "updates-lost-under-a-lock",
                "waiter-overtaken",
                "watch-begins-too-late",
                "write-lands-after-the-fence",
                "writer-beside-a-reader",
                "zombie-serves-and-fences",
            ],
            "algorithms/": ["lamport-mutex", "filter-lock", "mcs-lock"],
        }
    };
}

macro_rules! texts {
    ($($folder:literal: [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(($name, include_str!(concat!(env!("MODELS"), $folder, $name, ".toml")))),*),*]
    };
}

macro_rules! paths {
    ($($folder:literal: [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(concat!("models/", $folder, $name, ".toml")),*),*]
    };
}

/// The name and source text of every built-in model.
const ENTRIES: &[(&str, &str)] = catalogue!(texts);

/// The path of every built-in model in the repository, in the order of `ENTRIES`.
const PATHS: &[&str] = catalogue!(paths);

macro_rules! schedules {
    ($($name:literal),* $(,)?) => {
        &[$(($name, include_str!(concat!(env!("MODELS"), "schedules/", $name, ".toml")))),*]
    };
}

/// The name and source text of every built-in schedule, in reading order. A schedule is one fixed
/// execution of a model, which `fencepost run` replays.
pub const SCHEDULES: &[(&str, &str)] = schedules![
    "study-guide",
    "kleppmann-2016",
    "recheck-too-early",
    "restart-forgets-the-fence",
];

/// The claims that compare the systems, as JSON.
pub const COMPARISON: &str = include_str!(concat!(env!("MODELS"), "comparison.json"));
/// The counterexamples that are reproduced on real servers, as CSV.
pub const REPLAYED: &str = include_str!(concat!(env!("MODELS"), "replayed.csv"));
/// The verdicts that are confirmed on real libraries, as CSV.
pub const CONFIRMED: &str = include_str!(concat!(env!("MODELS"), "confirmed.csv"));

/// The name and source text of every built-in model, in reading order.
#[must_use]
pub fn entries() -> &'static [(&'static str, &'static str)] {
    ENTRIES
}

/// Looks up a built-in model by name.
#[must_use]
pub fn get(name: &str) -> Option<ModelFile> {
    parse(name, text(name).ok()?).ok()
}

/// Every built-in model, parsed, in reading order.
#[must_use]
pub fn models() -> Vec<ModelFile> {
    let models = ENTRIES.iter().map(|(name, text)| parse(name, text));
    models.filter_map(Result::ok).collect()
}

/// The source text of a built-in model.
///
/// # Errors
/// If the name is unknown.
pub fn text(name: &str) -> Result<&'static str, SpecError> {
    let mut all = ENTRIES.iter().chain(&[(IDEAL_LOCK, IDEAL_LOCK_TEXT)]);
    let entry = all.find(|(known, _)| *known == name);
    entry.map(|(_, text)| *text).ok_or_else(|| no_entry(name))
}

fn no_entry(name: &str) -> SpecError {
    SpecError::new(format!("the catalogue has no model {}", quoted(name)))
        .note("`fencepost models` lists the built-in models")
        .help(suggestion(name))
}

/// Returns a "did you mean" hint for an unknown name. The hint names the model for which the word is another name, or else the
/// models whose names contain the word, or else the model whose name is spelt most like the word.
#[must_use]
pub fn suggestion(word: &str) -> Option<Help> {
    /// A shorter word occurs in many names by chance, so it must match a whole part of a name, as `s3` does.
    const MIN_LETTERS: usize = 3;
    let (names, lower) = (ENTRIES.iter().map(|(name, _)| *name), word.to_lowercase());
    // Each pair is a word that a user may type, and the model to suggest for it.
    let other_names = [
        ("curator", "zookeeper"),
        ("redis-sentinel", "redis-failover"),
        ("k8s", "kubernetes-lease"),
        ("azure", "lease"),
        ("memcached", "lease"),
    ];
    if let Some((_, name)) = other_names.iter().find(|(other, _)| *other == lower) {
        return Some(ask_if_meant(&[name]));
    }
    let has_word = |name: &&str| {
        if lower.len() < MIN_LETTERS {
            name.split('-').any(|part| part == lower)
        } else {
            name.contains(&lower)
        }
    };
    match &Vec::from_iter(names.clone().filter(has_word))[..] {
        [] => did_you_mean(word, names),
        containing => Some(ask_if_meant(containing)),
    }
}

/// Loads one of the [`entries`]. Built-in text is not validated again, because tests ensure that it is valid.
pub fn parse(name: &str, text: &str) -> Result<ModelFile, Vec<SpecError>> {
    let origin = format!("{}{BUILT_IN}", path(name));
    if ENTRIES.contains(&(name, text)) || text == IDEAL_LOCK_TEXT {
        fencepost_loader::parse_validated(&origin, text)
    } else {
        ModelFile::parse(&origin, text)
    }
}

/// Returns the path of a built-in model in the repository, or `name` itself if it is not a built-in model.
#[must_use]
pub fn path(name: &str) -> &str {
    let at = ENTRIES.iter().position(|(known, _)| *known == name);
    at.map_or(name, |at| PATHS[at])
}
