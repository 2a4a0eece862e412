//! Actions, models without clients, and quantifiers in code.

use super::fixtures::{assert_check, model};
use crate::process::{check_text, directory_with, run, run_in, shows};
use crate::server::{browse, request};

/// A service with this code, whose `n` must stay below 2.
fn with_code(code: &str, tables: &str) -> String {
    format!(
        "format = 9\nname = 'm'\n[service.s]\ncode = '''\nstate\n  n: 0..2\n{code}\n'''\n\
         [property.small]\nalways = 's.n < 2'\n{tables}\n"
    )
}

const TOGGLE: &str = "action toggle\n  n = 1 - n";

#[test]
fn a_report_without_clients_mentions_nothing_that_the_model_lacks() {
    for (options, code) in [
        ("", 0),
        ("--variant as-published", 0),
        ("--variant split-swap", 1),
    ] {
        let text = shows(
            &run(&format!("check mcs-lock {options}")),
            code,
            &["each action is atomic"],
        );
        for word in [
            "fault", "client", "pause", "lease", "message", "data", "vacuous",
        ] {
            assert!(!text.contains(word), "{word}: {text}");
        }
    }
    let verbose = shows(
        &run("check mcs-lock --variant as-published --verbose"),
        0,
        &["no clients"],
    );
    assert!(
        !verbose.contains("lockstep") && !verbose.contains("pause"),
        "{verbose}"
    );
}

#[test]
fn only_the_faults_of_servers_are_tried() {
    let text = with_code(
        "volatile state\n  done: yes/no\naction once when not done and n < 2\n  done = yes\n  n = n + 1",
        "",
    );
    let text = shows(
        &check_text(&text, &["--try-faults"]),
        0,
        &["without faults", "adversary.s.restart=1"],
    );
    assert!(
        ["pauses", "lost", "partition"]
            .iter()
            .all(|it| !text.contains(it)),
        "{text}"
    );
}

#[test]
fn what_needs_a_client_is_an_error_without_one() {
    for (code, tables) in [
        ("operation get\n  return n", ""),
        ("state\n  owner: grant", ""),
        ("  effect pay", ""),
        ("state\n  seen: yes/no per client", ""),
        ("", "[adversary]\npauses = 'any'"),
        ("", "[network]\ndelay = 1"),
    ] {
        assert_check(
            &with_code(&format!("{TOGGLE}\n{code}"), tables),
            2,
            &["the model has no clients"],
        );
    }
    shows(
        &run("check mcs-lock --clients any"),
        2,
        &["the model has no clients"],
    );
    shows(
        &run("margin mcs-lock pause --variant as-published"),
        2,
        &["only clients can pause"],
    );
    assert_check(&with_code("when n is 0\n  n = 1", ""), 2, &["`client`"]);
}

#[test]
fn a_wrong_action_or_quantifier_gets_one_error() {
    for (code, tables, error) in [
        (
            "action go when n is 0 within 2\n  n = 1",
            "",
            "cannot have a deadline",
        ),
        ("action when n is 0\n  n = 1", "", "the name of the action"),
        ("action go(k: 0..1)\n  n = k", "", "cannot have arguments"),
        (
            "action go\n  n = 1\naction go\n  n = 0",
            "",
            "are named `go`",
        ),
        (TOGGLE, "[network]\npartitions = 1", "unknown key"),
        (TOGGLE, "[adversary]\ns.toggle = 1", "this is an action"),
        (
            TOGGLE,
            "[client.c]\ncode = \"action go\\n  stop\"",
            "can only be declared in a service",
        ),
        (
            "action go\n  n = count k in 0..1: k is (any j in 0..1)",
            "",
            "cannot use `any`",
        ),
        (
            "operation get\n  refuse if n is 0",
            "[client.c]\ncode = \"if all k in 0..1: s.get\\n  stop\"",
            "cannot call",
        ),
    ] {
        let text = shows(&check_text(&with_code(code, tables), &[]), 2, &[error]);
        assert_eq!(text.matches("error:").count(), 1, "{text}");
    }
}

