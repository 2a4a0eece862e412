//! An interrupt can come after a search has found a violation, but before it has rebuilt the counterexample.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_catalogue as catalogue;
use fencepost_check::{Backend, Conclusion, Mode, Options, Session};
use fencepost_loader::{Model, Override};
use fencepost_pipeline::Reports;
use fencepost_search::{Abort, Engine, Fast, Findings, Limit, Limits, Pass, Stop, Undecided};
use serde_json::Value;

use crate::runs::invocation;

/// The default engine, but an interrupt arrives as soon as it has found a violation.
struct InterruptedAtViolation(Arc<AtomicBool>);

impl Engine for InterruptedAtViolation {
    fn search(&self, pass: &Pass, limits: &Limits) -> Result<Findings, Abort> {
        let found = Fast::default().search(pass, limits)?;
        if found.violations.is_empty() {
            return Ok(found);
        }
        self.0.store(true, Ordering::Relaxed);
        let violated = found.violations.keys();
        Ok(Findings {
            asked: pass.asked,
            undecided: violated.map(|id| (*id, Undecided::NotRebuilt)).collect(),
            stop: Stop::Limit(Limit::Interrupted),
            ..Findings::default()
        })
    }
}

fn check(model: &str, options: Options) -> Reports {
    let flag = Arc::<AtomicBool>::default();
    let limits = Limits {
        interrupt: Some(Arc::clone(&flag)),
        ..Limits::default()
    };
    let backend = Backend::Interpreted(Box::new(InterruptedAtViolation(flag)));
    let start = |_: &_| Ok(Session::new(backend, &limits));
    let file = catalogue::get(model).unwrap();
    let checked = fencepost_pipeline::check::<()>(&[&file], &options, start, |_, _| Ok(()));
    checked.unwrap().0
}

fn without_fencing() -> Options {
    Options {
        mode: Mode::FixedClients,
        set: vec![Override::new("resource.fencing", "off")],
        ..Options::default()
    }
}

#[test]
fn every_format_reports_the_violation_without_its_counterexample() {
    let (reports, invocation) = (check("study-guide", without_fencing()), invocation());
    assert_eq!(reports.conclusion(), Conclusion::Fails);
    for verbose in [false, true] {
        let text = reports.text(&invocation, verbose);
        let text = Vec::from_iter(text.as_str().split_whitespace()).join(" ");
        for part in [
            "lost updates can happen",
            "an interruption stopped it before it could build the counterexample",
            "--property lost-update",
        ] {
            assert!(text.contains(part), "{text}");
        }
    }
    let json: Value = serde_json::from_str(reports.json(&invocation).unwrap().as_str()).unwrap();
    let mut rows = json["runs"][0]["properties"].as_array().unwrap().iter();
    let row = rows.find(|row| row["name"] == "lost-update").unwrap();
    assert!(
        row["verdict"] == "violated" && row["counterexample"].is_null(),
        "{row}"
    );
    for (report, part) in [
        (reports.junit(&invocation).unwrap(), "<failure"),
        (
            reports.html(&invocation).unwrap(),
            "lost updates can happen",
        ),
        (reports.markdown(&invocation), "lost-update"),
        (reports.github(&invocation, Path::new(".")), "::error"),
    ] {
        assert!(report.as_str().contains(part), "{report:?}");
    }
}

#[test]
fn a_violation_without_its_counterexample_never_contributes_to_a_pass() {
    let accepted = Options {
        accept: Vec::from(Model::HARM.map(Into::into)),
        ..without_fencing()
    };
    let expected = Options::default();
    for (model, options) in [("study-guide", accepted), ("pause-against-lease", expected)] {
        assert_eq!(
            check(model, options).conclusion(),
            Conclusion::Unknown,
            "{model}"
        );
    }
}
