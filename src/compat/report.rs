//! The released paths of the reports.

pub use fencepost_report::released::{Case, door, files, github, human, json, junit};
pub use fencepost_report::{Invocation, ReportOptions, TraceFormat, TraceFormat as Form, WIDTH};

pub mod catalogue {
    pub use fencepost_report::catalogue::{human, json, list, markdown, pages};
}
pub mod sanitise {
    pub use fencepost_report::sanitise::Sanitised;
}
pub mod schedule {
    pub use fencepost_report::schedule::{run, run_in_detail, search};
}

pub mod formats {
    pub mod annotation {
        pub use fencepost_report::formats::annotation::{Annotation, Severity};
    }
    pub mod files {
        pub use fencepost_report::formats::files::{
            File, PAGE, REPORT, everything, in_form, place,
        };
    }
    pub mod github {
        pub use fencepost_report::formats::github::{load_errors, report};
    }
    pub mod json {
        pub use fencepost_report::formats::json::{FORMAT, report};
    }
    pub mod junit {
        pub use fencepost_report::formats::junit::{load_errors, report};
    }
    pub mod links {
        pub use fencepost_report::formats::links::links;
    }
    pub mod schedules {
        pub use fencepost_report::formats::schedules::{EXTENSION, files};
    }
    pub mod test_suite {
        pub use fencepost_report::formats::test_suite::{Case, Outcome, Problem, Suite, xml};
    }
    pub mod text {
        pub use fencepost_report::formats::text::{failure, models, report, summary};
    }
}

pub mod html {
    pub use fencepost_report::html::render;
    pub use fencepost_report::released::page;

    pub mod findings {
        pub use fencepost_harness_report::html::of_test;
        pub use fencepost_report::html::findings::of_error;
    }
}
