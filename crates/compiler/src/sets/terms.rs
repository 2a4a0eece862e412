//! What expressions read, and which values they can have.

use super::{FEW, Possible, Walk};
use crate::code::{Addr, Filter, Term};
use crate::known::{Known, Numbers, only, up_to};
use crate::layout::Var;
use crate::value::{Scalar, Shape, Val};

impl<'a> Walk<'a> {
    /// The cells where a place can begin.
    pub(super) fn begins(&mut self, addr: &Addr, known: &mut Known) -> Vec<u16> {
        self.locks(addr, known)
            .into_iter()
            .map(|(at, _)| at)
            .collect()
    }

    pub(super) fn reset(&mut self, var: &Var, known: &mut Known) {
        for (cell, value) in var.slots().zip(&var.initial) {
            self.write(cell, only(*value), known);
        }
    }

    pub(super) fn may_reset(&mut self, var: &Var, known: &mut Known) {
        for cell in var.slots() {
            self.may_write(cell, known);
        }
    }

    pub(super) fn load(&mut self, addr: &Addr, known: &mut Known) -> Possible {
        let begins = self.begins(addr, known);
        let size = match &*addr.shape {
            Shape::Grant { .. } => 1,
            shape => shape.size(),
        };
        for at in &begins {
            for cell in *at..at + size {
                self.read(cell, known);
            }
        }
        let scalar = scalar(&addr.shape)?;
        match begins.as_slice() {
            [at] => values(scalar, known.numbers(*at)?),
            _ => None,
        }
    }

    pub(super) fn store(&mut self, addr: &Addr, value: Possible, known: &mut Known) {
        let begins = self.begins(addr, known);
        let is_sure = begins.len() == 1;
        for at in begins {
            let numbers = scalar(&addr.shape).and_then(|scalar| numbers(scalar, value.as_deref()?));
            for cell in at..at + addr.shape.size() {
                if is_sure {
                    self.write(cell, numbers, known);
                } else {
                    self.may_write(cell, known);
                }
            }
        }
    }

    pub(super) fn term(&mut self, term: &Term, known: &mut Known) -> Possible {
        match term {
            Term::Const(value) => Some(vec![value.clone()]),
            Term::Load(addr) => self.load(addr, known),
            Term::Not(a) => {
                let a = self.term(a, known)?;
                Some(a.iter().map(|value| Val::yes_no(!value.is_yes())).collect())
            }
            Term::And(a, b) => {
                let first = self.term(a, known);
                if first
                    .as_ref()
                    .is_some_and(|values| !values.iter().any(Val::is_yes))
                {
                    return Some(vec![Val::NO]);
                }
                let mut so = known.clone();
                self.refine(a, true, &mut so);
                let second = self.term(b, &mut so)?;
                first.map(|first| {
                    let no = first.iter().any(|value| !value.is_yes());
                    second.into_iter().chain(no.then_some(Val::NO)).collect()
                })
            }
            Term::Or(a, b) => {
                let first = self.term(a, known);
                if first
                    .as_ref()
                    .is_some_and(|values| values.iter().all(Val::is_yes))
                {
                    return Some(vec![Val::yes_no(true)]);
                }
                let mut so = known.clone();
                self.refine(a, false, &mut so);
                let second = self.term(b, &mut so)?;
                first.map(|first| {
                    let yes = first.iter().any(Val::is_yes);
                    second
                        .into_iter()
                        .chain(yes.then_some(Val::yes_no(true)))
                        .collect()
                })
            }
            Term::Is(a, b) => {
                let (a, b) = (self.term(a, known), self.term(b, known));
                let (a, b) = (a?, b?);
                let can_be = a.iter().any(|value| b.contains(value));
                let can_differ = a.iter().any(|one| b.iter().any(|other| one != other));
                let both = [(can_be, Val::yes_no(true)), (can_differ, Val::NO)];
                Some(
                    both.into_iter()
                        .filter(|(can, _)| *can)
                        .map(|(_, value)| value)
                        .collect(),
                )
            }
            Term::Less(a, b) | Term::Plus(a, b) | Term::Minus(a, b) => {
                self.term(a, known);
                self.term(b, known);
                None
            }
            Term::Choose(is_so, a, b) => {
                self.term(is_so, known);
                let (a, b) = (self.term(a, known), self.term(b, known));
                Some(a?.into_iter().chain(b?).collect())
            }
            Term::Running(addr) => {
                for at in self.begins(addr, known) {
                    self.read(at, known);
                }
                None
            }
            Term::Left(addr) => {
                for at in self.begins(addr, known) {
                    for cell in at..at + addr.shape.size() {
                        self.read(cell, known);
                    }
                }
                None
            }
            Term::Stopped(pc, rests) => {
                self.read(*pc, known);
                let (numbers, stopped) = (known.numbers(*pc)?, only(*rests)?);
                match (numbers & stopped != 0, numbers & !stopped != 0) {
                    (true, true) => None,
                    (is_stopped, _) => Some(vec![Val::yes_no(is_stopped)]),
                }
            }
            Term::Length(addr) => {
                for at in self.begins(addr, known) {
                    self.read(at, known);
                }
                None
            }
            Term::In(member, addr) => {
                self.term(member, known);
                self.load(addr, known);
                None
            }
            Term::First(addr, filter) | Term::Pick(addr, filter) => {
                self.load(addr, known);
                if let Some(filter) = filter {
                    self.can_pass(filter, None, known);
                }
                None
            }
            Term::AnyOf(members, filter) => {
                let Some(filter) = filter else {
                    return Some(members.clone());
                };
                let mut those = Vec::new();
                for member in members {
                    if self.can_pass(filter, Some(member), known) {
                        those.push(member.clone());
                    }
                }
                those.push(Val::None);
                (those.len() <= FEW).then_some(those)
            }
            Term::Fresh(_) | Term::Missing(_) => None,
            Term::Record(fields) => {
                for field in fields {
                    self.term(field, known);
                }
                None
            }
        }
    }

