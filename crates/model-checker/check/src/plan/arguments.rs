//! Formats an *override*, a change of one setting of the model, as the command-line option that the
//! user would type.

use fencepost_document::wording::for_a_shell;
use fencepost_language::settings::Override;
use fencepost_loader::{CLIENT_COUNT, FENCING, Fencing, STORAGE, Storage, jobs};
use indexmap::IndexSet;

/// Every value that `--fencing` takes.
pub fn fencing_rules() -> IndexSet<&'static str> {
    let of_storages = Storage::ALL.into_iter().flat_map(Storage::rules).copied();
    let general = Fencing::ALL.into_iter().map(Fencing::name);
    general.chain(["writes"]).chain(of_storages).collect()
}

/// Formats the override for a shell, as in `--fencing reads` or `--set ttl=4`.
pub fn option(set: &Override) -> String {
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
        STORAGE => "--storage",
        FENCING => "--fencing",
        CLIENT_COUNT => "--clients",
        _ => return ["--set".to_string(), argument],
    };
    let value = argument.split_once('=').map_or("", |it| it.1);
    [
        flag.to_string(),
        value.trim().trim_matches(['"', '\'']).to_string(),
    ]
}

/// Works like [`override_arguments`], but writes a list of jobs as one `--job` for each job.
pub fn all_arguments(set: &Override) -> Vec<String> {
    let is_jobs = set.key() == jobs::JOBS;
    match is_jobs.then(|| jobs::read_jobs(&set.entry().node)) {
        Some(Ok(all)) => (all
            .iter()
            .flat_map(|job| ["--job".to_owned(), job.to_string()]))
        .collect(),
        _ => override_arguments(set).into(),
    }
}
