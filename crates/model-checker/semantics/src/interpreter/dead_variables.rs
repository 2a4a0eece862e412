//! Dead-variable reset: a variable that cannot be read before its next write is reinitialised, so
//! that states which differ only in dead values merge.
//!
//! [`fencepost_language::analysis::live_variables`] computes the dead set of each yield point. With
//! [`keeps_everything`](super::Interpreter::keeps_everything), no variable is reset.
//!
//! A *yield point* is a place where a thread's step ends and other threads can run. `Code::rests` lists these places, each with the
//! variables that are dead there. The observations `Forgot` and `Idle` let the properties likewise drop what they remember about a
//! read or a grant that the client can no longer use.

use std::borrow::Cow;

use fencepost_language::program::clocks::ClockOwner;
use fencepost_language::program::{ClientId, Code, DeadVariables, Pc, ThreadId, Variable};

use super::run::Run;
use super::{Observation, Value};

impl Run<'_> {
    pub(super) fn reset_dead_variables(&mut self, client: ClientId) {
        if self.keeps_everything && self.program().timing.is_none() {
            return;
        }
        let program = self.program();
        let threads = program.clients[client].threads.clone();
        let owner = ClockOwner::Node(program.clients[client].node);
        for thread in threads.clone() {
            self.reset_dead_locals(thread, owner);
        }
        let places: Vec<(ThreadId, Cow<'_, DeadVariables>)> = threads
            .map(|thread| (thread, dead_variables(self, thread)))
            .collect();
        let kind = program.clients[client].kind;
        let mut values = std::mem::take(&mut self.state.clients[client].state);
        for (at, variable) in (0..).zip(&program.kinds[usize::from(kind)].state) {
            if places.iter().all(|(_, place)| place.state.contains(&at))
                && !program.outlasts_restarts(kind, at)
            {
                self.reset_dead(variable, &mut values[usize::from(at)], owner);
            }
        }
        self.state.clients[client].state = values;
        if self.keeps_everything {
            return;
        }
        for (thread, place) in &places {
            for data in program.data.keys() {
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

    fn reset_dead_locals(&mut self, id: ThreadId, owner: ClockOwner) {
        let thread = &mut self.state.threads[id];
        if thread.running {
            let (pc, mut locals) = (thread.pc, std::mem::take(&mut thread.locals));
            self.reset_dead_at(self.program().thread_code(id), pc, &mut locals, owner);
            self.state.threads[id].locals = locals;
        }
    }

    /// Resets the locals that are dead at a yield point.
    pub(super) fn reset_dead_at(
        &mut self,
        code: &Code,
        pc: Pc,
        locals: &mut [Value],
        owner: ClockOwner,
    ) {
        let point = code.rests.iter().find(|it| it.pc == pc);
        for local in point.into_iter().flat_map(|it| &it.forget.locals) {
            let at = usize::from(*local);
            self.reset_dead(&code.locals[at], &mut locals[at], owner);
        }
    }

    fn reset_dead(&mut self, variable: &Variable, value: &mut Value, owner: ClockOwner) {
        if self.keeps_everything {
            self.mark_timers_dead(value, owner);
        } else {
            *value = super::state::initial(self.program(), variable);
        }
    }
}

/// The variables that are dead for a thread where it is now, or after it has stopped.
fn dead_variables<'a>(run: &Run<'a>, id: ThreadId) -> Cow<'a, DeadVariables> {
    let (program, thread) = (run.program(), &run.state.threads[id]);
    if !thread.running {
        let known = run.dead_when_stopped.get(usize::from(id));
        return known.map_or_else(
            || Cow::Owned(program.forget_when_stopped(id)),
            Cow::Borrowed,
        );
    }
    let point = program
        .thread_code(id)
        .rests
        .iter()
        .find(|point| point.pc == thread.pc);
    point
        .map(|point| Cow::Borrowed(&point.forget))
        .unwrap_or_default()
}
