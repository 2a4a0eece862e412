//! The catalogue in Markdown: as one document, or as the pages in `models/`.
//!
//! The *catalogue* is the set of built-in models. A *system* is a model of a real lock, and is
//! directly in `models/`, so its directory is the empty string. A *variant* is a named set of
//! settings with its expected verdicts. A *bound* is a limit on what a proof covers, such as at
//! most one crash.

use std::fmt::Write as _;

use fencepost_loader::{ExpectedVerdict, ModelFile, Variant, path_of};
use indexmap::IndexMap;

use super::cell::{cell, item, line, paragraph, wrapped};
use super::{comparison, overview, replayed};
use crate::tables::symbol_table::{self, legend, symbol};

/// The directory under `models/` and the heading of each group of models.
const GROUPS: [(&str, &str); 4] = [
    ("", "Systems"),
    ("study/", "Variations on the study guide's lock"),
    ("cases/", "Reported bugs and their fixes"),
    ("algorithms/", "Published algorithms"),
];

const GENERATED: &str = "<!-- Generated: cargo run -- models --pages models -->\n\n";

/// The legend's text and the table's symbol for a property for which a variant does not expect a
/// verdict.
const NO_EXPECTATION: (&str, char) = ("no expectation", '·');

const LEGEND: &str = "\n## Reading the verdicts\n\nThese are the verdicts that the files expect and `fencepost \
     check models/` verifies. A proof covers executions of any length, with the clients of the \
     model (usually two) and within the bounds listed for its variant. If a file does not state a \
     verdict for a required property, that property must hold. This command prints a \
     counterexample:\n\n```sh\nfencepost check MODEL --variant VARIANT --property \
     PROPERTY\n```\n\n| Kind of variant | Describes |\n|---|---|\n| as-shipped | The system as \
     released, with no option beyond what turns the lock on |\n| configurable | The system as \
     released, with other options or added application code |\n| historical | An earlier release \
     |\n| hypothetical | A repair or a defect that no release has |\n";

/// Explains the lists of `variant_list`, which the pages have in place of tables.
const LIST_LEGEND: &str = "\nA variant lists only the properties that fail or stay unknown. \
    `fencepost check MODEL --verbose` prints all verdicts.\n";

/// Explains the lists of `overview`, which only the single document has.
const OVERVIEW_LEGEND: &str = "\n\
    A system's results by fault summarise its as-shipped and configurable variants. Each line has the worst \
    verdict among the variants with the same faults and kind.\n\n\
    - *Prevented by* names one setting with which another variant proves the property, within that variant's bounds.\n";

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
    text.push_str(OVERVIEW_LEGEND);
    text.push_str("\n## Verdicts\n");
    for model in models {
        let path = directory(model);
        let _ = write!(
            text,
            "\n### {}\n\n{}",
            model.name,
            introduction(model, path)
        );
        if path.is_empty() {
            text += &replayed::paragraphs(&model.name);
            let _ = writeln!(text, "{}", overview::list(model));
        }
        text += &verdicts(model);
    }
    text
}

/// The pages of `models/`, each with its path in that directory: a comparison of the systems, a page for each of
/// them, and one for each other group.
///
/// # Errors
/// If the built-in data of the comparison is malformed, which the tests exclude.
pub fn pages(models: &[ModelFile]) -> Result<Vec<(String, String)>, serde_json::Error> {
    let [(path, _), others @ ..] = GROUPS;
    let systems = group(models, path);
    let (comparison, uncompared) = comparison::section(&systems)?;
    let mut front = format!(
        "{GENERATED}# Model catalogue\n\n{comparison}\n## Other models\n\n{}",
        index(&uncompared, |name| format!("{name}.md"))
    );
    let mut pages = Vec::new();
    for model in systems {
        pages.push((format!("{}.md", model.name), system_page(model)?));
    }
    for (path, heading) in others {
        let group = group(models, path);
        let _ = writeln!(
            front,
            "- [{heading}]({path}README.md): {} models",
            group.len()
        );
        let mut text = format!(
            "{GENERATED}# {heading}\n\n[How to read the verdicts](../README.md#reading-the-verdicts)\n\n{}",
            index(&group, anchor)
        );
        for model in group {
            let _ = write!(text, "\n## {}\n\n{}", model.name, introduction(model, ""));
            text += &variant_list(model);
        }
        pages.push((format!("{path}README.md"), text));
    }
    pages.push((
        "README.md".to_string(),
        front + &wrapped(LEGEND, "", "") + LIST_LEGEND,
    ));
    Ok(pages)
}

/// The first sections for a lock that does not stand for a particular system. They are empty if the
/// lock does not accept `--storage`.
fn general_lock(model: &ModelFile) -> String {
    if !model.takes_storage() {
        return String::new();
    }
    let mut text = format!(
        "## What fixes it\n\n{}\n## Your own settings\n\n| `--set` | Default | Meaning |\n|---|---|---|\n",
        comparison::version_column(model)
    );
    for parameter in model.described(None, &[]) {
        if !parameter.is_rule {
            let (key, value, meaning) = (parameter.key, parameter.value, cell(&parameter.summary));
            let _ = writeln!(text, "| `{key}` | {value} | {meaning} |");
        }
    }
    text + "\n"
}

