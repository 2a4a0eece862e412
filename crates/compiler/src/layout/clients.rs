//! Clients: their threads, what their calls have at servers, what they are told and believe.

use std::collections::BTreeMap;

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Code, Domain, Expr, Instruction, Machine, PathStep, Pc, Place, Program,
};
use fencepost_semantics::next_state::SlotType;

use super::{
    Belief, Belongs, CALL_NONE, CALL_WAITS, CallSlots, Lay, NoticeSlots, ThreadSlots,
    codes_of_client, empty, first_rest, optional, server_name,
};
use crate::bounds::longest_wait;
use crate::value::Shape;

impl Lay<'_> {
    pub(super) fn clients(&mut self) -> Result<(), String> {
        for (number, node) in (0u8..).zip(&self.program.nodes) {
            let belongs = self.belongs_to_node(number);
            let mut variables = Vec::new();
            self.runs_on(ClockOwner::Node(number));
            for variable in &node.state {
                let name = format!("{}.{}", node.name, variable.name);
                variables.push(self.variable(&name, variable, belongs, false)?);
            }
            self.layout.nodes.push(variables);
        }
        for (number, client) in (0u8..).zip(&self.program.clients) {
            let (belongs, kind) = (
                Belongs::client(number),
                &self.program.kinds[usize::from(client.kind)],
            );
            let mut variables = Vec::new();
            self.runs_on(ClockOwner::Node(client.node));
            for variable in &kind.state {
                let name = format!("{}.{}", client.name, variable.name);
                variables.push(self.variable(&name, variable, belongs, false)?);
            }
            self.layout.clients.push(variables);
            for thread in client.threads.clone() {
                self.thread(thread)?;
            }
            self.on = None;
            self.notices_of(number)?;
            self.beliefs_of(number)?;
        }
        Ok(())
    }

    pub(super) fn thread(&mut self, number: u8) -> Result<(), String> {
        let thread = &self.program.threads[usize::from(number)];
        let client = &self.program.clients[usize::from(thread.client)];
        let kind = &self.program.kinds[usize::from(client.kind)];
        let code = &self.program.codes[usize::from(thread.code)];
        let (belongs, name) = (
            Belongs::client(thread.client),
            self.program.thread_name(number),
        );
        let rests = u16::try_from(code.rests.len()).unwrap_or(u16::MAX);
        let stopped = kind
            .threads
            .get(usize::from(thread.number))
            .is_some_and(|kind| kind.stopped);
        let first = if stopped { rests } else { first_rest(code)? };
        let most = if can_stop(self.program, number) {
            rests
        } else {
            rests - 1
        };
        let pc = self.slot(
            format!("{name}: step"),
            most,
            belongs,
            SlotType::Plain,
            first,
        );
        let acted = self.slot(format!("{name}: has acted"), 1, belongs, SlotType::Plain, 0);
        let left = match longest_wait(code, self.program.adversary.clocks.set_back())? {
            0 => None,
            most => {
                let first = if stopped { 0 } else { code.waits_first() };
                let name = format!("{name}: waits");
                let most = self.longest(most);
                let left = self.slot(name, most, belongs, SlotType::Plain, first);
                self.runs(left, 0, None);
                Some(left)
            }
        };
        let mut locals = Vec::new();
        for (local, variable) in (0u16..).zip(&code.locals) {
            let lives = !code
                .rests
                .iter()
                .all(|rest| rest.forget.locals.contains(&local));
            let name = format!("{name}.{}", variable.name);
            locals.push(match lives {
                true => Some(self.variable(&name, variable, belongs, true)?),
                false => None,
            });
        }
        let on = self.on;
        let calls = self.calls(&name, belongs, code)?;
        self.on = on;
        self.layout.threads.push(ThreadSlots {
            pc,
            left,
            acted,
            locals,
            calls,
        });
        Ok(())
    }

    /// What calls of operations that wait have at servers.
    pub(super) fn calls(
        &mut self,
        name: &str,
        belongs: Belongs,
        code: &Code,
    ) -> Result<BTreeMap<Pc, Vec<CallSlots>>, String> {
        let mut calls = BTreeMap::new();
        for (pc, line) in (0u16..).zip(&code.lines) {
            let Instruction::Call(call) = line else {
                continue;
            };
            let service = &self.program.services[usize::from(call.service)];
            let operation = &service.operations[usize::from(call.operation)];
            if !operation.waits || self.program.network.delay(call.service).is_some() {
                continue;
            }
            if call.within.is_some() {
                return Err(format!(
                    "{name}: a call `within` a time of `{}`, which waits, needs messages",
                    operation.name
                ));
            }
            let mut servers = Vec::new();
            for server in 0..service.servers {
                let at = server_name(&service.name, service.servers, server, &operation.name);
                let belongs = belongs.at(&Domain::Server(call.service), server);
                self.runs_on(ClockOwner::Server(call.service, server));
                servers.push(self.call(&format!("{name}: {at}"), belongs, operation)?);
            }
            calls.insert(pc, servers);
        }
        Ok(calls)
    }

    pub(super) fn call(
        &mut self,
        name: &str,
        belongs: Belongs,
        operation: &fencepost_language::program::Operation,
    ) -> Result<CallSlots, String> {
        let code = &self.program.codes[usize::from(operation.code)];
        let rests = u16::try_from(code.rests.len()).unwrap_or(u16::MAX);
        let most = CALL_WAITS + rests.saturating_sub(1);
        let state = self.slot(name.into(), most, belongs, SlotType::Plain, CALL_NONE);
        let left = match longest_wait(code, self.program.adversary.clocks.set_back())? {
            0 => None,
            most => {
                let most = self.longest(most);
                let left = self.slot(format!("{name} waits"), most, belongs, SlotType::Plain, 0);
                self.runs(left, 0, None);
                Some(left)
            }
        };
        let locals = self.carried(name, operation, belongs)?;
        let answers = self.brought(name, operation, belongs)?;
        Ok(CallSlots {
            state,
            left,
            locals,
            answers,
        })
    }

    pub(super) fn notices_of(&mut self, number: u8) -> Result<(), String> {
        let client = &self.program.clients[usize::from(number)];
        let mut boxes = Vec::new();
        for (notice, known) in (0u8..).zip(&self.program.notices) {
            let Some(within) = self.program.notice_delay(number, notice) else {
                boxes.push(None);
                continue;
            };
            let name = format!("{}: {}", client.name, known.name);
            let belongs = Belongs::client(number);
            let most = if within > 0 { 2 + within } else { 1 };
            let state = self.slot(name.clone(), most, belongs, SlotType::Plain, 0);
            let value = match &known.value {
                Some(ty) => {
                    let ty = optional(ty);
                    let value = empty(&self.shapes.of(&ty, true));
                    Some(self.place(&format!("{name} value"), &ty, &value, belongs, true)?)
                }
                None => None,
            };
            boxes.push(Some(NoticeSlots {
                state,
                value,
                within,
            }));
        }
        self.layout.notices.push(boxes);
        Ok(())
    }

    /// The beliefs of a client that end with timers.
    pub(super) fn beliefs_of(&mut self, number: u8) -> Result<(), String> {
        let mut timers: BTreeMap<u8, Vec<u16>> = BTreeMap::new();
        for (code, thread) in codes_of_client(self.program, number) {
            for line in &self.program.codes[usize::from(code)].lines {
                if let Instruction::Hold {
                    lock,
                    while_: Some(place),
                    ..
                } = line
                {
                    let slot = self.timer_of(number, thread, place)?;
                    let known = timers.entry(*lock).or_default();
                    if !known.contains(&slot) {
                        known.push(slot);
                    }
                }
            }
        }
        for (lock, timers) in timers {
            let name = format!(
                "{} believes in {} while",
                self.program.clients[usize::from(number)].name,
                self.program.locks[usize::from(lock)].name
            );
            let most = u16::try_from(timers.len()).unwrap_or(u16::MAX);
            let slot = self.slot(name, most, Belongs::client(number), SlotType::Plain, 0);
            self.layout.beliefs.push(Belief {
                client: number,
                lock,
                slot,
                timers,
            });
        }
        Ok(())
    }

    /// The slot of a timer on which a belief depends.
    pub(super) fn timer_of(
        &self,
        client: u8,
        thread: Option<u8>,
        place: &Place,
    ) -> Result<u16, String> {
        use fencepost_language::program::Base;
        let node = self.program.clients[usize::from(client)].node;
        let var = match place.base {
            Base::Client(variable) => {
                self.layout.clients[usize::from(client)].get(usize::from(variable))
            }
            Base::Node(variable) => self.layout.nodes[usize::from(node)].get(usize::from(variable)),
            Base::Local(local) => thread
                .and_then(|thread| self.layout.threads.get(usize::from(thread)))
                .and_then(|thread| thread.locals.get(usize::from(local)))
                .and_then(Option::as_ref),
            Base::Server(_) | Base::Shared(_) => None,
        };
        let var = var.ok_or("`hold while` needs a timer that lives between steps")?;
        let (mut at, mut shape) = (var.at, &*var.shape);
        for step in &place.path {
            match (step, shape) {
                (PathStep::Field(field), _) => {
                    let (offset, inner) = shape
                        .field((*field).into())
                        .ok_or("a record without this field")?;
                    (at, shape) = (at + offset, inner);
                }
                (PathStep::Index(Expr::MeClient, _), Shape::Table(_, element)) => {
                    (at, shape) = (at + u16::from(client) * element.size(), element);
                }
                _ => return Err("`hold while` needs a timer without a changing index".into()),
            }
        }
        Ok(at)
    }
}

fn can_stop(program: &Program, number: u8) -> bool {
    let thread = &program.threads[usize::from(number)];
    let stops = |line: &Instruction| matches!(line, Instruction::Stop | Instruction::End);
    let code = &program.codes[usize::from(thread.code)];
    let client = &program.clients[usize::from(thread.client)];
    let kind = &program.kinds[usize::from(client.kind)];
    let is_stopped = |line: &Instruction| *line == Instruction::StopThread(thread.number);
    program.adversary.can_be_down(Machine::Node(client.node))
        || kind
            .threads
            .get(usize::from(thread.number))
            .is_some_and(|kind| kind.stopped)
        || code.lines.iter().any(stops)
        || codes_of_client(program, thread.client)
            .iter()
            .any(|(code, _)| {
                program.codes[usize::from(*code)]
                    .lines
                    .iter()
                    .any(is_stopped)
            })
}
