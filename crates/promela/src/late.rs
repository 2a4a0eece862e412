//! Messages that come too late to give back the promise that runs when they arrive.

use std::collections::BTreeSet;

use fencepost_language::program::{
    Expr, Instruction, Link, Literal, Machine, PathStep, Place, Type,
};

use super::books::{reached, roots};
use super::letters::stays;
use super::text::{Block, any, not, set, when};
use super::world::Maker;

/// What a message that gives a lock back means: the next promise, the one that runs or ran last, or one that a
/// newer has followed. 0 if it gives nothing back.
const NEXT: u8 = 1;
const THIS: u8 = 2;
const EARLIER: u8 = 3;

impl Maker<'_> {
    /// The operations that can clear a lock's field because of their caller.
    fn clearing(&self, lock: u8) -> BTreeSet<u8> {
        let program = self.program;
        let service = program.locks[usize::from(lock)].service;
        let clears = |line: &&Instruction| match line {
            Instruction::Clear(place) | Instruction::Set(place, _) => self.can_be_lock(place, lock),
            Instruction::Grant { place, to, .. } => {
                !matches!(to, Expr::Caller | Expr::Value(Literal::Client(_)))
                    && self.can_be_lock(place, lock)
            }
            _ => false,
        };
        let operations = &program.services[usize::from(service)].operations;
        let clearing = (0u8..).zip(operations).filter(|(_, operation)| {
            let mut lines = program.codes[usize::from(operation.code)].lines.iter();
            lines.any(|line| clears(&line))
        });
        clearing.map(|(operation, _)| operation).collect()
    }

    fn can_be_lock(&self, place: &Place, lock: u8) -> bool {
        let Type::Grant(first) = place.ty else {
            return false;
        };
        let sizes = place.path.iter().map(|step| match step {
            PathStep::Index(_, domain) => self.shapes().size(domain),
            PathStep::Field(_) => 1,
        });
        let count = u8::try_from(sizes.product::<usize>()).unwrap_or(u8::MAX);
        (first..first.saturating_add(count)).contains(&lock)
    }

    /// The server whose promise a message can end.
    fn server_of(&self, lock: u8, letter: u8) -> u8 {
        let known = &self.program.locks[usize::from(lock)];
        let link = self.program.network.link_of(letter);
        match link {
            Some(link) if !known.shared => self.program.network.links[link].server,
            _ => 0,
        }
    }

    /// Whether a client has a promise that this server can end.
    fn is_promised(&self, lock: u8, server: u8, client: u8) -> String {
        if self.joins(lock) {
            let all = self.promises_to(lock, client).into_iter();
            return any(&all.map(|(runs, _)| runs).collect::<Vec<_>>());
        }
        let promise = self.promise(lock, server, client);
        promise.map_or("false".to_owned(), |(runs, _)| runs)
    }

    /// Opens the book about messages that can come too late to mean the promise that runs: their sender may
    /// have asked for that since.
    pub(super) fn open_late(&mut self) {
        if self.books.promises.is_empty() {
            return;
        }
        let program = self.program;
        for (lock, known) in (0u8..).zip(&program.locks) {
            let clearing = self.clearing(lock);
            let operations = &program.services[usize::from(known.service)].operations;
            let mut codes = clearing.iter().map(|it| operations[usize::from(*it)].code);
            let waits = codes.any(|code| stays(program, code));
            let lines = reached(program, roots(program)).into_iter();
            let by_itself = lines.filter(|line| match line {
                Instruction::Grant { place, to, .. } | Instruction::Set(place, to) => {
                    self.can_be_lock(place, lock)
                        && !matches!(to, Expr::Caller | Expr::Value(Literal::None))
                }
                _ => false,
            });
            let comes_by_itself = waits || by_itself.count() > 0;
            let can_be_late = |link: &Link| {
                link.service == known.service
                    && !clearing.is_empty()
                    && (comes_by_itself || self.can_be_overtaken(link))
            };
            for letter in self.letters_that(&can_be_late) {
                let words = format!("{} gives back {}", self.letter_words(letter), known.name);
                let name = self.one(&words, EARLIER.into(), 0);
                self.books.late.insert((lock, letter), name);
            }
        }
    }

    /// Whether another service hands on calls that arrive on this link and give a lock back.
    pub(super) fn hands_on_unlocks(&self, link: &Link) -> bool {
        let program = self.program;
        let operations = &program.services[usize::from(link.service)].operations;
        let codes = operations.iter().map(|operation| operation.code).collect();
        let lines = reached(program, codes);
        let locks = (0u8..).zip(&program.locks);
        let mut others = locks.filter(|(_, lock)| lock.service != link.service);
        others.any(|(id, lock)| {
            let clearing = self.clearing(id);
            lines.iter().any(|line| {
                matches!(line, Instruction::Send(call)
                    if call.service == lock.service && clearing.contains(&call.operation))
            })
        })
    }

    /// Whether a later call of the same client can arrive before one on this link.
    fn can_be_overtaken(&self, link: &Link) -> bool {
        let program = self.program;
        let client = program.client_of(link.from.thread);
        let code = program.threads[usize::from(link.from.thread)].code;
        let gives_up = program.codes[usize::from(code)].lines.iter().any(|line| {
            matches!(line, Instruction::Call(call) if call.service == link.service && call.within.is_some())
        });
        let mut others = program.network.links.iter();
        let node = program.clients[usize::from(client)].node;
        gives_up
            || program.adversary.can_restart(Machine::Node(node))
            || others.any(|other| {
                other.service == link.service
                    && other.from != link.from
                    && program.client_of(other.from.thread) == client
            })
    }

    /// Which promise a message gives back that is sent now.
    pub(super) fn gives_back(&self, letter: u8, operation: u8) -> Block {
        let client = self.program.client_of(letter);
        let mut block = Vec::new();
        for ((lock, of), late) in &self.books.late {
            if *of == letter && self.clearing(*lock).contains(&operation) {
                let is_promised = self.is_promised(*lock, self.server_of(*lock, letter), client);
                block.push(set(late, &format!("({is_promised} -> {THIS} : {NEXT})")));
            }
        }
        block
    }

    /// Whether a message means another promise than the one that runs.
    pub(super) fn is_late(&self, lock: u8, thread: Option<u8>) -> String {
        let late = thread.and_then(|thread| self.books.late.get(&(lock, thread)));
        late.map_or("false".to_owned(), |late| format!("({late} == {EARLIER})"))
    }

    /// A server promises a lock to a client, by a call of this thread or message: what that means for others
    /// that are under way, if the client had no promise.
    pub(super) fn promise_begins(&self, lock: u8, server: u8, client: u8, by: Option<u8>) -> Block {
        let program = self.program;
        let link_of = |letter: u8| program.network.link_of(letter);
        let mut block = Vec::new();
        for ((of, letter), late) in &self.books.late {
            let is_it = *of == lock
                && program.client_of(*letter) == client
                && (self.joins(lock) || self.server_of(lock, *letter) == server);
            if !is_it {
                continue;
            }
            let by = by.filter(|by| link_of(*by).is_some() && link_of(*by) == link_of(*letter));
            block.push(match by {
                Some(by) => {
                    let means = if *letter < by { EARLIER } else { THIS };
                    when(format!("({late} > 0)"), vec![set(late, &means.to_string())])
                }
                None => when(
                    format!("({late} == {THIS})"),
                    vec![set(late, &EARLIER.to_string())],
                ),
            });
        }
        let is_promised = self.is_promised(lock, server, client);
        vec![when(not(&format!("({is_promised})")), block)]
    }
}
