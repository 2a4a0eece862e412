//! Times `fencepost-actors` on locks with real durations, and beside stateright's `ActorModel`.
//! Each case is a process of its own. An argument selects the cases whose command contains it.
//! Needs Linux.
//!
//! The argument `untimed` selects the comparison with `ActorModel`, which is compiled as part of
//! this package. Add `--config profile.release.package.fencepost.opt-level=3`, so that both are
//! optimised alike.

#![allow(clippy::print_stdout, reason = "prints a table")]

use std::borrow::Cow;
use std::error::Error;
use std::process::Command;
use std::{env, fs};

use fencepost_actors::System;
use fencepost_test_support::process::processor_seconds;
use stateright::actor::{Actor, ActorModel, Id, Network, Out, model_peers};
use stateright::{Checker, Expectation, Model};

use figures::{count, median, rounded};

#[allow(unused, reason = "its tests do not run here")]
#[path = "../examples/actor_lock.rs"]
mod actor_lock;
#[allow(unused, reason = "likewise")]
#[path = "../crates/actors/examples/election.rs"]
mod election;
mod figures;
#[path = "../crates/actors/tests/actors/protocols/mod.rs"]
mod protocols;

type Fallible<T> = Result<T, Box<dyn Error>>;

/// Names the system that a child process checks.
const SYSTEM: &str = "FENCEPOST_BENCH_SYSTEM";
/// The command stops this case soon after its counterexample, and leaves the other properties unknown.
const DEEP_FAILURE: &str = "actor_lock --study-guide --fencing reads --attempts 2";

struct Case {
    name: &'static str,
    /// A system of [`check`], and its options.
    command: &'static str,
    expected: &'static str,
}

const fn passes(name: &'static str, command: &'static str) -> Case {
    Case {
        name,
        command,
        expected: "Passed",
    }
}

const fn fails(name: &'static str, command: &'static str) -> Case {
    Case {
        name,
        command,
        expected: "FAILED",
    }
}

const CASES: [Case; 17] = [
    passes("Leader election, renewal deadline of 10 s", "election"),
    passes("The same, in ticks of 1 ms", "election --tick 1ms"),
    passes("The same, with a drift of 1%", "election --drift 1"),
    passes(
        "Leader election, renewal deadline of 14.9 s",
        "election --renew-deadline 14900ms",
    ),
    fails(
        "Leader election, renewal deadline of 16 s",
        "election --renew-deadline 16s",
    ),
    passes("Raft leader with a read lease, 3 peers", "stepdown"),
    fails(
        "Leader that works on after its lease, 3 candidates",
        "shutdown",
    ),
    passes("Lock with a heartbeat, 3 servers", "refresh-fix"),
    fails("The same, if the heartbeat extends nothing", "refresh-bug"),
    passes("Redlock, 5 servers", "redlock"),
    passes("Majority vote without a clock, 4 voters", "untimed"),
    fails(
        "The README's lock, `--fencing off`",
        "actor_lock --study-guide --fencing off",
    ),
    fails(
        "The README's lock, `--fencing on`",
        "actor_lock --study-guide --fencing on",
    ),
    passes(
        "The README's lock, `--fencing reads`",
        "actor_lock --study-guide --fencing reads",
    ),
    passes(
        "`--fencing reads`, without reductions",
        "actor_lock --study-guide --fencing reads --no-reductions",
    ),
    passes(
        "`--fencing reads`, with 2 attempts and 2 servers",
        "actor_lock --study-guide --fencing reads --attempts 2 --servers 2",
    ),
    fails(
        "`--fencing reads`, with 2 attempts and 5 servers",
        DEEP_FAILURE,
    ),
];
const UNREDUCED: Case = passes(
    "Majority vote, without reductions",
    "untimed --no-reductions",
);
const ACTOR_MODEL: Case = passes("Majority vote, as an `ActorModel`", "untimed-ActorModel");

/// A proposer asks all others for their votes, and announces a majority.
#[derive(Clone)]
struct Voter;

const VOTERS: usize = 4;
const PROPOSERS: usize = 3;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Ask,
    Vote(bool),
    Won,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct Votes {
    given_to: Option<Id>,
    received: usize,
    winner: Option<Id>,
}

