//! Values while a step is executed, and the shapes in which they stand in slots.

use std::sync::Arc;

use fencepost_semantics::next_state::SlotType;

/// A value while a step is executed. Everything that is not composed is a number; its shape says what
/// the number means.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Val {
    /// `none`, `nobody`.
    None,
    /// A number, a word, a client, ticks …
    Int(i32),
    /// The fields of a record, the elements of a table, the members of a queue or set.
    Many(Vec<Val>),
}

impl Val {
    pub(super) const NO: Val = Val::Int(0);

    /// `yes` or `no`.
    pub(super) fn yes_no(is_so: bool) -> Val {
        Val::Int(is_so.into())
    }

    /// Whether it is `yes`. Whatever else it is, it is not.
    pub(super) fn is_yes(&self) -> bool {
        *self == Val::Int(1)
    }
}

/// Why an instant cannot be stored. It is a limit of the checker, and no error of the model.
pub(super) const TOO_FAR_AHEAD: &str = "is too far ahead";

/// What a number in a slot stands for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sort {
    YesNo,
    Number,
    Choice,
    Client,
    Server(u8),
    Id,
    Counter(u8),
    Timer,
    Instant,
    Copy(u8),
    Version(u8),
}

/// How one number stands in one slot: moved so that the lowest is 0, or 1 if there is `none` before it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Scalar {
    pub(super) sort: Sort,
    pub(super) low: i32,
    pub(super) high: i32,
    /// Whether it can be absent.
    pub(super) none: bool,
    pub(super) meaning: SlotType,
}

impl Scalar {
    /// The highest number in the slot.
    pub(super) fn most(&self) -> u16 {
        slot_number(self.high - self.low + i32::from(self.none))
    }

    /// What a slot with this number holds.
    pub(super) fn decode(&self, cell: u16) -> Val {
        match (self.none, cell) {
            (true, 0) => Val::None,
            (true, cell) => Val::Int(i32::from(cell) - 1 + self.low),
            (false, cell) => Val::Int(i32::from(cell) + self.low),
        }
    }

    /// The number in the slot, or what is wrong with the value.
    pub(super) fn encode(&self, value: &Val) -> Result<u16, &'static str> {
        let number = match value {
            Val::None if self.none => return Ok(0),
            Val::None => return Err("cannot be `none`"),
            Val::Many(_) => return Err("cannot hold something of several parts"),
            Val::Int(number) if self.sort == Sort::Instant => (*number).max(self.low),
            Val::Int(number) => *number,
        };
        if number < self.low || number > self.high {
            return Err(match self.sort {
                Sort::Instant => TOO_FAR_AHEAD,
                Sort::Timer => "is started for longer than its bound",
                _ => "leaves its bounds",
            });
        }
        Ok(slot_number(number - self.low + i32::from(self.none)))
    }
}

/// How a value stands in slots that follow one another.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Shape {
    /// In none: protected values are known to monitors only.
    Nothing,
    /// One number.
    Scalar(Scalar),
    /// A lock: who, and for how long if some grants of this field have an end.
    Grant {
        /// To whom.
        to: Scalar,
        /// For how long at most; 0 if grants have no end.
        longest: u16,
    },
    /// Length, then members.
    Queue(Arc<Shape>, u16),
    /// Length, then members, sorted.
    Set(Arc<Shape>, u16),
    /// A set of clients, one bit each, and how many it can have.
    Clients(u16),
    /// Whether it is there, if it can be absent; then the fields.
    Record {
        /// Whether it can be absent.
        none: bool,
        /// The fields, one after the other.
        fields: Vec<Shape>,
    },
    /// So many of the same.
    Table(u16, Arc<Shape>),
}

impl Shape {
    /// How many slots it takes.
    pub(super) fn size(&self) -> u16 {
        match self {
            Shape::Nothing => 0,
            Shape::Scalar(_) | Shape::Clients(_) => 1,
            Shape::Grant { longest, .. } => 1 + u16::from(*longest > 0),
            Shape::Queue(member, most) | Shape::Set(member, most) => 1 + member.size() * most,
            Shape::Record { none, fields } => {
                u16::from(*none) + fields.iter().map(Shape::size).sum::<u16>()
            }
            Shape::Table(count, element) => count * element.size(),
        }
    }

    /// Where a field of a record begins.
    pub(super) fn field(&self, field: usize) -> Option<(u16, &Shape)> {
        let Shape::Record { none, fields } = self else {
            return None;
        };
        let before: u16 = fields.iter().take(field).map(Shape::size).sum();
        fields
            .get(field)
            .map(|shape| (u16::from(*none) + before, shape))
    }

