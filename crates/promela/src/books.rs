//! What properties remember, as variables: which books are kept depends on what is asked.

use std::collections::BTreeSet;

use fencepost_language::program::{
    Basis, Call, CodeId, DataId, DataPlace, Expr, Instruction, Link, Program, Snapshot,
};
use fencepost_semantics::property::Property;

use super::kept::Bearer;
use super::shape::{Scalar, What};
use super::world::{Maker, codes_of_client};

impl Maker<'_> {
    fn asks(&self, properties: &[Property]) -> bool {
        properties
            .iter()
            .any(|property| self.asked.contains(*property))
    }

    /// Declares what the asked properties remember.
    pub(super) fn open_books(&mut self) {
        self.open_ledger();
        self.open_beliefs();
        self.open_snapshots();
        self.open_tokens();
        self.open_overtaken();
        self.open_late();
        let judged = self.asked.iter().filter(|asked| !asked.is_about_loops());
        for property in judged.collect::<Vec<_>>() {
            let name = self.one(&format!("violated {}", property.name()), 1, 0);
            self.books.violated.insert(property, name);
        }
    }

    fn open_ledger(&mut self) {
        let reads_ledger = |property: Property| {
            !matches!(
                property,
                Property::BeliefOverlap
                    | Property::LostUpdate
                    | Property::StaleRead
                    | Property::DuplicateEffect
            )
        };
        if !self.asked.iter().any(reads_ledger) {
            return;
        }
        let has_order = self.asks(&[
            Property::TokenOrder,
            Property::StaleOverwrite,
            Property::FalseRejection,
        ]);
        let program = self.program;
        for (lock, known) in (0u8..).zip(&program.locks) {
            let servers = match known.shared {
                true => 1,
                false => program.services[usize::from(known.service)].servers,
            };
            let longest = known.longest.unwrap_or(u16::MAX >> 1);
            for server in 0..servers {
                for (client, who) in (0u8..).zip(&program.clients) {
                    let words = format!("promised {} {} to {}", known.name, server + 1, who.name);
                    let runs = self.one(&words, 1, 0);
                    let left = self.one(&format!("{words} left"), longest.into(), 0);
                    let key = (lock, server, client);
                    self.books.promises.insert(key, (runs, left));
                }
            }
            if !has_order {
                continue;
            }
            for (client, who) in (0u8..).zip(&program.clients) {
                let words = format!("rank of {} in {}", who.name, known.name);
                let rank = self.one(&words, i32::from(u8::MAX) - 1, 0);
                self.books
                    .ranks
                    .insert((lock, Bearer::Client(client)), rank);
            }
            let guarded = (0u8..).zip(&program.data);
            let guarded: Vec<u8> = guarded
                .filter(|(_, data)| data.guard == Some(lock))
                .map(|(data, _)| data)
                .collect();
            for letter in self.letters_that(&|link| {
                let mut guarded = guarded.iter();
                guarded.any(|data| can_touch(program, link, *data, true))
            }) {
                let words = format!("rank of {} in {}", self.letter_words(letter), known.name);
                let rank = self.one(&words, i32::from(u8::MAX) - 1, 0);
                self.books
                    .ranks
                    .insert((lock, Bearer::Letter(letter)), rank);
            }
            let newest = self.one(&format!("newest grant of {} stands", known.name), 1, 0);
            self.books.newest.insert(lock, newest);
        }
    }

    fn open_beliefs(&mut self) {
        let program = self.program;
        let believes = self.asks(&[
            Property::BeliefOverlap,
            Property::BeliefWithoutEnd,
            Property::StuckLock,
            Property::WorkDone,
        ]);
        let wants = self.asks(&[Property::StuckLock, Property::WorkDone]);
        for (client, who) in (0u8..).zip(&program.clients) {
            for (lock, known) in (0u8..).zip(&program.locks) {
                if believes {
                    let words = format!("{} holds {}", who.name, known.name);
                    let name = self.one(&words, 1, 0);
                    self.books.believes.insert((client, lock), name);
                }
                if wants {
                    let words = format!("{} wants {}", who.name, known.name);
                    let name = self.one(&words, 1, 0);
                    self.books.wants.insert((client, lock), name);
                }
            }
        }
    }

    fn open_snapshots(&mut self) {
        let program = self.program;
        let is_read = |data| {
            let is_written = |line: &Instruction| match line {
                Instruction::Write(place, Basis::LastRead) => is_of(program, place, data),
                _ => false,
            };
            let service = |data: DataId| program.data.get(usize::from(data)).map(|d| d.service);
            let is_served = |line: &Instruction| match line {
                Instruction::Serve(Snapshot::LastRead(served)) => service(*served) == service(data),
                _ => false,
            };
            let lines = || reached(program, roots(program)).into_iter();
            self.asked.contains(Property::LostUpdate) && lines().any(is_written)
                || self.asked.contains(Property::StaleRead) && lines().any(is_served)
        };
        let datas: Vec<u8> = (0u8..)
            .zip(&program.data)
            .map(|(data, _)| data)
            .filter(|data| is_read(*data))
            .collect();
        for data in datas {
            for thread in (0u8..).zip(&program.threads).map(|(thread, _)| thread) {
                let words = format!(
                    "{} last read of {}",
                    super::world::thread_words(program, thread),
                    program.data[usize::from(data)].name
                );
                self.open_reads_of(thread, data, &words);
            }
            for letter in self.letters_that(&|link| can_touch(program, link, data, false)) {
                let words = format!(
                    "{} last read of {}",
                    self.letter_words(letter),
                    program.data[usize::from(data)].name
                );
                let name = self.one(&words, 5, 0);
                self.books.lasts.insert((letter, data), name);
            }
        }
    }

    fn open_tokens(&mut self) {
        if !self.asked.contains(Property::TokenOrder) {
            return;
        }
        let program = self.program;
        for (lock, known) in (0u8..).zip(&program.locks) {
            let lines = reached(program, roots(program));
            let tokens: Vec<&Expr> = lines
                .into_iter()
                .filter_map(|line| match line {
                    Instruction::Hold {
                        lock: held, with, ..
                    } if *held == lock => with.as_ref(),
                    _ => None,
                })
                .collect();
            if tokens.is_empty() {
                continue;
            }
            let class = tokens.iter().find_map(|token| token.counter_class());
            let highest = match class {
                Some(class) => Scalar::plain(What::Counter(class), 0, 1),
                None => Scalar::plain(What::Number, 0, i32::from(i16::MAX)),
            };
            self.open_tokens_of(lock, &known.name, highest);
        }
    }

    fn open_overtaken(&mut self) {
        if !self.asked.contains(Property::StaleOverwrite) {
            return;
        }
        let program = self.program;
        for (data, field) in (0u8..).zip(&program.data) {
            if field.guard.is_none() {
                continue;
            }
            let can_write = |client: u8| {
                let codes = codes_of_client(program, client);
                let codes = codes.into_iter().map(|(code, _)| code).collect();
                let writes = |line: &&Instruction| match line {
                    Instruction::Write(place, _) => is_of(program, place, data),
                    _ => false,
                };
                reached(program, codes).iter().any(writes)
            };
            for (client, who) in (0u8..).zip(&program.clients) {
                if !can_write(client) {
                    continue;
                }
                let words = format!("{} overtaken in {}", who.name, field.name);
                let name = self.one(&words, 1, 0);
                let key = (data, Bearer::Client(client));
                self.books.overtaken.insert(key, name);
            }
            for letter in self.letters_that(&|link| {
                can_touch(program, link, data, true)
                    && can_write(program.client_of(link.from.thread))
            }) {
                let words = format!("{} overtaken in {}", self.letter_words(letter), field.name);
                let name = self.one(&words, 1, 0);
                let key = (data, Bearer::Letter(letter));
                self.books.overtaken.insert(key, name);
            }
        }
    }
}

