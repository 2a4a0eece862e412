//! SVG traces are well-formed XML, have a title and show names verbatim, with tokens, threads and timers.

use std::sync::Arc;

use fencepost_language::program::{ClientId, ThreadId};
use fencepost_loader::Fencing;
use fencepost_schedule::ScheduleFile;
use fencepost_semantics::interpreter::{Event, Observation};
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
        "⋮ 7 ticks until t=10, held by A",
        "t=12",
    ] {
        assert!(texts.contains(wanted), "{wanted} in {texts}");
    }
    assert!(picture.contains("#c2001d"));
    assert!(picture.contains("role=\"img\"") && picture.contains("<title>"));
    assert!(!picture.contains("<script") && !picture.contains("<style"));
}

#[test]
#[ignore = "slow"]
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
    assert!(texts.iter().any(|text| text.ends_with("repeats forever")));
}

#[test]
#[ignore = "slow"]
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
    assert!(shapes(&picture, "data-arrow", "response").len() >= 4);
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
    Arc::make_mut(&mut model.program).clients[ClientId(0)].name = name.to_string();
    let picture = svg::draw(&violation(&model, Property::StaleOverwrite));
    let shown = name.replace('\u{1}', "\u{fffd}");
    assert!(text_of(&picture).iter().any(|it| it.starts_with(&shown)));
    assert!(!picture.contains("<b>"));
}

/// The text of each row.
fn rows(picture: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let rows = document
        .descendants()
        .filter(|it| it.has_attribute("data-row"));
    let text = |row: roxmltree::Node<'_, '_>| text_of(&format!("<g>{}</g>", &picture[row.range()]));
    rows.map(|it| text(it).join(" ")).collect()
}

fn assert_has_row(picture: &str, parts: &[&str]) {
    let rows = rows(picture);
    let has_all = |row: &String| parts.iter().all(|it| row.contains(it));
    assert!(rows.iter().any(has_all), "{parts:?} in {rows:#?}");
}

/// The numbers in the marks of this kind, from the top.
fn tokens(picture: &str, mark: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let marks = document
        .descendants()
        .filter(|it| it.attribute("data-mark") == Some(mark));
    marks
        .filter_map(|it| Some(it.last_child()?.text()?.to_string()))
        .collect()
}

/// The x, top and bottom of the bars of this kind in a lane, if they are lines.
fn bars(picture: &str, lane: &str, kind: &str) -> Vec<[f64; 3]> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let lane = document
        .descendants()
        .find(|it| it.attribute("data-lane") == Some(lane));
    let bars = lane.expect("the lane exists").children();
    let bars = bars.filter(|it| it.attribute("data-bar") == Some(kind));
    let number = |bar: roxmltree::Node<'_, '_>, name| {
        let value = bar.first_child().and_then(|it| it.attribute(name));
        value.map_or(f64::NAN, |it| it.parse().expect("a number"))
    };
    bars.map(|bar| ["x1", "y1", "y2"].map(|it| number(bar, it)))
        .collect()
}

/// The lane in which each request starts, from the top.
fn senders(picture: &str) -> Vec<String> {
    let document = roxmltree::Document::parse(picture).expect("the picture is XML");
    let at =
        |it: roxmltree::Node<'_, '_>, name| Some(it.first_child()?.attribute(name)?.to_string());
    let all = || document.descendants();
    let mut requests: Vec<_> = all()
        .filter(|it| it.attribute("data-arrow") == Some("request"))
        .collect();
    requests.sort_by_key(|it| at(*it, "y1").map(|it| (it.len(), it)));
    let lane = |request| {
        let mut lanes = all().filter(|it| at(*it, "x1") == at(request, "x1"));
        lanes
            .find_map(|it| it.attribute("data-lane"))
            .expect("a lane")
            .to_string()
    };
    requests.into_iter().map(lane).collect()
}

fn counterexample_picture(model: &fencepost_loader::Model, property: Property) -> String {
    svg::Diagram::of(&violation(model, property), Some(property.into()), "").svg
}

#[test]
fn reads_and_writes_show_their_tokens() {
    let off = counterexample_picture(&study_guide(Fencing::Off), Property::StaleOverwrite);
    assert_eq!(tokens(&off, "read with that fencing token"), ["1", "2"]);
    assert_eq!(tokens(&off, "write with that fencing token"), ["2", "1"]);
    assert_has_row(&off, &["A: reads", "read with token 1"]);
    assert_has_row(&off, &["B: writes", "write with token 2"]);
    assert_has_row(&off, &["A: writes", "token 1 overwrites token 2"]);
    let on = counterexample_picture(&study_guide(Fencing::On), Property::LostUpdate);
    assert_eq!(tokens(&on, "write with that fencing token"), ["1", "2"]);
}

