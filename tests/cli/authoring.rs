//! Commands for model authors: `new`, `models --expanded`, `models --slots`, parameter overrides and `export`.

use std::fs;
use std::path::Path;
use std::process::Output;

use fencepost_catalogue as catalogue;
use serde_json::Value;

use crate::process::{command, fencepost, stderr, stdout};

fn run_in(directory: &Path, arguments: &[&str]) -> Output {
    let mut command = command(arguments);
    command.current_dir(directory).output().unwrap()
}

/// The output of a command that must succeed.
fn printed(arguments: &[&str]) -> String {
    let output = fencepost(arguments);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    stdout(&output)
}

/// The single error of a command that must fail and print nothing else.
fn error_of(arguments: &[&str]) -> String {
    let output = fencepost(arguments);
    let message = stderr(&output);
    assert_eq!(output.status.code(), Some(2), "{arguments:?}: {message}");
    assert_eq!(stdout(&output), "", "{arguments:?}");
    assert_eq!(message.matches("error").count(), 1, "{message}");
    message
}

/// The first run of a check.
fn run(arguments: &[&str]) -> Value {
    let output = fencepost(&[&["check"], arguments, &["--format", "json"]].concat());
    let report: Value = serde_json::from_slice(&output.stdout)
        .unwrap_or_else(|error| panic!("{arguments:?}: {error}: {}", stderr(&output)));
    report["runs"][0].clone()
}

fn verdict<'a>(run: &'a Value, property: &str) -> &'a str {
    let rows = run["properties"].as_array().unwrap();
    let row = rows.iter().find(|row| row["name"] == property);
    row.unwrap_or_else(|| panic!("{property} was not asked"))["verdict"]
        .as_str()
        .unwrap()
}

