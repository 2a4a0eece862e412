//! Fits the simplest threshold formula that matches a property's verdict in every known cell of a sweep.
//!
//! A *sweep* checks a model for each combination of the values of one or two settings, its *axes*. Each combination is a *cell* of a
//! grid. The result of this module is a formula for the violating cells, such as `pause >= ttl + 3`.
//!
//! Each row or column confines the threshold to an interval, and the first template that meets all intervals wins. `a` and `b` are the
//! axes, `c` and `d` are constants, and OP is `>=` or `<=`:
//!
//! ```text
//! a OP c     a OP b + d     a OP d - b     a OP c * b
//! a OP max(c, b + d)        a OP min(c, b + d)
//! ```
//!
//! Where several numbers fit, a `d` near zero is taken, and a `c` that is the value of a violating
//! cell.

use fencepost_semantics::property::Property;

use super::formula::name_of;
use super::{Axis, Grid};

/// The region of a sweep in which one property is violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Boundary {
    /// The property.
    pub property: Property,
    /// The number of violating cells.
    pub violated: usize,
    /// The number of cells with a verdict.
    pub known: usize,
    /// The shape of the region.
    pub shape: Shape,
}

/// Where a property is violated.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Shape {
    /// In no cell with a verdict.
    Nowhere,
    /// In every cell with a verdict.
    Everywhere,
    /// In exactly those cells with a verdict that satisfy this formula.
    Where(String),
    /// No formula of the family matches.
    Irregular,
}

/// The boundary of each of [`Grid::topics`].
#[must_use]
pub fn boundaries(grid: &Grid) -> Vec<Boundary> {
    grid.topics()
        .built_in()
        .map(|property| boundary(grid, property))
        .collect()
}

/// Fits a boundary to the violations of one property.
#[must_use]
pub fn boundary(grid: &Grid, property: Property) -> Boundary {
    let Region {
        violated,
        known,
        shape,
    } = Region::of(grid, &|cell| grid.cells()[cell].is_violated(property));
    Boundary {
        property,
        violated,
        known,
        shape,
    }
}

/// Whether a property fails in the cell with this index; `None` if that is unknown.
type Fails<'a> = &'a dyn Fn(usize) -> Option<bool>;

/// A [`Boundary`] for any property.
pub(super) struct Region {
    pub violated: usize,
    pub known: usize,
    pub shape: Shape,
}

impl Region {
    pub(super) fn of(grid: &Grid, fails: Fails) -> Region {
        let found = (0..grid.cells().len()).filter_map(fails);
        let (violated, known) = found.fold((0, 0), |(violated, known), is_violated| {
            (violated + usize::from(is_violated), known + 1)
        });
        let shape = match violated {
            0 => Shape::Nowhere,
            all if all == known => Shape::Everywhere,
            _ => formula(grid, fails).map_or(Shape::Irregular, Shape::Where),
        };
        Region {
            violated,
            known,
            shape,
        }
    }
}

fn formula(grid: &Grid, fails: Fails) -> Option<String> {
    let profiles = profiles(grid, fails);
    TEMPLATES.into_iter().find_map(|form| {
        profiles.iter().find_map(|profile| {
            let threshold = form(profile)?;
            let sign = match profile.direction {
                Direction::Up => ">=",
                Direction::Down => "<=",
            };
            Some(format!("{} {sign} {threshold}", profile.subject))
        })
    })
}

/// The templates, simplest first. Each returns the right-hand side of the formula if it fits the profile.
const TEMPLATES: [fn(&Profile) -> Option<String>; 6] = [
    constant,
    sum,
    difference,
    product,
    |profile| extreme(profile, Extreme::Max),
    |profile| extreme(profile, Extreme::Min),
];

/// Whether violations lie above the threshold or below it. The threshold itself is violated.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Direction {
    Up,
    Down,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Extreme {
    Min,
    Max,
}

/// The constraints on a threshold along one axis.
struct Profile {
    /// The axis that has the threshold.
    subject: String,
    /// The axis that the threshold may depend on.
    other: Option<String>,
    direction: Direction,
    constraints: Vec<Constraint>,
}

/// For one value of the other axis, the lowest and the highest threshold that the cells allow.
#[derive(Clone, Copy, Debug)]
struct Constraint {
    /// The value of the other axis.
    at: i64,
    low: i64,
    high: i64,
}

/// Stands for infinity: above every model value, yet safe from overflow.
const INFINITY: i64 = 1 << 40;

