//! Builds a [`Model`] from a parsed model file.
//!
//! A file in the *long form* contains the code of its services and clients. A file in the *short form* has only settings, and is
//! first expanded to the long form. A *storage* is a library component for SQL, S3 or an API that `--storage` puts in place of the
//! model's own store. The *work* is the library procedure with which a client reads and writes that storage, and one unit of that
//! work is a *job*. An *omission* is an error that lets the model be searched, but keeps its check from passing.

use std::collections::BTreeSet;
use std::sync::Arc;

use fencepost_document::node::Node;
use fencepost_document::{Errors, SourceText, SpecError, toml};
use fencepost_language::resolve::declaration::LocatedDiagnostic;
use fencepost_language::resolve::{resolve_timed, resolve_with};

use super::code::{ParseCache, Source, with_notes};
use super::directory::Directory;
use super::model::{Model, StorageWork};
use super::remarks;
use super::short;
use super::storage::branches::{Answers, Chosen};
use super::storage::procedure::{self, Delivery};
use super::storage::tokens::TokenProof;
use super::storage::{self, Storage, StorageFaults};
use super::{jobs, long, origin, overrides};

#[derive(Debug)]
pub(super) struct ModelBuilder {
    pub origin: String,
    /// The base directory of included files; `None` if the model is not on disk.
    pub directory: Option<Directory>,
    pub parse_cache: ParseCache,
}

impl ModelBuilder {
    /// Builds a model to which a variant or options may have been applied.
    pub(super) fn model(&self, root: &Node) -> Result<Model, Vec<SpecError>> {
        self.build(root, false, None)
    }

    /// Builds the model of an unchanged file. Unlike `model`, it reports unused parameters.
    pub(super) fn as_written(&self, root: &Node) -> Result<Model, Vec<SpecError>> {
        self.build(root, true, None)
    }

    /// Builds the changed model for one of the two parts of the proof that `--fencing reads` is safe.
    pub(super) fn for_token_proof(
        &self,
        root: &Node,
        part: TokenProof,
    ) -> Result<Model, Vec<SpecError>> {
        self.build(root, false, Some(part))
    }

    /// `as_written` says that no variant or option has changed the file. Only then is an unused parameter an error, because a
    /// setting can replace a use.
    fn build(
        &self,
        root: &Node,
        as_written: bool,
        proof: Option<TokenProof>,
    ) -> Result<Model, Vec<SpecError>> {
        let mut model = match storage::chosen(root) {
            _ if jobs::is_form(root) => return Err(vec![jobs::not_a_model()]),
            Some(chosen) => self.with_storage(root, chosen, proof)?,
            None if short::is_long(root) => {
                self.long(root, self.directory.as_ref(), as_written, proof)?
            }
            None => self.short(root)?,
        };
        model.omissions.extend(model.omissions_in_code());
        let model = model.with_requirements(root).map_err(|error| vec![error])?;
        let model = model.with_accepted(root).map_err(|error| vec![error])?;
        Ok(self.with_printed_lines(model, root))
    }

    /// The printed expansion of a short form can have a `require` or `accept` line, which follows from the model. The code must
    /// have the line numbers of that text.
    fn with_printed_lines(&self, mut model: Model, root: &Node) -> Model {
        if let Some(short) = &model.short {
            let text = short::expanded(root, short, &model.requirements_when_expanded());
            let text = SourceText::file(origin::in_full(&self.origin), text);
            let moved = |it: &Source| {
                if it.origin() == text.origin {
                    it.moved_to(&text)
                } else {
                    it.clone()
                }
            };
            model.sources = model.sources.iter().map(moved).collect();
        }
        model
    }

    fn with_storage(
        &self,
        root: &Node,
        chosen: Storage,
        proof: Option<TokenProof>,
    ) -> Result<Model, Vec<SpecError>> {
        let mut root = root.clone();
        storage::reject_own_switches(&root)
            .and_then(|()| storage::token_settings(&root))
            .and_then(|token| {
                token
                    .iter()
                    .try_for_each(|entry| overrides::apply(&mut root, entry, 0))
            })
            .map_err(|error| vec![error])?;
        let model = self.long(&root, self.directory.as_ref(), false, proof)?;
        model
            .with_storage(chosen, &root)
            .map_err(|error| vec![error])
    }

