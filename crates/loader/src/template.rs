//! What `fencepost new NAME` writes: a small commented model that passes its own check.

/// The text of a new model of this name, in kebab-case.
#[must_use]
pub fn text(name: &str) -> String {
    TEMPLATE.replace("NAME", name)
}

/// The template; `NAME` is the name of the model.
const TEMPLATE: &str = include_str!("template.toml");
