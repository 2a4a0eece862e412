//! Search options behave the same in every subcommand that takes them.

use std::io::{Read, Write};
use std::net::TcpStream;
use std::time::Duration;

use fencepost::report::Invocation;
use fencepost::report::human::Look;
use fencepost::study::{Effort, Section, Untold, tell};
use fencepost_search::{Fast, Limit, Limits};

use crate::process::{fencepost, stderr, stdout};
use crate::server::Server;

/// Every verb that searches, with something small to search.
const VERBS: [&[&str]; 4] = [
    &["check", "--fencing", "on"],
    &["sweep", "ttl=3..4"],
    &["study", "5.1"],
    &["explore", "study-guide"],
];

#[test]
fn every_verb_that_searches_has_the_options_of_a_search() {
    for verb in VERBS {
        let help = stdout(&fencepost(&[verb[0], "--help"]));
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
            assert!(options.contains(option), "{}: no {option}", verb[0]);
        }
        // Each section of the guide asks for the properties that it is about.
        assert_eq!(help.contains("--property"), verb[0] != "study", "{help}");
    }
}

/// Nothing is no limit, and is refused before anything is searched: in the same words by all.
#[test]
fn wrong_options_are_told_alike() {
    let mistakes: [(&[&str], &str); 7] = [
        (&["--threads", "0"], "0 is not in 1..=128"),
        (&["--threads", "129"], "129 is not in 1..=128"),
        (
            &["--max-states", "0"],
            "at least 1; leave it out for no limit",
        ),
        (
            &["--max-memory", "0"],
            "at least 1; leave it out for no limit",
        ),
        (&["--timeout", "0"], "at least 1; leave it out for no limit"),
        (
            &["--engine", "plain", "--threads", "2"],
            "--engine plain does not support --threads",
        ),
        (
            &["--engine", "stateright", "--max-memory", "64"],
            "--engine stateright does not support --max-memory",
        ),
    ];
    for verb in VERBS {
        for (options, says) in mistakes {
            let output = fencepost(&[verb, options].concat());
            let message = stderr(&output);
            assert_eq!(
                output.status.code(),
                Some(2),
                "{verb:?} {options:?}: {message}"
            );
            assert_eq!(stdout(&output), "");
            assert!(message.contains(says), "no {says:?} in: {message}");
            assert_eq!(message.matches("error").count(), 1, "{message}");
        }
    }
}

/// Only `check` searches together with other machines, and the others say so.
#[test]
fn one_verb_alone_searches_on_several_machines() {
    for verb in &VERBS[1..] {
        let output =
            fencepost(&[verb, &["--hosts", "no-such-file", "--process", "0"][..]].concat());
        let message = stderr(&output);
        assert_eq!(output.status.code(), Some(2), "{message}");
        let says = format!("`{}` searches on one machine only", verb[0]);
        assert!(message.contains(&says), "{message}");
    }
}

/// How a space is walked changes nothing of what is said of it.
#[test]
#[ignore = "exhaustive"]
fn the_study_guide_is_told_alike_by_all_engines() {
    let told = |options: &[&str]| {
        let output = fencepost(&[&["study", "5.1"], options].concat());
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        stdout(&output)
    };
    let plain = told(&["--engine", "plain"]);
    assert!(plain.contains("stuck-lock"), "a search is told");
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
        assert_eq!(told(options), plain, "{options:?}");
    }
}

#[test]
#[ignore = "exhaustive"]
fn a_sweep_says_the_same_with_any_number_of_threads() {
    let told = |options: &[&str]| {
        let output = fencepost(&[&["sweep", "pause=11..14", "ttl=12..14"], options].concat());
        assert_eq!(output.status.code(), Some(0), "{}", stderr(&output));
        stdout(&output)
    };
    let one = told(&["--threads", "1"]);
    for options in [
        &[][..],
        &["--threads", "4"],
        &["--timeout", "600", "--max-memory", "512"],
    ] {
        assert_eq!(told(options), one, "{options:?}");
    }
}

/// The heading is there, so that it is clear what is unknown; the next section may be small enough.
#[test]
#[ignore = "exhaustive"]
fn a_section_whose_search_is_cut_off_says_nothing_else() {
    let output = fencepost(&["study", "5.1", "--max-states", "10"]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    let text = stdout(&output);
    let (heading, rest) = text.split_once("\n\n").unwrap();
    assert!(
        heading.contains("5.1  What the expiry of a lease buys"),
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
        "the others are told: {text}"
    );
    // 5.1, 6.5, 7.2 and 9 search; what the others say is read off runs.
    assert_eq!(text.matches("CUT OFF").count(), 4, "{text}");
}

/// The time is that of all searches together, and is told as it was asked for.
#[test]
fn a_section_says_nothing_once_the_time_is_up() {
    let look = Look::plain(Invocation {
        program: "fencepost".to_string(),
        explorer: ([127, 0, 0, 1], 3000).into(),
    });
    let limits = Limits {
        time: Some(Duration::ZERO),
        ..Limits::default()
    };
    let fast = Fast::default();
    let effort = Effort::new(&fast, limits);
    assert_eq!(
        tell(Section::NoExpiry, &look, &effort),
        Err(Untold::CutOff(Limit::Time(Duration::ZERO)))
    );
    assert!(
        tell(Section::Corrupted, &look, &effort).is_ok(),
        "it searches nothing"
    );
}

#[test]
fn a_sweep_knows_nothing_of_a_cell_that_was_cut_off() {
    let output = fencepost(&["sweep", "ttl=3..4", "--max-states", "10"]);
    assert_eq!(output.status.code(), Some(3), "{}", stderr(&output));
    assert!(
        stdout(&output).contains("is unknown in every cell"),
        "{}",
        stdout(&output)
    );
    let output = fencepost(&["sweep", "ttl=3..60", "study-guide", "--timeout", "1"]);
    let text = stdout(&output);
    let is_told = text.contains("by the limit of 1 s") || output.status.code() == Some(0);
    assert!(is_told, "{text}");
}

/// What the Explorer's page says: the verdicts that a search with these options has.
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
fn the_explorer_searches_as_it_is_told() {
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
fn a_mistake_about_an_option_ends_with_the_usage_of_its_verb() {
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

/// It has no end, and was read until the memory was full.
#[cfg(unix)]
#[test]
fn a_list_of_hosts_without_an_end_is_refused() {
    let output = fencepost(&["check", "--hosts", "/dev/zero", "--process", "0"]);
    let message = stderr(&output);
    assert_eq!(output.status.code(), Some(2), "{message}");
    assert!(
        message.contains("the list of hosts is longer than 1 MiB"),
        "{message}"
    );
}
