//! The claims that compare the systems. Their text is in `models/comparison.json`, where every claim names the variant
//! that shows it. `tests/cli/catalogue_claims.rs` verifies the claims.
//!
//! This file turns the claims into Markdown for the pages in `models/`. A *system* is a built-in
//! model of a real lock, such as Redis or etcd, and a *variant* is a named set of its settings. A
//! *rule* is how a storage protects the data, such as `cas` for a version column. A lock
//! *tolerates* a pause if no update is lost with a pause of that length.

use std::fmt::Write as _;

use fencepost_catalogue::COMPARISON;
use fencepost_document::wording::for_a_shell;
use fencepost_loader::ModelFile;
use serde::Deserialize;

use super::cell::{cell, item, line, paragraph, wrapped};

const FIXES: &str = "What fixes it";

const STORAGES: &str = "## Your lock with your storage\n\n```sh\nfencepost check lease --storage sql --fencing \
     cas\n```\n\nThis passes, because a version column protects a row whatever the lock does. The \
     [rules](../docs/guides/storage.md#storages-and-their-rules) `cas`, `issued`, `if-match` and \
     `idempotency-key` pass with every lock that accepts `--storage`. If your lock is not listed \
     below, use [`lease`](lease.md).\n";

const CHOOSING: &str = "## Choosing a lock\n\nWithout one of these rules, a holder that pauses for too long can lose \
     an update. The table shows the longest single pause that does not lose an update. Unless it \
     says otherwise, it assumes exact clocks, instant requests and no other fault. A system's \
     page has the pauses for other settings, what else breaks the lock, and the commands that \
     check each claim. Most claims are for two clients; see [three clients and longer \
     work](../docs/results/real-systems.md#three-clients-and-longer-work).\n\nThe last column \
     says whether the lock can give a fencing token that protects a row from a holder that \
     pauses. A system's page says how to get the token, and `--storage sql --fencing reads` shows \
     what other faults do to it.\n\n| Model | System | Tolerated pause | Token \
     |\n|---|---|---|---|\n";

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Row {
    model: String,
    system: String,
    /// The rules that pass, of all storages; for `reads`, under pauses only. `tests/cli/storage.rs` verifies them.
    passing_rules: Option<Vec<String>>,
    /// What the token of the rule `reads` needs, if the lock has none as it ships.
    added_token: Option<String>,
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
    /// Describes the first pause that the lock tolerates, and then the first case in which it does
    /// not tolerate any pause. Either claim alone would rank a lock by the faults that its claims
    /// happen to include.
    fn tolerated_pause(&self, model: &ModelFile) -> String {
        let pauses = self.pauses.iter().filter(|claim| claim.pause.is_some());
        let (none, tolerated): (Vec<_>, Vec<_>) =
            pauses.partition(|claim| claim.pause.as_deref() == Some("none"));
        let claims = [tolerated.first(), none.first()].into_iter().flatten();
        Vec::from_iter(claims.map(|claim| entry(model, claim).0)).join(". ")
    }

    /// Returns this system's lists of claims, each with a heading and the sentence that introduces the list.
    fn lists(&self) -> [(&str, &str, &[Claim]); 3] {
        [
            (
                "What breaks it",
                "Each cause can lose an update, unless it names another violation. The command \
                 prints the counterexample.",
                &self.breaks,
            ),
            (
                FIXES,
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

/// Returns the first sections of the front page, and the models that the table in those sections
/// leaves out.
pub(super) fn section<'a>(
    systems: &[&'a ModelFile],
) -> Result<(String, Vec<&'a ModelFile>), serde_json::Error> {
    let mut text = wrapped(STORAGES, "", "") + "\n" + &wrapped(CHOOSING, "", "");
    let mut others = systems.to_vec();
    for row in serde_json::from_str::<Vec<Row>>(COMPARISON)? {
        let Some(position) = others.iter().position(|model| model.name == row.model) else {
            continue;
        };
        let model = others.remove(position);
        let token = match &row.passing_rules {
            Some(rules) if rules.iter().any(|rule| rule == "reads") => {
                row.added_token.as_deref().unwrap_or("Yes")
            }
            Some(_) => "No",
            None => "Does not accept `--storage`",
        };
        let _ = writeln!(
            text,
            "| [`{0}`]({0}.md) | {1} | {2} | {token} |",
            row.model,
            cell(&row.system),
            cell(&row.tolerated_pause(model))
        );
    }
    Ok((text, others))
}

/// The first sections of a system's page, unless the model is not compared.
pub(super) fn claims(model: &ModelFile) -> Result<Option<String>, serde_json::Error> {
    let rows = serde_json::from_str::<Vec<Row>>(COMPARISON)?;
    let mut text = String::new();
    let Some(row) = rows.iter().find(|it| it.model == model.name) else {
        return Ok(None);
    };
    for (heading, introduction, claims) in row.lists() {
        let _ = write!(text, "## {heading}\n\n{introduction}\n\n");
        if heading == FIXES && row.passing_rules.is_some() {
            text += &version_column(model);
        }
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
    Ok(Some(text))
}

/// The list item for the fix that works with every lock.
pub(super) fn version_column(model: &ModelFile) -> String {
    format!(
        "- A version column in [your storage](../docs/guides/storage.md), whatever this lock does:\n  \
         `fencepost check {} --storage sql --fencing cas`\n",
        model.name
    )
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
        let legend = if sum.contains("allowance") {
            "The allowance is the time for a few steps and message delays.\n"
        } else {
            ""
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
    let option = |it: &String| {
        if it.contains([' ', '"']) {
            format!(" --set {}", for_a_shell(it))
        } else {
            format!(" --set {it}")
        }
    };
    settings.iter().map(option).collect()
}

/// Returns the text of the claim, and the command that checks it.
fn entry(model: &ModelFile, claim: &Claim) -> (String, String) {
    // `limit` is the bold start of the text, and `setting` is the `--set` argument that allows that
    // pause or delay.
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
