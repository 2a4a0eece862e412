//! Shapes: how a value of each type is encoded in consecutive cells.
//!
//! Cells are non-negative. All zeros encode `none`, an empty collection, or the lowest number.
//!
//! A *cell* is one small integer, in the state or in a local variable. A *protected value* is a `data` field of a service, and a
//! *snapshot* is what a read of that value returns. The *monitors* are the code that checks the properties.

use std::sync::Arc;

use fencepost_language::program::DataId;
use fencepost_semantics::next_state::SlotType;

use crate::ir::Sort;

/// A value that is known at compile time.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Constant {
    None,
    Int(i32),
    /// A record, a table or an empty collection.
    Aggregate(Vec<Constant>),
}

/// One cell. `low` is encoded as 0, or as 1 if 0 stands for `none`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Scalar {
    pub(crate) sort: Sort,
    pub(crate) low: i32,
    pub(crate) high: i32,
    pub(crate) optional: bool,
    pub(crate) meaning: SlotType,
}

impl Scalar {
    /// The highest content of the cell.
    pub(super) fn max(&self) -> u16 {
        u16::try_from(self.high - self.low + i32::from(self.optional))
            .expect("the front end limits the range of a type")
    }

    /// `None` if the value does not fit.
    pub(crate) fn encode(&self, value: &Constant) -> Option<u16> {
        match value {
            Constant::None if self.optional => Some(0),
            Constant::Int(it) if (self.low..=self.high).contains(it) => {
                u16::try_from(it - self.low + i32::from(self.optional)).ok()
            }
            _ => None,
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) enum Shape {
    /// No cells: a protected value exists only in the monitors.
    Empty,
    Scalar(Scalar),
    /// The holder, then the remaining lease unless `max_lease` is 0.
    Grant {
        holder: Scalar,
        max_lease: u16,
    },
    /// The length, then space for the members. The fields are the shape of a member and the capacity.
    Queue(Arc<Shape>, u16),
    /// A sorted queue without duplicates.
    Set(Arc<Shape>, u16),
    /// A bit mask.
    ClientSet {
        clients: u16,
        capacity: u16,
    },
    /// A presence flag if the record is optional, then the fields.
    Record {
        optional: bool,
        fields: Vec<Shape>,
    },
    /// The entries, one after another. The fields are the number of entries and the shape of an entry.
    Table(u16, Arc<Shape>),
}

impl Shape {
    /// The number of cells.
    pub(crate) fn size(&self) -> u16 {
        match self {
            Shape::Empty => 0,
            Shape::Scalar(_) | Shape::ClientSet { .. } => 1,
            Shape::Grant { max_lease, .. } => 1 + u16::from(*max_lease > 0),
            Shape::Queue(member, capacity) | Shape::Set(member, capacity) => {
                1 + member.size() * capacity
            }
            Shape::Record { optional, fields } => {
                u16::from(*optional) + fields.iter().map(Shape::size).sum::<u16>()
            }
            Shape::Table(count, element) => count * element.size(),
        }
    }

    /// The offset and shape of a record's field.
    pub(crate) fn field(&self, index: usize) -> Option<(u16, &Shape)> {
        let Shape::Record { optional, fields } = self else {
            return None;
        };
        let before: u16 = fields.iter().take(index).map(Shape::size).sum();
        Some((u16::from(*optional) + before, fields.get(index)?))
    }

    /// Visits the protected value and the cell of each snapshot or version, counting cells from `first`.
    pub(crate) fn each_snapshot(&self, first: u16, visit: &mut dyn FnMut(DataId, u16)) {
        match self {
            Shape::Scalar(Scalar {
                sort: Sort::Copy(data) | Sort::Version(data),
                ..
            }) => visit(*data, first),
            Shape::Queue(part, count) | Shape::Set(part, count) | Shape::Table(count, part) => {
                let first = first + self.size() - count * part.size();
                (0..*count).for_each(|it| part.each_snapshot(first + it * part.size(), visit));
            }
            _ => {
                for (offset, field) in (0..).map_while(|it| self.field(it)) {
                    field.each_snapshot(first + offset, visit);
                }
            }
        }
    }

    /// Writes an initial value into zeroed cells. `None` if it does not fit.
    pub(super) fn encode(&self, value: &Constant, cells: &mut [u16]) -> Option<()> {
        match (self, value) {
            (Shape::Empty, _) | (Shape::Record { optional: true, .. }, Constant::None) => {}
            (Shape::Scalar(scalar) | Shape::Grant { holder: scalar, .. }, _) => {
                cells[0] = scalar.encode(value)?;
            }
            (Shape::Record { optional, .. }, Constant::Aggregate(values)) => {
                cells[..usize::from(*optional)].fill(1);
                for (index, value) in values.iter().enumerate() {
                    let (offset, field) = self.field(index)?;
                    field.encode(value, &mut cells[offset.into()..])?;
                }
            }
            (Shape::Table(_, element), Constant::Aggregate(values)) => {
                for (index, value) in values.iter().enumerate() {
                    element.encode(value, &mut cells[index * usize::from(element.size())..])?;
                }
            }
            (_, Constant::Aggregate(members)) if members.is_empty() => {}
            _ => return None,
        }
        Some(())
    }
}
