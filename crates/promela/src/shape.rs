//! How values stand in variables of Promela: one number after another.

use fencepost_language::program::{Domain, Literal, Program, Type};

use super::Unsupported;

/// What a number stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum What {
    YesNo,
    Number,
    Choice,
    Client,
    Server(u8),
    Id,
    Counter(u8),
    Timer,
    /// For how long a lock is promised; to whom stands before it.
    Lease,
    Instant,
    /// A snapshot or a version of this protected value: 1 if it is the current one.
    Snapshot(u8),
}

/// One number: it stands for itself, and `none` is a number that nothing else is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Scalar {
    pub(super) what: What,
    pub(super) low: i32,
    pub(super) high: i32,
    pub(super) none: bool,
}

impl Scalar {
    pub(super) fn plain(what: What, low: i32, high: i32) -> Scalar {
        Scalar {
            what,
            low,
            high,
            none: false,
        }
    }

    /// What stands where nothing stands.
    pub(super) fn blank(&self) -> String {
        match self.none {
            true => "none".to_owned(),
            false => self.low.to_string(),
        }
    }
}

/// How a value of a type stands in numbers that follow one another.
#[derive(Clone, Debug, PartialEq)]
pub(super) enum Shape {
    /// In none: a protected value.
    Nothing,
    One(Scalar),
    /// A lock: to whom it is promised; and for how long, if some grants have an end.
    Grant {
        to: Scalar,
        longest: u16,
    },
    /// Whether it is there, if it can be absent; then its fields.
    Record {
        none: bool,
        fields: Vec<Shape>,
    },
    Table(Domain, usize, Box<Shape>),
    /// How many there are, then the members.
    Queue(Box<Shape>, usize),
    /// Likewise, sorted.
    Set(Box<Shape>, usize),
}

impl Shape {
    /// How many numbers it takes.
    pub(super) fn size(&self) -> usize {
        match self {
            Shape::Nothing => 0,
            Shape::One(_) => 1,
            Shape::Grant { longest, .. } => 1 + usize::from(*longest > 0),
            Shape::Record { none, fields } => {
                usize::from(*none) + fields.iter().map(Shape::size).sum::<usize>()
            }
            Shape::Table(_, count, element) => count * element.size(),
            Shape::Queue(member, most) | Shape::Set(member, most) => 1 + most * member.size(),
        }
    }

    /// What each of its numbers stands for.
    pub(super) fn numbers(&self) -> Vec<Scalar> {
        match self {
            Shape::Nothing => Vec::new(),
            Shape::One(scalar) => vec![*scalar],
            Shape::Grant { to, longest: 0 } => vec![*to],
            Shape::Grant { to, longest } => {
                vec![*to, Scalar::plain(What::Lease, 0, (*longest).into())]
            }
            Shape::Record { none, fields } => {
                let is_there = none.then(|| Scalar::plain(What::YesNo, 0, 1));
                let fields = fields.iter().flat_map(Shape::numbers);
                is_there.into_iter().chain(fields).collect()
            }
            Shape::Table(_, count, element) => {
                let element = element.numbers();
                (0..*count).flat_map(|_| element.clone()).collect()
            }
            Shape::Queue(member, most) | Shape::Set(member, most) => {
                let length = Scalar::plain(What::Number, 0, small(*most));
                let member = member.numbers();
                let members = (0..*most).flat_map(|_| member.clone());
                std::iter::once(length).chain(members).collect()
            }
        }
    }

    /// What its numbers are if it holds nothing.
    pub(super) fn blank(&self) -> Vec<String> {
        match self {
            Shape::Table(_, count, element) => {
                let element = element.blank();
                (0..*count).flat_map(|_| element.clone()).collect()
            }
            Shape::Record {
                none: false,
                fields,
            } => fields.iter().flat_map(Shape::blank).collect(),
            shape => shape.numbers().iter().map(Scalar::blank).collect(),
        }
    }

    /// Where a field of a record begins.
    pub(super) fn field(&self, field: usize) -> Option<(usize, &Shape)> {
        let Shape::Record { none, fields } = self else {
            return None;
        };
        let before: usize = fields.iter().take(field).map(Shape::size).sum();
        let shape = fields.get(field)?;
        Some((usize::from(*none) + before, shape))
    }

    /// The shape of the members of a collection, and the most that there are.
    pub(super) fn members(&self) -> Option<(&Shape, usize)> {
        match self {
            Shape::Queue(member, most) | Shape::Set(member, most) => Some((member, *most)),
            _ => None,
        }
    }
}

/// How types become shapes in one program.
#[derive(Clone, Copy, Debug)]
pub(super) struct Shapes<'a> {
    pub(super) program: &'a Program,
    /// The longest grant of each lock's field.
    pub(super) longest: &'a [u16],
}

