//! Generates small random model files for differential tests, deterministically from a seed.
//!
//! A model combines fragments, each a variable with statements that change it and conditions that
//! test it, in random order and nesting.

use super::rng::Rng;

/// A tick model with one second for each tick. Numbers in code are steps already.
pub fn in_seconds(text: &str) -> String {
    let (mut timed, mut key, mut is_code) = (String::new(), "", false);
    for word in text.split_inclusive(|it: char| !it.is_alphanumeric() && it != '-') {
        let (token, rest) = word.split_at(
            word.trim_end_matches(|it: char| !it.is_alphanumeric())
                .len(),
        );
        if token.parse::<i32>().is_ok()
            && !is_code
            && ["delay", "length", "ahead", "back", "offset", "within"].contains(&key)
        {
            timed += &format!("\"{token}s\"{rest}");
            continue;
        }
        timed += word;
        is_code ^= timed.ends_with("\"\"\"") || timed.ends_with("'''");
        key = if token.is_empty() { key } else { token };
    }
    timed + "\n[time]\nstep = \"1s\"\n"
}

/// Something that a program can have.
#[derive(Clone, Copy, Debug)]
struct Piece {
    /// Its variable, as it is declared.
    state: &'static str,
    /// What else stands beside the operations or threads.
    beside: &'static str,
    /// Lines that change it; deeper ones are indented.
    lines: &'static [&'static str],
    /// Conditions that ask for it.
    asks: &'static [&'static str],
}

const NOTHING: Piece = Piece {
    state: "",
    beside: "",
    lines: &[],
    asks: &[],
};

/// The field that is the lock; every lock service has it.
const OWNER: Piece = Piece {
    state: "owner: grant",
    lines: &[
        "owner = caller for 2",
        "owner = caller for 3",
        "if owner is nobody\n  owner = caller for 2",
        "if owner is nobody\n  owner = caller",
        "if owner is nobody\n  owner = caller for 2 promised 1",
        "owner = copy of caller for 1",
        "owner = nobody",
        "if owner is caller\n  owner = nobody",
        "revoke owner",
    ],
    asks: &["owner is nobody", "owner is caller", "left of owner is 1"],
    ..NOTHING
};

