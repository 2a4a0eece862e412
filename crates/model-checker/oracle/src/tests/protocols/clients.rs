//! The clients of a random protocol.
//!
//! In the code, `MARK` stands for an optional `indefinitely`, `UNDER` for an optional `under`, and the other capital
//! words for what depends on the servers and the network.

use fencepost_test_support::rng::Rng;

/// Statements of the thread `main`, and the declarations that they need.
type Part = (&'static str, &'static str);

const ON_GRANTED: &str = "on notice granted with t\n  token = t\n  hold lock.owner with token\n";

/// Ways to get a token, after which `main` says `hold`.
const ACQUISITIONS: [Part; 8] = [
    ("WANT\nretry got = TOKEN.acquire ALL\ntoken = got", ""),
    ("WANT\nretry got = TOKEN.acquire ALL MARK\ntoken = got", ""),
    (
        "WANT\nretry lock.acquire ALL\ndraw: retry got = TOKEN.draw ALL\ntoken = got",
        "",
    ),
    (
        "WANT\ngot = TOKEN.acquire ALL\nif got is none\n  continue\ntoken = got",
        "",
    ),
    (
        "WANT\ngot = TOKEN.acquire ALL\nif got is none\n  go to release\ntoken = got",
        "",
    ),
    (
        "WANT\nsend lock.request EACH\ngot = await granted within 2\nif got is none\n  continue\ntoken = got",
        "",
    ),
    (
        "token = none\nif asker is stopped\n  start asker\nwait until token is not none",
        "thread asker, stopped, background\n  WANT\n  retry got = TOKEN.acquire ALL\n  token = got\n",
    ),
    (
        "token = none\nif asker is stopped\n  start asker\nwait 2\ndraw: if not lock.renew ALL\n        continue\nfetch: token = TOKEN.draw ALL",
        "thread asker, stopped, background\n  WANT\n  send lock.request EACH\n",
    ),
];

/// Ways to get a token, after which a handler says `hold`.
const ACQUISITIONS_BY_HANDLER: [&str; 2] = [
    "token = none\nWANT\nsend lock.request EACH\nwait until token is not none",
    "token = none\nWANT\nsend lock.request EACH\nwait 2",
];

const ELECTOR: &str =
    "leading = yes\nloop MARK\n  lead: if not lock.renew ALL\n          break\nleading = no";

/// What an elector's application does, as a thread or as another client.
const APPLICATION: &str = "loop\n  wait until leading MARK\n  UNDER\n  load: store.read\n  save: store.write(token)\n  wait any\n";

const WORK: [Part; 28] = [
    ("load: store.read\nsave: store.write(token) WITHIN", ""),
    (
        "load: retry store.read\nsave: retry store.write(token) WITHIN MARK",
        "",
    ),
    (
        "load: store.read\nsave: send store.write(token)\nagain: send store.write(token)",
        "",
    ),
    (
        "load: store.read\nshow: serve store.value\ndrop lock.owner\nsave: store.write(token)",
        "",
    ),
    (
        "load: retry x = store.get\nsave: store.put(x)\nshow: serve x",
        "",
    ),
    (
        "load: store.read\nstart flush\nwait until flush is stopped MARK",
        "thread flush, stopped, background\n  save: store.write(token)\n",
    ),
    (
        "if flush is stopped\n  start flush\nwait 1",
        "thread flush, stopped, background\n  load: store.read\n  UNDER\n  save: store.write(token)\n",
    ),
    (
        "start task\nloop\n  lead: if not lock.renew ALL\n          break\nstop task",
        "thread task, stopped, background\n  loop MARK\n    save: retry store.write(token) WITHIN\n",
    ),
    (
        "start heart\nload: store.read\nsave: store.write(token)\nstop heart",
        "thread heart, stopped, background\n  loop MARK\n    beat: lock.renew ALL\n",
    ),
    (
        "loop MARK\n  lead: if not lock.renew ALL\n          break",
        "",
    ),
    (
        "loop MARK\n  lead: if not lock.renew ALL\n          break\n  save: store.write(token)",
        "",
    ),
    ("lead: if lock.renew ALL MARK\n        go to lead", ""),
    (
        "wait any MARK\nload: store.read\nsave: store.write(token)",
        "",
    ),
    ("wait 1..any MARK\nsave: store.write(token)", ""),
    ("save: store.write(token)\nawait lost MARK", ""),
    ("poll: retry store.take MARK\nsave: store.write(token)", ""),
    (
        "start watcher\nwait any MARK\nstop watcher",
        "thread watcher, stopped, background\n  watch: lock.watch ALL MARK\n  drop lock.owner\n",
    ),
    ("watch: lock.watch ALL MARK", ""),
    (
        "one: retry a = store.look\ntwo: retry b = store.look\nsave: store.write(token)\nif a is not b\n  effect alarm",
        "",
    ),
    ("since = now\nsave: store.stamped(since)", ""),
    (
        "due = now + 2\nwait until due <= now\nsave: store.write(token)",
        "",
    ),
    ("pay: effect pay for token", ""),
    (
        "job = fresh id\npay: effect pay for job\nif not store.write(token) MARK\n  go to pay",
        "",
    ),
    (
        "nest: want store.door\nretry store.enter MARK\nhold store.door\nsave: store.write(token)\nout: drop store.door\nstore.leave",
        "",
    ),
    (
        "nest: want store.door\nif not store.enter\n  wait any MARK\n  go to nest\nout: store.leave",
        "",
    ),
    (
        "load: store.read\nwait 1\nif valid is over\n  go to release\nsave: store.write(token)",
        "",
    ),
    (ELECTOR, "thread application, background\n"),
    (ELECTOR, ""),
];

