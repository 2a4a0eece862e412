//! Classifies a thread's step by its most significant observation, so that all renderers describe
//! it consistently.

use fencepost_language::program::{
    ClientId, DataId, Instruction, LockId, Program, ServerId, ServiceId, ThreadId,
};
use fencepost_semantics::interpreter::{Observation, Response, Values};

use super::{Step, Trace, lost_requests, server_messages};

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum StepSummary {
    Acquired {
        lock: LockId,
        token: Option<u16>,
        /// The granting servers and their tokens.
        granted: Vec<(ServerId, Option<u16>)>,
    },
    /// Executed `want` and nothing else.
    Wants(LockId),
    /// Requested the lock and missed the quorum.
    Denied {
        lock: LockId,
        /// Servers that did grant; their leases may already be released.
        granted: Vec<ServerId>,
    },
    Unanswered(LockId),
    /// Got leases from some servers, but no quorum yet.
    Promised {
        lock: LockId,
        servers: Vec<ServerId>,
    },
    /// Requested the lock and is blocked in the call.
    Waits {
        lock: LockId,
    },
    Renewed {
        lock: LockId,
    },
    Read {
        data: DataId,
        accepted: bool,
    },
    Write {
        data: DataId,
        accepted: bool,
    },
    /// `servers` are those that had a lease to release.
    Released {
        lock: LockId,
        servers: Vec<ServerId>,
    },
    /// Called a read-only operation that returns no value.
    Checked {
        service: ServiceId,
        operation: u8,
        yes: bool,
    },
    /// Called any other operation.
    Called {
        service: ServiceId,
        operation: u8,
        /// `Yes` if any server accepted, else the first response.
        answer: Response,
        values: Values,
    },
    /// Sent a message for later delivery.
    Sent {
        service: ServiceId,
        operation: u8,
        servers: Vec<ServerId>,
    },
    LookedAtTimer {
        runs: bool,
    },
    /// Performed an external effect.
    Effect {
        effect: u8,
    },
    /// Served a value it had read.
    Served {
        data: DataId,
    },
    /// Started acting as holder.
    Held(LockId),
    /// Stopped acting as holder.
    Dropped(LockId),
    /// Nothing observable.
    Continued,
}

impl StepSummary {
    pub(super) fn of(trace: &Trace, position: usize, thread: ThreadId) -> StepSummary {
        let (program, step) = (trace.program(), &trace.steps[position]);
        at_data(&step.seen)
            .or_else(|| sent(program, &step.seen))
            .or_else(|| asked(trace, position, thread))
            .or_else(|| released(program, &step.seen, thread))
            .or_else(|| outside(&step.seen))
            .or_else(|| called(program, &step.seen))
            .or_else(|| lost(program, step, thread))
            .or_else(|| belief(&step.seen))
            .unwrap_or(StepSummary::Continued)
    }

    pub(super) fn is_refusal(&self) -> bool {
        matches!(
            self,
            StepSummary::Denied { .. }
                | StepSummary::Unanswered(_)
                | StepSummary::Read {
                    accepted: false,
                    ..
                }
                | StepSummary::Write {
                    accepted: false,
                    ..
                }
                | StepSummary::Checked { yes: false, .. }
                | StepSummary::LookedAtTimer { runs: false }
                | StepSummary::Called {
                    answer: Response::No | Response::Silence,
                    ..
                }
        )
    }
}

fn at_data(seen: &[Observation]) -> Option<StepSummary> {
    let write = seen.iter().find_map(|observation| match observation {
        Observation::Wrote { data, .. } => Some(StepSummary::Write {
            data: *data,
            accepted: true,
        }),
        Observation::WriteRefused(_, data) => Some(StepSummary::Write {
            data: *data,
            accepted: false,
        }),
        _ => None,
    });
    let read = || {
        seen.iter().find_map(|observation| match observation {
            Observation::Read(_, data) => Some(StepSummary::Read {
                data: *data,
                accepted: true,
            }),
            Observation::ReadRefused(_, data) => Some(StepSummary::Read {
                data: *data,
                accepted: false,
            }),
            _ => None,
        })
    };
    write.or_else(read)
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum AcquireFailure {
    /// Refused, or granted by too few servers.
    Refusal,
    /// No reply arrived.
    Nothing,
}

/// Why an acquire failed in this step. `None` if there was none: querying the lock is not a denial.
pub(super) fn acquire_failure(
    program: &Program,
    step: &Step,
    thread: ThreadId,
    lock: LockId,
) -> Option<AcquireFailure> {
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
        Some(AcquireFailure::Refusal)
    } else if said(Response::Silence)
        || step.seen.iter().any(is_unheard)
        || lost.iter().any(|(service, _)| *service == of)
    {
        Some(AcquireFailure::Nothing)
    } else {
        None
    }
}

