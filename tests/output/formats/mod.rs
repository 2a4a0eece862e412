//! Trace formats, checked with third-party parsers, hostile names and long traces. Formats that need a browser
//! are tested in `crates/testing/test-interop`.

mod itf_types;
mod names;
mod schema;

use fencepost_report::Results;
use fencepost_report::TraceFormat;
use fencepost_report::formats::files;
use fencepost_semantics::property::Property;

use crate::runs::{asked, checked, first, invocation, long_run};

#[test]
fn a_sequence_diagram_matches_its_snapshot() {
    let lost_update = [Property::LostUpdate];
    let run = asked("study-guide", &["resource.fencing=on"], &lost_update);
    insta::with_settings!({ omit_expression => true }, {
        insta::assert_snapshot!(first(TraceFormat::Mermaid, run));
    });
}

#[test]
fn a_loop_of_a_sequence_diagram_is_closed() {
    let text = first(
        TraceFormat::Mermaid,
        checked("no-expiry", &["lock.servers=3"]),
    );
    assert!(text.contains("loop forever"), "{text}");
    let opened = text.matches("  loop ").count() + text.matches("  rect ").count();
    assert_eq!(
        text.lines().filter(|line| line.trim() == "end").count(),
        opened
    );
}

#[test]
#[ignore = "slow"]
fn a_full_report_has_a_file_per_counterexample_and_format() {
    let run = checked("study-guide", &["resource.fencing=on"]);
    let files = Vec::from_iter(
        files::everything(Results::of_models(&[run]), &invocation())
            .map(|file| file.expect("a file")),
    );
    let names: Vec<_> = files.iter().map(|file| file.name.as_str()).collect();
    for name in [
        "index.html",
        "report.json",
        "lost-update.svg",
        "unlocked-write.itf.json",
    ] {
        assert!(names.contains(&name), "{name} in {names:?}");
    }
    assert_eq!(names.len(), 2 + 3 * 5, "three findings in five forms");
}

#[test]
fn files_of_several_runs_get_distinct_names() {
    let runs = [
        checked("study-guide", &["resource.fencing=on"]),
        checked("study-guide", &["resource.fencing=off"]),
    ];
    let files =
        files::in_form(TraceFormat::Svg, Results::of_models(&runs), &invocation()).expect("files");
    let names: Vec<_> = files.iter().map(|file| file.name.as_str()).collect();
    assert!(names.contains(&"study-guide-lost-update.svg"), "{names:?}");
    assert!(
        names.contains(&"study-guide-lost-update-2.svg"),
        "{names:?}"
    );
}

// The browser tests check that such a trace is usable.
#[test]
#[ignore = "slow"]
fn a_long_trace_stays_within_each_formats_size_limit() {
    for servers in ["lock.servers=5", "lock.servers=51"] {
        let settings = ["resource.fencing=on", servers];
        for (trace_format, max_bytes) in [
            (TraceFormat::Timeline, 40_000),
            (TraceFormat::Svg, 150_000),
            (TraceFormat::Html, 700_000),
            // Mermaid refuses more than 50,000 characters.
            (TraceFormat::Mermaid, 49_000),
            (TraceFormat::Itf, 8_000_000),
            (TraceFormat::Json, 8_000_000),
        ] {
            let text = first(trace_format, long_run(&settings, 200));
            assert!(
                text.len() < max_bytes,
                "{trace_format:?} has {} bytes",
                text.len()
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn report_files_are_deterministic() {
    let files = || {
        let run = checked("study-guide", &["resource.fencing=on"]);
        let files = Vec::from_iter(
            files::everything(Results::of_models(&[run]), &invocation())
                .map(|file| file.expect("a file")),
        );
        // The report says how long the search took.
        files
            .into_iter()
            .filter(|file| file.name != files::REPORT)
            .collect::<Vec<_>>()
    };
    assert_eq!(files(), files());
}
