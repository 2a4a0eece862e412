//! A distributed lock as stateright actors, checked with a clock and pauses.
//!
//! Lock servers grant leases and count them. A client holds the lock once a majority has granted,
//! and the highest count is its fencing token. It then reads a value from the resource, appends
//! its name, writes the value back and releases the lock.
//!
//! ```sh
//! cargo run --example actor_lock -- check --study-guide                  # a stale write corrupts the value
//! cargo run --example actor_lock -- check --study-guide --fencing on     # an update can still be lost
//! cargo run --example actor_lock -- check --study-guide --fencing reads  # safe, with one attempt
//! cargo run --example actor_lock -- check --fencing reads --servers 2 --attempts 1  # equal tokens
//! cargo run --example actor_lock -- explore --study-guide
//! cargo run --example actor_lock -- spawn --attempts 1 --lease 20 --work 15  # as real processes
//! ```

use std::{borrow::Cow, ops::Range, process::ExitCode, time::Duration};

use clap::{Args, Parser, ValueEnum, value_parser};
use fencepost_actors::Observation::{self, Received, Sent};
use fencepost_actors::{Event, Limit, System};
use serde::{Deserialize, Serialize};
use stateright::actor::{Actor, Id, Out, majority, model_timeout};

#[path = "actor_lock/spawn.rs"]
mod spawn;

const TICK: Duration = Duration::from_secs(1);

// The actors' numbers: the clients, the resource, and then the servers.
const CLIENTS: [char; 2] = ['A', 'B'];
const RESOURCE: usize = CLIENTS.len();
const FIRST_SERVER: usize = RESOURCE + 1;

type Token = u64;

#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize, Deserialize)]
enum Msg {
    Acquire,
    Granted(Token),
    Refused,
    Release,
    Read(Token),
    Value(String),
    Write(Token, String),
    Written,
    Rejected,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Lease,
    Idle,
    Work(String),
}

fn after(ticks: u32) -> Range<Duration> {
    ticks * TICK..ticks * TICK
}

#[derive(Clone, Copy, Debug, PartialEq, ValueEnum, Serialize, Deserialize)]
enum Fencing {
    /// The resource accepts every request
    Off,
    /// It rejects a write whose token is lower than the highest seen
    On,
    /// Reads check and record the token too
    Reads,
}

#[derive(Args, Clone, Copy, Serialize, Deserialize)]
struct Config {
    /// How the resource uses tokens
    #[arg(long, default_value = "off")]
    fencing: Fencing,
    /// The study guide's system: five servers, leases of 10 s, one attempt, and only clients pause
    #[arg(long)]
    study_guide: bool,
    /// The number of lock servers
    #[arg(default_value_if("study_guide", "true", "5"))]
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u8).range(1..=5))]
    servers: u8,
    /// How many times each client asks for the lock
    #[arg(default_value_if("study_guide", "true", "1"))]
    #[arg(long, default_value_t = 2, value_parser = value_parser!(u8).range(1..=9))]
    attempts: u8,
    /// The length of a lease, in seconds
    #[arg(default_value_if("study_guide", "true", "10"))]
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u32).range(1..))]
    lease: u32,
    /// The seconds between a client's read and its write
    #[arg(long, default_value_t = 0)]
    work: u32,
    /// Seed a defect: servers grant the lock even while it is held
    #[arg(long)]
    grant_while_held: bool,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Server {
    holder: Option<Id>,
    token: Token,
}

