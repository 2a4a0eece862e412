//! Finds the threads whose holds must be kept apart from those of their client.
//!
//! A thread with a `want` is a *contender* for that lock. It needs state of its own only if it has *rivals*, which are
//! other contenders of its client for that lock or a conflicting one, or if its holds can nest.
//!
//! In a model's code, `want` asks for a lock, `hold` and `drop` begin and end the critical section, and `under` relies on the client's
//! current grant (its tenure of the lock). A *hold* is one critical section of a thread. An *inner* section begins while the thread
//! already holds the lock. A *line* is one instruction, and a `Pc` is its position.

use std::collections::BTreeSet;

use fencepost_document::collections::IntoTree;

use crate::program::annotations::{Contender, Mode};
use crate::program::control_flow::{reach, reach_from, successors};
use crate::program::site::Site;
use crate::program::{
    ClientId, Code, Instruction, Literal, LockId, Pc, Program, ThreadId, Type, Variable,
};

impl Code {
    /// The `want`s that can follow a `hold` before its `drop`, if there is a `drop` at all.
    pub fn inner_wants(&self, lock: LockId) -> Vec<Pc> {
        let (want, drop) = (Instruction::Want(lock), Instruction::Drop(lock));
        let is_held = reach(&self.lines, &|it| it.holds(lock), &|it| *it == drop);
        let lines = (0..).zip(&self.lines).zip(is_held);
        let inner = lines
            .filter(|((_, it), is_held)| *is_held && **it == want && self.lines.contains(&drop));
        inner.map(|it| it.0.0).collect()
    }

    /// The lines that leave an outer section open on every path, whatever other code has done to the hold. Without two
    /// successive `drop`s there are none: a second `want` then asks for a lock that was lost.
    pub(super) fn inner_lines(
        &self,
        lock: LockId,
        is_under: &dyn Fn(usize) -> bool,
    ) -> BTreeSet<usize> {
        let (lines, want, drop) = (
            &self.lines,
            Instruction::Want(lock),
            Instruction::Drop(lock),
        );
        let mut after_drop = lines
            .iter()
            .zip(reach(lines, &|it| *it == drop, &|it| *it == want));
        if !after_drop.any(|it| it == (&drop, true)) {
            return BTreeSet::new();
        }
        let (mut inner, mut visited) = ((0..lines.len()).into_set(), BTreeSet::new());
        // Each entry has a line, the number of open holds, and whether a `want` during a hold makes the next `hold` a nested hold.
        let mut todo: Vec<(usize, i32, bool)> = vec![(0, 0, false)];
        while let Some((at, depth, nests)) = todo.pop() {
            let (depth, nests) = match &lines[at] {
                line if *line == want => (depth, depth > 0),
                line if line.holds(lock) => (
                    (depth + i32::from(nests)).clamp(1, self.max_depth(lock)),
                    false,
                ),
                line if *line == drop => {
                    let ends_attempt =
                        nests && Pc::try_from(at).is_ok_and(|it| self.is_inner_drop(it, lock));
                    ((depth - i32::from(!ends_attempt)).max(0), false)
                }
                _ => (depth, nests && !is_under(at)),
            };
            if depth == 0 {
                inner.remove(&at);
            }
            let next = successors(lines, at)
                .into_iter()
                .map(|it| (it, depth, nests));
            todo.extend(next.filter(|it| visited.insert(*it)));
        }
        inner
    }

    /// How many open holds are counted. A loop that nests without end multiplies the states by this number.
    pub fn max_depth(&self, lock: LockId) -> i32 {
        let wants = self
            .lines
            .iter()
            .map(|it| i32::from(*it == Instruction::Want(lock)));
        wants.sum::<i32>().max(2)
    }

    /// Whether a `drop` ends an inner section. If that section was not entered, the `drop` ends only the attempt to acquire the lock.
    pub fn is_inner_drop(&self, pc: Pc, lock: LockId) -> bool {
        let lines = &self.lines;
        let drops = |at: usize| lines[at] == Instruction::Drop(lock);
        let wants = self.inner_wants(lock).into_iter().map(usize::from);
        let asks = reach_from(lines, wants.collect(), &drops);
        let holds = (0..lines.len()).filter(|at| asks[*at] && lines[*at].holds(lock));
        let ends = |at| drops(at) || lines[at] == Instruction::Want(lock);
        reach_from(lines, holds.collect(), &ends)[usize::from(pc)]
    }
}

