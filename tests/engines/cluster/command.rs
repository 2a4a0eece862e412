//! Cluster search from the command line: each process's output and exit code.

use std::io::Write;
use std::process::{Child, Output, Stdio};

use tempfile::NamedTempFile;

use super::hosts;
use crate::process::{command, stderr, stdout, wait};
#[cfg(unix)]
use crate::process::{signal, wait_until_searching};

fn start(arguments: &[&str]) -> Child {
    let mut command = command(&["check", "--threads", "1"]);
    command.args(arguments);
    let command = command.stdout(Stdio::piped()).stderr(Stdio::piped());
    command.spawn().expect("a process")
}

fn code(output: &Output) -> Option<i32> {
    output.status.code()
}

fn file(text: &str) -> NamedTempFile {
    let mut file = NamedTempFile::with_suffix(".toml").expect("a file");
    file.write_all(text.as_bytes()).expect("it is written");
    file
}

fn path(file: &NamedTempFile) -> &str {
    file.path().to_str().expect("a name")
}

/// Processes of a cluster, each with these arguments.
fn start_all(count: usize, arguments: &[&str]) -> (NamedTempFile, Vec<Child>) {
    let list = file(&hosts(count).join("\n"));
    let member = |process: usize| {
        let number = process.to_string();
        let place = ["--hosts", path(&list), "--process", &number];
        start(&[arguments, &place].concat())
    };
    let members = (0..count).map(member).collect();
    (list, members)
}

/// A model that keeps two processes busy for a minute.
#[cfg(unix)]
fn large() -> NamedTempFile {
    let client = |name| {
        format!(
            "[[client]]\nname = \"{name}\"\nprogram = [\"acquire\", \"read\", \"write\", \"release\"]\n"
        )
    };
    let clients: String = ["A", "B", "C", "D"].map(client).concat();
    file(&format!(
        "name = \"large\"\nsummary = \"Four clients\"\nsource = \"a test\"\n[lock]\nservers = 5\n\
         ttl = 10\ntoken = \"counter\"\n{clients}[resource]\nfencing = \"reads\"\n[adversary]\npauses = \"any\"\n"
    ))
}

/// The report without the search time, and without the list of searches, of which a cluster needs more.
fn without_times(report: &str) -> String {
    let line = |line: &str| match line.split_once(", depth ") {
        Some((counts, depth_and_time)) => {
            let depth = depth_and_time.split(',').next();
            format!("{counts}, depth {}, SECONDS", depth.unwrap_or_default())
        }
        // A search of zones has no depth.
        None => match line.split_once(" transitions, ") {
            Some((counts, _)) => format!("{counts} transitions, SECONDS"),
            None => line.to_string(),
        },
    };
    let mut is_search = false;
    let paragraphs = report
        .split_inclusive("\n\n")
        .filter(|text| !text.trim_start().starts_with("Total work: "));
    let lines = paragraphs.flat_map(str::lines).filter(|it| {
        is_search = it.starts_with("    first search") || is_search && it.starts_with("    ");
        !is_search
    });
    let lines: Vec<_> = lines.map(line).collect();
    let has_count = |line: &String| line.contains(" states") || line.contains(" zones");
    assert!(lines.iter().any(has_count));
    lines.join("\n")
}

/// Process 0 prints the single-process report, apart from the time, and the others point to it. All
/// exit with the same code.
fn assert_single_process_report(processes: usize, arguments: &[&str], expected: i32) {
    let alone = wait(start(arguments));
    assert_eq!(code(&alone), Some(expected));
    let (_list, members) = start_all(processes, arguments);
    let mut outputs = members.into_iter().map(wait);
    let first = outputs.next().expect("process 0");
    assert_eq!(code(&first), Some(expected), "{}", stderr(&first));
    assert_eq!(
        without_times(&stdout(&first)),
        without_times(&stdout(&alone))
    );
    for other in outputs {
        assert_eq!(
            (code(&other), stdout(&other).as_str()),
            (Some(expected), "")
        );
        assert!(stderr(&other).contains("process 0 prints the report"));
    }
}

