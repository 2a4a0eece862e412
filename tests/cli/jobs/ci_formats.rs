//! Jobs in Markdown, JUnit and GitHub annotations.

use super::{check, json, texts};
use crate::process::{directory_with, fencepost_in, stdout};

const FORMATS: [&str; 3] = ["markdown", "junit", "github"];
const PASSING: &str = "on request: lock in database; read stock; write stock; unlock";

/// It violates several properties, and its fix has two jobs.
const FAILING: &str = "on message: lock; read balance; call pay; write balance; unlock";

fn report_on_files(jobs: &[&str], format: &str) -> String {
    let file = |(index, job)| {
        let text = format!("name = 'job-{index}'\n\njobs = ['{job}']\n");
        (format!("locks/{index}.toml"), text)
    };
    let files = Vec::from_iter(jobs.iter().enumerate().map(file));
    let files = Vec::from_iter(files.iter().map(|(name, text)| (&**name, &**text)));
    let directory = directory_with(&files);
    let arguments = ["check", "locks", "--format", format];
    stdout(&fencepost_in(directory.path(), &arguments))
}

/// Only the letters, so that the escapes and the line breaks of a format do not matter.
fn letters(text: &str) -> String {
    let text = text.replace("%0A", "").replace("&apos;", "");
    text.chars().filter(char::is_ascii_alphabetic).collect()
}

#[test]
fn every_format_shows_the_line_and_the_conditions_of_a_pass() {
    let run = json(PASSING, "");
    let needs = texts(&run["job"]["needs"]);
    assert!(!needs.is_empty());
    for format in FORMATS {
        for report in [
            stdout(&check(PASSING, &format!("--format {format}"))),
            report_on_files(&[PASSING], format),
            report_on_files(&[PASSING, "on request: increment total"], format),
        ] {
            for text in needs.iter().chain([&PASSING]) {
                let is_shown = letters(&report).contains(&letters(text));
                assert!(is_shown, "no {text:?} in\n{report}");
            }
        }
    }
}

#[test]
fn every_format_shows_the_line_of_a_failure_and_its_fix_once() {
    for format in FORMATS {
        for report in [
            stdout(&check(FAILING, &format!("--format {format}"))),
            report_on_files(&[FAILING, PASSING], format),
        ] {
            assert!(report.contains(FAILING), "{report}");
            let labels = report.matches("Fix:").count() + report.matches("Fix   ").count();
            assert_eq!(labels, 1, "{report}");
            assert!(!report.contains("ideal-lock"), "{report}");
        }
    }
}

#[test]
fn an_annotation_has_each_line_of_the_fix_on_its_own_line() {
    let report = stdout(&check(FAILING, "--format github"));
    assert!(report.contains("unlock'%0A--job 'on schedule"), "{report}");
}

#[test]
fn an_annotation_names_a_file_only_if_the_jobs_are_in_a_file() {
    for (job, options, start) in [
        (FAILING, "", "::error title=job%3A "),
        (FAILING, "lease", "::error title=job%3A "),
        (PASSING, "", "::notice title=job%3A passed"),
    ] {
        let report = stdout(&check(job, &format!("{options} --format github")));
        assert!(
            report.starts_with(start) && !report.contains("file="),
            "{report}"
        );
    }
    let report = report_on_files(&[FAILING], "github");
    assert!(
        report.starts_with("::error file=locks/0.toml,line=3,"),
        "{report}"
    );
}

#[test]
fn junit_cases_keep_their_class_when_the_job_is_edited() {
    for job in [PASSING, FAILING] {
        let report = stdout(&check(job, "--format junit"));
        let xml = roxmltree::Document::parse(&report).unwrap();
        let classes = xml.descendants().filter_map(|it| it.attribute("classname"));
        let mut classes = Vec::from_iter(classes);
        classes.dedup();
        assert_eq!(classes, ["job"]);
    }
}

#[test]
fn every_format_names_all_the_steps_that_an_accepted_violation_covers() {
    let job = "on message: lock; skip if done; call receipt; call charge; mark done; unlock";
    for format in FORMATS.into_iter().chain(["human"]) {
        let options = format!("--accept duplicate-effect --format {format}");
        let report = letters(&stdout(&check(job, &options)));
        assert!(
            report.contains("coverscallreceiptandcallcharge"),
            "{format}"
        );
    }
    let keyed = job.replace("charge", "charge with key");
    let accepted = &json(&keyed, "--accept duplicate-effect")["job"]["accepted"][0];
    assert_eq!(accepted["property"], "duplicate-effect");
    assert_eq!(texts(&accepted["steps"]), ["call receipt"]);
}