fn profiles(grid: &Grid, fails: Fails) -> Vec<Profile> {
    let profile = |subject: usize| {
        [Direction::Up, Direction::Down]
            .into_iter()
            .filter_map(move |direction| profile(grid, fails, subject, direction))
    };
    (0..grid.axes().len()).flat_map(profile).collect()
}

/// `None` if, for some value of the other axis, violations do not all lie on one side.
fn profile(grid: &Grid, fails: Fails, subject: usize, direction: Direction) -> Option<Profile> {
    let other = grid
        .axes()
        .iter()
        .enumerate()
        .find(|(axis, _)| *axis != subject);
    let lines = other.map_or(1, |(_, axis)| axis.values().len());
    let constraint = |line| {
        let at = other.map_or(0, |(_, axis)| i64::from(axis.values()[line]));
        let cells = grid.axes()[subject].values().iter().enumerate();
        let cells = cells.filter_map(|(position, value)| {
            let (column, row) = if subject == 0 {
                (position, line)
            } else {
                (line, position)
            };
            let is_violated = fails(row * grid.columns() + column)?;
            Some((i64::from(*value), is_violated))
        });
        constraint(at, cells, direction)
    };
    Some(Profile {
        subject: name_of(&grid.axes()[subject]),
        other: other.map(|(_, axis): (usize, &Axis)| name_of(axis)),
        direction,
        constraints: (0..lines).map(constraint).collect::<Option<_>>()?,
    })
}

fn constraint(
    at: i64,
    cells: impl Iterator<Item = (i64, bool)>,
    direction: Direction,
) -> Option<Constraint> {
    // Values up to `low` lie on one side of the threshold, values from `high` on the other.
    let (mut low, mut high) = (-INFINITY, INFINITY);
    for (value, is_violated) in cells {
        if is_violated == (direction == Direction::Up) {
            high = high.min(value);
        } else {
            low = low.max(value);
        }
    }
    let (low, high) = match direction {
        Direction::Up => (low + 1, high),
        Direction::Down => (low, high - 1),
    };
    (low <= high).then_some(Constraint { at, low, high })
}

impl Profile {
    fn highest(&self, of: impl Fn(&Constraint) -> i64) -> i64 {
        self.constraints.iter().map(of).max().unwrap_or(-INFINITY)
    }

    fn lowest(&self, of: impl Fn(&Constraint) -> i64) -> i64 {
        self.constraints.iter().map(of).min().unwrap_or(INFINITY)
    }

    /// The end of the range that is the value of a violating cell.
    fn violating_end(&self, low: i64, high: i64) -> i64 {
        match self.direction {
            Direction::Up => high,
            Direction::Down => low,
        }
    }
}

/// Fits `a OP c`.
fn constant(profile: &Profile) -> Option<String> {
    let (low, high) = (profile.highest(|d| d.low), profile.lowest(|d| d.high));
    (low <= high).then(|| profile.violating_end(low, high).to_string())
}

/// Fits `a OP b + d`.
fn sum(profile: &Profile) -> Option<String> {
    let low = profile.highest(|d| d.low - d.at);
    let high = profile.lowest(|d| d.high - d.at);
    (low <= high).then(|| shifted(profile.other.as_deref(), 0_i64.clamp(low, high)))?
}

/// Fits `a OP d - b`.
fn difference(profile: &Profile) -> Option<String> {
    let low = profile.highest(|d| d.low + d.at);
    let high = profile.lowest(|d| d.high + d.at);
    let other = profile.other.as_ref()?;
    (low <= high).then(|| format!("{} - {other}", profile.violating_end(low, high)))
}

/// Fits `a OP c * b`.
fn product(profile: &Profile) -> Option<String> {
    let other = profile.other.as_ref()?;
    // At 0 the product is 0 for every factor.
    let is_possible = |d: &Constraint| d.at > 0 || d.at == 0 && d.low <= 0 && 0 <= d.high;
    if !profile.constraints.iter().all(is_possible) {
        return None;
    }
    // The factor must be at least `low / at`, rounded up, and at most `high / at`, rounded down.
    let min = |d: &Constraint| match d.at {
        0 => -INFINITY,
        at => -(-d.low).div_euclid(at),
    };
    let max = |d: &Constraint| match d.at {
        0 => INFINITY,
        at => d.high.div_euclid(at),
    };
    let (low, high) = (profile.highest(min), profile.lowest(max));
    (low <= high).then(|| format!("{} * {other}", profile.violating_end(low, high)))
}

