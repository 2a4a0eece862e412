//! Describes the requests and responses of etcd's JSON gateway, in which keys and values are encoded in Base64.
//!
//! The descriptions appear in the timelines of a report. A message's *pattern* is its description without the values that differ
//! between repetitions. `API.error` is the response that the test sends when it injects an error, which it does only for a message
//! that `can_be_rejected`.

use base64::prelude::{BASE64_STANDARD, Engine};
use serde_json::Value;

use crate::server::codec::http::{Api, Request};
use crate::server::codec::text::{list, without_identifiers, word};
use crate::server::codec::{DATA_KEY, Message};

pub(super) const API: Api = Api {
    request,
    body,
    error: concat!(
        "503 Service Unavailable\nContent-Type: application/json\n\n",
        r#"{"error":"etcdserver: request timed out","message":"etcdserver: request timed out","code":14}"#
    ),
};

fn request(request: &Request<'_>) -> Message {
    let content = body(&request.body);
    let mut message = request.message(&content);
    message.pattern += &without_identifiers(&content);
    message.can_be_rejected = !request.path.ends_with("/watch");
    message.reads_data = content.split(' ').any(|it| it.as_bytes() == DATA_KEY);
    message
}

fn body(bytes: &[u8]) -> String {
    list(
        words("", &serde_json::from_slice(bytes).unwrap_or_default()).into_iter(),
        " ",
    )
}

/// The words that describe the JSON field `name`: the decoded keys, values and names within it, and the few fields that show a
/// result. All other fields are left out.
fn words(name: &str, value: &Value) -> Vec<String> {
    match (name, value) {
        (_, Value::Object(fields)) => fields.iter().flat_map(|it| words(it.0, it.1)).collect(),
        (_, Value::Array(items)) => items.iter().flat_map(|it| words(name, it)).collect(),
        ("key" | "value" | "name", Value::String(text)) => {
            vec![word(&BASE64_STANDARD.decode(text).unwrap_or_default())]
        }
        ("succeeded" | "deleted" | "TTL" | "type", _) => vec![format!(
            "{name}={}",
            word(value.to_string().trim_matches('"').as_bytes())
        )],
        _ => Vec::new(),
    }
}
