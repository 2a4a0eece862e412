//! What people call a slot.

use fencepost_language::program::{Domain, Type};
use fencepost_semantics::next_state::SlotType;

use super::{Belongs, Lay, Timed};
use crate::shape::MOST_RAISED;
use crate::value::{Scalar, Shape, Sort};

impl Lay<'_> {
    pub(super) fn name_slots(&mut self, name: &str, ty: &Type, shape: &Shape, belongs: Belongs) {
        match (ty, shape) {
            (_, Shape::Scalar(scalar)) => self.name_scalar(name, scalar, belongs),
            (_, Shape::Grant { to, longest }) => {
                self.name_scalar(name, to, belongs);
                if *longest > 0 {
                    let left = self.slot(
                        format!("left of {name}"),
                        *longest,
                        belongs,
                        SlotType::Plain,
                        0,
                    );
                    self.layout.timed.push(Timed::Grant { to: left - 1, left });
                    self.runs(left, 0, Some(left - 1));
                }
            }
            (_, Shape::Clients(_)) => {
                let most =
                    u16::try_from((1u32 << self.program.clients.len()) - 1).unwrap_or(u16::MAX);
                self.slot(name.into(), most, belongs, SlotType::Clients, 0);
            }
            (
                Type::Queue(ty, _) | Type::Set(ty, _),
                Shape::Queue(member, most) | Shape::Set(member, most),
            ) => {
                self.slot(
                    format!("length of {name}"),
                    *most,
                    belongs,
                    SlotType::Plain,
                    0,
                );
                for at in 1..=*most {
                    self.name_slots(&format!("{name}({at})"), ty, member, belongs);
                }
            }
            (Type::Record(types), Shape::Record { none, fields }) => {
                if *none {
                    self.slot(format!("{name} is there"), 1, belongs, SlotType::Plain, 0);
                }
                for ((field, ty), shape) in types.iter().zip(fields) {
                    self.name_slots(&format!("{name}.{field}"), ty, shape, belongs);
                }
            }
            (Type::Table(domain, ty), Shape::Table(count, element)) => {
                for at in 0..*count {
                    let index = u8::try_from(at).unwrap_or(u8::MAX);
                    let name = format!("{name}[{}]", self.member_name(domain, index));
                    self.name_slots(&name, ty, element, belongs.at(domain, index));
                }
            }
            _ => {}
        }
    }

    pub(super) fn name_scalar(&mut self, name: &str, scalar: &Scalar, belongs: Belongs) {
        // What is raised in a step is higher than what can stand in a state.
        let most = match scalar.meaning {
            SlotType::Rank(..) => scalar.most() - MOST_RAISED,
            _ => scalar.most(),
        };
        let at = self.slot(name.into(), most, belongs, scalar.meaning, 0);
        match scalar.sort {
            Sort::Timer => {
                self.layout.timed.push(Timed::Timer(at));
                self.runs(at, 0, None);
            }
            Sort::Instant if -scalar.low > scalar.high => {
                self.layout.timed.push(Timed::OrderedInstant(at, *scalar));
            }
            Sort::Instant => self.layout.timed.push(Timed::Instant(at)),
            Sort::Counter(class) => self.layout.counters.entry(class).or_default().push(at),
            Sort::Copy(data) | Sort::Version(data) => {
                self.layout.copies.entry(data).or_default().push(at);
            }
            Sort::YesNo
            | Sort::Number
            | Sort::Choice
            | Sort::Client
            | Sort::Server(_)
            | Sort::Id => {}
        }
    }

    pub(super) fn member_name(&self, domain: &Domain, index: u8) -> String {
        match domain {
            Domain::Client => self.program.clients[usize::from(index)].name.clone(),
            Domain::Server(_) => (index + 1).to_string(),
            Domain::Number(low, _) => (low + i32::from(index)).to_string(),
            Domain::Choice(_) => index.to_string(),
            Domain::YesNo => if index == 0 { "no" } else { "yes" }.into(),
        }
    }
}
