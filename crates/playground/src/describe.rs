//! What the page shows of a model while it is edited: its errors, its variants and its settings.

use fencepost_language::document::harmless;
use fencepost_loader::{CLIENT_COUNT, Change, ModelFile, Settings, SpecError, draft};
use serde_json::{Value, json};

use crate::input::Input;

pub(crate) fn describe(input: &Input) -> Value {
    let (model, errors) = match input.file() {
        Ok(file) => {
            let variants = file
                .variants
                .iter()
                .map(|it| json!({ "name": it.name, "summary": it.summary }));
            let settings = settings(&file, input.variant.as_deref());
            (
                json!({ "variants": Vec::from_iter(variants), "settings": settings }),
                Vec::new(),
            )
        }
        Err(errors) => (Value::Null, errors),
    };
    let errors = Vec::from_iter(errors.iter().map(|it| diagnostic(it, &input.text)));
    json!({ "fileName": input.file_name(), "model": model, "errors": errors })
}

/// The keys that get a field, with their values in the variant: parameters, the number of clients, time and faults.
fn settings(file: &ModelFile, variant: Option<&str>) -> Vec<(String, String)> {
    // A variant that does not exist is an error of the check.
    let all = Settings::default().changes_to(&file.settings(variant, &[]).unwrap_or_default());
    let mut keys = file.parameters();
    keys.retain(|key| !key.contains('.') || key.ends_with(".servers"));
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
    if let Ok(program) = file.program(variant, &[]) {
        let count = match file.asks_for_any_clients(variant, &[]) {
            true => "any".to_owned(),
            false => program.clients.len().to_string(),
        };
        fields.push((CLIENT_COUNT.to_owned(), count));
    }
    fields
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
