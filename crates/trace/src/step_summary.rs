//! What a thread did in one step, put together from what was seen.

use fencepost_language::program::{
    ClientId, DataId, Instruction, LockId, Program, ServerId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::{Observation, Response, Values};

use super::{Step, Trace, lost_requests, server_messages};

/// What a thread did in one step: the weightiest of the things that it did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Deed {
    /// It asked, and holds the lock now.
    Acquired {
        /// The lock.
        lock: LockId,
        /// The token it works under, if there is one.
        token: Option<u16>,
        /// The servers that granted, and the token of each.
        granted: Vec<(ServerId, Option<u16>)>,
    },
    /// It wants a lock, and did nothing else yet.
    Wants(LockId),
    /// It asked, and too few servers granted.
    Denied {
        /// The lock.
        lock: LockId,
        /// The servers that granted all the same; they may have been given their leases back.
        granted: Vec<ServerId>,
    },
    /// It asked, and nobody answered.
    Unanswered(LockId),
    /// It was promised the lock by some servers, which does not make it a holder yet.
    Promised {
        /// The lock.
        lock: LockId,
        /// The servers.
        servers: Vec<ServerId>,
    },
    /// It asked, and waits for the answer.
    Waits {
        /// The lock.
        lock: LockId,
    },
    /// It prolonged its own lease.
    Renewed {
        /// The lock.
        lock: LockId,
    },
    /// It read.
    Read {
        /// What.
        data: DataId,
        /// Whether it was answered.
        accepted: bool,
    },
    /// It wrote.
    Write {
        /// What.
        data: DataId,
        /// Whether that was applied.
        accepted: bool,
    },
    /// It gave its leases back; these servers had one to free.
    Released {
        /// The lock.
        lock: LockId,
        /// The servers.
        servers: Vec<ServerId>,
    },
    /// It asked for something that changes nothing: whether it still holds the lock.
    Checked {
        /// The service.
        service: ServiceId,
        /// The operation.
        operation: u8,
        /// Whether the answer was positive.
        yes: bool,
    },
    /// It called another operation.
    Called {
        /// The service.
        service: ServiceId,
        /// The operation.
        operation: u8,
        /// How the servers answered: the best of the answers.
        answer: Response,
        /// What the answer brought.
        values: Values,
    },
    /// It sent a message, which will arrive later.
    Sent {
        /// The service.
        service: ServiceId,
        /// The operation that it asks for.
        operation: u8,
        /// The servers.
        servers: Vec<ServerId>,
    },
    /// It looked at a timer: whether that still runs.
    LookedAtTimer {
        /// Whether it does.
        runs: bool,
    },
    /// It did something outside.
    Effect {
        /// What.
        effect: u8,
    },
    /// It showed what it had read.
    Served {
        /// What.
        data: DataId,
    },
    /// It began to act as holder.
    Held(LockId),
    /// It stopped acting as holder.
    Dropped(LockId),
    /// It only went on.
    WentOn,
}

impl Deed {
    /// What the observations of one step of a thread amount to.
    pub(super) fn of(trace: &Trace, position: usize, thread: ThreadId) -> Deed {
        let (program, step) = (trace.program(), &trace.steps[position]);
        at_data(&step.seen)
            .or_else(|| sent(program, &step.seen))
            .or_else(|| asked(trace, position, thread))
            .or_else(|| released(program, &step.seen, thread))
            .or_else(|| outside(&step.seen))
            .or_else(|| called(program, &step.seen))
            .or_else(|| lost(program, step, thread))
            .or_else(|| belief(&step.seen))
            .unwrap_or(Deed::WentOn)
    }

    /// Whether somebody said no.
    pub(super) fn is_refusal(&self) -> bool {
        matches!(
            self,
            Deed::Denied { .. }
                | Deed::Unanswered(_)
                | Deed::Read {
                    accepted: false,
                    ..
                }
                | Deed::Write {
                    accepted: false,
                    ..
                }
                | Deed::Checked { yes: false, .. }
                | Deed::LookedAtTimer { runs: false }
                | Deed::Called {
                    answer: Response::No | Response::Silence,
                    ..
                }
        )
    }
}

