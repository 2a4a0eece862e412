//! [`Harm`]: the properties of jobs, and when each applies.

use crate::job::{Job, Position, rivals};
use crate::operation::Operation;

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Harm {
    LostUpdate,
    StaleOverwrite,
    StaleDecision,
    DuplicateEffect,
    LostWork,
    StaleCache,
    StuckLock,
}

impl Harm {
    pub const ALL: [Harm; 7] = [
        Harm::LostUpdate,
        Harm::StaleOverwrite,
        Harm::StaleDecision,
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
            Harm::StaleOverwrite => "no blind write replaces one under a newer grant",
            Harm::StaleDecision => "nothing is decided on old data",
            Harm::DuplicateEffect => "nothing is called or updated twice for one piece of work",
            Harm::LostWork => "no work is lost or left half done",
            Harm::StaleCache => "the cache does not stay stale",
            Harm::StuckLock => "the workers never wait for each other's keys",
        }
    }

    /// What the jobs lack, if nothing in them could do this harm.
    pub fn why_inapplicable(self, jobs: &[Job]) -> Option<&'static str> {
        let occurs = |test: &dyn Fn(&Job, Position) -> bool| {
            let mut all = jobs.iter();
            all.any(|job| job.positions().any(|position| test(job, position)))
        };
        let unless = |applies: bool, reason| (!applies).then_some(reason);
        match self {
            Harm::LostUpdate => unless(
                occurs(&|job, position| {
                    job.is_update(position) || !job.deleted_after_read(position).is_empty()
                }),
                "no write or delete builds on a read",
            ),
            Harm::StaleOverwrite => unless(
                occurs(&|job, position| {
                    !job.overwritten_rows(position).is_empty()
                        && job.granted_keys(position.step).next().is_some()
                }),
                "no blind write follows a `lock`",
            ),
            Harm::StaleDecision => unless(
                occurs(&|job, position| {
                    let is_blind = !job.overwritten_rows(position).is_empty();
                    job.acted_on(position).iter().any(|row| {
                        is_blind && job.changes(row) || rivals(jobs, job, row).next().is_some()
                    })
                }),
                "no call or change follows a read of a row that other work changes",
            ),
            Harm::DuplicateEffect => unless(
                occurs(&|job, position| {
                    job.at(position).is_call() || job.must_not_repeat(position)
                }),
                "there is no call or insert, and no write builds on a read",
            ),
            Harm::LostWork => unless(
                occurs(&|job, position| job.at(position).is_effect()),
                "there is no change and no call",
            ),
            Harm::StaleCache => unless(
                occurs(&|job, position| *job.at(position) == Operation::FillCache),
                "no job fills the cache",
            ),
            Harm::StuckLock => unless(
                jobs.iter().any(Job::nests_locks),
                "no job waits for a key while it holds another",
            ),
        }
    }
}
