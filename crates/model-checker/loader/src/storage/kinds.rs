//! The storages of the library.

use fencepost_document::node::Node;
use fencepost_semantics::property::Property;

use crate::library::{self, Component};

/// A value of `--storage`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Storage {
    /// A row that is read and written back.
    Sql,
    /// An object that is read and replaced.
    S3,
    /// A call to an outside service, and its record.
    Api,
}

impl Storage {
    /// In the order of help texts.
    pub const ALL: [Storage; 3] = [Storage::Sql, Storage::S3, Storage::Api];

    /// Its word on the command line.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.component().name.trim_start_matches("library/")
    }

    /// Its values for `--fencing`: `off`, and then the rules in the order in which to suggest them.
    #[must_use]
    pub fn rules(self) -> &'static [&'static str] {
        self.component().parameters[0].one_of
    }

    pub(crate) fn of_service(service: &Node) -> Option<Storage> {
        Storage::of_component(service.get("use")?.text()?)
    }

    pub(crate) fn of_component(name: &str) -> Option<Storage> {
        Storage::ALL
            .into_iter()
            .find(|storage| storage.component().name == name)
    }

    pub(crate) fn component(self) -> &'static Component {
        match self {
            Storage::Sql => library::SQL,
            Storage::S3 => library::S3,
            Storage::Api => library::API,
        }
    }

    /// Its harm, and progress: a store that refuses everything comes to no harm either.
    pub(crate) fn required(self) -> [Property; 2] {
        match self {
            Storage::Sql | Storage::S3 => [Property::LostUpdate, Property::WorkDone],
            Storage::Api => [Property::DuplicateEffect, Property::StuckLock],
        }
    }
}

/// Whether the rule compares the lock's token.
pub(crate) fn needs_token(rule: &str) -> bool {
    matches!(rule, "on" | "writes" | "reads")
}
