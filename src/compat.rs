//! The paths of release 0.1, as hidden re-exports. `tests/api` checks that they keep compiling.
//!
//! When a released item moves or is renamed, update its line here. Add no new items.

#![allow(
    missing_docs,
    reason = "the items are documented where they are defined"
)]

#[doc(hidden)]
pub mod compile {
    pub use fencepost_compiler::{
        Compiled, Coverage, Described, DescribedGroup, DescribedSlot, Options,
    };
}

#[doc(hidden)]
pub mod document {
    pub use fencepost_language::document::{DEFAULT_MODEL, Override, SpecError};

    pub mod read {
        pub use fencepost_language::document::read::{STANDARD_INPUT, standard_input, text};
    }
}

#[doc(hidden)]
pub mod export {
    pub use fencepost_promela::{Head, Unsupported, promela};
}

#[doc(hidden)]
pub mod language {
    pub use fencepost_language::format::format;
    pub use fencepost_language::resolve::resolve;
    pub use fencepost_language::{
        live_variables as liveness, network, parse, queries as questions,
    };

    pub mod ast {
        pub use fencepost_language::ast::{
            Aggregate as Gather, Basis, BinaryOp, Binder, Block, Call, CallTarget as Whom, Code,
            Declaration, Domain, Expr, Guard, Item, MaxWait as Most, Name, Param, Pick,
            Quorum as Enough, Span, Spanned as At, SpannedExpr as ExprAt, StateKind, StateWord,
            Stmt, TypeExpr,
        };
    }

    pub mod beginning {
        pub use fencepost_language::initial_state::VariableOwner as Home;
    }

    pub mod clocks {
        pub use fencepost_language::clocks::{
            Clock, ClockOwner as ClockOf, ClockPhase as Beat, Clocks, JumpRule, Rate, beats,
        };
    }

    pub mod diagnostic {
        pub use fencepost_language::diagnostic::Diagnostic;
    }

    pub mod format {
        pub use fencepost_language::format::format;
    }

    pub mod page {
        pub use fencepost_language::declaration::{
            AdversaryDecl as AdversaryPage, ClientDecl as ClientPage, ClockDecl as ClockPage,
            Constant, CopyDecl as CopyPage, CrashDecl as CrashPage, FaultDecl as FaultPage,
            JumpDecl as JumpPage, LocatedDiagnostic as Located, LossDecl as LossPage,
            ModelDecl as Page, NodeDecl as NodePage, OWN_FAULTS, Offset, Parameter,
            PartitionDecl as PartitionPage, PauseDecl as PausePage, ServiceDecl as ServicePage,
            SourceCode,
        };
    }

    pub mod partition {
        pub use fencepost_language::partition::MOST_APART;
    }

    pub mod program {
        pub use fencepost_language::program::{
            Adversary, Base, Basis, Bound, Call, CallTarget as Whom, ClassId, Client, ClientId,
            ClientKind, Code, CodeId, CounterClass as Class, CrashRule, DataField, DataId,
            DataPlace, DeadVariables as Forget, Delay, Domain, Expr, Fault, Handler,
            Instruction as Line, InternalAction as Act, Link, Literal as Value, Lock, LockId,
            LossKind as Lost, LossRule, Machine, Network, Node, Notification as Notice, Operation,
            PartitionRule, PathStep, PauseRule, PauseTarget as PauseOf, Pc, Place, Program,
            ReplyMode as Answer, Sender, ServerId, Service, ServiceId, Snapshot, Thread, ThreadId,
            ThreadKind, Ticks, Type, Variable, YieldPoint as Rest,
        };
    }

    pub mod resolve {
        pub use fencepost_language::resolve::resolve;
    }
}

#[doc(hidden)]
pub mod property {
    pub use fencepost_semantics::property::{
        Footprint as Touched, Level, MOST_FACTS, MonitorOutput as Judged, Monitors, Property,
        PropertySet,
    };

    pub mod marks {
        pub use fencepost_semantics::property::marks::{
            LOCKS, THREADS, TICK, WANTED, WROTE, acted, granted,
        };
    }
}

#[doc(hidden)]
pub mod search {
    pub use fencepost_search::{
        Cause, Counterexample, Coverage, Engine, Failure, Fast, Limit, Limits, Outcome,
        Progress as Extent, ProgressHandle as Watch, Reference, SharedUsage as Spent,
        StaterightBfs as Stock, Task, Verdict, explore, walks,
    };

    pub mod coverage {
        pub use fencepost_semantics::coverage::{
            Coverage, CoverageRecorder as Taken, Trigger as Deed, Uncovered as Untaken,
            UncoveredKind as What,
        };
    }

