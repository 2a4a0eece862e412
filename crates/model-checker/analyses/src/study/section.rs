//! The table of study-guide sections: numbers, titles and dispatch to their renderers.
//!
//! The study guide is the essay about leases and fencing tokens whose claims `fencepost study`
//! checks. A section either replays fixed executions, which are called *schedules*, or searches all
//! executions of a model.

use std::fmt;

use fencepost_report::ReportOptions;

use super::body::Body;
use super::table::heading;
use super::{
    SearchOptions, StudyError, arithmetic, corrupted, fenced, lease_lengths, lock_faults,
    no_expiry, questions, recheck, servers, strict, vanishing,
};

/// A section of the study guide in which there is something to compute.
#[derive(Clone, Copy)]
pub struct GuideSection {
    /// The number of the section in the guide.
    pub number: &'static str,
    /// The heading of the section, without the number.
    pub title: &'static str,
    render: fn(&ReportOptions, &SearchOptions<'_>) -> Result<Body, StudyError>,
}

impl GuideSection {
    /// All sections, in the order of the guide.
    pub const ALL: &[GuideSection] = &[
        GuideSection {
            number: "5.1",
            title: "The benefit and the cost of a lease that expires",
            render: |_, searches| no_expiry::render(searches),
        },
        GuideSection {
            number: "5.2",
            title: "Tokens from a majority of counters",
            render: |_, searches| lock_faults::counters(searches),
        },
        GuideSection {
            number: "6.1",
            title: "The run that corrupts the value",
            render: |options, _| corrupted::render(options),
        },
        GuideSection {
            number: "6.2",
            title: "Its arithmetic",
            render: |_, _| arithmetic::render(),
        },
        GuideSection {
            number: "6.3",
            title: "The same run with fencing",
            render: |options, _| fenced::render(options),
        },
        GuideSection {
            number: "6.4",
            title: "Do more lock servers help?",
            render: |_, _| servers::render(),
        },
        GuideSection {
            number: "6.5",
            title: "Does a different lease length help?",
            render: |_, searches| lease_lengths::render(searches),
        },
        GuideSection {
            number: "6.6",
            title: "When the corruption disappears",
            render: |options, _| vanishing::render(options),
        },
        GuideSection {
            number: "7.2",
            title: "Asking once more before the write",
            render: |_, searches| recheck::render(searches),
        },
        GuideSection {
            number: "7.3",
            title: "Reject older tokens, or require newer tokens?",
            render: |_, _| strict::render(),
        },
        GuideSection {
            number: "7.5",
            title: "Clocks that drift or jump",
            render: |_, searches| lock_faults::clocks(searches),
        },
        GuideSection {
            number: "8",
            title: "A lock server that restarts empty",
            render: |_, searches| lock_faults::restarts(searches),
        },
        GuideSection {
            number: "9",
            title: "The seven questions",
            render: |_, searches| questions::render(searches),
        },
    ];

    /// The section with this number.
    ///
    /// # Errors
    /// If no section has this number.
    pub fn find(number: &str) -> Result<&'static GuideSection, UnknownSection> {
        let found = Self::ALL
            .iter()
            .find(|section| section.number == number.trim());
        found.ok_or_else(|| UnknownSection {
            asked: number.to_owned(),
            known: Self::ALL
                .iter()
                .map(|section| (section.number, section.title))
                .collect(),
        })
    }

    /// Returns the section's heading, with an empty line below it.
    #[must_use]
    pub fn heading(&self, options: &ReportOptions) -> String {
        heading(&format!("{}  {}", self.number, self.title), options)
    }

    /// Runs the section's schedules and searches.
    ///
    /// # Errors
    /// If a built-in schedule or model fails, or a search is cut off.
    pub fn compute(
        &self,
        options: &ReportOptions,
        searches: &SearchOptions<'_>,
    ) -> Result<Body, StudyError> {
        let states_before = searches.states();
        let mut body = (self.render)(options, searches)?;
        // The count of states grows only if this section has run a search.
        if searches.states() > states_before {
            body.text += "\nAs in the guide, these searches assume that each running client takes exactly \
                 one step per tick.\n";
        }
        Ok(body)
    }
}

/// There is no such section.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownSection {
    asked: String,
    /// The number and the title of each section that exists.
    known: Vec<(&'static str, &'static str)>,
}

impl fmt::Display for UnknownSection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let asked = fencepost_document::wording::quoted(&self.asked);
        writeln!(f, "error: there is no section {asked}; the sections are")?;
        for (number, title) in &self.known {
            writeln!(f, "  {number:<3}  {title}")?;
        }
        Ok(())
    }
}

impl std::error::Error for UnknownSection {}
