//! Describes the requests and responses of the Kubernetes API, for the timelines of a report.
//!
//! A Lease is the object that Kubernetes uses as a lock. Of the objects in a message, which can be in JSON or Protobuf, only the
//! holder of a Lease is shown. The structs below declare only the Protobuf fields that lead to that holder.

use prost::Message as _;
use serde_json::Value;

use super::http::{Api, Request};
use super::text::word;
use super::{Effect, Message};

pub(crate) const API: Api = Api {
    request,
    body,
    // The response for an injected error, as the function `tooManyRequests` of the API server's filters writes it.
    error: "429 Too Many Requests\nRetry-After: 1\nContent-Type: text/plain; charset=utf-8\n\n\
            Too many requests, please try again later.\n",
};

#[derive(Clone, PartialEq, prost::Message)]
struct Envelope {
    #[prost(message, optional, tag = "1")]
    kind: Option<Kind>,
    #[prost(message, optional, tag = "2")]
    object: Option<Lease>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Kind {
    #[prost(bytes, tag = "2")]
    name: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Lease {
    #[prost(message, optional, tag = "2")]
    spec: Option<Spec>,
}

#[derive(Clone, PartialEq, prost::Message)]
struct Spec {
    #[prost(bytes, tag = "1")]
    holder: Vec<u8>,
}

/// The holder of the Lease in a message's body. It is empty if nobody holds the Lease, and `None` if the body does not show a
/// holder.
fn holder(body: &[u8]) -> Option<Vec<u8>> {
    if let Some(protobuf) = body.strip_prefix(b"k8s\0") {
        let envelope = Envelope::decode(protobuf).ok()?;
        envelope.kind.filter(|it| it.name == b"Lease")?;
        return Some(envelope.object?.spec?.holder);
    }
    let json: Value = serde_json::from_slice(body).ok()?;
    // An event of a watch wraps its object.
    Some(
        json.get("object").unwrap_or(&json)["spec"]["holderIdentity"]
            .as_str()?
            .into(),
    )
}

fn body(bytes: &[u8]) -> String {
    match holder(bytes) {
        None => String::new(),
        Some(name) if name.is_empty() => "without a holder".to_owned(),
        Some(name) => format!("held by {}", word(&name)),
    }
}

fn request(request: &Request<'_>) -> Message {
    let mut message = request.message(&body(&request.body));
    // A `PUT` that names a holder counts as a read, like other requests that only keep a lease alive. If the holder is new, the
    // response has a new pattern (its description without varying values), so only renewals look like repetitions.
    if request.method == "PUT" && holder(&request.body).is_some_and(|it| !it.is_empty()) {
        message.effect = Effect::Read;
    }
    message.text = message
        .text
        .replacen("/apis/coordination.k8s.io/v1/namespaces/", "", 1);
    message
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_holder_is_read_from_both_encodings() {
        assert_eq!(
            body(b"k8s\0\x0a\x07\x12\x05Lease\x12\x05\x12\x03\x0a\x01A"),
            "held by A"
        );
        assert_eq!(
            body(br#"{"object": {"spec": {"holderIdentity": ""}}}"#),
            "without a holder"
        );
        assert_eq!(body(b"[]"), "");
    }
}
