//! How timelines and explanations describe partitions, lost messages and grants by only some servers.

use fencepost_loader::Model;
use fencepost_semantics::property::Property;
use fencepost_semantics::property::Property::*;
use fencepost_trace::explanation::explain;
use fencepost_trace::timeline::{Style, draw};
use fencepost_trace::{Trace, describe_event, svg};

use super::worlds::*;

/// A lock whose grants last as long as this says, and clients that do this.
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

/// The timeline of a trace, its sentences and its story.
fn told_of(trace: &Trace, property: Property) -> String {
    let story = explain(trace, property);
    let wide = Style {
        width: 400,
        ..Style::default()
    };
    let events = (0..trace.steps.len()).map(|position| describe_event(trace, position));
    let events: Vec<String> = events.collect();
    format!(
        "{}\n{}\n{story}",
        draw(trace, property, wide),
        events.join("\n")
    )
}

/// The same of the cheapest violation.
fn told(model: &Model, property: Property) -> String {
    told_of(&violation(model, property), property)
}

#[track_caller]
fn says(told: &str, these: &[&str], not_these: &[&str]) {
    for text in these {
        assert!(told.contains(text), "no {text:?} in\n{told}");
    }
    for text in not_these {
        assert!(!told.contains(text), "{text:?} in\n{told}");
    }
}

#[test]
fn who_is_cut_off_is_not_denied() {
    let cut_off = lock("", HOLDS, "[network]\npartition = 1\n");
    says(
        &told(&cut_off, StuckLock),
        &["asks, nobody answers", "A asks and nobody answers"],
        &["denied", "held by nobody"],
    );
}

#[test]
fn a_release_in_vain_is_told_with_what_became_of_it() {
    let lost = "[network.lock.release]\nloss = 1\n";
    says(
        &told(&lock("", HOLDS, lost), StuckLock),
        &[
            "calls release: no answer",
            "A's release: lost",
            "A's release is lost.",
        ],
        &["lease ends"],
    );
    let travels = "[network.lock]\ndelay = [1, 1]\n[network.lock.release]\nloss = 1\n";
    says(
        &told(&lock("", HOLDS, travels), StuckLock),
        &["At tick 4, A's release (sent at tick 3) is lost"],
        &["lease ends"],
    );
}

/// Every fault that the head of a counterexample counts has a row.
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
    says(
        &told(&jobs, DuplicateEffect),
        &[
            "finish: no answer",
            "A's finish: lost",
            "A's finish is lost",
        ],
        &[],
    );
}

/// A step that only goes back to the beginning of the loop asks for nothing.
#[test]
fn after_a_time_out_the_round_ends() {
    let gives_up = "  acquire: want\n           if not lock.acquire within 2\n             continue\n           hold\n  \
                    save:    store.save\n           drop\n";
    let store = "[service.store]\ncode = '''\nstate\n  value: data\noperation save\n  write value\n'''\n\
                 [network]\ndelay = [2, 2]\n";
    says(
        &told(&lock(" for 6", gives_up, store), WorkDone),
        &["acquire: no answer", "A ends its round", "ends its round"],
        &["A: acquire"],
    );
}

/// The first lease of each server is none that is renewed.
#[test]
fn a_first_lease_is_not_renewed() {
    let one_by_one = model(
        "name = \"servers\"\nsummary = \"Two servers, asked one by one\"\n[service.lock]\nservers = 2\n\
         quorum = 2\ncode = '''\nstate\n  owner: grant\noperation acquire\n  \
         refuse unless owner is nobody\n  owner = caller for 4\n'''\n[client.worker]\ncopies = 2\n\
         code = '''\nloop\n  wait any\n  acquire: want\n           wait 1\n  \
         one:     for each s in server of lock\n             lock.acquire at s\n             wait 1\n  \
         work:    hold\n           wait 7\n           drop\n'''\n",
    );
    says(
        &told(&one_by_one, BeliefOverlap),
        &["gets 1 of 2 leases", "on server 1 of 2"],
        &["renews"],
    );
}

/// A trace of the catalogue's Redis with replicas, and the cheapest violation of `double-grant` there: to look for it
/// takes long.
fn failover(variant: &str, choices: &[usize]) -> Trace {
    let model = of_catalogue("redis-failover", variant, &[]);
    let trace = Trace::of_choices(&checked(&model), choices, None);
    assert!(trace.violation(DoubleGrant).is_some(), "{variant}");
    trace
}

#[test]
fn a_copy_of_a_promise_makes_a_holder() {
    let choices = [0, 0, 4, 0, 0, 0, 0, 3, 0, 2, 2, 3, 1, 0, 0, 1, 2];
    let told = told_of(&failover("wait-for-one", &choices), DoubleGrant);
    says(
        &told,
        &["copy on server", "B's grant from tick 3 begins"],
        &["does not confirm"],
    );
}

#[test]
fn a_picture_shows_the_failover() {
    let cut_off = failover("cut-off", &[0, 0, 0, 6, 0, 0, 0, 3]);
    let picture = svg::draw(&cut_off);
    says(&picture, &["former server 1", "is cut off"], &[]);
}
