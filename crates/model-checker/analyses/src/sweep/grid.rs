//! The result of a sweep: the verdicts for each combination of axis values, and their classification for display.
//!
//! A *sweep* checks a model for each combination of the values of one or two settings, its *axes*. Each combination is a *cell*, and a
//! *series* has the verdicts of one property in all cells. The *asked* properties are the properties that are checked. A *note* is a
//! property whose violation is reported but does not fail a check. A proof is *vacuous* if the situation that its property is about
//! never arises. A *broken limit* is a restriction of the real system that the settings do not meet.

use fencepost_document::wording::{counted, grouped};
use fencepost_loader::{BrokenLimit, Fencing};
use fencepost_report::storage::assumptions::without_table;
use fencepost_search::Limit;
use fencepost_search::meter::Work;
use fencepost_semantics::property::{CheckSet, Property, PropertyId, PropertyInfo};
use indexmap::{IndexMap, IndexSet};

use super::plan::{Plan, Subject, combinations};
use super::series::{self, Series, UNKNOWN};
use super::{Axis, fixed};

/// A cell, and the result for each property unless the sweep stopped before it.
pub(super) type CellResult = (Cell, Vec<CellRow>);

/// The result for one property in one cell.
pub(super) struct CellRow {
    pub id: PropertyId,
    /// The verdict of the search.
    pub word: &'static str,
    /// Whether the verdict is only a note.
    pub is_excused: bool,
    /// Whether the verdict is a violation that the proofs of this cell make harmless.
    pub is_harmless: bool,
    /// Why its proof is vacuous, if that keeps the cell from passing.
    pub vacuity: Option<String>,
    /// Whether a value of the cell's model is rounded.
    pub is_rounded: bool,
    pub broken_limits: Vec<BrokenLimit>,
}

/// The verdicts on the built-in properties for one combination of axis values.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Cell {
    /// Violated properties and reached notes.
    pub violated: CheckSet,
    /// Proved properties. A checked property in neither set is unknown.
    pub proved: CheckSet,
    /// Whether the proofs hold only within bounds.
    pub is_bounded: bool,
    /// How many states were explored; 0 if the sweep ended before this cell.
    pub states: usize,
    /// The limit that stopped this cell's search, or that stopped the sweep before it came to this cell.
    pub cut_off: Option<Limit>,
    /// Whether its check is unknown, even if every property has a verdict.
    pub has_gap: bool,
}

/// The category under which a cell is displayed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Kind {
    /// Every checked property holds.
    Clean,
    /// An update is lost, and nothing stale is written.
    LostUpdate,
    /// A stale write is accepted.
    StaleOverwrite,
    /// Another property is violated, and neither of those two.
    Other,
    /// The check has no verdict for some property, or not enough evidence for its verdict.
    Unknown,
}

impl Kind {
    /// Every kind, in the order of legends.
    pub const ALL: [Kind; 5] = [
        Kind::Clean,
        Kind::LostUpdate,
        Kind::StaleOverwrite,
        Kind::Other,
        Kind::Unknown,
    ];

    /// The name used in CSV and JSON.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Kind::Clean => "clean",
            Kind::LostUpdate => "lost-update",
            Kind::StaleOverwrite => "stale-overwrite",
            Kind::Other => "other",
            Kind::Unknown => "unknown",
        }
    }
}

impl Cell {
    /// Whether a property is violated; `None` if that is unknown, or was not asked.
    #[must_use]
    pub fn is_violated(&self, property: Property) -> Option<bool> {
        let violated = self.violated.contains(property);
        (violated || self.proved.contains(property)).then_some(violated)
    }

    /// The verdict on a property, as reports spell it.
    #[must_use]
    pub fn word(&self, property: Property) -> &'static str {
        match self.is_violated(property) {
            Some(true) if property.is_note() => "reached",
            Some(true) => "violated",
            Some(false) if self.is_bounded => "proved within bounds",
            Some(false) => "proved",
            None => "unknown",
        }
    }

    /// Classifies the cell. `failures` says for each checked property whether it fails, with `None` if that is unknown.
    fn kind(&self, failures: impl Iterator<Item = Option<bool>>) -> Kind {
        let failures: Vec<_> = failures.collect();
        if self.violated.contains(Property::StaleOverwrite) {
            Kind::StaleOverwrite
        } else if self.has_gap || failures.contains(&None) {
            // There may be violations besides the known ones.
            Kind::Unknown
        } else if self.violated.contains(Property::LostUpdate) {
            Kind::LostUpdate
        } else if !failures.contains(&Some(true)) {
            Kind::Clean
        } else {
            Kind::Other
        }
    }
}

