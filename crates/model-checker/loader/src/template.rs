//! The template of `fencepost new`: a small commented model that passes its check.

/// The text of a new model. `name` must be in kebab-case.
#[must_use]
pub fn text(name: &str) -> String {
    TEMPLATE.replace("NAME", name)
}

const TEMPLATE: &str = include_str!("template.toml");