fn asked(trace: &Trace, position: usize, thread: ThreadId) -> Option<StepSummary> {
    let (program, step) = (trace.program(), &trace.steps[position]);
    let client = program.client_of(thread);
    if let Some(grant) = step.began.iter().find(|grant| grant.client == client) {
        return Some(StepSummary::Acquired {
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
        return Some(StepSummary::Waits { lock });
    }
    let granted = granted(step, client, lock);
    match acquire_failure(program, step, thread, lock) {
        None if granted.is_empty() => None,
        Some(AcquireFailure::Nothing) if granted.is_empty() => Some(StepSummary::Unanswered(lock)),
        _ => Some(StepSummary::Denied { lock, granted }),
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

/// Classifies new or extended leases that start no grant.
fn promised(trace: &Trace, position: usize, client: ClientId) -> Option<StepSummary> {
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
        StepSummary::Renewed { lock }
    } else if step.seen.iter().any(is_back) {
        let granted = servers;
        StepSummary::Denied { lock, granted }
    } else {
        StepSummary::Promised { lock, servers }
    })
}

/// Whether the client had a lease at this server before the step.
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

fn released(program: &Program, seen: &[Observation], thread: ThreadId) -> Option<StepSummary> {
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
    Some(StepSummary::Released {
        lock: clears,
        servers: freed.collect(),
    })
}

/// The thread's last send, ignoring messages that servers forward.
fn sent(program: &Program, seen: &[Observation]) -> Option<StepSummary> {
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
    Some(StepSummary::Sent {
        service,
        operation,
        servers: same.map(|(_, _, server)| server).collect(),
    })
}

fn outside(seen: &[Observation]) -> Option<StepSummary> {
    seen.iter().find_map(|observation| match observation {
        Observation::Effect { effect, .. } => Some(StepSummary::Effect { effect: *effect }),
        Observation::Served(_, data, _) => Some(StepSummary::Served { data: *data }),
        _ => None,
    })
}

fn called(program: &Program, seen: &[Observation]) -> Option<StepSummary> {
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
    if is_read_only(program, service, operation) && yes.is_none_or(|call| call.3.is_empty()) {
        let yes = yes.is_some();
        return Some(StepSummary::Checked {
            service,
            operation,
            yes,
        });
    }
    let (.., answer, values) = yes.or_else(|| same().next())?;
    Some(StepSummary::Called {
        service,
        operation,
        answer,
        values: values.clone(),
    })
}

/// A call that reached no server.
fn lost(program: &Program, step: &Step, thread: ThreadId) -> Option<StepSummary> {
    let (service, operation) = *lost_requests::calls(program, step, thread).first()?;
    Some(StepSummary::Called {
        service,
        operation,
        answer: Response::Silence,
        values: Values::new(),
    })
}

fn belief(seen: &[Observation]) -> Option<StepSummary> {
    seen.iter().find_map(|observation| match observation {
        Observation::LookedAtTimer(_, runs) => Some(StepSummary::LookedAtTimer { runs: *runs }),
        Observation::Held { lock, .. } => Some(StepSummary::Held(*lock)),
        Observation::Dropped(_, lock) => Some(StepSummary::Dropped(*lock)),
        Observation::Wanted(_, lock) => Some(StepSummary::Wants(*lock)),
        _ => None,
    })
}

fn is_read_only(program: &Program, service: ServiceId, operation: u8) -> bool {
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
