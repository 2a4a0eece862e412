//! Which model each cell stands for. All of them are built, and so checked, before one is explored.

use std::time::Instant;

use fencepost_language::document::{Override, Quantity, SpecError};
use fencepost_loader::{Model, ModelFile};
use fencepost_search::Limits;
use fencepost_semantics::property::{Property, PropertySet};

use super::Axis;
use crate::check::{PlanError, one_world};

/// The most cells of a sweep.
pub const MOST_CELLS: usize = 100_000;

/// A sweep that can be computed.
#[derive(Clone, Debug)]
pub struct Plan {
    pub(super) subject: Subject,
    pub(super) axes: Vec<Axis>,
    /// The properties asked of every cell.
    pub(super) asked: PropertySet,
    pub(super) asked_by_name: bool,
    /// The values of each cell; the first axis runs fastest.
    pub(super) cells: Vec<Vec<u16>>,
    /// The model of the first cell.
    pub(super) first: Model,
    recipe: Recipe,
}

/// What makes the model of a cell. Each was made once, to be checked, and is made again when it is
/// explored: all of them together would take more memory than most searches.
#[derive(Clone, Debug)]
struct Recipe {
    file: ModelFile,
    variant: Option<String>,
    overrides: Vec<Override>,
}

impl Recipe {
    fn settings(&self, axes: &[Axis], values: &[u16]) -> Vec<Override> {
        let axes = axes.iter().zip(values);
        let settings = axes.map(|(axis, value)| axis.setting(*value));
        self.overrides.iter().cloned().chain(settings).collect()
    }
}

/// What is swept, apart from the axes.
#[derive(Clone, Debug)]
pub(super) struct Subject {
    pub model: String,
    pub origin: String,
    pub variant: Option<String>,
    pub set: Vec<String>,
}

impl Plan {
    /// Plans a sweep over one or two axes, the first across and the second up. Without properties
    /// asked for by name all are asked that say something, notes excepted, and `belief-overlap` where
    /// there is a resource that it could harm.
    /// Once the limits are reached, no further cell is looked at: none is explored then either.
    ///
    /// # Errors
    /// If there are no axes or more than two, if they contradict each other or what is set, if there
    /// are more than [`MOST_CELLS`] cells, or if the world of a cell is wrong.
    pub fn new(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
        axes: Vec<Axis>,
        by_name: &[Property],
        limits: &Limits,
    ) -> Result<Plan, PlanError> {
        one_or_two(&axes)?;
        nothing_twice(&axes, overrides)?;
        few_enough(&axes)?;
        let recipe = Recipe {
            file: file.clone(),
            variant: variant.map(str::to_string),
            overrides: overrides.to_vec(),
        };
        let mut asked = PropertySet::EMPTY;
        let mut first = None;
        let cells = combinations(&axes);
        let limits = limits.begun();
        for values in &cells {
            if first.is_some() && limits.is_over(Instant::now()).is_some() {
                break;
            }
            let job = one_world(file, variant, &recipe.settings(&axes, values), by_name)?;
            asked = job.asked.into_iter().collect();
            first.get_or_insert(job.model);
        }
        let Some(first) = first else {
            return Err(SpecError::new("a sweep needs a cell").into());
        };
        if by_name.is_empty() {
            // No axis changes the fencing rule, so what one cell notes they all do. That beliefs overlap
            // would hide where it does harm: with leases and pauses no number avoids it.
            let has_resource = asked.contains(Property::StaleOverwrite);
            let hides = |property| has_resource && property == Property::BeliefOverlap;
            let is_told = |property: &Property| !(first.notes(*property) || hides(*property));
            asked = asked.iter().filter(is_told).collect();
        }
        Ok(Plan {
            subject: Subject {
                model: file.name.clone(),
                origin: file.origin.clone(),
                variant: variant.map(str::to_string),
                set: overrides.iter().map(Override::argument).collect(),
            },
            axes,
            asked,
            asked_by_name: !by_name.is_empty(),
            cells,
            first,
            recipe,
        })
    }

