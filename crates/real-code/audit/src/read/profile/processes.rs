//! Works out which process wrote each log, and which client each line belongs to.
//!
//! A *log* is the lines of one process in one file, and a *mark* is a line that a rule of the profile has matched. A line's *source*
//! is the name, unit and process id that a log collector has added to it. Processes are named after their files, unless the files mix
//! processes or are parts of one merged log. In that case they are named after their sources.
//!
//! A profile with a `kind` describes elections or tasks. Logs are referred to by their index.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};
use std::path::Path;
use std::sync::LazyLock;

use fencepost_document::collections::IntoTree;
use regex::Regex;

use super::Meaning;
use super::log::{Log, Mark};
use crate::history::{History, Name};
use crate::time::Nanos;

/// The clients that wrote the lines of the logs.
pub(super) struct Clients {
    /// The client of each log that has exactly one.
    pub(super) of_logs: Vec<Option<Name>>,
    /// Maps each client that is distinguished only by its process id to the client of its logs.
    pub(super) by_pid: BTreeMap<Name, Name>,
    /// The clients that are identified only by the name of a file.
    pub(super) unnamed: BTreeSet<Name>,
}

/// Gives each line a client and a lock. These are the last client and lock that the line's process has named in the same file, or else
/// the first that it names later. A process that never names a client is a client itself.
pub(super) fn name(history: &mut History, marks: &[Mark], logs: &[Log], has_kind: bool) -> Clients {
    let (files, sources) = (by_file(history, logs), by_source(history, logs));
    let uses_sources = needs_sources(logs, &files, &sources);
    let processes = if uses_sources {
        Vec::from_iter(
            sources
                .iter()
                .zip(&files)
                .map(|(source, file)| source.unwrap_or(*file)),
        )
    } else {
        files
    };
    let named = marks.iter().filter(|it| it.has_client);
    let named = grouped(named.map(|it| (processes[it.log], history.records[it.record].client)));
    let only_client = |log: usize| match named.get(&processes[log]) {
        Some(clients) => clients.first().copied().filter(|_| clients.len() == 1),
        None => Some(processes[log]),
    };

    // The backward pass finds the first client and lock of each process and file. The forward pass starts from them, and updates the
    // records.
    let mut latest = HashMap::new();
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

    // A file can also have the lines of a sidecar, or of the other services of a host.
    let writers = HashSet::<_>::from_iter(matching(logs).map(|it| (processes[it], sources[it])));
    let is_writer = |log: usize| {
        [sources[log], None]
            .iter()
            .any(|it| writers.contains(&(processes[log], *it)))
    };
    let of_logs =
        Vec::from_iter((0..logs.len()).map(|log| only_client(log).filter(|_| is_writer(log))));

    // Without a `kind`, one program may log the start of a hold, and another its end.
    let mut by_pid = BTreeMap::new();
    if has_kind {
        by_pid = separate_pids(history, marks, logs, &of_logs);
        for (client, own) in grouped(matching(logs).filter_map(|it| Some((of_logs[it]?, it)))) {
            let sharing = concurrent(
                own.iter()
                    .filter_map(|it| Some((logs[*it].period()?, processes[*it]))),
            );
            if let [first, second, ..] = Vec::from_iter(sharing)[..] {
                history.shared_clients.insert(client, [first, second]);
            }
        }
    }
    let clients = named.values().flatten().copied();
    history.clients_of_logs = clients
        .chain(matching(logs).filter_map(only_client))
        .into_set();
    if by_pid.is_empty() && !uses_sources && named.is_empty() {
        history.assume("each file is from one process");
    }
    let unnamed = matching(logs)
        .filter(|it| sources[*it].is_none())
        .map(|it| processes[it]);
    Clients {
        of_logs,
        by_pid,
        unnamed: unnamed.filter(|it| !named.contains_key(it)).into_set(),
    }
}

