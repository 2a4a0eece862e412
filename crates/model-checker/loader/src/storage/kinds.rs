//! The kinds of storage that `--storage` can select. Each is a component of the built-in library.
//!
//! A *rule* is a value of `--fencing`, and says how the storage protects its data.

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
    /// All kinds, in the order in which help texts list them.
    pub const ALL: [Storage; 3] = [Storage::Sql, Storage::S3, Storage::Api];

    /// The value of `--storage` that selects this storage.
    #[must_use]
    pub fn name(self) -> &'static str {
        self.component().name.trim_start_matches("library/")
    }

    /// The values that `--fencing` accepts for this storage: `off`, and then the rules in the order in which to suggest them.
    #[must_use]
    pub fn rules(self) -> &'static [&'static str] {
        // The first parameter of each storage component is its fencing rule.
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

    /// The properties that a check with this storage requires: one for safety and one for progress.
    ///
    /// Progress is needed because a store that rejects every request would also be safe.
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
