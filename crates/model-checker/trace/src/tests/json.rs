//! The typed parts of JSON traces.

use fencepost_semantics::property::Property;
use serde_json::{Value, json};

use super::{events, timeline, violation};
use crate::{Metadata, Trace, event_wordings};

fn document(trace: &Trace, property: Property) -> Value {
    let none = String::new;
    let metadata = Metadata {
        model: none(),
        variant: None,
        set: Vec::new(),
        world: none(),
        property: property.name(),
        verdict: "violated",
        explanation: none(),
        faults: none(),
        command: none(),
    };
    serde_json::from_str(&crate::json::draw(trace, &metadata).unwrap()).unwrap()
}

fn all<'a>(document: &'a Value, field: &'a str) -> impl Iterator<Item = &'a Value> {
    let steps = document["steps"].as_array().unwrap().iter();
    steps.flat_map(move |step| step[field].as_array().unwrap())
}

#[test]
fn an_overtaken_request_keeps_its_identity_and_arguments() {
    let trace = violation(
        include_str!("models/late-produce.toml"),
        Property::StaleOverwrite,
    );
    let document = document(&trace, Property::StaleOverwrite);
    let calls: Vec<_> = all(&document, "calls")
        .filter(|it| it["operation"] == "produce")
        .collect();
    let stages: Value = calls
        .iter()
        .map(|it| json!([it["id"], it["stage"]]))
        .collect();
    assert_eq!(
        stages,
        json!([[2, "sent"], [5, "sent"], [5, "executed"], [2, "executed"]])
    );
    assert_eq!(
        calls[3]["arguments"],
        json!([{ "name": "e", "type": "counter", "value": 0 }])
    );
    let reply = all(&document, "calls")
        .find(|it| it["stage"] == "reply-delivered")
        .unwrap();
    assert_eq!(reply["results"], json!([{ "type": "counter", "value": 0 }]));
    assert_eq!(reply["answer"], true);
    let write = json!({ "kind": "write", "client": "A", "what": "broker.log", "value": ["A"] });
    assert_eq!(all(&document, "accesses").last(), Some(&write));
    let last = trace.steps.len() - 1;
    assert_eq!(document["witness"][5], last);
    assert_eq!(
        document["steps"][last]["state"]["values"],
        json!({ "broker.log": ["A"] })
    );
}

#[test]
fn a_duplicate_has_the_identity_of_its_original_and_its_own_results() {
    let text = "name = 'twice'\n[service.shop]\ncode = '''\nstate\n  paid: 0..2\noperation pay\n  effect pay\n  paid = paid + 1\n  return paid\n'''\n\
        [client.buyer]\ncopies = 1\ncode = 'shop.pay'\n[network]\ndelay = 1\nduplicates = 1";
    let trace = violation(text, Property::DuplicateEffect);
    let document = document(&trace, Property::DuplicateEffect);
    let executed = all(&document, "calls").filter(|it| it["stage"] == "executed");
    let executed: Value = executed
        .map(|it| json!([it["id"], it["results"]]))
        .collect();
    let expected = [1, 2].map(|paid| json!([1, [{ "type": "number", "value": paid }]]));
    assert_eq!(executed, json!(expected));
}

#[test]
fn rules_and_answers_are_named() {
    let trace = violation(include_str!("models/session.toml"), Property::BeliefOverlap);
    let timeline = timeline(&trace, Property::BeliefOverlap);
    for text in [
        "returns ttl = 2",
        "runs expire (c = A)",
        "A's lease is revoked",
    ] {
        assert!(timeline.contains(text), "{timeline}");
    }
    let position = events(&trace)
        .iter()
        .position(|it| it.starts_with("cell: expire"))
        .unwrap();
    let rule = &document(&trace, Property::BeliefOverlap)["steps"][position]["rule"];
    assert_eq!(rule["name"], "expire");
    assert_eq!(
        rule["bindings"],
        json!([{ "name": "c", "type": "client", "value": "A" }])
    );
    // A schedule written before the rule had a name still selects it.
    let wordings = event_wordings(
        &trace.model,
        &trace.before(position).node,
        &trace.steps[position].event,
    );
    assert!(wordings[1].starts_with("cell: for any client c, when owner is c and life is over:"));
}

#[test]
fn the_remaining_time_is_that_of_the_first_lock() {
    for (fields, first, second) in [
        ("a: grant\n  b: grant", "a", "b"),
        ("a: grant per 0..1", "a[0]", "a[1]"),
    ] {
        let text = format!(
            "name = 'two'\n[service.s]\ncode = '''\nstate\n  {fields}\n\
            operation one\n  {second} = caller for 9\n  effect e\noperation two\n  {first} = caller for 4\n  effect e\n'''\n\
            [client.c]\ncopies = 1\ncode = '''\none: s.one\ntwo: s.two\n'''"
        );
        let trace = violation(&text, Property::DuplicateEffect);
        let remaining: Vec<_> = trace
            .snapshots()
            .map(|it| it.servers[0].remaining)
            .collect();
        assert_eq!(remaining, [None, None, None, Some(4)]);
    }
}
