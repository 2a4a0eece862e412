//! Replaying a path recovers its ticks, tokens, values and event descriptions.

use fencepost_language::program::{ClientId, ThreadId};
use fencepost_loader::{Fencing, Model};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::Property;
use fencepost_trace::{Trace, describe_event, describe_node, timeline};

use super::fixtures::*;

/// A path on which only A runs, for `rounds` rounds at one step per tick.
fn rounds_of_a(model: &Model, rounds: usize, steps: usize) -> Trace {
    let act = Event::Act {
        thread: ThreadId(0),
        choices: Default::default(),
    };
    let tick = [act, Event::Tick];
    let events: Vec<_> = tick
        .iter()
        .cycle()
        .take(2 * rounds * steps)
        .cloned()
        .collect();
    Trace::replay(&checked(model), &events, None).expect("A can do that")
}

#[test]
fn replay_is_deterministic() {
    let model = study_guide(Fencing::On);
    let found = counterexample(&model, Property::LostUpdate).expect("fencing does not prevent it");
    let replay = || Trace::of_choices(&checked(&model), &found.choices, found.loop_from);
    assert_eq!(
        format!("{:?}", replay().steps),
        format!("{:?}", replay().steps)
    );
}

#[test]
fn the_study_guide_run_has_its_times_tokens_and_values() {
    let trace = violation(&study_guide(Fencing::Off), Property::StaleOverwrite);
    let leases: Vec<_> = trace
        .leases
        .iter()
        .filter(|lease| lease.server == 0)
        .map(|lease| (lease.client, lease.start, lease.end))
        .collect();
    assert_eq!(
        leases,
        [(ClientId(0), 0, Some(10)), (ClientId(1), 10, Some(20))]
    );
    let last = trace.steps.last().expect("there are steps");
    let value = trace.show(&last.after.values[0]);
    assert_eq!((last.tick, value), (12, "'A'".to_string()));
    assert_eq!(trace.faults().to_string(), "1 pause");
}

#[test]
fn a_release_truncates_the_lease_of_its_own_client() {
    let trace = rounds_of_a(&study_guide(Fencing::Off), 1, 4);
    assert!(trace.leases.iter().all(|lease| lease.end == Some(3)));
    assert!(trace.leases.iter().all(|lease| lease.promised == Some(10)));
}

#[test]
#[ignore = "slow"]
fn faults_are_summarised_in_one_phrase() {
    let drifting = violation(&counters_that_drift(Fencing::On), Property::StaleOverwrite);
    assert_eq!(
        drifting.faults().to_string(),
        "1 pause and 2 attempts that reached only some servers"
    );
    let none = rounds_of_a(&study_guide(Fencing::Off), 1, 4);
    assert_eq!(none.faults().to_string(), "no fault");
}

#[test]
fn a_second_write_appends_to_the_first() {
    let program = r#""acquire", "read", "write", "write", "release""#;
    let trace = rounds_of_a(&with_program(Fencing::Off, program), 1, 4);
    let last = trace.steps.last().expect("there are steps");
    assert_eq!(trace.show(&last.after.values[0]), "'AA'");
}

#[test]
fn long_names_are_joined_and_long_values_are_abridged() {
    let mut model = study_guide(Fencing::Off);
    std::sync::Arc::make_mut(&mut model.program).clients[ClientId(0)].name = "w1".to_string();
    let trace = rounds_of_a(&model, 2, 4);
    assert_eq!(
        trace.show(&[ClientId(0), ClientId(1), ClientId(0)]),
        "'w1+B+w1'"
    );
    assert_eq!(trace.show(&[]), "''");
    let long = rounds_of_a(&model, 14, 4);
    let text = timeline::draw(&long, Property::StaleOverwrite, timeline::Style::default());
    assert!(text.contains("(14 appended)"), "{text}");
    assert!(text.contains("…:"), "{text}");
}

#[test]
fn events_are_described() {
    let trace = violation(&study_guide(Fencing::Off), Property::StaleOverwrite);
    insta::assert_snapshot!(sentences(&trace));
}

#[test]
fn refusals_and_partial_attempts_are_described() {
    let trace = violation(&counters_that_drift(Fencing::On), Property::FalseRejection);
    insta::assert_snapshot!(sentences(&trace));
}

fn sentences(trace: &Trace) -> String {
    let sentence = |position: usize| describe_event(trace, position);
    (0..trace.steps.len())
        .map(|position| sentence(position) + "\n")
        .collect()
}

#[test]
fn a_state_is_described_as_a_table() {
    let drifting = violation(&counters_that_drift(Fencing::On), Property::StaleOverwrite);
    let last = drifting.steps.last().expect("there are steps");
    let first = describe_node(&drifting, &drifting.initial);
    let last = describe_node(&drifting, &last.after);
    insta::assert_snapshot!(format!("{first}\n{last}"));
}

#[test]
fn colour_adds_only_escape_sequences() {
    let trace = violation(&study_guide(Fencing::On), Property::LostUpdate);
    let plain = timeline::Style::default();
    let colored = timeline::Style {
        color: true,
        ..plain
    };
    let text = timeline::draw(&trace, Property::LostUpdate, colored);
    assert!(text.contains("\u{1b}["));
    let stripped = anstream::adapter::strip_str(&text).to_string();
    assert_eq!(
        stripped,
        timeline::draw(&trace, Property::LostUpdate, plain)
    );
}
