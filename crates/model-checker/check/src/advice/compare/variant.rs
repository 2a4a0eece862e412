//! Plans and runs the check of the variant that `--compare` names.
//!
//! A *variant* is a named set of settings in a model file. The report replays the steps of a
//! counterexample, its *schedule*, in that variant to show where the outcome differs. The variant
//! is also checked, because one replay does not prove anything.

use fencepost_document::SpecError;
use fencepost_document::wording::quoted;
use fencepost_loader::ModelFile;
use fencepost_search::meter::Purpose;

use crate::advice::fix::DESCRIPTIONS;
use crate::{CheckPlan, Request, RequestError, SearchError, Searched, Session};

impl CheckPlan {
    /// Plans a check of another variant with this plan's options. Fails if no schedule of this plan could be replayed in that variant.
    pub(crate) fn compared(
        &self,
        file: &ModelFile,
        variant: &str,
    ) -> Result<CheckPlan, RequestError> {
        let request = Request::new(file, &self.overrides, &[]);
        let mut other = request.plan(Some(variant))?;
        if self.any_clients.is_some() {
            other = request.with_any_clients(other);
        }
        let error = |title: String, help: &str| {
            Err(SpecError::new(title)
                .in_file(&self.origin)
                .help([help])
                .into())
        };
        if self.checks_expectations() {
            return error(
                "--compare does not apply to a check of all variants".to_owned(),
                "use --variant to choose the variant that has the counterexample",
            );
        }
        let name = quoted(variant);
        // A model counts time either in real durations (`true`) or in ticks, and both must do the
        // same.
        match [self, &other].map(|it| it.model.program.timing.is_some()) {
            [true, false] => {
                return error(
                    format!(
                        "a counterexample with real durations cannot be replayed in variant \
                         {name}, which counts ticks"
                    ),
                    "give --compare a variant with `time.step`",
                );
            }
            [false, true] => {
                return error(
                    format!(
                        "a counterexample in ticks cannot be replayed in variant {name}, which \
                         has real durations"
                    ),
                    "give --compare a variant without `time.step`",
                );
            }
            _ => {}
        }
        let settings = |it: &CheckPlan| file.settings(it.variant.as_deref(), &it.overrides);
        let changes = settings(self)?.changes_to(&settings(&other)?);
        if changes
            .iter()
            .all(|it| DESCRIPTIONS.contains(&it.key.as_str()))
        {
            return error(
                format!("variant {name} does not differ from the configuration that is checked"),
                "--fencing, --set and --clients apply to both configurations; use --variant to \
                 choose the configuration that has the counterexample",
            );
        }
        Ok(other)
    }
}

/// Checks the variant for the properties that have a counterexample in `check`, with what is left of the limits.
pub fn check_compared(
    check: &Searched,
    mut variant: CheckPlan,
    session: &mut Session,
) -> Result<Searched, SearchError> {
    let found = check
        .properties()
        .filter(|it| it.verdict.counterexample().is_some());
    let applies = |id: &_| variant.model.why_inapplicable(*id).is_none();
    variant.properties = found.map(|it| it.id).filter(applies).collect();
    let variant = variant.metered(&check.plan.meter, Some(Purpose::Comparison));
    session.check_one(variant, None)
}
