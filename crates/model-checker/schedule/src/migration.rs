//! Lets a `path` from an earlier release run in a built-in model that has gained a choice since.
//!
//! A path numbers the choices of a step, so a new one changes what its entries mean. Such a choice has a parameter that
//! removes it again. The run is then still an execution of today's model.

use fencepost_language::settings::Override;
use fencepost_loader::ModelFile;
use fencepost_loader::origin::is_built_in;

/// Each removes a new choice from the model that has this parameter.
const WITHOUT_ADDED_CHOICES: [&str; 1] = ["shutdown=false"];

/// The settings to try. A model rejects those of other models.
pub(super) fn without_added_choices(model: &ModelFile) -> impl Iterator<Item = Override> {
    (WITHOUT_ADDED_CHOICES.into_iter())
        .filter(|_| is_built_in(&model.origin))
        .filter_map(|setting| Override::parse(setting).ok())
}