#[test]
fn an_undefined_guard_is_an_error_at_its_line() {
    let caller = "[client.c]\ncode = 's.go'";
    let waiter = "[client.c]\ncode = '''\nstate\n  k: 0..2\n  up: yes/no per 1..2\nthread t\n  wait until up[k]\n'''";
    for (code, tables, line) in [
        ("action go when on[n]", "", "action go when on[n]"),
        ("when on[n]", "", "when on[n]"),
        ("fault go when on[n]", "[adversary]\ns.go = 1", "fault go"),
        (
            "operation go\n  wait until on[n]",
            caller,
            "wait until on[n]",
        ),
        ("when on[1]", waiter, "wait until up[k]"),
    ] {
        let code = format!("  on: yes/no per 1..2\n{TOGGLE}\n{code}\n  n = 1");
        for options in [
            ["--engine", "fast"],
            ["--engine", "stateright"],
            ["--set", "time.step=1s"],
        ] {
            shows(
                &check_text(&with_code(&code, tables), &options),
                2,
                &["outside its bounds", &format!("| {line}")],
            );
        }
    }
}

#[test]
fn the_new_words_are_still_names() {
    let service = "operation action(count: 0..1, some: yes/no)\n  n = count if some else 0";
    for client in [
        "action = 1\naction: s.action(action, yes)",
        "procedure action\n  s.action(1, yes)\naction",
        "procedure action(implies: 0..1)\n  s.action(implies, yes)\naction(1)",
    ] {
        assert_check(
            &with_code(service, &format!("[client.c]\ncode = {client:?}")),
            0,
            &["proved"],
        );
    }
}

#[test]
fn a_cause_names_the_action_that_need_not_happen() {
    let output = check_text(
        &model("soundness/action-never-happens"),
        &["--property", "stuck-lock"],
    );
    shows(
        &output,
        1,
        &[
            "no fault",
            "The action `collect`",
            "is optional, and never happens",
        ],
    );
}

#[test]
fn a_schedule_runs_only_the_actions_that_it_lists() {
    let code = "action add for any k in 1..2, when n + k < 3\n  n = n + k";
    for (time, unit) in [("", ""), ("[time]\nstep = '1s'", "s")] {
        let schedule = |k| format!("model = 'm.toml'\nhappens = ['3{unit} s: add (k = {k})']");
        let directory = directory_with(&[
            ("m.toml", &with_code(code, time)),
            ("1.toml", &schedule(1)),
            ("2.toml", &schedule(2)),
            ("3.toml", &schedule(3)),
        ]);
        shows(&run_in(&directory, "run 1.toml"), 0, &["add (k = 1)"]);
        shows(&run_in(&directory, "run 2.toml"), 1, &["small"]);
        shows(&run_in(&directory, "run 3.toml"), 2, &["s: add (k = 2)"]);
        run_in(
            &directory,
            "check m.toml --property small --trace-format schedule --trace-out s.toml",
        );
        shows(&run_in(&directory, "run s.toml"), 1, &["small"]);
    }
}

#[test]
fn every_format_of_traces_names_the_actions() {
    let directory = directory_with(&[]);
    for format in ["json", "itf", "svg", "mermaid", "html"] {
        let line = format!(
            "check mcs-lock --variant split-swap --property mutex --trace-format {format} --trace-out trace"
        );
        shows(&run_in(&directory, &line), 1, &[]);
        let trace = std::fs::read_to_string(directory.path().join("trace")).unwrap();
        assert!(trace.contains("swap-tail"), "{trace}");
    }
}

#[test]
fn the_explorer_offers_the_actions() {
    let (server, _) = browse("mcs-lock --variant split-swap");
    let states = request(server.addr, "GET", "/.states/0");
    assert!(states.contains("prepare (p = 2)"), "{states}");
}
