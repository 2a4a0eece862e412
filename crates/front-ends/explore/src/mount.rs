//! A *mount* is the start of a URL's path, and names a *configuration*: the model with a variant,
//! and with a number of suggested fixes applied. All routes of the server exist below each mount.
//!
//! The server therefore does not have a current configuration, and an open page or a link always
//! refers to the same configuration.

use std::fmt;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

/// The prefix is not `/variant/`, because a variant may be called `..`, which has a special meaning
/// as a segment of a path.
const VARIANT: &str = "/variant=";
const FIX: &str = "/fix";
const PREVIEW: &str = "/preview";
/// The characters that are percent-encoded in the name of a variant.
const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'_').remove(b'.');

/// A mount, such as `/variant=fenced/fix`. The default mount is empty, and names the configuration
/// of the command line.
#[derive(Clone, Debug, Default, PartialEq, Eq, Hash)]
pub(super) struct Mount {
    pub variant: Option<String>,
    /// The number of fixes that are applied, one after another. A fix can leave a violation, which
    /// has a fix of its own.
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

    /// The mounts whose checks are needed for this mount, in order and ending with this mount. Each
    /// check finds the fix that the next mount applies. The command line's configuration is already
    /// checked, so without a variant the chain starts at one fix.
    pub(super) fn chain(&self) -> impl Iterator<Item = Mount> {
        (usize::from(self.variant.is_none())..=self.fixes).map(|it| self.with_fixes(it))
    }
}

/// The rest of a path that begins with this segment.
fn below<'a>(segment: &str, path: &'a str) -> Option<&'a str> {
    let rest = path.strip_prefix(segment)?;
    (rest.is_empty() || rest.starts_with('/')).then_some(rest)
}

/// The text is safe to use in HTML and in an HTTP header without escaping.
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
