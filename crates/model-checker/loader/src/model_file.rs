//! [`ModelFile`]: a validated document from which models are built.
//!
//! Settings apply in *layers*: the file, then a variant or schedule, then overrides in order.
//!
//! - A *variant* is a named set of settings in the file. An *override* is a setting from the command line, such as `--set ttl=3`.
//!   A *schedule* is a stored execution, which can bring its own settings.
//! - A file in the *long form* contains code. A file in the *short form* has only settings, and expands to the long form.
//! - `time.step` is the longest time that a step of a client takes. A model needs it in order to use real durations.
//! - An *omission* is an error that lets the model be searched, but keeps its check from passing.
//! - The client *as it ships* has the settings that the file's `[storage]` table selects when no variant is named.

use std::path::Path;
use std::sync::Arc;

use fencepost_document::help::Cause;
use fencepost_document::node::{Entry, Node};
use fencepost_document::wording::{did_you_mean, for_a_shell, listed, quoted};
use fencepost_document::{Errors, SourceText, SpecError, read, toml};
use fencepost_language::program::Program;
use fencepost_language::program::timing::STEP_KEY;
use fencepost_language::settings::{Override, Quantity, file_kind};

use super::builder::ModelBuilder;
use super::code::ParseCache;
use super::directory::Directory;
use super::formatted::Formatted;
use super::model::Model;
use super::origin::{BUILT_IN, in_full, is_built_in};
use super::settings::{Settings, VARIANT_LAYER};
use super::storage::{self, STORAGE};
use super::variant::{self, Validation, Variant};
use super::{client_count, file_format, form, jobs, overrides, short};

/// The override layer of a schedule.
const SCHEDULE: usize = 1;

/// The layer of the first command-line override.
const FIRST_OVERRIDE: usize = 2;

/// A model file in either form that has been read and checked, its variants included.
#[derive(Clone, Debug)]
pub struct ModelFile {
    /// The file path, or a name in its place.
    pub origin: String,
    /// The name of the model.
    pub name: String,
    /// What it models, in one line; empty if the file does not say.
    pub summary: String,
    /// Where the system is described; empty if the file does not say.
    pub source: String,
    /// The variants, in the order of the file.
    pub variants: Vec<Variant>,
    /// The TOML of the file, without the variants.
    document: Node,
    builder: Arc<ModelBuilder>,
}

impl ModelFile {
    /// Parses a model file; `origin` names it in messages.
    ///
    /// # Errors
    /// All errors in the model and its variants, in source order.
    pub fn parse(origin: &str, text: &str) -> Result<ModelFile, Vec<SpecError>> {
        ModelFile::of_text(origin, text, None, Validation::Complete)
    }

    /// Reads a model file and the code files it includes.
    ///
    /// # Errors
    /// If the file is unreadable, longer than 1 MiB, neither UTF-8 nor UTF-16, or invalid.
    pub fn read(path: &Path) -> Result<ModelFile, Vec<SpecError>> {
        let text = read::text(path, "the model file").map_err(|error| vec![error])?;
        let directory = Directory::of(path);
        let origin = path.display().to_string();
        ModelFile::of_text(&origin, &text, Some(directory), Validation::Complete)
    }

    fn of_text(
        origin: &str,
        text: &str,
        directory: Option<Directory>,
        validation: Validation,
    ) -> Result<ModelFile, Vec<SpecError>> {
        let document = toml::parse(&SourceText::file(origin, text)).map_err(|error| vec![error])?;
        ModelFile::of_document(origin, document, directory, validation)
    }

    pub(super) fn of_document(
        origin: &str,
        mut document: Node,
        directory: Option<Directory>,
        validation: Validation,
    ) -> Result<ModelFile, Vec<SpecError>> {
        file_kind::no_schedule(&document).map_err(|error| vec![error])?;
        no_file_of_another_command(origin, &document).map_err(|error| vec![error])?;
        file_format::check(&document).map_err(|error| vec![error])?;
        let builder = Arc::new(ModelBuilder {
            origin: origin.to_string(),
            directory,
            parse_cache: ParseCache::default(),
        });
        let mut errors = Errors::default();
        storage::table::check(&document, &mut errors);
        let validated = |built: Result<Model, Vec<SpecError>>| match built? {
            model if validation == Validation::Strict && !model.omissions.is_empty() => {
                Err(model.omissions)
            }
            model => Ok(model),
        };
        let failures = match validation {
            Validation::Skipped => None,
            _ if jobs::is_form(&document) => {
                crate::variant::validated_jobs(&document, validation).err()
            }
            _ => with_any_step(&document, |root| validated(builder.as_written(root))).err(),
        };
        errors.extend(failures.unwrap_or_default());
        let model = |root: &Node| with_any_step(root, |root| validated(builder.model(root)));
        let variants = variant::take_all(&mut document, validation, &model, &mut errors);
        let words = |key| {
            let words = document.entry(key).and_then(|entry| entry.node.text());
            words.unwrap_or_default().to_string()
        };
        let (name, summary, source) = (words("name"), words("summary"), words("source"));
        errors.unless(|| ModelFile {
            origin: origin.to_string(),
            name,
            summary,
            source,
            variants,
            document,
            builder,
        })
    }

