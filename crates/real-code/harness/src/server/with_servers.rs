//! Tests that need a real server. They test *codecs*, which decode a server's protocol, and *services*, which control a server.
//!
//! The tests start a `Node`, which is a server on the virtual clock. They are in this file because codecs and services must not
//! import `Node`.

use std::sync::Arc;

use super::codec::etcd::messages::LeaseNumber;
use super::codec::resp::{Client, NEVER_REJECTED, SETUP};
use super::node::Node;
use super::service::Key;
use super::service::etcd_mirror::Mirror;
use crate::server_kind::ServerKind;

#[test]
#[ignore = "needs Redis"]
fn the_commands_that_get_fewer_faults_have_the_flags_for_it() {
    let node = Node::start(ServerKind::Redis, 10_000, &Arc::default()).unwrap();
    let mut client = Client::connect(node.port).unwrap();
    let mut has_flag = |name, flag: &str| {
        let words = client.call(&["COMMAND", "INFO", name]).unwrap();
        assert!(words.len() > 1, "{name}");
        words.contains(&flag.into())
    };
    for name in SETUP {
        assert!(!has_flag(name, "write"), "{name}");
    }
    for name in NEVER_REJECTED.into_iter().filter(|it| *it != "PING") {
        assert!(has_flag(name, "loading"), "{name}");
    }
}

#[test]
#[ignore = "needs etcd"]
fn a_lease_that_has_just_expired_is_no_error() {
    let node = Node::start(ServerKind::Etcd, 10_000, &Arc::default()).unwrap();
    let mut mirror = Mirror::connect(node.port).unwrap();
    assert_eq!(mirror.revoke(&LeaseNumber { value: 7 }), Ok(()));
    assert_eq!(mirror.term(7), Ok(0));
    assert_eq!(mirror.delete(b"gone".into()), Ok(()));
}

#[test]
#[ignore = "needs ZooKeeper"]
fn a_node_that_has_just_vanished_is_no_error() {
    let mut node = Node::start(ServerKind::Zookeeper, 10_000, &Arc::default()).unwrap();
    assert_eq!(node.service.delete(b"/gone", &Key::default()), Ok(()));
}
