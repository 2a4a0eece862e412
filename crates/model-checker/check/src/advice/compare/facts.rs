//! A [`Fact`] describes the outcome of a step in terms that two configurations of a model share, such as "client A's write is
//! rejected". Facts are used to replay a counterexample in another configuration, for example with a fix, and to find the first step
//! that has another outcome. Comparing the steps' texts would not work, because a fix renames labels and adds steps.

use fencepost_language::program::ClientId;
use fencepost_language::program::clocks::Rate;
use fencepost_semantics::interpreter::{ClearedBy, Observation, Response};
use fencepost_trace::Trace;
use fencepost_trace::requests::{self, Stage, has_quorum};

/// One part of a step's outcome. Arguments, tokens and variables are not facts, because a fix changes them without any effect.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Fact {
    pub client: Option<String>,
    pub topic: Topic,
    pub outcome: FactOutcome,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Topic {
    /// A server grants or renews a lease.
    Lease,
    /// The client's leases reach a quorum of the servers.
    Quorum,
    LeaseEnd,
    /// The client begins to believe that it holds the lock.
    Hold,
    HoldEnd,
    Read,
    Write,
    /// Something else that the properties see, or a fault.
    Effect(String),
    TimerTest,
    /// A request, with the name of the operation and the name of the server.
    Call(String, String),
    /// A message or rule, which matters only through what follows.
    Detail(String),
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum FactOutcome {
    Done,
    /// The request is rejected, or a tested timer has expired.
    Refused,
    Unanswered,
    Blocked,
    Lost,
    /// The value read, the client that releases a lease, or the setting of a clock.
    Value(String),
}

impl Fact {
    /// Whether a replay must reproduce this fact in order to count as the same schedule.
    pub(super) fn is_essential(&self) -> bool {
        self.outcome != FactOutcome::Refused
            && !matches!(
                self.topic,
                Topic::Quorum | Topic::TimerTest | Topic::Call(..) | Topic::Detail(_)
            )
    }

    pub(super) fn is_refusal(&self) -> bool {
        matches!(self.outcome, FactOutcome::Refused | FactOutcome::Unanswered)
    }

    pub(super) fn is_ending(&self) -> bool {
        matches!(self.topic, Topic::HoldEnd | Topic::LeaseEnd)
    }

    /// Whether this fact, as an addition to the schedule, is more than the preparation of a client's next step: the end of a lease or
    /// of holding the lock, or a write or effect that is not rejected.
    pub(super) fn is_major(&self) -> bool {
        let is_deed = matches!(self.topic, Topic::Write | Topic::Effect(_));
        self.is_ending() || is_deed && !self.is_refusal()
    }

    pub(super) fn has_topic_of(&self, other: &Fact) -> bool {
        (&self.client, &self.topic) == (&other.client, &other.topic)
    }
}

/// The facts by which a step is recognised: its essential ones, or all if it has none.
pub(super) fn needed(facts: &[Fact]) -> Vec<Fact> {
    let essential = Vec::from_iter(facts.iter().filter(|it| it.is_essential()).cloned());
    if essential.is_empty() {
        facts.to_vec()
    } else {
        essential
    }
}

/// The expected facts that are not among the actual ones.
pub(super) fn missing(expected: &[Fact], actual: &[Fact]) -> Vec<Fact> {
    let missing = expected.iter().filter(|it| !actual.contains(it));
    missing.cloned().collect()
}

/// Whether an expected fact is missing, and a new fact has the same client and topic but another outcome.
pub(super) fn contradict(expected: &[Fact], actual: &[Fact]) -> bool {
    let new = missing(actual, expected);
    let lacking = missing(expected, actual);
    lacking
        .iter()
        .any(|it| new.iter().any(|new| new.has_topic_of(it)))
}

/// The facts of a step, each once.
pub(super) fn of_step(trace: &Trace, position: usize) -> Vec<Fact> {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let mut facts = Vec::new();
    let mut add = |(client, topic, outcome): Parts| {
        let fact = Fact {
            client: client.map(|it| program.clients[it].name.clone()),
            topic,
            outcome,
        };
        if !facts.contains(&fact) {
            facts.push(fact);
        }
    };
    let mut has_refusal = false;
    for request in requests::of_step(trace, position) {
        has_refusal |= request.stage == Stage::Executed(Response::No);
        let (topic, outcome) = of_request(&request);
        add((Some(request.client), topic, outcome));
    }
    let observed = step.seen.iter();
    observed
        .filter_map(|it| of_observation(trace, position, it, has_refusal))
        .for_each(&mut add);
    let (before, after) = (trace.before(position), &step.after);
    for client in program.clients.keys() {
        for lock in program.locks.keys() {
            if has_quorum(trace, position + 1, client, lock)
                && !has_quorum(trace, position, client, lock)
            {
                add((Some(client), Topic::Quorum, FactOutcome::Done));
            }
            match [before, after].map(|it| it.believes[usize::from(client)][usize::from(lock)]) {
                [false, true] => add((Some(client), Topic::Hold, FactOutcome::Done)),
                [true, false] => add((Some(client), Topic::HoldEnd, FactOutcome::Done)),
                _ => {}
            }
        }
    }
    facts
}

type Parts = (Option<ClientId>, Topic, FactOutcome);

fn of_request(request: &requests::Request) -> (Topic, FactOutcome) {
    let (operation, server) = (&request.operation, &request.server);
    let call = |outcome| (Topic::Call(operation.clone(), server.clone()), outcome);
    let detail = |stage, outcome| {
        (
            Topic::Detail(format!("{stage} {operation} {server}")),
            outcome,
        )
    };
    match request.stage {
        Stage::Sent => detail("send", FactOutcome::Done),
        Stage::ReplyDelivered => detail("reply", FactOutcome::Done),
        Stage::ReplyLost => detail("reply", FactOutcome::Lost),
        Stage::RequestLost => call(FactOutcome::Lost),
        Stage::Executed(Response::Yes) => call(FactOutcome::Done),
        Stage::Executed(Response::No) => call(FactOutcome::Refused),
        Stage::Executed(Response::Silence) => call(FactOutcome::Unanswered),
        Stage::Executed(Response::Later) => call(FactOutcome::Blocked),
    }
}

/// An operation that ends without its read or write counts as refused only if the step `has_refusal`.
fn of_observation(
    trace: &Trace,
    position: usize,
    seen: &Observation,
    has_refusal: bool,
) -> Option<Parts> {
    use Observation as Seen;
    let program = trace.program();
    let by = |thread, topic, outcome| (Some(program.client_of(thread)), topic, outcome);
    let effect = |verb: &str, name: &str| Topic::Effect(format!("{verb} {name}"));
    let fault = |verb, name: &str| (None, effect(verb, name), FactOutcome::Done);
    let clock = |id: u8, setting: String| {
        let (before, after) = (trace.before(position), trace.before(position + 1));
        let id = usize::from(id);
        let moved = after.clocks[id].saturating_sub(before.clocks[id]);
        let topic = effect("clock", &program.adversary.clocks.all[id].name);
        (
            None,
            topic,
            FactOutcome::Value(format!("{moved} {setting}")),
        )
    };
    Some(match *seen {
        Seen::Granted { client, .. } | Seen::Joined { client, .. } => {
            (Some(client), Topic::Lease, FactOutcome::Done)
        }
        Seen::Cleared {
            client,
            by: ClearedBy::Client(by),
            ..
        } => {
            let by = program.clients[by].name.clone();
            (Some(client), Topic::LeaseEnd, FactOutcome::Value(by))
        }
        Seen::Cleared { client, .. } | Seen::Expired { client, .. } => {
            (Some(client), Topic::LeaseEnd, FactOutcome::Done)
        }
        Seen::Read(thread, data) => {
            let value = trace.show(trace.value_before(position, data));
            by(thread, Topic::Read, FactOutcome::Value(value))
        }
        Seen::Wrote { thread, .. } => by(thread, Topic::Write, FactOutcome::Done),
        Seen::ReadRefused(thread, _) if has_refusal => {
            by(thread, Topic::Read, FactOutcome::Refused)
        }
        Seen::WriteRefused(thread, _) if has_refusal => {
            by(thread, Topic::Write, FactOutcome::Refused)
        }
        Seen::Served(thread, ..) => by(thread, effect("serve", ""), FactOutcome::Done),
        Seen::Effect {
            thread, effect: id, ..
        } => {
            let name = &program.effects[usize::from(id)];
            by(thread, effect("perform", name), FactOutcome::Done)
        }
        Seen::LookedAtTimer(thread, true) => by(thread, Topic::TimerTest, FactOutcome::Done),
        Seen::LookedAtTimer(thread, false) => by(thread, Topic::TimerTest, FactOutcome::Refused),
        Seen::Notified(client, notice) => {
            let name = &program.notices[usize::from(notice)].name;
            (Some(client), Topic::Detail(name.clone()), FactOutcome::Done)
        }
        Seen::Paused(it) => fault("pause", &program.pause_name(it)),
        Seen::Resumed(it) => fault("resume", &program.pause_name(it)),
        Seen::Crashed(it) => fault("crash", &program.machine_name(it)),
        Seen::Restarted(it) => fault("restart", &program.machine_name(it)),
        Seen::CutOff(it) => fault("cut", &program.machine_name(it)),
        Seen::Rejoined(it) => fault("rejoin", &program.machine_name(it)),
        Seen::Faulted {
            service, fault: id, ..
        } => {
            let faults = &program.services[service].faults;
            fault("fault", &faults[usize::from(id)].name)
        }
        Seen::ClockSet {
            clock: id,
            rate,
            ahead,
        } if rate != Rate::TRUE || ahead != 0 => clock(id, format!("{rate:?}")),
        Seen::Jumped { clock: id, .. } => clock(id, String::new()),
        _ => return None,
    })
}
