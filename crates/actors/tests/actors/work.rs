//! Counted work. A row of `work.tsv` may move by a tenth.

use fencepost_actors::{Checkable, Limit::Unlimited, Report, System};

use crate::protocols::{majority, shutdown, stepdown};

/// The limit also applies to the passes whose states the report does not count.
fn check(system: System<impl Checkable>) -> Report {
    system
        .assume_no_real_clock()
        .max_states(85_000)
        .check()
        .unwrap()
}

#[test]
#[ignore = "slow"]
fn the_searches_visit_as_many_states_as_the_table_says() {
    let mut moved = Vec::new();
    for row in include_str!("work.tsv").lines().skip(1) {
        let [name, size, code, states] = Vec::from_iter(row.split_whitespace())[..] else {
            panic!("malformed row: {row}");
        };
        let [size, states] = [size, states].map(|number| number.parse::<usize>().unwrap());
        let report = match name {
            "stepdown" => check(stepdown::system(size as u64)),
            "shutdown" => check(shutdown::system(size)),
            "redlock" => check(majority::system(size, true)),
            "redlock-pause" => check(majority::system(size, true).pauses([0], 1, Unlimited)),
            _ => panic!("unknown case: {row}"),
        };
        assert_eq!(report.exit_code().to_string(), code, "{row}\n{report}");
        if 10 * report.states().abs_diff(states) > states {
            moved.push(format!("{name} {size}\t{code}\t{}", report.states()));
        }
    }
    assert!(moved.is_empty(), "rows have moved:\n{}", moved.join("\n"));
}
