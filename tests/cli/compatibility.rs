//! Files of earlier releases open and get today's rules, and their flags and JSON keep working.
//!
//! `released/` holds unmodified files of the releases that introduced formats 1 to 9, and of 0.5.0, 0.7.0, 0.12.0 and 0.13.0.
//! `0.11.0/` has schedules that were saved from the models of that release. Never edit them.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::process::Output;

use fencepost_loader::ModelFile;
use serde_json::Value;

use crate::common::effort::{sample, scale};
use crate::process::{check_text, command, directory_with, fencepost, run_in, stderr, stdout};

const FORMAT_1: &str = include_str!("released/format-1/models/no-expiry.toml");
const FORMAT_2: &str = include_str!("released/format-2/models/no-expiry.toml");
const LONG_FORM: &str = include_str!("released/format-2/models/my-lock.toml");

/// Each directory of released models, and the number of models in it.
const RELEASED_MODELS: [(&str, usize); 12] = [
    ("format-1/models", 11),
    ("format-2/models", 8),
    ("format-3/models", 9),
    ("format-4/models", 6),
    ("format-5/models", 5),
    ("format-6/models", 4),
    ("0.7.0/models", 5),
    ("format-7/models", 7),
    ("format-8/models", 8),
    ("format-9/models", 8),
    ("0.12.0/models", 1),
    ("0.13.0/models", 3),
];

fn released(path: &str) -> String {
    format!("{}/tests/cli/released/{path}", env!("CARGO_MANIFEST_DIR"))
}

/// The model with only its first variant.
fn first_variant(model: &str) -> &str {
    &model[..model.match_indices("[[variant]]").nth(1).unwrap().0]
}

fn without_line(model: &str, start: &str) -> String {
    let lines = model.split_inclusive('\n');
    lines.filter(|line| !line.starts_with(start)).collect()
}

