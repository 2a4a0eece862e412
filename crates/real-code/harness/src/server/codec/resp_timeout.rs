//! Reads the timeout of a blocking Redis command, such as `BLPOP`, from its arguments. A timeout of zero means that the command
//! waits forever.

use std::time::Duration;

use super::Timeout;
use crate::time::Millis;

/// `None` if the command does not block. `name` is in upper case.
pub(super) fn timeout(name: &str, arguments: &[Vec<u8>]) -> Option<Timeout> {
    let (argument, millis_per_unit) = match name {
        "BLPOP" | "BRPOP" | "BLMOVE" | "BRPOPLPUSH" | "BZPOPMIN" | "BZPOPMAX" => {
            (arguments.last()?, 1000.0)
        }
        "BLMPOP" | "BZMPOP" => (arguments.first()?, 1000.0),
        "WAIT" | "WAITAOF" => (arguments.last()?, 1.0),
        "XREAD" | "XREADGROUP" => (block_option(arguments)?, 1.0),
        _ => return None,
    };
    let millis = str::from_utf8(argument).ok()?.parse::<f64>().ok()? * millis_per_unit;
    if millis == 0.0 {
        return Some(Timeout::Never);
    }
    let duration = Duration::try_from_secs_f64(millis / 1000.0).ok()?;
    Millis::try_from(duration.as_millis())
        .ok()
        .map(Timeout::After)
}

/// The value of the option `BLOCK` of `XREAD` or `XREADGROUP`. The options are read in order, because a group, a consumer or a
/// stream may be named `block` too.
fn block_option(mut arguments: &[Vec<u8>]) -> Option<&Vec<u8>> {
    let mut timeout = None;
    loop {
        // The number of arguments after this word that must be skipped.
        let values = match &arguments.first()?.to_ascii_uppercase()[..] {
            b"STREAMS" => return timeout,
            b"BLOCK" => {
                timeout = arguments.get(1);
                1
            }
            b"GROUP" => 2,
            _ => 0,
        };
        arguments = arguments.get(1 + values..)?;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_blocking_command_has_its_timeout() {
        for (command, expected) in [
            ("BLPOP 7 8 1", Some(Timeout::After(1000))),
            ("BLMOVE a b LEFT RIGHT 0.29", Some(Timeout::After(290))),
            ("BZPOPMIN a 0.0", Some(Timeout::Never)),
            ("BZMPOP 2.5 1 a MIN COUNT 9", Some(Timeout::After(2500))),
            ("WAITAOF 0 1 70", Some(Timeout::After(70))),
            (
                "XREAD COUNT 2 block 30 STREAMS a $",
                Some(Timeout::After(30)),
            ),
            (
                "XREADGROUP GROUP streams block BLOCK 5 STREAMS a >",
                Some(Timeout::After(5)),
            ),
            ("XREAD STREAMS block 0", None),
            ("BLPOP a -1", None),
            ("LPOP a 1", None),
        ] {
            let (name, arguments) = command.split_once(' ').unwrap();
            let arguments = Vec::from_iter(arguments.split(' ').map(Vec::from));
            assert_eq!(timeout(name, &arguments), expected, "{command}");
        }
    }
}
