//! The last reads of threads and messages in Promela.
//!
//! A variable is 0 for no read, 1 for a current one and 2 for a replaced one. It is 3 higher in a message that has
//! itself read or written, and in a call that is in progress.

use fencepost_language::program::Call;

use super::scope::Scope;
use super::text::{Block, Stmt, any, set, when};
use super::world::{Maker, NO, YES};

impl Maker<'_> {
    pub(super) fn open_reads_of(&mut self, thread: u8, data: u8, words: &str) {
        let program = self.program;
        let shares = program
            .siblings(thread)
            .any(|it| program.uses_reads_of_siblings(it, data));
        if shares && program.siblings(thread).start == thread {
            let name = self.one(&format!("{words} in any thread"), 2, 0);
            self.books
                .client_reads
                .insert((program.client_of(thread), data), name);
        }
        if !(shares && program.borrows_reads(thread, data)) {
            let name = self.one(words, 2, 0);
            self.books.lasts.insert((thread, data), name);
        }
        if program.read_can_go_unanswered(thread, data) {
            let name = self.one(&format!("{words} unanswered"), 5, 0);
            self.books.call_reads.insert((thread, data), name);
        }
    }

    fn client_read(&self, thread: u8, data: u8) -> Option<&String> {
        let client = self.program.threads.get(usize::from(thread))?.client;
        self.books.client_reads.get(&(client, data))
    }

    /// The state of the version from which a thread or a message computes.
    pub(super) fn basis(&self, thread: u8, data: u8) -> String {
        let key = (thread, data);
        let sources = [
            self.client_read(thread, data),
            self.books.lasts.get(&key),
            self.books.call_reads.get(&key),
        ];
        let sources = sources
            .into_iter()
            .flatten()
            .map(|it| format!("({it} % 3)"));
        sources
            .reduce(|otherwise, it| format!("({it} > 0 -> {it} : {otherwise})"))
            .unwrap_or("0".to_owned())
    }

    /// Whoever has read hands the version that is in `flagged` on to a thread.
    pub(super) fn hands_over(&self, flagged: &str, thread: u8, data: u8) -> Stmt {
        when(
            format!("({flagged} > 3)"),
            self.learns(thread, data, &format!("{flagged} - 3")),
        )
    }

    fn learns(&self, thread: u8, data: u8, version: &str) -> Block {
        let flag = if usize::from(thread) < self.program.threads.len() {
            ""
        } else {
            " + 3"
        };
        let variables = self
            .books
            .lasts
            .get(&(thread, data))
            .into_iter()
            .chain(self.client_read(thread, data));
        variables
            .map(|it| set(it, &format!("{version}{flag}")))
            .collect()
    }

    pub(super) fn read(&self, thread: u8, data: u8) -> Block {
        let learns = self.learns(thread, data, "1");
        match self.books.call_reads.get(&(thread, data)) {
            Some(call) => vec![Stmt::If(
                vec![(format!("({call} >= 3)"), vec![set(call, "4")])],
                learns,
            )],
            None => learns,
        }
    }

    /// A write replaces what others have read, except those who build on it over an ordered connection.
    pub(super) fn outdates_reads(&self, thread: u8, data: u8) -> Block {
        let (books, network) = (&self.books, &self.program.network);
        let link = network
            .link_of(thread)
            .map(|at| &network.links[at])
            .filter(|it| self.program.is_ordered(it, data));
        let follows = |other: u8| {
            other == thread
                || link.is_some_and(|it| {
                    other == it.from.thread || (thread..it.letters().end).contains(&other)
                })
        };
        let others = books
            .lasts
            .iter()
            .filter(|((other, _), _)| !follows(*other));
        let all = others
            .chain(&books.client_reads)
            .chain(&books.call_reads)
            .filter(|((_, of), _)| *of == data);
        let mut block: Block = all
            .map(|(_, it)| {
                when(
                    format!("({it} % 3 == 1)"),
                    vec![Stmt::Do(format!("{it}++"))],
                )
            })
            .collect();
        let learns = self.learns(thread, data, "1");
        match books.call_reads.get(&(thread, data)) {
            Some(call) => {
                let own = books.lasts.get(&(thread, data));
                let outdated = own.map(|it| when(format!("({it} == 1)"), vec![set(it, "2")]));
                let unanswered = outdated.into_iter().chain([set(call, "4")]).collect();
                block.push(Stmt::If(
                    vec![(format!("({call} > 3)"), unanswered)],
                    learns,
                ));
            }
            None => block.extend(learns),
        }
        block
    }

    /// The variables for what a client's instant call reads, by value.
    fn call_reads(&self, caller: &Scope, call: &Call) -> Vec<(u8, &String)> {
        let reads = self
            .program
            .callee(call)
            .can_read
            .iter()
            .filter(|_| caller.server.is_none() && !self.is_far(call));
        reads
            .filter_map(|data| {
                Some((
                    *data,
                    self.books
                        .call_reads
                        .get(&(self.thread_for(caller), *data))?,
                ))
            })
            .collect()
    }

    pub(super) fn begin_reads(&self, caller: &Scope, call: &Call) -> Block {
        self.call_reads(caller, call)
            .into_iter()
            .map(|(_, it)| set(it, "3"))
            .collect()
    }

    /// A call is over. `states` names the variable with the outcome at each server; a `send` has none.
    pub(super) fn end_reads(&self, caller: &Scope, call: &Call, states: &[(u8, &String)]) -> Block {
        let mut block = Vec::new();
        for (data, variable) in self.call_reads(caller, call) {
            let home = self.program.data[usize::from(data)].server;
            let there = states
                .iter()
                .filter(|(server, _)| home.is_none_or(|it| it == *server));
            let answered: Vec<String> = there
                .map(|(_, it)| format!("({it} == {YES} || {it} == {NO})"))
                .collect();
            let hands_over = self.hands_over(variable, self.thread_for(caller), data);
            block.push(match states {
                [] if self.program.only_reads(call) => hands_over,
                _ => when(any(&answered), vec![hands_over]),
            });
            block.push(set(variable, "0"));
        }
        block
    }
}
