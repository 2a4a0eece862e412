//! The released paths of the search.

pub use fencepost_check::released::search::{Engine, Fast, Outcome, Verdict, explore, walks};
pub use fencepost_search::{
    Cause, Counterexample, Coverage, Failure, Limit, Limits, Progress as Extent,
    ProgressHandle as Watch, Reference, SharedUsage as Spent, StaterightBfs as Stock, Task,
};

pub mod coverage {
    pub use fencepost_semantics::coverage::{
        Coverage, CoverageRecorder as Taken, Trigger as Deed, Uncovered as Untaken,
        UncoveredKind as What,
    };
}

pub mod fast {
    pub use super::Fast;
    pub use fencepost_search::fast::Reductions;
}

pub mod found {
    pub use fencepost_search::result::{Choices, Property, PropertySet, SearchResult as Found};
}

pub mod lasso {
    pub use fencepost_search::lasso::{Edge, Lasso, find};
}

pub mod memory {
    pub use fencepost_search::memory::resident;
}

pub mod naive {
    pub use fencepost_semantics::naive::{
        SearchSummary as Walked, Transition, each_transition, rename, transitions, walk,
    };
}

pub mod outcome {
    pub use super::{Outcome, Verdict};
    pub use fencepost_search::{
        Cause, Counterexample, Failure, Limit, Limits, Progress as Extent, ProgressHandle as Watch,
        SharedUsage as Spent,
    };
}

pub mod plain {
    pub use fencepost_search::sequential::{Cost, Explored, Panicked, cheapest_path, explore};
}

pub mod reference {
    pub use fencepost_check::released::search::walk;
    pub use fencepost_search::Reference;
}

pub mod rules {
    pub type Loop = fencepost_semantics::next_state::AcceptanceCondition<crate::Property>;
    pub use fencepost_semantics::next_state::{
        Group, IDS_PER_POOL, NextState as Rules, Owner, Slot, SlotSet, SlotType as Meaning, Slots,
        TickPart as Part, TransitionLabel as Kind,
    };
}

pub mod space {
    pub use fencepost_semantics::space::{
        InterpretedSpace as Interpreted, SlotSpace as Laid, StateSpace as Space, Transition,
    };
}

pub mod stock {
    pub use fencepost_search::stateright_bfs::{
        ExhaustiveModel as ToTheEnd, StaterightBfs as Stock,
    };
}

pub mod swift {
    pub use fencepost_search::parallel::{ParallelSearch as Swift, Reductions};

    pub mod cluster {
        pub use fencepost_search::parallel::cluster::{Cluster, ClusterSession as Team};
    }
}
