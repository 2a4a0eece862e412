//! Properties, said once more: what each remembers of what happens, and when it is violated.
//!
//! This says the same as `fencepost_semantics::property` does, and shares no code with it.

use fencepost_semantics::property::Property;

use super::Unsupported;
use super::flat::Flat;
use super::kept::{Bearer, Done};
use super::shape::{What, small, unsupported};
use super::text::{Block, Stmt, all, any, not, set, sum, when, wrong};
use super::world::{Decl, Maker};

/// How many ids, or counters, are remembered of one effect at once.
const MOST_NAMES: usize = 8;

/// From what a value comes that is written or shown.
pub(super) enum From {
    LastRead,
    /// A kept snapshot: whether it is there, and whether it is the current one.
    Kept(String, String),
    Nothing,
}

/// Because of whom a field is cleared.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum By {
    Client(u8),
    Contract,
    Nobody,
}

impl Maker<'_> {
    fn all_clients(&self) -> Vec<u8> {
        (0u8..)
            .zip(&self.program.clients)
            .map(|(client, _)| client)
            .collect()
    }

    fn others(&self, client: u8) -> Vec<u8> {
        let clients = self.all_clients().into_iter();
        clients.filter(|other| *other != client).collect()
    }

    /// The property is violated, if it is asked and this is so.
    pub(super) fn judge(&self, property: Property, is_so: &str, block: &mut Block) {
        if let Some(violated) = self.books.violated.get(&property) {
            block.push(when(is_so, vec![set(violated, "1")]));
        }
    }

    pub(super) fn promise(&self, lock: u8, server: u8, client: u8) -> Option<(String, String)> {
        self.books.promises.get(&(lock, server, client)).cloned()
    }

    pub(super) fn promises_to(&self, lock: u8, client: u8) -> Vec<(String, String)> {
        let all = self.books.promises.iter();
        all.filter(|((of, _, to), _)| (*of, *to) == (lock, client))
            .map(|(_, promise)| promise.clone())
            .collect()
    }

    fn running(&self, lock: u8, client: u8) -> String {
        let runs = self.promises_to(lock, client).into_iter();
        sum(&runs.map(|(runs, _)| runs).collect::<Vec<_>>())
    }

    fn holds_quorum(&self, lock: u8, client: u8) -> String {
        let quorum = self.program.locks[usize::from(lock)].quorum.max(1);
        format!("({} >= {quorum})", self.running(lock, client))
    }

    /// Under whose grant a thread, or a message, acts.
    pub(super) fn bearer(&self, thread: u8) -> Bearer {
        match usize::from(thread) < self.program.threads.len() {
            true => Bearer::Client(self.program.client_of(thread)),
            false => Bearer::Letter(thread),
        }
    }

    pub(super) fn rank(&self, lock: u8, bearer: Bearer) -> Option<String> {
        self.books.ranks.get(&(lock, bearer)).cloned()
    }

    /// The ranks of all others in a lock.
    fn other_ranks(&self, lock: u8, bearer: Bearer) -> Vec<String> {
        let all = self.books.ranks.iter();
        all.filter(|((of, other), _)| *of == lock && *other != bearer)
            .map(|(_, rank)| rank.clone())
            .collect()
    }

    fn is_newest(&self, lock: u8, bearer: Bearer) -> String {
        let (Some(own), Some(newest)) = (self.rank(lock, bearer), self.books.newest.get(&lock))
        else {
            return "false".to_owned();
        };
        let mut ways = vec![newest.clone(), format!("{own} > 0")];
        for other in self.other_ranks(lock, bearer) {
            ways.push(format!("{other} <= {own}"));
        }
        all(&ways)
    }

    /// The data fields that a lock guards.
    fn guarded_by(&self, lock: u8) -> Vec<u8> {
        (0u8..)
            .zip(&self.program.data)
            .filter(|(_, data)| data.guard == Some(lock))
            .map(|(data, _)| data)
            .collect()
    }

    /// A server promises a lock, for so many ticks or without end.
    pub(super) fn granted(
        &mut self,
        lock: u8,
        server: u8,
        client: u8,
        lease: Option<&str>,
        by: Option<u8>,
        is_new: &str,
    ) -> Block {
        let Some((runs, left)) = self.promise(lock, server, client) else {
            return Vec::new();
        };
        let asked_for = self.promise_begins(lock, server, client, by);
        let begins = self.temp();
        let quorum = self.program.locks[usize::from(lock)].quorum.max(1);
        let mut block = vec![set(
            &begins,
            &format!(
                "(!{runs} && {} + 1 == {quorum} || {is_new} && {})",
                self.running(lock, client),
                self.holds_quorum(lock, client)
            ),
        )];
        let others: Vec<String> = self
            .others(client)
            .into_iter()
            .filter_map(|other| self.promise(lock, server, other))
            .map(|(runs, _)| runs)
            .collect();
        self.judge(Property::GrantOverlap, &any(&others), &mut block);
        block.extend(self.grant_begins(lock, client, &begins));
        block.extend(asked_for);
        block.push(match lease {
            None => set(&left, "0"),
            // A promise without end stays one; of two ends, the later counts.
            Some(lease) => set(
                &left,
                &format!("({runs} && ({left} == 0 || {left} > {lease}) -> {left} : {lease})"),
            ),
        });
        block.push(set(&runs, "1"));
        block.extend(self.grant_ranks(lock, client, &begins));
        match lease {
            Some(lease) => vec![when(format!("({lease} > 0)"), block)],
            None => block,
        }
    }

    /// A server joins the promise of others that ends last.
    pub(super) fn joined(&mut self, lock: u8, server: u8, client: u8) -> Block {
        let Some((runs, left)) = self.promise(lock, server, client) else {
            return Vec::new();
        };
        let (begins, last) = (self.temp(), self.temp());
        let quorum = self.program.locks[usize::from(lock)].quorum.max(1);
        let mut block = vec![
            set(
                &begins,
                &format!(
                    "(!{runs} && {} + 1 == {quorum})",
                    self.running(lock, client)
                ),
            ),
            set(&last, "1"),
        ];
        let promises = self.promises_to(lock, client);
        // 0 is without end, and is later than all others.
        for (runs, left) in &promises {
            let is_later = format!("({runs} && {last} != 0 && ({left} == 0 || {left} > {last}))");
            block.push(when(is_later, vec![set(&last, left)]));
        }
        block.extend(self.grant_begins(lock, client, &begins));
        block.push(set(&left, &last));
        block.push(set(&runs, "1"));
        block.extend(self.grant_ranks(lock, client, &begins));
        let runs: Vec<String> = promises.into_iter().map(|(runs, _)| runs).collect();
        vec![when(any(&runs), block)]
    }

    /// What is judged, and what properties remember, when a grant begins.
    fn grant_begins(&mut self, lock: u8, client: u8, begins: &str) -> Block {
        let mut block = Vec::new();
        let quora: Vec<String> = self
            .others(client)
            .into_iter()
            .map(|other| self.holds_quorum(lock, other))
            .collect();
        self.judge(Property::DoubleGrant, &any(&quora), &mut block);
        block.extend(self.awaits_token(lock, client, true));
        block.extend(self.not_overtaken(lock, client));
        vec![when(begins, block)]
    }

    fn not_overtaken(&self, lock: u8, client: u8) -> Block {
        let datas = self.guarded_by(lock).into_iter();
        let bearer = Bearer::Client(client);
        let bits = datas.filter_map(|data| self.books.overtaken.get(&(data, bearer)));
        bits.map(|bit| set(bit, "0")).collect()
    }

    /// The grant that begins is the newest.
    fn grant_ranks(&mut self, lock: u8, client: u8, begins: &str) -> Block {
        let bearer = Bearer::Client(client);
        let mut block = self.leaves_order(lock, bearer);
        if let (Some(own), Some(newest)) = (
            self.rank(lock, bearer),
            self.books.newest.get(&lock).cloned(),
        ) {
            let highest = self.temp();
            block.push(set(&highest, "0"));
            for other in self.other_ranks(lock, bearer) {
                block.push(when(
                    format!("({other} > {highest})"),
                    vec![set(&highest, &other)],
                ));
            }
            block.push(set(&own, &format!("{highest} + 1")));
            block.push(set(&newest, "1"));
        }
        if let Some(wants) = self.books.wants.get(&(client, lock)) {
            block.push(set(wants, "0"));
        }
        vec![when(begins, block)]
    }

    /// Somebody is under a grant no more. If nobody else is under it, those after it move up.
    pub(super) fn leaves_order(&self, lock: u8, bearer: Bearer) -> Block {
        let (Some(own), Some(newest)) = (self.rank(lock, bearer), self.books.newest.get(&lock))
        else {
            return Vec::new();
        };
        let others = self.other_ranks(lock, bearer);
        let mut moves = vec![when(self.is_newest(lock, bearer), vec![set(newest, "0")])];
        for other in &others {
            moves.push(when(
                format!("({other} > {own})"),
                vec![Stmt::Do(format!("{other}--"))],
            ));
        }
        // Only with messages several can be under one.
        let letters = matches!(bearer, Bearer::Letter(_)) || self.has_letters_in(lock);
        let alike: Vec<String> = others
            .iter()
            .filter(|_| letters)
            .map(|other| format!("{other} == {own}"))
            .collect();
        let block = vec![
            Stmt::If(vec![(any(&alike), Vec::new())], moves),
            set(&own, "0"),
        ];
        vec![when(format!("({own} > 0)"), block)]
    }

    fn has_letters_in(&self, lock: u8) -> bool {
        let mut all = self.books.ranks.keys();
        all.any(|(of, bearer)| *of == lock && matches!(bearer, Bearer::Letter(_)))
    }

    /// A promise ends; where servers join promises of others, it ends at all of them.
    fn ends(&self, lock: u8, server: u8, client: u8) -> Block {
        let joins = self.joins(lock);
        let all = self.books.promises.iter();
        all.filter(|((of, at, to), _)| (*of, *to) == (lock, client) && (joins || *at == server))
            .flat_map(|(_, (runs, left))| [set(runs, "0"), set(left, "0")])
            .collect()
    }

    /// A field is cleared in which this client stood, by a call of this thread or message if it was one.
    pub(super) fn cleared(
        &self,
        lock: u8,
        server: u8,
        client: u8,
        by: By,
        thread: Option<u8>,
    ) -> Block {
        match by {
            By::Nobody => Vec::new(),
            By::Client(_) if self.is_late(lock, thread) != "false" => {
                let mut foreign = Vec::new();
                if let Some((runs, _)) = self.promise(lock, server, client) {
                    self.judge(Property::ForeignRelease, &runs, &mut foreign);
                }
                let own = match by == By::Client(client) {
                    true => self.ends(lock, server, client),
                    false => foreign.clone(),
                };
                vec![Stmt::If(vec![(self.is_late(lock, thread), foreign)], own)]
            }
            By::Client(other) if other != client => {
                let mut block = Vec::new();
                if let Some((runs, _)) = self.promise(lock, server, client) {
                    self.judge(Property::ForeignRelease, &runs, &mut block);
                }
                block
            }
            By::Client(_) | By::Contract => self.ends(lock, server, client),
        }
    }

    /// A client gives a promise back that the server had forgotten.
    pub(super) fn given_back(&self, lock: u8, server: u8, client: u8, thread: Option<u8>) -> Block {
        let ends = self.ends(lock, server, client);
        vec![Stmt::If(
            vec![(self.is_late(lock, thread), Vec::new())],
            ends,
        )]
    }

    pub(super) fn wanted(&self, client: u8, lock: u8) -> Block {
        let wants = self.books.wants.get(&(client, lock));
        let ends = self
            .program
            .has_separate_rounds(client, lock)
            .then(|| self.ends_lapsed_grant(client, lock));
        wants
            .map(|wants| set(wants, "1"))
            .into_iter()
            .chain(ends)
            .collect()
    }

    /// The client wants no lock any more.
    pub(super) fn rests_now(&self, client: u8) -> Block {
        let all = self.books.wants.iter();
        all.filter(|((of, _), _)| *of == client)
            .map(|(_, wants)| set(wants, "0"))
            .collect()
    }

    /// The client acts as holder from now on, and will show this token. Whether it believes at once is told
    /// apart: see [`Self::turns`].
    pub(super) fn held(&mut self, client: u8, lock: u8, token: Option<&Flat>) -> Block {
        let mut block = Vec::new();
        if let Some(token) = token.filter(|token| !token.is_none()) {
            let is_there = token
                .absent()
                .map_or("true".to_owned(), |absent| not(&absent));
            block.push(when(
                is_there,
                self.shows_token(lock, client, &token.number()),
            ));
        }
        if let Some(wants) = self.books.wants.get(&(client, lock)) {
            block.push(set(wants, "0"));
        }
        block
    }

    /// What a client believes of a lock from now on.
    pub(super) fn turns(&self, client: u8, lock: u8, now: bool) -> Block {
        let mut block = Vec::new();
        if now {
            let others = self.others(client).into_iter();
            let others: Vec<String> = others
                .filter_map(|other| self.books.believes.get(&(other, lock)).cloned())
                .collect();
            self.judge(Property::BeliefOverlap, &any(&others), &mut block);
        }
        if let Some(believes) = self.books.believes.get(&(client, lock)) {
            block.push(set(believes, if now { "1" } else { "0" }));
        }
        block
    }

    pub(super) fn dropped(&self, client: u8, lock: u8) -> Block {
        let mut block = self.turns(client, lock, false);
        if let Some(wants) = self.books.wants.get(&(client, lock)) {
            block.push(set(wants, "0"));
        }
        block
    }

    /// A client can do nothing more under its grant.
    pub(super) fn idle(&self, client: u8, lock: u8) -> Block {
        match self.program.may_extend(lock) {
            true => vec![self.ends_lapsed_grant(client, lock)],
            false => self.ends_grant(client, lock),
        }
    }

    fn ends_lapsed_grant(&self, client: u8, lock: u8) -> Stmt {
        when(
            not(&self.holds_quorum(lock, client)),
            self.ends_grant(client, lock),
        )
    }

    fn ends_grant(&self, client: u8, lock: u8) -> Block {
        let mut block = self.awaits_token(lock, client, false);
        block.extend(self.not_overtaken(lock, client));
        block.extend(self.leaves_order(lock, Bearer::Client(client)));
        block
    }

    pub(super) fn forgot(&self, thread: u8, data: u8) -> Block {
        let last = self.books.lasts.get(&(thread, data));
        last.map(|last| set(last, "0")).into_iter().collect()
    }

    /// Whether what a value comes from has been replaced.
    fn is_replaced(&self, thread: u8, data: u8, from: &From) -> String {
        match from {
            From::LastRead => format!("({} == 2)", self.basis(thread, data)),
            From::Kept(is_there, is_current) => format!("({is_there} && !{is_current})"),
            From::Nothing => "false".to_owned(),
        }
    }

    /// A write is accepted.
    pub(super) fn wrote(&self, thread: u8, data: u8, from: &From) -> Block {
        let mut block = Vec::new();
        let (client, bearer) = (self.program.client_of(thread), self.bearer(thread));
        let replaced = self.is_replaced(thread, data, from);
        self.judge(Property::LostUpdate, &replaced, &mut block);
        if let Some(guard) = self.program.data[usize::from(data)].guard {
            if let Some(own) = self.rank(guard, bearer) {
                let all = self.books.overtaken.iter();
                for ((_, other), bit) in all.filter(|((of, _), _)| *of == data) {
                    if let Some(rank) = self.rank(guard, *other).filter(|_| *other != bearer) {
                        block.push(when(
                            format!("(0 < {rank} && {rank} < {own})"),
                            vec![set(bit, "1")],
                        ));
                    }
                }
            }
            if let Some(bit) = self.books.overtaken.get(&(data, bearer)) {
                self.judge(Property::StaleOverwrite, bit, &mut block);
            }
            let locked = self.holds_quorum(guard, client);
            self.judge(Property::UnlockedWrite, &not(&locked), &mut block);
        }
        block.extend(self.outdates_reads(thread, data));
        block
    }

    /// An operation that could write ends without.
    pub(super) fn write_refused(&self, thread: u8, data: u8) -> Block {
        let mut block = Vec::new();
        let client = self.program.client_of(thread);
        if let Some(guard) = self.program.data[usize::from(data)].guard {
            let newest = self.is_newest(guard, self.bearer(thread));
            let is_false = format!("({newest} && {})", self.holds_quorum(guard, client));
            self.judge(Property::FalseRejection, &is_false, &mut block);
        }
        block
    }

    /// A thread shows a snapshot to the world.
    pub(super) fn served(&self, thread: u8, data: u8, from: &From) -> Block {
        let mut block = Vec::new();
        let replaced = self.is_replaced(thread, data, from);
        self.judge(Property::StaleRead, &replaced, &mut block);
        block
    }

    /// An act outside, for a job.
    pub(super) fn effect(&mut self, effect: u8, job: Option<&Flat>) -> Result<Block, Unsupported> {
        if !self.asked.contains(Property::DuplicateEffect) {
            return Ok(Vec::new());
        }
        let Some(job) = job.filter(|job| !job.is_none()) else {
            return self.once(effect, "nothing", 0, 1, "0");
        };
        let Some(scalar) = job.scalar() else {
            return unsupported("an effect for a record");
        };
        let number = job.number();
        let (kind, low, count) = match scalar.what {
            What::YesNo => ("yes".to_owned(), 0, 2),
            What::Number | What::Timer | What::Lease | What::Instant | What::Snapshot(_) => {
                let most = if scalar.low >= 0 && scalar.high < 64 {
                    63
                } else {
                    scalar.high
                };
                (
                    "number".to_owned(),
                    scalar.low.min(0),
                    most - scalar.low.min(0) + 1,
                )
            }
            What::Choice => ("word".to_owned(), 0, 64),
            What::Client => ("client".to_owned(), 0, small(self.program.clients.len())),
            What::Server(service) => {
                let servers = self.program.services[usize::from(service)].servers;
                (format!("server of {service}"), 0, servers.into())
            }
            What::Id | What::Counter(_) => {
                let once = match scalar.what {
                    What::Counter(class) if !self.program.classes[usize::from(class)].ranks => {
                        let bound = self.program.classes[usize::from(class)].bound;
                        self.once(effect, "counter", 0, i32::from(bound) + 1, &number)?
                    }
                    what => self.once_by_name(effect, &number, what),
                };
                let nothing = self.once(effect, "nothing", 0, 1, "0")?;
                let absent = format!("({number} == none || {number} == 0)");
                return Ok(vec![Stmt::If(vec![(absent, nothing)], once)]);
            }
        };
        let once = self.once(effect, &kind, low, count, &number)?;
        Ok(match job.absent() {
            Some(absent) => {
                let nothing = self.once(effect, "nothing", 0, 1, "0")?;
                vec![Stmt::If(vec![(absent, nothing)], once)]
            }
            None => once,
        })
    }

    /// What happens once for each number.
    fn once(
        &mut self,
        effect: u8,
        kind: &str,
        low: i32,
        count: i32,
        number: &str,
    ) -> Result<Block, Unsupported> {
        let count = usize::try_from(count).unwrap_or(1);
        let scalar = super::shape::Scalar::plain(What::Number, 0, 1);
        let done = self.done(effect, kind, low, count, scalar, false);
        if (done.low, done.count) != (low, count) {
            return unsupported("an effect for numbers of different bounds");
        }
        let place = match (count, low) {
            (1, _) => done.array,
            (_, 0) => format!("{}[{number}]", done.array),
            (_, low) => format!("{}[{number} - {low}]", done.array),
        };
        let mut block = Vec::new();
        self.judge(Property::DuplicateEffect, &place, &mut block);
        block.push(set(&place, "1"));
        Ok(block)
    }

    /// What happens once for each id, or counter: a sorted list of them.
    fn once_by_name(&mut self, effect: u8, number: &str, what: What) -> Block {
        let scalar = super::shape::Scalar::plain(what, 0, 1);
        let kind = format!("{what:?}");
        let list = self.done(effect, &kind, 0, MOST_NAMES, scalar, true).array;
        let known: Vec<String> = (0..MOST_NAMES)
            .map(|at| format!("{list}[{at}] == {number}"))
            .collect();
        let mut violated = Vec::new();
        self.judge(Property::DuplicateEffect, "true", &mut violated);
        let mut adds = vec![when(
            format!("({list}[0] != 0)"),
            vec![wrong(
                "one effect has happened for more jobs than can be remembered",
            )],
        )];
        adds.push(set(&format!("{list}[0]"), number));
        adds.extend(sorted(&list));
        if let What::Counter(_) = what {
            let known = self.books.highest_jobs.get(&effect).cloned();
            let highest = known.unwrap_or_else(|| {
                self.one_of(&format!("highest job of effect {effect}"), scalar, 0)
            });
            adds.push(when(
                format!("({number} > {highest})"),
                vec![set(&highest, number)],
            ));
            self.books.highest_jobs.insert(effect, highest);
        }
        vec![Stmt::If(vec![(any(&known), violated)], adds)]
    }

    fn done(
        &mut self,
        effect: u8,
        kind: &str,
        low: i32,
        count: usize,
        scalar: super::shape::Scalar,
        is_weak: bool,
    ) -> Done {
        let key = (effect, kind.to_owned());
        if let Some(done) = self.books.done.get(&key) {
            return done.clone();
        }
        let words = format!(
            "{} done for {kind}",
            self.program.effects[usize::from(effect)]
        );
        let array = self.names.make(&words);
        self.decls.push(Decl {
            name: array.clone(),
            words,
            numbers: vec![scalar; count],
            initial: vec!["0".to_owned(); count],
            is_weak,
        });
        let done = Done { array, low, count };
        self.books.done.insert(key, done.clone());
        done
    }

    /// Promises get a tick older.
    pub(super) fn promises_tick(&self) -> Block {
        let all = self.books.promises.values();
        all.map(|(runs, left)| {
            Stmt::If(
                vec![
                    (
                        format!("({left} == 1)"),
                        vec![set(runs, "0"), set(left, "0")],
                    ),
                    (format!("({left} > 1)"), vec![Stmt::Do(format!("{left}--"))]),
                ],
                Vec::new(),
            )
        })
        .collect()
    }

    /// Whether servers join promises of others.
    pub(super) fn joins(&self, lock: u8) -> bool {
        use fencepost_language::program::{Instruction, PathStep, Type};
        let lines = self.program.codes.iter().flat_map(|code| &code.lines);
        lines.into_iter().any(|line| match line {
            Instruction::Grant {
                place, joins: true, ..
            } => match place.ty {
                Type::Grant(first) => {
                    let sizes = place.path.iter().map(|step| match step {
                        PathStep::Index(_, domain) => self.shapes().size(domain),
                        PathStep::Field(_) => 1,
                    });
                    let count = u8::try_from(sizes.product::<usize>()).unwrap_or(u8::MAX);
                    (first..first.saturating_add(count)).contains(&lock)
                }
                _ => false,
            },
            _ => false,
        })
    }
}

/// Sorts a list of names.
pub(super) fn sorted(list: &str) -> Block {
    let mut block = Vec::new();
    for end in (1..MOST_NAMES).rev() {
        for at in 0..end {
            let (one, other) = (format!("{list}[{at}]"), format!("{list}[{}]", at + 1));
            block.push(when(
                format!("({one} > {other})"),
                vec![
                    set("swap_", &one),
                    set(&one, &other),
                    set(&other, "swap_"),
                    set("swap_", "0"),
                ],
            ));
        }
    }
    block
}
