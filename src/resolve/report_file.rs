//! Recognises the reports that Fencepost has written.
//!
//! The whole file must be a report, so a note or a CI log that quotes a report is not recognised. Plain text and Markdown
//! have no structure that could show this, so a report in these formats ends with a checksum of its text.

use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom};
use std::path::Path;

use fencepost_output::sanitise::ANNOTATIONS;
use serde::de::IgnoredAny;

/// How many bytes at each end of a file are read to find its format. The file may be a log of any size.
const SAMPLE_BYTES: u64 = 256;

const CHECKSUM_LABEL: &str = "Fencepost report, checksum ";

/// The last line of a text report. Markdown does not display it, because it is a comment.
fn checksum_line(text: &[u8]) -> String {
    // This is FNV-1a. The hasher of the standard library can change between releases.
    let checksum = text.iter().fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| {
        (hash ^ u64::from(*byte)).wrapping_mul(0x0100_0000_01b3)
    });
    format!("\n<!-- {CHECKSUM_LABEL}{checksum:016x} -->\n")
}

/// Appends the line by which [`is_report`] recognises a report in plain text or Markdown.
pub(crate) fn with_checksum(text: &str) -> String {
    text.to_owned() + &checksum_line(text.as_bytes())
}

/// Whether a regular file is a report in one of the formats of `--format`.
///
/// An empty file counts as a report, because a run that does not finish can leave an empty output.
pub(crate) fn is_report(path: &Path) -> bool {
    path.is_file() && has_report_content(path).unwrap_or(false)
}

fn has_report_content(path: &Path) -> io::Result<bool> {
    let (start, end) = both_ends(path)?;
    let reader = || File::open(path).map(BufReader::new);
    Ok(if end.contains(CHECKSUM_LABEL) {
        let content = fs::read(path)?;
        let length = content.len().saturating_sub(checksum_line(b"").len());
        let (text, last_line) = content.split_at(length);
        last_line == checksum_line(text).as_bytes()
    } else if start.starts_with('{') {
        serde_json::from_reader(reader()?).is_ok_and(|json: JsonReport| json.is_from_fencepost())
    } else if start.starts_with("<?xml ") {
        let root = start.lines().nth(1).unwrap_or_default();
        root.starts_with("<testsuites name=\"fencepost\"") && end.ends_with("</testsuites>\n")
    } else if start.starts_with("<!doctype html>\n") {
        let title = reader()?.lines().nth(4).transpose()?.unwrap_or_default();
        title.ends_with(" · Fencepost</title>") && end.trim_end().ends_with("</html>")
    } else if start.starts_with("::") {
        let mut lines = reader()?.lines();
        lines.all(|line| line.is_ok_and(|line| is_annotation(&line)))
    } else {
        start.is_empty()
    })
}

fn both_ends(path: &Path) -> io::Result<(String, String)> {
    let mut file = File::open(path)?;
    let last_sample = file.metadata()?.len().saturating_sub(SAMPLE_BYTES);
    let mut sample_at = |offset| {
        let mut bytes = Vec::new();
        file.seek(SeekFrom::Start(offset))?;
        file.by_ref().take(SAMPLE_BYTES).read_to_end(&mut bytes)?;
        io::Result::Ok(String::from_utf8_lossy(&bytes).into_owned())
    };
    Ok((sample_at(0)?, sample_at(last_sample)?))
}

fn is_annotation(line: &str) -> bool {
    let Some(start) = ANNOTATIONS.iter().find(|start| line.starts_with(*start)) else {
        return false;
    };
    let properties = [",line=", ",col=", ",title="];
    !start.ends_with("file=") || properties.iter().all(|property| line.contains(property))
}

/// The top-level fields that identify a JSON report.
#[derive(serde::Deserialize)]
struct JsonReport {
    #[serde(rename = "format")]
    _format: u32,
    fencepost: Option<String>,
    exit_code: Option<u8>,
    schedules: Option<IgnoredAny>,
}

impl JsonReport {
    /// The report of `test` is the only report without the version of Fencepost.
    fn is_from_fencepost(&self) -> bool {
        self.fencepost.is_some() || self.exit_code.is_some() && self.schedules.is_some()
    }
}
