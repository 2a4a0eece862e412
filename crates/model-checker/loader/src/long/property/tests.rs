//! Each error in a property is reported once, at its place, and the new keywords remain valid names.

use crate::ModelFile;
use crate::formatted::Formatted;

const MODEL: &str = "name = 'm'
[service.lock]
servers = 2
quorum = 'majority'
code = '''
state
  owner: grant per 0..1

shared
  last:  counter
  phase: free or taken
  until: instant

operation take
  refuse if phase is taken or until is not none
  return last
'''
[client.worker]
copies = 2
code = '''
take: lock.take to all
wait any
'''
";

/// `^` marks the place of the only error.
#[track_caller]
fn assert_error(marked: &str, message: &str) {
    let (before, after) = marked.split_once('^').unwrap();
    let errors = ModelFile::parse("m.toml", &format!("{before}{after}")).expect_err(marked);
    let printed: String = errors.iter().map(ToString::to_string).collect();
    let place = (
        before.split('\n').count(),
        before.rsplit('\n').next().unwrap().len() + 1,
    );
    assert!(errors.len() == 1 && printed.contains(message), "{printed}");
    assert_eq!(errors[0].line_and_column(), Some(place), "{printed}");
}

#[test]
fn invalid_conditions_are_reported() {
    for (condition, message) in [
        ("^lok.phase is free", "did you mean `lock`"),
        ("lock.^phse is free", "did you mean `phase`"),
        ("lock.phase is ^fre", "did you mean `free`"),
        ("^C holds", "`C` is not known"),
        (
            "all c in worker: c.^token is none",
            "does not have a variable `token`",
        ),
        ("^worker.token is none", "all c in worker"),
        ("all c in ^workr: c holds", "did you mean `worker`"),
        ("A at ^tak", "did you mean `take`"),
        ("A holds lock.^last", "is not a lock"),
        ("A holds lock.owner[^2]", "a valid index of the lock"),
        ("^nobody holds", "not some c in client"),
        ("^lock.last", "a counter, not a `yes/no` value"),
        ("^lock.phase holds", "not a client"),
        (
            "^lock.last + 1 > lock.last",
            "counters do not support arithmetic",
        ),
        ("^lock.last > 1", "different types"),
        ("^lock.owner[0] is A", "has several servers"),
        ("lock[^0].owner[0] is A", "from 1 to 2"),
        ("^lock.until is none", "cannot use instants"),
        ("^me holds", "cannot use `me`"),
        ("^(any client) holds", "cannot use `any`"),
        ("^lock.take()", "cannot call an operation"),
        ("count c in worker: c holds ^<= 1", "in parentheses"),
        ("all c in worker ^c holds", "expected `:`"),
        ("all i in 0..99: all ^j in 0..99: i < j", "more than 5,000"),
    ] {
        assert_error(
            &format!("{MODEL}[property.p]\nalways = '{condition}'"),
            message,
        );
    }
}

#[test]
fn invalid_property_tables_are_reported() {
    for (table, message) in [
        (
            "[property.^double-grant]\nalways = 'yes'",
            "already a property",
        ),
        (
            "[property.^assertions]\nalways = 'yes'",
            "already a property",
        ),
        (
            "[property.p]\nalways = 'yes'\n[property.^p]\nalways = 'no'",
            "duplicate",
        ),
        ("[property.p]\n^allways = 'yes'", "did you mean `always`"),
        ("^[property.p]", "has no condition"),
        (
            "[property.p]\nalways = 'yes'\n^within = 1",
            "cannot be combined",
        ),
        ("^[property.p]\nwhenever = 'yes'", "`eventually`"),
        ("^[property.p]\neventually = 'yes'", "`whenever`"),
        (
            "[property.p]\nwhenever = 'yes'\neventually = 'yes'\nwithin = ^-1",
            "from 0 to",
        ),
        (
            "[property.p]\nwhenever = 'yes'\neventually = 'yes'\nfor-each = '^i in 0..20'",
            "more than 20",
        ),
    ] {
        assert_error(&format!("{MODEL}{table}"), message);
    }
}

#[test]
fn invalid_assertions_are_reported() {
    for (line, message) in [
        ("^assert", "takes one condition"),
        ("assert ^1", "not a `yes/no` value"),
        ("assert ^lock.take", "cannot call"),
        ("assert ^me holds", "[property.NAME]"),
        ("assert ^(any client) is me", "cannot use `any`"),
    ] {
        assert_error(&MODEL.replace("wait any", line), message);
    }
}

#[test]
fn keywords_are_still_names() {
    for code in [
        "assert = 1\nsome = assert\ncount = some\nholds = count\nimplies = holds\nwait implies - 0",
        "assert: wait 1\ngo to assert",
        "assert(1)\n\nprocedure assert(n: 1..2)\n  wait n",
    ] {
        let text = MODEL.replace("wait any", code);
        let program = ModelFile::parse("m.toml", &text)
            .unwrap()
            .program(None, &[])
            .unwrap();
        assert_eq!(program.properties.assertions, []);
        assert_eq!(
            Formatted::of_text("-", format!("{code}\n"))
                .unwrap()
                .difference(),
            None
        );
    }
}

#[test]
fn assertions_are_formatted() {
    let code = "check: assert(count c in client :x[c])<2 implies(a or b)";
    assert_eq!(
        Formatted::of_text("-", code.to_owned()).unwrap().after,
        "check: assert (count c in client: x[c]) < 2 implies (a or b)\n"
    );
}
