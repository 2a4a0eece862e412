//! The strip above a drawing: what it shows, its scale and its colours.

use fencepost_loader::{Fencing, Model};
use fencepost_semantics::property::Property;
use fencepost_trace::Trace;
use fencepost_trace::svg::Drawing;
use roxmltree::{Document, Node};

use super::fixtures::*;

const RED: &str = "#c2001d";

fn strip(model: &Model, property: Property) -> String {
    let trace = violation(model, property);
    let drawing = Drawing::new(&trace, Some(property.into()), &[]);
    drawing.strip("", 690.0).expect("a strip")
}

/// The x range of a polygon or rectangle.
fn x_range(shape: Node<'_, '_>) -> (f64, f64) {
    let number = |text: &str| text.parse::<f64>().expect("a number");
    match shape.attribute("points") {
        Some(points) => {
            let all = Vec::from_iter(points.split([' ', ',']).step_by(2).map(number));
            (all[0], all.iter().copied().fold(0.0, f64::max))
        }
        None => {
            let [x, width] = ["x", "width"].map(|it| number(shape.attribute(it).expect(it)));
            (x, x + width)
        }
    }
}

/// The x range of an owner's only bar or mark of this name.
fn place(strip: &str, owner: &str, name: &str) -> (f64, f64) {
    let document = Document::parse(strip).expect("XML");
    let groups = document.descendants();
    let own = groups.filter(|it| it.attribute("data-owner") == Some(owner));
    let named = own.flat_map(|it| it.children());
    let named = named.filter(|it| it.attributes().any(|it| it.value() == name));
    let places = Vec::from_iter(named.filter_map(|it| it.first_child()).map(x_range));
    assert_eq!(places.len(), 1, "{owner}'s {name} in {strip}");
    places[0]
}

fn assert_close(one: f64, other: f64) {
    assert!((one - other).abs() < 0.5, "{one} and {other}");
}

/// A's lease lasts from tick 0 to 10, and its pause from 2 to 12. Then B writes, and then A.
#[test]
fn ticks_are_to_scale_and_simultaneous_writes_keep_their_order() {
    let strip = strip(&study_guide(Fencing::Off), Property::StaleOverwrite);
    let [first, second] = ["A", "B"].map(|it| place(&strip, it, "lease on a quorum"));
    let (pause, tick) = (place(&strip, "A", "paused"), (first.1 - first.0) / 10.0);
    assert_close(pause.0, first.0 + 2.0 * tick);
    assert_close(pause.1, first.0 + 12.0 * tick);
    assert_close(second.0, first.1);
    assert!(place(&strip, "B", "write").1 < place(&strip, "A", "write").0);
    assert_eq!(strip.matches("data-break").count(), 1);
    for text in [
        "not to scale",
        "paused, 10 ticks",
        "violates stale-overwrite",
    ] {
        assert!(strip.contains(text), "{text} in {strip}");
    }
    let writes = strip.split("data-event=\"write\"").skip(1);
    let is_red = |it: &str| it.split("</g>").next().is_some_and(|it| it.contains(RED));
    assert_eq!(Vec::from_iter(writes.map(is_red)), [true, false]);
}

#[test]
fn with_the_fix_nothing_is_red() {
    let found = counterexample(&study_guide(Fencing::Off), Property::StaleOverwrite);
    let choices = found.expect("a counterexample").choices;
    let trace = Trace::of_choices(&checked(&study_guide(Fencing::On)), &choices, None);
    let notes = [Property::BeliefOverlap.into()];
    let drawing = Drawing::new(&trace, None, &notes);
    let (strip, diagram) = (
        drawing.strip("", 380.0).unwrap(),
        drawing.diagram("", 380.0).svg,
    );
    assert!(strip.contains("s write is refused") && diagram.contains("tolerated: belief-overlap"));
    assert!(!strip.contains(RED) && !diagram.contains(RED));
    let required = Drawing::new(&trace, None, &[]);
    assert!(required.strip("", 380.0).unwrap().contains(RED));
}

/// A has two of three servers, until one of them restarts.
#[test]
fn a_quorum_ends_when_a_server_forgets_its_lease() {
    let model = of_catalogue("redlock", "forgetful-restart", &[]);
    let strip = strip(&model, Property::BeliefOverlap);
    let [first, second] = ["A", "B"].map(|it| place(&strip, it, "lease on a quorum"));
    let promise = place(&strip, "A", "lease dropped early");
    assert_close(promise.0, first.1);
    assert!(first.1 < second.0 && second.0 < promise.1);
    assert_eq!(strip.matches("data-event=\"restart\"").count(), 1);
}

/// The lock is a timer of 6 s, and a client acts as holder for 8 s.
#[test]
fn a_lock_without_grants_has_holders_and_no_leases() {
    let text = "name = \"timer\"\n[time]\nstep = \"1ms\"\n[service.lock]\ncode = '''\nstate\n  busy: timer\n\
                operation take\n  refuse unless busy is over\n  start busy for 6s\n'''\n\
                [client.host]\ncopies = 2\ncode = '''\nwait any\ntake: if not lock.take\n        stop\n\
                hold\nwait 8s\ndrop\nstop\n'''\n";
    let strip = strip(&model(text), Property::BeliefOverlap);
    let [first, second] = ["A", "B"].map(|it| place(&strip, it, "believes it holds the lock"));
    assert!(second.0 - first.0 > 500.0 && second.0 < first.1);
    assert!(strip.contains(">6 s<") && !strip.contains("data-period=\"lease"));
    assert!(!strip.contains("not to scale"));
}

#[test]
fn a_loop_and_what_holds_in_it_have_no_end() {
    let strip = strip(&without_expiry(), Property::StuckLock);
    let (cycle, pause) = (
        place(&strip, "", "repeats forever"),
        place(&strip, "A", "paused"),
    );
    assert!(pause.0 <= cycle.0);
    assert!(
        strip.contains("data-owner=\"B\"") && strip.contains("asks for the lock"),
        "{strip}"
    );
    assert_close(pause.1, cycle.1);
    assert!(!strip.contains("paused, "), "it has no duration");
}

#[test]
fn the_initial_state_has_no_strip() {
    let trace = Trace::beginning(&checked(&study_guide(Fencing::On)));
    assert_eq!(Drawing::new(&trace, None, &[]).strip("", 380.0), None);
}