#[test]
#[ignore = "slow"]
fn process_0_decides_what_is_accepted_and_denied() {
    let accept = ["--accept", "stale-overwrite", "--accept", "lost-update"];
    let deny = ["--deny-warnings"];
    for (options, expected) in [([&accept[..], &deny], 0), ([&deny, &accept], 1)] {
        let list = file(&hosts(2).join("\n"));
        let member = |process: usize| {
            let place = ["--hosts", path(&list), "--process", &process.to_string()];
            start(&[&["--fencing", "off"], options[process], &place].concat())
        };
        for output in [0, 1].map(member).map(wait) {
            assert_eq!(code(&output), Some(expected), "{}", stderr(&output));
        }
    }
}

#[test]
#[ignore = "slow"]
fn two_processes_print_the_single_process_report() {
    for (fencing, expected) in [("off", 1), ("on", 0), ("reads", 0)] {
        assert_single_process_report(2, &["study-guide", "--fencing", fencing], expected);
    }
}

/// Faster steps, slow clients, fixes, tried faults, timed variants and any number of clients.
#[test]
#[ignore = "slow"]
fn four_processes_share_every_kind_of_search() {
    for (line, expected) in [
        ("redis-single --variant as-documented --set ttl=20", 1),
        (
            "--fencing reads --set lock.servers=1 --set lock.ttl=3 --try-faults",
            0,
        ),
        ("--fencing reads --clients any", 0),
        ("shedlock --verbose", 0),
    ] {
        assert_single_process_report(4, &Vec::from_iter(line.split(' ')), expected);
    }
}

#[test]
#[ignore = "slow"]
fn a_proof_that_does_not_fit_one_process_fits_four() {
    let line = "redis-single --variant as-documented --set ttl=330 --set client.*.pace=lockstep \
                --property grant-overlap,double-grant --no-reductions --max-memory 160";
    let arguments = Vec::from_iter(line.split(' '));
    let alone = wait(start(&arguments));
    assert_eq!(code(&alone), Some(3));
    assert!(stdout(&alone).contains("160 MiB"));
    let (_list, members) = start_all(4, &arguments);
    for output in members.into_iter().map(wait) {
        assert_eq!(code(&output), Some(0), "{}", stdout(&output));
    }
}

