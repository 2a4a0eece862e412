use fencepost_test_support::catalogue;

use crate::client::{Client, strings};
use crate::{MODEL, changed};

/// The items at the `|` of the new text.
fn items(old: &str, new: &str) -> Vec<String> {
    let text = changed(old, new);
    let offset = text.find('|').unwrap();
    strings(
        &Client::with(&text.replace('|', "")).ask("completion", offset),
        "label",
    )
}

#[test]
fn operations_follow_a_service() {
    assert_eq!(items("lock.release", "lock.|"), ["acquire", "release"]);
    assert_eq!(
        items("store.write(token)", "store.w|"),
        ["read", "write", "seal"]
    );
}

#[test]
fn the_work_on_a_storage_is_offered_as_a_procedure() {
    let text = catalogue::text("hazelcast-fenced-lock");
    let offset = text.find("  work-on-storage").unwrap() + "  work".len();
    let items = strings(&Client::with(text).ask("completion", offset), "label");
    assert!(items.contains(&"work-on-storage".to_owned()), "{items:?}");
}

#[test]
fn variables_follow_a_service_in_a_property() {
    assert_eq!(
        items("lock.owner", "lock.|"),
        ["owner", "last", "phase", "newest"]
    );
}

#[test]
fn a_bound_variable_has_the_members_of_its_domain() {
    let old = r#"always  = "all c in worker: c at save"#;
    let of_lock = ["owner", "last", "phase", "newest"];
    for (new, expected) in [
        (r#"always = "all c in worker: c.|"#, &["token"][..]),
        (r#"always = "all c in client: c.|"#, &["token"]),
        ("for-each = 'c in worker'\nwhenever = \"c.|", &["token"]),
        (r#"always = "all c in lock: c.|"#, &of_lock),
        (
            r#"always = "(all c in worker: c holds) or some c in lock: c.|"#,
            &of_lock,
        ),
    ] {
        assert_eq!(items(old, new), expected, "{new}");
    }
}

#[test]
fn labels_notices_fields_and_types_stand_alone() {
    assert_eq!(
        items("go to give-back", "go to |"),
        ["take", "load", "save", "give-back"]
    );
    assert_eq!(items("wait any", "await |"), ["too-late"]);
    assert_eq!(items("newest.by is", "newest.| is"), ["by"]);
    let types = items("last: counter", "last: |");
    assert!(
        ["job", "counter"]
            .iter()
            .all(|it| types.contains(&it.to_string())),
        "{types:?}"
    );
    assert!(!types.contains(&"wait".to_owned()));
}

#[test]
fn a_value_can_be_any_name_in_scope_or_a_keyword() {
    let has = |items: &[String], word: &str| items.iter().any(|it| it == word);
    let in_client = items("hold with token", "hold with |");
    assert_eq!(in_client[..2], ["token", "lease-time"]);
    assert!(has(&in_client, "none") && !has(&in_client, "owner"));
    let in_service = items("  raise last", "  |");
    assert!(has(&in_service, "owner") && has(&in_service, "raise"));
    assert!(!has(&in_service, "token") && !has(&in_service, "c"));
}

#[test]
fn comments_and_plain_toml_get_nothing() {
    assert_eq!(items("der Träger", "der |").len(), 0);
    assert_eq!(items("fencing =", "fenc| =").len(), 0);
}

#[test]
fn properties_are_offered_in_an_expect_table() {
    let found = items(
        "[property.",
        "[[variant]]\nname = \"v\"\n[variant.expect]\nlo|\n[property.",
    );
    assert!(
        ["lost-update", "one-holder"]
            .iter()
            .all(|it| found.contains(&it.to_string())),
        "{found:?}"
    );
}

#[test]
fn an_item_replaces_a_whole_name_with_hyphens() {
    let mut client = Client::with(&changed("go to give-back", "go to give-b"));
    let found = client.ask_at("completion", "to give-b|");
    client.apply(&found[3]["textEdit"]);
    assert_eq!(client.text(), MODEL);
}
