//! Cluster members within one process: results match a local search, and mismatched peers are rejected.

use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use fencepost_loader::{Fencing, Model};
use fencepost_search::fast::{Distributed, Reductions};
use fencepost_search::parallel::cluster::Cluster;
use fencepost_search::{Cause, Failure, Fast, Findings, Limit, Limits, Task};
use fencepost_semantics::property::CheckId;

use super::hosts;
use crate::common::{asked_of, one_pass, study_guide, study_guide_with, task, violable};

/// All safety properties.
fn safety_task(model: &Model) -> Task {
    task(model, violable(model))
}

/// All liveness properties, in one search.
fn liveness_task(model: &Model) -> Task {
    task(model, asked_of(model).filter(CheckId::is_liveness))
}

fn cluster(hosts: &[String], process: usize) -> Cluster {
    Cluster {
        hosts: hosts.to_vec(),
        process,
        patience: Duration::from_secs(20),
    }
}

/// A process that searches.
struct Member {
    task: Task,
    engine: Fast,
    cluster: Cluster,
    limits: Limits,
    /// Whether it is interrupted once it has connected to its peers.
    is_interrupted: bool,
}

fn member(task: Task, engine: Fast, cluster: Cluster) -> Member {
    Member {
        task,
        engine,
        cluster,
        limits: Limits {
            interrupt: Some(Arc::default()),
            ..Limits::default()
        },
        is_interrupted: false,
    }
}

impl Member {
    fn search(&self) -> Result<Option<Findings>, Failure> {
        let threads = self.engine.threads;
        let team = self.cluster.meet(threads, &self.limits, &|_| {})?;
        if let Some(interrupt) = self
            .limits
            .interrupt
            .as_ref()
            .filter(|_| self.is_interrupted)
        {
            interrupt.store(true, Ordering::Relaxed);
        }
        let outcome = one_pass(
            &Distributed {
                engine: self.engine,
                session: &team,
            },
            &self.task,
            &self.limits,
        )?;
        let reports = team.reports();
        let exit_code = team.finish(reports.then_some(7))?;
        assert_eq!(exit_code, 7, "every process gets the exit code");
        Ok(reports.then_some(outcome))
    }
}

/// Runs each member in a thread of its own and returns their results.
fn run_all(members: Vec<Member>) -> Vec<Result<Option<Findings>, Failure>> {
    let running: Vec<_> = members
        .into_iter()
        .map(|member| std::thread::spawn(move || member.search()))
        .collect();
    running
        .into_iter()
        .map(|thread| thread.join().expect("no panic"))
        .collect()
}

fn assert_matches_local(task: &Task, engine: Fast, processes: usize) {
    let alone = one_pass(&engine, task, &Limits::default()).expect("no runtime error");
    let hosts = hosts(processes);
    let member = |process| member(task.clone(), engine, cluster(&hosts, process));
    let mut found = run_all(Vec::from_fn(processes, member)).into_iter();
    let first = found.next().expect("process 0");
    let outcome = first.expect("no failure").expect("the outcome");
    assert_eq!(outcome.statistics.states, alone.statistics.states);
    assert_eq!(outcome.statistics.transitions, alone.statistics.transitions);
    assert_eq!(outcome.statistics.depth, alone.statistics.depth);
    assert_eq!(outcome.limit(), None);
    assert_eq!(outcome.violations, alone.violations);
    for other in found {
        assert!(other.expect("no failure").is_none());
    }
}

fn engine(threads: usize, reductions: Reductions) -> Fast {
    Fast {
        threads,
        reductions,
    }
}

#[test]
#[ignore = "slow"]
fn two_processes_match_a_local_search() {
    for fencing in [Fencing::Off, Fencing::On, Fencing::Reads] {
        let task = safety_task(&study_guide(fencing));
        assert_matches_local(&task, engine(1, Reductions::ALL), 2);
        assert_matches_local(&task, engine(2, Reductions::NONE), 2);
    }
}

#[test]
fn three_processes_match_a_local_liveness_search() {
    let task = liveness_task(&study_guide_with(&["lock.expiry=never"]));
    assert_matches_local(&task, engine(1, Reductions::ALL), 3);
    assert_matches_local(&task, engine(2, Reductions::NONE), 3);
}

