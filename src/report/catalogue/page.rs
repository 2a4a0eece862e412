//! The catalogue as a page in Markdown: `models/README.md`.

use std::fmt::Write as _;

use fencepost_loader::{ExpectedVerdict, ModelFile, Variant, path_of};
use fencepost_semantics::property::Property;

use super::cell::{cell, line, violated};
use super::overview;

/// The parts of the catalogue: the directory below `models/`, the heading, and what is in it.
const SHELVES: [(&str, &str, &str); 3] = [
    (
        "",
        "The systems",
        "What people run, written from the source of each system or from its documentation.",
    ),
    (
        "study/",
        "The lock of the study guide",
        "One question a file, all about the same lock.",
    ),
    (
        "cases/",
        "What went wrong in real life",
        "Public reports, each broken and repaired.",
    ),
];

/// The models as a page, with every verdict.
#[must_use]
pub fn markdown(models: &[ModelFile]) -> String {
    let mut text = String::from(
        "<!-- Generated: cargo run -- models --format markdown > models/README.md -->\n\n\
         # The catalogue\n\n\
         Each file is a page about a system, with variants of it and the verdicts that they deserve; \
         `check models/` holds them against what a search finds.\n\n\
         Every **violated** has a schedule that shows it. Its link has the command as a title, and it is always \
         `fencepost check MODEL --variant VARIANT --property PROPERTY`. What is *proved* holds for executions of \
         any length, unless bounds are named.\n",
    );
    for (directory, heading, about) in SHELVES {
        let here: Vec<_> = models.iter().filter(|it| shelf(it) == directory).collect();
        if here.is_empty() {
            continue;
        }
        let _ = write!(text, "\n## {heading}\n\n{about}\n\n{}", contents(&here));
        if directory.is_empty() {
            text.push_str(&overview::table(&here));
        }
        here.iter().for_each(|model| text.push_str(&section(model)));
    }
    text
}

/// The directory of a model below `models/`.
fn shelf(model: &ModelFile) -> &str {
    let path = path_of(&model.origin);
    let path = path.strip_prefix("models/").unwrap_or(path);
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

fn contents(models: &[&ModelFile]) -> String {
    let mut text = "| model | what it is | variants |\n|---|---|---|\n".to_string();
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
        "\n### {0}\n\n{1}. Source: {2}. The file: [`{0}.toml`]({3}{0}.toml).\n\n",
        model.name,
        line(&model.summary),
        line(&model.source),
        shelf(model)
    );
    let is_expected = |property: &Property| {
        let mut variants = model.variants.iter();
        variants.any(|variant| variant.expect.contains_key(property))
    };
    let properties: Vec<_> = Property::ALL.into_iter().filter(is_expected).collect();
    let names: Vec<_> = properties.iter().map(|property| property.name()).collect();
    let _ = writeln!(text, "| variant | {} | |", names.join(" | "));
    let _ = writeln!(text, "|---|{}---|", "---|".repeat(names.len()));
    for variant in &model.variants {
        let verdicts = properties.iter().map(|it| verdict(model, variant, *it));
        let verdicts: Vec<_> = verdicts.collect();
        let _ = writeln!(
            text,
            "| `{}` | {} | {} |",
            variant.name,
            verdicts.join(" | "),
            cell(&about(model, variant))
        );
    }
    text
}

/// What a variant is, and what bounds its proofs.
fn about(model: &ModelFile, variant: &Variant) -> String {
    let summary = variant.summary.as_deref().unwrap_or_default();
    let known = model.model(Some(&variant.name), &[]);
    let bounds = known.map_or_else(|_| Vec::new(), |known| known.bounds());
    match bounds.is_empty() {
        true => summary.to_string(),
        false => format!("{summary}. Bounds: {}", bounds.join(", ")),
    }
}

fn verdict(model: &ModelFile, variant: &Variant, property: Property) -> String {
    let expected = variant.expect.get(&property);
    match expected.map(|expected| expected.verdict) {
        None if variant.expect_unknown.contains(property) => "unknown".to_string(),
        None => "–".to_string(),
        Some(ExpectedVerdict::Violated) => violated(model, variant, property),
        Some(verdict) => verdict.word().to_string(),
    }
}
