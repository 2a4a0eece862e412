//! The lists that compare the systems. Their text is in `models/comparison.json`, where every claim names the variant
//! that shows it. `tests/cli/catalogue_claims.rs` verifies the claims.

use std::fmt::Write as _;

use fencepost_catalogue::COMPARISON;
use fencepost_document::wording::for_a_shell;
use fencepost_loader::{ModelFile, Storage};
use serde::Deserialize;

use super::cell::{cell, item, line, paragraph, wrapped};

const INTRODUCTION: &str = "## Choosing a lock\n\n\
    Clients read a value under the lock and write it back. A lock is *broken* if an update can be lost, unless the \
    entry names another harm. Only the causes that a model includes are listed; its file's header says what it leaves out.\n\n\
    A *tolerated* pause is the longest single pause of a client that loses no update, rounded down to 100 ms. Clocks \
    are exact and requests instant, unless the entry says otherwise.\n\n\
    Each entry names a variant, and the system's page has the command that checks it. Most variants have two clients; \
    see [three clients and longer work](../docs/results/real-systems.md#three-clients-and-longer-work).\n";

const STORAGES: &str = "## Your lock with your storage\n\n\
    ```sh\nfencepost check LOCK --storage sql --fencing cas\n```\n\n\
    These are the [rules](../docs/guides/storage.md) with which a check passes: the client as it \
    ships, with one pause and its model's other faults. Every other rule fails, `off` included, \
    or needs a token that the lock lacks.\n\n| Lock | `sql` | `s3` | `api` |\n|---|---|---|---|\n";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    model: String,
    system: String,
    /// The rules that pass, of all storages. `tests/cli/storage.rs` verifies them.
    passing_rules: Option<Vec<String>>,
    breaks: Vec<Claim>,
    pauses: Vec<Claim>,
    fixes: Vec<Claim>,
    /// Violations that appear when a delay or drift is added to a variant.
    #[serde(default)]
    notes: Vec<Claim>,
    untimed: Option<Untimed>,
    /// The real system's options, each with what stands for it in the model.
    #[serde(default)]
    options: Vec<(String, String)>,
    inequality: Option<Inequality>,
}

/// What `margin` prints for lost updates in the `defaults` variant. `tests/cli/catalogue_timing.rs` verifies it.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Inequality {
    text: String,
    /// The shortest pause that loses an update.
    pause: String,
    /// Overrides, if the variant tolerates no pause without them.
    #[serde(default)]
    set: Vec<String>,
}

/// Why a system's safety does not depend on time.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Untimed {
    reason: String,
    /// Settings that remove the bounds on time, and change the verdict of none of the row's claims.
    set: Vec<String>,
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
    /// The tolerated delay of the service `store`, in place of a pause.
    delay: Option<String>,
    /// Overrides of the variant, as for `--set`.
    #[serde(default)]
    set: Vec<String>,
    /// Present if the proof holds for any number of clients, with the settings that put slow clients in place of pauses.
    any_clients: Option<Vec<String>>,
}

impl Row {
    /// Its lists of claims, each with a heading and the sentence that introduces it on the system's page.
    fn lists(&self) -> [(&str, &str, &[Claim]); 3] {
        [
            (
                "What breaks it",
                "Each cause can lose an update, unless it names another harm. The command prints the counterexample.",
                &self.breaks,
            ),
            (
                "What fixes it",
                "A fix is proved only for the faults and bounds of its variant, which the command prints.",
                &self.fixes,
            ),
            (
                "Tolerated pause",
                "The longest single pause that loses no update, with exact clocks and instant requests unless stated:",
                &self.pauses,
            ),
        ]
    }
}

pub(super) fn section(models: &[ModelFile]) -> Result<String, serde_json::Error> {
    let (mut table, mut text) = (wrapped(STORAGES, "", ""), wrapped(INTRODUCTION, "", ""));
    for row in serde_json::from_str::<Vec<Row>>(COMPARISON)? {
        let Some(model) = models.iter().find(|it| it.name == row.model) else {
            continue;
        };
        if let Some(passing) = &row.passing_rules {
            let cells = Storage::ALL.map(|storage| {
                let own = passing
                    .iter()
                    .filter(|rule| storage.rules().contains(&rule.as_str()));
                Vec::from_iter(own.map(String::as_str)).join(", ")
            });
            let _ = writeln!(
                table,
                "| [{0}]({0}.md) | {1} |",
                row.model,
                cells.join(" | ")
            );
        }
        let _ = write!(text, "\n### [{}]({}.md)\n\n", row.system, row.model);
        for (heading, _, claims) in row.lists() {
            let _ = writeln!(text, "- {heading}:");
            text.extend(claims.iter().map(|it| item(1, &entry(model, it).0)));
        }
    }
    Ok(table + "\n" + &text)
}

