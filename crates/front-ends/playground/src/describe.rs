//! What the page shows of a model while it is edited: its errors, its variants and its settings.
//!
//! The page is the playground, which runs in a browser. It has an editor for a model file, and an editor for *jobs*, which describe
//! some work as one line of steps. A *variant* is a named set of settings in the file. The *ideal lock* is the built-in file that is
//! used for jobs without a real lock. A *rule* is the way in which a storage rejects writes.

use fencepost_document::SpecError;
use fencepost_document::harmless;
use fencepost_loader::{
    CLIENT_COUNT, Change, Described, ModelFile, Override, STORAGE, Settings, Storage, draft, jobs,
};
use serde_json::{Value, json};

use crate::input::Input;
use crate::{job_text, meanings};

pub(crate) fn describe(input: &Input) -> Value {
    let (model, errors) = match input.file() {
        Ok(file) => (model(&file, input), omissions(&file, input)),
        Err(errors) => (Value::Null, errors),
    };
    let entries = input.job_lines();
    let typed = entries
        .as_ref()
        .map(|entries| entries.join("\n"))
        .unwrap_or_default();
    let job_errors = entries.iter().flat_map(|entries| errors_of_jobs(entries));
    json!({
        "fileName": input.file_name(),
        "model": model,
        "errors": Vec::from_iter(errors.iter().map(|error| diagnostic(error, &input.text, input))),
        "jobErrors": Vec::from_iter(job_errors.map(|error| diagnostic(&error, &typed, input))),
    })
}

/// The errors in a file of jobs that do not stop its check, such as a misspelt row.
fn omissions(file: &ModelFile, input: &Input) -> Vec<SpecError> {
    let is_checked = file.has_jobs() && input.setting(jobs::JOBS).is_none();
    let jobs = is_checked.then(|| file.jobs(input.variant.as_deref(), &[]).ok());
    jobs.flatten()
        .map(|jobs| jobs.omissions)
        .unwrap_or_default()
}

/// The errors in the job editor, including those that do not stop the check.
fn errors_of_jobs(entries: &[String]) -> Vec<SpecError> {
    let read = || {
        let setting = job_text::setting(entries).map_err(|error| vec![error])?;
        ModelFile::ideal_lock()?.jobs(None, &[setting])
    };
    read().map_or_else(|errors| errors, |jobs| jobs.omissions)
}

fn model(file: &ModelFile, input: &Input) -> Value {
    let variants = file
        .variants
        .iter()
        .map(|variant| json!({ "name": variant.name, "summary": variant.summary }));
    let variant = input.variant.as_deref();
    let has_jobs = file.has_jobs() || input.setting(jobs::JOBS).is_some();
    // A lock runs a job with the same values as it has with a storage.
    let storage = if has_jobs {
        Some(Storage::Sql.name())
    } else {
        input.setting(STORAGE)
    };
    let storage = Vec::from_iter(storage.map(|name| Override::new(STORAGE, name)));
    let parameters = file.described(variant, &storage);
    let mut fields = settings(file, variant, &storage, &parameters);
    if has_jobs {
        let is_of_lock = |key: &str| !jobs::is_key(key) && !key.starts_with("resource.");
        fields.retain(|field| field["key"].as_str().is_some_and(is_of_lock));
        fields.splice(..0, job_settings(file, input).into_iter().flatten());
    }
    let storages = Storage::ALL.map(Storage::name);
    let rule = parameters.iter().find(|parameter| parameter.is_rule);
    json!({
        "variants": Vec::from_iter(variants),
        "settings": fields,
        "storages": if file.takes_storage() && !has_jobs { &storages[..] } else { &[] },
        "hasJobs": has_jobs,
        "rules": rule.map_or(&[][..], |rule| &rule.choices),
    })
}