impl Shapes<'_> {
    /// The shape of a variable. Locals may be absent where declared variables may not.
    pub(super) fn of(&self, ty: &Type, local: bool) -> Shape {
        match ty {
            Type::Queue(member, most) => {
                Shape::Queue(Box::new(self.of(member, false)), (*most).into())
            }
            Type::Set(member, most) => Shape::Set(Box::new(self.of(member, false)), (*most).into()),
            Type::Record(fields) => Shape::Record {
                none: local,
                fields: fields.iter().map(|(_, ty)| self.of(ty, local)).collect(),
            },
            Type::Table(domain, element) => Shape::Table(
                domain.clone(),
                self.size(domain),
                Box::new(self.of(element, local)),
            ),
            Type::Grant(lock) => Shape::Grant {
                to: self.client(),
                longest: self.longest.get(usize::from(*lock)).copied().unwrap_or(0),
            },
            Type::Data(_) => Shape::Nothing,
            ty => Shape::One(self.scalar(ty)),
        }
    }

    pub(super) fn client(&self) -> Scalar {
        Scalar {
            none: true,
            ..Scalar::plain(What::Client, 0, small(self.program.clients.len()) - 1)
        }
    }

    fn scalar(&self, ty: &Type) -> Scalar {
        let optional = |what, low, high, none| Scalar {
            none,
            ..Scalar::plain(what, low, high)
        };
        match ty {
            Type::Number {
                low,
                high,
                optional: none,
            } => optional(What::Number, *low, *high, *none),
            Type::Choice {
                words,
                optional: none,
            } => optional(What::Choice, 0, small(words.len()) - 1, *none),
            Type::Client => self.client(),
            Type::Server(service) => {
                let servers = self.program.services[usize::from(*service)].servers;
                optional(What::Server(*service), 0, i32::from(servers) - 1, true)
            }
            Type::Id => optional(What::Id, 1, i32::from(u8::MAX) - 1, true),
            Type::Counter(class) => {
                let known = &self.program.classes[usize::from(*class)];
                optional(What::Counter(*class), 0, known.bound.into(), true)
            }
            Type::Timer(most) => Scalar::plain(What::Timer, 0, (*most).into()),
            Type::Instant { past, ahead } => {
                optional(What::Instant, -i32::from(*past), i32::from(*ahead), true)
            }
            Type::Copy(data) | Type::Version(data) => optional(What::Snapshot(*data), 0, 1, true),
            _ => Scalar::plain(What::YesNo, 0, 1),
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

    /// What the numbers of a constant are in a shape.
    pub(super) fn constant(
        &self,
        value: &Literal,
        shape: &Shape,
    ) -> Result<Vec<String>, Unsupported> {
        Ok(match (value, shape) {
            // The first transition settles it.
            (Literal::Any, shape) => shape.blank(),
            (Literal::Each(value), Shape::Table(_, count, element)) => {
                let element = self.constant(value, element)?;
                (0..*count).flat_map(|_| element.clone()).collect()
            }
            (Literal::Record(values), Shape::Record { none, fields }) => {
                let mut numbers: Vec<String> = none.then(|| "1".to_owned()).into_iter().collect();
                for (value, field) in values.iter().zip(fields) {
                    numbers.extend(self.constant(value, field)?);
                }
                numbers
            }
            (Literal::None | Literal::Empty, Shape::One(scalar)) => match value {
                Literal::None if scalar.none => vec!["none".to_owned()],
                _ => vec!["0".to_owned()],
            },
            (value, Shape::One(_)) => vec![number(value).to_string()],
            (Literal::Client(client), Shape::Grant { longest, .. }) => {
                let mut numbers = vec![client.to_string()];
                numbers.extend((*longest > 0).then(|| "0".to_owned()));
                numbers
            }
            (_, shape) => shape.blank(),
        })
    }
}

/// The number of a constant that is one.
pub(super) fn number(value: &Literal) -> i32 {
    match value {
        Literal::YesNo(is_so) => (*is_so).into(),
        Literal::Number(number) => *number,
        Literal::Choice(word) => (*word).into(),
        Literal::Client(client) => (*client).into(),
        Literal::Server(server) => (*server).into(),
        Literal::None
        | Literal::Lowest
        | Literal::Empty
        | Literal::Any
        | Literal::Record(_)
        | Literal::Each(_) => 0,
    }
}

/// The number of the lowest member of a domain.
pub(super) fn lowest(domain: &Domain) -> i32 {
    match domain {
        Domain::Number(low, _) => *low,
        Domain::Client | Domain::Server(_) | Domain::Choice(_) | Domain::YesNo => 0,
    }
}

/// A count as a number; counts are small.
pub(super) fn small(count: usize) -> i32 {
    i32::try_from(count).unwrap_or(i32::MAX)
}

/// What cannot be said.
pub(super) fn unsupported<T>(what: impl Into<String>) -> Result<T, Unsupported> {
    Err(Unsupported(what.into()))
}
