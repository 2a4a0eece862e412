//! All variables of the Promela text, and what is needed while it is made.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_language::program::{
    Base, Code, CodeId, Domain, Expr, Instruction, Operation, PathStep, PauseTarget, Pc, Place,
    Program, Type, Variable,
};
use fencepost_semantics::property::PropertySet;

use super::Unsupported;
use super::addr::Var;
use super::flat::Flat;
use super::kept::Books;
use super::letter::LetterVars;
use super::names::Names;
use super::scope::{Local, Scope};
use super::shape::{Scalar, Shape, Shapes, What, lowest, small, unsupported};
use super::text::{Block, set};

/// A declaration.
#[derive(Clone, Debug)]
pub(super) struct Decl {
    pub(super) name: String,
    /// What people call it.
    pub(super) words: String,
    pub(super) numbers: Vec<Scalar>,
    pub(super) initial: Vec<String>,
    /// Whether what stands here is forgotten if it stands nowhere else.
    pub(super) is_weak: bool,
}

impl Decl {
    pub(super) fn number(&self, at: usize) -> String {
        match self.numbers.len() {
            1 => self.name.clone(),
            _ => format!("{}[{at}]", self.name),
        }
    }
}

/// What a thread keeps between its steps.
#[derive(Clone, Debug)]
pub(super) struct ThreadVars {
    /// At which of its rests it is; their number if it is stopped.
    pub(super) at: String,
    /// How many ticks it waits yet.
    pub(super) left: Option<String>,
    /// Whether it has taken its step in this tick.
    pub(super) acted: String,
    pub(super) locals: Vec<Var>,
    /// What its calls that wait have at servers, by the line of the call.
    pub(super) calls: BTreeMap<Pc, Vec<CallVars>>,
}

/// What a call that waits has at one server.
#[derive(Clone, Debug)]
pub(super) struct CallVars {
    /// One of the numbers below, or from [`WAITS`] on at which of its rests the operation is.
    pub(super) state: String,
    pub(super) left: String,
    pub(super) locals: Vec<Var>,
    pub(super) answers: Vec<Var>,
}

/// The answer was negative.
pub(super) const NO: u8 = 1;
/// There was none.
pub(super) const SILENCE: u8 = 2;
/// The answer was positive.
pub(super) const YES: u8 = 3;
/// The operation waits at its first rest.
pub(super) const WAITS: u8 = 4;

/// A client's mailbox for one notice.
#[derive(Clone, Debug)]
pub(super) struct NoticeVars {
    /// 0: nothing; 1: there; from 2 on: under way, for at most so many ticks and 2.
    pub(super) state: String,
    pub(super) value: Option<Var>,
    pub(super) within: u16,
}

/// What can be paused.
#[derive(Clone, Debug)]
pub(super) struct PauseVars {
    pub(super) of: PauseTarget,
    pub(super) words: String,
    /// 0: it runs; 1: paused without bound; from 2 on: for at most so many ticks and 1.
    pub(super) paused: String,
    pub(super) most: u16,
    pub(super) rules: Vec<usize>,
}

/// A belief that ends with a timer.
#[derive(Clone, Debug)]
pub(super) struct Belief {
    pub(super) client: u8,
    pub(super) lock: u8,
    /// 0: it depends on none; otherwise on which of the timers.
    pub(super) on: String,
    pub(super) timers: Vec<String>,
}

/// Everything that has a place.
#[derive(Clone, Debug, Default)]
pub(super) struct World {
    pub(super) servers: Vec<Vec<Vec<Var>>>,
    pub(super) shared: Vec<Vec<Var>>,
    pub(super) clients: Vec<Vec<Var>>,
    pub(super) nodes: Vec<Vec<Var>>,
    pub(super) threads: Vec<ThreadVars>,
    pub(super) pauses: Vec<PauseVars>,
    pub(super) pause_budgets: Vec<Option<String>>,
    pub(super) loss_budgets: Vec<Option<String>>,
    pub(super) fault_budgets: Vec<Vec<Option<String>>>,
    pub(super) notices: Vec<Vec<Option<NoticeVars>>>,
    pub(super) beliefs: Vec<Belief>,
    /// The places for messages, link by link.
    pub(super) letters: Vec<Vec<LetterVars>>,
}

