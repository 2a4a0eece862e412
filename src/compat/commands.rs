//! The released paths of the code behind each command.

pub mod audit {
    pub use fencepost_audit_report::{Audit, Request};

    pub mod ci {
        pub use fencepost_audit_report::ci::{annotations, error_annotation, error_suite, suite};
    }
    pub mod html {
        pub use fencepost_audit_report::html::report;
    }
    pub mod json {
        pub use fencepost_audit_report::json::report;
    }
    pub mod text {
        pub use fencepost_audit_report::text::report;
    }
}

pub mod catalogue {
    pub use fencepost_catalogue::{entries, get, models, text};
}

pub mod check {
    pub use fencepost_check::released::{
        Configuration, Job, PassCriterion, PassCriterion as Judge, Remedy, Row, Run,
        VariantVerdicts, VariantVerdicts as Known, one_world, plan,
    };
    pub use fencepost_check::{
        Answer, Budget, CheckPlan, CheckResult, Conclusion, PlanError, Query, Request,
        RequestError, RuntimeError, RuntimeError as Mistake, Search, Status, Status as Standing,
        rendered,
    };

    /// Released without any member, and without a function that takes or returns it.
    #[derive(Debug)]
    #[non_exhaustive]
    pub struct PropertyResult {}
}

pub mod explore {
    pub use fencepost_explore::{
        Address, Finding, Listing, Reloadable, ServeError, Server, Stateright,
    };
    pub use fencepost_report::address::{address, start, stateright_address, stateright_start};
}

pub mod margin {
    pub use fencepost_analyses::margin::{Margin, Plan, Range, Target, json, text};
}

pub mod schedule {
    pub use fencepost_schedule::{
        ClientSchedule, ClientSchedule as Course, Execution, Execution as Ran, FreeRunning,
        FreeRunning as Free, Obstacle, Pause, Pause as Stop, Plan, ScheduleFile, SchedulePart,
        SchedulePart as Spot, ScheduledEvent, ScheduledEvent as Happening, ScheduledStep,
        ScheduledStep as WrittenStep, execute,
    };

    pub mod catalogue {
        pub use fencepost_schedule::catalogue::{entries, resolve, resolve_built_in};
    }
}

pub mod study {
    pub use experiment as lab;
    pub use fencepost_analyses::study::{
        SearchOptions, SearchOptions as Effort, Section, StudyError, StudyError as Untold,
        UnknownSection, heading, tell,
    };

    pub mod experiment {
        pub use fencepost_analyses::study::experiment::{A, B, Experiment};
    }
    pub mod grid {
        pub use fencepost_analyses::study::grid::{
            Cell, Outcome, PAUSES, TTLS, b_comes, can_be_stale, can_lose_update, count, is_corrupt,
            run, search, searched, written,
        };
    }
}

pub mod sweep {
    pub use fencepost_analyses::sweep::{
        Axis, Cell, CellFailure, Comparison, DEFAULT_MODEL, FORMAT, Formula, Grid, Kind,
        MOST_CELLS, Plan, Prediction, SweepOptions, SweepOptions as Effort, SweepReport,
        SweepReport as Measured, csv, json, report,
    };

    pub mod boundary {
        pub use fencepost_analyses::sweep::boundary::{Boundary, Shape, boundaries, boundary};
    }
    pub mod formula {
        pub use super::Formula;
    }
    pub mod picture {
        pub use fencepost_analyses::sweep::picture::{PictureError, png, svg};
    }
}
