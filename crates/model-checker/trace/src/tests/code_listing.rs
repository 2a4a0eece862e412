//! The marks of code listings.

use std::collections::BTreeSet;

use fencepost_loader::ModelFile;
use fencepost_semantics::property::Property;

use super::accuracy::random_paths;
use super::violation;
use crate::Trace;
use crate::code_listing::{CodeLine, CodeListing};
use crate::slice::Slice;

fn text(listing: &CodeListing) -> String {
    let mut text = String::new();
    for block in &listing.blocks {
        text += &format!("{} in {}\n", block.title, block.file);
        for line in &block.lines {
            text += format!("{:3} {}", line.number, line.text).trim_end();
            text.push('\n');
            for it in &line.marks {
                let mark = format!(
                    "{:16}<{}> {} {}",
                    "",
                    it.position + 1,
                    it.who,
                    it.effects.join("; ")
                );
                text += &format!("{}\n", mark.trim_end());
            }
        }
    }
    text
}

fn listing_of(model: &str, trace: &Trace, property: Option<Property>) -> CodeListing {
    let file = ModelFile::parse("test.toml", model).unwrap();
    let sources = file.model(None, &[]).unwrap().sources;
    CodeListing::of(trace, property.map(Into::into), &sources)
}

fn listing(model: &str, property: Property) -> CodeListing {
    listing_of(model, &violation(model, property), Some(property))
}

fn lines(listing: &CodeListing) -> impl Iterator<Item = &CodeLine> {
    listing.blocks.iter().flat_map(|it| &it.lines)
}

/// The marks of the lines that end with `code`, each as "who: effects".
fn marks(listing: &CodeListing, code: &str) -> Vec<String> {
    let found: Vec<_> = lines(listing)
        .filter(|it| it.text.ends_with(code))
        .collect();
    assert!(!found.is_empty(), "no line has {code:?}");
    let marks = found.iter().flat_map(|it| &it.marks);
    marks
        .map(|it| format!("{}: {}", it.who, it.effects.join("; ")))
        .collect()
}

/// Each model has a reported bug. The mark is on a line that its fix changes, or in the same section.
macro_rules! faulty_steps {
    ($($test:ident: $file:literal, $property:ident, $code:literal, $mark:literal, $marked:literal;)*) => {$(
        #[test]
        fn $test() {
            let listing = listing(include_str!(concat!("models/", $file, ".toml")), Property::$property);
            assert!(marks(&listing, $code).contains(&$mark.to_string()), "{}", text(&listing));
            let marked = lines(&listing).filter(|it| !it.marks.is_empty());
            assert_eq!(marked.count(), $marked, "{}", text(&listing));
        }
    )*};
}

faulty_steps! {
    a_lock_on_a_deleted_file: "unlinked-file", BeliefOverlap,
        "retry fs.flock(fd)", "B: fs.flock(inode = A's id 1): yes", 13;
    a_stamp_that_is_not_renewed: "old-stamp", GrantOverlap,
        "stamp = written", "A.refresher: stamp stays now - 1501 s", 14;
    a_renewal_of_the_successors_lease: "reelect", BeliefOverlap,
        "leader = leader for ttl", "A: leader: C (14.994 s left) → C (15 s left)", 11;
    a_late_vote: "late-transfer", StaleRead,
        "refuse unless seen is index", "target: not refused: seen = 0, index = 0", 29;
    a_reset_beside_a_holder: "latch-reset", BeliefOverlap,
        "if zk.am-first", "A.events: zk.am-first: yes", 15;
    a_heartbeat_that_revives: "epoch-not-raised", StaleRead,
        "refuse unless valid[caller]", "A.heart: not refused: valid[A] = yes", 21;
    a_permit_that_is_freed_twice: "signalled-twice", GrantOverlap,
        "free = min(free + 1, 2)", "A.job: free: 1 → 2", 18;
}

#[test]
fn a_listing_has_all_code_and_its_marks_in_order() {
    let model = include_str!("models/signalled-twice.toml");
    insta::assert_snapshot!(
        "signalled-twice",
        text(&listing(model, Property::GrantOverlap))
    );
}

const DOOR: &str = "name = \"door\"
[client.guest]
copies = 2
code = '''
first:  send door.ring(1) to all
        send door.ring(2) to all
enter:  door.enter from all
        stop
'''
[service.door]
servers = 2
quorum = 1
code = '''
state
  owner: grant
  bell: 0..2
  unread: yes/no
operation ring(tone: 0..2)
  bell = tone
operation enter
  refuse if bell is 0 and unread
  unread = yes
  owner = caller
'''
";

#[test]
fn blocks_are_in_the_order_of_the_file() {
    let listing = listing(DOOR, Property::GrantOverlap);
    let titles: Vec<_> = listing.blocks.iter().map(|it| &it.title).collect();
    assert_eq!(titles, ["client guest", "service door"]);
    for line in lines(&listing) {
        assert_eq!(DOOR.lines().nth(line.number - 1), Some(&*line.text));
    }
}

