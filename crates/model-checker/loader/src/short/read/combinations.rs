//! Rejects short-form settings that are valid individually but conflict.
//!
//! A *short-form* model has settings instead of code. With `lock.reach = "any"`, each attempt to acquire the lock may reach any
//! subset of the servers. A *round* is one run of a client's steps.

use fencepost_document::help::{Change, Help};
use fencepost_document::node::Node;
use fencepost_document::wording::listed;
use fencepost_document::{Location, SpecError};

use crate::short::faults::REACH_KEY;
use crate::short::shape::{ClientSetup, Expiry, Reach, Short, Step};

/// With more servers there are too many subsets to try each of them in every attempt.
const MAX_SERVERS_FOR_SUBSETS: u8 = 6;

/// Reports the first conflict at the value set last: an override is more likely to be wrong than
/// the file.
pub(super) fn check(root: &Node, short: &Short) -> Result<(), SpecError> {
    if short.lock.reach == Reach::Any {
        few_servers(root, short)?;
        no_other_loss(root)?;
        for (client, node) in short.clients.iter().zip(root.items_of("client")) {
            bounded(root, client, node)?;
        }
    }
    if short.lock.expiry == Expiry::Never {
        for (client, node) in short.clients.iter().zip(root.items_of("client")) {
            no_deadline(root, client, node)?;
        }
    }
    Ok(())
}

/// One of two conflicting settings: its location, and the label that the error shows there.
struct Side<'a>(&'a Location, &'a str);

/// Builds the error for two conflicting settings. Its main location is the setting from the higher layer, such as an override.
fn contradiction(title: &str, first: Side<'_>, second: Side<'_>) -> SpecError {
    let (primary, context) = if second.0.layer() > first.0.layer() {
        (second, first)
    } else {
        (first, second)
    };
    SpecError::at(primary.0, title, primary.1).beside(context.0, context.1)
}

fn few_servers(root: &Node, short: &Short) -> Result<(), SpecError> {
    if short.lock.servers <= MAX_SERVERS_FOR_SUBSETS {
        return Ok(());
    }
    let title = format!(
        "`lock.reach` can be `any` with at most {MAX_SERVERS_FOR_SUBSETS} servers, not {}",
        short.lock.servers
    );
    Err(contradiction(
        &title,
        Side(
            place(root, "lock", "reach"),
            "with `any`, every subset of the servers is tried in every attempt",
        ),
        Side(place(root, "lock", "servers"), "too many servers"),
    ))
}

fn no_other_loss(root: &Node) -> Result<(), SpecError> {
    let mut path = REACH_KEY.split('.');
    let Some(loss) = path.try_fold(root, Node::get) else {
        return Ok(());
    };
    let error = contradiction(
        &format!("`lock.reach = \"any\"` already sets `{REACH_KEY}`"),
        Side(&loss.place, "this sets how many requests can be lost"),
        Side(
            place(root, "lock", "reach"),
            "this allows any number of requests to be lost",
        ),
    );
    Err(error.help(["remove one of the two settings"]))
}

fn bounded(root: &Node, client: &ClientSetup, node: &Node) -> Result<(), SpecError> {
    let unbounded: Vec<&str> = [("rounds", client.rounds), ("attempts", client.attempts)]
        .into_iter()
        .filter(|(_, bound)| bound.is_none())
        .map(|(key, _)| key)
        .collect();
    let Some(first) = unbounded.first() else {
        return Ok(());
    };
    let place_of_bound = &node.get(first).unwrap_or(node).place;
    let name = &client.name;
    let keys = listed(&unbounded, "and");
    let title = format!("with `lock.reach = \"any\"`, client {name} needs a limit on its {keys}");
    let reach = place(root, "lock", "reach");
    let error = contradiction(
        &title,
        Side(reach, "an attempt may reach any of the servers"),
        Side(place_of_bound, "this client does not have a limit"),
    );
    let remedy = if reach.is_argument() || place_of_bound.is_argument() {
        bounds_as("--set 'client.*.KEY=2'", &unbounded, " ")
    } else {
        bounds_as("`KEY = 2`", &unbounded, " and ")
    };
    let sentence = format!("add for example {remedy}");
    let help = match unbounded[..] {
        [key] => Help::new(Change::AddKey, &sentence, &[&format!("{key} = 2")]),
        _ => sentence.into(),
    };
    Err(error
        .note(
            "when attempts reach different servers, the servers' counters can grow apart \
             without limit, so the search would never end",
        )
        .help([help]))
}

fn bounds_as(form: &str, keys: &[&str], between: &str) -> String {
    let bounds: Vec<_> = keys.iter().map(|key| form.replace("KEY", key)).collect();
    bounds.join(between)
}

fn no_deadline(root: &Node, client: &ClientSetup, node: &Node) -> Result<(), SpecError> {
    if !client.program.contains(&Step::CheckDeadline) {
        return Ok(());
    }
    let title = format!(
        "client {} checks a deadline, but leases never expire",
        client.name
    );
    Err(contradiction(
        &title,
        Side(
            step_place(node, Step::CheckDeadline),
            "there is no deadline to check",
        ),
        Side(
            place(root, "lock", "expiry"),
            "this says that leases never expire",
        ),
    ))
}

/// The location of a value, or of its table if it is defaulted.
fn place<'a>(root: &'a Node, table: &str, key: &str) -> &'a Location {
    let found = root.get(table).map(|table| table.get(key).unwrap_or(table));
    &found.unwrap_or(root).place
}

fn step_place(client: &Node, step: Step) -> &Location {
    let steps = client.items_of("program");
    let found = steps.iter().find(|node| node.text() == Some(step.name()));
    found.map_or(&client.place, |node| &node.place)
}
