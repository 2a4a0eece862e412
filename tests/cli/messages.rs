//! An error names what the user has typed, and the way out.

use crate::process::{field, run, shows, stdout, with_file, words};

#[test]
fn a_file_of_another_command_gets_one_error_with_that_command() {
    for (text, command) in [
        (
            include_str!("../../examples/applications/billing/plain.toml"),
            "test f.toml",
        ),
        (
            include_str!("../../examples/applications/kafka/server.toml"),
            "test --server f.toml",
        ),
        ("[[rule]]\nop = 'skip'", "audit --profile f.toml"),
        ("format = 5\ndefects = []", "test --expect f.toml"),
    ] {
        let output = with_file("f.toml", text, &words("check f.toml"));
        let printed = shows(&output, 2, &["not a model", command]);
        assert_eq!(printed.matches("error:").count(), 1, "{printed}");
    }
}

#[test]
fn an_error_quotes_no_option_that_was_not_typed() {
    for (command, words) in [
        ("check redis-single --fencing on", "name your storage too"),
        ("check --fencing of", "--fencing"),
        (
            "margin study-guide pauses",
            "to vary the length of the pauses, use `pause`",
        ),
    ] {
        let printed = shows(&run(command), 2, &[words]);
        assert!(!printed.contains("--> --set"), "{printed}");
    }
}

#[test]
fn redlock_can_have_one_server() {
    let command =
        "check redlock --variant as-specified --set redis.servers=1 --property double-grant";
    shows(&run(command), 0, &["double-grant never"]);
}

#[test]
fn expected_violations_are_not_labelled_as_a_pass() {
    let printed = shows(&run("check recheck"), 0, &["AS EXPECTED All "]);
    assert!(!printed.contains("PASSED"), "{printed}");
}

#[test]
fn a_cause_defines_the_variable_of_the_built_in_store() {
    let cause = field(
        &stdout(&run("check --fencing on --property lost-update")),
        "Cause",
    )
    .unwrap();
    assert!(
        cause.ends_with("the highest token that the store has seen."),
        "{cause}"
    );
}

#[test]
fn the_short_help_of_test_separates_applications_from_workers() {
    let help = stdout(&run("test -h"));
    let (_, of_workers) = help.split_once("Only for workers").unwrap();
    let of_workers = of_workers.split("\n\n").next().unwrap();
    assert!(of_workers.contains("--lease") && !of_workers.contains("--recovery"));
    assert!(!help.contains("hung-renewal"), "{help}");
}
