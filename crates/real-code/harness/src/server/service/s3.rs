//! Starts, resets and observes MinIO, which stands in for S3 in `fencepost test`. An object belongs to the worker that wrote it.
//!
//! MinIO keeps a file named `xl.meta` for each object, which this file calls the object's *record*. The harness reads the records to see
//! which objects have changed, and asks the server only for those objects. A *tag* is an ETag. Where MinIO would answer a request
//! differently from S3, `correction` gives the response that the test's proxy sends instead.

use std::collections::BTreeMap;
use std::fs;
use std::os::unix::ffi::OsStrExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use fencepost_document::collections::IntoTree;
use percent_encoding::percent_decode_str;

use super::s3_client::{BUCKET, CREDENTIAL, REGION, create_bucket, on_object};
use super::{Environment, Key, Keys, Profile, Service, Start, logged, replace_variables};
use crate::error::{Error, Result};
use crate::server::codec::http::{Api, Http, Request};
use crate::server::codec::text::word;
use crate::server::codec::{DATA_KEY, Message};
use crate::server::{self, Server, Signal, find_conda_program};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "MinIO",
    version: |it| logged(it, "Version: RELEASE.", 'T'),
    ready: "API: http",
    stop_signal: Signal::SIGKILL,
    has_timers: true,
    // MinIO gets this many milliseconds of virtual time to start.
    start: Start::Traced(3000),
    create: |server, lease| {
        Ok(Box::new(S3 {
            lease,
            bucket: server.directory().join("data").join(BUCKET),
            ..S3::default()
        }))
    },
    codec: || {
        Box::new(Http::new(Api {
            request: describe,
            body: word,
            error: SLOW_DOWN,
        }))
    },
};

const SLOW_DOWN: &str = "503 Slow Down\nContent-Type: application/xml\n\n\
    <Error><Code>SlowDown</Code><Message>Please reduce your request rate.</Message></Error>";
/// The HTTP status and the error code of S3.
const PRECONDITION_FAILED: (&str, &str) = ("412 Precondition Failed", "PreconditionFailed");

fn object_name(request: &Request<'_>) -> Option<Vec<u8>> {
    Some(percent_decode_str(request.path.strip_prefix(&format!("/{BUCKET}/"))?).collect())
}

fn describe(request: &Request<'_>) -> Message {
    let content = if request.body.is_empty() {
        String::new()
    } else {
        word(&request.body)
    };
    Message {
        reads_data: request.method == "GET"
            && object_name(request).is_some_and(|it| it == DATA_KEY),
        ..request.message(&content)
    }
}

struct Object {
    /// The content of MinIO's metadata file for the object, which each write changes.
    record: Vec<u8>,
    tag: Vec<u8>,
    /// `None` for the marker of a deletion.
    value: Option<Vec<u8>>,
}

#[derive(Default)]
struct S3 {
    lease: Millis,
    bucket: PathBuf,
    port: u16,
    objects: BTreeMap<Vec<u8>, Object>,
    /// Whether the last call of `keys` has sent a request to the server.
    has_asked: bool,
}

impl S3 {
    /// The name and record of each object. Asking the server for a list at each step would cost far more.
    fn records(&self) -> Result<BTreeMap<Vec<u8>, Vec<u8>>> {
        let (mut records, mut unvisited) = (BTreeMap::new(), vec![PathBuf::new()]);
        while let Some(name) = unvisited.pop() {
            for entry in fs::read_dir(self.bucket.join(&name))? {
                let entry = entry?;
                if entry.file_type()?.is_dir() {
                    unvisited.push(name.join(entry.file_name()));
                } else if entry.file_name() == "xl.meta" {
                    records.insert(name.as_os_str().as_bytes().into(), fs::read(entry.path())?);
                }
            }
        }
        Ok(records)
    }

    /// Older releases ignore `If-None-Match: *`, or keep objects in another form.
    fn check_release(&self) -> Result<()> {
        let create = || on_object(self.port, "PUT", b"probe", "if-none-match:*\r\n");
        if create().is_ok() && create().is_err() && self.records()?.len() == 1 {
            Ok(())
        } else {
            Err(Error::new(
                "this MinIO has no conditional writes; install a release of 2025",
            ))
        }
    }

