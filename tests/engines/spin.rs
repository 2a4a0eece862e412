//! SPIN counts what the interpreter counts: states, transitions, and what is violated.
//!
//! These tests need `spin` and `cc`; they are ignored unless asked for, and then fail without them.

#![allow(clippy::print_stdout, reason = "a failing test shows SPIN's counts")]

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Arc;

use fencepost::catalogue;
use fencepost_language::program::Program;
use fencepost_loader::{Model, ModelFile, Override};
use fencepost_promela::Head;
use fencepost_search::fast::Reductions;
use fencepost_search::{Engine, Fast, Limits, Reference, Task};
use fencepost_semantics::property::{Property, PropertySet};

/// Where clients show a token that was never raised.
const UNRAISED: [&str; 1] = ["token-that-never-rises-as-reported"];

/// What a search found.
#[derive(Debug, PartialEq, Eq)]
struct Counted {
    states: u64,
    transitions: u64,
    violated: BTreeSet<&'static str>,
}

/// Everything that a transition of a model can violate.
fn asked_of(model: &Model) -> PropertySet {
    let asked = Property::ALL
        .into_iter()
        .filter(|property| model.not_asked(*property).is_none())
        .collect();
    fencepost_search::walks(asked).remove(0)
}

/// What an engine finds; numbers that are no ranks are bounded first.
fn counted(engine: &dyn Engine, program: &mut Program, asked: PropertySet) -> Counted {
    loop {
        let task = Task {
            program: Arc::new(program.clone()),
            asked,
        };
        let outcome = engine.explore(&task, &Limits::default()).unwrap();
        if let Some(class) = outcome.lagged {
            program.classes[usize::from(class)].ranks = false;
            continue;
        }
        assert_eq!(outcome.cut_off, None);
        return Counted {
            states: outcome.states as u64,
            transitions: outcome.transitions as u64,
            violated: outcome.violations.keys().map(|it| it.name()).collect(),
        };
    }
}

fn run(command: &mut Command) -> String {
    let output = command
        .output()
        .unwrap_or_else(|error| panic!("{command:?}: {error}; is it installed?"));
    let said = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    let text = said(&output.stdout) + &said(&output.stderr);
    assert!(output.status.success(), "{command:?}: {text}");
    text
}

/// Has SPIN make a verifier and runs it.
fn verified(place: &Path, defines: &[&str], options: &[&str]) -> String {
    let spin = ["-o2", "-o3", "-a", "model.pml"];
    run(Command::new("spin")
        .args(defines)
        .args(spin)
        .current_dir(place));
    // Compiling a verifier takes longer than running it.
    let cc = [
        "-O0",
        "-DSAFETY",
        "-DNOREDUCE",
        "-DPRINTF",
        "-o",
        "pan",
        "pan.c",
    ];
    run(Command::new("cc").args(cc).current_dir(place));
    run(Command::new(place.join("pan"))
        .args(options)
        .current_dir(place))
}

fn written(name: &str, text: &str) -> PathBuf {
    let place = Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join("spin")
        .join(name);
    std::fs::create_dir_all(&place).unwrap();
    std::fs::write(place.join("model.pml"), text).unwrap();
    place
}

fn counted_by_spin(place: &Path, expected_states: u64) -> Counted {
    // The verifier allocates its whole stack at startup.
    let depth = format!("-m{}", (100 * expected_states).clamp(100_000, 20_000_000));
    let said = verified(place, &[], &[&depth, "-w20"]);
    assert!(said.contains("errors: 0"), "{}: {said}", place.display());
    assert!(!said.contains("max search depth too small"), "{said}");
    let number = |words: &str| -> u64 {
        let line = said.lines().find(|line| line.contains(words)).unwrap();
        line.split_whitespace().next().unwrap().parse().unwrap()
    };
    let violated = said
        .lines()
        .filter_map(|line| line.strip_prefix("violated: "));
    let violated = violated.filter_map(|name| Property::from_name(name.trim()));
    Counted {
        states: number("states, stored"),
        // The first state is one more for SPIN.
        transitions: number("transitions (= stored+matched)") - 1,
        violated: violated.map(Property::name).collect(),
    }
}

/// Holds SPIN against an engine.
fn compare(name: &str, model: &Model, engine: &dyn Engine) {
    if let Some(difference) = difference(name, model, engine) {
        panic!("{difference}");
    }
}

