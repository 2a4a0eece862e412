//! Executes the crashes and restarts of servers and of *nodes*, which are the machines on which clients run.
//!
//! After a *crash*, a machine stays down until it *recovers*. A *restart* is a crash and a recovery in one event. The *budget* of a
//! crash rule is the number of crashes that the rule still allows.
//!
//! A server loses its `volatile state`. A node loses all memory of its clients except their `durable state`. The *monitors*, which
//! check the properties, still count a lease as valid after its server has forgotten it. A server records a lease in a *lock field*,
//! which is a variable of type `grant`.

use fencepost_language::program::{
    ClientId, Instruction, LockId, Machine, Program, ServerId, ServiceId, ThreadId, Type, Variable,
};

use super::run::{Executor, Fallible, Frame, Run};
use super::state::{Reply, State, ThreadState, Value, initial, initials};
use super::{ClearedBy, Observation};

impl State {
    /// Whether a machine is up.
    #[must_use]
    pub fn is_up(&self, machine: Machine) -> bool {
        !self.down.contains(&machine)
    }

    /// The first crash rule that covers a machine and has budget left. `stays_down` is true to ask for a crash, and false to ask for
    /// an immediate restart.
    pub(super) fn crash_rule(
        &self,
        program: &Program,
        machine: Machine,
        stays_down: bool,
    ) -> Option<usize> {
        let rules = program.adversary.crashes.iter().zip(&self.crashes_left);
        let may = |(_, (rule, left)): &(usize, (&fencepost_language::program::CrashRule, _))| {
            rule.stays_down == stays_down && rule.of.contains(&machine) && *left != &Some(0)
        };
        rules.enumerate().find(may).map(|(number, _)| number)
    }
}

impl<'a> Run<'a> {
    pub(super) fn crash(&mut self, machine: Machine) {
        self.charge_crash(machine, true);
        self.emit(Observation::Crashed(machine));
        self.clear_volatile(machine);
        let down = &mut self.state.down;
        let at = down.binary_search(&machine).unwrap_or_else(|at| at);
        down.insert(at, machine);
    }

    /// Crashes and recovers in one event. The machine's threads lose their step in this tick.
    pub(super) fn restart(&mut self, machine: Machine) -> Fallible<()> {
        self.charge_crash(machine, false);
        self.emit(Observation::Restarted(machine));
        self.clear_volatile(machine);
        self.boot(machine, true)
    }

    pub(super) fn recover(&mut self, machine: Machine) -> Fallible<()> {
        self.state.down.retain(|other| *other != machine);
        self.emit(Observation::Restarted(machine));
        self.boot(machine, false)
    }

    /// Counts one fault, and takes it from the budget of the rule that `crash_rule` finds.
    fn charge_crash(&mut self, machine: Machine, stays_down: bool) {
        if let Some(rule) = self.state.crash_rule(self.program(), machine, stays_down) {
            let left = &mut self.state.crashes_left[rule];
            *left = left.map(|left| left - 1);
        }
        self.output.faults += 1;
    }

    /// Clears volatile state.
    fn clear_volatile(&mut self, machine: Machine) {
        let program = self.program();
        match machine {
            Machine::Server(service, server) => {
                self.clear_volatile_locks(service, server);
                let variables = &program.services[service].state;
                let value = &mut self.state.services[service].servers;
                lose(program, variables, &mut value[usize::from(server)]);
                self.silence(service, server);
            }
            Machine::Node(node) => {
                let variables = &program.nodes[usize::from(node)].state;
                let value = &mut self.state.nodes[usize::from(node)];
                lose(program, variables, value);
                self.inhabitants(node)
                    .for_each(|client| self.lose_client(client));
                for pause in std::mem::take(&mut self.state.paused) {
                    if program.node_of_pause(pause.of) == node {
                        self.state.start_pause_gap(program, pause.of);
                    } else {
                        self.state.paused.push(pause);
                    }
                }
            }
        }
    }