#[test]
fn a_test_after_a_tab_has_its_result() {
    let (client, service) = DOOR.split_once("operation enter").unwrap();
    let service = service.replace("unread = yes", "if bell is 2\n    unread = yes");
    let model = format!("{client}operation enter{}", service.replace("  ", "\t"));
    let found = marks(&listing(&model, Property::GrantOverlap), "if bell is 2");
    assert_eq!(found[0], "A: true: bell = 2 on servers 1, 2");
}

#[test]
fn an_assignment_that_nothing_reads_is_marked_only_outside_a_counterexample() {
    let trace = violation(DOOR, Property::GrantOverlap);
    let sliced = listing_of(DOOR, &trace, Some(Property::GrantOverlap));
    assert_eq!(marks(&sliced, "unread = yes"), [""; 0]);

    let last = listing_of(DOOR, &trace, None);
    assert_eq!(
        marks(&last, "unread = yes"),
        ["B: unread stays yes on servers 1, 2"]
    );
    for mark in lines(&last).flat_map(|it| &it.marks) {
        assert_eq!(mark.position, trace.steps.len() - 1);
    }
    let empty = listing_of(DOOR, &Trace::beginning(&trace.model), None);
    assert!(lines(&empty).all(|it| it.marks.is_empty()));
}

#[test]
fn each_call_of_a_step_has_its_own_request() {
    let trace = violation(DOOR, Property::GrantOverlap).until(0);
    let listing = listing_of(DOOR, &trace, None);
    assert_eq!(
        marks(&listing, "(1) to all"),
        ["A: door.ring(tone = 1) on 1, 2: yes"]
    );
    assert_eq!(
        marks(&listing, "(2) to all"),
        ["A: door.ring(tone = 2) on 1, 2: yes"]
    );
    assert_eq!(
        marks(&listing, "bell = tone"),
        ["A: bell: 0 → 2 on servers 1, 2"]
    );
}

#[test]
fn repeated_steps_are_folded() {
    let model = "name = \"count\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n  beats: 0..6\n\
                 operation beat\n  beats = min(beats + 1, 6)\noperation take\n  refuse unless beats is 6\n  owner = caller\n'''\n\
                 [client.heart]\ncode = '''\nloop\n  beat: lock.beat\n'''\n\
                 [client.worker]\ncopies = 2\ncode = '''\nwait any\ntake: lock.take\n'''\n";
    assert_eq!(
        marks(&listing(model, Property::GrantOverlap), "beats + 1, 6)"),
        ["heart: beats: 0 → 1", "heart: beats: 5 → 6"]
    );
    assert_eq!(
        marks(&listing(model, Property::GrantOverlap), "lock.beat")[1],
        "heart: lock.beat: yes; after 4 similar steps"
    );
}

#[test]
fn a_delayed_call_is_marked_when_it_is_sent_executed_and_answered() {
    let model = "name = \"late\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                 operation acquire\n  refuse unless owner is nobody\n  owner = caller for 9\n'''\n\
                 [client.worker]\ncopies = 2\ncode = '''\nacquire: if not lock.acquire within 4\n           wait 1\n\
                 \x20        hold\n         stop\n'''\n[network]\ndelay = 1\n";
    let listing = listing(model, Property::BeliefOverlap);
    let call = marks(&listing, "within 4");
    for expected in ["B: lock.acquire: sent", "B: the result is no"] {
        assert!(call.contains(&expected.to_string()), "{}", text(&listing));
    }
    let refusal = &marks(&listing, "owner is nobody")[1];
    assert!(refusal.starts_with("B: refused: owner = A"), "{refusal}");
}

#[test]
#[ignore = "slow"]
fn marks_lie_on_executed_lines_of_the_slice() {
    let mut checked = 0;
    for (trace, sources) in random_paths() {
        let violations = trace.model.asked.iter();
        let violations = violations.filter_map(|it| Some((trace.violation(it)?, it)));
        if let Some((position, property)) = violations.min_by_key(|it| it.0) {
            let trace = trace.until(position);
            let slice = Slice::of(&trace, property).unwrap();
            let listing = CodeListing::of(&trace, Some(property), &sources);
            let mut steps = BTreeSet::new();
            for line in lines(&listing) {
                for mark in &line.marks {
                    let executed = trace.details(mark.position, &sources).lines;
                    assert!(
                        executed.iter().any(|it| it.line == line.number),
                        "{}",
                        text(&listing)
                    );
                    let starts_timer = executed.iter().any(|it| it.text.contains("start "));
                    assert!(slice.steps.contains(&mark.position) || starts_timer);
                    assert!(!mark.who.is_empty());
                    steps.insert(mark.position);
                }
            }
            checked += usize::from(!steps.is_empty());
        }
    }
    assert!(checked >= 5, "{checked}");
}

/// No step reads the timer, but the hold depends on it.
#[test]
fn the_restart_that_prolongs_a_hold_is_marked() {
    let listing = listing(
        include_str!("models/timer-restarted-after-a-loss.toml"),
        Property::BeliefOverlap,
    );
    let marks = marks(
        &listing,
        "start valid for 3   # although the renewal has failed",
    );
    assert!(marks[0].starts_with("A.renewer: valid: "), "{marks:?}");
}
