//! Converts between `file` URIs and paths.

use std::path::{Component, Path, PathBuf};

use gen_lsp_types::Uri;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The ASCII characters that are percent-encoded in the path of a URI.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b'.')
    .remove(b'-')
    .remove(b'_');

/// Returns the path of a `file` URI. Returns `None` for other schemes, such as the scheme of a buffer that was never saved.
pub(crate) fn to_path(uri: &Uri) -> Option<PathBuf> {
    let rest = without_prefix(uri.as_ref(), "file:")?;
    // The URI of a local file has the host `localhost`, an empty host, or no host.
    let local = without_prefix(rest, "//localhost").filter(|it| it.starts_with('/'));
    let rest = local.or(rest.strip_prefix("//")).unwrap_or(rest);
    let rest = percent_decode_str(rest).decode_utf8().ok()?;
    Some(match rest.strip_prefix('/') {
        Some(with_drive) if cfg!(windows) => PathBuf::from(with_drive),
        Some(_) => PathBuf::from(&*rest),
        // The URI names another host, so the result is a network path such as `//host/share`.
        None => PathBuf::from(format!("//{rest}")),
    })
}

/// Removes a prefix, ignoring case, because schemes and hosts are not case-sensitive.
fn without_prefix<'a>(text: &'a str, prefix: &str) -> Option<&'a str> {
    let (start, rest) = text.split_at_checked(prefix.len())?;
    start.eq_ignore_ascii_case(prefix).then_some(rest)
}

pub(crate) fn of_path(path: &Path) -> Uri {
    let path = normalised(path).display().to_string();
    let path = path.replace(std::path::MAIN_SEPARATOR, "/");
    let path = utf8_percent_encode(&path, ENCODED).to_string();
    Uri::from(match path.strip_prefix("//") {
        Some(with_host) => format!("file://{with_host}"),
        None => format!("file:///{}", path.trim_start_matches('/')),
    })
}

/// Returns the path without `.` and `..`. The file does not have to exist.
pub(crate) fn normalised(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        if part != Component::ParentDir || !normal.pop() {
            normal.push(part);
        }
    }
    normal
}
