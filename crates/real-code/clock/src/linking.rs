//! Finds out how a program is linked, which decides whether it can get virtual time from the preloaded library.
//!
//! That library replaces functions of glibc, so it works only for a program that calls glibc through dynamic linking.

use std::fs::File;
use std::path::Path;

use elf::ElfStream;
use elf::endian::AnyEndian;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Linking {
    /// Go makes its own system calls, even if it is linked with glibc.
    Go,
    Glibc,
    StaticOrMusl,
}

impl Linking {
    /// `None` unless the file is a readable ELF file.
    pub(super) fn of(program: &Path) -> Option<Linking> {
        let mut file = ElfStream::<AnyEndian, _>::open_stream(File::open(program).ok()?).ok()?;
        if file.section_header_by_name(".go.buildinfo").ok()?.is_some() {
            return Some(Linking::Go);
        }
        let loader = match file.section_header_by_name(".interp").ok()?.copied() {
            Some(section) => file.section_data(&section).ok()?.0,
            None => &[],
        };
        Some(if String::from_utf8_lossy(loader).contains("ld-linux") {
            Linking::Glibc
        } else {
            Linking::StaticOrMusl
        })
    }
}
