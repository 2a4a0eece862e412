//! Keeps the documents that are open in the editor, and caches their analyses.
//!
//! An *analysis* is the result of loading a document, with its errors. A document is either a model file in TOML, or a *code file*
//! with the extension `.lock`, which a model includes. A code file is analysed as part of a model that includes it, if such a
//! model can be found. The unsaved text of an open code file takes precedence over the file on disk.

use std::cell::OnceCell;
use std::collections::HashMap;
use std::fs;
use std::path::{Path, PathBuf};

use fencepost_document::toml::{self, Recovered};
use fencepost_document::{Location, SourceText, read};
use fencepost_loader::draft::{self, Directory, code_files};
use fencepost_loader::formatted::begins_code;
use gen_lsp_types::{self as lsp, Uri};

use crate::analysis::Analysis;
use crate::text::Lines;
use crate::uri;

/// The number of characters that are read to decide whether an overlong document is a model or a model's code.
const RECOGNISED_CHARACTERS: usize = 200_000;

#[derive(Default)]
pub(crate) struct Workspace {
    documents: HashMap<Uri, Document>,
}

pub(crate) struct Document {
    pub(crate) text: String,
    pub(crate) version: i32,
    /// Whether the editor's diagnostics are out of date.
    is_stale: bool,
    /// The cached analysis. It contains `None` if the document belongs to another tool.
    analysis: OnceCell<Option<Analysis>>,
}

impl Workspace {
    pub(crate) fn document(&self, uri: &Uri) -> Option<&Document> {
        self.documents.get(uri)
    }

    pub(crate) fn put(&mut self, uri: Uri, text: String, version: i32) {
        self.forget_dependants();
        let document = Document {
            text,
            version,
            is_stale: true,
            analysis: OnceCell::new(),
        };
        self.documents.insert(uri, document);
    }

    pub(crate) fn close(&mut self, uri: &Uri) {
        self.documents.remove(uri);
        self.forget_dependants();
    }

    /// Drops the analyses that may depend on another file.
    pub(crate) fn forget_dependants(&mut self) {
        for (uri, document) in &mut self.documents {
            let analysis = document.analysis.get().and_then(Option::as_ref);
            let root = analysis.and_then(|it| it.root.as_ref());
            if is_code_file(uri) || root.is_some_and(|it| !code_files(it).is_empty()) {
                document.analysis.take();
                document.is_stale = true;
            }
        }
    }

    /// Returns a document whose diagnostics must be sent to the editor again, and marks the document as up to date.
    pub(crate) fn take_stale(&mut self) -> Option<Uri> {
        let (uri, document) = self.documents.iter_mut().find(|it| it.1.is_stale)?;
        document.is_stale = false;
        Some(uri.clone())
    }

    pub(crate) fn analysis(&self, uri: &Uri) -> Option<&Analysis> {
        let document = self.documents.get(uri)?;
        let analyse = || self.analyse(uri, &document.text);
        document.analysis.get_or_init(analyse).as_ref()
    }

    /// Whether a document is too long to be analysed, and starts like a model or its code.
    pub(crate) fn is_too_long(&self, uri: &Uri) -> bool {
        let Some(document) = self
            .documents
            .get(uri)
            .filter(|document| !fits(&document.text))
        else {
            return false;
        };
        let lines = document.text.split_inclusive('\n');
        let code =
            lines.filter(|line| !line.trim_start().starts_with('#') && !line.trim().is_empty());
        let start = String::from_iter(code.flat_map(str::chars).take(RECOGNISED_CHARACTERS));
        if is_code_file(uri) {
            start.lines().any(begins_code)
        } else {
            model(uri.to_string(), &start).is_some()
        }
    }

