//! The names and values of the variables that an expression reads, for counterexamples.
//!
//! Each such pair of a name and a value, both as text, is a *reading*. An *instant* or *stamp* is a stored reading of a clock. A
//! *timed* program uses real durations instead of ticks.

use fencepost_document::duration::format;
use fencepost_language::program::operands::Operand;
use fencepost_language::program::{Base, Domain, Expr, Machine, PathStep, Place, Program, Type};

use super::run::{Frame, Run};
use super::state::Value;

impl Run<'_> {
    /// Returns the readings of an expression in source order, without duplicates. Table entries with an invalid index are left out.
    pub(super) fn readings(&mut self, frame: &mut Frame, expr: &Expr) -> Vec<(String, String)> {
        let (mut readings, mut bound) = (Vec::new(), Vec::new());
        for part in expr.subexpressions() {
            let mut read = None;
            for operand in part.operands() {
                match operand {
                    Operand::Binder(local) => bound.push(Base::Local(local)),
                    Operand::Place(place, _) if !bound.contains(&place.base) => read = Some(place),
                    _ => {}
                }
            }
            let reading = match (part, read) {
                (Expr::Caller | Expr::MeClient, _) => {
                    let name = if *part == Expr::Caller {
                        "caller"
                    } else {
                        "me"
                    };
                    self.eval(frame, part)
                        .ok()
                        .map(|it| (name.to_owned(), text(self.program(), &Type::Client, &it)))
                }
                (Expr::IsRunning(_), Some(place)) if self.program().timing.is_some() => {
                    let runs = self
                        .eval(frame, part)
                        .ok()
                        .map(|it| it == Value::YesNo(true));
                    let state = runs.map(|it| if it { "running" } else { "over" }.to_owned());
                    self.place_name(frame, place).zip(state)
                }
                (Expr::LeftOf(_), Some(place)) if self.program().timing.is_some() => {
                    let left = match self.eval(frame, part) {
                        Ok(Value::Number(it)) => u16::try_from(it).ok(),
                        _ => None,
                    };
                    let left = left.map(|it| format(self.state.own_time_left(self.program(), it)));
                    let name = self.place_name(frame, place);
                    name.map(|it| format!("left of {it}")).zip(left)
                }
                (Expr::LeftOf(_) | Expr::IsRunning(_), Some(place)) => {
                    let left = self.eval(frame, &Expr::LeftOf(place.clone())).ok();
                    self.place_name(frame, place).zip(left).map(|(name, it)| {
                        (
                            format!("left of {name}"),
                            text(self.program(), &place.ty, &it),
                        )
                    })
                }
                (_, Some(place)) => {
                    let value = self
                        .load(frame, place)
                        .ok()
                        .map(|it| text(self.program(), &place.ty, &it));
                    self.place_name(frame, place).zip(value)
                }
                (_, None) => None,
            };
            readings.extend(reading.filter(|it| !readings.contains(it)));
        }
        readings
    }

    fn place_name(&mut self, frame: &mut Frame, place: &Place) -> Option<String> {
        let program = self.program();
        let variable = self.declared(frame, place.base)?;
        let mut name = variable.name.clone();
        let declared = program
            .probed_variable(frame.code, place.base)
            .unwrap_or(variable);
        let mut ty = &declared.ty;
        for step in &place.path {
            match (step, ty) {
                (PathStep::Field(field), Type::Record(fields)) => {
                    let field = &fields[usize::from(*field)];
                    name += &format!(".{}", field.0);
                    ty = &field.1;
                }
                (PathStep::Field(0), Type::Queue(member, _)) => {
                    name = format!("(first of {name})");
                    ty = member;
                }
                (PathStep::Index(index, domain), Type::Table(declared, entry)) => {
                    let index_type = match (index, domain) {
                        (_, Domain::Server(service)) => &Type::Server(*service),
                        (Expr::Load(place), _) => &place.ty,
                        _ => ty,
                    };
                    let index = self.eval(frame, index).ok()?;
                    let index = match (&index, declared) {
                        (Value::Choice(at), Domain::Choice(words)) => {
                            words[usize::from(*at)].clone()
                        }
                        _ => text(program, index_type, &index),
                    };
                    name += &format!("[{index}]");
                    ty = entry;
                }
                _ => return None,
            }
        }
        Some(name)
    }
}

