//! `--clients`: a number of identical clients, or proofs for any number.

use fencepost::{Checker, Clients, Property, Verdict};
use serde_json::Value;

use crate::process::{fencepost, unwrapped, words};

const CROWDED: &str = "tests/cli/models/crowded.toml";

/// The exit code, and the output with its lines unwrapped.
fn run(line: &str) -> (i32, String) {
    unwrapped(&fencepost(&words(line)))
}

fn first_run(line: &str) -> Value {
    let (_, text) = run(&format!("check {line} --format json"));
    serde_json::from_str::<Value>(&text).expect(&text)["runs"][0].clone()
}

fn property(run: &Value, name: &str) -> Value {
    let mut all = run["properties"].as_array().unwrap().iter();
    all.find(|it| it["name"] == name).unwrap().clone()
}

#[test]
fn a_number_sets_the_clients_of_either_form() {
    for model in ["study-guide --set lock.ttl=3", CROWDED] {
        for count in [1, 3] {
            let run = first_run(&format!(
                "{model} --clients {count} --property double-grant"
            ));
            assert_eq!(run["assumptions"]["clients"], count, "{model}");
            assert_eq!(run["properties"][0].get("scope"), None);
        }
    }
    let overlap = |count| {
        run(&format!(
            "check {CROWDED} --clients {count} --property grant-overlap"
        ))
        .0
    };
    assert_eq!([overlap(2), overlap(3)], [0, 1]);
}

#[test]
fn bad_numbers_and_unlike_clients_are_errors() {
    for (line, message) in [
        ("check --clients 0", "a number from 1 to 8, or `any`"),
        ("check --set clients=many", "a number from 1 to 8, or `any`"),
        (
            "check --set client.A.rounds=1 --clients 3",
            "the clients are not identical",
        ),
        (
            "explore --clients any",
            "only `check` accepts `any` as the number",
        ),
    ] {
        let (code, text) = run(line);
        assert!(code == 2 && text.contains(message), "{line}: {text}");
    }
}

#[test]
#[ignore = "slow"]
fn the_study_guide_has_the_same_verdicts_for_any_number() {
    for (fencing, expected) in [
        ("off", [false, false]),
        ("on", [true, false]),
        ("reads", [true, true]),
    ] {
        let run = first_run(&format!(
            "--fencing {fencing} --set lock.ttl=4 --clients any"
        ));
        for (name, holds) in ["stale-overwrite", "lost-update"].into_iter().zip(expected) {
            let found = property(&run, name);
            let expected = if holds {
                ["proved", "any number of clients"]
            } else {
                ["violated", "2 clients"]
            };
            assert_eq!(
                [&found["verdict"], &found["scope"]],
                expected,
                "{name}, {fencing}"
            );
        }
        assert_eq!(
            property(&run, "grant-overlap")["scope"],
            "any number of clients"
        );
        assert_eq!(property(&run, "stuck-lock")["scope"], "2 clients");
    }
}

#[test]
fn a_counterexample_with_more_clients_comes_with_a_command_that_repeats_it() {
    for crowd in [3, 4] {
        let run_of_any = first_run(&format!("{CROWDED} --set crowd={crowd} --clients any"));
        let found = property(&run_of_any, "grant-overlap");
        assert_eq!(found["verdict"], "violated");
        assert_eq!(found["scope"], format!("{crowd} clients"));
        let command = found["counterexample"]["command"].as_str().unwrap();
        assert!(command.contains(&format!("--clients {crowd}")), "{command}");
        let again = first_run(&command.split_once("check ").unwrap().1.replace('\'', ""));
        assert_eq!(
            again["properties"][0]["counterexample"]["choices"],
            found["counterexample"]["choices"]
        );
    }
}

#[test]
fn a_bug_that_needs_six_clients_is_unknown_with_the_largest_proved_number() {
    let line = format!("{CROWDED} --set crowd=6 --clients any --property grant-overlap");
    let (code, text) = run(&format!("check {line}"));
    assert!(
        code == 3 && text.contains("no violation with up to 5 clients"),
        "{text}"
    );
    let found = property(&first_run(&line), "grant-overlap");
    assert_eq!(found["verdict"], "unknown");
    assert_eq!(found["proved_up_to_clients"], 5);
}

#[test]
#[ignore = "slow"]
fn a_proof_is_not_vacuous_if_more_clients_reach_its_subject() {
    let line = "--set lock.ttl=3 --clients 1 --property grant-overlap";
    assert!(first_run(line)["properties"][0]["hollow"].is_string());
    let text = fencepost_catalogue::text("redis-single").unwrap();
    let checker = Checker::from_toml("m.toml", &text.replace("copies = 2", "copies = 1")).unwrap();
    let checker = checker
        .variant("no-pauses")
        .property(Property::GrantOverlap);
    let report = checker.clients(Clients::Any).run().unwrap();
    report.assert_holds(Property::GrantOverlap);
}

#[test]
fn unlike_clients_are_unknown_at_their_line() {
    let (code, text) = run("check --set client.A.rounds=1 --clients any --property grant-overlap");
    assert_eq!(code, 3, "{text}");
    assert!(text.contains("no violation with 2 clients; the proof for any number of clients does not cover clients that are not identical ("), "{text}");
}

#[test]
fn a_limit_is_never_a_proof_for_any_number() {
    let line = "--fencing reads --property lost-update";
    let states = first_run(line)["states"].as_u64().unwrap();
    let (code, text) = run(&format!(
        "check {line} --clients any --max-states {}",
        states + 10
    ));
    assert!(code == 3 && text.contains("CUT OFF"), "{text}");
}

#[test]
fn variants_and_the_library_ask_for_a_number_or_for_any() {
    let variants = r#"
[[variant]]
name = "three"
set  = { clients = 3 }

[[variant]]
name = "any"
set  = { clients = "any" }
"#;
    let text = std::fs::read_to_string(CROWDED).unwrap() + variants;
    let checker = Checker::from_toml("crowded.toml", &text).unwrap();
    let checker = checker.property(Property::GrantOverlap);
    for asked in [
        checker.clone().variant("three"),
        checker.clone().variant("any"),
        checker.clone().clients(3),
        checker.clone().clients(Clients::Any),
    ] {
        let report = asked.run().unwrap();
        assert_eq!(report.verdict(Property::GrantOverlap), Verdict::Violated);
        assert_eq!(
            report.clients(Property::GrantOverlap),
            Some(Clients::Exactly(3))
        );
    }
    let two = checker.variant("any").clients(2).run().unwrap();
    two.assert_proved(Property::GrantOverlap);
    assert_eq!(
        two.clients(Property::GrantOverlap),
        Some(Clients::Exactly(2))
    );
}

#[test]
fn a_parameter_called_clients_keeps_its_key() {
    let text = std::fs::read_to_string(CROWDED).unwrap();
    let checker = Checker::from_toml("m.toml", &text.replace("crowd", "clients")).unwrap();
    let report = checker.set("clients", 2).clients(1).run().unwrap();
    assert_eq!(
        report.clients(Property::GrantOverlap),
        Some(Clients::Exactly(1))
    );
    assert!(report.to_json().unwrap().contains("clients=2"));
}
