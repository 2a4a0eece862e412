//! What a search may leave out. `docs/internals/soundness.md` has the arguments.
//!
//! No reduction changes a state, so every path of a reduced search is a path of the model.

use fencepost_job_line::program::{Condition, Instruction, Keys, Program, members};

use crate::action::Action;
use crate::request::Answer;
use crate::state::{Member, State};
use crate::team::Team;

/// Whether the workers do not fall into groups that share nothing.
pub(crate) fn is_connected(program: &Program, team: &[Member]) -> bool {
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
    /// The arrival of a late request that can no longer have an effect. It does not matter when that happens, so it happens at once.
    pub(crate) fn futile_delivery(&self, state: &State) -> Option<Action> {
        let is_futile = |index: &usize| {
            let worker = &state.workers[*index];
            worker.late.as_ref().is_some_and(|late| {
                let unit = &state.units[worker.member.unit];
                let does_nothing = |instruction: &Instruction| match instruction {
                    Instruction::Read(_) => true,
                    Instruction::Record => unit.is_recorded,
                    Instruction::Call {
                        ignores_repeats, ..
                    } => *ignores_repeats && late.step < unit.reached,
                    _ => false,
                };
                // A condition that stops a late request now stops it at any later time.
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

    /// Whether the action frees a key that no worker's next step depends on. That can wait until some step does.
    pub(crate) fn is_premature(&self, state: &State, action: Action) -> bool {
        let (Action::LoseLock(holder, key) | Action::Expire(holder, key)) = action else {
            return false;
        };
        let has_key = |keys: Keys| members(keys).any(|own| own == key);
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
