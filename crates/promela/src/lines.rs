//! Lines that do not say where it goes on.

use fencepost_language::program::{Basis, DataPlace, Expr, Instruction, Place, Snapshot, Type};

use super::Unsupported;
use super::addr::{Addr, Var};
use super::flat::{Flat, or};
use super::scope::Scope;
use super::shape::{Shape, unsupported};
use super::text::{Block, Stmt, any, not, set, when, wrong};
use super::value::{member_type, members};
use super::watch::{By, From};
use super::world::{CallVars, Maker, is_grant};

/// What is to happen when an operation has ended.
#[derive(Clone, Debug, Default)]
pub(super) struct Given {
    /// Where it is noted that a lock was cleared that was free, lock by lock.
    pub(super) back: Vec<(u8, String)>,
}

impl Maker<'_> {
    /// What a line does, and `given` notes what is to be said when the operation has ended.
    pub(super) fn line(
        &mut self,
        scope: &Scope,
        line: &Instruction,
        given: &mut Given,
    ) -> Result<Block, Unsupported> {
        let mut block = Vec::new();
        match line {
            Instruction::Set(place, value) if is_grant(place) => {
                let to = self.checked(scope, value, Some(&Type::Client), &mut block)?;
                block.extend(self.grant_or_clear(scope, place, &to, (None, None), false, given)?);
            }
            Instruction::Set(place, value) => {
                let value = self.checked(scope, value, Some(&place.ty), &mut block)?;
                let addr = self.place(scope, place)?;
                block.extend(self.assign(scope, &addr, &value)?);
            }
            Instruction::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => {
                let to = self.checked(scope, to, Some(&Type::Client), &mut block)?;
                let length = self.ticks(scope, length.as_ref(), &mut block)?;
                let promised = self.ticks(scope, promised.as_ref(), &mut block)?;
                let lengths = (length.as_ref(), promised.as_ref());
                block.extend(self.grant_or_clear(scope, place, &to, lengths, *joins, given)?);
            }
            Instruction::Clear(place) => block.extend(self.clear(scope, place, false, given)?),
            Instruction::Revoke(place) => block.extend(self.clear(scope, place, true, given)?),
            Instruction::Raise(place) => block.extend(self.raise(scope, place)?),
            Instruction::StartTimer(place, length) => {
                let value = self.checked(scope, length, None, &mut block)?;
                let addr = self.place(scope, place)?;
                block.extend(self.assign(scope, &addr, &value)?);
            }
            Instruction::Push(place, member) => {
                let member = self.checked(scope, member, member_type(place), &mut block)?;
                let addr = self.place(scope, place)?;
                block.extend(self.push(&addr, &member)?);
            }
            Instruction::Remove(place, member) => {
                let member = self.checked(scope, member, member_type(place), &mut block)?;
                let addr = self.place(scope, place)?;
                block.extend(self.remove(&addr, &member)?);
            }
            Instruction::Read(data) => {
                let thread = self.thread_for(scope);
                block.extend(
                    self.each_data(scope, data, &mut |maker, data| maker.read(thread, data))?,
                );
            }
            Instruction::Write(data, basis) => block.extend(self.write(scope, data, basis)?),
            Instruction::Notify {
                client,
                notice,
                value,
                within,
            } => {
                let client = self.checked(scope, client, Some(&Type::Client), &mut block)?;
                let value = match value {
                    Some(value) => {
                        let ty = self.program.notices[usize::from(*notice)].value.as_ref();
                        self.checked(scope, value, ty, &mut block)?
                    }
                    None => Flat::none(),
                };
                block.extend(self.notify(&client, *notice, &value, *within)?);
            }
            Instruction::Want(lock) => {
                if let Some(client) = scope.client {
                    block.extend(self.wanted(client, *lock));
                }
            }
            Instruction::Hold { lock, while_, with } => {
                let token = match with {
                    Some(with) => Some(self.checked(scope, with, None, &mut block)?),
                    None => None,
                };
                block.extend(self.hold(scope, *lock, while_.as_ref(), token.as_ref())?);
            }
            Instruction::Drop(lock) => {
                if let Some(client) = scope.client {
                    let on = self.beliefs(client, *lock).into_iter();
                    block.extend(on.map(|belief| set(&belief.on, "0")));
                    block.extend(self.dropped(client, *lock));
                }
            }
            Instruction::Serve(Snapshot::LastRead(data)) => {
                let thread = self.thread_for(scope);
                block.extend(self.served(thread, *data, &From::LastRead));
            }
            Instruction::Serve(Snapshot::Copy(copy)) => {
                let value = self.checked(scope, copy, None, &mut block)?;
                let thread = self.thread_for(scope);
                let data = match (copy, value.scalar().map(|scalar| scalar.what)) {
                    (Expr::SnapshotOf(data), _) => data.first,
                    (_, Some(super::shape::What::Snapshot(data))) => data,
                    _ => return unsupported("something else than a snapshot that is served"),
                };
                block.extend(self.served(thread, data, &kept(&value)));
            }
            Instruction::Effect(effect, job) => {
                let job = match job {
                    Some(job) => Some(self.checked(scope, job, None, &mut block)?),
                    None => None,
                };
                block.extend(self.effect(*effect, job.as_ref())?);
            }
            Instruction::StartThread(number) => {
                let thread = self.own_thread(scope, *number)?;
                block.extend(self.start(thread)?);
            }
            Instruction::StopThread(number) => {
                let thread = self.own_thread(scope, *number)?;
                if self.waits_for_messages(thread) {
                    return unsupported("stopping a thread that waits for messages that travel");
                }
                block.extend(self.stop(thread));
            }
            _ => return unsupported("a line where it has no meaning"),
        }
        Ok(block)
    }

    /// A value, after it was checked that it can be worked out.
    pub(super) fn checked(
        &mut self,
        scope: &Scope,
        expr: &Expr,
        ty: Option<&Type>,
        block: &mut Block,
    ) -> Result<Flat, Unsupported> {
        let mut value = self.eval(scope, expr, ty, block)?;
        if let Some(bad) = value.bad.take() {
            block.push(when(bad, vec![wrong("a value that cannot be worked out")]));
        }
        Ok(value)
    }

    fn ticks(
        &mut self,
        scope: &Scope,
        expr: Option<&Expr>,
        block: &mut Block,
    ) -> Result<Option<Flat>, Unsupported> {
        let Some(expr) = expr else {
            return Ok(None);
        };
        let value = self.checked(scope, expr, None, block)?;
        if let Some(bad) = value.leaves(0, i32::MAX) {
            block.push(when(
                bad,
                vec![wrong("a time of less than nothing, or none")],
            ));
        }
        Ok(Some(value))
    }

    fn own_thread(&self, scope: &Scope, number: u8) -> Result<u8, Unsupported> {
        match scope.client {
            Some(client) => Ok(self.program.clients[usize::from(client)].threads.start + number),
            None => unsupported("a thread of nobody"),
        }
    }

    /// Puts a value somewhere, after it was checked that it fits.
    pub(super) fn store(&mut self, addr: &Addr, value: &Flat) -> Result<Block, Unsupported> {
        let fitted = value.fit(&addr.shape)?;
        let mut block = Vec::new();
        if let Some(bad) = or(addr.bad.clone(), fitted.bad) {
            let words = format!("{} cannot be this, or has no such index", addr.var);
            block.push(when(bad, vec![wrong(&words)]));
        }
        let pairs = addr.numbers().into_iter().zip(fitted.numbers);
        block.extend(
            pairs
                .filter(|(place, number)| place != number)
                .map(|(place, number)| set(&place, &number)),
        );
        Ok(block)
    }

    /// An assignment; a belief can depend on it.
    fn assign(&mut self, scope: &Scope, addr: &Addr, value: &Flat) -> Result<Block, Unsupported> {
        let mut before = Vec::new();
        let mut after = Vec::new();
        let is_in = |timer: &String| {
            timer == &addr.var
                || timer
                    .strip_prefix(&addr.var)
                    .is_some_and(|at| at.starts_with('['))
        };
        let beliefs: Vec<_> = self.world.beliefs.clone();
        for belief in beliefs {
            if scope.server.is_some() || scope.client != Some(belief.client) {
                continue;
            }
            for (number, timer) in (1..).zip(&belief.timers) {
                if !is_in(timer) {
                    continue;
                }
                let ran = self.temp();
                before.push(set(&ran, &format!("({timer} > 0)")));
                let so = format!("({} == {number} && {ran} != ({timer} > 0))", belief.on);
                let now = self.turns(belief.client, belief.lock, true);
                let not = self.turns(belief.client, belief.lock, false);
                let turns = Stmt::If(vec![(format!("({timer} > 0)"), now)], not);
                after.push(when(so, vec![turns]));
            }
        }
        before.extend(self.store(addr, value)?);
        before.extend(after);
        Ok(before)
    }

    fn beliefs(&self, client: u8, lock: u8) -> Vec<super::world::Belief> {
        let all = self.world.beliefs.iter();
        all.filter(|belief| (belief.client, belief.lock) == (client, lock))
            .cloned()
            .collect()
    }

    fn hold(
        &mut self,
        scope: &Scope,
        lock: u8,
        timer: Option<&Place>,
        token: Option<&Flat>,
    ) -> Result<Block, Unsupported> {
        let Some(client) = scope.client else {
            return Ok(Vec::new());
        };
        let timer = match timer {
            Some(place) => Some(self.timer_of(client, scope.thread, place)?),
            None => None,
        };
        let mut block = match &timer {
            Some(timer) => vec![
                when(format!("({timer} > 0)"), self.turns(client, lock, true)),
                when(format!("({timer} == 0)"), self.turns(client, lock, false)),
            ],
            None => self.turns(client, lock, true),
        };
        block.extend(self.held(client, lock, token));
        for belief in self.beliefs(client, lock) {
            let at = timer
                .as_ref()
                .and_then(|timer| belief.timers.iter().position(|other| other == timer));
            block.push(set(&belief.on, &at.map_or(0, |at| at + 1).to_string()));
        }
        Ok(block)
    }

    /// The locks that a place can be, each with when it is that.
    fn locks(&self, addr: &Addr) -> Vec<(String, u8)> {
        let mut all = vec![(Vec::new(), usize::from(addr.lock))];
        for (index, count, locks) in &addr.locks {
            let mut more = Vec::new();
            for (ways, lock) in &all {
                for at in 0..*count {
                    let mut ways: Vec<String> = ways.clone();
                    ways.push(format!("{index} == {at}"));
                    more.push((ways, lock + at * locks));
                }
            }
            all = more;
        }
        all.into_iter()
            .map(|(ways, lock)| match ways.as_slice() {
                [] => ("true".to_owned(), lock),
                [one] => (format!("({one})"), lock),
                _ => (super::text::all(&ways), lock),
            })
            .map(|(is_it, lock)| (is_it, u8::try_from(lock).unwrap_or(u8::MAX)))
            .collect()
    }

    /// What happens for the client that a value is, if it is one.
    pub(super) fn each_client(
        &mut self,
        who: &Flat,
        nobody: Block,
        each: &mut dyn FnMut(&mut Self, u8) -> Result<Block, Unsupported>,
    ) -> Result<Block, Unsupported> {
        if let Some(client) = who.constant() {
            return each(self, u8::try_from(client).unwrap_or(0));
        }
        if who.is_none() {
            return Ok(nobody);
        }
        let mut ways = Vec::new();
        for client in 0..self.program.clients.len() {
            let client = u8::try_from(client).unwrap_or(u8::MAX);
            let block = each(self, client)?;
            ways.push((format!("({} == {client})", who.number()), block));
        }
        Ok(vec![Stmt::If(ways, nobody)])
    }

    fn grant_or_clear(
        &mut self,
        scope: &Scope,
        place: &Place,
        to: &Flat,
        lengths: (Option<&Flat>, Option<&Flat>),
        joins: bool,
        given: &mut Given,
    ) -> Result<Block, Unsupported> {
        if to.is_none() {
            return self.clear(scope, place, false, given);
        }
        let clear = match to.absent().is_some() || lengths.0.is_some_and(can_be_0) {
            true => self.clear(scope, place, false, given)?,
            false => Vec::new(),
        };
        let mut grant = self.grant(scope, place, to, lengths, joins)?;
        if let Some(length) = lengths.0.filter(|length| can_be_0(length)) {
            let is_empty = format!("({} == 0)", length.number());
            grant = vec![Stmt::If(vec![(is_empty, clear.clone())], grant)];
        }
        Ok(match to.absent() {
            Some(absent) => vec![Stmt::If(vec![(absent, clear)], grant)],
            None => grant,
        })
    }

    fn grant(
        &mut self,
        scope: &Scope,
        place: &Place,
        to: &Flat,
        (length, promised): (Option<&Flat>, Option<&Flat>),
        joins: bool,
    ) -> Result<Block, Unsupported> {
        let addr = self.place(scope, place)?;
        let mut block = Vec::new();
        // The holder may be worked out from the field itself.
        let to = match to.constant() {
            Some(_) => to.clone(),
            None => {
                let temp = self.temp();
                block.push(set(&temp, &to.number()));
                Flat {
                    numbers: vec![temp],
                    ..to.clone()
                }
            }
        };
        let lease = promised.or(length);
        let lease = match lease {
            Some(lease) if lease.constant().is_none() => {
                let temp = self.temp();
                block.push(set(&temp, &lease.number()));
                Some(temp)
            }
            lease => lease.map(Flat::number),
        };
        let Shape::Grant { longest, .. } = addr.shape.clone() else {
            return unsupported("a grant of what is no lock");
        };
        if let Some(bad) = length.and_then(|length| length.leaves(0, longest.into())) {
            block.push(when(bad, vec![wrong("a grant for longer than its bound")]));
        }
        if let Some(length) = length
            && longest > 0
        {
            block.push(set(&addr.number(1), &length.number()));
        } else if longest > 0 {
            block.push(set(&addr.number(1), "0"));
        }
        if let Some(bad) = &addr.bad {
            block.push(when(bad.clone(), vec![wrong("no such index")]));
        }
        let named = self.fields_naming(scope, place, &to.number())?;
        let is_new = self.temp();
        let quorum = self.program.locks[usize::from(addr.lock)].quorum.max(1);
        block.push(set(
            &is_new,
            &format!(
                "({} != {} && {named} + 1 == {quorum})",
                addr.number(0),
                to.number()
            ),
        ));
        block.push(set(&addr.number(0), &to.number()));
        let mut locks = Vec::new();
        for (is_it, lock) in self.locks(&addr) {
            let server = self.server_for(scope, lock);
            let lease = lease.as_deref();
            let each = self.each_client(&to, Vec::new(), &mut |maker, client| {
                Ok(match joins {
                    true => maker.joined(lock, server, client),
                    false => maker.granted(lock, server, client, lease, scope.thread, &is_new),
                })
            })?;
            locks.push((is_it, each));
        }
        block.push(Stmt::If(locks, Vec::new()));
        Ok(block)
    }

    /// At how many servers a `grant` field names a client.
    fn fields_naming(
        &mut self,
        scope: &Scope,
        place: &Place,
        client: &str,
    ) -> Result<String, Unsupported> {
        let own = self.place(scope, place)?;
        let mut fields = vec![own.number(0)];
        if let (fencepost_language::program::Base::Server(variable), Some((service, _))) =
            (place.base, scope.server)
        {
            let columns = self.world.servers[usize::from(service)].iter();
            fields = columns
                .map(|column| {
                    let mut field = own.clone();
                    field.var = column[usize::from(variable)].addr().var;
                    field.number(0)
                })
                .collect();
        }
        let names: Vec<String> = fields
            .iter()
            .map(|field| format!("({field} == {client})"))
            .collect();
        Ok(super::text::sum(&names))
    }

    fn clear(
        &mut self,
        scope: &Scope,
        place: &Place,
        revokes: bool,
        given: &mut Given,
    ) -> Result<Block, Unsupported> {
        let addr = self.place(scope, place)?;
        let mut block = Vec::new();
        if let Some(bad) = &addr.bad {
            block.push(when(bad.clone(), vec![wrong("no such index")]));
        }
        let holder = self.temp();
        block.push(set(&holder, &addr.number(0)));
        block.push(set(&addr.number(0), "none"));
        if let Shape::Grant { longest: 1.., .. } = addr.shape {
            block.push(set(&addr.number(1), "0"));
        }
        let caller = scope.operation.and(scope.client);
        let by = match caller {
            _ if revokes => By::Contract,
            Some(caller) => By::Client(caller),
            None => By::Nobody,
        };
        let who = Flat {
            numbers: vec![holder],
            ..addr.load().part(0, &Shape::One(self.shapes().client()))
        };
        let mut locks = Vec::new();
        for (is_it, lock) in self.locks(&addr) {
            let server = self.server_for(scope, lock);
            let mut nobody = Vec::new();
            if caller.is_some() && !revokes {
                let noted = self.given_back_at(lock, given);
                nobody.push(set(&noted, "1"));
            }
            let each = self.each_client(&who, nobody, &mut |maker, client| {
                Ok(maker.cleared(lock, server, client, by, scope.thread))
            })?;
            locks.push((is_it, each));
        }
        block.push(Stmt::If(locks, Vec::new()));
        Ok(block)
    }

    fn given_back_at(&mut self, lock: u8, given: &mut Given) -> String {
        if let Some((_, noted)) = given.back.iter().find(|(of, _)| *of == lock) {
            return noted.clone();
        }
        let noted = self.temp();
        given.back.push((lock, noted.clone()));
        noted
    }

    fn raise(&mut self, scope: &Scope, place: &Place) -> Result<Block, Unsupported> {
        let Type::Counter(class) = place.ty else {
            return unsupported("raising what is no counter");
        };
        let addr = self.place(scope, place)?;
        let number = addr.number(0);
        let known = &self.program.classes[usize::from(class)];
        let mut block = Vec::new();
        if let Some(bad) = &addr.bad {
            block.push(when(bad.clone(), vec![wrong("no such index")]));
        }
        if known.ranks {
            let own = format!("({number} == none -> 0 : {number})");
            let lags = format!("({own} < highest_{class}_)");
            block.push(when(
                lags,
                vec![wrong(
                    "this counter lags behind: its class has to be bounded, and not ranked",
                )],
            ));
            // Raised once more in one step, it is higher than it was.
            let fresh = format!("FRESH_{class}_");
            let again = format!("({own} >= {fresh} -> {number} + 1 : {fresh})");
            block.push(set(&number, &again));
            return Ok(block);
        }
        self.can_be_cut = true;
        let is_bound = format!("({number} != none && {number} >= {})", known.bound);
        let raised = vec![Stmt::Do(format!("{number}++"))];
        let absent = vec![wrong("a counter is raised that is none")];
        block.push(Stmt::If(
            vec![
                (is_bound, vec![set("cut_off_", "1")]),
                (format!("({number} == none)"), absent),
            ],
            raised,
        ));
        Ok(block)
    }

    fn push(&mut self, addr: &Addr, member: &Flat) -> Result<Block, Unsupported> {
        let Some((shape, most)) = addr
            .shape
            .members()
            .map(|(shape, most)| (shape.clone(), most))
        else {
            return unsupported("adding to what has no members");
        };
        let mut block = Vec::new();
        let member = member.fit(&shape)?;
        if let Some(bad) = or(addr.bad.clone(), member.bad.clone()) {
            block.push(when(bad, vec![wrong("what is added is no member")]));
        }
        let length = addr.number(0);
        let full = (
            format!("({length} >= {most})"),
            vec![wrong("more members than the bound")],
        );
        if let Shape::Set(..) = addr.shape {
            let there = members(addr);
            let known: Vec<String> = there
                .iter()
                .map(|(is_there, other)| format!("({is_there} && {})", member.is(other)))
                .collect();
            let at = self.temp();
            let lower: Vec<String> = there
                .iter()
                .map(|(is_there, other)| format!("({is_there} && {})", is_lower(other, &member)))
                .collect();
            let mut adds = vec![set(&at, &super::text::sum(&lower))];
            for position in (1..most).rev() {
                let (from, to) = (
                    addr.part(1 + (position - 1) * shape.size(), &shape),
                    addr.part(1 + position * shape.size(), &shape),
                );
                let moves = to.numbers().into_iter().zip(from.numbers());
                adds.push(when(
                    format!("({position} > {at})"),
                    moves.map(|(to, from)| set(&to, &from)).collect(),
                ));
            }
            if let Some(place) = addr.member(&at) {
                let pairs = place.numbers().into_iter().zip(member.numbers);
                adds.extend(pairs.map(|(place, number)| set(&place, &number)));
            }
            adds.push(Stmt::Do(format!("{length}++")));
            block.push(Stmt::If(vec![(any(&known), Vec::new()), full], adds));
            return Ok(block);
        }
        let mut adds = Vec::new();
        if let Some(place) = addr.member(&length) {
            let pairs = place.numbers().into_iter().zip(member.numbers);
            adds.extend(pairs.map(|(place, number)| set(&place, &number)));
        }
        adds.push(Stmt::Do(format!("{length}++")));
        block.push(Stmt::If(vec![full], adds));
        Ok(block)
    }

    fn remove(&mut self, addr: &Addr, member: &Flat) -> Result<Block, Unsupported> {
        let Some((shape, most)) = addr
            .shape
            .members()
            .map(|(shape, most)| (shape.clone(), most))
        else {
            return unsupported("taking from what has no members");
        };
        let at = self.temp();
        let nowhere = most.to_string();
        let mut found = nowhere.clone();
        for (position, (is_there, other)) in members(addr).iter().enumerate().rev() {
            let is_it = format!("({is_there} && {})", other.is(member));
            found = format!("({is_it} -> {position} : {found})");
        }
        let mut block = Vec::new();
        if let Some(bad) = &addr.bad {
            block.push(when(bad.clone(), vec![wrong("no such index")]));
        }
        block.push(set(&at, &found));
        let mut moves = Vec::new();
        for position in 0..most {
            let to = addr.part(1 + position * shape.size(), &shape).numbers();
            let from = match position + 1 < most {
                true => addr
                    .part(1 + (position + 1) * shape.size(), &shape)
                    .numbers(),
                false => shape.blank(),
            };
            let pairs = to.into_iter().zip(from);
            moves.push(when(
                format!("({position} >= {at})"),
                pairs.map(|(to, from)| set(&to, &from)).collect(),
            ));
        }
        moves.push(Stmt::Do(format!("{}--", addr.number(0))));
        block.push(when(format!("({at} < {nowhere})"), moves));
        Ok(block)
    }

    /// What happens for the protected value that a place is.
    pub(super) fn each_data(
        &mut self,
        scope: &Scope,
        place: &DataPlace,
        each: &mut dyn FnMut(&mut Self, u8) -> Block,
    ) -> Result<Block, Unsupported> {
        let server = scope.server.map_or(0, |(_, server)| server);
        let first = match place.of_each_server {
            true => place.first + server * place.count,
            false => place.first,
        };
        let Some(index) = &place.index else {
            return Ok(each(self, first));
        };
        let mut block = Vec::new();
        let index = self.checked(scope, index, None, &mut block)?;
        if let Some(bad) = index.leaves(0, i32::from(place.count) - 1) {
            block.push(when(bad, vec![wrong("a protected value that is none")]));
        }
        let mut ways = Vec::new();
        for at in 0..place.count {
            let is_it = format!("({} == {at})", index.number());
            ways.push((is_it, each(self, first + at)));
        }
        block.push(Stmt::If(ways, Vec::new()));
        Ok(block)
    }

    fn write(
        &mut self,
        scope: &Scope,
        data: &DataPlace,
        basis: &Basis,
    ) -> Result<Block, Unsupported> {
        let mut block = Vec::new();
        let from = match basis {
            Basis::LastRead => From::LastRead,
            Basis::Blind => From::Nothing,
            Basis::Copy(copy) => {
                let value = self.checked(scope, copy, None, &mut block)?;
                // The copy itself is about to be replaced.
                let temp = self.temp();
                block.push(set(&temp, &value.number()));
                kept(&Flat {
                    numbers: vec![temp],
                    ..value
                })
            }
        };
        let thread = self.thread_for(scope);
        block.extend(self.each_data(scope, data, &mut |maker, data| {
            let mut block = maker.replaces(data);
            block.extend(maker.wrote(thread, data, &from));
            block
        })?);
        Ok(block)
    }

    /// Snapshots that are kept somewhere are of a value that has been replaced.
    fn replaces(&self, data: u8) -> Block {
        let what = super::shape::What::Snapshot(data);
        let mut block = Vec::new();
        for decl in &self.decls {
            for (at, scalar) in decl.numbers.iter().enumerate() {
                if scalar.what == what {
                    let number = decl.number(at);
                    block.push(when(format!("({number} == 1)"), vec![set(&number, "0")]));
                }
            }
        }
        block
    }

    fn notify(
        &mut self,
        client: &Flat,
        notice: u8,
        value: &Flat,
        within: u16,
    ) -> Result<Block, Unsupported> {
        let value = value.clone();
        self.each_client(client, Vec::new(), &mut |maker, client| {
            let state = if within == 0 { 1 } else { 2 + within };
            let mut ways = Vec::new();
            for slots in maker.notice_queue(client, notice) {
                let mut block = vec![set(&slots.state, &state.to_string())];
                if let Some(var) = &slots.value {
                    block.extend(maker.store(&var.addr(), &value)?);
                }
                let mut is_free = vec![format!("({} == 0)", slots.state)];
                if let (Some(session), Some(var)) = (
                    maker.program.notice_queue(client, notice).session,
                    &slots.value,
                ) {
                    let [id, session] = [
                        var,
                        &maker.world.clients[usize::from(client)][usize::from(session)],
                    ]
                    .map(|it| it.addr().number(0));
                    is_free.push(format!("({id} != none && {id} != {session})"));
                }
                ways.push((any(&is_free), block));
            }
            let last = ways.pop_if(|_| maker.program.notice_queue(client, notice).merges);
            let full = last.map_or(vec![wrong("too many notices wait")], |(_, block)| block);
            Ok(ways
                .into_iter()
                .rfold(full, |otherwise, way| vec![Stmt::If(vec![way], otherwise)]))
        })
    }

    fn notice_queue(&self, client: u8, notice: u8) -> Vec<super::world::NoticeVars> {
        let places = self.program.notice_queue(client, notice).places.into_iter();
        places
            .filter_map(|at| self.world.notices[usize::from(client)][usize::from(at)].clone())
            .collect()
    }

    /// Removes the head of a queue of notices.
    pub(super) fn pop_notice(&self, client: u8, notice: u8) -> Block {
        let queue = self.notice_queue(client, notice);
        let mut block = Vec::new();
        for pair in queue.windows(2) {
            block.push(set(&pair[0].state, &pair[1].state));
            let [to, from] = [0, 1].map(|at| pair[at].value.iter().flat_map(Var::numbers));
            block.extend(to.zip(from).map(|(to, from)| set(&to, &from)));
        }
        if let Some(last) = queue.last() {
            block.push(set(&last.state, "0"));
            block.extend(last.value.iter().flat_map(reset));
        }
        block
    }

    /// Starts a thread; its first step is in the next tick.
    fn start(&mut self, thread: u8) -> Result<Block, Unsupported> {
        let first = super::world::first_rest(self.program.thread_code(thread))?;
        let vars = &self.world.threads[usize::from(thread)];
        let mut starts = vec![set(&vars.at, &first.to_string()), set(&vars.acted, "1")];
        let waits = self.program.thread_code(thread).waits_first().to_string();
        starts.extend(vars.left.iter().map(|left| set(left, &waits)));
        Ok(vec![Stmt::If(
            vec![(self.is_stopped(thread), starts)],
            vec![wrong("a thread is started that runs")],
        )])
    }

    /// Stops a thread, if it runs.
    pub(super) fn stop(&mut self, thread: u8) -> Block {
        let vars = self.world.threads[usize::from(thread)].clone();
        let mut block = vec![set(&vars.at, &self.rests(thread).to_string())];
        block.extend(vars.left.iter().map(|left| set(left, "0")));
        vars.locals.iter().for_each(|var| block.extend(reset(var)));
        for call in vars.calls.values().flatten() {
            block.extend(forget_call(call));
        }
        let reads = self
            .books
            .call_reads
            .iter()
            .filter(|((of, _), _)| *of == thread);
        block.extend(reads.map(|(_, read)| set(read, "0")));
        if self.wants(thread) {
            let client = self.program.threads[usize::from(thread)].client;
            block.extend(self.rests_now(client));
        }
        vec![when(not(&self.is_stopped(thread)), block)]
    }

    /// Whether a thread ever wants a lock.
    pub(super) fn wants(&self, thread: u8) -> bool {
        let lines = &self.program.thread_code(thread).lines;
        lines
            .iter()
            .any(|line| matches!(line, Instruction::Want(_)))
    }
}