    pub mod fast {
        pub use fencepost_search::fast::{Fast, Reductions};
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
        pub use fencepost_search::outcome::{
            Cause, Counterexample, Failure, Limit, Limits, Outcome, Progress as Extent,
            ProgressHandle as Watch, SharedUsage as Spent, Verdict,
        };
    }

    pub mod plain {
        pub use fencepost_search::sequential::{Cost, Explored, Panicked, cheapest_path, explore};
    }

    pub mod reference {
        pub use fencepost_search::reference::{Reference, walk};
    }

    pub mod rules {
        pub use fencepost_semantics::next_state::{
            AcceptanceCondition as Loop, Group, IDS_PER_POOL, NextState as Rules, Owner, Slot,
            SlotSet, SlotType as Meaning, Slots, TickPart as Part, TransitionLabel as Kind,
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
}

#[doc(hidden)]
pub mod spec {
    pub use crate::resolve;
    pub use fencepost_loader::{
        Arrival, Change, DEFAULT_MODEL, Expected, ExpectedVerdict, Fencing, Model, ModelFile,
        Override, Settings, Source, SpecError, Variant, first,
    };

    pub mod catalogue {
        pub use crate::catalogue::{entries, get, models, text};
    }

    pub mod formatted {
        pub use fencepost_loader::formatted::{Difference, Formatted, files};
    }

    pub mod schema {
        pub use fencepost_loader::schema::text;
    }

    pub mod template {
        pub use fencepost_loader::template::text;
    }
}

#[doc(hidden)]
pub mod trace {
    pub use fencepost_trace::{
        DataValue as Value, Faults, Frame as Moment, Grant, LeaseEnd, LeaseInterval,
        Metadata as About, Snapshot, Step, Trace, describe_event, describe_node,
    };

    pub mod itf {
        pub use fencepost_trace::itf::draw;
    }

    pub mod json {
        pub use fencepost_trace::json::{FORMAT, draw};
    }

    pub mod mermaid {
        pub use fencepost_trace::mermaid::draw;
    }

    pub mod svg {
        pub use fencepost_trace::svg::{Picture, draw, picture};
    }

    pub mod timeline {
        pub use fencepost_trace::timeline::{Style, draw, draw_marked};
    }

    pub mod view {
        pub use fencepost_trace::view::{LeaseView, ObservationView, StepView, leases, steps};
    }

    pub mod words {
        pub use fencepost_trace::explanation::explain;
    }
}

#[doc(hidden)]
pub mod world {
    pub use fencepost_semantics::interpreter::{
        BlockedOperation as Pending, CallState, Choices, ClearedBy as By, ClientState, ClockState,
        ClocksState, DeliveryStage as Way, Event, ExecutedCode as Taken, Interpreter as World,
        Message as Letter, ModelError, Observation, ObservedStep as Told, ObservedValue as Shown,
        Partition, PausedState, PendingNotification as Coming, Product as Checked,
        ProductState as Node, Provenance as From, Reply, Response as Answered, ServiceState, State,
        Successor as Stepped, ThreadState, ThreadStatus as Stands, Value as Held, Values,
    };

    pub mod event {
        pub use fencepost_semantics::interpreter::event::{Choices, Event};
    }

    pub mod observation {
        pub use fencepost_semantics::interpreter::observation::{
            ClearedBy as By, Observation, ObservedValue as Shown, Provenance as From,
            Response as Answered, Values,
        };
    }
}

/// Old names in modules that still exist. Each of them re-exports its part.
pub(crate) mod renamed {

    pub(crate) mod check {
        pub use crate::check::{
            PassCriterion as Judge, RuntimeError as Mistake, Status as Standing,
            VariantVerdicts as Known,
        };
    }

    pub(crate) mod report {
        pub use crate::report::TraceFormat as Form;

        pub mod door {
            pub use crate::report::sanitise::Sanitised as Shown;
        }
    }

    pub(crate) mod human {
        pub use crate::report::human::ReportOptions as Look;
    }

    pub(crate) mod schedule {
        pub use crate::schedule::{
            ClientSchedule as Course, Execution as Ran, FreeRunning as Free, Pause as Stop,
            SchedulePart as Spot, ScheduledEvent as Happening, ScheduledStep as WrittenStep,
        };
    }

    pub(crate) mod study {
        pub use crate::study::{SearchOptions as Effort, StudyError as Untold};

        pub mod lab {
            pub use crate::study::experiment::{A, B, Experiment};
        }
    }

    pub(crate) mod sweep {
        pub use crate::sweep::{SweepOptions as Effort, SweepReport as Measured};
    }
}
