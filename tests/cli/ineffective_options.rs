//! An option without effect is reported, with the key that wins.

use super::fixtures::named;
use crate::process::{check_text, directory_with, run, run_in, shows};

#[test]
fn an_option_without_effect_names_the_key_that_wins() {
    let ticks = named("own-pauses");
    let timed = ticks
        .replace("ttl = 8", "ttl = '8s'")
        .replace("length = 2", "length = '2s'")
        + "[time]\nstep = '100ms'";
    let lossy = ticks.clone() + "[network]\nstore.loss = 1";
    let derived = ticks.replace("ttl = 8", "ttl = 'lease'") + "[parameter]\nlease = 8";
    for (text, options, winner) in [
        (&ticks, "pause=100", "adversary.worker.pauses"),
        (&ticks, "adversary.pauses=none", "adversary.worker.pauses"),
        (&timed, "pause=100s", "adversary.worker.pauses"),
        (&ticks, "adversary.A.pauses=none", "adversary.worker.pauses"),
        (
            &ticks,
            "drift=50% --set clock.lock.drift=0%",
            "clock.lock.drift",
        ),
        (&lossy, "network.store.read.loss=0", "network.store.loss"),
        (&lossy, "network.loss=0", "network.store.loss"),
        (&derived, "lease=2 --set lock.ttl=9", "lock.ttl"),
        (&ticks, "service.lock.ttl=2 --set lock.ttl=9", "lock.ttl"),
    ] {
        let directory = directory_with(&[("m.toml", text)]);
        let line = format!("check m.toml --property grant-overlap --set {options}");
        let reason = format!("has NO EFFECT, because `{winner}` takes precedence");
        shows(&run_in(&directory, &line), 2, &[&reason]);
    }
    for option in ["lock.ttl=8", "network.loss=any"] {
        let options = [
            "--set",
            option,
            "--property",
            "grant-overlap",
            "--deny-warnings",
        ];
        shows(&check_text(&lossy, &options), 0, &[]);
    }
    let twice = "check --property lost-update --set pause=100 --set adversary.pauses.length=1";
    shows(&run(twice), 2, &["`pause` has NO EFFECT"]);
    shows(
        &run("margin study-guide pause --set client.*.pausable=false"),
        2,
        &["NO EFFECT"],
    );
    let directory = directory_with(&[("m.toml", &ticks), ("t.toml", &timed)]);
    for line in [
        "margin m.toml pause",
        "margin t.toml pause",
        "sweep m.toml --set adversary.pauses.count=1 pause=1..4 lock.ttl=8..9",
    ] {
        shows(
            &run_in(&directory, line),
            2,
            &["`adversary.worker.pauses` takes precedence"],
        );
    }
}

#[test]
fn the_ttl_of_a_lock_without_expiry_has_no_effect() {
    let text = named("version-column").replace("ttl = 8", "expiry = 'never'");
    let directory = directory_with(&[("m.toml", &text)]);
    for line in [
        "check m.toml --set lock.ttl=1",
        "check m.toml --set service.lock.ttl=3",
        "margin m.toml lock.ttl",
        "sweep m.toml lock.ttl=1..3",
    ] {
        let output = run_in(&directory, &format!("{line} --property lost-update"));
        shows(
            &output,
            2,
            &["NO EFFECT, because `lock.expiry` takes precedence"],
        );
    }
    let chosen = run("check --set lock.expiry=never --set lock.ttl=3 --property lost-update");
    shows(&chosen, 0, &["NO EFFECT, because nothing"]);
}

#[test]
fn a_fault_that_a_variant_sets_in_vain_is_an_omission() {
    for setting in ["pause = 20", "'adversary.pauses' = 'any'"] {
        let text =
            named("own-pauses") + &format!("[[variant]]\nname = 'v'\nset = {{ {setting} }}\n");
        for options in [&[][..], &["--variant", "v"]] {
            shows(
                &check_text(&text, options),
                3,
                &["`adversary.worker.pauses` takes precedence"],
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn a_fix_that_makes_a_flag_irrelevant_causes_no_warning() {
    let line = "check postgres-locks --storage sql --set pooled=true --deny-warnings";
    let fixed = format!("{line} --set locking=transaction --fencing cas");
    shows(&run(&fixed), 0, &["PASSED"]);
}

#[test]
fn another_spelling_of_a_value_only_repeats_it() {
    for ttl in ["30000ms", "0.5m", "0m30s"] {
        let output = run(&format!(
            "check redis-single --variant defaults --property grant-overlap --deny-warnings --set ttl={ttl}"
        ));
        let text = shows(&output, 0, &[]);
        assert!(!text.contains("NO EFFECT"), "{text}");
    }
}
