//! A distributed lock as a stateright actor model. It uses none of Fencepost's code.
//!
//! Lock servers grant leases and count them. A client holds the lock once a majority has granted,
//! and the highest count is its fencing token. It then reads a value from the resource, appends
//! its name, writes the value back and releases the lock. A pauser stops each client
//! at any reply, and resumes it once its leases have expired.
//!
//! ```sh
//! cargo run --example actor_lock -- check --fencing off    # a stale write corrupts the value
//! cargo run --example actor_lock -- check --fencing on     # an update can still be lost
//! cargo run --example actor_lock -- check --fencing reads  # safe, with one lock server
//! cargo run --example actor_lock -- check --fencing reads --servers 2 --attempts 1  # equal tokens
//! cargo run --example actor_lock -- explore --fencing off
//! ```
//!
//! | | This example | Fencepost's default model, `study-guide` |
//! |---|---|---|
//! | Time | None: a lease expires only in a pause | Ticks: a lease lasts ten |
//! | Pauses | One per client, which outlasts earlier leases | Any number, of any length |
//! | Messages | Any delay, in order between two actors | No delay |
//! | Servers | One, or `--servers`; votes can split | Five, which all answer alike |
//! | Rounds | Two attempts per client, or `--attempts` | Any number |
//! | Properties | Three, all about safety | More, including liveness |
//!
//! So a proof here assumes that a lease outlasts the delays of a client that is not paused. The
//! bounds are small on purpose: three servers and one attempt already give over a million states.

#![allow(clippy::print_stdout, reason = "prints no user text")]

use std::net::{Ipv4Addr, TcpListener};
use std::{borrow::Cow, collections::BTreeSet, mem::take, process::ExitCode};

use clap::{Args, Parser, ValueEnum, value_parser};
use stateright::actor::{Actor, ActorModel, ActorModelAction, Envelope, Id, Network, Out};
use stateright::{Checker, Expectation::Always, Model};

type Token = u8;

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum Msg {
    Acquire,
    Granted(Token),
    Refused,
    Release,
    Read(Token),
    Value(String),
    Write(Token, String),
    Written(Token, String),
    Rejected,
    // A pause. These stand for the passing of time, not for network traffic. A stateright timer
    // could fire without a pause, and different timer sets can share a fingerprint in 0.31.
    Pause,
    /// Ends a paused client's leases. It visits each server in turn, and then the pauser.
    Expire(Id),
    Resume,
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum)]
enum Fencing {
    /// The resource accepts every request
    Off,
    /// It rejects a write whose token is lower than the highest seen
    On,
    /// Reads check and record the token too
    Reads,
}

#[derive(Args, Clone, Copy)]
struct Config {
    /// How the resource uses tokens
    #[arg(long, default_value = "off")]
    fencing: Fencing,
    /// The number of lock servers
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u8).range(1..=5))]
    servers: u8,
    /// How many times each client asks for the lock
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u8).range(1..=9))]
    attempts: u8,
    /// Seed a defect: servers grant the lock even while it is held
    #[arg(long)]
    grant_while_held: bool,
}

// The actors' numbers: the clients, the resource, the servers, and last the pauser.
const CLIENTS: [char; 2] = ['A', 'B'];
const RESOURCE: usize = CLIENTS.len();

impl Config {
    fn server_ids(&self) -> Vec<Id> {
        Id::vec_from(RESOURCE + 1..=RESOURCE + usize::from(self.servers))
    }

    fn pauser(&self) -> Id {
        Id::from(RESOURCE + usize::from(self.servers) + 1)
    }

