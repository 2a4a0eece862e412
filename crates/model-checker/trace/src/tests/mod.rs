//! Tests of rendered timelines, explanations and event descriptions on small inline models.

mod accuracy;
mod clocks;
mod code_listing;
mod details;
mod explanations;
mod json;

use fencepost_loader::ModelFile;
use fencepost_search::{Fast, Limits, Task};
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::Property;

use super::explanation::explain;
use super::timeline::{Style, draw};
use super::{Trace, describe_event};

/// The cheapest counterexample of a property.
fn violation(text: &str, property: Property) -> Trace {
    let file = ModelFile::parse("test.toml", text);
    let file = file.unwrap_or_else(|found| panic!("{}\n{text}", found[0]));
    let model = file.model(None, &[]).expect("a valid model");
    let asked = [property].into_iter().collect();
    let task = Task {
        program: model.program.clone(),
        asked,
    };
    let found = fencepost_search::check(&Fast::default(), &task, &Limits::default());
    let found = found.expect("no error").findings;
    let example = &found.violations[&property.into()];
    let trace = Trace::of_choices(
        &Product::new(&model.program, asked),
        &example.choices,
        example.loop_from,
    );
    accuracy::check(&trace, property);
    trace
}

fn timeline(trace: &Trace, property: Property) -> String {
    let text = draw(trace, property, Style::default());
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn events(trace: &Trace) -> Vec<String> {
    let steps = 0..trace.steps.len();
    steps.map(|step| describe_event(trace, step)).collect()
}

#[test]
fn initial_values_are_described() {
    let text = "name = \"door\"\n[service.house]\ncode = '''\nstate\n  door: 0..2 = any\n  owner: grant\n\
                operation enter\n  refuse unless owner is nobody or door is 2\n  owner = caller for 3\n'''\n\
                [client.guest]\ncopies = 2\ncode = '''\nloop\n  wait any\n  enter: house.enter\n'''\n";
    let trace = violation(text, Property::GrantOverlap);
    assert_eq!(events(&trace)[0], "at the beginning house.door = 2");
    let timeline = timeline(&trace, Property::GrantOverlap);
    assert!(timeline.contains("starts with door = 2"), "{timeline}");
}

#[test]
fn a_late_reply_is_not_called_lost() {
    let text = include_str!("../../../../../tests/soundness/timeout-before-pause.toml");
    let events = events(&violation(text, Property::ForeignRelease));
    let late = "the answer to A's acquire comes too late";
    assert!(events.iter().any(|it| it == late), "{events:?}");
}

#[test]
fn a_notice_that_a_partition_drops_is_named() {
    let text = "name = \"missed\"\n[service.shop]\ncode = '''\nstate\n  buyer: client\noperation pay\n  buyer = caller\n\
                when buyer is not nobody within 1\n  notify buyer of paid\n  buyer = nobody\n'''\n\
                [client.A]\ncode = '''\nstate\n  done: yes/no\non notice paid\n  done = yes\nthread main\n\
                \x20 pay: retry shop.pay\n       effect pay for 1\n       wait 4\n       if not done\n         effect pay for 1\n'''\n\
                [network]\npartition = { times = 1, length = 1 }\n";
    let explanation = explain(
        &violation(text, Property::DuplicateEffect),
        Property::DuplicateEffect,
    );
    assert!(
        explanation.contains("The notification `paid` to A is lost"),
        "{explanation}"
    );
}

#[test]
fn a_write_is_described_before_the_release_that_follows_it() {
    let text = "name = \"commit\"\n[service.db]\ncode = '''\nstate\n  owner: grant\n  value: data\n\
                operation take\n  read value\n  owner = caller\noperation commit\n  write value\n  owner = nobody\n'''\n\
                [client.user]\ncopies = 2\ncode = '''\ntake: db.take\ncommit: db.commit\n'''\n";
    let style = Style {
        width: 120,
        ..Style::default()
    };
    let timeline = draw(
        &violation(text, Property::LostUpdate),
        Property::LostUpdate,
        style,
    );
    assert!(
        timeline.contains("writes 'A' via commit; releases"),
        "{timeline}"
    );
}

/// The client retries a payment whose reply was lost.
#[test]
fn a_reply_lost_on_the_instant_network_is_described() {
    let text = "name = \"deaf\"\n[service.shop]\ncode = '''\noperation pay(job: id)\n  effect pay for job\n'''\n\
                [client.buyer]\ncopies = 1\ncode = '''\nloop\n  wait any\n  order: job = fresh id\n\
                \x20 pay:   retry shop.pay(job)\n'''\n[network]\nlost-answers = 1\n";
    let trace = violation(text, Property::DuplicateEffect);
    let timeline = timeline(&trace, Property::DuplicateEffect);
    assert!(
        timeline.contains("the answer to A's pay: lost"),
        "{timeline}"
    );
    let events = events(&trace);
    let expected = events
        .iter()
        .filter(|event| event.ends_with("; the answer to A's pay is lost"));
    assert_eq!(expected.count(), 1, "{events:?}");
}

/// A reentrant lock.
#[test]
fn a_release_that_only_counts_down_leaves_the_lease_out() {
    let text = "name = \"again\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  holds: 0..2\n\
                operation take\n  refuse unless owner is nobody or owner is caller\n  owner = caller\n  holds = holds + 1\n\
                operation free\n  refuse unless owner is caller\n  holds = holds - 1\n  if holds is 0\n    owner = nobody\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\nwait any\nfirst: want\n       retry lock.take\nagain: lock.take\n\
                free: lock.free\nstop\n'''\n";
    let trace = violation(text, Property::StuckLock);
    let timeline = timeline(&trace, Property::StuckLock);
    assert!(timeline.contains("keeps its lease holds = 1"), "{timeline}");
    assert!(!timeline.contains("no lease "), "{timeline}");
    let events = events(&trace);
    let expected = |event: &String| event.ends_with("calls free: it keeps its lease");
    assert!(events.iter().any(expected), "{events:?}");
}

#[test]
fn a_refusal_that_decides_a_call_is_shown_although_another_server_blocks() {
    let text = include_str!("../../../../../tests/soundness/waiting-call-refused-at-once.toml");
    let timeline = timeline(
        &violation(text, Property::BeliefOverlap),
        Property::BeliefOverlap,
    );
    assert!(timeline.contains("calls op: refused"), "{timeline}");
}

/// A round trip takes two ticks, so a timeout of one never sees the refusal.
#[test]
fn a_timeout_is_distinguished_from_a_refusal() {
    for (within, how, expected) in [
        (1, "no answer", "times out on acquire"),
        (4, "refused", "gets a refusal of acquire"),
    ] {
        let text = format!(
            "name = \"late\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
             operation acquire\n  refuse unless owner is nobody\n  owner = caller for 9\n'''\n\
             [client.worker]\ncopies = 2\ncode = '''\nwait any\n\
             acquire: if not lock.acquire within {within}\n           go to late\n         hold\n         stop\n\
             late:    wait 1\n         hold\n         stop\n'''\n[network]\ndelay = 1\n"
        );
        let trace = violation(&text, Property::BeliefOverlap);
        let timeline = timeline(&trace, Property::BeliefOverlap);
        assert!(timeline.contains(&format!("acquire: {how}")), "{timeline}");
        let events = events(&trace);

        assert!(
            events.iter().any(|event| event.ends_with(expected)),
            "{events:?}"
        );
    }
}

/// The quorum forms before the last request arrives, in the same tick.
#[test]
fn a_grant_begins_with_its_quorum() {
    let text = "name = \"three\"\n[service.lock]\nservers = 3\nquorum = 2\ncode = '''\nstate\n  owner: grant\n\
                operation acquire\n  refuse unless owner is nobody\n  owner = caller for 2\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\nwait any\nacquire: retry lock.acquire from majority\n\
                \x20        hold\n         stop\n'''\n[network]\ndelay = 1\n";
    let trace = violation(text, Property::BeliefOverlap);
    let timeline = timeline(&trace, Property::BeliefOverlap);
    assert!(timeline.contains("all 3 servers"), "{timeline}");
    let first = trace.steps.iter().find_map(|it| it.began.first());
    assert_eq!(first.unwrap().servers.len(), 2);
}

#[test]
fn a_read_under_an_earlier_grant_is_named() {
    let text = "name = \"twice\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                operation take\n  refuse unless owner is nobody\n  owner = caller\n\
                operation free\n  if owner is caller\n    owner = nobody\n'''\n\
                [service.store]\ncode = '''\nstate\n  value: data\noperation load\n  read value\n\
                operation save\n  write value\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\nwait any\nfirst:  retry lock.take\nload:   store.load\n\
                free:   lock.free\nsecond: retry lock.take\nsave:   store.save\nlast:   lock.free\n        stop\n'''\n";
    let trace = violation(text, Property::LostUpdate);
    let explanation = explain(&trace, Property::LostUpdate);
    for expected in ["B reads at tick 3", "gets the lock again at tick 6"] {
        assert!(explanation.contains(expected), "{explanation}");
    }
}

/// The lock service would otherwise have only a lease lane.
#[test]
fn a_clock_that_jumps_is_drawn() {
    let text = "name = \"jump\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                operation acquire\n  refuse unless owner is nobody\n  owner = caller for 3\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\nwait any\nacquire: lock.acquire\n         stop\n'''\n\
                [clock.lock]\njump = { ahead = 3, times = 1 }\n";
    let trace = violation(text, Property::GrantOverlap);
    let picture = super::svg::draw(&trace);
    assert!(picture.contains("clock jumps"), "{picture}");
}
