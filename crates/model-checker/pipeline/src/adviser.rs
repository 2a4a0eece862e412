//! [`Adviser`]: chooses the advice that the reports on one model will print, and when to search for it.
//!
//! *Advice* is what a report adds to the verdicts, such as a suggested fix or a table of the faults that break the model. Finding
//! it takes further searches. A *variant* is a named set of settings in a model file, with expected results. A *configuration* is
//! the model with one choice of settings, and has one `CheckResult`.

use fencepost_check::advice::{fix, storage};
use fencepost_check::{
    CheckPlan, CheckResult, Decided, Kind, Options, SearchError, Session, WantedFixes,
    check_compared, try_faults,
};

pub(crate) struct Adviser {
    pub options: Options,
    /// Whether the command checks only this one model.
    pub is_only_model: bool,
    /// The plan for the variant that `--compare` names. It becomes `None` when that variant has been checked.
    pub compared: Option<CheckPlan>,
}

impl Adviser {
    /// Adds the advice that is needed before the verdicts are printed. This is only the fixes of variants, because their report
    /// begins with a fix. The search for these fixes is short.
    pub(crate) fn before_verdicts(
        &self,
        decided: Vec<Decided>,
        session: &mut Session,
    ) -> Vec<CheckResult> {
        let mut checks = Vec::from_iter(decided.into_iter().map(CheckResult::from));
        let is_wanted = match self.options.fixes {
            WantedFixes::None | WantedFixes::OfConfiguration => false,
            WantedFixes::OfOneModel => self.is_only_model,
            WantedFixes::All => true,
        };
        if is_wanted && matches!(checks[0].kind(), Kind::Variant) {
            let fixes = fix::of_variants(&decisions(&checks), session);
            for (check, fix) in checks.iter_mut().zip(fixes) {
                check.advice.fix = fix;
            }
        }
        checks
    }

    /// Adds the rest of the advice, which is searched for after the verdicts are available.
    pub(crate) fn after_verdicts(
        &mut self,
        mut checks: Vec<CheckResult>,
        session: &mut Session,
    ) -> Result<Vec<CheckResult>, SearchError> {
        let (wants_fix, is_alone) = (self.options.fixes != WantedFixes::None, checks.len() == 1);
        let first = &mut checks[0];
        match first.kind() {
            Kind::Storage(_) if wants_fix => {
                (first.advice.fix, first.advice.storage) = storage::with_fix(first, session);
            }
            Kind::Storage(_) => first.advice.storage = storage::without_fix(first, session),
            Kind::Model if wants_fix && is_alone => {
                first.advice.fix = fix::of_model(first, session);
            }
            Kind::Model | Kind::Variant => {}
        }
        if let Some(variant) = self.compared.take() {
            first.advice.compared = Some(Box::new(check_compared(first, variant, session)?));
        }
        if self.options.try_faults
            && let Some((position, table)) = try_faults(&decisions(&checks), session)
        {
            checks[position].advice.fault_table = Some(table);
        }
        Ok(checks)
    }
}

/// The verdicts of the checks, without their advice.
fn decisions(checks: &[CheckResult]) -> Vec<&Decided> {
    checks.iter().map(|check| &**check).collect()
}
