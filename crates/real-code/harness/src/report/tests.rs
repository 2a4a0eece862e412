//! Reports of written findings.

use clap::{Parser, ValueEnum};

use super::*;
use crate::defect::{Evidence, Reason};
use crate::findings::{EarlyEnd, UndelayedCommit, Violation};
use crate::names::named;
use crate::property::Cause;

#[derive(Parser)]
struct Arguments {
    #[command(flatten)]
    options: Options,
}

/// An overlap: the kind of its fault, and its defects.
fn example(text: &str) -> Example {
    let mut words = text.split(' ');
    let evidence = |name| Evidence {
        reason: Reason::Defect(named(name, "").unwrap()),
        worker: 0,
        time: 0,
        steps: 0,
    };
    Example {
        schedule: format!("long,short/A:1:{}", words.next().unwrap())
            .parse()
            .unwrap(),
        violation: Violation {
            property: fencepost_audit::Property::BeliefOverlap.into(),
            cause: Cause::Library,
            evidence: words.map(evidence).collect(),
            message: String::new(),
            steps: 0,
        },
        steps: Vec::new(),
        failure: None,
        comparison: None,
    }
}

fn report(options: &str, examples: &[&str]) -> Report {
    let mut findings = Findings {
        schedules: [1, 9, 0],
        ..Findings::default()
    };
    findings.traits.writers.insert(0);
    for example in examples.iter().copied().map(example) {
        let known = findings
            .examples
            .entry(example.violation.class())
            .or_default();
        known.insert(example.schedule.kinds(), example);
    }
    let Arguments { options } =
        Arguments::parse_from(format!("test {options} -- worker").split_whitespace());
    Report { options, findings }
}

fn expecting(file: &str, examples: &[&str]) -> Report {
    let mut report = report("--expect e.toml", examples);
    report.options.expectations =
        crate::expectations::parse("e.toml", file, &report.options.properties()).unwrap();
    report
}

#[test]
fn a_fence_excuses_only_an_unnoticed_loss_and_only_while_no_data_is_lost() {
    let fenced = |examples: &[&str]| {
        let mut report = report("", examples);
        report.findings.traits.has_fence = true;
        report
    };
    assert_eq!(fenced(&["delay late-grant"]).status(), Status::Passed);
    for other in [
        "delay",
        "delay shared-grant",
        "delay late-grant assumed-grant",
    ] {
        assert_eq!(fenced(&[other]).status(), Status::Failed, "{other}");
    }

    let (mut report, mut loss) = (fenced(&["delay late-grant"]), example("pause"));
    loss.violation.property = fencepost_audit::Property::LostUpdate.into();
    loss.violation.cause = Cause::Lease;
    let examples = &mut report.findings.examples;
    examples.insert(loss.violation.class(), [("pause".to_owned(), loss)].into());
    assert_eq!(
        report.rules().failing_names(),
        ["late-grant", "lost-update"]
    );
}

#[test]
fn a_round_after_a_fault_blames_stale_state_only_in_a_worker_that_the_fault_has_struck() {
    for (text, worker, is_stale_state) in [
        ("lose-reply failed-release", 0, true),
        ("restart failed-release", 1, true),
        ("lose-reply failed-release", 1, false),
        ("restart early-takeover", 0, false),
    ] {
        let mut example = example(text);
        example.violation.property = Property::UseAfterFault;
        example.violation.evidence[0].worker = worker;
        let defect = example.violation.evidence[0].defect().unwrap();
        let repair = example.repair(Some(defect)).unwrap();
        assert_eq!(repair != defect.repair(), is_stale_state, "{text}");
    }
}

#[test]
fn a_finding_is_accepted_only_with_all_of_its_defects() {
    let both = "delay hung-renewal refused-renewal";
    for (accept, examples, line) in [
        (
            "lease",
            &[both][..],
            "Failed: refused-renewal, hung-renewal.",
        ),
        (
            "hung-renewal",
            &[both],
            "Failed: refused-renewal. Accepted: hung-renewal.",
        ),
        (
            "hung-renewal,refused-renewal",
            &[both],
            "Passed, with --accept. Accepted: refused-renewal, hung-renewal.",
        ),
        (
            "hung-renewal",
            &["delay hung-renewal", "delay"],
            "Failed: belief-overlap. Accepted: hung-renewal.",
        ),
    ] {
        assert_eq!(
            report(&format!("--accept {accept}"), examples)
                .conclusion(false)
                .trim(),
            line
        );
    }
}