fn causes(found: Vec<Result<Option<Findings>, Failure>>) -> Vec<Cause> {
    found
        .into_iter()
        .map(|result| result.expect_err("it fails").cause)
        .collect()
}

#[test]
fn different_models_are_a_mismatch() {
    let hosts = hosts(2);
    let one = member(
        safety_task(&study_guide(Fencing::Off)),
        Fast::default(),
        cluster(&hosts, 0),
    );
    let other = member(
        safety_task(&study_guide(Fencing::On)),
        Fast::default(),
        cluster(&hosts, 1),
    );
    assert_eq!(causes(run_all(vec![one, other])), [Cause::Mismatch; 2]);
}

#[test]
fn different_thread_counts_are_a_mismatch() {
    let hosts = hosts(2);
    let task = safety_task(&study_guide(Fencing::Off));
    let one = member(task.clone(), engine(1, Reductions::ALL), cluster(&hosts, 0));
    let other = member(task, engine(2, Reductions::ALL), cluster(&hosts, 1));
    assert_eq!(causes(run_all(vec![one, other])), [Cause::Mismatch; 2]);
}

#[test]
fn different_host_lists_are_a_mismatch() {
    let hosts = hosts(3);
    let task = safety_task(&study_guide(Fencing::Off));
    let one = member(task.clone(), Fast::default(), cluster(&hosts[..2], 0));
    let mut short_wait = cluster(&hosts, 1);
    short_wait.patience = Duration::from_secs(1);
    let found = causes(run_all(vec![
        one,
        member(task, Fast::default(), short_wait),
    ]));
    assert_eq!(found, [Cause::Mismatch; 2]);
}

