//! The catalogue as a page in Markdown: `models/README.md`.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use fencepost_loader::{ModelFile, Variant, path_of};
use fencepost_semantics::property::PropertyId;

use super::cell::{cell, line, violated};
use super::{overview, replayed};

/// The directory under `models/` and the heading of each group of models.
const GROUPS: [(&str, &str); 3] = [
    ("", "Systems"),
    ("study/", "Variations on the study guide's lock"),
    ("cases/", "Reported bugs and their fixes"),
];

/// Renders an index of the models, followed by their expected verdicts.
#[must_use]
pub fn markdown(models: &[ModelFile]) -> String {
    let mut text = String::from(
        "<!-- Generated: cargo run -- models --format markdown > models/README.md -->\n\n\
         # Model catalogue\n\n\
         Run a model with `fencepost check NAME`, or follow its link for the verdicts and fixes.\n",
    );
    for (path, heading) in GROUPS {
        let group: Vec<_> = models.iter().filter(|it| directory(it) == path).collect();
        if !group.is_empty() {
            let _ = write!(text, "\n## {heading}\n\n{}", index(&group));
        }
    }
    text.push_str(
        "\n## Verdicts\n\n\
         These are the verdicts that the files expect and `fencepost check models/` verifies. A proof covers \
         executions of any length, within the bounds listed for its variant. A dash means that the property does \
         not apply. Hover over **violated** for the command that prints the counterexample: \
         `fencepost check MODEL --variant VARIANT --property PROPERTY`.\n\n\
         Each system starts with a summary: the worst verdict among the variants with the same faults, and any \
         single setting that another variant shows to prevent the violation.\n",
    );
    text.extend(models.iter().map(section));
    text
}

/// A model's directory under `models/`.
fn directory(model: &ModelFile) -> &str {
    let path = path_of(&model.origin);
    let path = path.strip_prefix("models/").unwrap_or(path);
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

fn index(models: &[&ModelFile]) -> String {
    let mut text = "| Model | Description | Variants |\n|---|---|---|\n".to_string();
    for model in models {
        let _ = writeln!(
            text,
            "| [`{0}`](#{0}) | {1} | {2} |",
            model.name,
            cell(&model.summary),
            model.variants.len()
        );
    }
    text
}

fn section(model: &ModelFile) -> String {
    let mut text = format!(
        "\n### {0}\n\n{1}. Source: {2}. File: [`{0}.toml`]({3}{0}.toml).\n\n",
        model.name,
        line(&model.summary),
        line(&model.source),
        directory(model)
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
    let names: Vec<_> = properties.iter().map(|property| property.name()).collect();
    let _ = writeln!(text, "| Variant | {} | Description |", names.join(" | "));
    let _ = writeln!(text, "|---|{}---|", "---|".repeat(names.len()));
    for variant in &model.variants {
        let verdicts = properties.iter().map(|it| verdict(model, variant, *it));
        let verdicts: Vec<_> = verdicts.collect();
        let _ = writeln!(
            text,
            "| `{}` | {} | {} |",
            variant.name,
            verdicts.join(" | "),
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
