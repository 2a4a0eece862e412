//! Runs the same actors as processes, which talk over UDP through stateright's runtime.

#![allow(
    clippy::print_stdout,
    clippy::print_stderr,
    reason = "prints no user text"
)]

use std::borrow::Cow;
use std::io::{self, BufRead, BufReader, Write};
use std::net::{Ipv4Addr, SocketAddrV4, UdpSocket};
use std::process::{self, Child, Command, ExitCode, Stdio};
use std::{env, thread};

use stateright::actor::{Actor, Id, Out};

use super::{Config, FIRST_SERVER, Msg, Node, RESOURCE, State, TICK, Timer};

pub(super) fn run_all(config: Config) -> io::Result<ExitCode> {
    println!(
        "Pause A with `kill -STOP PID` while it works, and `kill -CONT PID` once B has written."
    );
    let mut command = Command::new(env::current_exe()?);
    for mut child in start_all(config, command.arg("node"))? {
        // `wait` would close the input, which ends the process.
        let _input = child.stdin.take();
        child.wait()?;
    }
    Ok(ExitCode::SUCCESS)
}

/// Starts `command` for each node: first the resource and the servers, then A, and B after A's first lease.
pub(super) fn start_all(config: Config, command: &mut Command) -> io::Result<Vec<Child>> {
    let (mut ids, mut reservations) = (Vec::new(), Vec::new());
    for _ in 0..FIRST_SERVER + usize::from(config.servers) {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        ids.push(SocketAddrV4::new(Ipv4Addr::LOCALHOST, socket.local_addr()?.port()).into());
        reservations.push(socket);
    }
    let mut nodes: Vec<_> = Node::all(config, ids).zip(reservations).collect();
    nodes.rotate_left(RESOURCE);
    let children = nodes.into_iter().map(|(node, reservation)| {
        if node.name() == "B" {
            thread::sleep(config.lease * TICK + 2 * TICK);
        }
        drop(reservation);
        start(&node, command)
    });
    children.collect()
}

/// Returns once the node listens.
fn start(node: &Node, command: &mut Command) -> io::Result<Child> {
    let mut child = command
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()?;
    let input = child.stdin.as_mut().expect("a pipe");
    writeln!(input, "{}", serde_json::to_string(node)?)?;
    let lines = BufReader::new(child.stdout.as_mut().expect("a pipe")).lines();
    if !lines.map_while(Result::ok).any(|it| it.ends_with("ready")) {
        return Err(io::Error::other(format!("{} did not start", node.name())));
    }
    Ok(child)
}

/// Runs the node that the input describes. It ends with the input, so it does not outlive its parent.
pub(super) fn run_node() -> io::Result<ExitCode> {
    let mut line = String::new();
    io::stdin().read_line(&mut line)?;
    let node: Node = serde_json::from_str(&line)?;
    thread::spawn(|| {
        _ = io::copy(&mut io::stdin(), &mut io::sink());
        process::exit(0);
    });
    let result = stateright::actor::spawn(
        serde_json::to_vec,
        |bytes| serde_json::from_slice(bytes),
        serde_json::to_vec,
        |bytes| serde_json::from_slice(bytes),
        vec![(node.ids[node.number], Logged(node))],
    );
    Ok(result.map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS))
}

/// A node that prints its steps.
struct Logged(Node);

impl Logged {
    fn step<T>(&self, text: &str, o: &mut Out<Self>, run: impl FnOnce(&mut Out<Node>) -> T) -> T {
        // One write, because the processes share this stream.
        let line = format!("{} {text}\n", self.0.name());
        eprint!("{line}");
        let mut commands = Out::new();
        let result = run(&mut commands);
        o.append(&mut commands);
        result
    }
}

impl Actor for Logged {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, storage: &Option<()>, o: &mut Out<Self>) -> State {
        println!("ready");
        let text = format!("listens on {id} with PID {}", process::id());
        self.step(&text, o, |o| self.0.on_start(id, storage, o))
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let text = format!("receives {msg:?}");
        self.step(&text, o, |o| self.0.on_msg(id, state, src, msg, o));
    }

    fn on_timeout(&self, id: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        let text = format!("times out ({timer:?})");
        self.step(&text, o, |o| self.0.on_timeout(id, state, timer, o));
    }
}
