//! What the page shows of a model while it is edited: its errors, its variants and its settings.

use fencepost_document::SpecError;
use fencepost_document::harmless;
use fencepost_loader::{
    CLIENT_COUNT, Change, Described, ModelFile, Override, Settings, Storage, draft,
};
use serde_json::{Value, json};

use crate::input::Input;

pub(crate) fn describe(input: &Input) -> Value {
    let (model, errors) = match input.file() {
        Ok(file) => {
            let variants = file
                .variants
                .iter()
                .map(|it| json!({ "name": it.name, "summary": it.summary }));
            let (variant, storage) = (input.variant.as_deref(), input.storage());
            let parameters = file.described(variant, &storage);
            let settings = settings(&file, variant, &storage, &parameters);
            let storages = Storage::ALL.map(Storage::name);
            let rule = parameters.iter().find(|parameter| parameter.is_rule);
            (
                json!({
                    "variants": Vec::from_iter(variants),
                    "settings": settings,
                    "storages": if file.takes_storage() { &storages[..] } else { &[] },
                    "takesJobs": file.takes_storage() || file.has_jobs(),
                    "rules": rule.map_or(&[][..], |rule| &rule.choices),
                }),
                Vec::new(),
            )
        }
        Err(errors) => (Value::Null, errors),
    };
    let errors = Vec::from_iter(errors.iter().map(|it| diagnostic(it, &input.text)));
    json!({ "fileName": input.file_name(), "model": model, "errors": errors })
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
        let count = match file.asks_for_any_clients(variant, storage) {
            true => "any".to_owned(),
            false => model.client_count().to_string(),
        };
        fields.push((CLIENT_COUNT.to_owned(), count));
    }
    let with_description = |(key, value): (String, String)| {
        let about = find(&key).map(about).unwrap_or_default();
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

/// Offsets count UTF-16 code units. An error without a place in the text is at its start.
fn diagnostic(error: &SpecError, text: &str) -> Value {
    let mut places = error.primary().into_iter().chain(error.secondary());
    let place = places.find(|(it, _)| it.text().content == text);
    let (span, label) = place.map_or((0..0, ""), |(it, label)| (it.span(), label));
    let offset = |byte| {
        let before = text.char_indices().take_while(|(at, _)| *at < byte);
        before.map(|(_, it)| it.len_utf16()).sum::<usize>()
    };
    let mut lines = vec![error.title().to_owned()];
    lines.extend(draft::details(error, label));
    json!({ "from": offset(span.start), "to": offset(span.end), "message": harmless(&lines.join("\n")) })
}
