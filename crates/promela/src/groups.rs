//! Everything that can happen next: one option of the loop for each.

use fencepost_language::program::{Domain, PauseTarget};

use super::Unsupported;
use super::flat::Flat;
use super::scope::{Local, Scope};
use super::shape::What;
use super::text::{Block, Stmt, all, any, not, set, when};
use super::world::{CallVars, Maker, server_words, thread_words};

/// One kind of transition.
pub(super) struct Group {
    /// What people call it.
    pub(super) label: String,
    /// When it can happen.
    pub(super) guard: String,
    pub(super) block: Block,
    /// Whether code is executed in it, so that counters or ids may have to be renamed.
    pub(super) executes: bool,
}

/// A condition that is used in several places, by name.
pub(super) struct Macro {
    pub(super) name: String,
    pub(super) text: String,
}

/// An act of a server, for one server and what its binders stand for.
struct ActAt {
    label: String,
    server: (u8, u8),
    code: u16,
    bound: Vec<Flat>,
    condition: String,
    within: u16,
    countdown: Option<String>,
}

/// All that happens.
#[derive(Default)]
pub(super) struct Groups {
    pub(super) macros: Vec<Macro>,
    pub(super) groups: Vec<Group>,
    pub(super) tick: Option<Group>,
    /// Countdowns of acts run exactly while their conditions are so.
    pub(super) count_acts: Block,
}

