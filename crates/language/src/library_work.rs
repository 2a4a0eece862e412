//! Marks a program whose work on its storage comes from the library. The user has not seen that
//! code, so reports describe it in other words.

use crate::program::{Program, ServiceId};

/// Records the service of the storage.
pub fn mark(program: &mut Program, storage: ServiceId) {
    program.properties.annotations.library_storage = Some(storage);
}

/// The service of the storage, if the program is marked.
#[must_use]
pub fn storage(program: &Program) -> Option<ServiceId> {
    program.annotations().library_storage
}
