//! The searches in Rust. Each runs in a child process of the benchmark, since peak memory is measured per process.

use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;
use std::time::Duration;

use fencepost::search::Fast;
use fencepost::search::{Engine as _, Outcome, explore};
use fencepost_search::fast::Reductions;
use fencepost_search::parallel::cluster::Cluster;
use fencepost_search::stateright_bfs::ExhaustiveModel;
use fencepost_search::{Limits, Task};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;
use stateright::{Checker, Model};

use crate::Fallible;
use crate::models::{Configuration, safety};
use crate::process::{Run, measure};

/// The first argument of a child process.
pub(crate) const COMMAND: &str = "child";

/// stateright is stopped after this many transitions.
const STATERIGHT_TRANSITIONS: usize = 2_000_000;

/// The time allowed for [`Engine::Check`].
const TIMEOUT: Duration = Duration::from_secs(60);

/// Unless stated otherwise, a search is for the [`safety`] properties, on one thread and without reductions.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Engine {
    OneThread,
    TwoThreads,
    TwoProcesses,
    /// Two independent searches at the same time, to show what the second core adds.
    TwoCopies,
    Stateright,
    /// Every property, with its counterexample.
    AllProperties,
    /// Likewise, but as the command does it: with reductions, on two threads.
    Check,
}

impl Engine {
    const ALL: [Engine; 7] = [
        Engine::OneThread,
        Engine::TwoThreads,
        Engine::TwoProcesses,
        Engine::TwoCopies,
        Engine::Stateright,
        Engine::AllProperties,
        Engine::Check,
    ];

    pub(crate) fn run(self, model: Configuration) -> Fallible<Run> {
        let count = if matches!(self, Engine::TwoProcesses | Engine::TwoCopies) {
            2
        } else {
            1
        };
        let (this, hosts) = (std::env::current_exe()?, free_hosts()?);
        let child = |process: usize| {
            let mut command = Command::new(&this);
            command.args([
                COMMAND,
                &format!("{self:?}"),
                model.0,
                &hosts,
                &process.to_string(),
            ]);
            command
        };
        Ok(measure(&mut (0..count).map(child).collect::<Vec<_>>())?.0)
    }
}

/// A list of two hosts on this machine, on free ports.
fn free_hosts() -> Fallible<String> {
    let listeners = [
        TcpListener::bind("127.0.0.1:0")?,
        TcpListener::bind("127.0.0.1:0")?,
    ];
    Ok(format!(
        "{}\n{}\n",
        listeners[0].local_addr()?,
        listeners[1].local_addr()?
    ))
}

pub(crate) fn main(arguments: &[String]) -> Fallible<()> {
    let [engine, model, hosts, process] = arguments else {
        return Err("a child process takes four arguments".into());
    };
    let engine = Engine::ALL
        .into_iter()
        .find(|it| format!("{it:?}") == *engine);
    let model = Configuration(model).load()?;
    let task = Task {
        program: Arc::clone(&model.program),
        asked: safety(),
    };
    let all = Property::ALL
        .into_iter()
        .filter(|it| model.not_asked(*it).is_none());
    let fast = |threads, reductions| Fast {
        threads,
        reductions,
    };
    let unlimited = Limits::default();
    let outcome = match engine.ok_or("unknown engine")? {
        Engine::OneThread | Engine::TwoCopies => {
            fast(1, Reductions::NONE).explore(&task, &unlimited)?
        }
        Engine::TwoThreads => fast(2, Reductions::NONE).explore(&task, &unlimited)?,
        Engine::TwoProcesses => {
            let limits = Limits {
                interrupt: Some(Arc::default()),
                ..unlimited
            };
            let session = Cluster::from_list(hosts, process.parse()?)?.meet(1, &limits, &|_| {})?;
            let outcome = fast(1, Reductions::NONE).explore_together(&task, &limits, &session)?;
            let reports = session.reports();
            session.finish(reports.then_some(0))?;
            if !reports {
                return Ok(());
            }
            outcome
        }
        Engine::Stateright => {
            let product = Product::new(&task.program, task.asked);
            let checker = ExhaustiveModel::of(product, Property::GrantOverlap).checker();
            let checker = checker
                .target_state_count(STATERIGHT_TRANSITIONS)
                .spawn_bfs()
                .join();
            Outcome {
                states: checker.unique_state_count(),
                ..Outcome::default()
            }
        }
        Engine::AllProperties => explore(
            &fast(1, Reductions::NONE),
            &model,
            all.collect(),
            &unlimited,
        )?,
        Engine::Check => {
            let limits = Limits {
                time: Some(TIMEOUT),
                ..unlimited
            };
            explore(&fast(2, Reductions::ALL), &model, all.collect(), &limits)?
        }
    };
    println!("{} states, stored", outcome.states);
    if outcome.cut_off.is_some() {
        println!("Search not completed");
    }
    Ok(())
}
