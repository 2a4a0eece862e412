//! The models shared by the benchmarks.

#![allow(unreachable_pub, reason = "each benchmark is a program of its own")]

#[path = "../../tests/common/mod.rs"]
mod common;

use fencepost_loader::Fencing;
use fencepost_search::Task;
use fencepost_semantics::property::{Property, PropertySet};

/// A model that is measured, by name.
pub struct World {
    pub name: &'static str,
    text: String,
    asked: &'static [Property],
}

/// What holds in the study guide with fenced reads, so that no engine has to look for counterexamples: the
/// six that the counts of other programs are about.
const SIX: &[Property] = &[
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::TokenOrder,
    Property::StaleOverwrite,
    Property::LostUpdate,
    Property::FalseRejection,
];

/// What holds whatever the servers do.
const ONE: &[Property] = &[Property::GrantOverlap];

/// All of them.
pub fn all() -> Vec<World> {
    let world = |name, text, asked| World { name, text, asked };
    vec![
        world("study guide, reads, 2 clients", study_guide(2, 10), SIX),
        world("study guide, reads, 3 clients", study_guide(3, 10), SIX),
        world("study guide, reads, 4 clients", study_guide(4, 10), SIX),
        world(
            "study guide, reads, 2 clients, leases of 10000 ticks",
            study_guide(2, 10_000),
            SIX,
        ),
        world("partial reach, 3 servers", partial_reach(3), ONE),
        world("partial reach, 5 servers", partial_reach(5), ONE),
        world("queue and sessions, 1 server", queue(1), ONE),
        world("queue and sessions, 9 servers", queue(9), ONE),
    ]
}

/// The model and what is asked of it.
pub fn task(world: &World) -> Task {
    let asked: PropertySet = world.asked.iter().copied().collect();
    common::task(&common::model(&world.text), asked)
}

fn short(lock: &str, clients: usize, more: &str) -> String {
    let clients = common::workers(clients, more);
    common::short_form(lock, &clients, Fencing::Reads, r#""any""#)
}

fn study_guide(clients: usize, ttl: u16) -> String {
    short(&format!("servers = 5\nttl = {ttl}"), clients, "")
}

/// Two clients, one round each, every subset of the servers in each attempt.
fn partial_reach(servers: u8) -> String {
    let attempts = if servers == 3 { 2 } else { 1 };
    short(
        &format!("servers = {servers}\nttl = 10\nreach = \"any\""),
        2,
        &format!("rounds = 1\nattempts = {attempts}\n"),
    )
}

/// A model that no knobs could say: three clients wait in a queue, and whose session is over is put out of
/// it. With nine servers, each of which has a queue, a state has 253 bits.
fn queue(servers: u8) -> String {
    let lock = format!("[service.lock]\nservers = {servers}\nquorum = \"majority\"");
    QUEUE.replace("[service.lock]", &lock)
}

const QUEUE: &str = r#"
name    = "queue"
summary = "A queue of sessions before a store with a fence"
source  = "A benchmark"

[parameter]
session = 6

[service.lock]
code = """
state
  line: queue of client at most 3
  owner: grant
  last: counter
  alive: timer per client

operation enter
  refuse if caller in line
  push caller to line
  start alive[caller] for session

operation beat
  refuse unless caller in line
  start alive[caller] for session

operation take
  before = first of line
  if before is not none and alive[before] is over
    remove first of line from line
  refuse unless first of line is caller
  refuse unless owner is nobody
  owner = caller for session
  raise last
  return last

operation leave
  if caller in line
    remove caller from line
  if owner is caller
    owner = nobody
"""

[service.store]
code = """
state
  value: data
  bar: counter

operation write(token: counter)
  refuse if token < bar
  bar = token
  write value
"""

[client.worker]
copies = ["A", "B", "C"]
code = """
loop
  wait any
  enter:   want
           lock.enter from majority
  loop
    take:  token = highest of lock.take from majority
           if token is not none
             break
    beat:  if not lock.beat from majority
             break
  if token is not none
    write: hold with token
           store.write(token)
  leave:   drop
           send lock.leave to all
"""

[adversary]
pauses = "any"
"#;
