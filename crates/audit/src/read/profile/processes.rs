//! Works out which process wrote each log, and whose line each is.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

use super::log::{Log, Mark};
use crate::history::{History, Name};

/// Gives each line a client and a lock: the last that its process has named in its file, or else the first. A process
/// that names no client is one itself. Returns the client of each log that has exactly one.
pub(super) fn name(history: &mut History, marks: &[Mark], logs: &[Log]) -> Vec<Option<Name>> {
    let (files, sources) = (by_file(history, logs), by_source(history, logs));
    let uses_sources = needs_sources(logs, &files, &sources);
    let processes = match uses_sources {
        true => Vec::from_iter(
            sources
                .iter()
                .zip(&files)
                .map(|(source, file)| source.unwrap_or(*file)),
        ),
        false => files,
    };
    let named = marks.iter().filter(|it| it.has_client);
    let named = grouped(named.map(|it| (processes[it.log], history.records[it.record].client)));
    let only_client = |log: usize| match named.get(&processes[log]) {
        Some(clients) => clients.first().copied().filter(|_| clients.len() == 1),
        None => Some(processes[log]),
    };

    let mut latest = BTreeMap::new();
    let backwards = marks.iter().rev().map(|it| (it, false));
    for (mark, is_forwards) in backwards.chain(marks.iter().map(|it| (it, true))) {
        let (record, process) = (&mut history.records[mark.record], processes[mark.log]);
        let (client, lock) = latest
            .entry((process, &logs[mark.log].file))
            .or_insert_with(|| (only_client(mark.log).unwrap_or(process), None));
        if mark.has_client {
            *client = record.client;
        }
        *lock = record.lock.or(*lock);
        if is_forwards {
            (record.client, record.lock) = (*client, *lock);
        }
    }
    let clients = BTreeSet::from_iter(matching(logs).map(only_client));
    history.has_one_client = clients.len() == 1 && !clients.contains(&None);
    if !uses_sources && named.is_empty() {
        history
            .assumptions
            .push("each file is from one process".to_owned());
    }

    // A file can also have the lines of a sidecar, or of the other services of a host.
    let writers = BTreeSet::from_iter(matching(logs).map(|it| (processes[it], sources[it])));
    let is_writer = |log: usize| {
        [sources[log], None]
            .iter()
            .any(|it| writers.contains(&(processes[log], *it)))
    };
    Vec::from_iter((0..logs.len()).map(|log| only_client(log).filter(|_| is_writer(log))))
}

/// The first line that needs a client and names none, in a log that names several.
pub(super) fn ambiguous_line<'a>(history: &History, marks: &'a [Mark]) -> Option<&'a Mark> {
    let named = marks.iter().filter(|it| it.has_client);
    let clients = grouped(named.map(|it| (it.log, history.records[it.record].client)));
    marks
        .iter()
        .find(|it| !it.has_client && clients.get(&it.log).is_some_and(|it| it.len() > 1))
}

/// Whether the files are not one for each process: they mix processes, or are the parts of one merged log.
fn needs_sources(logs: &[Log], files: &[Name], sources: &[Option<Name>]) -> bool {
    let sourced = || matching(logs).filter_map(|it| Some((sources[it]?, it)));
    let of_file = grouped(sourced().map(|(source, log)| (files[log], source)));
    let of_source = grouped(sourced());
    // Files with one source that run side by side are from several processes of a host.
    let is_split = of_source.len() > 1
        && of_file.len() > of_source.len()
        && !of_source
            .values()
            .any(|it| are_concurrent(it.iter().map(|it| (&logs[*it], files[*it]))));
    is_split || of_file.values().any(|it| it.len() > 1)
}