impl Maker<'_> {
    pub(super) fn groups(&mut self) -> Result<Groups, Unsupported> {
        let mut made = Groups::default();
        let acts = self.acts()?;
        made.count_acts = count_acts(&acts);
        let due: Vec<String> = acts.iter().map(ActAt::is_due).collect();
        let due = any(&due);
        let nothing_is_due = match due.as_str() {
            "false" => None,
            due => {
                made.name("act_is_due_", due);
                Some("!act_is_due_".to_owned())
            }
        };
        // What has to arrive does so before anybody acts.
        let quiet = match self.anything_has_to_arrive().as_str() {
            "false" => nothing_is_due.clone(),
            arrives => {
                made.name("has_to_arrive_", arrives);
                let so = nothing_is_due.iter().cloned();
                let so: Vec<String> = so.chain(["!has_to_arrive_".to_owned()]).collect();
                Some(all(&so))
            }
        };
        let acted = self.world.threads.iter().map(|vars| vars.acted.clone());
        made.name("nobody_acted_", &not(&any(&acted.collect::<Vec<_>>())));
        for thread in self.threads() {
            let due = self.is_due(thread)?;
            if due != "false" {
                made.name(&due_name(thread), &due);
            }
        }
        self.client_groups(&mut made)?;
        self.arrivals(&mut made);
        for group in &mut made.groups {
            let so: Vec<String> = [group.guard.clone()]
                .into_iter()
                .chain(quiet.clone())
                .collect();
            group.guard = all(&so);
        }
        self.deliveries(&mut made, nothing_is_due.as_ref())?;
        self.service_groups(&mut made, acts, quiet.as_ref())?;
        self.fault_groups(&mut made, nothing_is_due.as_ref())?;
        made.tick = Some(self.tick(&made, quiet.as_ref())?);
        if let Some((has_begun, first)) = self.beginning() {
            for group in made.groups.iter_mut().chain(&mut made.tick) {
                group.guard = all(&[has_begun.clone(), group.guard.clone()]);
            }
            made.groups.insert(0, first);
        }
        Ok(made)
    }

    fn threads(&self) -> Vec<u8> {
        (0u8..)
            .zip(&self.program.threads)
            .map(|(thread, _)| thread)
            .collect()
    }

    fn client_groups(&mut self, made: &mut Groups) -> Result<(), Unsupported> {
        let program = self.program;
        for (number, client) in (0u8..).zip(&program.clients) {
            let is_first = program
                .clients
                .iter()
                .position(|other| other.node == client.node)
                == Some(usize::from(number));
            let pauses: Vec<usize> = (0..self.world.pauses.len())
                .filter(|pause| match self.world.pauses[*pause].of {
                    PauseTarget::Node(node) => is_first && node == client.node,
                    PauseTarget::Thread(thread) => client.threads.contains(&thread),
                })
                .collect();
            for pause in &pauses {
                let pause = &self.world.pauses[*pause];
                made.groups.push(Group {
                    label: format!("{} goes on", pause.words),
                    guard: format!("({} > 0 && nobody_acted_)", pause.paused),
                    block: vec![set(&pause.paused, "0")],
                    executes: false,
                });
            }
            for thread in client.threads.clone() {
                self.thread_groups(thread, made)?;
            }
            for handler in &program.kinds[usize::from(client.kind)].handlers {
                let notice = &program.notices[usize::from(handler.notice)].name;
                self.begin();
                let guard = self.can_handle(number, handler);
                if guard == "false" {
                    continue;
                }
                let block = self.handle(number, handler)?;
                let label = format!("{}: on {notice}", client.name);
                made.groups.push(self.group(label, guard, block));
            }
            for thread in client.threads.clone() {
                self.proceedings(thread, made)?;
            }
            for pause in pauses {
                let group = self.pause_group(pause, made)?;
                made.groups.push(group);
            }
        }
        Ok(())
    }

    fn thread_groups(&mut self, thread: u8, made: &mut Groups) -> Result<(), Unsupported> {
        let code = self.program.thread_code(thread);
        for (number, rest) in code.rests.iter().enumerate() {
            self.begin();
            let guard = self.can_act(thread, number)?;
            let block = self.act(thread, number)?;
            let label = match &rest.label {
                Some(label) => label.clone(),
                None => format!("line {}", rest.pc),
            };
            let label = format!("{}: {label}", thread_words(self.program, thread));
            made.groups.push(self.group(label, guard, block));
        }
        Ok(())
    }

    /// Ends a group: what lives for one transition is forgotten.
    pub(super) fn group(&mut self, label: String, guard: String, mut block: Block) -> Group {
        block.push(Stmt::Note("what lives for one transition".to_owned()));
        block.extend(self.tidy_up());
        Group {
            label,
            guard,
            block,
            executes: true,
        }
    }

    /// Operations of a thread's calls that wait, by rest.
    fn waiting(&self, thread: u8) -> Vec<(Scope, CallVars, u16, usize)> {
        let program = self.program;
        let code = self.program.thread_code(thread);
        let mut all = Vec::new();
        for (pc, servers) in &self.world.threads[usize::from(thread)].calls {
            let Some(fencepost_language::program::Instruction::Call(call)) =
                code.lines.get(usize::from(*pc))
            else {
                continue;
            };
            let service = &program.services[usize::from(call.service)];
            let operation = &service.operations[usize::from(call.operation)];
            for (server, slots) in (0u8..).zip(servers) {
                let locals = slots.locals.iter().cloned().map(Local::At).collect();
                let scope = Scope {
                    client: Some(program.threads[usize::from(thread)].client),
                    thread: Some(thread),
                    server: Some((call.service, server)),
                    operation: Some(call.operation),
                    locals,
                };
                for rest in 0..program.codes[usize::from(operation.code)].rests.len() {
                    all.push((scope.clone(), slots.clone(), operation.code, rest));
                }
            }
        }
        all
    }

    fn proceedings(&mut self, thread: u8, made: &mut Groups) -> Result<(), Unsupported> {
        for (scope, slots, code, rest) in self.waiting(thread) {
            self.begin();
            let Some((guard, _)) = self.can_proceed(&scope, &slots, code, rest)? else {
                continue;
            };
            let server = scope.server.map_or(0, |(_, server)| server);
            let label = format!(
                "{} goes on at server {} for {}",
                self.program.codes[usize::from(code)].name,
                server + 1,
                thread_words(self.program, thread)
            );
            let block = self.proceed(scope, &slots, code, rest)?;
            made.groups.push(self.group(label, guard, block));
        }
        Ok(())
    }

    fn pause_group(&mut self, number: usize, made: &Groups) -> Result<Group, Unsupported> {
        let program = self.program;
        let pause = self.world.pauses[number].clone();
        let stopped: Vec<u8> = self
            .threads()
            .into_iter()
            .filter(|thread| match pause.of {
                PauseTarget::Thread(of) => of == *thread,
                PauseTarget::Node(node) => {
                    let client = program.threads[usize::from(*thread)].client;
                    program.clients[usize::from(client)].node == node
                }
            })
            .collect();
        let room = |rule: &usize| match &self.world.pause_budgets[*rule] {
            Some(left) => format!("{left} > 0"),
            None => "true".to_owned(),
        };
        let rooms: Vec<String> = pause.rules.iter().map(room).collect();
        let mut so = vec![format!("{} == 0", pause.paused)];
        if !rooms.contains(&"true".to_owned()) {
            so.push(any(&rooms));
        }
        let mut delays = Vec::new();
        let lengths = pause
            .rules
            .iter()
            .map(|rule| program.adversary.pauses[*rule].length);
        let is_endless = lengths
            .zip(&rooms)
            .rfold("false".to_owned(), |otherwise, (length, room)| {
                format!("({room} -> {} : {otherwise})", length.is_none())
            });
        for &thread in &stopped {
            delays.push(if made.has(&due_name(thread)) {
                due_name(thread)
            } else {
                self.is_ready(thread)?
            });
            let at = &self.world.threads[usize::from(thread)].at;
            let rests = self.program.thread_code(thread).rests.iter().enumerate();
            let idle = rests.filter(|(_, rest)| program.may_idle_as_holder(thread, rest.pc));
            delays.extend(idle.map(|(rest, _)| format!("({at} == {rest} && {is_endless})")));
        }
        for (number, client) in (0..)
            .zip(&program.clients)
            .filter(|(_, it)| pause.of == PauseTarget::Node(it.node))
        {
            let handlers = program.kinds[usize::from(client.kind)].handlers.iter();
            delays.extend(handlers.map(|handler| self.can_handle(number, handler)));
        }
        so.push(any(&delays));
        let mut block = Vec::new();
        for thread in stopped.iter().filter(|it| made.has(&due_name(**it))) {
            let acted = &self.world.threads[usize::from(*thread)].acted;
            block.push(when(due_name(*thread), vec![set(acted, "1")]));
        }
        let mut ways = Vec::new();
        for (rule, room) in pause.rules.iter().zip(rooms) {
            let length = program.adversary.pauses[*rule].length.unwrap_or(0);
            let mut begins = vec![set(&pause.paused, &(1 + length).to_string())];
            if let Some(left) = &self.world.pause_budgets[*rule] {
                begins.push(Stmt::Do(format!("{left}--")));
            }
            let is_last = room == "true";
            ways.push((room, begins));
            if is_last {
                break;
            }
        }
        block.push(Stmt::If(ways, Vec::new()));
        Ok(Group {
            label: format!("{} pauses (a fault)", pause.words),
            guard: all(&so),
            block,
            executes: false,
        })
    }

    fn arrivals(&self, made: &mut Groups) {
        for (client, boxes) in self.program.clients.iter().zip(&self.world.notices) {
            for (notice, slots) in self.program.notices.iter().zip(boxes) {
                let Some(slots) = slots.as_ref().filter(|slots| slots.within > 0) else {
                    continue;
                };
                made.groups.push(Group {
                    label: format!("{} hears {}", client.name, notice.name),
                    guard: format!("({} >= 2)", slots.state),
                    block: vec![set(&slots.state, "1")],
                    executes: false,
                });
            }
        }
    }

    fn acts(&mut self) -> Result<Vec<ActAt>, Unsupported> {
        let program = self.program;
        let mut all = Vec::new();
        for (service, known) in (0u8..).zip(&program.services) {
            for act in &known.acts {
                let servers = if act.of_each_server { known.servers } else { 1 };
                for server in 0..servers {
                    for bound in self.bindings(&act.binders) {
                        let at = (service, server);
                        let condition = self.condition_of(at, act.code, &bound, &act.condition)?;
                        let label = self.bound_words(at, servers, &act.name, &act.binders, &bound);
                        let countdown = (act.within > 0).then(|| {
                            let most = i32::from(act.within) + 1;
                            let name = self.one(&format!("countdown of {label}"), most, 0);
                            // It may run from the beginning on.
                            if let Some(decl) = self.decls.last_mut() {
                                decl.initial = vec![format!("({condition} -> {most} : 0)")];
                            }
                            name
                        });
                        all.push(ActAt {
                            label,
                            server: at,
                            code: act.code,
                            condition,
                            within: act.within,
                            countdown,
                            bound,
                        });
                    }
                }
            }
        }
        Ok(all)
    }

    fn bound_words(
        &self,
        (service, server): (u8, u8),
        servers: u8,
        name: &str,
        binders: &[Domain],
        bound: &[Flat],
    ) -> String {
        let service = &self.program.services[usize::from(service)].name;
        let mut words = server_words(service, servers, server, name);
        for (domain, value) in binders.iter().zip(bound) {
            let number = value.constant().unwrap_or(0);
            let word = match domain {
                Domain::Client => {
                    let client = usize::try_from(number).unwrap_or(0);
                    self.program.clients[client].name.clone()
                }
                Domain::Server(_) => (number + 1).to_string(),
                _ => number.to_string(),
            };
            words = format!("{words} [{word}]");
        }
        words
    }

    fn service_groups(
        &mut self,
        made: &mut Groups,
        acts: Vec<ActAt>,
        quiet: Option<&String>,
    ) -> Result<(), Unsupported> {
        for act in acts {
            self.begin();
            let guard = match &act.countdown {
                None => act.condition.clone(),
                Some(countdown) => {
                    let first = act.within + 1;
                    let mut may = vec![
                        format!("{countdown} > 0"),
                        format!("(nobody_acted_ || {countdown} == {first})"),
                    ];
                    may.extend(quiet.cloned());
                    format!("({countdown} == 1 || {})", all(&may))
                }
            };
            let block = self.alone(act.server, act.code, &act.bound)?;
            made.groups.push(self.group(act.label, guard, block));
        }
        Ok(())
    }

    /// Faults that code declares. They happen between two messages that have to arrive, too.
    fn fault_groups(
        &mut self,
        made: &mut Groups,
        nothing_is_due: Option<&String>,
    ) -> Result<(), Unsupported> {
        let program = self.program;
        for (service, known) in (0u8..).zip(&program.services) {
            for (number, fault) in known.faults.iter().enumerate() {
                if fault.budget == Some(0) {
                    continue;
                }
                let servers = if fault.of_each_server {
                    known.servers
                } else {
                    1
                };
                for server in 0..servers {
                    for bound in self.bindings(&fault.binders) {
                        self.begin();
                        let at = (service, server);
                        let left = self.world.fault_budgets[usize::from(service)][number].clone();
                        let mut so: Vec<String> =
                            left.iter().map(|left| format!("{left} > 0")).collect();
                        if let Some(is_so) = &fault.condition {
                            so.push(self.condition_of(at, fault.code, &bound, is_so)?);
                        }
                        so.extend(nothing_is_due.cloned());
                        let mut block: Block = left
                            .iter()
                            .map(|left| Stmt::Do(format!("{left}--")))
                            .collect();
                        block.extend(self.alone(at, fault.code, &bound)?);
                        let label =
                            self.bound_words(at, servers, &fault.name, &fault.binders, &bound);
                        let label = format!("{label} (a fault)");
                        made.groups.push(self.group(label, all(&so), block));
                    }
                }
            }
        }
        Ok(())
    }

    fn tick(&mut self, made: &Groups, quiet: Option<&String>) -> Result<Group, Unsupported> {
        let program = self.program;
        self.begin();
        let mut so: Vec<String> = quiet.cloned().into_iter().collect();
        for thread in self.threads() {
            if made.has(&due_name(thread)) {
                so.push(not(&due_name(thread)));
            }
        }
        for (number, client) in (0u8..).zip(&program.clients) {
            for handler in &program.kinds[usize::from(client.kind)].handlers {
                let can = self.can_handle(number, handler);
                so.extend((can != "false").then(|| not(&can)));
            }
        }
        let late = self.world.notices.iter().flatten().flatten();
        let late: Vec<String> = late
            .filter(|slots| slots.within > 0)
            .map(|slots| slots.state.clone())
            .collect();
        so.extend(late.iter().map(|state| format!("{state} != 2")));
        for thread in self.threads() {
            for (scope, slots, code, rest) in self.waiting(thread) {
                if let Some((can, true)) = self.can_proceed(&scope, &slots, code, rest)? {
                    so.push(not(&can));
                }
            }
        }
        let mut block = self.promises_tick();
        block.extend(self.clocks_tick());
        block.extend(self.shrink_gaps());
        block.extend(self.letters_tick());
        for belief in self.world.beliefs.clone() {
            for (number, timer) in (1..).zip(&belief.timers) {
                let over = format!("({} == {number} && {timer} == 0)", belief.on);
                block.push(when(over, self.turns(belief.client, belief.lock, false)));
            }
        }
        let less = |number: &str, least: i32| {
            when(
                format!("({number} > {least})"),
                vec![Stmt::Do(format!("{number}--"))],
            )
        };
        for vars in &self.world.threads {
            block.push(set(&vars.acted, "0"));
            block.extend(vars.left.iter().map(|left| less(left, 0)));
            let calls = vars.calls.values().flatten();
            block.extend(calls.map(|call| less(&call.left, 0)));
        }
        for pause in self.world.pauses.iter().filter(|pause| pause.most > 1) {
            let paused = &pause.paused;
            block.push(Stmt::If(
                vec![
                    (format!("({paused} == 2)"), vec![set(paused, "0")]),
                    (
                        format!("({paused} > 2)"),
                        vec![Stmt::Do(format!("{paused}--"))],
                    ),
                ],
                Vec::new(),
            ));
        }
        let countdowns = made.count_acts.iter().filter_map(|stmt| match stmt {
            Stmt::If(ways, _) => ways.first()?.1.first(),
            _ => None,
        });
        for stmt in countdowns.collect::<Vec<_>>() {
            if let Stmt::Do(words) = stmt
                && let Some(countdown) = words.strip_suffix(" = 0")
            {
                block.push(less(countdown, 1));
            }
        }
        block.extend(late.iter().map(|state| less(state, 2)));
        Ok(Group {
            label: "the tick ends".to_owned(),
            guard: all(&so),
            block,
            executes: false,
        })
    }

    /// Where the order of instants is kept, each gap that is wider than the horizon shrinks to it.
    fn shrink_gaps(&mut self) -> Block {
        let all = self.decls.iter().flat_map(|decl| {
            decl.numbers
                .iter()
                .enumerate()
                .map(|(at, it)| (decl.number(at), *it))
        });
        let instants: Vec<_> = all
            .filter(|(_, it)| it.what == What::Instant && -it.low > it.high)
            .collect();
        if instants.is_empty() {
            return Vec::new();
        }
        let (old, gap) = (self.temp(), self.temp());
        let mut block = Vec::new();
        for (own, scalar) in &instants {
            let mut shrinks = vec![set(&old, own), set(&gap, &format!("0 - {own}"))];
            for (other, _) in &instants {
                let is_nearer =
                    format!("({other} != none && {other} > {old} && {other} - {old} < {gap})");
                shrinks.push(when(
                    is_nearer,
                    vec![set(&gap, &format!("{other} - {old}"))],
                ));
            }
            for (other, _) in &instants {
                let moves = format!(
                    "({other} != none && {other} <= {old} && {gap} > {})",
                    scalar.high
                );
                shrinks.push(when(
                    moves,
                    vec![set(other, &format!("{other} + {gap} - {}", scalar.high))],
                ));
            }
            block.push(when(format!("({own} != none && {own} < 0)"), shrinks));
        }
        block.extend([set(&old, "0"), set(&gap, "0")]);
        block
    }

    /// Timers, grants and readings of clocks.
    fn clocks_tick(&self) -> Block {
        let mut block = Vec::new();
        for decl in self.decls.iter().filter(|decl| !decl.is_weak) {
            for (at, scalar) in decl.numbers.iter().enumerate() {
                let number = decl.number(at);
                let less = vec![Stmt::Do(format!("{number}--"))];
                match scalar.what {
                    What::Timer => block.push(when(format!("({number} > 0)"), less)),
                    What::Instant => block.push(when(
                        format!("({number} != none && {number} > {})", scalar.low),
                        less,
                    )),
                    What::Lease => block.push(Stmt::If(
                        vec![
                            (
                                format!("({number} == 1)"),
                                vec![set(&number, "0"), set(&decl.number(at - 1), "none")],
                            ),
                            (format!("({number} > 1)"), less),
                        ],
                        Vec::new(),
                    )),
                    _ => {}
                }
            }
        }
        block
    }
}

impl Groups {
    fn name(&mut self, name: &str, text: &str) {
        self.macros.push(Macro {
            name: name.to_owned(),
            text: text.to_owned(),
        });
    }

    fn has(&self, name: &str) -> bool {
        self.macros.iter().any(|known| known.name == name)
    }
}

impl ActAt {
    /// When it has to happen before anything else.
    fn is_due(&self) -> String {
        match &self.countdown {
            Some(countdown) => format!("({countdown} == 1)"),
            None => self.condition.clone(),
        }
    }
}

fn count_acts(acts: &[ActAt]) -> Block {
    let counted = acts
        .iter()
        .filter_map(|act| Some((act, act.countdown.as_ref()?)));
    counted
        .map(|(act, countdown)| {
            let first = (act.within + 1).to_string();
            Stmt::If(
                vec![
                    (not(&act.condition), vec![set(countdown, "0")]),
                    (format!("({countdown} == 0)"), vec![set(countdown, &first)]),
                ],
                Vec::new(),
            )
        })
        .collect()
}

fn due_name(thread: u8) -> String {
    format!("thread_{thread}_is_due_")
}
