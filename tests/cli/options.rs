//! Search options behave the same in every subcommand that takes them.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use fencepost_analyses::study::{GuideSection, SearchOptions, StudyError};
use fencepost_report::{Invocation, ReportOptions};
use fencepost_search::{Fast, Limit, Limits};

use crate::process::{fencepost, stderr, stdout};
use crate::server::Server;

/// Every subcommand that searches, with a small model.
const SUBCOMMANDS: [&[&str]; 4] = [
    &["check", "--fencing", "on"],
    &["sweep", "ttl=3..4"],
    &["study", "5.1"],
    &["explore", "study-guide"],
];

#[test]
fn every_searching_subcommand_has_the_search_options() {
    for subcommand in SUBCOMMANDS {
        let help = stdout(&fencepost(&[subcommand[0], "--help"]));
        let (_, options) = help
            .split_once("Search options:")
            .unwrap_or_else(|| panic!("{help}"));
        for option in [
            "--engine",
            "--threads",
            "--no-reductions",
            "--max-states",
            "--max-memory",
            "--timeout",
        ] {
            assert!(options.contains(option), "{}: no {option}", subcommand[0]);
        }
        // Each section of the guide asks for the properties that it is about.
        assert_eq!(
            help.contains("--property"),
            subcommand[0] != "study",
            "{help}"
        );
    }
}

/// The error comes before any search.
#[test]
#[ignore = "slow"]
fn invalid_options_give_the_same_error_in_every_subcommand() {
    let cases: [(&[&str], &str); 7] = [
        (&["--threads", "0"], "0 is not in 1..=128"),
        (&["--threads", "129"], "129 is not in 1..=128"),
        (
            &["--max-states", "0"],
            "at least 1; to have no limit, leave the option out",
        ),
        (
            &["--max-memory", "0"],
            "at least 1; to have no limit, leave the option out",
        ),
        (
            &["--timeout", "0"],
            "at least 1; to have no limit, leave the option out",
        ),
        (
            &["--engine", "plain", "--threads", "2"],
            "--engine plain does not support --threads",
        ),
        (
            &["--engine", "stateright", "--max-memory", "64"],
            "--engine stateright does not support --max-memory",
        ),
    ];
    for subcommand in SUBCOMMANDS {
        for (options, expected) in cases {
            let output = fencepost(&[subcommand, options].concat());
            let message = stderr(&output);
            assert_eq!(
                output.status.code(),
                Some(2),
                "{subcommand:?} {options:?}: {message}"
            );
            assert_eq!(stdout(&output), "");
            assert!(message.contains(expected), "no {expected:?} in: {message}");
            assert_eq!(message.matches("error").count(), 1, "{message}");
        }
    }
}

#[test]
fn only_check_accepts_hosts() {
    for subcommand in &SUBCOMMANDS[1..] {
        let output = fencepost(
            &[
                subcommand,
                &["--hosts", "no-such-file", "--process", "0"][..],
            ]
            .concat(),
        );
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{message}");
        let expected = format!("`{}` searches on one machine only", subcommand[0]);
        assert!(message.contains(&expected), "{message}");
    }
}

#[test]
#[ignore = "slow"]
fn study_output_is_independent_of_the_search_options() {
    let output_with = |options: &[&str]| {
        let output = fencepost(&[&["study", "5.1"], options].concat());
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        stdout(&output)
    };
    let plain = output_with(&["--engine", "plain"]);
    assert!(plain.contains("stuck-lock"), "a search is reported");
    for options in [
        &[][..],
        &["--threads", "1"],
        &["--threads", "3"],
        &["--no-reductions"],
        &["--engine", "stateright"],
        &[
            "--timeout",
            "600",
            "--max-memory",
            "512",
            "--max-states",
            "1000000",
        ],
    ] {
        assert_eq!(output_with(options), plain, "{options:?}");
    }
}

#[test]
#[ignore = "slow"]
fn sweep_output_is_independent_of_the_thread_count() {
    let output_with = |options: &[&str]| {
        let output = fencepost(&[&["sweep", "pause=11..14", "ttl=12..14"], options].concat());
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        stdout(&output)
    };
    let one = output_with(&["--threads", "1"]);
    for options in [
        &[][..],
        &["--threads", "4"],
        &["--timeout", "600", "--max-memory", "512"],
    ] {
        assert_eq!(output_with(options), one, "{options:?}");
    }
}

