//! Random lock protocols that are nearly correct, so that most properties are close to their boundary.

mod clients;

use fencepost_test_support::rng::Rng;

/// Each is a table and one of its lines.
const FAULTS: [(&str, &str); 16] = [
    ("adversary", "pauses = \"any\""),
    ("adversary", "pauses = { count = 1, length = 4 }"),
    (
        "adversary",
        "pauses = { count = 1, length = \"any\", of = \"worker.main\" }",
    ),
    ("adversary", "worker.crash = 1"),
    ("adversary", "worker.restart = 1"),
    ("adversary", "lock.restart = 1"),
    ("adversary", "store.crash = 1"),
    ("adversary", "lock.evict = 1"),
    ("network.lock", "loss = 1"),
    ("network.lock", "lost-answers = 1"),
    ("network.store", "loss = 1"),
    ("network.store", "lost-answers = 1"),
    (
        "network",
        "partition = { between = [\"worker\", \"lock\"], times = 1, length = 3 }",
    ),
    ("clock.lock", "rate = [\"1\", \"2\"]"),
    ("clock.lock", "jump = { ahead = 2, back = 1, times = 1 }"),
    ("clock.worker", "offset = [0, 1]"),
];

#[derive(Clone)]
pub(crate) struct Protocol {
    code: String,
    /// Further lines by table.
    pub(super) settings: Vec<(&'static str, &'static str)>,
    pub(super) any_pace: bool,
}

impl Protocol {
    pub(crate) fn new(seed: u64) -> Protocol {
        let dice = &mut Rng::new(seed);
        let servers = dice.one(&[1, 1, 1, 1, 2]);
        let far = dice.one(&["", "", "", "network.lock", "network.store"]);
        let lacks_annotations = dice.once_in(8);
        let (lock, store) = (lock(dice), store(dice));
        let clients = clients::tables(dice, servers, far, lacks_annotations);
        let code = format!(
            "name = \"random\"\n[service.lock]\nservers = {servers}\nquorum = \"majority\"\ncode = \"\"\"\n{lock}\"\"\"\n\
             [service.store]\ncode = \"\"\"\n{store}\"\"\"\n{clients}",
        );
        let mut protocol = Protocol {
            code,
            settings: Vec::new(),
            any_pace: dice.once_in(10),
        };
        if !far.is_empty() {
            protocol
                .settings
                .push((far, dice.one(&["delay = 1", "delay = 1", "delay = [1, 2]"])));
            protocol.settings.push((
                far,
                dice.one(&["", "", "", "duplicates = 1", "reorder = true"]),
            ));
        }
        for _ in 0..dice.one(&[0, 1, 1, 1, 2]) {
            protocol.add_fault(dice);
        }
        protocol
    }

    /// Allows a fault that is not yet allowed.
    pub(super) fn add_fault(&mut self, dice: &mut Rng) {
        let key = |(table, line): &(&'static str, &'static str)| (*table, line.split(' ').next());
        let unused: Vec<_> = FAULTS
            .into_iter()
            .filter(|new| self.settings.iter().all(|old| key(old) != key(new)))
            .collect();
        self.settings.push(dice.one(&unused));
    }

    pub(crate) fn text(&self) -> String {
        let mut text = self.code.clone()
            + if self.any_pace {
                "pace = \"any\"\n"
            } else {
                ""
            };
        let mut settings = self.settings.clone();
        settings.sort_unstable();
        for table in settings.chunk_by(|a, b| a.0 == b.0) {
            text += &format!("[{}]\n", table[0].0);
            text.extend(table.iter().map(|(_, line)| format!("{line}\n")));
        }
        text
    }
}

fn lock(dice: &mut Rng) -> String {
    let lease = dice.one(&["", "", " for 3", " for 5", " for 4 promised 3"]);
    let kept = dice.one(&[
        "state\n  owner: grant\n  last: counter",
        "volatile state\n  owner: grant\nstate\n  last: counter",
    ]);
    let free = dice.one(&[
        "owner is nobody",
        "owner is nobody",
        "owner is nobody or owner is caller",
    ]);
    let release = dice.one(&[
        "if owner is caller\n    owner = nobody",
        "refuse unless owner is caller\n  owner = nobody",
        "owner = nobody",
    ]);
    format!(
        "{kept}\noperation acquire\n  refuse unless {free}\n  owner = caller{lease}\n  raise last\n  return last\n\
         operation draw\n  raise last\n  return last\noperation renew\n  refuse unless owner is caller\n  owner = caller{lease}\n\
         operation request\n  refuse unless {free}\n  owner = caller{lease}\n  raise last\n  notify caller of granted last\n\
         operation pass(next: client)\n  refuse unless owner is caller\n  owner = next{lease}\n  raise last\n  notify next of granted last\n\
         operation watch\n  wait until owner is not caller\n\
         operation release\n  {release}\nfault evict when owner is not nobody\n  notify owner of lost\n  owner = nobody\n"
    )
}

fn store(dice: &mut Rng) -> String {
    let fence = dice.one(&[
        "t is none and bar is none",
        "t < bar\n  bar = t",
        "t <= bar\n  bar = t",
    ]);
    let read = dice.one(&[
        "read value",
        "read value",
        "return value",
        "read value\n  wait 1",
        "read value\n  no answer if door is not nobody",
    ]);
    format!(
        "state\n  value: data guarded by lock.owner\n  bar: counter\n  door: grant\n  stamp: instant\n\
         operation read\n  {read}\noperation look\n  return version of value\noperation get\n  return value\n\
         operation put(x: copy of value)\n  write value from x\n\
         operation write(t: counter)\n  refuse if {fence}\n  write value\n\
         operation stamped(s: instant)\n  refuse if stamp is not none and s < stamp\n  stamp = s\n  write value blind\n\
         operation take\n  refuse unless door is caller\n\
         operation enter\n  refuse unless door is nobody\n  door = caller\noperation leave\n  if door is caller\n    door = nobody\n"
    )
}
