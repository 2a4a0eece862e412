//! From the types of a program to shapes.

use std::sync::Arc;

use fencepost_language::program::{Domain, Literal, Program, Type};
use fencepost_semantics::next_state::{IDS_PER_POOL, SlotType};

use super::value::{Scalar, Shape, Sort, Val};

/// How many numbers of each sort there are whose bounds follow from how many slots hold them.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Room {
    /// For each class of counters that is renamed to ranks: in how many slots one can stand.
    pub(super) ranks: Vec<u16>,
    /// In how many slots an id can stand.
    pub(super) ids: u16,
    /// How many pools of ids there are: one for each client, and one for ids that no client made.
    pub(super) pools: u16,
}

/// So many ids can be made in one step.
pub(super) const FRESH_IDS: u16 = 8;

/// So often can one counter be raised in one step.
pub(super) const MOST_RAISED: u16 = 8;

/// How types become shapes in one program.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shapes<'a> {
    pub(super) program: &'a Program,
    pub(super) room: &'a Room,
    /// The longest grant of each lock's field.
    pub(super) longest: &'a [u16],
}

impl Shapes<'_> {
    /// The number of the first id that is made in a step: higher than all of its pool that can stand in a
    /// state, whatever they are, so that nobody has to look at them.
    pub(super) fn fresh_id(&self) -> u16 {
        (self.room.ids + 1).min(IDS_PER_POOL - FRESH_IDS)
    }

    /// The number of a counter that is raised for the first time in a step: higher than all that stand in a
    /// state, whatever they are, so that nobody has to look at them.
    pub(super) fn fresh_counter(&self, class: u8) -> i32 {
        i32::from(
            self.room
                .ranks
                .get(usize::from(class))
                .copied()
                .unwrap_or(0),
        ) + 1
    }

    /// The shape of a variable. Locals may be absent where declared variables may not.
    pub(super) fn of(&self, ty: &Type, local: bool) -> Shape {
        match ty {
            Type::Queue(member, most) => {
                Shape::Queue(Arc::new(self.of(member, false)), (*most).into())
            }
            Type::Set(member, most) => self.of_set(member, (*most).into()),
            Type::Record(fields) => Shape::Record {
                none: local,
                fields: fields.iter().map(|(_, ty)| self.of(ty, local)).collect(),
            },
            Type::Table(domain, element) => {
                let count = u16::try_from(self.size(domain)).unwrap_or(u16::MAX);
                Shape::Table(count, Arc::new(self.of(element, local)))
            }
            Type::Grant(lock) => Shape::Grant {
                to: self.scalar(&Type::Client).unwrap_or(YES_NO),
                longest: self.longest.get(usize::from(*lock)).copied().unwrap_or(0),
            },
            Type::Data(_) => Shape::Nothing,
            Type::YesNo
            | Type::Number { .. }
            | Type::Choice { .. }
            | Type::Client
            | Type::Server(_)
            | Type::Id
            | Type::Counter(_)
            | Type::Timer(_)
            | Type::Instant { .. }
            | Type::Copy(_)
            | Type::Version(_) => self.scalar(ty).map_or(Shape::Nothing, Shape::Scalar),
        }
    }

    fn of_set(&self, member: &Type, most: u16) -> Shape {
        if *member == Type::Client && self.program.clients.len() <= 16 {
            return Shape::Clients(most);
        }
        Shape::Set(Arc::new(self.of(member, false)), most)
    }

    /// How one number of this type stands in a slot; nothing for types of several parts.
    pub(super) fn scalar(&self, ty: &Type) -> Option<Scalar> {
        let plain = |sort, low, high, none| Scalar {
            sort,
            low,
            high,
            none,
            meaning: SlotType::Plain,
        };
        Some(match ty {
            Type::YesNo => YES_NO,
            Type::Number {
                low,
                high,
                optional,
            } => plain(Sort::Number, *low, *high, *optional),
            Type::Choice { words, optional } => {
                plain(Sort::Choice, 0, last(words.len()), *optional)
            }
            Type::Client => Scalar {
                meaning: SlotType::Client(1),
                ..plain(Sort::Client, 0, last(self.program.clients.len()), true)
            },
            Type::Server(service) => {
                let servers = self.program.services[usize::from(*service)].servers;
                Scalar {
                    meaning: SlotType::Server(*service, 1),
                    ..plain(Sort::Server(*service), 0, last(servers.into()), true)
                }
            }
            Type::Id => {
                let high = i32::from(IDS_PER_POOL) * i32::from(self.room.pools) - 1;
                Scalar {
                    meaning: SlotType::Id(0),
                    ..plain(Sort::Id, 1, high, true)
                }
            }
            Type::Counter(class) => self.counter(*class),
            Type::Timer(most) => {
                // It can take longer if its clock is set back.
                let most = most.saturating_add(self.program.adversary.clocks.set_back());
                plain(Sort::Timer, 0, most.into(), false)
            }
            Type::Instant { past, ahead } => {
                plain(Sort::Instant, -i32::from(*past), (*ahead).into(), true)
            }
            Type::Copy(data) => plain(Sort::Copy(*data), 0, 1, true),
            Type::Version(data) => plain(Sort::Version(*data), 0, 1, true),
            Type::Queue(..)
            | Type::Set(..)
            | Type::Record(_)
            | Type::Table(..)
            | Type::Grant(_)
            | Type::Data(_) => return None,
        })
    }

    fn counter(&self, class: u8) -> Scalar {
        let known = &self.program.classes[usize::from(class)];
        let (high, meaning) = if known.ranks {
            let highest = self.fresh_counter(class) + i32::from(MOST_RAISED) - 1;
            (highest, SlotType::Rank(class, 2))
        } else {
            (known.bound.into(), SlotType::Plain)
        };
        Scalar {
            sort: Sort::Counter(class),
            low: 0,
            high,
            none: true,
            meaning,
        }
    }

    /// How many members a domain has.
    pub(super) fn size(&self, domain: &Domain) -> usize {
        match domain {
            Domain::Client => self.program.clients.len(),
            Domain::Server(service) => self.program.services[usize::from(*service)].servers.into(),
            Domain::Number(low, high) => usize::try_from(high - low + 1).unwrap_or(0),
            Domain::Choice(words) => (*words).into(),
            Domain::YesNo => 2,
        }
    }

    /// The members of a domain, in order.
    pub(super) fn members(&self, domain: &Domain) -> Vec<Val> {
        let low = lowest(domain);
        (0..self.size(domain))
            .map(|at| Val::Int(low + small(at)))
            .collect()
    }

    /// The value of a constant of this type, as it is written in a program.
    pub(super) fn constant(&self, value: &Literal, ty: Option<&Type>) -> Result<Val, String> {
        Ok(match value {
            Literal::None => Val::None,
            Literal::YesNo(is_so) => Val::yes_no(*is_so),
            Literal::Number(number) => Val::Int(*number),
            Literal::Choice(word) => Val::Int((*word).into()),
            Literal::Client(client) => Val::Int((*client).into()),
            Literal::Server(server) => Val::Int((*server).into()),
            Literal::Lowest => Val::Int(0),
            Literal::Empty => match ty {
                Some(Type::Queue(..) | Type::Set(..)) => Val::Many(Vec::new()),
                Some(Type::Grant(_)) => Val::None,
                _ => Val::Int(0),
            },
            // Until it is settled with which value, it holds none of them.
            Literal::Any => match ty.and_then(|ty| self.scalar(ty)) {
                Some(scalar) if !scalar.none => Val::Int(scalar.low),
                _ => Val::None,
            },
            Literal::Record(fields) => {
                let types: Vec<Option<&Type>> = match ty {
                    Some(Type::Record(types)) => types.iter().map(|(_, ty)| Some(ty)).collect(),
                    _ => vec![None; fields.len()],
                };
                let fields = fields.iter().zip(types);
                Val::Many(
                    fields
                        .map(|(field, ty)| self.constant(field, ty))
                        .collect::<Result<_, _>>()?,
                )
            }
            Literal::Each(value) => match ty {
                Some(Type::Table(domain, element)) => {
                    Val::Many(vec![
                        self.constant(value, Some(element))?;
                        self.size(domain)
                    ])
                }
                _ => self.constant(value, ty)?,
            },
        })
    }
}

/// `yes` or `no`.
pub(super) const YES_NO: Scalar = Scalar {
    sort: Sort::YesNo,
    low: 0,
    high: 1,
    none: false,
    meaning: SlotType::Plain,
};

/// The number of the lowest member of a domain.
pub(super) fn lowest(domain: &Domain) -> i32 {
    match domain {
        Domain::Number(low, _) => *low,
        Domain::Client | Domain::Server(_) | Domain::Choice(_) | Domain::YesNo => 0,
    }
}

fn last(count: usize) -> i32 {
    small(count) - 1
}

/// A count as a number; counts are small.
pub(super) fn small(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}
