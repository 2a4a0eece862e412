//! Writes the options of `check [LOCK] --job …` as a file of jobs, for the download.

use fencepost_document::SpecError;
use fencepost_document::node::Value;
use fencepost_loader::{CLIENT_COUNT, Override, jobs};

use crate::input::Input;

/// A file has no equivalent of `--property`, so it requires those properties, which gives the same exit code.
pub(crate) fn text(input: &Input) -> Result<String, SpecError> {
    let file = input.file().map_err(|mut errors| errors.remove(0))?;
    let options = input.options()?;
    // Without a lock, a setting of one stays in the file, which is then rejected as the options are.
    let (of_jobs, of_lock): (Vec<_>, Vec<_>) =
        (options.set.iter()).partition(|option| file.has_jobs() || jobs::is_key(option.key()));
    let value = |option: &Override| option.entry().node.value.written();

    let mut lines = Vec::new();
    if input.setting("name").is_none() {
        lines.push(format!("name = {}", quoted("job")));
    }
    for option in of_jobs {
        lines.push(match option.key() {
            CLIENT_COUNT => format!("clients = {}", value(option)),
            key if jobs::is_key(key) => format!("{key} = {}", value(option)),
            key => format!("{} = {}", quoted(key), value(option)),
        });
    }
    for (key, ids) in [("require", &options.property), ("accept", &options.accept)] {
        if !ids.is_empty() {
            let names = Vec::from_iter(ids.iter().map(|id| quoted(&id.to_string())));
            lines.push(format!("{key} = [{}]", names.join(", ")));
        }
    }
    if !file.has_jobs() {
        lines.push(format!("\n[lock]\nmodel = {}", quoted(file.argument())));
        lines.extend((input.variant.iter()).map(|name| format!("variant = {}", quoted(name))));
        let setting =
            |option: &Override| format!("set.{} = {}", quoted(option.key()), value(option));
        lines.extend(of_lock.into_iter().map(setting));
    }
    Ok(lines.join("\n") + "\n")
}

/// The text as a string of TOML.
pub(crate) fn quoted(text: &str) -> String {
    Value::Text(text.to_owned()).written()
}
