//! The long form: from the tree of a model file to what the resolver wants to know.
//!
//! Each table has a file: `parameter`, `service`, `client`, `adversary`, `network`, `clock`. A mistake in
//! one key hides no other: whatever can be read is read, and a value that cannot be gets a stand-in, so
//! that the code is looked at all the same.

mod adversary;
mod bounds;
mod client;
mod clock;
mod delivery;
mod network;
mod parameter;
mod partition;
mod program_text;
mod reader;
mod service;
mod summary;

use std::path::Path;

use fencepost_language::declaration::{LocatedDiagnostic, ModelDecl};
use fencepost_language::document::node::Node;
use fencepost_language::document::{Errors, Location};

use super::code::{Parses, Source};
use super::keys;
use crate::fencing::Fencing;
use reader::{Broken, Reader};

/// What a model file says, for the resolver, and what it does not need to know.
#[derive(Debug)]
pub(super) struct Read {
    pub page: ModelDecl,
    /// Where the code texts of the page stand, in their order.
    pub sources: Vec<Source>,
    /// The places that the page refers to by number.
    pub places: Vec<Location>,
    /// What limits a claim about this model, one phrase each.
    pub bounds: Vec<String>,
    /// Everything that changes verdicts and is no code, in one line.
    pub line: String,
    /// The rule by which the only protected value of the library refuses writes.
    pub fencing: Option<Fencing>,
    /// What of the code could not be read.
    pub broken: Broken,
}

impl Read {
    /// Whether what the resolver found is a mistake by itself, and does not follow from code that could not be
    /// read. Services call nobody; clients call services.
    pub(super) fn stands_alone(&self, found: &LocatedDiagnostic) -> bool {
        let Broken {
            any,
            services,
            sources,
        } = &self.broken;
        let is_service = |source| self.page.services.iter().any(|one| one.source == source);
        !any || found
            .source
            .is_some_and(|source| !sources.contains(&source) && (!services || is_service(source)))
    }
}

/// Reads a whole model file in the long form, as it is written or with something set.
pub(super) fn read(
    root: &Node,
    directory: Option<&Path>,
    parses: &Parses,
    as_written: bool,
    errors: &mut Errors,
) -> Read {
    let mut reader = Reader {
        errors,
        parses,
        directory: directory.map(Path::to_path_buf),
        page: ModelDecl::default(),
        sources: Vec::new(),
        places: Vec::new(),
        rules: Vec::new(),
        broken: Broken::default(),
        as_written,
    };
    let mut bounds = Vec::new();
    if let Some(fields) = reader.fields("", root, &keys::model()) {
        bounds = reader.front_matter(&fields);
        parameter::read_all(&mut reader, &fields);
        service::read_all(&mut reader, &fields);
        reader.broken.services = reader.broken.any;
        client::read_all(&mut reader, &fields);
        program_text::read_nodes(&mut reader, &fields);
        adversary::read(&mut reader, &fields);
        network::read(&mut reader, &fields);
        clock::read(&mut reader, &fields);
    }
    bounds.extend(bounds::of(&reader.page.adversary));
    bounds.extend(reader.page.services.iter().filter_map(bounds::under_way));
    Read {
        fencing: reader.fencing(),
        line: summary::line(&reader.page),
        page: reader.page,
        sources: reader.sources,
        places: reader.places,
        bounds,
        broken: reader.broken,
    }
}
