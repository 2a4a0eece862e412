//! Validates JSON traces and reports against their schemas with a third-party validator.
//!
//! Set-up: `apt-get install python3-jsonschema`, then `cargo test --test integration formats:: -- --ignored`.

use fencepost_catalogue as catalogue;
use fencepost_check::CheckResult;
use fencepost_report::Results;
use fencepost_report::TraceFormat;
use fencepost_report::formats::{files, json};

use crate::runs::{checked, hostile, invocation, long_run};
use crate::schema::validation_errors;

fn runs() -> Vec<CheckResult> {
    let short = vec![
        checked("study-guide", &["resource.fencing=off"]),
        checked("study-guide", &["resource.fencing=on"]),
        checked("no-expiry", &["lock.servers=3"]),
        hostile(),
        long_run(&["resource.fencing=reads"], 200),
    ];
    short.into_iter().chain(long()).collect()
}

/// Long-form models, which define their own services, values and effects, and may have grants
/// without a token.
fn long() -> impl Iterator<Item = CheckResult> {
    let entries = catalogue::entries().iter();
    let long = entries.filter(|(_, text)| text.contains("[service."));
    long.map(|(name, _)| checked(name, &[]))
}

#[test]
#[ignore = "needs python3-jsonschema: apt-get install python3-jsonschema"]
fn traces_match_their_schema() {
    let files = files::in_form(
        TraceFormat::Json,
        Results::of_models(&runs()),
        &invocation(),
    )
    .expect("JSON");
    let (names, traces): (Vec<_>, Vec<_>) = files.iter().map(|it| (&it.name, &*it.content)).unzip();
    assert!(traces.len() > 10);
    assert_eq!(
        validation_errors("trace.schema.json", &traces),
        "",
        "{names:?}"
    );
}

#[test]
#[ignore = "needs python3-jsonschema: apt-get install python3-jsonschema"]
fn reports_match_their_schema() {
    let report = json::report(Results::of_models(&runs()), &invocation()).expect("JSON");
    assert_eq!(validation_errors("report.schema.json", &[&report]), "");
}

#[test]
#[ignore = "needs python3-jsonschema: apt-get install python3-jsonschema"]
fn the_other_commands_match_their_schemas() {
    for (schema, line) in [
        ("audit", "audit docs/examples/paused-holder.jsonl"),
        (
            "audit",
            "audit docs/examples/pod-a.log docs/examples/pod-b.log",
        ),
        ("catalogue", "models redlock"),
        ("margin", "margin pause-against-lease pause"),
        (
            "margin",
            "margin redis-single pause --variant defaults --tolerate 40s",
        ),
        ("report", "check --fencing off"),
        ("run", "run study-guide"),
        ("sweep", "sweep pause=11..14 ttl=9..10 --formula pause>11"),
    ] {
        let output = crate::process::run(&format!("{line} --format json"));
        let report = crate::process::stdout(&output);
        assert!(report.starts_with('{'), "{output:?}");
        assert_eq!(
            validation_errors(&format!("{schema}.schema.json"), &[&report]),
            "",
            "{line}"
        );
    }
}

#[test]
#[ignore = "needs python3-jsonschema: apt-get install python3-jsonschema"]
fn the_schemas_reject_missing_keys() {
    for (schema, text) in [
        ("trace.schema.json", "{}"),
        ("report.schema.json", "{\"format\": 1}"),
    ] {
        assert!(
            validation_errors(schema, &[text]).contains("required"),
            "{schema}"
        );
    }
}

#[cfg(all(target_os = "linux", target_env = "gnu"))]
#[test]
#[ignore = "needs python3-jsonschema and Redis"]
fn the_report_of_a_test_matches_its_schema() {
    let arguments = "test --format json --schedule short,short/A:3:pause-until-read \
                     -- python3 crates/real-code/harness/tests/workers/seeded.py plain-delete";
    let mut test = crate::process::command(&arguments.split(' ').collect::<Vec<_>>());
    let output = test
        .current_dir(env!("CARGO_MANIFEST_DIR"))
        .output()
        .unwrap();
    let report = crate::process::stdout(&output);
    assert!(report.contains("unchecked-release") && report.contains("stalled"));
    for schema in [
        "test.schema.json",
        "../tests/cli/released/format-9/test.schema.json",
    ] {
        assert_eq!(validation_errors(schema, &[&report]), "");
    }
}
