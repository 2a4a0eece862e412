//! Builds the lists of properties in the side bar of stateright's Explorer.
//!
//! stateright would derive the lists from its own search, which may never run, and which does not know about tolerated findings,
//! bounds or cycles. So the lists show the verdicts of Fencepost's check instead. A *goal* is a property that should be reachable. A
//! *tolerated* result does not fail the check. A property holds *vacuously* if the situation that it is about never arises.

use fencepost_check::verdict::verdict_words::names_failure;
use fencepost_semantics::property::PropertyInfo;
use serde::Serialize;

use super::state::State;
use crate::content::{Content, Entry};

/// A property in `/.status`: its expectation, its name, and the path that stateright has found.
pub(crate) type Searched = (String, String, Option<String>);

/// The fields that stateright's templates read: "✓ Safety holds: Always no-grant-overlap".
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Row {
    icon: &'static str,
    summary: String,
    expectation: &'static str,
    name: String,
    discovery_path: Option<String>,
}

/// Returns a row for each verdict. A path that only stateright has found takes precedence over a verdict without a path.
pub(super) fn verdicts(content: &Content, searched: &[Searched]) -> Vec<Row> {
    let checked = content.findings.iter().map(|entry| {
        let info = content.info(entry.property);
        let own = entry
            .address
            .as_deref()
            .and_then(|it| it.strip_prefix("#/steps/"));
        // In a `Searched`, `.1` is the property's name and `.2` is the path that stateright has found.
        let other = || {
            searched
                .iter()
                .find(|it| it.1 == entry.property)?
                .2
                .as_deref()
        };
        match own.or_else(other) {
            None if entry.trace.is_none() => without_path(content, info, entry),
            path => with_path(content, info, path),
        }
    });
    let unchecked = searched
        .iter()
        .filter(|it| it.2.is_some() && content.entry(&it.1).is_none());
    let unchecked = unchecked.map(|it| with_path(content, content.info(&it.1), it.2.as_deref()));
    checked.chain(unchecked).collect()
}

impl Row {
    /// The template of the list of verdicts has no place for the icon.
    pub(super) fn with_icon(self) -> Row {
        Row {
            summary: format!("{} {}", self.icon, self.summary),
            ..self
        }
    }
}

/// What the step to this state violates or reaches.
pub(super) fn of_step(state: &State) -> Vec<Row> {
    let violated = state.violated().into_iter();
    violated
        .map(|it| with_path(&state.content, it, None))
        .collect()
}

fn with_path(content: &Content, info: PropertyInfo, path: Option<&str>) -> Row {
    let (icon, summary, claim) = match info {
        it if it.is_goal() => ("✓", "Example found", sometimes(it)),
        it if !content.is_tolerated(it) => ("⚠️", "Counterexample found", always(content, it)),
        it => ("ℹ️", "Tolerated", ("", it.name().to_owned())),
    };
    row(icon, summary, claim, path)
}

fn without_path(content: &Content, info: PropertyInfo, entry: &Entry) -> Row {
    let (icon, summary) = match entry.verdict {
        "unknown" => ("?", "Unknown"),
        _ if info.is_goal() && content.is_tolerated(info) => ("ℹ️", "Example not found"),
        _ if info.is_goal() => ("⚠️", "Example not found"),
        _ if entry.is_vacuous => ("ℹ️", "Holds vacuously"),
        "proved" if entry.check.is_liveness() => ("✓", "Liveness holds"),
        "proved" => ("✓", "Safety holds"),
        "proved within bounds" => ("✓", "Holds within bounds"),
        other => ("?", other),
    };
    if info.is_goal() {
        row(icon, summary, sometimes(info), None)
    } else {
        row(icon, summary, always(content, info), None)
    }
}

/// The word "Always" or "Sometimes", which stateright calls the expectation, and the property's name.
type Claim = (&'static str, String);

pub(crate) fn row(
    icon: &'static str,
    summary: &str,
    (expectation, name): Claim,
    path: Option<&str>,
) -> Row {
    Row {
        icon,
        summary: format!("{summary}: "),
        expectation,
        name,
        discovery_path: path.map(str::to_owned),
    }
}

fn always(content: &Content, info: PropertyInfo) -> Claim {
    let negation = if names_failure(info.id, &content.product.world.program) {
        "no-"
    } else {
        ""
    };
    ("Always", format!("{negation}{}", info.id))
}

fn sometimes(info: PropertyInfo) -> Claim {
    ("Sometimes", info.name().to_owned())
}
