//! Generates small models whose holders read, write and pay in every order: in one or two threads and in handlers, in
//! nested holds, and over every kind of network.

use crate::rng::Rng;

const SERVICES: &str = "
[service.lock]
code = '''
state
  owner: grant
operation acquire
  refuse unless owner is nobody or owner is caller
  owner = caller for 2
operation release
  if owner is caller
    owner = nobody
'''
[service.db]
code = '''
state
  a: data
  b: data
  left: 0..1 = 1
operation get-a
  read a
operation get-b
  read b
operation get-both
  read a
  read b
operation is-empty
  read a
  refuse
operation put-a
  write a
operation reset-b
  write b blind
operation try-put-a
  either
    refuse
  or
    write a
operation add-a
  read a
  write a
operation add-b
  read b
  write b
operation take-a
  read a
  refuse if left is 0
  left = left - 1
  write a
operation slow-add-a
  wait 1
  read a
  write a
operation pay
  effect payment
operation ring
  notify caller of rung
'''
";

const READS: [&str; 5] = ["get-a", "get-a", "get-b", "get-both", "is-empty"];
const ACTIONS: [&str; 7] = [
    "put-a",
    "reset-b",
    "try-put-a",
    "add-a",
    "add-b",
    "take-a",
    "pay",
];

const NETWORKS: [&str; 7] = [
    "",
    "",
    "",
    "loss = 1\nlost-answers = 1",
    "delay = 1\nunder-way = 2",
    "delay = [1, 2]\nreorder = true\nunder-way = 2",
    "delay = 1\nduplicates = 1\nlost-answers = 1\nunder-way = 3",
];

/// The model for a seed.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let network = rng.one(&NETWORKS);
    let mut text = format!("name = 'decisions-{seed}'{SERVICES}");
    let kinds: &[&str] = if rng.once_in(3) {
        &["[client.first]", "[client.second]"]
    } else {
        &["[client.worker]\ncopies = 2"]
    };
    for kind in kinds {
        text += &format!("{kind}\ncode = '''\n{}'''\n", client(&mut rng));
    }
    let faults = rng.one(&["", "pauses = 'any'", "pauses = { count = 1, length = 4 }"]);
    let restarts = kinds.len() == 1 && rng.once_in(4);
    let restart = if restarts { "worker.restart = 1" } else { "" };
    text + &format!("[network.db]\n{network}\n[adversary]\n{faults}\n{restart}\n")
}

fn client(rng: &mut Rng) -> String {
    let enter = ["want", "retry lock.acquire", "hold"].map(str::to_owned);
    let mut work = vec![format!("db.{}", rng.one(&READS))];
    work.extend((0..=rng.below(3)).map(|_| statement(rng)));
    let mut others = String::new();
    let at = rng.below(work.len() + 1);
    match rng.below(6) {
        0 => {
            work.insert(at, "stop helper\n        start helper".to_owned());
            let (first, second) = (statement(rng), statement(rng));
            others = format!("thread helper, stopped\n  one: {first}\n  two: {second}\n");
        }
        1 => {
            work.insert(at, "send db.ring".to_owned());
            let (read, action) = (rng.one(&READS), rng.one(&ACTIONS));
            others = format!("on notice rung\n  under\n  send db.{read}\n  send db.{action}\n");
        }
        2 => work.insert(at, format!("{}\n        drop", enter.join("\n        "))),
        _ => {}
    }
    let after = rng.once_in(4).then(|| statement(rng));
    let steps = [enter.join("\n        ")].into_iter().chain(work);
    let steps = steps
        .chain(["drop\n        lock.release".to_owned()])
        .chain(after);
    let steps = String::from_iter(
        steps
            .enumerate()
            .map(|(at, step)| format!("    s{at}: {step}\n")),
    );
    format!("thread main\n  loop\n    wait any\n{steps}{others}")
}

fn statement(rng: &mut Rng) -> String {
    match rng.below(10) {
        0 | 1 => format!("db.{}", rng.one(&READS)),
        2 => format!("send db.{}", rng.one(&ACTIONS)),
        3 => "effect mail".to_owned(),
        4 => "db.slow-add-a within 2".to_owned(),
        _ => format!("db.{}", rng.one(&ACTIONS)),
    }
}
