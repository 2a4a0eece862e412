//! The few server commands that the judge knows by name. A key, a value or a comment with the same name does not count as a command.
//!
//! The *judge* finds the violations in the record of a run. A `Step` is one entry of that record, such as a request with its
//! response (`answer`). Its *pattern* is its text without the values that vary, such as tokens and times. A `Notice` is a
//! notification that the server sends without a request.

use crate::findings::{Action, Step};

/// The commands that neither take a lock nor release it.
const HOUSEKEEPING: [&str; 2] = ["ping", "unsubscribe"];
/// The commands that subscribe to notifications.
const SUBSCRIPTIONS: [&str; 4] = ["subscribe", "psubscribe", "ssubscribe", "listen"];

fn is_among(names: &[&str], word: &str) -> bool {
    names.iter().any(|it| it.eq_ignore_ascii_case(word))
}

/// The first word of each command or statement.
fn commands(step: &Step) -> impl Iterator<Item = &str> {
    // One message to PostgreSQL can have several statements.
    let commands = step.commands.iter().flat_map(|text| text.split("; "));
    commands.filter_map(|text| text.split([' ', '"']).find(|word| !word.is_empty()))
}

/// The pattern of a request, without its server and its response.
pub(crate) fn bare_request(step: &Step) -> &str {
    step.pattern.as_ref().map_or("", |pattern| &pattern.request)
}

/// Whether a step executes a [request](bare_request), alone or in a pipeline.
pub(super) fn carries(step: &Step, request: &str) -> bool {
    !request.is_empty()
        && bare_request(step).contains(request)
        && commands(step).any(|command| command != "prepare")
}

/// Whether the step is a `reconnect`, with which ZooKeeper's client renews its session after a broken connection.
pub(super) fn resumes_session(step: &Step) -> bool {
    commands(step).any(|command| command == "reconnect")
}

/// Whether the step is a request that may take, renew or release a lock.
pub(crate) fn is_lock_request(step: &Step) -> bool {
    // This examines the pattern rather than the text, because the pattern does not contain the data of an unknown protocol. The
    // pattern also shows the SQL statement `-- ping` as one word.
    let is_housekeeping = match Vec::from_iter(bare_request(step).split_whitespace())[..] {
        [] => false,
        [only] => is_among(&HOUSEKEEPING, only),
        [first, ..] => {
            is_among(&HOUSEKEEPING, first) && commands(step).all(|it| is_among(&HOUSEKEEPING, it))
        }
    };
    step.action != Action::Notice && !is_housekeeping
}

/// Whether the step subscribes to notifications. For PostgreSQL, the response is examined too, because it names the statement even
/// if a comment precedes the statement in the request.
pub(super) fn is_subscription(step: &Step) -> bool {
    step.answer.split("; ").any(|it| it == "LISTEN")
        || commands(step).any(|it| is_among(&SUBSCRIPTIONS, it))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::findings::Pattern;

    fn step(text: &str, pattern: &str) -> Step {
        let (commands, answer) = text.split_once(" → ").unwrap_or((text, ""));
        Step {
            action: Action::Call,
            commands: vec![commands.to_owned()],
            answer: answer.to_owned(),
            pattern: pattern.split(" → ").next().map(Pattern::of_text),
            ..Step::default()
        }
    }

    #[test]
    fn a_ping_hides_no_other_command() {
        for (text, pattern, expected) in [
            ("PING → PONG", "PING  → PONG", false),
            ("UNSUBSCRIBE a; PING b", "UNSUBSCRIBE aPING b", false),
            (r#""-- ping""#, "ping", false),
            ("PING; DEL job → PONG; 1", "PING DEL job → PONG; 1", true),
            (r#""/* ping */ COMMIT""#, "ping COMMIT", true),
            ("DEL ping → 1", "DEL ping → 1", true),
            ("ping", "12", true),
        ] {
            assert_eq!(is_lock_request(&step(text, pattern)), expected, "{text}");
        }
    }

    #[test]
    fn a_key_is_no_subscription() {
        for (text, expected) in [
            ("GET job; SUBSCRIBE job → nil; [subscribe, job, 1]", true),
            (r#""/* wake me */ LISTEN job" → LISTEN"#, true),
            ("SET subscribe A NX → nil", false),
            (r#""SELECT listen FROM locks" → 0"#, false),
        ] {
            assert_eq!(is_subscription(&step(text, "")), expected, "{text}");
        }
    }
}
