//! The properties that a model states itself: `[property.NAME]` tables and `assert` statements.
//!
//! Each is checked in a search of its own, on the program that [`Program::select`] returns.

use crate::ast::Span;
use crate::program::{Program, Ticks};

/// The user properties of a program, and which property it is specialised for.
#[derive(Clone, Debug, Default, PartialEq)]
#[non_exhaustive]
pub struct Properties {
    /// The `[property.NAME]` tables, in file order.
    pub named: Vec<NamedProperty>,
    /// The source index and span of each `assert`.
    pub assertions: Vec<(u16, Span)>,
    /// Set by [`Program::select`].
    pub selected: Option<Selection>,
}

/// A property that has a search of its own.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum Selection {
    /// The built-in property `starvation`.
    Starvation,
    /// All `assert` statements.
    Assertions,
    /// An index into [`Properties::named`].
    Named(usize),
}

/// A `[property.NAME]` table.
#[derive(Clone, Debug, PartialEq)]
#[non_exhaustive]
pub struct NamedProperty {
    /// Its name.
    pub name: String,
    /// The author's description.
    pub summary: Option<String>,
    /// Its temporal operator.
    pub kind: PropertyKind,
    /// The formula on one line, such as ``whenever `P`, `Q` within 5 ticks``.
    pub formula: String,
}

/// The temporal operator of a property.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub enum PropertyKind {
    /// An invariant.
    Always,
    /// A reachability goal.
    Reachable,
    /// A response property, with its deadline if it has one.
    Response(Option<Ticks>),
}

impl Program {
    /// The program that checks one property. It has the same transitions in the same order.
    #[must_use]
    pub fn select(&self, selection: Selection) -> Program {
        let mut program = self.clone();
        program.properties.selected = Some(selection);
        program
    }

    /// The selected property, if it is a named one.
    #[must_use]
    pub fn selected_property(&self) -> Option<&NamedProperty> {
        match self.properties.selected? {
            Selection::Named(index) => Some(&self.properties.named[index]),
            Selection::Starvation | Selection::Assertions => None,
        }
    }
}
