//! Proofs that leave unlimited pauses out of the state.
//!
//! A client that is paused for ten ticks looks to everyone else like one that takes ten ticks over
//! its next step. The second needs fewer states, because nothing records who is paused.
//!
//! The *slow* program, [`Program::at_any_pace`], has no pauses, and a tick need not wait for its
//! threads and handlers. Leaving the pauses out of an execution of the model gives an execution of
//! the slow program:
//!
//! - A pause only disables steps and handlers, and lets ticks pass without them. Timers, messages
//!   and notices go on in both.
//! - A paused thread may ignore a reply that comes after the end of its call, and so may a slow
//!   one.
//! - Connections, queues of notices and counters keep their bounds. So the slow program reaches
//!   each bound that the model reaches, and the verdict names it.
//! - No monitor of a built-in safety property observes a pause.
//!
//! Conversely, the model imitates the slow program by pausing each client that is still ready just
//! before a tick, and resuming it just after. It lacks only the pauses of less than a tick. A
//! violation that needs one is found by the slow program alone, and then the model is searched.
//!
//! Both stop time in the same states. Within a tick, threads and operations must take only finitely
//! many steps, and handlers change no server. So time stops only where servers are urgent for ever.
//!
//! Progress keeps its pauses, because it assumes that they end. But the same imitation covers the
//! wait for a lost call, so neither proof [counts its timeout down](forget_timeouts).

use fencepost_language::failed_calls::{forgets_timeout, lossy_calls};
use fencepost_language::program::Program;
use fencepost_semantics::property::{CheckId, CheckSet};

/// Whether the built-in safety properties can be proved at any pace.
pub(crate) fn can_omit_pauses(program: &Program) -> bool {
    program.properties.selected.is_none()
        && !program.clients.is_empty()
        && program.has_unlimited_pauses()
        && program.only_rules_can_stop_time()
}

/// A program with fewer states, whose proofs of these properties hold for this one.
pub(crate) fn reduced(program: &Program, asked: CheckSet) -> Option<Program> {
    can_omit_pauses(program).then_some(())?;
    let keeps_pauses = asked.iter().any(CheckId::is_liveness);
    let mut reduced = if keeps_pauses {
        program.clone()
    } else {
        program.at_any_pace()
    };
    reduced.mode.forgets_timeouts = true;
    let is_smaller = !keeps_pauses
        || lossy_calls(&reduced).any(|call| {
            reduced.network.delay(call.service).is_none() && forgets_timeout(&reduced, call)
        });
    forget_timeouts(&mut reduced);
    is_smaller.then_some(reduced)
}

/// For a program whose threads have any pace or unlimited pauses, which stand for the wait at a lost call.
pub(crate) fn forget_timeouts(program: &mut Program) {
    program.mode.forgets_timeouts = true;
    super::lost_calls::fail_at_once(program);
}
