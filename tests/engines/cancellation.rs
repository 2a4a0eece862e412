//! Limits hold inside a single step. These searches would otherwise not finish.

use std::sync::Arc;
use std::time::Duration;

use fencepost_search::{
    Engine, Fast, Findings, Limit, Limits, Plain, StaterightBfs, Undecided, Verdict,
};

use crate::common::{asked_of, model, search};

/// A model whose only step has `2^choices` outcomes.
fn wide(choices: usize) -> String {
    let choices = "  either\n    n = 1\n  or\n    n = 2\n".repeat(choices);
    format!(
        "name = 'wide'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  n: 0..3\n\
         operation acquire\n  refuse unless n is 0\n{choices}  owner = caller for 3\n'''\n\
         [client.worker]\ncopies = 2\ncode = 'acquire: lock.acquire'\n"
    )
}

fn assert_unknown(outcome: &Findings, limit: Limit) {
    assert!(!outcome.asked.is_empty());
    for property in outcome.asked.iter() {
        assert_eq!(
            outcome.verdict(property, &[]),
            Verdict::Unknown(Undecided::Limit(limit))
        );
    }
}

fn assert_all_stop(limits: &Limits, limit: Limit) {
    let model = model(&wide(40));
    let parallel = Fast {
        threads: 2,
        ..Fast::default()
    };
    let engines: [&dyn Engine; 4] = [
        &Plain,
        &StaterightBfs { threads: 2 },
        &Fast::default(),
        &parallel,
    ];
    for engine in engines {
        assert_unknown(
            &search(engine, &model, asked_of(&model), limits).unwrap(),
            limit,
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_timeout_ends_a_step() {
    let time = Duration::from_millis(300);
    assert_all_stop(
        &Limits {
            time: Some(time),
            ..Limits::default()
        },
        Limit::Time(time),
    );
}

#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn an_interrupt_ends_a_step() {
    use crate::process::{command, shows, signal, wait, wait_until_searching};

    let directory = tempfile::tempdir().unwrap();
    std::fs::write(directory.path().join("wide.toml"), wide(40)).unwrap();
    for (engine, threads) in [
        ("plain", "1"),
        ("stateright", "2"),
        ("fast", "1"),
        ("fast", "2"),
    ] {
        let mut check = command(&[
            "check",
            "wide.toml",
            "--engine",
            engine,
            "--threads",
            threads,
        ]);
        let mut child = check
            .current_dir(&directory)
            .stdout(std::process::Stdio::piped())
            .spawn()
            .unwrap();
        wait_until_searching(&mut child);
        signal(&child, "-INT");
        shows(&wait(child), 3, &["an interruption"]);
    }
}

#[test]
fn an_interrupt_before_the_search_leaves_all_verdicts_unknown() {
    let interrupt = Some(Arc::new(true.into()));
    assert_all_stop(
        &Limits {
            interrupt,
            ..Limits::default()
        },
        Limit::Interrupted,
    );
}

#[test]
#[ignore = "slow"]
fn a_memory_limit_ends_a_step() {
    assert_all_stop(
        &Limits {
            memory: Some(1),
            ..Limits::default()
        },
        Limit::Memory(1),
    );
}

#[test]
#[ignore = "slow"]
fn a_step_too_wide_for_the_transition_cache_is_still_explored() {
    let model = model(&wide(16));
    let outcome = search(
        &Fast::default(),
        &model,
        asked_of(&model),
        &Limits::default(),
    )
    .unwrap();
    assert!(outcome.limit().is_none() && outcome.violations.is_empty());
    assert!(
        outcome.statistics.transitions > 2 << 16,
        "each client can be first"
    );
}
