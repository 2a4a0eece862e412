//! Keeps a copy of etcd's keys, from which the test sees who has the lock.
//!
//! A watch keeps the copy current, so reading the copy does not send a request that would wake the server. In etcd, a *lease* is an
//! object with an id and a time to live, and the keys that are attached to a lease are deleted when it ends.

use std::collections::BTreeMap;
use std::io;

use crate::error::{Error, Result};
use crate::server::codec::etcd::messages::{
    Changes, KeyValue, LeaseNumber, LeaseTimeToLiveResponse, Leases, Range, RangeResponse, Watch,
};
use crate::server::codec::grpc::Client;
use crate::time::Millis;

const NO_SUCH_LEASE: &str = "requested lease not found";

pub(super) type Items = BTreeMap<Vec<u8>, KeyValue>;

pub(in crate::server) struct Mirror {
    client: Client,
    watch: Client,
    items: Items,
}

fn failure(error: io::Error) -> Error {
    Error::new(format!("etcd did not answer: {error}"))
}

impl Mirror {
    pub(in crate::server) fn connect(port: u16) -> Result<Mirror> {
        let mut mirror = Mirror {
            client: Client::connect(port)?,
            watch: Client::connect(port)?,
            items: Items::new(),
        };
        // In etcd's API, a range from the byte 0 to the byte 0 means all keys.
        let everything = Range {
            key: vec![0],
            end: vec![0],
        };
        let found: RangeResponse = mirror.call("KV/Range", &everything)?;
        mirror
            .items
            .extend(found.items.into_iter().map(|it| (it.key.clone(), it)));
        let watch = Watch {
            create: Some(everything),
        };
        mirror
            .watch
            .call::<()>("/etcdserverpb.Watch/Watch", &watch)
            .map_err(failure)?;
        Ok(mirror)
    }

    fn call<T: prost::Message + Default>(
        &mut self,
        method: &str,
        request: &impl prost::Message,
    ) -> Result<T> {
        self.client
            .call(&format!("/etcdserverpb.{method}"), request)
            .map_err(failure)
    }

    /// Applies the changes that the watch has reported, and returns the keys. The server must have finished its pending work.
    pub(super) fn items(&mut self) -> Result<&Items> {
        for answer in self.watch.poll::<Changes>().map_err(failure)? {
            if answer.is_cancelled {
                return Err(Error::new("etcd has cancelled the watch on its keys"));
            }
            for change in answer.changes {
                let item = change.item.unwrap_or_default();
                if change.is_deletion {
                    self.items.remove(&item.key)
                } else {
                    self.items.insert(item.key.clone(), item)
                };
            }
        }
        Ok(&self.items)
    }

    /// The time for which a lease was granted.
    pub(in crate::server) fn term(&mut self, lease: i64) -> Result<Millis> {
        let term: LeaseTimeToLiveResponse =
            self.call("Lease/LeaseTimeToLive", &LeaseNumber { value: lease })?;
        Ok(term.granted_seconds.unsigned_abs() * 1000)
    }

    pub(super) fn delete_except(&mut self, kept: &Items) -> Result<()> {
        let keys: Vec<_> = self
            .items()?
            .keys()
            .filter(|it| !kept.contains_key(*it))
            .cloned()
            .collect();
        keys.into_iter().try_for_each(|key| self.delete(key))
    }

    pub(in crate::server) fn delete(&mut self, key: Vec<u8>) -> Result<()> {
        self.call(
            "KV/DeleteRange",
            &Range {
                key,
                end: Vec::new(),
            },
        )
    }

    pub(super) fn revoke_leases(&mut self) -> Result<()> {
        let leases: Leases = self.call("Lease/LeaseLeases", &())?;
        leases.ids.iter().try_for_each(|it| self.revoke(it))
    }

    /// Revokes a lease. A missing lease is not an error, because the lease may have expired since it was listed.
    pub(in crate::server) fn revoke(&mut self, lease: &LeaseNumber) -> Result<()> {
        match self.call("Lease/LeaseRevoke", lease) {
            Err(Error::Failed(message)) if message.ends_with(NO_SUCH_LEASE) => Ok(()),
            result => result,
        }
    }
}