/// Makes the text.
pub(super) struct Maker<'a> {
    pub(super) program: &'a Program,
    pub(super) asked: PropertySet,
    longest: Vec<u16>,
    pub(super) names: Names,
    pub(super) decls: Vec<Decl>,
    pub(super) world: World,
    pub(super) books: Books,
    /// Variables that live for one transition, by code and local.
    scratch: BTreeMap<(CodeId, usize), Var>,
    pub(super) scratch_decls: Vec<Decl>,
    /// Those that the transition that is being made uses.
    used: BTreeSet<String>,
    temps: usize,
    pub(super) most_temps: usize,
    labels: usize,
    /// The code that is being executed on behalf of one another.
    pub(super) stack: Vec<CodeId>,
    /// Whether a transition that is being made can end at the bound of a counter.
    pub(super) can_be_cut: bool,
}

/// So many ids can be made in one step.
pub(super) const FRESH_IDS: i32 = 8;

impl<'a> Maker<'a> {
    pub(super) fn new(program: &'a Program, asked: PropertySet) -> Result<Maker<'a>, Unsupported> {
        let mut maker = Maker {
            program,
            asked,
            longest: super::bounds::longest_grants(program)?,
            names: Names::default(),
            decls: Vec::new(),
            world: World::default(),
            books: Books::default(),
            scratch: BTreeMap::new(),
            scratch_decls: Vec::new(),
            used: BTreeSet::new(),
            temps: 0,
            most_temps: 0,
            labels: 0,
            stack: Vec::new(),
            can_be_cut: false,
        };
        maker.services()?;
        maker.clients()?;
        maker.letters()?;
        maker.pauses();
        maker.budgets();
        maker.open_books();
        Ok(maker)
    }

    pub(super) fn shapes(&self) -> Shapes<'_> {
        Shapes {
            program: self.program,
            longest: &self.longest,
        }
    }

    /// A variable of one plain number.
    pub(super) fn one(&mut self, words: &str, most: i32, initial: i32) -> String {
        self.one_of(words, Scalar::plain(What::Number, 0, most), initial)
    }

    pub(super) fn one_of(&mut self, words: &str, scalar: Scalar, initial: i32) -> String {
        let name = self.names.make(words);
        self.decls.push(Decl {
            name: name.clone(),
            words: words.to_owned(),
            numbers: vec![scalar],
            initial: vec![initial.to_string()],
            is_weak: false,
        });
        name
    }

    pub(super) fn declare(&mut self, words: &str, shape: Shape, initial: Vec<String>) -> Var {
        let name = self.names.make(words);
        let numbers = shape.numbers();
        let var = Var {
            name: name.clone(),
            size: numbers.len(),
            shape,
            initial: initial.clone(),
        };
        if !numbers.is_empty() {
            self.decls.push(Decl {
                name,
                words: words.to_owned(),
                numbers,
                initial,
                is_weak: false,
            });
        }
        var
    }

    pub(super) fn variable(
        &mut self,
        words: &str,
        variable: &Variable,
        local: bool,
    ) -> Result<Var, Unsupported> {
        let shape = self.shapes().of(&variable.ty, local);
        let initial = self.shapes().constant(&variable.initial, &shape)?;
        Ok(self.declare(words, shape, initial))
    }

    /// A variable that lives for one transition.
    pub(super) fn temp(&mut self) -> String {
        self.temps += 1;
        self.most_temps = self.most_temps.max(self.temps);
        format!("temp_[{}]", self.temps - 1)
    }

    pub(super) fn label(&mut self) -> String {
        self.labels += 1;
        format!("L_{}", self.labels)
    }

    /// Where a local of code is that lives for one transition.
    pub(super) fn scratch(&mut self, code: CodeId, local: usize) -> Result<Var, Unsupported> {
        let var = match self.scratch.get(&(code, local)) {
            Some(var) => var.clone(),
            None => {
                let known = &self.program.codes[usize::from(code)];
                let variable = &known.locals[local];
                let words = format!("{} {}", known.name, variable.name);
                let shape = self.shapes().of(&variable.ty, true);
                let initial = self.shapes().constant(&variable.initial, &shape)?;
                let name = self.names.make(&words);
                let var = Var {
                    name: name.clone(),
                    size: shape.size(),
                    shape: shape.clone(),
                    initial,
                };
                if var.size > 0 {
                    self.scratch_decls.push(Decl {
                        name,
                        words,
                        numbers: shape.numbers(),
                        initial: vec!["0".to_owned(); var.size],
                        is_weak: true,
                    });
                }
                self.scratch.insert((code, local), var.clone());
                var
            }
        };
        self.used.extend(var.numbers());
        Ok(var)
    }