    /// What these slots hold.
    pub(super) fn decode(&self, cells: &[u16]) -> Val {
        match self {
            Shape::Nothing => Val::None,
            Shape::Scalar(scalar) | Shape::Grant { to: scalar, .. } => scalar.decode(cells[0]),
            Shape::Clients(_) => Val::Many(
                (0..16)
                    .filter(|client| cells[0] >> client & 1 == 1)
                    .map(Val::Int)
                    .collect(),
            ),
            Shape::Queue(member, _) | Shape::Set(member, _) => {
                let (size, length) = (usize::from(member.size()), usize::from(cells[0]));
                let members = cells[1..].chunks(size.max(1)).take(length);
                Val::Many(members.map(|cells| member.decode(cells)).collect())
            }
            Shape::Record { none: true, .. } if cells[0] == 0 => Val::None,
            Shape::Record { none, fields } => {
                let mut at = usize::from(*none);
                let mut values = Vec::with_capacity(fields.len());
                for field in fields {
                    values.push(field.decode(&cells[at..]));
                    at += usize::from(field.size());
                }
                Val::Many(values)
            }
            Shape::Table(count, element) => {
                let size = usize::from(element.size());
                let elements =
                    (0..usize::from(*count)).map(|at| element.decode(&cells[at * size..]));
                Val::Many(elements.collect())
            }
        }
    }

    /// Writes a value into these slots, or says what is wrong with it.
    pub(super) fn encode(&self, value: &Val, cells: &mut [u16]) -> Result<(), &'static str> {
        match self {
            Shape::Nothing => Ok(()),
            Shape::Scalar(scalar) => {
                cells[0] = scalar.encode(value)?;
                Ok(())
            }
            Shape::Grant { to, longest } => {
                cells[0] = to.encode(value)?;
                if *longest > 0 {
                    cells[1] = 0;
                }
                Ok(())
            }
            Shape::Clients(most) => encode_clients(value, *most, cells),
            Shape::Queue(member, most) => encode_members(member, *most, &many(value)?, cells),
            Shape::Set(member, most) => {
                let mut members = many(value)?;
                members.sort();
                members.dedup();
                encode_members(member, *most, &members, cells)
            }
            Shape::Record { none: true, .. } if *value == Val::None => {
                cells[..usize::from(self.size())].fill(0);
                Ok(())
            }
            Shape::Record { none, fields } => {
                let values = many(value)?;
                if *none {
                    cells[0] = 1;
                }
                let mut at = usize::from(*none);
                for (field, value) in fields.iter().zip(&values) {
                    field.encode(value, &mut cells[at..])?;
                    at += usize::from(field.size());
                }
                Ok(())
            }
            Shape::Table(count, element) => {
                let (values, size) = (many(value)?, usize::from(element.size()));
                for (at, value) in values.iter().take((*count).into()).enumerate() {
                    element.encode(value, &mut cells[at * size..])?;
                }
                Ok(())
            }
        }
    }
}

/// The members of a collection, the fields of a record.
pub(super) fn many(value: &Val) -> Result<Vec<Val>, &'static str> {
    match value {
        Val::Many(values) => Ok(values.clone()),
        Val::None | Val::Int(_) => Err("takes something of several parts"),
    }
}

fn encode_members(
    member: &Shape,
    most: u16,
    values: &[Val],
    cells: &mut [u16],
) -> Result<(), &'static str> {
    if values.len() > usize::from(most) {
        return Err("has more members than its bound");
    }
    let size = usize::from(member.size());
    cells[..1 + size * usize::from(most)].fill(0);
    cells[0] = u16::try_from(values.len()).unwrap_or(most);
    for (at, value) in values.iter().enumerate() {
        member.encode(value, &mut cells[1 + at * size..])?;
    }
    Ok(())
}

fn encode_clients(value: &Val, most: u16, cells: &mut [u16]) -> Result<(), &'static str> {
    let mut bits = 0u16;
    for member in many(value)? {
        match member {
            Val::Int(client @ 0..16) => bits |= 1 << client,
            Val::Int(_) | Val::None | Val::Many(_) => return Err("takes clients only"),
        }
    }
    if bits.count_ones() > most.into() {
        return Err("has more members than its bound");
    }
    cells[0] = bits;
    Ok(())
}

/// A number that is known to fit a slot.
fn slot_number(number: i32) -> u16 {
    u16::try_from(number).unwrap_or(u16::MAX)
}
