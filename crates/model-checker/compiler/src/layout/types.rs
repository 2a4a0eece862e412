//! Maps the types and literals of a program to shapes and constants. A compiled state is a vector of small integers called *slots*, and
//! a *shape* says how a value of some type is encoded in consecutive slots.
//!
//! Counters and ids could grow without limit, so they are normalised after each transition. A counter is replaced by its *rank*, its
//! position among the counters that it can be compared with (its *class*). If a class has several *keys*, the counters of each key are
//! ranked separately. Ids are renumbered within their *pool*, the ids of one creator. The range of a counter or an id therefore follows
//! from the number of slots that hold such values. Values created during a transition lie above that range.
//!
//! A *snapshot* is a copy or a version of a protected value. It stores whether it is still current, and not its content. A *timed*
//! program has real durations instead of ticks.

use std::ops::Range;
use std::sync::Arc;

use fencepost_language::program::timing::MAX_DURATIONS;
use fencepost_language::program::{ClassId, Domain, Literal, Program, Type};
use fencepost_semantics::next_state::{IDS_PER_POOL, SlotType};

use super::durations::MAX_COUNTDOWN;
use super::shape::{Constant, Scalar, Shape};
use crate::ir::{MAX_RAISES, Sort, to_i32};

/// The number of ids that one transition can create.
pub(crate) const MAX_FRESH_IDS: u16 = 8;

/// The bounds that types do not state.
#[derive(Default)]
pub(super) struct Limits {
    /// The number of slots of each counter class.
    pub(super) ranks: Vec<u16>,
    /// The number of slots that hold an id.
    pub(super) ids: u16,
    /// The number of id pools: one per client, and one more if servers create ids on their own.
    pub(super) pools: i32,
    /// The longest lease of each lock.
    pub(super) leases: Vec<u16>,
}

pub(crate) struct Shapes<'a> {
    pub(super) program: &'a Program,
    pub(super) limits: &'a Limits,
}

