//! [`Tally`]: what the closing block about several checks counts of one configuration.

use fencepost_check::{Conclusion, Status};

use crate::output::colour::Tone;

pub(crate) struct Tally<'a> {
    pub origin: &'a str,
    pub is_variant: bool,
    pub conclusion: Conclusion,
    pub tone: Tone,
    pub statuses: Vec<Status>,
    pub is_empty: bool,
    pub has_denied_warnings: bool,
}