/// The cells of a sweep, which may be incomplete.
#[derive(Clone, Debug)]
pub struct Grid {
    pub(super) subject: Subject,
    pub(super) fencing: Option<Fencing>,
    /// The numbers that are the same in every cell, such as "ttl = 10".
    pub(super) fixed: Vec<String>,
    axes: Vec<Axis>,
    asked: CheckSet,
    /// Whether the user has named the properties with `--property`.
    asked_by_name: bool,
    cells: Vec<Cell>,
    /// One series for each checked property.
    pub(super) series: Vec<Series>,
    /// The reasons for vacuous proofs, each with its number of cells.
    pub(super) vacuous: IndexMap<String, usize>,
    /// The warnings about broken limits, each with its number of cells.
    pub(super) warnings: IndexMap<String, usize>,
    /// The number of cells in which a value is rounded.
    pub(super) rounded: usize,
    /// The warnings about the code, as it is in the first cell.
    pub(super) code_warnings: Vec<fencepost_loader::Warning>,
    /// The properties that are violated in some cell, but would not fail its `check`.
    pub(super) tolerated: Vec<PropertyId>,
    /// Whether a client has `pace = "lockstep"`, which assumes that each of its steps takes exactly one tick.
    pub(super) assumes_lockstep: bool,
    /// Whether the model of some cell is incomplete, and so cannot pass.
    pub(super) has_omissions: bool,
    /// The remark that `check` tries more faults, if it does.
    pub(super) without_table: Option<&'static str>,
    pub(super) work: Work,
}

impl Grid {
    pub(super) fn new(plan: &Plan, results: Vec<CellResult>) -> Grid {
        let info = |id| PropertyInfo::new(&plan.first.program, id);
        let (cells, rows): (Vec<_>, Vec<_>) = results.into_iter().unzip();
        let built_in = plan
            .asked
            .built_in()
            .map(|it| Series::new(info(it.into()), cells.iter().map(|cell| cell.word(it))));
        // Under `only-fault`, a cell has a verdict on progress only if that keeps it from passing.
        let is_asked = |id: &PropertyId| {
            plan.selected.contains(id)
                || id
                    .built_in()
                    .is_some_and(|known| plan.asked.contains(known))
        };
        let all = rows.iter().flatten().map(|row| row.id);
        let further = IndexSet::<_>::from_iter(all.filter(|id| !is_asked(id)));
        let selected = plan.selected.iter().chain(&further).map(|id| {
            let found = rows.iter().map(|cell| cell.iter().find(|it| it.id == *id));
            Series::new(info(*id), found.map(|it| it.map_or(UNKNOWN, |it| it.word)))
        });
        let mut series: Vec<_> = built_in.chain(selected).collect();
        for series in &mut series {
            let is_excused = |cell: &usize| {
                let row = rows[*cell].iter().find(|row| row.id == series.id);
                row.map_or(further.contains(&series.id), |row| row.is_excused)
            };
            series.excused = (0..rows.len()).filter(is_excused).collect();
        }
        let is_rounded = |cell: &&Vec<CellRow>| cell.iter().any(|it| it.is_rounded);
        let rounded = rows.iter().filter(is_rounded).count();
        let mut warnings = IndexMap::new();
        for limit in rows
            .iter()
            .filter_map(|it| it.first())
            .flat_map(|it| &it.broken_limits)
        {
            *warnings
                .entry(format!("the settings break {limit}"))
                .or_default() += 1;
        }
        let mut code_warnings = plan.first.warnings().to_vec();
        code_warnings.retain(|it| {
            plan.first
                .broken_limits
                .iter()
                .all(|limit| limit.warning != *it)
        });
        let mut vacuous = IndexMap::new();
        for reason in rows
            .iter()
            .filter_map(|cell| cell.iter().find_map(|row| row.vacuity.clone()))
        {
            *vacuous.entry(reason).or_default() += 1;
        }
        // A violated property is tolerated if the user has not named it, it is not a note, and either the model does not require it or
        // every violation of it is harmless.
        let tolerated = series.iter().filter(|series| {
            let id = series.id;
            let violating = || (0..cells.len()).filter(|cell| series.counts(*cell) == Some(true));
            let is_harmless =
                |cell: usize| rows[cell].iter().any(|row| row.id == id && row.is_harmless);
            !plan.asked_by_name
                && !further.contains(&id)
                && (!plan.first.requires(id) || violating().all(is_harmless))
                && !plan.first.is_note(id)
                && violating().next().is_some()
        });
        Grid {
            subject: plan.subject.clone(),
            fencing: plan.first.fencing(),
            fixed: fixed::numbers(&plan.first, &plan.axes),
            axes: plan.axes.clone(),
            asked: plan.asked,
            asked_by_name: plan.asked_by_name,
            tolerated: tolerated.map(|it| it.id).collect(),
            has_omissions: !plan.omissions.is_empty(),
            without_table: without_table(&plan.first),
            series,
            work: Work::default(),
            vacuous,
            warnings,
            rounded,
            assumes_lockstep: !plan.is_timed()
                && plan
                    .first
                    .program
                    .threads
                    .keys()
                    .any(|thread| plan.first.program.states_lockstep(thread)),
            code_warnings,
            cells,
        }
    }

