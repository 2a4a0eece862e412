//! Analyses have the oracle confirm the counterexamples of an engine, as a check does.

use std::assert_matches;
use std::sync::atomic::AtomicBool;

use fencepost_analyses::study::{GuideSection, SearchOptions, StudyError};
use fencepost_analyses::sweep::{Axis, CellError, Plan, SweepOptions};
use fencepost_catalogue as catalogue;
use fencepost_check::Backend;
use fencepost_report::ReportOptions;
use fencepost_search::{Abort, Cause, Engine, Fast, Findings, Limits, Pass};
use fencepost_semantics::property::Property;

use crate::runs::invocation;

/// The default engine, but each counterexample lacks its violating step.
struct Forger;

impl Engine for Forger {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let mut findings = Fast::default().search(pass, limits)?;
        for counterexample in findings.violations.values_mut() {
            counterexample.choices.pop();
        }
        Ok(findings)
    }
}

#[test]
fn a_sweep_confirms_its_counterexamples() {
    let file = catalogue::get("pause-against-lease").unwrap();
    let axes = vec![Axis::of_model("ttl=2..3", &file).unwrap()];
    let asked = [Property::StaleOverwrite.into()];
    let plan = Plan::new(&file, None, &[], axes, &asked, &Limits::default()).unwrap();
    let options = SweepOptions {
        backend: &|| Backend::Interpreted(Box::new(Forger)),
        limits: Limits::default(),
        threads: None,
        stop: &AtomicBool::new(false),
        on_cell: &|| {},
    };
    let CellError::Search(error) = plan.compute(&options).unwrap_err().error else {
        panic!("the model has no error");
    };
    let (failure, _) = *error;
    assert_eq!(failure.cause, Cause::Internal);
    assert!(failure.message.contains("does not confirm"), "{failure}");
}

#[test]
fn the_study_confirms_its_counterexamples() {
    let options = ReportOptions::plain(invocation());
    let searches = SearchOptions::new(&Forger, Limits::default());
    let error = GuideSection::find("7.2")
        .unwrap()
        .compute(&options, &searches)
        .err()
        .unwrap();
    assert_matches!(error, StudyError::Defect(_));
    assert!(error.to_string().contains("does not confirm"), "{error}");
}
