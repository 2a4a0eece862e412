//! The identifiers of state variables.
//!
//! Invariant: identifiers are unique and have an underscore inside. That keeps them apart from most keywords of
//! Promela and C, and from the export's own one-word names such as `temp_`.

use std::collections::BTreeSet;

/// Prefixes of Promela keywords, of macros in the C headers that `pan.c` includes, and of the export's own names.
const RESERVED: [&str; 12] = [
    "c_",
    "d_",
    "D_p",
    "pc_",
    "get_pr",
    "set_pr",
    "sa_",
    "si_",
    "st_",
    "sigev_",
    "check_violated",
    "cut_off",
];
/// SPIN copies identifiers into fixed-size buffers. The declaration's comment has the full name.
const MAX_LENGTH: usize = 60;

#[derive(Default)]
pub(crate) struct Identifiers {
    taken: BTreeSet<String>,
}

impl Identifiers {
    /// Returns a new identifier that resembles the description.
    pub(crate) fn add(&mut self, description: &str) -> String {
        let words = description.split(|it: char| !it.is_ascii_alphanumeric());
        let mut stem = words
            .filter(|it| !it.is_empty())
            .collect::<Vec<_>>()
            .join("_");
        stem.truncate(MAX_LENGTH);
        // Names without a lower-case letter could be macros.
        let is_safe = stem.contains('_')
            && stem.starts_with(char::is_alphabetic)
            && stem.contains(char::is_lowercase)
            && !RESERVED.iter().any(|it| stem.starts_with(it));
        if !is_safe {
            stem.insert_str(0, "v_");
        }
        let (mut name, mut suffix) = (stem.clone(), 1);
        while !self.taken.insert(name.clone()) {
            suffix += 1;
            name = format!("{stem}_{suffix}");
        }
        name
    }
}