/// A variable holds what it holds at the beginning.
pub(super) fn reset(var: &Var) -> Block {
    let pairs = var.numbers().into_iter().zip(&var.initial);
    pairs.map(|(number, value)| set(&number, value)).collect()
}

fn can_be_0(length: &Flat) -> bool {
    length.scalar().is_some_and(|scalar| scalar.low <= 0)
}

/// Where a kept snapshot comes from.
fn kept(value: &Flat) -> From {
    if value.is_none() {
        return From::Nothing;
    }
    let is_there = match value.absent() {
        Some(absent) => not(&absent),
        None => "true".to_owned(),
    };
    From::Kept(is_there, format!("({} == 1)", value.number()))
}

/// Whether one value comes before another in a set.
fn is_lower(one: &Flat, other: &Flat) -> String {
    let numbers = one.shape.numbers();
    let order = |number: &str, can_be_none: bool| match can_be_none {
        true => format!("({number} == none -> -1 : {number})"),
        false => number.to_owned(),
    };
    let mut text = "false".to_owned();
    let pairs = one.numbers.iter().zip(&other.numbers).zip(&numbers);
    for ((one, other), scalar) in pairs.rev() {
        let (a, b) = (order(one, scalar.none), order(other, scalar.none));
        text = match text.as_str() {
            "false" => format!("({a} < {b})"),
            rest => format!("({a} < {b} || ({a} == {b} && {rest}))"),
        };
    }
    text
}

/// Nothing of a call is under way any more at this server.
pub(super) fn forget_call(call: &CallVars) -> Block {
    let mut block = vec![set(&call.state, "0"), set(&call.left, "0")];
    let vars = call.locals.iter().chain(&call.answers);
    vars.for_each(|var| block.extend(reset(var)));
    block
}
