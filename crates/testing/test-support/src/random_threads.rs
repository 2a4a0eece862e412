//! Random models in which threads of one client compete for locks.

use crate::rng::Rng;

fn indented(code: &str) -> String {
    code.lines().map(|it| format!("  {it}\n")).collect()
}

/// The same two jobs as two clients, and as two threads of one client. The service tells them apart by a number.
pub fn twins(seed: u64) -> [String; 2] {
    let rng = &mut Rng::new(seed);
    let lease = rng.one(&["", "", " for 3"]);
    let check = rng.one(&["by[i] is who", "by[i] is who", "by[i] is who or by[i] > 0"]);
    let head = format!(
        "name = 'twins'\n[service.lock]\ncode = '''\nstate\n  owner: grant per 0..1\n  by: 0..2 per 0..1\n\
         operation acquire(i: 0..1, who: 1..2)\n  refuse unless owner[i] is nobody\n  owner[i] = caller{lease}\n  by[i] = who\n\
         operation release(i: 0..1, who: 1..2)\n  if {check}\n    owner[i] = nobody\n'''\n"
    );
    let [one, two] = [1, 2].map(|who| {
        let first = rng.below(2);
        let mut code = rng.one(&["wait 1", "wait 1..4"]).to_owned();
        for i in [first, 1 - first].into_iter().take(1 + rng.below(2)) {
            let (lock, call) = (
                format!("lock.owner[{i}]"),
                format!("lock.acquire({i}, {who})"),
            );
            let stay = if rng.once_in(6) {
                format!("\nwait any indefinitely {lock}")
            } else {
                String::new()
            };
            let section = format!("hold {lock}\n{code}{stay}");
            let entry = if rng.once_in(3) {
                format!("if {call}\n{}", indented(&section))
            } else {
                format!("retry {call}\n{section}\n")
            };
            let release = if rng.once_in(6) {
                String::new()
            } else {
                format!("\nlock.release({i}, {who})")
            };
            code = format!("want {lock}\nwait 1\n{entry}wait 1\ndrop {lock}{release}");
        }
        if rng.once_in(2) {
            format!("loop\n  wait any\n{}", indented(&code))
        } else {
            format!("wait any\n{code}\n")
        }
    });
    [
        format!("{head}[client.one]\ncode = '''\n{one}'''\n[client.two]\ncode = '''\n{two}'''\n"),
        format!(
            "{head}[client.both]\ncode = '''\nthread one\n{}thread two\n{}'''\n",
            indented(&one),
            indented(&two)
        ),
    ]
}

/// Threads that nest, share and mark their holds, and repeat their writes, beside helpers and faults.
pub fn text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let (reentry, lease) = (
        rng.one(&["", " or owner is caller"]),
        rng.one(&["", " for 3"]),
    );
    let mut code = String::new();
    let threads = rng.one(&[1, 2, 2, 2]);
    for thread in 0..threads {
        let mut body = format!("wait 1..2\n{}", section(rng, true));
        if rng.once_in(2) {
            body = format!("loop\n{}", indented(&body));
        }
        code += &format!("thread t{thread}\n{}", indented(&body));
    }
    code += rng.one(&[
        "",
        "",
        "thread helper, background\n  wait 3\n  drop\n",
        "thread helper\n  wait 3\n  hold\n",
        "on restart\n  send lock.release\n",
    ]);
    let state = if code.contains("valid") {
        "state\n  valid: timer\n"
    } else {
        ""
    };
    let faults = rng.one(&[
        "",
        "[network.db]\nlost-answers = 1",
        "[network.db]\nlost-answers = 1\ndelay = 1",
        "[network.lock]\ndelay = 1",
        "[adversary]\nworker.restart = 1",
        "[adversary]\npauses = { count = 1, length = 3 }",
    ]);
    format!(
        "name = 'threads'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
         operation acquire\n  refuse unless owner is nobody{reentry}\n  owner = caller{lease}\n\
         operation release\n  if owner is caller\n    owner = nobody\n'''\n\
         [service.db]\ncode = '''\nstate\n  value: data\noperation get\n  return value\n\
         operation put(x: copy of db.value)\n  write value from x\n'''\n\
         [client.worker]\ncopies = {}\ncode = '''\n{state}{code}'''\n{faults}\n",
        3 - threads
    )
}

fn section(rng: &mut Rng, may_nest: bool) -> String {
    let want = rng.one(&["want", "want", "want", "want\nunder"]);
    let hold = rng.one(&[
        "hold",
        "hold",
        "hold\nunder",
        "wait 4\nhold",
        "start valid for 2\nhold while valid",
    ]);
    let work = if may_nest && rng.once_in(3) {
        section(rng, false)
    } else {
        rng.one(&[
            "",
            "wait any indefinitely\n",
            "x = db.get\nwait 1\nretry db.put(x)\n",
        ])
        .to_owned()
    };
    let body = format!("{hold}\nwait 1\n{work}");
    let entry = if rng.once_in(2) {
        format!("if lock.acquire\n{}", indented(&body))
    } else {
        format!("retry lock.acquire\n{body}")
    };
    let exit = rng.one(&[
        "drop\nlock.release",
        "drop\nlock.release",
        "lock.release\ndrop",
        "drop",
    ]);
    format!("{want}\n{entry}wait 1\n{exit}\n")
}
