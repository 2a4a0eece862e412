//! Model files as editors, word processors and web pages produce them, and overrides of every kind of value.

use fencepost_document::SpecError;
use fencepost_loader::formatted::Formatted;
use fencepost_loader::{Model, ModelFile, Override, Settings};

const MODEL: &str = r#"name = "first"
summary = "A lock’s lease"

[parameter]
ttl = 5
fencing = { value = "off", one-of = ["off", "on"] }

[service.lock]
servers = "1 + 0"
code = '''
state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for ttl
'''

[service.store]
use = "library/store"
fencing = "fencing"

[client.worker]
copies = 2
code = '''
loop
  acquire: retry lock.acquire
           hold
  work:    if yes
             wait 1              # why
           drop
'''

[adversary]
pauses = { count = 1, length = 4, of = ["A"] }

[property.soon]
whenever = "yes"
eventually = "A holds"
within = 1
"#;

const SHORT: &str = r#"name = "short"
summary = "A short form"
source = "A test"
lock = { servers = 1, ttl = 10, token = "counter" }
client = [{ name = "A", program = ["acquire", "read", "write", "release"] }]
resource.fencing = "off"
adversary.pauses = "any"
"#;

fn file(text: &str) -> ModelFile {
    ModelFile::parse("a.toml", text).unwrap_or_else(|errors| panic!("{}", errors[0]))
}

fn with(text: &str, set: &[&str]) -> Result<Model, Vec<SpecError>> {
    let set: Vec<_> = set.iter().map(|it| Override::parse(it).unwrap()).collect();
    file(text).model(None, &set)
}

/// The title, line and column of the only error.
fn error(text: &str) -> (String, (usize, usize)) {
    let errors = ModelFile::parse("a.toml", text).unwrap_err();
    assert_eq!(errors.len(), 1, "{errors:#?}");
    let place = errors[0].line_and_column().unwrap();
    (errors[0].title().to_string(), place)
}

fn variant(model: &str, set: &str) -> Settings {
    let file = file(&format!("{model}\n[[variant]]\nname = \"v\"\n{set}\n"));
    file.settings(Some("v"), &[]).unwrap()
}

#[test]
#[ignore = "slow"]
fn dotted_keys_mean_the_same_with_and_without_quotes() {
    let long = [
        ("network.lock.loss", "1"),
        ("adversary.worker.crash", "1"),
        ("adversary.pauses.length", "2"),
        ("adversary.pauses", "{ count = 2, length = 3 }"),
        ("client.worker.copies", "3"),
        ("lock.servers", "'ttl - 4'"),
        ("parameter.ttl", "7"),
        ("fencing.value", "'on'"),
        ("property.soon.within", "5"),
    ];
    let short = [("lock.ttl", "3"), ("client.A.rounds", "2")];
    for (model, settings) in [(MODEL, &long[..]), (SHORT, &short[..])] {
        for (key, value) in settings {
            let quoted = variant(model, &format!("set = {{ '{key}' = {value} }}"));
            assert_ne!(quoted, variant(model, ""), "{key}");
            let (table, last) = key.rsplit_once('.').unwrap();
            for set in [
                format!("set = {{ {key} = {value} }}"),
                format!("set.{key} = {value}"),
                format!("[variant.set.{table}]\n{last} = {value}"),
            ] {
                assert_eq!(variant(model, &set), quoted, "{set}");
            }
        }
    }
}

#[test]
fn a_table_in_set_replaces_a_value_and_merges_with_a_section() {
    let same = |one: &str, other: &str| assert_eq!(variant(MODEL, one), variant(MODEL, other));
    same(
        "set.client = { worker = { copies = 3 } }",
        "set.'client.worker.copies' = 3",
    );
    same(
        "[variant.set.'adversary.pauses']\ncount = 2\nlength = 3",
        "set.'adversary.pauses' = { count = 2, length = 3 }",
    );
    same(
        "[variant.set.fencing]\nvalue = 'on'\none-of = ['on']",
        "set.fencing = { value = 'on', one-of = ['on'] }",
    );
}

#[test]
fn a_key_in_both_spellings_is_an_error() {
    let set = "set = { network.loss = 1, 'network.loss' = 2 }";
    let (title, _) = error(&format!("{MODEL}[[variant]]\nname = 'v'\n{set}"));
    assert_eq!(title, "`network.loss` is set twice");
}

#[test]
fn every_value_of_a_file_can_be_set() {
    let has_code = |set: &str, code: &str| {
        let model = with(MODEL, &[set]).unwrap_or_else(|errors| panic!("{}", errors[0]));
        assert!(model.sources.iter().any(|it| it.code() == code), "{set}");
    };
    has_code("property.soon.eventually=B holds", "B holds");
    has_code("property.soon.whenever='A holds'", "A holds");
    has_code(
        "client.worker.code=retry lock.acquire",
        "retry lock.acquire",
    );
    let library = with(MODEL, &["lock.use=library/lock", "lock.ttl=9"]);
    assert_eq!(library.unwrap().ttl(), 9);
    let later = with(MODEL, &["property.soon.within=5"]).unwrap().numbers();
    assert!(later.contains(&("property.soon.within".to_string(), 5)));
    for (set, title) in [
        (
            "property.soon.withn=5",
            "unknown key `withn` in `property.soon`",
        ),
        (
            "property.son.within=5",
            "this model does not have a key `property.son.within` that can be set",
        ),
        ("format=4", "`format` cannot be overridden"),
    ] {
        assert_eq!(with(MODEL, &[set]).unwrap_err()[0].title(), title);
    }
}

