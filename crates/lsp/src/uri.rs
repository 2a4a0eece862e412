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
    let rest = uri.as_ref().strip_prefix("file://")?;
    let rest = percent_decode_str(rest).decode_utf8().ok()?;
    Some(match rest.strip_prefix('/') {
        Some(with_drive) if cfg!(windows) => PathBuf::from(with_drive),
        Some(_) => PathBuf::from(&*rest),
        None => PathBuf::from(format!("//{rest}")),
    })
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

#[cfg(all(test, unix))]
mod tests {
    use super::*;

    #[test]
    fn a_path_survives_the_round_trip() {
        let uri = of_path(Path::new("/a b/c/../é#%.lock"));
        assert_eq!(uri.as_ref(), "file:///a%20b/%C3%A9%23%25.lock");
        assert_eq!(to_path(&uri), Some("/a b/é#%.lock".into()));
        assert_eq!(to_path(&Uri::from("untitled:Untitled-1")), None);
    }
}
