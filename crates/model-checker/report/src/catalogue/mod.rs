//! The output of `fencepost models`: lists of the built-in models, which are called the
//! *catalogue*, as text and as JSON.
//!
//! A *variant* is a named set of settings in a model file, with the verdicts that are expected of
//! it. A *system* is a model of a real lock, as opposed to a reported bug, an algorithm or an
//! example from the study guide.

mod cell;
mod comparison;
mod overview;
mod page;
mod replayed;

use std::fmt::Write as _;
use std::path::Path;

use fencepost_loader::{ModelFile, Variant, VariantKind, path_of};
use fencepost_output::terminal::wrapped;
use serde::Serialize;

use crate::closing::verdict::VERDICTS;
use crate::formats::json::FORMAT;

pub use self::page::{markdown, pages};

/// The width of the column for the names of variants, including two spaces on each side.
const NAMES: usize = 26;

const NEXT_STEPS: &str = "Show a model file:  fencepost models NAME\n\
                          Check it:           fencepost check NAME\n";

const LIST_VARIANTS: &str = "List its variants:  fencepost models NAME --verbose\n";

const SYSTEMS: &str = "Systems";

fn heading(model: &ModelFile) -> &'static str {
    match Path::new(path_of(&model.origin)).parent() {
        Some(it) if it.ends_with("study") => "Questions of the study guide",
        Some(it) if it.ends_with("cases") => "Bugs and their fixes",
        Some(it) if it.ends_with("algorithms") => "Published algorithms",
        _ => SYSTEMS,
    }
}

/// Lists only the systems. In a terminal, the other models would push the systems off the screen.
#[must_use]
pub fn systems(models: &[ModelFile]) -> String {
    let systems = Vec::from_iter(models.iter().filter(|it| heading(it) == SYSTEMS));
    let width = systems.iter().map(|it| it.name.len()).fold(0, usize::max);
    let mut text = format!("{SYSTEMS}:\n");
    for model in &systems {
        let name = format!("  {:width$}  ", model.name);
        let indent = " ".repeat(name.len());
        let _ = writeln!(text, "{}", wrapped(&model.summary, &name, &indent));
    }
    let others = models.len() - systems.len();
    format!(
        "{text}\n{others} more models cover reported bugs, algorithms and the study guide.\n\n\
         List all models:    fencepost models --all\n{NEXT_STEPS}{LIST_VARIANTS}"
    )
}

/// One line for each model, in the groups of the catalogue.
#[must_use]
pub fn list(models: &[ModelFile]) -> String {
    let mut text = String::new();
    for group in models.chunk_by(|one, next| heading(one) == heading(next)) {
        let _ = writeln!(text, "{}:", heading(&group[0]));
        let width = group.iter().map(|it| it.name.len()).fold(0, usize::max);
        for model in group {
            let _ = writeln!(text, "  {:width$}  {}", model.name, model.summary);
        }
        text.push('\n');
    }
    text + LIST_VARIANTS + NEXT_STEPS
}

/// Each model with its variants and their expected verdicts.
#[must_use]
pub fn human(models: &[ModelFile]) -> String {
    let mut text = String::new();
    for model in models {
        let heading = format!("{}: {}", model.name, model.summary);
        let _ = writeln!(text, "{}", wrapped(&heading, "", "  "));
        for variant in &model.variants {
            text.push_str(&variant_line(variant));
        }
        text.push('\n');
    }
    text + NEXT_STEPS
}

/// The name of a variant, what it means, and what is expected of it.
fn variant_line(variant: &Variant) -> String {
    let name = format!("  {:<width$}", variant.name, width = NAMES - 4);
    let indent = " ".repeat(NAMES);
    let kind = variant.kind.map(|it| format!("kind: {}", it.word()));
    let lines = variant.summary.iter().cloned().chain(kind);
    let lines = lines.chain([expected(variant)]);
    let expected = Vec::from_iter(lines.map(|it| wrapped(&it, &indent, &indent))).join("\n");
    if name.trim_end().len() + 2 > NAMES {
        return format!("{}\n{expected}\n", name.trim_end());
    }
    format!("{name}  {}\n", expected.trim_start())
}

/// Summarises the expected verdicts, as in "violated: lost-update; reached: unlocked-write; all
/// else proved".
fn expected(variant: &Variant) -> String {
    let names = |word: &str| -> Vec<_> {
        let entries = variant
            .expectations
            .iter()
            .filter(|(_, it)| it.word == word);
        entries.map(|(id, _)| id.name()).collect()
    };
    let words = VERDICTS
        .into_iter()
        .map(|(word, _)| word)
        .filter(|word| !names(word).is_empty());
    let (proofs, others): (Vec<_>, Vec<_>) = words.partition(|word| {
        variant
            .expectations
            .values()
            .any(|own| own.word == *word && own.is_proof())
    });
    let rest = if others.is_empty() { "all" } else { "all else" };
    let others = others
        .iter()
        .map(|word| format!("{word}: {}", names(word).join(", ")));
    let parts: Vec<_> = others
        .chain(proofs.iter().map(|word| format!("{rest} {word}")))
        .collect();
    parts.join("; ")
}

/// The models as JSON. The shape is described in `docs/catalogue.schema.json`.
///
/// # Errors
/// If the JSON library rejects a value, which should not happen with these types.
pub fn json(models: &[ModelFile]) -> Result<String, serde_json::Error> {
    let catalogue = Catalogue {
        format: FORMAT,
        fencepost: env!("CARGO_PKG_VERSION"),
        models: models.iter().map(model_view).collect(),
    };
    serde_json::to_string_pretty(&catalogue).map(|text| text + "\n")
}

#[derive(Serialize)]
struct Catalogue<'a> {
    format: u32,
    fencepost: &'static str,
    models: Vec<ModelView<'a>>,
}

#[derive(Serialize)]
struct ModelView<'a> {
    name: &'a str,
    summary: &'a str,
    source: &'a str,
    path: &'a str,
    variants: Vec<VariantView<'a>>,
}

#[derive(Serialize)]
struct VariantView<'a> {
    name: &'a str,
    summary: Option<&'a str>,
    kind: Option<&'static str>,
    line: usize,
    expect: serde_json::Map<String, serde_json::Value>,
}

fn model_view(model: &ModelFile) -> ModelView<'_> {
    ModelView {
        name: &model.name,
        summary: &model.summary,
        source: &model.source,
        path: path_of(&model.origin),
        variants: model.variants.iter().map(variant_view).collect(),
    }
}

fn variant_view(variant: &Variant) -> VariantView<'_> {
    VariantView {
        name: &variant.name,
        summary: variant.summary.as_deref(),
        kind: variant.kind.map(VariantKind::word),
        line: variant.line,
        expect: variant
            .expectations
            .iter()
            .map(|(id, it)| (id.name().to_string(), it.word.into()))
            .collect(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use fencepost_output::terminal::WIDTH;

    #[test]
    fn the_list_for_a_terminal_only_counts_what_is_no_system() {
        let names = ["redlock", "recheck", "get-then-del"];
        let text = systems(&names.map(|it| fencepost_catalogue::get(it).unwrap()));
        assert_eq!(names.map(|it| text.contains(it)), [true, false, false]);
        assert!(text.contains("\n2 more models"), "{text}");
    }

    #[test]
    #[ignore = "slow"]
    fn the_text_table_fits_the_report_width() {
        for line in human(&fencepost_catalogue::models()).lines() {
            assert!(line.chars().count() <= WIDTH, "{line}");
        }
    }
}
