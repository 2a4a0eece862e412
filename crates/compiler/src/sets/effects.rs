//! What single lines read and write.

use fencepost_language::program::Machine;
use fencepost_semantics::interpreter::observation::{
    ClearedBy, Observation, ObservedValue, Provenance,
};

use super::{Possible, Walk};
use crate::code::{Addr, Basis, DataAt, Op, Routine};
use crate::known::{GivenBack, Known, only};
use crate::value::{Shape, Val};

impl<'a> Walk<'a> {
    pub(super) fn effect(&mut self, routine: &'a Routine, op: &'a Op, known: &mut Known) {
        match op {
            Op::Set(addr, term) => {
                let value = self.term(term, known);
                match &*addr.shape {
                    Shape::Grant { .. } => {
                        self.clear(routine, addr, false, &mut known.clone());
                        self.grant(routine, addr, value, None, false, known);
                        self.clear(routine, addr, false, known);
                    }
                    _ => self.store(addr, value, known),
                }
            }
            Op::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => {
                let to = self.term(to, known);
                let length = length.as_ref().map(|term| self.term(term, known));
                promised.as_ref().map(|term| self.term(term, known));
                let may_clear =
                    |to: &Possible| to.as_ref().is_none_or(|to| to.contains(&Val::None));
                let is_empty = |value: &Possible| {
                    value
                        .as_ref()
                        .is_none_or(|values| values.contains(&Val::Int(0)))
                };
                let mut way = known.clone();
                self.grant(routine, place, to.clone(), length.clone(), *joins, known);
                if may_clear(&to) || length.is_some_and(|length| is_empty(&length)) {
                    self.clear(routine, place, false, &mut way);
                    known.join(&way);
                }
            }
            Op::Clear(place) => self.clear(routine, place, false, known),
            Op::Revoke(place) => self.clear(routine, place, true, known),
            Op::Raise(addr, class) => {
                let ranks = self.world.program.classes[usize::from(*class)].ranks;
                if !ranks {
                    self.load(addr, known);
                } else if self.world.may_lag(*class) {
                    let slots = self.world.rank_slots[usize::from(*class)].iter();
                    self.sets.reads.extend(slots.map(|(slot, _)| *slot));
                }
                self.store(addr, None, known);
            }
            Op::StartTimer(addr, length) => {
                let length = self.term(length, known);
                self.store(addr, length, known);
            }
            Op::Push(addr, term) | Op::Remove(addr, term) => {
                self.term(term, known);
                self.load(addr, known);
                self.store(addr, None, known);
            }
            Op::Read(data) => {
                let thread = self.world.thread_of(routine);
                self.each_data(data, known, &|data| Observation::Read(thread, data), true);
            }
            Op::Write(data, basis) => {
                if let Basis::Copy(term) = basis {
                    self.term(term, known);
                }
                let thread = self.world.thread_of(routine);
                let from = Provenance::LastRead;
                let wrote = |data| Observation::Wrote { thread, data, from };
                self.each_data(data, known, &wrote, false);
            }
            Op::Notify {
                client,
                notice,
                value,
                ..
            } => {
                let to = self.term(client, known);
                value.as_ref().map(|term| self.term(term, known));
                self.notifies(routine, to, *notice, known);
            }
            Op::Want(lock) => {
                if let Some(client) = routine.is.client {
                    self.see(&Observation::Wanted(client, *lock), known);
                }
            }
            Op::Hold { lock, timer, with } => {
                with.as_ref().map(|term| self.term(term, known));
                self.holds(routine, *lock, *timer, known);
            }
            Op::Drop(lock) => self.drops(routine, *lock, known),
            Op::ServeLast(data) => {
                let thread = self.world.thread_of(routine);
                self.see(
                    &Observation::Served(thread, *data, Provenance::LastRead),
                    known,
                );
            }
            Op::ServeCopy(term, data) => {
                self.term(term, known);
                let thread = self.world.thread_of(routine);
                self.may_see(
                    &Observation::Served(thread, *data, Provenance::Kept(true)),
                    known,
                );
            }
            Op::Effect(effect, job, _) => {
                job.as_ref().map(|term| self.term(term, known));
                let thread = self.world.thread_of(routine);
                let (effect, job) = (*effect, ObservedValue::Id(1));
                self.may_see(
                    &Observation::Effect {
                        thread,
                        effect,
                        job,
                    },
                    known,
                );
            }
            Op::StartThread(thread) => self.starts(*thread, known),
            Op::StopThread(thread) => self.stops(*thread, false, known),
            _ => {}
        }
    }