/// Describes an id by the client for which it was made: "B's id 1".
#[must_use]
pub fn describe_id(program: &Program, pool: u16, number: u16) -> String {
    match program.clients.raw.get(usize::from(pool)) {
        Some(client) => format!("{}'s id {number}", client.name),
        None => format!("id {number}"),
    }
}

/// Describes an instant by its distance from the true time: "now + 3".
#[must_use]
pub fn describe_instant(ty: &Type, offset: i32) -> String {
    let text = match offset {
        0 => "now".to_owned(),
        1.. => format!("now + {offset}"),
        _ => format!("now - {}", -offset),
    };
    match ty {
        // Beyond the horizon, the distance to now has been shortened.
        Type::Instant { ahead, .. } if offset < 0 && -offset >= i32::from(*ahead) => {
            text + " or earlier"
        }
        _ => text,
    }
}

/// As [`describe_instant`], in a timed program: "now + 30 s". `None` for other values.
#[must_use]
pub fn describe_stamp(value: &Value) -> Option<String> {
    let Value::Stamp(stamp) = value else {
        return None;
    };
    Some(match stamp.distance_from_now() {
        0 => "now".to_owned(),
        distance @ 1.. => format!("now + {}", format(distance)),
        distance => format!("now - {}", format(-distance)),
    })
}

fn text(program: &Program, ty: &Type, value: &Value) -> String {
    match (value, ty) {
        (Value::None, Type::Client) | (Value::Grant { to: None, .. }, _) => "nobody".to_owned(),
        (
            Value::Client(client)
            | Value::Grant {
                to: Some(client), ..
            },
            _,
        ) => program.clients[*client].name.clone(),
        (Value::YesNo(value), _) => if *value { "yes" } else { "no" }.to_owned(),
        (Value::Number(index), _) if ty.is_duration() => {
            program.describe_time(u16::try_from(*index).expect("the index of a duration"))
        }
        // The remaining time is not part of a timed state.
        (Value::Timer(index), _) if program.timing.is_some() => {
            if *index == 0 { "over" } else { "running" }.to_owned()
        }
        (Value::Number(number), _) => number.to_string(),
        (Value::Counter(number) | Value::Timer(number), _) => number.to_string(),
        (Value::Choice(word), Type::Choice { words, .. }) => words[usize::from(*word)].clone(),
        (Value::Server(server), Type::Server(service)) => {
            program.machine_name(Machine::Server(*service, *server))
        }
        (Value::Choice(index) | Value::Server(index), _) => format!("#{}", index + 1),
        (Value::Id { pool, number }, _) => describe_id(program, (*pool).into(), *number),
        (Value::Instant(offset), _) => describe_instant(ty, *offset),
        (Value::Snapshot { current, .. }, _) => {
            if *current { "current" } else { "outdated" }.to_owned()
        }
        (
            Value::List(members) | Value::Table(members),
            Type::Queue(ty, _) | Type::Set(ty, _) | Type::Table(_, ty),
        ) => {
            // A shared grant is shown as the set of its holders.
            let members = members
                .iter()
                .filter(|it| !matches!(it, Value::Grant { to: None, .. }));
            let members: Vec<_> = members.map(|it| text(program, ty, it)).collect();
            format!("[{}]", members.join(", "))
        }
        (Value::Record(values), Type::Record(fields)) => {
            let fields = fields
                .iter()
                .zip(values)
                .map(|((name, ty), it)| format!("{name}: {}", text(program, ty, it)));
            format!("({})", fields.collect::<Vec<_>>().join(", "))
        }
        _ => describe_stamp(value).unwrap_or_else(|| "none".to_owned()),
    }
}
