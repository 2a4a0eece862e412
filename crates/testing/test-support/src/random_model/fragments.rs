//! The variables that a random model can have, each with the code that uses it.
//!
//! In all code, `@` stands for a new label.

/// A variable with statements that change it and conditions that test it.
#[derive(Clone, Copy, PartialEq)]
pub(super) struct Fragment {
    /// The variable's declaration.
    pub(super) variable: &'static str,
    /// Further declarations of the same service or client.
    pub(super) items: &'static str,
    /// Declarations that it needs in the service `lock`.
    pub(super) lock: &'static str,
    /// Declarations that it needs in the service `store`.
    pub(super) store: &'static str,
    /// Every model with the variable has the first of these.
    pub(super) statements: &'static [&'static str],
    /// Every model with the variable has the first of these.
    pub(super) conditions: &'static [&'static str],
}

const EMPTY: Fragment = Fragment {
    variable: "",
    items: "",
    lock: "",
    store: "",
    statements: &[],
    conditions: &[],
};

/// Correct and careless ways to grant the lock.
pub(super) const GRANTS: &[&str] = &[
    "refuse unless owner is nobody\nowner = caller for 2",
    "if owner is nobody\n  owner = caller for 2",
    "owner = caller for 2",
];

/// Actions of the service `lock`.
pub(super) const ACTIONS: &[&str] = &[
    "action collect when owner is not nobody\n  revoke owner",
    "action extend for any client c, when owner is c\n  owner = c for 2",
    "action forget\n  owner = nobody",
    "action offer for any client c, when all v in client: owner is not v\n  owner = c for 1",
];

/// The lock. Every model has it.
pub(super) const OWNER: Fragment = Fragment {
    variable: "owner: grant",
    statements: &[
        "if owner is nobody\n  owner = caller for 2",
        "owner = caller for 2",
        "owner = caller for 3",
        "if owner is nobody\n  owner = caller",
        "if owner is nobody\n  owner = caller for 2 promised 1",
        "owner = copy of caller for 1",
        "owner = any client for 1",
        "owner = nobody for 1",
        "owner = nobody",
        "if owner is caller\n  owner = nobody",
        "revoke owner",
    ],
    conditions: &["owner is nobody", "owner is caller", "left of owner is 1"],
    ..EMPTY
};