    /// A number that says for one transition whether a loss rule was used.
    pub(super) fn use_flag(&mut self, name: &str) {
        if !self.scratch_decls.iter().any(|decl| decl.name == name) {
            self.scratch_decls.push(Decl {
                name: name.to_owned(),
                words: "whether this rule has been used".to_owned(),
                numbers: vec![Scalar::plain(What::YesNo, 0, 1)],
                initial: vec!["0".to_owned()],
                is_weak: true,
            });
        }
        self.used.insert(name.to_owned());
    }

    /// Another transition begins.
    pub(super) fn begin(&mut self) {
        self.used.clear();
        self.temps = 0;
    }

    /// Everything that lives for one transition is forgotten.
    pub(super) fn tidy_up(&mut self) -> Block {
        let temps = (0..self.temps).map(|at| format!("temp_[{at}]"));
        let all = self.used.iter().cloned().chain(temps);
        all.map(|number| set(&number, "0")).collect()
    }

    /// An id that nobody has.
    pub(super) fn fresh_id(&mut self, client: u8, before: &mut Block) -> Flat {
        let temp = self.temp();
        before.push(super::text::Stmt::Do("fresh_id_++".to_owned()));
        before.push(super::text::Stmt::Do(format!(
            "assert(fresh_id_ <= {FRESH_IDS})"
        )));
        before.push(set(&temp, &format!("{client} * POOL_ + IDS_ + fresh_id_")));
        self.used.insert("fresh_id_".to_owned());
        let scalar = Scalar::plain(What::Id, 1, i32::from(i16::MAX) - 1);
        Flat::one(scalar, temp)
    }

    /// Whether a thread is stopped.
    pub(super) fn is_stopped(&self, thread: u8) -> String {
        let at = &self.world.threads[usize::from(thread)].at;
        format!("({at} == {})", self.rests(thread))
    }

    /// The number of a thread's place if it is stopped.
    pub(super) fn rests(&self, thread: u8) -> usize {
        self.program.thread_code(thread).rests.len()
    }

    fn services(&mut self) -> Result<(), Unsupported> {
        let program = self.program;
        for service in &program.services {
            let mut shared = Vec::new();
            for variable in &service.shared {
                let words = format!("{}.{}", service.name, variable.name);
                shared.push(self.variable(&words, variable, false)?);
            }
            self.world.shared.push(shared);
            let mut servers = Vec::new();
            for server in 0..service.servers {
                let mut state = Vec::new();
                for variable in &service.state {
                    let words =
                        server_words(&service.name, service.servers, server, &variable.name);
                    state.push(self.variable(&words, variable, false)?);
                }
                servers.push(state);
            }
            self.world.servers.push(servers);
        }
        Ok(())
    }

    fn clients(&mut self) -> Result<(), Unsupported> {
        let program = self.program;
        for node in &program.nodes {
            let mut variables = Vec::new();
            for variable in &node.state {
                let words = format!("{}.{}", node.name, variable.name);
                variables.push(self.variable(&words, variable, false)?);
            }
            self.world.nodes.push(variables);
        }
        for (number, client) in (0u8..).zip(&program.clients) {
            let mut variables = Vec::new();
            for variable in &program.kinds[usize::from(client.kind)].state {
                let words = format!("{}.{}", client.name, variable.name);
                variables.push(self.variable(&words, variable, false)?);
            }
            self.world.clients.push(variables);
            for thread in client.threads.clone() {
                let thread = self.thread(thread)?;
                self.world.threads.push(thread);
            }
            self.notices_of(number)?;
            self.beliefs_of(number)?;
        }
        Ok(())
    }

