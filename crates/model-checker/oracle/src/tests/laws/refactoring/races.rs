//! The race between a test of a lease and an unfenced write.

use fencepost_test_support::rng::Rng;

use super::source::{Edit, Line, Site};

/// Ways to go on only while the lease runs.
const TESTS: [&str; 6] = [
    "if valid is over\n  stop\nWRITE",
    "if left of valid <= 1\n  stop\nWRITE",
    "wait until valid is running\nWRITE",
    "if valid is running\n  WRITE",
    "if due <= now\n  stop\nWRITE",
    "check: if valid is over\n         stop\nWRITE",
];

/// Ways to write in a later step than the test.
const GAPS: [&str; 6] = [
    "save: store.write",
    "save: send store.write",
    "save-in-a-procedure",
    "wait 1\nstore.write",
    "wait 1..2\nsave: store.write",
    "wait 1\nsave: store.write",
];

/// Two models with unlimited pauses or any pace. In the first, a client tests its lease and writes in one step, which is safe.
/// In the second, a label or a delay comes between.
pub(super) fn without_and_with_gap(seed: u64) -> [String; 2] {
    let rng = &mut Rng::new(seed);
    let (test, gap) = (rng.one(&TESTS), rng.one(&GAPS));
    let (wait, network) = rng.one(&[("wait 1\n", ""), ("", "[network.store]\ndelay = 1\n")]);
    let slowness = rng.one(&["[adversary]\npauses = 'any'", "pace = 'any'"]);
    let (state, start) = if test.contains("due") {
        ("due: instant", "due = now + 5")
    } else {
        ("valid: timer", "start valid for 5")
    };
    ["send store.write", gap].map(|write| {
        let procedure = match write {
            "save-in-a-procedure" => "procedure save-in-a-procedure\n  save: store.write\n",
            _ => "",
        };
        let indent = if test.ends_with("  WRITE") { "\n  " } else { "\n" };
        format!(
            "name = 'race'\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
             operation acquire\n  refuse unless owner is nobody\n  owner = caller for 5\n'''\n\
             [service.store]\ncode = '''\nstate\n  value: data\noperation read\n  read value\n\
             operation write\n  write value\n'''\n\
             [client.worker]\ncopies = 2\ncode = '''\nstate\n  {state}\n{procedure}\
             wait any\ntake: want\n{start}\nif not lock.acquire\n  stop\nload: store.read\n{wait}{}\n'''\n\
             {slowness}\n{network}",
            test.replace("WRITE", &write.replace('\n', indent)),
        )
    })
}

/// Puts a label or a delay before a statement of a thread that calls an operation which writes.
pub(super) fn gap_before_write(site: &Site<'_>, rng: &mut Rng) -> Vec<Edit> {
    let items = site.source.sections.iter().flat_map(|it| &it.items);
    let mut writes = items
        .filter(|it| it.first_word() == "operation" && it.any(&|text| text.starts_with("write ")));
    let is_called = |operation: &Line| {
        let name = operation.text.split([' ', '(']).nth(1);
        let mut words = site.line.text.split([' ', '(']);
        words.any(|it| it.split_once('.').map(|it| it.1) == name)
    };
    if !site.is_client || !writes.any(is_called) {
        return Vec::new();
    }
    let mut edits = vec![
        Edit::of_line([Line::new(format!("{}:", site.name), [site.line.clone()])]),
        Edit::of_line([Line::new("wait 1", []), site.line.clone()]),
    ];
    edits.rotate_left(rng.below(2));
    edits
}