impl Server {
    fn on_msg(&mut self, config: &Config, src: Id, msg: Msg, o: &mut Out<Node>) {
        match msg {
            Msg::Acquire if self.holder.is_none() || config.grant_while_held => {
                self.holder = Some(src);
                self.token += 1;
                o.set_timer(Timer::Lease, after(config.lease));
                o.send(src, Msg::Granted(self.token));
            }
            Msg::Acquire => o.send(src, Msg::Refused),
            Msg::Release if self.holder == Some(src) => {
                self.holder = None;
                o.cancel_timer(Timer::Lease);
            }
            _ => {}
        }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
struct Client {
    attempts: u8,
    replies: usize,
    grants: usize,
    token: Token,
}

impl Client {
    fn on_msg(&mut self, node: &Node, msg: Msg, o: &mut Out<Node>) {
        match msg {
            Msg::Granted(token) => {
                self.grants += 1;
                self.token = self.token.max(token);
                self.count_reply(node, o);
            }
            Msg::Refused => self.count_reply(node, o),
            Msg::Value(value) if node.config.work == 0 => self.write(node, &value, o),
            Msg::Value(value) => o.set_timer(Timer::Work(value), after(node.config.work)),
            Msg::Written | Msg::Rejected => self.release(node, o),
            _ => unreachable!("a client received {msg:?}"),
        }
    }

    fn count_reply(&mut self, node: &Node, o: &mut Out<Node>) {
        let servers = node.servers().len();
        self.replies += 1;
        if self.replies == servers && self.grants >= majority(servers) {
            o.send(node.ids[RESOURCE], Msg::Read(self.token));
        } else if self.replies == servers {
            self.release(node, o);
        }
    }

    /// However long it was paused before this step, the client believes that it holds the lock.
    fn write(&self, node: &Node, value: &str, o: &mut Out<Node>) {
        let value = format!("{value}{}", node.name());
        o.send(node.ids[RESOURCE], Msg::Write(self.token, value));
    }

    fn release(&mut self, node: &Node, o: &mut Out<Node>) {
        o.broadcast(node.servers(), &Msg::Release);
        (self.replies, self.grants, self.token) = (0, 0, 0);
        self.attempts += 1;
        if self.attempts < node.config.attempts {
            o.set_timer(Timer::Idle, model_timeout());
        }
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
            Msg::Write(_, value) => {
                self.value = value;
                Msg::Written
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

/// A system has one actor type, so a node's role is a variant of its state.
#[derive(Serialize, Deserialize)]
struct Node {
    number: usize,
    /// Of all nodes, by number. In a real run they are addresses.
    ids: Vec<Id>,
    config: Config,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum State {
    Client(Client),
    Resource(Resource),
    Server(Server),
}

impl Node {
    fn all(config: Config, ids: Vec<Id>) -> impl Iterator<Item = Node> {
        (0..ids.len()).map(move |number| Node {
            number,
            ids: ids.clone(),
            config,
        })
    }

    fn servers(&self) -> &[Id] {
        &self.ids[FIRST_SERVER..]
    }
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, _: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        match self.number {
            ..RESOURCE => {
                // This fires at any time in a check, and at once in a real run.
                o.set_timer(Timer::Idle, model_timeout());
                State::Client(Client::default())
            }
            RESOURCE => State::Resource(Resource::default()),
            _ => State::Server(Server::default()),
        }
    }

    fn on_msg(&self, _: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match state.to_mut() {
            State::Client(client) => client.on_msg(self, msg, o),
            State::Resource(resource) => o.send(src, resource.reply(self.config.fencing, msg)),
            State::Server(server) => server.on_msg(&self.config, src, msg, o),
        }
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        match (state.to_mut(), timer) {
            (State::Server(server), Timer::Lease) => server.holder = None,
            (State::Client(_), Timer::Idle) => o.broadcast(self.servers(), &Msg::Acquire),
            (State::Client(client), Timer::Work(value)) => client.write(self, value, o),
            _ => unreachable!("{} has no timer {timer:?}", self.name()),
        }
    }

    fn name(&self) -> String {
        match self.number {
            client @ ..RESOURCE => CLIENTS[client].to_string(),
            RESOURCE => "resource".to_string(),
            server => format!("server {}", server - RESOURCE),
        }
    }
}

/// What the messages mean for the lock and the data.
fn event(seen: Observation<Node>, lease: Duration) -> Option<Event> {
    match seen {
        // The value has one letter for each write that it descends from, so that is its version.
        Sent {
            src,
            dst,
            msg: Msg::Written,
            state: State::Resource(resource),
            ..
        } => {
            let version = resource.value.len() as u64;
            Some(Event::versioned_write(src, dst, version - 1, version))
        }
        Sent { src, dst, msg, .. } => match msg {
            Msg::Granted(_) => Some(Event::grant(src, dst, lease)),
            Msg::Read(token) => Some(Event::token(src, *token)),
            Msg::Value(value) => Some(Event::versioned_read(src, dst, value.len() as u64)),
            _ => None,
        },
        Received { src, dst, msg, .. } if *msg == Msg::Release => Some(Event::release(dst, src)),
        _ => None,
    }
}

/// A client is at work from its read until the answer to its write.
fn work_event(seen: Observation<Node>) -> Option<Event> {
    match seen {
        Sent {
            src,
            msg: Msg::Read(_),
            ..
        } => Some(Event::start_work(src)),
        Received {
            dst,
            msg: Msg::Written | Msg::Rejected,
            ..
        } => Some(Event::end_work(dst)),
        _ => None,
    }
}

#[derive(Args)]
struct Options {
    #[command(flatten)]
    config: Config,
    /// How many pauses the clients and servers have in all
    #[arg(long, default_value_t = 2)]
    pauses: u32,
    /// The longest pause, in seconds [default: unlimited]
    #[arg(long)]
    pause: Option<u32>,
    /// The longest delay of a message, in seconds
    #[arg(long, default_value_t = 0)]
    delay: u32,
    /// Assume that the servers never pause
    #[arg(long)]
    no_server_pauses: bool,
    /// Assume that the servers never pause and all answer alike, as in the study guide
    #[arg(long)]
    lockstep: bool,
}

fn system(options: Options) -> System<Node> {
    let config = options.config;
    let servers = FIRST_SERVER..FIRST_SERVER + usize::from(config.servers);
    let mut pausing = Vec::from_iter(0..CLIENTS.len());
    if !(options.no_server_pauses || options.lockstep || config.study_guide) {
        pausing.extend(servers.clone());
    }
    let pause = options.pause.map(|ticks| Limit::AtMost(ticks * TICK));
    let unfenced = ["stale-overwrite", "lost-update"]
        .into_iter()
        .filter(|_| config.fencing != Fencing::Reads);
    System::new(TICK)
        .actors(Node::all(config, Id::vec_from(0..servers.end)))
        .pauses(pausing, options.pauses, pause.unwrap_or(Limit::Unlimited))
        .delay(options.delay * TICK)
        .events(move |seen| event(seen, config.lease * TICK))
        .events(work_event)
        .suggest_fix(unfenced, "Fence reads and writes: `--fencing reads`")
        .quorum(majority(servers.len()))
        .interchangeable(servers.clone().filter(|_| !options.lockstep))
        .lockstep(servers.filter(|_| options.lockstep))
}

/// A distributed lock as stateright actors
#[derive(Parser)]
enum Command {
    #[command(flatten)]
    Model(fencepost_actors::Command<Options>),
    /// Run each actor as a process on 127.0.0.1, until Ctrl-C
    Spawn(Config),
    /// Run one of those processes
    #[command(hide = true)]
    Node,
}

pub(crate) fn main() -> std::io::Result<ExitCode> {
    match Command::parse() {
        Command::Model(command) => Ok(command.run(system)),
        Command::Spawn(config) => spawn::run_all(config),
        Command::Node => spawn::run_node(),
    }
}

#[cfg(test)]
#[path = "actor_lock/tests.rs"]
mod tests;
