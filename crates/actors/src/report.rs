//! Runs the search of a system of actors, and turns its findings into a `Report` with one verdict for each property.
//!
//! The *plan* is the system together with its properties and limits. *Evidence* is what an execution shows about a property: that it
//! held, that it was violated, or that the execution cannot be judged. An *obstacle* is anything that prevents a proof, such as a limit
//! that stopped the search. A *tolerated* violation is reported, but does not fail the check.

use std::fmt;

use fencepost_escape::printable;

use crate::error::Error;
use crate::event::Kind;
use crate::output::timeline::{Detail, Timeline};
use crate::output::wording::count;
use crate::output::{assumptions, cause};
use crate::plan::{PANIC, Plan, Property};
use crate::search::findings::Findings;
use crate::search::pass::{OnViolation, search};
use crate::semantics::failure::Failure;
use crate::semantics::property::{BuiltIn, Evidence};
use crate::semantics::step::Path;

/// The result for one property.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
#[non_exhaustive]
pub enum Verdict {
    /// The property holds in every execution of any length, within the bounds and assumptions that the report prints. For a
    /// `sometimes` condition, an execution reaches the condition.
    Proved,
    /// There is a counterexample, or no execution reaches a `sometimes` condition. This fails a check, unless it is
    /// [tolerated](Report::exit_code).
    Violated,
    /// The events that the property is about happen too rarely to violate it, so the result says nothing about the system. A
    /// check with this verdict cannot pass.
    Vacuous,
    /// Something prevented a proof, such as a limit. The report names it.
    Unknown,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(match self {
            Verdict::Proved => "proved within bounds",
            Verdict::Violated => "violated",
            Verdict::Vacuous => "vacuous",
            Verdict::Unknown => "unknown",
        })
    }
}

/// The verdicts of [`System::check`](crate::System::check).
///
/// It prints with its counterexamples, bounds and assumptions, and so does a failed assertion. That text is for people,
/// and can change in any release. A panic in an actor is a violation of the further property `panic`.
#[derive(Clone, Debug)]
#[must_use = "a violation fails a test only through an assertion, such as `assert_passed`"]
pub struct Report {
    pub(crate) entries: Vec<Entry>,
    pub(crate) assumptions: String,
    states: usize,
}

#[derive(Clone, Debug)]
pub(crate) struct Entry {
    pub(crate) name: String,
    pub(crate) verdict: Verdict,
    /// `None` for a property that the user has defined, and for a panic.
    pub(crate) built_in: Option<BuiltIn>,
    /// Whether the property is violated, but does not fail the check.
    pub(crate) is_tolerated: bool,
    /// Whether the verdict is unknown because the search stopped soon after a counterexample to another property.
    pub(crate) is_cut_short: bool,
    /// The verdict with its reason.
    pub(crate) summary: String,
    /// The counterexample, the example, or the execution that prevents a proof.
    pub(crate) execution: Option<Execution>,
}

/// The heading of an execution that fails the check.
pub(crate) const COUNTEREXAMPLE: &str = "A counterexample to";

impl Entry {
    /// `shows_harm` says whether a checked property of the data would reveal any damage that overlapping holders cause. A violation can
    /// be tolerated only in that case.
    fn new(
        plan: &Plan,
        findings: &Findings,
        name: &str,
        (verdict, reason, path): &Decision<'_>,
        shows_harm: bool,
    ) -> Self {
        let violated = (*verdict == Verdict::Violated).then_some(name);
        let is_tolerated = violated.is_some() && shows_harm && plan.may_tolerate(name);
        let word = if is_tolerated {
            "tolerated".to_owned()
        } else {
            verdict.to_string()
        };
        Entry {
            name: name.to_owned(),
            verdict: *verdict,
            built_in: BuiltIn::ALL
                .into_iter()
                .find(|property| property.name() == name && plan.checks(*property)),
            is_tolerated,
            is_cut_short: findings.has_stopped_after_failure
                && *verdict == Verdict::Unknown
                && path.is_none(),
            summary: format!("{word}: {}", printable(reason)),
            execution: path.map(|path| Execution::new(plan, path, violated, Detail::Steps)),
        }
    }

    pub(crate) fn passes(&self) -> bool {
        self.verdict == Verdict::Proved || self.is_tolerated
    }

    pub(crate) fn heading(&self) -> &'static str {
        match self.verdict {
            _ if self.is_tolerated => "An execution with the tolerated",
            Verdict::Violated => COUNTEREXAMPLE,
            _ => "What prevents a proof of",
        }
    }
}

#[derive(Clone, Debug)]
pub(crate) struct Execution {
    steps: usize,
    detail: Detail,
    pub(crate) timeline: String,
    /// The cause and the fix, if it is a counterexample.
    explanation: String,
}

