//! Messages that travel: what is sent, what arrives, and what the answers amount to.

use fencepost_language::program::{Delay, LossKind, Machine, ReplyMode, Sender};
use fencepost_semantics::interpreter::observation::{Observation, Values};

use super::calls::Outcome;
use super::code::{CallOp, Op};
use super::layout::{
    AWAITED, COPY, LAST, LETTER_LOST, LETTER_NO, LETTER_NONE, LETTER_YES, LetterSlots, NO_COMES,
    Stage, UNWANTED, YES_COMES,
};
use super::lower::address;
use super::run::{Done, Run, wrong};
use super::value::Val;

impl<'a> Run<'a> {
    pub(super) fn cell(&self, slot: u16) -> u16 {
        self.cells[usize::from(slot)]
    }

    pub(super) fn set(&mut self, slot: u16, number: u16) {
        self.cells[usize::from(slot)] = number;
    }

    /// The letters on a link that are there, the oldest first.
    pub(super) fn on_link(&self, link: usize) -> impl Iterator<Item = &'a LetterSlots> {
        let layout = &self.world.layout;
        let letters = layout.letters[layout.links[link].letters.clone()].iter();
        letters.take_while(|letter| self.cell(letter.stage) != LETTER_NONE)
    }

    /// The letters of a call for whose answers the thread waits.
    fn awaited(&self, links: &'a [usize]) -> impl Iterator<Item = &'a LetterSlots> {
        let letters = links.iter().flat_map(|link| self.on_link(*link));
        letters.filter(|letter| self.cell(letter.bond) == AWAITED)
    }

    pub(super) fn is_under_way(&self, links: &'a [usize]) -> bool {
        self.awaited(links).next().is_some()
    }

    fn is_open(&self, letter: &LetterSlots) -> bool {
        !matches!(self.cell(letter.stage), LETTER_NO | LETTER_YES)
    }

    /// Whether the answers that are there are enough, or can no longer be enough; `counts` are calls that
    /// wait for all.
    pub(super) fn has_heard(&self, links: &'a [usize], enough: u8, counts: bool) -> bool {
        let yes = |letter: &&LetterSlots| self.cell(letter.stage) == LETTER_YES;
        let positive = self.awaited(links).filter(yes).count();
        let open = self.awaited(links).filter(|letter| self.is_open(letter));
        let open = open.count();
        match counts {
            true => open == 0,
            false => positive >= enough.into() || positive + open < enough.into(),
        }
    }

    /// Whether something has to arrive before anybody acts.
    pub(super) fn has_to_arrive(&self) -> bool {
        let mut links = self.world.layout.links.iter();
        links.any(|link| self.cell(link.due) == 1)
    }

    pub(super) fn delay(&self, letter: &LetterSlots) -> Delay {
        let network = &self.world.program.network;
        let delay = network.delay(network.links[letter.link].service);
        delay.unwrap_or(Delay::new(1, 1))
    }

    /// Whether a letter can arrive, or its operation go on, and whether it has to.
    pub(super) fn can_deliver(&mut self, number: usize) -> Done<Option<bool>> {
        let world = self.world;
        let letter = &world.layout.letters[number];
        let (left, delay) = (self.cell(letter.left), self.delay(letter));
        let may = delay.may_arrive(left) && self.nobody_has_acted();
        Ok(match letter.stage_of(self.cell(letter.stage)) {
            Stage::Still => None,
            Stage::Works(..) if letter.waits.is_some_and(|waits| self.cell(waits) > 0) => None,
            Stage::Works(operation, rest) => {
                let Some(number) = world.letters[number][usize::from(operation)] else {
                    return Ok(None);
                };
                self.can_go_on(number, rest)?
            }
            Stage::Answers => may.then_some(delay.is_due(left)),
            Stage::Asks(_) => {
                let is_next = delay.reorders
                    || match letter.turn {
                        Some(turn) => self.cell(turn) <= 1,
                        None => self.is_next(letter),
                    };
                (may && is_next).then_some(delay.is_due(left))
            }
        })
    }

    /// Whether no request is under way before this one on the same connection. A copy has a way of its own.
    fn is_next(&self, letter: &LetterSlots) -> bool {
        if self.cell(letter.bond) == COPY {
            return true;
        }
        let layout = &self.world.layout;
        let link = &layout.links[letter.link];
        let earlier = layout.letters[link.letters.clone()].iter();
        let earlier: Vec<_> = earlier.take_while(|other| other.id != letter.id).collect();
        let mut same = earlier
            .into_iter()
            .rev()
            .filter(|other| self.cell(other.bond) != COPY)
            .take_while(|other| self.cell(other.bond) != LAST);
        !same.any(|other| matches!(other.stage_of(self.cell(other.stage)), Stage::Asks(_)))
    }

    /// More messages are under way than there can be: a mistake, or more than is explored.
    pub(super) fn has_no_room<T>(&self, service: u8) -> Done<T> {
        let delay = self.world.program.network.delay(service);
        match delay.and_then(|delay| delay.under_way) {
            Some(_) => self.cut(fencepost_semantics::interpreter::cutoff::Cutoff::InFlightBound),
            None => wrong("more messages are under way than there can be"),
        }
    }

    /// Sends a letter to each server that a call asks: whether it asks any.
    pub(super) fn post(&mut self, thread: u8, call: &CallOp, is_awaited: bool) -> Done<bool> {
        let args = self.arguments(call)?;
        let servers = self.whom(call)?;
        self.post_to(thread, (call, &args), &servers, is_awaited)?;
        Ok(!servers.is_empty())
    }

    /// Sends a letter with these arguments to each of these servers.
    pub(super) fn post_to(
        &mut self,
        thread: u8,
        (call, args): (&CallOp, &[Val]),
        servers: &[u8],
        is_awaited: bool,
    ) -> Done<()> {
        let world = self.world;
        let links = &world.program.network.links;
        for server in servers {
            let mut to = call.links.iter().copied();
            let Some(link) = to.find(|link| links[*link].server == *server) else {
                return wrong("a message on a link that has no room");
            };
            let letters = &world.layout.letters[world.layout.links[link].letters.clone()];
            let free = letters
                .iter()
                .find(|letter| self.cell(letter.stage) == LETTER_NONE);
            let Some(letter) = free else {
                return self.has_no_room(call.service);
            };
            let Some(slots) = &letter.operations[usize::from(call.operation)] else {
                return wrong("a message that nobody expects");
            };
            self.set(letter.stage, slots.asks);
            self.set(letter.left, self.delay(letter).most);
            self.set(letter.bond, if is_awaited { AWAITED } else { UNWANTED });
            if let Some(turn) = letter.turn {
                self.set(turn, self.last_turn(link) + 1);
            }
            for (var, arg) in slots.locals.iter().zip(args) {
                self.store(&address(var), arg)?;
            }
            self.see(&Observation::Sent {
                letter: letter.id,
                thread,
                service: call.service,
                operation: call.operation,
                server: *server,
                args: Values::new(),
                awaited: is_awaited,
            });
        }
        Ok(())
    }

    /// The next thing happens to a letter.
    pub(super) fn deliver(&mut self, number: usize) -> Done<()> {
        let world = self.world;
        let letter = &world.layout.letters[number];
        let stage = self.cell(letter.stage);
        self.takes_turn(letter);
        match letter.stage_of(stage) {
            Stage::Still => {}
            Stage::Asks(operation) if !self.gets_through(letter) => {
                self.worked(letter, operation, Outcome::Silence)?;
            }
            Stage::Asks(operation) => {
                let outcome = match self.is_lost(letter, operation, LossKind::Request)? {
                    true => Outcome::Silence,
                    false => self.begin_work(number, operation)?,
                };
                self.worked(letter, operation, outcome)?;
            }
            Stage::Works(operation, rest) => {
                let outcome = self.work(number, operation, Some(rest))?;
                self.worked(letter, operation, outcome)?;
            }
            Stage::Answers if !self.is_connected(letter) => {
                self.forget_what_is_carried(letter);
                self.set(letter.stage, LETTER_LOST);
                self.set(letter.left, 0);
            }
            Stage::Answers => {
                // Which operation it answers, what the answer brings does not tell.
                let operation = self.answered_operation(letter);
                if self.is_lost(letter, operation, LossKind::Answer)? {
                    self.forget_what_is_carried(letter);
                    self.set(letter.stage, LETTER_LOST);
                } else {
                    let there = if stage == YES_COMES {
                        LETTER_YES
                    } else {
                        LETTER_NO
                    };
                    self.set(letter.stage, there);
                }
                self.set(letter.left, 0);
            }
        }
        self.follow_link(letter.link);
        Ok(())
    }

    /// The operation of the call for whose answers the thread waits.
    fn answered_operation(&self, letter: &LetterSlots) -> u8 {
        let world = self.world;
        let thread = world.program.network.links[letter.link].from.thread;
        let pc = self.cell(world.layout.threads[usize::from(thread)].pc);
        let code = world.program.threads[usize::from(thread)].code;
        let rest = &world.program.codes[usize::from(code)].rests[usize::from(pc)];
        let routine = &world.routines[world.threads[usize::from(thread)]];
        match routine.lines.get(usize::from(rest.pc)) {
            Some(Op::Call(call)) => call.operation,
            _ => 0,
        }
    }

    /// The operation begins, and perhaps once more later.
    fn begin_work(&mut self, number: usize, operation: u8) -> Done<Outcome> {
        let letter = &self.world.layout.letters[number];
        if !self.comes_again(letter, operation)? {
            return self.work(number, operation, None);
        }
        let copy = self.double(letter)?;
        let carried = self.carried_by(copy);
        let outcome = self.work(number, operation, None)?;
        self.is_doubled(letter, copy, &carried);
        Ok(outcome)
    }

    fn work(&mut self, number: usize, operation: u8, rest: Option<u16>) -> Done<Outcome> {
        let world = self.world;
        let Some(routine) = world.letters[number][usize::from(operation)] else {
            return wrong("a message that nobody expects");
        };
        let routine = &world.routines[routine];
        let code = &world.program.codes[usize::from(routine.code)];
        match rest {
            None => self.operation(routine, 0, false),
            Some(rest) => self.operation(routine, code.rests[usize::from(rest)].pc, true),
        }
    }

    fn is_lost(&mut self, letter: &LetterSlots, operation: u8, what: LossKind) -> Done<bool> {
        let link = self.world.program.network.links[letter.link];
        let is_lost = self.loss(link.service, operation, 1, what)? == [false];
        if is_lost {
            self.see(&Observation::Lost {
                thread: letter.id,
                server: link.server,
                answer: what == LossKind::Answer,
            });
        }
        Ok(is_lost)
    }

    /// The operation has come so far.
    fn worked(&mut self, letter: &LetterSlots, operation: u8, outcome: Outcome) -> Done<()> {
        let is_awaited = self.cell(letter.bond) == AWAITED;
        if outcome == Outcome::Waits {
            if !is_awaited {
                self.set(letter.bond, UNWANTED);
            }
            return Ok(());
        }
        self.forget_what_is_carried(letter);
        if !is_awaited {
            self.remove(letter);
            return Ok(());
        }
        let most = self.delay(letter).most;
        let (stage, left) = match &outcome {
            Outcome::Yes(_) => (YES_COMES, most),
            Outcome::No => (NO_COMES, most),
            Outcome::Silence | Outcome::Waits => (LETTER_LOST, 0),
        };
        self.set(letter.stage, stage);
        self.set(letter.left, left);
        if let (Outcome::Yes(values), Some(slots)) =
            (outcome, &letter.operations[usize::from(operation)])
        {
            for (var, value) in slots.answers.iter().zip(&values) {
                self.store(&address(var), value)?;
            }
        }
        Ok(())
    }

    /// Whether a request gets to a server that is up.
    fn gets_through(&self, letter: &LetterSlots) -> bool {
        let link = self.world.program.network.links[letter.link];
        !self.is_down(Machine::Server(link.service, link.server)) && self.is_connected(letter)
    }

    /// Whether who has sent a letter and its server reach one another.
    fn is_connected(&self, letter: &LetterSlots) -> bool {
        let program = &self.world.program;
        let link = program.network.links[letter.link];
        let server = Machine::Server(link.service, link.server);
        self.reaches(program.origin(link.from), server)
    }

    pub(super) fn forget_what_is_carried(&mut self, letter: &LetterSlots) {
        for slots in letter.operations.iter().flatten() {
            for var in slots.locals.iter().chain(&slots.answers) {
                self.reset(var);
            }
        }
    }

    /// A letter is no more; those behind it move up.
    pub(super) fn remove(&mut self, letter: &LetterSlots) {
        let layout = &self.world.layout;
        let letters = &layout.letters[layout.links[letter.link].letters.clone()];
        let mut last = letter;
        self.see(&Observation::Gone(letter.id));
        for next in letters.iter().skip_while(|other| other.id <= letter.id) {
            if self.cell(next.stage) == LETTER_NONE {
                break;
            }
            let from = usize::from(next.slots.start)..usize::from(next.slots.end);
            self.cells.copy_within(from, last.slots.start.into());
            let (from, to) = (next.id, last.id);
            self.see(&Observation::Renumbered { from, to });
            last = next;
        }
        let slots = usize::from(last.slots.start)..usize::from(last.slots.end);
        self.cells[slots.clone()].copy_from_slice(&layout.initial[slots]);
    }

    /// Whether something has to arrive on a link.
    pub(super) fn follow_link(&mut self, link: usize) {
        let due = self.world.layout.is_due(link, &self.cells);
        self.set(self.world.layout.links[link].due, due.into());
    }

    /// A thread goes on with the answers that are there.
    pub(super) fn hear(&mut self, thread: u8, call: &'a CallOp) -> Vec<(u8, Outcome)> {
        let gives_up = !self.has_heard(&call.links, call.enough, call.counts());
        let mut outcomes = Vec::new();
        for link in &call.links {
            let server = self.world.program.network.links[*link].server;
            let letter = self.awaited(std::slice::from_ref(link)).next();
            if let Some(letter) = letter {
                let outcome = self.outcome_of(letter, call.operation);
                if let Outcome::Yes(_) = outcome {
                    let letter = letter.id;
                    self.see(&Observation::Heard { letter, thread });
                }
                outcomes.push((server, outcome));
                self.stop_waiting(letter, gives_up);
            }
        }
        outcomes
    }

    fn outcome_of(&self, letter: &LetterSlots, operation: u8) -> Outcome {
        match self.cell(letter.stage) {
            LETTER_NO => Outcome::No,
            LETTER_YES => {
                let slots = letter.operations[usize::from(operation)].iter();
                let values = slots.flat_map(|slots| &slots.answers);
                let value =
                    |var: &super::layout::Var| var.shape.decode(&self.cells[usize::from(var.at)..]);
                Outcome::Yes(values.map(value).collect())
            }
            _ => Outcome::Silence,
        }
    }

    /// Nobody waits for a letter any more: what has not been done yet goes its way all the same.
    fn stop_waiting(&mut self, letter: &LetterSlots, gives_up: bool) {
        match letter.stage_of(self.cell(letter.stage)) {
            Stage::Asks(_) if gives_up => self.set(letter.bond, LAST),
            Stage::Asks(_) | Stage::Works(..) => self.set(letter.bond, UNWANTED),
            Stage::Answers | Stage::Still => self.remove(letter),
        }
    }

    /// A thread that is stopped waits for nothing.
    pub(super) fn give_up_all(&mut self, thread: u8) {
        let world = self.world;
        for (number, link) in world.program.network.links.iter().enumerate() {
            let letter = self
                .on_link(number)
                .find(|letter| self.cell(letter.bond) == AWAITED);
            if let Some(letter) = letter.filter(|_| link.from == Sender::of(thread)) {
                self.stop_waiting(letter, true);
            }
        }
    }
}

impl CallOp {
    /// Whether it wants to hear of all servers, whatever they say.
    pub(super) fn counts(&self) -> bool {
        matches!(self.answer, ReplyMode::Count | ReplyMode::Each)
    }
}
