//! One transition: lines are executed on the cells of a state.

use fencepost_language::program::Machine;
use fencepost_semantics::interpreter::cutoff::Cutoff;
use fencepost_semantics::interpreter::observation::{
    ClearedBy, Observation, ObservedValue, Provenance,
};
use fencepost_semantics::interpreter::signal::Signal;
use fencepost_semantics::next_state::{IDS_PER_POOL, TransitionLabel};

use super::code::{Addr, Basis, DataAt, Filter, Op, Routine, Term};
use super::script::Script;
use super::shape::{FRESH_IDS, MOST_RAISED};
use super::value::{Scalar, Shape, Sort, Val, many};
use super::world::World;

/// Why a transition does not come to its end.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Halt {
    /// It is not explored: it is beyond a bound, or a guard has tripped.
    Cut,
    /// The model does what is an error of the model.
    Wrong(String),
}

pub(super) type Done<T> = Result<T, Halt>;

/// Something is wrong, in words.
pub(super) fn wrong<T>(words: impl Into<String>) -> Done<T> {
    Err(Halt::Wrong(words.into()))
}

/// So many lines are a step that never ends.
const MOST_LINES: u32 = 10_000;

/// A transition that is executed.
#[derive(Debug)]
pub(super) struct Run<'a> {
    pub(super) world: &'a World,
    /// The state before, slots only.
    pub(super) before: &'a [u16],
    /// Slots, then cells that live for one step.
    pub(super) cells: Vec<u16>,
    pub(super) script: &'a mut Script,
    pub(super) kind: TransitionLabel,
    pub(super) violated: u16,
    /// Which loss rules have been used, one bit each: however much is lost, it is one fault.
    pub(super) lost: u64,

    /// How many ids were made.
    fresh: u16,
    lines: u32,
    /// How deep sends of servers are in one another.
    pub(super) depth: u32,
    /// What the operation that is being executed has given back that was free.
    pub(super) given_back: Vec<Observation>,
    /// The beliefs that began in this event, by their number, and whether the timer of each ran then.
    held: Vec<(usize, bool)>,
}

