//! What CI systems get for models that do not load or share a name, and file names in reports.

use std::collections::HashSet;
use std::fs;
use std::path::MAIN_SEPARATOR;
use std::process::Output;

use tempfile::TempDir;

use crate::process::{directory_with, run_in, stderr, stdout};

const MODEL: &str = r#"name = "same"

[service.lock]
use = "library/lock"
ttl = 2

[client.worker]
code = """
acquire: retry lock.acquire
         hold
"""
"#;

const FOR_CI: &str = "--format human --format github --format junit --out junit.xml";

/// The class, name and error message of each case.
fn cases(directory: &TempDir) -> Vec<[String; 3]> {
    let xml = fs::read_to_string(directory.path().join("junit.xml")).unwrap();
    let document = roxmltree::Document::parse(&xml).unwrap();
    let all = document.descendants();
    let case = |case: roxmltree::Node<'_, '_>| {
        let error = case.children().find(|it| it.has_tag_name("error"));
        let message = error.and_then(|it| it.attribute("message"));
        [case.attribute("classname"), case.attribute("name"), message]
            .map(|it| it.unwrap_or_default().replace(MAIN_SEPARATOR, "/"))
    };
    all.filter(|it| it.has_tag_name("testcase"))
        .map(case)
        .collect()
}

fn annotated_places(output: &Output) -> Vec<String> {
    let place = |line: &str| line.split(",title=").next().unwrap().to_string();
    stdout(output).lines().map(place).collect()
}

#[test]
fn each_model_that_does_not_load_has_an_annotation_and_a_case() {
    let directory = directory_with(&[
        ("locks/a.toml", &MODEL.replace("ttl = 2", "tll = 2")),
        ("locks/b.toml", MODEL),
        ("locks/c.TOML", "name = \n"),
    ]);
    let output = run_in(&directory, &format!("check locks {FOR_CI}"));
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(
        annotated_places(&output),
        [
            "::error file=locks/a.toml,line=5,col=1",
            "::error file=locks/c.TOML,line=1,col=8",
        ]
    );
    let expected = [
        ["locks/a", "load", "unknown key `tll` in `service.lock`"],
        ["locks/c", "load", "this is not valid TOML"],
    ];
    assert_eq!(cases(&directory), expected);
    for [.., message] in expected {
        assert_eq!(stderr(&output).matches(message).count(), 1, "{message}");
    }
}

#[test]
fn a_usage_error_is_annotated_at_the_model_and_writes_no_file() {
    let directory = directory_with(&[("a.toml", MODEL)]);
    for option in ["--set lock.tll=3", "--variant x", "--property lost-update"] {
        let output = run_in(&directory, &format!("check a.toml {option} {FOR_CI}"));
        assert_eq!(output.status.code(), Some(2));
        assert_eq!(
            annotated_places(&output),
            ["::error file=a.toml,line=1,col=1"]
        );
        assert!(!directory.path().join("junit.xml").exists(), "{option}");
    }
}

#[test]
fn the_report_of_a_load_error_replaces_no_model() {
    let files = [("good.toml", MODEL), ("bad.toml", "name = ")];
    let directory = directory_with(&files);
    for (name, text) in files {
        let line = format!("check good.toml bad.toml --format junit --out {name}");
        let errors = stderr(&run_in(&directory, &line));
        assert!(errors.contains("would overwrite a model"), "{errors}");
        let kept = fs::read_to_string(directory.path().join(name));
        assert_eq!(kept.unwrap(), text);
    }
}

#[test]
fn models_with_one_name_have_distinct_cases() {
    let directory = directory_with(&[("locks/a.toml", MODEL), ("locks/b.toml", MODEL)]);
    run_in(&directory, &format!("check locks/a.toml {FOR_CI}"));
    let alone = cases(&directory);
    assert_eq!(alone[0][0], "same");
    run_in(&directory, &format!("check locks locks/a.toml {FOR_CI}"));
    let all = cases(&directory);
    assert_eq!(all.iter().collect::<HashSet<_>>().len(), 3 * alone.len());
    assert_eq!(all[0][0], "same (locks/a)");
    assert_eq!(all[alone.len()][0], "same (locks/b)");
}

