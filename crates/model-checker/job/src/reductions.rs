//! The *reductions* of a search of jobs, which are rules for what the search may leave out. `docs/internals/soundness.md` has the
//! arguments for their correctness.
//!
//! No reduction changes a state, so every path of a reduced search is a path of the model.
//!
//! A *team* is the set of workers in one execution. Each *member* has a job and a *unit of work*, which is one request, message
//! or scheduled run. A *late request* was sent by an attempt that has since failed, and can still arrive. A *key* is the name of
//! a lock. Sets of rows and of keys are bit masks.

use fencepost_job_line::program::{Condition, Instruction, Keys, Program, members};

use crate::action::Action;
use crate::request::Answer;
use crate::state::{Member, State};
use crate::team::Team;

/// Whether all workers can affect each other, directly or through other workers. It is false if the team falls into groups that
/// share nothing.
pub(crate) fn is_connected(program: &Program, team: &[Member]) -> bool {
    // Two workers are linked if they have the same job and unit of work, if one changes a row that the other uses, or if they
    // share a lock or the cache.
    let are_linked = |one: &Member, other: &Member| {
        let [first, second] = [one, other].map(|member| &program.jobs[member.job].shared);
        one == other
            || first.changed_rows & second.rows != 0
            || second.changed_rows & first.rows != 0
            || first.keys & second.keys != 0
            || first.uses_cache && second.uses_cache
    };
    let (mut group, mut others) = (team[..1].to_vec(), team[1..].to_vec());
    while let Some(index) = others
        .iter()
        .position(|other| group.iter().any(|member| are_linked(member, other)))
    {
        group.push(others.swap_remove(index));
    }
    others.is_empty()
}

impl Team {
    /// Returns the arrival of a late request that can no longer have an effect, if there is such a request. It does not matter
    /// when that request arrives, so the search delivers it immediately.
    pub(crate) fn futile_delivery(&self, state: &State) -> Option<Action> {
        let is_futile = |index: &usize| {
            let worker = &state.workers[*index];
            worker.late.as_ref().is_some_and(|late| {
                let unit = &state.units[worker.member.unit];
                // A read changes nothing. Neither does storing a deduplication record that exists, or repeating a call whose
                // receiver ignores repeats.
                let does_nothing = |instruction: &Instruction| match instruction {
                    Instruction::Read(_) => true,
                    Instruction::Record => unit.is_recorded,
                    Instruction::Call {
                        ignores_repeats, ..
                    } => *ignores_repeats && late.step < unit.reached,
                    _ => false,
                };
                // The request is also futile if a condition stops it, because a condition that stops a late request now stops it
                // at any later time. In the call of `answer`, `true` says that the request is late, and `None` that it does not
                // read old rows from a replica.
                self.job(worker.member).steps[late.step]
                    .instructions
                    .iter()
                    .all(does_nothing)
                    || self.answer(state, *index, late, true, None) != Answer::Executed
            })
        };
        (0..state.workers.len())
            .find(is_futile)
            .map(Action::Deliver)
    }

    /// Whether the action frees a key on which no worker's next step depends. The search can postpone such an action until some
    /// step depends on the key.
    pub(crate) fn is_premature(&self, state: &State, action: Action) -> bool {
        let (Action::LoseLock(holder, key) | Action::Expire(holder, key)) = action else {
            return false;
        };
        let has_key = |keys: Keys| members(keys).any(|own| own == key);
        // Whether this worker's next step needs the key to be free, or needs the worker itself to still hold the key.
        let depends = |index: usize| {
            let mut conditions = self
                .next_step(&state.workers[index])
                .into_iter()
                .flat_map(|step| &step.conditions);
            conditions.any(|condition| match *condition {
                Condition::KeyIsFree { key, .. } => {
                    has_key(key)
                        && self.holder(state, state.workers[index].member, key) == Some(holder)
                }
                Condition::Connected(keys) => has_key(keys) && index == holder,
                _ => false,
            })
        };
        !(0..state.workers.len()).any(depends)
    }
}
