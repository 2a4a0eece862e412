//! Normalisation of counters, ids and instants, which keeps the state space finite.
//!
//! A counter, such as a fencing token, can grow without bound. A *class* is a set of counters that can be compared with each other,
//! and to *raise* a counter is to increment it. A value is *live* if the state still stores it somewhere.
//!
//! Counters are only compared, and a raised counter exceeds all others of its class, so replacing the live values by their *ranks* 1,
//! 2, 3, … preserves behaviour; 0 stays lowest. Ids are only tested for equality, and are renumbered in order of creation within
//! each *pool*, which has the ids that one client has created.
//!
//! Raising a counter that lags behind its class breaks this argument. That is detected at run time
//! and reported in [`Successor::lagged`](super::Successor::lagged). In a class with keys, each key is ranked alone, and a counter is
//! stored as the *offset* of its key plus its rank.
//!
//! The *monitors*, which check the properties, also store counters and ids, in the numbered *slots* of `memory`. A *strong* slot keeps
//! its value live. A *weak* slot does not, and becomes 0 when its value is no longer live.

use fencepost_language::program::{ClassId, Program, Type, Variable};
use smallvec::SmallVec;

use super::counter::{key_offset, note_maximum};
use super::state::{BlockedOperation, DeliveryStage, Reply, State, Value};
use crate::next_state::{IDS_PER_POOL, SlotType};

impl State {
    /// Visits every scalar value and every table with its type.
    pub(super) fn for_each(
        &mut self,
        program: &Program,
        visit: &mut impl FnMut(&Type, &mut Value),
    ) {
        fn all(
            variables: &[Variable],
            value: &mut [Value],
            visit: &mut impl FnMut(&Type, &mut Value),
        ) {
            for (variable, value) in variables.iter().zip(value) {
                parts(&variable.ty, value, visit);
            }
        }
        for (service, state) in program.services.iter().zip(&mut self.services) {
            for server in &mut state.servers {
                all(&service.state, server, visit);
            }
            all(&service.shared, &mut state.shared, visit);
        }
        for (client, state) in program.clients.iter().zip(&mut self.clients) {
            all(
                &program.kinds[usize::from(client.kind)].state,
                &mut state.state,
                visit,
            );
            for (notice, pending) in program.notices.iter().zip(&mut state.notices) {
                if let (Some(ty), Some(pending)) = (&notice.value, pending) {
                    parts(ty, &mut pending.value, visit);
                }
            }
        }
        for (node, state) in program.nodes.iter().zip(&mut self.nodes) {
            all(&node.state, state, visit);
        }
        for (thread, state) in program.threads.iter().zip(&mut self.threads) {
            let code = &program.codes[thread.code];
            all(&code.locals, &mut state.locals, visit);
            let Some(fencepost_language::program::Instruction::Call(call)) =
                code.lines.get(usize::from(state.pc))
            else {
                continue;
            };
            let operation = program.callee(call);
            let locals = &program.codes[operation.code].locals;
            for (_, reply) in state.call.iter_mut().flat_map(|call| &mut call.replies) {
                match reply {
                    Reply::Waits(pending) => all(locals, &mut pending.locals, visit),
                    Reply::Yes(values) => {
                        for (ty, value) in operation.answers.iter().zip(values) {
                            parts(ty, value, visit);
                        }
                    }
                    Reply::No | Reply::Silence => {}
                }
            }
        }
        for (link, messages) in program.network.links.iter().zip(&mut self.messages) {
            let operations = &program.services[link.service].operations;
            for message in messages {
                let operation = &operations[usize::from(message.operation)];
                match &mut message.way {
                    DeliveryStage::Asks { locals, .. }
                    | DeliveryStage::Works(BlockedOperation { locals, .. }) => {
                        let code = &program.codes[operation.code];
                        all(&code.locals, locals, visit);
                    }
                    DeliveryStage::Answers {
                        values: Some(values),
                        ..
                    }
                    | DeliveryStage::Answered(Some(values)) => {
                        for (ty, value) in operation.answers.iter().zip(values) {
                            parts(ty, value, visit);
                        }
                    }
                    _ => {}
                }
            }
        }
    }

