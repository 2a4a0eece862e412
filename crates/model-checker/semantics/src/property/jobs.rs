//! Static analysis of the values that `effect … for` can take, which sizes the `duplicate-effect`
//! monitor. It over-approximates, and flags what cannot be tracked.
//!
//! An *effect* is an external action, such as sending a mail. Its *job* is the value after `for`, and `duplicate-effect` is
//! violated if an effect happens twice for the same job. The monitor of that property has to remember the jobs that are done, so it
//! needs to know which values can occur.

use fencepost_language::program::{ClassId, Expr, Instruction, Literal, Place, ServiceId, Type};

use super::uses::Uses;

/// The kinds of jobs of one effect.
#[derive(Clone, Debug, Default, PartialEq)]
pub struct Jobs {
    /// Whether the job can be `none`.
    pub none: bool,
    /// Whether it can be a boolean.
    pub yes_no: bool,
    /// The inclusive range of numbers.
    pub numbers: Option<(i32, i32)>,
    /// The number of choice words.
    pub words: u8,
    /// Whether it can be a client.
    pub clients: bool,
    /// The service, if it can be a server.
    pub servers: Option<ServiceId>,
    /// Whether it can be an id.
    pub ids: bool,
    /// The class, if it can be a counter.
    pub counters: Option<ClassId>,
    /// Whether it can be a value that the monitor cannot track.
    pub others: bool,
    /// The choice, server and counter types among the jobs.
    types: Vec<Type>,
}

/// The size of the largest range of numbers that the monitor tracks.
const MAX_NUMBERS: i32 = 1024;

impl Jobs {
    /// The jobs of an effect; `None` if nothing has this effect.
    pub fn of(uses: &Uses<'_>, effect: u8) -> Option<Jobs> {
        let mut jobs = None;
        for line in uses.lines() {
            if let Instruction::Effect(number, job) = line
                && *number == effect
            {
                let jobs: &mut Jobs = jobs.get_or_insert_default();
                match job {
                    Some(job) => jobs.add(job),
                    None => jobs.none = true,
                }
            }
        }
        jobs.map(Jobs::without_ambiguous)
    }

    /// An observed job does not carry its type, so values of two types of one kind would be
    /// mistaken for each other. Such values are not tracked.
    fn without_ambiguous(mut self) -> Jobs {
        if self.mixes(|ty| matches!(ty, Type::Choice { .. })) {
            (self.words, self.others) = (0, true);
        }
        if self.mixes(|it| matches!(it, Type::Server(_))) {
            (self.servers, self.others) = (None, true);
        }
        if self.mixes(|it| matches!(it, Type::Counter(_))) {
            (self.counters, self.others) = (None, true);
        }
        self
    }

    fn mixes(&self, is_kind: fn(&Type) -> bool) -> bool {
        let mut types = self.types.iter().filter(|it| is_kind(it));
        types
            .next()
            .is_some_and(|first| types.any(|it| it != first))
    }

    fn add(&mut self, job: &Expr) {
        match job {
            Expr::Value(value) => self.add_value(value),
            Expr::Load(place) => self.add_type(&place.ty),
            Expr::Caller | Expr::MeClient => self.clients = true,
            Expr::FreshId => self.ids = true,
            Expr::Choose(_, one, other) => {
                self.add(one);
                self.add(other);
            }
            Expr::First(place, _) | Expr::Pick(place, _) => self.add_member(place),
            Expr::LengthOf(_) => self.add_numbers(0, i32::from(u8::MAX)),
            Expr::Not(_)
            | Expr::And(..)
            | Expr::Or(..)
            | Expr::Is(..)
            | Expr::Less(..)
            | Expr::In(..)
            | Expr::IsRunning(_)
            | Expr::IsStopped(_)
            | Expr::IsUp(_) => self.yes_no = true,
            Expr::Plus(..) | Expr::Minus(..) => match range(job) {
                Some((low, high)) => self.add_numbers(low, high),
                None => self.others = true,
            },
            _ => self.others = true,
        }
    }

    fn add_value(&mut self, value: &Literal) {
        match value {
            Literal::None => self.none = true,
            Literal::YesNo(_) => self.yes_no = true,
            Literal::Number(number) => self.add_numbers(*number, *number),
            Literal::Choice(word) => self.words = self.words.max(word.saturating_add(1)),
            Literal::Client(_) => self.clients = true,
            _ => self.others = true,
        }
    }

    fn add_type(&mut self, ty: &Type) {
        match ty {
            Type::YesNo => self.yes_no = true,
            Type::Number {
                low,
                high,
                optional,
            } => {
                self.none |= optional;
                self.add_numbers(*low, *high);
            }
            Type::Choice { words, optional } => {
                self.none |= optional;
                self.words = self.words.max(super::count::count(words.len()));
                self.types.push(Type::Choice {
                    words: words.clone(),
                    optional: false,
                });
            }
            Type::Client | Type::Grant(_) => {
                self.none = true;
                self.clients = true;
            }
            Type::Server(service) => {
                self.none = true;
                self.types.push(ty.clone());
                self.servers = Some(*service);
            }
            Type::Id => {
                self.none = true;
                self.ids = true;
            }
            Type::Counter(class) => {
                self.none = true;
                self.types.push(ty.clone());
                self.counters = Some(*class);
            }
            _ => self.others = true,
        }
    }

    fn add_member(&mut self, place: &Place) {
        match &place.ty {
            Type::Queue(member, _) | Type::Set(member, _) => {
                self.none = true;
                self.add_type(member);
            }
            _ => self.others = true,
        }
    }

    fn add_numbers(&mut self, low: i32, high: i32) {
        let (low, high) = self
            .numbers
            .map_or((low, high), |(l, h)| (l.min(low), h.max(high)));
        if high.saturating_sub(low) < MAX_NUMBERS {
            self.numbers = Some((low, high));
        } else {
            self.others = true;
        }
    }
}

/// The range of an expression, by interval arithmetic over its types.
fn range(expr: &Expr) -> Option<(i32, i32)> {
    match expr {
        Expr::Value(Literal::Number(number)) => Some((*number, *number)),
        Expr::Load(Place {
            ty: Type::Number { low, high, .. },
            ..
        }) => Some((*low, *high)),
        Expr::Plus(one, other) => {
            let ((l, h), (low, high)) = (range(one)?, range(other)?);
            Some((l.checked_add(low)?, h.checked_add(high)?))
        }
        Expr::Minus(one, other) => {
            let ((l, h), (low, high)) = (range(one)?, range(other)?);
            Some((l.checked_sub(high)?, h.checked_sub(low)?))
        }
        _ => None,
    }
}
