//! The Protocol Buffers messages of etcd's gRPC API, reduced to the fields that the harness reads or writes.
//!
//! Only the tag numbers are sent over the network, so one struct here can stand for several messages whose fields have the same tags.
//! The comments give etcd's own names, so that the tags can be checked against `rpc.proto` and `kv.proto` in etcd's repository.

/// etcd's `KeyValue`: one stored key.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct KeyValue {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    /// `create_revision`: the revision at which the key was created.
    #[prost(int64, tag = "2")]
    pub(crate) created: i64,
    /// `mod_revision`: the revision of the key's latest change.
    #[prost(int64, tag = "3")]
    pub(crate) modified: i64,
    #[prost(bytes, tag = "5")]
    pub(crate) value: Vec<u8>,
    /// The id of the lease that the key is attached to, or 0 if there is no lease.
    #[prost(int64, tag = "6")]
    pub(crate) lease: i64,
}

/// The keys that a request reads, deletes or watches: etcd's `RangeRequest`, `DeleteRangeRequest` and `WatchCreateRequest`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Range {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    /// `range_end`. It is empty if the request is about a single key.
    #[prost(bytes, tag = "2")]
    pub(crate) end: Vec<u8>,
}

/// etcd's `RangeResponse`: the result of a read.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct RangeResponse {
    /// `kvs`: the keys that were found.
    #[prost(message, repeated, tag = "2")]
    pub(crate) items: Vec<KeyValue>,
}

/// etcd's `PutRequest`: a write of one key.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Put {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes, tag = "2")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "3")]
    pub(crate) lease: i64,
}

/// etcd's `Compare`: one condition of a transaction.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Comparison {
    /// `result`: 0 is equal, 1 is greater, 2 is less, and 3 is not equal.
    #[prost(int64, tag = "1")]
    pub(crate) operator: i64,
    /// The field that is compared: 0 is `version`, 1 is `created`, 2 is `modified`, 3 is `value`, and 4 is `lease`.
    #[prost(int64, tag = "2")]
    pub(crate) target: i64,
    #[prost(bytes, tag = "3")]
    pub(crate) key: Vec<u8>,
    #[prost(int64, tag = "4")]
    pub(crate) version: i64,
    /// `create_revision`.
    #[prost(int64, tag = "5")]
    pub(crate) created: i64,
    /// `mod_revision`.
    #[prost(int64, tag = "6")]
    pub(crate) modified: i64,
    #[prost(bytes, tag = "7")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "8")]
    pub(crate) lease: i64,
}

/// etcd's `RequestOp`: one operation of a transaction. At most one field is set, and a nested transaction sets none.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Operation {
    /// `request_range`.
    #[prost(message, optional, tag = "1")]
    pub(crate) get: Option<Range>,
    /// `request_put`.
    #[prost(message, optional, tag = "2")]
    pub(crate) put: Option<Put>,
    /// `request_delete_range`.
    #[prost(message, optional, tag = "3")]
    pub(crate) delete: Option<Range>,
}

/// etcd's `TxnRequest`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Transaction {
    /// `compare`.
    #[prost(message, repeated, tag = "1")]
    pub(crate) conditions: Vec<Comparison>,
    /// `success`: the operations that run if all conditions hold.
    #[prost(message, repeated, tag = "2")]
    pub(crate) then: Vec<Operation>,
    /// `failure`: the operations that run if a condition does not hold.
    #[prost(message, repeated, tag = "3")]
    pub(crate) otherwise: Vec<Operation>,
}

/// The first field of a message about a lease. It is `TTL` in etcd's `LeaseGrantRequest`, and `ID` in `LeaseKeepAliveRequest`,
/// `LeaseRevokeRequest`, `LeaseTimeToLiveRequest` and `LeaseStatus`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct LeaseNumber {
    #[prost(int64, tag = "1")]
    pub(crate) value: i64,
}

/// The field `deleted` of etcd's `DeleteRangeResponse`, or the field `succeeded` of its `TxnResponse`, where 0 means false.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Count {
    #[prost(int64, tag = "2")]
    pub(crate) value: i64,
}

/// The fields that etcd's `LeaseGrantResponse`, `LeaseKeepAliveResponse` and `LeaseTimeToLiveResponse` have in common.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Lease {
    #[prost(int64, tag = "2")]
    pub(crate) id: i64,
    /// `TTL`: the time that the lease has left.
    #[prost(int64, tag = "3")]
    pub(crate) seconds: i64,
}

/// The field of etcd's `LeaseTimeToLiveResponse` that has the full length of a lease.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct LeaseTimeToLiveResponse {
    /// `grantedTTL`.
    #[prost(int64, tag = "4")]
    pub(crate) granted_seconds: i64,
}

/// etcd's `LeaseLeasesResponse`: the list of all leases.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Leases {
    /// `leases`, whose items are `LeaseStatus` messages.
    #[prost(message, repeated, tag = "2")]
    pub(crate) ids: Vec<LeaseNumber>,
}

/// etcd's `WatchRequest`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Watch {
    /// `create_request`. It is not set in other requests, such as the cancellation of a watch.
    #[prost(message, optional, tag = "1")]
    pub(crate) create: Option<Range>,
}

/// etcd's `Event`: one change of a watched key.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Change {
    /// `type`, an enumeration in which `PUT` is 0 and `DELETE` is 1.
    #[prost(bool, tag = "1")]
    pub(crate) is_deletion: bool,
    /// `kv`.
    #[prost(message, optional, tag = "2")]
    pub(crate) item: Option<KeyValue>,
}

/// etcd's `WatchResponse`.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Changes {
    /// `canceled`.
    #[prost(bool, tag = "4")]
    pub(crate) is_cancelled: bool,
    /// `events`.
    #[prost(message, repeated, tag = "11")]
    pub(crate) changes: Vec<Change>,
}
