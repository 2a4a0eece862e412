//! Converts between `file` URIs and paths.

use std::path::{Component, Path, PathBuf};

use gen_lsp_types::Uri;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'/')
    .remove(b'.')
    .remove(b'-')
    .remove(b'_');

/// `None` for other schemes, such as that of a buffer that was never saved.
pub(crate) fn to_path(uri: &Uri) -> Option<PathBuf> {
    let rest = without_prefix(uri.as_ref(), "file:")?;
    // A local file has the host `localhost`, an empty one, or none.
    let local = without_prefix(rest, "//localhost").filter(|it| it.starts_with('/'));
    let rest = local.or(rest.strip_prefix("//")).unwrap_or(rest);
    let rest = percent_decode_str(rest).decode_utf8().ok()?;
    Some(match rest.strip_prefix('/') {
        Some(with_drive) if cfg!(windows) => PathBuf::from(with_drive),
        Some(_) => PathBuf::from(&*rest),
        None => PathBuf::from(format!("//{rest}")),
    })
}

/// Schemes and hosts are not case-sensitive.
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

/// Without `.` and `..`. The file need not exist.
pub(crate) fn normalised(path: &Path) -> PathBuf {
    let mut normal = PathBuf::new();
    for part in path.components() {
        if part != Component::ParentDir || !normal.pop() {
            normal.push(part);
        }
    }
    normal
}
