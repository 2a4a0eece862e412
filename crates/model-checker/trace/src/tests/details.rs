//! The source lines, calls and changed variables of steps.

use fencepost_loader::ModelFile;
use fencepost_semantics::property::Property;

use super::violation;

fn texts<T: ToString>(items: &[T]) -> Vec<String> {
    items.iter().map(T::to_string).collect()
}

#[test]
fn a_step_has_its_lines_its_call_and_its_changes() {
    let text = "name = \"door\"\n[service.lock]\nservers = 2\nquorum = 2\ncode = '''\nstate\n  owner: grant\n  session: 0..2\n\
                operation take(s: 0..2)\n  owner = caller\n  session = s\n  return session\n'''\n\
                [client.worker]\ncopies = 2\ncode = '''\ntake: mine = highest of lock.take(2) from all\n\
                \x20     assert mine is 2\n'''\n";
    let model = ModelFile::parse("test.toml", text).unwrap();
    let model = model.model(None, &[]).unwrap();
    let details = violation(text, Property::GrantOverlap).details(0, &model.sources);
    let line = details.line.unwrap();
    assert_eq!((line.line, line.line_in_code), (17, 1));
    assert_eq!(line.text, "take: mine = highest of lock.take(2) from all");
    let lines: Vec<_> = details.lines.iter().map(|it| it.line).collect();
    assert_eq!(lines, [17, 10, 11, 12, 18]);
    assert_eq!(
        texts(&details.calls),
        ["lock.take(s = 2) on 1, 2: returns 2"]
    );
    assert_eq!(
        texts(&details.changes),
        [
            "lock[1, 2].owner: nobody → A (no end)",
            "lock[1, 2].session: 0 → 2",
            "A.mine = 2"
        ]
    );
}

#[test]
fn a_state_leaves_out_a_variable_that_it_has_reset() {
    let text = "name = \"door\"\n[service.lock]\ncode = '''\nstate\n  owner: grant\n\
                operation take(n: 0..2)\n  owner = caller\n'''\n[client.worker]\ncopies = 2\ncode = '''\n\
                state\n  count: 0..2\npick: count = 2\ntake: lock.take(count)\nrest: wait 5\n'''\n";
    let trace = violation(text, Property::GrantOverlap);
    let state = |position: usize| crate::describe_node(&trace, &trace.steps[position].after);
    assert!(state(0).contains("count = 2"), "{}", state(0));
    let last = state(trace.steps.len() - 1);
    assert!(!last.contains("count"), "{last}");
}
