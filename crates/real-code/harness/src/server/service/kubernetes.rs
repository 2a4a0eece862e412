//! Starts the API server of Kubernetes, and reads its Lease objects.
//!
//! The harness sees the state of every kind of server as a map of `Keys`, from which it learns who owns the lock. Each Lease with a
//! holder is one key, and belongs to the worker that wrote the holder's name.
//!
//! The API server runs between its etcd, where the harness sees its objects, and `kubectl proxy`, which terminates TLS.

use std::path::Path;
use std::process::Command;

use fencepost_document::collections::IntoTree;
use serde_json::{Value, json};

use super::etcd_mirror::{Items, Mirror};
use super::{
    Environment, Key, Keys, Profile, Service, Start, connected, etcd, logged, replace_variables,
    tick,
};
use crate::error::Result;
use crate::server::codec::http::Http;
use crate::server::codec::kubernetes::API;
use crate::server::{Server, Signal, find_conda_program, free_ports};
use crate::time::Millis;

pub(super) const PROFILE: Profile = Profile {
    name: "Kubernetes",
    version: |it| logged(it, "] Version: v", '\n'),
    ready: "Serving securely",
    stop_signal: Signal::SIGKILL,
    has_timers: true,
    // The number is the virtual time, in milliseconds, that the server needs to start.
    start: Start::Traced(6000),
    create: |server, lease| {
        server.write_file("tokens", "fencepost,fencepost,1,system:masters\n")?;
        Ok(Box::new(Kubernetes {
            tick: tick(lease),
            ..Kubernetes::default()
        }))
    },
    codec: || Box::new(Http::new(API)),
};

/// The options turn off the caches, controllers and API groups that would only add timers. The server generates its own key.
const OPTIONS: &str = "--bind-address 127.0.0.1 --advertise-address 127.0.0.1 --external-hostname 127.0.0.1 --cert-dir . \
    --service-account-key-file apiserver.key --service-account-signing-key-file apiserver.key \
    --service-account-issuer fencepost --token-auth-file tokens --service-cluster-ip-range 10.0.0.0/24 \
    --storage-media-type application/json --endpoint-reconciler-type none --watch-cache=false \
    --enable-priority-and-fairness=false --feature-gates APIServerIdentity=false --profiling=false \
    --etcd-compaction-interval 0 --etcd-count-metric-poll-period 0 --etcd-db-metric-poll-interval 0";

const LEASES: &[u8] = b"/registry/leases/";

#[derive(Default)]
struct Kubernetes {
    tick: Millis,
    etcd_port: u16,
    mirror: Option<Mirror>,
    /// The objects that the server had after its first start. A reset keeps them.
    built_in: Items,
}

/// Converts a Lease to a key. Returns `None` for a Lease without a holder, because nobody owns that lock.
fn lease(json: &[u8]) -> Option<Key> {
    let spec = &serde_json::from_slice::<Value>(json).ok()?["spec"];
    let holder = spec["holderIdentity"]
        .as_str()
        .filter(|it| !it.is_empty())?;
    Some(Key {
        value: json.into(),
        entries: [holder.into()].into(),
        term: Some(
            spec["leaseDurationSeconds"]
                .as_u64()
                .map_or(Millis::MAX, |it| it * 1000),
        ),
        is_versioned: true,
        ..Key::default()
    })
}

impl Service for Kubernetes {
    /// One shell starts etcd, the proxy and the API server, so that they share a clock and the harness can wait for them together.
    fn command(&mut self, _: &Server, port: u16) -> Result<Command> {
        let [etcd_port, peer_port, secure_port] = free_ports()?;
        self.etcd_port = etcd_port;
        let etcd = etcd::command(etcd_port, peer_port)?;
        let script = format!(
            "\"$@\" &
             \"$KUBECTL\" proxy --kubeconfig /dev/null --address 127.0.0.1 --port {port} --token fencepost \
                 --server https://127.0.0.1:{secure_port} --insecure-skip-tls-verify &
             sleep 1
             exec \"$API_SERVER\" --secure-port {secure_port} --etcd-servers http://127.0.0.1:{etcd_port} {OPTIONS}"
        );
        let mut command = Command::new("/bin/sh");
        command
            .args(["-c", &script, "sh"])
            .arg(etcd.get_program())
            .args(etcd.get_args())
            .env(
                "API_SERVER",
                find_conda_program("kube-apiserver", "kubernetes-server")?,
            )
            .env(
                "KUBECTL",
                find_conda_program("kubectl", "kubernetes-client")?,
            );
        Ok(command)
    }

    fn connect(&mut self, _: &Server, _: u16) -> Result<()> {
        let mirror = self.mirror.insert(Mirror::connect(self.etcd_port)?);
        if self.built_in.is_empty() {
            self.built_in = mirror.items()?.clone();
        }
        Ok(())
    }

    fn reset(&mut self) -> Result<()> {
        connected(&mut self.mirror)?.delete_except(&self.built_in)
    }

    fn delete(&mut self, name: &[u8], _: &Key) -> Result<()> {
        connected(&mut self.mirror)?.delete([LEASES, name].concat())
    }

    fn timer_resolution(&self) -> Millis {
        self.tick
    }

    fn was_asked(&self) -> bool {
        false
    }

    fn keys(&mut self, _: Millis) -> Result<Keys> {
        let items = connected(&mut self.mirror)?.items()?.values();
        Ok(items
            .filter_map(|it| Some((it.key.strip_prefix(LEASES)?.into(), lease(&it.value)?)))
            .into_map())
    }

    fn client_settings(&self, port: u16, directory: &Path) -> Result<Environment> {
        let name = "fencepost";
        // The official client for Node refuses plain HTTP without the second setting.
        let cluster =
            json!({"server": format!("http://127.0.0.1:{port}"), "insecure-skip-tls-verify": true});
        let configuration = json!({
            "apiVersion": "v1",
            "kind": "Config",
            "clusters": [{"name": name, "cluster": cluster}],
            "users": [{"name": name, "user": {}}],
            "contexts": [{"name": name, "context": {"cluster": name, "user": name, "namespace": "default"}}],
            "current-context": name,
        });
        let file = directory.join(format!("kubeconfig-{port}"));
        std::fs::write(&file, configuration.to_string())?;
        Ok(replace_variables(
            "KUBERNETES_",
            &[("KUBECONFIG", &file.to_string_lossy())],
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_settings_allow_plain_http_and_name_the_hosts_without_a_proxy() {
        let directory = tempfile::tempdir().unwrap();
        let settings = Kubernetes::default()
            .client_settings(1, directory.path())
            .unwrap();
        let value = |name| {
            settings
                .iter()
                .rfind(|it| it.0 == name)
                .unwrap()
                .1
                .clone()
                .unwrap()
        };
        assert_eq!(value("NO_PROXY"), "127.0.0.1,localhost");
        let file: Value =
            serde_json::from_slice(&std::fs::read(value("KUBECONFIG")).unwrap()).unwrap();
        assert_eq!(
            file["clusters"][0]["cluster"]["insecure-skip-tls-verify"],
            true
        );
    }
}
