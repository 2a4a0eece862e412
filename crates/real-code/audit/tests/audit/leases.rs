//! Requests for Leases that are concurrent, partial or without a known outcome.

use fencepost_audit::Verdict::{self, NotSeen, Violated};
use serde_json::{Value, json};

use crate::audit;

/// A request from one second to another.
fn request(verb: &str, seconds: [u8; 2], code: u16, body: Value) -> String {
    let [start, end] = seconds.map(|it| format!("2026-03-04T10:00:{it:02}Z"));
    let line = json!({
        "verb": verb, "objectRef": {"resource": "leases", "namespace": "ns", "name": "job"}, "requestURI": "/job?fieldManager=app",
        "requestReceivedTimestamp": start, "stageTimestamp": end, "responseStatus": {"code": code}, "requestObject": body,
    });
    format!("{line}\n")
}

fn create(holder: &str, seconds: [u8; 2], code: u16) -> String {
    request(
        "create",
        seconds,
        code,
        json!({"spec": {"holderIdentity": holder, "leaseDurationSeconds": 15}}),
    )
}

fn patch(second: u8, spec: Value) -> String {
    request("patch", [second; 2], 200, json!({"spec": spec}))
}

fn verdict(log: &str) -> Verdict {
    audit(log)
        .properties
        .iter()
        .map(|it| it.verdict)
        .min()
        .unwrap()
}

#[test]
fn a_handover_is_sound_however_long_its_requests_take() {
    // The requests take effect at 2, 4, 6 and 8 s.
    let delete = |seconds| request("delete", seconds, 200, Value::Null);
    for arrival in 0..=6 {
        for [first, second, third] in [[2, 4, 6], [5, 4, 6], [2, 9, 6], [2, 4, 9], [5, 9, 9]] {
            let log = create("a", [1, first], 201)
                + &delete([4, second])
                + &create("b", [arrival, third], 201)
                + &delete([8, 8])
                + &create("c", [10, 10], 201);
            assert_eq!(verdict(&log), NotSeen, "{log}");
        }
    }
}

#[test]
fn only_a_release_or_an_expiry_allows_a_takeover() {
    let between = |verb, body| request(verb, [2, 2], 200, body);
    let collection = between("deletecollection", Value::Null);
    let retake = patch(3, json!({"holderIdentity": "b"}));
    for (lines, expected) in [
        (between("delete", json!({"dryRun": ["All"]})), Violated),
        (collection.replace("\"ns\"", "\"other\""), Violated),
        (collection, NotSeen),
        (
            between("patch", json!({"kind": "Lease", "spec": {}})),
            NotSeen,
        ),
        (
            between("patch", json!({"metadata": {"labels": {}}})),
            Violated,
        ),
        (patch(2, json!({"leaseDurationSeconds": 1})), NotSeen),
        (patch(2, json!({"holderIdentity": ""})) + &retake, Violated),
        (
            patch(2, json!({"holderIdentity": "", "leaseDurationSeconds": 1})) + &retake,
            NotSeen,
        ),
    ] {
        assert_eq!(
            verdict(&(create("a", [0, 0], 201) + &lines + &create("c", [9, 9], 201))),
            expected,
            "{lines}"
        );
    }
}

#[test]
fn a_renewal_confirms_an_acquisition_that_timed_out() {
    let log = create("a", [0, 0], 201) + &create("b", [20, 21], 504);
    assert!(
        audit(&log).warnings[0]
            .starts_with("acquisitions with an unknown outcome: 1, first at log:2")
    );
    let renewal = patch(22, json!({"renewTime": "now", "leaseDurationSeconds": 15}));
    for (between, next, expected) in [
        ("", "a", NotSeen),
        (&renewal, "b", NotSeen),
        (&renewal, "a", Violated),
    ] {
        assert_eq!(
            verdict(&format!("{log}{between}{}", create(next, [25, 25], 201))),
            expected
        );
    }
}
