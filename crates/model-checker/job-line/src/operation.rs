//! [`Operation`]: the smallest part of a job, such as `lock`, `read balance` or `call mail`.
//!
//! `Display` prints an operation in the syntax that `parse` reads.
//!
//! A *unit of work* is one request, message or scheduled run. The *record* is the deduplication record, which says that a unit of
//! work has been done: `skip if done` tests it, `mark done` sets it, and `claim` does both. A *store* is the main database or
//! another named storage system, such as `s3`. The *key* of a lock is its name, whereas the key of a call is an idempotency key.

use std::fmt;

use crate::place::{DATABASE, Place};

/// One operation of a job. Operations that are joined by `and` form one step, which is a transaction.
///
/// The key of a plain `lock` is empty. The keys of `lock per message` and `lock per request` are `per message` and `per request`,
/// which cannot clash with a user's name because they contain a space.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock {
        key: String,
        /// Whether this is a `try lock`, which does not wait if the lock is taken.
        is_try: bool,
        /// Whether this is an advisory lock of the database: `lock in database`.
        in_database: bool,
    },
    Unlock {
        key: String,
        /// Whether the line leaves the key out.
        is_bare: bool,
    },
    Read {
        rows: Vec<String>,
        place: Place,
        /// Whether this is a `read pending`, which skips the attempt if the row has already been processed.
        is_pending: bool,
        from_replica: bool,
        with_token: bool,
    },
    Write {
        rows: Vec<String>,
        place: Place,
        /// Whether the write uses optimistic locking: it is rejected if another attempt has changed the row since the read.
        if_unchanged: bool,
        with_token: bool,
    },
    /// Any change of rows other than a `write`.
    Change {
        /// `set`, `insert`, `increment`, `decrement`, `delete` or `ensure`.
        verb: &'static str,
        rows: Vec<String>,
        place: Place,
    },
    SkipIfDone,
    MarkDone,
    Claim,
    Call {
        /// `call` or `publish`, which mean the same.
        verb: &'static str,
        receiver: String,
        with_key: bool,
        at_least_once: bool,
        at_most_once: bool,
    },
    FillCache {
        with_ttl: bool,
    },
    DeleteCache,
    Commit,
}

/// Whether each unit of work has a key of its own under this name.
pub fn is_per_unit(key: &str) -> bool {
    key.starts_with("per ")
}

/// A word followed by a key unless the key is empty, as in "lock" or "lock a".
pub fn with_key_name(word: &str, key: &str) -> String {
    format!("{word} {key}").trim_end().to_owned()
}

impl Operation {
    pub fn locked_key(&self) -> Option<&str> {
        match self {
            Operation::Lock { key, .. } => Some(key),
            _ => None,
        }
    }

    /// The key of a `lock` that waits.
    pub fn awaited_key(&self) -> Option<&str> {
        self.locked_key().filter(|_| !self.is_try())
    }

    pub fn unlocked_key(&self) -> Option<&str> {
        match self {
            Operation::Unlock { key, .. } => Some(key),
            _ => None,
        }
    }

    pub fn read_rows(&self) -> &[String] {
        match self {
            Operation::Read { rows, .. } => rows,
            _ => &[],
        }
    }

    /// The rows that this operation writes if it is a `write`. Empty for every other operation, including `set` and `insert`.
    pub fn written_rows(&self) -> &[String] {
        match self {
            Operation::Write { rows, .. } => rows,
            _ => &[],
        }
    }

    /// The rows that this operation changes, whether by `write` or by another verb such as `set` or `insert`.
    pub fn changed_rows(&self) -> &[String] {
        match self {
            Operation::Write { rows, .. } | Operation::Change { rows, .. } => rows,
            _ => &[],
        }
    }

    /// The rows of a `read pending`.
    pub fn pending_rows(&self) -> &[String] {
        match self {
            Operation::Read {
                rows,
                is_pending: true,
                ..
            } => rows,
            _ => &[],
        }
    }

    pub fn rows(&self) -> impl Iterator<Item = &String> {
        self.read_rows().iter().chain(self.changed_rows())
    }

    pub fn receiver(&self) -> Option<&String> {
        match self {
            Operation::Call { receiver, .. } => Some(receiver),
            _ => None,
        }
    }

    pub fn place(&self) -> Option<&Place> {
        match self {
            Operation::Read { place, .. }
            | Operation::Write { place, .. }
            | Operation::Change { place, .. } => Some(place),
            _ => None,
        }
    }

    pub(crate) fn place_mut(&mut self) -> Option<&mut Place> {
        match self {
            Operation::Read { place, .. }
            | Operation::Write { place, .. }
            | Operation::Change { place, .. } => Some(place),
            _ => None,
        }
    }

    /// The store that executes it, if it can be part of a transaction.
    pub fn store(&self) -> Option<&str> {
        match self.place() {
            Some(place) => (!self.is_from_replica()).then(|| place.store_name()),
            None => self.uses_record().then_some(DATABASE),
        }
    }

    /// Whether this operation is a `Change` or a `Call` with one of these verbs.
    pub fn has_verb(&self, verbs: &[&str]) -> bool {
        matches!(self, Operation::Change { verb, .. } | Operation::Call { verb, .. } if verbs.contains(verb))
    }

