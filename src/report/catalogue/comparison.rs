//! The table that compares the systems. Its text is in `models/comparison.json`, where every claim names the variant
//! that shows it. `tests/cli/catalogue_pages.rs` verifies the claims.

use std::fmt::Write as _;

use fencepost_loader::ModelFile;
use serde::Deserialize;

use super::cell::cell;

const COMPARISON: &str = include_str!("../../../models/comparison.json");

const INTRODUCTION: &str = "## Choosing a lock\n\n\
    Clients read a value under the lock and write it back. A lock is *broken* if an update can be lost, unless the \
    entry names another harm. A tolerated pause is the longest single pause of a client for which no update is lost, \
    proved for two clients and rounded down to 100 ms. Each entry links to the verdicts; hover over it for the \
    command that checks it. The causes are those that the models include, and each file's header lists what it \
    leaves out.\n\n\
    | System | What breaks it | Pause that it tolerates | Fix |\n|---|---|---|---|\n";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    model: String,
    system: String,
    breaks: Vec<Claim>,
    pauses: Vec<Claim>,
    fixes: Vec<Claim>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Claim {
    text: String,
    variant: String,
    /// `lost-update` if absent.
    property: Option<String>,
    /// The tolerated pause: a duration, `any` or `none`.
    pause: Option<String>,
}

pub(super) fn section(models: &[ModelFile]) -> Result<String, serde_json::Error> {
    let mut text = INTRODUCTION.to_string();
    for row in serde_json::from_str::<Vec<Row>>(COMPARISON)? {
        let Some(model) = models.iter().find(|it| it.name == row.model) else {
            continue;
        };
        let claims = |claims: &[Claim]| match claims {
            [] => "Not established".to_string(),
            _ => Vec::from_iter(claims.iter().map(|it| entry(model, it))).join("<br>"),
        };
        let _ = writeln!(
            text,
            "| **{}** | {} | {} | {} |",
            cell(&row.system),
            claims(&row.breaks),
            claims(&row.pauses),
            claims(&row.fixes)
        );
    }
    Ok(text)
}

/// The claim, followed by a link whose tooltip is the command that checks it.
fn entry(model: &ModelFile, claim: &Claim) -> String {
    let (pause, set) = match claim.pause.as_deref() {
        None => (String::new(), String::new()),
        Some("none") => ("**None** ".to_string(), String::new()),
        Some("any") => (
            "**Any** ".to_string(),
            " --set adversary.pauses=any".to_string(),
        ),
        Some(length) => (
            format!("**{length}** "),
            format!(" --set 'adversary.pauses={{ count = 1, length = &quot;{length}&quot; }}'"),
        ),
    };
    let variant = model.variant(&claim.variant).ok();
    let kind = variant
        .and_then(|it| it.kind)
        .filter(|it| !it.is_available());
    format!(
        "{pause}{text} ([`{variant}`]({model}.md \"fencepost check {model} --variant {variant} --property {property}{set}\"){kind})",
        text = cell(&claim.text),
        model = model.name,
        variant = claim.variant,
        property = claim.property.as_deref().unwrap_or("lost-update"),
        kind = kind.map_or_else(String::new, |it| format!(", {}", it.word())),
    )
}