impl<'a> Run<'a> {
    pub(super) fn new(world: &'a World, state: &'a [u16], script: &'a mut Script) -> Run<'a> {
        let mut cells = Vec::with_capacity(world.cells.into());
        cells.extend_from_slice(state);
        cells.resize(world.cells.into(), 0);
        let mut run = Run {
            world,
            before: state,
            cells,
            script,
            kind: TransitionLabel::default(),
            violated: 0,
            lost: 0,

            fresh: 0,
            lines: 0,
            depth: 0,
            given_back: Vec::new(),
            held: Vec::new(),
        };
        if let Some(violated) = world.layout.violated {
            run.cells[usize::from(violated)] = 0;
        }
        world.derive(&mut run.cells);
        run
    }

    /// A free choice among so many.
    pub(super) fn choose(&mut self, ways: usize) -> Done<usize> {
        match ways {
            0 => wrong("a free choice of nothing"),
            1 => Ok(0),
            ways => match self.script.choose(ways) {
                Some(way) => Ok(way),
                None => wrong("a free choice of more than 256 things"),
            },
        }
    }

    /// Counts a line, and notes that it was executed.
    pub(super) fn line(&mut self, routine: &Routine, pc: u16) -> Done<()> {
        self.lines += 1;
        if self.lines > MOST_LINES {
            return wrong("a step never ends");
        }
        self.world.coverage.line(routine.code, pc);
        Ok(())
    }

    /// Shows an observation to the monitors.
    pub(super) fn see(&mut self, observation: &Observation) {
        self.see_with(observation, false);
    }

    pub(super) fn signal(&mut self, signal: &Signal) {
        self.world.monitors.signal(self.memory(), signal);
    }

    /// Removes the transition from the search.
    pub(super) fn cut<T>(&self, cutoff: Cutoff) -> Done<T> {
        self.world.cutoffs.note(cutoff);
        Err(Halt::Cut)
    }

    fn memory(&mut self) -> &mut [u16] {
        let memory = &self.world.layout.monitors;
        &mut self.cells[usize::from(memory.start)..usize::from(memory.end)]
    }

    fn see_with(&mut self, observation: &Observation, is_new: bool) {
        let judged = self
            .world
            .monitors
            .observe_with(self.memory(), observation, is_new);
        self.kind.marks |= judged.marks;
        self.violated |= self.world.bits(judged.violated);
        if judged.is_full {
            self.world.cutoffs.note(Cutoff::Jobs);
        }
    }

    pub(super) fn is_yes(&mut self, term: &Term) -> Done<bool> {
        Ok(self.eval(term)?.is_yes())
    }

    /// A number of ticks.
    pub(super) fn ticks(&mut self, term: &Term) -> Done<u16> {
        match self.eval(term)? {
            Val::Int(ticks) => match u16::try_from(ticks) {
                Ok(ticks) => Ok(ticks),
                Err(_) => wrong("a time of less than nothing"),
            },
            Val::None | Val::Many(_) => wrong("a time that is `none`"),
        }
    }

    pub(super) fn eval(&mut self, term: &Term) -> Done<Val> {
        Ok(match term {
            Term::Const(value) => value.clone(),
            Term::Load(addr) => self.load(addr)?,
            Term::Not(a) => Val::yes_no(!self.is_yes(a)?),
            Term::And(a, b) => Val::yes_no(self.is_yes(a)? && self.is_yes(b)?),
            Term::Or(a, b) => Val::yes_no(self.is_yes(a)? || self.is_yes(b)?),
            Term::Is(a, b) => Val::yes_no(self.eval(a)? == self.eval(b)?),
            Term::Less(a, b) => match (self.eval(a)?, self.eval(b)?) {
                (Val::Int(a), Val::Int(b)) => Val::yes_no(a < b),
                _ => return wrong("`none` is compared by order"),
            },
            Term::Plus(a, b) => self.sum(a, b, 1)?,
            Term::Minus(a, b) => self.sum(a, b, -1)?,
            Term::Choose(is_so, a, b) => match self.is_yes(is_so)? {
                true => self.eval(a)?,
                false => self.eval(b)?,
            },
            Term::Running(addr) => {
                let (at, _) = self.find(addr)?;
                Val::yes_no(self.cells[at] > 0)
            }
            Term::Left(addr) => self.left(addr)?,
            Term::Stopped(pc, rests) => Val::yes_no(self.cells[usize::from(*pc)] == *rests),
            Term::Length(addr) => Val::Int(super::shape::small(self.members(addr)?.len())),
            Term::In(member, addr) => {
                let member = self.eval(member)?;
                Val::yes_no(self.members(addr)?.contains(&member))
            }
            Term::First(addr, filter) => {
                let members = self.members(addr)?;
                self.first(members, filter.as_ref())?
            }
            Term::Pick(addr, filter) => {
                let members = self.members(addr)?;
                self.pick(members, filter.as_ref())?
            }
            Term::AnyOf(members, filter) => self.pick(members.clone(), filter.as_ref())?,
            Term::Fresh(pool) => self.fresh(*pool)?,
            Term::Record(fields) => {
                let mut values = Vec::with_capacity(fields.len());
                for field in fields {
                    values.push(self.eval(field)?);
                }
                Val::Many(values)
            }
            Term::Missing(words) => return wrong(*words),
        })
    }

    fn sum(&mut self, a: &Term, b: &Term, sign: i32) -> Done<Val> {
        match (self.eval(a)?, self.eval(b)?) {
            (Val::Int(a), Val::Int(b)) => Ok(Val::Int(a + sign * b)),
            _ => wrong("`none` is added or taken away"),
        }
    }

    fn left(&mut self, addr: &Addr) -> Done<Val> {
        let (at, _) = self.find(addr)?;
        Ok(match &*addr.shape {
            Shape::Grant { .. } if self.cells[at] == 0 => Val::Int(0),
            Shape::Grant { longest: 0, .. } => Val::None,
            Shape::Grant { .. } => match self.cells[at + 1] {
                0 => Val::None,
                left => Val::Int(left.into()),
            },
            _ => Val::Int(self.cells[at].into()),
        })
    }

    /// The first of the members for which it is so.
    fn first(&mut self, members: Vec<Val>, filter: Option<&Filter>) -> Done<Val> {
        for member in members {
            if self.passes(&member, filter)? {
                return Ok(member);
            }
        }
        Ok(Val::None)
    }

    /// Any of the members for which it is so.
    fn pick(&mut self, members: Vec<Val>, filter: Option<&Filter>) -> Done<Val> {
        let mut those = Vec::new();
        for member in members {
            if self.passes(&member, filter)? {
                those.push(member);
            }
        }
        if those.is_empty() {
            return Ok(Val::None);
        }
        let way = self.choose(those.len())?;
        Ok(those.swap_remove(way))
    }

    pub(super) fn passes(&mut self, member: &Val, filter: Option<&Filter>) -> Done<bool> {
        let Some(filter) = filter else {
            return Ok(true);
        };
        let (at, _) = self.find(&filter.member)?;
        let end = at + usize::from(filter.member.shape.size());
        let kept = self.cells[at..end].to_vec();
        self.store(&filter.member, member)?;
        let passes = self.is_yes(&filter.is_so)?;
        self.cells[at..end].copy_from_slice(&kept);
        Ok(passes)
    }

    /// An id of this pool that nobody has: higher than all that stand in a state.
    fn fresh(&mut self, pool: u8) -> Done<Val> {
        let first = self.world.layout.shapes(&self.world.program).fresh_id();
        if self.fresh >= FRESH_IDS {
            return wrong("too many new ids in one step");
        }
        let number = i32::from(first + self.fresh);
        self.fresh += 1;
        Ok(Val::Int(i32::from(pool) * i32::from(IDS_PER_POOL) + number))
    }

    /// Where a place is, and the lock there if it is a grant.
    pub(super) fn find(&mut self, addr: &Addr) -> Done<(usize, u8)> {
        let (mut at, mut lock) = (usize::from(addr.at), addr.lock);
        for step in &addr.steps {
            let index = match self.eval(&step.term)? {
                Val::Int(index) => index - step.low,
                Val::None | Val::Many(_) => {
                    return wrong(format!("`{}` has an index that is `none`", addr.name));
                }
            };
            match u16::try_from(index) {
                Ok(index) if index < step.count => {
                    at += usize::from(index * step.stride);
                    lock = lock.saturating_add(u8::try_from(index).unwrap_or(0) * step.locks);
                }
                _ => return wrong(format!("`{}` has an index out of its range", addr.name)),
            }
        }
        Ok((at, lock))
    }

    pub(super) fn load(&mut self, addr: &Addr) -> Done<Val> {
        let (at, _) = self.find(addr)?;
        Ok(addr.shape.decode(&self.cells[at..]))
    }

    pub(super) fn store(&mut self, addr: &Addr, value: &Val) -> Done<()> {
        let (at, _) = self.find(addr)?;
        match addr.shape.encode(value, &mut self.cells[at..]) {
            Ok(()) => Ok(()),
            Err(super::value::TOO_FAR_AHEAD) => self.cut(Cutoff::InstantRange),
            Err(what) => match &*addr.shape {
                // A counter without ranks ends at its bound, and with it what is explored.
                Shape::Scalar(scalar) if is_beyond(scalar, value) => self.cut(Cutoff::CounterBound),
                _ => wrong(format!("`{}` {what}", addr.name)),
            },
        }
    }

    fn members(&mut self, addr: &Addr) -> Done<Vec<Val>> {
        let value = self.load(addr)?;
        match many(&value) {
            Ok(members) => Ok(members),
            Err(_) => wrong(format!("`{}` has no members", addr.name)),
        }
    }

    /// Executes a line that does not say where it goes on. `client` and `server` are those of the routine.
    pub(super) fn effect(&mut self, routine: &Routine, op: &Op) -> Done<()> {
        match op {
            Op::Set(addr, term) => {
                let value = self.eval(term)?;
                match &*addr.shape {
                    Shape::Grant { .. } if value == Val::None => {
                        self.clear(routine, addr, false)?;
                    }
                    Shape::Grant { .. } => self.grant(routine, addr, &value, None, None, false)?,
                    _ => self.store(addr, &value)?,
                }
            }
            Op::Grant {
                place,
                to,
                length,
                promised,
                joins,
            } => {
                let to = self.eval(to)?;
                let length = length.as_ref().map(|term| self.ticks(term)).transpose()?;
                let promised = promised.as_ref().map(|term| self.ticks(term)).transpose()?;
                if to == Val::None {
                    self.clear(routine, place, false)?;
                } else {
                    self.grant(routine, place, &to, length, promised, *joins)?;
                }
            }
            Op::Clear(place) => self.clear(routine, place, false)?,
            Op::Revoke(place) => self.clear(routine, place, true)?,
            Op::Raise(addr, class) => self.raise(addr, *class)?,
            Op::StartTimer(addr, length) => {
                let length = self.ticks(length)?;
                self.store(addr, &Val::Int(length.into()))?;
            }
            Op::Push(addr, term) => {
                let value = self.eval(term)?;
                let mut members = self.members(addr)?;
                members.push(value);
                self.store(addr, &Val::Many(members))?;
            }
            Op::Remove(addr, term) => {
                let value = self.eval(term)?;
                let mut members = self.members(addr)?;
                if let Some(at) = members.iter().position(|member| *member == value) {
                    members.remove(at);
                }
                self.store(addr, &Val::Many(members))?;
            }
            Op::Read(data) => {
                let data = self.data(data)?;
                self.world_read(routine, data);
            }
            Op::Write(data, basis) => {
                let data = self.data(data)?;
                let from = self.basis(basis)?;
                self.world_write(routine, data, from);
            }
            Op::Notify {
                client,
                notice,
                value,
                within,
            } => {
                let client = self.eval(client)?;
                let value = value.as_ref().map(|term| self.eval(term)).transpose()?;
                self.notify(routine, &client, (*notice, *within), value.as_ref())?;
            }
            Op::Want(lock) => {
                if let Some(client) = routine.is.client {
                    self.see(&Observation::Wanted(client, *lock));
                }
            }
            Op::Hold { lock, timer, with } => {
                let token = with.as_ref().map(|term| self.eval(term)).transpose()?;
                self.hold(routine, *lock, *timer, token.as_ref());
            }
            Op::Drop(lock) => self.drop_belief(routine, *lock),
            Op::ServeLast(data) => {
                let thread = self.thread_of(routine);
                self.see(&Observation::Served(thread, *data, Provenance::LastRead));
            }
            Op::ServeCopy(term, data) => {
                let copy = self.eval(term)?;
                if copy == Val::None {
                    return wrong("`serve` of a snapshot that is `none`");
                }
                let from = kept(&copy);
                let thread = self.thread_of(routine);
                self.see(&Observation::Served(thread, *data, from));
            }
            Op::Effect(effect, job, sort) => {
                let job = match job {
                    Some(term) => self.eval(term)?,
                    None => Val::None,
                };
                let thread = self.thread_of(routine);
                self.see(&Observation::Effect {
                    thread,
                    effect: *effect,
                    job: shown(&job, *sort),
                });
            }
            Op::StartThread(thread) => self.start(*thread)?,
            Op::StopThread(thread) => self.stop(*thread),
            _ => return wrong("a line where it has no meaning"),
        }
        Ok(())
    }

    /// On behalf of which thread a routine is executed: a handler's calls are those of the first.
    pub(super) fn thread_of(&self, routine: &Routine) -> u8 {
        self.world.thread_of(routine)
    }

    /// Beliefs that depend on timers follow them, once an event has come to its end.
    pub(super) fn follow_timers(&mut self) {
        let world = self.world;
        for (number, belief) in world.layout.beliefs.iter().enumerate() {
            let Some(timer) = belief.timer(&self.cells) else {
                continue;
            };
            let began = self.held.iter().find(|(held, _)| *held == number);
            let ran = began.map_or(self.before[timer] > 0, |(_, ran)| *ran);
            let now = self.cells[timer] > 0;
            if now != ran {
                let (client, lock) = (belief.client, belief.lock);
                self.see(&Observation::Believes { client, lock, now });
            }
        }
    }

    fn hold(&mut self, routine: &Routine, lock: u8, timer: Option<u16>, token: Option<&Val>) {
        let Some(client) = routine.is.client else {
            return;
        };
        let token = match token {
            Some(Val::Int(number)) => u16::try_from(*number).ok(),
            _ => None,
        };
        let now = timer.is_none_or(|timer| self.cells[usize::from(timer)] > 0);
        self.see(&Observation::Held {
            client,
            lock,
            token,
            now,
        });
        let world = self.world;
        for (number, belief) in world.layout.beliefs.iter().enumerate() {
            if (belief.client, belief.lock) != (client, lock) {
                continue;
            }
            let at = timer.and_then(|timer| belief.timers.iter().position(|at| *at == timer));
            self.cells[usize::from(belief.slot)] =
                at.map_or(0, |at| u16::try_from(at + 1).unwrap_or(0));
            self.held.retain(|(held, _)| *held != number);
            self.held.push((number, now));
        }
    }

    fn drop_belief(&mut self, routine: &Routine, lock: u8) {
        let Some(client) = routine.is.client else {
            return;
        };
        let world = self.world;
        for belief in &world.layout.beliefs {
            if (belief.client, belief.lock) == (client, lock) {
                self.cells[usize::from(belief.slot)] = 0;
            }
        }
        self.see(&Observation::Dropped(client, lock));
    }

    fn grant(
        &mut self,
        routine: &Routine,
        place: &Addr,
        to: &Val,
        length: Option<u16>,
        promised: Option<u16>,
        joins: bool,
    ) -> Done<()> {
        let (at, lock) = self.find(place)?;
        let Val::Int(client) = to else {
            return wrong(format!("`{}` is granted to nobody", place.name));
        };
        if length == Some(0) {
            return self.clear(routine, place, false);
        }
        let names_client = |slot: usize| i32::from(self.cells[slot]) == client + 1;
        let fields = self.world.grant_fields[usize::from(lock)].iter();
        let named = fields.filter(|slot| names_client((**slot).into())).count();
        let quorum = self.world.program.locks[usize::from(lock)].quorum.max(1);
        let is_new = !joins && !names_client(at) && named + 1 == usize::from(quorum);
        self.store(place, to)?;
        if let Shape::Grant { longest, .. } = &*place.shape {
            match length {
                Some(length) if length > *longest => {
                    return wrong(format!(
                        "`{}` is granted for longer than its bound",
                        place.name
                    ));
                }
                Some(length) => self.cells[at + 1] = length,
                None => {}
            }
        }
        let (client, server) = (
            u8::try_from(*client).unwrap_or(0),
            self.server_of(routine, lock),
        );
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
                lease: promised.or(length),
                thread: self.world.caller_of(routine),
            },
        };
        self.see_with(&observation, is_new);
        Ok(())
    }

    fn clear(&mut self, routine: &Routine, place: &Addr, revokes: bool) -> Done<()> {
        let (at, lock) = self.find(place)?;
        let server = self.server_of(routine, lock);
        let holder = place.shape.decode(&self.cells[at..]);
        self.store(place, &Val::None)?;
        let caller = routine.is.operation.and(routine.is.client);
        match (holder, caller) {
            (Val::Int(client), _) => {
                let client = u8::try_from(client).unwrap_or(0);
                let by = match caller {
                    _ if revokes => ClearedBy::Contract,
                    Some(caller) => ClearedBy::Client(caller),
                    None => ClearedBy::Nobody,
                };
                self.see(&Observation::Cleared {
                    lock,
                    server,
                    client,
                    by,
                    thread: self.world.caller_of(routine),
                });
            }
            // It gives its promise back all the same, when the operation has ended.
            (_, Some(client)) if !revokes => self.given_back.push(Observation::GivenBack {
                lock,
                server,
                client,
                thread: self.thread_of(routine),
            }),
            _ => {}
        }
        Ok(())
    }

    fn server_of(&self, routine: &Routine, lock: u8) -> u8 {
        self.world.server_of(routine, lock)
    }

    fn raise(&mut self, addr: &Addr, class: u8) -> Done<()> {
        let known = &self.world.program.classes[usize::from(class)];
        if known.ranks {
            let fresh = self
                .world
                .layout
                .shapes(&self.world.program)
                .fresh_counter(class);
            self.look_for_lag(addr, class)?;
            // Raised once more in one step, it is higher than it was.
            let number = match self.load(addr)? {
                Val::Int(before) if before >= fresh => before + 1,
                _ => fresh,
            };
            if number >= fresh + i32::from(MOST_RAISED) {
                return wrong(format!("`{}` is raised too often in one step", addr.name));
            }
            return self.store(addr, &Val::Int(number));
        }
        // One that is `none` is raised from the lowest, as among ranks.
        let number = match self.load(addr)? {
            Val::Int(number) => number,
            Val::None | Val::Many(_) => 0,
        };
        if number >= i32::from(known.bound) {
            return self.cut(Cutoff::CounterBound);
        }
        self.store(addr, &Val::Int(number + 1))
    }

    /// A counter that is raised and is lower than the highest of its class was before: ranks do not suffice.
    fn look_for_lag(&mut self, addr: &Addr, class: u8) -> Done<()> {
        if !self.world.may_lag(class) {
            return Ok(());
        }
        let (at, _) = self.find(addr)?;
        let own = self.cells[at].saturating_sub(1);
        let highest = self.world.highest(class, self.before);
        if own < highest {
            self.world.raise_lag(class);
        }
        Ok(())
    }

    /// Which protected value it is.
    pub(super) fn data(&mut self, data: &DataAt) -> Done<u8> {
        let Some(index) = &data.index else {
            return Ok(data.first);
        };
        match self.eval(index)? {
            Val::Int(index) => match u8::try_from(index) {
                Ok(index) if index < data.count => Ok(data.first + index),
                _ => wrong("a protected value with an index out of its range"),
            },
            Val::None | Val::Many(_) => wrong("a protected value with an index that is `none`"),
        }
    }

    fn basis(&mut self, basis: &Basis) -> Done<Provenance> {
        Ok(match basis {
            Basis::LastRead => Provenance::LastRead,
            Basis::Blind => Provenance::Nothing,
            Basis::Copy(term) => kept(&self.eval(term)?),
        })
    }

    fn world_read(&mut self, routine: &Routine, data: u8) {
        let thread = self.thread_of(routine);
        self.see(&Observation::Read(thread, data));
    }

    fn world_write(&mut self, routine: &Routine, data: u8, from: Provenance) {
        let world = self.world;
        // Snapshots that are kept somewhere are of a value that has been replaced.
        for slot in world.layout.copies.get(&data).into_iter().flatten() {
            let cell = &mut self.cells[usize::from(*slot)];
            *cell = (*cell).min(1);
        }
        let thread = self.thread_of(routine);
        self.see(&Observation::Wrote { thread, data, from });
    }

    fn notify(
        &mut self,
        from: &Routine,
        client: &Val,
        (notice, within): (u8, u16),
        value: Option<&Val>,
    ) -> Done<()> {
        let Val::Int(client) = client else {
            return Ok(());
        };
        let client = u8::try_from(*client).unwrap_or(0);
        let world = self.world;
        let node = world.program.clients[usize::from(client)].node;
        // Nobody hears it while the client's node is down, or cut off from who says it.
        if !self.arrives(from, Machine::Node(node)) {
            return Ok(());
        }
        self.see(&Observation::Notified(client, notice));
        let queue = world.notice_queue(client, notice);
        let cell = |slot: u16| self.cells[usize::from(slot)];
        let session = world.session_slot(client, notice);
        let free = queue.iter().find(|slots| {
            let is_void = session
                .zip(slots.value.as_ref())
                .is_some_and(|(id, it)| cell(it.at) != 0 && cell(it.at) != cell(id));
            cell(slots.state) == 0 || is_void
        });
        if free.is_none() && !world.queues[usize::from(client)][usize::from(notice)].merges {
            return self.cut(Cutoff::NoticeQueue);
        }
        if let Some(slots) = free.or(queue.last()) {
            self.cells[usize::from(slots.state)] = if within == 0 { 1 } else { 2 + within };
            if let Some(var) = &slots.value {
                self.store(&super::lower::address(var), value.unwrap_or(&Val::None))?;
            }
        }
        Ok(())
    }
}