    /// The highest value that the state stores for each class of counters, and for each key of a class with keys.
    pub(super) fn highest(&self, program: &Program) -> Vec<u16> {
        let mut highest = vec![0; program.classes.len()];
        match program.classes.len() {
            0 => {}
            // With a single class, neither the types nor a copy of the state are needed.
            1 => self.visit_values(&mut |value| {
                if let Value::Counter(number) = value {
                    note_maximum(program, &mut highest, ClassId(0), *number);
                }
            }),
            _ => return self.clone().highest_in_place(program),
        }
        highest
    }

    /// As [`State::highest`], without a copy of the state, which stays as it is.
    pub(super) fn highest_in_place(&mut self, program: &Program) -> Vec<u16> {
        let mut highest = vec![0; program.classes.len()];
        self.for_each(program, &mut |ty, value| {
            if let (Type::Counter(class), Value::Counter(number)) = (ty, value) {
                note_maximum(program, &mut highest, *class, *number);
            }
        });
        highest
    }

    /// Normalises the counters and ids of this state and of the monitor `memory`, whose slot types
    /// are `meanings`.
    pub fn rename(&mut self, program: &Program, memory: &mut [u16], meanings: &[SlotType]) {
        self.normalise_stamps(program);
        let live = self.live(program, memory, meanings);
        if live.iter().any(|it| rank(&live, *it) != it.1) {
            self.for_each(program, &mut |ty, value| {
                if let Some((series, number)) = ranked(program, ty, value) {
                    *number = rank(&live, (series, *number));
                }
            });
        }
        for (slot, meaning) in memory.iter_mut().zip(meanings).filter(|it| *it.0 != 0) {
            if let Some(it) = remembered(program, *slot, *meaning) {
                *slot = match rank(&live, it) {
                    0 => 0,
                    // `it.1` is the old number. Adding the difference keeps the offset and the pool that the slot also encodes.
                    rank => *slot + rank - it.1,
                };
            }
        }
    }

    /// Clears dead weak references as normalisation would, but keeps the real numbers for traces.
    pub(super) fn clear_dead_references(
        &mut self,
        program: &Program,
        memory: &mut [u16],
        meanings: &[SlotType],
    ) {
        let live = self.live(program, memory, meanings);
        for (slot, meaning) in memory.iter_mut().zip(meanings) {
            if remembered(program, *slot, *meaning).is_some_and(|it| rank(&live, it) == 0) {
                *slot = 0;
            }
        }
    }

    /// The live ids and non-zero counters, sorted.
    fn live(
        &mut self,
        program: &Program,
        memory: &[u16],
        meanings: &[SlotType],
    ) -> SmallVec<Ranked, 32> {
        let strong = memory
            .iter()
            .zip(meanings)
            .filter(|it| *it.0 != 0 && matches!(it.1, SlotType::Rank(..) | SlotType::Id(_)));
        let mut live: SmallVec<_, _> = strong
            .filter_map(|(slot, meaning)| remembered(program, *slot, *meaning))
            .collect();
        self.for_each(program, &mut |ty, value| {
            if let Some((series, number)) = ranked(program, ty, value) {
                live.push((series, *number));
            }
        });
        live.sort_unstable();
        live.dedup();
        live
    }
}

/// Numbers that are ranked among each other.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Series {
    /// A class, and the offset of a key.
    Class(ClassId, u16),
    Pool(u16),
}

/// A number, with the series in which it is ranked.
type Ranked = (Series, u16);

/// The rank of a number among the live numbers of its series, counted from 1 and added to the offset of its key. The result is 0 if
/// the number is not live.
fn rank(live: &[Ranked], it: Ranked) -> u16 {
    live.binary_search(&it).map_or(0, |place| {
        let first = live.partition_point(|other| other.0 < it.0);
        let offset = match it.0 {
            Series::Class(_, offset) => offset,
            Series::Pool(_) => 0,
        };
        u16::try_from(place - first + 1).map_or(u16::MAX, |rank| offset + rank)
    })
}

/// The number in a value, if normalisation renames it.
fn ranked<'a>(program: &Program, ty: &Type, value: &'a mut Value) -> Option<(Series, &'a mut u16)> {
    match value {
        Value::Counter(number) => match *ty {
            Type::Counter(class) if *number > 0 && program.classes[class].ranks => Some((
                Series::Class(class, key_offset(program, class, *number)),
                number,
            )),
            _ => None,
        },
        Value::Id { pool, number } => Some((Series::Pool((*pool).into()), number)),
        _ => None,
    }
}