    /// The HTTP status and the error code with which the proxy must reject a conditional request, if any. MinIO itself ignores
    /// `If-Match` in a DELETE and for a missing object, and `If-None-Match` in a copy.
    fn refusal(&self, request: &Request<'_>) -> Option<(&'static str, &'static str)> {
        let unquoted = |tag: &[u8]| String::from_utf8_lossy(tag).replace('"', "");
        // A conditional delete of several objects is not supported.
        if request.method == "POST"
            && request.query.starts_with("delete")
            && request.body.windows(6).any(|it| it == b"<ETag>")
        {
            return Some(("501 Not Implemented", "NotImplemented"));
        }
        let object = self
            .objects
            .get(&object_name(request)?)
            .filter(|it| it.value.is_some());
        let is_exclusive_copy = request.header("x-amz-copy-source").is_some()
            && request.header("if-none-match") == Some(b"*");
        if is_exclusive_copy && object.is_some() {
            return Some(PRECONDITION_FAILED);
        }
        let wanted = unquoted(
            request
                .header("if-match")
                .filter(|_| !["GET", "HEAD"].contains(&request.method))?,
        );
        match object {
            None => Some(("404 Not Found", "NoSuchKey")),
            Some(object) if wanted == "*" || wanted == unquoted(&object.tag) => None,
            Some(_) => Some(PRECONDITION_FAILED),
        }
    }

    /// MinIO does not list the objects below another object, so a lock that lists them would be blamed wrongly.
    fn check_listing(&self, query: &str) -> Result<()> {
        let prefix = query.split('&').find_map(|it| it.strip_prefix("prefix="));
        let prefix: Vec<_> = percent_decode_str(prefix.unwrap_or_default()).collect();
        for name in self.objects.keys().filter(|it| it.starts_with(&prefix)) {
            let is_parent =
                |it: &&Vec<u8>| name.starts_with(it) && name.get(it.len()) == Some(&b'/');
            if let Some(parent) = self.objects.keys().find(is_parent) {
                return Err(Error::new(format!(
                    "MinIO, unlike S3, cannot list `{}` while `{}` is an object too; rename one of them",
                    name.escape_ascii(),
                    parent.escape_ascii()
                )));
            }
        }
        Ok(())
    }
}

impl Service for S3 {
    fn command(&mut self, server: &Server, port: u16) -> Result<Command> {
        let program = find_conda_program("minio", "minio-server")?;
        let mut command = server::command(
            &program,
            &format!("server data --address 127.0.0.1:{port} --certs-dir certs"),
        );
        command.env("HOME", server.directory()).envs([
            ("MINIO_ROOT_USER", CREDENTIAL),
            ("MINIO_ROOT_PASSWORD", CREDENTIAL),
            ("MINIO_BROWSER", "off"),
            ("MINIO_UPDATE", "off"),
            ("MINIO_CALLHOME_ENABLE", "off"),
            ("MINIO_API_ODIRECT", "off"),
            // Background work would only add timers.
            ("_MINIO_SCANNER", "off"),
            ("_MINIO_DRIVE_ACTIVE_MONITORING", "off"),
        ]);
        Ok(command)
    }

    fn connect(&mut self, _: &Server, port: u16) -> Result<()> {
        // The port is 0 before the first start.
        if std::mem::replace(&mut self.port, port) == 0 {
            create_bucket(port)?;
            self.check_release()?;
        }
        Ok(())
    }

    fn reset(&mut self) -> Result<()> {
        // What a worker has left there would reach the next run.
        for entry in fs::read_dir(self.bucket.join(".."))? {
            let name = entry?.file_name();
            if name != BUCKET && name != ".minio.sys" {
                return Err(Error::new(format!(
                    "a worker created the bucket `{}`; it must use `{BUCKET}`, which exists",
                    name.display()
                )));
            }
        }
        self.records()?
            .keys()
            .try_for_each(|it| on_object(self.port, "DELETE", it, "").map(drop))
    }

