//! The command line, in a process of its own.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Ipv4Addr, TcpListener, TcpStream};
use std::process::{self, ExitCode, Stdio};
use std::{env, fs, thread};

use clap::Parser;
use fencepost_actors::Command;

use crate::toy::{SECOND, assert_contains, idle, system};

/// A copy of the current test, which runs the command when it gets here.
fn program(arguments: &[&str]) -> process::Command {
    if let Ok(arguments) = env::var("TOY_ARGUMENTS") {
        let system = system([idle()])
            .crashes([0], 1)
            .invariant("<up>", |state| state.actor(0).is_some());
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
fn explore_reports_a_port_that_is_taken() {
    let taken = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
    let port = taken.local_addr().unwrap().port().to_string();
    assert_eq!(run(&["explore", "--port", &port]), Some(1));
}

#[test]
fn a_printed_link_leads_to_the_drawing_of_the_violation() {
    let mut explorer = program(&["explore", "--port", "0"])
        .stdout(Stdio::piped())
        .spawn()
        .unwrap();
    let mut lines = BufReader::new(explorer.stdout.take().unwrap()).lines();
    let link = lines
        .find_map(|it| Some(it.ok()?.strip_prefix("  <up>: http://")?.to_owned()))
        .unwrap();
    let (address, path) = link.split_once("/#/steps").unwrap();
    let connect = |_| {
        TcpStream::connect(address)
            .map_err(|_| thread::sleep(SECOND / 20))
            .ok()
    };
    let mut stream = (0..1200).find_map(connect).unwrap();
    write!(stream, "GET /.states{path} HTTP/1.0\r\n\r\n").unwrap();
    let mut successors = String::new();
    stream.read_to_string(&mut successors).unwrap();
    explorer.kill().unwrap();
    explorer.wait().unwrap();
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