/// The number in a monitor's slot, if normalisation renames it.
fn remembered(program: &Program, slot: u16, meaning: SlotType) -> Option<Ranked> {
    match meaning {
        // Counter value 1 is stored as `offset`.
        SlotType::Rank(class, offset) | SlotType::WeakRank(class, offset)
            if slot >= offset && program.classes[class].ranks =>
        {
            let number = slot - offset + 1;
            Some((
                Series::Class(class, key_offset(program, class, number)),
                number,
            ))
        }
        SlotType::Id(offset) | SlotType::WeakId(offset) if slot > offset => {
            let id = slot - offset;
            Some((Series::Pool(id / IDS_PER_POOL), id % IDS_PER_POOL))
        }
        _ => None,
    }
}

/// Visits the scalars and tables within a value.
#[inline]
fn parts(ty: &Type, value: &mut Value, visit: &mut impl FnMut(&Type, &mut Value)) {
    if value.parts().is_some() {
        nested_parts(ty, value, visit);
    } else {
        visit(ty, value);
    }
}

#[inline(never)]
fn nested_parts(ty: &Type, value: &mut Value, visit: &mut impl FnMut(&Type, &mut Value)) {
    match (ty, &mut *value) {
        (Type::Table(_, of), Value::Table(all)) => {
            all.iter_mut().for_each(|part| parts(of, part, visit));
            visit(ty, value);
        }
        (Type::Record(fields), Value::Record(all)) => {
            let each = fields.iter().zip(all);
            each.for_each(|((_, of), part)| parts(of, part, visit));
        }
        (Type::Queue(of, _) | Type::Set(of, _), Value::List(all)) => {
            all.iter_mut().for_each(|part| parts(of, part, visit));
            // The visit may have changed the order of a set's members.
            if matches!(ty, Type::Set(..)) {
                all.sort_unstable();
            }
        }
        _ => visit(ty, value),
    }
}

impl State {
    pub(super) fn highest_id(&self, of: u8) -> u16 {
        let mut highest = 0;
        self.visit_values(&mut |value| {
            if let Value::Id { pool, number } = *value
                && pool == of
            {
                highest = highest.max(number);
            }
        });
        highest
    }

    /// Shrinks the wide gaps between stored clock readings that lie in the past, and keeps the order of those readings.
    pub(super) fn shrink_gaps(&mut self, program: &Program) {
        let (mut instants, mut horizon) = (Vec::new(), None);
        self.for_each(program, &mut |ty, value| {
            if let (Type::Instant { past, ahead }, Value::Instant(at)) = (ty, value)
                && past > ahead
            {
                instants.push(*at);
                horizon = Some(i32::from(*ahead));
            }
        });
        let Some(horizon) = horizon else { return };
        let shrunk =
            fencepost_language::transform::instants::shrink_gaps(instants.into_iter(), horizon);
        self.for_each(program, &mut |_, value| {
            if let Value::Instant(at) = value {
                *at = shrunk[at];
            }
        });
    }

    /// Visits every scalar value.
    fn visit_values(&self, look: &mut impl FnMut(&Value)) {
        fn deep(value: &Value, look: &mut impl FnMut(&Value)) {
            match value.parts() {
                Some(all) => all.iter().for_each(|part| deep(part, look)),
                None => look(value),
            }
        }
        let services = self
            .services
            .iter()
            .flat_map(|it| it.servers.iter().chain([&it.shared]));
        let clients = self.clients.iter().map(|it| &it.state);
        let threads = self.threads.iter().map(|it| &it.locals);
        let calls = self.threads.iter().filter_map(|it| it.call.as_ref());
        let replies = calls
            .flat_map(|call| &call.replies)
            .filter_map(|(_, reply)| match reply {
                Reply::Yes(values) => Some(values),
                Reply::Waits(pending) => Some(&pending.locals),
                Reply::No | Reply::Silence => None,
            });
        let all = services
            .chain(clients)
            .chain(&self.nodes)
            .chain(threads)
            .chain(replies)
            .chain(
                self.messages
                    .iter()
                    .flatten()
                    .filter_map(|it| it.way.payload()),
            );
        all.flatten().for_each(|value| deep(value, look));
        let notices = self
            .clients
            .iter()
            .flat_map(|it| it.notices.iter().flatten());
        notices.for_each(|pending| deep(&pending.value, look));
    }
}
