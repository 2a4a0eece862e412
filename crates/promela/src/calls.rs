//! Calls: operations are executed at servers, and answers amount to something.

use std::collections::BTreeMap;

use fencepost_language::program::{
    Call, CallTarget, CodeId, DataId, Expr, Instruction, LossKind, Operation, Pc, ReplyMode,
};

use super::Unsupported;
use super::flat::Flat;
use super::flow::{Next, flow};
use super::lines::{Given, reset};
use super::scope::{Local, Scope};
use super::shape::{Shape, small, unsupported};
use super::text::{Block, Stmt, all, not, set, sum, when, wrong};
use super::world::{CallVars, Maker, NO, SILENCE, WAITS, YES, assigns, optional, rest_at};

/// What a call brings from one server.
#[derive(Clone, Debug)]
pub(super) struct Outcome {
    pub(super) server: u8,
    /// Where its state stands: 0 if the server was not asked.
    pub(super) state: String,
    /// The values of a positive answer.
    pub(super) values: Vec<Flat>,
}

/// An operation, or an act, as it is executed once.
pub(super) struct Run<'a> {
    pub(super) code: CodeId,
    pub(super) scope: Scope,
    /// Where it begins, and whether it leaves a wait there.
    pub(super) from: (Pc, bool),
    /// Where its outcome goes.
    pub(super) outcome: Option<Outcome>,
    /// What it keeps when it waits.
    pub(super) slots: Option<&'a CallVars>,
}

/// What a server sends when its operation has ended.
struct Sending {
    pc: Pc,
    is_sent: String,
    args: Vec<Flat>,
    servers: Vec<(u8, String)>,
}

impl<'a> Maker<'a> {
    /// A call at its servers, in order, as far as they are reached. `waits` is where the operations are
    /// kept if they wait.
    pub(super) fn ask(
        &mut self,
        caller: &Scope,
        call: &Call,
        waits: Option<&[CallVars]>,
        block: &mut Block,
    ) -> Result<Vec<Outcome>, Unsupported> {
        let args = self.arguments(caller, call, block)?;
        let servers = self.whom(caller, call, block)?;
        self.ask_with(caller, call, &args, &servers, waits, block)
    }

    pub(super) fn arguments(
        &mut self,
        caller: &Scope,
        call: &Call,
        block: &mut Block,
    ) -> Result<Vec<Flat>, Unsupported> {
        let program = self.program;
        let operation = self.operation(call);
        let code = &program.codes[usize::from(operation.code)];
        let mut args = Vec::new();
        for (at, arg) in call.args.iter().enumerate() {
            let ty = code.locals.get(at).map(|local| &local.ty);
            let mut value = self.checked(caller, arg, ty, block)?;
            if value.constant().is_none() && !value.is_none() {
                for number in &mut value.numbers {
                    let temp = self.temp();
                    block.push(set(&temp, number));
                    *number = temp;
                }
            }
            args.push(value);
        }
        Ok(args)
    }