fn system_page(model: &ModelFile) -> Result<String, serde_json::Error> {
    Ok(format!(
        "{GENERATED}# {}\n\n{}{}{}## Variants\n\n{}\n{}\
         [How to read the verdicts](README.md#reading-the-verdicts)\n",
        model.name,
        introduction(model, ""),
        comparison::claims(model)?.unwrap_or_else(|| general_lock(model)),
        instructions(model),
        variant_list(model),
        replayed::paragraphs(&model.name)
    ))
}

/// The section on what the application must do for each setting, or nothing if no setting requires
/// anything. The rules of a storage, such as `cas`, have their own page.
fn instructions(model: &ModelFile) -> String {
    let mut list = String::new();
    let parameters = model.described(None, &[]).into_iter();
    for parameter in parameters.filter(|parameter| !parameter.is_rule) {
        for (value, text) in &parameter.instructions {
            list += &item(0, &format!("`{}={value}`: {text}", parameter.key));
        }
    }
    if list.is_empty() {
        return list;
    }
    format!("## What your code must do for each setting\n\n{list}\n")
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
    let path = path.trim_prefix("models/");
    path.rfind('/').map_or("", |slash| &path[..=slash])
}

fn index(models: &[&ModelFile], link: impl Fn(&str) -> String) -> String {
    let entry = |it: &&ModelFile| format!("[`{}`]({}): {}", it.name, link(&it.name), it.summary);
    models.iter().map(|it| item(0, &entry(it))).collect()
}

/// The model's summary, source and file. `path` leads from the page to the directory of the model.
fn introduction(model: &ModelFile, path: &str) -> String {
    paragraph(&format!(
        "{1}.\nSource: {2}. File: [`{0}.toml`]({path}{0}.toml).",
        model.name,
        line(&model.summary),
        line(&model.source),
    ))
}

/// The expected verdicts, laid out as `check` prints them, and a description of each variant.
fn verdicts(model: &ModelFile) -> String {
    let variants = &model.variants;
    let names = Vec::from_iter(variants.iter().map(|it| line(&it.name)));
    let properties = variants.iter().flat_map(|it| it.expectations.keys());
    let mut used = String::new();
    let table = symbol_table::render(&names, properties.copied().collect(), |row, id| {
        let expected = variants[row].expectations.get(&id);
        let symbol = expected.map_or_else(|| NO_EXPECTATION.1.into(), |it| symbol(it.word));
        used += &symbol;
        symbol + " "
    });
    let legend = legend(&used, &[NO_EXPECTATION]);
    format!(
        "```text\n{table}{legend}\n```\n\n{}",
        descriptions(model, |_| String::new())
    )
}

/// A description of each variant, followed by the verdicts that are neither a proof nor a reached goal.
fn variant_list(model: &ModelFile) -> String {
    descriptions(model, |variant| {
        let mut by_verdict = IndexMap::<_, Vec<_>>::new();
        for (property, verdict) in &variant.expectations {
            if !verdict.is_proof() && verdict.expected.verdict != ExpectedVerdict::Reached {
                by_verdict
                    .entry(verdict.word)
                    .or_default()
                    .push(property.name());
            }
        }
        let items = by_verdict.iter();
        items
            .map(|(word, names)| item(1, &format!("**{word}**: {}", names.join(", "))))
            .collect()
    })
}

/// Each variant's kind, summary, bounds and `details`. The bounds that all variants share are stated once.
fn descriptions(model: &ModelFile, details: impl Fn(&Variant) -> String) -> String {
    let bounds_of = |variant: &Variant| {
        let loaded = model.model(Some(&variant.name), &[]);
        loaded.map_or_else(|_| Vec::new(), |it| it.bounds())
    };
    let bounds = Vec::from_iter(model.variants.iter().map(bounds_of));
    let mut shared = bounds.first().cloned().unwrap_or_default();
    shared.retain(|bound| bounds.iter().all(|it| it.contains(bound)));
    let mut text = if shared.is_empty() {
        String::new()
    } else {
        paragraph(&format!(
            "Bounds of all variants: {}.",
            line(&shared.join("; "))
        ))
    };
    for (variant, mut own) in model.variants.iter().zip(bounds) {
        own.retain(|it| !shared.contains(it));
        let mut entry = format!("`{}`", variant.name);
        entry.extend(variant.kind.map(|it| format!(" ({})", it.word())));
        entry.extend(variant.summary.iter().map(|it| format!(": {it}")));
        if !own.is_empty() {
            let _ = write!(entry, ". Bounds: {}", own.join("; "));
        }
        text += &item(0, &entry);
        text += &details(variant);
    }
    text
}
