//! A search that is suspended and continued has the results, and the work, of one that is not.

use fencepost_compiler::lockstep::all;

use super::study_guide;
use crate::{Engine, Fast, Limits, Pass, Task, Turn};

#[test]
fn suspensions_change_no_result_and_repeat_no_work() {
    let task = Task {
        program: study_guide(1, 3, "off"),
        asked: all().filter(|id| !id.is_liveness()),
    };
    for threads in [1, 3] {
        let engine = Fast {
            threads,
            ..Fast::default()
        };
        let search = |pass: &Pass| pass.metered(|pass| engine.search(pass, &Limits::default()));
        let (whole, mut in_turns) = (Pass::new(&task), Pass::new(&task));
        for states in [10, 40] {
            in_turns.turn = Some(Turn::of(states));
            let found = search(&in_turns).unwrap();
            assert!(found.suspended.unwrap().states > states && found.open() == task.asked);
        }
        in_turns.turn = None;
        let [expected, found] = [&whole, &in_turns].map(|pass| search(pass).unwrap());
        assert!(!expected.violations.is_empty());
        assert_eq!(
            (found.violations, found.unviolated, found.coverage),
            (expected.violations, expected.unviolated, expected.coverage)
        );
        let [expected, work] = [whole, in_turns].map(|pass| pass.hints.meter.total());
        assert_eq!(
            (work.states, work.transitions),
            (expected.states, expected.transitions)
        );
    }
}
