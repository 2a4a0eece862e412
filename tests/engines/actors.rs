//! The study guide's designs have the same verdicts as actors and as models.

use std::{borrow::Cow, time::Duration};

use fencepost_actors::Observation::{Received, Sent};
use fencepost_actors::{Event, Limit, System, Verdict};
use stateright::actor::{Actor, Id, Out, model_timeout};

use crate::process::{check_text, stdout, with_file, words};

const LOCK: usize = 0;
const STORE: usize = 1;
const LEASE: Duration = Duration::from_secs(6);

const PROPERTIES: &str = "grant-overlap double-grant token-order stale-overwrite lost-update";

/// A fencing rule, a change to the lock or its clients, and the properties that are violated.
const DESIGNS: [(&str, Change, &str); 9] = [
    ("off", Change::None, "stale-overwrite lost-update"),
    ("on", Change::None, "lost-update"),
    ("strict", Change::None, "lost-update"),
    ("reads", Change::None, ""),
    ("cas", Change::None, "stale-overwrite"),
    ("off", Change::AsksLock, "stale-overwrite lost-update"),
    ("off", Change::TestsDeadline, "stale-overwrite lost-update"),
    ("reads", Change::ReleasesAny, "grant-overlap double-grant"),
    ("off", Change::NeverExpires, ""),
];

#[derive(Clone, Copy, Debug, PartialEq)]
enum Change {
    None,
    AsksLock,
    TestsDeadline,
    ReleasesAny,
    NeverExpires,
}

