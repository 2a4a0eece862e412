//! Checks that a worker that ran alone has kept its contract. A worker that breaks the contract would test nothing.
//!
//! A *worker* is a process that uses the lock library under test. Its *contract* is to print the line `hold` once it has the lock, and
//! `drop` before it releases the lock. If it writes data, it must append its name to the key `data` in the *store*, the server with the
//! protected data. A *contact* is a moment at which a lock server executes a request of a worker, or sends the worker something.

use crate::findings::Action;
use crate::names::worker_name;
use crate::options::Options;
use crate::runner::lane::Lane;
use crate::runner::record::Record;
use crate::server::codec::DATA_KEY;
use crate::server::codec::text::word;
use crate::server::ending;
use crate::server::node::STORE;

pub(super) const FLUSH: &str = "flush standard output after each line";

/// Says how the worker broke the contract in a run with short work, or returns `None` if it kept the contract.
pub(super) fn breach(
    options: &Options,
    lane: &Lane,
    record: &Record,
    worker: usize,
) -> Option<String> {
    let conduct = &record.workers[worker];
    let missing = match conduct.exit {
        Some((_, status)) if !status.success() => return Some(alone(&ending(status), "")),
        _ if record.holds.is_empty() => "hold",
        _ if !conduct.has_dropped => "drop",
        _ => return misplaced_data(options, lane, record, worker),
    };
    let output = lane.workers[worker].output();
    let is_mentioned = output
        .split(|it: char| !it.is_alphabetic())
        .any(|it| it.eq_ignore_ascii_case(missing));
    let advice = if output
        .lines()
        .any(|it| it.split_whitespace().next() == Some(missing))
    {
        format!("`{missing}` must be alone on a line of standard output, not of standard error")
    } else if is_mentioned {
        format!("`{missing}` must be alone on a line of standard output, without a prefix")
    } else if record
        .steps
        .iter()
        .rfind(|it| it.server.is_some())
        .is_some_and(|it| it.action == Action::Request)
    {
        "Its last request got no response, so check that the server works".to_owned()
    } else if conduct.exit.is_none() {
        format!("If its output is buffered, {FLUSH}")
    } else {
        String::new()
    };
    let what = match conduct.exit {
        Some(_) => format!("exited without printing `{missing}`"),
        None => format!(
            "did not print `{missing}` within {} leases of virtual time",
            options.horizon
        ),
    };
    Some(alone(&what, &advice))
}

pub(super) fn alone(what: &str, advice: &str) -> String {
    let separator = if advice.is_empty() { "" } else { ". " };
    format!("{what}, when it ran alone and without faults{separator}{advice}")
}

/// Whether the worker's output is buffered, so that `hold` came only together with `drop`, after the work. `endless` is the same run as
/// `short`, but with endless work.
pub(super) fn is_buffered(short: &Record, endless: &Record) -> bool {
    let hold = &short.holds[0];
    let is_together = hold
        .until
        .is_some_and(|it| it.time == hold.from.time && it.step == hold.from.step + 1);
    let follows_sleep = endless
        .holds
        .first()
        .is_none_or(|it| it.from.time != hold.from.time);
    let follows_write = short.writes.iter().any(|it| it.hold.is_none());
    let last_contact = short.workers[hold.worker].contacts.last();
    let follows_release =
        last_contact.is_some_and(|it| *it < hold.from && short.last_deletion == Some(*it));
    is_together && (follows_sleep || follows_write || follows_release)
}

fn has_word(request: &str, wanted: &[u8]) -> bool {
    let mut words =
        request.split(|sign: char| !sign.is_alphanumeric() && sign != '_' && sign != '-');
    words.any(|word| word.as_bytes() == wanted)
}

pub(super) fn names_data(request: &str) -> bool {
    has_word(request, DATA_KEY)
}

/// Whether a request to the store looks like the write with which a worker that runs alone appends its name to the data.
pub(super) fn is_first_write(request: &str, worker: usize) -> bool {
    names_data(request) && has_word(request, worker_name(worker).as_bytes())
}

/// Describes the mistake if the worker has written the wrong value, or has written its data to the wrong key or server.
fn misplaced_data(
    options: &Options,
    lane: &Lane,
    record: &Record,
    worker: usize,
) -> Option<String> {
    let name = worker_name(worker);
    let trimmed = |value: &[u8]| {
        String::from_utf8_lossy(value)
            .trim_matches([' ', ',', ';', '\n'])
            .to_owned()
    };
    if !record.writes.is_empty() || lane.nodes[STORE].keys.contains_key(DATA_KEY) {
        let what = format!("did not just append its name, {name}, to the string or list `data`");
        return (trimmed(&record.data) != name).then(|| alone(&what, ""));
    }
    lane.nodes.hosts().find_map(|node| {
        let (key, _) = lane.nodes[node].keys.iter().find(|(key, it)| {
            // A key is taken for misplaced data if it shows at least two of these three signs.
            let signs = [
                key.ends_with(DATA_KEY),
                trimmed(&it.value).ends_with(name),
                node == STORE,
            ];
            signs.into_iter().filter(|it| *it).count() >= 2
        })?;
        let place = if node == STORE {
            "the store"
        } else {
            "a lock server"
        };
        let advice = format!(
            "The data must be {} at FENCEPOST_DATA_PORT",
            options.store.place()
        );
        Some(alone(&format!("wrote `{}` on {place}", word(key)), &advice))
    })
}
