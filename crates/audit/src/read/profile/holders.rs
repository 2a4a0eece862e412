//! Works out whose line each is, and where holds and grants begin.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::LazyLock;

use regex::Regex;

use super::Meaning;
use super::import::{Log, Mark};
use crate::event::{Op, Outcome};
use crate::history::{Begins, History, Name};

/// A line without a client or a lock gets the last that its log has named, or else the first. A log that names no client
/// is called after its file, or after its source if files mix several.
pub(super) fn name(history: &mut History, marks: &[Mark], logs: &[Log]) {
    let sourced = Vec::from_iter(logs.iter().filter(|it| it.source.is_some()));
    let is_mixed = sourced.windows(2).any(|it| it[0].file == it[1].file);
    let has_one_directory = logs
        .windows(2)
        .all(|it| Path::new(&it[0].file).parent() == Path::new(&it[1].file).parent());
    let defaults = logs.iter().map(|log| {
        let client = log.source.filter(|_| is_mixed);
        (
            client.unwrap_or_else(|| history.name(process_of(&log.file, has_one_directory))),
            None,
        )
    });
    let mut latest = Vec::from_iter(defaults);
    let passes = marks
        .iter()
        .rev()
        .map(|it| (it, false))
        .chain(marks.iter().map(|it| (it, true)));
    let mut clients = BTreeSet::new();
    for (mark, is_forwards) in passes {
        let (record, (client, lock)) = (&mut history.records[mark.record], &mut latest[mark.log]);
        if mark.has_client {
            *client = record.client;
        }
        *lock = record.lock.or(*lock);
        if is_forwards {
            (record.client, record.lock) = (*client, *lock);
            clients.insert(*client);
        }
    }
    clients.extend(latest.iter().map(|it| it.0));
    history.has_one_client = clients.len() == 1;
    if !is_mixed && !marks.iter().any(|it| it.has_client) {
        history
            .assumptions
            .push("each file is from one process".to_owned());
    }
}

/// The first line that needs a client and names none, in a log that names several.
pub(super) fn ambiguous_line<'a>(history: &History, marks: &'a [Mark]) -> Option<&'a Mark> {
    let mut clients: BTreeMap<_, BTreeSet<_>> = BTreeMap::new();
    for mark in marks.iter().filter(|it| it.has_client) {
        clients
            .entry(mark.log)
            .or_default()
            .insert(history.records[mark.record].client);
    }
    marks
        .iter()
        .find(|it| !it.has_client && clients.get(&it.log).is_some_and(|it| it.len() > 1))
}

/// `a.log` and its rotated files, such as `a.log.1.gz` and `a-2026-03-04.0.log`, are from the process `a`.
fn process_of(file: &str, has_one_directory: bool) -> &str {
    static ROTATED: LazyLock<Regex> = LazyLock::new(|| {
        let pattern =
            r"^(.+?)(?:[-._]\d{4}-\d\d-\d\d(?:T[-\d]+)?(?:\.\d+)?)?\.log(?:\.INFO)?[-._\d]*$";
        Regex::new(pattern).expect("a valid pattern")
    });
    let name = Path::new(file).file_name().and_then(|it| it.to_str());
    let file = name
        .filter(|_| has_one_directory)
        .unwrap_or(file)
        .trim_end_matches(".gz");
    let stem = ROTATED.captures(file).and_then(|it| it.get(1));
    stem.map_or(file, |it| it.as_str())
}

#[derive(Clone, Copy)]
enum State {
    /// The log has not yet shown whether the client holds. It has the index of its first mark.
    Unknown(usize),
    Holding,
    Idle,
}

/// Turns the lines that begin, continue or end a hold into events. The marks must be sorted by time.
pub(super) fn follow_holds(history: &mut History, marks: &mut [Mark]) {
    const HOLD: Meaning = Meaning::Event(Op::Hold);
    history.logs_only_holds = true;
    let mut states = BTreeMap::new();
    for index in 0..marks.len() {
        let (record, meaning) = (
            &mut history.records[marks[index].record],
            marks[index].meaning,
        );
        if meaning == Meaning::Skip {
            continue;
        }
        let state = states
            .entry((record.client, record.lock))
            .or_insert(State::Unknown(index));
        (*state, marks[index].meaning) = match (meaning, *state) {
            (HOLD | Meaning::Alive, State::Holding) => (State::Holding, HOLD),
            (HOLD | Meaning::NewHold, _) => {
                record.begins = Begins::NewHold;
                (State::Holding, HOLD)
            }
            (Meaning::Idle, _) | (Meaning::Event(Op::Drop | Op::Lost), State::Idle) => {
                (State::Idle, Meaning::Skip)
            }
            (Meaning::Event(Op::Drop | Op::Lost), State::Holding) => (State::Idle, meaning),
            (Meaning::Event(Op::Drop | Op::Lost), State::Unknown(first)) => {
                let record = &mut history.records[marks[first].record];
                (record.begins, marks[first].meaning) =
                    (Begins::EarlierHold, Meaning::Event(record.op));
                (State::Idle, meaning)
            }
            _ => continue,
        };
    }
}

/// The last successful acquisition or renewal of a lock.
#[derive(Clone, Copy)]
struct Grant {
    client: Name,
    account: Option<Name>,
    version: Option<Name>,
}

/// In a server's log, an acquisition by the holder is a renewal, unless it repeats the last version. A line without a client
/// is the holder's, unless another account has sent it. The marks must be sorted by time.
pub(super) fn follow_grants(history: &mut History, marks: &mut [Mark]) {
    let mut grants = BTreeMap::new();
    for mark in marks {
        let record = &mut history.records[mark.record];
        let last: &mut Option<Grant> = grants.entry(record.lock).or_default();
        let account = record.owner.take();
        let version = record.version.take_if(|_| record.op == Op::Acquire);
        let own = last.filter(|it| match mark.has_client {
            true => it.client == record.client,
            false => it.account == account,
        });
        let is_repeated = record.op == Op::Acquire
            && version.is_some()
            && own.is_some_and(|it| it.version == version);
        if is_repeated || own.is_none() && !mark.has_client {
            mark.meaning = Meaning::Skip;
            continue;
        }
        let client = own.map_or(record.client, |it| it.client);
        record.client = client;
        match (record.op, record.result) {
            (Op::Acquire, Outcome::Ok) => {
                record.op = own.map_or(Op::Acquire, |_| Op::Renew);
                *last = Some(Grant {
                    client,
                    account,
                    version,
                });
            }
            (Op::Release, Outcome::Ok | Outcome::Unknown) => *last = None,
            _ => {}
        }
    }
}
