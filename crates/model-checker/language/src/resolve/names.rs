//! Rejects a declaration whose name is a reserved word, or is already the name of one of the model's parameters.

use fencepost_document::wording::{listed, quoted};

use super::declaration::Parameter;
use super::diagnostics::Diagnostics;
use crate::syntax::ast;

/// The words that stand for a built-in value or type.
pub(super) const RESERVED: [&str; 16] = [
    "all", "any", "caller", "majority", "me", "no", "nobody", "none", "now", "others", "yes",
    "client", "server", "id", "counter", "timer",
];

/// Returns whether the name is allowed. Reports an error if it is reserved or is the name of a parameter.
pub(super) fn check_name(
    name: &ast::Name,
    parameters: &[&Parameter],
    report: &mut Diagnostics,
) -> bool {
    if RESERVED.contains(&name.node.as_str()) {
        let title = format!(
            "{} is a reserved word, so it cannot be a name",
            quoted(&name.node)
        );
        report
            .error(&name.span, title)
            .note(format!("reserved words: {}", listed(RESERVED, "and")));
        return false;
    }
    if parameters.iter().any(|one| one.name == name.node) {
        let title = format!("{} is already the name of a parameter", quoted(&name.node));
        report
            .error(&name.span, title)
            .help("choose a different name");
        return false;
    }
    true
}
