//! Translates an execution of a model into a [`Script`] of actions for real servers, and rejects anything that the drivers cannot do.
//!
//! The model's interpreter reports *observations* for each step, such as a call of an operation or a crash. A *mapping* lists the
//! operations and faults of a model's service that a driver can perform. An *address* is a service and one of its servers. A *rule* is an
//! action that a server takes by itself. The *protected value* is the data that the lock guards. The model does not track its text, so
//! this file computes what each real server should store. A *snapshot* is the lock's owners and that value after a step.

use std::collections::BTreeMap;

use fencepost_language::program::{
    ClientId, Domain, Instruction, Machine, Operation, Program, ServerId, ServiceId, ThreadId, Type,
};
use fencepost_semantics::interpreter::concrete::{self, Execution};
use fencepost_semantics::interpreter::{
    self, Event, Interpreter, Observation, ObservedValue, Response, State, runs_rule,
};

use crate::driver::{Mapping, Request, Snapshot, System};
use crate::error::{Error, Result};
use crate::script::{Action, Script, ServerIndex, Step};
use crate::timers;
use crate::value::{Answer, Value};

pub(crate) fn script(system: &System, execution: &Execution) -> Result<Script> {
    let program = execution.program();
    let mut translator = Translator::new(system, program)?;
    let interpreter = Interpreter::new(&program.clone().into());
    let mut before = &interpreter.initial();
    let mut tick = 0;
    for step in &execution.steps {
        tick += u32::from(step.event == Event::Tick);
        translator.expiry(&step.event, before)?;
        translator.step(step)?;
        let next = interpreter.events(&step.after, &[]);
        let translated = Step {
            tick,
            actions: std::mem::take(&mut translator.actions),
            timers: timers::changed(program, before, step),
            expected: translator.snapshots(&step.after)?,
            has_overdue_lease: next.iter().any(|it| runs_rule(program, it)),
        };
        translator.script.steps.push(translated);
        before = &step.after;
    }
    Ok(translator.script)
}

fn unmapped(what: &str) -> Error {
    Error::setup(format!(
        "{what} has no mapping to a real server; docs/internals/replay.md lists what can be replayed"
    ))
}

/// A request that is in flight or blocked.
#[derive(Clone)]
struct Pending<'a> {
    server: ServerIndex,
    operation: &'a Operation,
    request: Request,
    /// The indices of the step and of the action that sent the request to the real server, if it took effect before it returned.
    issued: Option<(usize, usize)>,
    /// The protected value that the request has read.
    data: Option<String>,
}

struct Translator<'a> {
    program: &'a Program,
    script: Script,
    /// The model's address of each server of the script.
    addresses: Vec<(ServiceId, ServerId)>,
    /// The actions of the current step.
    actions: Vec<Action>,
    /// Keyed by the thread or message, and its target.
    pending: BTreeMap<(ThreadId, ServerId), Pending<'a>>,
    /// The protected value at each server. A client writes what it last read, with its name appended.
    stored: Vec<String>,
    /// The protected value that each client has last read.
    last_read: Vec<String>,
    /// Whether the operation being observed has read or written the protected value.
    has_read: bool,
    has_written: bool,
}

