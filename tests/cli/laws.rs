//! Laws between faults, commands and the two kinds of time, on seeded random models.

use fencepost_test_support::rng::{Rng, seeds};
use serde_json::Value;

use crate::process::{directory_with, outcome, run_in};

const ONE_PAUSE: &str = "--set adversary.pauses={count=1,length=1}";

/// A lock and a row. The clients may cache the row, time out, or not wait for their write.
fn store_model(rng: &mut Rng, leases: &[&str]) -> String {
    let read = rng.one(&["db.select", "if cached is over\n        db.select"]);
    let write = rng.one(&["db.update", "db.update within 2", "send db.update"]);
    let network = rng.one(&["", "", "[network.db]\ndelay = [1, 2]"]);
    let (lease, cache) = (rng.one(leases), rng.one(&[4, 3]));
    let (state, start) = if read.contains("cached") {
        (
            "state\n  cached: timer\n",
            format!("start cached for {cache}\n"),
        )
    } else {
        ("", String::new())
    };
    let round = format!(
        "wait any\ntake: want\nretry lock.acquire\nhold\nload: {read}\nsave: {write}\n\
         {start}free: drop\nlock.release"
    );
    format!(
        "name = 'm'\nrequire = ['lost-update']\n\
         [service.lock]\nuse = 'library/lock'\n{lease}\n\
         [service.db]\ncode = '''\nstate\n  row: data\n\
         operation select\n  read row\noperation update\n  write row\n'''\n\
         [client.app]\ncopies = 2\ncode = '''\n{state}loop\n  {}\n'''\n{network}\n",
        round.replace('\n', "\n  ")
    )
}

/// Two clients take two locks in random orders, after random numbers of steps.
fn two_locks_model(rng: &mut Rng) -> String {
    let mut text = "name = 'm'\n".to_owned();
    for lock in ["x", "y"] {
        text += &format!(
            "[service.{lock}]\ncode = '''\nstate\n  owner: grant\noperation ping\n  return\n\
             operation acquire\n  refuse unless owner is nobody\n  owner = caller\n\
             operation release\n  if owner is caller\n    owner = nobody\n'''\n"
        );
    }
    for client in ["A", "B"] {
        text += &format!("[client.{client}]\ncode = '''\n");
        text.extend((0..rng.one(&[0, 3, 6])).map(|step| format!("p{step}: x.ping\n")));
        for lock in rng.one(&[["x", "y"], ["y", "x"]]) {
            text += &format!("take-{lock}: want {lock}.owner\nretry {lock}.acquire\n");
            text += &format!("hold {lock}.owner\n");
        }
        text += "free: drop x.owner\ndrop y.owner\nx.release\nsend y.release\n'''\n";
    }
    text
}

fn run(text: &str, line: &str) -> (i32, String) {
    let directory = directory_with(&[("m.toml", text)]);
    outcome(&run_in(&directory, line))
}

#[track_caller]
fn violates(text: &str, property: &str, options: &str) -> bool {
    let (code, report) = run(
        text,
        &format!("check m.toml --property {property}{options}"),
    );
    assert!(code < 2, "{options}\n{text}\n{report}");
    code == 1
}

#[test]
#[ignore = "slow"]
fn more_faults_never_turn_a_violation_into_a_proof() {
    // Each sequence only adds executions.
    let sequences = [
        ["pause=1", "adversary.pauses=any"],
        ["network.db.lost-answers=1", "network.db.lost-answers=any"],
        ["adversary.app.restart=1", "adversary.app.restart=2"],
    ];
    let mut compared = 0;
    for seed in seeds(4, 40) {
        // A pause that outlasts a lease would lose an update in every model.
        let text = store_model(&mut Rng::new(seed), &["expiry = 'never'"]);
        let without_faults = violates(&text, "lost-update", "");
        for settings in sequences {
            let mut was_violated = without_faults;
            for setting in settings {
                let is_violated = violates(&text, "lost-update", &format!(" --set {setting}"));
                assert!(
                    is_violated || !was_violated,
                    "seed {seed}, {setting}\n{text}"
                );
                compared += usize::from(was_violated);
                was_violated = is_violated;
            }
        }
    }
    assert!(compared > 0);
}

#[test]
#[ignore = "slow"]
fn margin_and_sweep_agree_with_check_on_both_sides_of_a_boundary() {
    let mut boundaries = 0;
    for seed in seeds(4, 40) {
        let text = store_model(&mut Rng::new(seed), &["ttl = 5", "ttl = 6", "ttl = 8"]);
        let fails = |pause: &u8| violates(&text, "lost-update", &format!(" --set pause={pause}"));
        let first = (0..=9).find(fails).expect("a pause can outlast the lease");
        boundaries += usize::from(first > 0);
        for pause in first.max(2) - 1..=first.max(1) {
            let line = format!("margin m.toml pause --from {pause} --to {pause} --format json");
            let margin: Value = serde_json::from_str(&run(&text, &line).1).unwrap();
            let expected = if pause >= first { "violated" } else { "safe" };
            assert_eq!(
                margin["points"][0]["verdict"], expected,
                "seed {seed}\n{text}"
            );
            let line = format!("sweep m.toml pause={pause}..{pause} {ONE_PAUSE} --format json");
            let sweep: Value = serde_json::from_str(&run(&text, &line).1).unwrap();
            let expected = if pause >= first {
                "lost-update"
            } else {
                "clean"
            };
            assert_eq!(sweep["cells"][0]["kind"], expected, "seed {seed}\n{text}");
        }
    }
    assert!(boundaries > 0);
}

#[test]
fn a_deadlock_at_real_durations_is_found_in_ticks() {
    let mut deadlocks = 0;
    for seed in seeds(6, 40) {
        let text = two_locks_model(&mut Rng::new(seed));
        let is_stuck = violates(&text, "stuck-lock", " --set time.step=10ms");
        assert_eq!(
            violates(&text, "stuck-lock", ""),
            is_stuck,
            "seed {seed}\n{text}"
        );
        deadlocks += usize::from(is_stuck);
    }
    assert!(deadlocks > 0);
}
