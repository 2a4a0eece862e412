//! Distributed search gives the single-process result, and a failure reaches every process.

mod command;
mod in_process;

use std::net::TcpListener;

/// Hosts on this machine, with ports that were free a moment ago.
fn hosts(count: usize) -> Vec<String> {
    let listeners: Vec<_> = (0..count)
        .map(|_| TcpListener::bind("127.0.0.1:0").expect("a free port"))
        .collect();
    listeners
        .iter()
        .map(|listener| listener.local_addr().expect("an address").to_string())
        .collect()
}