    fn thread(&mut self, number: u8) -> Result<ThreadVars, Unsupported> {
        let program = self.program;
        let code = self.program.thread_code(number);
        let known = &program.threads[usize::from(number)];
        let client = &program.clients[usize::from(known.client)];
        let kind = &program.kinds[usize::from(client.kind)];
        let words = thread_words(program, number);
        let is_stopped = kind
            .threads
            .get(usize::from(known.number))
            .is_some_and(|kind| kind.stopped);
        let rests = small(code.rests.len());
        let first = match is_stopped {
            true => rests,
            false => small(first_rest(code)?),
        };
        let at = self.one(&format!("{words} is at"), rests, first);
        let acted = self.one(&format!("{words} has acted"), 1, 0);
        let left = match super::bounds::longest_wait(code)? {
            0 => None,
            most => {
                // Who begins with a wait is waiting already.
                let first = if is_stopped { 0 } else { code.waits_first() };
                Some(self.one(&format!("{words} waits"), most.into(), first.into()))
            }
        };
        let mut locals = Vec::new();
        for variable in &code.locals {
            locals.push(self.variable(&format!("{words}.{}", variable.name), variable, true)?);
        }
        let mut calls = BTreeMap::new();
        for (pc, line) in (0u16..).zip(&code.lines) {
            let Instruction::Call(call) = line else {
                continue;
            };
            let service = &program.services[usize::from(call.service)];
            let operation = &service.operations[usize::from(call.operation)];
            if !operation.waits || self.is_far(call) {
                continue;
            }
            if call.within.is_some() {
                return unsupported("a call `within` a time of an operation that waits");
            }
            let mut servers = Vec::new();
            for server in 0..service.servers {
                let at = server_words(&service.name, service.servers, server, &operation.name);
                servers.push(self.call(&format!("{words} {at}"), operation)?);
            }
            calls.insert(pc, servers);
        }
        Ok(ThreadVars {
            at,
            left,
            acted,
            locals,
            calls,
        })
    }

    fn call(&mut self, words: &str, operation: &Operation) -> Result<CallVars, Unsupported> {
        let code = &self.program.codes[usize::from(operation.code)];
        let most = i32::from(WAITS) + small(code.rests.len());
        let state = self.one(&format!("{words} call"), most, 0);
        let longest = super::bounds::longest_wait(code)?;
        let left = self.one(&format!("{words} waits"), longest.into(), 0);
        let mut locals = Vec::new();
        for variable in &code.locals {
            locals.push(self.variable(&format!("{words}.{}", variable.name), variable, true)?);
        }
        let mut answers = Vec::new();
        for (number, ty) in (1..).zip(&operation.answers) {
            let shape = optional(self.shapes().of(ty, true));
            let blank = shape.blank();
            answers.push(self.declare(&format!("{words} answer {number}"), shape, blank));
        }
        Ok(CallVars {
            state,
            left,
            locals,
            answers,
        })
    }

    fn notices_of(&mut self, client: u8) -> Result<(), Unsupported> {
        let program = self.program;
        let mut boxes = Vec::new();
        for (notice, known) in (0u8..).zip(&program.notices) {
            let Some(within) = program.notice_delay(client, notice) else {
                boxes.push(None);
                continue;
            };
            let words = format!(
                "{} {}",
                program.clients[usize::from(client)].name,
                known.name
            );
            let state = self.one(&words, 2 + i32::from(within), 0);
            let value = known.value.as_ref().map(|ty| {
                let shape = optional(self.shapes().of(ty, true));
                let blank = shape.blank();
                self.declare(&format!("{words} value"), shape, blank)
            });
            boxes.push(Some(NoticeVars {
                state,
                value,
                within,
            }));
        }
        self.world.notices.push(boxes);
        Ok(())
    }

    fn beliefs_of(&mut self, client: u8) -> Result<(), Unsupported> {
        let mut timers: BTreeMap<u8, Vec<String>> = BTreeMap::new();
        for (code, thread) in codes_of_client(self.program, client) {
            for line in &self.program.codes[usize::from(code)].lines {
                if let Instruction::Hold {
                    lock,
                    while_: Some(place),
                    ..
                } = line
                {
                    let timer = self.timer_of(client, thread, place)?;
                    let known = timers.entry(*lock).or_default();
                    if !known.contains(&timer) {
                        known.push(timer);
                    }
                }
            }
        }
        for (lock, timers) in timers {
            let words = format!(
                "{} believes while {}",
                self.program.clients[usize::from(client)].name,
                self.program.locks[usize::from(lock)].name
            );
            let on = self.one(&words, small(timers.len()), 0);
            self.world.beliefs.push(Belief {
                client,
                lock,
                on,
                timers,
            });
        }
        Ok(())
    }

