//! Writes a model for the download. The settings of the page become one more variant, so the user's own text stays as it is.

use fencepost_document::node::Node;
use fencepost_document::{SourceText, SpecError, toml};
use fencepost_loader::{ModelFile, first};

use crate::input::Input;
use crate::job_file::quoted;

/// The name of the added variant. It gets a suffix if the model already has a variant of this name.
const VARIANT: &str = "as-checked";

/// Returns the text of the file, and the name of the variant that repeats the page's check.
///
/// # Errors
/// If the input has an error, or a setting that a variant cannot have.
pub(crate) fn with_settings(input: &Input) -> Result<(String, Option<String>), SpecError> {
    let (file, options) = (input.file().map_err(first)?, input.options()?);
    if options.set.is_empty() && options.property.is_empty() && options.accept.is_empty() {
        return Ok((input.text.clone(), input.variant.clone()));
    }
    let entries = file.as_variant(input.variant.as_deref(), &options.set)?;
    let root = toml::parse(&SourceText::file("", &*input.text))?;
    let mut settings = Vec::from_iter(
        (entries.iter()).map(|entry| (entry.key.as_str(), entry.node.value.written())),
    );
    // A file does not have an equivalent of `--property`, so the variant lists those properties
    // under `require`. `--accept` adds to the properties that the model already accepts.
    let own = entries.iter().find(|entry| entry.key == "accept");
    let accepted = own
        .or(root.entry("accept"))
        .and_then(|entry| entry.node.list());
    for (key, earlier, ids) in [
        ("require", &[][..], &options.property),
        ("accept", accepted.unwrap_or_default(), &options.accept),
    ] {
        if !ids.is_empty() {
            let earlier = earlier.iter().map(|node: &Node| node.value.written());
            let added = ids.iter().map(|id| quoted(&id.to_string()));
            settings.retain(|(other, _)| *other != key);
            settings.push((
                key,
                format!("[{}]", Vec::from_iter(earlier.chain(added)).join(", ")),
            ));
        }
    }

    let mut name = VARIANT.to_owned();
    while file.variant(&name).is_ok() {
        name += "-again";
    }
    let lines = (settings.iter()).map(|(key, value)| format!("{} = {value}\n", quoted(key)));
    let text = format!(
        "{}\n\n# The settings of the playground. To check them, run: fencepost check {} --variant {name}\n\
         [[variant]]\nname = {}\n[variant.set]\n{}",
        input.text.trim_end(),
        input.file_name(),
        quoted(&name),
        String::from_iter(lines)
    );
    // Load the new text, so that a setting which a variant cannot have is reported now.
    ModelFile::parse(&input.file_name(), &text).map_err(first)?;
    Ok((text, Some(name)))
}