const OF_LOCKS: [Piece; 21] = [
    Piece {
        state: "count: 0..2",
        lines: &[
            "count = 1",
            "count = 0",
            "if count < 2\n  count = count + 1",
            "count = 2 - count",
        ],
        asks: &["count > 0", "count is 1"],
        ..NOTHING
    },
    Piece {
        state: "phase: free or taken or gone",
        lines: &[
            "phase = taken",
            "phase = free",
            "phase = gone if phase is taken else free",
        ],
        asks: &["phase is taken", "phase is not gone"],
        ..NOTHING
    },
    Piece {
        state: "seat: grant",
        lines: &[
            "if seat is nobody\n  seat = caller for 1",
            "if seat is caller\n  seat = nobody",
        ],
        asks: &["seat is caller"],
        ..NOTHING
    },
    Piece {
        state: "rows: grant per 0..1",
        lines: &[
            "if rows[0] is nobody\n  rows[0] = caller for 2",
            "rows[1] = nobody",
        ],
        asks: &["rows[0] is caller", "rows[1] is nobody"],
        ..NOTHING
    },
    Piece {
        state: "last: counter",
        lines: &["raise last"],
        asks: &["last is none"],
        ..NOTHING
    },
    Piece {
        state: "silent: timer",
        beside: "when owner is not nobody and silent is over within 1\n  revoke owner",
        lines: &["start silent for 2", "stop silent"],
        asks: &["silent is over", "left of silent is 1"],
    },
    Piece {
        state: "until: instant",
        lines: &["until = now + 2", "until = now", "until = none"],
        asks: &[
            "until is not none and until < now",
            "until is not none and now <= until",
        ],
        ..NOTHING
    },
    Piece {
        state: "line: queue of client at most 2",
        beside: "when owner is nobody and line is not empty\n  owner = first of line for 2\n  remove first of line from line",
        lines: &[
            "if caller not in line and length of line < 2\n  push caller to line",
            "remove caller from line",
        ],
        asks: &["caller in line", "line is empty", "first of line is caller"],
    },
    Piece {
        state: "seen: set of 0..1 at most 2",
        lines: &["push 1 to seen", "push 0 to seen", "remove 1 from seen"],
        asks: &["1 in seen", "length of seen is 2"],
        ..NOTHING
    },
    Piece {
        state: "alive: yes/no per client",
        beside: "for any client c, when alive[c] and owner is c\n  alive[c] = no",
        lines: &[
            "alive[caller] = yes",
            "for each c in client\n  alive[c] = no",
        ],
        asks: &["alive[caller]"],
    },
    Piece {
        state: "beats: timer per client",
        lines: &["start beats[caller] for 2"],
        asks: &["beats[caller] is running"],
        ..NOTHING
    },
    Piece {
        state: "now-served: ticket",
        beside: "record ticket\n  who:  client\n  done: yes/no",
        lines: &[
            "now-served = ticket(who: caller, done: no)",
            "now-served.done = yes",
            "now-served.who = nobody",
        ],
        asks: &["now-served.done", "now-served.who is caller"],
    },
    Piece {
        state: "book: queue of entry at most 2",
        beside: "record entry\n  who:  client\n  kind: 0..1",
        lines: &[
            "if length of book < 2\n  push entry(who: caller, kind: 1) to book",
            "e = first p in book where p.kind is 1\nremove e from book",
        ],
        asks: &["book is empty"],
    },
    Piece {
        state: "primary: server",
        lines: &["primary = me", "primary = none"],
        asks: &["primary is me"],
        ..NOTHING
    },
    Piece {
        state: "marks: yes/no per 0..1 per client",
        lines: &[
            "marks[1][caller] = yes",
            "marks[0][caller] = marks[1][caller]",
        ],
        asks: &["marks[0][caller]"],
        ..NOTHING
    },
    Piece {
        state: "sign: id",
        lines: &["sign = fresh id", "sign = none"],
        asks: &["sign is none"],
        ..NOTHING
    },
    Piece {
        state: "evicted: yes/no",
        beside: "fault evict when owner is not nobody\n  owner = nobody\n  evicted = yes",
        lines: &["evicted = no"],
        asks: &["evicted"],
    },
    Piece {
        state: "told: yes/no",
        lines: &[
            "notify caller of lost\nnotify caller of granted 1",
            "notify owner of lost within 1",
        ],
        asks: &["told"],
        ..NOTHING
    },
    Piece {
        state: "echo: yes/no",
        beside: "operation hear(said: yes/no)\n  echo = said",
        lines: &["send hear(yes) to others", "echo = no"],
        asks: &["echo"],
    },
    Piece {
        state: "kept: yes/no",
        lines: &["send store.write", "kept = yes\nsend store.write"],
        asks: &["kept"],
        ..NOTHING
    },
    Piece {
        state: "open: yes/no",
        beside: "procedure turn(to: yes/no)\n  open = to",
        lines: &["turn(yes)", "turn(not open)"],
        asks: &["open"],
    },
];

const OF_CLIENTS: [Piece; 13] = [
    Piece {
        state: "turns: 0..2",
        lines: &["turns = 0 if turns is 2 else turns + 1", "turns = 1"],
        asks: &["turns is 2", "turns < 1"],
        ..NOTHING
    },
    Piece {
        state: "deadline: timer",
        lines: &[
            "start deadline for 2",
            "hold lock.owner while deadline",
            "stop deadline",
        ],
        asks: &["deadline is over"],
        ..NOTHING
    },
    Piece {
        state: "friend: client",
        lines: &["friend = any client", "friend = me", "friend = nobody"],
        asks: &["friend is me"],
        ..NOTHING
    },
    Piece {
        state: "job: id",
        lines: &["job = fresh id", "effect pay for job", "job = none"],
        asks: &["job is none"],
        ..NOTHING
    },
    Piece {
        state: "kept: copy of store.value",
        lines: &[
            "kept = store.look",
            "store.put(kept)",
            "serve kept",
            "kept = none",
        ],
        asks: &["kept is none"],
        ..NOTHING
    },
    Piece {
        state: "since: instant",
        lines: &["since = now", "since = none"],
        asks: &["since is not none and since + 1 < now"],
        ..NOTHING
    },
    Piece {
        state: "mood: calm or hurried",
        lines: &["mood = hurried", "mood = calm"],
        asks: &["mood is calm"],
        ..NOTHING
    },
    Piece {
        state: "tried: set of 0..1 at most 2",
        lines: &[
            "push 0 to tried",
            "n = any m in tried where m < 1\nif n is none\n  push 1 to tried",
        ],
        asks: &["0 in tried"],
        ..NOTHING
    },
    Piece {
        state: "warned: yes/no",
        beside: "on notice lost\n  warned = yes\n  drop lock.owner",
        lines: &["warned = no"],
        asks: &["warned"],
    },
    Piece {
        state: "got: 0..1",
        beside: "on notice granted with x\n  got = x",
        lines: &["got = 0"],
        asks: &["got is 1"],
    },
    Piece {
        state: "heard: yes/no",
        lines: &[
            "heard = await lost within 2",
            "await granted within 1",
            "heard = no",
        ],
        asks: &["heard"],
        ..NOTHING
    },
    Piece {
        state: "awake: yes/no",
        beside: "thread heart, stopped\n  loop\n    awake = not awake\n    send lock.second to all\n    wait 1..2",
        lines: &["if heart is stopped\n  start heart", "stop heart"],
        asks: &["heart is running"],
    },
    Piece {
        state: "tired: yes/no",
        beside: "procedure rest\n  tired = yes\n  wait 1..2\n  tired = no",
        lines: &["rest"],
        asks: &["tired"],
    },
];