#[test]
fn the_same_schedule_with_fencing_shows_why_the_write_is_refused() {
    let found = counterexample(&study_guide(Fencing::Off), Property::StaleOverwrite);
    let choices = found.expect("a counterexample").choices;
    let trace = Trace::of_choices(&checked(&study_guide(Fencing::On)), &choices, None);
    let diagram = svg::Diagram::of(&trace, None, "");
    assert_has_row(
        &diagram.svg,
        &["refused: token 1 < bar 2", "write with token 1"],
    );
    assert_eq!(tokens(&diagram.svg, "write with that fencing token"), ["2"]);
    assert!(
        diagram
            .svg
            .contains(&format!(" width=\"{}\"", diagram.width))
    );
    assert!(diagram.width <= 720.0 && diagram.height < 600.0);
}

/// The write arrives after its sender has given up the lock.
#[test]
fn a_message_has_the_token_under_which_it_was_sent() {
    let text = "name = \"late\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  last: counter\n\
                operation take\n  refuse unless owner is nobody\n  owner = caller\n  raise last\n  return last\n\
                operation free\n  if owner is caller\n    owner = nobody\n'''\n\
                [service.store]\ncode = '''\nstate\n  value: data\noperation write\n  write value\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\nwait any\ntake: token = lock.take\nif token is none\n  stop\n\
                hold with token\nsave: send store.write\nfree: drop\n      lock.free\nstop\n'''\n\
                [network.store]\ndelay = 6\n";
    let picture = counterexample_picture(&model(text), Property::LostUpdate);
    let trace = violation(&model(text), Property::LostUpdate);
    let strip = svg::Drawing::new(&trace, None, &[])
        .strip("", svg::WIDTH)
        .expect("a strip");
    assert_eq!(shapes(&strip, "data-period", "write in flight").len(), 2);
    assert_has_row(&picture, &["A's write", "write with token 1"]);
    assert_has_row(&picture, &["B's write", "token 2 overwrites token 1"]);
}

/// Each tick is a step too. The seven of the pause share a row.
#[test]
fn rows_have_the_numbers_of_their_steps_at_any_width() {
    let trace = violation(&study_guide(Fencing::Off), Property::StaleOverwrite);
    for width in [svg::WIDTH, 380.0] {
        let diagram = svg::Drawing::new(&trace, None, &[]).diagram("", width);
        let document = roxmltree::Document::parse(&diagram.svg).expect("the picture is XML");
        let numbers = document
            .descendants()
            .filter_map(|it| it.attribute("data-number"));
        assert_eq!(
            Vec::from_iter(numbers).join(","),
            "1,3,5,,13,14,16,18,19,20"
        );
        assert_eq!(diagram.width, width);
    }
}

#[test]
fn time_is_not_grey() {
    let picture = counterexample_picture(&study_guide(Fencing::Off), Property::StaleOverwrite);
    assert_has_row(&picture, &["⋮ 7 ticks"]);
    assert!(!picture.contains("#767676"), "{picture}");
}