/// Finds the lock server that wrote the lines of each client, if there is only one. Its clock then gave all their times.
pub(super) fn name_servers(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let (files, sources) = (by_file(history, logs), by_source(history, logs));
    let events = marks.iter().filter(|mark| mark.meaning != Meaning::Skip);
    let servers = grouped(events.map(|mark| {
        let server = sources[mark.log].unwrap_or(files[mark.log]);
        (history.records[mark.record].client, server)
    }));
    let only = servers.into_iter().filter_map(|(client, servers)| {
        Some((client, *servers.first().filter(|_| servers.len() == 1)?))
    });
    history.servers = only.into_map();
}

/// Makes separate clients of the processes that share a client, use the lock, and overlap in time. Returns the original client of each
/// new client.
fn separate_pids(
    history: &mut History,
    marks: &[Mark],
    logs: &[Log],
    clients: &[Option<Name>],
) -> BTreeMap<Name, Name> {
    let process = |log: usize, pid: Option<u32>| clients[log].zip(pid);
    let mut periods = BTreeMap::new();
    for process in marks.iter().filter_map(|it| process(it.log, it.pid)) {
        periods.insert(process, (Nanos::MAX, Nanos::MIN));
    }
    for (index, log) in logs.iter().enumerate() {
        for line in &log.activity {
            if let Some((start, end)) = process(index, line.pid).and_then(|it| periods.get_mut(&it))
            {
                (*start, *end) = (line.time.min(*start), line.time.max(*end));
            }
        }
    }
    let mut names = BTreeMap::new();
    for (client, periods) in grouped(
        periods
            .into_iter()
            .map(|((client, pid), it)| (client, (it, pid))),
    ) {
        for pid in concurrent(periods.into_iter()) {
            let name = format!("{}[{pid}]", history.text(client));
            names.insert((client, pid), history.name(&name));
        }
    }
    for mark in marks {
        if let Some(name) = process(mark.log, mark.pid).and_then(|it| names.get(&it)) {
            history.records[mark.record].client = *name;
        }
    }
    names
        .into_iter()
        .map(|((client, _), name)| (name, client))
        .into_map()
}

/// The first line that does not name its client, in a log that names several clients.
pub(super) fn ambiguous_line<'a>(history: &History, marks: &'a [Mark]) -> Option<&'a Mark> {
    let named = marks.iter().filter(|it| it.has_client);
    let clients = grouped(named.map(|it| (it.log, history.records[it.record].client)));
    marks
        .iter()
        .find(|it| !it.has_client && clients.get(&it.log).is_some_and(|it| it.len() > 1))
}

/// Whether processes must be named after their sources, because the files mix processes or are the parts of one merged log.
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

/// The collector's name for each log's process. The unit and the process id are only added where they distinguish two processes.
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

/// The name of each log's process, assuming that each process has its own files.
fn by_file(history: &mut History, logs: &[Log]) -> Vec<Name> {
    let has_one_directory = logs
        .array_windows()
        .all(|[one, next]| Path::new(&one.file).parent() == Path::new(&next.file).parent());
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
fn are_concurrent<'a, K: Copy + Ord>(logs: impl Iterator<Item = (&'a Log, K)>) -> bool {
    !concurrent(logs.filter_map(|(log, key)| Some((log.period()?, key)))).is_empty()
}

/// The keys that have a period which overlaps a period with another key. A period is a pair of a start and an end.
fn concurrent<K: Copy + Ord>(periods: impl Iterator<Item = ((Nanos, Nanos), K)>) -> BTreeSet<K> {
    // The periods are visited in the order of their starts. `longest` has the latest end so far, and its key.
    let (mut longest, mut keys) = (None, BTreeSet::new());
    for ((start, end), key) in periods.into_set() {
        if let Some((_, other)) = longest.filter(|&(until, other)| start < until && key != other) {
            keys.extend([key, other]);
        }
        longest = longest.max(Some((end, key)));
    }
    keys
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
