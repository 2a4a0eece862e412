//! An interrupt ends a search of zones.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use fencepost_loader::{Model, ModelFile, Override};
use fencepost_semantics::property::Property;
use fencepost_test_support::catalogue;

use super::findings;
use crate::{Failure, Fast, Findings, Limit, Limits, ProgressHandle};

fn defaults(system: &str, settings: &[&str]) -> Model {
    let settings = Vec::from_iter(settings.iter().map(|it| Override::parse(it).unwrap()));
    let file = ModelFile::parse(system, catalogue::text(system)).unwrap();
    file.model(Some("defaults"), &settings).unwrap()
}

fn check(model: &Model, limits: &Limits) -> Result<Findings, Failure> {
    let all = Property::ALL.into_iter();
    let asked = all.filter(|it| model.not_asked(*it).is_none()).collect();
    findings(&Fast::default(), &model.program, asked, limits)
}

#[test]
fn an_interrupt_ends_a_compiled_search() {
    let model = defaults("zookeeper", &["network.delay=['1ms', '50ms']"]);
    let (interrupt, watch) = (
        Arc::<AtomicBool>::default(),
        Arc::<ProgressHandle>::default(),
    );
    let limits = Limits {
        interrupt: Some(Arc::clone(&interrupt)),
        watch: Some(Arc::clone(&watch)),
        ..Limits::default()
    };
    std::thread::scope(|scope| {
        let search = scope.spawn(|| check(&model, &limits));
        while watch.states.load(Ordering::Relaxed) < 200 && !search.is_finished() {
            std::thread::sleep(std::time::Duration::from_millis(1));
        }
        interrupt.store(true, Ordering::Relaxed);
        let limit = search.join().unwrap().unwrap().limit();
        assert_eq!(limit, Some(Limit::Interrupted));
    });
}