    /// The number of a timer on which a belief depends.
    pub(super) fn timer_of(
        &mut self,
        client: u8,
        thread: Option<u8>,
        place: &Place,
    ) -> Result<String, Unsupported> {
        let locals = thread
            .and_then(|thread| self.world.threads.get(usize::from(thread)))
            .map(|thread| thread.locals.iter().cloned().map(Local::At).collect());
        if matches!(place.base, Base::Local(_)) && locals.is_none() {
            return unsupported("`hold while` with a timer that does not live between steps");
        }
        let is_fixed = |step: &PathStep| match step {
            PathStep::Field(_) => true,
            PathStep::Index(index, _) => matches!(index, Expr::MeClient | Expr::Value(_)),
        };
        if !place.path.iter().all(is_fixed) {
            return unsupported("`hold while` with a timer that has a changing index");
        }
        let scope = Scope {
            client: Some(client),
            thread,
            locals: locals.unwrap_or_default(),
            ..Scope::default()
        };
        Ok(self.place(&scope, place)?.number(0))
    }

    fn pauses(&mut self) {
        let program = self.program;
        let mut targets: BTreeMap<PauseTarget, Vec<usize>> = BTreeMap::new();
        for (number, rule) in program.adversary.pauses.iter().enumerate() {
            if rule.count == Some(0) {
                continue;
            }
            for of in &rule.of {
                let rules = targets.entry(*of).or_default();
                if !rules.contains(&number) {
                    rules.push(number);
                }
            }
        }
        for (of, rules) in targets {
            let lengths = rules.iter();
            let lengths = lengths.filter_map(|rule| program.adversary.pauses[*rule].length);
            let most = 1 + lengths.max().unwrap_or(0);
            let words = match of {
                PauseTarget::Node(node) => program.nodes[usize::from(node)].name.clone(),
                PauseTarget::Thread(thread) => thread_words(program, thread),
            };
            let paused = self.one(&format!("{words} is paused"), most.into(), 0);
            self.world.pauses.push(PauseVars {
                of,
                words,
                paused,
                most,
                rules,
            });
        }
    }

    fn budgets(&mut self) {
        let program = self.program;
        for rule in &program.adversary.pauses {
            let left = self.budget("pauses left", rule.count);
            self.world.pause_budgets.push(left);
        }
        for rule in &program.adversary.losses {
            let service = &program.services[usize::from(rule.service)].name;
            let left = self.budget(&format!("losses left at {service}"), rule.budget);
            self.world.loss_budgets.push(left);
        }
        for service in &program.services {
            let mut all = Vec::new();
            for fault in &service.faults {
                let words = format!("{}.{} left", service.name, fault.name);
                all.push(self.budget(&words, fault.budget));
            }
            self.world.fault_budgets.push(all);
        }
    }

    fn budget(&mut self, words: &str, bound: Option<u16>) -> Option<String> {
        let most = bound.filter(|bound| *bound > 0)?;
        Some(self.one(words, most.into(), most.into()))
    }

    /// All variables of a class of counters, or of ids: those that keep a number alive, and others.
    pub(super) fn numbers_of(&self, what: What) -> (Vec<String>, Vec<String>) {
        let (mut strong, mut weak) = (Vec::new(), Vec::new());
        for decl in &self.decls {
            for (at, scalar) in decl.numbers.iter().enumerate() {
                if scalar.what == what {
                    let of = if decl.is_weak { &mut weak } else { &mut strong };
                    of.push(decl.number(at));
                }
            }
        }
        (strong, weak)
    }

    /// The number of a counter that is raised in a step: higher than all that stand in a state.
    pub(super) fn fresh_counter(&self, class: u8) -> usize {
        let (strong, weak) = self.numbers_of(What::Counter(class));
        strong.len() + weak.len() + 1
    }

    /// In how many places an id can stand.
    pub(super) fn id_places(&self) -> usize {
        let (strong, weak) = self.numbers_of(What::Id);
        strong.len() + weak.len()
    }

    /// On behalf of which thread code is executed: a handler's calls are those of the first.
    pub(super) fn thread_for(&self, scope: &Scope) -> u8 {
        scope.thread.unwrap_or_else(|| {
            let client = scope.client.unwrap_or(0);
            self.program.clients[usize::from(client)].threads.start
        })
    }

