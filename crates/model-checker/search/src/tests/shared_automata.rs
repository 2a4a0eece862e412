//! Searches that share their automata find what separate ones do.

use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::Property::LostUpdate;
use fencepost_test_support::catalogue;

use crate::driver::check_with;
use crate::{Continuation, Hints, Limits, Plain, Steps, Task, Until};

#[test]
fn each_search_has_its_own_pause_and_program() {
    let file = ModelFile::parse("redis-single", catalogue::text("redis-single")).unwrap();
    let automata = Continuation::default();
    for (pause, ttl, is_violated) in [
        ("40s", "30s", true),
        ("2s", "30s", false),
        ("35s", "30s", true),
        ("35s", "60s", false),
    ] {
        let rule = format!("adversary.pauses={{ count = 1, length = '{pause}' }}");
        let settings = [
            Override::parse(&rule).unwrap(),
            Override::parse(&format!("ttl={ttl}")).unwrap(),
        ];
        let task = Task {
            program: file.program(Some("defaults"), &settings).unwrap(),
            asked: [LostUpdate].into_iter().collect(),
        };
        let [shared, separate] = [Some(automata.clone()), None].map(|automata| {
            let hints = Hints {
                automata,
                ..Hints::default()
            };
            let (until, limits) = (Until::AnyViolated, Limits::default());
            let checked = check_with(&Plain, &task, Steps::AsGiven, until, &hints, &limits);
            let found = checked.unwrap().findings;
            assert_eq!(
                found.violations.is_empty(),
                !is_violated,
                "{pause} of {ttl}"
            );
            found
        });
        assert_eq!(shared.violations, separate.violations);
        assert_eq!(shared.coverage, separate.coverage);
        assert_eq!(shared.statistics.states, separate.statistics.states);
    }
}
