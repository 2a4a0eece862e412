//! [`Body`]: what a section prints, and what its results say about the guide's claims.
//!
//! The study guide is the essay about leases and fencing tokens whose claims `fencepost study`
//! checks.

/// A computed section.
pub struct Body {
    /// The text of the section, without its heading.
    pub text: String,
    pub(super) claims: Vec<Claim>,
}

/// A statement of the guide. Each text has at most 60 characters, so that the summary fits 80 columns.
pub(super) struct Claim {
    pub text: String,
    /// What was found instead. `None` if the claim is confirmed.
    pub correction: Option<String>,
}

impl Body {
    pub(super) fn new(text: String) -> Body {
        Body {
            text,
            claims: Vec::new(),
        }
    }

    /// Adds a claim of the guide. `holds` says whether the section's results confirm it.
    pub(super) fn claim(self, text: &str, holds: bool) -> Body {
        self.claim_or(text, holds, "see the section's results")
    }

    /// Adds a claim, with the `correction` that the summary prints if the claim does not hold.
    pub(super) fn claim_or(mut self, text: &str, holds: bool, correction: &str) -> Body {
        self.claims.push(Claim {
            text: text.to_owned(),
            correction: (!holds).then(|| correction.to_owned()),
        });
        self
    }
}
