//! [`Harm`]: the properties of jobs, and when each applies.
//!
//! Each property is named after the anomaly that it excludes. A *unit of work* is one request, message or scheduled run. A write is
//! *blind* if the job has not read the row before. An *effect* is a change of a row or a call. A *key* is the name of a lock.

use std::ops::{BitAnd, BitOr, BitOrAssign, Sub};

use crate::job::{Job, Position};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Harm {
    LostUpdate,
    StaleOverwrite,
    StaleDecision,
    InterleavedWrites,
    DuplicateEffect,
    LostWork,
    StaleCache,
    StuckLock,
}

impl Harm {
    pub const ALL: [Harm; 8] = [
        Harm::LostUpdate,
        Harm::StaleOverwrite,
        Harm::StaleDecision,
        Harm::InterleavedWrites,
        Harm::DuplicateEffect,
        Harm::LostWork,
        Harm::StaleCache,
        Harm::StuckLock,
    ];

    /// The name of its property.
    pub fn name(self) -> &'static str {
        match self {
            Harm::LostUpdate => "lost-update",
            Harm::StaleOverwrite => "stale-overwrite",
            Harm::StaleDecision => "stale-decision",
            Harm::InterleavedWrites => "interleaved-writes",
            Harm::DuplicateEffect => "duplicate-effect",
            Harm::LostWork => "lost-work",
            Harm::StaleCache => "stale-cache",
            Harm::StuckLock => "stuck-lock",
        }
    }

    pub fn named(name: &str) -> Option<Harm> {
        Harm::ALL.into_iter().find(|harm| harm.name() == name)
    }

    /// What a proof of its property says.
    pub fn promise(self) -> &'static str {
        match self {
            Harm::LostUpdate => "no update is lost",
            Harm::StaleOverwrite => "an earlier holder never overwrites newer data",
            Harm::StaleDecision => "no decision is based on old data",
            Harm::InterleavedWrites => "the changes of different units of work are never mixed",
            Harm::DuplicateEffect => "nothing is called or updated twice for one unit of work",
            Harm::LostWork => "no work is lost or left half done",
            Harm::StaleCache => "the cache does not stay stale",
            Harm::StuckLock => "the workers never wait for each other's locks",
        }
    }

    /// What a violation of its property says.
    pub fn violation(self) -> &'static str {
        match self {
            Harm::LostUpdate => "an update can be lost",
            Harm::StaleOverwrite => "an earlier holder can overwrite newer data",
            Harm::StaleDecision => "a call or a change can depend on old data",
            Harm::InterleavedWrites => "the changes of different units of work can be mixed",
            Harm::DuplicateEffect => "a call or an update can happen twice",
            Harm::LostWork => "work can be lost or left half done",
            Harm::StaleCache => "the cache can stay stale",
            Harm::StuckLock => "the workers can deadlock",
        }
    }

    /// Whether the operation can take part in a violation of this property. The job's steps must be in the order of execution.
    pub(crate) fn concerns(self, job: &Job, position: Position) -> bool {
        let operation = job.at(position);
        let follows_read = || !job.known_rows(position).is_empty();
        match self {
            Harm::LostUpdate => {
                job.replaced_after_read(position).next().is_some()
                    || operation.has_verb(&["ensure"]) && follows_read()
            }
            Harm::StaleOverwrite => {
                !job.overwritten_rows(position).is_empty()
                    && job.granted_keys(position.step).next().is_some()
            }
            Harm::StaleDecision => {
                operation.is_effect() && follows_read() || !operation.pending_rows().is_empty()
            }
            Harm::InterleavedWrites => operation.is_change() && !follows_read(),
            Harm::DuplicateEffect => operation.is_call() || job.must_not_repeat(position),
            Harm::LostWork => operation.is_effect(),
            Harm::StaleCache => operation.fills_cache(),
            Harm::StuckLock => {
                operation.awaited_key().is_some() && !job.held_keys(position.step).is_empty()
            }
        }
    }

    /// What the jobs do not have, if nothing in them can violate this property. Their steps must be in the order of execution.
    pub(crate) fn why_inapplicable(self, jobs: &[Job]) -> Option<&'static str> {
        let applies = |job: &Job| job.positions().any(|position| self.concerns(job, position));
        (!jobs.iter().any(applies)).then_some(match self {
            Harm::LostUpdate => "no write or delete is based on a read",
            Harm::StaleOverwrite => "after a `lock`, no job writes a row that it has not read",
            Harm::StaleDecision => "no call or change follows a read",
            Harm::InterleavedWrites => "no change comes before its job's first read",
            Harm::DuplicateEffect => "there is no call or insert, and no write is based on a read",
            Harm::LostWork => "there is no change and no call",
            Harm::StaleCache => "no job fills the cache",
            Harm::StuckLock => "no job waits for a lock while it holds another lock",
        })
    }
}

/// A set of properties, with one bit for each `Harm`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Harms(u8);

impl Harms {
    pub const NONE: Harms = Harms(0);
    pub const ALL: Harms = Harms(u8::MAX);

    #[inline]
    pub fn is_empty(self) -> bool {
        self.0 == 0
    }

    #[inline]
    pub fn contains(self, harm: Harm) -> bool {
        !(self & harm.into()).is_empty()
    }

    pub fn iter(self) -> impl Iterator<Item = Harm> + Clone {
        Harm::ALL
            .into_iter()
            .filter(move |harm| self.contains(*harm))
    }

    #[inline]
    pub fn add_if(&mut self, condition: bool, harm: Harm) {
        self.0 |= u8::from(condition) << harm as u8;
    }
}

impl From<Harm> for Harms {
    #[inline]
    fn from(harm: Harm) -> Harms {
        Harms(1 << harm as u8)
    }
}

impl FromIterator<Harm> for Harms {
    fn from_iter<I: IntoIterator<Item = Harm>>(harms: I) -> Harms {
        harms
            .into_iter()
            .fold(Harms::NONE, |all, harm| all | harm.into())
    }
}

impl BitOr for Harms {
    type Output = Harms;

    #[inline]
    fn bitor(self, other: Harms) -> Harms {
        Harms(self.0 | other.0)
    }
}

impl BitOrAssign for Harms {
    #[inline]
    fn bitor_assign(&mut self, other: Harms) {
        self.0 |= other.0;
    }
}

impl BitAnd for Harms {
    type Output = Harms;

    #[inline]
    fn bitand(self, other: Harms) -> Harms {
        Harms(self.0 & other.0)
    }
}

impl Sub for Harms {
    type Output = Harms;

    #[inline]
    fn sub(self, other: Harms) -> Harms {
        Harms(self.0 & !other.0)
    }
}