    /// Whether this is a call `at most once`, which is allowed never to happen.
    pub fn may_be_lost(&self) -> bool {
        matches!(
            self,
            Operation::Call {
                at_most_once: true,
                ..
            }
        )
    }

    /// Whether it fills the cache with an entry that never expires.
    pub fn fills_permanently(&self) -> bool {
        *self == Operation::FillCache { with_ttl: false }
    }

    pub fn fills_cache(&self) -> bool {
        matches!(self, Operation::FillCache { .. })
    }

    /// Whether the operation carries the lock's fencing token.
    pub fn has_token(&self) -> bool {
        matches!(
            self,
            Operation::Read {
                with_token: true,
                ..
            } | Operation::Write {
                with_token: true,
                ..
            }
        )
    }

    /// Whether this is a call with an idempotency key.
    pub fn has_key(&self) -> bool {
        matches!(self, Operation::Call { with_key: true, .. })
    }

    /// Whether this is a `write … if unchanged`.
    pub fn compares(&self) -> bool {
        matches!(
            self,
            Operation::Write {
                if_unchanged: true,
                ..
            }
        )
    }

    pub fn is_try(&self) -> bool {
        matches!(self, Operation::Lock { is_try: true, .. })
    }

    pub fn is_advisory_lock(&self) -> bool {
        matches!(
            self,
            Operation::Lock {
                in_database: true,
                ..
            }
        )
    }

    pub fn is_from_replica(&self) -> bool {
        matches!(
            self,
            Operation::Read {
                from_replica: true,
                ..
            }
        )
    }

    pub fn tests_record(&self) -> bool {
        matches!(self, Operation::SkipIfDone | Operation::Claim)
    }

    pub fn sets_record(&self) -> bool {
        matches!(self, Operation::MarkDone | Operation::Claim)
    }

    pub fn uses_record(&self) -> bool {
        self.tests_record() || self.sets_record()
    }

    pub fn uses_lock(&self) -> bool {
        matches!(self, Operation::Lock { .. } | Operation::Unlock { .. })
    }

    pub fn uses_cache(&self) -> bool {
        matches!(self, Operation::FillCache { .. } | Operation::DeleteCache)
    }

    /// Whether the primary server of the main database executes it.
    pub fn uses_database(&self) -> bool {
        self.store() == Some(DATABASE) || *self == Operation::Commit
    }

    pub fn is_read(&self) -> bool {
        matches!(self, Operation::Read { .. })
    }

    pub fn is_write(&self) -> bool {
        matches!(self, Operation::Write { .. })
    }

    pub fn is_change(&self) -> bool {
        !self.changed_rows().is_empty()
    }

    /// Whether the operation adds to a row instead of replacing it, so that executing it twice adds twice.
    pub fn is_additive(&self) -> bool {
        self.has_verb(&["insert", "increment", "decrement"])
    }

    pub fn is_call(&self) -> bool {
        matches!(self, Operation::Call { .. })
    }

    /// Whether it may depend on the reads before it.
    pub fn uses_reads(&self) -> bool {
        self.is_effect() || self.fills_cache()
    }

    /// Whether a unit of work is incomplete without it.
    pub fn is_effect(&self) -> bool {
        self.is_change() || self.is_call()
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clause = |is_there: bool, words| if is_there { words } else { "" };
        let place = self.place().map(Place::to_string).unwrap_or_default();
        let token = clause(self.has_token(), " with token");
        f.write_str(&match self {
            Operation::Lock {
                key,
                is_try,
                in_database,
            } => {
                let (attempt, place) = (
                    clause(*is_try, "try "),
                    clause(*in_database, " in database"),
                );
                format!("{attempt}{}{place}", with_key_name("lock", key))
            }
            Operation::Unlock { is_bare: true, .. } => "unlock".to_owned(),
            Operation::Unlock { key, .. } => with_key_name("unlock", key),
            Operation::Read {
                rows,
                is_pending,
                from_replica,
                ..
            } => {
                let (which, source) = (
                    clause(*is_pending, "pending "),
                    clause(*from_replica, " from replica"),
                );
                format!("read {which}{}{place}{source}{token}", rows.join(", "))
            }
            Operation::Write {
                rows, if_unchanged, ..
            } => {
                let condition = clause(*if_unchanged, " if unchanged");
                format!("write {}{place}{condition}{token}", rows.join(", "))
            }
            Operation::Change { verb, rows, .. } => format!("{verb} {}{place}", rows.join(", ")),
            Operation::SkipIfDone => "skip if done".to_owned(),
            Operation::MarkDone => "mark done".to_owned(),
            Operation::Claim => "claim".to_owned(),
            Operation::Call {
                verb,
                receiver,
                with_key,
                at_least_once,
                at_most_once,
            } => format!(
                "{verb} {receiver}{}{}{}",
                clause(*with_key, " with key"),
                clause(*at_least_once, " at least once"),
                clause(*at_most_once, " at most once")
            ),
            Operation::FillCache { with_ttl } => {
                format!("fill cache{}", clause(*with_ttl, " with ttl"))
            }
            Operation::Commit => "commit".to_owned(),
            Operation::DeleteCache => "delete cache".to_owned(),
        })
    }
}
