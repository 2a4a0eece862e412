//! The released paths of the language, the loader, the semantics and traces.

pub mod compile {
    pub use fencepost_compiler::{
        Compiled, Coverage, Described, DescribedGroup, DescribedSlot, Options,
    };
}

pub mod document {
    pub use fencepost_document::SpecError;
    pub use fencepost_language::settings::{DEFAULT_MODEL, Override};

    pub mod read {
        pub use fencepost_document::read::{STANDARD_INPUT, standard_input, text};
    }
}

pub mod export {
    pub use fencepost_promela::{Head, Unsupported, promela};
}

pub mod language {
    pub use fencepost_language::released::{format, parse, resolve};
    pub use fencepost_language::{
        analysis::live_variables as liveness, analysis::queries as questions, program::network,
    };

    pub mod ast {
        pub use fencepost_language::syntax::ast::{
            Aggregate as Gather, Basis, BinaryOp, Binder, Block, Call, CallTarget as Whom, Code,
            Declaration, Domain, Expr, Guard, Item, MaxWait as Most, Name, Param, Pick,
            Quorum as Enough, Span, Spanned as At, SpannedExpr as ExprAt, StateKind, StateWord,
            Stmt, TypeExpr,
        };
    }

    pub mod beginning {
        pub use fencepost_language::program::initial_state::VariableOwner as Home;
    }

    pub mod clocks {
        pub use fencepost_language::program::clocks::{
            Clock, ClockOwner as ClockOf, ClockPhase as Beat, Clocks, JumpRule, Rate, beats,
        };
    }

    pub mod diagnostic {
        pub use fencepost_language::released::Diagnostic;
    }

    pub mod format {
        pub use fencepost_language::released::format;
    }

    pub mod page {
        pub use fencepost_language::released::Located;
        pub use fencepost_language::resolve::declaration::{
            AdversaryDecl as AdversaryPage, ClientDecl as ClientPage, ClockDecl as ClockPage,
            Constant, CopyDecl as CopyPage, CrashDecl as CrashPage, FaultDecl as FaultPage,
            JumpDecl as JumpPage, LossDecl as LossPage, ModelDecl as Page, NodeDecl as NodePage,
            OWN_FAULTS, Offset, Parameter, PartitionDecl as PartitionPage, PauseDecl as PausePage,
            ServiceDecl as ServicePage, SourceCode,
        };
    }

    pub mod partition {
        pub use fencepost_language::program::partition::MOST_APART;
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
        pub use fencepost_language::released::resolve;
    }
}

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

pub mod spec {
    pub use crate::resolve;
    pub use fencepost_document::SpecError;
    pub use fencepost_loader::{
        Arrival, Change, DEFAULT_MODEL, Expected, ExpectedVerdict, Fencing, Model, ModelFile,
        Override, Settings, Source, Variant, first,
    };

    pub mod catalogue {
        pub use fencepost_catalogue::{entries, get, models, text};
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