#[test]
fn a_finding_with_fewer_faults_hides_no_other_defect() {
    let explains = |a, b| {
        example(a)
            .violation
            .class()
            .explains(&example(b).violation.class())
    };
    assert!(explains(
        "pause late-grant hung-renewal",
        "pause late-grant"
    ));
    assert!(!explains(
        "pause late-grant",
        "pause late-grant hung-renewal"
    ));
    assert!(!explains("pause late-grant", "pause"));
}

#[test]
fn expectations_show_what_is_new_and_what_is_gone() {
    let known = ["delay hung-renewal"];
    let saved = report("", &known).expectations().unwrap();
    assert_eq!(expecting(&saved, &known).status(), Status::Passed);
    assert_eq!(
        expecting(&saved, &["reset failed-renewal"]).conclusion(false),
        "Failed: the findings differ from e.toml. New: failed-renewal. Gone: hung-renewal.\n  \
         New:  belief-overlap with reset (failed-renewal)\n  Gone: belief-overlap with delay\n"
    );
    let same_symptom = ["delay hung-renewal", "delay refused-renewal"];
    assert_eq!(expecting(&saved, &same_symptom).status(), Status::Failed);
    let without_defects = expecting("belief-overlap = ['delay']", &same_symptom);
    assert_eq!(without_defects.status(), Status::Passed);
}

#[test]
fn a_listed_defect_needs_no_line_for_its_properties() {
    let file = "defects = ['hung-renewal']";
    assert_eq!(
        expecting(file, &["slow hung-renewal"]).status(),
        Status::Passed
    );
    assert_eq!(
        expecting(file, &["slow hung-renewal", "slow"]).status(),
        Status::Failed
    );
    let mut nothing = expecting(file, &[]);
    assert_eq!(nothing.status(), Status::Failed);
    nothing.findings.was_stopped = true;
    assert_eq!(nothing.status(), Status::Unknown);
}

#[test]
fn faults_that_need_the_worker_are_reported_as_untested() {
    let text = report("", &[]).text();
    assert!(
        text.starts_with("Passed") && text.contains("cancel, shutdown."),
        "{text}"
    );
    assert_eq!(report("--kinds cancel", &[]).status(), Status::Unknown);
}

#[test]
fn a_schedule_in_which_the_rival_gave_up_is_not_counted() {
    let mut report = report("", &[]);
    report
        .findings
        .gave_up
        .push((1, example("restart").schedule));
    assert!(report.text().contains("9 schedules"), "{}", report.text());
    assert_eq!(report.status(), Status::Passed);
}

#[test]
fn a_rival_that_gives_up_makes_the_test_unknown() {
    for schedule in ["short,short", "endless,short", "long,short/A:1:pause"] {
        let mut report = report("", &[]);
        report.findings.gave_up = vec![(1, schedule.parse().unwrap())];
        assert_eq!(report.status(), Status::Unknown, "{schedule}");
        let line = report.first_line();
        assert!(line.contains("worker B gives up"), "{line}");
    }
    let mut failed = report("", &["delay hung-renewal"]);
    failed.findings.gave_up = vec![(1, "short,short".parse().unwrap())];
    assert_eq!(failed.status(), Status::Failed);
}

#[test]
fn every_property_and_fault_is_explained() {
    let text = [
        include_str!("../../../../../src/explain/properties.toml"),
        include_str!("../../../../../src/explain/test-faults.toml"),
    ]
    .concat();
    let lists = text.lines().filter_map(|it| it.strip_prefix("names = "));
    let explained: Vec<_> = lists.flat_map(|it| it.split([' ', '"'])).collect();
    let faults = crate::fault_kind::Kind::value_variants()
        .iter()
        .map(crate::names::name_of);
    for name in Property::all()
        .chain([Property::CopyRecovery])
        .map(|it| it.name().to_owned())
        .chain(faults)
    {
        assert!(explained.contains(&name.as_str()), "{name}");
    }
}