    pub(super) fn starts(&mut self, thread: u8, known: &mut Known) {
        let world = self.world;
        let slots = &world.layout.threads[usize::from(thread)];
        self.read(slots.pc, known);
        self.write(
            slots.pc,
            only(world.first_rests[usize::from(thread)]),
            known,
        );
        let code = world.program.threads[usize::from(thread)].code;
        if let Some(left) = slots.left {
            let waits = world.program.codes[usize::from(code)].waits_first();
            self.write(left, only(waits), known);
        }
        self.write(slots.acted, only(1), known);
        self.see(&Observation::Started(thread), known);
    }

    pub(super) fn notifies(&mut self, from: &Routine, to: Possible, notice: u8, known: &mut Known) {
        let world = self.world;
        let is_sure = to.as_ref().is_some_and(|to| to.len() == 1);
        for client in 0..world.program.clients.len() {
            let client = u8::try_from(client).unwrap_or(u8::MAX);
            let value = Val::Int(client.into());
            if to.as_ref().is_some_and(|to| !to.contains(&value)) {
                continue;
            }
            let node = world.program.clients[usize::from(client)].node;
            let is_sure = !self.is_in_vain(from, Machine::Node(node), known) && is_sure;
            let mut way = known.clone();
            self.see(&Observation::Notified(client, notice), &mut way);
            for slots in world.notice_queue(client, notice) {
                self.read(slots.state, &way);
                if let Some(session) = world.session_slot(client, notice) {
                    slots
                        .all()
                        .chain([session])
                        .for_each(|cell| self.read(cell, &way));
                }
                slots.all().for_each(|cell| self.may_write(cell, &mut way));
            }
            if is_sure {
                *known = way;
            } else {
                known.join(&way);
            }
        }
    }

    pub(super) fn holds(
        &mut self,
        routine: &Routine,
        lock: u8,
        timer: Option<u16>,
        known: &mut Known,
    ) {
        let Some(client) = routine.is.client else {
            return;
        };
        let world = self.world;
        let (token, now) = (None, true);
        self.see(
            &Observation::Held {
                client,
                lock,
                token,
                now,
            },
            known,
        );
        for belief in &world.layout.beliefs {
            if (belief.client, belief.lock) == (client, lock) {
                self.write(belief.slot, None, known);
                if let Some(timer) = timer {
                    self.read(timer, known);
                    let now = false;
                    self.may_see(&Observation::Believes { client, lock, now }, known);
                }
            }
        }
    }

    pub(super) fn drops(&mut self, routine: &Routine, lock: u8, known: &mut Known) {
        let Some(client) = routine.is.client else {
            return;
        };
        let world = self.world;
        for belief in &world.layout.beliefs {
            if (belief.client, belief.lock) == (client, lock) {
                self.write(belief.slot, only(0), known);
            }
        }
        self.see(&Observation::Dropped(client, lock), known);
    }

    /// Something happens to one of the protected values that a place can be.
    pub(super) fn each_data(
        &mut self,
        data: &DataAt,
        known: &mut Known,
        seen: &dyn Fn(u8) -> Observation,
        is_read: bool,
    ) {
        let world = self.world;
        let index = match &data.index {
            Some(index) => self.term(index, known),
            None => Some(vec![Val::Int(0)]),
        };
        let is_possible = |at: &u8| {
            index
                .as_ref()
                .is_none_or(|index| index.contains(&Val::Int((*at).into())))
        };
        let those: Vec<u8> = (0..data.count)
            .filter(is_possible)
            .map(|at| data.first + at)
            .collect();
        for at in &those {
            let mut way = known.clone();
            if !is_read {
                for slot in world.layout.copies.get(at).into_iter().flatten() {
                    self.read(*slot, &way);
                    self.may_write(*slot, &mut way);
                }
            }
            self.see(&seen(*at), &mut way);
            if those.len() > 1 {
                known.join(&way);
                continue;
            }
            *known = way;
            let bit = 1u64.checked_shl((*at).into()).unwrap_or(0);
            match is_read {
                true => known.read_data |= bit,
                false => known.written_data |= bit,
            }
        }
    }

