//! Minimised random programs on which the engines once disagreed.

use fencepost_compiler::lockstep::{all, lockstep, whole};
use fencepost_loader::ModelFile;

use super::engines::agree;

fn text(servers: &str, lock: &str, client: &str) -> String {
    format!(
        "name = \"found\"\n[service.lock]\n{servers}code = '''\nstate\n  owner: grant\n{lock}'''\n\
         [service.store]\ncode = '''\nstate\n  value: data\noperation read\n  read value\n\
         operation look\n  return value\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{client}'''\n[adversary]\npauses = {{ count = 1, length = 2 }}\n"
    )
}

const THREE: &str = "servers = 3\nquorum = \"majority\"\n";

const CASES: [(&str, &str, &str, &str); 10] = [
    (
        "an instant older than any comparison distinguishes",
        "",
        "",
        "state\n  since: instant\nloop\n  s1: since = now\n  s2: wait 1..2\n      if since + 1 < now\n        since = none\n",
    ),
    (
        "serving a snapshot that is `none`",
        "",
        "",
        "state\n  kept: copy of store.value\nloop\n  wait any\n  s1: serve kept\n",
    ),
    (
        "each server grants and releases before the next is called",
        THREE,
        "operation take\n  owner = caller for 2\n  owner = nobody\n",
        "loop\n  s1: want\n      retry lock.take from majority\n",
    ),
    (
        "two servers have the same holder but different leases",
        THREE,
        "operation take\n  if owner is nobody\n    owner = caller for 2\n  return owner\n",
        "loop\n  wait any\n  s1: lock.take at any server\n  s2: x = same of lock.take from any\n      if x is me\n        hold\n  s3: drop\n",
    ),
    (
        "two `hold` statements with one timer",
        "",
        "operation take\n  owner = caller for 2\n",
        "state\n  sure: timer\nloop\n  wait any\n  s1: lock.take\n      start sure for 2\n      either\n        hold while sure\n      or\n        hold while sure\n  s2: wait 1..2\n",
    ),
    (
        "a counter that is reset before it is raised",
        "",
        "  first: counter\n  last: counter\noperation take\n  refuse unless owner is nobody\n  owner = caller for 1\n  last = first\n  raise last\n  return last\n",
        "loop\n  wait any\n  s1: want\n      retry x = lock.take\n      hold with x\n  s2: drop\n",
    ),
    (
        "a thread begins with a call that waits",
        "",
        "operation take\n  wait 0..1\n  owner = caller for 2\n",
        "loop\n  lock.take\n  hold\n  wait 1\n  drop\n  wait any\n",
    ),
    (
        "a thread begins with an `await` with a timeout",
        "",
        "operation take\n  notify caller of lost\n",
        "loop\n  await lost within 2\n  s1: send lock.take\n",
    ),
    (
        "a rule with `within` that is enabled initially",
        "",
        "  shut: yes/no = yes\nwhen shut within 1\n  shut = no\noperation take\n  refuse if shut\n  owner = caller for 2\n",
        "loop\n  wait any\n  s1: lock.take\n",
    ),
    (
        "a handler reads on behalf of a thread",
        "",
        "operation take\n  notify caller of lost within 1\n",
        "on notice lost\n  store.read\nloop\n  wait any\n  s1: lock.take\n  s2: store.read\n      serve store.value\n",
    ),
];

#[test]
#[ignore = "slow"]
fn engines_agree_on_past_regressions() {
    for (name, servers, lock, client) in CASES {
        let text = text(servers, lock, client);
        let model = ModelFile::parse("found.toml", &text).and_then(|file| file.model(None, &[]));
        let model = model.unwrap_or_else(|errors| panic!("{name}: {}", errors[0]));
        let summary = lockstep(&model.program, all(), whole(), 2_000);
        summary.unwrap_or_else(|why| panic!("{name}: {why}"));
        let states = agree(&model.program).unwrap_or_else(|why| panic!("{name}: {why}"));
        assert!(states > 0, "{name}: too large");
    }
}