    /// The server that promises a lock: all are one where the field is shared.
    pub(super) fn server_for(&self, scope: &Scope, lock: u8) -> u8 {
        let known = self.program.locks.get(usize::from(lock));
        match scope.server {
            Some((_, server)) if !known.is_some_and(|lock| lock.shared) => server,
            _ => 0,
        }
    }

    /// The values that binders stand for, as values.
    pub(super) fn bindings(&self, binders: &[Domain]) -> Vec<Vec<Flat>> {
        let mut all = vec![Vec::new()];
        for domain in binders {
            let (what, low) = (what_of(domain), lowest(domain));
            let mut longer = Vec::new();
            for bound in &all {
                for at in 0..self.shapes().size(domain) {
                    let mut bound: Vec<Flat> = bound.clone();
                    bound.push(Flat::constant_of(what, low + small(at)));
                    longer.push(bound);
                }
            }
            all = longer;
        }
        all
    }
}

/// What the members of a domain are.
pub(super) fn what_of(domain: &Domain) -> What {
    match domain {
        Domain::Client => What::Client,
        Domain::Server(service) => What::Server(*service),
        Domain::Number(..) => What::Number,
        Domain::Choice(_) => What::Choice,
        Domain::YesNo => What::YesNo,
    }
}

/// The same shape, which can be absent.
pub(super) fn optional(shape: Shape) -> Shape {
    match shape {
        Shape::One(scalar) if matches!(scalar.what, What::Number | What::Choice) => {
            Shape::One(Scalar {
                none: true,
                ..scalar
            })
        }
        shape => shape,
    }
}

/// What people call something at a server.
pub(super) fn server_words(service: &str, servers: u8, server: u8, what: &str) -> String {
    match servers {
        1 => format!("{service}.{what}"),
        _ => format!("{service}[{}].{what}", server + 1),
    }
}

/// What people call a thread.
pub(super) fn thread_words(program: &Program, number: u8) -> String {
    let thread = &program.threads[usize::from(number)];
    let client = &program.clients[usize::from(thread.client)];
    match client.threads.len() {
        1 => client.name.clone(),
        _ => format!("{} {}", client.name, thread.name),
    }
}

/// The codes that a client executes, and for which thread, if it is a thread's.
pub(super) fn codes_of_client(program: &Program, client: u8) -> Vec<(CodeId, Option<u8>)> {
    let known = &program.clients[usize::from(client)];
    let handlers = &program.kinds[usize::from(known.kind)].handlers;
    let threads = known.threads.clone();
    threads
        .map(|thread| (program.threads[usize::from(thread)].code, Some(thread)))
        .chain(handlers.iter().map(|handler| (handler.code, None)))
        .collect()
}

/// The rest at which a thread begins.
pub(super) fn first_rest(code: &Code) -> Result<usize, Unsupported> {
    let mut pc = 0;
    for _ in 0..=code.lines.len() {
        match code.lines.get(usize::from(pc)) {
            Some(Instruction::Jump(to)) => pc = *to,
            _ => break,
        }
    }
    match rest_at(code, pc) {
        Some(rest) => Ok(rest),
        None => unsupported(format!("`{}` does not rest where it begins", code.name)),
    }
}

/// Which rest a line is.
pub(super) fn rest_at(code: &Code, pc: Pc) -> Option<usize> {
    code.rests.iter().position(|rest| rest.pc == pc)
}

/// Whether code ever assigns to a local.
pub(super) fn assigns(code: &Code, local: usize) -> bool {
    let is_local = |place: &Place| match place.base {
        Base::Local(other) => usize::from(other) == local,
        _ => false,
    };
    code.lines.iter().any(|line| match line {
        Instruction::Set(place, _)
        | Instruction::Grant { place, .. }
        | Instruction::Clear(place)
        | Instruction::Revoke(place)
        | Instruction::Raise(place)
        | Instruction::StartTimer(place, _)
        | Instruction::Push(place, _)
        | Instruction::Remove(place, _) => is_local(place),
        Instruction::Call(call) | Instruction::Send(call) => call.into.iter().any(is_local),
        Instruction::Await { into, .. } => into.as_ref().is_some_and(is_local),
        _ => false,
    })
}

/// Whether a place is a lock.
pub(super) fn is_grant(place: &Place) -> bool {
    matches!(place.ty, Type::Grant(_))
}
