//! The `format` key: which properties existed when a model file was written.
//!
//! A release that adds a property, or asks one in more models, adds a format. Existing formats keep
//! their set of properties, so a new property cannot fail an older file.

use std::ops::RangeInclusive;

use fencepost_document::SpecError;
use fencepost_document::fields::Field;
use fencepost_document::node::Node;
use fencepost_language::program::Program;
use fencepost_semantics::property::Property;

use super::fencing::Fencing;
use super::origin::is_built_in;
use super::short::shape::{Short, Step};

/// The properties of format 1.
const ORIGINAL_PROPERTIES: [Property; 8] = [
    Property::GrantOverlap,
    Property::DoubleGrant,
    Property::TokenOrder,
    Property::StaleOverwrite,
    Property::LostUpdate,
    Property::FalseRejection,
    Property::UnlockedWrite,
    Property::StuckLock,
];

/// The format of a model file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FileFormat {
    /// The format version.
    pub number: u16,
    /// Whether the file has a `format` key. Otherwise the number is inferred from its content.
    pub is_declared: bool,
}

impl FileFormat {
    /// The format that `new` writes.
    pub const CURRENT: u16 = 9;

    /// Whether the format is older than `background`, and than the rule for threads at work.
    #[must_use]
    pub fn predates_background(self) -> bool {
        self.number < 6
    }

    /// Whether the format is older than `leaked-lock`, the holds of threads, and marks that name their lock.
    #[must_use]
    pub fn predates_contenders(self) -> bool {
        self.number < 5
    }

    /// Whether the format is older than `indefinitely` and `under`, and than the need for `want`.
    #[must_use]
    pub fn predates_annotations(self) -> bool {
        self.number < 4
    }

    /// Whether the format is older than `require`, and than the rule for passing that came with it.
    #[must_use]
    pub fn predates_require(self) -> bool {
        self.number < 4
    }

    /// The valid numbers. The long form was introduced with format 2.
    pub(super) fn range(is_long: bool) -> RangeInclusive<u16> {
        (if is_long { 2 } else { 1 })..=FileFormat::CURRENT
    }

    /// Reads or infers the format of a whole file.
    pub(super) fn of(root: &Node, is_long: bool) -> Result<FileFormat, SpecError> {
        let declared = root.entry("format");
        let number = match declared {
            Some(entry) => read(&entry.node, is_long)?,
            None => infer(root, is_long),
        };
        Ok(FileFormat {
            number,
            is_declared: declared.is_some(),
        })
    }

    /// Whether the release that introduced this format asks the property of the model.
    pub(super) fn asks(self, property: Property, program: &Program, short: Option<&Short>) -> bool {
        match self.number {
            1 => short.is_some_and(|short| was_asked_in_format_1(property, short)),
            2 => property.was_asked_in_format_2(program),
            3 => property.was_asked_in_format_3(program),
            _ => property.not_asked(program).is_none(),
        }
    }
}

fn read(node: &Node, is_long: bool) -> Result<u16, SpecError> {
    let field = Field {
        path: "format".into(),
        node,
    };
    field.whole(FileFormat::range(is_long)).map_err(|error| {
        let is_newer = node.whole() > Some(FileFormat::CURRENT.into());
        error.help(is_newer.then_some("upgrade Fencepost to read files of a newer format"))
    })
}

/// A file without the key is older than format 4, and is dated by its form and expectations.
fn infer(root: &Node, is_long: bool) -> u16 {
    let variants = root.items_of("variant");
    let expects_later_property = variants
        .iter()
        .flat_map(|variant| variant.entries_of("expect"))
        .filter_map(|entry| Property::from_name(&entry.key))
        .any(|property| !ORIGINAL_PROPERTIES.contains(&property));
    if is_built_in(&root.place.text().origin) {
        FileFormat::CURRENT
    } else if is_long && variants.is_empty() {
        // A program without variants is typically a first draft, in which every violation must count.
        3
    } else if is_long || expects_later_property {
        2
    } else {
        1
    }
}

fn was_asked_in_format_1(property: Property, short: &Short) -> bool {
    let clients = || short.clients.iter();
    let writes = clients().any(|client| client.program.contains(&Step::Write));
    match property {
        Property::StaleOverwrite | Property::LostUpdate | Property::UnlockedWrite => writes,
        Property::FalseRejection => writes && short.fencing != Fencing::Off,
        Property::StuckLock => {
            clients().any(|client| client.attempts.is_none() || client.rounds.is_none())
        }
        _ => ORIGINAL_PROPERTIES.contains(&property),
    }
}
