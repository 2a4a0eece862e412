//! Compares the engines' run time and peak memory on the same models.
//!
//! Each run is a child process, since peak memory is measured per process. Engines alternate within each round so
//! that load affects all alike; a reported ratio is the median of the per-round ratios.
//!
//! `cargo bench --bench search -- [WORDS]` runs the models whose names contain all the words.

#![allow(
    missing_docs,
    clippy::print_stdout,
    clippy::cast_precision_loss,
    reason = "a program that prints its measurements"
)]

mod worlds;

use std::net::TcpListener;
use std::process::{Command, Stdio};
use std::time::Instant;

use fencepost_search::fast::{Fast, Reductions};
use fencepost_search::parallel::cluster::Cluster;
use fencepost_search::stateright_bfs::ExhaustiveModel;
use fencepost_search::{Engine, Limits, Reference, Task};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;
use stateright::{Checker, Model};

// All engines use the same allocator as the binary.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// How many rounds there are.
const ROUNDS: usize = 3;

/// Asks the child process for one run: the name of the model, then that of the engine.
const CHILD: &str = "FENCEPOST_BENCH_RUN";

/// Asks the child process to be the second of two that search together: the hosts of both.
const PEER: &str = "FENCEPOST_BENCH_PEER";

fn main() {
    if let Ok(run) = std::env::var(CHILD) {
        return child(&run);
    }
    let words: Vec<_> = std::env::args()
        .skip(1)
        .filter(|word| !word.starts_with('-'))
        .collect();
    for world in worlds::all() {
        if words.iter().all(|word| world.name.contains(word.as_str())) {
            report(world.name);
        }
    }
}

/// One run, as the child process reports it.
#[derive(Clone, Debug)]
struct Run {
    states: f64,
    transitions: f64,
    seconds: f64,
    cpu_seconds: f64,
    peak_kib: f64,
}

/// The runs of one engine, one for each round.
struct Series {
    engine: &'static str,
    runs: Vec<Run>,
}

fn report(world: &str) {
    println!("\n{world}");
    let engines = ENGINES.into_iter().filter(|engine| suits(world, engine));
    let mut series: Vec<_> = engines
        .map(|engine| Series {
            engine,
            runs: Vec::new(),
        })
        .collect();
    for _ in 0..ROUNDS {
        for Series { engine, runs } in &mut series {
            match run(world, engine) {
                Some(run) => runs.push(run),
                None => return println!("{engine} failed"),
            }
        }
    }
    table(&series);
    let of = |engine| series.iter().find(|series| series.engine == engine);
    compare(of(FAST), of(STATERIGHT));
    compare(of(FAST), of(PLAIN));
    compare(of(FAST_TWICE), of(FAST));
    compare(of(FAST_PROCESSES), of(FAST));
    compare(of(STATERIGHT_TWICE), of(STATERIGHT));
    compare(of(REDUCED), of(STATERIGHT));
}

fn table(series: &[Series]) {
    println!(
        "| engine | states | transitions | s | CPU s | ns a transition | peak MB | bytes a state |"
    );
    println!("|---|--:|--:|--:|--:|--:|--:|--:|");
    for one in series {
        let states = one.median(|run| run.states);
        println!(
            "| {} | {} | {} | {:.3} | {:.2} | {:.0} | {:.1} | {:.1} |",
            one.engine,
            states,
            one.median(|run| run.transitions),
            one.median(|run| run.seconds),
            one.median(|run| run.cpu_seconds),
            one.median(|run| 1e9 * run.seconds / run.transitions),
            one.median(|run| run.peak_kib) / 1024.0,
            one.median(|run| run.peak_kib * 1024.0 / run.states),
        );
    }
}

/// How much faster one engine is than another, and how much of its memory it needs.
fn compare(one: Option<&Series>, other: Option<&Series>) {
    let (Some(one), Some(other)) = (one, other) else {
        return;
    };
    let ratio = |of: fn(&Run) -> f64| {
        let rounds = one.runs.iter().zip(&other.runs);
        median(rounds.map(|(one, other)| of(one) / of(other)))
    };
    println!(
        "{} against {}: {:.2} times as fast ({:.2} times the states a second), {:.3} of the peak memory",
        one.engine,
        other.engine,
        1.0 / ratio(|run| run.seconds),
        ratio(|run| run.states / run.seconds),
        ratio(|run| run.peak_kib),
    );
}

impl Series {
    fn median(&self, of: impl Fn(&Run) -> f64) -> f64 {
        median(self.runs.iter().map(of))
    }
}

fn median(values: impl Iterator<Item = f64>) -> f64 {
    let mut values: Vec<_> = values.collect();
    values.sort_by(f64::total_cmp);
    values.get(values.len() / 2).copied().unwrap_or(f64::NAN)
}

fn run(world: &str, engine: &str) -> Option<Run> {
    let this = std::env::current_exe().ok()?;
    let output = Command::new(this)
        .env(CHILD, format!("{world}|{engine}"))
        .output()
        .ok()?;
    let text = String::from_utf8(output.stdout).ok()?;
    let mut numbers = text.split_whitespace().map(str::parse);
    let mut next = || numbers.next()?.ok();
    Some(Run {
        states: next()?,
        transitions: next()?,
        seconds: next()?,
        cpu_seconds: next()?,
        peak_kib: next()?,
    })
}

const STATERIGHT: &str = "stateright bfs, 1 thread";
const STATERIGHT_TWICE: &str = "stateright bfs, 2 threads";
const PLAIN: &str = "plain";
const FAST: &str = "fast, 1 thread, no reductions";
const FAST_TWICE: &str = "fast, 2 threads, no reductions";
const FAST_PROCESSES: &str = "fast, 2 processes, no reductions";
const REDUCED: &str = "fast, 1 thread";
const REDUCED_TWICE: &str = "fast, 2 threads";

