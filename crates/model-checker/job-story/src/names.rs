//! The words for workers, keys and actions. A change of the words for an action breaks the schedules that users have saved.
//!
//! A *team* is a set of workers, and says which job and which unit of work (a request, a message or a scheduled run) each worker has.
//! A *member* is one such pair of a job and a unit of work. A *key* is the name of a lock. An *action* is a step of a worker, or a
//! fault. A saved *schedule* lists its actions by their words.

use fencepost_document::wording::counted;
use fencepost_job::{Action, Member, State, Team};
use fencepost_job_line::{Step, is_per_unit};

/// The start of a worker with a new unit of work. The number of the job follows.
pub const STARTS_JOB: &str = "starts job ";

/// The start of a worker with the unit of work of another worker, whose name follows.
pub const STARTS_SAME_WORK: &str = "starts the same work as ";

/// "A" for the first worker.
pub fn worker(index: usize) -> String {
    ('A'..='Z').nth(index).unwrap_or('?').to_string()
}

/// The first worker that has this member's unit of work.
pub(crate) fn owner(team: &Team, member: Member) -> usize {
    team.members
        .iter()
        .position(|other| *other == member)
        .unwrap_or_default()
}

/// How the worker with this index starts.
pub fn start(team: &Team, index: usize) -> String {
    let member = team.members[index];
    match owner(team, member) {
        first if first == index => format!("{STARTS_JOB}{}", member.job + 1),
        first => format!("{STARTS_SAME_WORK}{}", worker(first)),
    }
}

/// The name of a key, or "of A's message" for a key per message.
pub(crate) fn key(team: &Team, member: Member, index: usize) -> String {
    match &team.program.keys[index] {
        name if is_per_unit(name) => format!(
            "of {}'s {}",
            worker(owner(team, member)),
            name.trim_prefix("per ")
        ),
        name => name.clone(),
    }
}

/// "the lock", "lock `a`", or "the lock of A's message".
pub(crate) fn the_lock(key: &str) -> String {
    if key.is_empty() || key.contains(' ') {
        format!("the lock {key}").trim_end().to_owned()
    } else {
        format!("lock `{key}`")
    }
}

/// The step that the action takes or interrupts. `None` after the worker's last step.
pub fn step<'a>(team: &'a Team, state: &State, action: Action) -> Option<&'a Step> {
    let own = state.workers.get(action.worker())?;
    let attempt = if matches!(action, Action::Deliver(_)) {
        own.late
    } else {
        own.attempt
    };
    team.job(own.member).source.steps.get(attempt?.step)
}

/// An action that is enabled in this state, without its worker and without its result.
pub fn action(team: &Team, state: &State, action: Action) -> String {
    let step = step(team, state, action).map(Step::to_string);
    let lock = |worker: usize, index| {
        the_lock(&key(team, state.workers[worker].member, index)).replace('`', "")
    };
    match (action, step) {
        (Action::Step(_), Some(step)) => step,
        (Action::ReadOld(_, old), Some(step)) => format!("{step}, with old value {}", old + 1),
        (Action::Deliver(_), Some(step)) => format!("{step} arrives late"),
        (Action::Delay(_), Some(step)) => format!("{step} times out"),
        (Action::TimeOut(_), Some(step)) => format!("{step} arrives, but times out"),
        (Action::Expire(worker, key), _) => format!("{} expires", lock(worker, key)),
        (Action::NextRun(_), _) => "starts the next run".to_owned(),
        (Action::LoseLock(worker, key), _) => format!("loses {}", lock(worker, key)),
        (Action::Crash(_), _) => "crashes".to_owned(),
        (Action::LoseAnswer(_), _) => "gets no answer".to_owned(),
        (_, None) => "ends".to_owned(),
    }
}

/// "no fault", or "2 faults".
pub fn faults(count: usize) -> String {
    if count == 0 {
        "no fault".to_owned()
    } else {
        counted(count, "fault")
    }
}