#[derive(Clone, Copy, Debug)]
struct Design {
    fencing: &'static str,
    change: Change,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Msg {
    Acquire,
    Granted(u64),
    Check,
    StillHeld,
    Release,
    Read(u64),
    Value(u64),
    Write { token: u64, basis: u64 },
    Written,
    Refused,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
enum Timer {
    Begin,
    Lease,
    Validity,
}

#[derive(Clone, Debug, Default, PartialEq, Hash)]
struct State {
    holder: Option<Id>,
    token: u64,
    version: u64,
    is_late: bool,
    has_released: bool,
}

impl Design {
    fn lock(self, state: &mut State, src: Id, msg: &Msg, o: &mut Out<Self>) {
        match msg {
            Msg::Acquire if state.holder.is_none() => {
                (state.holder, state.token) = (Some(src), state.token + 1);
                if self.change != Change::NeverExpires {
                    o.set_timer(Timer::Lease, LEASE..LEASE);
                }
                o.send(src, Msg::Granted(state.token));
            }
            Msg::Release if state.holder == Some(src) || self.change == Change::ReleasesAny => {
                state.holder = None;
                o.cancel_timer(Timer::Lease);
            }
            Msg::Check if state.holder == Some(src) => o.send(src, Msg::StillHeld),
            Msg::Check => o.send(src, Msg::Refused),
            _ => {}
        }
    }

    fn store(self, state: &mut State, msg: &Msg) -> Msg {
        match (self.fencing, msg) {
            ("reads", &Msg::Read(token)) | ("on" | "reads", &Msg::Write { token, .. })
                if token < state.token =>
            {
                Msg::Refused
            }
            ("strict", &Msg::Write { token, .. }) if token <= state.token => Msg::Refused,
            ("cas", &Msg::Write { basis, .. }) if basis != state.version => Msg::Refused,
            (_, &Msg::Write { token, .. }) => {
                (state.token, state.version) = (token, state.version + 1);
                Msg::Written
            }
            ("reads", &Msg::Read(token)) => {
                state.token = token;
                Msg::Value(state.version)
            }
            _ => Msg::Value(state.version),
        }
    }

    fn client(self, id: Id, state: &mut State, msg: &Msg, o: &mut Out<Self>) {
        if let Msg::Value(version) = *msg {
            state.version = version;
        }
        match *msg {
            Msg::Granted(token) => {
                state.token = token;
                o.send(STORE.into(), Msg::Read(token));
            }
            Msg::Value(_) if self.change == Change::AsksLock => o.send(LOCK.into(), Msg::Check),
            Msg::Value(_) | Msg::StillHeld if !state.is_late => {
                let (token, basis) = (state.token, state.version);
                o.send(STORE.into(), Msg::Write { token, basis });
            }
            _ => {
                o.send(LOCK.into(), Msg::Release);
                o.cancel_timer(Timer::Validity);
                // An overlap after a release needs a third grant, so one client has two rounds.
                if id == 2.into() && !state.has_released {
                    o.set_timer(Timer::Begin, model_timeout());
                }
                *state = State {
                    has_released: true,
                    ..State::default()
                };
            }
        }
    }

    fn system(self) -> System<Self> {
        let lease = if self.change == Change::NeverExpires {
            Limit::Unlimited
        } else {
            LEASE.into()
        };
        System::new(Duration::from_secs(1))
            .actors([self; 4])
            .pauses([2, 3], 1, Limit::Unlimited)
            .deadlines(|timer| *timer == Timer::Validity)
            .assume_no_real_clock()
            .events(move |seen| match seen {
                Sent { src, dst, msg, .. } => match msg {
                    Msg::Granted(_) => Some(Event::grant(src, dst, lease)),
                    Msg::Read(token) => Some(Event::token(src, *token)),
                    Msg::Value(_) => Some(Event::read(src, dst)),
                    Msg::Written => Some(Event::write(src, dst)),
                    _ => None,
                },
                Received { src, dst, msg, .. } if *msg == Msg::Release => {
                    Some(Event::release(dst, src))
                }
                _ => None,
            })
    }

    fn model(self) -> String {
        let check = match self.change {
            Change::AsksLock => "'check',",
            Change::TestsDeadline => "'check-deadline',",
            _ => "",
        };
        let expiry = if self.change == Change::NeverExpires {
            "expiry = 'never'".to_owned()
        } else {
            format!("ttl = {}", LEASE.as_secs())
        };
        let program = format!("program = ['acquire', 'read', {check} 'write', 'release']");
        let short = format!(
            "format = 9\nname = 'design'\n[lock]\nservers = 1\ntoken = 'counter'\n{expiry}\n\
             [[client]]\nname = 'A'\n{program}\n[[client]]\nname = 'B'\n{program}\n\
             [resource]\nfencing = '{}'\n[adversary]\npauses = 'any'\n",
            self.fencing
        );
        if self.change != Change::ReleasesAny {
            return short;
        }
        let expand = words("models short.toml --expanded");
        stdout(&with_file("short.toml", &short, &expand))
            .replace("if owner is caller\n    owner = nobody", "owner = nobody")
    }
}

impl Actor for Design {
    type Msg = Msg;
    type State = State;
    type Timer = Timer;
    type Random = ();
    type Storage = ();

    fn on_start(&self, id: Id, _: &Option<()>, o: &mut Out<Self>) -> State {
        if usize::from(id) > STORE {
            o.set_timer(Timer::Begin, model_timeout());
        }
        State::default()
    }

    fn on_timeout(&self, _: Id, state: &mut Cow<State>, timer: &Timer, o: &mut Out<Self>) {
        match timer {
            Timer::Begin => {
                // So wide a margin leaves only the pause between the test and the write.
                if self.change == Change::TestsDeadline {
                    o.set_timer(Timer::Validity, LEASE / 2..LEASE / 2);
                }
                o.send(LOCK.into(), Msg::Acquire);
            }
            Timer::Lease => state.to_mut().holder = None,
            Timer::Validity => state.to_mut().is_late = true,
        }
    }

    fn on_msg(&self, id: Id, state: &mut Cow<State>, src: Id, msg: Msg, o: &mut Out<Self>) {
        match id.into() {
            LOCK => self.lock(state.to_mut(), src, &msg, o),
            STORE => o.send(src, self.store(state.to_mut(), &msg)),
            _ => self.client(id, state.to_mut(), &msg, o),
        }
    }
}

#[test]
#[ignore = "slow"]
fn actors_and_models_give_the_same_verdicts() {
    let options = Vec::from_iter(PROPERTIES.split(' ').flat_map(|name| ["--property", name]));
    for (fencing, change, violated) in DESIGNS {
        let design = Design { fencing, change };
        let actors = design.system().check().unwrap();
        let model = stdout(&check_text(&design.model(), &options));
        for name in PROPERTIES.split(' ') {
            let (verdict, word) = if violated.contains(name) {
                (Verdict::Violated, "violated")
            } else if name == "token-order" {
                (Verdict::Proved, "always")
            } else {
                (Verdict::Proved, "never")
            };
            assert_eq!(actors.verdict(name), Some(verdict), "{design:?}\n{actors}");
            let is_verdict = |line| words(line).starts_with(&[name, word]);
            assert!(model.lines().any(is_verdict), "{design:?}, {name}\n{model}");
        }
    }
}
