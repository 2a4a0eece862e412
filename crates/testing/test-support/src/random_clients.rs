//! Generates tick models whose identical clients exchange names, ids and counters, and that are small enough to search
//! with four clients.
//!
//! A client enters, writes and leaves. One or two features add variables, and statements and conditions that use them.

use crate::rng::Rng;

/// Variables, with the code that uses them.
#[derive(Clone, Copy, PartialEq)]
struct Feature {
    /// The variables of the service.
    state: &'static str,
    /// For operations. The first is always used.
    statements: &'static [&'static str],
    conditions: &'static [&'static str],
    /// Operations that the steps call.
    operations: &'static str,
    /// Rules, of which at most one is used.
    rules: &'static [&'static str],
    /// The declarations of the client.
    client: &'static str,
    /// Steps of the client, which are all used.
    steps: &'static [&'static str],
}

const NONE: Feature = Feature {
    state: "",
    statements: &[],
    conditions: &[],
    operations: "",
    rules: &[],
    client: "",
    steps: &[],
};

const FEATURES: [Feature; 11] = [
    Feature {
        state: "last: counter\nbar: counter",
        statements: &["raise last", "bar = last"],
        conditions: &["bar is last"],
        operations: "operation draw\n  raise last\n  return last\n\
            operation show(token: counter)\n  refuse if token is none or token < bar\n  bar = token",
        steps: &["token = lock.draw", "if not lock.show(token)\n  continue"],
        ..NONE
    },
    Feature {
        state: "recent: client",
        statements: &["recent = caller", "recent = owner", "recent = nobody"],
        conditions: &["recent is caller", "recent is owner", "recent is nobody"],
        operations: "operation who\n  return recent\n\
            operation tell(name: client)\n  refuse if name is recent\n  recent = name",
        steps: &["known = lock.who", "if known is not me\n  lock.tell(known)"],
        ..NONE
    },
    Feature {
        state: "stamp: id",
        statements: &["stamp = fresh id", "stamp = none"],
        conditions: &["stamp is none"],
        operations: "operation peek\n  return stamp\n\
            operation swap(old: id)\n  refuse unless old is stamp\n  stamp = fresh id\n  owner = nobody",
        steps: &["seen = lock.peek", "lock.swap(seen)"],
        ..NONE
    },
    Feature {
        state: "mark: yes/no per client",
        statements: &[
            "mark[caller] = yes",
            "mark[caller] = no",
            "if owner is not nobody\n  mark[owner] = not mark[caller]",
        ],
        conditions: &["mark[caller]", "not mark[caller]"],
        rules: &[
            "for any client c, when mark[c] and owner is c within 1\n  mark[c] = no\n  revoke owner",
            "for any client c, when owner is c and not mark[c]\n  mark[c] = yes",
            "for any client c, when owner is nobody and mark[c]\n  owner = c\n  mark[c] = no",
            "action flip for any client c, when owner is not c\n  mark[c] = not mark[c]",
        ],
        ..NONE
    },
    Feature {
        state: "line: queue of client at most 8",
        statements: &[
            "if caller not in line\n  push caller to line",
            "remove caller from line",
            "remove owner from line",
        ],
        conditions: &[
            "first of line is not caller",
            "line is empty",
            "first of line is owner",
        ],
        rules: &[
            "when owner is nobody and line is not empty\n  owner = first of line\n  remove first of line from line",
            "for any c in line, when owner is c within 1\n  remove c from line",
        ],
        ..NONE
    },
    Feature {
        state: "keys: queue of client at most 8\nbusy: yes/no per client",
        statements: &[
            "if caller not in keys\n  push caller to keys",
            "busy[caller] = yes",
            "remove caller from keys\nbusy[caller] = no",
        ],
        conditions: &["busy[caller]", "caller not in keys"],
        operations: "operation ask\n  ahead = first k in keys where not busy[k]\n  busy[caller] = yes\n  \
            refuse unless ahead is caller\n  owner = caller",
        steps: &["lock.ask"],
        ..NONE
    },
    Feature {
        state: "next: client",
        statements: &[
            "next = caller",
            "owner = next",
            "if next is not nobody\n  owner = next for 2",
        ],
        conditions: &["next is caller", "next is nobody"],
        rules: &[
            "when owner is nobody and next is not nobody within 1\n  owner = next\n  next = nobody",
        ],
        ..NONE
    },
    Feature {
        state: "warned: client",
        statements: &[
            "if owner is not nobody and owner is not warned\n  notify owner of lost\nwarned = owner",
        ],
        conditions: &["warned is caller"],
        client: "on notice lost\n  drop",
        ..NONE
    },
    Feature {
        state: "count: 0..2",
        statements: &["if count < 2\n  count = count + 1", "count = 0"],
        conditions: &["count is 2", "count is 0"],
        rules: &[
            "when count is 2 within 1\n  count = 0\n  owner = nobody",
            "action reset when count is 2\n  count = 0\n  owner = nobody",
        ],
        ..NONE
    },
    Feature {
        state: "ends: instant",
        statements: &["ends = now + 1", "ends = none"],
        conditions: &["ends is not none and ends > now"],
        ..NONE
    },
    Feature {
        state: "issued: counter\nnumber: counter per client",
        statements: &[
            "raise issued\nnumber[caller] = issued",
            "if owner is not nobody\n  number[owner] = issued",
        ],
        conditions: &["number[caller] < issued", "number[caller] is issued"],
        ..NONE
    },
];

