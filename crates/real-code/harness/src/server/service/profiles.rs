//! Chooses the `Profile` for a kind of server. A profile has the fixed facts about that kind, such as how to start the server and
//! decode its protocol.

use super::{Profile, etcd, file, kubernetes, postgres, recorder, redis, s3, zookeeper};
use crate::server_kind::ServerKind;

impl Profile {
    pub(crate) fn of(kind: ServerKind) -> Profile {
        match kind {
            ServerKind::Redis => redis::PROFILE,
            ServerKind::Zookeeper => zookeeper::PROFILE,
            ServerKind::Postgres => postgres::PROFILE,
            ServerKind::Etcd => etcd::PROFILE,
            ServerKind::S3 => s3::PROFILE,
            ServerKind::Kubernetes => kubernetes::PROFILE,
            ServerKind::Recorder => recorder::PROFILE,
            ServerKind::File(file) => file::profile(file),
        }
    }
}
