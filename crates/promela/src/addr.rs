//! Variables, and parts of them.

use super::flat::Flat;
use super::shape::Shape;

/// A variable: one number, or an array of them.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Var {
    pub(super) name: String,
    pub(super) shape: Shape,
    /// How many numbers the whole variable has.
    pub(super) size: usize,
    /// What it holds at the beginning.
    pub(super) initial: Vec<String>,
}

impl Var {
    /// One of its numbers.
    pub(super) fn number(&self, at: usize) -> String {
        match self.size {
            1 => self.name.clone(),
            _ => format!("{}[{at}]", self.name),
        }
    }

    pub(super) fn numbers(&self) -> Vec<String> {
        (0..self.size).map(|at| self.number(at)).collect()
    }

    pub(super) fn addr(&self) -> Addr {
        Addr {
            var: self.name.clone(),
            size: self.size,
            at: 0,
            steps: Vec::new(),
            shape: self.shape.clone(),
            lock: 0,
            locks: Vec::new(),
            bad: None,
        }
    }
}

/// A part of a variable.
#[derive(Clone, Debug, PartialEq)]
pub(super) struct Addr {
    pub(super) var: String,
    size: usize,
    pub(super) at: usize,
    /// What is added to where it begins.
    pub(super) steps: Vec<String>,
    pub(super) shape: Shape,
    /// The lock that it is, if it is one and all changing indices are the lowest.
    pub(super) lock: u8,
    /// The changing indices of locks: a number from 0, how many there are, and how many locks each has.
    pub(super) locks: Vec<(String, usize, usize)>,
    /// When it is an error of the model.
    pub(super) bad: Option<String>,
}

impl Addr {
    /// One of its numbers.
    pub(super) fn number(&self, at: usize) -> String {
        if self.size == 1 {
            return self.var.clone();
        }
        let mut index = vec![(self.at + at).to_string()];
        if index[0] == "0" && !self.steps.is_empty() {
            index.clear();
        }
        index.extend(self.steps.iter().cloned());
        format!("{}[{}]", self.var, index.join(" + "))
    }

    pub(super) fn numbers(&self) -> Vec<String> {
        (0..self.shape.size()).map(|at| self.number(at)).collect()
    }

    /// The part of it that begins so far behind.
    pub(super) fn part(&self, at: usize, shape: &Shape) -> Addr {
        Addr {
            at: self.at + at,
            shape: shape.clone(),
            ..self.clone()
        }
    }

    /// A member of a collection, by its position, which is an expression.
    pub(super) fn member(&self, position: &str) -> Option<Addr> {
        let (member, _) = self.shape.members()?;
        let mut addr = self.part(1, member);
        addr.steps.push(match member.size() {
            1 => position.to_owned(),
            size => format!("{size} * ({position})"),
        });
        Some(addr)
    }

    /// The value that stands there.
    pub(super) fn load(&self) -> Flat {
        Flat {
            numbers: self.numbers(),
            shape: self.shape.clone(),
            bad: self.bad.clone(),
        }
    }
}

/// Something that is named: a place, or a value that is known.
pub(super) enum Named {
    At(Addr),
    Value(Flat),
}
