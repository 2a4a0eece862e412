//! Finds the keys among the arguments of a Redis command. Each command `name` in this file is in upper case.

type Arguments = [Vec<u8>];

fn texts(keys: Option<&Arguments>) -> Vec<String> {
    let keys = keys.unwrap_or_default().iter();
    keys.map(|it| String::from_utf8_lossy(it).into()).collect()
}

/// The keys of a command that states their number at `position`, and lists them after that number.
fn counted(arguments: &Arguments, position: usize) -> Option<&Arguments> {
    let count = str::from_utf8(arguments.get(position)?)
        .ok()?
        .parse()
        .ok()?;
    arguments[position + 1..].get(..count)
}

/// The keys of a command that takes an item from any of several keys, such as `BLPOP a b 1`. The list is empty for other commands. A
/// client that serves its queues fairly keeps changing the order of these keys.
pub(super) fn queues(name: &str, arguments: &Arguments) -> Vec<String> {
    texts(match name {
        "BLPOP" | "BRPOP" | "BZPOPMIN" | "BZPOPMAX" => arguments.split_last().map(|it| it.1),
        "LMPOP" | "ZMPOP" => counted(arguments, 0),
        "BLMPOP" | "BZMPOP" => counted(arguments, 1),
        "XREAD" | "XREADGROUP" => {
            // `XREADGROUP` starts with the three arguments `GROUP name consumer`, and either name could be `streams`.
            let group = if name == "XREAD" { 0 } else { 3 };
            let options = arguments.get(group..).unwrap_or_default();
            let mut parts = options.splitn(2, |it| it.eq_ignore_ascii_case(b"STREAMS"));
            // `STREAMS` is followed by the keys and then by one id for each key, so the keys are the first half.
            parts.nth(1).map(|it| &it[..it.len() / 2])
        }
        _ => None,
    })
}

/// The keys that a command names. For most commands, only the first argument is taken as a key.
pub(crate) fn keys(name: &str, arguments: &Arguments) -> Vec<String> {
    match (name, queues(name, arguments)) {
        (_, queues) if !queues.is_empty() => queues,
        ("EVAL" | "EVALSHA" | "FCALL", _) => texts(counted(arguments, 1)),
        ("MGET" | "EXISTS" | "DEL", _) => texts(Some(arguments)),
        ("LMOVE" | "BLMOVE" | "RPOPLPUSH" | "BRPOPLPUSH" | "SMOVE" | "RENAME", _) => {
            texts(arguments.get(..2))
        }
        _ => texts(arguments.get(..1)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_are_told_from_options_and_values() {
        for (command, expected) in [
            ("BRPOP a b 1", "a b"),
            ("BLMPOP 1 2 a b LEFT", "a b"),
            ("XREADGROUP GROUP streams c BLOCK 0 streams a b > >", "a b"),
            ("EVALSHA 9f 1 a b", "a"),
            ("EVAL script 9 a", ""),
            ("SET a b", "a"),
            ("BLPOP", ""),
        ] {
            let (name, words) = command.split_once(' ').unwrap_or((command, ""));
            let arguments = Vec::from_iter(words.split_whitespace().map(Vec::from));
            assert_eq!(keys(name, &arguments).join(" "), expected, "{command}");
        }
    }
}
