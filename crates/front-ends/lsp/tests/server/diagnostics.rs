use std::assert_matches;

use fencepost_test_support::catalogue;
use fencepost_test_support::effort::{sample, scale};

use crate::client::{Client, URI};
use crate::{MODEL, changed};

const NONE: [&str; 0] = [];
const TYPO: &str = "aquire: the service `lock` does not have an operation `aquire`";

fn errors(text: &str) -> Vec<String> {
    Client::with(text).errors()
}

#[test]
#[ignore = "slow"]
fn the_catalogue_is_recognised_and_has_no_errors() {
    let mut client = Client::new();
    for (name, text) in sample(catalogue::entries()) {
        let uri = format!("file:///nowhere/{name}.toml");
        client.open(&uri, text);
        let mut found = client.errors();
        // `check` prints this warning too.
        found.retain(|it| !it.contains("has no unit, so it counts steps"));
        assert_eq!(found, NONE, "{name}");
        assert!(client.published.contains_key(&uri), "{name}");
    }
}

#[test]
fn an_error_has_the_notes_of_the_command_and_goes_when_it_is_fixed() {
    let mut client = Client::with(&changed("lock.acquire", "lock.aquire"));
    assert_eq!(
        client.diagnostics()[0]["message"],
        "the service `lock` does not have an operation `aquire`\nnote: available operations: `acquire` and `release`\nhelp: did you mean `acquire`?"
    );
    client.open(URI, MODEL);
    assert_eq!(client.errors(), NONE);
}

#[test]
fn positions_are_right_in_every_kind_of_string_and_with_crlf() {
    let strings = [
        "'''\n# é🔒\nwait pause\n'''",
        "\"\"\"\n# é🔒\nwait pause\n\"\"\"",
        "'wait pause'",
        "\"wait pause\"",
        "\"# é🔒 \\u00e9 \\\"\\nwait\\tpause\"",
        "\"\"\"\nwait \\\n   pause\"\"\"",
    ];
    for string in strings {
        let text = format!("{MODEL}[client]\n\"z\" = {{ pace = \"any\", code = {string} }}\n");
        for text in [text.replace('\n', "\r\n"), text] {
            assert_eq!(
                errors(&text),
                ["pause: `pause` is not known here"],
                "{string}"
            );
        }
    }
}

#[test]
fn a_syntax_error_hides_no_error_in_the_same_code_or_in_other_code() {
    let cases = [
        ("wait any", "wait any )", "): expected a value"),
        ("take: want", "take: want )", "): expected a value"),
        (
            "phase = busy",
            "phase = busy busy",
            "busy: expected the end of the line",
        ),
        (
            "operation release",
            "operation release )",
            "): expected the end of the line",
        ),
        ("  phase: idle", "  phase idle", "idle: expected `:`"),
        (
            "if owner is caller and",
            "if owner = caller and",
            "=: expected the end of the line",
        ),
        (
            "lease-time = 5",
            "lease-time = = 5",
            "=: this is not valid TOML",
        ),
    ];
    for (old, new, expected) in cases {
        let found = errors(&changed(old, new).replace("lock.acquire", "lock.aquire"));
        assert_matches!(&found[..], [first, second] if first.contains(expected.split_once(": ").unwrap().1) && second == TYPO, "{new}");
    }
}

#[test]
fn the_block_of_an_invalid_declaration_is_still_parsed() {
    let text =
        changed("operation release", "operation release(").replace("owner = nobody", "owner = )");
    assert_eq!(errors(&text).len(), 2);
}

#[test]
fn several_lines_that_are_not_toml_are_all_reported() {
    let text = changed("format  = 4", "format 4").replace("fencing = \"on\"", "fencing = on");
    let found = errors(&text);
    assert_eq!(
        found
            .iter()
            .filter(|it| it.ends_with("this is not valid TOML"))
            .count(),
        2,
        "{found:?}"
    );
    assert_eq!(found.len(), 2, "{found:?}");
}