fn is_beyond(scalar: &Scalar, value: &Val) -> bool {
    matches!((scalar.sort, value), (Sort::Counter(_), Val::Int(number)) if *number > scalar.high)
}

/// Where a kept snapshot comes from.
fn kept(value: &Val) -> Provenance {
    match value {
        Val::None => Provenance::Nothing,
        value => Provenance::Kept(value.is_yes()),
    }
}

/// A value, as monitors and people know it.
pub(super) fn shown(value: &Val, sort: Option<Sort>) -> ObservedValue {
    let number = match value {
        Val::None => return ObservedValue::None,
        Val::Many(_) => return ObservedValue::Whole,
        Val::Int(number) => *number,
    };
    let (byte, word) = (
        u8::try_from(number).unwrap_or(0),
        u16::try_from(number).unwrap_or(0),
    );
    match sort {
        None | Some(Sort::Number | Sort::Instant) => ObservedValue::Number(number),
        Some(Sort::YesNo) => ObservedValue::YesNo(number == 1),
        Some(Sort::Choice) => ObservedValue::Choice(byte),
        Some(Sort::Client) => ObservedValue::Client(byte),
        Some(Sort::Server(_)) => ObservedValue::Server(byte),
        Some(Sort::Id) => ObservedValue::Id(word),
        Some(Sort::Counter(_)) => ObservedValue::Counter(word),
        Some(Sort::Timer) => ObservedValue::Timer(word),
        Some(Sort::Copy(_) | Sort::Version(_)) => ObservedValue::Snapshot(number == 1),
    }
}
