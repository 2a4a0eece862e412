//! The catalogue in Markdown: as one document, or as the pages in `models/`.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use fencepost_loader::{ModelFile, Variant, VariantKind, path_of};
use fencepost_semantics::property::PropertyId;

use super::cell::{cell, line, violated, wrapped};
use super::{comparison, overview, replayed};

/// The directory under `models/` and the heading of each group of models.
const GROUPS: [(&str, &str); 3] = [
    ("", "Systems"),
    ("study/", "Variations on the study guide's lock"),
    ("cases/", "Reported bugs and their fixes"),
];

const GENERATED: &str = "<!-- Generated: cargo run -- models --pages models -->\n\n";

const LEGEND: &str = "\n## Reading the verdicts\n\n\
    The tables have the verdicts that the files expect and `fencepost check models/` verifies. A proof covers \
    executions of any length, with the clients of the model (usually two) and within the bounds listed for its \
    variant. A dash means that the property does not apply. Hover over **violated** for the command that prints \
    the counterexample: `fencepost check MODEL --variant VARIANT --property PROPERTY`.\n\n\
    | Kind of variant | Describes |\n|---|---|\n\
    | as-shipped | The system as released, with no option beyond what turns the lock on |\n\
    | configurable | The system as released, with other options or added application code |\n\
    | historical | An earlier release |\n\
    | hypothetical | A repair or a defect that no release has |\n\n\
    Each system starts with a summary of the first two kinds: the worst verdict among the variants with the same \
    faults and kind, and any single setting that another of them shows to prevent the violation within its own \
    bounds. It says *proved* only if none of these variants has bounds. Where an \
    update is lost and nothing fences the writes, a proof of `stale-overwrite` holds only for clients with the \
    model's speed, so the summary says *depends on speed*.\n";

/// Renders an index of the models, followed by their expected verdicts.
#[must_use]
pub fn markdown(models: &[ModelFile]) -> String {
    let mut text = String::from(
        "# Model catalogue\n\n\
         Run a model with `fencepost check NAME`, or follow its link for the verdicts and fixes.\n",
    );
    for (path, heading) in GROUPS {
        let group = group(models, path);
        if !group.is_empty() {
            let _ = write!(text, "\n## {heading}\n\n{}", index(&group, anchor));
        }
    }
    text.push_str(LEGEND);
    text.push_str("\n## Verdicts\n");
    for model in models {
        let section = section(model, directory(model));
        let _ = write!(text, "\n### {}\n\n{section}", model.name);
    }
    text
}

/// The pages of `models/`, each with its path in that directory: a comparison of the systems, a page for each of
/// them, and one for each other group.
///
/// # Errors
/// If the built-in data of the comparison is malformed, which the tests exclude.
pub fn pages(models: &[ModelFile]) -> Result<Vec<(String, String)>, serde_json::Error> {
    let [(path, heading), others @ ..] = GROUPS;
    let systems = group(models, path);
    let mut front = format!(
        "{GENERATED}# Model catalogue\n\n{}\n## {heading}\n\n\
         Run a model with `fencepost check NAME`, or follow its link for all verdicts.\n\n{}\n## Other models\n\n",
        comparison::section(models)?,
        index(&systems, |name| format!("{name}.md"))
    );
    let mut pages = Vec::new();
    for model in systems {
        let text = format!(
            "{GENERATED}# {}\n\n{}\n{}[How to read these tables](README.md#reading-the-verdicts)\n",
            model.name,
            section(model, ""),
            comparison::timing(model)?
        );
        pages.push((format!("{}.md", model.name), text));
    }
    for (path, heading) in others {
        let group = group(models, path);
        let _ = writeln!(
            front,
            "- [{heading}]({path}README.md): {} models",
            group.len()
        );
        let mut text = format!(
            "{GENERATED}# {heading}\n\n[How to read these tables](../README.md#reading-the-verdicts)\n\n{}",
            index(&group, anchor)
        );
        for model in group {
            let _ = write!(text, "\n## {}\n\n{}", model.name, section(model, ""));
        }
        pages.push((format!("{path}README.md"), text));
    }
    pages.push(("README.md".to_string(), front + &wrapped(LEGEND, "", "")));
    Ok(pages)
}

fn group<'a>(models: &'a [ModelFile], path: &str) -> Vec<&'a ModelFile> {
    models.iter().filter(|it| directory(it) == path).collect()
}

fn anchor(name: &str) -> String {
    format!("#{name}")
}

/// A model's directory under `models/`.
fn directory(model: &ModelFile) -> &str {
    let path = path_of(&model.origin);
    let path = path.strip_prefix("models/").unwrap_or(path);
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

fn index(models: &[&ModelFile], link: impl Fn(&str) -> String) -> String {
    let mut text = "| Model | Description | Variants |\n|---|---|---|\n".to_string();
    for model in models {
        let _ = writeln!(
            text,
            "| [`{}`]({}) | {} | {} |",
            model.name,
            link(&model.name),
            cell(&model.summary),
            model.variants.len()
        );
    }
    text
}

/// `path` leads from the page to the directory of the model.
fn section(model: &ModelFile, path: &str) -> String {
    let mut text = format!(
        "{1}. Source: {2}. File: [`{0}.toml`]({path}{0}.toml).\n\n",
        model.name,
        line(&model.summary),
        line(&model.source),
    );
    if directory(model).is_empty() {
        text.push_str(&replayed::paragraphs(&model.name));
        let _ = writeln!(text, "{}", overview::table(model));
    }
    let properties: BTreeSet<_> = model
        .variants
        .iter()
        .flat_map(|variant| variant.expectations.keys().copied())
        .collect();
    let has_kinds = model.variants.iter().any(|it| it.kind.is_some());
    let names = properties.iter().map(|property| property.name());
    let names: Vec<_> = has_kinds
        .then_some("Kind")
        .into_iter()
        .chain(names)
        .collect();
    let _ = writeln!(text, "| Variant | {} | Description |", names.join(" | "));
    let _ = writeln!(text, "|---|{}---|", "---|".repeat(names.len()));
    for variant in &model.variants {
        let verdicts = properties.iter().map(|it| verdict(model, variant, *it));
        let kind = has_kinds.then(|| variant.kind.map_or("–", VariantKind::word).to_string());
        let cells: Vec<_> = kind.into_iter().chain(verdicts).collect();
        let _ = writeln!(
            text,
            "| `{}` | {} | {} |",
            variant.name,
            cells.join(" | "),
            cell(&description(model, variant))
        );
    }
    text
}

/// A variant's summary and the bounds on its proofs.
fn description(model: &ModelFile, variant: &Variant) -> String {
    let summary = variant.summary.as_deref().unwrap_or_default();
    let known = model.model(Some(&variant.name), &[]);
    let bounds = known.map_or_else(|_| Vec::new(), |known| known.bounds());
    match bounds.is_empty() {
        true => summary.to_string(),
        false => format!("{summary}. Bounds: {}", bounds.join(", ")),
    }
}

fn verdict(model: &ModelFile, variant: &Variant, property: PropertyId) -> String {
    match variant
        .expectations
        .get(&property)
        .map_or("–", |it| it.word)
    {
        "violated" => violated(model, variant, property),
        word => word.to_string(),
    }
}