    /// The horizontal axis, then the vertical one if there is one.
    #[must_use]
    pub fn axes(&self) -> &[Axis] {
        &self.axes
    }

    /// The horizontal axis.
    #[must_use]
    pub fn across(&self) -> &Axis {
        &self.axes[0]
    }

    /// The vertical axis.
    #[must_use]
    pub fn up(&self) -> Option<&Axis> {
        self.axes.get(1)
    }

    /// The number of columns.
    #[must_use]
    pub fn columns(&self) -> usize {
        self.across().values().len()
    }

    /// The number of rows.
    #[must_use]
    pub fn rows(&self) -> usize {
        self.up().map_or(1, |axis| axis.values().len())
    }

    /// The built-in properties checked in every cell.
    #[must_use]
    pub fn asked(&self) -> CheckSet {
        self.asked
    }

    /// The built-in properties to summarise: those selected by name, otherwise `stale-overwrite` and `lost-update`.
    #[must_use]
    pub fn topics(&self) -> CheckSet {
        let corruption =
            |p: &Property| matches!(p, Property::StaleOverwrite | Property::LostUpdate);
        let all = self.asked.built_in();
        all.filter(|property| self.asked_by_name || corruption(property))
            .collect()
    }

    /// The series that get a boundary: [`Grid::topics`], the user properties, and those selected by name.
    pub(super) fn summarised(&self) -> impl Iterator<Item = &Series> {
        self.series.iter().filter(|it| self.is_summarised(it))
    }

    pub(super) fn is_summarised(&self, series: &Series) -> bool {
        match series.id.built_in() {
            Some(property) => self.topics().contains(property),
            None => self.asked_by_name || series.id != PropertyId::LEAKED_LOCK,
        }
    }

    /// The series that a formula predicts.
    pub(super) fn predicted(&self) -> impl Iterator<Item = &Series> {
        self.series
            .iter()
            .filter(|it| self.asked_by_name || it.id == Property::StaleOverwrite.into())
    }

    /// All cells in row-major order, from the lower left.
    #[must_use]
    pub fn cells(&self) -> &[Cell] {
        &self.cells
    }

    /// All cells with their axis values.
    pub fn valued_cells(&self) -> impl Iterator<Item = (Vec<u16>, &Cell)> {
        combinations(&self.axes).into_iter().zip(&self.cells)
    }

    /// The cell in this column and row, from 0 at the lower left; `None` beyond the grid.
    #[must_use]
    pub fn cell(&self, column: usize, row: usize) -> Option<&Cell> {
        if column >= self.columns() {
            return None;
        }
        self.cells.get(row * self.columns() + column)
    }

