//! URLs that open the Explorer or the timeline page at the initial state or at a counterexample.
//!
//! `fencepost explore` serves both pages. The *Explorer* is the web page of the model checker
//! stateright. A URL identifies a path by the index of the action that is chosen in each state. A
//! *timed* model has real durations instead of ticks.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};

use fencepost_check::{CheckResult, PropertyResult};
use fencepost_search::Counterexample;

/// A URL that consists of either page's URL, this prefix and a property's name redirects to that
/// property's counterexample.
pub const PATH_OF: &str = "path/";

/// Where the server mounts stateright's page.
pub const STATERIGHT_UI: &str = "/stateright/";

/// The URL of the initial state in stateright's Explorer.
#[must_use]
pub fn stateright_start(addr: SocketAddr) -> String {
    let empty = Counterexample {
        choices: Vec::new(),
        loop_from: None,
    };
    stateright_address(addr, &empty)
}

/// The URL that opens a counterexample in stateright's Explorer, with its last step selected.
///
/// For a timed model, it must be one of `Stateright::paths`.
#[must_use]
pub fn stateright_address(addr: SocketAddr, counterexample: &Counterexample) -> String {
    format!(
        "http://{}{STATERIGHT_UI}{}",
        reachable(addr),
        fragment(counterexample)
    )
}

/// The URL of the timeline page, showing the verdicts and the initial state.
#[must_use]
pub fn start(addr: SocketAddr) -> String {
    format!("http://{}/", reachable(addr))
}

/// The URL that opens a counterexample in the timeline, with its last step selected and any loop marked.
///
/// ```
/// use fencepost_report::counterexample::address;
/// use fencepost_search::Counterexample;
///
/// let found = Counterexample { choices: vec![3, 1], loop_from: Some(1) };
/// let addr = ([127, 0, 0, 1], 3000).into();
/// assert_eq!(address::address(addr, &found), "http://127.0.0.1:3000/#/steps/0/3/1?loop=1");
/// ```
#[must_use]
pub fn address(addr: SocketAddr, counterexample: &Counterexample) -> String {
    start(addr) + &fragment(counterexample)
}

/// Returns the links to the timeline and to stateright's Explorer, in that order. Only the server
/// knows the action indices of a timed counterexample, and the indices in a check that it shows
/// with steps of less than a tick. In these cases, the links name the property and the server
/// redirects them.
pub(crate) fn links(
    addr: SocketAddr,
    check: &CheckResult,
    row: &PropertyResult,
    found: &Counterexample,
) -> [String; 2] {
    if row.model().program.timing.is_some()
        || check.properties().any(PropertyResult::needs_fast_steps)
    {
        ["/", STATERIGHT_UI]
            .map(|page| format!("http://{}{page}{PATH_OF}{}", reachable(addr), row.name()))
    } else {
        [address(addr, found), stateright_address(addr, found)]
    }
}

/// Returns the path in stateright's syntax: initial state 0, and then the action indices. If the
/// counterexample ends in a cycle that repeats forever, `loop=n` says that the cycle starts after n
/// steps.
pub fn fragment(counterexample: &Counterexample) -> String {
    let choices = counterexample.choices.iter();
    let path: String = choices.map(|choice| format!("/{choice}")).collect();
    let repeats = counterexample.loop_from;
    let repeats = repeats.map(|from| format!("?loop={from}"));
    format!("#/steps/0{path}{}", repeats.unwrap_or_default())
}

/// Replaces a wildcard address, which a browser cannot open, with loopback.
pub(crate) fn reachable(mut addr: SocketAddr) -> SocketAddr {
    if addr.ip().is_unspecified() {
        addr.set_ip(match addr.ip() {
            IpAddr::V4(_) => Ipv4Addr::LOCALHOST.into(),
            IpAddr::V6(_) => Ipv6Addr::LOCALHOST.into(),
        });
    }
    addr
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unspecified_address_is_opened_on_this_machine() {
        assert_eq!(start(([0, 0, 0, 0], 80).into()), "http://127.0.0.1:80/");
        assert_eq!(
            start((Ipv6Addr::UNSPECIFIED, 3000).into()),
            "http://[::1]:3000/"
        );
    }
}