    pub(super) fn grant(
        &mut self,
        routine: &Routine,
        place: &Addr,
        to: Possible,
        length: Option<Possible>,
        joins: bool,
        known: &mut Known,
    ) {
        let world = self.world;
        let places = self.locks(place, known);
        let clients =
            (0..world.program.clients.len()).filter_map(|client| u8::try_from(client).ok());
        let clients: Vec<u8> = clients
            .filter(|client| {
                to.as_ref()
                    .is_none_or(|to| to.contains(&Val::Int((*client).into())))
            })
            .collect();
        let is_sure = places.len() == 1 && clients.len() == 1;
        let before = known.clone();
        for (at, lock) in places {
            for field in &world.grant_fields[usize::from(lock)] {
                self.read(*field, &before);
            }
            for client in &clients {
                let mut way = before.clone();
                self.write(at, only(u16::from(*client) + 1), &mut way);
                if place.shape.size() > 1 {
                    self.write(at + 1, None, &mut way);
                }
                let (server, client) = (world.server_of(routine, lock), *client);
                let observation = match joins {
                    true => Observation::Joined {
                        lock,
                        server,
                        client,
                    },
                    false => Observation::Granted {
                        lock,
                        server,
                        client,
                        lease: length.is_some().then_some(1),
                        thread: world.caller_of(routine),
                    },
                };
                self.see(&observation, &mut way);
                if is_sure {
                    *known = way;
                } else {
                    known.join(&way);
                }
            }
        }
    }

    pub(super) fn clear(
        &mut self,
        routine: &Routine,
        place: &Addr,
        revokes: bool,
        known: &mut Known,
    ) {
        let world = self.world;
        let places = self.locks(place, known);
        let is_sure = places.len() == 1;
        let caller = routine.is.operation.and(routine.is.client);
        let by = match caller {
            _ if revokes => ClearedBy::Contract,
            Some(caller) => ClearedBy::Client(caller),
            None => ClearedBy::Nobody,
        };
        for (at, lock) in places {
            self.read(at, known);
            let server = world.server_of(routine, lock);
            let holders = known.numbers(at);
            let can_be = |number: u16| {
                only(number).is_none_or(|bit| holders.is_none_or(|holders| holders & bit != 0))
            };
            let mut ways = Vec::new();
            for client in 0..world.program.clients.len() {
                let client = u8::try_from(client).unwrap_or(u8::MAX);
                if can_be(u16::from(client) + 1) {
                    let mut way = known.clone();
                    way.learn(at, only(u16::from(client) + 1));
                    self.see(
                        &Observation::Cleared {
                            lock,
                            server,
                            client,
                            by,
                            thread: world.caller_of(routine),
                        },
                        &mut way,
                    );
                    ways.push(way);
                }
            }
            if can_be(0) {
                let mut way = known.clone();
                way.learn(at, only(0));
                if let Some(client) = caller.filter(|_| !revokes) {
                    way.given_back.insert(GivenBack {
                        lock,
                        server,
                        client,
                        thread: world.thread_of(routine),
                    });
                }
                ways.push(way);
            }
            if let Some(joined) = Known::join_all(ways) {
                *known = joined;
            }
            for cell in at..at + place.shape.size() {
                if is_sure {
                    self.write(cell, only(0), known);
                } else {
                    self.may_write(cell, known);
                }
            }
        }
    }

    /// The places where a grant field can be, and the lock at each.
    pub(super) fn locks(&mut self, addr: &Addr, known: &mut Known) -> Vec<(u16, u8)> {
        let mut places = vec![(addr.at, addr.lock)];
        for step in &addr.steps {
            let possible = self.term(&step.term, known);
            let mut further = Vec::new();
            for index in 0..step.count {
                let value = Val::Int(step.low + i32::from(index));
                if possible
                    .as_ref()
                    .is_some_and(|possible| !possible.contains(&value))
                {
                    continue;
                }
                let locks = u8::try_from(index).unwrap_or(0) * step.locks;
                further.extend(
                    places
                        .iter()
                        .map(|(at, lock)| (at + index * step.stride, lock.saturating_add(locks))),
                );
            }
            places = further;
        }
        places
    }
}
