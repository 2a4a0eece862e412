//! Tables of counters, whose entries are ranked alone.

use std::sync::Arc;

use fencepost_language::program::{ClassId, Program};
use fencepost_semantics::naive::walk;
use fencepost_semantics::next_state::NextState;
use fencepost_test_support::effort::scale;
use fencepost_test_support::random_model;
use fencepost_test_support::rng::Rng;

use super::{dependencies, load};
use crate::Compiled;
use crate::lockstep::{all, lockstep, whole};

const PER_KEY: &str = include_str!("../../../../../tests/soundness/token-per-key.toml");

/// The program that a search tries after its first restart.
fn refined(text: &str) -> Arc<Program> {
    Arc::new(load(text).unwrap().with_finer_counters(ClassId(0)).unwrap())
}

fn lags(program: &Arc<Program>) -> bool {
    let compiled = Compiled::new(program, all(), whole()).unwrap();
    let is_error = walk(&compiled, 1_500).is_err();
    assert!(compiled.has_lagged() || !is_error);
    compiled.has_lagged()
}

#[test]
fn keys_are_exact_where_one_sequence_of_ranks_is_not() {
    assert!(lags(&load(PER_KEY).unwrap()));
    let program = refined(PER_KEY);
    assert_eq!(program.counter_keys(ClassId(0)), 2);
    assert!(!lags(&program));
    assert!(lockstep(&program, all(), whole(), 500).unwrap() > 500);
    let compiled = Compiled::new(&program, all(), whole()).unwrap();
    dependencies::check(&compiled, &mut Rng::new(1), 100).unwrap();
}

#[test]
#[ignore = "slow"]
fn mixed_keys_and_a_lagging_entry_are_detected() {
    for (right, wrong) in [
        ("t < bar[i]", "t < bar[0]"),
        ("t < bar[i]", "t is bar[0]"),
        ("return last[i]", "return last[0]"),
        ("bar[i] = t", "bar[i] = t\n  raise bar[i]"),
    ] {
        let program = refined(&PER_KEY.replace(right, wrong));
        assert!(lags(&program), "{wrong}");
        lockstep(&program, all(), whole(), 300).unwrap();
        assert!(!program.with_finer_counters(ClassId(0)).unwrap().classes[ClassId(0)].ranks);
    }
}

#[test]
fn a_class_with_an_unchecked_comparison_gets_no_keys() {
    let set = "  kept: set of counter at most 2\n";
    let queue = "  kept: queue of counter at most 2\n";
    for (declaration, statement) in [
        ("", "effect bill for t"),
        (set, "push t to kept\n  refuse if kept is empty"),
        (queue, "remove t from kept\n  refuse if kept is empty"),
        (queue, "push t to kept\n  refuse if t in kept"),
    ] {
        let text = PER_KEY
            .replace("  bar:  ", &format!("{declaration}  bar:  "))
            .replace("  bar[i] = t", &format!("  bar[i] = t\n  {statement}"));
        assert!(!refined(&text).classes[ClassId(0)].ranks, "{statement}");
    }
}

#[test]
fn clients_that_are_keys_are_not_permuted() {
    let text = PER_KEY.replace(
        "operation release",
        "state\n  own: counter per client\noperation release",
    );
    let text = text.replace(
        "    slot[i] = nobody",
        "    slot[i] = nobody\n    raise own[caller]\n    refuse if own[caller] is none",
    );
    let symmetric = |program: Program| {
        let compiled = Compiled::new(&Arc::new(program), all(), whole()).unwrap();
        compiled.like_clients().len()
    };
    let program = load(&text).unwrap();
    assert_eq!(
        symmetric(program.with_finer_counters(ClassId(0)).unwrap()),
        1
    );
    assert_eq!(
        symmetric(program.with_finer_counters(ClassId(1)).unwrap()),
        0
    );
}

#[test]
#[ignore = "slow"]
fn random_programs_with_keys_match_the_interpreter() {
    let texts = (0..).map(random_model::text);
    let mut keyed = 0;
    for text in texts
        .filter(|it| it.contains("raise epochs"))
        .take(scale(4, 100))
    {
        let mut program = Program::clone(&load(&text).unwrap());
        for class in program.classes.keys() {
            keyed += usize::from(program.add_counter_keys(class));
        }
        lockstep(&Arc::new(program), all(), whole(), 300)
            .unwrap_or_else(|it| panic!("{it}\n{text}"));
    }
    assert!(keyed > 0);
}
