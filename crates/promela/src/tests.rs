//! The text, and what SPIN counts of it.

use std::collections::BTreeSet;
use std::process::Command;
use std::sync::Arc;

use fencepost_language::program::Program;
use fencepost_search::{Engine, Limits, Reference, Task};
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::property::{Property, PropertySet};
use fencepost_test_support::random_program;
use fencepost_test_support::rng::{each_seed, seeds};
use fencepost_test_support::study_guide::{Fencing, program as guide};

use super::{Head, promela};

/// What a search found.
#[derive(Debug, PartialEq, Eq)]
struct Counted {
    states: u64,
    transitions: u64,
    violated: BTreeSet<&'static str>,
}

/// Walks the interpreter.
fn walked(program: &Program, asked: PropertySet, most: usize) -> Result<Option<Counted>, String> {
    let task = Task {
        program: Arc::new(program.clone()),
        asked,
    };
    let limits = Limits {
        states: Some(most),
        ..Limits::default()
    };
    let outcome = Reference
        .explore(&task, &limits)
        .map_err(|failure| failure.to_string())?;
    if outcome.lagged.is_some() {
        return Err("it lags".to_owned());
    }
    // The export has no guards for these.
    if outcome.has_met(Cutoff::InstantRange) || outcome.has_met(Cutoff::NoticeQueue) {
        return Ok(None);
    }
    let violated = outcome
        .violations
        .keys()
        .filter(|property| !property.is_about_loops());
    Ok(outcome.cut_off.is_none().then(|| Counted {
        states: outcome.states as u64,
        transitions: outcome.transitions as u64,
        violated: violated.map(|property| property.name()).collect(),
    }))
}

fn run(command: &mut Command) -> String {
    let output = command.output().expect("spin and cc are installed");
    let text = String::from_utf8_lossy(&output.stdout).into_owned()
        + &String::from_utf8_lossy(&output.stderr);
    assert!(output.status.success(), "{command:?}: {text}");
    text
}

/// What SPIN counts, or what the model does wrong.
fn spin(text: &str) -> Result<Counted, String> {
    let directory = tempfile::tempdir().expect("a directory");
    let place = directory.path();
    std::fs::write(place.join("model.pml"), text).expect("a file");
    run(Command::new("spin")
        .args(["-o2", "-o3", "-a", "model.pml"])
        .current_dir(place));
    let options = [
        "-O0",
        "-DSAFETY",
        "-DNOREDUCE",
        "-DPRINTF",
        "-o",
        "pan",
        "pan.c",
    ];
    run(Command::new("cc").args(options).current_dir(place));
    let said = run(Command::new("./pan")
        .args(["-m1000000", "-w22"])
        .current_dir(place));
    if said.contains("errors: 1") {
        return Err(said);
    }
    let number = |words: &str| -> u64 {
        let line = said
            .lines()
            .find(|line| line.contains(words))
            .unwrap_or_else(|| panic!("{said}"));
        let number = line.split_whitespace().next().unwrap_or_default();
        number.parse().unwrap_or_else(|_| panic!("{line}"))
    };
    let violated = said
        .lines()
        .filter_map(|line| line.strip_prefix("violated: "));
    let violated = violated.filter_map(|name| Property::from_name(name.trim()));
    Ok(Counted {
        states: number("states, stored"),
        transitions: number("transitions (= stored+matched)") - 1,
        violated: violated.map(Property::name).collect(),
    })
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_the_study_guide() {
    for (fencing, name) in [
        (Fencing::Off, "off"),
        (Fencing::On, "on"),
        (Fencing::Reads, "reads"),
    ] {
        let program = guide(2, 1, 10, fencing);
        let text = promela(&program, six(), &Head::default()).expect("it can be exported");
        let ours = walked(&program, six(), 1_000_000)
            .expect("no error")
            .expect("it ends");
        assert_eq!(spin(&text), Ok(ours), "{name}");
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_random_programs() {
    let asked: PropertySet = Property::ALL.into_iter().collect();
    let results = each_seed(seeds(0, 100), |seed| {
        let program = random_program::program(seed);
        let Ok(text) = promela(&program, asked, &Head::default()) else {
            return Ok(false);
        };
        let Some(ours) = walked(&program, asked, 20_000).transpose() else {
            return Ok(false);
        };
        let theirs = spin(&text);
        let agree = match (&ours, &theirs) {
            (Err(_), Err(_)) => true,
            // In SPIN, exceeding a bound is a transition to one extra state.
            (Ok(ours), Ok(theirs)) if text.contains("cut_off_") => {
                theirs.violated == ours.violated
                    && (ours.states..=ours.states + 1).contains(&theirs.states)
            }
            _ => ours == theirs,
        };
        match agree {
            true => Ok(ours.is_ok()),
            false => Err(format!(
                "interpreter {ours:?}, SPIN {theirs:?}\n{}",
                random_program::show(&program)
            )),
        }
    });
    // The export does not support most of the faults that random programs have.
    let compared = results.iter().filter(|compared| **compared).count();
    assert!(10 * compared > results.len(), "only {compared} compared");
}

/// The properties whose counts are known: those that speak of grants and of the stored value.
fn six() -> PropertySet {
    [
        Property::GrantOverlap,
        Property::DoubleGrant,
        Property::TokenOrder,
        Property::StaleOverwrite,
        Property::LostUpdate,
        Property::FalseRejection,
    ]
    .into_iter()
    .collect()
}
