//! Dead-variable reset: a variable that cannot be read before its next write is reinitialised, so
//! that states which differ only in dead values merge.
//!
//! [`fencepost_language::live_variables`] computes the dead set of each yield point.

use std::borrow::Cow;

use fencepost_language::program::{ClientId, DeadVariables, Program, ThreadId, Type, Variable};

use super::run::Run;
use super::{Observation, State};

impl Run<'_> {
    pub(super) fn reset_dead_variables(&mut self, client: ClientId) {
        if self.keeps_everything && self.program().timing.is_none() {
            return;
        }
        let program = self.program();
        let threads = program.clients[usize::from(client)].threads.clone();
        for thread in threads.clone() {
            self.reset_dead_locals(program, thread);
        }
        let places: Vec<(ThreadId, Cow<'_, DeadVariables>)> = threads
            .map(|thread| (thread, dead_variables(program, self.state, thread)))
            .collect();
        let kind = program.clients[usize::from(client)].kind;
        for (at, variable) in (0..).zip(&program.kinds[usize::from(kind)].state) {
            if places.iter().all(|(_, place)| place.state.contains(&at))
                && !program.outlasts_restarts(kind, at)
                && is_reset(program, self.keeps_everything, variable)
            {
                self.state.clients[usize::from(client)].state[usize::from(at)] =
                    super::state::initial(program, variable);
            }
        }
        if self.keeps_everything {
            return;
        }
        for (thread, place) in &places {
            for data in (0..).take(program.data.len()) {
                if place.reads.contains(&data) {
                    self.emit(Observation::Forgot(*thread, data));
                }
            }
        }
        for lock in self.locks() {
            if places.iter().all(|(_, place)| place.grants.contains(&lock)) {
                self.emit(Observation::Idle(client, lock));
            }
        }
    }

    fn reset_dead_locals(&mut self, program: &Program, id: ThreadId) {
        let thread = &mut self.state.threads[usize::from(id)];
        let code = &program.codes[usize::from(program.threads[usize::from(id)].code)];
        let rest = code
            .rests
            .iter()
            .find(|rest| thread.running && rest.pc == thread.pc);
        for local in rest.into_iter().flat_map(|rest| &rest.forget.locals) {
            let at = usize::from(*local);
            if is_reset(program, self.keeps_everything, &code.locals[at]) {
                thread.locals[at] = super::state::initial(program, &code.locals[at]);
            }
        }
    }
}

/// Whether a dead variable is reset. In continuous time a timer always is, because its expiry would be an event.
pub(super) fn is_reset(program: &Program, keeps_everything: bool, variable: &Variable) -> bool {
    !keeps_everything
        || program.timing.is_some()
            && variable
                .ty
                .count(|ty| matches!(ty, Type::Timer(_)), program)
                > 0
}

fn dead_variables<'a>(program: &'a Program, state: &State, id: ThreadId) -> Cow<'a, DeadVariables> {
    let thread = &state.threads[usize::from(id)];
    if !thread.running {
        return Cow::Owned(program.forget_when_stopped(id));
    }
    let rest = program
        .thread_code(id)
        .rests
        .iter()
        .find(|rest| rest.pc == thread.pc);
    rest.map(|rest| Cow::Borrowed(&rest.forget))
        .unwrap_or_default()
}