    /// The word that names this model on the command line.
    #[must_use]
    pub fn argument(&self) -> &str {
        if is_built_in(&self.origin) {
            &self.name
        } else {
            &self.origin
        }
    }

    /// The program of a variant, or of the model itself: the model first, then what the variant sets,
    /// then the overrides in their order.
    ///
    /// # Errors
    /// If there is no such variant, or if an override does not fit.
    pub fn program(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Arc<Program>, Vec<SpecError>> {
        let model = self.model(variant, overrides)?;
        Ok(model.program)
    }

    /// Builds the whole model, which has the sources, the bounds and the fencing rule beside the result of [`ModelFile::program`].
    ///
    /// # Errors
    /// The same errors as for [`ModelFile::program`].
    pub fn model(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Model, Vec<SpecError>> {
        let variant_flag = variant.map(|it| ("--variant", it.to_string()));
        let flags = variant_flag.into_iter().chain(set_flags(overrides));
        let attribute = |errors| self.attribute_errors(errors, variant, overrides);
        let known = match (variant, overrides) {
            (Some(name), []) => self.model_of(self.variant(name).map_err(|error| vec![error])?),
            _ => None,
        };
        let mut model = match known {
            Some(model) => model.clone(),
            None => {
                let document = self
                    .changed(variant, overrides)
                    .map_err(|error| vec![error])?;
                self.builder.model(&document).map_err(attribute)?
            }
        };
        if needs_step(&model.omissions) {
            model.omissions = attribute(model.omissions);
        }
        Ok(self.with_commands(model, flags))
    }

    /// The jobs of a file that [has them](ModelFile::has_jobs), in a variant and with the overrides in their order.
    ///
    /// # Errors
    /// The same errors as for [`ModelFile::program`].
    pub fn jobs(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<jobs::JobSet, Vec<SpecError>> {
        crate::job_set::read(
            &self
                .changed(variant, overrides)
                .map_err(|error| vec![error])?,
        )
    }

    /// Builds the model for one of the two parts of the proof that `--fencing reads` is safe.
    ///
    /// # Errors
    /// The same errors as for [`ModelFile::program`].
    pub fn token_model(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
        part: storage::tokens::TokenProof,
    ) -> Result<Model, Vec<SpecError>> {
        let document = self
            .changed(variant, overrides)
            .map_err(|error| vec![error])?;
        self.builder.for_token_proof(&document, part)
    }

    /// The cached model of a variant without overrides. It is `None` if that model has errors.
    fn model_of<'a>(&self, variant: &'a Variant) -> Option<&'a Model> {
        let build = || {
            let mut changed = self.document.clone();
            variant.apply(&mut changed).ok()?;
            with_any_step(&changed, |root| self.builder.model(root)).ok()
        };
        variant.model.get_or_init(build).as_ref()
    }

    /// Gives the sources that are not on disk the command that prints them. `flags` select the model's configuration.
    fn with_commands(
        &self,
        mut model: Model,
        flags: impl Iterator<Item = (&'static str, String)>,
    ) -> Model {
        let command = format!("fencepost models {}", for_a_shell(self.argument()));
        let flags = flags.map(|(flag, value)| format!(" {flag} {}", for_a_shell(&value)));
        let expands = format!("{command} --expanded{}", flags.collect::<String>());
        for source in Arc::make_mut(&mut model.sources) {
            if source.origin() == in_full(&self.origin) {
                source.command = Some(expands.as_str().into());
            } else if source.origin() == self.origin && is_built_in(&self.origin) {
                source.command = Some(command.as_str().into());
            }
        }
        model
    }

    /// What is set in a variant with these overrides.
    ///
    /// # Errors
    /// If there is no such variant, or if the model has no such key.
    pub fn settings(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Settings, SpecError> {
        Ok(Settings::of(&self.changed(variant, overrides)?))
    }

    /// Finds a parameter that sets the number of clients (`copies`) and also has another use, which `--clients` does not change.
    /// Returns the parameter's name, and the file and line of that use.
    #[must_use]
    pub fn reused_count(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
        model: &Model,
    ) -> Option<(String, String)> {
        let document = self.changed(variant, overrides).ok()?;
        let (name, place) = client_count::reused_parameter(&document, &model.sources)?;
        Some((
            name,
            format!("{}:{}", place.text().origin, place.line_and_column().0),
        ))
    }

    /// Whether the override sets the number of clients, or `any`.
    #[must_use]
    pub fn counts_clients(&self, change: &Override) -> bool {
        client_count::is_key(&self.document, change.key())
    }

    /// Whether the last setting of the number of clients, in the variant or the overrides, is `any`.
    #[must_use]
    pub fn asks_for_any_clients(&self, variant: Option<&str>, overrides: &[Override]) -> bool {
        let variant = variant.and_then(|name| self.variant(name).ok());
        let own = variant.into_iter().flat_map(|it| &it.settings);
        let mut settings = own.chain(overrides.iter().map(Override::entry));
        let last = settings.rfind(|it| client_count::is_key(&self.document, &it.key));
        last.is_some_and(client_count::is_any)
    }

    /// Attributes errors to the first override that breaks the model, unless the only problem is a missing `time.step`.
    fn attribute_errors(
        &self,
        errors: Vec<SpecError>,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Vec<SpecError> {
        // `errors_with(n)` gives the errors of the model with only the first `n` overrides.
        let errors_with = |count: usize| {
            let document = self.changed(variant, &overrides[..count]).ok()?;
            self.builder.model(&document).err()
        };
        let is_cause = |change: &usize| {
            // A later override may supply the step.
            errors_with(change + 1).is_some_and(|it| needs_step(&errors) || !needs_step(&it))
        };
        let is_incomplete = needs_step(&errors) && errors_with(0).is_some();
        let cause = (0..overrides.len())
            .find(is_cause)
            .filter(|_| !is_incomplete);
        // Suggest a variant that sets `time.step`, and prefer the variant that is named `defaults`.
        let timed = self.variants.iter().filter(|it| {
            Some(&*it.name) != variant && it.settings.iter().any(|it| it.key == STEP_KEY)
        });
        let timed = timed.min_by_key(|it| it.name != "defaults");
        let flag = match timed {
            Some(it) => format!("or pass `--variant {}`, which has real durations", it.name),
            None => "or pass `--set time.step=10ms`".to_owned(),
        };
        let of_storage = (needs_step(&errors) && self.is_valid_with_storage(overrides)).then_some(
            "or pass `--storage sql` or `--job`, without a variant, to check the \
                 client in its default configuration",
        );
        let attributed = errors.iter().cloned().map(|error| {
            let ways = [flag.as_str()].into_iter().chain(of_storage);
            let help = Vec::from_iter(ways.filter(|_| error.has_cause(Cause::NeedsStep)));
            match cause {
                Some(change) => error.because_of(&overrides[change].entry().node.place),
                None => error,
            }
            .help(help)
        });
        attributed.collect()
    }

    /// Whether the overrides fit the client as it ships, which `--storage` and `--job` check.
    fn is_valid_with_storage(&self, overrides: &[Override]) -> bool {
        let storage = Override::new(STORAGE, storage::Storage::Sql.name());
        self.changed(None, &[&[storage], overrides].concat())
            .is_ok_and(|document| self.builder.model(&document).is_ok())
    }

    /// The program of a schedule: the model first, then what the schedule sets, then the overrides in
    /// their order.
    ///
    /// # Errors
    /// If something that is set does not fit.
    pub fn of_schedule(
        &self,
        set: &[Entry],
        overrides: &[Override],
    ) -> Result<Model, Vec<SpecError>> {
        let written = |it: &Entry| ("--set", format!("{}={}", it.key, it.node.value.written()));
        let flags = set.iter().map(written).chain(set_flags(overrides));
        let changed = self.configured(None, set, overrides);
        let model = self.builder.model(&changed.map_err(|error| vec![error])?)?;
        Ok(self.with_commands(model, flags))
    }

    /// The formatted long-form text of a variant with overrides. A long-form file is returned
    /// unchanged.
    ///
    /// # Errors
    /// The same errors as for [`ModelFile::program`].
    pub fn expanded(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<String, Vec<SpecError>> {
        let document = self
            .changed(variant, overrides)
            .map_err(|error| vec![error])?;
        let model = self.builder.model(&document)?;
        let Some(short) = &model.short else {
            return Ok(self.document.place.text().content.clone());
        };
        let text = short::expanded(&document, short, &model.requirements_when_expanded());
        Ok(Formatted::of_text(&self.origin, text)?.after)
    }

    /// Whether the file is in the short form: a shorthand for a longer text.
    #[must_use]
    pub fn is_short(&self) -> bool {
        !short::is_long(&self.document) && !self.has_jobs()
    }

    /// Whether the file lists jobs.
    #[must_use]
    pub fn has_jobs(&self) -> bool {
        jobs::is_form(&self.document)
    }

    /// The real lock that a file of jobs names.
    ///
    /// # Errors
    /// If its table is malformed.
    pub fn named_lock(&self) -> Result<Option<jobs::NamedLock<'_>>, Vec<SpecError>> {
        jobs::named_lock(&self.document)
    }

    /// The built-in model whose jobs `--job` replaces.
    ///
    /// # Errors
    /// Never, as tests ensure.
    pub fn ideal_lock() -> Result<ModelFile, Vec<SpecError>> {
        parse_validated(
            &format!("{}{BUILT_IN}", jobs::IDEAL_LOCK),
            jobs::IDEAL_LOCK_TEXT,
        )
    }

    /// The keys of this model that can be set, as `--set` takes them, in the order of the file. The list is empty for jobs and for
    /// the short form, whose keys are the same in every model.
    #[must_use]
    pub fn parameters(&self) -> Vec<String> {
        if self.is_short() || self.has_jobs() {
            Vec::new()
        } else {
            overrides::settable(&self.document)
        }
    }

    /// Resolves a quantity that `sweep` varies: a numeric key, an alias or a parameter.
    pub fn quantity(&self, word: &str) -> Option<Quantity> {
        if self.is_short() || word == STEP_KEY {
            return Quantity::named(word);
        }
        let key = match word {
            "pause" => "adversary.pauses.length",
            "pauses" => "adversary.pauses.count",
            "drift" if overrides::range(&self.document, word).is_none() => "clock.drift",
            "offset" if overrides::range(&self.document, word).is_none() => "clock.offset",
            word => storage::table::parameter_for(&self.document, word).unwrap_or(word),
        };
        let key = key.to_string();
        let range = overrides::range(&self.document, &key)?;
        let known = Quantity::named(&key).filter(|known| known.key == key);
        let unnamed = Quantity {
            short: word.to_string(),
            what: format!("value of `{key}`"),
            unit: "",
            range,
            key,
        };
        Some(known.unwrap_or(unnamed))
    }

    /// The variant of this name.
    ///
    /// # Errors
    /// If there is none.
    pub fn variant(&self, name: &str) -> Result<&Variant, SpecError> {
        let found = self.variants.iter().find(|variant| variant.name == name);
        found.ok_or_else(|| self.no_variant(name))
    }

    fn no_variant(&self, name: &str) -> SpecError {
        let names = || self.variants.iter().map(|variant| variant.name.as_str());
        let error = SpecError::new(format!(
            "{} has no variant {}",
            quoted(&self.name),
            quoted(name)
        ))
        .in_file(&self.origin);
        if self.variants.is_empty() {
            error.note("this model does not define any variants")
        } else {
            error
                .note(format!("its variants are {}", listed(names(), "and")))
                .help(did_you_mean(name, names()))
        }
    }

    /// The document with a variant and the overrides applied.
    pub(crate) fn changed(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Node, SpecError> {
        self.configured(variant, &[], overrides).map_err(|error| {
            let is_fenced = |it: &&Variant| it.name.split('-').any(|it| it == "fenced");
            let fenced = self.variants.iter().find(is_fenced);
            let help = fenced.filter(|_| error.has_cause(Cause::NoRuleToSet));
            error.help(help.map(|it| format!("try `--variant {}`", it.name)))
        })
    }

    /// Applies the layers. The storage is chosen first, since other keys refer to it.
    fn configured(
        &self,
        variant: Option<&str>,
        schedule: &[Entry],
        overrides: &[Override],
    ) -> Result<Node, SpecError> {
        let of_schedule = schedule.iter().map(|entry| (SCHEDULE, entry));
        let all = of_schedule.chain((FIRST_OVERRIDE..).zip(overrides.iter().map(Override::entry)));
        let (storages, others): (Vec<_>, Vec<_>) = all.partition(|(_, entry)| entry.key == STORAGE);
        let mut document = self.document.clone();
        match (variant, storages.first()) {
            (Some(name), _) => self.variant(name)?.apply(&mut document)?,
            (None, Some((_, choice))) if !self.is_short() => {
                for entry in self.as_shipped(choice)? {
                    form::apply(&mut document, &entry, VARIANT_LAYER)?;
                }
            }
            (None, _) => {}
        }
        for (layer, entry) in storages.into_iter().chain(others) {
            form::apply(&mut document, entry, layer)?;
        }
        Ok(document)
    }

    /// The settings that `--storage` checks without a variant.
    fn as_shipped(&self, choice: &Entry) -> Result<Vec<Entry>, SpecError> {
        let variant = storage::table::text(&self.document, "variant");
        let mut settings = self.as_variant(variant, &[])?;
        settings.push(storage::single_fault::default_pause(choice));
        settings.extend(storage::table::settings(&self.document, "set")?);
        Ok(settings)
    }

    /// The settings of a single variant that has the same effect as this variant with these overrides.
    ///
    /// # Errors
    /// If there is no such variant.
    pub fn as_variant(
        &self,
        variant: Option<&str>,
        overrides: &[Override],
    ) -> Result<Vec<Entry>, SpecError> {
        let entries = overrides.iter().map(|it| it.entry().clone());
        let (storages, others): (Vec<_>, Vec<_>) = entries.partition(|entry| entry.key == STORAGE);
        let earlier = match (variant, storages.first()) {
            (Some(name), _) => self.variant(name)?.settings.clone(),
            (None, Some(choice)) if !self.is_short() => self.as_shipped(choice)?,
            (None, _) => Vec::new(),
        };
        let mut settings = Vec::<Entry>::new();
        for entry in [earlier, storages, others].concat() {
            settings.retain(|other| other.key != entry.key);
            settings.push(entry);
        }
        Ok(settings)
    }
}

/// Parses a built-in file that tests have validated. Unlike [`ModelFile::parse`], it builds a variant's model only on first use.
///
/// # Errors
/// Only some of the errors that [`ModelFile::parse`] finds.
pub fn parse_validated(origin: &str, text: &str) -> Result<ModelFile, Vec<SpecError>> {
    ModelFile::of_text(origin, text, None, Validation::Skipped)
}

/// Rejects a file that is meant for `test` or `audit` with one error, instead of an error for each unknown key.
fn no_file_of_another_command(origin: &str, document: &Node) -> Result<(), SpecError> {
    let file = for_a_shell(origin);
    for (key, kind, arguments) in [
        ("checks", "an application file", format!("test {file}")),
        (
            "start",
            "a server file",
            format!("test --server {file} -- COMMAND"),
        ),
        (
            "rule",
            "a log profile",
            format!("audit --profile {file} LOG"),
        ),
        (
            "defects",
            "an expectations file",
            format!("test --expect {file} -- COMMAND"),
        ),
    ] {
        if let Some(entry) = document
            .entry(key)
            .filter(|_| document.entry("client").is_none())
        {
            let (title, label) = (
                format!("this is {kind}, not a model"),
                format!("only {kind} has this key"),
            );
            return Err(SpecError::at(&entry.key_place, title, label)
                .help([format!("run: fencepost {arguments}")]));
        }
    }
    Ok(())
}

fn set_flags(overrides: &[Override]) -> impl Iterator<Item = (&'static str, String)> {
    overrides.iter().map(|it| ("--set", it.argument()))
}

fn needs_step(errors: &[SpecError]) -> bool {
    errors.iter().any(|error| error.has_cause(Cause::NeedsStep))
}

/// Builds a document that may leave `time.step` to a variant, a schedule or the command line. The missing step is then an omission.
fn with_any_step(
    root: &Node,
    build: impl Fn(&Node) -> Result<Model, Vec<SpecError>>,
) -> Result<Model, Vec<SpecError>> {
    match build(root) {
        Err(errors) if needs_step(&errors) => {
            let (mut timed, step) = (root.clone(), Override::new(STEP_KEY, "1ns"));
            let applied = form::apply(&mut timed, step.entry(), FIRST_OVERRIDE);
            if applied.is_err() {
                return Err(errors);
            }
            let mut model = build(&timed).map_err(|_| errors.clone())?;
            model.omissions.extend(errors);
            Ok(model)
        }
        built => built,
    }
}
