//! The released [`Section`], which cannot grow and so names only ten of the sections.

use fencepost_report::ReportOptions;

use super::section::{GuideSection, UnknownSection, position};
use super::{SearchOptions, StudyError};

/// A section of the study guide.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub enum Section {
    /// 5.1: the clause that makes a lock a lease.
    NoExpiry,
    /// 6.1: the corrupted run.
    Corrupted,
    /// 6.2: its arithmetic.
    Arithmetic,
    /// 6.3: the same schedule, fenced.
    Fenced,
    /// 6.4: the number of lock servers.
    Servers,
    /// 6.5: the length of leases and of pauses.
    LeaseLengths,
    /// 6.6: where the effect vanishes.
    Vanishing,
    /// 7.2: the check before the write.
    Recheck,
    /// 7.3: which comparison of tokens.
    Strict,
    /// 9: the questions.
    Questions,
}

impl Section {
    /// Every section, in the order of the guide.
    pub const ALL: [Section; 10] = [
        Section::NoExpiry,
        Section::Corrupted,
        Section::Arithmetic,
        Section::Fenced,
        Section::Servers,
        Section::LeaseLengths,
        Section::Vanishing,
        Section::Recheck,
        Section::Strict,
        Section::Questions,
    ];

    /// Its number in the guide.
    #[must_use]
    pub fn number(self) -> &'static str {
        match self {
            Section::NoExpiry => "5.1",
            Section::Corrupted => "6.1",
            Section::Arithmetic => "6.2",
            Section::Fenced => "6.3",
            Section::Servers => "6.4",
            Section::LeaseLengths => "6.5",
            Section::Vanishing => "6.6",
            Section::Recheck => "7.2",
            Section::Strict => "7.3",
            Section::Questions => "9",
        }
    }

    /// The section's title.
    #[must_use]
    pub fn title(self) -> &'static str {
        self.current().title
    }

    /// The section with this number.
    ///
    /// # Errors
    /// If it is not one of [`Section::ALL`].
    pub fn find(number: &str) -> Result<Section, UnknownSection> {
        let known = Section::ALL.map(|it| *it.current());
        Ok(Section::ALL[position(&known, number)?])
    }

    fn current(self) -> &'static GuideSection {
        GuideSection::find(self.number()).expect("no section is ever removed")
    }
}

/// The heading of a section, with an empty line below it.
#[must_use]
pub fn heading(section: Section, options: &ReportOptions) -> String {
    section.current().heading(options)
}

/// Computes and renders the body of a section.
///
/// # Errors
/// If a built-in schedule or model fails, or a search is cut off.
pub fn tell(
    section: Section,
    options: &ReportOptions,
    searches: &SearchOptions<'_>,
) -> Result<String, StudyError> {
    Ok(section.current().compute(options, searches)?.text)
}
