//! Takes candidates for a fix from the variants of a model, and applies them to the user's configuration.
//!
//! A model file lists *variants*: named sets of settings, each with the verdicts that it expects. If the user's check finds a
//! violation that some variant does not expect, the settings in which that variant differs may be a fix. This file only
//! proposes such settings. Each proposal is checked by a search before a report suggests it.
//!
//! - A *source* is a variant that does not expect the violation.
//! - A *change* is one setting in which a variant differs from the user's configuration.
//! - A *candidate* is the user's configuration with some of a source's changes.
//! - The *price* of a fix is the set of properties that are violated with the fix, but not without it.
//! - A *hypothetical* variant describes a repair or a defect that no release of the real system has.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_document::collections::OrderBy;
use fencepost_loader::{
    CLIENT_COUNT, Change, FENCING, ModelFile, Override, STORAGE, Settings, Variant, VariantKind,
};
use fencepost_semantics::property::PropertyId;
use indexmap::IndexSet;

use super::effect::{Assessments, Goal};
use super::expected::Verdicts;
use crate::advice::results::Candidate;
use crate::plan::arguments::fencing_rules;
use crate::plan::faults;
use crate::verdict::assessment::Assessment;
use crate::{CheckPlan, Decided, Request};

/// The most changes that a candidate may have. A variant that differs in more settings describes another scenario, and not a fix.
const MAX_CHANGES: usize = 3;

/// The most sources that are tried. Even a small search has to build its model, so only the nearest variants are tried.
const MAX_SOURCES: usize = 6;

/// The keys that only describe a model.
pub(crate) const DESCRIPTIONS: [&str; 4] = ["name", "summary", "source", "bounds"];

/// A variant that does not expect the violation.
pub(super) struct Source<'a> {
    variant: &'a Variant,
    /// The settings of the system in which the variant differs from the user's configuration. Faults and workload are left out.
    changes: Vec<Change>,
    /// The settings that the variant itself states, which are its differences from the file without a variant.
    stated: Vec<Change>,
    /// Whether `check` may suggest the variant's changes. The variant must change a real setting, and must not expect a new
    /// violation that rules out a fix. In a check of all variants, it must also have the same faults.
    is_eligible: bool,
}

/// How far a source is from the user's configuration. The source with the lowest rank is tried first.
///
/// The derived order compares the fields from top to bottom, so the order of the fields is their priority.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
struct Rank {
    /// The number of settings of faults in which the variant differs.
    fault_changes: usize,
    /// The number of differences that cannot be part of a fix, such as differences in faults and workload.
    scenario_changes: usize,
    /// Whether the variant's changes to the system only undo the user's own options.
    only_undoes_options: bool,
    /// The number of violations that the variant expects, and that the user's check has not found.
    new_violations: usize,
    is_hypothetical: bool,
    /// The number of all violations that the variant expects.
    expected_violations: usize,
    /// The number of changes to the system, which make up the fix.
    system_changes: usize,
}

/// The user's configuration, whose check has found a violation, and its differences from each variant of the model.
pub(super) struct Configuration<'a> {
    pub check: &'a Decided,
    pub goal: Goal<'a>,
    pub assessments: Assessments,
    pub settings: Settings,
    file: &'a ModelFile,
    /// Each variant with its settings, and the changes that lead to them.
    variants: Vec<(&'a Variant, Arc<Settings>, Vec<Change>)>,
}

/// The settings of each variant of a file, computed once for all its configurations.
pub(super) type VariantSettings = OnceCell<Vec<Option<Arc<Settings>>>>;

impl<'a> Configuration<'a> {
    pub(super) fn of(
        check: &'a Decided,
        file: &'a ModelFile,
        violated: &[PropertyId],
        known: &VariantSettings,
    ) -> Option<Self> {
        let plan = &check.plan;
        let own = file.settings(plan.variant.as_deref(), &plan.overrides);
        let own = own.ok()?;
        let settings = |it: &Variant| file.settings(Some(&it.name), &[]).ok().map(Arc::new);
        let known = known.get_or_init(|| file.variants.iter().map(settings).collect());
        let variants = file
            .variants
            .iter()
            .zip(known)
            .filter_map(|(variant, settings)| {
                let settings = settings.clone()?;
                let mut changes = own.changes_to(&settings);
                changes.retain(|it| !DESCRIPTIONS.contains(&it.key.as_str()));
                Some((variant, settings, changes))
            });
        Some(Configuration {
            check,
            goal: Goal::new(&plan.model, violated),
            assessments: Assessments::of(check),
            file,
            variants: variants.collect(),
            settings: own,
        })
    }

