//! Generates small models without a lock, whose clients read, write and serve one value in every way: replicated or
//! not, through caches, snapshots and notices, in several threads and in handlers.

use crate::rng::Rng;

const STORE: &str = "
operation get
  read value
operation put
  write value
operation reset
  write value blind
operation inc
  read value
  write value
operation twice
  write value
  write value
operation slow-put
  wait 1
  write value
operation slow-get
  read value
  wait 1
operation relay
  write value
  send put to others
operation ring
  notify caller of rung
";

const SNAPSHOTS: &str = "
state
  cached: copy of store.value
operation look
  return value
operation look-cached
  if cached is none
    cached = value
  return cached
operation put-from(x: copy of store.value)
  write value from x
operation announce
  notify caller of changed value
";

/// Calls that a handler can make too.
const INSTANT: [&str; 8] = ["get", "get", "get", "put", "put", "put", "reset", "inc"];

const NETWORKS: [&str; 8] = [
    "",
    "loss = 1",
    "lost-answers = 2",
    "loss = 1\nlost-answers = 1",
    "delay = 1\nlost-answers = 1",
    "delay = [1, 2]",
    "delay = [1, 2]\nreorder = true\nloss = 1",
    "delay = 1\nduplicates = 2",
];

struct Generator {
    rng: Rng,
    servers: usize,
    has_snapshots: bool,
    can_serve: bool,
    is_delayed: bool,
    /// If they do, no two calls of a thread are the same write.
    handlers_write: bool,
}

/// The model for a seed.
pub fn text(seed: u64) -> String {
    let mut rng = Rng::new(seed);
    let (servers, network) = (rng.one(&[1, 1, 2, 2, 3]), rng.one(&NETWORKS));
    let is_shared = servers == 1 || rng.once_in(4);
    let mut generator = Generator {
        has_snapshots: rng.once_in(2),
        can_serve: is_shared,
        handlers_write: !rng.once_in(3),
        is_delayed: network.contains("delay"),
        rng,
        servers,
    };
    let block = if is_shared { "shared" } else { "state" };
    let snapshots = if generator.has_snapshots {
        SNAPSHOTS
    } else {
        ""
    };
    let mut text = format!(
        "name = 'data-{seed}'\n[service.store]\nservers = {servers}\ncode = '''\n{block}\n  value: data{STORE}{snapshots}'''\n"
    );
    for name in ["A", "B"].iter().take(generator.rng.one(&[1, 2, 2])) {
        text += &format!("[client.{name}]\ncode = '''\n{}'''\n", generator.client());
    }
    text += &format!("[network.store]\n{network}\n");
    if generator.is_delayed {
        text += "under-way = 3\n";
    }
    if generator.rng.once_in(4) {
        text += "[adversary]\nA.restart = 1\n";
    }
    text
}

impl Generator {
    fn client(&mut self) -> String {
        let mut main = self.statements();
        let mut code = format!("on notice rung\n  {}\n", self.handler());
        if self.has_snapshots && self.rng.once_in(2) {
            code += &format!("on notice changed with x\n  {}\n", self.handler());
        } else if self.has_snapshots {
            main.push(format!("send store.announce{}", self.one_server()));
            main.push("await changed within 2".to_owned());
            main.push(format!("store.put{}", self.target()));
        }
        if self.rng.once_in(2) {
            let start = "stop helper\n    start helper".to_owned();
            main.insert(self.rng.below(main.len()), start);
            let state = self.rng.one(&["", ", stopped"]);
            code += &format!(
                "thread helper{state}\n{}",
                labelled(&self.statements(), "h")
            );
            if self.rng.once_in(3) {
                code += "on restart\n  stop helper\n  start helper\n";
            }
        }
        format!(
            "{code}thread main\n  loop\n    wait any\n{}",
            labelled(&main, "m")
        )
    }

    fn handler(&mut self) -> String {
        if !self.handlers_write {
            return format!("send store.get{}", self.sent_to());
        }
        let call = format!("store.{}{}", self.rng.one(&INSTANT), self.target());
        let write = format!("send store.put{}", self.sent_to());
        match self.rng.below(3) {
            0 if self.can_serve => "serve store.value".to_owned(),
            1 if !self.is_delayed => format!("{call}\n  {write}"),
            _ => write,
        }
    }

    fn statements(&mut self) -> Vec<String> {
        let count = 2 + self.rng.below(3);
        (0..count).flat_map(|_| self.statement()).collect()
    }

    fn statement(&mut self) -> Vec<String> {
        let (target, sent_to) = (self.target(), self.sent_to());
        let operation = if self.rng.once_in(4) {
            self.rng
                .one(&["twice", "slow-put", "slow-get", "relay", "ring"])
        } else {
            self.rng.one(&INSTANT)
        };
        let look = self.rng.one(&["look", "look", "look-cached"]);
        let look = format!("retry x = store.{look}{}", self.one_server());
        match self.rng.below(10) {
            0 if self.can_serve => vec!["serve store.value".to_owned()],
            1 if self.has_snapshots => vec![look, format!("store.put-from(x){target}")],
            2 if self.has_snapshots => vec![look, "serve x".to_owned()],
            3 if self.has_snapshots => vec![format!("store.look-cached{target}")],
            4 if !operation.starts_with("slow") => vec![format!("send store.{operation}{sent_to}")],
            5 if self.is_delayed => vec![format!("store.{operation}{target} within 2")],
            8 | 9 if self.has_snapshots && !self.handlers_write => vec![
                look,
                format!("store.put-from(x){}", self.one_server()),
                format!("store.put-from(x){target}"),
            ],
            6 | 7 => vec![
                format!("retry store.get{}", self.target()),
                format!("store.put{target}"),
            ],
            _ => vec![format!("store.{operation}{target}")],
        }
    }

    fn target(&mut self) -> &'static str {
        let all = [
            " to all",
            " to all",
            " from majority",
            " from any",
            " at any server",
        ];
        if self.servers == 1 {
            ""
        } else {
            self.rng.one(&all)
        }
    }

    fn sent_to(&self) -> &'static str {
        if self.servers == 1 { "" } else { " to all" }
    }

    fn one_server(&self) -> &'static str {
        if self.servers == 1 {
            ""
        } else {
            " at any server"
        }
    }
}

fn labelled(statements: &[String], prefix: &str) -> String {
    let lines = statements.iter().enumerate();
    lines.fold(String::new(), |all, (at, line)| {
        let line = line.replace("\n    ", "\n        ");
        format!("{all}    {prefix}{at}: {line}\n")
    })
}
