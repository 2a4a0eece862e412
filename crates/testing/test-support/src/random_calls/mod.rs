//! Small random models whose service records when each call has arrived.
//!
//! A thread makes a few calls while a lease runs out. The calls follow each other directly, block, time out and get lost,
//! with or without a label. The record shows a missing execution in the state, where a verdict would rarely change.

mod features;

use features::{FEATURES, Feature};

use crate::rng::Rng;

const OPERATIONS: &str = "operation begin
  refuse if begun
  begun = yes
  owner = caller for 2
  start alive for 2
  closes = now + 3
  effect pay
operation acquire
  wait until owner is nobody
  taken = yes
operation note(n: 1..3)
  if begun and now >= closes
    late[n] = yes
  else if owner is not nobody
    early[n] = yes
operation ping
  return yes
operation never-called
  read value
  refuse if taken or late[1] or early[1] or alive is running or echo";

/// The first is the most frequent, because every model can record it.
const NOTES: [&str; 6] = [
    "late[1]", "late[1]", "late[1]", "late[2]", "early[1]", "early[2]",
];

/// `NOTE` stands for a message that the service records.
const STATEMENTS: [&str; 12] = [
    "lock.acquire within 1",
    "lock.acquire within 1",
    "lock.acquire within 1",
    "lock.acquire within 3",
    "lock.ping within 3",
    "lock.ping within 3\nNOTE",
    "if not lock.ping within 3\n  NOTE",
    "if not lock.ping within 3\n  NOTE",
    "NOTE",
    "wait 1",
    "wait any",
    "wait until valid is over",
];

const FAULTS: [&str; 8] = [
    "",
    "",
    "",
    "",
    "[adversary]\npauses = { count = 1, length = 2 }",
    "[adversary]\npauses = 'any'",
    "[adversary]\nworker.restart = 1",
    "[network.lock.note]\nlost-answers = 1",
];

/// A tick model. Every second seed has the next of the features.
pub fn text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let feature = if seed.is_multiple_of(2) {
        Feature::NONE
    } else {
        FEATURES[usize::try_from(seed / 2).unwrap() % FEATURES.len()]
    };
    let count = if feature.statements.is_empty() { 3 } else { 1 };
    let mut statements = Vec::from_iter((0..count).map(|_| rng.one(&STATEMENTS)));
    statements.splice(0..0, feature.statements.iter().copied());
    statements.rotate_right(usize::from(rng.once_in(3)));
    let mut main = format!("thread main\n{}", body(&statements, rng));
    let mut service = format!("{OPERATIONS}\n{}", feature.service);
    let note = rng.one(&NOTES);
    let other = rng.one(&["taken", "not taken", "not taken", "not late[3]"]);
    service += &format!("\noperation judge\n  if {note} and {other}\n    effect pay");
    // Nothing reads `echo`, so its formula reads nothing either.
    service += "\n  echo = taken or echo";
    main += "  end: send lock.judge\n";
    let code = with_notes(&format!("{main}{}", feature.client));
    let faults = if feature.tables.is_empty() {
        rng.one(&FAULTS)
    } else {
        feature.tables
    };
    let (copies, pace) = (feature.copies, rng.one(&["", "", "", "pace = 'any'"]));
    format!(
        "name = 'calls-{seed}'
[service.lock]
code = '''
state
  owner: grant
  value: data
  alive: timer
  closes: instant
  begun: yes/no
  taken: yes/no
  echo:  yes/no
  early: yes/no per 1..3
  late:  yes/no per 1..3
{service}
'''
[client.worker]
copies = {copies}
{pace}
code = '''
state
  valid: timer
  ready: yes/no
{code}
thread inspector, stopped, background
  if ready and valid is running
    lock.ping
'''
[client.idle]
code = 'stop'
[network.lock.ping]
loss = 1
{faults}
"
    )
}

/// The statements, each with or without a label, unless it is the second call of a step and so needs one.
fn body(statements: &[&str], rng: &mut Rng) -> String {
    let mut code = "  start valid for 2\n  lock.begin\n".to_owned();
    let mut has_call = true;
    for (number, statement) in statements.iter().enumerate() {
        let is_call = |line: &str| line.contains("lock.") && !line.contains("send ");
        let calls = statement.lines().any(is_call);
        let indent = if calls && has_call || rng.once_in(2) {
            code += &format!("  step-{number}:\n");
            has_call = false;
            "    "
        } else {
            "  "
        };
        code.extend(statement.lines().map(|line| format!("{indent}{line}\n")));
        has_call = calls || has_call && !statement.starts_with("wait");
    }
    code
}

/// Gives the notes their numbers in turn.
fn with_notes(code: &str) -> String {
    let mut numbers = (1..=3).cycle();
    let lines = code.lines().map(|line| match line.strip_suffix("NOTE") {
        Some(indent) => format!("{indent}send lock.note({})\n", numbers.next().unwrap()),
        None => format!("{line}\n"),
    });
    lines.collect()
}