impl Actor for Voter {
    type Msg = Msg;
    type State = Votes;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> Votes {
        if usize::from(id) < PROPOSERS {
            o.broadcast(&model_peers(id.into(), VOTERS), &Msg::Ask);
        }
        Votes::default()
    }

    fn on_msg(&self, id: Id, votes: &mut Cow<Votes>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let votes = votes.to_mut();
        match msg {
            Msg::Ask => o.send(src, Msg::Vote(*votes.given_to.get_or_insert(src) == src)),
            Msg::Vote(is_given) => {
                votes.received += usize::from(is_given);
                if 2 * votes.received > VOTERS {
                    o.broadcast(&model_peers(id.into(), VOTERS), &Msg::Won);
                }
            }
            Msg::Won => votes.winner = Some(src),
        }
    }
}

fn check(system: &str) -> Fallible<()> {
    let voters = vec![Voter; VOTERS];
    match system {
        "election" => _ = election::main(),
        "actor_lock" => _ = actor_lock::main()?,
        "refresh-bug" => _ = protocols::refresh::system(false).main(),
        "refresh-fix" => _ = protocols::refresh::system(true).main(),
        "redlock" => _ = protocols::majority::system(5, true).main(),
        "stepdown" => _ = protocols::stepdown::system(9000).main(),
        "shutdown" => _ = protocols::shutdown::system(3).main(),
        "untimed" => {
            _ = System::untimed()
                .actors(voters)
                .invariant("true", |_| true)
                .main();
        }
        "untimed-ActorModel" => {
            let model = ActorModel::new((), ())
                .actors(voters)
                .init_network(Network::new_ordered([]))
                .property(Expectation::Always, "true", |_, _| true);
            let checker = model.checker().spawn_bfs().join();
            checker.assert_properties();
            println!("Passed after {} states", checker.unique_state_count());
        }
        _ => return Err(format!("there is no system {system}").into()),
    }
    print!("{}", fs::read_to_string("/proc/self/status")?);
    Ok(())
}

/// Prints a row, and returns its processor seconds.
fn measure(case: &Case) -> Fallible<f64> {
    let Case { name, expected, .. } = case;
    let (system, options) = case.command.split_once(' ').unwrap_or((case.command, ""));
    let mut command = Command::new(env::current_exe()?);
    command
        .env(SYSTEM, system)
        .arg("check")
        .args(options.split_whitespace());
    let (seconds, output) = processor_seconds(&mut command)?;
    let number_after = |start: &str| {
        let rest = output.lines().find_map(|line| line.strip_prefix(start))?;
        rest.split_whitespace().next()?.parse::<u64>().ok()
    };
    let is_decided = case.command == DEEP_FAILURE || !output.contains("unknown");
    let states = number_after(&format!("{expected} after")).filter(|_| is_decided);
    let (Some(states), Some(kilobytes)) = (states, number_after("VmHWM:")) else {
        return Err(format!("{name} has the wrong result:\n{output}").into());
    };
    println!(
        "| {name} | {expected} | {} | {} | {} |",
        count(states),
        rounded(seconds),
        kilobytes * 1024 / 1_000_000
    );
    Ok(seconds)
}

fn main() -> Fallible<()> {
    if let Ok(system) = env::var(SYSTEM) {
        return check(&system);
    }
    let filter = env::args()
        .skip(1)
        .find(|argument| argument != "--bench")
        .unwrap_or_default();
    println!("\n| System | Result | States | Processor seconds | MB |\n|---|---|--:|--:|--:|");
    for case in CASES.iter().filter(|case| case.command.contains(&filter)) {
        measure(case)?;
    }
    if filter == "untimed" {
        let mut ratios = [0.0; 3];
        for ratio in &mut ratios {
            *ratio = measure(&UNREDUCED)? / measure(&ACTOR_MODEL)?;
        }
        let ratio = median(&ratios, |ratio| *ratio);
        println!("\nWithout a clock, Fencepost takes {ratio:.2} times as long as `ActorModel`.");
    }
    Ok(())
}