/// For either service.
pub(super) const SERVICE: &[Fragment] = &[
    Fragment {
        variable: "count: 0..2",
        statements: &[
            "if count < 2\n  count = count + 1",
            "count = 1",
            "count = 0",
            "count = 2 - count",
            "count = any n in 0..1 where n >= 0",
        ],
        conditions: &["count > 0", "count is 1"],
        ..EMPTY
    },
    Fragment {
        variable: "last: counter",
        statements: &["raise last"],
        conditions: &["last is none"],
        ..EMPTY
    },
    Fragment {
        variable: "until: instant",
        statements: &["until = now + 2", "until = now", "until = none"],
        conditions: &[
            "until is not none and until < now",
            "until is not none and now <= until",
            "until is now",
        ],
        ..EMPTY
    },
    Fragment {
        variable: "sign: id",
        statements: &["sign = fresh id", "sign = none"],
        conditions: &["sign is none"],
        ..EMPTY
    },
    Fragment {
        variable: "phase: free or taken or gone",
        statements: &[
            "phase = taken",
            "phase = free",
            "phase = gone if phase is taken else free",
        ],
        conditions: &["phase is taken", "phase is not gone"],
        ..EMPTY
    },
    Fragment {
        variable: "seen: set of 0..1 at most 2",
        statements: &[
            "push 1 to seen",
            "push 0 to seen",
            "remove 1 from seen",
            "for each k in seen\n  remove k from seen",
        ],
        conditions: &["1 in seen", "length of seen is 2", "(all v in seen: v > 0)"],
        ..EMPTY
    },
    Fragment {
        variable: "sessions: timer per client",
        items: "state\n  active: yes/no per client\n\
                for any client c, when active[c] and sessions[c] is over within 1\n  active[c] = no",
        statements: &[
            "start sessions[caller] for 2\nactive[caller] = yes",
            "stop sessions[caller]",
        ],
        conditions: &[
            "sessions[caller] is running",
            "left of sessions[caller] < 2",
        ],
        ..EMPTY
    },
    Fragment {
        variable: "being-served: ticket",
        items: "record ticket\n  who:  client\n  done: yes/no",
        statements: &[
            "being-served = ticket(who: caller, done: no)",
            "being-served.done = yes",
            "being-served = being-served if being-served.done else ticket(who: nobody, done: no)",
            "being-served.who = nobody",
        ],
        conditions: &["being-served.done", "being-served.who is caller"],
        ..EMPTY
    },
    Fragment {
        variable: "book: queue of entry at most 2",
        items: "record entry\n  who:  client\n  kind: 0..1",
        statements: &[
            "if length of book < 2\n  push entry(who: caller, kind: 1) to book",
            "e = first p in book where p.kind is 1\nremove e from book",
            "e = any p in book\nremove e from book",
            "if (any p in book).kind is 1\n  remove first of book from book",
        ],
        conditions: &[
            "(first of book).who is caller",
            "first of book.kind is 0",
            "book is empty",
            "(count v in book: v.kind is 1) is 1",
        ],
        ..EMPTY
    },
    Fragment {
        variable: "marks: yes/no per 0..1 per client",
        statements: &[
            "marks[1][caller] = yes",
            "marks[0][caller] = marks[1][caller]",
        ],
        conditions: &["marks[0][caller]"],
        ..EMPTY
    },
    Fragment {
        variable: "open: yes/no",
        items: "procedure turn(to: yes/no)\n  open = to",
        statements: &["turn(yes)", "turn(not open)"],
        conditions: &["open"],
        ..EMPTY
    },
    // `follower` can be raised while it is behind, which ranks cannot represent.
    Fragment {
        variable: "follower: counter",
        items: "state\n  source: counter",
        statements: &[
            "raise source\nif follower < source\n  raise follower",
            "raise source",
            "follower = source",
        ],
        conditions: &["follower < source", "follower is source"],
        ..EMPTY
    },
    // Each entry is ranked alone, until the last statement makes a condition compare different ones.
    Fragment {
        variable: "epochs: counter per 0..1",
        items: "state\n  fences: counter per 0..1",
        statements: &[
            "entry = any n in 0..1\nfences[entry] = epochs[entry]\nraise epochs[entry]",
            "raise epochs[1]",
            "fences[0] = epochs[0]",
            "raise fences[1]",
            "fences[0] = epochs[1]",
        ],
        conditions: &["fences[0] < epochs[0]", "fences[1] is epochs[1]"],
        ..EMPTY
    },
    Fragment {
        variable: "leader: client",
        statements: &[
            "if leader is nobody\n  leader = caller",
            "leader = any client",
            "leader = nobody",
        ],
        conditions: &["leader is nobody", "leader is caller"],
        ..EMPTY
    },
];

/// For the service `lock` only.
pub(super) const LOCK: &[Fragment] = &[
    Fragment {
        variable: "silent: timer",
        items: "when owner is not nobody and silent is over within 1\n  revoke owner",
        statements: &["start silent for 2", "stop silent"],
        conditions: &["silent is over", "left of silent is 1"],
        ..EMPTY
    },
    Fragment {
        variable: "line: queue of client at most 2",
        items: "when owner is nobody and line is not empty\n  owner = first of line for 2\n  remove first of line from line",
        statements: &[
            "if caller not in line and length of line < 2\n  push caller to line",
            "remove caller from line",
            "w = any p in line\nremove w from line",
        ],
        conditions: &["caller in line", "line is empty", "first of line is caller"],
        ..EMPTY
    },
    Fragment {
        variable: "seat: grant",
        statements: &[
            "if seat is nobody\n  seat = caller for 1",
            "if seat is caller\n  seat = nobody",
        ],
        conditions: &["seat is caller"],
        ..EMPTY
    },
    Fragment {
        variable: "rows: grant per 0..1",
        statements: &[
            "if rows[0] is nobody\n  rows[0] = caller for 2",
            "rows[1] = nobody",
        ],
        conditions: &["rows[0] is caller", "rows[1] is nobody"],
        ..EMPTY
    },
    Fragment {
        variable: "alive: yes/no per client",
        items: "for any client c, when alive[c] and owner is c\n  alive[c] = no",
        statements: &[
            "alive[caller] = yes",
            "for each c in client\n  alive[c] = no",
        ],
        conditions: &["alive[caller]"],
        ..EMPTY
    },
    Fragment {
        variable: "primary: server",
        statements: &[
            "primary = me",
            "primary = none",
            "primary = any server that is up",
        ],
        conditions: &["primary is me", "primary is up"],
        ..EMPTY
    },
    Fragment {
        variable: "echo: yes/no",
        items: "operation hear(said: yes/no)\n  echo = said",
        statements: &[
            "send hear(yes) to others",
            "send hear(not echo) to others",
            "echo = no",
        ],
        conditions: &["echo"],
        ..EMPTY
    },
    Fragment {
        variable: "relayed: yes/no",
        statements: &["relayed = yes\nsend store.write", "send store.read"],
        conditions: &["relayed"],
        ..EMPTY
    },
];

