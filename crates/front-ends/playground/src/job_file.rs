//! Converts the options of `check [LOCK] --job …` to a TOML file of jobs, which the user can
//! download from the playground.
//!
//! If the input names the model of a lock, the file gets a `[lock]` table with that model and its
//! settings.

use fencepost_document::SpecError;
use fencepost_document::node::Value;
use fencepost_loader::{CLIENT_COUNT, Override, jobs};

use crate::input::Input;

/// Returns the text of the file. A file does not have an equivalent of `--property`, so it lists
/// those properties under `require`, which gives the same exit code.
pub(crate) fn text(input: &Input) -> Result<String, SpecError> {
    let file = input.file().map_err(|mut errors| errors.remove(0))?;
    let options = input.options()?;
    // If the input does not name a lock, a setting for a lock stays among the settings of the jobs.
    // The file is then rejected, just as the options are.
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

/// Returns the text as a quoted TOML string.
pub(crate) fn quoted(text: &str) -> String {
    Value::Text(text.to_owned()).written()
}
