//! The start of a URL's path, which names a configuration. All routes exist below each one.
//!
//! So the server has no current configuration, and an open page or a link never changes its model.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// Not `/variant/`, because a variant may be called `..`.
const VARIANT: &str = "/variant=";
const FIX: &str = "/fix";
const PREVIEW: &str = "/preview";
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// "/variant=fenced/fix". The default is empty, and names the configuration of the command line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Mount {
    pub variant: Option<String>,
    /// A fix can leave a violation, which has a fix of its own.
    pub fixes: usize,
    /// Whether the mount names the [preview](crate::Pending::Verdicts) of the command line's configuration.
    pub is_preview: bool,
}

impl Mount {
    pub(super) fn preview() -> Mount {
        Mount {
            is_preview: true,
            ..Mount::default()
        }
    }

    pub(super) fn of_variant(name: &str) -> Mount {
        Mount {
            variant: Some(name.to_owned()),
            ..Mount::default()
        }
    }

    /// Splits the path of a URL into its mount and the route that follows the mount.
    pub(super) fn split(mut path: &str) -> (Mount, &str) {
        if let Some(rest) = below(PREVIEW, path) {
            return (Mount::preview(), rest);
        }
        let mut mount = Mount::default();
        if let Some(rest) = path.strip_prefix(VARIANT) {
            let (name, rest) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
            mount = Mount::of_variant(&percent_decode_str(name).decode_utf8_lossy());
            path = rest;
        }
        while let Some(rest) = below(FIX, path) {
            mount.fixes += 1;
            path = rest;
        }
        (mount, path)
    }

    pub(super) fn with_fixes(&self, fixes: usize) -> Mount {
        Mount {
            fixes,
            ..self.clone()
        }
    }

    /// The configurations whose checks lead to this one, and then itself. That of the command line needs none.
    pub(super) fn chain(&self) -> impl Iterator<Item = Mount> {
        (usize::from(self.variant.is_none())..=self.fixes).map(|it| self.with_fixes(it))
    }
}

/// The rest of a path that begins with this segment.
fn below<'a>(segment: &str, path: &'a str) -> Option<&'a str> {
    let rest = path.strip_prefix(segment)?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

/// Safe in markup and in a header.
impl fmt::Display for Mount {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_preview {
            return f.write_str(PREVIEW);
        }
        if let Some(name) = &self.variant {
            write!(f, "{VARIANT}{}", utf8_percent_encode(name, ENCODED))?;
        }
        f.write_str(&FIX.repeat(self.fixes))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn any_name_of_a_variant_is_read_back() {
        for name in ["fenced", "fix", "..", "a/fix", "50% \"größer\" <b>?#"] {
            let mount = Mount::of_variant(name).with_fixes(2);
            let path = format!("{mount}/way/0");
            assert!(path.is_ascii() && !path.contains(['"', '<', '?', '#', ' ']));
            assert_eq!(Mount::split(&path), (mount, "/way/0"));
        }
        assert_eq!(Mount::split("/fixed"), (Mount::default(), "/fixed"));
    }
}
