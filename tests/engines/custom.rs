//! Engines that library users write against the released `Engine` trait.

use std::path::Path;
use std::sync::atomic::AtomicBool;

use fencepost::check::{Request, Run};
use fencepost::report::{Invocation, ReportOptions};
use fencepost::search::{Cause, Engine, Failure, Fast, Limits, Outcome, Task};
use fencepost::study::{self, SearchOptions, Section, StudyError};
use fencepost::sweep::{Axis, Plan, SweepOptions};
use fencepost::{Property, PropertyId, catalogue};
use fencepost_loader::ModelFile;

/// The default engine, with a function applied to each outcome.
struct Wrapped(fn(&mut Outcome));

impl Engine for Wrapped {
    fn explore(&self, task: &Task, limits: &Limits) -> Result<Outcome, Failure> {
        let mut outcome = Fast::default().explore(task, limits)?;
        self.0(&mut outcome);
        Ok(outcome)
    }
}

/// Drops the violating step of each counterexample.
const FORGER: Wrapped = Wrapped(|outcome| {
    for counterexample in outcome.violations.values_mut() {
        counterexample.choices.pop();
    }
});

#[test]
fn restarts_and_cutoffs_pass_through_a_custom_engine() {
    for name in [
        "counter-bound-hides-loop",
        "many-ids",
        "merged-notices",
        "merged-notices-too-few",
        "notice-overflow",
    ] {
        let path = format!("tests/soundness/{name}.toml");
        let text = std::fs::read_to_string(&path).unwrap();
        let line = text.lines().find_map(|it| it.strip_prefix("# expect "));
        let (property, expected) = line.unwrap().split_once(": ").unwrap();
        let file = ModelFile::read(Path::new(&path)).unwrap();
        let asked = [PropertyId::from_name(property)];
        let jobs = Request::new(&file, &[], &asked)
            .configuration(None)
            .unwrap();
        let verdict = |engine: &dyn Engine| {
            let mut run = Run::of(jobs[0].clone(), engine, &Limits::default()).unwrap();
            run.rows.remove(0).verdict
        };
        let (custom, built_in) = (verdict(&Wrapped(|_| {})), verdict(&Fast::default()));
        assert_eq!(custom.word(), expected, "{name}");
        assert_eq!(custom.counterexample(), built_in.counterexample(), "{name}");
    }
}

#[test]
fn a_sweep_confirms_its_counterexamples() {
    let file = catalogue::get("pause-against-lease").unwrap();
    let axes = vec![Axis::of_model("ttl=2..3", &file).unwrap()];
    let asked = [Property::StaleOverwrite.into()];
    let plan = Plan::for_properties(&file, None, &[], axes, &asked, &Limits::default()).unwrap();
    let options = SweepOptions {
        engine: &FORGER,
        limits: Limits::default(),
        threads: None,
        stop: &AtomicBool::new(false),
        on_cell: &|| {},
    };
    let failure = plan.compute(&options).unwrap_err().failure;
    assert_eq!(failure.cause, Cause::World);
    assert!(failure.message.contains("does not confirm"), "{failure}");
}

#[test]
fn the_study_confirms_its_counterexamples() {
    let options = ReportOptions::plain(Invocation {
        program: "fencepost".into(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    });
    let searches = SearchOptions::new(&FORGER, Limits::default());
    let error = study::tell(Section::Recheck, &options, &searches).unwrap_err();
    assert!(matches!(error, StudyError::Defect(_)));
    assert!(error.to_string().contains("does not confirm"), "{error}");
}
