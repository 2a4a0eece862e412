//! Finds the variant that a model's author gives as the fix for a violation, under the same faults.

use fencepost_loader::{Change, Model, Override, Settings, Variant, VariantKind, is_configurable};
use fencepost_semantics::property::PropertyId;

use super::{command, faults};
use crate::check::{CheckResult, Verdicts};

/// A variant that differs in more is another scenario.
const MAX_CHANGES: usize = 2;

pub(super) struct FixingVariant<'a> {
    variant: &'a Variant,
    changes: Vec<Change>,
    /// The properties that are violated with the changes, and that hold without them or concern the data.
    price: Vec<&'static str>,
}

impl<'a> FixingVariant<'a> {
    /// The nearest variant that expects all these properties to hold. A violation that the author does not expect has none.
    pub(super) fn of(check: &'a CheckResult, violated: &[PropertyId]) -> Option<FixingVariant<'a>> {
        let plan = &check.plan;
        let file = plan.file.as_ref().filter(|_| !violated.is_empty())?;
        let own = file
            .settings(plan.variant.as_deref(), &plan.overrides)
            .ok()?;
        let found = Verdicts::found(check);
        let variants = file
            .variants
            .iter()
            .filter_map(|it| Some((it, file.settings(Some(&it.name), &[]).ok()?)));
        let variants = Vec::from_iter(variants);
        let same = variants
            .iter()
            .find(|(_, it)| own.changes_to(it).is_empty());
        let stated = same.map(|(variant, settings)| Verdicts::expected(variant, settings));
        let is_stated_to_hold = |id| stated.as_ref().is_some_and(|it| it.holds(id) == Some(true));
        if violated.iter().any(|id| is_stated_to_hold(*id)) {
            return None;
        }
        // With `--property`, only the expectations tell what else holds now.
        let holds_now = |id| found.holds(id).unwrap_or_else(|| is_stated_to_hold(id));
        let candidate = |&(variant, ref settings): &(&'a Variant, Settings)| {
            let (expected, changes) = (
                Verdicts::expected(variant, settings),
                own.changes_to(settings),
            );
            let is_fix = variant.kind != Some(VariantKind::Historical)
                && violated.iter().all(|id| expected.holds(*id) == Some(true))
                && !expected.violated().any(|id| is_harm(id) && holds_now(id))
                && (1..=MAX_CHANGES).contains(&changes.len())
                && changes.iter().all(|it| is_repair(it, &own))
                && is_as_general(&file.model(Some(&variant.name), &[]).ok()?, &plan.model);
            let price = expected
                .violated()
                .filter(|id| holds_now(*id) || is_harm(*id));
            let price = price.map(PropertyId::name).collect();
            let rank = (
                is_hypothetical(variant),
                changes.len(),
                expected.violated().count(),
            );
            is_fix.then_some((
                FixingVariant {
                    variant,
                    changes,
                    price,
                },
                rank,
            ))
        };
        let candidates = variants.iter().filter_map(candidate);
        let (best, _) = candidates.min_by_key(|(it, rank)| (it.price.len(), *rank))?;
        Some(best)
    }

    pub(super) fn sentence(&self) -> String {
        format!(
            "The variant {} expects a proof under the same faults: {}",
            self.variant.name,
            self.options()
        )
    }

    /// "--set drift=1 (which violates work-done)".
    pub(super) fn options(&self) -> String {
        let option = |change: &Change| {
            let value = change
                .value
                .as_ref()
                .filter(|it| !it.contains(char::is_whitespace))?;
            Some(command::option(&Override::new(
                &change.key,
                value.trim_matches('"'),
            )))
        };
        let options: Option<Vec<_>> = self.changes.iter().map(option).collect();
        let mut text = options.map_or_else(
            || format!("--variant {}", self.variant.name),
            |it| it.join(" "),
        );
        if !self.price.is_empty() {
            text += &format!(" (which violates {})", self.price.join(", "));
        }
        if is_hypothetical(self.variant) {
            text += " (in no release)";
        }
        text
    }
}

fn is_harm(id: PropertyId) -> bool {
    id.built_in().is_some_and(|it| Model::HARM.contains(&it))
}

fn is_hypothetical(variant: &Variant) -> bool {
    variant.kind == Some(VariantKind::Hypothetical)
}

/// Whether it changes the system, and not its faults, its workload or the question.
fn is_repair(change: &Change, own: &Settings) -> bool {
    let key = change.key.as_str();
    let is_of_system = match key.split('.').next() {
        Some("time" | "property" | "fair-polling") => false,
        Some("client") => [".program", ".code"].iter().any(|it| key.ends_with(it)),
        _ => !change.is_of_faults(),
    };
    let mut fault_words = own
        .faults()
        .flat_map(|(_, value)| value.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c)));
    is_of_system && !fault_words.any(|it| it == key) && is_configurable(own, key)
}

/// Whether `other` has the clients and the faults of `own`, and no further bound.
fn is_as_general(other: &Model, own: &Model) -> bool {
    other.program.clients.len() == own.program.clients.len()
        && faults::allowed(&other.program) == faults::allowed(&own.program)
        && other.bounds().iter().all(|it| own.bounds().contains(it))
}