fn at_data(seen: &[Observation]) -> Option<Deed> {
    let write = seen.iter().find_map(|observation| match observation {
        Observation::Wrote { data, .. } => Some(Deed::Write {
            data: *data,
            accepted: true,
        }),
        Observation::WriteRefused(_, data) => Some(Deed::Write {
            data: *data,
            accepted: false,
        }),
        _ => None,
    });
    let read = || {
        seen.iter().find_map(|observation| match observation {
            Observation::Read(_, data) => Some(Deed::Read {
                data: *data,
                accepted: true,
            }),
            Observation::ReadRefused(_, data) => Some(Deed::Read {
                data: *data,
                accepted: false,
            }),
            _ => None,
        })
    };
    write.or_else(read)
}

/// What somebody hears who asks for a lock in vain.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Heard {
    /// No, or too few times yes.
    Refusal,
    /// Nothing: its request was lost, or nobody answers.
    Nothing,
}

/// What the service of the lock said to a thread that asked in this step and was not granted it; `None` if it was
/// not asked. Who only looks whether the lock is free has not been denied it.
pub(super) fn heard(
    program: &Program,
    step: &Step,
    thread: ThreadId,
    lock: LockId,
) -> Option<Heard> {
    let of = program.locks[usize::from(lock)].service;
    let said = |wanted: Response| {
        step.seen.iter().any(|seen| match seen {
            Observation::Called {
                service, answer, ..
            } => (*service, *answer) == (of, wanted),
            _ => false,
        })
    };
    let is_unheard = |seen: &Observation| matches!(seen, Observation::Lost { answer: true, .. });
    let lost = lost_requests::calls(program, step, thread);
    let too_few = !granted(step, program.client_of(thread), lock).is_empty();
    if said(Response::No) || too_few {
        Some(Heard::Refusal)
    } else if said(Response::Silence)
        || step.seen.iter().any(is_unheard)
        || lost.iter().any(|(service, _)| *service == of)
    {
        Some(Heard::Nothing)
    } else {
        None
    }
}

fn asked(trace: &Trace, position: usize, thread: ThreadId) -> Option<Deed> {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let client = program.client_of(thread);
    if let Some(grant) = step.began.iter().find(|grant| grant.client == client) {
        return Some(Deed::Acquired {
            lock: grant.lock,
            token: grant.token,
            granted: grant.servers.clone(),
        });
    }
    let wanted = step.seen.iter().find_map(|observation| match observation {
        Observation::Wanted(who, lock) if *who == client => Some(*lock),
        _ => None,
    });
    let Some(lock) = wanted else {
        return promised(trace, position, client);
    };
    let caller = &step.after.node.state.threads[usize::from(thread)];
    if caller.call.is_some() {
        return Some(Deed::Waits { lock });
    }
    let granted = granted(step, client, lock);
    match heard(program, step, thread, lock) {
        None if granted.is_empty() => None,
        Some(Heard::Nothing) if granted.is_empty() => Some(Deed::Unanswered(lock)),
        _ => Some(Deed::Denied { lock, granted }),
    }
}

/// The servers that promised the lock to the client in this step.
fn granted(step: &Step, client: ClientId, lock: LockId) -> Vec<ServerId> {
    let servers = step.seen.iter().filter_map(|seen| match seen {
        Observation::Granted {
            lock: of,
            server,
            client: to,
            ..
        } => ((*of, *to) == (lock, client)).then_some(*server),
        _ => None,
    });
    servers.collect()
}

/// Servers promised the lock to the client: anew, or for longer.
fn promised(trace: &Trace, position: usize, client: ClientId) -> Option<Deed> {
    let step = &trace.steps[position];
    let lock = step.seen.iter().find_map(|seen| match seen {
        Observation::Granted {
            lock, client: to, ..
        } if *to == client => Some(*lock),
        _ => None,
    })?;
    let servers = granted(step, client, lock);
    let is_back = |seen: &Observation| {
        matches!(seen, Observation::Cleared { lock: of, client: whose, .. }
            if (*of, *whose) == (lock, client))
    };
    let had_it = |server: &ServerId| has_lease(trace, position, client, lock, *server);
    Some(if servers.iter().any(had_it) {
        Deed::Renewed { lock }
    } else if step.seen.iter().any(is_back) {
        let granted = servers;
        Deed::Denied { lock, granted }
    } else {
        Deed::Promised { lock, servers }
    })
}

/// Whether the server had promised the lock to the client before the step at this position, and that still counts.
fn has_lease(
    trace: &Trace,
    position: usize,
    client: ClientId,
    lock: LockId,
    server: ServerId,
) -> bool {
    let tick = trace.steps[position].tick;
    let holders = &trace.before(position).holders[usize::from(lock)];
    let mut leases = trace.leases.iter();
    holders[usize::from(server)] == Some(client)
        || leases.any(|lease| {
            (lease.lock, lease.server, lease.client) == (lock, server, client)
                && lease.start < tick
                && lease.covers(tick)
        })
}