#[test]
fn missing_quotes_are_one_error() {
    assert_eq!(
        errors(&changed("owner\n'''", "owner")),
        ["''': `code` of `[service.lock]` has no closing `'''`"]
    );
    assert_eq!(
        errors(&changed("code = '''\nrecord", "code =\nrecord")).len(),
        1
    );
}

/// Every line of the sample, and a fifth of those in the catalogue, in turn gets a syntax error, which must be the only error.
#[test]
#[ignore = "slow"]
fn a_syntax_error_causes_no_further_errors() {
    let mut client = Client::new();
    let (mut tried, mut failures) = (0, Vec::new());
    let models = sample(catalogue::entries()).map(|(_, text)| &**text);
    for (number, model) in [MODEL].into_iter().chain(models).enumerate() {
        let model = model.split("\n[[variant]]").next().unwrap();
        client.open(URI, model);
        if !client.errors().is_empty() {
            continue; // It has a warning, or leaves a setting to its variants.
        }
        let (mut is_code, mut start) = (false, 0);
        for line in model.split_inclusive('\n') {
            let code = line.split('#').next().unwrap().trim_end();
            is_code ^= line.contains("'''");
            if is_code
                && !code.is_empty()
                && !line.contains("'''")
                && (number == 0 || code.len() % 5 == 0)
            {
                let (before, after) = model.split_at(start + code.len());
                client.open(URI, &format!("{before} ){after}"));
                let found = client.errors();
                failures.extend((found.len() != 1).then(|| format!("{line}{found:?}")));
                tried += 1;
            }
            start += line.len();
        }
    }
    assert!(
        tried > scale(30, 100) && failures.is_empty(),
        "{failures:#?}"
    );
}

#[test]
fn an_invalid_state_block_causes_no_errors_in_the_fields_of_its_records() {
    for test in [
        "if m.kind is ack",
        "if m.kind is not ack",
        "k = m.kind\n  if k is ack",
    ] {
        let model = format!(
            "format = 7\nname = 'mail'\n[service.group]\ncode = '''
record message
  kind: request or ack
state )
  inbox: queue of message at most 3
action receive when inbox is not empty
  m = first of inbox
  {test}
    remove m from inbox
'''
[property.is-empty]
always = 'group.inbox is empty'
"
        );
        assert_eq!(
            errors(&model),
            ["): expected the end of the line, found `)`"]
        );
    }
}

#[test]
fn a_warning_of_the_loader_is_shown() {
    let timed = changed("lease-time = 5", "lease-time = \"5s\"") + "[time]\nstep = \"10ms\"\n";
    let found = errors(&timed.replace("wait any", "wait any\n    wait 3 # é"));
    assert_matches!(&found[..], [only] if only.starts_with("3: `3` has no unit"));
}

#[test]
fn durations_without_a_step_are_an_error_as_in_the_command() {
    let found = Client::with(&changed("lease-time = 5", "lease-time = \"5s\"")).diagnostics();
    assert!(
        found[0]["message"].as_str().unwrap().contains("step"),
        "{found:?}"
    );
}

#[test]
fn a_file_of_jobs_gets_the_errors_of_the_command() {
    let file = |jobs: &str| errors(&format!("name = 'sample'\njobs = {jobs}\n"));
    assert_eq!(file("['on request: read row; write row']"), NONE);
    for (jobs, start) in [
        ("['on request: raed row; write row']", "raed: "),
        ("'ON message: raed row'", "raed: "),
        (
            "['on request: read seat; write booking']",
            "read seat: no job changes",
        ),
    ] {
        let found = file(jobs);
        assert!(found.len() == 1 && found[0].starts_with(start), "{found:?}");
    }
    assert_eq!(file("['read row; write row']").len(), 1);
}

#[test]
fn the_key_jobs_of_another_tool_is_ignored() {
    for text in ["jobs = 4", "jobs = ['build', 'test']"] {
        let mut client = Client::new();
        client.open(URI, text);
        assert_eq!(client.errors(), NONE);
    }
}