/// In what they differ, if they do.
fn difference(name: &str, model: &Model, engine: &dyn Engine) -> Option<String> {
    let asked = asked_of(model);
    let mut program = Program::clone(&model.program);
    let ours = counted(engine, &mut program, asked);
    let head = Head {
        name: name.to_owned(),
        source: "a test".to_owned(),
        counts: Some((ours.states, ours.transitions)),
    };
    let text = fencepost_promela::promela(&program, asked, &head).unwrap();
    let theirs = counted_by_spin(&written(name, &text), ours.states);
    println!("{name}: {theirs:?}");
    let is_bounded = text.contains("cut_off_");
    let is_same = match is_bounded {
        // The exported monitor does not tell a token that was never raised from none that was shown, and
        // merges a few states of a model in which that happens.
        false if UNRAISED.contains(&name) => {
            theirs.violated == ours.violated && theirs.states <= ours.states
        }
        false => theirs == ours,
        // What would leave a bound leads to one more state, and is a transition for SPIN.
        true => {
            theirs.violated == ours.violated
                && (ours.states..=ours.states + 1).contains(&theirs.states)
                && theirs.transitions >= ours.transitions
        }
    };
    (!is_same).then(|| format!("{name}: SPIN {theirs:?}, and we {ours:?}"))
}

fn guide() -> ModelFile {
    catalogue::get("study-guide").unwrap()
}