/// Fits `max(c, b + d)` or, by negation, `min(c, b + d)`.
///
/// Neither term may exceed an upper bound, and one must reach each lower bound. Picks the `d` nearest
/// zero that works with the largest `c`, then picks `c`.
fn extreme(profile: &Profile, extreme: Extreme) -> Option<String> {
    let as_max = MaxConstraints::of(profile, extreme);
    let max = as_max.constraints.iter().map(|d| d.high).min()?;
    let max_shift = as_max.constraints.iter().map(|d| d.high - d.at).min()?;
    let shift = as_max.shift(max, max_shift)?;
    let min = as_max.min(shift).min(max);
    let (name, low, high, shift) = match extreme {
        Extreme::Max => ("max", min, max, shift),
        Extreme::Min => ("min", -max, -min, -shift),
    };
    let number = profile.violating_end(low, high);
    let other = shifted(profile.other.as_deref(), shift)?;
    (number.abs() < INFINITY).then(|| format!("{name}({number}, {other})"))
}

/// Constraints in terms of `max`; negated for `min`.
struct MaxConstraints {
    constraints: Vec<Constraint>,
}

impl MaxConstraints {
    fn of(profile: &Profile, extreme: Extreme) -> MaxConstraints {
        let turned = |d: &Constraint| match extreme {
            Extreme::Max => *d,
            Extreme::Min => Constraint {
                at: -d.at,
                low: -d.high,
                high: -d.low,
            },
        };
        MaxConstraints {
            constraints: profile.constraints.iter().map(turned).collect(),
        }
    }

    /// The feasible shift nearest zero when the constant is `max`.
    fn shift(&self, max: i64, max_shift: i64) -> Option<i64> {
        // The shifted term must meet each lower bound that `max` does not.
        let unmet = self.constraints.iter().filter(|d| max < d.low);
        let nearest = max_shift.min(0);
        let shift = unmet.map(|d| d.low - d.at).fold(nearest, i64::max);
        (shift == nearest || shift <= max_shift && max_shift < INFINITY).then_some(shift)
    }

    /// The smallest constant that meets the constraints which the shifted axis misses.
    fn min(&self, shift: i64) -> i64 {
        let unmet = self.constraints.iter().filter(|d| d.at + shift < d.low);
        unmet.map(|d| d.low).max().unwrap_or(-INFINITY)
    }
}

