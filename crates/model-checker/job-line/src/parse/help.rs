//! The help in the errors for a job's line: how each step is written, and what a user may have meant by other words.

use fencepost_document::duration;
use fencepost_document::wording::nearest;

use crate::operation::Operation;

/// The first word of a step, and how the step is written.
pub(super) struct Form {
    pub verb: &'static str,
    pub usage: &'static str,
}

const fn form(verb: &'static str, usage: &'static str) -> Form {
    Form { verb, usage }
}

pub(super) const FORMS: [Form; 18] = [
    form("lock", "lock"),
    form("try", "try lock"),
    form("unlock", "unlock"),
    form("read", "read ROWS"),
    form("write", "write ROWS"),
    form("set", "set ROWS"),
    form("insert", "insert ROWS"),
    form("increment", "increment ROWS"),
    form("decrement", "decrement ROWS"),
    form("delete", "delete ROWS"),
    form("ensure", "ensure ROWS"),
    form("skip", "skip if done"),
    form("mark", "mark done"),
    form("claim", "claim"),
    form("call", "call NAME"),
    form("publish", "publish NAME"),
    form("fill", "fill cache"),
    form("commit", "commit"),
];

const NO_WAIT: &str = "for a lock that does not wait, write `try lock`";

const CONDITION: &str = "write `read ROWS`. Every step after a read is assumed to depend on it, so a condition does \
     not need its own step. To skip finished work, write `skip if done` or `read pending ROWS`";

const DURATION: &str = "write `lock`, which can be lost at any time. Without `unlock`, the lock ends only when it \
     expires. To check real durations, name a lock from the catalogue: `fencepost check LOCK \
     --set ttl=30s --job …`";

/// Pairs of words that do not begin a step, separated by spaces, and the help for those words.
const OTHER_WORDS: [(&str, &str); 19] = [
    (
        "on",
        "give each job its own `--job`, or its own entry in `jobs`",
    ),
    ("acquire take obtain", "did you mean `lock`?"),
    ("trylock try-lock try_lock setnx", NO_WAIT),
    ("release free", "did you mean `unlock`?"),
    (
        "select get load fetch find query count",
        "did you mean `read ROWS`?",
    ),
    (
        "check test verify validate if unless return abort fail",
        CONDITION,
    ),
    (
        "update save put store modify",
        "did you mean `write ROWS`? If the database adds to the value, as in `SET n = n + 1`, write `increment ROWS`",
    ),
    (
        "upsert merge",
        "write `write ROWS` if it replaces a row that exists, or `ensure ROWS` if it leaves that row alone",
    ),
    (
        "create add append",
        "did you mean `insert ROWS`? For \"create if absent\", write `ensure ROWS`",
    ),
    (
        "credit incr",
        "did you mean `increment ROWS`? If your code computes the new value, write `write ROWS`",
    ),
    (
        "debit subtract decr",
        "did you mean `decrement ROWS`? If your code computes the new value, write `write ROWS`",
    ),
    ("remove purge drop del", "did you mean `delete ROWS`?"),
    (
        "begin rollback transaction",
        "join the steps of one transaction with `and`, as in `claim and write row`, or end the transaction with `commit`",
    ),
    ("record done complete", "did you mean `mark done`?"),
    ("send pay charge post", "did you mean `call NAME`?"),
    ("emit produce enqueue", "did you mean `publish NAME`?"),
    ("cache", "did you mean `fill cache`?"),
    ("evict invalidate clear", "did you mean `delete cache`?"),
    (
        "wait sleep work compute renew extend ack",
        "leave this step out. The check already assumes that any time can pass between two steps, \
         that a lock can be lost at any time, and that a job succeeds at its end",
    ),
];

/// The help for a word that does not begin a step. `joined` is the operation before the word in the same transaction.
pub(super) fn instead_of(word: &str, joined: Option<&Operation>) -> String {
    let known = OTHER_WORDS
        .iter()
        .find(|(words, _)| words.split(' ').any(|other| other == word));
    let verb = nearest(word, FORMS.iter().map(|form| form.verb));
    if let Some((_, help)) = known {
        (*help).to_owned()
    } else if let Some(form) = FORMS.iter().find(|form| verb == Some(form.verb)) {
        format!("did you mean `{}`?", form.usage)
    } else if joined.is_some_and(|operation| operation.rows().next().is_some()) {
        "separate rows with commas, as in `write a, b`".to_owned()
    } else {
        let all = Vec::from_iter(FORMS.iter().map(|form| format!("`{}`", form.usage)));
        format!("the steps are {}", all.join(", "))
    }
}

/// The help for an unexpected word that follows a complete operation.
pub(super) fn after(operation: &Operation, word: &str) -> &'static str {
    match (operation, word) {
        (_, ".") => "leave it out",
        (Operation::Lock { key, .. }, _) if let Some(help) = for_option_of_lock(key) => help,
        (Operation::Read { .. }, "for") => {
            "for `FOR UPDATE`, put the read and the change in one transaction: `read a and write \
             a`"
        }
        (Operation::Read { .. }, "where") => {
            "leave the condition out. If the condition selects only the rows that the job has not \
             finished, write `read pending ROWS`"
        }
        (Operation::Read { .. }, _) => {
            "the step is `read a, b`, and then `from replica` or `with token`"
        }
        (Operation::Write { .. }, _) => {
            "the step is `write a, b`, and then `if unchanged` or `with token`"
        }
        (Operation::Change { .. }, _) => {
            "this step takes only rows. For a condition in the same statement, write `read a and decrement a`; \
             for \"create if absent\", `ensure a`"
        }
        (Operation::Call { .. }, _) => {
            "the step is `call NAME`, and then `with key`, `at least once` or `at most once`; a name is one word"
        }
        (Operation::Lock { .. }, "with" | "ttl" | "timeout") => DURATION,
        (Operation::Lock { .. }, "or" | "if") => NO_WAIT,
        (Operation::Lock { .. } | Operation::Unlock { .. }, _) => for_option_of_lock(word)
            .unwrap_or(
                "the name of a lock is one word, and each lock needs its own step, as in `lock a; \
                 lock b`",
            ),
        (Operation::Claim | Operation::MarkDone, "for") => {
            "a deduplication record never expires. If another worker can take over your claim, \
             describe the claim as a lock: `try lock per message; skip if done; …; mark done`"
        }
        _ => "end the step with `;`",
    }
}

/// The help for a word after `lock` that looks like an option. Returns `None` for a word that can be the name of a lock.
pub(crate) fn for_option_of_lock(word: &str) -> Option<&'static str> {
    match word.replace(['-', '_'], "").as_str() {
        "nowait" | "nonblocking" | "noblock" | "nx" | "try" => Some(NO_WAIT),
        "for" => Some(DURATION),
        _ => (duration::has_unit(word) && duration::parse(word).is_ok()).then_some(DURATION),
    }
}

/// The help for a step that begins like this operation, and goes on with other words.
pub(super) fn for_other_words<'a>(
    operation: &Operation,
    mut words: impl Iterator<Item = &'a str>,
) -> String {
    if *operation != Operation::SkipIfDone {
        format!("write `{operation}`")
    } else if words.any(|word| ["lock", "locked", "busy", "running"].contains(&word)) {
        NO_WAIT.to_owned()
    } else {
        CONDITION.to_owned()
    }
}