impl Execution {
    pub(crate) fn new(plan: &Plan, path: &Path, violated: Option<&str>, detail: Detail) -> Self {
        let timeline = Timeline::with_detail(plan, path, detail);
        Execution {
            steps: path.len() - 1,
            detail,
            timeline: timeline.to_string(),
            explanation: violated
                .and_then(|name| cause::explain(&timeline, name))
                .map_or(String::new(), |fields| format!("\n{fields}")),
        }
    }

    pub(crate) fn with_heading(&self, heading: &str, names: &[&str]) -> String {
        let (names, steps) = (printable(&names.join(", ")), count(self.steps, "step"));
        let hint = match self.detail {
            Detail::Steps => "",
            Detail::Events => "; --verbose shows them all",
        };
        format!(
            "{heading} {names} ({steps}{hint}):\n{}{}\n",
            self.timeline, self.explanation
        )
    }
}

/// For each entry of a report, the path of its execution, if any. Paths contain the user's values, which a report must not hold.
pub(crate) type Paths = Vec<Option<Path>>;

impl Report {
    /// Searches the system and decides the verdicts. The search starts again with a changed plan if clock drift needs a shorter tick,
    /// or if the messages must carry more information (a `Need`). Built-in properties whose events never happen are removed from the
    /// plan.
    pub(crate) fn check(
        plan: &mut Plan,
        on_violation: OnViolation,
    ) -> Result<(Self, Paths), Error> {
        plan.validate()?;
        plan.machine.settings.needs.get_or_insert_default();
        let findings = search(plan, on_violation);
        let mut decisions = Vec::new();
        match &findings.confirmed.failure {
            Some((Failure::DriftNeedsShorterTick, _)) => {
                plan.shorten_tick()?;
                return Self::check(plan, on_violation);
            }
            Some((Failure::Needs(need), _)) => {
                plan.machine
                    .settings
                    .needs
                    .get_or_insert_default()
                    .push(*need);
                return Self::check(plan, on_violation);
            }
            Some((Failure::Invalid(message), path)) => {
                return Err(Error(format!(
                    "{message}\n\n{}",
                    Timeline::replay(plan, path)
                )));
            }
            Some((Failure::Panic(message), path)) => {
                decisions.push((
                    PANIC.to_owned(),
                    (Verdict::Violated, message.clone(), Some(path)),
                ));
            }
            None if findings.is_complete && findings.states == 0 => {
                return Err(Error(
                    "the actors start outside the boundary; widen it".to_owned(),
                ));
            }
            None => {}
        }
        let has_failed = findings.confirmed.has_violation(plan);
        let mut unchecked = Vec::new();
        for (index, property) in plan.checked().enumerate() {
            // The events may lie beyond an obstacle, so a check cannot pass without them.
            let is_settled = || has_failed || obstacle(plan, &findings, index).is_none();
            if let Property::BuiltIn(built_in) = property
                && plan.is_unasked(property)
                && is_settled()
            {
                unchecked.push(*built_in);
            } else {
                let decision = decide(plan, &findings, index, property);
                decisions.push((property.name().to_owned(), decision));
            }
        }
        plan.properties
            .retain(|property| !unchecked.iter().any(|built_in| property.is(*built_in)));
        if let (None, Some(first)) = (decisions.first(), unchecked.first()) {
            return Err(Error(format!(
                "there is no property to check, since no step had an `Event::{}`; correct the \
                 `events`, `skip` less, or add an `invariant`",
                first.event()
            )));
        }
        if plan.has_own_belief_overlap() && plan.machine.handlers.has_event(Kind::is_work) {
            return Err(Error(
                "the name \"belief-overlap\" is taken; rename the property".to_owned(),
            ));
        }
        let shows_harm = plan.shows_harm(|harm| {
            let (_, (verdict, ..)) = decisions.iter().find(|(name, _)| *name == harm.name())?;
            Some(*verdict)
        });
        let entries = decisions.iter().map(|(name, decision @ (.., path))| {
            (
                Entry::new(plan, &findings, name, decision, shows_harm),
                path.cloned(),
            )
        });
        let (entries, paths): (Vec<_>, _) = entries.unzip();
        let report = Report {
            entries,
            assumptions: assumptions::describe(plan, &unchecked),
            states: findings.states,
        };
        if plan.tests_for_real_clock && (findings.is_complete || report.has(Verdict::Proved)) {
            plan.machine
                .handlers
                .require_no_real_clock(&plan.machine.settings)
                .map_err(Error)?;
        }
        Ok((report, paths))
    }

    /// The verdict on a property, or `None` if it was not checked.
    pub fn verdict(&self, property: &str) -> Option<Verdict> {
        self.verdicts().find(|it| it.0 == property).map(|it| it.1)
    }

    /// Each checked property with its verdict.
    pub fn verdicts(&self) -> impl Iterator<Item = (&str, Verdict)> {
        self.entries.iter().map(|it| (it.name.as_str(), it.verdict))
    }

    /// The number of states that the search visited. Each stands for a range of times.
    pub fn states(&self) -> usize {
        self.states
    }