/// Every variant of two model files: many searches one after another.
#[test]
#[ignore = "slow"]
fn three_processes_print_the_single_process_report_for_many_variants() {
    assert_single_process_report(3, &["study-guide", "no-expiry", "--verbose"], 0);
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn ctrl_c_on_one_process_makes_the_verdicts_unknown() {
    let model = large();
    for pressed in [0, 1] {
        let (_list, mut members) = start_all(2, &[path(&model), "--no-reductions"]);
        members.iter_mut().for_each(wait_until_searching);
        signal(&members[pressed], "-INT");
        let outputs: Vec<_> = members.into_iter().map(wait).collect();
        let report = stdout(&outputs[0]);
        assert!(
            report.contains("an interruption"),
            "{report}{}",
            stderr(&outputs[0])
        );
        assert_eq!([code(&outputs[0]), code(&outputs[1])], [Some(3); 2]);
    }
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn ctrl_c_ends_the_wait_for_peers() {
    use std::io::{BufRead, BufReader, Read};

    let list = file(&hosts(2).join("\n"));
    let mut child = start(&["--hosts", path(&list), "--process", "0"]);
    let mut messages = BufReader::new(child.stderr.take().expect("a pipe"));
    let mut message = String::new();
    messages.read_line(&mut message).expect("a notice");
    signal(&child, "-INT");
    assert_eq!(code(&wait(child)), Some(3));
    messages.read_to_string(&mut message).expect("an error");
    assert!(
        message.starts_with("waiting for process 1 (127.0.0.1:"),
        "{message}"
    );
    assert!(
        message.contains("interrupted while waiting for process 1"),
        "{message}"
    );
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_killed_peer_is_reported_as_lost() {
    let model = large();
    for victim in [0, 1] {
        let (_list, mut members) = start_all(3, &[path(&model), "--no-reductions"]);
        members.iter_mut().for_each(wait_until_searching);
        members[victim].kill().expect("it runs");
        wait(members.remove(victim));
        for message in assert_lost(members, victim) {
            assert!(!message.contains("no heartbeat"), "{message}");
        }
    }
}

/// Each ends without a report, and names the victim. Returns their messages.
#[cfg(unix)]
fn assert_lost(survivors: Vec<Child>, victim: usize) -> Vec<String> {
    let message = |output: Output| {
        let message = stderr(&output);
        assert_eq!(
            (code(&output), stdout(&output).as_str()),
            (Some(3), ""),
            "{message}"
        );
        assert!(
            message.contains(&format!("error: process {victim} (")),
            "{message}"
        );
        assert!(
            message.contains("was lost") && !message.contains("panic"),
            "{message}"
        );
        message
    };
    survivors.into_iter().map(wait).map(message).collect()
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_stopped_peer_is_reported_as_lost() {
    let model = large();
    let (_list, mut members) = start_all(3, &[path(&model), "--no-reductions"]);
    members.iter_mut().for_each(wait_until_searching);
    let victim = members.remove(1);
    signal(&victim, "-STOP");
    assert_lost(members, 1);
    signal(&victim, "-CONT");
    assert_eq!(code(&wait(victim)), Some(3));
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "needs root and iproute2"]
fn a_partition_between_network_namespaces_ends_both_sides() {
    use std::process::Command;

    let ip = |line: String| {
        let status = Command::new("ip").args(line.split(' ')).status();
        assert!(status.expect("iproute2 has `ip`").success(), "ip {line}");
    };
    let names = [0, 1].map(|side| format!("fencepost-{}-{side}", std::process::id()));
    let [left, right] = &names;
    names
        .iter()
        .for_each(|name| ip(format!("netns add {name}")));
    ip(format!(
        "-n {left} link add wire type veth peer name wire netns {right}"
    ));
    let (model, list) = (large(), file("192.0.2.1:4100\n192.0.2.2:4100"));
    let start = |(process, name): (usize, &String)| {
        ip(format!(
            "-n {name} address add 192.0.2.{}/24 dev wire",
            process + 1
        ));
        ip(format!("-n {name} link set wire up"));
        Command::new("ip")
            .args([
                "netns",
                "exec",
                name,
                env!("CARGO_BIN_EXE_fencepost"),
                "check",
                path(&model),
            ])
            .args(["--no-reductions", "--threads", "1", "--hosts", path(&list)])
            .args(["--process", &process.to_string()])
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .expect("a process")
    };
    let mut members = Vec::from_iter(names.iter().enumerate().map(start));
    members.iter_mut().for_each(wait_until_searching);
    ip(format!("-n {left} link set wire down"));
    // Each namespace lasts until its process ends.
    names
        .iter()
        .for_each(|name| ip(format!("netns delete {name}")));
    for (member, other) in members.into_iter().zip([1, 0]) {
        assert_lost(vec![member], other);
    }
}

/// The notice gives the reason why the host is unreachable.
#[test]
#[ignore = "slow"]
fn an_unknown_host_is_named_while_it_is_waited_for() {
    let own = hosts(1).remove(0);
    let list = file(&format!("nowhere.invalid:4000\n{own}\n"));
    let arguments = ["--hosts", path(&list), "--process", "1", "--timeout", "2"];
    let output = wait(start(&arguments));
    assert_eq!(code(&output), Some(3));
    let message = stderr(&output);
    assert!(
        message.starts_with("waiting for process 0 (nowhere.invalid:4000): "),
        "{message}"
    );
    assert!(
        message.contains("the limit of 2 s was reached"),
        "{message}"
    );
}

/// A listener at process 0's address never answers the handshake.
#[test]
#[ignore = "slow"]
fn the_timeout_ends_the_wait_for_a_silent_peer() {
    let silent = std::net::TcpListener::bind(("127.0.0.1", 0)).expect("a free port");
    let silent = silent.local_addr().expect("it has one");
    let list = file(&format!("{silent}\n{}\n", hosts(1)[0]));
    let arguments = ["--hosts", path(&list), "--process", "1", "--timeout", "2"];
    let output = wait(start(&arguments));
    assert_eq!(code(&output), Some(3));
    let message = stderr(&output);
    assert!(
        message.contains("the limit of 2 s was reached"),
        "{message}"
    );
    assert!(!message.contains("os error"), "{message}");
}
