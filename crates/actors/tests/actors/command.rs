//! The command line, in a process of its own.

use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::process::{self, ExitCode, Stdio};
use std::{env, fs, thread};

use clap::Parser;
use fencepost_actors::{Checkable, Command, Limit::Unlimited, System};
use stateright::actor::Id;

use crate::designs::beliefs::{overlapping_without_data, writing};
use crate::toy::{SECOND, Toy, assert_contains, counter, idle, system, toy};

fn program(arguments: &[&str]) -> process::Command {
    let system = system([idle()])
        .crashes([0], 1)
        .invariant("<up>", |state| state.actor(0).is_some());
    program_of(system, arguments)
}

/// A copy of the current test, which runs the command when it gets here.
fn program_of(system: System<impl Checkable>, arguments: &[&str]) -> process::Command {
    if let Ok(arguments) = env::var("TOY_ARGUMENTS") {
        let code = Command::parse_from(arguments.lines()).run(|()| system);
        process::exit(
            (0..4)
                .find(|it| code == ExitCode::from(*it))
                .unwrap()
                .into(),
        );
    }
    let mut program = process::Command::new(env::current_exe().unwrap());
    program.args(["--exact", thread::current().name().unwrap()]);
    program.env("TOY_ARGUMENTS", format!("toy\n{}", arguments.join("\n")));
    program
}

fn run(arguments: &[&str]) -> Option<i32> {
    program(arguments).output().unwrap().status.code()
}

/// What a check prints, if a paused client can outlast its lease.
fn report(has_fence: bool, options: &[&str], code: i32) -> String {
    let system = writing(1000, true, has_fence).pauses([1], 1, Unlimited);
    let output = program_of(system, &[&["check"], options].concat())
        .output()
        .unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(code), "{text}");
    text
}

