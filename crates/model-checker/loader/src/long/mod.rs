//! Reads a long-form document into the resolver's input, with one submodule per table.
//!
//! Invalid values are reported and replaced by placeholders, so that other keys and the code are
//! still checked.
//!
//! The *long form* of a model file declares services and clients with code. The *resolver*, in the crate `language`, checks the
//! names and types of that code and builds the program.

mod adversary;
mod bounds;
mod broken;
mod client;
mod clock;
mod delivery;
mod limit;
mod network;
mod parameter;
mod partition;
mod program_text;
mod property;
mod rate;
mod reader;
mod service;
mod summary;
mod without_clients;

use fencepost_document::node::Node;
use fencepost_document::{Errors, Location};
use fencepost_language::resolve::declaration::{ModelDecl, PropertyDecl};

use super::broken_limit::BrokenLimit;
use super::code::{ParseCache, Source};
use super::keys;
use crate::directory::Directory;
use crate::fencing::Fencing;
use crate::times::Times;
use broken::Broken;
use reader::Reader;

/// The resolver's input, with locations and descriptions for reports.
#[derive(Debug)]
pub(super) struct LongForm {
    pub decl: ModelDecl,
    pub times: Times,
    /// Whether a parameter that may be a duration is invalid. Its placeholder would cause errors wherever it is used.
    pub has_invalid_durations: bool,
    pub properties: Vec<PropertyDecl>,
    pub sources: Vec<Source>,
    /// The locations in the file. The declarations refer to them by their index in this list.
    pub places: Vec<Location>,
    /// The limits within which a proof holds, as phrases such as "at most 1 crash".
    pub bounds: Vec<String>,
    /// A one-line summary of the settings that affect verdicts.
    pub line: String,
    pub fencing: Option<Fencing>,
    pub fair_polling: bool,
    pub broken_limits: Vec<BrokenLimit>,
    pub broken: Broken,
}

impl LongForm {
    /// The phrases of the one-line summary that describe crashes, clocks and the network.
    pub(super) fn environment(&self) -> Vec<String> {
        summary::environment(&self.decl, &self.times)
    }
}

/// Reads all tables, and adds their errors to `errors`. `as_written` says that no overrides have been applied to the document.
pub(super) fn read(
    root: &Node,
    directory: Option<&Directory>,
    parse_cache: &ParseCache,
    as_written: bool,
    errors: &mut Errors,
) -> LongForm {
    let mut reader = Reader {
        errors,
        parse_cache,
        directory,
        decl: ModelDecl::default(),
        times: Times::default(),
        sources: Vec::new(),
        places: Vec::new(),
        rules: Vec::new(),
        broken: Broken::default(),
        as_written,
    };
    let mut bounds = Vec::new();
    let mut has_invalid_durations = false;
    let mut properties = Vec::new();
    let mut broken_limits = Vec::new();
    let mut fair_polling = false;
    if let Some(fields) = reader.fields("", root, &keys::model()) {
        bounds = reader.front_matter(&fields);
        reader.times = Times::read(&fields, reader.errors);
        if let Some(field) = fields.optional("fair-polling") {
            fair_polling = reader.errors.take(field.flag()) == Some(true);
        }
        parameter::read_all(&mut reader, &fields);
        service::read_all(&mut reader, &fields);
        reader.broken.lacks_service = reader.broken.lacks_code;
        client::read_all(&mut reader, &fields);
        has_invalid_durations =
            !reader.errors.is_empty() && (reader.times.is_timed() || parameter::any_has_unit(root));
        program_text::read_nodes(&mut reader, &fields);
        adversary::read(&mut reader, &fields);
        network::read(&mut reader, &fields);
        clock::read(&mut reader, &fields);
        without_clients::check(&mut reader, &fields);
        properties = property::read_all(&mut reader, &fields);
        broken_limits = limit::read_all(&mut reader, &fields);
    }
    reader.broken.report(&reader.decl, reader.errors);
    bounds.extend(bounds::of(&reader.decl.adversary, &reader.times));
    bounds.extend(reader.decl.services.iter().filter_map(bounds::in_flight));
    LongForm {
        fencing: reader.fencing(),

        line: summary::line(&reader.decl, &reader.times),
        fair_polling,
        broken_limits,
        decl: reader.decl,
        times: reader.times,
        has_invalid_durations,
        properties,
        sources: reader.sources,
        places: reader.places,
        bounds,
        broken: reader.broken,
    }
}