/// A client renews its lease once, and its estimate of it is too long. The timer `beat` only paces it.
fn with_long_estimate(unit: &str, more: &str) -> fencepost_loader::Model {
    model(&format!(
        "name = \"estimate\"\n{more}\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
         operation take\n  refuse unless owner is nobody\n  owner = caller for 6{unit}\n\
         operation renew\n  refuse unless owner is caller\n  owner = caller for 6{unit}\n'''\n\
         [client.host]\ncopies = 2\ncode = '''\nstate\n  estimate: timer\n  beat: timer\n\
         thread main\n  wait any\n  take: if not lock.take\n          stop\n\
         \x20 start estimate for 8{unit}\n  hold while estimate\n  start heart\n\
         thread heart, stopped, background\n  start beat for 2{unit}\n  wait until beat is over\n  renew: if lock.renew\n\
         \x20          start estimate for 8{unit}\n'''\n"
    ))
}

#[test]
fn threads_have_named_lifelines() {
    let trace = violation(&with_long_estimate("", ""), Property::BeliefOverlap);
    let diagram = svg::Diagram::of(&trace, None, "");
    assert_eq!(
        text_of(&diagram.header),
        [
            "A", "B", "lock", "service", "main", "heart", "main", "heart"
        ]
    );
    assert_eq!(senders(&diagram.svg), ["A's main", "A's heart", "B's main"]);
    assert!(diagram.width <= 720.0);
}

#[test]
fn a_lease_on_a_drifting_clock_has_a_promise_and_no_due_time() {
    let model = with_long_estimate("s", "[time]\nstep = \"1s\"\n[clock]\nrate = [0.5]");
    let picture = svg::draw(&violation(&model, Property::BeliefOverlap));
    let text = text_of(&picture).join(" ");
    assert!(text.contains("6 s, promised until"), "{text}");
}

#[test]
fn the_timer_that_outlasts_a_lease_has_a_labelled_bar() {
    let property = Property::BeliefOverlap;
    for (unit, more, [lease, timer, rest]) in [
        (
            "",
            "",
            [
                "[3, 9)",
                "8 ticks, due at t=11",
                "2 ticks left, due at t=11",
            ],
        ),
        (
            "s",
            "[time]\nstep = \"1s\"",
            [
                "[3 s, 9 s)",
                "8 s, due at t=11 s",
                "2 s left, due at t=11 s",
            ],
        ),
    ] {
        let trace = violation(&with_long_estimate(unit, more), property);
        for violated in [Some(property.into()), None] {
            let picture = svg::Diagram::of(&trace, violated, "").svg;
            let labels = [format!("A {lease}"), format!("A's timer estimate: {timer}")];
            assert_has_row(&picture, &["A's heart: renews", &labels[0], &labels[1]]);
            assert_has_row(
                &picture,
                &["lease expires", &format!("A's timer estimate: {rest}")],
            );
            // The renewal continues both bars.
            let (timers, leases) = (
                bars(&picture, "A", "timer"),
                bars(&picture, "lock service", "lease"),
            );
            let beats = usize::from(violated.is_some());
            assert_eq!((timers.len(), leases.len()), (1 + beats, 2), "{picture}");
            assert!(timers[0][1] <= leases[0][1] && timers[0][2] > leases[0][2]);
            // The violation depends on the time of the renewal, but no hold does.
            assert_eq!(picture.contains("timer beat"), violated.is_some());
        }
    }
}

/// The client tests its deadline once, after which the state no longer has it.
#[test]
fn a_timer_is_drawn_until_it_is_due() {
    let program = r#""acquire", "read", "check-deadline", "write", "release""#;
    let picture = counterexample_picture(
        &with_program(Fencing::Off, program),
        Property::StaleOverwrite,
    );
    assert_has_row(&picture, &["A's timer deadline: 10 ticks, due at t=10"]);
    let (timer, lease) = (
        bars(&picture, "A", "timer")[0],
        bars(&picture, "lock service", "lease")[0],
    );
    assert_eq!(timer[1..], lease[1..]);
}

#[test]
#[ignore = "slow"]
fn a_session_is_compared_with_the_timer_of_its_server() {
    let picture = counterexample_picture(
        &of_catalogue("etcd-mutex", "defaults", &[]),
        Property::StaleOverwrite,
    );
    let labels = [
        "A's timer session: 61 s, due at t=62.016 s",
        "etcd's timer lease[A]: 60 s, due at t=61.016 s",
    ];
    assert_has_row(&picture, &labels);
    assert_has_row(&picture, &["revoked", "A's timer session: 996 ms left"]);
    assert_eq!(bars(&picture, "A", "timer").len(), 1);
}

#[test]
fn the_range_of_a_step_contains_its_labels() {
    let trace = violation(&with_long_estimate("", ""), Property::BeliefOverlap);
    let diagram = svg::Diagram::of(&trace, None, "");
    let document = roxmltree::Document::parse(&diagram.svg).expect("the picture is XML");
    let label = document
        .descendants()
        .find(|it| it.attribute("data-label") == Some("A's timer estimate"));
    let y = label.and_then(|it| it.first_child()?.attribute("y1")?.parse::<f64>().ok());
    let renews = |it: &fencepost_trace::Step| {
        matches!(
            it.event,
            Event::Act {
                thread: ThreadId(1),
                ..
            }
        )
    };
    let position = trace.steps.iter().rposition(renews).expect("a renewal");
    let (top, bottom) = diagram.y_range(position..position + 1).expect("a step");
    assert!((top..bottom).contains(&y.expect("a label")));
}

#[test]
fn the_names_of_threads_and_timers_are_escaped() {
    let mut model = with_long_estimate("", "");
    let program = Arc::make_mut(&mut model.program);
    program.threads[ThreadId(1)].name = "<i>\"".to_string();
    program.kinds[0].state[0].name = "<u>\"&".to_string();
    let picture = counterexample_picture(&model, Property::BeliefOverlap);
    assert_has_row(
        &picture,
        &["A's <i>\": renews", "A's timer <u>\"&: 8 ticks"],
    );
    assert!(!picture.contains("<i>") && !picture.contains("<u>"));
}