#[test]
fn a_pass_names_what_it_tolerates_and_shows_it_on_request() {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/actors-tolerated.xml");
    let brief = report(true, &["--junit", file], 0);
    for part in [
        "  --verbose shows 2 more: 1 proved, 1 tolerated\n",
        "PASSED       The lock works. No stale write replaces a newer one. Tolerated",
        "pauses: at most 1",
        "Not checked ",
        " --property belief-overlap\n",
    ] {
        assert_contains(&brief, part);
    }
    for part in ["Cause", "time  ", "double-grant", "Explore"] {
        assert!(!brief.contains(part), "{brief}");
    }
    assert_contains(fs::read_to_string(file).unwrap(), r#"failures="0""#);

    let verbose = report(true, &["--verbose"], 0);
    for part in ["with the tolerated belief-overlap", "Cause", "double-grant"] {
        assert_contains(&verbose, part);
    }
    let named = report(true, &["--property=belief-overlap"], 1);
    assert_contains(named, "^ violates belief-overlap");
}

#[test]
fn a_stale_write_is_told_by_its_events() {
    let brief = report(false, &[], 1);
    assert_contains(&brief, "accepts A's write");
    assert_contains(&brief, "FAILED       The lock works. The data is not safe");
    assert!(!brief.contains("Acquire"), "{brief}");
    assert_contains(report(false, &["--verbose"], 1), "Acquire");
}

/// What the command prints, with its exit code.
fn output(system: System<Toy>, arguments: &[&str]) -> (String, Option<i32>) {
    let output = program_of(system, arguments).output().unwrap();
    (
        String::from_utf8(output.stdout).unwrap(),
        output.status.code(),
    )
}

#[test]
fn after_a_failure_only_a_named_property_or_the_library_searches_to_the_end() {
    let long = || {
        let system = system([counter(26_000)]);
        system.invariant("positive", |state| state.actor(0) > Some(&0))
    };
    let (text, code) = output(long(), &["check"]);
    assert_eq!(code, Some(1));
    assert_contains(
        &text,
        "positive  unknown: stopped 25000 states after the first",
    );
    let decide = text.lines().find(|line| line.starts_with("Decide"));
    assert!(decide.unwrap().ends_with(" --property positive"), "{text}");

    let (text, _) = output(long(), &["check", "--property=good", "--property=positive"]);
    assert_contains(&text, "positive  proved");
    assert!(!text.contains("Decide"), "{text}");
    long().check().unwrap().assert_proved("positive");
}

#[test]
fn the_reduction_can_be_turned_off() {
    let listeners = || {
        let caller = toy(|_, _, o| o.broadcast(&Id::vec_from(1..4), &0));
        system([caller, idle(), idle(), idle()])
    };
    assert_contains(output(listeners(), &["check"]).0, "Passed after 2 states");
    let (text, _) = output(listeners(), &["check", "--no-reductions"]);
    assert_contains(text, "Passed after 8 states");
}

#[test]
fn a_program_keeps_its_own_option_for_reductions() {
    #[derive(clap::Args, Debug)]
    struct Own {
        #[arg(long)]
        no_reductions: String,
    }
    let command = Command::<Own>::try_parse_from(["toy", "check", "--no-reductions=some"]).unwrap();
    assert_contains(format!("{command:?}"), "some");
}

#[test]
fn a_program_keeps_its_own_option_for_verbosity() {
    #[derive(clap::Args, Debug)]
    struct Own {
        #[arg(long)]
        verbose: String,
    }
    #[derive(Parser)]
    struct Global {
        #[command(subcommand)]
        _command: Command<()>,
        #[arg(long, global = true, action = clap::ArgAction::Count)]
        verbose: u8,
    }
    let command = Command::<Own>::try_parse_from(["toy", "check", "--verbose=very"]).unwrap();
    assert_contains(format!("{command:?}"), "very");
    let global = Global::try_parse_from(["toy", "check", "--verbose", "--verbose"]).unwrap();
    assert_eq!(global.verbose, 2);
}

#[test]
fn check_has_an_exit_code_and_a_test_case_for_each_result() {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/actors-junit.xml");
    for (option, code, expected) in [
        ("--property=good", 0, "good: system-out"),
        ("--timeout=1h", 1, "good: system-out, <up>: failure"),
        ("--property=god", 2, "system: error"),
        ("--max-memory=1", 3, "good: error, <up>: error"),
        ("--max-states=0", 3, "good: error, <up>: error"),
    ] {
        assert_eq!(run(&["check", option, "--junit", file]), Some(code));
        let xml = fs::read_to_string(file).unwrap();
        let document = roxmltree::Document::parse(&xml).unwrap();
        let cases = document
            .descendants()
            .filter(|it| it.has_tag_name("testcase"))
            .map(|case| {
                let result = case.first_element_child().unwrap().tag_name().name();
                format!("{}: {result}", case.attribute("name").unwrap())
            });
        assert_eq!(Vec::from_iter(cases).join(", "), expected);
    }
    assert_eq!(
        run(&["check", "--junit", env!("CARGO_TARGET_TMPDIR")]),
        Some(2)
    );
}

#[test]
fn a_vacuous_property_leaves_the_check_unknown_unless_another_is_violated() {
    let file = concat!(env!("CARGO_TARGET_TMPDIR"), "/actors-vacuous.xml");
    for (other, code, status, totals) in [
        ("good", 3, "UNKNOWN", r#"failures="0" errors="1""#),
        ("up", 1, "FAILED", r#"failures="1" errors="1""#),
    ] {
        let system = system([idle()])
            .crashes([0], 1)
            .invariant("up", |state| state.actor(0).is_some())
            .never_longer_than("waits", SECOND, |_| false);
        let properties = ["--property", "waits", "--property", other];
        let arguments = [&["check", "--junit", file], &properties[..]].concat();
        let (text, found) = output(system, &arguments);
        assert_eq!(found, Some(code), "{text}");
        assert_contains(&text, &format!("{status} after"));
        assert_contains(&text, "waits  vacuous");
        assert_contains(fs::read_to_string(file).unwrap(), totals);
    }
}

#[test]
fn junit_replaces_no_source_file() {
    for name in ["main.rs", "Cargo.toml", "Cargo.LOCK"] {
        let file = format!("{}/actors-{name}", env!("CARGO_TARGET_TMPDIR"));
        let mut check = program(&["check", "--junit", &file]);
        fs::write(&file, "source").unwrap();
        let output = check.output().unwrap();
        assert_eq!(output.status.code(), Some(2));
        assert_contains(String::from_utf8_lossy(&output.stderr), "a source file");
        assert_eq!(fs::read_to_string(file).unwrap(), "source");
    }
}

#[test]
fn a_lock_without_data_shows_its_overlap_once() {
    let system = overlapping_without_data();
    let output = program_of(system, &["check"]).output().unwrap();
    let text = String::from_utf8(output.stdout).unwrap();
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert_eq!(
        text.matches("^ violates belief-overlap").count(),
        1,
        "{text}"
    );
    assert_contains(text, "The data is not checked");
}

#[test]
fn explore_reports_a_port_that_is_taken() {
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    assert_eq!(run(&["explore", "--port", &port]), Some(1));
}

#[test]
fn a_printed_link_leads_to_the_drawing_and_other_hosts_are_refused() {
    let mut explorer = program(&["explore", "--port", "0"])
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(explorer.stdout.take().unwrap()).lines();
    let link = lines
        .find_map(|it| Some(it.ok()?.strip_prefix("  <up>: http://")?.to_owned()))
        .unwrap();
    let (address, path) = link.split_once("/#/steps").unwrap();
    let send = |route: &str, headers: &str| {
        let mut stream = TcpStream::connect(address).unwrap();
        write!(stream, "{route} HTTP/1.0\r\n{headers}\r\n\r\n").unwrap();
        io::read_to_string(stream).unwrap()
    };
    let successors = send(&format!("GET /.states{path}"), "Host: localhost");
    let others = [
        ("GET /", "Host: localhost", "200"),
        ("GET /knockout-3.5.0.js", "Host: 127.0.0.1:3000", "200"),
        (
            "POST /.runtocompletion",
            "Host: localhost\r\nOrigin: http://localhost",
            "200",
        ),
        ("GET /.status", "Accept: */*", "400"),
        ("GET /.states/0", "Host: other.example", "421"),
        (
            "POST /.runtocompletion",
            "Host: localhost\r\nOrigin: http://other.example",
            "403",
        ),
        (
            &format!("GET /.states{}", "/0".repeat(30_000)),
            "Host: localhost",
            "414",
        ),
    ]
    .map(|(route, headers, status)| (send(route, headers), status));
    explorer.kill().unwrap();
    explorer.wait().unwrap();
    for (response, status) in others {
        assert_eq!(response.split(' ').nth(1), Some(status), "{response}");
    }
    for part in [
        "actor 0 restarts",
        "\"state\":\"actor 0: 0\"",
        "\"properties\":", // The page needs this field.
        "^ violates &lt;up&gt;</text>",
        "<b>&lt;up&gt;</b> violated",
    ] {
        assert_contains(&successors, part);
    }
}

#[test]
fn a_program_keeps_its_own_option_for_memory() {
    #[derive(clap::Args, Debug)]
    struct Own {
        #[arg(long)]
        max_memory: String,
    }
    let command = Command::<Own>::try_parse_from(["toy", "check", "--max-memory=lots"]).unwrap();
    assert_contains(format!("{command:?}"), "lots");
}

#[test]
fn a_violation_is_printed_while_the_search_goes_on() {
    if env::var_os("TOY_ARGUMENTS").is_some() {
        let system = system([idle()])
            .crashes([0], 1)
            .invariant("never", |_| false)
            .invariant("exits", |state| {
                if state.actor(0).is_none() {
                    process::exit(7);
                }
                true
            });
        _ = Command::parse_from(["toy", "check"]).run(|()| system);
    }
    let output = program(&[]).output().unwrap();
    assert_eq!(output.status.code(), Some(7));
    assert_contains(
        String::from_utf8_lossy(&output.stdout),
        "A counterexample to never",
    );
}