#[test]
#[ignore = "slow"]
fn an_absent_peer_times_out() {
    let hosts = hosts(2);
    for process in [0, 1] {
        let mut alone = cluster(&hosts, process);
        alone.patience = Duration::from_secs(1);
        let found = run_all(vec![member(
            safety_task(&study_guide(Fencing::Off)),
            Fast::default(),
            alone,
        )]);
        let failure = found[0].as_ref().expect_err("no peer connects");
        assert_eq!(failure.cause, Cause::Absent);
        assert!(
            failure.message.starts_with("timeout after 1 s"),
            "{failure}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_duplicate_process_number_is_an_error() {
    let hosts = hosts(2);
    let task = safety_task(&study_guide(Fencing::Off));
    let mut short_wait = cluster(&hosts, 0);
    short_wait.patience = Duration::from_secs(1);
    let one = member(task.clone(), Fast::default(), short_wait.clone());
    let mut found = causes(run_all(vec![
        one,
        member(task, Fast::default(), short_wait),
    ]));
    found.sort_by_key(|cause| *cause == Cause::Absent);
    assert_eq!(found, [Cause::Hosts, Cause::Absent]);
}

#[test]
fn host_lists_are_parsed_and_validated() {
    let list = "# ours\none:2000\n\n two:2000 # the other\n";
    let cluster = Cluster::from_list(list, 1).expect("a good list");
    assert_eq!(cluster.hosts, ["one:2000", "two:2000"]);
    for (list, process) in [
        ("one:2000", 1),
        ("one", 0),
        ("one:x", 0),
        (":1", 0),
        ("a:1\na:1", 0),
    ] {
        let failure = Cluster::from_list(list, process).expect_err("a bad list");
        assert_eq!(failure.cause, Cause::Hosts, "{list}");
    }
}

#[test]
fn different_reductions_are_a_mismatch() {
    let hosts = hosts(2);
    let task = safety_task(&study_guide(Fencing::Off));
    let one = member(task.clone(), engine(1, Reductions::ALL), cluster(&hosts, 0));
    let other = member(task, engine(1, Reductions::NONE), cluster(&hosts, 1));
    for found in run_all(vec![one, other]) {
        let failure = found.expect_err("they differ");
        assert_eq!(failure.cause, Cause::Mismatch);
        assert!(failure.message.contains("--no-reductions"), "{failure}");
    }
}

#[test]
fn interrupting_one_process_stops_all() {
    for interrupted in [0, 1] {
        let hosts = hosts(2);
        let member = |process| Member {
            is_interrupted: process == interrupted,
            ..member(
                safety_task(&study_guide(Fencing::Off)),
                Fast::default(),
                cluster(&hosts, process),
            )
        };
        let members = (0..2).map(member).collect();
        let mut found = run_all(members);
        let outcome = found.remove(0).expect("no failure").expect("the outcome");
        assert_eq!(outcome.limit(), Some(Limit::Interrupted));
    }
}

#[test]
fn a_timeout_or_interrupt_ends_the_wait_for_peers() {
    let hosts = hosts(2);
    let mut timed_out = member(
        safety_task(&study_guide(Fencing::Off)),
        Fast::default(),
        cluster(&hosts, 0),
    );
    timed_out.limits.time = Some(Duration::from_millis(200));
    let mut interrupted = member(
        safety_task(&study_guide(Fencing::Off)),
        Fast::default(),
        cluster(&hosts, 1),
    );
    interrupted.limits.interrupt = Some(Arc::new(AtomicBool::new(true)));
    for member in [timed_out, interrupted] {
        assert_eq!(causes(run_all(vec![member])), [Cause::Stopped]);
    }
}

/// The process with an extra search must not wait for a peer that has finished.
#[test]
#[ignore = "slow"]
fn different_numbers_of_searches_are_a_mismatch() {
    for eager in [0, 1] {
        let hosts = hosts(2);
        let running = [0, 1].map(|process| {
            let member = member(
                safety_task(&study_guide(Fencing::Off)),
                Fast::default(),
                cluster(&hosts, process),
            );
            std::thread::spawn(move || {
                let team = member.cluster.meet(1, &member.limits, &|_| {})?;
                let searches = if process == eager { 2 } else { 1 };
                for _ in 0..searches {
                    one_pass(
                        &Distributed {
                            engine: member.engine,
                            session: &team,
                        },
                        &member.task,
                        &member.limits,
                    )?;
                }
                team.finish((process == 0).then_some(0))
            })
        });
        let found = running.map(|thread| thread.join().expect("no panic"));
        let failure = found[eager].as_ref().expect_err("the other is done");
        assert_eq!(failure.cause, Cause::Mismatch, "{failure}");
        assert!(failure.message.contains("the same command?"), "{failure}");
    }
}

/// Processes 0 and 2 mismatch and exit. Process 1 reports the loss rather than a timeout.
#[test]
#[ignore = "slow"]
fn a_waiting_process_detects_that_a_peer_has_left() {
    let hosts = hosts(3);
    let task = safety_task(&study_guide(Fencing::Off));
    let start = |process: usize, threads| {
        let engine = engine(threads, Reductions::ALL);
        let member = member(task.clone(), engine, cluster(&hosts, process));
        std::thread::spawn(move || member.search())
    };
    let (first, second) = (start(0, 1), start(1, 1));
    std::thread::sleep(Duration::from_secs(1)); // Lets these two connect.
    let last = start(2, 2);
    let causes = [first, second, last].map(|member| {
        let found = member.join().expect("no panic");
        found.expect_err("they do not agree").cause
    });
    assert_eq!(causes, [Cause::Mismatch, Cause::Lost, Cause::Mismatch]);
}

/// If the ten silent connections each held up the listener until their handshake timed out, the
/// peers would give up on each other.
#[test]
fn connections_without_a_handshake_are_ignored() {
    let hosts = hosts(2);
    let [one, other] = [0, 1].map(|process| {
        let cluster = cluster(&hosts, process);
        member(
            safety_task(&study_guide(Fencing::Off)),
            Fast::default(),
            cluster,
        )
    });
    let one = std::thread::spawn(move || one.search());
    let connect = || loop {
        if let Ok(stream) = TcpStream::connect(&hosts[0]) {
            return stream;
        }
    };
    let connections = Vec::from_fn(20, |_| connect());
    for mut browser in connections.iter().skip(10) {
        browser
            .write_all(b"GET / HTTP/1.1\r\n\r\n")
            .expect("it is open");
    }
    let refusal = BufReader::new(&connections[10]).lines().next();
    assert!(
        refusal
            .unwrap()
            .unwrap()
            .starts_with("refused: this port is for")
    );
    assert!(other.search().expect("no failure").is_none());
    let found = one.join().expect("no panic").expect("no failure");
    assert_eq!(found.expect("the outcome").limit(), None);
}
