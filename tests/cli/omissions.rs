//! A model with an omission is searched in every format, prints its error, and passes nowhere.

use fencepost::{Checker, Property};
use serde_json::Value;

use crate::process::{check_text, directory_with, run_in, shows, stdout};

/// A lock without durations, whose holder releases it when the server asks. It is correct.
const LOCK: &str = "name = 'm'
parameter = { work = 1 }
[service.lock]
code = '''
state
  owner: grant
operation take
  refuse unless owner is nobody
  owner = caller
  notify caller of recall
operation free
  if owner is caller
    owner = nobody
'''
[client.app]
copies = 2
code = '''
thread main
  wait work
  take: want
        retry lock.take
        hold
on notice recall
  drop
  lock.free
'''
";

const REQUIRED: &str = "`lost-update` is required, but cannot be checked";

/// Its only flaw is that it requires a property of data, and has none.
fn requiring_data() -> String {
    format!("require = ['grant-overlap', 'lost-update']\n{LOCK}")
}

/// One model for each kind of omission, and its error. None violates `grant-overlap`.
fn models() -> [(String, &'static str); 7] {
    let without_format = |text: &str| {
        let lines = text.lines().filter(|line| !line.starts_with("format"));
        Vec::from_iter(lines).join("\n")
    };
    let two_locks = without_format(include_str!("../soundness/mark-covers-every-lock.toml"));
    let fenced = without_format(include_str!("models/version-column.toml"));
    [
        (
            LOCK.replace("on notice", "thread other\n  wait 1\n  wait 1\non notice"),
            "does the thread `other` work under the lock?",
        ),
        (
            two_locks.replace("indefinitely lock.lead", "indefinitely"),
            "`indefinitely` does not say which lock the client may keep",
        ),
        (requiring_data(), REQUIRED),
        (
            format!("{LOCK}[[variant]]\nname = 'v'\nexpect.lost-update = 'proved'"),
            "`lost-update` does not apply to this variant",
        ),
        (
            LOCK.replace("lock.free", "lock.free within 3")
                + "[network.lock.free]\nlost-answers = 1",
            "a handler cannot wait for the timeout",
        ),
        (
            fenced
                .replace("library/sql", "library/api")
                .replace("\"cas\"", "\"idempotency-key\"")
                .replace("store.write(loaded)", "store.call(token)"),
            "the argument of `call` must be the job",
        ),
        (
            format!("{LOCK}[[variant]]\nname = 'v'\nset.work = '1s'"),
            "requires `time.step`",
        ),
    ]
}

#[test]
fn the_lock_passes_without_an_omission() {
    shows(&check_text(LOCK, &[]), 0, &["m: passed"]);
}

#[test]
fn each_omission_is_searched_but_does_not_pass_in_any_format() {
    for (model, error) in models() {
        for format in ["", "format = 2", "format = 9"] {
            let model = format!("{format}\n{model}");
            let output = check_text(&model, &["--property=grant-overlap"]);
            shows(&output, 3, &[error, "cannot pass until you correct"]);
        }
        let output = check_text(&model, &["--property=grant-overlap", "--format=json"]);
        let run = &serde_json::from_str::<Value>(&stdout(&output)).unwrap()["runs"][0];
        let verdict = run["properties"][0]["verdict"].as_str().unwrap();
        // No search can follow a handler that waits.
        let is_proved = !error.contains("a handler cannot wait");
        assert_eq!(verdict.starts_with("proved"), is_proved, "{run}");
        let message = run["omissions"][0]["message"].as_str().unwrap();
        assert!(message.contains(error), "{run}");
    }
}

#[test]
fn a_violation_beside_an_omission_fails() {
    let broken = requiring_data().replace("  refuse unless owner is nobody\n", "");
    shows(
        &check_text(&broken, &[]),
        1,
        &[REQUIRED, "grant-overlap violated"],
    );
}

#[test]
fn an_undeclared_thread_prevents_the_proof_that_depends_on_it() {
    let [(model, _), ..] = models();
    shows(
        &check_text(&model, &["--property=belief-overlap"]),
        3,
        &["belief-overlap unknown"],
    );
}

#[test]
fn every_format_of_the_report_has_the_error() {
    for format in ["github", "junit", "markdown", "html"] {
        let output = check_text(&requiring_data(), &["--format", format]);
        shows(&output, 3, &["is required, but cannot be checked"]);
    }
}

#[test]
fn no_other_command_passes() {
    let schedule = "model = 'm.toml'\npath = ['1 A runs take']";
    for line in [
        "margin m.toml work",
        "sweep m.toml work=1..2",
        "run s.toml",
        "export m.toml --format promela",
        "check m.toml --clients any",
        "check m.toml --try-faults",
    ] {
        let run = |model: &str| {
            let directory = directory_with(&[("m.toml", model), ("s.toml", schedule)]);
            run_in(&directory, line)
        };
        shows(&run(&requiring_data()), 3, &[REQUIRED]);
        shows(
            &run(&format!("require = ['grant-overlap']\n{LOCK}")),
            0,
            &[],
        );
    }
}

#[test]
fn a_report_does_not_pass_in_rust() {
    let report = Checker::from_toml("m.toml", &requiring_data())
        .unwrap()
        .run()
        .unwrap();
    report.assert_proved(Property::GrantOverlap);
    assert!(!report.passed());
    assert!(report.to_string().contains(REQUIRED), "{report}");
}

#[test]
fn save_expect_removes_an_expectation_and_refuses_every_other_omission() {
    for (model, error) in models() {
        let directory = directory_with(&[("m.toml", &model)]);
        let output = run_in(&directory, "check m.toml --save-expect");
        let saved = std::fs::read_to_string(directory.path().join("m.toml")).unwrap();
        if error.contains("does not apply") {
            shows(&output, 0, &["lost-update removed"]);
            shows(&check_text(&saved, &[]), 0, &[]);
        } else {
            shows(&output, 2, &[error]);
            assert_eq!(saved, model);
        }
    }
}

#[test]
fn one_configuration_does_not_depend_on_what_its_variant_expects() {
    for (expectation, error) in [
        (
            "expect.lost-update = 'proved'",
            "does not apply to this variant",
        ),
        (
            "expect.grant-overlap = 'proved'\nset.bounds = ['a bound']",
            "this variant has bounds",
        ),
    ] {
        let model = format!("{LOCK}[[variant]]\nname = 'v'\n{expectation}");
        let (code, text) = crate::process::outcome(&check_text(&model, &[]));
        assert!(code != 0 && text.contains(error), "{text}");
        for option in ["--variant=v", "--clients=2"] {
            shows(&check_text(&model, &[option]), 0, &["passed"]);
        }
    }
}

#[test]
fn a_change_of_any_parameter_of_the_template_gives_a_verdict() {
    let template = fencepost_loader::template::text("t");
    for (old, new, verdict) in [
        (
            "fenced = true ",
            "fenced = false",
            "lost-update is violated",
        ),
        ("ttl    = 5", "ttl = 1", "work-done is violated"),
    ] {
        let model = template.replace(old, new);
        for (options, part) in [
            (&[][..], verdict),
            (&["--variant=fenced"], "FAILED (violated:"),
        ] {
            let text = shows(&check_text(&model, options), 1, &[part]);
            assert!(!text.contains("error"), "{text}");
        }
    }
}
