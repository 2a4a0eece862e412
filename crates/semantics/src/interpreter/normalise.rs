//! Normalisation of counters, ids, instants and snapshots, which keeps the state space finite.
//!
//! Counters are only compared, and a raised one exceeds all of its class, so replacing the live
//! values by their ranks 1, 2, 3, … preserves behaviour; 0 stays lowest. Ids are only tested for
//! equality, and are renumbered per pool in order of creation. A snapshot records only whether it
//! is current.
//!
//! Raising a counter that lags behind its class breaks this argument. That is detected at run time
//! and reported in [`Successor::lagged`](super::Successor::lagged).

use fencepost_language::program::{ClassId, DataId, Program, Type, Variable};

use super::run::Frame;
use super::state::{BlockedOperation, DeliveryStage, Reply, State, Value};
use crate::next_state::{IDS_PER_POOL, SlotType};

impl State {
    /// Visits every scalar value with its type.
    fn for_each(&mut self, program: &Program, visit: &mut impl FnMut(&Type, &mut Value)) {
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
            let code = &program.codes[usize::from(thread.code)];
            all(&code.locals, &mut state.locals, visit);
            let Some(fencepost_language::program::Instruction::Call(call)) =
                code.lines.get(usize::from(state.pc))
            else {
                continue;
            };
            let service = &program.services[usize::from(call.service)];
            let operation = &service.operations[usize::from(call.operation)];
            let locals = &program.codes[usize::from(operation.code)].locals;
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
        for (link, messages) in program.network.links.iter().zip(&mut self.letters) {
            let operations = &program.services[usize::from(link.service)].operations;
            for message in messages {
                let operation = &operations[usize::from(message.operation)];
                match &mut message.way {
                    DeliveryStage::Asks { locals, .. }
                    | DeliveryStage::Works(BlockedOperation { locals, .. }) => {
                        let code = &program.codes[usize::from(operation.code)];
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

    pub(super) fn highest(&self, program: &Program) -> Vec<u16> {
        let mut highest = vec![0; program.classes.len()];
        if let [most] = &mut highest[..] {
            // With one class the types are not needed, nor a copy of the state.
            self.visit_values(&mut |value| {
                if let Value::Counter(number) = value {
                    *most = (*most).max(*number);
                }
            });
        }
        if highest.len() <= 1 {
            return highest;
        }
        self.clone().for_each(program, &mut |ty, value| {
            if let (Type::Counter(class), Value::Counter(number)) = (ty, value) {
                let most = &mut highest[usize::from(*class)];
                *most = (*most).max(*number);
            }
        });
        highest
    }

    /// Normalises the counters and ids of this state and of the monitor `memory`, whose slot types
    /// are `meanings`.
    pub fn rename(&mut self, program: &Program, memory: &mut [u16], meanings: &[SlotType]) {
        for (class, it) in (0..).zip(&program.classes) {
            if it.ranks {
                self.rename_class(program, class, memory, meanings);
            }
        }
        self.rename_ids(program, memory, meanings);
    }

    fn rename_class(
        &mut self,
        program: &Program,
        class: ClassId,
        memory: &mut [u16],
        meanings: &[SlotType],
    ) {
        let numbers = self.numbers(program, class, memory, meanings);
        let rank = |number: u16| -> u16 {
            let place = numbers.binary_search(&number).map_or(0, |place| place + 1);
            u16::try_from(place).unwrap_or(u16::MAX)
        };
        self.for_each(program, &mut |ty, value| {
            if let (Type::Counter(of), Value::Counter(number)) = (ty, value)
                && *of == class
            {
                *number = rank(*number);
            }
        });
        for (slot, meaning) in memory.iter_mut().zip(meanings) {
            match meaning {
                SlotType::Rank(of, offset) | SlotType::WeakRank(of, offset)
                    if *of == class && *slot >= *offset =>
                {
                    let rank = rank(*slot - offset + 1);
                    *slot = if rank == 0 { 0 } else { offset + rank - 1 };
                }
                _ => {}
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
        let ids = self.ids(memory, meanings);
        for (class, it) in (0..).zip(&program.classes) {
            if !it.ranks {
                continue;
            }
            let numbers = self.numbers(program, class, memory, meanings);
            for (slot, meaning) in memory.iter_mut().zip(meanings) {
                if let SlotType::WeakRank(of, offset) = meaning
                    && *of == class
                    && *slot >= *offset
                    && !numbers.contains(&(*slot - offset + 1))
                {
                    *slot = 0;
                }
            }
        }
        for (slot, meaning) in memory.iter_mut().zip(meanings) {
            if let SlotType::WeakId(offset) = meaning
                && *slot > *offset
                && !ids
                    .iter()
                    .any(|(pool, number)| pool * IDS_PER_POOL + number == *slot - offset)
            {
                *slot = 0;
            }
        }
    }

    /// The live non-zero values of a class, sorted.
    fn numbers(
        &mut self,
        program: &Program,
        class: ClassId,
        memory: &[u16],
        meanings: &[SlotType],
    ) -> Vec<u16> {
        let mut numbers: Vec<u16> = Vec::new();
        self.for_each(program, &mut |ty, value| {
            if let (Type::Counter(of), Value::Counter(number)) = (ty, value)
                && *of == class
            {
                numbers.push(*number);
            }
        });
        let remembered = memory
            .iter()
            .zip(meanings)
            .filter_map(|(slot, meaning)| match meaning {
                // Counter value 1 is stored as `offset`.
                SlotType::Rank(of, offset) if *of == class => {
                    slot.checked_sub(*offset).map(|number| number + 1)
                }
                _ => None,
            });
        numbers.extend(remembered);
        numbers.sort_unstable();
        numbers.dedup();
        numbers.retain(|number| *number > 0);
        numbers
    }

    /// The live ids as pool and number, sorted.
    fn ids(&self, memory: &[u16], meanings: &[SlotType]) -> Vec<(u16, u16)> {
        let mut ids = Vec::new();
        self.visit_values(&mut |value| {
            if let Value::Id { pool, number } = value {
                ids.push((u16::from(*pool), *number));
            }
        });
        let remembered = memory
            .iter()
            .zip(meanings)
            .filter_map(|(slot, meaning)| match meaning {
                SlotType::Id(offset) => slot.checked_sub(*offset).filter(|id| *id > 0),
                _ => None,
            });
        ids.extend(remembered.map(|id| (id / IDS_PER_POOL, id % IDS_PER_POOL)));
        ids.sort_unstable();
        ids.dedup();
        ids
    }

    fn rename_ids(&mut self, program: &Program, memory: &mut [u16], meanings: &[SlotType]) {
        let ids = self.ids(memory, meanings);
        // The rank of an id in its pool, from 1; 0 if it is dead.
        let rename = |pool: u16, number: u16| -> u16 {
            let Ok(place) = ids.binary_search(&(pool, number)) else {
                return 0;
            };
            let first = ids.partition_point(|other| other.0 < pool);
            u16::try_from(place - first + 1).unwrap_or(u16::MAX)
        };
        self.for_each(program, &mut |_, value| {
            if let Value::Id { pool, number } = value {
                *number = rename(u16::from(*pool), *number);
            }
        });
        for (slot, meaning) in memory.iter_mut().zip(meanings) {
            match meaning {
                SlotType::Id(offset) | SlotType::WeakId(offset) if *slot > *offset => {
                    let (pool, number) = (
                        (*slot - offset) / IDS_PER_POOL,
                        (*slot - offset) % IDS_PER_POOL,
                    );
                    let renamed = rename(pool, number);
                    *slot = if renamed == 0 {
                        0
                    } else {
                        *slot - number + renamed
                    };
                }
                _ => {}
            }
        }
    }
}

/// Visits the scalars within a value.
fn parts(ty: &Type, value: &mut Value, visit: &mut impl FnMut(&Type, &mut Value)) {
    match (ty, &mut *value) {
        (Type::Table(_, of), Value::Table(all)) => {
            all.iter_mut().for_each(|part| parts(of, part, visit));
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
    pub(super) fn highest_ids(&self) -> Vec<u16> {
        let mut highest = Vec::new();
        self.visit_values(&mut |value| {
            if let Value::Id { pool, number } = value {
                let pool = usize::from(*pool);
                highest.resize(highest.len().max(pool + 1), 0);
                highest[pool] = highest[pool].max(*number);
            }
        });
        highest
    }

    /// Shrinks the wide gaps between past instants, where their order is kept.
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
        let shrunk = fencepost_language::instants::shrink_gaps(instants.into_iter(), horizon);
        self.for_each(program, &mut |_, value| {
            if let Value::Instant(at) = value {
                *at = shrunk[at];
            }
        });
    }

    /// Visits every scalar value.
    fn visit_values(&self, look: &mut impl FnMut(&Value)) {
        fn deep(value: &Value, look: &mut impl FnMut(&Value)) {
            match value {
                Value::List(all) | Value::Record(all) | Value::Table(all) => {
                    all.iter().for_each(|part| deep(part, look));
                }
                simple => look(simple),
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
                self.letters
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

/// Marks the snapshots and versions of a protected value within one variable as outdated.
pub(super) fn outdate_in(value: &mut Value, data: DataId) {
    match value {
        Value::Snapshot { data: of, current } if *of == data => *current = false,
        Value::List(all) | Value::Record(all) | Value::Table(all) => {
            all.iter_mut().for_each(|part| outdate_in(part, data));
        }
        _ => {}
    }
}

/// Marks every stored snapshot and version of a value as outdated.
pub(super) fn outdate(state: &mut State, frame: &mut Frame, data: DataId) {
    let services = state
        .services
        .iter_mut()
        .flat_map(|it| it.servers.iter_mut().chain([&mut it.shared]));
    services.flatten().for_each(|value| outdate_in(value, data));
    for client in &mut state.clients {
        client
            .state
            .iter_mut()
            .for_each(|value| outdate_in(value, data));
        let notices = client.notices.iter_mut().flatten();
        notices.for_each(|pending| outdate_in(&mut pending.value, data));
    }
    state
        .nodes
        .iter_mut()
        .flatten()
        .for_each(|value| outdate_in(value, data));
    for thread in &mut state.threads {
        thread
            .locals
            .iter_mut()
            .for_each(|value| outdate_in(value, data));
        for (_, reply) in thread.call.iter_mut().flat_map(|call| &mut call.replies) {
            match reply {
                Reply::Yes(values) => values.iter_mut().for_each(|value| outdate_in(value, data)),
                Reply::Waits(pending) => {
                    pending
                        .locals
                        .iter_mut()
                        .for_each(|value| outdate_in(value, data));
                }
                Reply::No | Reply::Silence => {}
            }
        }
    }
    for message in state.letters.iter_mut().flatten() {
        let value = message.way.payload_mut().into_iter().flatten();
        value.for_each(|value| outdate_in(value, data));
    }
    frame
        .locals
        .iter_mut()
        .for_each(|value| outdate_in(value, data));
}
