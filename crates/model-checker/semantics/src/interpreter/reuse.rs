//! Implements `Clone` for the types of a state by hand, so that `clone_from` reuses the memory that the destination has already
//! allocated. A derived `clone_from` does not reuse it.

use super::{ClientState, ClocksState, ServiceState, State, ThreadState, Value};

/// Implements `Clone` field by field. It does not compile if a field is missing.
macro_rules! clone_fields {
    ($name:ident: $($field:ident),+) => {
        impl Clone for $name {
            fn clone(&self) -> Self {
                $name { $($field: Clone::clone(&self.$field)),+ }
            }

            fn clone_from(&mut self, source: &Self) {
                $(self.$field.clone_from(&source.$field);)+
            }
        }
    };
}

clone_fields!(State: services, clients, nodes, threads, messages, paused, pauses_left, losses_left, down, crashes_left,
    partition, partitions_left, clocks, has_begun, timers);
clone_fields!(ServiceState: servers, shared, countdowns, faults_left);
clone_fields!(ClientState: state, notices, holds);
clone_fields!(ThreadState: running, pc, left, acted, locals, call);
clone_fields!(ClocksState: all, jumps_left);

impl Clone for Value {
    #[inline]
    fn clone(&self) -> Value {
        match *self {
            Value::None => Value::None,
            Value::YesNo(it) => Value::YesNo(it),
            Value::Number(it) => Value::Number(it),
            Value::Choice(it) => Value::Choice(it),
            Value::Client(it) => Value::Client(it),
            Value::Server(it) => Value::Server(it),
            Value::Counter(it) => Value::Counter(it),
            Value::Timer(it) => Value::Timer(it),
            Value::Instant(it) => Value::Instant(it),
            Value::Id { pool, number } => Value::Id { pool, number },
            Value::Snapshot {
                data,
                current,
                marks,
            } => Value::Snapshot {
                data,
                current,
                marks,
            },
            Value::Grant { to, left } => Value::Grant { to, left },
            Value::Data => Value::Data,
            Value::Stamp(ref stamp) => Value::Stamp(stamp.clone()),
            Value::List(ref parts) => Value::List(parts.clone()),
            Value::Record(ref parts) => Value::Record(parts.clone()),
            Value::Table(ref parts) => Value::Table(parts.clone()),
        }
    }

    #[inline]
    fn clone_from(&mut self, source: &Value) {
        match (self, source) {
            (Value::List(own), Value::List(parts))
            | (Value::Record(own), Value::Record(parts))
            | (Value::Table(own), Value::Table(parts)) => own.clone_from(parts),
            (Value::Stamp(own), Value::Stamp(stamp)) => own.clone_from(stamp),
            (own, _) => *own = source.clone(),
        }
    }
}