/// Whether a message on a link can read or write a protected value, or write it at least.
fn can_touch(program: &Program, link: &Link, data: DataId, writes: bool) -> bool {
    let known = &program.data[usize::from(data)];
    if known.service == link.service && known.server.is_some_and(|of| of != link.server) {
        return false;
    }
    let operations = &program.services[usize::from(link.service)].operations;
    let codes = operations.iter().map(|operation| operation.code).collect();
    reached(program, codes).into_iter().any(|line| match line {
        Instruction::Read(place) => !writes && is_of(program, place, data),
        Instruction::Write(place, _) => is_of(program, place, data),
        _ => false,
    })
}

/// The code that can begin by itself.
pub(super) fn roots(program: &Program) -> Vec<CodeId> {
    let clients = (0u8..).zip(&program.clients);
    let clients = clients.flat_map(|(client, _)| codes_of_client(program, client));
    let servers = program.services.iter().flat_map(|service| {
        let faults = service.faults.iter();
        let faults = faults.filter(|fault| fault.budget != Some(0));
        let acts = service.acts.iter().map(|act| act.code);
        acts.chain(faults.map(|fault| fault.code))
    });
    clients.map(|(code, _)| code).chain(servers).collect()
}

/// The lines that can be executed if these codes are.
pub(super) fn reached(program: &Program, roots: Vec<CodeId>) -> Vec<&Instruction> {
    let mut known: BTreeSet<CodeId> = BTreeSet::new();
    let mut todo = roots;
    let called = |call: &Call| {
        program.services[usize::from(call.service)].operations[usize::from(call.operation)].code
    };
    while let Some(code) = todo.pop() {
        if known.insert(code) {
            for line in &program.codes[usize::from(code)].lines {
                if let Instruction::Call(call) | Instruction::Send(call) = line {
                    todo.push(called(call));
                }
            }
        }
    }
    let codes = known.into_iter();
    codes
        .flat_map(|code| &program.codes[usize::from(code)].lines)
        .collect()
}

/// Whether a place in code can be this protected value.
fn is_of(program: &Program, place: &DataPlace, data: DataId) -> bool {
    let service = program
        .data
        .get(usize::from(place.first))
        .map(|data| data.service);
    let servers = match service {
        Some(service) if place.of_each_server => program.services[usize::from(service)].servers,
        _ => 1,
    };
    (place.first..place.first + place.count * servers).contains(&data)
}
