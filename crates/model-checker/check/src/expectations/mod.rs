//! `check --save-expect` records verdicts in the `expect` tables of a model file, so that later checks can compare with them.
//!
//! A *variant* is a named set of settings in the file. Its `expect` table maps each property to the expected verdict, and each entry is
//! an *expectation*. Variants are identified by their index in the file. A [`Recording`] loads the file and decides what changes, and
//! the module `edit` changes its text.

mod edit;
mod recordable;

use std::path::{Path, PathBuf};

use fencepost_document::encoding::Encoding;
use fencepost_document::node::{Entry, Node, Value};
use fencepost_document::toml::{self, Recovered};
use fencepost_document::{Location, SourceText, SpecError, read};
use fencepost_loader::draft::{self, Directory};
use fencepost_loader::{ExpectedVerdict, ModelFile};

use crate::Searched;
use crate::job::JobCheck;
use edit::Document;

/// The name of the variant that is added to a file without variants.
const NEW_VARIANT: &str = "default";

/// A model file whose verdicts are to be saved.
pub struct Recording {
    /// The model, without the expectations that do not load.
    pub file: ModelFile,
    pub path: PathBuf,
    text: String,
    encoding: Encoding,
    /// The index of the variant, and the key, of each expectation whose property does not exist or apply.
    obsolete: Vec<(usize, String)>,
}

/// What a check of one variant has decided.
pub struct Verdicts<'a> {
    pub origin: &'a str,
    variant: Option<&'a str>,
    /// The name of each property, and the value of `expect` that it meets.
    words: Vec<(&'static str, &'static str)>,
}

impl Verdicts<'_> {
    /// Returns `None` if the check is of the file's own settings, in addition to its variants. No `expect` table belongs to that check.
    pub fn of_model(check: &Searched) -> Option<Verdicts<'_>> {
        (!check.plan.is_beside_variants()).then(|| Verdicts {
            origin: &check.plan.origin,
            variant: check.plan.variant.as_deref(),
            words: check
                .properties()
                .filter_map(|row| Some((row.name(), row.word_to_expect()?)))
                .collect(),
        })
    }

    /// Does the same as [`Verdicts::of_model`] for a check of jobs.
    pub fn of_jobs(check: &JobCheck) -> Option<Verdicts<'_>> {
        let decided = check
            .verdicts()
            .into_iter()
            .filter(|own| own.verdict != ExpectedVerdict::Unknown);
        (!check.plan.checks_expectations() || check.plan.variant.is_some()).then(|| Verdicts {
            origin: &check.plan.file.origin,
            variant: check.plan.variant.as_deref(),
            words: decided
                .map(|own| (own.harm.name(), own.verdict.word()))
                .collect(),
        })
    }
}

/// One changed entry of an `expect` table.
pub struct Change {
    pub variant: String,
    pub property: String,
    /// The old verdict as it was written, or `None` for a new entry.
    pub old: Option<String>,
    /// The new verdict, or `None` for a removed entry.
    pub new: Option<&'static str>,
}

/// The new content of a file.
pub struct Update {
    /// The name of the variant that was added, if the file had no variants.
    pub new_variant: Option<&'static str>,
    pub content: Vec<u8>,
    pub changes: Vec<Change>,
}

impl Recording {
    /// Loads a model even if an edit has invalidated its expectations, as a new bound does.
    pub fn read(path: &Path) -> Result<Recording, Vec<SpecError>> {
        let (text, encoding) =
            read::text_and_encoding(path, "the model file").map_err(|it| vec![it])?;
        let mut root = parse(path, &text)?;
        let mut obsolete = Vec::new();
        let file = load(path, &root).or_else(|errors| {
            obsolete = forget_invalid_expectations(&mut root, &errors);
            load(path, &root)
        })?;
        Ok(Recording {
            file,
            path: path.to_path_buf(),
            text,
            encoding,
            obsolete,
        })
    }

    /// Whether the file still has the text that was checked.
    pub fn is_current(&self) -> bool {
        read::text(&self.path, "the model file").is_ok_and(|it| it == self.text)
    }