    /// Returns the variants that do not expect the violation, in the order of their `Rank`. The expectations of the variants only
    /// select and order the sources, and prove nothing about the user's configuration.
    fn sources(&self) -> Vec<Source<'a>> {
        let without_options = |variant| self.file.settings(variant, &[]).unwrap_or_default();
        let base = without_options(None);
        let undoing = self
            .settings
            .changes_to(&without_options(self.check.plan.variant.as_deref()));
        let mut sources = Vec::new();
        // The variants describe the model's own store, so they say nothing about a check with `--storage`.
        if self.check.plan.model.storage.is_some() {
            return Vec::new();
        }
        for (variant, settings, all) in &self.variants {
            if variant.kind == Some(VariantKind::Historical)
                || self.expects_violation(variant, settings)
            {
                continue;
            }
            let is_repair = |it: &&Change| {
                is_of_system(&it.key, &self.settings) && !is_used_by_faults(&it.key, settings)
            };
            let changes = Vec::from_iter(all.iter().filter(is_repair).cloned());
            let scenario_changes = all.len() - changes.len();
            let expected = Verdicts::expected(variant, settings);
            let is_new = |id: &PropertyId| self.assessments.get(*id) != Assessment::Violated;
            let is_ruled_out =
                |id| self.goal.forbids(id) && self.assessments.get(id) == Assessment::Holds;
            let is_eligible = !changes.is_empty()
                && !expected.violated().any(is_ruled_out)
                && (scenario_changes == 0 || !self.check.plan.checks_expectations());
            let rank = Rank {
                fault_changes: all.iter().filter(|it| it.is_of_faults()).count(),
                scenario_changes,
                only_undoes_options: changes.iter().all(|it| undoing.contains(it)),
                new_violations: expected.violated().filter(is_new).count(),
                is_hypothetical: is_hypothetical(variant),
                expected_violations: expected.violated().count(),
                system_changes: changes.len(),
            };
            let stated = base.changes_to(settings);
            sources.push((
                rank,
                Source {
                    variant,
                    changes,
                    stated,
                    is_eligible,
                },
            ));
        }
        sources.order_by(|(rank, _)| *rank);
        sources.into_iter().map(|(_, it)| it).collect()
    }

    /// Returns the best sources that `check` may suggest. Of several sources with the same changes, only the first is kept.
    pub(super) fn nearest_sources(&self) -> Vec<Source<'a>> {
        let (sources, mut seen) = (self.sources().into_iter(), BTreeSet::new());
        let distinct = sources.filter(|it| it.is_eligible && seen.insert(it.changes.clone()));
        distinct.take(MAX_SOURCES).collect()
    }

    /// The flags and choices with which variants of the real system survive pauses of any length.
    pub(super) fn defences_against_pauses(&self) -> Vec<Change> {
        let (described, mut changes) = (self.check.plan.described(), Vec::new());
        let is_switch = |key: &str| {
            key == FENCING
                || described
                    .iter()
                    .any(|known| known.key == key && !known.choices.is_empty())
        };
        for source in self.sources() {
            let model = self.file.model(Some(&source.variant.name), &[]);
            if !is_hypothetical(source.variant)
                && model.is_ok_and(|model| model.program.has_unlimited_pauses())
            {
                let stated = source
                    .changes
                    .into_iter()
                    .filter(|change| source.stated.contains(change));
                changes.extend(stated.filter(|change| is_switch(&change.key)));
            }
        }
        changes.order_by(|change| self.variants_failing_with(std::slice::from_ref(change)));
        changes
    }

    fn expects_violation(&self, variant: &Variant, settings: &Settings) -> bool {
        let expected = Verdicts::expected(variant, settings);
        let mut needed = self.goal.needed();
        needed.any(|id| expected.holds(id) == Some(false))
    }

    /// Counts the variants that have all these changes, and still expect the violation. The more there are, the less likely it is
    /// that the changes are a fix.
    fn variants_failing_with(&self, changes: &[Change]) -> usize {
        let failing = self.variants.iter().filter(|(variant, settings, all)| {
            changes.iter().all(|it| all.contains(it)) && self.expects_violation(variant, settings)
        });
        failing.count()
    }

    /// Returns up to two candidates from a source. The first has only as many of the source's stated changes as are needed to
    /// distinguish the source from the variants that expect the violation. The second has all of the source's changes.
    pub(super) fn candidates(&self, source: &Source) -> Vec<Candidate> {
        let mut changes = source.changes.clone();
        changes.order_by(|it| self.variants_failing_with(std::slice::from_ref(it)));
        let whole = self
            .changed(&changes)
            .or_else(|| self.with_variant(source.variant, &changes))
            .or_else(|| {
                // Some changes do not fit this configuration, such as a number of ticks among real durations. The changes that
                // only restore a value of the file belong with them, so they are dropped too.
                let fits = |it: &Change| self.changed(std::slice::from_ref(it)).is_some();
                changes.retain(|it| source.stated.contains(it) && fits(it));
                self.changed(&changes)
            });
        let all = changes.len();
        // A change that the variant does not state only restores a value of the file.
        changes.retain(|it| source.stated.contains(it));
        let count = (1..changes.len()).find(|it| self.variants_failing_with(&changes[..*it]) == 0);
        changes.truncate(count.unwrap_or(all));
        let part = (changes.len() < all)
            .then(|| self.changed(&changes))
            .flatten();
        part.into_iter().chain(whole).collect()
    }

    /// Returns the user's configuration with these changes as further options, in the order in which the command line applies them.
    pub(super) fn changed(&self, changes: &[Change]) -> Option<Candidate> {
        let plan = &self.check.plan;
        let options = changes.iter().map(|it| self.option(it));
        let options: Vec<_> = options.collect::<Option<_>>()?;
        let overrides = with_options(&plan.overrides, &options);
        self.candidate(plan.variant.as_deref(), &overrides, options, changes)
    }

    /// The user's own command with the candidate's arguments, and only the properties that can fail it.
    pub(super) fn command_with(&self, candidate: &Candidate) -> Option<CheckPlan> {
        let (asked, variant) = (
            &self.check.as_asked().plan,
            candidate.plan.variant.as_deref(),
        );
        let overrides = with_options(&asked.overrides, &candidate.options);
        let request = Request::new(self.file, &overrides, asked.named_properties());
        let mut plan = request.with_any_clients(request.plan(variant).ok()?);
        plan.settings = self.file.settings(variant, &overrides).ok()?;
        (plan.file, plan.denies_warnings) = (asked.file.clone(), asked.denies_warnings);
        plan.accept(&[&asked.accepted[..], &candidate.plan.accepted].concat());
        Some(plan.narrowed())
    }

    /// Returns the likely price of a source's fix: the violations that the source expects, and that the check has not found.
    pub(super) fn expected_price(&self, source: &Source) -> Vec<PropertyId> {
        let expected = Verdicts::expected(source.variant, &self.settings);
        let is_new = |id: &PropertyId| self.assessments.get(*id) != Assessment::Violated;
        expected.violated().filter(is_new).collect()
    }

    /// Makes the candidate accept each violation in `price` whose property the source does not require. Otherwise these violations
    /// would fail the check of the fix.
    pub(super) fn accept_price(
        &self,
        source: &Source,
        price: &[PropertyId],
        candidate: &mut Candidate,
    ) {
        // `--property` requires only what it names, and excludes `--accept`.
        if self.check.plan.asked_by_name {
            return;
        }
        let Ok(model) = self.file.model(Some(&source.variant.name), &[]) else {
            return;
        };
        let plan = Arc::make_mut(&mut candidate.plan);
        for &id in price {
            if plan.model.requires(id) && !model.requires(id) {
                plan.accept(&[id]);
            }
        }
    }

    /// Returns the candidate that combines the user's options with another variant, if that makes exactly these changes.
    fn with_variant(&self, variant: &Variant, changes: &[Change]) -> Option<Candidate> {
        let overrides = &self.check.plan.overrides;
        let candidate = self.candidate(Some(&variant.name), overrides, Vec::new(), changes)?;
        let made = self.settings.changes_to(&candidate.plan.settings);
        let is_exact = made.len() == changes.len() && made.iter().all(|it| changes.contains(it));
        is_exact.then_some(candidate)
    }

    /// Plans the check of a candidate. Returns `None` unless the candidate's model is valid, has the user's clients and faults,
    /// and has no further bound or warning.
    fn candidate(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
        options: Vec<Override>,
        changes: &[Change],
    ) -> Option<Candidate> {
        if !(1..=MAX_CHANGES).contains(&changes.len()) {
            return None;
        }
        let request = Request::new(self.file, overrides, &[]);
        let mut plan = request.with_any_clients(request.plan(variant).ok()?);
        let (own, model) = (&self.check.plan, &plan.model);
        let is_comparable = model.program.clients.len() == own.model.program.clients.len()
            && plan.any_clients.is_some() == own.any_clients.is_some()
            && faults::allowed(&model.program) == faults::allowed(&own.model.program)
            && model
                .bounds()
                .iter()
                .all(|it| own.model.bounds().contains(it))
            && model.omissions_beyond(&own.model).next().is_none()
            && model.warnings().len() <= own.model.warnings().len();
        if !is_comparable {
            return None;
        }
        let asked = own.properties.iter().copied();
        let asked = asked.filter(|id| model.why_inapplicable(*id).is_none());
        let all = IndexSet::<_>::from_iter(plan.properties.iter().copied().chain(asked));
        plan.properties = all.into_iter().collect();
        plan.settings = self.file.settings(variant, overrides).ok()?;
        let is_unreleased = |change: &Change| {
            let mut sources = self
                .variants
                .iter()
                .filter(|(.., all)| all.contains(change))
                .peekable();
            sources.peek().is_some() && sources.all(|(variant, ..)| is_hypothetical(variant))
        };
        Some(Candidate {
            plan: Arc::new(plan),
            options,
            changes: changes.to_vec(),
            is_hypothetical: changes.iter().any(is_unreleased),
        })
    }

    /// Returns the option that a user would type for the change. Returns `None` if the change removes a key, which no option can
    /// do, or if its value has several lines of code.
    fn option(&self, change: &Change) -> Option<Override> {
        let (key, value) = (&change.key, change.value.as_ref()?);
        let option = Override::parse(&format!("{key}={value}")).ok()?;
        let Some(text) = option.entry().node.text() else {
            return Some(option);
        };
        if text.contains('\n') {
            return None;
        }
        let (plan, rule) = (&self.check.plan, Override::new(FENCING, text));
        let with = |it: &Override| {
            let overrides = [&plan.overrides, std::slice::from_ref(it)].concat();
            self.file.settings(plan.variant.as_deref(), &overrides).ok()
        };
        // The user's `--set` would take precedence over `--fencing`.
        if fencing_rules().contains(text)
            && plan.overrides.iter().all(|it| it.key() != key)
            && with(&rule) == with(&option)
        {
            return Some(rule);
        }
        let bare = Override::parse(&format!("{key}={text}")).ok();
        let bare = bare.filter(|it| it.entry().node.text() == Some(text));
        Some(bare.unwrap_or(option))
    }
}

