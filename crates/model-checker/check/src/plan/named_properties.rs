//! Decides which of the properties named with `--property` apply to each model, when several models
//! are checked. A model skips a property that does not apply to it, and it is an error if all
//! models skip a property.

use fencepost_document::SpecError;
use fencepost_document::wording::did_you_mean;
use fencepost_loader::Properties;
use fencepost_semantics::property::PropertyId;

/// The configurations of one file.
pub(crate) struct Subjects {
    pub origin: String,
    pub configurations: Vec<Box<dyn Properties>>,
}

/// Returns, for each model, the named properties that apply to at least one of its configurations.
/// Adds a note for each property that a model skips.
///
/// # Errors
/// If a property applies to no model.
pub(crate) fn by_model(
    models: &[Subjects],
    named: &[PropertyId],
    notes: &mut Vec<String>,
) -> Result<Vec<Vec<PropertyId>>, SpecError> {
    let mut applicable = vec![Vec::new(); models.len()];
    for &id in named {
        let mut reasons = Vec::new();
        for (plans, applicable) in models.iter().zip(&mut applicable) {
            match why_inapplicable(plans, id) {
                Some(reason) => reasons.push(format!("{}: {reason}", plans.origin)),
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

/// Returns why the property does not apply to any configuration of one model, or `None` if it
/// applies to at least one.
fn why_inapplicable(plans: &Subjects, id: PropertyId) -> Option<String> {
    // `None` stands for a configuration to which the property applies, so collecting the reasons
    // gives `None` if there is such a configuration.
    let reasons =
        plans
            .configurations
            .iter()
            .map(|subject| match subject.check_known(id, &SpecError::new) {
                Ok(()) => subject.reason_to_skip(id),
                Err(_) => Some("the model does not declare it".to_owned()),
            });
    reasons.collect::<Option<Vec<_>>>()?.into_iter().next()
}

fn applies_to_none(models: &[Subjects], id: PropertyId) -> SpecError {
    let error = SpecError::new(format!(
        "`--property {id}` applies to none of the {} models",
        models.len()
    ));
    let declared = models
        .iter()
        .flat_map(|file| &file.configurations)
        .flat_map(|subject| subject.declared_names());
    let mut known: Vec<&str> = PropertyId::predefined().map(PropertyId::name).collect();
    known.extend(declared);
    let typo = did_you_mean(id.name(), &known).filter(|_| !known.contains(&id.name()));
    error.help([typo.unwrap_or("omit it, or name a model in which it can fail".into())])
}