#[track_caller]
fn expect_exit(code: i32, output: &Output) -> String {
    let text = stdout(output) + &stderr(output);
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

fn json(output: &Output) -> Value {
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{}", stderr(output)))
}

/// The number of states and all verdicts of the first run.
fn result(output: &Output) -> (u64, Vec<String>) {
    let run = &json(output)["runs"][0];
    let properties = run["properties"].as_array().unwrap().iter();
    let verdicts = properties.map(|row| format!("{} {}", row["name"], row["verdict"]));
    (run["states"].as_u64().unwrap(), verdicts.collect())
}

fn released_models() -> Vec<PathBuf> {
    let of_directory = |(directory, count)| {
        let entries = std::fs::read_dir(released(directory)).unwrap();
        let mut paths = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
        paths.retain(|path| path.extension().is_some_and(|end| end == "toml"));
        paths.sort();
        assert_eq!(paths.len(), count, "{directory}");
        paths
    };
    RELEASED_MODELS.into_iter().flat_map(of_directory).collect()
}

#[test]
#[ignore = "slow"]
fn released_models_load_with_all_their_variants_expectations_and_parameters() {
    for path in released_models() {
        let file = ModelFile::read(&path).unwrap();
        let text = std::fs::read_to_string(&path).unwrap();
        let document = toml::de::DeTable::parse(&text).unwrap().into_inner();
        let keys = |table: Option<&toml::Spanned<toml::de::DeValue>>| {
            let keys = table
                .and_then(|table| table.get_ref().as_table())
                .into_iter();
            Vec::from_iter(
                keys.flat_map(|table| table.keys())
                    .map(std::string::ToString::to_string),
            )
        };
        let variants = document.get("variant");
        let variants = variants.map_or(&[][..], |list| list.get_ref().as_array().unwrap());
        assert_eq!(file.variants.len(), variants.len(), "{path:?}");
        for (variant, table) in file.variants.iter().zip(variants) {
            let expected = keys(table.get_ref().get("expect"));
            assert_eq!(variant.expectations.len(), expected.len(), "{path:?}");
            let model = file.model(Some(&variant.name), &[]).unwrap();
            assert_eq!(model.omissions, [], "{path:?}");
        }
        for name in keys(document.get("parameter")) {
            assert!(file.parameters().contains(&name), "{path:?}: {name}");
        }
    }
}

fn remove_times(value: &mut Value) {
    for run in value["runs"].as_array_mut().unwrap() {
        run["seconds"].take();
    }
}

#[test]
#[ignore = "slow"]
fn released_models_give_the_same_report_with_their_format_with_9_and_with_none() {
    let limit = format!("--max-states={}", scale(300, 10_000_000));
    for path in released_models() {
        let text = std::fs::read_to_string(&path).unwrap();
        let own = text.lines().find(|line| line.starts_with("format "));
        let [own, newest, none] = [own.unwrap_or(""), "format = 9", ""].map(|format| {
            let model = format!("{format}\n{}", without_line(&text, "format "));
            let mut report = json(&check_text(
                &model,
                &["--format=json", "--threads=1", &limit],
            ));
            remove_times(&mut report);
            report
        });
        assert!(own == newest && own == none, "{path:?}");
    }
}

#[test]
#[ignore = "slow"]
fn built_in_models_keep_their_released_parameters_and_variants() {
    for (format, name) in [
        (2, "redis-single"),
        (3, "kubernetes-lease"),
        (4, "shedlock"),
        (5, "patroni"),
        (5, "redisson"),
        (6, "redisson"),
        (7, "redisson"),
        (7, "redis-single"),
        (8, "redisson"),
        (8, "s3-conditional-writes"),
        (8, "study-guide"),
        (9, "lease"),
        (9, "postgres-locks"),
        (9, "redisson"),
        (9, "shedlock"),
    ] {
        let path = released(&format!("format-{format}/models/{name}.toml"));
        let old = ModelFile::read(path.as_ref()).unwrap();
        let new = fencepost_catalogue::get(name).unwrap();
        for parameter in old.parameters() {
            assert!(new.parameters().contains(&parameter), "{name}: {parameter}");
        }
        for variant in &old.variants {
            assert!(new.variant(&variant.name).is_ok(), "{}", variant.name);
        }
    }
}

/// Each of these has a counterexample by today's rules. The upgrade guide lists the causes.
#[test]
#[ignore = "slow"]
fn released_models_pass_except_for_corrected_verdicts() {
    let failures = released_models().into_iter().filter_map(|path| {
        let output = fencepost(&["check", path.to_str().unwrap(), "--format", "json"]);
        let mut names = BTreeSet::new();
        for run in json(&output)["runs"].as_array().unwrap() {
            let rows = run["properties"].as_array().unwrap().iter();
            let failed =
                rows.filter(|row| row["standing"] == "unexpected" || row["standing"] == "violated");
            names.extend(failed.map(|row| row["name"].as_str().unwrap().to_owned()));
        }
        expect_exit((!names.is_empty()).into(), &output);
        let model = path
            .strip_prefix(released(""))
            .unwrap()
            .to_str()
            .unwrap()
            .replace('\\', "/");
        (!names.is_empty()).then(|| format!("{model}: {}", Vec::from_iter(names).join(" ")))
    });
    assert_eq!(
        Vec::from_iter(failures),
        [
            "format-1/models/no-expiry.toml: leaked-lock work-done",
            "format-1/models/pause-against-lease.toml: lost-update stale-overwrite",
            "format-1/models/sealed.toml: work-done",
            "format-1/models/seeded-faults.toml: belief-without-end foreign-release stale-overwrite work-done",
            "format-2/models/no-expiry.toml: leaked-lock work-done",
            "format-2/models/redis-single.toml: stuck-lock",
            "format-3/models/kubernetes-lease.toml: foreign-release leaked-lock lost-update stale-overwrite stuck-lock",
            "format-3/models/writer-beside-a-reader.toml: leaked-lock",
            "format-4/models/shedlock.toml: stale-overwrite",
            "format-5/models/redisson.toml: foreign-release",
            "format-5/models/retried-acquire-counted-twice.toml: foreign-release",
        ]
    );
}

#[test]
#[ignore = "slow"]
fn small_released_models_pass_without_warnings() {
    for (format, name) in [
        (3, "my-lock"),
        (3, "semaphore-refilled"),
        (3, "single"),
        (4, "my-lock"),
        (4, "backoff"),
        (4, "leader-polls-marked"),
        (5, "my-lock"),
        (6, "my-lock"),
        (7, "my-lock"),
        (8, "my-lock"),
        (9, "my-lock"),
    ] {
        let path = released(&format!("format-{format}/models/{name}.toml"));
        let text = expect_exit(0, &fencepost(&["check", &path]));
        assert!(!text.contains("warning"), "{text}");
    }
}

#[test]
fn released_schedules_of_jobs_show_their_violation() {
    // A violation is tolerated if the schedule's model accepts it.
    for (release, name, harm, word) in [
        ("0.12.0", "job-line", "lost-update", "violated"),
        ("0.12.0", "mailer", "duplicate-effect", "tolerated"),
        ("0.13.0", "booking", "stale-decision", "tolerated"),
        ("0.13.0", "deleted-parent", "stale-decision", "violated"),
        ("0.13.0", "expired-key", "duplicate-effect", "violated"),
        ("0.13.0", "freed-key", "duplicate-effect", "violated"),
        ("0.13.0", "late-write", "lost-update", "violated"),
        ("0.13.0", "old-replica", "lost-update", "violated"),
        ("0.13.0", "repeated-run", "lost-work", "violated"),
        (
            "0.13.0",
            "retry-after-crash",
            "duplicate-effect",
            "violated",
        ),
        ("0.13.0", "orders", "duplicate-effect", "tolerated"),
        ("0.13.0", "pending-rows", "duplicate-effect", "violated"),
        ("0.13.0", "skipped-message", "lost-work", "violated"),
    ] {
        let path = released(&format!("{release}/schedules/{name}.toml"));
        let text = stdout(&fencepost(&["run", &path]));
        let is_violation = |line: &str| line.split_whitespace().take(2).eq([harm, word]);
        assert!(text.lines().any(is_violation), "{text}");
    }
}

/// Requires that a saved counterexample still violates the property that its summary names.
#[track_caller]
fn assert_counterexample(path: &str) {
    let text = std::fs::read_to_string(path).unwrap();
    let (_, rest) = text.split_once("counterexample to ").unwrap();
    let property = rest.split([' ', ':']).next().unwrap();
    expect_exit(1, &fencepost(&["run", path, "--property", property]));
}

#[test]
#[ignore = "slow"]
fn a_released_schedule_of_each_catalogue_model_shows_its_violation() {
    let entries = std::fs::read_dir(released("0.12.0/schedules/catalogue")).unwrap();
    let paths = Vec::from_iter(entries.map(|entry| entry.unwrap().path()));
    assert_eq!(paths.len(), 76);
    for path in paths {
        assert_counterexample(path.to_str().unwrap());
    }
}

#[test]
fn schedules_of_kubernetes_run_whether_or_not_their_model_had_a_shutdown() {
    for name in [
        "0.11.0/schedules/release-on-cancel",
        "0.11.0/schedules/release-on-cancel-read",
        "0.12.0/schedules/catalogue/kubernetes-lease",
        "0.12.0/schedules/work-stopped-first",
    ] {
        assert_counterexample(&released(&format!("{name}.toml")));
    }
}

#[test]
#[ignore = "slow"]
fn a_schedule_that_a_correction_rules_out_can_be_saved_again() {
    let text = include_str!("released/0.11.0/schedules/postgres-restart.toml");
    let directory = directory_with(&[("bug.toml", text)]);
    let error = expect_exit(2, &run_in(&directory, "run bug.toml"));
    assert!(error.contains("`postgres-locks` has changed"), "{error}");
    let (_, line) = error.split_once("save it again: fencepost ").unwrap();
    expect_exit(1, &run_in(&directory, &line.trim().replace('\'', "")));
    expect_exit(1, &run_in(&directory, "run bug.toml"));
}

#[test]
fn an_option_that_rules_a_schedule_out_is_no_change_of_its_model() {
    let path = released("0.12.0/schedules/catalogue/kubernetes-lease.toml");
    let error = expect_exit(2, &fencepost(&["run", &path, "--set", "release=never"]));
    assert!(!error.contains("has changed"), "{error}");
}

#[test]
#[ignore = "slow"]
fn released_schedules_show_their_violation_and_its_fix() {
    for (schedule, fix) in [
        ("format-1/schedules/study-guide.toml", "resource.fencing=on"),
        (
            "format-1/schedules/kleppmann-2016.toml",
            "resource.fencing=on",
        ),
        ("format-1/schedules/recheck-too-early.toml", "lock.ttl=9"),
        (
            "format-2/schedules/restart-forgets-the-fence.toml",
            "on-disk=yes",
        ),
        ("format-3/schedules/study-guide.toml", "resource.fencing=on"),
        (
            "format-3/schedules/kleppmann-2016.toml",
            "resource.fencing=on",
        ),
        (
            "format-3/schedules/restart-forgets-the-fence.toml",
            "on-disk=yes",
        ),
        ("format-3/schedules/timed.toml", "resource.fencing=on"),
        ("format-4/schedules/saved.toml", "resource.fencing=on"),
    ] {
        let path = released(schedule);
        expect_exit(1, &fencepost(&["run", &path]));
        expect_exit(0, &fencepost(&["run", &path, "--set", fix]));
    }
}

#[test]
#[ignore = "slow"]
fn small_released_models_pass_with_deny_warnings() {
    for name in ["my-lock", "sealed"] {
        let path = released(&format!("0.7.0/models/{name}.toml"));
        expect_exit(0, &fencepost(&["check", &path, "--deny-warnings"]));
    }
}

#[test]
fn a_released_model_with_under_keeps_its_proof() {
    let path = released("format-4/old-token-with-under.toml");
    expect_exit(
        0,
        &fencepost(&["check", &path, "--property=stale-overwrite"]),
    );
}

#[track_caller]
fn expect_exit_with_sql(code: i32, model: &str, options: &str) {
    let line = format!("check {model}.toml --storage sql --threads 1 {options}");
    expect_exit(code, &run_in(released("format-9/models"), &line));
}

/// Each lock can be lost between the read and the write, which only a rule of the storage survives.
#[test]
#[ignore = "slow"]
fn released_locks_keep_their_exit_codes_with_a_storage() {
    let models = ["my-lock", "lease", "postgres-locks", "redisson", "shedlock"];
    for model in models {
        expect_exit_with_sql(1, model, "--fencing off");
    }
    for model in sample(models) {
        expect_exit_with_sql(0, model, "--fencing cas");
    }
}

/// The work takes 5 s of a lease of 30 s, so only a pause or a late request can land a write after the lease.
#[test]
#[ignore = "slow"]
fn a_released_lease_keeps_its_exit_code_under_each_single_fault() {
    for (fault, code) in [
        ("none", 0),
        ("pause", 1),
        ("crash", 0),
        ("lost-renewals", 0),
        ("late-request", 1),
        // Corrected: without a rule, the retry writes twice.
        ("lost-answer", 1),
    ] {
        expect_exit_with_sql(code, "lease", &format!("--set only-fault={fault}"));
    }
}

/// Objects may have gained fields.
fn assert_extends(new: &Value, old: &Value, path: &str) {
    match (new, old) {
        (Value::Object(new), Value::Object(old)) => {
            for (key, old) in old {
                assert!(new.contains_key(key), "{path}/{key}");
                assert_extends(&new[key], old, &format!("{path}/{key}"));
            }
        }
        (Value::Array(new), Value::Array(old)) if new.len() == old.len() => {
            for (index, old) in old.iter().enumerate() {
                assert_extends(&new[index], old, &format!("{path}/{index}"));
            }
        }
        _ => assert_eq!(new, old, "{path}"),
    }
}

#[test]
fn a_released_history_gets_its_released_report() {
    let output = command(&["audit", "paused-holder.jsonl", "--format=json"])
        .current_dir(released("format-4/histories"))
        .output()
        .unwrap();
    expect_exit(1, &output);
    let old = include_str!("released/format-4/histories/paused-holder.report.json");
    // The text of a message is not part of the format.
    let old = old
        .replace("act as holder", "believe that they hold the lock")
        .replace(
            "which is under a later grant",
            "which was made under a later acquisition of the lock",
        );
    let mut old: Value = serde_json::from_str(&old).unwrap();
    old["fencepost"] = env!("CARGO_PKG_VERSION").into();
    assert_extends(&json(&output), &old, "");
}

#[test]
#[ignore = "slow"]
fn released_profiles_find_the_overlap_in_their_logs() {
    for (profile, logs, property, grants) in [
        (
            "0.5.0/profile",
            "0.5.0/pod-a.log 0.5.0/pod-b.log",
            "belief-overlap",
            2,
        ),
        (
            "format-6/profiles/client-go",
            "0.5.0/pod-a.log 0.5.0/pod-b.log",
            "belief-overlap",
            2,
        ),
        (
            "format-6/profiles/patroni",
            "format-6/logs/patroni-promoted.log",
            "belief-overlap",
            2,
        ),
        (
            "0.7.0/profiles/client-go",
            "0.5.0/pod-a.log 0.5.0/pod-b.log",
            "belief-overlap",
            2,
        ),
        (
            "format-8/profiles/client-go",
            "0.5.0/pod-a.log 0.5.0/pod-b.log",
            "belief-overlap",
            2,
        ),
        (
            "0.7.0/profiles/patroni",
            "format-6/logs/patroni-promoted.log",
            "belief-overlap",
            2,
        ),
        (
            "format-6/profiles/shedlock",
            "format-6/logs/shedlock.log",
            "belief-overlap",
            2,
        ),
        (
            "format-9/profiles/shedlock",
            "format-6/logs/shedlock.log",
            "belief-overlap",
            2,
        ),
        (
            "format-6/profiles/kubernetes-audit",
            "format-6/logs/lease-stolen.jsonl",
            "grant-overlap",
            3,
        ),
    ] {
        let line = format!("audit {logs} --profile={profile}.toml --format=json");
        let output = run_in(released(""), &line);
        expect_exit(1, &output);
        let report = json(&output);
        let properties = report["properties"].as_array().unwrap().iter();
        let violated = properties.filter(|it| it["verdict"] == "violated");
        assert_eq!(
            Vec::from_iter(violated.map(|it| &it["name"])),
            [property],
            "{profile}"
        );
        assert_eq!(report["grants"], grants, "{profile}");
    }
}

/// Without expiry, a crashed holder keeps the lock and no work is done. Format 1 had no property for either.
#[test]
fn a_property_without_an_expectation_fails_only_if_it_is_violated() {
    let model = first_variant(FORMAT_1);
    let text = expect_exit(1, &check_text(model, &[]));
    assert!(text.contains("add work-done ="), "{text}");
    let expecting = |verdict| format!("{model}leaked-lock = 'violated'\nwork-done = '{verdict}'\n");
    expect_exit(0, &check_text(&expecting("violated"), &[]));
    expect_exit(1, &check_text(&expecting("proved"), &[]));
    let accepting = format!("accept = ['work-done', 'leaked-lock']\n{model}");
    expect_exit(0, &check_text(&accepting, &[]));
}

#[test]
fn a_violation_of_a_newer_property_fails_an_older_file() {
    // The lease ends before the write, so the store refuses every write and no work is done.
    let options = [
        "--fencing=owner",
        "--set=lock.servers=1",
        "--set=lock.expiry=clock",
        "--set=lock.ttl=1",
    ];
    for model in [FORMAT_1, FORMAT_2] {
        let text = expect_exit(1, &check_text(model, &options));
        assert!(
            text.contains("work-done fails") || text.contains("violated: work-done"),
            "{text}"
        );
    }
}

#[test]
fn an_invalid_format_is_an_error() {
    for (format, message) in [
        ("99", "upgrade Fencepost"),
        ("0", "from 1 to"),
        ("true", "whole number"),
    ] {
        let text = expect_exit(
            2,
            &check_text(&format!("format = {format}\n{LONG_FORM}"), &[]),
        );
        assert!(text.contains(message), "{text}");
    }
}

#[test]
fn a_seeded_fault_can_be_set_on_the_command_line() {
    let options = [
        "--property=token-order",
        "--set=seeded-fault=server-repeats-token",
    ];
    expect_exit(0, &check_text(first_variant(FORMAT_1), &options[..1]));
    expect_exit(1, &check_text(FORMAT_1, &options));
}

#[test]
#[ignore = "slow"]
fn an_expanded_model_equals_the_short_form_under_every_fencing_rule() {
    for program in [
        r#"["acquire","read","write","release"]"#,
        r#"["acquire","seal","read","write","write"]"#,
    ] {
        let program = format!("--set=client.A.program={program}");
        let model = [
            "study-guide",
            "--set=lock.ttl=2",
            "--set=lock.servers=1",
            &program,
        ];
        let expanded = expect_exit(
            0,
            &fencepost(&[&["models", "--expanded"], &model[..]].concat()),
        );
        for fencing in ["off", "on", "reads", "strict"] {
            let options = ["--fencing", fencing, "--format=json"];
            let short = fencepost(&[&["check"], &model[..], &options].concat());
            assert_eq!(
                result(&check_text(&expanded, &options)),
                result(&short),
                "{program} {fencing}"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn alternative_spellings_mean_the_same() {
    let short = [("= 10", "= \"10\""), ("\"proved\"", "\"Proved\"")];
    let long = [
        ("= 5", "= \"5\""),
        ("owner is caller", "owner == caller"),
        ("unless owner is nobody", "if owner != nobody"),
        ("\n           ", "\n    "),
        ("  ", "\t"),
    ];
    for (model, changes) in [(FORMAT_2, &short[..]), (LONG_FORM, &long[..])] {
        let model = first_variant(model);
        let respelled = changes.iter().fold(model.to_string(), |text, (from, to)| {
            assert!(text.contains(from), "{from}");
            text.replace(from, to)
        });
        let output = check_text(&respelled, &["--format=json"]);
        assert_eq!(
            result(&output),
            result(&check_text(model, &["--format=json"]))
        );
    }
}

#[test]
#[ignore = "needs python3-jsonschema"]
fn json_matches_the_released_schemas() {
    let trace = [
        "--variant=unfenced",
        "--property=stuck-lock",
        "--trace-format=json",
    ];
    for (schema, options) in [("report", &["--format=json"][..]), ("trace", &trace)] {
        let output = json(&check_text(first_variant(FORMAT_1), options));
        let schema = released(&format!("format-9/{schema}.schema.json"));
        crate::schema::assert_valid(&schema, &output.to_string());
    }
}

#[test]
fn released_flags_still_exist() {
    let model = "fencing clients set variant storage";
    let search = "engine threads no-reductions max-states max-memory timeout";
    let commands: [(&str, &[&str]); 17] = [
        (
            "check",
            &[
                model,
                search,
                "property format out trace-format trace-out report itf-dialect verbose watch hosts process",
                "accept recursive compare deny-warnings save-expect try-faults job",
            ],
        ),
        (
            "explore",
            &[model, search, "property addr open compare accept"],
        ),
        (
            "sweep",
            &[
                model,
                search,
                "property formula svg png csv json format out",
            ],
        ),
        (
            "margin",
            &[
                model,
                search,
                "property resolution from to tolerate format out verbose",
            ],
        ),
        ("run", &["fencing clients set property verbose format out"]),
        ("study", &[search, "verbose"]),
        ("models", &[model, "expanded slots format pages verbose"]),
        ("new", &["worker server application"]),
        ("fmt", &["check"]),
        (
            "export",
            &[
                model,
                "property bound-counters exact-notices repeat-notices format out",
            ],
        ),
        (
            "audit",
            &[
                "skew ttl time-unit ttl-unit time-zone map property examples format out",
                "precision profile max-memory restart accept timeout verbose",
            ],
        ),
        (
            "test",
            &[
                "server store nodes replicas lock-key lease workers permits rounds workload fork seed",
                "faults kinds yields budget horizon schedule threads timeout",
                "accept expect save-expect history format out verbose",
                "recovery fail-fast partition deny-warnings",
            ],
        ),
        ("explain", &[]),
        ("lsp", &[]),
        ("schema", &[]),
        ("completions", &[]),
        ("man", &["dir"]),
    ];
    for (command, flags) in commands {
        let help = expect_exit(0, &fencepost(&[command, "--help"]));
        for flag in flags.iter().flat_map(|flags| flags.split(' ')) {
            let flag = format!("--{flag}");
            let mut lines = help.lines();
            assert!(
                lines.any(
                    |line| line.split_whitespace().find(|it| !it.ends_with(',')) == Some(&flag)
                ),
                "{command} {flag}"
            );
        }
    }
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
mod with_servers {
    use super::*;
    use crate::process::{python_path, words};

    #[test]
    #[ignore = "needs Redis, PostgreSQL, Python and pinned libraries"]
    fn a_released_application_meets_its_released_expectations() {
        let line = "test application.toml --fork --kinds pause --yields 0 --expect expectations.toml --format json";
        for release in ["format-6", "0.7.0", "format-7"] {
            let output = command(&words(line))
                .current_dir(released(&format!("{release}/application")))
                .env("PYTHONPATH", python_path())
                .env("PYTHONDONTWRITEBYTECODE", "1")
                .output()
                .unwrap();
            expect_exit(0, &output);
            let check = &json(&output)["properties"][0];
            assert_eq!(
                [&check["name"], &check["verdict"]],
                ["billed-once", "violated"]
            );
        }
    }
}