const RULES: [&str; 7] = ["off", "on", "reads", "strict", "cas", "owner", "ask"];

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_the_study_guide_with_two_clients() {
    for rule in RULES {
        let set = [Override::new("resource.fencing", rule)];
        let model = guide().model(None, &set).unwrap();
        compare(&format!("guide-{rule}"), &model, &Reference);
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_the_study_guide_with_three_clients() {
    let third = "\n[[client]]\nname = \"C\"\nprogram = [\"acquire\", \"read\", \"write\", \"release\"]\n\n[resource]";
    let text = catalogue::text("study-guide").unwrap();
    let text = text.replacen("\n[resource]", third, 1);
    let file = ModelFile::parse("three.toml", &text).unwrap();
    for rule in RULES {
        let set = [Override::new("resource.fencing", rule)];
        let model = file.model(None, &set).unwrap();
        let engine = Fast {
            reductions: Reductions::NONE,
            ..Fast::default()
        };
        compare(&format!("guide-3-{rule}"), &model, &engine);
    }
}

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_the_catalogue() {
    let engine = Fast {
        reductions: Reductions::NONE,
        ..Fast::default()
    };
    let mut compared = 0;
    let mut differences = Vec::new();
    for file in catalogue::models() {
        for variant in &file.variants {
            let model = file.model(Some(&variant.name), &[]).unwrap();
            // Crashes and clocks that differ are not exported.
            let adversary = &model.program.adversary;
            if !adversary.machines().is_empty() || !adversary.clocks.all.is_empty() {
                continue;
            }
            // What 51 servers do in one step is a long text.
            if model
                .program
                .services
                .iter()
                .any(|service| service.servers > 9)
            {
                continue;
            }
            let name = format!("{}-{}", file.name, variant.name);
            let limits = Limits {
                states: Some(2_000),
                ..Limits::default()
            };
            let task = Task {
                program: Arc::clone(&model.program),
                asked: asked_of(&model),
            };
            // Those that are large are left to the engines.
            if engine.explore(&task, &limits).unwrap().cut_off.is_none() {
                differences.extend(difference(&name, &model, &Reference));
                compared += 1;
            }
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(compared >= 80, "only {compared} were small enough");
}

/// A lock whose messages travel, and are given up: an unlock can come too late.
const LATE_UNLOCK: &str = "name = \"late-unlock\"
[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 2

operation release
  refuse unless owner is caller
  owner = nobody
'''

[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: if not lock.acquire within 2
             go to release
           hold
  release: drop
           lock.release within 1
'''

[network.lock]
delay = [1, 3]
";

/// Writes that travel, with answers and requests that are lost.
const LATE_WRITE: &str = "name = \"late-write\"
[service.lock]
code = '''
state
  owner: grant
  last:  counter

operation acquire
  refuse unless owner is nobody
  owner = caller for 3
  raise last
  return last

operation release
  if owner is caller
    owner = nobody
'''

[service.store]
code = '''
state
  value: data
  bar:   counter

operation load
  read value

operation save(token: counter)
  refuse if token < bar
  bar = token
  write value
'''

[client.worker]
copies = 2
code = '''
loop
  wait any
  acquire: want
           retry token = lock.acquire
           hold with token
  load:    store.load within 3
  save:    send store.save(token)
           drop
  release: lock.release
'''

[network.store]
delay = [1, 2]
loss = 1

[network.store.load]
lost-answers = 1
";

/// Who is refused gives back what it may have got, and waits as long as it likes: the next request can be under
/// way together with that.
const ASKED_AGAIN: &str = "name = \"asked-again\"
[service.lock]
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 3

operation release
  if owner is caller
    owner = nobody
'''

[client.worker]
copies = 2
code = '''
loop
  acquire: if not lock.acquire
             send lock.release
             wait 1..2
             continue
           hold
  release: drop
           send lock.release
'''

[network]
delay = [1, 2]
";

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_messages_that_travel() {
    let models = [
        ("late-unlock", LATE_UNLOCK),
        ("late-write", LATE_WRITE),
        ("asked-again", ASKED_AGAIN),
    ];
    for (name, text) in models {
        let file = ModelFile::parse(name, text).unwrap();
        compare(name, &file.model(None, &[]).unwrap(), &Reference);
    }
}

/// A lock file that an earlier run may have left behind, and what each client remembers of one: there are as many
/// ways to begin as values.
const LEFT_OVER: &str = "name = \"left-over\"
[service.disk]
code = '''
state
  file:  yes/no = any
  until: 0..2 per client = any
  owner: grant

operation create
  refuse if file
  file = yes
  owner = caller for 1 + until[caller]

operation delete
  file = no
  owner = nobody

when owner is nobody and file within 1
  file = no
'''

[client.job]
copies = 2
code = '''
state
  first: client = any

loop
  wait any
  create: want
          retry disk.create
          hold
          if first is me
            wait 1
  delete: drop
          disk.delete
          first = me
'''
";

#[test]
#[ignore = "needs spin and cc"]
fn spin_counts_any_beginning() {
    let file = ModelFile::parse("left-over", LEFT_OVER).unwrap();
    compare("left-over", &file.model(None, &[]).unwrap(), &Reference);
}

/// What cannot be said is refused, with the reason.
#[test]
fn some_models_cannot_be_exported() {
    let waits = LATE_UNLOCK.replace("  owner = caller", "  wait 1\n  owner = caller");
    let waits = ModelFile::parse("waits", &waits).unwrap();
    let crashes = catalogue::get("majority-of-lost-keys").unwrap();
    let clocks = catalogue::get("elected-by-a-faster-clock").unwrap();
    let refused = [
        (
            waits.model(None, &[]),
            "an operation that waits at its server",
        ),
        (crashes.model(None, &[]), "crash and restart"),
        (
            clocks.model(Some("half-as-fast-again"), &[]),
            "its clocks differ from true time",
        ),
    ];
    for (model, reason) in refused {
        let model = model.unwrap();
        let text = fencepost_promela::promela(&model.program, asked_of(&model), &Head::default());
        let told = text.unwrap_err().to_string();
        assert!(told.contains(reason), "{told}");
    }
}

/// An assertion finds what a property says, and SPIN can tell the way there.
#[test]
#[ignore = "needs spin and cc"]
fn a_property_is_an_assertion_if_asked_for() {
    let model = guide().model(None, &[]).unwrap();
    let text =
        fencepost_promela::promela(&model.program, asked_of(&model), &Head::default()).unwrap();
    let place = written("guide-asserted", &text);
    let said = verified(&place, &["-DCHECK_STALE_OVERWRITE"], &["-m1000000"]);
    assert!(said.contains("assertion violated"), "{said}");
    let told = run(Command::new("spin")
        .args(["-DCHECK_STALE_OVERWRITE", "-t", "-p", "model.pml"])
        .current_dir(&place));
    assert!(told.contains("violated: stale-overwrite"), "{told}");
    let said = verified(&place, &["-DCHECK_GRANT_OVERLAP"], &["-m1000000"]);
    assert!(said.contains("errors: 0"), "{said}");
}
