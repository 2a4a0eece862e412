//! The catalogue: the model files of `models/`, `models/study/` and `models/cases/`, compiled in.

use fencepost_language::document::SpecError;
use fencepost_language::document::wording::{did_you_mean, quoted};
use fencepost_loader::ModelFile;
use fencepost_loader::origin::BUILT_IN;

/// Every entry, by the directory that it lies in, in the order in which to read them: the systems that people
/// run, questions about the lock of the study guide, and what went wrong in real life.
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
            ],
            "cases/": [
                "child-outlives-its-lock",
                "commit-record-cleaned-up-too-early",
                "elected-by-a-faster-clock",
                "every-instance-its-own-name",
                "extend-sets-the-key-again",
                "failover-forgets-a-lock",
                "fence-forgotten-by-a-restart",
                "free-by-anothers-clock",
                "get-then-del",
                "granted-after-its-lease-ended",
                "handed-out-past-its-validity",
                "heartbeat-revives-a-released-lock",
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
                "setnx-then-expire",
                "stale-lock-removed-by-two",
                "success-before-the-record",
                "tested-by-taking",
                "token-fetched-before-the-write",
                "token-that-never-rises",
                "unlock-deletes-anothers-lock",
                "updates-lost-under-a-lock",
                "watch-begins-too-late",
                "write-lands-after-the-fence",
                "zombie-serves-and-fences",
            ],
        }
    };
}

macro_rules! texts {
    ($($folder:literal: [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(($name, include_str!(concat!("../models/", $folder, $name, ".toml")))),*),*]
    };
}

macro_rules! paths {
    ($($folder:literal: [$($name:literal),* $(,)?]),* $(,)?) => {
        &[$($(concat!("models/", $folder, $name, ".toml")),*),*]
    };
}

const ENTRIES: &[(&str, &str)] = catalogue!(texts);

/// Where each of them lies in the repository.
const PATHS: &[&str] = catalogue!(paths);

/// The name and the text of every model in the catalogue, in the order in which to read them.
#[must_use]
pub fn entries() -> &'static [(&'static str, &'static str)] {
    ENTRIES
}

/// The model of this name, or `None` if the catalogue has none.
#[must_use]
pub fn get(name: &str) -> Option<ModelFile> {
    let (name, text) = ENTRIES.iter().find(|(known, _)| *known == name)?;
    parse(name, text).ok()
}

/// Every model of the catalogue, read, in the order in which to read them.
#[must_use]
pub fn models() -> Vec<ModelFile> {
    let models = ENTRIES.iter().map(|(name, text)| parse(name, text));
    models.filter_map(Result::ok).collect()
}

/// The text of the model of this name.
///
/// # Errors
/// If the catalogue has none.
pub fn text(name: &str) -> Result<&'static str, SpecError> {
    let entry = ENTRIES.iter().find(|(known, _)| *known == name);
    entry.map(|(_, text)| *text).ok_or_else(|| no_entry(name))
}

fn no_entry(name: &str) -> SpecError {
    let names = || ENTRIES.iter().map(|(name, _)| *name);
    SpecError::new(format!("the catalogue has no model {}", quoted(name)))
        .note("`fencepost models` lists those that it has")
        .help(did_you_mean(name, names()))
}

/// Parses an entry. That none has a mistake is tested.
pub(super) fn parse(name: &str, text: &str) -> Result<ModelFile, Vec<SpecError>> {
    let at = ENTRIES.iter().position(|(known, _)| *known == name);
    let path = at.map_or(name, |at| PATHS[at]);
    ModelFile::parse(&format!("{path}{BUILT_IN}"), text)
}
