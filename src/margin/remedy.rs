//! `--tolerate`: settings that make one value of the key safe. Inequalities propose them, and ordinary checks decide.

use fencepost_language::document::duration;
use fencepost_language::program::timing::STEP_KEY;
use fencepost_loader::{Model, Override, Tunable, Variant, VariantKind};
use fencepost_search::Hints;
use fencepost_semantics::property::{Property, PropertyId};
use indexmap::IndexMap;

use super::inequality::{Inequality, PAUSE_KEY, Reason, Term};
use super::schedule::Schedule;
use super::{Margin, Plan, Target, Verdict};
use crate::check::{CheckPlan, CheckResult};

const SECOND: i64 = 1_000_000_000;

/// The most values that are checked for one parameter.
const ATTEMPTS: usize = 8;

/// After this many, each value is at least twice as far from the configured one as the last.
const SMALL_STEPS: usize = 4;

/// Further values are at most this many times shorter than the first, because short periods make large searches.
const MAX_REDUCTION: i64 = 3;

/// The answer to a [`Target`].
#[derive(Debug)]
pub(super) struct Remedies {
    pub(super) value: i64,
    /// The check of that value with the other settings as they are.
    pub(super) unchanged: CheckResult,
    /// The last value that was checked for each parameter.
    pub(super) attempts: Vec<Attempt>,
}

#[derive(Debug)]
pub(super) struct Attempt {
    pub(super) key: String,
    pub(super) value: i64,
    pub(super) check: CheckResult,
}

impl Attempt {
    /// As `--set` takes it.
    pub(super) fn setting(&self) -> String {
        format!("{}={}", self.key, duration::literal(self.value))
    }

    pub(super) fn is_proved(&self) -> bool {
        Verdict::reported(&self.check) == Verdict::Safe
    }
}

impl Remedies {
    pub(super) fn checks(&self) -> impl Iterator<Item = &CheckResult> {
        std::iter::once(&self.unchanged).chain(self.attempts.iter().map(|it| &it.check))
    }
}

impl Margin<'_> {
    /// Looks for a round value of each parameter with which the target is safe. The reports then list them.
    ///
    /// # Errors
    /// The first error of `search`, which checks one configuration.
    pub fn tolerate<E>(
        &mut self,
        target: Target,
        mut search: impl FnMut(CheckPlan) -> Result<CheckResult, E>,
    ) -> Result<(), E> {
        let mut search = |plan: CheckPlan| search(plan.refuting(Hints::default()));
        let (plan, value) = (&self.plan, target.value);
        let unchanged = search(target.check)?;
        let schedule = Schedule::of(plan, &unchanged);
        let own = schedule.as_ref().and_then(|it| it.reason(-1));
        let mut terms = IndexMap::<&str, (&Term, &Inequality)>::new();
        for reason in self.reason.iter().chain(&own) {
            if let (Reason::Timing(inequality), Verdict::Violated) =
                (reason, Verdict::of(&unchanged))
            {
                for term in &inequality.terms {
                    if let Some(key) = term.key.as_deref().filter(|it| plan.is_setting(it)) {
                        terms.entry(key).or_insert((term, inequality));
                    }
                }
            }
        }
        terms.sort_by_cached_key(|_, it| it.0.sign());
        let mut attempts = Vec::<Attempt>::new();
        for (key, (term, inequality)) in terms {
            let limit = inequality.solve(key, (&plan.tunable.key, value));
            attempts.extend(plan.adjust(
                &unchanged.plan.overrides,
                key,
                term,
                limit,
                &mut search,
            )?);
            if attempts.iter().any(|it| it.check.cut_off().is_some()) {
                break;
            }
        }
        self.remedies = Some(Remedies {
            value,
            unchanged,
            attempts,
        });
        Ok(())
    }

    /// A variant that expects a proof against harm to the data under unlimited pauses, if the key is the pause.
    pub(super) fn variant_for_any_pause(&self) -> Option<(&Variant, Property)> {
        let file = self.plan.file;
        let has_any_pause = |variant: &&Variant| {
            let settings = file.settings(Some(&variant.name), &[]);
            settings.is_ok_and(|it| it.faults().any(|it| it == ("adversary.pauses", "\"any\"")))
        };
        let variants = file.variants.iter().filter(|it| {
            self.plan.tunable.key == PAUSE_KEY && it.kind.is_none_or(VariantKind::is_available)
        });
        let variants = Vec::from_iter(variants.filter(has_any_pause));
        let mut properties = [Property::LostUpdate].into_iter().chain(Model::HARM);
        properties.find_map(|property| {
            let variant = variants.iter().find(|it| {
                let expected = it.expectations.get(&PropertyId::from(property));
                expected.is_some_and(|it| it.word.starts_with("proved"))
            });
            Some((*variant?, property))
        })
    }
}

impl Plan<'_> {
    /// Whether a key belongs to the system, and not to its environment.
    fn is_setting(&self, key: &str) -> bool {
        let is_fault = matches!(
            key.split_once('.'),
            Some(("adversary" | "network" | "clock", _))
        );
        !is_fault && key != STEP_KEY && key != self.tunable.key
    }

    /// Moves a parameter past a limit, and past that of each further counterexample. Returns the last check.
    fn adjust<E>(
        &self,
        overrides: &[Override],
        key: &str,
        term: &Term,
        mut limit: Option<i64>,
        search: &mut impl FnMut(CheckPlan) -> Result<CheckResult, E>,
    ) -> Result<Option<Attempt>, E> {
        let Ok(tunable) = Tunable::new(self.file, self.variant, overrides, key) else {
            return Ok(None);
        };
        let (direction, mut value, mut last) = (-term.sign(), term.value, None);
        let mut first = None;
        for number in 0..ATTEMPTS {
            let least = match number < SMALL_STEPS {
                true => value,
                false => (2 * value - term.value).max(value / 2),
            };
            let further = limit.map(|it| (it * direction).max(least * direction) * direction);
            let Some(next) = further.and_then(|it| round_beyond(it, direction, term.unit)) else {
                break;
            };
            if next < *first.get_or_insert(next) / MAX_REDUCTION {
                break;
            }
            value = next;
            let Ok(plan) = self.check_of_all(&tunable.overrides(value)) else {
                break;
            };
            let check = search(plan)?;
            limit = Schedule::of(self, &check).and_then(|it| it.last_value(key, direction));
            last = Some(Attempt {
                key: key.to_owned(),
                value,
                check,
            });
        }
        Ok(last)
    }
}

/// The nearest positive duration beyond a limit that has two significant digits, and whole seconds from 1 s on.
fn round_beyond(limit: i64, direction: i64, unit: i64) -> Option<i64> {
    let first = duration::checked(limit.checked_add(direction)?).ok()?;
    let digits = 10_i64.pow(first.checked_ilog10()?.saturating_sub(1));
    let unit = digits
        .max(unit)
        .max(if first >= SECOND { SECOND } else { 1 });
    let value = first + direction * (-direction * first).rem_euclid(unit);
    (value > 0).then_some(value)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_value_is_strictly_beyond_the_limit() {
        for (limit, below, above) in [
            ("43.03s", "43s", "44s"),
            ("1s", "990ms", "2s"),
            ("141s", "140s", "150s"),
        ] {
            let limit = duration::parse(limit).unwrap();
            let rounded = [-1, 1].map(|it| duration::literal(round_beyond(limit, it, 1).unwrap()));
            assert_eq!(rounded, [below, above]);
        }
        assert_eq!(round_beyond(-SECOND, -1, 1), None);
        assert_eq!(round_beyond(SECOND, -1, SECOND), None);
    }
}
