//! A minimal S3 client for the harness's own requests to MinIO, the S3 server that tests use. Only the requests that create the bucket
//! are signed.

use std::io::{Read, Write};

use hmac::{Hmac, KeyInit, Mac};
use percent_encoding::{NON_ALPHANUMERIC, percent_encode};
use serde_json::json;
use sha2::{Digest, Sha256};

use crate::error::{Error, Result};
use crate::server::codec::http::{Response, Responses};
use crate::server::connect;

pub(super) const BUCKET: &str = "fencepost";
/// Both the id and the secret of the only access key.
pub(super) const CREDENTIAL: &str = "fencepost";
pub(super) const REGION: &str = "us-east-1";
/// The time at which the virtual wall clock starts. Signatures use it as the time of the request.
const TIME: &str = "20270115T080000Z";

fn send(port: u16, method: &str, target: &str, headers: &str, body: &str) -> Result<Response> {
    let request = format!(
        "{method} /{BUCKET}{target} HTTP/1.1\r\nhost:127.0.0.1\r\nconnection:close\r\n{headers}content-length:{}\r\n\r\n{body}",
        body.len()
    );
    let (mut socket, mut responses) = (connect(port)?, Responses::default());
    socket.write_all(request.as_bytes())?;
    socket.read_to_end(&mut responses.unread)?;
    match responses.next().filter(|it| it.is_complete) {
        Some(response) if response.status < 300 || response.status == 404 => Ok(response),
        other => Err(Error::new(format!(
            "MinIO did not answer {method} /{BUCKET}{target}: {}",
            other.map(|it| it.body).unwrap_or_default().escape_ascii()
        ))),
    }
}

pub(super) fn on_object(port: u16, method: &str, name: &[u8], headers: &str) -> Result<Response> {
    send(
        port,
        method,
        &format!("/{}", percent_encode(name, NON_ALPHANUMERIC)),
        headers,
        "",
    )
}

/// Creates the bucket, and opens it to requests without a signature. The clock must be near its origin.
pub(super) fn create_bucket(port: u16) -> Result<()> {
    let resources = ["", "/*"].map(|it| format!("arn:aws:s3:::{BUCKET}{it}"));
    let actions =
        ["GetObject", "PutObject", "DeleteObject", "ListBucket"].map(|it| format!("s3:{it}"));
    let rule =
        json!({"Effect": "Allow", "Principal": "*", "Action": actions, "Resource": resources});
    let policy = json!({"Version": "2012-10-17", "Statement": [rule]}).to_string();
    for (query, body) in [("", ""), ("policy=", &policy)] {
        send(
            port,
            "PUT",
            &format!("?{query}"),
            &signature(query, body),
            body,
        )?;
    }
    Ok(())
}

/// The headers of Signature Version 4 for a PUT of the bucket.
fn signature(query: &str, body: &str) -> String {
    let hex = |bytes: &[u8]| {
        bytes
            .iter()
            .map(|it| format!("{it:02x}"))
            .collect::<String>()
    };
    let (names, content) = (
        "host;x-amz-content-sha256;x-amz-date",
        hex(&Sha256::digest(body)),
    );
    let headers = format!("x-amz-content-sha256:{content}\nx-amz-date:{TIME}\n");
    let request = format!("PUT\n/{BUCKET}\n{query}\nhost:127.0.0.1\n{headers}\n{names}\n{content}");
    let scope = format!("{}/{REGION}/s3/aws4_request", &TIME[..8]);
    let text = format!(
        "AWS4-HMAC-SHA256\n{TIME}\n{scope}\n{}",
        hex(&Sha256::digest(request))
    );
    let sign = |key: Vec<u8>, part: &str| {
        let mac = Hmac::<Sha256>::new_from_slice(&key).expect("a key may have any length");
        mac.chain_update(part).finalize().into_bytes().to_vec()
    };
    let signature = hex(&scope
        .split('/')
        .chain([&*text])
        .fold(format!("AWS4{CREDENTIAL}").into(), sign));
    format!("{headers}authorization:AWS4-HMAC-SHA256 Credential={CREDENTIAL}/{scope},SignedHeaders={names},Signature={signature}\n").replace('\n', "\r\n")
}
