//! Compares the predictions of `--formula` with the verdicts of a sweep.
//!
//! A *sweep* checks a model for every combination of the values of one or two settings. Each
//! setting is an *axis*, and each combination is a *cell*. The user's formula is a condition on the
//! axes that should be true in exactly the cells that have a violation.

use fencepost_document::SpecError;
use fencepost_semantics::property::CheckSet;

use super::plan::combinations;
use super::{Formula, Grid, Plan, series};

/// A formula's value in every cell, evaluated before the search starts.
#[derive(Clone, Debug)]
pub struct Prediction {
    formula: String,
    properties: CheckSet,
    /// Whether the formula predicts a violation, for each cell in the order of the grid.
    truths: Vec<bool>,
}

/// Where a prediction and the verdicts differ.
#[derive(Clone, Debug)]
pub struct Comparison {
    /// The formula as it was written.
    pub formula: String,
    /// The formula predicts that one of these properties, or a named user property, is violated.
    pub properties: CheckSet,
    /// The cells that were compared and differ, in the order of cells.
    pub differences: Vec<Difference>,
    /// How many cells could not be compared, because their verdict is unknown.
    pub unknown: usize,
}

/// A cell in which the formula is wrong.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Difference {
    /// The values of the axes.
    pub values: Vec<u16>,
    /// The formula's value, which the search contradicts.
    pub predicted: bool,
}

impl Prediction {
    /// Evaluates the formula in every cell.
    ///
    /// # Errors
    /// If evaluation fails in a cell, or the predicted property does not apply to the model.
    pub fn new(formula: &Formula, plan: &Plan) -> Result<Prediction, SpecError> {
        if plan
            .topic()
            .iter()
            .any(|property| !plan.asked.contains(property))
        {
            let title = "by default, a formula predicts `stale-overwrite`, which does not apply to this \
                 model";
            return Err(SpecError::new(title).help(["name another property with --property"]));
        }
        let truths = combinations(plan.axes())
            .into_iter()
            .map(|values| formula.holds(&values));
        Ok(Prediction {
            formula: formula.argument().to_string(),
            properties: plan.topic(),
            truths: truths.collect::<Result<_, _>>()?,
        })
    }

    /// Compares the prediction with a grid computed from the same plan.
    #[must_use]
    pub fn compare(&self, grid: &Grid) -> Comparison {
        let properties = self.properties;
        let mut comparison = Comparison {
            formula: self.formula.clone(),
            properties,
            differences: Vec::new(),
            unknown: 0,
        };
        for ((cell, (values, _)), predicted) in grid.valued_cells().enumerate().zip(&self.truths) {
            match series::any(grid.predicted().map(|it| it.fails(cell))) {
                None => comparison.unknown += 1,
                Some(found) if found != *predicted => comparison.differences.push(Difference {
                    values,
                    predicted: *predicted,
                }),
                Some(_) => {}
            }
        }
        comparison
    }
}