/// The collector's name for each log's process, with the unit and the process id only where they tell two apart.
fn by_source(history: &mut History, logs: &[Log]) -> Vec<Option<Name>> {
    let sourced = || matching(logs).filter_map(|it| Some((logs[it].source?, it)));
    let units = grouped(sourced().map(|(source, _)| (source.name, source.unit)));
    let mut concurrent =
        grouped(sourced().map(|(source, log)| ((source.name, source.unit), (log, source.pid))));
    concurrent.retain(|_, it| are_concurrent(it.iter().map(|&(log, pid)| (&logs[log], pid))));
    let name = |log: &Log| {
        let source = log.source?;
        let mut name = without_rotation(history.text(source.name)).to_owned();
        let mut units = units.get(&source.name).into_iter().flatten().flatten();
        if let Some(unit) = source.unit.filter(|unit| units.any(|it| it != unit)) {
            name += &format!("/{}", history.text(unit));
        }
        if concurrent.contains_key(&(source.name, source.unit)) {
            name.extend(source.pid.map(|it| format!("[{it}]")));
        }
        Some(history.name(&name))
    };
    logs.iter().map(name).collect()
}

/// The name of each log's process, if each has its own files.
fn by_file(history: &mut History, logs: &[Log]) -> Vec<Name> {
    let has_one_directory = logs
        .windows(2)
        .all(|it| Path::new(&it[0].file).parent() == Path::new(&it[1].file).parent());
    let stems = Vec::from_iter(logs.iter().map(|log| {
        let name = Path::new(&log.file).file_name().and_then(|it| it.to_str());
        without_rotation(name.filter(|_| has_one_directory).unwrap_or(&log.file))
    }));
    // `a.1.log` is a rotated `a.log`, but `node.1.log` and `node.2.log` can be two processes.
    let mut rotated = grouped(stems.iter().map(|it| without_number(it)).zip(0..logs.len()));
    rotated.retain(|stem, parts| {
        parts.iter().any(|it| stems[*it] == *stem)
            && !are_concurrent(parts.iter().map(|it| (&logs[*it], stems[*it])))
    });
    let name = |stem: &&str| {
        let shorter = Some(without_number(stem)).filter(|it| rotated.contains_key(it));
        history.name(shorter.unwrap_or(stem))
    };
    stems.iter().map(name).collect()
}

/// `a.log` and its rotated files, such as `a.log.1.gz` and `a-2026-03-04.0.log`, are from the process `a`.
fn without_rotation(file: &str) -> &str {
    static ROTATED: LazyLock<Regex> = LazyLock::new(|| {
        let pattern =
            r"^(.+?)(?:[-._]\d{4}-\d\d-\d\d(?:T[-\d]+)?(?:\.\d+)?)?\.log(?:\.INFO)?[-._\d]*$";
        Regex::new(pattern).expect("a valid pattern")
    });
    let file = file.trim_end_matches(".gz");
    let stem = ROTATED.captures(file).and_then(|it| it.get(1));
    stem.map_or(file, |it| it.as_str())
}

fn without_number(stem: &str) -> &str {
    match stem.rsplit_once('.') {
        Some((rest, number)) if number.parse::<u32>().is_ok() => rest,
        _ => stem,
    }
}

/// Whether two logs with different keys overlap in time.
fn are_concurrent<'a, K: Ord>(logs: impl Iterator<Item = (&'a Log, K)>) -> bool {
    let periods = BTreeSet::from_iter(logs.filter_map(|(log, key)| Some((log.period()?, key))));
    let mut longest = None;
    periods.iter().any(|((start, end), key)| {
        let overlaps = longest.is_some_and(|(until, other)| start < until && key != other);
        longest = longest.max(Some((end, key)));
        overlaps
    })
}

/// The indexes of the logs that have lines about the lock.
fn matching(logs: &[Log]) -> impl Iterator<Item = usize> {
    (0..logs.len()).filter(|it| logs[*it].has_matches)
}

pub(super) fn grouped<K: Ord, V: Ord>(
    pairs: impl Iterator<Item = (K, V)>,
) -> BTreeMap<K, BTreeSet<V>> {
    let mut groups = BTreeMap::<K, BTreeSet<V>>::new();
    for (key, value) in pairs {
        groups.entry(key).or_default().insert(value);
    }
    groups
}
