//! Random lock protocols that are nearly correct, so that most properties are close to their boundary.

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

fn indented(text: &str, by: usize) -> String {
    text.lines()
        .map(|line| format!("{:by$}{line}\n", ""))
        .collect()
}

impl Protocol {
    pub(crate) fn new(seed: u64) -> Protocol {
        let dice = &mut Rng::new(seed);
        let servers = dice.one(&[1, 1, 1, 1, 2]);
        let far = dice.one(&["", "", "", "network.lock", "network.store"]);
        let code = format!(
            "name = \"random\"\n[service.lock]\nservers = {servers}\nquorum = \"majority\"\ncode = \"\"\"\n{}\"\"\"\n\
             [service.store]\ncode = \"\"\"\n{}\"\"\"\n[client.worker]\ncopies = {}\ncode = \"\"\"\n{}\"\"\"\n",
            lock(dice),
            store(dice),
            dice.one(&[1, 2, 2, 2]),
            client(dice, servers, far),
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
         operation enter\n  refuse unless door is nobody\n  door = caller\noperation leave\n  if door is caller\n    door = nobody\n"
    )
}

fn client(dice: &mut Rng, servers: usize, far: &str) -> String {
    let acquire = dice.one(&[
        "retry got = TOKEN.acquire ALL\ntoken = got",
        "retry lock.acquire ALL\ndraw: retry got = TOKEN.draw ALL\ntoken = got",
        "got = TOKEN.acquire ALL\nif got is none\n  continue\ntoken = got",
        "got = TOKEN.acquire ALL\nif got is none\n  go to release\ntoken = got",
    ]);
    let hold = dice.one(&[
        "hold lock.owner with token",
        "hold lock.owner with token",
        "hold lock.owner",
        "start valid for 3\nhold lock.owner while valid",
    ]);
    let (work, beside) = dice.one(&[
        ("load: store.read\nsave: store.write(token) WITHIN", ""),
        ("load: retry store.read\nsave: retry store.write(token) WITHIN", ""),
        ("load: store.read\nsave: send store.write(token)\nagain: send store.write(token)", ""),
        ("load: store.read\nshow: serve store.value\ndrop lock.owner\nsave: store.write(token)", ""),
        ("load: retry x = store.get\nsave: store.put(x)\nshow: serve x", ""),
        ("load: store.read\nstart flush\nwait until flush is stopped", "thread flush, stopped\n  save: store.write(token)\n"),
        ("start heart\nload: store.read\nsave: store.write(token)\nstop heart", "thread heart, stopped\n  loop\n    beat: lock.renew ALL\n"),
        ("loop\n  lead: if not lock.renew ALL\n          break", ""),
        ("wait any\nload: store.read\nsave: store.write(token)", ""),
        ("one: retry a = store.look\ntwo: retry b = store.look\nsave: store.write(token)\nif a is not b\n  effect alarm", ""),
        ("since = now\nsave: store.stamped(since)", ""),
        ("due = now + 2\nwait until due <= now\nsave: store.write(token)", ""),
        ("pay: effect pay for token", ""),
        ("job = fresh id\npay: effect pay for job\nif not store.write(token)\n  go to pay", ""),
        ("nest: want store.door\nretry store.enter\nhold store.door\nsave: store.write(token)\nout: drop store.door\nstore.leave", ""),
        ("nest: want store.door\nif not store.enter\n  wait any\n  go to nest\nout: store.leave", ""),
    ]);
    let release = dice.one(&[
        "drop lock.owner\nlock.release ALL",
        "drop lock.owner\nsend lock.release EACH",
        "drop lock.owner\nlock.release ALL\nstop",
        "drop lock.owner",
        "lock.release ALL\nlate: store.write(token)\ndrop lock.owner",
        "stop",
    ]);
    let handler = dice.one(&["", "on notice lost\n  drop lock.owner\n"]);
    let timer = if hold.contains("valid") {
        "  valid: timer\n"
    } else {
        ""
    };
    let body = format!(
        "wait any\nacquire: want lock.owner\n{acquire}\n{hold}\nif token is none\n  stop\n{work}\nrelease: {release}"
    );
    let within = dice.one(&["", " within 2", " within 3"]);
    let within = |table| if far == table { within } else { "" };
    let [token, all, each] = if servers == 1 {
        ["lock", "", ""]
    } else {
        ["highest of lock", " from majority", " to all"]
    };
    format!(
        "state\n  token: counter\n{timer}{handler}thread main\n  loop\n{}{beside}",
        indented(&body, 4)
    )
    .replace("TOKEN", token)
    .replace(" ALL", &format!("{all}{}", within("network.lock")))
    .replace(" EACH", each)
    .replace(" WITHIN", within("network.store"))
}