    /// The clients that run on a node.
    fn inhabitants(&self, node: u8) -> impl Iterator<Item = ClientId> + use<'a> {
        let program = self.program();
        let clients = program.clients.keys();
        clients.filter(move |client: &ClientId| program.clients[*client].node == node)
    }

    /// Emits `Cleared` for each volatile lock field that is set.
    fn clear_volatile_locks(&mut self, service: ServiceId, server: ServerId) {
        let mut forgotten = Vec::new();
        let variables = &self.program().services[service].state;
        let value = &self.state.services[service].servers[usize::from(server)];
        for (variable, value) in variables.iter().zip(value) {
            if !variable.survives {
                promised(self.program(), &variable.ty, value, 0, &mut forgotten);
            }
        }
        for (lock, client) in forgotten {
            self.emit(Observation::Cleared {
                lock,
                server,
                client,
                by: ClearedBy::Nobody,
                thread: None,
            });
        }
    }

    /// The number of servers whose lock field records this client as the holder.
    pub(super) fn fields_naming(&self, lock: LockId, client: ClientId) -> usize {
        let service = self.program().locks[lock].service;
        let (known, state) = (
            &self.program().services[service],
            &self.state.services[service],
        );
        let servers = state
            .servers
            .iter()
            .flat_map(|value| known.state.iter().zip(value));
        let mut named = Vec::new();
        for (variable, value) in servers.chain(known.shared.iter().zip(&state.shared)) {
            promised(self.program(), &variable.ty, value, 0, &mut named);
        }
        named.into_iter().filter(|it| *it == (lock, client)).count()
    }

    /// Aborts the operations that are blocked at a server, so that their callers never get a reply.
    fn silence(&mut self, service: ServiceId, server: ServerId) {
        let program = self.program();
        for (thread, state) in program.threads.iter().zip(&mut self.state.threads) {
            let lines = &program.codes[thread.code].lines;
            let is_here = matches!(
                lines.get(usize::from(state.pc)),
                Some(Instruction::Call(call)) if call.service == service
            );
            let replies = state.call.iter_mut().flat_map(|call| &mut call.replies);
            for (at, reply) in replies.filter(|_| is_here) {
                if *at == server && matches!(reply, Reply::Waits(_)) {
                    *reply = Reply::Silence;
                }
            }
        }
        self.abort_blocked(service, server);
    }

    /// Stops a client's threads, and clears its volatile variables, its reads, its notifications and its belief that it holds any lock.
    fn lose_client(&mut self, client: ClientId) {
        let program = self.program();
        let it = &program.clients[client];
        let state = &mut self.state.clients[client];
        lose(
            program,
            &program.kinds[usize::from(it.kind)].state,
            &mut state.state,
        );
        state.notices.fill(None);
        state.holds.fill(None);
        for thread in it.threads.clone() {
            self.close_connections(thread);
            let code = program.thread_code(thread);
            let state = &mut self.state.threads[thread];
            *state = ThreadState {
                running: false,
                pc: 0,
                left: 0,
                acted: state.acted,
                locals: initials(program, &code.locals),
                call: None,
            };
            for data in program.data.keys() {
                self.emit(Observation::Forgot(thread, data));
            }
        }
        for lock in self.locks() {
            self.emit(Observation::Dropped(client, lock));
        }
        self.emit(Observation::Rests(client));
    }

    /// Reinitialises a machine and runs `on restart`. If `acted` is true, the machine's threads count as having used their step in
    /// this tick.
    fn boot(&mut self, machine: Machine, acted: bool) -> Fallible<()> {
        let program = self.program();
        self.choose_initial(&program.open_after_restart(machine))?;
        match machine {
            Machine::Server(service, server) => {
                let code = self.program().services[service].on_restart;
                let Some(code) = code else {
                    return Ok(());
                };
                let executor = Executor::Server {
                    service,
                    server,
                    thread: None,
                };
                let locals = &self.program().codes[code].locals;
                let locals = initials(self.program(), locals);
                let mut frame = Frame {
                    code,
                    locals,
                    executor,
                };
                // The code is not an operation, starts at its first instruction, and does not resume from a wait.
                self.run_server_code(&mut frame, None, 0, false).map(|_| ())
            }
            Machine::Node(node) => {
                let clients: Vec<ClientId> = self.inhabitants(node).collect();
                for client in clients {
                    self.boot_client(client, acted)?;
                }
                Ok(())
            }
        }
    }

    fn boot_client(&mut self, client: ClientId, acted: bool) -> Fallible<()> {
        let it = &self.program().clients[client];
        for thread in it.threads.clone() {
            let known = &self.program().threads[thread];
            self.state.threads[thread] = ThreadState {
                acted,
                ..ThreadState::initial(self.program(), known)
            };
            if acted && self.state.threads[thread].running {
                self.choose_first_wait(thread)?;
            }
        }
        let first: ThreadId = it.threads.start;
        if let Some(code) = self.program().kinds[usize::from(it.kind)].on_restart {
            let locals = initials(self.program(), &self.program().codes[code].locals);
            self.handler_lines(code, locals, first, None)?;
        }
        self.reset_dead_variables(client);
        Ok(())
    }
}

/// Resets volatile variables. Nondeterministic initial values are chosen at recovery.
fn lose(program: &Program, variables: &[Variable], value: &mut [Value]) {
    let volatile = variables.iter().zip(value).filter(|(it, _)| !it.survives);
    volatile.for_each(|(variable, value)| *value = initial(program, variable));
}

/// Collects the granted locks in a value. `offset` is its index in the enclosing tables.
fn promised(
    program: &Program,
    ty: &Type,
    value: &Value,
    offset: usize,
    found: &mut Vec<(LockId, ClientId)>,
) {
    match (ty, value) {
        (
            Type::Grant(lock),
            Value::Grant {
                to: Some(client), ..
            },
        ) => found.push((program.lock_at(*lock, offset), *client)),
        (Type::Table(_, of), Value::Table(parts)) => {
            let each = parts.len();
            for (at, part) in (0..each).zip(parts) {
                promised(program, of, part, offset * each + at, found);
            }
        }
        _ => {}
    }
}
