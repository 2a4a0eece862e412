//! A leader election in the style of Kubernetes, with its real timeouts and a lossy network.
//!
//! ```sh
//! cargo run --release -p fencepost-actors --example election -- check
//! cargo run --release -p fencepost-actors --example election -- explore --renew-deadline 16s
//! ```

use std::{borrow::Cow, process::ExitCode, time::Duration};

use clap::Parser;
use fencepost_actors::{Command, Limit::Unlimited, System};
use stateright::actor::{Actor, Id, Out};

const API: usize = 0;
const LEASE: Duration = Duration::from_secs(15);
const RETRY: Duration = Duration::from_secs(2);
const DELAY: Duration = Duration::from_millis(100);

#[derive(Clone, Copy, Parser)]
struct Options {
    /// How long a leader goes on without a renewal
    #[arg(long, default_value = "10s", value_parser = parse_duration)]
    renew_deadline: Duration,
    /// How many updates the API server accepts
    #[arg(long, default_value_t = 3)]
    versions: u64,
    /// The percentage by which the candidates' timers can be wrong
    #[arg(long, default_value_t = 0)]
    drift: u32,
    /// The resolution of time
    #[arg(long, default_value = "100ms", value_parser = parse_duration)]
    tick: Duration,
}

fn parse_duration(text: &str) -> Result<Duration, jiff::Error> {
    jiff::fmt::friendly::SpanParser::new().parse_unsigned_duration(text)
}

struct Node {
    name: &'static str,
    options: Options,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Get,
    /// The holder and the version.
    Record(Option<Id>, u64),
    Update(u64),
    Updated(u64),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Retry,
    RenewDeadline,
    ObservedExpiry,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    holder: Option<Id>,
    version: u64,
    has_expired: bool,
    is_leader: bool,
}

impl Actor for Node {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        if id != API.into() {
            o.set_timer(Timer::Retry, Duration::ZERO..RETRY);
        }
        State::default()
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        match timer {
            Timer::Retry => {
                o.send(API.into(), Msg::Get);
                o.set_timer(Timer::Retry, RETRY..RETRY);
            }
            Timer::RenewDeadline => state.to_mut().is_leader = false,
            Timer::ObservedExpiry => state.to_mut().has_expired = true,
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        let state = state.to_mut();
        match msg {
            // The API server
            Msg::Get => o.send(src, Msg::Record(state.holder, state.version)),
            Msg::Update(version)
                if version != state.version || version == self.options.versions => {}
            Msg::Update(version) => {
                (state.holder, state.version) = (Some(src), version + 1);
                o.send(src, Msg::Updated(state.version));
            }
            // A candidate
            Msg::Record(holder, version) => {
                if version != state.version {
                    (state.version, state.has_expired) = (version, false);
                    o.set_timer(Timer::ObservedExpiry, LEASE..LEASE);
                }
                if holder.is_none_or(|holder| holder == id) || state.has_expired {
                    o.send(src, Msg::Update(version));
                }
            }
            Msg::Updated(version) => {
                (state.version, state.has_expired, state.is_leader) = (version, false, true);
                let deadline = self.options.renew_deadline;
                o.cancel_timer(Timer::ObservedExpiry);
                o.set_timer(Timer::RenewDeadline, deadline..deadline);
            }
        }
    }

    fn name(&self) -> String {
        self.name.to_owned()
    }
}

fn system(options: Options) -> System<Node> {
    System::new(options.tick)
        .actors(["API", "A", "B"].map(|name| Node { name, options }))
        .delay(DELAY)
        .losses(Unlimited)
        .drift([1, 2], options.drift)
        .invariant("one-leader", |state| {
            state.actors().filter(|node| node.is_leader).count() <= 1
        })
}

pub(crate) fn main() -> ExitCode {
    Command::parse().run(system)
}

/// A takeover needs two versions.
#[cfg(test)]
fn check(renew_deadline: &str) -> fencepost_actors::Report {
    let options = Options::parse_from(["", "--versions=2", "--renew-deadline", renew_deadline]);
    system(options).check().expect("a valid system")
}

#[test]
fn a_renew_deadline_beyond_the_lease_gives_two_leaders() {
    check("10s").assert_passed();
    check("16s").assert_violated("one-leader");
}

/// A rival takes over at its eighth retry, 16 s after the request that showed it the last update.
/// That request can be 100 ms older than the update, and the leader's deadline 100 ms younger.
#[test]
#[ignore = "slow"]
fn the_longest_safe_renew_deadline_is_exact() {
    check("15700ms").assert_passed();
    check("15800ms").assert_violated("one-leader");
}

/// Only the rounds of the retries make this safe. Exact zones would need far more states.
#[test]
#[ignore = "slow"]
fn a_narrow_margin_is_proved_with_merged_zones() {
    let options = Options::parse_from(["", "--renew-deadline=14900ms"]);
    let report = system(options).check().expect("a valid system");
    report.assert_passed();
    assert!(report.states().abs_diff(64_546) < 6_455, "{report}");
}