    /// 1 if a property is violated, or else 3 if one is vacuous or unknown, or else 0.
    ///
    /// A violation of `belief-overlap` is *tolerated*, and does not count, if another property would show its harm:
    /// `lost-update`, or `stale-overwrite` with a resource that refuses some write. A fence is there to make it harmless.
    /// To require it, use [`assert_proved`](Self::assert_proved), or `--property`.
    pub fn exit_code(&self) -> u8 {
        if self.entries.iter().all(Entry::passes) {
            0
        } else if self.has(Verdict::Violated) {
            1
        } else {
            3
        }
    }

    /// Panics unless every checked property is proved, or its violation is [tolerated](Self::exit_code).
    #[track_caller]
    pub fn assert_passed(&self) {
        assert!(
            self.exit_code() == 0,
            "not every property is proved\n\n{self}"
        );
    }

    /// Panics unless the property is proved.
    #[track_caller]
    pub fn assert_proved(&self, property: &str) {
        self.assert_verdict(property, Verdict::Proved);
    }

    /// Panics unless the property is violated.
    #[track_caller]
    pub fn assert_violated(&self, property: &str) {
        self.assert_verdict(property, Verdict::Violated);
    }

    #[track_caller]
    fn assert_verdict(&self, property: &str, expected: Verdict) {
        let Some(found) = self.verdict(property) else {
            panic!("{property:?} was not checked\n\n{self}");
        };
        assert!(
            found == expected,
            "{property:?} is {found}, but should be {expected}\n\n{self}"
        );
    }

    /// Whether any property has this verdict. A tolerated violation does not count.
    pub(crate) fn has(&self, verdict: Verdict) -> bool {
        self.entries
            .iter()
            .any(|entry| entry.verdict == verdict && !entry.is_tolerated)
    }
}

/// A verdict, its reason, and the execution that shows it.
type Decision<'a> = (Verdict, String, Option<&'a Path>);

/// Decides the verdict on the checked property at `index`. No other code decides that a property is proved.
fn decide<'a>(
    plan: &Plan,
    findings: &'a Findings,
    index: usize,
    property: &Property,
) -> Decision<'a> {
    let is_sometimes = matches!(property, Property::Sometimes(_));
    match (
        &findings.confirmed.evidence[index],
        obstacle(plan, findings, index),
    ) {
        (Some((Evidence::Violated, path)), _) => {
            (Verdict::Violated, property.violation(), Some(path))
        }
        (Some((Evidence::Unclear(reason), path)), _) => {
            (Verdict::Unknown, (*reason).to_owned(), Some(path))
        }
        (Some((Evidence::Held, path)), _) if is_sometimes => {
            let reason = format!("reached in {}", count(path.len() - 1, "step"));
            (Verdict::Proved, reason, Some(path))
        }
        (_, Some((reason, path))) => (Verdict::Unknown, reason, path),
        (Some((Evidence::Held, _)), None) => (Verdict::Proved, "never violated".to_owned(), None),
        (None, None) if is_sometimes => (Verdict::Violated, property.violation(), None),
        (None, None) => (Verdict::Vacuous, property.vacuity().to_owned(), None),
    }
}

/// Returns the reason why the search cannot prove the property, with an execution that shows the reason if there is such an execution.
/// Returns `None` if nothing prevents a proof.
fn obstacle<'a>(
    plan: &Plan,
    findings: &'a Findings,
    property: usize,
) -> Option<(String, Option<&'a Path>)> {
    if let Some(path) = &findings.confirmed.stopped_clock {
        let reason = "steps can repeat for ever and keep time from passing; set a `delay`, or \
                      retry on a timer";
        Some((reason.to_owned(), Some(path)))
    } else if let Some(path) = &findings.confirmed.full_link {
        let machine = &plan.machine;
        let last = path.iter().fold(machine.before_start(), |world, step| {
            machine.next(&world, step)
        });
        let message = plan.full_link(&last).expect("the fact has replayed");
        let names = &machine.settings.names;
        let unbounded = match machine.settings.unlimited_duplicates() {
            Some(_) => "the duplicates",
            None => "the pauses and the delay",
        };
        let reason = format!(
            "over {} messages from {} wait for {}; limit {unbounded}, or increase `max_in_flight`",
            plan.max_in_flight, names[message.src], names[message.dst]
        );
        Some((reason, Some(path)))
    } else if let Some(limit) = &findings.limit {
        Some((limit.clone(), None))
    } else if !findings.is_complete || findings.confirmed.failure.is_some() {
        Some(("a panic stopped the search".to_owned(), None))
    } else if findings.is_in_doubt(property) {
        let why = findings
            .exact_limit
            .as_deref()
            .unwrap_or("did not find an execution that can be replayed");
        Some((
            format!(
                "the fast search, which merges similar states, cannot decide it, and the exact \
                 search {why}"
            ),
            None,
        ))
    } else {
        None
    }
}
