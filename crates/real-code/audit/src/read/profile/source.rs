//! Reads the prefix with which a log collector, such as `kubectl logs`, stern or syslog, says which process has written a line.
//!
//! The audit uses this *source* to separate the lines of several processes in one file. klog is the log format of Kubernetes, and
//! its header looks like `I0304 10:00:00.000000 7 main.go:10]`.

use std::borrow::Cow;
use std::sync::LazyLock;

use regex::{Regex, RegexSet};

/// A collector's description of a process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Source<Text> {
    /// The pod, host or file.
    pub(super) name: Text,
    /// The container or the service.
    pub(super) unit: Option<Text>,
    pub(super) pid: Option<u32>,
}

/// The patterns of the known prefixes. The first pattern that matches is used. Their groups are named after the fields of `Source`.
const PREFIXES: [&str; 9] = [
    // kubectl logs --prefix
    r"^\[pod/(?<name>[^/\]]+)(?:/(?<unit>[^\]]+))?",
    // docker compose logs
    r"^(?<name>[a-z][^\s=]*) +\| ",
    // stern, with and without the namespace
    r"^(?<name>(?:[a-z][-a-z0-9]* )?[a-z][-.a-z0-9]*[-.0-9][-.a-z0-9]*) (?<unit>[a-z][-a-z0-9]*) (?:[IWEF]?[0-9]{4}|\{|(?:time|ts|level)=)",
    // stern before other text, and grep
    r"^(?<name>[a-z][^\s=:]*[-./0-9][^\s=:]*)[ :]",
    r"^(?<name>\.{0,2}/[^\s=:]*\.log[^\s=:]*):",
    r"^(?<name>\.{0,2}/[^\s=:]+):(?:[IWEF][0-9]{4} |[0-9]{4}-|\{)",
    // syslog and journald
    r"(?::[0-9]{2}\S*(?: [A-Z]{3,5}| [-+][0-9]+)?|^\[? *[0-9]+\.[0-9]+\]?) (?<name>[^\s\[]+) (?<unit>[^\s\[]+)\[(?<pid>[0-9]+)\]:",
    // syslog without a process id. Only a second header then distinguishes a host and a service from a log level and a logger's
    // name.
    r"^(?:[A-Z][a-z]{2} +[0-9]+ |[-0-9]+T)[0-9]{2}:\S+ (?<name>[-.a-zA-Z0-9]*[a-z0-9]) (?<unit>[^\s\[:]+): (?:[IWEF][0-9]{4} |[0-9]{4}-|\{|(?:INFO|WARNING|ERROR): )",
    // logcli
    r#"[{ ]pod="(?<name>[^"]+)"#,
];

pub(super) fn of_prefix(text: &str) -> Option<Source<Cow<'_, str>>> {
    static ANY: LazyLock<RegexSet> =
        LazyLock::new(|| RegexSet::new(PREFIXES).expect("valid patterns"));
    static EACH: LazyLock<[Regex; PREFIXES.len()]> =
        LazyLock::new(|| PREFIXES.map(|it| Regex::new(it).expect("a valid pattern")));
    // After the header of klog, `pod="…"` is what the message is about.
    let text = text.split_once(".go:").map_or(text, |(before, _)| before);
    if !ANY.is_match(text) {
        return None;
    }
    let groups = EACH.iter().find_map(|it| it.captures(text))?;
    let group = |name| groups.name(name).map(|it| it.as_str());
    Some(Source {
        name: group("name")?.replace(' ', "/").into(),
        unit: group("unit").map(Cow::Borrowed),
        pid: group("pid").and_then(|it| it.parse().ok()),
    })
}

/// The process id in a header of klog or Spring Boot: `7 main.go:10]` or `7 --- [main]`.
pub(super) fn header_pid(text: &str) -> Option<u32> {
    let klog = || text.split_once(".go:")?.0.rsplit(' ').nth(1);
    let spring = || text.split_once(" --- [")?.0.rsplit(' ').next();
    klog().or_else(spring)?.parse().ok()
}