/// For the service `store` only.
pub(super) const STORE: &[Fragment] = &[
    Fragment {
        variable: "backup: copy of value",
        statements: &[
            "backup = none",
            "write value from backup",
            "write value blind",
        ],
        conditions: &["backup is none"],
        items: "operation keep(x: copy of value)\n  backup = x",
        ..EMPTY
    },
    Fragment {
        variable: "reported: yes/no",
        lock: "operation expel\n  owner = nobody",
        statements: &["reported = yes\nsend lock.expel to all", "reported = no"],
        conditions: &["reported"],
        ..EMPTY
    },
];

/// Added to the lock if the clients expect notifications.
pub(super) const NOTIFIER: Fragment = Fragment {
    variable: "notified: yes/no",
    statements: &[
        "notify caller of lost\nnotify caller of granted 1",
        "notify owner of lost within 1",
        "notified = yes\nnotify caller of granted 0 within 1",
    ],
    conditions: &["notified"],
    ..EMPTY
};

/// For clients.
pub(super) const CLIENT: &[Fragment] = &[
    Fragment {
        variable: "turns: 0..2",
        statements: &["turns = 0 if turns is 2 else turns + 1", "turns = 1"],
        conditions: &[
            "turns is 2",
            "turns < 1",
            "(turns if turns < 2 else 0) is 1",
        ],
        ..EMPTY
    },
    Fragment {
        variable: "deadline: timer",
        statements: &[
            "start deadline for 2",
            "hold lock.owner while deadline",
            "stop deadline",
        ],
        conditions: &["deadline is over", "left of deadline is 1"],
        ..EMPTY
    },
    Fragment {
        variable: "warned: yes/no",
        items: "on notice lost\n  warned = yes\n  drop lock.owner\n  BODY",
        statements: &["warned = no"],
        conditions: &["warned"],
        ..EMPTY
    },
    Fragment {
        variable: "token: counter",
        lock: "state\n  issued: counter\noperation draw\n  raise issued\n  return issued",
        store: "state\n  bar: counter\n\
                operation fenced(t: counter)\n  refuse if t is none or t < bar\n  bar = t\n  write value",
        statements: &[
            "@token = highest of lock.draw from majority\n@store.fenced(token)",
            "@token = lowest of lock.draw from any",
            "send store.fenced(token)",
            "hold lock.owner with token",
            "if token is not none\n  effect bill for token",
        ],
        conditions: &["token is none"],
        ..EMPTY
    },
    Fragment {
        variable: "awake: yes/no",
        items: "thread heart, stopped, background\n  loop\n    awake = not awake\n    send lock.second to all\n    wait 1..2",
        statements: &["if heart is stopped\n  start heart", "stop heart"],
        conditions: &["awake", "heart is running"],
        ..EMPTY
    },
    Fragment {
        variable: "job: id",
        store: "state\n  filed: id\noperation file(j: id)\n  refuse if j is filed\n  filed = j",
        statements: &[
            "job = fresh id",
            "effect ship for job",
            "@store.file(job)",
            "job = none",
        ],
        conditions: &["job is none"],
        ..EMPTY
    },
    Fragment {
        variable: "kept: copy of store.value",
        statements: &[
            "@kept = store.look",
            "@store.put(kept)",
            "send store.put(kept)",
            "serve kept",
            "@store.put(none)",
            "@retry own = store.look\n@store.put(own)\nserve own",
            "kept = kept if kept is not none else none",
            "kept = none",
        ],
        conditions: &["kept is none"],
        ..EMPTY
    },
    Fragment {
        variable: "since: instant",
        statements: &["since = now", "since = now + 1", "since = none"],
        conditions: &["since is not none and since + 1 < now"],
        ..EMPTY
    },
    Fragment {
        variable: "got: 0..1",
        items: "on notice granted with x\n  got = x\n  BODY",
        statements: &["got = 0"],
        conditions: &["got is 1"],
        ..EMPTY
    },
    Fragment {
        variable: "busy: yes/no",
        items: "thread helper, background\n  loop\n    @busy = not busy\n    BODY\n    wait any",
        statements: &["busy = no", "if busy\n  stop helper"],
        conditions: &["busy", "helper is stopped"],
        ..EMPTY
    },
    Fragment {
        variable: "heard: yes/no",
        statements: &[
            "heard = await lost within 2",
            "await granted within 1",
            "await lost",
            "heard = no",
        ],
        conditions: &["heard"],
        ..EMPTY
    },
    Fragment {
        variable: "friend: client",
        statements: &["friend = any client", "friend = me", "friend = nobody"],
        conditions: &["friend is me"],
        ..EMPTY
    },
    Fragment {
        variable: "mood: calm or hurried",
        statements: &[
            "@votes = count of lock.second\nmood = hurried if votes > 0 else calm",
            "mood = hurried",
            "mood = calm",
        ],
        conditions: &["mood is calm"],
        ..EMPTY
    },
    Fragment {
        variable: "tried: set of 0..1 at most 2",
        statements: &[
            "retried = any n in tried where n < 1\nif retried is none\n  push 1 to tried",
            "push 0 to tried",
        ],
        conditions: &["0 in tried", "(some v in 0..1: v in tried)"],
        ..EMPTY
    },
    Fragment {
        variable: "tired: yes/no",
        items: "procedure rest\n  tired = yes\n  wait 1..2\n  tired = no",
        statements: &["rest"],
        conditions: &["tired"],
        ..EMPTY
    },
    Fragment {
        variable: "home: server of lock",
        statements: &[
            "home = any server of lock\n@lock.second at home",
            "if home is not none\n  send lock.second to home",
            "home = lock[1]\n@lock.second at 1",
        ],
        conditions: &["home is none"],
        ..EMPTY
    },
    Fragment {
        variable: "changed: yes/no",
        store: "operation revision\n  return version of value",
        statements: &[
            "@before = store.revision\n@after = store.revision\nchanged = before is not after",
        ],
        conditions: &["changed"],
        ..EMPTY
    },
    Fragment {
        variable: "saved: yes/no",
        store: "operation save-slowly\n  write value blind\n  written = version of value\n  wait 1\n  \
                refuse unless written is version of value",
        statements: &["@saved = store.save-slowly", "saved = no"],
        conditions: &["saved"],
        ..EMPTY
    },
    Fragment {
        variable: "unsure: yes/no",
        lock: "operation probe\n  refuse if owner is caller\n  no answer unless owner is nobody",
        statements: &[
            "@lock.probe from majority within 3\nunsure = call timed out\nif call was refused\n  effect pay",
            "@tally = count of lock.probe within 2\nunsure = tally is 0 and call was refused",
            "@lock.second at any server\nunsure = call was refused",
            "unsure = no",
        ],
        conditions: &["unsure"],
        ..EMPTY
    },
    Fragment {
        variable: "told: yes/no",
        lock: "operation status\n  if owner is nobody\n    return vacant\n  return yours if owner is caller else theirs",
        statements: &["@told = lock.status at any server is yours", "told = no"],
        conditions: &["told"],
        ..EMPTY
    },
    Fragment {
        variable: "rung: yes/no",
        items: "thread alarm, stopped, background\n  wait 1..3\n  rung = yes\nthread early, background\n  wait 1..2\n  rung = no",
        statements: &["if alarm is stopped\n  start alarm", "stop alarm"],
        conditions: &["rung"],
        ..EMPTY
    },
];

/// For clients without another fragment. It adds no states.
pub(super) const PLAIN: Fragment = Fragment {
    variable: "ready: yes/no",
    statements: &["ready = no"],
    conditions: &["ready", "not ready"],
    ..EMPTY
};

/// What the clients on one node share. The node declares the variable.
pub(super) const NODE: Fragment = Fragment {
    variable: "spare: yes/no",
    statements: &["spare = yes", "spare = not spare"],
    conditions: &["spare"],
    ..EMPTY
};
