//! SVG traces are well-formed XML, have a title and show names verbatim.

use std::sync::Arc;

use fencepost::schedule::ScheduleFile;
use fencepost_loader::Fencing;
use fencepost_semantics::interpreter::Observation;
use fencepost_semantics::property::Property;
use fencepost_trace::{Trace, svg};

use super::fixtures::*;

fn text_of(picture: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let texts = document.descendants().filter_map(|node| node.text());
    texts.map(String::from).collect()
}

#[test]
fn the_violation_is_named_and_highlighted() {
    let picture = svg::draw(&violation(
        &study_guide(Fencing::Off),
        Property::StaleOverwrite,
    ));
    let texts = text_of(&picture);
    for wanted in [
        "stale overwrite",
        "zzz",
        "A [0, 10) token 1",
        "⋮ 7 ticks",
        "t=12",
    ] {
        assert!(
            texts.iter().any(|text| text == wanted),
            "{wanted} in {texts:?}"
        );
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
    assert!(texts.iter().any(|text| text == "All 51 servers"));
    let drifting = violation(&counters_that_drift(Fencing::On), Property::TokenOrder);
    let texts = text_of(&svg::draw(&drifting));
    assert!(texts.iter().any(|text| text == "Servers 2, 3 of 3"));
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
    assert!(texts.iter().any(|text| text == "repeats for ever"));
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
    // Requests and replies have an arrowhead each, and replies are dashed.
    let heads = picture.matches("<path d=\"M").count();
    let answers = picture
        .matches("stroke-width=\"1.2\" stroke-dasharray")
        .count();
    assert!(answers >= 4, "{answers} answers");
    assert_eq!(heads, requests + answers);
}

/// B's request to set the key comes when A has it.
#[test]
fn a_message_that_is_refused_ends_in_a_cross() {
    let text = include_str!("../../cli/released/format-2/models/redis-single.toml");
    let model = model(&text.replace("compare        = true", "compare = false"));
    let picture = svg::draw(&violation(&model, Property::ForeignRelease));
    let strokes = picture.matches("stroke-width=\"2\"/>").count();
    assert_eq!(strokes, 4, "a cross at the server and one at the client");
    let texts = text_of(&picture);
    for lane in ["Redis", "Store"] {
        assert!(texts.iter().any(|text| text == lane), "{lane} in {texts:?}");
    }
}

/// A clock that runs at 3/2 shows 6 when 4 ticks have passed.
#[test]
fn drifting_clocks_are_shown_below_the_time() {
    let client = |name: &str| format!("[[client]]\nname = \"{name}\"\narrives = 0\nrounds = 9\n");
    let schedule = format!(
        "model = \"elected-by-a-faster-clock\"\nset = {{ speed = 3 }}\nuntil = 6\n\
         happens = [\"0 B's clock runs at 3/2\"]\n{}{}",
        client("A"),
        client("B")
    );
    let file = ScheduleFile::parse("clocks.toml", &schedule, None).expect("a schedule");
    let mut texts = text_of(&svg::draw(&file.run(&[]).expect("a run").trace));
    texts.dedup(); // Each stands on a border of itself.
    let time = texts.iter().position(|text| text == "t=4").expect("a tick");
    assert_eq!(texts[time + 1], "B 6", "{texts:?}");
}

#[test]
fn names_are_escaped() {
    let name = "<b>&\"'\u{1}</b>";
    let mut model = study_guide(Fencing::Off);
    Arc::make_mut(&mut model.program).clients[0].name = name.to_string();
    let picture = svg::draw(&violation(&model, Property::StaleOverwrite));
    let shown = name.replace('\u{1}', "\u{fffd}");
    assert!(text_of(&picture).contains(&shown));
    assert!(!picture.contains("<b>"));
}