    /// The category of the cell in this column and row.
    #[must_use]
    pub fn kind(&self, column: usize, row: usize) -> Option<Kind> {
        self.cell(column, row)
            .map(|_| self.kind_at(row * self.columns() + column))
    }

    /// The category of a cell of this grid. A [`Cell`] does not have the user properties or `leaked-lock`, so the result is unknown if
    /// equal cells differ in these properties. [`Grid::kind`] is exact, and faster.
    #[must_use]
    pub fn kind_of(&self, cell: &Cell) -> Kind {
        let equal = Vec::from_iter((0..self.cells.len()).filter(|it| self.cells[*it] == *cell));
        cell.kind(self.series.iter().map(|series| match series.id.built_in() {
            Some(property) => cell.is_violated(property),
            None => {
                let all = equal.iter().map(|it| series.counts(*it));
                all.reduce(|one, other| one.filter(|_| one == other))?
            }
        }))
    }

    pub(super) fn kind_at(&self, cell: usize) -> Kind {
        self.cells[cell].kind(self.series.iter().map(|it| it.counts(cell)))
    }

    fn cells_of(&self, kind: Kind) -> impl Iterator<Item = usize> {
        (0..self.cells.len()).filter(move |cell| self.kind_at(*cell) == kind)
    }

    /// How many cells are of this kind.
    #[must_use]
    pub fn count(&self, kind: Kind) -> usize {
        self.cells_of(kind).count()
    }

    /// Whether every verdict of every cell is known, apart from those that are only notes or warnings.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        let is_known = |it: &Series| (0..self.cells.len()).all(|cell| it.counts(cell).is_some());
        self.series.iter().all(is_known)
    }

    /// The limit that stopped the sweep, or the first that stopped a search of it.
    #[must_use]
    pub fn cut_off(&self) -> Option<Limit> {
        let came_to_it = |cell: &&Cell| cell.states > 0;
        let never_begun = self.cells.iter().find(|cell| !came_to_it(cell));
        let stopped = never_begun.and_then(|cell| cell.cut_off);
        stopped.or_else(|| self.cells.iter().find_map(|cell| cell.cut_off))
    }

    /// The legend text for a category.
    #[must_use]
    pub fn meaning(&self, kind: Kind) -> String {
        match kind {
            Kind::Clean if !self.warnings.is_empty() => "clean, apart from warnings".to_string(),
            Kind::Clean if self.asked_by_name => format!("clean: no failure of {}", self.names()),
            Kind::Clean => "clean: no checked property fails".to_string(),
            Kind::StaleOverwrite => "stale overwrite".to_string(),
            Kind::LostUpdate if self.asked.contains(Property::StaleOverwrite) => {
                "lost update without a stale overwrite".to_string()
            }
            Kind::LostUpdate => "lost update".to_string(),
            Kind::Other if self.asked.is_empty() => format!("fails: {}", self.other_names()),
            Kind::Other => format!("another violation: {}", self.other_names()),
            Kind::Unknown => "unknown: no verdict, or no evidence for it".to_string(),
        }
    }

    /// The legend text with the number of cells.
    #[must_use]
    pub fn legend_entry(&self, kind: Kind) -> String {
        let cells = counted(grouped(self.count(kind)), "cell");
        format!("{} ({cells})", self.meaning(kind))
    }

    fn names(&self) -> String {
        series::names(self.series.iter()).join(", ")
    }

    fn other_names(&self) -> String {
        let fails = |it: &&Series| {
            self.cells_of(Kind::Other)
                .any(|cell| it.counts(cell) == Some(true))
        };
        series::names(self.series.iter().filter(fails)).join(", ")
    }

    /// A one-line title: model, variant, fencing rule and overrides.
    #[must_use]
    pub fn title(&self) -> String {
        let subject = &self.subject;
        let variant = subject.variant.iter().map(|name| format!("variant {name}"));
        let fencing = self.fencing.map(|rule| format!("fencing {}", rule.name()));
        let is_fencing = |set: &&String| set.starts_with("resource.fencing=");
        let set = subject.set.iter().filter(|set| !is_fencing(set)).cloned();
        let parts = [subject.model.clone()].into_iter();
        parts
            .chain(variant)
            .chain(fencing)
            .chain(set)
            .collect::<Vec<_>>()
            .join(", ")
    }
}
