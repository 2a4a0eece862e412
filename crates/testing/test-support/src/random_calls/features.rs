//! What the slice without timing replaces, what its conditions rule out, and what fills a link.

/// An addition to a model.
#[derive(Clone, Copy)]
pub(super) struct Feature {
    /// For the main thread, in this order.
    pub(super) statements: &'static [&'static str],
    /// Further threads and handlers.
    pub(super) client: &'static str,
    /// Further declarations of the service.
    pub(super) service: &'static str,
    /// They replace the random faults.
    pub(super) tables: &'static str,
    pub(super) copies: u8,
}

impl Feature {
    pub(super) const NONE: Feature = of(&[]);

    const fn client(self, client: &'static str) -> Feature {
        Feature { client, ..self }
    }

    const fn service(self, service: &'static str) -> Feature {
        Feature { service, ..self }
    }

    const fn tables(self, tables: &'static str) -> Feature {
        Feature { tables, ..self }
    }

    const fn twice(self) -> Feature {
        Feature { copies: 2, ..self }
    }
}

const fn of(statements: &'static [&'static str]) -> Feature {
    Feature {
        statements,
        client: "",
        service: "",
        tables: "",
        copies: 1,
    }
}

const DELAY: &str = "[network]\ndelay = 1";
const HELPED: Feature = of(&["start helper", "if valid is running\n  NOTE"]);
const RENEWED: Feature = HELPED.client("thread helper, stopped, background\n  lock.renew");
const IDLE_HELPER: &str = "thread helper, stopped, background\n  wait 1\n  start valid for 2";
const TAKE: &str = "operation take\n  refuse unless owner is nobody\n  owner = caller for 1\noperation save\n  write value blind\n\
                    operation renew\n  start alive for 2";
const BLOCKED: &str = "operation charge\n  wait until not begun";

/// `last` is nobody, so each use of `ends[last]` is an error.
macro_rules! with_invalid_index {
    ($code:literal) => {
        concat!(
            "state\n  ends: timer per client\n  seen: yes/no per client\n  last: client\n\
             operation other\n  refuse if ends[last] is running or seen[last]\n  last = caller\n  \
             seen[caller] = yes\n  start ends[caller] for 2\n",
            $code
        )
    };
}

