//! Plans a sweep: validates the axes and every cell's model before any search starts.
//!
//! An *axis* is a key with the values to try. A *cell* is one combination of the values of all axes.

use std::time::Instant;

use fencepost_check::{CheckPlan, PlanError, Request, RequestError};
use fencepost_document::SpecError;
use fencepost_language::settings::{Override, Quantity};
use fencepost_loader::{IgnoredOption, Model, ModelFile};
use fencepost_search::Limits;
use fencepost_semantics::property::{CheckSet, Property, PropertyId};
use indexmap::IndexSet;

use super::Axis;

/// The maximum number of cells in a sweep.
pub const MOST_CELLS: usize = 100_000;

/// A validated sweep.
#[derive(Clone, Debug)]
pub struct Plan {
    pub(super) subject: Subject,
    pub(super) axes: Vec<Axis>,
    /// The built-in properties that are checked in every cell.
    pub(super) asked: CheckSet,
    /// The properties that have a search of their own.
    pub(super) selected: IndexSet<PropertyId>,
    /// Whether the user has named the properties with `--property`.
    pub(super) asked_by_name: bool,
    /// The values of each cell; the first axis runs fastest.
    pub(super) cells: Vec<Vec<u16>>,
    /// The model of the first cell.
    pub(super) first: Model,
    /// What the models of all cells must still state before they can pass.
    pub omissions: Vec<SpecError>,
    recipe: Recipe,
}

/// Rebuilds a cell's model on demand: keeping all models would take more memory than most searches.
#[derive(Clone, Debug)]
struct Recipe {
    file: ModelFile,
    variant: Option<String>,
    overrides: Vec<Override>,
    by_name: Vec<PropertyId>,
}

impl Recipe {
    /// Rejects an axis that has no effect: its first and last value give the same model, at both ends of the other axis.
    fn check_effects(&self, axes: &[Axis]) -> Result<(), SpecError> {
        let cells = combinations(axes);
        let ends = [&cells[0], &cells[cells.len() - 1]];
        (0..axes.len()).try_for_each(|varied| {
            let pairs = ends.map(|fixed| {
                ends.map(|end| {
                    let others = (0..axes.len()).filter(|other| *other != varied);
                    let others = others.map(|other| axes[other].setting(fixed[other]));
                    let own = axes[varied].setting(end[varied]);
                    self.overrides
                        .iter()
                        .cloned()
                        .chain(others)
                        .chain([own])
                        .collect()
                })
            });
            IgnoredOption::refuse(&self.file, self.variant.as_deref(), &pairs)
        })
    }

    fn check(&self, axes: &[Axis], values: &[u16]) -> Result<CheckPlan, RequestError> {
        let axes = axes.iter().zip(values);
        let settings = axes.map(|(axis, value)| axis.setting(*value));
        let settings: Vec<_> = self.overrides.iter().cloned().chain(settings).collect();
        Request::new(&self.file, &settings, &self.by_name).plan(self.variant.as_deref())
    }
}

/// What is swept, for the titles of reports: the model's name and file, the variant, and the `--set` arguments.
#[derive(Clone, Debug)]
pub(super) struct Subject {
    pub model: String,
    pub origin: String,
    pub variant: Option<String>,
    pub set: Vec<String>,
}

impl Plan {
    /// Plans a sweep over a horizontal and an optional vertical axis.
    ///
    /// Without `by_name`, checks all applicable properties except the model's notes. Validation stops
    /// once a limit is reached, since no cell will then be searched.
    ///
    /// # Errors
    /// Unless there are one or two axes; if they conflict with each other or an override; if there are
    /// more than [`MOST_CELLS`] cells; or if a cell's model is invalid.
    pub fn new(
        file: &ModelFile,
        variant: Option<&str>,
        overrides: &[Override],
        mut axes: Vec<Axis>,
        by_name: &[PropertyId],
        limits: &Limits,
    ) -> Result<Plan, PlanError> {
        check_axis_count(&axes)?;
        check_no_overlap(&axes, overrides)?;
        check_cell_count(&axes)?;
        Axis::share_unit(&mut axes);
        let recipe = Recipe {
            file: file.clone(),
            variant: variant.map(str::to_string),
            overrides: overrides.to_vec(),
            by_name: by_name.to_vec(),
        };
        recipe.check_effects(&axes).map_err(RequestError::from)?;
        let mut asked = CheckSet::EMPTY;
        let mut selected = IndexSet::new();
        let mut omissions = Vec::new();
        let mut first = None;
        let cells = combinations(&axes);
        let limits = limits.begun();
        for values in &cells {
            if first.is_some() && limits.is_over(Instant::now()).is_some() {
                break;
            }
            let check = recipe.check(&axes, values)?;
            let model = &check.model;
            for &id in &check.properties {
                match id.built_in() {
                    _ if by_name.is_empty() && model.is_note(id) && !check.can_fail_on(id) => {}
                    Some(property) => asked.insert(property),
                    None => {
                        selected.insert(id);
                    }
                }
            }
            for omission in &model.omissions {
                if !omissions.contains(omission) {
                    omissions.push(omission.clone());
                }
            }
            first.get_or_insert(check.model);
        }
        let Some(first) = first else {
            return Err(SpecError::new("a sweep needs a cell").into());
        };
        Ok(Plan {
            subject: Subject {
                model: file.name.clone(),
                origin: file.origin.clone(),
                variant: variant.map(str::to_string),
                set: overrides.iter().map(Override::argument).collect(),
            },
            axes,
            asked,
            selected,
            asked_by_name: !by_name.is_empty(),
            cells,
            first,
            omissions,
            recipe,
        })
    }

