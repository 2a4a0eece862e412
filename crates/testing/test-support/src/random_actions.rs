//! Random models without clients: actions that change a collection, guarded by quantifiers over it.
//!
//! The action `audit` evaluates each quantifier again with a loop, so the assertions always hold. The property `random` may not.

use crate::rng::Rng;

/// A type of members, a statement that changes the variable `x` of that type, and conditions on a member `v`.
const MEMBERS: [(&str, &str, &[&str]); 5] = [
    ("id", "x = fresh id", &["v is x", "v is not x"]),
    ("counter", "raise x", &["v < x", "v is x"]),
    (
        "entry",
        "x = entry(kind: 1 - x.kind, done: x.kind is 1)",
        &["v.kind is x.kind", "v.done", "v is not x"],
    ),
    ("0..2", "x = x + 1 if x < 2 else 0", &["v > 0", "v is x"]),
    (
        "id",
        "x = fresh id if x is none else none",
        &["v is not x", "some w in bag: w is not v"],
    ),
];

/// A model in ticks, which [`in_seconds`](crate::random_model::in_seconds) can convert.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let (ty, change, tests) = MEMBERS[usize::try_from(seed).unwrap() % MEMBERS.len()];
    let (collection, room) = (rng.one(&["queue", "set"]), rng.one(&[2, 3]));
    let mut condition = || {
        let form = rng.one(&[
            "(all v in bag: P)",
            "(some v in bag: P)",
            "(count v in bag: P) is 1",
            "(count v in bag: P) < 2",
        ]);
        form.replace('P', rng.one(tests))
    };
    let (first, second) = (condition(), condition());
    let invariant = condition().replace("bag", "s.bag").replace(" x", " s.x");
    let (test, time) = (rng.one(tests), rng.one(&["is running", "is over"]));
    let exists = if ty == "id" { "v is not none and " } else { "" };
    let (storage, faults) = rng.one(&[
        ("state", ""),
        ("state", ""),
        ("volatile state", "s.crash = 1"),
    ]);
    format!(
        "name = \"actions-{seed}\"
[service.s]
code = '''
record entry
  kind: 0..1
  done: yes/no
{storage}
  x:     {ty}
  bag:   {collection} of {ty} at most {room}
  t:     timer
  hits:  set of {ty} at most {room}
action change when {first} or bag is empty
  {change}
action add when length of bag < {room}
  push x to bag
  start t for 2
action take when bag is not empty and t {time} and {second}
  gone = any u in bag
  remove gone from bag
action audit
  found = hits
  every = yes
  for each v in bag
    if {exists}({test})
      push v to found
    if {exists}not ({test})
      every = no
  assert (count v in bag: {test}) is length of found
  assert (some v in bag: {test}) is (found is not empty)
  assert (all v in bag: {test}) is every
'''
[property.random]
always = \"s.bag is empty or {invariant}\"
[adversary]
{faults}
"
    )
}

/// The same model with a fault in place of each action, and with a client that does nothing.
pub fn with_faults(text: &str) -> String {
    let budgets = ["change", "add", "take", "audit"].map(|it| format!("s.{it} = \"any\"\n"));
    text.replace("\naction ", "\nfault ") + &budgets.concat() + "[client.idle]\ncode = \"stop\"\n"
}
