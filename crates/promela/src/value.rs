//! Expressions: what a value is, number by number, as expressions of Promela without effects.

use fencepost_language::program::{Expr, Literal, Place, Type};

use super::Unsupported;
use super::addr::{Addr, Named};
use super::flat::{Flat, if_so, or};
use super::scope::{Local, Scope};
use super::shape::{Scalar, Shape, What, number, small, unsupported};
use super::text::{Block, Stmt, any, not, set, when};
use super::world::Maker;

impl Maker<'_> {
    /// An expression in a condition: without free choices.
    pub(super) fn condition(&mut self, scope: &Scope, expr: &Expr) -> Result<String, Unsupported> {
        Ok(self.value(scope, expr, None)?.is_yes())
    }

    /// The value of an expression without free choices.
    pub(super) fn value(
        &mut self,
        scope: &Scope,
        expr: &Expr,
        ty: Option<&Type>,
    ) -> Result<Flat, Unsupported> {
        let mut before = Vec::new();
        let value = self.eval(scope, expr, ty, &mut before)?;
        match before.is_empty() {
            true => Ok(value),
            false => unsupported("a free choice, or a fresh id, in a condition or an index"),
        }
    }

    /// The value of an expression; what has to be chosen or made before goes to `before`.
    pub(super) fn eval(
        &mut self,
        scope: &Scope,
        expr: &Expr,
        ty: Option<&Type>,
        before: &mut Block,
    ) -> Result<Flat, Unsupported> {
        Ok(match expr {
            Expr::Value(value) => self.constant(value, ty)?,
            Expr::Load(place) => match self.named(scope, place)? {
                Named::At(addr) => addr.load(),
                Named::Value(value) => value,
            },
            Expr::Caller | Expr::MeClient => match scope.client {
                Some(client) => Flat::constant_of(What::Client, client.into()),
                None => Flat::none().bad(Some("true".to_owned())),
            },
            Expr::MeServer => match scope.server {
                Some((service, server)) => Flat::constant_of(What::Server(service), server.into()),
                None => Flat::none().bad(Some("true".to_owned())),
            },
            Expr::Now => Flat::constant_of(What::Instant, 0),
            Expr::Not(a) => {
                let a = self.eval(scope, a, None, before)?;
                Flat::yes_no(not(&a.is_yes())).bad(a.bad)
            }
            Expr::And(a, b) => self.both(scope, (a, b), true, before)?,
            Expr::Or(a, b) => self.both(scope, (a, b), false, before)?,
            Expr::Is(a, b) => {
                let (a, b) = self.pair(scope, a, b, before)?;
                Flat::yes_no(a.is(&b)).bad(or(a.bad, b.bad))
            }
            Expr::Less(a, b) => {
                let (a, b) = self.pair(scope, a, b, before)?;
                let absent = or(a.absent(), b.absent());
                Flat::yes_no(format!("({} < {})", a.number(), b.number()))
                    .bad(or(or(a.bad, b.bad), absent))
            }
            Expr::Plus(a, b) => self.sum(scope, a, b, "+", before)?,
            Expr::Minus(a, b) => self.sum(scope, a, b, "-", before)?,
            Expr::Choose(is_so, a, b) => self.choose(scope, is_so, (a, b), ty, before)?,
            Expr::IsRunning(place) => {
                let addr = self.place(scope, place)?;
                Flat::yes_no(format!("({} > 0)", addr.number(0))).bad(addr.bad)
            }
            Expr::LeftOf(place) => self.left(scope, place)?,
            Expr::VersionOf(data) | Expr::SnapshotOf(data) => {
                Flat::constant_of(What::Snapshot(data.first), 1)
            }
            Expr::IsStopped(thread) => {
                let Some(client) = scope.client else {
                    return unsupported("a thread of nobody");
                };
                let thread = self.program.clients[usize::from(client)].threads.start + thread;
                Flat::yes_no(self.is_stopped(thread))
            }
            Expr::IsUp(_) => Flat::yes_no("true"),
            Expr::LengthOf(place) => {
                let addr = self.place(scope, place)?;
                let most = addr.shape.members().map_or(0, |(_, most)| small(most));
                let length = Scalar::plain(What::Number, 0, most);
                Flat::one(length, addr.number(0)).bad(addr.bad)
            }
            Expr::In(member, place) => {
                let of = member_type(place);
                let member = self.eval(scope, member, of, before)?;
                let addr = self.place(scope, place)?;
                let found: Vec<String> = members(&addr)
                    .iter()
                    .map(|(is_there, other)| format!("({is_there} && {})", member.is(other)))
                    .collect();
                Flat::yes_no(any(&found)).bad(or(member.bad, addr.bad))
            }
            Expr::First(place, filter) => {
                let addr = self.place(scope, place)?;
                let mut first = self.nobody_of(&addr);
                for (is_there, member) in members(&addr).iter().rev() {
                    let passes = self.passes(scope, member, filter.as_ref())?;
                    let is_it = format!("({is_there} && {passes})");
                    first = Flat::choose(&is_it, &optional(member)?, &first);
                }
                first.bad(addr.bad)
            }
            Expr::Pick(place, filter) => {
                let addr = self.place(scope, place)?;
                let mut ways = Vec::new();
                for (is_there, member) in members(&addr) {
                    let passes = self.passes(scope, &member, filter.as_ref())?;
                    ways.push((format!("({is_there} && {passes})"), optional(&member)?));
                }
                let none = self.nobody_of(&addr);
                self.pick(ways, &none, before).bad(addr.bad)
            }
            Expr::AnyOf(domain, filter) => {
                let (what, low) = (super::world::what_of(domain), super::shape::lowest(domain));
                let mut ways = Vec::new();
                for at in 0..self.shapes().size(domain) {
                    let member = Flat::constant_of(what, low + small(at));
                    let passes = self.passes(scope, &member, filter.as_ref())?;
                    ways.push((passes, optional(&member)?));
                }
                let none = Flat::none();
                self.pick(ways, &none, before)
            }
            Expr::FreshId => match scope.client {
                Some(client) => self.fresh_id(client, before),
                None => unsupported("an id that a service makes by itself")?,
            },
            Expr::Record(fields) => {
                let types: Vec<Option<&Type>> = match ty {
                    Some(Type::Record(types)) => types.iter().map(|(_, ty)| Some(ty)).collect(),
                    _ => vec![None; fields.len()],
                };
                let (mut numbers, mut shapes, mut bad) = (Vec::new(), Vec::new(), None);
                for (field, ty) in fields.iter().zip(types) {
                    let mut value = self.eval(scope, field, ty, before)?;
                    if let Some(ty) = ty {
                        value = value.fit(&self.shapes().of(ty, true))?;
                    }
                    numbers.extend(value.numbers);
                    shapes.push(value.shape);
                    bad = or(bad, value.bad);
                }
                Flat {
                    numbers,
                    shape: Shape::Record {
                        none: false,
                        fields: shapes,
                    },
                    bad,
                }
            }
        })
    }

    fn constant(&mut self, value: &Literal, ty: Option<&Type>) -> Result<Flat, Unsupported> {
        let what = match value {
            Literal::None => return Ok(Flat::none()),
            Literal::YesNo(_) => What::YesNo,
            Literal::Number(_) => What::Number,
            Literal::Choice(_) => What::Choice,
            Literal::Client(_) => What::Client,
            Literal::Server(_) => What::Server(0),
            Literal::Lowest => What::Counter(0),
            Literal::Empty | Literal::Any | Literal::Record(_) | Literal::Each(_) => {
                let Some(ty) = ty else {
                    return Ok(Flat::constant_of(What::Timer, 0));
                };
                let shape = self.shapes().of(ty, true);
                return Ok(Flat {
                    numbers: self.shapes().constant(value, &shape)?,
                    shape,
                    bad: None,
                });
            }
        };
        Ok(Flat::constant_of(what, number(value)))
    }

    fn pair(
        &mut self,
        scope: &Scope,
        a: &Expr,
        b: &Expr,
        before: &mut Block,
    ) -> Result<(Flat, Flat), Unsupported> {
        let one = self.eval(scope, a, type_of(b), before)?;
        let other = self.eval(scope, b, type_of(a), before)?;
        Ok((one, other))
    }

    /// And, or or: the second is looked at only if it matters.
    fn both(
        &mut self,
        scope: &Scope,
        (a, b): (&Expr, &Expr),
        is_and: bool,
        before: &mut Block,
    ) -> Result<Flat, Unsupported> {
        let a = self.eval(scope, a, None, before)?;
        let mut inner = Vec::new();
        let b = self.eval(scope, b, None, &mut inner)?;
        let (word, goes_on) = match is_and {
            true => ("&&", a.is_yes()),
            false => ("||", not(&a.is_yes())),
        };
        let bad = or(a.bad.clone(), if_so(&goes_on, b.bad.clone()));
        if inner.is_empty() {
            let text = format!("({} {word} {})", a.is_yes(), b.is_yes());
            return Ok(Flat::yes_no(text).bad(bad));
        }
        let temp = self.temp();
        inner.push(set(&temp, &b.is_yes()));
        before.push(set(&temp, &a.is_yes()));
        before.push(when(goes_on, inner));
        Ok(Flat::yes_no(temp).bad(bad))
    }

    fn sum(
        &mut self,
        scope: &Scope,
        a: &Expr,
        b: &Expr,
        sign: &str,
        before: &mut Block,
    ) -> Result<Flat, Unsupported> {
        let (a, b) = self.pair(scope, a, b, before)?;
        let (Some(one), Some(other)) = (a.scalar(), b.scalar()) else {
            return unsupported("a sum of what is no number");
        };
        let (low, high) = match sign {
            "+" => (one.low + other.low, one.high + other.high),
            _ => (one.low - other.high, one.high - other.low),
        };
        let what = match (one.what, other.what) {
            (What::Instant, What::Instant) => What::Number,
            (What::Instant, _) | (_, What::Instant) => What::Instant,
            _ => What::Number,
        };
        let absent = or(a.absent(), b.absent());
        let number = match (a.constant(), b.constant()) {
            (Some(_), Some(_)) => low.to_string(),
            _ => format!("({} {sign} {})", a.number(), b.number()),
        };
        Ok(Flat::one(Scalar::plain(what, low, high), number).bad(or(or(a.bad, b.bad), absent)))
    }

    fn choose(
        &mut self,
        scope: &Scope,
        is_so: &Expr,
        (a, b): (&Expr, &Expr),
        ty: Option<&Type>,
        before: &mut Block,
    ) -> Result<Flat, Unsupported> {
        let is_so = self.eval(scope, is_so, None, before)?;
        let so = is_so.is_yes();
        let (mut first, mut second) = (Vec::new(), Vec::new());
        let mut a = self.eval(scope, a, ty, &mut first)?;
        let mut b = self.eval(scope, b, ty, &mut second)?;
        if !first.is_empty() || !second.is_empty() {
            before.push(Stmt::If(vec![(so.clone(), first)], second));
        }
        if a.numbers.len() != b.numbers.len() {
            let Some(ty) = ty else {
                return unsupported("a choice between values of different kinds");
            };
            let shape = self.shapes().of(ty, true);
            (a, b) = (a.fit(&shape)?, b.fit(&shape)?);
        }
        Ok(Flat::choose(&so, &a, &b).bad(is_so.bad))
    }

    fn left(&mut self, scope: &Scope, place: &Place) -> Result<Flat, Unsupported> {
        let addr = self.place(scope, place)?;
        let number = addr.number(0);
        Ok(match &addr.shape {
            Shape::Grant { longest, .. } => {
                let left = Scalar {
                    none: true,
                    ..Scalar::plain(What::Timer, 0, (*longest).into())
                };
                let text = match longest {
                    0 => format!("({number} == none -> 0 : none)"),
                    _ => {
                        let ticks = addr.number(1);
                        format!("({number} == none -> 0 : ({ticks} == 0 -> none : {ticks}))")
                    }
                };
                Flat::one(left, text).bad(addr.bad)
            }
            _ => addr.load(),
        })
    }

    /// Whether a member passes a condition about it.
    pub(super) fn passes(
        &mut self,
        scope: &Scope,
        member: &Flat,
        filter: Option<&(u16, Box<Expr>)>,
    ) -> Result<String, Unsupported> {
        let Some((local, is_so)) = filter else {
            return Ok("true".to_owned());
        };
        let mut inner = scope.clone();
        match inner.locals.get_mut(usize::from(*local)) {
            Some(place) => *place = Local::Known(member.clone()),
            None => return unsupported("a condition about a member without a local for it"),
        }
        self.condition(&inner, is_so)
    }

    /// Any of these for which it is so, or else none.
    fn pick(&mut self, ways: Vec<(String, Flat)>, none: &Flat, before: &mut Block) -> Flat {
        let temps: Vec<String> = none_or_first(&ways, none)
            .numbers
            .iter()
            .map(|_| self.temp())
            .collect();
        let take = |value: &Flat| -> Block {
            let pairs = temps.iter().zip(&value.numbers);
            pairs.map(|(temp, number)| set(temp, number)).collect()
        };
        let shape = none_or_first(&ways, none).shape.clone();
        let absent = match none.numbers.len() == temps.len() {
            true => take(none),
            false => temps.iter().map(|temp| set(temp, "none")).collect(),
        };
        let ways: Vec<(String, Block)> = ways
            .iter()
            .map(|(is_so, value)| (is_so.clone(), take(value)))
            .collect();
        before.push(match ways.len() {
            1 => Stmt::If(ways, absent),
            _ => Stmt::Any(ways, absent),
        });
        let shape = match shape {
            // What is picked is one of several.
            Shape::One(scalar) => Shape::One(Scalar {
                none: true,
                low: scalar.low.min(0),
                high: scalar.high.max(255),
                ..scalar
            }),
            shape => shape,
        };
        Flat {
            numbers: temps,
            shape,
            bad: None,
        }
    }

    /// What stands for no member of a collection.
    fn nobody_of(&self, addr: &Addr) -> Flat {
        match addr.shape.members() {
            Some((Shape::Record { fields, .. }, _)) => {
                let shape = Shape::Record {
                    none: true,
                    fields: fields.clone(),
                };
                Flat {
                    numbers: shape.blank(),
                    shape,
                    bad: None,
                }
            }
            _ => Flat::none(),
        }
    }
}