const ENGINES: [&str; 8] = [
    STATERIGHT,
    STATERIGHT_TWICE,
    PLAIN,
    FAST,
    FAST_TWICE,
    FAST_PROCESSES,
    REDUCED,
    REDUCED_TWICE,
];

/// The plain search is too slow for millions of states.
fn suits(world: &str, engine: &str) -> bool {
    engine != PLAIN || !world.contains("4 clients") && !world.contains("10000")
}

fn child(run: &str) {
    let Some((world, engine)) = run.split_once('|') else {
        return;
    };
    let Some(world) = worlds::all().into_iter().find(|it| it.name == world) else {
        return;
    };
    let begin = Instant::now();
    let found = search(&worlds::task(&world), engine, run);
    let time = begin.elapsed().as_secs_f64();
    let cpu = cpu_seconds().unwrap_or(0.0) + found.other.cpu_seconds;
    let peak = peak_kib().unwrap_or(0) as f64 + found.other.peak_kib;
    println!("{} {} {time} {cpu} {peak}", found.states, found.transitions);
}

/// The size of the state space, and the resource usage of the peer process.
#[derive(Default)]
struct Size {
    states: usize,
    transitions: usize,
    other: Other,
}

/// The resource usage of the peer process.
#[derive(Default)]
struct Other {
    cpu_seconds: f64,
    peak_kib: f64,
}

fn search(task: &Task, engine: &str, run: &str) -> Size {
    let threads = if engine.contains("2 threads") { 2 } else { 1 };
    if engine.starts_with("stateright") {
        let checked = Product::new(&task.program, task.asked);
        let to_the_end = ExhaustiveModel::of(checked, Property::GrantOverlap);
        let checker = to_the_end.checker().threads(threads).spawn_bfs().join();
        return Size {
            states: checker.unique_state_count(),
            transitions: checker.state_count() - 1, // The initial state is generated too.
            ..Size::default()
        };
    }
    if engine == PLAIN {
        return explored(&Reference, task);
    }
    let reductions = if engine.ends_with("no reductions") {
        Reductions::NONE
    } else {
        Reductions::ALL
    };
    let fast = Fast {
        threads,
        reductions,
    };
    if engine == FAST_PROCESSES {
        return in_two_processes(&fast, task, run);
    }
    explored(&fast, task)
}

fn explored(engine: &impl Engine, task: &Task) -> Size {
    let outcome = engine.explore(task, &Limits::default());
    outcome.map_or(Size::default(), |outcome| Size {
        states: outcome.states,
        transitions: outcome.transitions,
        other: Other::default(),
    })
}

/// Searches with another process of this program, which this one starts.
fn in_two_processes(fast: &Fast, task: &Task, run: &str) -> Size {
    if let Ok(hosts) = std::env::var(PEER) {
        return together(fast, task, &hosts, 1).unwrap_or_default();
    }
    let Some((hosts, this)) = free_hosts().zip(std::env::current_exe().ok()) else {
        return Size::default();
    };
    let peer = Command::new(this)
        .env(CHILD, run)
        .env(PEER, &hosts)
        .stdout(Stdio::piped())
        .spawn();
    let mut size = together(fast, task, &hosts, 0).unwrap_or_default();
    if let Some(output) = peer.ok().and_then(|peer| peer.wait_with_output().ok()) {
        let text = String::from_utf8_lossy(&output.stdout).into_owned();
        let numbers: Vec<f64> = text
            .split_whitespace()
            .filter_map(|number| number.parse().ok())
            .collect();
        if let [_, _, _, cpu_seconds, peak_kib] = numbers[..] {
            size.other = Other {
                cpu_seconds,
                peak_kib,
            };
        }
    }
    size
}

/// A list of two hosts on this machine, on free ports.
fn free_hosts() -> Option<String> {
    let listen = || TcpListener::bind("127.0.0.1:0").ok();
    let listeners = (listen()?, listen()?);
    let port = |listener: &TcpListener| listener.local_addr().ok().map(|address| address.port());
    let (one, other) = (port(&listeners.0)?, port(&listeners.1)?);
    Some(format!("127.0.0.1:{one}\n127.0.0.1:{other}\n"))
}

fn together(fast: &Fast, task: &Task, hosts: &str, process: usize) -> Option<Size> {
    let limits = Limits {
        interrupt: Some(std::sync::Arc::default()),
        ..Limits::default()
    };
    let cluster = Cluster::from_list(hosts, process).ok()?;
    let team = cluster.meet(fast.threads, &limits, &|_| {}).ok()?;
    let outcome = fast.explore_together(task, &limits, &team).ok()?;
    let reports = team.reports();
    team.finish(reports.then_some(0)).ok()?;
    Some(Size {
        states: outcome.states,
        transitions: outcome.transitions,
        other: Other::default(),
    })
}

/// CPU time of this process, which varies less with load than wall time.
fn cpu_seconds() -> Option<f64> {
    let stat = std::fs::read_to_string("/proc/self/stat").ok()?;
    let fields: Vec<_> = stat.rsplit(')').next()?.split_whitespace().collect();
    let user: f64 = fields.get(11)?.parse().ok()?;
    let kernel: f64 = fields.get(12)?.parse().ok()?;
    Some((user + kernel) / 100.0)
}

/// Peak resident memory, in KiB.
fn peak_kib() -> Option<u64> {
    let status = std::fs::read_to_string("/proc/self/status").ok()?;
    let line = status.lines().find(|line| line.starts_with("VmHWM"))?;
    line.split_whitespace().nth(1)?.parse().ok()
}