/// Adds further options to the overrides, and sorts all of them in the order in which the command line applies them.
fn with_options(overrides: &[Override], options: &[Override]) -> Vec<Override> {
    let mut all = overrides.to_vec();
    all.retain(|own| options.iter().all(|option| option.key() != own.key()));
    all.extend_from_slice(options);
    // `false` sorts first, so the order is `--storage`, `--fencing`, all other options, and the number of clients.
    all.order_by(|option| {
        let key = option.key();
        (key != STORAGE, key != FENCING, key == CLIENT_COUNT)
    });
    all
}

/// The variants whose settings may remove a violation, and that a user of the real system can run. The nearest are first.
pub fn promising_variants<'a>(
    check: &'a Decided,
    file: &'a ModelFile,
    violated: &[PropertyId],
) -> Vec<&'a Variant> {
    let own = Configuration::of(check, file, violated, &OnceCell::new());
    let variants = own
        .iter()
        .flat_map(Configuration::sources)
        .map(|it| it.variant);
    variants.filter(|it| !is_hypothetical(it)).collect()
}

fn is_hypothetical(variant: &Variant) -> bool {
    variant.kind == Some(VariantKind::Hypothetical)
}

/// Whether the key is a setting of the system, and not of its faults, its workload or the question.
pub(super) fn is_of_system(key: &str, own: &Settings) -> bool {
    let is_of_system = match key.split('.').next() {
        Some("adversary" | "network" | "clock" | "time" | "property" | "fair-polling") => false,
        Some("client") => [".program", ".code"].iter().any(|it| key.ends_with(it)),
        _ => true,
    };
    is_of_system && !is_used_by_faults(key, own) && own.is_configurable(key)
}

fn is_used_by_faults(key: &str, settings: &Settings) -> bool {
    let mut words = settings
        .faults()
        .flat_map(|(_, value)| value.split(|c: char| !c.is_alphanumeric() && !"-_".contains(c)));
    words.any(|it| it == key)
}
