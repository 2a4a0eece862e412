//! Adds random assertions and `[property]` tables to the models of [`crate::random_model`].

use crate::random_model;
use crate::rng::Rng;

/// Text that a model must contain, and a condition on a client `c` and a server `s` that it allows.
const ATOMS: [(&str, &str); 30] = [
    ("", "c holds"),
    ("", "c holds lock.owner"),
    ("", "c at s1"),
    ("", "c at s2"),
    ("", "c is up"),
    ("", "s is down"),
    ("", "s.owner is c"),
    ("", "lock[s].owner holds"),
    ("", "left of s.owner is 1"),
    ("", "lock[1].owner is A"),
    ("", "A at s2"),
    ("if x is not none", "c.x is none"),
    ("owner with x", "c.x is not none and c.x < s.last"),
    ("owner with x", "c at s2 and c.x < s.last"), // Can be undefined.
    ("  count:", "s.count + 1 > 1"),
    ("  phase:", "s.phase is taken"),
    ("  silent:", "s.silent is running"),
    (
        "  rows:",
        "some i in 0..1: s.rows[i] is c or c holds lock.rows[i]",
    ),
    ("  line:", "some d in s.line: d holds"),
    ("  seen:", "all n in s.seen: n > 0"),
    ("  alive:", "s.alive[c]"),
    ("  book:", "length of s.book is 1"),
    ("  being-served:", "s.being-served.who is c"),
    ("  primary:", "s.primary is up"),
    ("  leader:", "s.leader is nobody"),
    ("  turns:", "c.turns is 1"),
    ("  deadline:", "c.deadline is running"),
    ("  job:", "c.job is none"),
    ("  friend:", "c.friend holds"),
    ("  spare:", "c.spare"),
];

const ASSERTIONS: [&str; 4] = [
    "owner is nobody",
    "owner is not nobody implies owner is caller",
    "(count c in client: owner is c) <= 1",
    "left of owner is not 1",
];

/// A tick model with assertions and one property of each kind.
pub fn text(seed: u64) -> String {
    with_properties(seed, false)
}

/// A timed model with assertions and one property of each kind.
pub fn timed(seed: u64) -> String {
    random_model::in_seconds(&with_properties(seed, true))
}

fn with_properties(seed: u64, is_timed: bool) -> String {
    let is_allowed = |condition: &&str| !is_timed || !condition.contains("left of");
    let assertions: Vec<_> = ASSERTIONS.into_iter().filter(is_allowed).collect();
    let mut rng = Rng::new(seed ^ 0x5052_4F50);
    let assertion = format!("operation second\n  assert {}\n", rng.one(&assertions));
    let mut text = random_model::in_ticks(seed, is_timed)
        .replace("operation second\n", &assertion)
        .replace("  warned = yes\n", "  assert not warned\n  warned = yes\n")
        .replace(
            "    awake = not awake\n",
            "    s2: awake = not awake\n    assert awake\n",
        );
    // The store can have variables with the same names as the lock's.
    let (lock, rest) = text.split_once("[service.store]").unwrap();
    let (_, worker) = rest.split_once("[client.worker]").unwrap();
    let usable = ATOMS
        .iter()
        .filter(|it| is_allowed(&it.1))
        .filter(|it| lock.contains(it.0) || worker.contains(it.0));
    // The atoms that few models allow get more weight.
    let atoms: Vec<_> = usable
        .flat_map(|it| vec![it.1; if it.0.is_empty() { 1 } else { 3 }])
        .collect();
    for key in ["always", "reachable"] {
        let body = about_client(&mut rng, &atoms);
        text += &format!(
            "\n[property.{key}]\n{key} = '{}'\n",
            quantified(&mut rng, "c in client", &body)
        );
    }
    for (name, within) in [
        ("response", String::new()),
        ("deadline", format!("within = {}\n", rng.below(4))),
    ] {
        text += &format!("\n[property.{name}]\n{within}");
        let for_each = rng.once_in(2);
        if for_each {
            text += "for-each = 'c in worker'\n";
        }
        for key in ["whenever", "eventually"] {
            let body = about_client(&mut rng, &atoms);
            let condition = if for_each {
                body
            } else {
                quantified(&mut rng, "c in worker", &body)
            };
            text += &format!("{key} = '{condition}'\n");
        }
    }
    text
}

fn about_client(rng: &mut Rng, atoms: &[&str]) -> String {
    let body = format!(
        "({}) {} ({})",
        rng.one(atoms),
        rng.one(&["and", "or", "and not", "implies"]),
        rng.one(atoms)
    );
    quantified(rng, "s in lock", &body)
}

fn quantified(rng: &mut Rng, binder: &str, body: &str) -> String {
    match rng.one(&["all", "all", "some", "some", "count"]) {
        "count" => format!("(count {binder}: {body}) is {}", rng.below(2)),
        quantifier => format!("{quantifier} {binder}: {body}"),
    }
}