impl Shapes<'_> {
    /// The number, within its pool, of the first id that a transition creates.
    pub(crate) fn fresh_id(&self) -> u16 {
        (self.limits.ids + 1).min(IDS_PER_POOL - MAX_FRESH_IDS)
    }

    /// The value of a counter after its first `raise` in a transition.
    pub(crate) fn fresh_counter(&self, class: ClassId) -> i32 {
        i32::from(self.limits.ranks[usize::from(class)]) + 1
    }

    /// The distance between the keys of a counter class. A raised counter is key × stride + rank.
    pub(crate) fn key_stride(&self, class: ClassId) -> u16 {
        self.limits.ranks[usize::from(class)] + 1 + MAX_RAISES
    }

    /// The offset of the last key of a counter class.
    pub(super) fn last_key(&self, class: ClassId) -> u16 {
        (self.program.counter_keys(class) - 1) * self.key_stride(class)
    }

    /// The most that can remain of a duration after clocks are set back.
    pub(super) fn stretched(&self, ticks: u16) -> u16 {
        ticks.saturating_add(self.program.adversary.clocks.set_back())
    }

    /// The shape of a variable. `local` says whether it is a local variable, because only a local's records can be `none`.
    pub(crate) fn of(&self, ty: &Type, local: bool) -> Shape {
        let count = |domain| u16::try_from(self.members(domain).len()).expect("domains are small");
        match ty {
            Type::Queue(member, capacity) => {
                Shape::Queue(Arc::new(self.of(member, false)), (*capacity).into())
            }
            // A set of up to 16 clients fits in one slot, with a bit for each client.
            Type::Set(member, capacity)
                if **member == Type::Client && count(&Domain::Client) <= 16 =>
            {
                Shape::ClientSet {
                    clients: count(&Domain::Client),
                    capacity: (*capacity).into(),
                }
            }
            Type::Set(member, capacity) => {
                Shape::Set(Arc::new(self.of(member, false)), (*capacity).into())
            }
            Type::Record(fields) => Shape::Record {
                optional: local,
                fields: fields.iter().map(|(_, ty)| self.of(ty, local)).collect(),
            },
            Type::Table(domain, element) => {
                Shape::Table(count(domain), Arc::new(self.of(element, local)))
            }
            _ => match (ty, self.scalar(ty)) {
                (Type::Grant(lock), Some(holder)) => Shape::Grant {
                    holder,
                    max_lease: self.limits.leases[usize::from(*lock)],
                },
                (_, scalar) => scalar.map_or(Shape::Empty, Shape::Scalar),
            },
        }
    }

    /// The encoding of a scalar type, or of a grant's holder.
    pub(crate) fn scalar(&self, ty: &Type) -> Option<Scalar> {
        use SlotType::Plain;
        let last = |domain| self.members(&domain).end - 1;
        // `low` and `high` bound the values, `optional` says whether `none` is a value too, and `meaning` tells the search how to
        // rename or normalise the slot. The number in a `SlotType` is the offset of the values in the slot.
        let (sort, low, high, optional, meaning) = match *ty {
            Type::YesNo => (Sort::YesNo, 0, 1, false, Plain),
            Type::Number {
                low,
                high,
                optional,
            } => (Sort::Number, low, high, optional, Plain),
            Type::Choice {
                ref words,
                optional,
            } => (Sort::Choice, 0, to_i32(words.len()) - 1, optional, Plain),
            Type::Client | Type::Grant(_) => (
                Sort::Client,
                0,
                last(Domain::Client),
                true,
                SlotType::Client(1),
            ),
            Type::Server(it) => (
                Sort::Server(it),
                0,
                last(Domain::Server(it)),
                true,
                SlotType::Server(it.into(), 1),
            ),
            Type::Id => (
                Sort::Id,
                1,
                i32::from(IDS_PER_POOL) * self.limits.pools - 1,
                true,
                SlotType::Id(0),
            ),
            Type::Counter(class) => match &self.program.classes[class] {
                it if !it.ranks => (Sort::Counter(class), 0, it.bound.into(), true, Plain),
                _ => {
                    let high = i32::from(self.last_key(class) + self.key_stride(class)) - 1;
                    (
                        Sort::Counter(class),
                        0,
                        high,
                        true,
                        SlotType::Rank(class, 2),
                    )
                }
            },
            Type::Duration { optional } if self.program.timing.is_some() => {
                (Sort::Number, 0, MAX_DURATIONS.into(), optional, Plain)
            }
            Type::Timer(_) if self.program.timing.is_some() => {
                (Sort::Timer, 0, MAX_COUNTDOWN.into(), false, Plain)
            }
            // A timed program is laid out in ticks to find its symmetry, on which a duration has no effect.
            Type::Duration { optional } => (Sort::Number, 0, 0, optional, Plain),
            Type::Timer(max) => (Sort::Timer, 0, self.stretched(max).into(), false, Plain),
            Type::Instant { past, ahead } => {
                (Sort::Instant, -i32::from(past), ahead.into(), true, Plain)
            }
            Type::Copy(data) => (
                Sort::Copy(data),
                0,
                just_replaced(self.program).max(1),
                true,
                Plain,
            ),
            Type::Version(data) => (
                Sort::Version(data),
                0,
                just_replaced(self.program).max(1),
                true,
                Plain,
            ),
            Type::Queue(..) | Type::Set(..) | Type::Record(_) | Type::Table(..) | Type::Data(_) => {
                return None;
            }
        };
        Some(Scalar {
            sort,
            low,
            high,
            optional,
            meaning,
        })
    }

    pub(crate) fn members(&self, domain: &Domain) -> Range<i32> {
        match *domain {
            Domain::Client => 0..to_i32(self.program.clients.len()),
            Domain::Server(service) => 0..self.program.services[service].servers.into(),
            Domain::Number(low, high) => low..high + 1,
            Domain::Choice(ref words) => 0..words.len().try_into().unwrap_or(i32::MAX),
            Domain::YesNo => 0..2,
        }
    }

    /// The value of a literal, given its expected type if that is known.
    pub(crate) fn constant(&self, literal: &Literal, ty: Option<&Type>) -> Constant {
        match (literal, ty) {
            (Literal::None, _) | (Literal::Empty, Some(Type::Grant(_))) => Constant::None,
            (Literal::YesNo(it), _) => Constant::Int((*it).into()),
            (Literal::Number(it), _) => Constant::Int(*it),
            (Literal::Client(client), _) => Constant::Int((*client).into()),
            (Literal::Choice(it) | Literal::Server(it), _) => Constant::Int((*it).into()),
            (Literal::Empty, Some(Type::Queue(..) | Type::Set(..))) => {
                Constant::Aggregate(Vec::new())
            }
            (Literal::Lowest | Literal::Empty, _) => Constant::Int(0),
            // A placeholder until the initial values are chosen.
            (Literal::Any, _) => match ty.and_then(|ty| self.scalar(ty)) {
                Some(scalar) if !scalar.optional => Constant::Int(scalar.low),
                _ => Constant::None,
            },
            (Literal::Record(fields), Some(Type::Record(types))) => Constant::Aggregate(
                fields
                    .iter()
                    .zip(types)
                    .map(|(it, (_, ty))| self.constant(it, Some(ty)))
                    .collect(),
            ),
            (Literal::Record(fields), _) => {
                Constant::Aggregate(fields.iter().map(|it| self.constant(it, None)).collect())
            }
            (Literal::Each(it), Some(Type::Table(domain, element))) => Constant::Aggregate(vec![
                    self.constant(it, Some(element));
                    self.members(domain).len()
                ]),
            (Literal::Each(it), _) => self.constant(it, ty),
        }
    }
}

/// The first member of a domain.
pub(crate) fn lowest(domain: &Domain) -> i32 {
    if let Domain::Number(low, _) = domain {
        *low
    } else {
        0
    }
}

/// The bit of a snapshot at which its marks begin. The lower bits say whether it is current, and in a slot whether it
/// is `none`.
pub(crate) const FIRST_MARK: u8 = 2;

/// The value of a snapshot whose protected value has just been replaced. A current snapshot has the value 1.
pub(crate) fn just_replaced(program: &Program) -> i32 {
    i32::from(program.annotations.requests.all_marks()) << FIRST_MARK
}