    fn delete(&mut self, name: &[u8], _: &Key) -> Result<()> {
        on_object(self.port, "DELETE", name, "").map(drop)
    }

    fn timer_resolution(&self) -> Millis {
        super::tick(self.lease)
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        let mut records = self.records()?;
        self.objects
            .retain(|name, it| records.get(name) == Some(&it.record));
        records.retain(|name, _| !self.objects.contains_key(name));
        self.has_asked = !records.is_empty();
        for (name, record) in records {
            let response = on_object(self.port, "GET", &name, "")?;
            let value = (response.status == 200).then_some(response.body);
            self.objects.insert(
                name,
                Object {
                    record,
                    tag: response.tag,
                    value,
                },
            );
        }
        let key = |(name, object): (&Vec<u8>, &Object)| {
            Some((
                name.clone(),
                Key {
                    value: object.value.clone()?,
                    entries: [object.record.clone()].into(),
                    is_versioned: true,
                    ..Key::default()
                },
            ))
        };
        Ok(self.objects.iter().filter_map(key).into_map())
    }

    fn was_asked(&self) -> bool {
        self.has_asked
    }

    fn client_settings(&self, port: u16, _: &Path) -> Result<Environment> {
        let settings = [
            ("AWS_ENDPOINT_URL", &*format!("http://127.0.0.1:{port}")),
            ("AWS_ACCESS_KEY_ID", CREDENTIAL),
            ("AWS_SECRET_ACCESS_KEY", CREDENTIAL),
            ("AWS_REGION", REGION),
            ("AWS_DEFAULT_REGION", REGION),
            ("AWS_CONFIG_FILE", "/dev/null"),
            ("AWS_SHARED_CREDENTIALS_FILE", "/dev/null"),
            ("AWS_EC2_METADATA_DISABLED", "true"),
        ];
        Ok(replace_variables("AWS_", &settings))
    }

    fn correction(&self, request: &[u8]) -> Result<Option<Vec<u8>>> {
        let Ok(Some(request)) = Request::parse(request) else {
            return Ok(None);
        };
        match (
            request.method,
            request.path.trim_matches('/'),
            request.query,
        ) {
            // In the test's region, S3 lets the owner of a bucket create it again.
            ("PUT", BUCKET, "") => {
                return Ok(Some("HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n".into()));
            }
            ("GET", BUCKET, query) if !query.starts_with("location") => {
                self.check_listing(query)?;
            }
            _ => {}
        }
        let Some((status, code)) = self.refusal(&request) else {
            return Ok(None);
        };
        let body = format!("<Error><Code>{code}</Code><Message>{status}</Message></Error>");
        let head = format!(
            "HTTP/1.1 {status}\r\nContent-Type: application/xml\r\nContent-Length: {}",
            body.len()
        );
        Ok(Some(format!("{head}\r\n\r\n{body}").into()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn if_match_needs_the_object_and_its_tag() {
        let object = Object {
            record: Vec::new(),
            tag: "\"1\"".into(),
            value: Some(Vec::new()),
        };
        let server = S3 {
            objects: [("a b".into(), object)].into(),
            ..S3::default()
        };
        for (method, name, tag, expected) in [
            ("DELETE", "a%20b", "\"1\"", None),
            ("DELETE", "a%20b", "*", None),
            ("DELETE", "a%20b", "2", Some("PreconditionFailed")),
            ("PUT", "a%20b", "1", None),
            ("PUT", "other", "1", Some("NoSuchKey")),
            ("HEAD", "other", "1", None),
        ] {
            let text =
                format!("{method} /fencepost/{name}?x-id=1 HTTP/1.1\r\nIf-Match: {tag}\r\n\r\n");
            let request = Request::parse(text.as_bytes()).unwrap().unwrap();
            assert_eq!(server.refusal(&request).map(|it| it.1), expected, "{text}");
        }
    }
}