/// The heading shows which result is unknown. Later sections still run, since they may be small
/// enough.
#[test]
#[ignore = "slow"]
fn a_cut_off_study_section_prints_only_its_heading_and_the_limit() {
    let output = fencepost(&["study", "5.1", "--max-states", "10"]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    let text = stdout(&output);
    let (heading, rest) = text.split_once("\n\n").unwrap();
    assert!(
        heading.contains("5.1  The benefit and the cost of a lease"),
        "{text}"
    );
    assert_eq!(
        rest,
        "CUT OFF by the limit of 10 states: this section's result is unknown.\n"
    );
    let all = fencepost(&["study", "--max-states", "10"]);
    assert_eq!(all.status.code(), Some(3));
    let text = stdout(&all);
    assert!(
        text.contains("9  The seven questions"),
        "later sections are printed: {text}"
    );
    // 5.1, 5.2, 6.5, 7.2, 7.5, 8 and 9 search; the other sections only execute schedules.
    assert_eq!(text.matches("CUT OFF").count(), 7, "{text}");
    assert_eq!(text.matches("  unknown\n").count(), 7, "{text}");
}

#[test]
fn a_timeout_cuts_off_only_study_sections_that_search() {
    let report_options = ReportOptions::plain(Invocation {
        program: "fencepost".to_string(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    });
    let limits = Limits {
        time: Some(Duration::ZERO),
        ..Limits::default()
    };
    let fast = Fast::default();
    let search_options = SearchOptions::new(&fast, limits);
    let compute = |number| {
        let section = GuideSection::find(number).unwrap();
        section
            .compute(&report_options, &search_options)
            .map(|body| body.text)
    };
    assert_eq!(
        compute("5.1"),
        Err(StudyError::CutOff(Limit::Time(Duration::ZERO)))
    );
    assert!(compute("6.1").is_ok(), "it searches nothing");
}

#[test]
#[ignore = "slow"]
fn a_cut_off_sweep_cell_is_unknown() {
    let output = fencepost(&["sweep", "ttl=3..4", "--max-states", "10"]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    assert!(
        stdout(&output).contains("is unknown in every cell"),
        "{}",
        stdout(&output)
    );
    // The whole sweep would take hours.
    let mut sweep =
        crate::process::command(&["sweep", "ttl=3..10000", "study-guide", "--timeout=1"]);
    let child = sweep.stdout(std::process::Stdio::piped()).spawn().unwrap();
    crate::process::shows(&crate::process::wait(child), 3, &["by the limit of 1 s"]);
}

/// The Explorer's start page, with the verdicts of a search with these options.
fn page(options: &[&str]) -> String {
    let mut command = crate::server::command("study-guide", "127.0.0.1:0");
    command.args(options);
    let server = Server::launch(command);
    let mut stream = TcpStream::connect(server.addr).unwrap();
    stream
        .write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n")
        .unwrap();
    let mut page = String::new();
    stream.read_to_string(&mut page).unwrap();
    page
}

#[test]
fn explore_applies_the_search_options() {
    let whole = page(&[
        "--property",
        "lost-update",
        "--threads",
        "1",
        "--timeout",
        "600",
    ]);
    assert!(
        whole.contains(r#""property":"lost-update","verdict":"violated""#),
        "{whole}"
    );
    assert_eq!(
        whole.matches(r#""property":"#).count(),
        1,
        "nothing else was asked"
    );
    let cut_off = page(&["--property", "lost-update", "--max-states", "5"]);
    assert!(
        cut_off.contains(r#""property":"lost-update","verdict":"unknown""#),
        "{cut_off}"
    );
    assert!(
        cut_off.contains("the limit of 5 states stopped the search"),
        "{cut_off}"
    );
}

#[test]
fn an_option_error_shows_the_usage_of_its_subcommand() {
    for options in [
        &["--format", "json", "--format", "human"][..],
        &["--out", "x"],
        &["--threads", "0"],
        &["--no-such-option"],
    ] {
        let output = fencepost(&[&["check"], options].concat());
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{message}");
        assert!(!message.contains("fencepost <COMMAND>"), "{message}");
    }
    let two = fencepost(&["check", "--format", "json", "--format", "human"]);
    assert!(
        stderr(&two).contains("Usage: fencepost check"),
        "{}",
        stderr(&two)
    );
}

/// Reading it to the end would exhaust memory.
#[cfg(unix)]
#[test]
fn an_endless_host_list_is_rejected() {
    let output = fencepost(&["check", "--hosts", "/dev/zero", "--process", "0"]);
    let message = stderr(&output);
    assert_eq!(output.status.code(), Some(2), "{message}");
    assert!(
        message.contains("the list of hosts is longer than 1 MiB"),
        "{message}"
    );
}
