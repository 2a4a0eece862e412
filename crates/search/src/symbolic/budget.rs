//! How much [work](super::mdd::Diagrams::work) a symbolic search may do.
//!
//! The explicit search waits for an attempt, and continues if that fails. An attempt starts with a small share of the
//! time spent so far, and then lasts as long as it finds states faster than the explicit search would. The budget
//! counts operations, so it is deterministic.

use fencepost_document::collections::IntoTree;
use fencepost_semantics::next_state::{NextState, Owner};

/// With messages to several servers, a state of the explicit search takes about as long as this much work.
pub(super) const WORK_PER_STATE: u64 = 16;

/// The states that the explicit search visits before the first attempt.
pub(crate) const FIRST_ATTEMPT: u64 = 1 << 19;

/// There is another attempt whenever they have grown by this factor.
pub(crate) const GROWTH: u64 = 16;

pub(super) struct Budget {
    /// The most states that symmetry reduction stores as one.
    symmetries: u64,
    /// One unit of work for each state that the explicit search has visited.
    initial: u64,
    work: u64,
}

impl Budget {
    pub(super) fn new(system: &dyn NextState, visited: u64) -> Budget {
        let servers = system.like_servers().iter().map(|service| {
            let owners = system.slots().iter().filter_map(|slot| match slot.owner {
                Owner::Server(of, server) | Owner::ServerOfClient(of, server, _) => {
                    (of == *service).then_some(server)
                }
                Owner::World | Owner::Client(_) | Owner::Clients(..) => None,
            });
            owners.into_set().len()
        });
        let classes = system.like_clients().iter().map(Vec::len).chain(servers);
        let factors = classes.flat_map(|size| 1..=size as u64);
        Budget {
            symmetries: factors.fold(1, u64::saturating_mul),
            initial: visited,
            work: visited,
        }
    }

    /// Takes into account that the model has this many states without symmetry reduction.
    pub(super) fn raise_for(&mut self, states: u64) {
        let earned = (states / self.symmetries).saturating_mul(WORK_PER_STATE);
        self.work = self.work.max(earned.saturating_add(self.initial));
    }

    pub(super) fn covers(&self, work: u64) -> bool {
        work <= self.work
    }
}

#[cfg(test)]
mod tests {
    use fencepost_compiler::{Compiled, Options};
    use fencepost_loader::ModelFile;
    use fencepost_semantics::property::PropertySet;
    use fencepost_test_support::catalogue;

    use super::*;
    use crate::Limits;
    use crate::symbolic::SymbolicSearch;

    /// Two clients and three servers.
    fn system() -> Compiled {
        let file = ModelFile::parse("redlock", catalogue::text("redlock")).unwrap();
        let program = file.program(Some("as-specified"), &[]).unwrap();
        let options = Options {
            derives_promises: false,
            ..Options::default()
        };
        Compiled::new(&program, PropertySet::EMPTY, options).unwrap()
    }

    #[test]
    fn states_that_symmetry_would_merge_earn_work_once() {
        let mut budget = Budget::new(&system(), 10);
        budget.raise_for(2 * 6 * 1000);
        let earned = 10 + WORK_PER_STATE * 1000;
        assert!(budget.covers(earned) && !budget.covers(earned + 1));
    }

    #[test]
    #[ignore = "slow"]
    fn a_search_gives_up_once_its_budget_is_spent() {
        let (system, limits) = (system(), Limits::default());
        let fresh = || SymbolicSearch::new(&system, &limits, crate::symbolic::AMPLE).unwrap();
        assert!(fresh().explore().is_some());
        let mut search = fresh();
        let edges: Vec<_> = (0..1 << 10).map(|it| (it, crate::symbolic::END)).collect();
        while search.budget.covers(search.diagrams.work()) {
            search.diagrams.make(&edges);
        }
        assert!(search.explore().is_none());
    }
}