    /// Expands a short form to the text of the long form, and builds the model from that text.
    fn short(&self, root: &Node) -> Result<Model, Vec<SpecError>> {
        let short = short::read(root)?;
        let text = short::expanded(root, &short, &[]);
        let text = SourceText::file(origin::in_full(&self.origin), text);
        let mut long = toml::parse(&text).map_err(|error| vec![error])?;
        short::restore_places(root, &short, &mut long);
        let model = self.long(&long, None, true, None)?;
        Ok(Model {
            fencing: Some(short.fencing),

            line: short::line(&short, &model.environment),
            rounded: [&short.times.rounded[..], &model.rounded].concat(),
            short: Some(Arc::new(short)),
            ..model
        })
    }

    /// Builds a model in the long form.
    ///
    /// `Answers` selects a version of the storage's code. The model is first built with the plain version. It is built again if the
    /// work must identify its job because a write may get no answer, or if the plain version gives errors.
    fn long(
        &self,
        root: &Node,
        directory: Option<&Directory>,
        as_written: bool,
        proof: Option<TokenProof>,
    ) -> Result<Model, Vec<SpecError>> {
        let with = |answers| self.resolve(root, directory, as_written, proof, answers);
        let mut services = root.entries_of("service").iter();
        match with(Answers::Plain) {
            Ok(model) => match (
                &model.work,
                storage::service(root).and_then(Storage::of_service),
            ) {
                (None, _) | (_, Some(Storage::Api)) => Ok(model),
                (Some(work), _) if work.delivery == Delivery::Reliable => Ok(model),
                // The other SQL rules refuse an older job's write anyway, or keep no record.
                (Some(work), Some(Storage::Sql))
                    if !["off", "cas", "issued"].contains(&&*work.rule) =>
                {
                    with(Answers::WithAllJobs)
                }
                _ => with(Answers::WithJob),
            },
            // The model may use the result of a write as a version. If that fails too, the shorter list of errors is reported.
            Err(errors) if services.any(|service| Storage::of_service(&service.node).is_some()) => {
                with(Answers::WithVersion)
                    .map_err(|others| std::cmp::min_by_key(errors, others, Vec::len))
            }
            result => result,
        }
    }