fn none_or_first<'a>(ways: &'a [(String, Flat)], none: &'a Flat) -> &'a Flat {
    ways.first().map_or(none, |(_, value)| value)
}

/// The same value, which can be absent.
fn optional(value: &Flat) -> Result<Flat, Unsupported> {
    match &value.shape {
        Shape::Record { fields, .. } => value.fit(&Shape::Record {
            none: true,
            fields: fields.clone(),
        }),
        _ => Ok(value.clone()),
    }
}

/// The places of a collection, each with when there is a member.
pub(super) fn members(addr: &Addr) -> Vec<(String, Flat)> {
    let Some((member, most)) = addr.shape.members() else {
        return Vec::new();
    };
    let at = |at: usize| {
        let is_there = format!("({} > {at})", addr.number(0));
        let part = addr.part(1 + at * member.size(), member);
        (is_there, part.load())
    };
    (0..most).map(at).collect()
}

/// The type of an expression, where constants beside it have to know.
fn type_of(expr: &Expr) -> Option<&Type> {
    match expr {
        Expr::Load(place) => Some(&place.ty),
        Expr::First(place, _) | Expr::Pick(place, _) => member_type(place),
        Expr::Choose(_, a, b) => type_of(a).or_else(|| type_of(b)),
        _ => None,
    }
}

pub(super) fn member_type(place: &Place) -> Option<&Type> {
    match &place.ty {
        Type::Queue(member, _) | Type::Set(member, _) => Some(member),
        _ => None,
    }
}