/// The fields of the jobs themselves. While the typed jobs have an error, their values are those of the file.
fn job_settings(file: &ModelFile, input: &Input) -> Option<[Value; 2]> {
    let ideal_lock = ModelFile::ideal_lock().ok()?;
    let (file, variant) = if file.has_jobs() {
        (file, input.variant.as_deref())
    } else {
        (&ideal_lock, None)
    };
    let typed = Vec::from_iter(
        input
            .job_lines()
            .and_then(|entries| job_text::setting(&entries).ok()),
    );
    let design = file
        .jobs(variant, &typed)
        .or_else(|_| file.jobs(variant, &[]))
        .ok()?
        .design;
    let single = design
        .faults
        .iter()
        .map(|fault| jobs::only_fault(&[*fault]));
    Some([
        json!({
            "key": "only-fault",
            "value": jobs::only_fault(&design.faults),
            "about": "The faults that can happen, separated by commas",
            "choices": Vec::from_iter([jobs::only_fault(&[])].into_iter().chain(single)),
        }),
        json!({
            "key": CLIENT_COUNT,
            "value": design.workers.to_string(),
            "about": "The number of workers",
            "choices": [],
        }),
    ])
}

/// The keys that get a field, with their values in the variant: parameters, the number of clients, time and faults.
fn settings(
    file: &ModelFile,
    variant: Option<&str>,
    storage: &[Override],
    described: &[Described],
) -> Vec<Value> {
    // A variant that does not exist is an error of the check.
    let all = Settings::default().changes_to(&file.settings(variant, storage).unwrap_or_default());
    let mut keys = file.parameters();
    let find = |key: &str| {
        described
            .iter()
            .find(|known| known.key == key && !known.is_rule)
    };
    keys.retain(|key| find(key).is_some() || key.ends_with(".servers"));
    let parameters = keys
        .iter()
        .filter_map(|key| all.iter().find(|it| it.key == *key));
    let is_in = |it: &Change, tables: &[&str]| tables.iter().any(|table| it.key.starts_with(table));
    let short = all
        .iter()
        .filter(|it| file.is_short() && is_in(it, &["lock.", "resource."]));
    let faults = all
        .iter()
        .filter(|it| it.is_of_faults() || is_in(it, &["time."]));
    let field = |it: &Change| {
        let value = it.value.as_deref().unwrap_or_default();
        (it.key.clone(), value.trim_matches('"').to_owned())
    };
    let mut fields = Vec::from_iter(parameters.chain(short).chain(faults).map(field));
    if let Ok(model) = file.model(variant, storage) {
        let count = if file.asks_for_any_clients(variant, storage) {
            "any".to_owned()
        } else {
            model.client_count().to_string()
        };
        fields.push((CLIENT_COUNT.to_owned(), count));
    }
    let with_description = |(key, value): (String, String)| {
        let about = find(&key).map(about).filter(|text| !text.is_empty());
        let about = about.unwrap_or_else(|| meanings::of(&key).to_owned());
        let choices = find(&key).map_or(&[][..], |known| &known.choices);
        json!({ "key": key, "value": value, "about": about, "choices": choices })
    };
    fields.into_iter().map(with_description).collect()
}

fn about(parameter: &Described) -> String {
    let instructions = parameter
        .instructions
        .iter()
        .map(|(value, text)| format!("\n{value}: {text}"));
    parameter.summary.clone() + &String::from_iter(instructions)
}

/// Offsets count UTF-16 code units in the editor's `text`. An error without a place in that text is at the start.
fn diagnostic(error: &SpecError, text: &str, input: &Input) -> Value {
    let mut places = error.primary().into_iter().chain(error.secondary());
    let place = places.find(|(place, _)| place.text().content == text);
    let (span, label) = place.map_or((0..0, ""), |(place, label)| (place.span(), label));
    let offset = |byte| {
        let before = text.char_indices().take_while(|(at, _)| *at < byte);
        before.map(|(_, it)| it.len_utf16()).sum::<usize>()
    };
    let mut lines = vec![error.title().to_owned()];
    lines.extend(draft::details(error, label));
    json!({ "from": offset(span.start), "to": offset(span.end), "message": harmless(&input.reworded(&lines.join("\n"))) })
}
