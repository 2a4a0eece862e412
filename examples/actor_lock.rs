//! A distributed lock as a stateright actor model. It uses none of Fencepost's code.
//!
//! Lock servers grant leases and count them. A client holds the lock once a majority has granted,
//! and the highest count is its fencing token. It then reads a value from the resource, appends
//! its name, writes the value back and releases the lock.
//!
//! ```sh
//! cargo run --example actor_lock -- check --fencing off    # a stale write corrupts the value
//! cargo run --example actor_lock -- check --fencing on     # an update can still be lost
//! cargo run --example actor_lock -- check --fencing reads  # safe, with one lock server
//! cargo run --example actor_lock -- check --fencing reads --servers 2 --attempts 1  # equal tokens
//! cargo run --example actor_lock -- explore --fencing off
//! ```
//!
//! There is no clock. A lease can expire at any step, and a client is paused for as long as the
//! checker holds back a message to or from it. So the model covers every lease length and every
//! pause, but says nothing about particular durations, or about liveness. It is small on purpose:
//! three servers and one attempt each already give 340,000 states.

#![allow(clippy::print_stdout, reason = "prints no user text")]

use std::net::{Ipv4Addr, TcpListener};
use std::{borrow::Cow, collections::BTreeMap, ops::Range, process::ExitCode};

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
    /// Sent by a server to itself with each grant. A stateright timer would be invisible to the
    /// history, and states that differ only in whose timer is set share a fingerprint in 0.31.
    Expire(Token),
    Read(Token),
    Value(String),
    Write(Token, String),
    Written(Token, String),
    Rejected,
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

// Actors are numbered in the order in which `model` adds them.
const CLIENTS: [char; 2] = ['A', 'B'];
const RESOURCE: usize = CLIENTS.len();

impl Config {
    fn server_ids(&self) -> Vec<Id> {
        Id::vec_from(RESOURCE + 1..=RESOURCE + usize::from(self.servers))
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
                o.send(id, Msg::Expire(self.token));
            }
            Msg::Acquire => o.send(src, Msg::Refused),
            Msg::Release if self.holder == Some(src) => self.holder = None,
            Msg::Expire(token) if token == self.token => self.holder = None,
            Msg::Release | Msg::Expire(_) => {} // That lease has already ended.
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
            _ => State::Server(Server::default()),
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match state.to_mut() {
            State::Client(client) => client.on_msg(&self.1, id, msg, o),
            State::Resource(resource) => o.send(src, resource.reply(self.1.fencing, msg)),
            State::Server(server) => server.on_msg(&self.1, id, src, msg, o),
        }
    }

    fn name(&self) -> String {
        name(self.0)
    }
}

fn name(id: Id) -> String {
    match usize::from(id) {
        client @ ..RESOURCE => CLIENTS[client].to_string(),
        RESOURCE => "resource".to_string(),
        server => format!("server {}", server - RESOURCE),
    }
}

/// What an observer of the messages writes down. The properties audit this, not the actors.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct History {
    /// Each server's leases: a client and a half-open interval, with tokens as the clock.
    leases: BTreeMap<Id, Vec<(Id, Range<Token>)>>,
    /// The writes that the resource accepted.
    writes: Vec<(Token, String)>,
}

impl History {
    fn on_send(_: &Config, history: &Self, sent: Envelope<&Msg>) -> Option<Self> {
        let mut next = history.clone();
        match sent.msg {
            Msg::Granted(token) => {
                let leases = next.leases.entry(sent.src).or_default();
                leases.push((sent.dst, *token..Token::MAX));
            }
            Msg::Written(token, value) => next.writes.push((*token, value.clone())),
            _ => return None,
        }
        Some(next)
    }

    fn on_receive(_: &Config, history: &Self, received: Envelope<&Msg>) -> Option<Self> {
        let (_, latest) = history.leases.get(&received.dst)?.last()?;
        let mut next = history.clone();
        for (client, lease) in next.leases.get_mut(&received.dst)? {
            let is_released = *received.msg == Msg::Release && received.src == *client;
            if is_released || *received.msg == Msg::Expire(lease.start) {
                lease.end = lease.end.min(latest.start + 1);
            }
        }
        Some(next)
    }

    /// Each lease ended before its server granted the next.
    fn leases_are_disjoint(&self) -> bool {
        let mut servers = self.leases.values();
        servers.all(|leases| leases.is_sorted_by(|(_, a), (_, b)| a.end <= b.start))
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
    let ids = 0..=RESOURCE + usize::from(config.servers);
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
const MAX_TRANSITIONS: usize = 3_000_000;

/// stateright finds a shortest counterexample only with one thread and one property, and reports a
/// panic in the model only through `join`.
fn search(config: Config, property: &str, limit: usize) -> impl Checker<LockModel> {
    let mut model = model(config);
    model.properties.retain(|it| it.name == property);
    let checker = model.checker().threads(1).target_state_count(limit);
    checker.spawn_bfs().join()
}

fn describe(action: ActorModelAction<Msg, (), ()>) -> String {
    let ActorModelAction::Deliver { src, dst, msg } = action else {
        unreachable!("every step delivers a message");
    };
    format!("{:>8} -> {:8}  {msg:?}", name(src), name(dst))
}

/// The report, and the exit code.
fn check(config: Config, limit: usize) -> (String, u8) {
    let (servers, attempts, mut code) = (config.servers, config.attempts, 0);
    let mut text = format!("Bounds: 2 clients, attempts = {attempts}, servers = {servers}.\n");
    text += "Pauses and delays have any length. Nothing crashes and no message is lost.\n";
    for property in model(config).properties.iter().map(|it| it.name) {
        let checker = search(config, property, limit);
        let states = checker.unique_state_count();
        if let Some(path) = checker.discovery(property) {
            code = 1;
            text += &format!("\n{property}: violated, if messages arrive in this order\n");
            for (step, action) in (1..).zip(path.into_actions()) {
                text += &format!("{step:4}  {}\n", describe(action));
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
