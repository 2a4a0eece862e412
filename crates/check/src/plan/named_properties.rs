//! `--property` on several models: finds the named properties that apply to each.

use fencepost_document::SpecError;
use fencepost_document::wording::did_you_mean;
use fencepost_semantics::property::PropertyId;

use crate::plan::check_plan::CheckPlan;

/// The named properties that apply to each model, which is given by its configurations. Adds a note for each other one.
///
/// # Errors
/// If a property applies to no model.
pub(crate) fn by_model(
    models: &[Vec<CheckPlan>],
    named: &[PropertyId],
    notes: &mut Vec<String>,
) -> Result<Vec<Vec<PropertyId>>, SpecError> {
    let mut applicable = vec![Vec::new(); models.len()];
    for &id in named {
        let mut reasons = Vec::new();
        for (plans, applicable) in models.iter().zip(&mut applicable) {
            match why_inapplicable(plans, id) {
                Some(reason) => reasons.push(format!("{}: {reason}", plans[0].origin)),
                None => applicable.push(id),
            }
        }
        if reasons.len() == models.len() {
            return Err(reasons
                .into_iter()
                .fold(applies_to_none(models, id), SpecError::note));
        }
        notes.extend(reasons.iter().map(|it| format!("skipped {id} in {it}")));
    }
    Ok(applicable)
}

/// Why the property applies to none of the configurations of one model, if so.
fn why_inapplicable(plans: &[CheckPlan], id: PropertyId) -> Option<String> {
    let reasons = plans
        .iter()
        .map(|it| match it.model.check_name(id, SpecError::new) {
            Ok(()) => it.model.why_inapplicable(id),
            Err(_) => Some("the model does not declare it".to_owned()),
        });
    reasons.collect::<Option<Vec<_>>>()?.into_iter().next()
}

fn applies_to_none(models: &[Vec<CheckPlan>], id: PropertyId) -> SpecError {
    let error = SpecError::new(format!(
        "`--property {id}` applies to none of the {} models",
        models.len()
    ));
    let programs = models.iter().flatten().map(|it| &it.model.program);
    let declared = programs.flat_map(|it| PropertyId::stated_in(it));
    let known = Vec::from_iter(
        PropertyId::predefined()
            .chain(declared)
            .map(PropertyId::name),
    );
    let typo = did_you_mean(id.name(), &known).filter(|_| !known.contains(&id.name()));
    error.help([typo.unwrap_or("omit it, or name a model in which it can fail".into())])
}
