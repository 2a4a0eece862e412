//! Lets the searches of `margin` share the states and edges of their automata, which differ only in the length of a pause.
//!
//! That length is only the deadline of a timer, so the edges are the same for each length. Every search still
//! numbers its own locations, and records the coverage and cutoffs of just the edges that it takes.

use std::sync::{Arc, Mutex};

use fencepost_language::program::timing::Nanos;
use fencepost_language::program::{ClientId, Program, ServiceId};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::interpreter::timed::Interchangeable;
use fencepost_semantics::property::CheckSet;

use super::store::{Store, lock};
use crate::turn::Continuation;

/// A check has one automaton with merged wake-ups, and may have one without.
const MOST_STORES: usize = 2;

/// All that determines the edges of an automaton.
#[derive(PartialEq)]
struct Graph {
    /// Without the length of its pause.
    program: Program,
    asked: CheckSet,
    clients: Vec<Vec<ClientId>>,
    services: Vec<ServiceId>,
    merges_wakeups: bool,
}

struct Kept {
    graph: Graph,
    store: Arc<Mutex<Store>>,
}

/// The store of an earlier automaton with the same graph, or a new one that is kept for later ones. `None` unless the
/// program has one bounded pause rule.
pub(super) fn store(
    earlier: &Continuation,
    product: &Product,
    symmetric: &Interchangeable,
    merges_wakeups: bool,
) -> Option<Arc<Mutex<Store>>> {
    let mut program = Program::clone(&product.world.program);
    let length = take_pause_length(&mut program)?;
    let graph = Graph {
        program,
        asked: product.asked,
        clients: symmetric.clients.clone(),
        services: symmetric.services.clone(),
        merges_wakeups,
    };
    let mut all = earlier.take::<Vec<Kept>>().unwrap_or_default();
    let known = all.iter().position(|kept| kept.graph == graph);
    let store = known.map_or_else(Arc::default, |at| all.remove(at).store);
    lock(&store).set_pause_length(length);
    all.truncate(MOST_STORES - 1);
    let latest = Kept {
        graph,
        store: Arc::clone(&store),
    };
    all.insert(0, latest);
    earlier.keep(all);
    Some(store)
}

fn take_pause_length(program: &mut Program) -> Option<Nanos> {
    let ([rule], Some(timing)) = (&program.adversary.pauses[..], &mut program.timing) else {
        return None;
    };
    (timing.longest_stated, timing.precision) = (0, None);
    Some(std::mem::take(
        &mut timing.durations[usize::from(rule.length?)],
    ))
}