    /// Reads the long form, adds the storage's work to the code that calls it, and resolves all code to a program.
    fn resolve(
        &self,
        root: &Node,
        directory: Option<&Directory>,
        as_written: bool,
        proof: Option<TokenProof>,
        answers: Answers,
    ) -> Result<Model, Vec<SpecError>> {
        let mut errors = Errors::default();
        let without_work = storage::work::without_parameter(root);
        let chosen = Chosen {
            storage: storage::chosen(root),
            has_unbounded_work: without_work.is_some(),
            unlocks_early: storage::unlock::is_early(root),
            has_slow_start_up: storage::single_fault::start_up_time(root).is_some(),
            assumes_unique_tokens: proof == Some(TokenProof::OfRule),
            library: None,
        };
        let longest = storage::work::longest(root);
        let root = without_work.as_ref().unwrap_or(root);
        // A branch for another storage may be the only use of a parameter, so unused parameters are not reported then.
        let as_written = as_written
            && root.get("storage").is_none()
            && root
                .get("parameter")
                .is_none_or(|all| all.get(procedure::TIMEOUT).is_none());
        let mut read = long::read(root, directory, &self.parse_cache, as_written, &mut errors);
        if read.has_invalid_durations {
            return Err(errors.sorted());
        }
        let (store, mut has_work) = (storage::service(root), false);
        for (source, parsed) in read.sources.iter_mut().zip(&mut read.decl.sources) {
            // If this code calls the work, the work's procedure is appended to the code, which is then parsed again.
            let calls = store
                .and_then(Storage::of_service)
                .is_some_and(|kind| procedure::append(source, kind, root, proof));
            let is_storage = Storage::ALL
                .iter()
                .any(|kind| kind.component().code == source.code());
            has_work |= calls;
            if calls {
                parsed.text = source.code().to_owned();
                parsed.code = self.parse_cache.parse(source.code()).code.clone();
            } else if root.get("storage").is_some() {
                procedure::drop_unused_hook(&mut parsed.code, source);
            }
            let library = (calls || is_storage).then_some(answers);
            if library.is_some() || root.get("storage").is_some() {
                let start = if calls { source.own_code().len() } else { 0 };
                storage::branches::select(&mut parsed.code, Chosen { library, ..chosen }, start);
            }
        }
        let mut work = None;
        let resolved = match &read.times.timing {
            Some(timing) => resolve_timed(&read.decl, &read.properties, timing),
            None => resolve_with(&read.decl, &read.properties).map(|it| (it, BTreeSet::new())),
        };
        let program = resolved.map_err(|found| {
            let found = found
                .iter()
                .filter(|it| read.broken.is_independent(it, &read.decl));
            errors.extend(found.map(|found| to_spec_error(&read, root, found)));
        });
        let program = program.map(|(mut program, remarks)| {
            let named = program
                .services
                .iter_enumerated()
                .find(|(_, known)| known.name == storage::SERVICE);
            if let Some((id, _)) = named.filter(|_| has_work) {
                program.storage = Some(id);
                let timeout = procedure::timeout(root);
                work = Some(StorageWork {
                    rule: storage::rule(&read.decl).unwrap_or_default().to_owned(),
                    delivery: procedure::delivery(&program, id, &timeout),
                    repairs: storage::repairs(root),
                    timeout,
                    longest,
                    unlocks_early: chosen.unlocks_early,
                    stopping: storage::work::stopping(root),
                });
            }
            program.sharing.fair_polling = read.fair_polling;
            let (rounded, mut omissions) = remarks::worded(&program, &remarks, &read.sources);
            omissions.extend(remarks::about_annotations(&program, &read.sources));
            (program, rounded, omissions)
        });
        match program {
            Ok((program, rounded, omissions)) => errors.unless(|| Model {
                environment: read.environment(),
                rounded: [read.times.rounded, rounded].concat(),
                warnings: read
                    .broken_limits
                    .iter()
                    .map(|limit| limit.warning.clone())
                    .collect(),
                broken_limits: read.broken_limits,
                bounds: [read.bounds, program.assumptions()].concat(),
                program: Arc::new(program),
                sources: read.sources.into(),
                parameters: read.decl.parameters,
                fencing: read.fencing,
                required: None,
                storage: None,
                storage_faults: StorageFaults::default(),
                work,
                accepted: Vec::new(),
                shared_data: std::sync::OnceLock::new(),
                line: read.line,
                short: None,
                set: overrides::numbers(root),
                omissions,
            }),
            Err(()) => Err(errors.sorted()),
        }
    }
}

/// Maps a resolver diagnostic to its file location.
fn to_spec_error(read: &long::LongForm, root: &Node, found: &LocatedDiagnostic) -> SpecError {
    let source = found
        .source
        .and_then(|source| read.sources.get(usize::from(source)));
    let place = found
        .parameter
        .and_then(|place| read.places.get(usize::try_from(place).ok()?));
    let diagnostic = &found.diagnostic;
    match (source, place) {
        (Some(source), place) => {
            let error = source.to_spec_error(diagnostic);
            match (&found.beside, place) {
                (Some((span, label)), _) => error.beside(&source.place(span), &**label),
                (None, Some(place)) => error.beside(place, ""),
                (None, None) => error,
            }
        }
        (None, Some(place)) => {
            let error = SpecError::at(place, &*diagnostic.title, &*diagnostic.label);
            with_notes(error, diagnostic)
        }
        (None, None) => {
            let error = SpecError::new(&*diagnostic.title).in_file(&root.place.text().origin);
            with_notes(error, diagnostic)
        }
    }
}