/// The unit test `a_timeout_takes_seconds_or_a_unit` checks which duration each text stands for.
#[test]
#[ignore = "slow"]
fn a_timeout_is_validated_and_stops_the_search() {
    let directory = directory_with(&[("a.toml", MODEL)]);
    let with = |limit| run_in(&directory, &format!("check a.toml --timeout={limit}"));
    for limit in ["5m", "1h30m", "90000ms", "2.5m"] {
        assert_eq!(with(limit).status, with("300").status, "{limit}");
        assert_eq!(stderr(&with(limit)), "", "{limit}");
    }
    for (limit, cause) in [
        ("0s", "must be positive"),
        ("1.5", "needs a unit"),
        ("5x", "unknown unit `x`"),
        ("-1", "cannot be negative"),
    ] {
        let errors = stderr(&with(limit));
        assert!(errors.contains(cause), "{limit}: {errors}");
    }
    let stopped = run_in(&directory, "check --fencing on --timeout 1ns");
    assert_eq!(stopped.status.code(), Some(3));
}

#[test]
fn help_is_also_a_command() {
    let directory = directory_with(&[]);
    for (command, option) in [("help check", "check --help"), ("help", "--help")] {
        let output = run_in(&directory, command);
        assert!(output.status.success());
        assert_eq!(stdout(&output), stdout(&run_in(&directory, option)));
    }
}

#[cfg(unix)]
#[test]
fn a_file_name_stays_on_one_line_in_every_report() {
    const NAME: &str = "start\n\u{1b}[2Jend.toml";
    let unreached = "hold\nif no\n      drop\n";
    let model =
        MODEL.replace("hold\n", unreached) + "[property.p]\nalways = 'not (worker holds)'\n";
    let mut texts = Vec::new();
    for (text, line) in [
        (&*model, "check -v --report out"),
        (&model, "check --format junit"),
        (&model, "check --variant x"),
        (&model, "check --save-expect"),
        (&model, "check --format markdown"),
        (&model, &format!("check {NAME} --format json --out")),
        (&model, "run"),
        (&model, "fmt --check"),
        (&model, "fmt"),
        ("name = ", "check --format junit"),
    ] {
        let directory = directory_with(&[(NAME, text)]);
        let output = run_in(&directory, &format!("{line} {NAME}"));
        texts.push((line.to_string(), stdout(&output) + &stderr(&output)));
        for name in ["out/p.txt", "out/index.html"]
            .iter()
            .filter(|_| line.ends_with(" out"))
        {
            let text = fs::read_to_string(directory.path().join(name)).unwrap();
            texts.push((name.to_string(), text));
        }
    }
    for (what, text) in texts {
        let lines: Vec<_> = text.lines().filter(|it| it.contains("[2Jend")).collect();
        assert!(!lines.is_empty(), "{what}: {text}");
        assert!(
            lines.iter().all(|it| it.contains("start")),
            "{what}: {text}"
        );
        assert!(!text.contains('\u{1b}'), "{what}: {text}");
    }
}

/// The worker ignores a refusal, and holds anyway.
fn ignoring_refusals() -> String {
    include_str!("models/plain-lock.toml").replace("retry ", "")
}

#[test]
fn an_annotation_points_at_the_violating_step_in_the_file_that_has_it() {
    let model = ignoring_refusals();
    let (head, code) = model
        .trim_end()
        .trim_end_matches('\'')
        .rsplit_once("code = '''\n")
        .unwrap();
    let variant = "[[variant]]\nname = 'v'\nexpect.belief-overlap = 'proved'\n";
    let directory = directory_with(&[
        ("a.toml", &model),
        (
            "locks/b.toml",
            &format!("{head}file = 'worker.lock'\n{variant}"),
        ),
        ("locks/worker.lock", code),
    ]);
    let places = |name| {
        let line = format!("check {name} --property belief-overlap --format github");
        annotated_places(&run_in(&directory, &line))
    };
    assert_eq!(places("a.toml"), ["::error file=a.toml,line=22,col=1"]);
    assert_eq!(
        places("locks/b.toml"),
        [
            "::error file=locks/b.toml,line=23,col=25",
            "::error file=locks/worker.lock,line=2,col=1"
        ]
    );
}

#[test]
fn the_markdown_report_has_the_verdicts_the_cause_and_a_diagram() {
    let variant = "[[variant]]\nname = '<b>|`[a](b)'\nexpect.belief-overlap = 'proved'\n";
    let directory = directory_with(&[("a.toml", &(ignoring_refusals() + variant))]);
    let line = "check a.toml --property belief-overlap --format markdown";
    let page = stdout(&run_in(&directory, line));
    for part in [
        "\n| \\<b\\>\\|\\`\\[a\\](b) | violates belief-overlap without faults | NOT AS EXPECTED | violated: belief-overlap |\n",
        "\nCause: ",
        "\n```mermaid\nsequenceDiagram\n",
    ] {
        assert!(page.contains(part), "no {part:?} in\n{page}");
    }
    let mut prose = page.lines().filter(|it| !it.starts_with("    "));
    assert!(prose.all(|it| !it.contains("<b>")), "{page}");
}
