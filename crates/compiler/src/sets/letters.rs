//! What messages read and write. How many are under way is not followed: whatever happens on a link can
//! touch all of it.

use fencepost_language::program::{LossKind, Machine, Pc, Sender};
use fencepost_semantics::interpreter::observation::{Observation, Values};

use super::super::code::CallOp;
use super::super::known::Known;
use super::Walk;

impl Walk<'_> {
    /// Which letters are there, how far they are, and who waits for them.
    pub(super) fn reads_links(&mut self, links: &[usize]) {
        let layout = &self.world.layout;
        for link in links {
            for letter in &layout.letters[layout.links[*link].letters.clone()] {
                let slots = [letter.stage, letter.left, letter.bond];
                self.sets.reads.extend(slots);
                self.sets.reads.extend(letter.waits);
                self.sets.reads.extend(letter.turn);
            }
        }
    }

    /// Everything on a link may change.
    pub(super) fn touches_link(&mut self, link: usize, known: &mut Known) {
        let layout = &self.world.layout;
        for letter in &layout.letters[layout.links[link].letters.clone()] {
            self.sets.reads.extend(letter.slots.clone());
            for slot in letter.slots.clone() {
                self.may_write(slot, known);
            }
        }
        self.sets.reads.insert(layout.links[link].due);
        self.may_write(layout.links[link].due, known);
        // The turns of what is under way between the same two servers.
        for link in &layout.links[link].beside {
            for letter in &layout.letters[layout.links[*link].letters.clone()] {
                self.sets.reads.extend(letter.turn);
                letter
                    .turn
                    .into_iter()
                    .for_each(|turn| self.may_write(turn, known));
            }
        }
    }

    /// Whether a letter can arrive, or its operation go on.
    pub(super) fn delivering(&mut self, letter: usize) {
        let world = self.world;
        let link = world.layout.letters[letter].link;
        self.acted_of_all();
        self.reads_links(&[link]);
        for routine in world.letters[letter].iter().flatten() {
            for op in &world.routines[*routine].lines {
                if let super::Op::WaitUntil(is_so) = op {
                    self.term(is_so, &mut Known::default());
                }
            }
        }
    }

    /// A letter arrives, its operation goes on, or its answer arrives.
    pub(super) fn deliver(&mut self, letter: usize, known: &mut Known) {
        let world = self.world;
        let slots = &world.layout.letters[letter];
        let link = world.program.network.links[slots.link];
        self.delivering(letter);
        let server = Machine::Server(link.service, link.server);
        self.is_down(server, known);
        self.is_cut_off(world.program.origin(link.from), server, known);
        // Which operation was answered, the place of the sender tells.
        let sender = &world.layout.threads[usize::from(link.from.thread)];
        self.sets.reads.insert(sender.pc);
        self.touches_link(slots.link, known);
        for (operation, routine) in (0u8..).zip(&world.letters[letter]) {
            let Some(number) = routine else { continue };
            if self.loses(link.service, operation, LossKind::Nothing, known) {
                self.doubles(slots.link, known);
            }
            for what in [LossKind::Request, LossKind::Answer] {
                if self.loses(link.service, operation, what, known) {
                    let (thread, server, answer) =
                        (slots.id, link.server, what == LossKind::Answer);
                    let lost = Observation::Lost {
                        thread,
                        server,
                        answer,
                    };
                    self.may_see(&lost, known);
                }
            }
            let code = &world.program.codes[usize::from(world.routines[*number].code)];
            let mut begins: Vec<Pc> = code.rests.iter().map(|rest| rest.pc + 1).collect();
            begins.push(0);
            let mut way = known.clone();
            self.lines(*number, begins, known.clone(), &mut way);
            known.join(&way);
        }
        self.touches_link(slots.link, known);
        self.moves_up(slots.link, known);
    }

    /// A copy of a letter may get under way, and others move on.
    fn doubles(&mut self, link: usize, known: &mut Known) {
        let layout = &self.world.layout;
        for pair in layout.letters[layout.links[link].letters.clone()].windows(2) {
            let (letter, copy) = (pair[0].id, pair[1].id);
            let (from, to) = (letter, copy);
            self.may_see(&Observation::Renumbered { from, to }, known);
            self.may_see(&Observation::Doubled { letter, copy }, known);
        }
    }

    /// Letters on a link may be no more, and others move up.
    fn moves_up(&mut self, link: usize, known: &mut Known) {
        let layout = &self.world.layout;
        let letters = &layout.letters[layout.links[link].letters.clone()];
        for letter in letters {
            self.may_see(&Observation::Gone(letter.id), known);
        }
        for pair in letters.windows(2) {
            let (from, to) = (pair[1].id, pair[0].id);
            self.may_see(&Observation::Renumbered { from, to }, known);
        }
    }

    /// What a call asks for, and whom.
    pub(super) fn reads_call_of(&mut self, call: &CallOp, known: &mut Known) {
        for arg in &call.args {
            self.term(arg, known);
        }
        match &call.to {
            super::Whom::One(term) => {
                self.term(term, known);
            }
            super::Whom::Those(filter) => {
                self.can_pass(filter, None, known);
            }
            super::Whom::Servers(_) | super::Whom::AnyOne => {}
        }
    }

    /// A thread sends letters, or a server on its behalf.
    pub(super) fn posts(&mut self, thread: u8, call: &CallOp, known: &mut Known) {
        self.reads_call_of(call, known);
        if let Some(within) = &call.within {
            self.term(within, known);
        }
        let layout = &self.world.layout;
        for link in &call.links {
            let server = self.world.program.network.links[*link].server;
            self.touches_link(*link, known);
            for letter in &layout.letters[layout.links[*link].letters.clone()] {
                let sent = Observation::Sent {
                    letter: letter.id,
                    thread,
                    service: call.service,
                    operation: call.operation,
                    server,
                    args: Values::new(),
                    awaited: true,
                };
                self.may_see(&sent, known);
            }
        }
    }

    /// A thread goes on with the answers that are there.
    pub(super) fn hears(&mut self, thread: u8, call: &CallOp, known: &mut Known) {
        for link in &call.links {
            self.hears_on(thread, *link, known);
        }
    }

    fn hears_on(&mut self, thread: u8, link: usize, known: &mut Known) {
        let layout = &self.world.layout;
        self.touches_link(link, known);
        for letter in &layout.letters[layout.links[link].letters.clone()] {
            let letter = letter.id;
            self.may_see(&Observation::Heard { letter, thread }, known);
        }
        self.moves_up(link, known);
    }

    /// Operations that wait at a server never end.
    pub(super) fn leaves_undone(&mut self, service: u8, server: u8, known: &mut Known) {
        let links = self.world.program.network.links.iter().enumerate();
        for (number, _) in
            links.filter(|(_, link)| (link.service, link.server) == (service, server))
        {
            self.touches_link(number, known);
            self.moves_up(number, known);
        }
    }

    /// A thread that is stopped waits for nothing.
    pub(super) fn gives_up_all(&mut self, thread: u8, known: &mut Known) {
        let links = self.world.program.network.links.iter().enumerate();
        for (number, _) in links.filter(|(_, link)| link.from == Sender::of(thread)) {
            self.hears_on(thread, number, known);
        }
    }
}