    /// The file with the verdicts of its checks; `None` if nothing changes.
    ///
    /// # Errors
    /// If the file would not load afterwards.
    pub fn update(&self, checks: &[Verdicts<'_>]) -> Result<Option<Update>, Vec<SpecError>> {
        let old = Document::new(self.text.clone()).map_err(|it| vec![it])?;
        let variants = Vec::from_iter(checks.iter().map(|it| self.changes(it, &old)));
        let document = self.edited(&old, &variants).map_err(|it| vec![it])?;
        let changes = Vec::from_iter(variants.into_iter().flat_map(|it| it.1));
        load(&self.path, &parse(&self.path, document.text())?)?;
        if changes.is_empty() {
            return Ok(None);
        }
        Ok(Some(Update {
            content: self.encoding.encode(document.text()),
            changes,
            new_variant: self.file.variants.is_empty().then_some(NEW_VARIANT),
        }))
    }

    /// The index of a check's variant, and what changes in it.
    fn changes(&self, check: &Verdicts<'_>, document: &Document) -> (usize, Vec<Change>) {
        let name = check.variant.unwrap_or(NEW_VARIANT);
        let position = self.file.variants.iter().position(|it| it.name == name);
        let variant = position.unwrap_or_default();
        let mut changes = Vec::new();
        let mut note = |property: &str, old, new| {
            changes.push(Change {
                variant: name.to_owned(),
                property: property.to_owned(),
                old,
                new,
            });
        };
        for &(key, word) in &check.words {
            let old = document.expectation(variant, key);
            if !old.as_ref().is_some_and(|it| it.eq_ignore_ascii_case(word)) {
                note(key, old, Some(word));
            }
        }
        for (_, key) in self.obsolete.iter().filter(|it| it.0 == variant) {
            note(key, document.expectation(variant, key), None);
        }
        (variant, changes)
    }

    /// Applies the changes, which are listed by the index of their variant. Each stage edits all variants together, because each stage
    /// parses the whole file again.
    fn edited(
        &self,
        old: &Document,
        variants: &[(usize, Vec<Change>)],
    ) -> Result<Document, SpecError> {
        // An element of `missing` is the index of a variant, with the pairs of property and verdict to add to it.
        let (mut replaced, mut missing) = (Vec::new(), Vec::new());
        for (variant, changes) in variants {
            let mut entries = Vec::new();
            for change in changes {
                match (&change.old, change.new) {
                    (Some(_), Some(word)) => {
                        replaced.extend(old.replace(*variant, &change.property, word));
                    }
                    (None, Some(word)) => entries.push((&*change.property, word)),
                    (_, None) => {}
                }
            }
            missing.extend((!entries.is_empty()).then_some((*variant, entries)));
        }
        let mut new = old.with(replaced)?;
        if self.file.variants.is_empty() && !missing.is_empty() {
            new = new.with([new.add_variant(NEW_VARIANT)])?;
        }
        new = new.with(missing.iter().filter_map(|it| new.add_table(it.0)))?;
        new = new.with(missing.iter().filter_map(|it| new.add(it.0, &it.1)))?;
        // Remove only one entry of each table at a time, because neighbouring entries share a comma.
        loop {
            let removals = Vec::from_iter(variants.iter().filter_map(|(variant, changes)| {
                let mut obsolete = changes.iter().filter(|it| it.new.is_none());
                obsolete.find_map(|it| new.remove(*variant, &it.property))
            }));
            if removals.is_empty() {
                return Ok(new);
            }
            new = new.with(removals)?;
        }
    }
}

fn parse(path: &Path, text: &str) -> Result<Node, Vec<SpecError>> {
    toml::parse(&SourceText::file(path.display().to_string(), text)).map_err(|it| vec![it])
}

fn load(path: &Path, root: &Node) -> Result<ModelFile, Vec<SpecError>> {
    let document = Recovered {
        root: root.clone(),
        errors: Vec::new(),
        is_reliable: true,
    };
    draft::load(&document, Some(Directory::of(path)))
}

/// Removes the expectations that have an error at their key, and returns the variant's index and the key of each. An expectation with
/// an error at its value is changed to `unknown` instead, so that its property is still checked.
fn forget_invalid_expectations(root: &mut Node, errors: &[SpecError]) -> Vec<(usize, String)> {
    let places = Vec::from_iter(errors.iter().filter_map(|it| Some(it.primary()?.0)));
    let has_error = |place: &Location| {
        places
            .iter()
            .any(|it| it.span() == place.span() && it.text() == place.text())
    };
    let variants = root
        .table_mut()
        .and_then(|it| it.get_mut("variant")?.list_mut());
    let mut obsolete = Vec::new();
    for (index, variant) in variants.into_iter().flatten().enumerate() {
        let Some(table) = variant
            .table_mut()
            .and_then(|it| it.get_mut("expect")?.table_mut())
        else {
            continue;
        };
        // Only a string is certain to be one piece of the text.
        let is_obsolete = |it: &mut Entry| it.node.text().is_some() && has_error(&it.key_place);
        obsolete.extend(
            table
                .entries
                .extract_if(.., is_obsolete)
                .map(|it| (index, it.key)),
        );
        for entry in &mut table.entries {
            if entry.node.text().is_some() && has_error(&entry.node.place) {
                entry.node.value = Value::Text("unknown".to_owned());
            }
        }
    }
    obsolete
}