pub(super) const FEATURES: &[Feature] = &[
    // Timers in threads.
    of(&["if valid is running\n  NOTE", "if valid is over\n  NOTE"]),
    of(&["if left of valid > 1\n  NOTE"]),
    of(&["wait until not valid is running", "NOTE"]),
    of(&["wait until valid is running", "NOTE"]),
    of(&["if lock.acquire within left of valid\n  NOTE", "NOTE"]),
    of(&["NOTE\nstart valid for 4\nlock.ping within left of valid\nNOTE"]),
    of(&["rest = left of valid\nif rest > 0\n  NOTE"]),
    of(&["send lock.note(3) to those where valid is running"]),
    // Time in the service.
    of(&["lock.sleep"]).service(
        "operation sleep\n  early[3] = owner is not nobody\n  wait until alive is over\n  late[3] = owner is nobody",
    ),
    of(&["lock.sleep"]).service("operation sleep\n  early[3] = owner is not nobody\n  wait 3\n  late[3] = now >= closes"),
    of(&["lock.next"]).service(
        "state\n  line: queue of client at most 1\n  ends: timer per client\noperation next\n  \
         start ends[caller] for 2\n  push caller to line\n  found = first who in line where ends[who] is running\n  \
         remove caller from line\n  late[3] = found is nobody",
    ),
    of(&["NOTE"]).service("rule end when begun and alive is over and not taken\n  taken = yes"),
    of(&["wait 1"]).service("rule spin when begun and alive is over\n  taken = yes"),
    of(&["wait 1"]).service(with_invalid_index!("action expire when begun and ends[last] is over\n  taken = yes")),
    // Time that stops without a rule.
    of(&["lock.spin within 2"]).service("operation spin\n  loop\n    wait until begun"),
    of(&["send lock.poke", "loop\n  poll: lock.ping\n        if valid is over\n          break"])
        .service("operation poke\n  notify caller of poked")
        .client("on notice poked\n  send lock.poke"),
    // A slow handler.
    of(&["NOTE\nlock.poke", "if not ready\n  NOTE"])
        .service("operation poke\n  notify caller of poked")
        .client("on notice poked\n  ready = yes")
        .tables("[adversary]\npauses = 'any'"),
    // Threads that serve timers, and others that differ from them in one line.
    HELPED.client(IDLE_HELPER),
    RENEWED.service("operation renew\n  start alive for 2"),
    RENEWED.service("operation renew\n  late[3] = yes"),
    RENEWED.service(with_invalid_index!("operation renew\n  refuse if ends[last] is running")),
    RENEWED.service(with_invalid_index!("operation renew\n  known = seen[last]\n  refuse if known")),
    RENEWED.service(with_invalid_index!("operation renew\n  return seen[last], 1")),
    RENEWED.service(with_invalid_index!("operation renew\n  start ends[last] for 2")),
    HELPED
        .client("thread helper, stopped, background\n  get: large = lock.get\n  put: lock.put(large)")
        .service("state\n  count: 0..3 = 3\noperation get\n  return count\noperation put(small: 0..1)\n  refuse if small is 0"),
    HELPED.client("state\n  spare: server of lock\nthread helper, stopped, background\n  lock.ping at spare"),
    HELPED.client("state\n  limit: 1..2 per client\n  rival: client\nthread helper, stopped, background\n  lock.sleep within limit[rival]")
        .service("operation sleep\n  wait 1"),
    of(&["start helper", "wait 1", "if ready\n  NOTE"]).client("thread helper, stopped, background\n  ready = yes"),
    of(&["start helper", "wait 1", "if ready\n  NOTE"]).client("thread helper, stopped, background\n  ready = lock.ping"),
    of(&["start helper\nif helper is running\n  NOTE"]).client(IDLE_HELPER),
    of(&["start helper", "start helper"]).client(IDLE_HELPER),
    of(&["start helper"]).client("thread helper, background\n  wait 3\n  start valid for 2"),
    // Holds.
    of(&["want\nretry lock.take\nstart valid for 2\nhold while valid", "wait 2", "lock.save\ndrop"])
        .service(TAKE)
        .twice(),
    of(&["want\nretry lock.take\nhold\nstart job", "drop"])
        .service(TAKE)
        .client("thread job, stopped\n  wait 3")
        .twice(),
    of(&["want\nretry lock.take\nhold\nstart job", "start helper", "lock.save"])
        .service(TAKE)
        .client("thread job, stopped\n  lock.save\nthread helper, stopped, background\n  lock.renew"),
    of(&["want\nretry lock.take\nstart valid for 1\nhold while valid", "wait 1", "want\nretry lock.take\nhold while valid", "drop", "drop"])
        .service(TAKE),
    // Reactions to a lost call, which another thread may notice.
    of(&["failed = no\nif not lock.ping within 3\n  failed = yes", "wait 1", "if failed\n  NOTE"]),
    of(&["NOTE\nif not lock.ping within 4\n  ready = yes\nwait 1", "if ready\n  NOTE"])
        .client("thread watcher, background\n  lock.acquire\n  look: if not ready\n          NOTE"),
    of(&["NOTE\nready = yes\nready = lock.ping within 4\nwait 1", "if not ready\n  NOTE"])
        .client("thread watcher, background\n  wait until ready\n  look: if ready\n          NOTE"),
    of(&["NOTE\nfailed = no\nlock.ping within 4\nif ready\n  failed = yes\nwait 1", "if failed\n  NOTE"])
        .client("thread setter, background\n  lock.await-expiry\n  ready = yes")
        .service("operation await-expiry\n  wait until begun\n  wait until owner is nobody"),
    of(&["failed = no\nif not lock.acquire within 1\n  failed = yes\nwait 1", "if failed\n  lock.acquire within 1\n  NOTE"])
        .tables("[network.lock.acquire]\nloss = 1"),
    of(&["lock.slow within 1\nwait 1", "NOTE"])
        .service("operation slow\n  early[3] = yes")
        .tables("[network]\ndelay = [1, 2]\n[network.lock.slow]\nloss = 1"),
    of(&["NOTE\nlock.ping within 3\nwait 2", "NOTE"]).tables("[clock]\nworker.jump = { ahead = 2, back = 1, times = 1 }"),
    // Variables that only a formula or a condition reads.
    of(&["send lock.mark", "send lock.copy"]).service(
        "state\n  flag: yes/no\n  copied: yes/no\noperation mark\n  flag = yes\noperation copy\n  copied = flag or copied\n  refuse if copied",
    ),
    of(&["send lock.mark"]).service("state\n  flag: yes/no\noperation mark\n  flag = yes\naction end when flag\n  revoke owner"),
    // Messages that pile up.
    of(&["lock.charge within 1", "wait 3", "lock.charge within 1", "NOTE"]).service(BLOCKED).tables(DELAY),
    of(&["loop\n  ask: lock.charge within 1\n  wait 2"]).service(BLOCKED).tables(DELAY),
    of(&["repeat 3\n  ask: send lock.charge\n  wait 4", "NOTE"]).service(BLOCKED).tables(DELAY),
    of(&["send lock.charge", "loop\n  ask: send lock.ping"]).service(BLOCKED).tables(DELAY),
    of(&["start helper", "wait any"])
        .client("thread helper, stopped, background\n  loop\n    ask: send lock.charge\n    wait 3")
        .service(BLOCKED)
        .tables(DELAY),
];
