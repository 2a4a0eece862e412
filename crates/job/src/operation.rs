//! [`Operation`]: the smallest part of a job. `Display` prints the words that `parse` reads.

use std::fmt;

/// The key of a plain `lock` is empty. Those of `lock per message` and `lock per request` are the two words, which no name
/// can equal.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Operation {
    Lock {
        key: String,
        is_try: bool,
        in_database: bool,
    },
    Unlock {
        key: String,
        /// Whether the line leaves the key out.
        is_bare: bool,
    },
    Read {
        rows: Vec<String>,
        is_pending: bool,
        from_replica: bool,
        with_token: bool,
    },
    Write {
        rows: Vec<String>,
        if_unchanged: bool,
        with_token: bool,
    },
    /// A change of rows that builds on no read.
    Change {
        /// `insert`, `increment`, `decrement`, `delete` or `ensure`.
        verb: &'static str,
        rows: Vec<String>,
    },
    SkipIfDone,
    MarkDone,
    Claim,
    Call {
        /// `call` or `publish`, which mean the same.
        verb: &'static str,
        receiver: String,
        with_key: bool,
    },
    FillCache,
    DeleteCache,
}

/// The ways to change a row.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChangeKind {
    Write,
    /// `insert`, `increment` and `decrement`.
    Additive,
    /// `delete` and `ensure`.
    Idempotent,
}

impl ChangeKind {
    /// Whether the order of two changes of one row makes a difference.
    pub(crate) fn conflicts_with(self, other: ChangeKind) -> bool {
        self != other || self == ChangeKind::Write
    }
}

/// Whether each piece of work has a key of its own under this name.
pub(crate) fn is_per_piece(key: &str) -> bool {
    key.starts_with("per ")
}

/// "lock", or "lock a".
pub(crate) fn with_key_name(word: &str, key: &str) -> String {
    format!("{word} {key}").trim_end().to_owned()
}

impl Operation {
    pub(crate) fn locked_key(&self) -> Option<&str> {
        match self {
            Operation::Lock { key, .. } => Some(key),
            _ => None,
        }
    }

    /// The key of a `lock` that waits.
    pub(crate) fn awaited_key(&self) -> Option<&str> {
        self.locked_key().filter(|_| !self.is_try())
    }

    pub(crate) fn unlocked_key(&self) -> Option<&str> {
        match self {
            Operation::Unlock { key, .. } => Some(key),
            _ => None,
        }
    }

    pub(crate) fn read_rows(&self) -> &[String] {
        match self {
            Operation::Read { rows, .. } => rows,
            _ => &[],
        }
    }

    /// Those of a `write` alone.
    pub(crate) fn written_rows(&self) -> &[String] {
        match self {
            Operation::Write { rows, .. } => rows,
            _ => &[],
        }
    }

    /// Those of any change, including a `write`.
    pub(crate) fn changed_rows(&self) -> &[String] {
        match self {
            Operation::Write { rows, .. } | Operation::Change { rows, .. } => rows,
            _ => &[],
        }
    }

    pub(crate) fn pending_rows(&self) -> &[String] {
        match self {
            Operation::Read {
                rows,
                is_pending: true,
                ..
            } => rows,
            _ => &[],
        }
    }

    pub(crate) fn rows(&self) -> impl Iterator<Item = &String> {
        self.read_rows().iter().chain(self.changed_rows())
    }

    pub(crate) fn change_kind(&self) -> Option<ChangeKind> {
        match self {
            Operation::Write { .. } => Some(ChangeKind::Write),
            Operation::Change {
                verb: "delete" | "ensure",
                ..
            } => Some(ChangeKind::Idempotent),
            Operation::Change { .. } => Some(ChangeKind::Additive),
            _ => None,
        }
    }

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

    pub(crate) fn has_key(&self) -> bool {
        matches!(self, Operation::Call { with_key: true, .. })
    }

    pub(crate) fn compares(&self) -> bool {
        matches!(
            self,
            Operation::Write {
                if_unchanged: true,
                ..
            }
        )
    }

    pub(crate) fn is_try(&self) -> bool {
        matches!(self, Operation::Lock { is_try: true, .. })
    }

    pub(crate) fn is_advisory_lock(&self) -> bool {
        matches!(
            self,
            Operation::Lock {
                in_database: true,
                ..
            }
        )
    }

    pub(crate) fn is_from_replica(&self) -> bool {
        matches!(
            self,
            Operation::Read {
                from_replica: true,
                ..
            }
        )
    }

    pub(crate) fn tests_record(&self) -> bool {
        matches!(self, Operation::SkipIfDone | Operation::Claim)
    }

    pub(crate) fn sets_record(&self) -> bool {
        matches!(self, Operation::MarkDone | Operation::Claim)
    }

    pub(crate) fn uses_record(&self) -> bool {
        self.tests_record() || self.sets_record()
    }

    pub(crate) fn uses_lock(&self) -> bool {
        matches!(self, Operation::Lock { .. } | Operation::Unlock { .. })
    }

    pub(crate) fn uses_cache(&self) -> bool {
        matches!(self, Operation::FillCache | Operation::DeleteCache)
    }

    /// Whether the primary database executes it, so that it can be part of a transaction.
    pub(crate) fn uses_database(&self) -> bool {
        self.uses_record() || self.is_change() || self.is_read() && !self.is_from_replica()
    }

    pub(crate) fn is_read(&self) -> bool {
        matches!(self, Operation::Read { .. })
    }

    pub(crate) fn is_write(&self) -> bool {
        matches!(self, Operation::Write { .. })
    }

    pub(crate) fn is_change(&self) -> bool {
        self.change_kind().is_some()
    }

    pub(crate) fn is_additive(&self) -> bool {
        self.change_kind() == Some(ChangeKind::Additive)
    }

    pub(crate) fn is_delete(&self) -> bool {
        matches!(self, Operation::Change { verb: "delete", .. })
    }

    /// Whether it gives a row that exists a new value, which a `delete` would lose. An insert adds another row.
    pub(crate) fn modifies(&self) -> bool {
        self.is_write()
            || matches!(
                self,
                Operation::Change {
                    verb: "increment" | "decrement",
                    ..
                }
            )
    }

    pub(crate) fn is_idempotent(&self) -> bool {
        self.change_kind() == Some(ChangeKind::Idempotent)
    }

    pub fn is_call(&self) -> bool {
        matches!(self, Operation::Call { .. })
    }

    /// Whether it may depend on the reads before it.
    pub(crate) fn uses_reads(&self) -> bool {
        self.is_effect() || *self == Operation::FillCache
    }

    /// Whether a piece of work is incomplete without it.
    pub(crate) fn is_effect(&self) -> bool {
        self.is_change() || self.is_call()
    }
}

impl fmt::Display for Operation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let clause = |is_there: bool, words| if is_there { words } else { "" };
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
                format!("read {which}{}{source}{token}", rows.join(", "))
            }
            Operation::Write {
                rows, if_unchanged, ..
            } => {
                let condition = clause(*if_unchanged, " if unchanged");
                format!("write {}{condition}{token}", rows.join(", "))
            }
            Operation::Change { verb, rows } => format!("{verb} {}", rows.join(", ")),
            Operation::SkipIfDone => "skip if done".to_owned(),
            Operation::MarkDone => "mark done".to_owned(),
            Operation::Claim => "claim".to_owned(),
            Operation::Call {
                verb,
                receiver,
                with_key,
            } => format!("{verb} {receiver}{}", clause(*with_key, " with key")),
            Operation::FillCache => "fill cache".to_owned(),
            Operation::DeleteCache => "delete cache".to_owned(),
        })
    }
}