    fn operation(&self, call: &Call) -> &'a Operation {
        let program = self.program;
        &program.services[usize::from(call.service)].operations[usize::from(call.operation)]
    }

    /// The servers that a call asks, each with when it does.
    pub(super) fn whom(
        &mut self,
        caller: &Scope,
        call: &Call,
        block: &mut Block,
    ) -> Result<Vec<(u8, String)>, Unsupported> {
        let servers = self.program.services[usize::from(call.service)].servers;
        let always = |server| (server, "true".to_owned());
        let by_number = |number: &str| -> Vec<(u8, String)> {
            (0..servers)
                .map(|server| (server, format!("({number} == {server})")))
                .collect()
        };
        Ok(match &call.to {
            CallTarget::All => (0..servers).map(always).collect(),
            CallTarget::Others => {
                let own = caller.server.filter(|(of, _)| *of == call.service);
                let others =
                    (0..servers).filter(|server| own.is_none_or(|(_, own)| own != *server));
                others.map(always).collect()
            }
            CallTarget::AnyOne if servers == 1 => vec![always(0)],
            CallTarget::AnyOne => {
                let temp = self.temp();
                let ways = (0..servers).map(|server| {
                    let server = server.to_string();
                    ("true".to_owned(), vec![set(&temp, &server)])
                });
                block.push(Stmt::Any(ways.collect(), Vec::new()));
                by_number(&temp)
            }
            CallTarget::One(server) => {
                let server = self.checked(caller, server, None, block)?;
                if let Some(server) = server.constant() {
                    return Ok(vec![always(u8::try_from(server).unwrap_or(0))]);
                }
                if let Some(absent) = server.absent() {
                    block.push(when(absent, vec![wrong("a call of a server that is none")]));
                }
                let temp = self.temp();
                block.push(set(&temp, &server.number()));
                by_number(&temp)
            }
            CallTarget::Those(local, is_so) => {
                let filter = (*local, Box::new(Expr::clone(is_so)));
                let mut those = Vec::new();
                for server in 0..servers {
                    let what = super::shape::What::Server(call.service);
                    let member = Flat::constant_of(what, server.into());
                    let passes = self.passes(caller, &member, Some(&filter))?;
                    let temp = self.temp();
                    block.push(set(&temp, &passes));
                    those.push((server, temp));
                }
                those
            }
        })
    }

    fn ask_with(
        &mut self,
        caller: &Scope,
        call: &Call,
        args: &[Flat],
        servers: &[(u8, String)],
        waits: Option<&[CallVars]>,
        block: &mut Block,
    ) -> Result<Vec<Outcome>, Unsupported> {
        let outcomes = self.outcomes(call, servers);
        block.extend(self.begin_reads(caller, call));
        let mut lost = BTreeMap::new();
        if caller.server.is_none() {
            for outcome in &outcomes {
                block.push(set(&outcome.state, "0"));
            }
            lost = self.loss(call, servers, LossKind::Request, block);
        }
        let code = self.operation(call).code;
        for ((server, asked), outcome) in servers.iter().zip(&outcomes) {
            let mut scope = Scope {
                client: caller.client,
                thread: caller.thread,
                server: Some((call.service, *server)),
                operation: Some(call.operation),
                locals: Vec::new(),
            };
            let slots = waits.map(|waits| &waits[usize::from(*server)]);
            let mut executed = Vec::new();
            self.begin_code(code, &mut scope, args, slots, &mut executed)?;
            let run = Run {
                code,
                scope,
                from: (0, false),
                outcome: Some(outcome.clone()),
                slots,
            };
            executed.extend(self.execute(run)?);
            if let Some(lost) = lost.get(server) {
                let silence = vec![set(&outcome.state, &SILENCE.to_string())];
                executed = vec![Stmt::If(vec![(lost.clone(), silence)], executed)];
            }
            block.push(when(asked.clone(), executed));
        }
        if caller.server.is_none() {
            self.lose_answers(call, &outcomes, block);
        }
        Ok(outcomes)
    }

    /// The answers that are lost: a free choice.
    pub(super) fn lose_answers(&mut self, call: &Call, outcomes: &[Outcome], block: &mut Block) {
        let given: Vec<(u8, String)> = outcomes
            .iter()
            .map(|outcome| {
                let state = &outcome.state;
                (
                    outcome.server,
                    format!("({state} == {YES} || {state} == {NO})"),
                )
            })
            .collect();
        let lost = self.loss(call, &given, LossKind::Answer, block);
        for outcome in outcomes {
            if let Some(lost) = lost.get(&outcome.server) {
                let silence = set(&outcome.state, &SILENCE.to_string());
                block.push(when(lost.clone(), vec![silence]));
            }
        }
    }

    pub(super) fn outcomes(&mut self, call: &Call, servers: &[(u8, String)]) -> Vec<Outcome> {
        let answers = &self.operation(call).answers;
        let mut outcomes = Vec::new();
        for (server, _) in servers {
            let state = self.temp();
            let mut values = Vec::new();
            for ty in answers {
                let shape = optional(self.shapes().of(ty, true));
                let numbers = (0..shape.size()).map(|_| self.temp()).collect();
                values.push(Flat {
                    numbers,
                    shape,
                    bad: None,
                });
            }
            outcomes.push(Outcome {
                server: *server,
                state,
                values,
            });
        }
        outcomes
    }

    /// Which of these are lost: a free choice, if the adversary may lose any. By server, when it is.
    pub(super) fn loss(
        &mut self,
        call: &Call,
        servers: &[(u8, String)],
        what: LossKind,
        block: &mut Block,
    ) -> BTreeMap<u8, String> {
        let program = self.program;
        let mut lost: BTreeMap<u8, String> = BTreeMap::new();
        let mut ways: Vec<(String, Block)> = Vec::new();
        let mut earlier: Vec<String> = Vec::new();
        let there: Vec<String> = servers
            .iter()
            .map(|(_, is_there)| is_there.clone())
            .collect();
        for (number, rule) in program.adversary.losses.iter().enumerate() {
            let is_it = rule.service == call.service
                && rule
                    .operation
                    .is_none_or(|operation| operation == call.operation)
                && rule.what == what
                && rule.budget != Some(0);
            if !is_it {
                continue;
            }
            let used = format!("lost_{number}_");
            let slot = self.world.loss_budgets[number].clone();
            let has_room = match &slot {
                Some(slot) => format!("({used} || {slot} > 0)"),
                None => "true".to_owned(),
            };
            self.use_flag(&used);
            for (server, _) in servers {
                if !lost.contains_key(server) {
                    let temp = self.temp();
                    block.push(set(&temp, "0"));
                    lost.insert(*server, temp);
                }
            }
            for subset in 1..1u32 << servers.len().min(16) {
                let is_in = |at: usize| subset >> at & 1 == 1;
                let members: Vec<usize> = (0..servers.len()).filter(|at| is_in(*at)).collect();
                let mut so: Vec<String> = earlier.iter().map(|room| not(room)).collect();
                so.push(has_room.clone());
                so.extend(members.iter().map(|at| there[*at].clone()));
                // One alone can be lost; of several, one is reached in any case.
                if members.len() > 1 {
                    so.push(format!("({} > {})", sum(&there), members.len()));
                }
                so.retain(|so| so != "true");
                let mut taken: Block = members
                    .iter()
                    .map(|at| set(&lost[&servers[*at].0], "1"))
                    .collect();
                let mut first = vec![set(&used, "1")];
                first.extend(slot.iter().map(|slot| Stmt::Do(format!("{slot}--"))));
                taken.push(when(not(&used), first));
                ways.push((all(&so), taken));
            }
            earlier.push(has_room);
        }
        if !ways.is_empty() {
            ways.insert(0, ("true".to_owned(), Vec::new()));
            block.push(Stmt::Any(ways, Vec::new()));
        }
        lost
    }

    /// Sets locals to what they are at first, and takes the arguments.
    pub(super) fn begin_code(
        &mut self,
        code: CodeId,
        scope: &mut Scope,
        args: &[Flat],
        slots: Option<&CallVars>,
        block: &mut Block,
    ) -> Result<(), Unsupported> {
        let program = self.program;
        let known = &program.codes[usize::from(code)];
        for (at, _) in known.locals.iter().enumerate() {
            let arg = args.get(at);
            let is_known = |arg: &&Flat| arg.constant().is_some() || arg.is_none();
            if let Some(arg) = arg.filter(is_known)
                && slots.is_none()
                && !assigns(known, at)
            {
                scope.locals.push(Local::Known(arg.clone()));
                continue;
            }
            let var = match slots {
                Some(slots) => slots.locals[at].clone(),
                None => self.scratch(code, at)?,
            };
            match arg {
                Some(arg) => block.extend(self.store(&var.addr(), arg)?),
                None if slots.is_none() => block.extend(reset(&var)),
                None => {}
            }
            scope.locals.push(Local::At(var));
        }
        Ok(())
    }

    /// The code of a server from a place on, until it ends or waits; then what it sends.
    pub(super) fn execute(&mut self, run: Run<'_>) -> Result<Block, Unsupported> {
        if self.stack.contains(&run.code) {
            return unsupported("operations that send to one another in a circle");
        }
        self.stack.push(run.code);
        let block = self.execute_once(&run);
        self.stack.pop();
        block
    }

    fn execute_once(&mut self, run: &Run<'_>) -> Result<Block, Unsupported> {
        let program = self.program;
        let code = &program.codes[usize::from(run.code)];
        let prefix = self.label();
        let mut given = Given::default();
        let mut sendings = Vec::new();
        let written = self.writable(run);
        let mut notes: BTreeMap<DataId, String> = BTreeMap::new();
        for data in &written {
            let temp = self.temp();
            notes.insert(*data, temp);
        }
        let has_waited = run.slots.is_some().then(|| self.temp());
        let label = |at: &(Pc, bool)| format!("{prefix}_{}{}", at.0, if at.1 { "_on" } else { "" });
        let mut lines = flow(&run.from, &label, &mut |(pc, leaving)| {
            let Some(line) = code.lines.get(usize::from(*pc)) else {
                return Ok((yes(run, &[]), Next::Done));
            };
            let next = Next::To((pc + 1, false));
            let mut block = Vec::new();
            Ok(match line {
                Instruction::Step => (block, next),
                Instruction::Jump(to) => (block, Next::To((*to, false))),
                Instruction::Branch(is_so, other) => {
                    let is_so = self.checked(&run.scope, is_so, None, &mut block)?;
                    let next = Next::If(is_so.is_yes(), (pc + 1, false), (*other, false));
                    (block, next)
                }
                Instruction::Either(ways) => (block, either(ways.iter().map(|way| (*way, false)))),
                Instruction::Refuse => (ended(run, NO), Next::Done),
                Instruction::NoAnswer => (ended(run, SILENCE), Next::Done),
                Instruction::End => (yes(run, &[]), Next::Done),
                Instruction::Return(values) => {
                    let types = self.answer_types(run);
                    let mut all = Vec::new();
                    for (at, value) in values.iter().enumerate() {
                        let ty = types.get(at);
                        all.push(self.checked(&run.scope, value, ty, &mut block)?);
                    }
                    block.extend(self.answers(run, &all)?);
                    block.extend(ended(run, YES));
                    (block, Next::Done)
                }
                Instruction::Send(call) => {
                    let args = self.arguments(&run.scope, call, &mut block)?;
                    let mut servers = self.whom(&run.scope, call, &mut block)?;
                    let is_sent = self.temp();
                    block.push(set(&is_sent, "1"));
                    servers.retain(|(_, asked)| asked != "false");
                    sendings.push(Sending {
                        pc: *pc,
                        is_sent,
                        args,
                        servers,
                    });
                    (block, next)
                }
                Instruction::Wait { .. } | Instruction::WaitUntil(_) if *leaving => (block, next),
                Instruction::Wait { least, most } => {
                    let Some(slots) = run.slots else {
                        return Ok((vec![wrong(NOBODY_WAITS)], Next::Done));
                    };
                    self.wait(&run.scope, least, most.as_ref(), &slots.left, &mut block)?;
                    block.extend(server_rests(code, *pc, slots)?);
                    block.extend(has_waited.iter().map(|waited| set(waited, "1")));
                    (block, Next::Done)
                }
                Instruction::WaitUntil(_) => {
                    let Some(slots) = run.slots else {
                        return Ok((vec![wrong(NOBODY_WAITS)], Next::Done));
                    };
                    block.push(set(&slots.left, "0"));
                    block.extend(server_rests(code, *pc, slots)?);
                    block.extend(has_waited.iter().map(|waited| set(waited, "1")));
                    (block, Next::Done)
                }
                Instruction::Write(data, _) => {
                    block.extend(self.line(&run.scope, line, &mut given)?);
                    block.extend(self.notes_write(&run.scope, data, &notes)?);
                    (block, next)
                }
                line => {
                    block.extend(self.line(&run.scope, line, &mut given)?);
                    (block, next)
                }
            })
        })?;
        self.finish(
            run,
            &given,
            &notes,
            has_waited.as_deref(),
            sendings,
            &mut lines,
        )?;
        Ok(lines)
    }

    /// What is said and sent when an operation has ended.
    fn finish(
        &mut self,
        run: &Run<'_>,
        given: &Given,
        notes: &BTreeMap<DataId, String>,
        has_waited: Option<&str>,
        mut sendings: Vec<Sending>,
        block: &mut Block,
    ) -> Result<(), Unsupported> {
        let program = self.program;
        let mut before: Block = notes.values().map(|note| set(note, "0")).collect();
        before.extend(has_waited.map(|waited| set(waited, "0")));
        before.extend(given.back.iter().map(|(_, noted)| set(noted, "0")));
        before.extend(sendings.iter().map(|sending| set(&sending.is_sent, "0")));
        block.splice(0..0, before);
        if let Some(client) = run.scope.client {
            for (lock, noted) in &given.back {
                let server = self.server_for(&run.scope, *lock);
                block.push(when(
                    noted.clone(),
                    self.given_back(*lock, server, client, run.scope.thread),
                ));
            }
        }
        let thread = self.thread_for(&run.scope);
        let mut refused = Vec::new();
        for (data, note) in notes {
            refused.push(when(not(note), self.write_refused(thread, *data)));
        }
        match has_waited {
            Some(waited) => block.push(when(not(waited), refused)),
            None => block.extend(refused),
        }
        let code = &program.codes[usize::from(run.code)];
        if !sendings.is_empty() && goes_back(code) {
            return unsupported("an operation with a loop that sends");
        }
        sendings.sort_by_key(|sending| sending.pc);
        for sending in sendings {
            let Some(Instruction::Send(call)) = code.lines.get(usize::from(sending.pc)) else {
                continue;
            };
            let mut sent = Vec::new();
            self.ask_with(
                &run.scope,
                call,
                &sending.args,
                &sending.servers,
                None,
                &mut sent,
            )?;
            block.push(when(sending.is_sent, sent));
        }
        Ok(())
    }

    /// Protected values that an operation could write here.
    fn writable(&self, run: &Run<'_>) -> Vec<DataId> {
        let (Some((service, server)), Some(operation)) = (run.scope.server, run.scope.operation)
        else {
            return Vec::new();
        };
        let program = self.program;
        let operation = &program.services[usize::from(service)].operations[usize::from(operation)];
        let is_here = |data: &&DataId| {
            let of = program.data[usize::from(**data)].server;
            of.is_none_or(|of| of == server)
        };
        operation
            .can_write
            .iter()
            .filter(is_here)
            .copied()
            .collect()
    }

    fn notes_write(
        &mut self,
        scope: &Scope,
        data: &fencepost_language::program::DataPlace,
        notes: &BTreeMap<DataId, String>,
    ) -> Result<Block, Unsupported> {
        self.each_data(scope, data, &mut |_, data| {
            let note = notes.get(&data);
            note.map(|note| set(note, "1")).into_iter().collect()
        })
    }

    fn answer_types(&self, run: &Run<'_>) -> Vec<fencepost_language::program::Type> {
        match (run.scope.server, run.scope.operation) {
            (Some((service, _)), Some(operation)) => self.program.services[usize::from(service)]
                .operations[usize::from(operation)]
            .answers
            .clone(),
            _ => Vec::new(),
        }
    }

    fn answers(&mut self, run: &Run<'_>, values: &[Flat]) -> Result<Block, Unsupported> {
        let mut block = Vec::new();
        let Some(outcome) = &run.outcome else {
            return Ok(block);
        };
        for (to, value) in outcome.values.iter().zip(values) {
            let value = value.fit(&to.shape)?;
            let pairs = to.numbers.iter().zip(&value.numbers);
            block.extend(pairs.map(|(to, number)| set(to, number)));
        }
        Ok(block)
    }

    /// How long it waits: a free choice if there is one; the least if there is no end.
    pub(super) fn wait(
        &mut self,
        scope: &Scope,
        least: &Expr,
        most: Option<&Expr>,
        left: &str,
        block: &mut Block,
    ) -> Result<(), Unsupported> {
        let least = self.checked(scope, least, None, block)?;
        if let Some(bad) = least.leaves(0, i32::MAX) {
            block.push(when(
                bad,
                vec![wrong("a time of less than nothing, or none")],
            ));
        }
        let Some(most) = most else {
            block.push(set(left, &least.number()));
            return Ok(());
        };
        let most = self.checked(scope, most, None, block)?;
        let (Some(low), Some(high)) = (least.scalar(), most.scalar()) else {
            return unsupported("a wait for what is no time");
        };
        let mut ways = Vec::new();
        for more in 0..=(high.high - low.low).max(0) {
            let length = match least.constant() {
                Some(least) => (least + more).to_string(),
                None => format!("({} + {more})", least.number()),
            };
            let is_so = match (least.constant(), most.constant()) {
                (Some(least), Some(most)) => (least + more <= most).to_string(),
                _ => format!("({length} <= {})", most.number()),
            };
            if is_so != "false" {
                ways.push((is_so, vec![set(left, &length)]));
            }
        }
        let none = vec![wrong("a wait whose most is less than its least")];
        block.push(match ways.len() {
            0 | 1 => Stmt::If(ways, none),
            _ => Stmt::Any(ways, none),
        });
        Ok(())
    }

    /// What answers amount to goes where it belongs.
    pub(super) fn answer(
        &mut self,
        scope: &Scope,
        call: &Call,
        outcomes: &[Outcome],
    ) -> Result<Block, Unsupported> {
        let positive: Vec<String> = outcomes
            .iter()
            .map(|outcome| format!("({} == {YES})", outcome.state))
            .collect();
        let enough = format!("({} >= {})", sum(&positive), call.enough);
        let states: Vec<_> = outcomes.iter().map(|it| (it.server, &it.state)).collect();
        let mut block = self.end_reads(scope, call, &states);
        for (at, place) in call.into.iter().enumerate() {
            let addr = self.place(scope, place)?;
            let value = match &call.answer {
                ReplyMode::YesNo => Flat::yes_no(enough.clone()),
                ReplyMode::Count => {
                    let servers = small(outcomes.len());
                    let count = super::shape::Scalar::plain(super::shape::What::Number, 0, servers);
                    Flat::one(count, sum(&positive))
                }
                ReplyMode::Each => self.each_answer(call, at, outcomes)?,
                answer => self.value_of(answer, at, &enough, outcomes, &mut block)?,
            };
            block.extend(self.store(&addr, &value)?);
        }
        Ok(block)
    }

    /// The one value that positive answers amount to.
    fn value_of(
        &mut self,
        answer: &ReplyMode,
        at: usize,
        enough: &str,
        outcomes: &[Outcome],
        block: &mut Block,
    ) -> Result<Flat, Unsupported> {
        let Some(first) = outcomes.iter().find_map(|outcome| outcome.values.get(at)) else {
            return Ok(Flat::none());
        };
        // What can be absent as a whole is.
        let shape = match &first.shape {
            Shape::One(scalar) => Shape::One(super::shape::Scalar {
                none: true,
                ..*scalar
            }),
            Shape::Record { fields, .. } => Shape::Record {
                none: true,
                fields: fields.clone(),
            },
            shape => shape.clone(),
        };
        let result = Flat {
            numbers: (0..shape.size()).map(|_| self.temp()).collect(),
            bad: None,
            shape,
        };
        let take = |value: &Flat| -> Result<Block, Unsupported> {
            let value = value.fit(&result.shape)?;
            let pairs = result.numbers.iter().zip(value.numbers);
            Ok(pairs.map(|(to, number)| set(to, &number)).collect())
        };
        let is_seen = self.temp();
        block.push(set(&is_seen, "0"));
        let blank = result.shape.blank();
        let pairs = result.numbers.iter().zip(&blank);
        block.extend(pairs.map(|(to, number)| set(to, number)));
        for outcome in outcomes {
            let Some(value) = outcome.values.get(at) else {
                continue;
            };
            let (number, best) = (value.number(), result.number());
            let is_better = match answer {
                ReplyMode::Highest => {
                    format!("({number} != none && ({best} == none || {number} > {best}))")
                }
                ReplyMode::Lowest => {
                    format!("({number} != none && ({best} == none || {number} < {best}))")
                }
                // 2 if there are different ones.
                _ => format!("({is_seen} == 0)"),
            };
            if matches!(answer, ReplyMode::Highest | ReplyMode::Lowest) && value.scalar().is_none()
            {
                return unsupported("the highest of what has no order");
            }
            let mut taken = vec![when(is_better, take(value)?)];
            if *answer == ReplyMode::Same {
                let differs = format!(
                    "({is_seen} == 1 && !{})",
                    value.fit(&result.shape)?.is(&result)
                );
                taken.push(when(differs, vec![set(&is_seen, "2")]));
            }
            taken.push(when(format!("({is_seen} == 0)"), vec![set(&is_seen, "1")]));
            let is_positive = format!("({} == {YES})", outcome.state);
            block.push(when(is_positive, taken));
        }
        let is_none = match answer {
            ReplyMode::Same => format!("(!{enough} || {is_seen} != 1)"),
            _ => not(enough),
        };
        let pairs = result.numbers.iter().zip(&blank);
        let clears = pairs.map(|(to, number)| set(to, number)).collect();
        block.push(when(is_none, clears));
        Ok(result)
    }

    /// A table of answers, server by server.
    fn each_answer(
        &mut self,
        call: &Call,
        at: usize,
        outcomes: &[Outcome],
    ) -> Result<Flat, Unsupported> {
        let servers = self.program.services[usize::from(call.service)].servers;
        let is_plain = self.operation(call).answers.is_empty();
        let mut numbers = Vec::new();
        let mut shape = Shape::One(super::shape::Scalar::plain(super::shape::What::YesNo, 0, 1));
        for server in 0..servers {
            let outcome = outcomes.iter().find(|outcome| outcome.server == server);
            let is_positive = match outcome {
                Some(outcome) => format!("({} == {YES})", outcome.state),
                None => "false".to_owned(),
            };
            if is_plain {
                numbers.push(is_positive);
                continue;
            }
            let value = outcome.and_then(|outcome| outcome.values.get(at));
            let Some(value) = value else {
                return unsupported("a table of answers of some servers only");
            };
            let Some(scalar) = value.scalar() else {
                return unsupported("a table of answers that are records");
            };
            let scalar = super::shape::Scalar {
                none: true,
                ..scalar
            };
            numbers.push(format!("({is_positive} -> {} : none)", value.number()));
            shape = Shape::One(scalar);
        }
        let domain = fencepost_language::program::Domain::Server(call.service);
        Ok(Flat {
            numbers,
            shape: Shape::Table(domain, servers.into(), Box::new(shape)),
            bad: None,
        })
    }
}

