//! The fields of etcd's messages that the harness reads or writes.

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct KeyValue {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(int64, tag = "2")]
    pub(crate) created: i64,
    #[prost(int64, tag = "3")]
    pub(crate) modified: i64,
    #[prost(bytes, tag = "5")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "6")]
    pub(crate) lease: i64,
}

/// A request to read, delete or watch.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Range {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes, tag = "2")]
    pub(crate) end: Vec<u8>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Found {
    #[prost(message, repeated, tag = "2")]
    pub(crate) items: Vec<KeyValue>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Put {
    #[prost(bytes, tag = "1")]
    pub(crate) key: Vec<u8>,
    #[prost(bytes, tag = "2")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "3")]
    pub(crate) lease: i64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Comparison {
    #[prost(int64, tag = "1")]
    pub(crate) operator: i64,
    #[prost(int64, tag = "2")]
    pub(crate) target: i64,
    #[prost(bytes, tag = "3")]
    pub(crate) key: Vec<u8>,
    #[prost(int64, tag = "4")]
    pub(crate) version: i64,
    #[prost(int64, tag = "5")]
    pub(crate) created: i64,
    #[prost(int64, tag = "6")]
    pub(crate) modified: i64,
    #[prost(bytes, tag = "7")]
    pub(crate) value: Vec<u8>,
    #[prost(int64, tag = "8")]
    pub(crate) lease: i64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Operation {
    #[prost(message, optional, tag = "1")]
    pub(crate) get: Option<Range>,
    #[prost(message, optional, tag = "2")]
    pub(crate) put: Option<Put>,
    #[prost(message, optional, tag = "3")]
    pub(crate) delete: Option<Range>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Transaction {
    #[prost(message, repeated, tag = "1")]
    pub(crate) conditions: Vec<Comparison>,
    #[prost(message, repeated, tag = "2")]
    pub(crate) then: Vec<Operation>,
    #[prost(message, repeated, tag = "3")]
    pub(crate) otherwise: Vec<Operation>,
}

/// A request that starts with the id or the length of a lease.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Number {
    #[prost(int64, tag = "1")]
    pub(crate) value: i64,
}

/// The number of deleted keys, or whether a transaction has succeeded.
#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Count {
    #[prost(int64, tag = "2")]
    pub(crate) value: i64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Lease {
    #[prost(int64, tag = "2")]
    pub(crate) id: i64,
    #[prost(int64, tag = "3")]
    pub(crate) seconds: i64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Term {
    #[prost(int64, tag = "4")]
    pub(crate) granted_seconds: i64,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Leases {
    #[prost(message, repeated, tag = "2")]
    pub(crate) ids: Vec<Number>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Watch {
    #[prost(message, optional, tag = "1")]
    pub(crate) create: Option<Range>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Change {
    #[prost(bool, tag = "1")]
    pub(crate) is_deletion: bool,
    #[prost(message, optional, tag = "2")]
    pub(crate) item: Option<KeyValue>,
}

#[derive(Clone, PartialEq, prost::Message)]
pub(crate) struct Changes {
    #[prost(bool, tag = "4")]
    pub(crate) is_cancelled: bool,
    #[prost(message, repeated, tag = "11")]
    pub(crate) changes: Vec<Change>,
}
