//! Shared grants, locks without a grant and `starvation`, as the command reports them.

use fencepost_test_support::catalogue;

use crate::process::{check_text, fencepost, stdout};

/// The report of a check, on one line.
fn report(arguments: &str) -> String {
    let output = fencepost(&format!("check {arguments}").split(' ').collect::<Vec<_>>());

    stdout(&output)
        .split_whitespace()
        .collect::<Vec<_>>()
        .join(" ")
}

#[test]
fn an_overlap_names_the_limit_that_it_exceeds() {
    for (model, sentence) in [
        ("semaphore-refilled", "there are only 2 permits"),
        (
            "writer-beside-a-reader --set client.user.copies=2",
            "these locks exclude each other",
        ),
    ] {
        let text = report(&format!(
            "{model} --variant reported --property grant-overlap --verbose"
        ));
        assert!(text.contains("than their locks allow"), "{text}");
        assert!(text.contains(sentence), "{text}");
        assert!(
            text.contains("OVERLAP beyond what the shared grant allows"),
            "{text}"
        );
    }
}

#[test]
fn starvation_names_the_waiter_and_states_the_polling_assumption() {
    let assumption = "a client that keeps polling eventually gets";
    let unfair = report("waiter-overtaken --variant reported");
    assert!(unfair.contains("never gets the lock, while"), "{unfair}");
    assert!(!unfair.contains(assumption), "{unfair}");
    assert!(report("waiter-overtaken --variant fair-polling").contains(assumption));
}

#[test]
fn user_properties_read_shared_grants_and_locks_without_a_grant() {
    let semaphore = "--set zero-is-new=no";
    let fischer = "--set client.process.copies=2";
    for (name, settings, condition, code) in [
        (
            "semaphore-refilled",
            semaphore,
            "all c in worker: c holds implies c in semaphore.holders",
            0,
        ),
        (
            "semaphore-refilled",
            semaphore,
            "length of semaphore.holders < 2",
            1,
        ),
        (
            "fischer-mutex",
            fischer,
            "(count c in process: c holds) < 2",
            1,
        ),
    ] {
        let model = catalogue::text(name).split("[[variant]]").next().unwrap();
        let model = format!("{model}[property.p]\nalways = '{condition}'\n");
        let arguments: Vec<_> = settings.split(' ').chain(["--property", "p"]).collect();
        let output = check_text(&model, &arguments);
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
}