const RELEASES: [&str; 7] = [
    "drop lock.owner\nlock.release ALL",
    "drop lock.owner\nsend lock.release EACH",
    "drop lock.owner\nlock.release ALL\nstop",
    "drop lock.owner\nlock.pass(any client) ALL",
    "drop lock.owner",
    "lock.release ALL\nlate: store.write(token)\ndrop lock.owner",
    "stop",
];

const HANDLERS: [&str; 8] = [
    "",
    "",
    "",
    "on notice lost\n  drop lock.owner\n",
    "on notice lost\n  drop lock.owner\n  send lock.release EACH\n",
    "on notice lost\n  if token is not none\n    send store.write(token)\n  drop lock.owner\n",
    "on notice lost\n  drop lock.owner\n  want lock.owner\n  send lock.request EACH\n",
    ON_GRANTED,
];

fn indented(text: &str, by: usize) -> String {
    text.lines()
        .map(|line| format!("{:by$}{line}\n", ""))
        .collect()
}

fn table(name: &str, keys: &str, code: &str) -> String {
    format!("[{name}]\n{keys}code = \"\"\"\n{code}\"\"\"\n")
}

/// The tables of the clients and their nodes. That of `worker` is the last. `far` is the network with a delay.
pub(super) fn tables(dice: &mut Rng, servers: usize, far: &str, lacks_annotations: bool) -> String {
    let (work, mut beside) = dice.one(&WORK);
    let mut state = "state\n  token: counter\n".to_owned();
    let mut keys = format!("copies = {}\n", dice.one(&[1, 2, 2, 2]));
    let mut others = String::new();
    let application;
    if work == ELECTOR {
        state += "  leading: yes/no\n";
        if beside.is_empty() {
            let (copies, nodes): (_, &[_]) = if dice.once_in(2) {
                ("copies = 2\non = \"a\"\n", &["a"])
            } else {
                (
                    "copies = [{ name = \"A\", on = \"a\" }, { name = \"B\", on = \"b\" }]\n",
                    &["a", "b"],
                )
            };
            copies.clone_into(&mut keys);
            let shared = std::mem::take(&mut state);
            for node in nodes {
                others += &table(&format!("node.{node}"), "", &shared);
            }
            let sidecars = nodes
                .iter()
                .map(|it| format!("{{ name = \"S{it}\", on = \"{it}\" }}"));
            let sidecars = format!("copies = [{}]\n", Vec::from_iter(sidecars).join(", "));
            others += &table("client.sidecar", &sidecars, APPLICATION);
        } else {
            application = beside.to_owned() + &indented(APPLICATION, 2);
            beside = &application;
        }
    }
    let worker = table(
        "client.worker",
        &keys,
        &(state + &worker(dice, work) + beside),
    );

    // Without a `want`, progress cannot be proved.
    let want = if dice.once_in(if lacks_annotations { 2 } else { 12 }) {
        "token = none"
    } else {
        "want lock.owner"
    };
    let within = dice.one(&["", " within 2", " within 3"]);
    let within = |table| if far == table { within } else { "" };
    let [token, all, each] = if servers == 1 {
        ["lock", "", ""]
    } else {
        ["highest of lock", " from majority", " to all"]
    };
    let text = (others + &worker)
        .replace("WANT", want)
        .replace("TOKEN", token)
        .replace(" ALL", &format!("{all}{}", within("network.lock")))
        .replace(" EACH", each)
        .replace(" WITHIN", within("network.store"));
    let mark = if text.contains("hold store.door") {
        "indefinitely lock.owner, store.door"
    } else {
        "indefinitely"
    };
    let mut annotated = String::new();
    for line in text.lines() {
        let line = match !lacks_annotations && !dice.once_in(3) {
            true => line
                .replace("MARK", mark)
                .replace("UNDER", "under lock.owner"),
            false if line.ends_with("UNDER") => continue,
            false => line.replace(" MARK", ""),
        };
        annotated += &(line + "\n");
    }
    annotated
}

/// The handlers and the threads that acquire and release the lock around some work.
fn worker(dice: &mut Rng, work: &str) -> String {
    let (mut acquire, mut items) = (String::new(), String::new());
    let mut handler = dice.one(&HANDLERS);
    if dice.once_in(6) {
        acquire += dice.one(&ACQUISITIONS_BY_HANDLER);
        items += if handler == ON_GRANTED {
            ""
        } else {
            ON_GRANTED
        };
    } else {
        let choices = dice.one(&[5, ACQUISITIONS.len()]);
        let (statements, beside) = dice.one(&ACQUISITIONS[..choices]);
        let hold = dice.one(&[
            "hold lock.owner with token",
            "hold lock.owner with token",
            "hold lock.owner",
            "start valid for 3\nhold lock.owner while valid",
        ]);
        acquire = format!("{statements}\n{hold}");
        items += beside;
    }
    if work.contains("valid") && !acquire.contains("valid") {
        acquire += "\nstart valid for 3";
    }
    let code = format!("{acquire}\n{work}");
    // A notice is either handled or awaited.
    if code.contains("await lost") && handler.contains("lost")
        || code.contains("await granted") && handler == ON_GRANTED
    {
        handler = "";
    }
    let timer = if code.contains("valid") {
        "state\n  valid: timer\n"
    } else {
        ""
    };
    let body = format!(
        "wait any\nacquire: {acquire}\nif token is none\n  stop\n{work}\nrelease: {}",
        dice.one(&RELEASES)
    );
    // After `repeat 1`, the thread can end with an open attempt.
    let rounds = dice.one(&["loop", "loop", "loop", "loop MARK", "repeat 1"]);
    let role = if acquire.contains("hold ") {
        ""
    } else {
        ", background"
    };
    format!(
        "{timer}{handler}thread main{role}\n  {rounds}\n{}{items}",
        indented(&body, 4)
    )
}
