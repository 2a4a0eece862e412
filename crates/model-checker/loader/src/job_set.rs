//! Reads a [`JobSet`] from a file of jobs, with the properties that it requires and accepts.
//!
//! A *job* is the code that handles a request, a message or a scheduled run, described in one line.
//! The *design* is the parsed jobs with their settings, and `Harms` is a set of their properties.
//! An *omission* is something that the file must still state before its check can pass.
//! An *ambiguity* is a word that probably does not mean what its author intended.

use fencepost_document::fields::Fields;
use fencepost_document::node::Node;
use fencepost_document::{Errors, SpecError};
use fencepost_job_line::Harms;

use crate::jobs::{CLIENTS, JOBS, JobSet, all_keys, design, errors_in_lines, harms, named_lock};
use crate::required;

pub(crate) fn read(root: &Node) -> Result<JobSet, Vec<SpecError>> {
    let mut errors = Errors::default();
    let fields = errors.fields("", "model", root, &all_keys());
    let fields = errors.unless(|| fields)?.ok_or_else(Vec::new)?;
    // This call only validates the `[lock]` table.
    named_lock(root)?;
    job_set(root, &fields).map_err(|error| vec![error])
}

fn job_set(root: &Node, fields: &Fields<'_>) -> Result<JobSet, SpecError> {
    let (design, lines) = (design(fields)?, fields.required(JOBS)?.node);
    let mut omissions = errors_in_lines(lines, fencepost_job_line::ambiguities);
    let is_ambiguous = !omissions.is_empty();
    omissions.extend(errors_in_lines(lines, fencepost_job_line::omissions));
    let listed = required::listed(root, &design, &mut omissions)?;
    let accepted =
        required::accepted::listed(root, &design, listed.as_deref().unwrap_or_default(), None)?;
    Ok(JobSet {
        place: lines.place.clone(),
        has_exact_workers: fields.optional(CLIENTS).is_some(),
        required: listed.as_ref().map_or(Harms::ALL, harms),
        accepted: harms(&accepted),
        design,
        omissions,
        is_ambiguous,
    })
}
