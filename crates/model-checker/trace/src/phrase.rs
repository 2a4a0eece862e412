//! Builds the English phrases that all renderers share: names, lists and verbs. Names from the model are escaped for terminals.
//!
//! Most functions leave out a name or a number if the model has only one thing of that kind. Servers are numbered from 0 in the code
//! and from 1 in the text. A *protected value* is the data that a lock guards. The *library* is the built-in model code for locks and
//! storages.

use fencepost_language::program::initial_state::VariableOwner;
use fencepost_language::program::{
    Base, ClientId, CodeId, DataId, LockId, PauseTarget, Program, ServerId, ServiceId, ThreadId,
};

use super::escape::printable;

/// "A", "A and B", "A, B and C".
pub(super) fn listed(items: &[String]) -> String {
    match items {
        [] => String::new(),
        [one] => one.clone(),
        [leading @ .., last] => format!("{} and {last}", leading.join(", ")),
    }
}

pub(super) fn name(program: &Program, client: ClientId) -> String {
    printable(&program.clients[client].name)
}

/// A name from the model, escaped for terminals.
pub(super) fn plain(name: &str) -> String {
    printable(name)
}

pub(super) fn names(program: &Program, clients: &[ClientId]) -> String {
    let names: Vec<_> = clients
        .iter()
        .map(|client| name(program, *client))
        .collect();
    listed(&names)
}

/// Names a thread: "A" if client A has only one thread, and otherwise "A's heart" for a thread named `heart`.
pub(super) fn thread(program: &Program, thread: ThreadId) -> String {
    let it = &program.threads[thread];
    let client = name(program, it.client);
    match program.clients[it.client].threads.len() {
        1 => client,
        _ => format!("{client}'s {}", printable(&it.name)),
    }
}

/// The paused thread's name, if its client has several.
pub(super) fn part_of(program: &Program, of: PauseTarget) -> Option<String> {
    let PauseTarget::Thread(thread) = of else {
        return None;
    };
    thread_of_several(program, thread)
}

/// A thread's name, if its client has several.
pub(super) fn thread_of_several(program: &Program, thread: ThreadId) -> Option<String> {
    let it = &program.threads[thread];
    let threads = program.clients[it.client].threads.len();
    (threads > 1).then(|| printable(&it.name))
}

/// The part that one of the library's services plays.
#[derive(Clone, Copy)]
pub(super) enum Role {
    Lock,
    Resource,
}

pub(super) fn role(program: &Program, service: ServiceId) -> Option<Role> {
    let mut services = program.services.iter();
    match program.services[service].name.as_str() {
        "lock" => Some(Role::Lock),
        "resource" | "store" if services.any(|other| other.name == "lock") => Some(Role::Resource),
        _ => None,
    }
}

/// A service's display name. The library's `lock` and `store` are named by their role.
pub(super) fn service(program: &Program, service: ServiceId) -> String {
    match role(program, service) {
        Some(Role::Lock) => "lock service".to_string(),
        Some(Role::Resource) => "resource".to_string(),
        None => printable(&program.services[service].name),
    }
}

/// The name of a server's service, followed by the server's number if the service has several servers.
pub(super) fn server(program: &Program, service: ServiceId, server: ServerId) -> String {
    let name = self::service(program, service);
    match program.services[service].servers {
        1 => name,
        _ => format!("{name} {}", u16::from(server) + 1),
    }
}

/// The prefix "server 2 ", or nothing for a single server.
pub(super) fn which(program: &Program, service: ServiceId, server: ServerId) -> String {
    match program.services[service].servers {
        1 => String::new(),
        _ => format!("server {} ", u16::from(server) + 1),
    }
}

/// The words "the lock", followed by the lock's name if the model has several locks.
pub(super) fn lock(program: &Program, lock: LockId) -> String {
    format!("the lock{}", lock_suffix(program, lock))
}