    /// Returns the analysis that a document would have with this text. Returns `None` if the text is too long, or is neither a
    /// model nor a model's code.
    pub(crate) fn analyse(&self, uri: &Uri, text: &str) -> Option<Analysis> {
        if !fits(text) {
            return None;
        }
        let path = uri::to_path(uri);
        let origin = path
            .as_ref()
            .map_or(uri.to_string(), |it| it.display().to_string());
        if !is_code_file(uri) {
            let document = model(origin, text)?;
            let directory = path.map(|it| self.directory(&it, &document));
            return Some(Analysis::of_model(document, directory));
        }
        let Some((document, mut directory, name)) = path.and_then(|it| self.model_using(&it))
        else {
            // No model includes this file. Other tools use the extension `.lock` too, so analyse the file only if it looks like a
            // model's code.
            let is_code = text.lines().any(begins_code);
            return is_code.then(|| Analysis::of_code(SourceText::file(origin, text), None));
        };
        let code = SourceText::file(directory.path.join(&name).display().to_string(), text);
        directory.unsaved.insert(name, text.to_owned());
        let model = Analysis::of_model(document, Some(directory));
        Some(Analysis::of_code(code, Some(model)))
    }

    /// Returns the directory of a model, together with the editor's text of each open code file that the model includes.
    fn directory(&self, model: &Path, document: &Recovered) -> Directory {
        let mut directory = Directory::of(model);
        for name in code_files(&document.root) {
            if let Some((_, open)) = self.open_at(&directory.path.join(name))
                && fits(&open.text)
            {
                directory.unsaved.insert(name.to_owned(), open.text.clone());
            }
        }
        directory
    }

    fn open_at(&self, path: &Path) -> Option<(&Uri, &Document)> {
        let path = Some(uri::normalised(path));
        self.documents
            .iter()
            .find(|(uri, _)| uri::to_path(uri) == path)
    }

    /// Finds the first model that includes a code file, and returns its TOML, its directory and the name under which it includes the
    /// file. Open documents are tried first, then the files in the code file's directory and in the directory above.
    fn model_using(&self, code: &Path) -> Option<(Recovered, Directory, String)> {
        let file_name = code.file_name()?.to_str()?;
        let open = sorted(self.documents.keys().filter_map(uri::to_path));
        let nearby = code.ancestors().skip(1).take(2).flat_map(|directory| {
            let entries = fs::read_dir(directory).into_iter().flatten().flatten();
            sorted(entries.map(|it| it.path()).filter(|it| it.is_file()))
        });
        let paths = open.into_iter().chain(nearby);
        let mut paths = paths.filter(|path| path.extension().is_some_and(|it| it == "toml"));
        paths.find_map(|path| {
            let text = match self.open_at(&path) {
                Some((_, open)) => open.text.clone(),
                None => read::text(&path, "the model file").ok()?,
            };
            let text = Some(text).filter(|text| fits(text) && text.contains(file_name))?;
            let document = model(path.display().to_string(), &text)?;
            let directory = self.directory(&path, &document);
            let mut names = code_files(&document.root).into_iter();
            let name = names.find(|it| uri::normalised(&directory.path.join(it)) == code)?;
            let name = name.to_owned();
            Some((document, directory, name))
        })
    }

    /// Converts a location for the editor. Returns `None` if the location is not in a file, as with the built-in library.
    pub(crate) fn locate(&self, place: &Location) -> Option<lsp::Location> {
        let origin = &place.text().origin;
        let (path, unsaved) = (Path::new(origin), Uri::from(&**origin));
        let uri = match self.open_at(path) {
            Some((uri, _)) => uri.clone(),
            None if self.documents.contains_key(&unsaved) => unsaved,
            None if path.is_absolute() && path.is_file() => uri::of_path(path),
            None => return None,
        };
        let range = Lines::new(&place.text().content).range(&place.span());
        Some(lsp::Location { uri, range })
    }
}

/// Whether `check` would read a file with this text.
fn fits(text: &str) -> bool {
    read::check_length(Path::new(""), text.as_bytes()).is_ok()
}

fn is_code_file(uri: &Uri) -> bool {
    uri.as_ref().to_ascii_lowercase().ends_with(".lock")
}

/// Parses the text as TOML, tolerating syntax errors. Returns `None` if the text does not look like a model.
fn model(origin: String, text: &str) -> Option<Recovered> {
    let document = toml::parse_recovering(&SourceText::file(origin, text));
    draft::is_model(&document.root).then_some(document)
}

fn sorted(paths: impl Iterator<Item = PathBuf>) -> Vec<PathBuf> {
    let mut paths: Vec<_> = paths.collect();
    paths.sort();
    paths
}