#[test]
fn a_new_model_passes_its_own_check() {
    let here = tempfile::tempdir().unwrap();
    let output = run_in(here.path(), &["new", "my-lock"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    assert_eq!(
        stdout(&output),
        "Created my-lock.toml\n\nCheck it:  fencepost check my-lock.toml\n"
    );
    let check = run_in(here.path(), &["check", "my-lock.toml"]);
    assert_eq!(check.status.code(), Some(0), "{}", stdout(&check));
    assert!(stdout(&check).contains("are as expected."));
    let file = here.path().join("my-lock.toml");
    let written = run(&[file.to_str().unwrap(), "--variant", "fenced"]);
    assert_eq!(
        written["never_taken"],
        serde_json::json!([]),
        "every line is covered"
    );
}

#[test]
#[ignore = "slow"]
fn the_commands_suggested_in_a_new_model_run() {
    let here = tempfile::tempdir().unwrap();
    run_in(here.path(), &["new", "my-lock"]);
    let text = fs::read_to_string(here.path().join("my-lock.toml")).unwrap();
    let lines = text.lines();
    let commands: Vec<_> = lines
        .filter_map(|line| line.strip_prefix("#     fencepost "))
        .collect();
    assert_eq!(commands.len(), 3, "{text}");
    for line in commands {
        let arguments: Vec<_> = line.split_whitespace().collect();
        let output = run_in(here.path(), &arguments);
        let expected = i32::from(line.contains("fenced=false"));
        assert_eq!(output.status.code(), Some(expected), "{line}");
        assert_eq!(stderr(&output), "");
    }
}

#[test]
fn new_does_not_overwrite_a_file() {
    let here = tempfile::tempdir().unwrap();
    let file = here.path().join("mine.toml");
    fs::write(&file, "mine").unwrap();
    let output = run_in(here.path(), &["new", "mine"]);
    assert_eq!(output.status.code(), Some(2));
    assert_eq!(stdout(&output), "");
    assert_eq!(
        stderr(&output),
        "error: mine.toml cannot be written: it already exists\n"
    );
    assert_eq!(fs::read_to_string(&file).unwrap(), "mine");
}

#[test]
fn new_rejects_invalid_model_names() {
    let here = tempfile::tempdir().unwrap();
    for name in [
        "My-Lock", "1st", "my--lock", "my-", "my_lock", "../lock", "", "my lock",
    ] {
        let output = run_in(here.path(), &["new", name]);
        assert_eq!(output.status.code(), Some(2), "{name}");
        assert!(
            stderr(&output).contains("lower-case letters, digits and single hyphens"),
            "{name}: {}",
            stderr(&output)
        );
    }
    assert_eq!(fs::read_dir(here.path()).unwrap().count(), 0);
    let output = run_in(here.path(), &["new", "lock-2-of-3"]);
    assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
    let check = run_in(here.path(), &["check", "lock-2-of-3.toml"]);
    assert_eq!(check.status.code(), Some(0));
}

/// States, verdicts and counterexamples are equal, with and without reductions, and the same
/// properties fail the check.
#[test]
#[ignore = "slow"]
fn the_expanded_form_has_the_results_of_the_short_form() {
    let here = tempfile::tempdir().unwrap();
    let mut compared = 0;
    for name in ["study-guide", "no-expiry", "recheck", "server-counts"] {
        for variant in &catalogue::get(name).unwrap().variants {
            let short = [name, "--variant", &variant.name];
            let text = printed(&[&["models"], &short[..], &["--expanded"]].concat());
            assert!(text.contains("[service.") && !text.contains("[[client]]"));
            let file = here.path().join(format!("{name}-{}.toml", variant.name));
            fs::write(&file, text).unwrap();
            for reductions in [&[][..], &["--no-reductions"]] {
                let short = run(&[&short[..], reductions].concat());
                let long = run(&[&[file.to_str().unwrap()], reductions].concat());
                let name = format!("{name}, {}", variant.name);
                assert_same_run(&short, &long, &name);
                assert_eq!(failures(&short), failures(&long), "{name}");
                compared += 1;
            }
        }
    }
    assert!(compared > 20, "only {compared}");
}

/// The properties that fail the check.
fn failures(run: &Value) -> Vec<&Value> {
    let rows = run["properties"].as_array().unwrap().iter();
    let failing = rows.filter(|row| row["standing"] == "violated");
    failing.map(|row| &row["name"]).collect()
}

/// Removes each " (line N)". A short form has no lines of code to cite.
fn without_lines(text: &str) -> String {
    let mut parts = text.split(" (line ");
    let first = parts.next().into_iter();
    first
        .chain(parts.map(|it| it.split_once(')').unwrap().1))
        .collect()
}

fn assert_same_run(short: &Value, long: &Value, name: &str) {
    for key in ["states", "transitions", "depth", "complete", "bounds"] {
        assert_eq!(short[key], long[key], "{key} of {name}");
    }
    let rows = |run: &Value| run["properties"].as_array().unwrap().clone();
    assert_eq!(rows(short).len(), rows(long).len(), "{name}");
    for (one, other) in rows(short).iter().zip(&rows(long)) {
        for key in ["name", "verdict", "hollow"] {
            assert_eq!(one[key], other[key], "{key} in {name}");
        }
        // Only the command and the link name the file.
        let without_command = |row: &Value| {
            let mut found = row["counterexample"].clone();
            if let Some(found) = found.as_object_mut() {
                assert!(found.remove("command").is_some() && found.remove("explorer").is_some());
                // The expanded form has no setting for fencing, and so no fix to replay.
                found.remove("comparison");
                // Which facts precede the outcome depends on the lines that they can cite.
                let explanation = without_lines(found["explanation"].as_str().unwrap());
                found["explanation"] = explanation.rsplit(". ").next().into();
                assert!(
                    found["steps"]
                        .as_array()
                        .is_some_and(|steps| !steps.is_empty())
                );
            }
            found
        };
        assert_eq!(
            without_command(one),
            without_command(other),
            "counterexample to {} in {name}",
            one["name"]
        );
    }
}

#[test]
fn the_expanded_form_includes_overrides() {
    let text = printed(&[
        "models",
        "study-guide",
        "--expanded",
        "--fencing",
        "reads",
        "--set",
        "lock.ttl=3",
        "--set",
        "lock.servers=7",
    ]);
    for line in ["ttl     = 3", "value = \"reads\"", "servers = 7"] {
        assert!(text.contains(line), "no {line:?} in: {text}");
    }
}

/// Overrides cannot be applied to its text.
#[test]
fn expanding_a_long_form_prints_it_unchanged() {
    let text = printed(&["models", "get-then-del", "--expanded"]);
    assert_eq!(text, catalogue::text("get-then-del").unwrap());
    for changes in [["--variant", "script"], ["--set", "ttl=9"]] {
        let message = error_of(&[&["models", "get-then-del", "--expanded"][..], &changes].concat());
        assert!(message.contains("already in the long form"), "{message}");
    }
}

#[test]
fn models_rejects_conflicting_or_invalid_arguments() {
    for arguments in [
        &["models", "--slots"][..],
        &["models", "--expanded"],
        &["models", "study-guide", "--slots", "--expanded"],
        &["models", "study-guide", "--slots", "--format", "json"],
        &["models", "study-guide", "--expanded", "--format", "json"],
        &["models", "study-gide", "--slots"],
        &["models", "study-guide", "--slots", "--set", "lock.tll=3"],
    ] {
        error_of(arguments);
    }
}

/// The name and description of each listed slot.
fn slots(text: &str) -> Vec<(String, String)> {
    let lines = text.lines().skip(1).take_while(|line| !line.is_empty());
    lines
        .map(|line| {
            let (name, description) = line.trim_start().split_once("  ").unwrap();
            let (name, rest) = match name.parse::<usize>() {
                Ok(_) => description.split_once("  ").unwrap(),
                Err(_) => (name, description),
            };
            (name.trim().to_string(), rest.trim().to_string())
        })
        .collect()
}

/// The first line totals the stored slots and their bits. Names are unique, and variables keep
/// their source names.
#[test]
fn the_slots_of_a_model_are_counted_and_named() {
    for (model, expected) in [
        (
            "study-guide",
            ["lock.owner", "store.bar", "A.token", "B.token"],
        ),
        (
            "get-then-del",
            ["redis.lock", "A: step", "B: step", "A is paused"],
        ),
    ] {
        let text = printed(&["models", model, "--slots"]);
        let slots = slots(&text);
        let names: Vec<_> = slots.iter().map(|(name, _)| name.as_str()).collect();
        for name in expected {
            assert_eq!(names.iter().filter(|it| **it == name).count(), 1, "{text}");
        }
        let different: std::collections::BTreeSet<_> = names.iter().collect();
        assert_eq!(different.len(), names.len(), "duplicate names: {text}");
        let bits = slots
            .iter()
            .filter_map(|(_, description)| description.split_once("values, "));
        let bits: Vec<usize> = bits
            .map(|(_, bits)| bits.split(' ').next().unwrap().parse().unwrap())
            .collect();
        let head = format!(
            "{} slots, {} bits per state",
            bits.len(),
            bits.iter().sum::<usize>()
        );
        assert_eq!(text.lines().next(), Some(&*head), "{text}");
    }
}

/// Every group reads or writes at least one slot.
#[test]
fn the_matrix_has_a_row_for_each_group_and_a_column_for_each_slot() {
    let text = printed(&["models", "study-guide", "--slots"]);
    let columns = slots(&text).len();
    let rows: Vec<_> = text
        .lines()
        .skip_while(|line| !line.contains("slot  0"))
        .skip(1)
        .take_while(|line| !line.is_empty())
        .collect();
    for group in [
        "A: acquire",
        "A: read",
        "B: write",
        "B: release",
        "B pauses",
        "the tick ends",
    ] {
        assert!(
            rows.iter().any(|row| row.starts_with(group)),
            "no {group} in: {text}"
        );
    }
    for row in rows {
        let (_, marks) = row.rsplit_once(' ').unwrap();
        assert_eq!(marks.chars().count(), columns, "{row}");
        assert!(marks.chars().all(|mark| "rw+·".contains(mark)), "{row}");
        assert!(marks.contains(['r', 'w', '+']), "{row}");
    }
}

/// Servers in lockstep are stored once.
#[test]
fn more_servers_take_no_more_slots() {
    let of = |servers: &str| printed(&["models", "study-guide", "--slots", "--set", servers]);
    assert_eq!(of("lock.servers=5"), of("lock.servers=51"));
}

#[test]
fn a_parameter_of_a_model_is_set_on_the_command_line() {
    let of = |script: &str| {
        run(&[
            "get-then-del",
            "--set",
            script,
            "--set",
            "ttl=4",
            "--property",
            "grant-overlap",
        ])
    };
    let (script, commands) = (of("script=true"), of("script=false"));
    assert_eq!(verdict(&script, "grant-overlap"), "proved");
    assert_eq!(verdict(&commands, "grant-overlap"), "violated");
    assert!(
        script["world"]
            .as_str()
            .unwrap()
            .contains("ttl 4, script yes")
    );
    assert_eq!(script["set"], serde_json::json!(["script=true", "ttl=4"]));
    // The command that reproduces a counterexample keeps the overrides.
    let again = commands["properties"][0]["counterexample"]["command"]
        .as_str()
        .unwrap();
    assert!(
        again.contains("--set 'script=false' --set 'ttl=4'"),
        "{again}"
    );
}

/// The message has the location, the allowed values and a suggestion.
#[test]
fn an_invalid_parameter_override_is_an_error() {
    let cases: [(&str, &[&str]); 5] = [
        (
            "tll=4",
            &[
                "does not have a key `tll`",
                "`ttl`, `script`",
                "did you mean `ttl`?",
                "--set:1:1",
            ],
        ),
        ("ttl=no", &["`ttl` must be a whole number", "--set:1:5"]),
        (
            "ttl=99999",
            &[
                "99999 is too large",
                "a number must be between",
                "get-then-del.toml",
            ],
        ),
        (
            "script=3",
            &["`script` must be `yes` or `no`, not 3", "--set:1:8"],
        ),
        (
            "resource.fencing=on",
            &["no fencing rule", "a parameter `fencing`"],
        ),
    ];
    for (set, fragments) in cases {
        let message = error_of(&["check", "get-then-del", "--set", set]);
        for fragment in fragments {
            assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        }
    }
}

#[test]
#[ignore = "slow"]
fn each_cell_of_a_parameter_sweep_matches_a_check() {
    let here = tempfile::tempdir().unwrap();
    run_in(here.path(), &["new", "my-lock"]);
    let file = here.path().join("my-lock.toml");
    let file = file.to_str().unwrap();
    for fenced in ["fenced=true", "fenced=false"] {
        let swept = printed(&[
            "sweep",
            "ttl=1..6",
            file,
            "--set",
            fenced,
            "--property",
            "stale-overwrite",
            "--json",
            "-",
        ]);
        let swept: Value = serde_json::from_str(&swept).unwrap();
        assert_eq!(swept["axes"][0]["key"], "ttl");
        let cells = swept["cells"].as_array().unwrap();
        assert_eq!(cells.len(), 6);
        for cell in cells {
            let ttl = format!("ttl={}", cell["at"]["ttl"]);
            let run = run(&[
                file,
                "--set",
                fenced,
                "--set",
                &ttl,
                "--property",
                "stale-overwrite",
            ]);
            assert_eq!(
                cell["verdicts"]["stale-overwrite"],
                verdict(&run, "stale-overwrite")
            );
            assert_eq!(cell["states"], run["states"], "{fenced}, {ttl}");
            // Only fencing prevents late writes.
            let expected = if fenced == "fenced=true" {
                "proved"
            } else {
                "violated"
            };
            assert_eq!(cell["verdicts"]["stale-overwrite"], expected);
        }
    }
}

/// The message lists the keys of the swept model only.
#[test]
fn an_unknown_sweep_axis_is_an_error() {
    let cases: [(&str, &[&str]); 3] = [
        (
            "tll=1..4",
            &[
                "not a numeric key of `get-then-del`",
                "`ttl`",
                "did you mean `ttl`?",
            ],
        ),
        (
            "script=0..1",
            &["`script` is not a numeric key", "`adversary.pauses.length`"],
        ),
        (
            "lock.ttl=1..4",
            &["`lock.ttl` is not a numeric key", "`pause` and `pauses`"],
        ),
    ];
    for (axis, fragments) in cases {
        let message = error_of(&["sweep", axis, "get-then-del"]);
        for fragment in fragments {
            assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        }
        assert!(!message.contains("arrives"), "{message}");
    }
}

#[test]
fn export_writes_to_standard_output_or_a_file() {
    let here = tempfile::tempdir().unwrap();
    run_in(here.path(), &["new", "my-lock"]);
    for model in ["my-lock.toml", "no-expiry", "get-then-del"] {
        let export = ["export", model, "--format", "promela"];
        let shown = run_in(here.path(), &export);
        assert_eq!(shown.status.code(), Some(0), "{}", stderr(&shown));
        let text = stdout(&shown);
        let name = model.trim_end_matches(".toml");
        assert!(text.starts_with(&format!("/*\n * {name}: a Fencepost model in Promela\n")));
        assert!(
            text.contains("spin -o2 -o3 -a") && text.contains("init"),
            "{text}"
        );
        let written = run_in(
            here.path(),
            &[&export[..], &["--out", "model.pml"]].concat(),
        );
        assert_eq!(written.status.code(), Some(0), "{}", stderr(&written));
        assert_eq!(stdout(&written), "");
        let file = fs::read_to_string(here.path().join("model.pml")).unwrap();
        assert_eq!(file, text, "{model}");
    }
}

#[test]
fn export_includes_only_the_selected_properties() {
    let export = [
        "export",
        "study-guide",
        "--fencing",
        "on",
        "--format",
        "promela",
    ];
    let asked = |more: &[&str]| {
        let text = printed(&[&export[..], more].concat());
        let (_, rest) = text.split_once("Asked: ").unwrap();
        rest.split('.').next().unwrap().to_string()
    };
    assert_eq!(asked(&["--property", "lost-update"]), "lost-update");
    let all = asked(&[]);
    for property in [
        "grant-overlap",
        "stale-overwrite",
        "false-rejection",
        "unlocked-write",
    ] {
        assert!(all.contains(property), "{all}");
    }
    assert!(
        !all.contains("stuck-lock"),
        "liveness is not exported: {all}"
    );
}

#[test]
#[ignore = "slow"]
fn an_invalid_export_is_an_error_and_writes_nothing() {
    let here = tempfile::tempdir().unwrap();
    fs::write(
        here.path().join("mine.toml"),
        catalogue::text("no-expiry").unwrap(),
    )
    .unwrap();
    let cases: [(&[&str], &[&str]); 8] = [
        (
            &["study-guide", "--property", "lost-updates"],
            &[
                "lost-updates",
                "the properties are `grant-overlap`",
                "unlocked-write",
            ],
        ),
        (
            &["study-guide", "--property", "stuck-lock"],
            &["stuck-lock", "liveness property"],
        ),
        (
            &[
                "study-guide",
                "--fencing",
                "off",
                "--property",
                "false-rejection",
            ],
            &["false-rejection", "never rejects a request", "omit it"],
        ),
        (&["study-gide"], &["did you mean `study-guide`?"]),
        (
            &["study-guide", "--set", "lock.tll=3"],
            &["did you mean `lock.ttl`?"],
        ),
        (
            &["no-expiry", "--out", "mine.toml/a.pml"],
            &["the directory mine.toml cannot be created"],
        ),
        (&["no-expiry", "--out", "."], &["a directory"]),
        (
            &["mine.toml", "--out", "./mine.toml"],
            &["would overwrite a model"],
        ),
    ];
    for (arguments, fragments) in cases {
        let arguments = [&["export", "--format", "promela"], arguments].concat();
        let output = run_in(here.path(), &arguments);
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{arguments:?}: {message}");
        assert_eq!(stdout(&output), "");
        assert_eq!(message.matches("error").count(), 1, "{message}");
        for fragment in fragments {
            assert!(message.contains(fragment), "no {fragment:?} in: {message}");
        }
    }
    assert_eq!(fs::read_dir(here.path()).unwrap().count(), 1);
    let mine = fs::read_to_string(here.path().join("mine.toml")).unwrap();
    assert_eq!(mine, catalogue::text("no-expiry").unwrap());
}

#[test]
fn export_flags_replace_the_abstractions_of_counters_and_notices() {
    for (case, flag) in [
        ("counter-job-reused", "--bound-counters"),
        ("merged-notices", "--exact-notices"),
    ] {
        let path = format!("{}/tests/soundness/{case}.toml", env!("CARGO_MANIFEST_DIR"));
        let export = ["export", &path, "--format", "promela", flag];
        // The output suggests the flag only while it relies on the abstraction.
        assert!(printed(&export[..4]).contains(flag), "{case}");
        assert!(!printed(&export).contains(flag), "{case}");
    }
}

#[test]
fn an_export_with_repeated_notices_assumes_nothing_about_merging() {
    let path = concat!(
        env!("CARGO_MANIFEST_DIR"),
        "/tests/soundness/merged-notices.toml"
    );
    let export = ["export", path, "--format", "promela", "--repeat-notices"];
    assert!(printed(&export[..4]).contains("Assumed: merging"));
    assert!(!printed(&export).contains("Assumed: merging"));
}