    /// How many cells there are.
    #[must_use]
    pub fn cells(&self) -> usize {
        self.cells.len()
    }

    /// The model of a cell. It was made before without a mistake.
    pub(super) fn model(&self, cell: usize) -> Option<Model> {
        let values = self.cells.get(cell)?;
        let settings = self.recipe.settings(&self.axes, values);
        let variant = self.recipe.variant.as_deref();
        self.recipe.file.model(variant, &settings).ok()
    }

    /// What makes this cell another than the others: "ttl=3, pause=2".
    pub(super) fn name_of(&self, cell: usize) -> String {
        let values = self.cells.get(cell).into_iter().flatten();
        let axes = self.axes.iter().zip(values);
        let settings = axes.map(|(axis, value)| format!("{}={value}", axis.short()));
        settings.collect::<Vec<_>>().join(", ")
    }

    /// The properties that a formula is about: those asked for by name, or `stale-overwrite`.
    pub(super) fn topic(&self) -> PropertySet {
        if self.asked_by_name {
            self.asked
        } else {
            PropertySet::from_iter([Property::StaleOverwrite])
        }
    }

    /// The axes: across, then up.
    #[must_use]
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }
}

/// The values of every cell, in the order of cells.
pub(super) fn combinations(axes: &[Axis]) -> Vec<Vec<u16>> {
    match axes {
        [across, up] => {
            let row = |up: &u16| {
                let up = *up;
                across.values().iter().map(move |across| vec![*across, up])
            };
            up.values().iter().flat_map(row).collect()
        }
        _ => axes
            .iter()
            .flat_map(|axis| axis.values().iter().map(|value| vec![*value]))
            .collect(),
    }
}

fn one_or_two(axes: &[Axis]) -> Result<(), SpecError> {
    match axes {
        [] => Err(SpecError::new("a sweep needs an axis")
            .help(["for example: sweep pause=1..40 ttl=1..40"])),
        [_] | [_, _] => Ok(()),
        [_, _, third, ..] => Err(SpecError::at(
            &third.key_place(),
            "a sweep has one axis or two",
            "one too many",
        )
        .help(["give this one a value with --set, and sweep again for each value"])),
    }
}

/// Two axes must not set the same number, and `--set` none that an axis sets.
fn nothing_twice(axes: &[Axis], overrides: &[Override]) -> Result<(), SpecError> {
    if let [one, other] = axes
        && Quantity::overlaps(one.key(), other.key())
    {
        let title = format!("both axes set `{}`", other.key());
        let error = SpecError::at(&other.key_place(), title, "set by this axis");
        return Err(error.beside(&one.key_place(), "and by this one"));
    }
    for axis in axes {
        let overlaps = |set: &&Override| Quantity::overlaps(set.key(), axis.key());
        let whole_table =
            |set: &&Override| set.key().split('.').count() < axis.key().split('.').count();
        // A whole table, such as all of `adversary.pauses`, is what an axis may then vary in part.
        if let Some(set) = overrides
            .iter()
            .find(|set| overlaps(set) && !whole_table(set))
        {
            let title = format!("`{}` is set as well as swept", axis.key());
            let error = SpecError::at(&axis.key_place(), title, "this axis gives it every value");
            return Err(error.help([format!("leave out --set {}", set.argument())]));
        }
    }
    Ok(())
}

fn few_enough(axes: &[Axis]) -> Result<(), SpecError> {
    let cells: usize = axes.iter().map(|axis| axis.values().len()).product();
    match axes.last() {
        Some(last) if cells > MOST_CELLS => Err(SpecError::at(
            &last.key_place(),
            format!("a sweep has at most {MOST_CELLS} cells, not {cells}"),
            "",
        )
        .help(["take fewer values, or a wider step: KEY=FROM..TO..STEP"])),
        _ => Ok(()),
    }
}
