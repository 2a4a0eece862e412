//! Lowers dead-variable reset for the state that a client's threads share.
//!
//! The front end's liveness analysis says what is dead at each control location. Shared state is reset only
//! when it is dead in every thread of the client, so no verdict changes.

use std::sync::Arc;

use fencepost_language::program::{ClientId, DeadVariables, ThreadId};
use fencepost_semantics::interpreter::observation::Observation;

use super::builder::{Builder, Key};
use crate::ir::{Expr, all};

impl Builder<'_> {
    /// `moved` is the thread that has stepped, or `None` for all of them.
    pub(super) fn reset_dead(&mut self, client: ClientId, moved: Option<ThreadId>) {
        if !self.options.forgets {
            return;
        }
        self.shared(&Key::ResetDead(client, moved), |b| {
            let (program, declared) = (b.program, &b.program.clients[client]);
            let threads = declared
                .threads
                .clone()
                .map(|it| (it, b.location(it), program.forgets_by_rest(it)));
            let threads: Vec<_> = threads.collect();
            let in_all_threads = |is_dead: &dyn Fn(&DeadVariables) -> bool| {
                all(threads
                    .iter()
                    .map(|(_, location, dead)| location.select(dead.iter().map(is_dead))))
            };
            for (variable, storage) in (0..).zip(&b.layout.clients[client]) {
                if !program.outlasts_restarts(declared.kind, variable) {
                    b.when(in_all_threads(&|it| it.state.contains(&variable)), |b| {
                        b.reset(storage.slots());
                    });
                }
            }
            for (thread, location, dead) in &threads {
                let has_moved = Expr::Changed(Arc::new(location.clone()))
                    .or(moved.is_none_or(|it| it == *thread));
                for (data, _) in program.data.iter_enumerated() {
                    let is_dead = location.select(dead.iter().map(|it| it.reads.contains(&data)));
                    b.when(has_moved.and(is_dead), |b| {
                        b.observe(Observation::Forgot(*thread, data));
                    });
                }
            }
            for (lock, _) in program.locks.iter_enumerated() {
                b.when(in_all_threads(&|it| it.grants.contains(&lock)), |b| {
                    b.observe(Observation::Idle(client, lock));
                });
            }
        });
    }
}