/// What clients on one node share.
const OF_NODE: Piece = Piece {
    lines: &["spare = yes", "spare = not spare"],
    asks: &["spare"],
    ..NOTHING
};

/// What an operation can answer with: the variable that has to be there, and the value.
const ANSWERS: [(&str, &str); 6] = [
    ("last: counter", "last"),
    ("last: counter", "last"),
    ("count: 0..2", "count"),
    ("owner: grant", "owner"),
    ("sign: id", "sign"),
    ("evicted: yes/no", "evicted"),
];

/// Variables that can begin with any value.
const OPEN: [&str; 11] = [
    "count: 0..2",
    "phase: free or taken or gone",
    "alive: yes/no per client",
    "primary: server",
    "evicted: yes/no",
    "open: yes/no",
    "leader: client",
    "turns: 0..2",
    "friend: client",
    "mood: calm or hurried",
    "spare: yes/no",
];

/// What a model file says, from a seed.
pub fn text(seed: u64) -> String {
    let text = settled(seed);
    // Chance of its own: other models are what they were.
    let mut dice = Rng::new(!seed);
    if !dice.once_in(4) {
        return text;
    }
    let declared = |state: &&str| text.contains(&format!("\n  {state}\n"));
    let open: Vec<&str> = OPEN.into_iter().filter(declared).collect();
    if open.is_empty() {
        return text;
    }
    let state = dice.one(&open);
    text.replace(&format!("\n  {state}\n"), &format!("\n  {state} = any\n"))
}

/// The same, with variables that all begin with one value.
fn settled(seed: u64) -> String {
    let mut dice = Rng::new(seed);
    let servers = dice.one(&[1, 1, 1, 2, 3]);
    let mut of_lock = vec![OWNER];
    of_lock.extend(some(&mut dice, &OF_LOCKS));
    let on_node = dice.once_in(6);
    let mut maker = Maker {
        dice,
        on_node,
        servers,
        waits: false,
        steps: 0,
        answer: None,
        argument: None,
    };
    let lock = maker.lock(&of_lock);
    let worker = maker.worker(&of_lock);
    let mut rules = maker.rules(&of_lock, &worker);
    if on_node {
        rules += "\n[node.host]\ncode = '''\nstate\n  spare: yes/no\n'''\n";
    }
    let service = match servers {
        1 => String::new(),
        _ => format!("servers = {servers}\nquorum = \"majority\"\n"),
    };
    format!(
        "name = \"random-{seed}\"\n\n[service.lock]\n{service}code = '''\n{lock}'''\n\n{STORE}\n\
         [client.worker]\n{}code = '''\n{worker}'''\n{rules}",
        maker.about_clients()
    )
}

const STORE: &str = "[service.store]
code = '''
state
  value: data guarded by lock.owner

operation read
  read value

operation look
  return value

operation write
  write value

operation put(x: copy of value)
  write value from x
'''
";

/// Two or three of these, and now and then none.
fn some(dice: &mut Rng, of: &[Piece]) -> Vec<Piece> {
    let mut pieces: Vec<Piece> = Vec::new();
    for _ in 0..dice.below(4) {
        let piece = dice.one(of);
        if pieces.iter().all(|other| other.state != piece.state) {
            pieces.push(piece);
        }
    }
    pieces
}