/// " of jobs.owner" where there are several locks.
pub(super) fn of_lock(program: &Program, lock: LockId) -> String {
    prefixed(" of", &lock_suffix(program, lock))
}

/// The number of servers that can grant a lock. A lock in the state that all servers share counts as having one server.
pub(super) fn servers_of(program: &Program, lock: LockId) -> u8 {
    let it = &program.locks[lock];
    if it.shared {
        1
    } else {
        program.services[it.service].servers
    }
}

/// The prefix followed by the servers' numbers, such as "1, 3". The text is empty if `servers` is empty or has all of the service's
/// servers.
pub(super) fn some(
    program: &Program,
    prefix: &str,
    service: ServiceId,
    servers: &[ServerId],
) -> String {
    match usize::from(program.services[service].servers) {
        all if all == servers.len() => String::new(),
        _ => prefixed(prefix, &numbers(servers)),
    }
}

/// "server 1" or "servers 1, 2", or nothing for all servers.
pub(super) fn some_servers(program: &Program, service: ServiceId, servers: &[ServerId]) -> String {
    match servers {
        [_] => some(program, "server ", service, servers),
        _ => some(program, "servers ", service, servers),
    }
}

/// The prefix and the text, unless the text is empty.
pub(super) fn prefixed(prefix: &str, text: &str) -> String {
    match text {
        "" => String::new(),
        _ => format!("{prefix}{text}"),
    }
}

/// " (a, b)", unless there is no text.
pub(super) fn bracketed(items: &[String]) -> String {
    match items.join(", ").as_str() {
        "" => String::new(),
        text => format!(" ({text})"),
    }
}

/// " jobs.owner" where there are several locks.
pub(super) fn lock_suffix(program: &Program, lock: LockId) -> String {
    match program.locks.len() {
        1 => String::new(),
        _ => format!(" {}", printable(&program.locks[lock].name)),
    }
}

/// " store.value" where there are several protected values.
pub(super) fn data_suffix(program: &Program, id: DataId) -> String {
    match program.data.len() {
        1 => String::new(),
        _ => format!(" {}", data(program, id)),
    }
}

/// "the value", or its name if there are several.
pub(super) fn data(program: &Program, id: DataId) -> String {
    match program.data.len() {
        1 => "the value".to_string(),
        _ => printable(&program.data[id].name),
    }
}

/// Like [`data`], but the same for each replica of a value.
pub(super) fn value(program: &Program, id: DataId) -> String {
    let name = data(program, id);
    match program.data[id].server {
        Some(server) => name.replacen(&format!("[{}].", u16::from(server) + 1), ".", 1),
        None => name,
    }
}

/// A lock's holders according to its servers: "held by A".
pub(super) fn held(program: &Program, lock: LockId, holders: &[ClientId]) -> String {
    let holders = match holders {
        [] => "nobody".to_string(),
        holders => names(program, holders),
    };
    let text = format!("{} held by {holders}", lock_suffix(program, lock));
    text.trim_start().to_string()
}

/// Conjugates the first word of a hyphenated verb, as in "reads", "catches", "tries" and "gives back".
pub(super) fn third_person(verb: &str) -> String {
    let (first, rest) = verb
        .split_once('-')
        .map_or((verb, None), |(a, b)| (a, Some(b)));
    let stem = first.strip_suffix('y');
    let sibilants = ["s", "x", "z", "ch", "sh", "o"];
    let first = if let Some(stem) = stem.filter(|it| !it.ends_with(['a', 'e', 'o', 'u'])) {
        format!("{stem}ies")
    } else if sibilants.iter().any(|end| first.ends_with(end)) {
        format!("{first}es")
    } else {
        format!("{first}s")
    };
    match rest {
        Some(rest) => format!("{first} {}", rest.replace('-', " ")),
        None => first,
    }
}