const NOBODY_WAITS: &str = "an operation waits although nobody waits for its answer";

/// Alternatives of a free choice.
pub(super) fn either<K>(ways: impl Iterator<Item = K>) -> Next<K> {
    let mut ways: Vec<K> = ways.collect();
    match ways.len() {
        1 => Next::To(ways.remove(0)),
        _ => Next::Any(ways),
    }
}

/// An operation ends so.
fn ended(run: &Run<'_>, state: u8) -> Block {
    let outcome = run.outcome.iter();
    outcome
        .map(|outcome| set(&outcome.state, &state.to_string()))
        .collect()
}

/// An operation ends with a plain yes.
fn yes(run: &Run<'_>, _values: &[Flat]) -> Block {
    let mut block = Vec::new();
    for value in run.outcome.iter().flat_map(|outcome| &outcome.values) {
        let pairs = value.numbers.iter().zip(value.shape.blank());
        block.extend(pairs.map(|(number, blank)| set(number, &blank)));
    }
    block.extend(ended(run, YES));
    block
}

/// An operation waits at a line.
fn server_rests(
    code: &fencepost_language::program::Code,
    pc: Pc,
    slots: &CallVars,
) -> Result<Block, Unsupported> {
    let Some(rest) = rest_at(code, pc) else {
        return unsupported("an operation that waits where it cannot rest");
    };
    let mut block = vec![set(&slots.state, &(usize::from(WAITS) + rest).to_string())];
    for local in &code.rests[rest].forget.locals {
        if let Some(var) = slots.locals.get(usize::from(*local)) {
            block.extend(reset(var));
        }
    }
    Ok(block)
}

/// Whether code jumps back.
fn goes_back(code: &fencepost_language::program::Code) -> bool {
    (0u16..).zip(&code.lines).any(|(pc, line)| match line {
        Instruction::Jump(to) | Instruction::Branch(_, to) => *to <= pc,
        Instruction::Either(ways) => ways.iter().any(|to| *to <= pc),
        _ => false,
    })
}
