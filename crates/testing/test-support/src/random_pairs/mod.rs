//! Small models that combine a few constructs of the language, and record the order of their events.
//!
//! A client takes a short lease, and then runs the code of two or more fragments from `fragments.txt`. Every event is
//! appended to a queue, together with whether the lease has expired. A missing order of events is therefore a missing
//! state. All durations are one or two ticks, so deadlines often coincide.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use crate::rng::Rng;

/// The sections of a fragment, by their names. The comment at the top of `fragments.txt` describes them.
type Fragment = BTreeMap<&'static str, &'static str>;

static FRAGMENTS: LazyLock<Vec<Fragment>> = LazyLock::new(|| {
    let fragments = include_str!("fragments.txt").split("\n== ").skip(1);
    let sections = |fragment: &'static str| {
        let sections = fragment.split("\n-- ").skip(1);
        sections.map(|section| section.split_once('\n').unwrap())
    };
    fragments.map(|text| sections(text).collect()).collect()
});

const SERVICE: &str = "record entry
  event:   1..15
  expired: yes/no
state
  owner: grant
  alive: timer
  begun: yes/no
  order: queue of entry at most 6
procedure log(event: 1..15)
  if length of order < 6
    push entry(event: event, expired: owner is nobody) to order
operation note(event: 1..15)
  log(event)
operation never-called
  refuse if alive is running
  log(1)
operation begin
  refuse if begun
  begun = yes
  owner = caller for TICKS
  start alive for TICKS
";

/// A model for each pair of fragments. All durations of a model are equal.
pub fn all_pairs() -> impl Iterator<Item = String> {
    let count = FRAGMENTS.len();
    let pairs =
        (0..count).flat_map(move |first| (first + 1..count).map(move |second| [first, second]));
    let pairs = pairs.filter(|[first, second]| are_compatible(*first, *second));
    (0..).zip(pairs).map(|(seed, pair)| {
        let rng = &mut Rng::new(seed);
        let ticks = rng.one(&["1", "2"]);
        model(&pair, &[ticks], rng)
    })
}

/// A model with three or four random fragments, whose durations are chosen independently.
pub fn text(seed: u64) -> String {
    let rng = &mut Rng::new(seed);
    let (count, mut chosen) = (rng.one(&[3, 4]), Vec::new());
    while chosen.len() < count {
        let next = rng.below(FRAGMENTS.len());
        if chosen.iter().all(|other| are_compatible(*other, next)) {
            chosen.push(next);
        }
    }
    chosen.sort_unstable();
    model(&chosen, &["1", "2"], rng)
}

/// Whether the fragments at two positions can be in one model.
fn are_compatible(first: usize, second: usize) -> bool {
    let excludes = |one: usize, other: usize| {
        let word = FRAGMENTS[one].get("excludes");
        word.is_some_and(|word| FRAGMENTS[other].values().any(|code| code.contains(word)))
    };
    first != second && !excludes(first, second) && !excludes(second, first)
}

/// Combines the fragments at these positions. If two fragments set the same key, the later fragment wins.
fn model(chosen: &[usize], durations: &[&str], rng: &mut Rng) -> String {
    let sections = |name| {
        let fragments = chosen.iter().map(|position| &FRAGMENTS[*position]);
        Vec::from_iter(fragments.filter_map(|fragment| fragment.get(name).copied()))
    };
    let lines = |name| sections(name).join("\n");

    let mut steps = sections("steps");
    let first = rng.below(steps.len().max(1));
    steps.rotate_left(first);
    let mut worker = "thread main\n  lock.begin at 1".to_owned();
    for (number, code) in steps.into_iter().enumerate() {
        if number > 0 && rng.once_in(3) {
            worker += &format!("\nthread thread-{number}, background");
        }
        worker += &format!("\n  step-{number}:\n{}", indented(code, "    "));
    }
    let service = SERVICE.to_owned() + &indented(&lines("begin"), "  ");

    let keys = lines("keys");
    let keys = BTreeMap::from_iter(keys.lines().filter_map(|line| line.split_once(" = ")));
    let keys = String::from_iter(keys.iter().map(|(key, value)| format!("{key} = {value}\n")));
    let text = format!(
        "name = 'pairs'\n{keys}service.lock.quorum = 1\n\
         service.lock.code = '''\n{service}\n{}\n'''\n\
         client.worker.code = '''\n{worker}\n{}\n'''\n",
        lines("service"),
        lines("client"),
    );
    let text = text.replace("NOTE", "send lock.note(EVENT) at 1");
    let text = text.replace("LOG", "log(EVENT)");
    let mut events = (1..=15).cycle();
    let text = replace_each(&text, "EVENT", || events.next().unwrap().to_string());
    replace_each(&text, "TICKS", || rng.one(durations).to_owned())
}

fn indented(code: &str, indent: &str) -> String {
    Vec::from_iter(code.lines().map(|line| indent.to_owned() + line)).join("\n")
}

/// Replaces each occurrence of a placeholder by a value of its own.
fn replace_each(text: &str, placeholder: &str, mut value: impl FnMut() -> String) -> String {
    let parts = text.split(placeholder).map(str::to_owned);
    parts.reduce(|text, part| text + &value() + &part).unwrap()
}