/// What has to be used if it is there, is used: procedures, and notices that somebody waits for.
fn first_lines(pieces: &[Piece]) -> Vec<String> {
    let has_to_be =
        |piece: &&Piece| piece.beside.starts_with("procedure") || piece.state.starts_with("told");
    let lines = pieces
        .iter()
        .filter(has_to_be)
        .map(|piece| lines_of(piece.lines[0]));
    lines.flatten().collect()
}

/// Makes the code of one model.
struct Maker {
    dice: Rng,
    /// Whether clients share a variable of their node.
    on_node: bool,
    servers: usize,
    /// Whether an operation of the lock waits.
    waits: bool,
    /// How many labels there are.
    steps: usize,
    /// What the first operation of the lock answers with.
    answer: Option<&'static str>,
    /// The type of its argument.
    argument: Option<&'static str>,
}

/// Lines so much deeper.
fn deeper(lines: Vec<String>) -> Vec<String> {
    lines.into_iter().map(|line| format!("  {line}")).collect()
}

fn lines_of(text: &str) -> Vec<String> {
    text.lines().map(str::to_owned).collect()
}

impl Maker {
    fn lock(&mut self, pieces: &[Piece]) -> String {
        let mut all = vec!["state".to_owned()];
        all.extend(pieces.iter().map(|piece| format!("  {}", piece.state)));
        if self.dice.once_in(5) {
            all.extend(lines_of("\nshared\n  leader: client\n\noperation lead\n  refuse unless leader is nobody\n  leader = caller"));
        }
        let beside = pieces.iter().filter(|piece| !piece.beside.is_empty());
        beside.for_each(|piece| all.extend(lines_of(&format!("\n{}", piece.beside))));
        let known = ANSWERS
            .iter()
            .filter(|(state, _)| pieces.iter().any(|piece| piece.state == *state));
        let known: Vec<_> = known.map(|(_, value)| *value).collect();
        self.answer = self.dice.once_in(2).then(|| self.dice.one(&known));
        self.argument = self
            .dice
            .once_in(4)
            .then(|| self.dice.one(&["0..2", "client", "yes/no"]));
        let argument = self
            .argument
            .map_or(String::new(), |ty| format!("(given: {ty})"));
        all.extend(lines_of(&format!("\noperation first{argument}")));
        if let Some(ty) = self.argument {
            let asks = match ty {
                "0..2" => "given is 2",
                "client" => "given is caller",
                _ => "given",
            };
            all.push(format!("  refuse if {asks}"));
        }
        let mut body = self.block(pieces, 2, false);
        if self.dice.once_in(6) {
            let waits = self.dice.one(&[
                "wait 1",
                "wait 0..1",
                "wait until owner is nobody",
                "wait 0..any",
            ]);
            self.waits = true;
            body.push(waits.to_owned());
            body.extend(self.block(pieces, 0, false));
        }
        body.extend(self.answer.map(|value| format!("return {value}")));
        all.extend(deeper(body));
        all.extend(lines_of("\noperation second"));
        let mut body = self.block(pieces, 1, false);
        body.extend(first_lines(pieces));
        all.extend(deeper(body));
        // What nothing reads is a mistake.
        let asks = pieces.iter().filter_map(|piece| piece.asks.first());
        all.extend(lines_of("\noperation look"));
        all.extend(asks.map(|ask| format!("  refuse if {ask}")));
        all.push("  return".to_owned());
        all.join("\n") + "\n"
    }