/// It called an operation that gives the lock back.
fn released(program: &Program, seen: &[Observation], thread: ThreadId) -> Option<Deed> {
    let clears = seen.iter().find_map(|observation| match observation {
        Observation::Called {
            thread: by,
            service,
            operation,
            answer,
            ..
        } if *by == thread && *answer != Response::Silence => {
            let service = &program.services[usize::from(*service)];
            service.operations[usize::from(*operation)]
                .can_clear
                .first()
                .copied()
        }
        _ => None,
    })?;
    let freed = seen.iter().filter_map(|observation| match observation {
        Observation::Cleared { lock, server, .. } if *lock == clears => Some(*server),
        _ => None,
    });
    Some(Deed::Released {
        lock: clears,
        servers: freed.collect(),
    })
}

/// It sent a message: the last, if it sent several. What servers send because of it is not its deed.
fn sent(program: &Program, seen: &[Observation]) -> Option<Deed> {
    let messages = || {
        let own = seen
            .iter()
            .filter(|seen| server_messages::is_own(program, seen));
        own.filter_map(|observation| match observation {
            Observation::Sent {
                service,
                operation,
                server,
                ..
            } => Some((*service, *operation, *server)),
            _ => None,
        })
    };
    let (service, operation, _) = messages().next_back()?;
    let same = messages().filter(|message| (message.0, message.1) == (service, operation));
    Some(Deed::Sent {
        service,
        operation,
        servers: same.map(|(_, _, server)| server).collect(),
    })
}

fn outside(seen: &[Observation]) -> Option<Deed> {
    seen.iter().find_map(|observation| match observation {
        Observation::Effect { effect, .. } => Some(Deed::Effect { effect: *effect }),
        Observation::Served(_, data, _) => Some(Deed::Served { data: *data }),
        _ => None,
    })
}

fn called(program: &Program, seen: &[Observation]) -> Option<Deed> {
    let calls = || {
        seen.iter().filter_map(|observation| match observation {
            Observation::Called {
                service,
                operation,
                answer,
                values,
                ..
            } => Some((*service, *operation, *answer, values)),
            _ => None,
        })
    };
    let (service, operation, ..) = calls().next()?;
    let same = || calls().filter(move |call| (call.0, call.1) == (service, operation));
    let yes = same().find(|call| call.2 == Response::Yes);
    if changes_nothing(program, service, operation) && yes.is_none_or(|call| call.3.is_empty()) {
        let yes = yes.is_some();
        return Some(Deed::Checked {
            service,
            operation,
            yes,
        });
    }
    let (.., answer, values) = yes.or_else(|| same().next())?;
    Some(Deed::Called {
        service,
        operation,
        answer,
        values: values.clone(),
    })
}

/// It called an operation, and nobody was reached.
fn lost(program: &Program, step: &Step, thread: ThreadId) -> Option<Deed> {
    let (service, operation) = *lost_requests::calls(program, step, thread).first()?;
    Some(Deed::Called {
        service,
        operation,
        answer: Response::Silence,
        values: Values::new(),
    })
}

fn belief(seen: &[Observation]) -> Option<Deed> {
    seen.iter().find_map(|observation| match observation {
        Observation::LookedAtTimer(_, runs) => Some(Deed::LookedAtTimer { runs: *runs }),
        Observation::Held { lock, .. } => Some(Deed::Held(*lock)),
        Observation::Dropped(_, lock) => Some(Deed::Dropped(*lock)),
        Observation::Wanted(_, lock) => Some(Deed::Wants(*lock)),
        _ => None,
    })
}

/// Whether an operation only looks.
fn changes_nothing(program: &Program, service: ServiceId, operation: u8) -> bool {
    let operation = &program.services[usize::from(service)].operations[usize::from(operation)];
    let looks = |line: &Instruction| {
        matches!(
            line,
            Instruction::Step
                | Instruction::Jump(_)
                | Instruction::Branch(..)
                | Instruction::Refuse
                | Instruction::NoAnswer
                | Instruction::Return(_)
                | Instruction::End
        )
    };
    program.codes[usize::from(operation.code)]
        .lines
        .iter()
        .all(looks)
}