impl<'a> Translator<'a> {
    fn new(system: &System, program: &'a Program) -> Result<Translator<'a>> {
        let (mut servers, mut addresses) = (Vec::new(), Vec::new());
        for (id, service) in program.services.iter_enumerated() {
            let mapping = system.services.iter().find(|it| it.service == service.name);
            let mapping =
                mapping.ok_or_else(|| unmapped(&format!("service `{}`", service.name)))?;
            if service.servers > 1 && !service.shared.is_empty() {
                return Err(unmapped(&format!("a replicated `{}`", service.name)));
            }
            for server in 0..service.servers {
                servers.push((program.machine_name(Machine::Server(id, server)), mapping));
                addresses.push((id, server));
            }
        }
        Ok(Translator {
            program,
            stored: vec![String::new(); servers.len()],
            last_read: vec![String::new(); program.clients.len()],
            script: Script {
                servers,
                steps: Vec::new(),
            },
            addresses,
            actions: Vec::new(),
            pending: BTreeMap::new(),
            has_read: false,
            has_written: false,
        })
    }

    /// Translates a server's rule. The only kind with a real counterpart ends a lease.
    fn expiry(&mut self, event: &Event, before: &State) -> Result<()> {
        let Event::Serve {
            instance: ref it, ..
        } = *event
        else {
            return Ok(());
        };
        let rule = &self.program.services[it.service].acts[usize::from(it.number)];
        let (index, mapping) = self.server((it.service, it.server));
        let is_expiry = mapping.expiry.is_some() && mapping.expiry == rule.given_name();
        // A rule with a client as its parameter ends that client's lease. A rule without parameters ends the leases of the owners.
        let clients = match (is_expiry, &rule.binders[..]) {
            (true, [Domain::Client]) => vec![self.name(ClientId(it.bound[0]))],
            (true, []) => self.owners(before, (it.service, it.server))?,
            _ => return Err(unmapped(&format!("`{}`", rule.name))),
        };
        self.actions
            .extend(clients.into_iter().map(|it| Action::Expire(index, it)));
        Ok(())
    }

    fn step(&mut self, step: &concrete::Step) -> Result<()> {
        let mut resumed = match step.event {
            Event::Proceed { thread, server, .. } => Some((thread, server)),
            _ => None,
        };
        // The calls that have run in this step and are still blocked at its end.
        let mut blocked = Vec::from_iter(resumed);
        for seen in &step.seen {
            let Observation::Called {
                thread,
                service,
                operation,
                server,
                ref args,
                answer,
                ref values,
                ..
            } = *seen
            else {
                self.observe(seen)?;
                continue;
            };
            let key = (thread, server);
            let is_message = self.program.network.link_of(thread).is_some();
            let mut call = if is_message || resumed.take_if(|it| *it == key).is_some() {
                self.pending[&key].clone()
            } else {
                self.request(thread, (service, server), operation, args)?
            };
            self.access_data(thread, &mut call);
            blocked.retain(|it| *it != key);
            // `Later` means that the operation blocks. `Silence` means that the request has not reached the server, unless the operation
            // itself chose not to respond.
            if answer == Response::Later {
                self.actions
                    .push(Action::Begin(call.server, call.request.clone()));
                self.pending.insert(key, call);
                blocked.push(key);
            } else if answer == Response::Silence
                && !self.ran(step, &call, |it| *it == Instruction::NoAnswer)
            {
                let server = &self.script.servers[call.server].0;
                self.actions.push(Action::Note(format!(
                    "{} cannot reach {server}",
                    call.request.client
                )));
            } else {
                self.finish(call, answer, values)?;
            }
        }
        for key in blocked {
            self.issue_if_effective(step, key);
        }
        Ok(())
    }

    /// Issues a blocked operation that has started a lease, such as a keep-alive whose answer is delayed.
    fn issue_if_effective(&mut self, step: &concrete::Step, key: (ThreadId, ServerId)) {
        let mut call = self.pending[&key].clone();
        self.access_data(key.0, &mut call);
        let starts_lease = |it: &Instruction| {
            matches!(it, Instruction::StartTimer(..) | Instruction::Grant { .. })
        };
        if call.issued.is_none() && self.ran(step, &call, starts_lease) {
            call.issued = Some((self.script.steps.len(), self.actions.len()));
            self.actions
                .push(Action::Call(call.server, call.request.clone(), None));
        }
        self.pending.insert(key, call);
    }

    /// Whether a step executed such an instruction of the call's operation.
    fn ran(
        &self,
        step: &concrete::Step,
        call: &Pending,
        is_match: fn(&Instruction) -> bool,
    ) -> bool {
        let lines = &self.program.codes[call.operation.code].lines;
        step.lines
            .iter()
            .any(|(code, pc)| *code == call.operation.code && is_match(&lines[usize::from(*pc)]))
    }

    /// Applies the read or the write of the protected value that was just observed to this call.
    fn access_data(&mut self, thread: ThreadId, call: &mut Pending) {
        let stored = &mut self.stored[call.server];
        if std::mem::take(&mut self.has_read) {
            call.data = Some(stored.clone());
            self.last_read[usize::from(self.program.client_of(thread))].clone_from(stored);
        }
        if std::mem::take(&mut self.has_written) {
            stored.clone_from(&call.request.payload);
        }
    }

    /// Adds a call with the model's response to the script. A call that was issued earlier gets its response in that earlier step.
    fn finish(
        &mut self,
        call: Pending,
        response: Response,
        results: &[ObservedValue],
    ) -> Result<()> {
        let answer = match response {
            Response::Yes => Answer::Accepted {
                results: self.values(call.operation, results, &call.operation.answers)?,
                data: call.data,
            },
            Response::No => Answer::Refused,
            Response::Silence | Response::Later => Answer::Silence,
        };
        let action = Action::Call(call.server, call.request, Some(answer));
        match call.issued {
            Some((step, index)) => self.script.steps[step].actions[index] = action,
            None => self.actions.push(action),
        }
        Ok(())
    }

    fn observe(&mut self, seen: &Observation) -> Result<()> {
        let program = self.program;
        match *seen {
            Observation::Read(..) => self.has_read = true,
            Observation::Wrote { .. } => self.has_written = true,
            Observation::Sent {
                message,
                thread,
                service,
                operation,
                server,
                ref args,
                ..
            } => {
                let call = self.request(thread, (service, server), operation, args)?;
                let lines = &program.codes[call.operation.code].lines;
                if lines
                    .iter()
                    .any(|it| matches!(it, Instruction::Wait { .. } | Instruction::WaitUntil(_)))
                {
                    return Err(unmapped(&format!(
                        "the blocking operation `{}` with a network delay",
                        call.operation.name
                    )));
                }
                self.pending.insert((message, server), call);
            }
            Observation::Renumbered { from, to }
            | Observation::Doubled {
                message: from,
                copy: to,
            } => {
                if let Some((&(_, server), call)) =
                    self.pending.iter().find(|(key, _)| key.0 == from)
                {
                    self.pending.insert((to, server), call.clone());
                }
            }
            Observation::Expired {
                lock,
                server,
                client,
            } => {
                let (index, _) = self.server((program.locks[lock].service, server));
                self.actions.push(Action::Expire(index, self.name(client)));
            }
            Observation::Faulted {
                service,
                server,
                fault,
            } => {
                let name = &program.services[service].faults[usize::from(fault)].name;
                self.actions.push(self.fault((service, server), name)?);
            }
            Observation::Crashed(Machine::Server(service, server)) => {
                self.actions.push(self.fault((service, server), "crash")?);
            }
            Observation::Restarted(Machine::Server(service, server)) => {
                self.actions.push(self.fault((service, server), "restart")?);
            }
            _ => self.actions.extend(self.describe(seen).map(Action::Note)),
        }
        Ok(())
    }

    /// The transcript's line for an observation that causes no request.
    fn describe(&self, seen: &Observation) -> Option<String> {
        let machine = |it| self.program.machine_name(it);
        let target = |it| self.program.pause_name(it);
        Some(match *seen {
            Observation::Paused(it) => format!("{} pauses", target(it)),
            Observation::Resumed(it) => format!("{} resumes", target(it)),
            Observation::Crashed(it) => format!("{} crashes", machine(it)),
            Observation::Restarted(it) => format!("{} restarts", machine(it)),
            Observation::Held {
                client, now: true, ..
            } => format!("{} believes that it holds the lock", self.name(client)),
            Observation::Lost { thread, answer, .. } => {
                let message = if answer {
                    "a response to"
                } else {
                    "a request from"
                };
                format!(
                    "{message} {} is lost",
                    self.name(self.program.client_of(thread))
                )
            }
            _ => return None,
        })
    }

    fn request(
        &self,
        thread: ThreadId,
        address: (ServiceId, ServerId),
        operation: u8,
        arguments: &[ObservedValue],
    ) -> Result<Pending<'a>> {
        let (server, mapping) = self.server(address);
        let operation = &self.program.services[address.0].operations[usize::from(operation)];
        if !mapping.operations.contains(&operation.name.as_str()) {
            return Err(unmapped(&format!(
                "operation `{}.{}`",
                mapping.service, operation.name
            )));
        }
        let client = self.program.client_of(thread);
        let locals = &self.program.codes[operation.code].locals;
        let request = Request {
            client: self.name(client),
            operation: operation.name.clone(),
            arguments: self.values(operation, arguments, locals.iter().map(|it| &it.ty))?,
            payload: self.last_read[usize::from(client)].clone() + &self.name(client),
        };
        Ok(Pending {
            server,
            operation,
            request,
            issued: None,
            data: None,
        })
    }