/// The first sections of a system's page. Empty for a model that is not compared.
pub(super) fn claims(model: &ModelFile) -> Result<String, serde_json::Error> {
    let rows = serde_json::from_str::<Vec<Row>>(COMPARISON)?;
    let mut text = String::new();
    let Some(row) = rows.iter().find(|it| it.model == model.name) else {
        return Ok(text);
    };
    for (heading, introduction, claims) in row.lists() {
        let _ = write!(text, "## {heading}\n\n{introduction}\n\n");
        for (claim, command) in claims.iter().map(|it| entry(model, it)) {
            let _ = writeln!(text, "{}  `{command}`", item(0, &(claim + ":")));
        }
        text.push('\n');
    }
    text += &timing(model, row);
    if !row.options.is_empty() {
        text +=
            "## Your own settings\n\n| In the real system | In the model (`--set`) |\n|---|---|\n";
        for (option, parameter) in &row.options {
            let _ = writeln!(text, "| {} | `{parameter}` |", cell(option));
        }
        text.push('\n');
    }
    Ok(text)
}

/// A system's inequality and what delay and drift break, or why it has no real durations.
fn timing(model: &ModelFile, row: &Row) -> String {
    let mut text = String::new();
    if let Some(Inequality {
        text: sum,
        pause,
        set,
    }) = &row.inequality
    {
        let set = options(set);
        text += &paragraph(&format!(
            "**Margin.** In `defaults{set}`, a pause of {pause} loses an update. That counterexample is possible when"
        ));
        let legend = match sum.contains("allowance") {
            true => "The allowance covers a few steps and message delays.\n",
            false => "",
        };
        let _ = write!(
            text,
            "```text\n{sum}\n```\n\n\
             {legend}For [your settings](../docs/reference/margin.md#the-inequality), \
             add `--set` and `--tolerate` to\n\
             `fencepost margin {} pause --variant defaults{set} --property lost-update`.\n\n",
            model.name
        );
    }
    for (claim, command) in row.notes.iter().map(|it| entry(model, it)) {
        let claim = wrapped(&format!("**Delay and drift.** {claim}:"), "", "");
        let _ = write!(text, "{claim}\n`{command}`\n\n");
    }
    if let Some(untimed) = &row.untimed {
        text += &paragraph(&format!(
            "**Safety does not depend on time**, so there is no variant with real durations. {} \
             With each variant's own clients, the claims above also hold with\n`{}`.",
            untimed.reason,
            options(&untimed.set).trim_start()
        ));
    }
    text
}

/// The `--set` options of a shell command, each after a space.
fn options(settings: &[String]) -> String {
    let option = |it: &String| match it.contains([' ', '"']) {
        true => format!(" --set {}", for_a_shell(it)),
        false => format!(" --set {it}"),
    };
    settings.iter().map(option).collect()
}

/// The claim, and the command that checks it.
fn entry(model: &ModelFile, claim: &Claim) -> (String, String) {
    let (limit, setting) = match (claim.pause.as_deref(), &claim.delay) {
        (None, None) => (String::new(), None),
        (None, Some(delay)) => (
            format!("Or a delay of **{delay}** "),
            Some(format!("network.store.delay=[0, \"{delay}\"]")),
        ),
        (Some("none"), _) => ("**None** ".to_string(), None),
        (Some("any"), _) => (
            "**Any** ".to_string(),
            Some("adversary.pauses=any".to_string()),
        ),
        (Some(length), _) => (
            format!("**{length}** "),
            Some(format!(
                "adversary.pauses={{ count = 1, length = \"{length}\" }}"
            )),
        ),
    };
    let settings = Vec::from_iter(claim.set.iter().cloned().chain(setting));
    let set = options(&settings);
    let (clients, scope) = match claim.any_clients.as_deref() {
        Some([]) => (" --clients any".to_owned(), ", for any number of clients"),
        Some(slow) => (
            options(slow) + " --clients any",
            ", for any number of slow clients",
        ),
        None => (String::new(), ""),
    };
    let variant = model.variant(&claim.variant).ok();
    let kind = variant
        .and_then(|it| it.kind)
        .filter(|it| !it.is_available());
    let kind = kind.map_or_else(String::new, |it| format!(", {}", it.word()));
    let (name, variant) = (&model.name, &claim.variant);
    let property = claim.property.as_deref().unwrap_or("lost-update");
    (
        format!("{limit}{} (`{variant}`{kind}{scope})", line(&claim.text)),
        format!("fencepost check {name} --variant {variant} --property {property}{set}{clients}"),
    )
}
