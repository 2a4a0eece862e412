//! Reads all data of Redis, so that two runs can be compared.
//!
//! A run can be cut short if it reaches the same state as an earlier run. *Hidden state* is anything that this comparison does not
//! see, such as the server's configuration or its random numbers, so the requests that use it must be recognised.

use std::sync::LazyLock;

use regex::bytes::Regex;

use crate::error::Result;
use crate::server::codec::resp::Client;

/// A Lua script that lists the database, name, time to live and value of each key, and then the number of cached scripts. Names and
/// values are hashed. `DUMP` includes the expiries of fields, and the consumer groups of streams. The script rejects a large
/// database, which would take longer to read than to test.
const KEYS: &str = "
    local rows = {}
    for database, count in string.gmatch(redis.call('INFO', 'keyspace'), 'db(%d+):keys=(%d+)') do
        if tonumber(count) > 10000 then return redis.error_reply('too many keys') end
        redis.call('SELECT', database)
        for _, key in ipairs(redis.call('KEYS', '*')) do
            local value = redis.sha1hex(redis.call('DUMP', key))
            rows[#rows + 1] = table.concat({database, redis.sha1hex(key), redis.call('PTTL', key), value}, ' ')
        end
    end
    table.sort(rows)
    rows[#rows + 1] = string.match(redis.call('INFO', 'memory'), 'number_of_cached_scripts:(%d+)')
    return rows";

/// Matches the commands that use something other than keys and scripts.
static HIDDEN_STATE: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?xi-u)
        # The name of a command, in an array or at the start of a query.
        (?: \*\d+\r\n\$\d+\r\n | \A\s* )
        (?: (?: ACL | CONFIG | DEBUG | FUNCTION | LASTSAVE | LATENCY | MEMORY | MODULE | MONITOR | REPLICAOF | SLOWLOG ) \b
          | (?: CLIENT | SCRIPT ) \s+ (?: \$\d+\r\n )? (?: FLUSH | KILL | LIST | PAUSE | TRACKING | UNBLOCK ) \b
          # The commands of modules have a dot in their names.
          | [a-z]+ \. [a-z]
        )
        # A script can use these too. Most of them make a random choice that no seed controls.
        | \b (?: HRANDFIELD | IDLETIME | RANDOMKEY | SPOP | SRANDMEMBER | ZRANDMEMBER | math\.random ) \b";
    Regex::new(pattern).expect("the pattern is valid")
});

/// `None` if the server has too much data, or cannot list it.
pub(super) fn keys(client: &mut Client) -> Result<Option<Vec<Vec<u8>>>> {
    Ok(client.try_call(&["EVAL", KEYS, "0"])?.ok())
}

pub(super) fn uses_hidden_state(request: &[u8]) -> bool {
    HIDDEN_STATE.is_match(request)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn encoded(command: &str) -> String {
        let words = Vec::from_iter(command.split(' '));
        let items = words.iter().map(|it| format!("${}\r\n{it}\r\n", it.len()));
        format!("*{}\r\n{}", words.len(), String::from_iter(items))
    }

    #[test]
    fn commands_that_use_more_than_keys_are_recognised() {
        for (command, is_hidden) in [
            ("config set maxmemory 1", true),
            ("SCRIPT FLUSH", true),
            ("CLIENT PAUSE 1000", true),
            ("FT.CREATE index", true),
            ("OBJECT IDLETIME job", true),
            ("EVAL redis.call('spop',KEYS[1]) 1 jobs", true),
            ("GET config", false),
            ("SET a.b function", false),
            ("SCRIPT LOAD return", false),
            ("CLIENT SETINFO LIB-NAME redis-py", false),
        ] {
            let pipeline = encoded("PING") + &encoded(command);
            for request in [command, &pipeline] {
                assert_eq!(
                    uses_hidden_state(request.as_bytes()),
                    is_hidden,
                    "{request}"
                );
            }
        }
    }
}
