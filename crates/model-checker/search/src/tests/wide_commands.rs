//! Commands that read the whole state are split or evaluated directly. Neither may change a result.

use std::sync::Arc;

use fencepost_language::program::properties::Selection;
use fencepost_semantics::property::{CheckId, CheckSet};

use super::{findings, load};
use crate::{Engine, Fast, Limits, Plain};

/// Each lets five counters count up to 3, in any order.
const BODIES: [&str; 3] = [
    "p = any k in 1..5\n  if x[p] < 3\n    x[p] = x[p] + 1",
    "p = any k in 1..5 where x[k] < 3\n  if p is not none\n    x[p] = x[p] + 1",
    "p = any k in 1..5\n  if x[1] + x[2] + x[3] + x[4] + x[5] < 15 and x[p] < 3\n    x[p] = x[p] + 1",
];

/// The counts and counterexamples, or the path to the model error.
fn result(engine: &dyn Engine, body: &str, invariant: &str) -> Result<(usize, String), Vec<u64>> {
    let text = format!(
        "name = 'test'\nproperty.p.always = '{invariant}'
service.s.code = '''\nstate\n  x: 0..3 per 1..5\naction step\n  {body}\n'''"
    );
    let program = Arc::new(load(&text).unwrap().select(Selection::Named(0)));
    let asked = CheckSet::from_iter(CheckId::selected_in(&program));
    let found = findings(engine, &program, asked, &Limits::default()).map_err(|it| it.choices)?;
    Ok((
        found.statistics.states,
        format!("{:?} {:?}", found.unviolated, found.violations),
    ))
}

#[test]
#[ignore = "slow"]
fn results_equal_the_interpreters_on_any_number_of_threads() {
    for body in BODIES {
        for invariant in ["s.x[1] <= 3", "some k in 1..5: s.x[k] < 3"] {
            let expected = result(&Plain, body, invariant).unwrap();
            assert_eq!(expected.0, 4_usize.pow(5));
            for threads in [1, 3] {
                let fast = Fast {
                    threads,
                    ..Fast::default()
                };
                assert_eq!(result(&fast, body, invariant).unwrap(), expected, "{body}");
            }
        }
    }
}

#[test]
fn a_late_model_error_keeps_its_path() {
    for body in BODIES {
        let body = format!("{body}\n  if x[1] + x[2] + x[3] is 9\n    x[1] = x[1] + 1");
        let path = result(&Fast::default(), &body, "s.x[1] <= 3").unwrap_err();
        assert_eq!(path.len(), 9);
        assert_eq!(Err(path), result(&Plain, &body, "s.x[1] <= 3"));
    }
}