impl Program {
    /// Gives the contenders their variables. This must run after the analysis of dead variables, which would reset them.
    pub(crate) fn add_contenders(&mut self) {
        for kind in &mut self.kinds {
            // The index of the next contender's `hold while` timer. The lower indexes belong to the client as a whole, one for each
            // lock.
            let mut belief = self.locks.len();
            let codes = || {
                kind.threads
                    .iter()
                    .map(|it| (it.code, &self.codes[it.code]))
            };
            let wants = |code: &Code, lock| code.lines.contains(&Instruction::Want(lock));
            for (lock, known) in self.locks.iter_enumerated() {
                let askers =
                    codes().filter(|it| self.sharing.family(lock).any(|lock| wants(it.1, lock)));
                let has_rivals = askers.count() > 1;
                for (id, code) in codes().filter(|it| wants(it.1, lock)) {
                    let can_nest = !code.inner_wants(lock).is_empty();
                    if !has_rivals && !can_nest {
                        continue;
                    }
                    let mut declare = |what: &str, high| {
                        kind.state.push(counter(
                            format!("{what} of {} in {}", known.name, code.name),
                            high,
                        ));
                        kind.state.len() - 1
                    };
                    let contender = Contender {
                        has_rivals,
                        can_nest,
                        depth: declare("holds", code.max_depth(lock)),
                        mode: declare("mode", Mode::Sharing.number()),
                        belief,
                    };
                    self.annotations.contenders.insert((id, lock), contender);
                    belief += 1;
                }
            }
        }
    }

    /// The thread's state as a contender for the lock, or `None` if the thread does not need state of its own.
    #[inline]
    pub fn contender(&self, thread: ThreadId, lock: LockId) -> Option<&Contender> {
        let code = self.threads[thread].code;
        self.annotations.contenders.get(&(code, lock))
    }

    /// The threads of a client that have state as contenders for the lock.
    #[inline]
    pub fn contenders(
        &self,
        client: ClientId,
        lock: LockId,
    ) -> impl Iterator<Item = (ThreadId, &Contender)> {
        let threads = self.clients[client].threads.clone();
        threads.filter_map(move |it| Some((it, self.contender(it, lock)?)))
    }

    /// Whether a thread is a contender with rivals.
    pub fn is_rival(&self, thread: ThreadId, lock: LockId) -> bool {
        self.contender(thread, lock).is_some_and(|it| it.has_rivals)
    }

    /// The threads of a client that are contenders with rivals.
    pub fn rivals(&self, client: ClientId, lock: LockId) -> impl Iterator<Item = ThreadId> {
        self.contenders(client, lock)
            .filter(|it| it.1.has_rivals)
            .map(|it| it.0)
    }

    /// Whether a message on the connections of a thread can come from a handler. Handlers use the connections of their client's first
    /// thread.
    pub fn shares_connection(&self, thread: ThreadId) -> bool {
        let mut requests = self.handler_lines(thread).filter_map(Instruction::request);
        self.siblings(thread).start == thread && requests.next().is_some()
    }

    /// If two rivals both have no `hold`, returns the `want` of the second rival. Nothing says which of them gets the lock.
    pub fn unclear_holder(&self) -> Option<Site> {
        let clients = self.clients.keys();
        let mut pairs = clients.flat_map(|it| self.locks.keys().map(move |lock| (it, lock)));
        pairs.find_map(|(client, lock)| {
            let lines = |thread| &self.thread_code(thread).lines;
            let rivals = self.rivals(client, lock);
            let thread = rivals
                .filter(|it| !lines(*it).iter().any(|it| it.holds(lock)))
                .nth(1)?;
            let (pc, _) = (0..)
                .zip(lines(thread))
                .find(|it| *it.1 == Instruction::Want(lock))?;
            Some((self.threads[thread].code, pc, lock))
        })
    }
}

fn counter(name: String, high: i32) -> Variable {
    Variable {
        name,
        ty: Type::Number {
            low: 0,
            high,
            optional: false,
        },
        initial: Literal::Number(0),
        survives: false,
    }
}
