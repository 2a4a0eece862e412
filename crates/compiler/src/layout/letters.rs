//! Messages that travel, as slots: for each link as many as there can be under way on it.

use fencepost_language::clocks::ClockOwner;
use fencepost_language::program::{
    Domain, Instruction, Link, Machine, Operation, Program, ThreadId,
};
use fencepost_semantics::next_state::SlotType;

use super::{
    Belongs, Lay, Layout, LetterSlots, LinkSlots, OperationSlots, Var, empty, longest_wait,
    optional,
};
use crate::code::Is;

/// There is none.
pub(crate) const LETTER_NONE: u16 = 0;
/// The answer is under way: no.
pub(crate) const NO_COMES: u16 = 1;
/// The answer is under way: yes.
pub(crate) const YES_COMES: u16 = 2;
/// No answer will ever come.
pub(crate) const LETTER_LOST: u16 = 3;
/// The answer is there: no.
pub(crate) const LETTER_NO: u16 = 4;
/// The answer is there: yes.
pub(crate) const LETTER_YES: u16 = 5;
/// The first operation is asked for.
const FIRST_ASKS: u16 = 6;

/// Nobody waits for the answer.
pub(crate) const UNWANTED: u16 = 0;
/// Its sender waits for the answer.
pub(crate) const AWAITED: u16 = 1;
/// Its sender has given up, and later requests may overtake it.
pub(crate) const LAST: u16 = 2;
/// It has arrived already, and does so once more.
pub(crate) const COPY: u16 = 3;

/// What a letter is doing.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Stage {
    /// It is not there, or has come to its end.
    Still,
    /// The request travels: for this operation.
    Asks(u8),
    /// The operation waits, at this rest.
    Works(u8, u16),
    /// The answer travels.
    Answers,
}

impl LetterSlots {
    /// What a number of its stage means.
    pub(crate) fn stage_of(&self, number: u16) -> Stage {
        if let NO_COMES | YES_COMES = number {
            return Stage::Answers;
        }
        for (operation, slots) in (0u8..).zip(&self.operations) {
            let Some(slots) = slots else { continue };
            match number.checked_sub(slots.asks) {
                Some(0) => return Stage::Asks(operation),
                Some(rest) if rest <= slots.rests => return Stage::Works(operation, rest - 1),
                _ => {}
            }
        }
        Stage::Still
    }
}

impl Layout {
    /// The slots of a letter by its number as a thread.
    pub(crate) fn letter(&self, id: ThreadId) -> Option<&LetterSlots> {
        let first = self.letters.first()?.id;
        self.letters.get(usize::from(id.checked_sub(first)?))
    }

    /// The slots of the letter on whose behalf this is executed, if it is the operation that it asks for.
    pub(crate) fn letter_of(&self, program: &Program, is: Is) -> Option<&LetterSlots> {
        let letter = self.letter(is.thread?)?;
        let link = program.network.links[letter.link];
        (is.server == Some((link.service, link.server))).then_some(letter)
    }

    /// Whether something on a link has to arrive before anybody acts.
    pub(crate) fn is_due(&self, link: usize, state: &[u16]) -> bool {
        let mut letters = self.letters[self.links[link].letters.clone()].iter();
        !self.links[link].endless
            && letters.any(|letter| {
                let stage = letter.stage_of(state[usize::from(letter.stage)]);
                let travels = matches!(stage, Stage::Asks(_) | Stage::Answers);
                travels && state[usize::from(letter.left)] == 0
            })
    }
}

/// The operations of a link's service that are asked for on it: by its thread itself, by its client's handlers, or
/// by operations of the server that sends on it.
fn is_asked_for(program: &Program, link: &Link, operation: u8) -> bool {
    let asks = |line: &Instruction| {
        matches!(line, Instruction::Call(call) | Instruction::Send(call)
            if (call.service, call.operation) == (link.service, operation))
    };
    if let Some((service, _)) = link.from.server {
        let operations = program.services[usize::from(service)].operations.iter();
        let mut codes = operations.map(|operation| &program.codes[usize::from(operation.code)]);
        return codes.any(|code| code.lines.iter().any(asks));
    }
    let client = program.client_of(link.from.thread);
    let is_first = program.clients[usize::from(client)].threads.start == link.from.thread;
    let codes = super::codes_of_client(program, client);
    let own = codes
        .iter()
        .filter(|(_, thread)| thread.map_or(is_first, |thread| thread == link.from.thread));
    let mut lines = own.flat_map(|(code, _)| &program.codes[usize::from(*code)].lines);
    lines.any(asks)
}