    /// Whether a condition about a member can be so.
    pub(super) fn can_pass(
        &mut self,
        filter: &Filter,
        member: Option<&Val>,
        known: &mut Known,
    ) -> bool {
        let mut way = known.clone();
        let writes = self.sets.writes.clone();
        self.store(
            &filter.member,
            member.map(|member| vec![member.clone()]),
            &mut way,
        );
        self.sets.writes = writes;
        let possible = self.term(&filter.is_so, &mut way);
        possible.is_none_or(|values| values.iter().any(Val::is_yes))
    }

    /// Learns from a condition that turned out so: whether that is possible.
    pub(super) fn refine(&self, is_so: &Term, truth: bool, known: &mut Known) -> bool {
        match is_so {
            Term::Const(value) => value.is_yes() == truth,
            Term::Not(a) => self.refine(a, !truth, known),
            Term::And(a, b) if truth => self.refine(a, true, known) && self.refine(b, true, known),
            Term::Or(a, b) if !truth => {
                self.refine(a, false, known) && self.refine(b, false, known)
            }
            Term::Load(addr) => refine_load(addr, &Val::yes_no(true), truth, known),
            Term::Is(a, b) => match (&**a, &**b) {
                (Term::Load(addr), Term::Const(value)) | (Term::Const(value), Term::Load(addr)) => {
                    refine_load(addr, value, truth, known)
                }
                _ => true,
            },
            _ => true,
        }
    }
}

/// How one number of a place is written, if it is one.
fn scalar(shape: &Shape) -> Option<&Scalar> {
    match shape {
        Shape::Scalar(scalar) | Shape::Grant { to: scalar, .. } => Some(scalar),
        _ => None,
    }
}

fn values(scalar: &Scalar, numbers: Numbers) -> Possible {
    Some(
        (0..64u16)
            .filter(|number| numbers >> number & 1 == 1)
            .map(|number| scalar.decode(number))
            .collect(),
    )
}

fn numbers(scalar: &Scalar, values: &[Val]) -> Option<Numbers> {
    let mut numbers = 0;
    for value in values {
        // What does not fit is an error of the model, and is not written.
        if let Ok(number) = scalar.encode(value) {
            numbers |= only(number)?;
        }
    }
    Some(numbers)
}

fn refine_load(addr: &Addr, value: &Val, truth: bool, known: &mut Known) -> bool {
    let Some(scalar) = scalar(&addr.shape).filter(|_| addr.steps.is_empty()) else {
        return true;
    };
    let all = known.numbers(addr.at).or_else(|| up_to(scalar.most()));
    let (Some(all), Ok(number)) = (all, scalar.encode(value)) else {
        return true;
    };
    let Some(bit) = only(number) else {
        return true;
    };
    let numbers = if truth { all & bit } else { all & !bit };
    known.learn(addr.at, Some(numbers));
    numbers != 0
}
