//! Chooses a more precise representation for counters, such as fencing tokens, when the usual representation is not exact.
//!
//! Counters can grow without limit, so the search normally stores only their *ranks*, which give their order: 3, 7 and 7 become 1,
//! 2 and 2. A *class* is a group of counters that are copied to or compared with each other, and so are ranked together. To *raise*
//! a counter is to increment it.
//!
//! The entries of a table of counters are raised independently, so they cannot share one sequence of ranks. In a
//! class with *keys*, a counter that is raised from its lowest value takes the position of its entry as its key, and
//! copies and further raises keep that key. Each key is ranked alone. That is exact until raised values with different
//! keys are compared, which the interpreter and the compiled model report as an error.

use crate::analysis::types::contains;
use crate::program::{
    ClassId, Domain, Expr, IdRange, Instruction, LockId, PathStep, Place, Program, ReplyMode, Type,
};

/// The largest number of keys that one class can have.
pub const MAX_KEYS: u16 = 15;

/// The message of the error that ends a search with keys.
pub const MIXED_KEYS: &str = "counters from different entries of a table are compared";

impl Program {
    /// The number of keys of a class; 1 if all its values are ranked together, or not at all.
    #[must_use]
    #[inline]
    pub fn counter_keys(&self, class: ClassId) -> u16 {
        let keys = self.mode.counter_keys.get(&class).copied();
        keys.filter(|_| self.classes[class].ranks).unwrap_or(1)
    }

    /// The classes that have several keys.
    pub fn keyed_classes(&self) -> impl Iterator<Item = ClassId> {
        let classes = self.mode.counter_keys.keys().copied();
        classes.filter(|it| self.counter_keys(*it) > 1)
    }

    /// Returns the program to search if the ranks of a class are not exact. The class gets keys if it can have them, and otherwise
    /// stores its actual values up to a bound. Returns `None` if the class does not use ranks.
    #[must_use]
    pub fn with_finer_counters(&self, class: ClassId) -> Option<Program> {
        self.classes.get(class).filter(|it| it.ranks)?;
        let mut program = self.clone();
        if self.counter_keys(class) > 1 || !program.add_counter_keys(class) {
            program.classes[class].ranks = false;
        }
        Some(program)
    }

    /// Gives a class keys if it can have them, and returns whether it can.
    pub fn add_counter_keys(&mut self, class: ClassId) -> bool {
        let entries = |place| {
            let sizes = indices(place).map(|(_, domain)| domain.size(self));
            sizes.fold(1, usize::saturating_mul)
        };
        let keys = self.raised_places(class).map(entries).max().unwrap_or(1);
        let mut indices = self.raised_places(class).flat_map(indices);
        let has_fixed_entries = indices.all(|(index, _)| index.is_deterministic());
        drop(indices);
        match u16::try_from(keys) {
            Ok(keys @ 2..=MAX_KEYS)
                if has_fixed_entries && !self.has_unchecked_comparison(class) =>
            {
                self.mode.counter_keys.insert(class, keys);
                true
            }
            _ => false,
        }
    }

    /// Removes all keys. A path of the program with keys is a path of the result, where its counters have their real
    /// values as long as they are not normalised.
    pub fn remove_counter_keys(&mut self) {
        self.mode.counter_keys.clear();
    }

    /// Whether keys stand for members of this domain, such as the clients. Symmetry reduction must then not swap these members.
    #[must_use]
    pub fn has_counter_keys_in(&self, domain: &Domain) -> bool {
        let places = self.keyed_classes().flat_map(|it| self.raised_places(it));
        places.flat_map(indices).any(|it| it.1 == domain)
    }

    /// The key that the tokens of a lock must have, because `token-order` compares them with one another: the
    /// lock's position among those with tokens of this class.
    #[must_use]
    pub fn token_key(&self, class: ClassId, lock: LockId) -> u16 {
        let has_tokens = |other: &LockId| {
            self.all_lines().any(|line| {
                matches!(line, Instruction::Hold { lock, with: Some(token), .. }
                    if lock == other && token.counter_class() == Some(class))
            })
        };
        IdRange::new(LockId(0), lock)
            .filter(has_tokens)
            .map(|_| 1)
            .sum()
    }

    fn all_lines(&self) -> impl Iterator<Item = &Instruction> {
        self.codes.iter().flat_map(|it| &it.lines)
    }

    fn raised_places(&self, class: ClassId) -> impl Iterator<Item = &Place> {
        self.all_lines().filter_map(move |line| match line {
            Instruction::Raise(place) if place.ty == Type::Counter(class) => Some(place),
            _ => None,
        })
    }

    /// Whether counters of a class can be compared other than as the operands of `is` and `<`, or as tokens.
    fn has_unchecked_comparison(&self, class: ClassId) -> bool {
        let is_unchecked = |expr: &Expr| match expr {
            Expr::Is(a, b) => {
                let is_literal = |it: &Expr| matches!(it, Expr::Value(_));
                let is_aggregate = |it| {
                    yields(
                        it,
                        &|ty| *ty != Type::Counter(class) && has(ty, class),
                        class,
                    )
                };
                !is_literal(a) && !is_literal(b) && (is_aggregate(a) || is_aggregate(b))
            }
            Expr::In(_, place) => has(&place.ty, class),
            _ => false,
        };
        let mut found = false;
        self.each_expression(&mut |_, expr| found |= is_unchecked(expr));
        let conditions = self.selected_property().into_iter();
        let conditions = conditions.flat_map(|it| it.trigger.iter().chain([&it.condition]));
        let mut exprs = conditions
            .flat_map(|it| &it.exprs)
            .flat_map(Expr::subexpressions);
        found
            || exprs.any(is_unchecked)
            || self.all_lines().any(|line| match line {
                Instruction::Push(place, _) => {
                    matches!(place.ty, Type::Set(..)) && has(&place.ty, class)
                }
                Instruction::Remove(place, _) => has(&place.ty, class),
                Instruction::Call(call) => {
                    matches!(
                        call.answer,
                        ReplyMode::Highest | ReplyMode::Lowest | ReplyMode::Same
                    ) && self.callee(call).answers.iter().any(|it| has(it, class))
                }
                Instruction::Effect(_, Some(job)) => yields(job, &|ty| has(ty, class), class),
                _ => false,
            })
    }
}

fn indices(place: &Place) -> impl Iterator<Item = (&Expr, &Domain)> {
    place.path.iter().filter_map(|step| match step {
        PathStep::Index(index, domain) => Some((index, domain)),
        PathStep::Field(_) => None,
    })
}

/// Whether a type is, or contains, a counter of a class.
fn has(ty: &Type, class: ClassId) -> bool {
    contains(ty, &|it| *it == Type::Counter(class))
}

/// Whether an expression can yield a stored value whose type passes a test, or a new record with a counter of a class.
fn yields(expr: &Expr, test: &dyn Fn(&Type) -> bool, class: ClassId) -> bool {
    match expr {
        Expr::Load(place) => test(&place.ty),
        Expr::First(place, _) | Expr::Pick(place, _) => {
            matches!(&place.ty, Type::Queue(member, _) | Type::Set(member, _) if test(member))
        }
        Expr::Choose(_, a, b) => yields(a, test, class) || yields(b, test, class),
        Expr::Record(fields) => fields
            .iter()
            .any(|it| yields(it, &|ty| has(ty, class), class)),
        _ => false,
    }
}