    fn worker(&mut self, of_lock: &[Piece]) -> String {
        let mut pieces = some(&mut self.dice, &OF_CLIENTS);
        let has = |state: &str| of_lock.iter().any(|piece| piece.state == state);
        let has_notices = has("told: yes/no");
        let minds_notices =
            |piece: &Piece| piece.beside.starts_with("on notice") || piece.state == "heard: yes/no";
        pieces.retain(|piece| has_notices || !minds_notices(piece));
        let mut all = Vec::new();
        if !pieces.is_empty() {
            all.push("state".to_owned());
            all.extend(pieces.iter().map(|piece| format!("  {}", piece.state)));
            all.push(String::new());
        }
        let beside = pieces.iter().filter(|piece| !piece.beside.is_empty());
        beside.for_each(|piece| all.extend(lines_of(&format!("{}\n", piece.beside))));
        pieces.extend(self.on_node.then_some(OF_NODE));
        let mut body = vec!["wait any".to_owned()];
        if self.dice.once_in(3) {
            body.clear();
        }
        body.push(format!("{}want lock.owner", self.label()));
        body.extend(first_lines(&pieces));
        body.extend(self.asks_for_it());
        body.extend(self.block(&pieces, 2, true));
        if self.dice.below(3) > 0 {
            body.push(format!("{}store.read", self.label()));
            body.extend(self.block(&pieces, 0, true));
            body.push(format!("{}store.write", self.label()));
        }
        // What nothing reads is a mistake.
        let asks = pieces.iter().filter_map(|piece| piece.asks.first());
        asks.for_each(|ask| body.extend(lines_of(&format!("if {ask}\n  wait 1"))));
        body.push(format!("{}drop lock.owner", self.label()));
        body.extend(self.call("second", ""));
        if self.servers > 1 && self.dice.once_in(4) {
            body.push(format!(
                "{}asked = each of lock.second from any",
                self.label()
            ));
            body.push(format!(
                "{}lock.second to those where asked from any",
                self.label()
            ));
        }
        let mut thread = vec!["loop".to_owned()];
        thread.extend(deeper(body));
        if pieces
            .iter()
            .any(|piece| piece.beside.starts_with("thread"))
        {
            thread = deeper(thread);
            thread.insert(0, "thread main".to_owned());
        }
        all.extend(thread);
        all.join("\n") + "\n"
    }

    fn label(&mut self) -> String {
        self.steps += 1;
        format!("s{}: ", self.steps)
    }

    /// The call by which the lock is got.
    fn asks_for_it(&mut self) -> Vec<String> {
        let argument = match self.argument {
            Some("0..2") => self.dice.one(&["(1)", "(2)"]),
            Some("client") => self.dice.one(&["(me)", "(any client)", "(nobody)"]),
            Some(_) => self.dice.one(&["(yes)", "(no)"]),
            None => "",
        };
        let call = format!("first{argument}");
        let Some(value) = self.answer else {
            let mut lines = self.call(&call, "");
            lines.push("hold lock.owner".to_owned());
            return lines;
        };
        let mut lines = self.call(&call, "x = ");
        let counts = lines.iter().any(|line| line.contains("count of"));
        let hold = match (value, counts) {
            ("last", false) => "if x is not none\n  hold lock.owner with x",
            (_, true) => "if x > 0\n  hold lock.owner",
            (_, false) => "if x is not none\n  hold lock.owner",
        };
        lines.extend(lines_of(hold));
        lines
    }

    /// A call of the lock service, and what is done about its answer.
    fn call(&mut self, call: &str, into: &str) -> Vec<String> {
        let several = self.servers > 1;
        let (made, whom) = match (several, into.is_empty()) {
            (false, _) => ("", ""),
            (true, true) => (
                "",
                self.dice.one(&[
                    " from majority",
                    " to all",
                    " from any",
                    " from all",
                    " at any server",
                ]),
            ),
            (true, false) => (
                self.dice.one(&[
                    "same of ",
                    "same of ",
                    "count of ",
                    "highest of ",
                    "lowest of ",
                ]),
                self.dice.one(&[" from majority", " from any"]),
            ),
        };
        let made = match self.answer {
            Some("last" | "count") | None => made,
            _ if made.is_empty() => made,
            _ => "same of ",
        };
        let call = format!("{into}{made}lock.{call}{whom}");
        match self.dice.below(6) {
            0 | 1 if !made.starts_with("count") => vec![format!("retry {call}")],
            2 if !self.waits && self.dice.once_in(2) => vec![format!("{call} within 2")],
            2 if into.is_empty() => lines_of(&format!("if not lock.{}\n  stop", &call[5..])),
            _ => vec![call],
        }
    }

    /// Some lines.
    fn block(&mut self, pieces: &[Piece], deep: usize, of_client: bool) -> Vec<String> {
        let mut block = Vec::new();
        for _ in 0..=self.dice.below(2) {
            block.extend(self.statement(pieces, deep, of_client));
        }
        block
    }