    /// Converts arguments or results. Copies of the protected value are left out: they travel as data.
    fn values<'t>(
        &self,
        operation: &Operation,
        values: &[ObservedValue],
        types: impl IntoIterator<Item = &'t Type>,
    ) -> Result<Vec<Value>> {
        let typed = values
            .iter()
            .zip(types)
            .filter(|(_, ty)| !matches!(ty, Type::Copy(_)));
        let convert = |(value, ty): (&ObservedValue, &Type)| match (*value, ty) {
            (ObservedValue::None, _) => Ok(Value::None),
            (ObservedValue::Number(number), _) => Ok(Value::Number(number.into())),
            (ObservedValue::Client(client), _) => Ok(Value::Text(self.name(client))),
            (ObservedValue::Id(id), _) => Ok(Value::Text(format!("id{id}"))),
            (ObservedValue::Counter(count), Type::Counter(class)) => {
                Ok(Value::Counter(*class, count))
            }
            _ => Err(unmapped(&format!(
                "the type of an argument or result of `{}`",
                operation.name
            ))),
        };
        typed.map(convert).collect()
    }

    fn snapshots(&self, state: &State) -> Result<BTreeMap<ServerIndex, Snapshot>> {
        let mut snapshots = BTreeMap::new();
        for (index, &(service, server)) in self.addresses.iter().enumerate() {
            if !state.down.contains(&Machine::Server(service, server)) {
                let owners = self.owners(state, (service, server))?;
                snapshots.insert(
                    index,
                    Snapshot {
                        owners,
                        data: self.stored[index].clone(),
                    },
                );
            }
        }
        Ok(snapshots)
    }

    fn owners(&self, state: &State, address: (ServiceId, ServerId)) -> Result<Vec<String>> {
        let Some(name) = self.server(address).1.owners else {
            return Ok(Vec::new());
        };
        let service = &self.program.services[address.0];
        let state = &state.services[address.0];
        let own = service
            .state
            .iter()
            .zip(&state.servers[usize::from(address.1)]);
        let mut variables = own.chain(service.shared.iter().zip(&state.shared));
        let values = match variables.find(|(variable, _)| variable.name == name) {
            Some((_, interpreter::Value::List(members))) => members,
            Some((_, value)) => std::slice::from_ref(value),
            None => {
                return Err(unmapped(&format!(
                    "`{}` without the variable `{name}`",
                    service.name
                )));
            }
        };
        let clients = values.iter().filter_map(|value| match value.shown() {
            ObservedValue::Client(client) => Some(self.name(client)),
            _ => None,
        });
        Ok(clients.collect())
    }

    fn server(&self, address: (ServiceId, ServerId)) -> (ServerIndex, &'static Mapping) {
        let index = self.addresses.partition_point(|it| *it < address);
        (index, self.script.servers[index].1)
    }

    fn fault(&self, address: (ServiceId, ServerId), fault: &str) -> Result<Action> {
        let (index, mapping) = self.server(address);
        if mapping.faults.contains(&fault) {
            Ok(Action::Fault(index, fault.to_owned()))
        } else {
            Err(unmapped(&format!("fault `{}.{fault}`", mapping.service)))
        }
    }

    fn name(&self, client: ClientId) -> String {
        self.program.clients[client].name.clone()
    }
}
