//! Recognises a copy that exits with an error only because a rival has the lock, as `flock -n` does.
//!
//! Such an exit is intended, and so is not a failure. The recognition is a heuristic, based on the words in requests and error
//! messages. A *copy* is one running instance of the application under test, and a *lone* copy runs without the other copies. The other
//! copies are its *rivals*. An *exchange* is a request with its reply.

use super::ApplicationTest;
use crate::runner::record::{ErrorSource, Exchange, Exit, Record};

/// Text that marks a stack frame of an uncaught error in Python, Go, Rust, Java or Node, and Ruby. Only the end of the output is known.
const STACK_TRACES: [&str; 5] = ["  File \"", " +0x", " panicked at ", "  at ", ":in '"];
/// The words of an error which says that the lock is taken.
const BUSY_WORDS: [&str; 7] = [
    "lock", "locked", "lease", "mutex", "busy", "already", "another",
];
/// How runtimes name `EWOULDBLOCK`, in lower case. `flock` fails with that error if the lock is taken.
const WOULD_BLOCK: [&str; 5] = [
    "blockingioerror",
    "resource temporarily unavailable",
    "wouldblock",
    "would block",
    "eagain",
];
/// The words of an error that is a mistake in the program, even if the error names a lock.
const BUG_WORDS: [&str; 12] = [
    "attribute",
    "type",
    "name",
    "key",
    "reference",
    "unbound",
    "null",
    "nil",
    "none",
    "undefined",
    "release",
    "unlock",
];
/// The words by which a request shows that it is for a lock.
const LOCK_WORDS: [&str; 6] = ["lock", "locks", "lease", "leases", "mutex", "nowait"];

/// Whether the text has one of these words, also as a part of a name such as `LockError` or `job_lock`.
fn mentions(text: &str, words: &[&str]) -> bool {
    let mut spaced = String::new();
    for sign in text.chars() {
        if sign.is_uppercase() && spaced.ends_with(char::is_lowercase) {
            spaced.push(' ');
        }
        spaced.push(sign);
    }
    let mut parts = spaced.split(|sign: char| !sign.is_alphabetic());
    parts.any(|part| words.iter().any(|word| word.eq_ignore_ascii_case(part)))
}

/// Whether a signal has ended the process, or an uncaught error that does not say that the lock is taken.
fn is_crash(exit: &Exit) -> bool {
    let error = exit.error.as_deref().unwrap_or_default();
    let lower_case = error.to_lowercase();
    let would_block = WOULD_BLOCK.iter().any(|name| lower_case.contains(name));
    let says_taken = (would_block || mentions(error, &BUSY_WORDS)) && !mentions(error, &BUG_WORDS);
    // A shell reports the signal that has ended its command as a code above 128.
    exit.status
        .code()
        .is_none_or(|code| (129..=159).contains(&code))
        || STACK_TRACES.iter().any(|sign| exit.output.contains(sign)) && !says_taken
}

fn is_same_request(one: &Exchange, other: &Exchange) -> bool {
    let others = other.accesses.iter().map(|access| &access.pattern);
    one.point.node == other.point.node
        && !one.accesses.is_empty()
        && one.accesses.iter().map(|access| &access.pattern).eq(others)
}

impl ApplicationTest {
    /// Whether the process has done nothing but ask for the lock without success, and has then ended without a crash.
    pub(super) fn has_found_lock_taken(&self, record: &Record, exit: &Exit) -> bool {
        let mut exits = record.exits.iter();
        let previous = exits.rfind(|it| it.copy == exit.copy && it.at < exit.at);
        let lifetime = previous.map(|it| it.at).unwrap_or_default()..exit.at;
        let own = Vec::from_iter((0..record.exchanges.len()).filter(|index| {
            let point = record.exchanges[*index].point;
            point.worker == exit.copy && lifetime.contains(&point.at)
        }));
        let Some(position) = own
            .iter()
            .rposition(|it| self.is_rejected_lock(record, *it))
        else {
            return false;
        };
        let exchange = |index: &usize| &record.exchanges[*index];
        let rejected = exchange(&own[position]);
        let has_worked = own
            .iter()
            .map(exchange)
            .any(|it| it.is_write && self.checked.has_any_of(it) && !is_same_request(it, rejected));
        // After the rejection, the process may still read the lock's owner or end its transaction, but only immediately.
        let has_gone_on = own[position + 1..].iter().any(|index| {
            exchange(index).point.at.time > rejected.point.at.time
                || is_same_request(exchange(index), rejected)
                || has_error_reply(record, *index)
        });
        !(is_crash(exit) || has_worked || has_gone_on)
    }

    /// Whether a request for a lock has got a different reply than a lone copy gets, after a rival has taken the lock.
    fn is_rejected_lock(&self, record: &Record, index: usize) -> bool {
        let (earlier, request) = (&record.exchanges[..index], &record.exchanges[index]);
        let is_granted = |it: &Exchange| is_same_request(it, request) && self.passing.is_usual(it);
        let Some(taken) = earlier.iter().rfind(|it| is_granted(it)) else {
            return false;
        };
        // Unlike a conflict over a table or a row that both copies create, a lock becomes free again.
        let acts_like_lock = || {
            taken.is_write
                && !has_error_reply(record, index)
                && record.exchanges.iter().filter(|it| is_granted(it)).count() > 1
        };
        taken.point.worker != request.point.worker
            && !is_granted(request)
            && (mentions(&request.request, &LOCK_WORDS) && !creates_table(request)
                || acts_like_lock())
    }
}

fn has_error_reply(record: &Record, index: usize) -> bool {
    let mut errors = record.errors.iter();
    errors.any(|error| error.source == ErrorSource::Reply(index))
}

/// Two copies that both create a table of locks have a conflict, and not a lock.
fn creates_table(request: &Exchange) -> bool {
    request.request.to_lowercase().contains("create table")
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::ExitStatus;

    use super::*;

    #[test]
    fn an_uncaught_error_is_a_crash_unless_it_says_that_the_lock_is_taken() {
        const PYTHON: &str = "  File \"job.py\", line 9, in main";
        for (code, output, error, expected) in [
            (1, "", "skipping this run", false),
            (139, "", "Segmentation fault", true),
            (
                1,
                PYTHON,
                "redis.exceptions.LockError: Unable to acquire",
                false,
            ),
            (1, PYTHON, "RuntimeError: already running", false),
            (
                1,
                PYTHON,
                "BlockingIOError: [Errno 11] Resource temporarily unavailable",
                false,
            ),
            (1, PYTHON, "BlockingIOError", false),
            (1, "    at main (job.js:3:9)", "Error: EAGAIN, flock", false),
            (
                2,
                "/job/main.go:9 +0x1d",
                "panic: resource temporarily unavailable",
                false,
            ),
            (1, PYTHON, "NameError: name 'EAGAIN' is not defined", true),
            (1, PYTHON, "ZeroDivisionError: division by zero", true),
            (1, PYTHON, "NameError: name 'lock' is not defined", true),
            (
                1,
                PYTHON,
                "LockError: Cannot release an unlocked lock",
                true,
            ),
            (
                1,
                "    at main (job.js:3:9)",
                "TypeError: lock is null",
                true,
            ),
            (
                2,
                "/job/main.go:9 +0x1d",
                "panic: runtime error: nil pointer dereference",
                true,
            ),
        ] {
            let exit = Exit {
                copy: 0,
                at: Default::default(),
                status: ExitStatus::from_raw(code << 8),
                error: Some(error.to_owned()),
                output: output.to_owned(),
            };
            assert_eq!(is_crash(&exit), expected, "{error}");
        }
    }
}