#[test]
fn the_step_of_a_timed_model_can_come_from_outside() {
    let text = "name = 'x'\n[service.lock]\nuse = 'library/lock'\nttl = '30s'\n\
                [client.A]\ncode = 'retry lock.acquire'\n";
    let in_code = text.replace(
        "'retry lock.acquire'",
        "'''\nwait 1s\nretry lock.acquire'''",
    );
    for text in [text, &in_code] {
        let step = |model: Model| model.program.timing.as_ref().unwrap().step;
        assert_eq!(step(with(text, &["time.step=10ms"]).unwrap()), 10_000_000);
        let varied = file(&format!(
            "{text}[[variant]]\nname = 'v'\nset.time.step = '1ms'"
        ));
        assert_eq!(step(varied.model(Some("v"), &[]).unwrap()), 1_000_000);

        let missing = &with(text, &["lock.servers=1"]).unwrap_err()[0];
        assert_eq!(missing.origin(), Some("a.toml"));
        assert!(missing.to_string().contains("--set time.step"), "{missing}");
        let other = with(text, &["lock.servers=1", "time.step=1ms", "network.loss=x"]);
        assert!(!other.unwrap_err()[0].to_string().contains("servers"));
    }
    // No option can repair a file that mixes ticks and units.
    let mixed = ModelFile::parse("a.toml", &MODEL.replace("for ttl", "for ttl * 1s"));
    let message = mixed.unwrap_err()[0].to_string();
    assert!(
        message.contains("time.step") && !message.contains("--set"),
        "{message}"
    );
}

#[test]
fn no_break_spaces_count_as_spaces() {
    let model = format!("{MODEL}[[variant]]\nname = 'v'\nexpect.soon = 'proved within bounds'\n");
    let code = |text: &str| {
        let formatted = Formatted::of_text("a.toml", text.to_string())
            .unwrap()
            .after;
        let codes = formatted.split("'''").skip(1).step_by(2);
        codes
            .map(|it| it.replace(['\u{a0}', '\u{202f}'], " "))
            .collect::<String>()
    };
    // Web pages alternate them with spaces.
    for (plain, pasted) in [(" ", "\u{a0}"), (" ", "\u{202f}"), ("  ", "\u{a0} ")] {
        let text = model.replace(plain, pasted);
        assert_eq!(file(&text).summary, "A lock’s lease".replace(plain, pasted));
        assert_eq!(
            with(&text, &[]).unwrap().line(),
            with(&model, &[]).unwrap().line()
        );
        assert_eq!(code(&text), code(&model));
    }
    let one_line = model.replace("           hold", &format!("{}hold", "\u{a0}".repeat(11)));
    assert_eq!(Formatted::of_text("a.toml", one_line).unwrap().after, model);
}

#[test]
fn an_unclosed_string_is_reported_where_it_opens() {
    for (closed, table, line) in [
        ("for ttl\n", "service.lock", 10),
        ("drop\n", "client.worker", 25),
    ] {
        for (quotes, line_end) in [("'''", "\n"), ("\"\"\"", "\n"), ("'''", "\r\n")] {
            for rest in ["", "''"] {
                let text = MODEL.replace(&format!("{closed}'''"), &format!("{closed}{rest}"));
                let text = text.replace("'''", quotes).replace('\n', line_end);
                let title = format!("`code` of `[{table}]` has no closing `{quotes}`");
                assert_eq!(error(&text), (title, (line, 8)));
            }
        }
    }
    let unopened = MODEL.replacen("code = '''", "code =", 1);
    assert_eq!(error(&unopened).0, "this is not valid TOML");
}

#[test]
fn typographic_quotes_are_named() {
    for (straight, typographic, place) in [
        ("\"first\"", "“first”", (1, 8)),
        ("\"first\"", "\"first”", (1, 14)),
        ("\"first\"", "„first one“", (1, 8)),
        ("[\"A\"]", "[‘A’]", (35, 41)),
        ("'''", "’’’", (10, 8)),
        ("ttl\n'''", "ttl\n’’’", (17, 1)),
    ] {
        let title = "typographic quotes cannot start or end a string".to_string();
        assert_eq!(error(&MODEL.replace(straight, typographic)), (title, place));
    }
    let unclosed = MODEL.replace("lease\"", "lease");
    assert_eq!(error(&unclosed).0, "this is not valid TOML");
}

#[test]
fn other_pasted_text_gets_one_error_that_names_it() {
    let space = "the special space U+2003 is not allowed here";
    let invisible = "the invisible character U+200B is not allowed here";
    for (plain, pasted, title) in [
        ("name =", "```toml\nname =", "this is a Markdown code fence"),
        (" = 2", "\u{2003}= 2", space),
        ("copies", "\u{200b}copies", invisible),
        ("is nobody", "is\u{2003}\u{2003}nobody", space),
        ("hold\n", "\u{200b}hold\u{200b}\n", invisible),
        (
            "is nobody",
            "is “nobody”",
            "quotation marks are not allowed in code",
        ),
        ("owner", "größe", "`größe` has a letter that is not ASCII"),
        (
            "wait 1",
            "wait 99999999999999999999",
            "`99999999999999999999` is too large",
        ),
    ] {
        assert_eq!(error(&MODEL.replace(plain, pasted)).0, title);
    }
}