const GRANTS: [&str; 6] = [
    "refuse unless owner is nobody\nowner = caller",
    "refuse unless owner is nobody\nowner = caller",
    "refuse unless owner is nobody\nowner = caller for 2",
    "refuse unless owner is nobody or owner is caller\nowner = caller for 1",
    "wait until owner is nobody\nowner = caller",
    "owner = caller",
];

const FAULTS: [&str; 9] = [
    "[adversary]\npauses = { count = 1, length = \"any\" }",
    "[adversary]\npauses = { count = 1, length = 2 }",
    "[adversary]\nworker.restart = 1",
    "[adversary]\nworker.crash = 1",
    "[adversary]\nlock.restart = 1",
    "[network.lock.enter]\nlost-answers = 1",
    "[network.lock.leave]\nloss = \"any\"",
    "[network.lock]\ndelay = 1",
    "[clock.lock]\njump = { ahead = 1, times = 1 }",
];

/// A model with two clients.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let mut features = vec![FEATURES[usize::try_from(seed).unwrap() % FEATURES.len()]];
    let second = rng.one(&FEATURES);
    if rng.once_in(3) && second != features[0] && second.steps.is_empty() {
        features.push(second);
    }
    let (service, client) = (service(&mut rng, &features), client(&mut rng, &features));
    let faults = if rng.once_in(2 * features.len()) {
        rng.one(&FAULTS)
    } else {
        ""
    };
    format!(
        "name = \"random-{seed}\"\n\n[service.lock]\ncode = '''\n{service}\n'''\n\n\
         [client.worker]\ncopies = 2\ncode = '''\n{client}\n'''\n\n{faults}\n"
    )
}

fn service(rng: &mut Rng, features: &[Feature]) -> String {
    let release = rng.one(&[
        "if owner is caller\n  owner = nobody",
        "if owner is caller\n  owner = nobody",
        "owner = nobody",
    ]);
    let write = rng.one(&["write value", "refuse unless owner is caller\nwrite value"]);
    let enter = format!("{}\nread value", rng.one(&GRANTS));
    let mut bodies = [enter, write.to_owned(), release.to_owned()];
    let (mut state, mut items, mut reads) =
        (vec!["owner: grant\nvalue: data"], Vec::new(), Vec::new());
    for feature in features {
        state.push(feature.state);
        items.push(feature.operations);
        if !feature.rules.is_empty() && rng.once_in(2) {
            items.push(rng.one(feature.rules));
        }
        reads.extend(
            feature
                .conditions
                .iter()
                .map(|it| format!("refuse if {it}")),
        );
        let first = rng.below(3);
        for (index, body) in bodies.iter_mut().enumerate() {
            let statement = if index == first {
                feature.statements[0]
            } else {
                rng.one(feature.statements)
            };
            *body = match rng.below(if index == first { 2 } else { 5 }) {
                0 => format!("{statement}\n{body}"),
                1 => format!("{body}\n{statement}"),
                2 => format!("refuse if {}\n{body}", rng.one(feature.conditions)),
                _ => continue,
            };
        }
    }
    let mut text = nested("state", &state.join("\n"));
    for (name, body) in ["enter", "save", "leave"].iter().zip(&bodies) {
        text += &nested(&format!("operation {name}"), body);
    }
    // A variable that nothing reads is an error.
    text + &nested("operation inspect", &reads.join("\n")) + &items.join("\n")
}

fn client(rng: &mut Rng, features: &[Feature]) -> String {
    let has_helper = features.len() == 1 && features[0].steps.is_empty() && rng.once_in(4);
    let enter = rng.one(&["retry lock.enter", "if not lock.enter\n  continue"]);
    let mut steps = vec![format!("want\n{enter}\nhold")];
    steps.push(
        if has_helper {
            "if helper is stopped\n  start helper"
        } else {
            "lock.save"
        }
        .to_owned(),
    );
    steps.push("drop\nlock.leave".to_owned());
    let mut at = 0;
    for step in features.iter().flat_map(|it| it.steps) {
        at += rng.below(2);
        steps.insert(at, (*step).to_owned());
        at += 1;
    }
    let steps = steps.iter().enumerate();
    let body: String = steps
        .map(|(index, it)| nested(&format!("step{index}:"), it))
        .collect();
    let idles = if rng.once_in(4) { "" } else { "wait any\n" };
    let mut text = nested("thread main", &nested("loop", &format!("{idles}{body}")));
    if has_helper {
        text += "thread helper, stopped, background\n  save: lock.save\n";
    }
    features
        .iter()
        .fold(text, |text, it| text + it.client + "\n")
}

fn nested(header: &str, body: &str) -> String {
    format!("{header}\n  {}\n", body.trim_end().replace('\n', "\n  "))
}