#[test]
fn the_format_of_an_expectations_file_changes_no_report() {
    let lines = "defects = ['hung-renewal']\nbelief-overlap = ['delay']";
    for (examples, status) in [
        (&["delay hung-renewal"][..], Status::Passed),
        (&["delay hung-renewal", "delay late-grant"], Status::Failed),
        (&["delay hung-renewal", "cancel"], Status::Failed),
    ] {
        let plain = expecting(lines, examples);
        assert_eq!(plain.status(), status, "{examples:?}");
        for format in 1..=FORMAT {
            let report = expecting(&format!("{lines}\nformat = {format}"), examples);
            assert_eq!(report.json(), plain.json(), "{format}");
            assert_eq!(report.expectations(), plain.expectations(), "{format}");
        }
    }
}

#[test]
fn a_property_without_a_line_is_judged_as_without_a_file() {
    for file in ["", "format = 1", "format = 3\ndefects = []"] {
        assert_eq!(expecting(file, &[]).status(), Status::Passed, "{file}");
        for property in Property::all() {
            for (text, cause, fails) in [
                ("pause", Cause::Library, true),
                ("pause", Cause::Unknown, true),
                ("restart-empty", Cause::Server, true),
                ("pause", Cause::Lease, property.is_effect()),
                ("pause fatal-exit", Cause::Library, true),
                ("pause no-release", Cause::Library, false),
            ] {
                let mut example = example(text);
                (example.violation.property, example.violation.cause) = (property, cause);
                for mut report in [report("", &[]), expecting(file, &[])] {
                    report.findings.examples.insert(
                        example.violation.class(),
                        [(example.schedule.kinds(), example.clone())].into(),
                    );
                    assert_eq!(
                        report.status().exit_code(),
                        u8::from(fails),
                        "{file}: {property:?}, {text}, {cause:?}"
                    );
                }
            }
        }
    }
}

#[test]
fn a_property_counts_only_the_schedules_that_have_judged_it() {
    let mut report = expecting("worker-exit = 'not found'", &[]);
    report.findings.unjudged = [
        (Property::WorkerExit, (10, "why")),
        (Property::IdleLock, (1, "why")),
    ]
    .into();
    let lines = report.other_verdicts();
    assert!(lines[0].contains("idle-lock (judged in 9)") && !lines[0].contains("worker-exit"));
    assert!(lines.contains(&"Not judged, because why: worker-exit.".to_owned()));
    assert_eq!(
        report.judge(Property::IdleLock).1,
        "not found in 9 schedules"
    );
    assert_eq!(report.status(), Status::Passed);
}

#[test]
fn a_commit_that_has_not_waited_prevents_a_pass() {
    for why in [UndelayedCommit::Asynchronous, UndelayedCommit::Unlogged] {
        let mut report = report("", &[]);
        report.findings.undelayed_commit = Some((why, example("delay-commit").schedule));
        let text = report.text();
        assert_eq!(report.status(), Status::Unknown);
        assert!(
            text.starts_with("Unknown: PostgreSQL could not delay a commit"),
            "{text}"
        );
    }
}

#[test]
fn a_stopped_search_names_the_busy_wait_that_took_its_time() {
    let mut report = report("", &[]);
    report.findings.was_stopped = true;
    report.findings.cut_short = vec![(EarlyEnd::BusyWait, example("reset").schedule)];
    assert!(
        report
            .text()
            .starts_with("Unknown: a worker loops without sleeping in long,short/A:1:reset")
    );
}

#[test]
fn a_violation_decides_with_and_without_a_support_file() {
    let mut example = example("yield abandoned-work");
    example.violation.property = Property::UnfinishedWork;
    let class = example.violation.class();
    for reports_errors in [true, false] {
        let mut report = report("", &[]);
        report.findings.traits.reports_errors = reports_errors;
        report.findings.unconfirmed = [(class.clone(), example.schedule.clone())].into();
        assert_eq!(report.status(), Status::Unknown);
        report.findings.examples.insert(
            class.clone(),
            [(example.schedule.kinds(), example.clone())].into(),
        );
        assert_eq!(report.status(), Status::Failed);
    }
}