/// "ttl", "ttl + 2", "ttl - 1"
fn shifted(name: Option<&str>, shift: i64) -> Option<String> {
    let name = name?;
    Some(match shift {
        0 => name.to_string(),
        shift if shift > 0 => format!("{name} + {shift}"),
        shift => format!("{name} - {}", -shift),
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sweep::{Cell, Formula, Plan};
    use fencepost_catalogue as catalogue;
    use fencepost_search::Limits;
    use fencepost_semantics::property::CheckSet;
    use proptest::prelude::*;

    fn grid(axes: &[&str], is_violated: impl Fn(&[i64]) -> Option<bool>) -> Grid {
        let axes: Vec<_> = axes.iter().map(|axis| Axis::parse(axis).unwrap()).collect();
        let file = catalogue::get("pause-against-lease").unwrap();
        let plan = Plan::new(&file, None, &[], axes.clone(), &[], &Limits::default()).unwrap();
        let cells = super::super::plan::combinations(&axes)
            .into_iter()
            .map(|values| {
                let values: Vec<_> = values.into_iter().map(i64::from).collect();
                let set = CheckSet::from_iter([Property::StaleOverwrite]);
                match is_violated(&values) {
                    Some(true) => Cell {
                        violated: set,
                        ..Cell::default()
                    },
                    Some(false) => Cell {
                        proved: set,
                        ..Cell::default()
                    },
                    None => Cell::default(),
                }
            });
        Grid::new(&plan, cells.map(|cell| (cell, Vec::new())).collect())
    }

    fn shape(axes: &[&str], is_violated: impl Fn(&[i64]) -> bool) -> Shape {
        boundary(
            &grid(axes, |values| Some(is_violated(values))),
            Property::StaleOverwrite,
        )
        .shape
    }

    fn place(formula: &str) -> Shape {
        Shape::Where(formula.to_string())
    }

    #[test]
    #[ignore = "slow"]
    fn the_simplest_formula_is_proposed() {
        let axes = ["pause=1..20", "ttl=1..20"];
        assert_eq!(shape(&axes, |v| v[0] > 7), place("pause >= 8"));
        assert_eq!(shape(&axes, |v| v[1] < 7), place("ttl <= 6"));
        assert_eq!(shape(&axes, |v| v[0] >= v[1]), place("pause >= ttl"));
        assert_eq!(shape(&axes, |v| v[0] > v[1] + 2), place("pause >= ttl + 3"));
        assert_eq!(shape(&axes, |v| v[0] < v[1] - 2), place("pause <= ttl - 3"));
        assert_eq!(
            shape(&axes, |v| v[0] + v[1] > 20),
            place("pause >= 21 - ttl")
        );
        assert_eq!(
            shape(&axes, |v| v[0] > 3 * v[1] - 1),
            place("pause >= 3 * ttl")
        );
        assert_eq!(
            shape(&axes, |v| v[0] > v[1].max(12)),
            place("pause >= max(13, ttl + 1)")
        );
        assert_eq!(
            shape(&axes, |v| v[0] >= v[1].max(12)),
            place("pause >= max(12, ttl)")
        );
        assert_eq!(
            shape(&axes, |v| v[0] <= v[1].max(12)),
            place("pause <= max(12, ttl)")
        );
        assert_eq!(
            shape(&axes, |v| v[0] >= (v[1] - 3).min(9)),
            place("pause >= min(9, ttl - 3)")
        );
        assert_eq!(
            shape(&axes, |v| v[0] < (v[1] + 2).min(9)),
            place("pause <= min(8, ttl + 1)")
        );
        assert_eq!(shape(&axes, |_| true), Shape::Everywhere);
        assert_eq!(shape(&axes, |_| false), Shape::Nowhere);
        assert_eq!(shape(&axes, |v| v[0] * v[1] % 3 == 1), Shape::Irregular);
        assert_eq!(shape(&axes, |v| v[0] == v[1]), Shape::Irregular);
    }

    #[test]
    fn one_axis_has_a_threshold_or_none() {
        assert_eq!(shape(&["pause=1..20"], |v| v[0] > 7), place("pause >= 8"));
        assert_eq!(shape(&["pause=1..20"], |v| v[0] == 7), Shape::Irregular);
        assert_eq!(
            shape(&["pause=1..20..5"], |v| v[0] > 7),
            place("pause >= 11")
        );
    }

    #[test]
    fn a_product_fits_an_axis_starting_at_zero() {
        let grid = grid(&["ttl=1..9", "B.arrives=0..3"], |v| Some(v[0] <= 3 * v[1]));
        let found = boundary(&grid, Property::StaleOverwrite);
        assert_eq!(found.shape, place("ttl <= 3 * B.arrives"));
    }

    #[test]
    fn unknown_cells_add_no_constraint() {
        let grid = grid(&["pause=1..9"], |v| (v[0] != 4).then_some(v[0] > 4));
        let found = boundary(&grid, Property::StaleOverwrite);
        assert_eq!((found.violated, found.known), (5, 8));
        assert_eq!(found.shape, place("pause >= 5"));
    }

    proptest! {
        #![proptest_config(fencepost_test_support::effort::cases(4, 256))]

        #[test]
        #[ignore = "slow"]
        fn a_proposal_matches_every_cell(
            c in 0..14_i64, d in -8..8_i64, form in 0..6_usize, up: bool, turned: bool,
            step in 1..4_u16,
        ) {
            let is_violated = |values: &[i64]| {
                let (a, b) = if turned { (values[1], values[0]) } else { (values[0], values[1]) };
                let threshold = match form {
                    0 => c,
                    1 => b + d,
                    2 => c - b,
                    3 => c.max(b + d),
                    4 => c * b,
                    _ => c.min(b + d),
                };
                if up { a >= threshold } else { a <= threshold }
            };
            let axes = [format!("pause=1..12..{step}"), "B.arrives=0..12".to_string()];
            let axes = [axes[0].as_str(), axes[1].as_str()];
            let grid = grid(&axes, |values| Some(is_violated(values)));
            match boundary(&grid, Property::StaleOverwrite).shape {
                Shape::Irregular => prop_assert!(false, "nothing was proposed"),
                Shape::Where(text) => {
                    let formula = Formula::parse(&text, grid.axes()).unwrap();
                    for (values, cell) in grid.valued_cells() {
                        let found = cell.is_violated(Property::StaleOverwrite);
                        prop_assert_eq!(Some(formula.holds(&values).unwrap()), found, "{}", text);
                    }
                }
                Shape::Nowhere | Shape::Everywhere => {}
            }
        }
    }
}
