//! [`Summary`]: the closing table of the guide's claims.
//!
//! The study guide is the essay about leases and fencing tokens whose claims `fencepost study`
//! checks. The table says of each claim whether the computed results confirm it.

use std::collections::BTreeMap;

use fencepost_report::ReportOptions;

use super::body::{Body, Claim};
use super::section::GuideSection;
use super::table::{heading, table};

/// The claims of the sections that were computed, by the sections' numbers.
#[derive(Default)]
pub struct Summary(BTreeMap<&'static str, Vec<Claim>>);

impl Summary {
    /// Records the claims of a section.
    pub fn add(&mut self, section: &GuideSection, body: Body) {
        self.0.insert(section.number, body.claims);
    }

    /// The table with its heading. A section that was not computed is listed as unknown.
    #[must_use]
    pub fn render(&self, options: &ReportOptions) -> String {
        let mut rows = Vec::new();
        let mut add = |cells: [&str; 3]| rows.push(cells.map(str::to_owned).to_vec());
        for GuideSection { number, title, .. } in GuideSection::ALL {
            let Some(claims) = self.0.get(number) else {
                add([title, number, "unknown"]);
                continue;
            };
            for Claim { text, correction } in claims {
                match correction {
                    None => add([text, number, "confirmed"]),
                    Some(correction) => {
                        add([text, number, "corrected"]);
                        add([&format!("  No: {correction}"), "", ""]);
                    }
                }
            }
        }
        heading("The guide's claims", options) + &table(&["claim", "section", "result"], rows)
    }
}