impl Lay<'_> {
    /// Room for everything that can be under way.
    pub(super) fn letters(&mut self) -> Result<(), String> {
        let program = self.program;
        for (number, link) in program.network.links.iter().enumerate() {
            let client = program.client_of(link.from.thread);
            let belongs = Belongs::client(client).at(&Domain::Server(link.service), link.server);
            let to = program.machine_name(Machine::Server(link.service, link.server));
            let name = format!("{} to {to}", program.sender_name(link.from));
            let first = self.layout.letters.len();
            for letter in link.letters() {
                let name = format!("{name} ({})", letter - link.first + 1);
                self.letter(&name, letter, number, link, belongs)?;
            }
            let due = self.slot(
                format!("{name}: something has to arrive"),
                1,
                belongs,
                SlotType::Plain,
                0,
            );
            let letters = first..self.layout.letters.len();
            let delay = program.network.delay(link.service);
            let links = program.network.links.iter().enumerate();
            let beside = links.filter(|(_, other)| other.is_beside(link));
            self.layout.links.push(LinkSlots {
                beside: beside.map(|(number, _)| number).collect(),
                letters,
                due,
                endless: delay.is_some_and(|delay| delay.endless),
            });
        }
        self.on = None;
        Ok(())
    }

    fn letter(
        &mut self,
        name: &str,
        id: ThreadId,
        number: usize,
        link: &Link,
        belongs: Belongs,
    ) -> Result<(), String> {
        let program = self.program;
        let known = &program.services[usize::from(link.service)].operations;
        let asked: Vec<Option<&Operation>> = (0u8..)
            .zip(known)
            .map(|(at, operation)| is_asked_for(program, link, at).then_some(operation))
            .collect();
        let begin = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        let (mut next, mut longest) = (FIRST_ASKS, 0);
        let mut stages = Vec::new();
        for operation in &asked {
            let Some(operation) = operation else {
                stages.push(None);
                continue;
            };
            let code = &program.codes[usize::from(operation.code)];
            let rests = u16::try_from(code.rests.len()).unwrap_or(u16::MAX);
            stages.push(Some((next, rests)));
            next += 1 + rests;
            longest = longest.max(longest_wait(
                code,
                self.program.adversary.clocks.set_back(),
            )?);
        }
        let delay = program.network.delay(link.service);
        let most = delay.map_or(0, |delay| delay.most);
        let stage = self.slot(name.into(), next - 1, belongs, SlotType::Plain, LETTER_NONE);
        let left = self.slot(format!("{name}: left"), most, belongs, SlotType::Plain, 0);
        let at_server = ClockOwner::Server(link.service, link.server);
        let at_sender = ClockOwner::Node(program.node_of(link.from.thread));
        self.runs_on(at_server);
        let waits = (longest > 0).then(|| {
            let most = self.longest(longest);
            self.slot(format!("{name}: waits"), most, belongs, SlotType::Plain, 0)
        });
        waits.into_iter().for_each(|slot| self.runs(slot, 0, None));
        let doubles = program.adversary.doubles(link.service) != Some(0);
        let bond = self.slot(
            format!("{name}: who waits"),
            if doubles { COPY } else { LAST },
            belongs,
            SlotType::Plain,
            UNWANTED,
        );
        let turn = self.most_turns(link).map(|most| {
            let name = format!("{name}: turn");
            self.slot(name, most, belongs, SlotType::Plain, 0)
        });
        let mut operations = Vec::new();
        for (operation, stage) in asked.into_iter().zip(stages) {
            operations.push(match (operation, stage) {
                (Some(operation), Some((asks, rests))) => {
                    self.runs_on(at_server);
                    let locals = self.carried(name, operation, belongs)?;
                    self.runs_on(at_sender);
                    // What a server sends is not answered.
                    let answers = match link.from.server {
                        Some(_) => Vec::new(),
                        None => self.brought(name, operation, belongs)?,
                    };
                    Some(OperationSlots {
                        asks,
                        rests,
                        locals,
                        answers,
                    })
                }
                _ => None,
            });
        }
        let end = u16::try_from(self.layout.slots.len()).unwrap_or(u16::MAX);
        self.layout.letters.push(LetterSlots {
            id,
            link: number,
            stage,
            left,
            waits,
            bond,
            turn,
            operations,
            slots: begin..end,
        });
        Ok(())
    }

    /// How many requests there can be between the two servers of a link, if they keep their order.
    fn most_turns(&self, link: &Link) -> Option<u16> {
        let network = &self.program.network;
        let keeps_order = link.from.server.is_some() && !network.reorders(link.service);
        let beside = network.links.iter().filter(|other| other.is_beside(link));
        keeps_order.then(|| beside.map(|other| u16::from(other.room)).sum())
    }

    /// The variables of an operation.
    pub(super) fn carried(
        &mut self,
        name: &str,
        operation: &Operation,
        belongs: Belongs,
    ) -> Result<Vec<Var>, String> {
        let code = &self.program.codes[usize::from(operation.code)];
        let mut locals = Vec::new();
        for variable in &code.locals {
            let name = format!("{name}.{}", variable.name);
            locals.push(self.variable(&name, variable, belongs, true)?);
        }
        Ok(locals)
    }

    /// The values of its answer.
    pub(super) fn brought(
        &mut self,
        name: &str,
        operation: &Operation,
        belongs: Belongs,
    ) -> Result<Vec<Var>, String> {
        let mut answers = Vec::new();
        for (number, ty) in operation.answers.iter().enumerate() {
            let (name, optional) = (format!("answer {} of {name}", number + 1), optional(ty));
            let value = empty(&self.shapes.of(&optional, true));
            answers.push(self.place(&name, &optional, &value, belongs, true)?);
        }
        Ok(answers)
    }
}
