use fencepost_language::syntax::tokens::keywords;
use fencepost_semantics::property::Property;
use fencepost_test_support::catalogue;

use crate::MODEL;
use crate::client::Client;

fn hover(client: &mut Client, excerpt: &str) -> String {
    let found = client.ask_at("hover", excerpt);
    found["contents"]["value"]
        .as_str()
        .unwrap_or_default()
        .to_owned()
}

#[test]
fn a_name_leads_to_its_declaration() {
    let cases = [
        ("unless |owner", "|owner: grant"),
        ("for lease-|time", "|lease-time = 5"),
        ("lock.acquire|", "operation |acquire"),
        ("|lock.release", "[service.|lock]"),
        ("go to |give-back", "|give-back: drop"),
        ("write(|token)", "retry |token ="),
        ("phase = |busy", "idle or |busy"),
        ("newest.|by", "  |by: client"),
        ("job(|by:", "  |by: client"),
        ("newest: |job", "record |job"),
        ("owner is |c and", "client |c,"),
        ("on notice |too-late", "of |too-late"),
        ("store.|write", "|\"library/store\""),
        (": |c at", "all |c in"),
        ("c at |save", "|save: store"),
        ("lock.|owner is not", "|owner: grant"),
    ];
    // A syntax error does not matter.
    for text in [
        MODEL.replace('\n', "\r\n"),
        MODEL.replace("raise last", "raise ("),
    ] {
        let mut client = Client::with(&text);
        for (from, to) in cases {
            let found = client.ask_at("definition", from);
            assert!(!found.is_null(), "{from}");
            let expected = text.find(&to.replace('|', "")).unwrap() + to.find('|').unwrap();
            assert_eq!(client.offset(&found["range"]["start"]), expected, "{from}");
        }
    }
}

#[test]
fn hover_shows_a_declaration_and_an_inferred_type() {
    let mut client = Client::with(MODEL);
    assert_eq!(
        hover(&mut client, "unless |owner"),
        "```\nowner: grant    # der Träger 🔒\n```\n\nState variable in `lock`"
    );
    assert!(hover(&mut client, "write(|token)").ends_with("Local variable in `worker`: a counter"));
    assert!(hover(&mut client, "store.|write").contains("operation write(token: counter)"));
    assert_eq!(hover(&mut client, "der |Träger"), "");
}

#[test]
fn hover_explains_a_keyword_where_it_stands() {
    let mut client = Client::with(MODEL);
    assert!(hover(&mut client, "|wait any").starts_with("`wait any`: Idles"));
    assert!(hover(&mut client, "go |to").contains("`go to LABEL`"));
    assert!(
        hover(&mut client, "owner: |grant")
            .starts_with("`grant`: The client that has a lock; monitored")
    );
}

#[test]
fn hover_explains_the_work_on_a_storage_and_its_locals() {
    let mut client = Client::with(catalogue::text("hazelcast-fenced-lock"));
    let local = hover(&mut client, "if not |succeeds");
    assert!(local.contains("succeeds = loaded is not none"), "{local}");
    let procedure = hover(&mut client, "  |work-on-storage");
    assert!(
        procedure.contains("procedure work-on-storage"),
        "{procedure}"
    );
}

#[test]
fn the_manual_explains_every_keyword() {
    let mut client = Client::new();
    for word in keywords() {
        client.open("file:///nowhere/a.lock", &format!("loop\n  {word}\n"));
        let text = client.ask("hover", 7)["contents"]["value"].to_string();
        assert!(text.contains(word) && text != "null", "`{word}`: {text}");
    }
}

#[test]
fn hover_explains_properties_in_the_words_of_reports() {
    let variant = "[[variant]]\nname = \"v\"\n[variant.expect]\nlost-update = \"proved\"\none-holder = \"proved\"\n";
    let mut client = Client::with(&format!("{MODEL}{variant}"));
    let text = hover(&mut client, "lost|-update");
    assert!(
        text.contains(Property::LostUpdate.promise())
            && text.contains(Property::LostUpdate.violation())
    );
    assert!(hover(&mut client, "one-holder| =").contains("nobody saves alone"));
}

#[test]
fn an_action_and_a_quantifier_bind_their_variables() {
    let text = "name = 'm'\n[service.s]\ncode = '''\nstate\n  on: yes/no per 1..2\n\
                action turn for any p in 1..2, when all q in 1..2: on[q]\n  on[p] = yes\n'''\n";
    let mut client = Client::with(text);
    for (from, to) in [
        ("on[|p]", "p in"),
        ("on[|q]", "q in"),
        ("|on[q]", "on: yes"),
        ("action |turn", "turn"),
    ] {
        let found = client.ask_at("definition", from);
        assert_eq!(Some(client.offset(&found["range"]["start"])), text.find(to));
    }
}