    fn statement(&mut self, pieces: &[Piece], deep: usize, of_client: bool) -> Vec<String> {
        let ask = self.ask(pieces);
        let inner = |maker: &mut Maker| deeper(maker.block(pieces, deep - 1, of_client));
        match self.dice.below(12) {
            0 | 1 if deep > 0 => {
                let mut lines = vec![format!("if {ask}")];
                lines.extend(inner(self));
                if self.dice.once_in(2) {
                    lines.push("else".to_owned());
                    lines.extend(inner(self));
                }
                lines
            }
            2 if deep > 0 && of_client => {
                let mut lines = vec!["either".to_owned()];
                lines.extend(inner(self));
                lines.push("or".to_owned());
                lines.extend(inner(self));
                lines
            }
            3 if deep > 0 && of_client => {
                let mut lines = vec!["repeat 2".to_owned()];
                lines.push(format!("  {}", self.label().trim_end()));
                lines.extend(lines_of(&format!("    if {ask}\n      break")));
                lines.extend(inner(self));
                lines.extend(lines_of("otherwise\n  stop"));
                lines
            }
            4 if of_client => {
                let waits = ["wait 1", "wait 1..2", "wait any"];
                match self.dice.below(5) {
                    0 => vec![format!("wait until {ask}")],
                    1 => lines_of(&format!("if {ask}\n  continue")),
                    _ => vec![self.dice.one(&waits).to_owned()],
                }
            }
            4 => vec![format!("refuse {} {ask}", self.dice.one(&["if", "unless"]))],
            5 if of_client => {
                let call = self.dice.one(&[
                    "store.read",
                    "store.write",
                    "send store.write",
                    "serve store.value",
                    "effect pay",
                ]);
                vec![format!("{}{call}", self.label())]
            }
            5 if self.dice.once_in(3) => vec![format!("no answer if {ask}")],
            _ if pieces.is_empty() => vec!["effect pay".to_owned()],
            _ => {
                let piece = self.dice.one(pieces);
                let line = self.dice.one(piece.lines);
                let calls = of_client && line.contains("store.");
                let label = if calls { self.label() } else { String::new() };
                lines_of(&format!("{label}{line}"))
            }
        }
    }

    fn ask(&mut self, pieces: &[Piece]) -> String {
        if pieces.is_empty() {
            return "yes".to_owned();
        }
        let piece = self.dice.one(pieces);
        let ask = self.dice.one(piece.asks);
        let other = self.dice.one(pieces);
        let other = self.dice.one(other.asks);
        match self.dice.below(6) {
            0 => format!("not ({ask})"),
            1 => format!("{ask} and {other}"),
            2 => format!("{ask} or {other}"),
            _ => ask.to_owned(),
        }
    }

    fn about_clients(&mut self) -> String {
        let copies = self.dice.one(&[
            "copies = 1\n",
            "copies = 2\n",
            "copies = 2\n",
            "copies = [\"A\", \"B\"]\n",
        ]);
        let node = if self.on_node || self.dice.once_in(5) {
            "on = \"host\"\n"
        } else {
            ""
        };
        let pace = if self.dice.once_in(6) {
            "pace = \"any\"\n"
        } else {
            ""
        };
        format!("{copies}{node}{pace}")
    }

    /// What the adversary and the network may do.
    fn rules(&mut self, of_lock: &[Piece], worker: &str) -> String {
        let mut rules = "\n[adversary]\n".to_owned();
        rules += self.dice.one(&[
            "pauses = \"any\"\n",
            "pauses = { count = 1, length = 2 }\n",
            "pauses = { count = 1, length = \"any\" }\n",
            "",
        ]);
        if worker.contains("thread heart") && self.dice.once_in(3) {
            rules = "\n[adversary]\npauses = { count = 1, length = 3, of = \"worker.heart\" }\n"
                .to_owned();
        }
        if of_lock
            .iter()
            .any(|piece| piece.beside.starts_with("fault evict"))
        {
            rules += "lock.evict = 1\n";
        }
        match self.dice.below(12) {
            8 => rules += "\n[network]\ndelay = 1\n",
            9 => rules += "\n[network.lock]\ndelay = [1, 2]\n",
            10 => rules += "\n[network.store]\ndelay = [1, 2]\n",
            0 => rules += "\n[network.lock]\nloss = 1\n",
            1 => rules += "\n[network.store]\nlost-answers = 1\n",
            2 => rules += "\n[network.lock.first]\nlost-answers = \"any\"\n",
            3 => rules += "\n[network]\npartition = 1\n",
            4 => {
                let between = "between = [\"worker\", \"lock\"], times = \"any\", length = 2";
                rules += &format!("\n[network]\npartition = {{ {between} }}\n");
            }
            _ => {}
        }
        rules
    }
}
