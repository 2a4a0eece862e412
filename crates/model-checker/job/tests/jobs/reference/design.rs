//! Parsed jobs, in which every name is resolved and every `commit` has collected its steps.

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Trigger {
    Request,
    Message,
    Schedule,
    ScheduleWithRetry,
}

/// The index of a shared row or key, or the indices of one that each unit of work has for itself.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Place {
    pub first: usize,
    pub is_per_unit: bool,
}

impl Place {
    pub(super) fn of(self, unit: usize) -> usize {
        self.first + if self.is_per_unit { unit } else { 0 }
    }
}

#[derive(Clone, Copy, PartialEq)]
pub(super) enum Change {
    Write {
        if_unchanged: bool,
        is_blind: bool,
    },
    Set,
    Delete,
    Insert,
    /// An `increment` or a `decrement`.
    Count,
    Ensure,
}

#[derive(Clone, Copy)]
pub(super) enum Action {
    Read {
        row: Place,
        is_pending: bool,
        from_replica: bool,
    },
    Change(Place, Change),
    Call {
        keeps_first: bool,
        may_be_lost: bool,
    },
    FillCache {
        has_ttl: bool,
    },
    DeleteCache,
    SkipIfDone,
    MarkDone,
}

/// One part of a transaction. A part that names several rows is split into a part for each row.
pub(super) struct Part {
    /// A number that no other part of any job has.
    pub id: usize,
    pub action: Action,
    /// The key whose grant is the fencing token, if the part is `with token`.
    pub token: Option<Place>,
}

pub(super) enum Step {
    Lock {
        key: Place,
        waits: bool,
    },
    Unlock(Place),
    /// The database refuses the parts unless the attempt still holds every key in `guards`.
    Transaction {
        parts: Vec<Part>,
        guards: Vec<Place>,
    },
}

pub(super) struct Job {
    pub trigger: Trigger,
    pub steps: Vec<Step>,
    /// The rows of its `read pending` steps, if the job is scheduled.
    pub polled_rows: Vec<usize>,
}

impl Job {
    pub(super) fn parts(&self) -> impl Iterator<Item = &Part> {
        self.steps.iter().flat_map(|step| match step {
            Step::Transaction { parts, .. } => parts.as_slice(),
            Step::Lock { .. } | Step::Unlock(_) => &[],
        })
    }

    pub(super) fn retries(&self) -> bool {
        matches!(self.trigger, Trigger::Message | Trigger::ScheduleWithRetry)
    }

    pub(super) fn polls(&self) -> bool {
        !self.polled_rows.is_empty()
    }
}

/// What the jobs do with a row.
#[derive(Clone, Default)]
pub(super) struct RowUse {
    pub is_polled: bool,
    pub is_read_pending: bool,
    pub is_read_from_replica: bool,
    pub is_written_blindly: bool,
}

pub(super) struct Design {
    pub jobs: Vec<Job>,
    pub rows: Vec<RowUse>,
    pub key_count: usize,
}
