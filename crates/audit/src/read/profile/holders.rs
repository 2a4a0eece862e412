//! Works out whose line each is, and where holds and grants begin.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use super::Meaning;
use super::import::{Log, Mark};
use crate::event::{Op, Outcome};
use crate::history::{Begins, History};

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
    if let [only] = Vec::from_iter(clients)[..] {
        history.warnings.push(format!(
            "all lines count for one client, `{}`, so no overlap can show; give a file for each process, or name its field with `--map client=NAME`",
            history.text(only)
        ));
    }
}

/// `a.log` and its rotated files, such as `a.log.1.gz`, are from the process `a`.
fn process_of(file: &str, has_one_directory: bool) -> &str {
    let name = Path::new(file).file_name().and_then(|it| it.to_str());
    let file = name
        .filter(|_| has_one_directory)
        .unwrap_or(file)
        .trim_end_matches(".gz");
    let current = file.trim_end_matches(|it: char| it.is_ascii_digit() || ".-_".contains(it));
    current
        .strip_suffix(".log")
        .filter(|it| !it.is_empty())
        .unwrap_or(file)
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

/// In a server's log, an acquisition by the holder is a renewal, and a release without a client is the holder's. The
/// marks must be sorted by time.
pub(super) fn follow_grants(history: &mut History, marks: &mut [Mark]) {
    let mut holders = BTreeMap::new();
    for mark in marks {
        let record = &mut history.records[mark.record];
        let holder = holders.entry(record.lock).or_insert(None);
        if !mark.has_client {
            match *holder {
                Some(holder) => record.client = holder,
                None => mark.meaning = Meaning::Skip,
            }
        }
        match (record.op, record.result) {
            (Op::Acquire, Outcome::Ok) if *holder == Some(record.client) => record.op = Op::Renew,
            (Op::Acquire, Outcome::Ok) => *holder = Some(record.client),
            (Op::Release, Outcome::Ok | Outcome::Unknown) => *holder = None,
            _ => {}
        }
    }
}
