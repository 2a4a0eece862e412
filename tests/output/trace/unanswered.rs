//! How timelines and explanations describe partitions, lost messages and grants by only some servers.

use fencepost_loader::Model;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::Property::*;
use fencepost_trace::explanation::explain;
use fencepost_trace::timeline::{Style, draw};
use fencepost_trace::{Trace, describe_event, svg};

use super::fixtures::*;

/// A lock with this lease length and this client code.
fn lock(length: &str, client: &str, rest: &str) -> Model {
    model(&format!(
        "name = \"lock\"\nsummary = \"A lock\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
         operation acquire\n  refuse unless owner is nobody\n  owner = caller{length}\n\
         operation release\n  if owner is caller\n    owner = nobody\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\nloop\n  wait any\n{client}'''\n{rest}"
    ))
}

const HOLDS: &str = "  acquire: want\n           retry lock.acquire\n           hold\n  \
                     release: drop\n           lock.release\n";

/// The timeline, event descriptions and explanation of a trace.
fn trace_text(trace: &Trace, property: Property) -> String {
    let explanation = explain(trace, property);
    let wide = Style {
        width: 400,
        ..Style::default()
    };
    let events = (0..trace.steps.len()).map(|position| describe_event(trace, position));
    let events: Vec<String> = events.collect();
    format!(
        "{}\n{}\n{explanation}",
        draw(trace, property, wide),
        events.join("\n")
    )
}

/// The timeline, event descriptions and explanation of the cheapest violation.
fn violation_text(model: &Model, property: Property) -> String {
    trace_text(&violation(model, property), property)
}

#[track_caller]
fn assert_mentions(violation_text: &str, present: &[&str], absent: &[&str]) {
    for text in present {
        assert!(
            violation_text.contains(text),
            "no {text:?} in\n{violation_text}"
        );
    }
    for text in absent {
        assert!(
            !violation_text.contains(text),
            "{text:?} in\n{violation_text}"
        );
    }
}

#[test]
fn a_partitioned_client_is_not_described_as_denied() {
    let cut_off = lock("", HOLDS, "[network]\npartition = 1\n");
    assert_mentions(
        &violation_text(&cut_off, StuckLock),
        &["asks, nobody answers", "A asks and nobody answers"],
        &["denied", "held by nobody"],
    );
}

#[test]
fn a_lost_release_is_described_as_lost() {
    let lost = "[network.lock.release]\nloss = 1\n";
    assert_mentions(
        &violation_text(&lock("", HOLDS, lost), StuckLock),
        &[
            "calls release: no answer",
            "A's release: lost",
            "A's `release` is lost at tick 1.",
        ],
        &["lease ends"],
    );
    let delayed = "[network.lock]\ndelay = [1, 1]\n[network.lock.release]\nloss = 1\n";
    assert_mentions(
        &violation_text(&lock("", HOLDS, delayed), StuckLock),
        &["A's `release` is lost at tick 4"],
        &["lease ends"],
    );
}

/// Every fault that a counterexample's heading counts has a row.
#[test]
fn a_lost_request_has_a_row() {
    let pays = "  acquire: want\n           if not lock.acquire\n             continue\n           hold\n  \
                pay:     effect pay\n  finish:  drop\n           lock.finish\n           stop\n";
    let jobs = model(&format!(
        "name = \"jobs\"\nsummary = \"Work that is done once\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  \
         done: yes/no\noperation acquire\n  refuse unless owner is nobody\n  refuse if done\n  \
         owner = caller for 4\noperation finish\n  done = yes\n'''\n[client.worker]\ncopies = 2\ncode = '''\n\
         loop\n  wait any\n{pays}'''\n[network.lock.finish]\nloss = 2\n"
    ));
    assert_mentions(
        &violation_text(&jobs, DuplicateEffect),
        &[
            "finish: no answer",
            "A's finish: lost",
            "A's finish is lost",
        ],
        &[],
    );
}

/// A step that only jumps back to the start of the loop is not shown as a call.
#[test]
fn a_timeout_is_described_as_ending_the_round() {
    let gives_up = "  acquire: want\n           if not lock.acquire within 2\n             continue\n           hold\n  \
                    save:    store.save\n           drop\n";
    let store = "[service.store]\ncode = '''\nstate\n  value: data\noperation save\n  write value\n'''\n\
                 [network]\ndelay = [2, 2]\n";
    assert_mentions(
        &violation_text(&lock(" for 6", gives_up, store), WorkDone),
        &["acquire: no answer", "A ends its round", "ends its round"],
        &["A: acquire"],
    );
}

#[test]
fn a_first_lease_is_not_described_as_a_renewal() {
    let one_by_one = model(
        "name = \"servers\"\nsummary = \"Two servers, asked one by one\"\n[service.lock]\nservers = 2\n\
         quorum = 2\ncode = '''\nstate\n  owner: grant\noperation acquire\n  \
         refuse unless owner is nobody\n  owner = caller for 4\n'''\n[client.worker]\ncopies = 2\n\
         code = '''\nloop\n  wait any\n  acquire: want\n           wait 1\n  \
         one:     for each s in server of lock\n             lock.acquire at s\n             wait 1\n  \
         work:    hold\n           wait 7\n           drop\n'''\n",
    );
    assert_mentions(
        &violation_text(&one_by_one, BeliefOverlap),
        &["gets 1 of 2 leases", "on server 1 of 2"],
        &["renews"],
    );
}

/// Replays the cheapest `double-grant` violation of `redis-failover`. The path is given because the
/// search is slow.
fn failover(variant: &str, choices: &[u64]) -> Trace {
    let model = of_catalogue("redis-failover", variant, &[]);
    let trace = Trace::of_choices(&checked(&model), choices, None);
    assert!(trace.violation(DoubleGrant).is_some(), "{variant}");
    trace
}

#[test]
fn a_replicated_promise_counts_towards_a_grant() {
    let choices = [0, 0, 4, 0, 0, 0, 0, 3, 0, 2, 2, 3, 1, 0, 0, 2, 2];
    let violation_text = trace_text(&failover("wait-for-one", &choices), DoubleGrant);
    assert_mentions(
        &violation_text,
        &["copy on server", "B's grant from tick 3 begins"],
        &["does not confirm"],
    );
}

#[test]
fn a_picture_shows_the_failover() {
    let cut_off = failover("cut-off", &[0, 0, 0, 6, 0, 0, 0, 3]);
    let picture = svg::draw(&cut_off);
    assert_mentions(&picture, &["former = server 1", "is cut off"], &[]);
}
