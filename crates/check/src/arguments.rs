//! Writes an override as the user would type it.

use fencepost_language::document::Override;
use fencepost_language::document::wording::for_a_shell;
use fencepost_loader::CLIENT_COUNT;

/// "--fencing reads", or "--set ttl=4".
pub(super) fn option(set: &Override) -> String {
    let [flag, value] = override_arguments(set);
    let is_plain = value
        .chars()
        .all(|c| c.is_ascii_alphanumeric() || "=.-".contains(c));
    format!(
        "{flag} {}",
        if is_plain { value } else { for_a_shell(&value) }
    )
}

/// The flag and its value.
pub fn override_arguments(set: &Override) -> [String; 2] {
    let argument = set.argument();
    let flag = match set.key() {
        "resource.fencing" => "--fencing",
        CLIENT_COUNT => "--clients",
        _ => return ["--set".to_string(), argument],
    };
    let value = argument.split_once('=').map_or("", |it| it.1);
    [
        flag.to_string(),
        value.trim().trim_matches(['"', '\'']).to_string(),
    ]
}