/// Whether a text begins with a variable of the client code that the library supplies for a storage. The user has not seen these
/// variables.
pub(crate) fn is_of_library(program: &Program, text: &str) -> bool {
    let name = text.split(char::is_whitespace).next().unwrap_or_default();
    program.storage.is_some()
        && [
            "succeeds",
            "loaded",
            "job-id",
            "last-job",
            "previous-job",
            "job-series",
            "last-series",
            "awaits-storage",
        ]
        .contains(&name)
}

/// Operation names that are conjugated. Others become "calls NAME".
const VERBS: [&str; 62] = [
    "acquire", "add", "append", "ask", "begin", "check", "claim", "clear", "close", "commit",
    "connect", "copy", "create", "delete", "drop", "enter", "extend", "fence", "fetch", "find",
    "forget", "free", "get", "give", "insert", "inspect", "join", "keep", "leave", "load", "lock",
    "look", "mark", "move", "open", "ping", "put", "raise", "read", "refresh", "register",
    "release", "remove", "renew", "report", "request", "save", "seal", "select", "send", "set",
    "start", "steal", "stop", "store", "take", "touch", "try", "unlock", "update", "vouch",
    "write",
];

/// The verb phrase for calling an operation, such as "reads", "gives back" or "calls next".
pub(super) fn calls(operation: &str) -> String {
    let first = operation.split('-').next().unwrap_or(operation);
    if VERBS.contains(&first) {
        third_person(operation)
    } else {
        format!("calls {operation}")
    }
}

/// Sorted server ids as 1-based ranges: "1-3, 5".
pub(super) fn numbers(servers: &[ServerId]) -> String {
    let numbers: Vec<_> = servers.iter().map(|it| u16::from(*it) + 1).collect();
    let runs = numbers.chunk_by(|one, next| one + 1 == *next);
    let texts = runs.map(|run| match run {
        [first, last] => format!("{first}, {last}"),
        [first, .., last] => format!("{first}-{last}"),
        _ => run[0].to_string(),
    });
    texts.collect::<Vec<_>>().join(", ")
}

/// "the only server", "all 5 servers", "server 2 of 3", "servers 1, 2 of 3".
pub(super) fn servers(servers: &[ServerId], all: u8) -> String {
    let all = usize::from(all);
    match servers.len() {
        1 if all == 1 => "the only server".to_string(),
        len if len == all => format!("all {all} servers"),
        1 => format!("server {} of {all}", numbers(servers)),
        _ => format!("servers {} of {all}", numbers(servers)),
    }
}

/// " on servers 1, 2 of 3", or nothing if it is all of them.
pub(super) fn on_some(program: &Program, lock: LockId, servers: &[ServerId]) -> String {
    let all = servers_of(program, lock);
    if servers.len() == usize::from(all) {
        String::new()
    } else {
        format!(" on {}", self::servers(servers, all))
    }
}

/// The text with a capital first letter.
pub fn capital(text: &str) -> String {
    let mut chars = text.chars();
    chars
        .next()
        .map(|first| first.to_uppercase().chain(chars).collect())
        .unwrap_or_default()
}

pub(super) fn operation(program: &Program, service: ServiceId, operation: u8) -> String {
    let service = &program.services[service];
    plain(&service.operations[usize::from(operation)].name).replace('-', " ")
}

/// The name of a variable that this code of a client uses, unless it belongs to a service.
pub(crate) fn own_variable(
    program: &Program,
    client: ClientId,
    code: CodeId,
    base: Base,
) -> Option<String> {
    let node = program.clients[client].node;
    let (variables, index) = match base {
        Base::Local(index) => (&program.codes[code].locals[..], index),
        Base::Client(index) => (program.variables_of(VariableOwner::Client(client)), index),
        Base::Node(index) => (program.variables_of(VariableOwner::Node(node)), index),
        Base::Server(_) | Base::Shared(_) => return None,
    };
    Some(plain(&variables[usize::from(index)].name))
}