    fn name(&self, id: Id) -> String {
        match usize::from(id) {
            client @ ..RESOURCE => CLIENTS[client].to_string(),
            RESOURCE => "resource".to_string(),
            _ if id == self.pauser() => "pauser".to_string(),
            server => format!("server {}", server - RESOURCE),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Server {
    holder: Option<Id>,
    token: Token,
}

impl Server {
    fn on_msg(&mut self, config: &Config, id: Id, src: Id, msg: Msg, o: &mut Out<Node>) {
        match msg {
            Msg::Acquire if self.holder.is_none() || config.grant_while_held => {
                self.holder = Some(src);
                self.token += 1;
                o.send(src, Msg::Granted(self.token));
            }
            Msg::Acquire => o.send(src, Msg::Refused),
            Msg::Release => self.holder = self.holder.filter(|it| *it != src),
            Msg::Expire(client) => {
                self.holder = self.holder.filter(|it| *it != client);
                o.send(Id::from(usize::from(id) + 1), msg);
            }
            _ => unreachable!("a server received {msg:?}"),
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    attempts: u8,
    replies: u8,
    grants: u8,
    token: Token,
    paused: bool,
    unread: Vec<Msg>,
}

impl Client {
    fn acquire(&mut self, config: &Config, o: &mut Out<Node>) {
        (self.replies, self.grants, self.token) = (0, 0, 0);
        if self.attempts < config.attempts {
            self.attempts += 1;
            o.broadcast(&config.server_ids(), &Msg::Acquire);
        }
    }

    fn on_msg(&mut self, config: &Config, id: Id, msg: Msg, o: &mut Out<Node>) {
        match msg {
            Msg::Pause => self.paused = true,
            Msg::Resume => {
                self.paused = false;
                for msg in take(&mut self.unread) {
                    self.on_msg(config, id, msg, o);
                }
            }
            // Time passes only once a reply waits, so a pause never overtakes a read or a write.
            _ if self.paused => {
                if self.unread.is_empty() {
                    o.send(config.server_ids()[0], Msg::Expire(id));
                }
                self.unread.push(msg);
            }
            Msg::Granted(token) => {
                self.grants += 1;
                self.token = self.token.max(token);
                self.count_reply(config, o);
            }
            Msg::Refused => self.count_reply(config, o),
            // However long it was paused before this step, the client believes it holds the lock.
            Msg::Value(mut value) => {
                value.push(CLIENTS[usize::from(id)]);
                o.send(RESOURCE.into(), Msg::Write(self.token, value));
            }
            Msg::Written(..) | Msg::Rejected => self.release(config, o),
            _ => unreachable!("a client received {msg:?}"),
        }
    }

    fn count_reply(&mut self, config: &Config, o: &mut Out<Node>) {
        self.replies += 1;
        if self.replies == config.servers && self.grants > config.servers / 2 {
            o.send(RESOURCE.into(), Msg::Read(self.token));
        } else if self.replies == config.servers {
            self.release(config, o);
        }
    }

    fn release(&mut self, config: &Config, o: &mut Out<Node>) {
        o.broadcast(&config.server_ids(), &Msg::Release);
        self.acquire(config, o);
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Resource {
    value: String,
    highest_token: Token,
}

impl Resource {
    fn reply(&mut self, fencing: Fencing, msg: Msg) -> Msg {
        match msg {
            Msg::Read(token) if fencing == Fencing::Reads && !self.admit(token) => Msg::Rejected,
            Msg::Write(token, _) if fencing != Fencing::Off && !self.admit(token) => Msg::Rejected,
            Msg::Read(_) => Msg::Value(self.value.clone()),
            Msg::Write(token, value) => {
                self.value.clone_from(&value);
                Msg::Written(token, value)
            }
            _ => unreachable!("the resource received {msg:?}"),
        }
    }

    /// The fence. An equal token passes, so that a holder can make several requests.
    fn admit(&mut self, token: Token) -> bool {
        self.highest_token = self.highest_token.max(token);
        token == self.highest_token
    }
}

/// An `ActorModel` has one actor type, so a node's role is a variant of its state.
struct Node(Id, Config);

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    Client(Client),
    Resource(Resource),
    Server(Server),
    Pauser,
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = ();
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        match usize::from(id) {
            ..RESOURCE => {
                let mut client = Client::default();
                client.acquire(&self.1, o);
                State::Client(client)
            }
            RESOURCE => State::Resource(Resource::default()),
            // The checker delivers each `Pause` at every possible step, including the very last.
            _ if id == self.1.pauser() => {
                o.broadcast(&Id::vec_from(0..RESOURCE), &Msg::Pause);
                State::Pauser
            }
            _ => State::Server(Server::default()),
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match state.to_mut() {
            State::Client(client) => client.on_msg(&self.1, id, msg, o),
            State::Resource(resource) => o.send(src, resource.reply(self.1.fencing, msg)),
            State::Server(server) => server.on_msg(&self.1, id, src, msg, o),
            State::Pauser => match msg {
                Msg::Expire(client) => o.send(client, Msg::Resume),
                _ => unreachable!("the pauser received {msg:?}"),
            },
        }
    }

    fn name(&self) -> String {
        self.1.name(self.0)
    }
}

/// What an observer of the messages writes down. The properties audit this, not the actors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct History {
    /// The server and the client of each lease that has not ended.
    leases: BTreeSet<(Id, Id)>,
    /// The writes that the resource accepted.
    writes: Vec<(Token, String)>,
}

impl History {
    fn on_send(_: &Config, history: &Self, sent: Envelope<&Msg>) -> Option<Self> {
        let mut next = history.clone();
        match sent.msg {
            Msg::Granted(_) => next.leases.extend([(sent.src, sent.dst)]),
            Msg::Written(token, value) => next.writes.push((*token, value.clone())),
            _ => return None,
        }
        Some(next)
    }

    fn on_receive(_: &Config, history: &Self, received: Envelope<&Msg>) -> Option<Self> {
        let client = match received.msg {
            Msg::Release => received.src,
            Msg::Expire(client) => *client,
            _ => return None,
        };
        let mut next = history.clone();
        next.leases.remove(&(received.dst, client)).then_some(next)
    }

    /// No server has two leases at once.
    fn leases_are_disjoint(&self) -> bool {
        self.leases.iter().is_sorted_by(|(a, _), (b, _)| a < b)
    }

    /// No older grant's write landed on top of a newer grant's. A grant writes at most once, so
    /// equal tokens belong to different grants, and the resource cannot tell which is older.
    fn writes_are_in_order(&self) -> bool {
        self.writes.is_sorted_by(|(old, _), (new, _)| old < new)
    }

    /// Each write appended one name to the value that it replaced.
    fn no_update_is_lost(&self) -> bool {
        let values = self.writes.iter().map(|(_, value)| value.as_str());
        values.is_sorted_by(|old, new| new.strip_suffix(CLIENTS) == Some(old))
    }
}

type LockModel = ActorModel<Node, Config, History>;

fn model(config: Config) -> LockModel {
    let ids = 0..=usize::from(config.pauser());
    ActorModel::new(config, History::default())
        .actors(ids.map(|id| Node(id.into(), config)))
        .init_network(Network::new_ordered([]))
        .record_msg_out(History::on_send)
        .record_msg_in(History::on_receive)
        .property(Always, "grant-overlap", |_, s| {
            s.history.leases_are_disjoint()
        })
        .property(Always, "stale-overwrite", |_, s| {
            s.history.writes_are_in_order()
        })
        .property(Always, "lost-update", |_, s| s.history.no_update_is_lost())
}

/// A search gives up after this many transitions, rather than exhaust the memory.
const MAX_TRANSITIONS: usize = 6_000_000;

/// stateright finds a shortest counterexample only with one thread and one property, and reports a
/// panic in the model only through `join`.
fn search(config: Config, property: &str, limit: usize) -> impl Checker<LockModel> {
    let mut model = model(config);
    model.properties.retain(|it| it.name == property);
    let checker = model.checker().threads(1).target_state_count(limit);
    checker.spawn_bfs().join()
}

/// The report, and the exit code.
fn check(config: Config, limit: usize) -> (String, u8) {
    let (servers, attempts, mut code) = (config.servers, config.attempts, 0);
    let mut text = format!("Bounds: 2 clients, attempts = {attempts}, servers = {servers}.\n");
    text += "Leases expire only in a pause, one per client. No crash, and no lost message.\n";
    for property in model(config).properties.iter().map(|it| it.name) {
        let checker = search(config, property, limit);
        let states = checker.unique_state_count();
        if let Some(path) = checker.discovery(property) {
            code = 1;
            text += &format!("\n{property}: violated, if messages arrive in this order\n");
            for (step, action) in (1..).zip(path.into_actions()) {
                let ActorModelAction::Deliver { src, dst, msg } = action else {
                    unreachable!("every step delivers a message");
                };
                let (src, dst) = (config.name(src), config.name(dst));
                text += &format!("{step:4}  {src:>8} -> {dst:8}  {msg:?}\n");
            }
        } else if checker.state_count() < limit {
            text += &format!("\n{property}: proved within bounds ({states} states)\n");
        } else {
            code = if code == 1 { 1 } else { 3 };
            text += &format!("\n{property}: unknown, gave up after {states} states\n");
        }
    }
    (text, code)
}

fn explore(config: Config, port: u16) -> std::io::Result<ExitCode> {
    // Bind first, because `serve` panics if the port is taken.
    let address = TcpListener::bind((Ipv4Addr::LOCALHOST, port))?.local_addr()?;
    println!("Open http://{address} and press \"Run to completion\". Ctrl-C stops.");
    model(config).checker().serve(address);
    Ok(ExitCode::SUCCESS)
}

/// A distributed lock as a stateright actor model
#[derive(Parser)]
enum Command {
    /// Check every property. Exits with 1 if one is violated, or else 3 if one is unknown
    Check(Config),
    /// Step through the model in stateright's Explorer
    Explore {
        #[command(flatten)]
        config: Config,
        /// The port on 127.0.0.1, or 0 for any free one
        #[arg(long, default_value_t = 3000)]
        port: u16,
    },
}

fn main() -> std::io::Result<ExitCode> {
    match Command::parse() {
        Command::Check(config) => {
            let (report, code) = check(config, MAX_TRANSITIONS);
            print!("{report}");
            Ok(code.into())
        }
        Command::Explore { config, port } => explore(config, port),
    }
}

#[cfg(test)]
#[path = "actor_lock/tests.rs"]
mod tests;
