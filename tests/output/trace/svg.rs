//! SVG traces are well-formed XML, have a title and show names verbatim.

use std::sync::Arc;

use fencepost::schedule::ScheduleFile;
use fencepost_loader::Fencing;
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::Property;
use fencepost_trace::{StateDescription, Trace, describe_node, svg};

use super::fixtures::*;

/// The lines of text.
fn text_of(picture: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let lines = document.descendants().filter(|it| it.has_tag_name("text"));
    let text = |line: roxmltree::Node<'_, '_>| {
        let parts = line.descendants().filter(roxmltree::Node::is_text);
        parts.filter_map(|it| it.text()).collect()
    };
    lines.map(text).collect()
}

/// The shape of each figure with this attribute: its last element, without the position.
fn shapes(picture: &str, attribute: &str, value: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let figures = document.descendants();
    figures
        .filter(|it| it.attribute(attribute) == Some(value))
        .map(|it| {
            let path = it.last_child().and_then(|it| it.attribute("d"));
            let path = path.unwrap_or_default();
            path[path.find('m').unwrap_or(0)..].to_string()
        })
        .collect()
}

#[test]
fn the_violation_is_named_and_highlighted() {
    let picture = svg::draw(&violation(
        &study_guide(Fencing::Off),
        Property::StaleOverwrite,
    ));
    let texts = text_of(&picture).join("\n");
    for wanted in [
        "violates stale-overwrite",
        "paused",
        "A [0, 10)",
        "⋮ 7 ticks",
        "t=12",
    ] {
        assert!(texts.contains(wanted), "{wanted} in {texts}");
    }
    assert!(picture.contains("#c2001d"));
    assert!(picture.contains("role=\"img\"") && picture.contains("<title>"));
    assert!(!picture.contains("<script") && !picture.contains("<style"));
}

#[test]
#[ignore = "exhaustive"]
fn servers_that_behave_alike_share_a_lane() {
    let model = study_guide_with(&["lock.servers=51"]);
    let texts = text_of(&svg::draw(&violation(&model, Property::StaleOverwrite)));
    assert!(texts.iter().any(|text| text == "all 51"));
    let drifting = violation(&counters_that_drift(Fencing::On), Property::TokenOrder);
    let texts = text_of(&svg::draw(&drifting));
    assert!(texts.iter().any(|text| text == "2, 3"));
}

#[test]
fn the_initial_state_has_a_picture() {
    let trace = Trace::beginning(&checked(&study_guide(Fencing::On)));
    let texts = text_of(&svg::draw(&trace));
    assert!(texts.iter().any(|text| text == "nothing has happened yet"));
}

#[test]
fn a_loop_is_marked() {
    let texts = text_of(&svg::draw(&violation(
        &without_expiry(),
        Property::StuckLock,
    )));
    assert!(texts.iter().any(|text| text.ends_with("repeats for ever")));
}

#[test]
#[ignore = "exhaustive"]
fn messages_are_arrows_from_lane_to_lane() {
    let trace = violation(
        &of_catalogue("redis-single", "as-documented", &[]),
        Property::LostUpdate,
    );
    let picture = svg::draw(&trace);
    let sent = |seen: &Observation| matches!(seen, Observation::Sent { .. });
    let messages = trace.steps.iter().flat_map(|step| &step.seen);
    let requests = messages.filter(|seen| sent(seen)).count();
    let to_redis = shapes(&picture, "data-arrow", "request").len()
        + shapes(&picture, "data-arrow", "in flight").len();
    assert!(requests >= 4 && to_redis >= requests, "{requests}");
    assert!(shapes(&picture, "data-arrow", "answer").len() >= 4);
}

#[test]
fn refused_lost_and_crashed_have_different_marks() {
    let restart = of_catalogue("redlock", "forgetful-restart", &[]);
    let restart = svg::draw(&violation(&restart, Property::BeliefOverlap));
    let refused = shapes(&restart, "data-mark", "refused");
    let crashed = shapes(&restart, "data-mark", "crash or restart");
    // A and B are each refused once, and one server restarts.
    assert_eq!((refused.len(), crashed.len()), (2, 1));
    assert_eq!(shapes(&restart, "data-arrow", "lost or too late").len(), 0);

    let loss = of_catalogue("retried-unlock-deletes-the-next-lock", "as-reported", &[]);
    let loss = svg::draw(&violation(&loss, Property::DoubleGrant));
    let lost = shapes(&loss, "data-arrow", "lost or too late");
    assert_eq!(lost.len(), 1, "the answer to the first unlock");
    assert!(refused[0] != crashed[0] && refused[0] != lost[0] && crashed[0] != lost[0]);
}

#[test]
fn a_message_that_has_not_arrived_is_drawn_and_listed() {
    let model = checked(&of_catalogue("redlock", "forgetful-restart", &[]));
    let trace = Trace::of_choices(&model, &[0], None);
    let picture = svg::draw(&trace);
    assert_eq!(shapes(&picture, "data-arrow", "in flight").len(), 1);
    assert!(text_of(&picture).contains(&"all 3".to_string()));
    let state = StateDescription::new(&trace, &trace.initial, &trace.steps[0].after).to_string();
    assert!(
        state.contains("\nmessages in flight\n  A → redis 1-3  *set("),
        "{state}"
    );
    assert!(describe_node(&trace, &trace.initial).ends_with("no messages in flight\n"));
}

/// An overlap of leases depends on the acquisitions, but not on what a holder reads.
#[test]
fn steps_on_which_the_violation_does_not_depend_are_grey() {
    let model = of_catalogue("writer-beside-a-reader", "reported", &[]);
    let trace = violation(&model, Property::GrantOverlap);
    let sliced = svg::Diagram::of(&trace, Some(Property::GrantOverlap.into()), "").svg;
    // A grey row has no bold subject.
    assert!(sliced.contains(">A: reads "), "{sliced}");
    assert!(sliced.contains(">B:</tspan> "), "{sliced}");
    assert!(sliced.contains("does not depend"));
    assert!(!svg::draw(&trace).contains(">A: reads "));
}

/// A clock that runs at 3/2 shows 6 when 4 ticks have passed.
#[test]
fn drifting_clocks_are_shown_with_each_time() {
    let client = |name: &str| format!("[[client]]\nname = \"{name}\"\narrives = 0\nrounds = 9\n");
    let schedule = format!(
        "model = \"elected-by-a-faster-clock\"\nset = {{ speed = 3 }}\nuntil = 6\n\
         happens = [\"0 B's clock runs at 3/2\"]\n{}{}",
        client("A"),
        client("B")
    );
    let file = ScheduleFile::parse("clocks.toml", &schedule, None).expect("a schedule");
    let texts = text_of(&svg::draw(&file.run(&[]).expect("a run").trace));
    let tick = texts.iter().skip_while(|it| *it != "t=4");
    let mut tick = tick.take_while(|it| *it != "t=5");
    assert!(tick.any(|it| it == "B's clock shows 6"), "{texts:?}");
}

#[test]
fn names_are_escaped() {
    let name = "<b>&\"'\u{1}</b>";
    let mut model = study_guide(Fencing::Off);
    Arc::make_mut(&mut model.program).clients[0].name = name.to_string();
    let picture = svg::draw(&violation(&model, Property::StaleOverwrite));
    let shown = name.replace('\u{1}', "\u{fffd}");
    assert!(text_of(&picture).iter().any(|it| it.starts_with(&shown)));
    assert!(!picture.contains("<b>"));
}