    /// How many cells there are.
    #[must_use]
    pub fn cells(&self) -> usize {
        self.cells.len()
    }

    /// Whether the model sets `time.step`.
    #[must_use]
    pub fn is_timed(&self) -> bool {
        self.first.program.timing.is_some()
    }

    /// The check of a cell, which has the same properties as all others.
    pub(super) fn check(&self, cell: usize) -> Option<CheckPlan> {
        let mut check = self.recipe.check(&self.axes, self.cells.get(cell)?).ok()?;
        let built_in = self.asked.built_in().map(PropertyId::from);
        check.properties = built_in.chain(self.selected.iter().copied()).collect();
        Some(check.for_chosen_faults(&self.recipe.file))
    }

    pub(super) fn name_of(&self, cell: usize) -> String {
        let values = self.cells.get(cell).into_iter().flatten();
        let axes = self.axes.iter().zip(values);
        let settings =
            axes.map(|(axis, value)| format!("{}={}", axis.short(), axis.written(*value)));
        settings.collect::<Vec<_>>().join(", ")
    }

    /// The built-in properties that a formula predicts.
    pub(super) fn topic(&self) -> CheckSet {
        if self.asked_by_name {
            self.asked
        } else {
            CheckSet::from_iter([Property::StaleOverwrite])
        }
    }

    /// The horizontal axis, then the vertical one if there is one.
    #[must_use]
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }
}

/// Returns the values of every cell, with the first axis changing fastest.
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

fn check_axis_count(axes: &[Axis]) -> Result<(), SpecError> {
    match axes {
        [] => Err(SpecError::new("a sweep needs an axis")
            .help(["for example: sweep pause=1..40 ttl=1..40"])),
        [_] | [_, _] => Ok(()),
        [_, _, third, ..] => Err(SpecError::at(
            &third.key_place(),
            "a sweep can have at most two axes",
            "one too many",
        )
        .help(["give this key a value with --set, and sweep again for each value"])),
    }
}

fn check_no_overlap(axes: &[Axis], overrides: &[Override]) -> Result<(), SpecError> {
    if let [one, other] = axes
        && Quantity::overlaps(one.key(), other.key())
    {
        let title = format!("both axes set `{}`", other.key());
        let error = SpecError::at(&other.key_place(), title, "set by this axis");
        return Err(error.beside(&one.key_place(), "and by this axis"));
    }
    for axis in axes {
        let overlaps = |set: &&Override| Quantity::overlaps(set.key(), axis.key());
        let whole_table =
            |set: &&Override| set.key().split('.').count() < axis.key().split('.').count();
        // An axis may vary one key of a table that `--set` replaces, such as `adversary.pauses`.
        if let Some(set) = overrides
            .iter()
            .find(|set| overlaps(set) && !whole_table(set))
        {
            let title = format!(
                "`{}` is both set with --set and used as an axis",
                axis.key()
            );
            let error = SpecError::at(
                &axis.key_place(),
                title,
                "this axis already gives the key its values",
            );
            return Err(error.help([format!("leave out --set {}", set.argument())]));
        }
    }
    Ok(())
}

fn check_cell_count(axes: &[Axis]) -> Result<(), SpecError> {
    let cells: usize = axes.iter().map(|axis| axis.values().len()).product();
    match axes.last() {
        Some(last) if cells > MOST_CELLS => Err(SpecError::at(
            &last.key_place(),
            format!("a sweep has at most {MOST_CELLS} cells, not {cells}"),
            "",
        )
        .help(["use fewer values, or a larger step: KEY=FROM..TO..STEP"])),
        _ => Ok(()),
    }
}
