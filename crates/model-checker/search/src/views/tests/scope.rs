//! A construct outside the list is named at its line, and nothing is proved.

use fencepost_semantics::property::Property::GrantOverlap;
use fencepost_test_support::catalogue;

use super::seeded::lock;
use super::{Subject, set};

/// Asserts that nothing is proved, and returns the construct and its source text.
fn rejection(subject: &Subject) -> (String, Option<String>) {
    let findings = subject.prove(set(&[GrantOverlap]));
    assert!(findings.proved.is_empty(), "{findings:?}");
    let unsupported = findings.unsupported.unwrap();
    let model = subject.file.model(None, &subject.settings).unwrap();
    let text = unsupported
        .location
        .map(|(source, span)| model.sources[usize::from(source)].code()[span].to_owned());
    (unsupported.construct, text)
}

#[test]
fn constructs_are_named_at_their_line() {
    // The declarations, the body of `register`, the construct and the start of its line.
    let cases = [
        (
            "t: yes/no per client",
            "broken = t[owner]",
            "reading the table entry",
            "broken = t[owner]",
        ),
        (
            "t: yes/no per client per client",
            "broken = t[caller][caller]",
            "a table of pairs",
            "broken = t",
        ),
        (
            "t: yes/no per client\n  u: yes/no per client",
            "t = u\n  u = t",
            "a whole table",
            "t = u",
        ),
        (
            "t: client",
            "t = any client\n  broken = t is owner",
            "a choice among all",
            "t = any client",
        ),
        (
            "t: yes/no per client",
            "for each c in client\n    broken = t[c]",
            "a named client",
            "broken = t[c]",
        ),
        (
            "t: yes/no",
            "for each c in client\n    t = not t\n  broken = t",
            "code that depends",
            "",
        ),
        (
            "t: set of client at most 8",
            "broken = caller in t",
            "a set of clients",
            "broken = caller in t",
        ),
        (
            "t: instant\n  u: instant",
            "t = u\n  u = now\n  broken = t is u",
            "instants that",
            "t = u",
        ),
        (
            "t: counter\n  u: counter",
            "raise t\n  raise t\n  raise u\n  broken = t < u",
            "incrementing a counter",
            "raise t",
        ),
        (
            "t: queue of client at most 4",
            "push caller to t\n  broken = length of t is 3",
            "a use of a queue",
            "broken = length",
        ),
        (
            "t: queue of client at most 4",
            "if broken\n    remove owner from t\n    remove caller from t\n  push caller to t\n  refuse if t is empty",
            "a step that removes",
            "remove owner",
        ),
        (
            "t: client",
            "refuse if owner is not t\n  owner = t\n  owner = t",
            "a step with two grants",
            "owner = t",
        ),
        (
            "t: yes/no",
            "broken = t\nfor any client c, for any client d, when owner is c and c is not d and not t\n  t = yes",
            "a rule or fault for two clients",
            "for any client c",
        ),
        (
            "t: client",
            "refuse if owner is not t\n  owner = t for 2 promised 1",
            "`promised`",
            "owner = t",
        ),
    ];
    for (state, body, construct, line) in cases {
        let code = format!("state\n  {state}\noperation register\n  {body}");
        let (found, text) = rejection(&lock(&code, 0, false));
        assert!(found.starts_with(construct), "{body}: {found}");
        assert!(
            text.as_ref().is_some_and(|it| it.starts_with(line)),
            "{body}: {text:?}"
        );
    }
}

#[test]
fn settings_and_variables_are_named() {
    let plain = || lock("operation register\n  broken = no", 0, false);
    let with = |state: &str, body: &str| {
        lock(
            &format!("state\n  {state}\noperation register\n  {body}"),
            0,
            false,
        )
    };
    let cases = [
        (
            plain().with("client.worker.on", "host"),
            "a node with several",
        ),
        (plain().with("network.partition", "1"), "a partition"),
        (plain().with("adversary.A.restart", "1"), "faults, clocks"),
        (
            with("t: client = any", "broken = t is owner"),
            "a variable that starts as any client (`t`)",
        ),
        (with("t: 0..7", "t = t + 1"), "a possible run-time error"),
        (
            with(
                "t: queue of client at most 8",
                "push caller to t\n  push caller to t\n  refuse if t is empty",
            ),
            "a client that may be in a queue twice",
        ),
    ];
    for (subject, construct) in cases {
        let (found, _) = rejection(&subject);
        assert!(found.starts_with(construct), "{construct}: {found}");
    }
}

#[test]
fn a_user_property_about_all_clients_does_not_matter() {
    let subject = Subject::new(catalogue::text("user-properties")).unwrap();
    let [two, three] = [2, 3].map(|it| subject.program(it).unwrap());
    assert_ne!(two.codes, three.codes);
    let asked = set(&[GrantOverlap]);
    assert_eq!(subject.prove(asked).proved, asked);
}
