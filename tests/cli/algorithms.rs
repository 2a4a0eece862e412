//! The published algorithms have the figures of their sources. Those count a path by its states, and we by its steps.

use serde_json::Value;

use crate::process::{run, shows, stdout};

/// The number of states, and of levels of the breadth-first search.
fn size(model: &str, processes: u8, options: &str) -> (u64, u64) {
    let output = run(&format!(
        "check {model} --variant as-published --set processes={processes} --format json \
         --no-reductions {options}"
    ));
    shows(&output, 0, &[]);
    let report: Value = serde_json::from_str(&stdout(&output)).unwrap();
    let number = |key: &str| report["runs"][0][key].as_u64().unwrap();
    (number("states"), number("depth") + 1)
}

#[test]
fn three_processes_have_the_states_and_levels_of_beem() {
    assert_eq!(size("filter-lock", 3, ""), (12_498, 54));
    assert_eq!(size("mcs-lock", 3, ""), (7_963, 49));
}

#[test]
#[ignore = "slow"]
fn four_processes_have_the_states_of_beem() {
    assert_eq!(size("filter-lock", 4, "").0, 1_119_560);
    assert_eq!(size("mcs-lock", 4, "").0, 571_459);
}

#[test]
#[ignore = "slow"]
fn the_broken_filter_lock_has_the_states_and_the_path_of_beem() {
    let unchecked =
        "--set wait-for-equals=false --set property.mutex.always=filter.goal[1]>=filter.level[1]";
    assert_eq!(size("filter-lock", 3, unchecked), (124_704, 52));
    let output = run("check filter-lock --variant passes-equals --set processes=3");
    shows(&output, 1, &["counterexample to mutex: 22 steps"]);
}

#[test]
#[ignore = "slow"]
fn lamports_mutex_has_the_states_and_depth_of_tlc() {
    assert_eq!(size("lamport-mutex", 3, ""), (724_274, 61));
}

#[test]
fn forgetting_dead_variables_saves_states_and_keeps_the_counterexample() {
    for (model, variant) in [("filter-lock", "passes-equals"), ("mcs-lock", "split-swap")] {
        let [reduced, plain] = ["", "--no-reductions"].map(|option| {
            let line = format!("check {model} --variant {variant} --set processes=3 --format json");
            let output = stdout(&run(&format!("{line} {option}")));
            serde_json::from_str::<Value>(&output).unwrap()["runs"][0].take()
        });
        assert_eq!(reduced["properties"][0]["verdict"], "violated");
        assert_eq!(reduced["properties"], plain["properties"]);
        assert!(reduced["states"].as_u64() < plain["states"].as_u64());
    }
}
