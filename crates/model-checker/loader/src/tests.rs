//! Loader tests on whole files: diagnostics, overrides and short-form expansion.

use fencepost_language::program::{ClientId, PauseTarget, Program, ThreadId};
use fencepost_language::settings::Override;
use fencepost_test_support::catalogue;

use super::formatted::Formatted;
use super::*;

fn long(settings: &str) -> String {
    format!(
        "name = \"a\"\n{settings}\n[service.lock]\nservers = 3\nquorum = 2\ncode = '''\n{LOCK}'''\n\
         [client.worker]\ncopies = 2\ncode = '''\n{WORKER}'''\n"
    )
}

const LOCK: &str = "state
  owner: grant

operation acquire
  refuse unless owner is nobody
  owner = caller for 5

fault evict
  owner = nobody
";

const WORKER: &str = "thread work
  loop
    wait any
    take: retry lock.acquire from majority
          hold
    done: drop
";

fn errors(text: &str) -> Vec<String> {
    let found = ModelFile::parse("a.toml", text).map(drop).unwrap_err();
    found.iter().map(located_title).collect()
}

fn located_title(error: &fencepost_document::SpecError) -> String {
    let place = error.line_and_column();
    let place = place.map_or("?".into(), |(line, column)| format!("{line}:{column}"));
    format!("{place} {}", error.title())
}

#[test]
fn all_toml_errors_are_reported_in_order() {
    let text = long(
        "surmmary = \"b\"\n[parameter]\nttl = -1.5\nrule = { value = \"of\", one-of = [\"on\", \"off\"] }\n\
         none = 1\n[adversary]\npauses = { count = 1, length = 0 }\nlock.evict = -1\nlock.evidt = 1\n\
         worker.wrk.pauses = \"any\"\nwoker.pauses = \"any\"",
    );
    let found = errors(&text);
    let found: Vec<&str> = found.iter().map(String::as_str).collect();
    assert_eq!(
        found,
        [
            "2:1 unknown key `surmmary` in the model file",
            "4:7 `ttl` cannot be `-1.5`",
            "5:8 the parameter `rule` is never used",
            "5:18 `rule.value` must be `on` or `off`, not the word `of`",
            "6:1 `none` cannot be the name of a parameter",
            "8:32 `adversary.pauses.length` must be `any` or a whole number from 1 to 10000, not 0",
            "9:14 `adversary.lock.evict` must be `any`, `none` or a whole number from 0 to 1000, not -1",
            "10:6 `lock` does not declare a fault `evidt`",
            "11:8 `worker` has no thread `wrk`",
            "12:1 unknown key `woker` in `adversary`",
        ]
    );
}

#[test]
fn invalid_partitions_and_delays_are_rejected() {
    let found = |network: &str| errors(&long(network));
    for (network, expected) in [
        (
            "[network.lock]\npartition = 1",
            "3:1 `partition` applies to the whole network, and cannot be set for one service",
        ),
        (
            "[network]\npartition = { between = [\"lokc\"], times = 1 }",
            "3:26 there is nothing named `lokc` that a partition could separate",
        ),
        (
            "[network]\npartition = { between = [\"worker\"], times = 1 }",
            "3:1 this partition would not disconnect anything",
        ),
        (
            "[network]\ndelay = \"any\"",
            "3:9 a delay without a maximum requires a limit on the number of messages in flight",
        ),
        (
            "[network]\ndelay = [1, \"any\"]",
            "3:13 the maximum delay must be a number of ticks",
        ),
        (
            "[network]\nunder-way = 2",
            "3:1 `under-way` requires a message delay",
        ),
    ] {
        assert_eq!(found(network), [expected], "{network}");
    }
}

#[test]
fn duplication_and_reordering_require_a_delay() {
    for network in [
        "[network]\nduplicates = 1",
        "[network]\nreorder = true",
        "[network.lock]\nreorder = true",
        "[network.lock]\nduplicates = \"any\"",
    ] {
        let found = errors(&long(network));
        let matches = |found: &String| found.contains("requires a message delay");
        assert!(found.len() == 1 && found.iter().all(matches), "{found:?}");
    }
}

#[test]
fn invalid_clocks_are_rejected() {
    let found = |clock: &str| errors(&long(&format!("[clock]\n{clock}"))).join("\n");
    for (clock, expected) in [
        (
            "offset = -1",
            "3:10 `clock.offset` must be a whole number from 0 to 100, not -1",
        ),
        ("ofset = 1", "3:1 unknown key `ofset` in `clock`"),
        ("lokc.offset = 1", "3:1 unknown key `lokc` in `clock`"),
        (
            "lock.rate = \"fast\"",
            "3:13 `clock.lock.rate` cannot be evaluated",
        ),
        (
            "rate = \"0/3\"",
            "`clock.rate` must be a rate such as `\"9/8\"`",
        ),
        (
            "rate = [1.001]",
            "3:9 `clock.rate` must be a rate such as `\"9/8\"` or `0.99`, not `1.001`",
        ),
        (
            "rate = []",
            "`clock.rate` must be a short list of at least one rate",
        ),
        ("jump = { ahead = 1 }", "3:8 `clock.jump` has no `times`"),
        (
            "jump = { times = 1 }",
            "`clock.jump` must say how far a clock can jump",
        ),
        (
            "jump = { back = 1, times = \"any\" }",
            "3:1 the number of clock jumps must have a limit",
        ),
    ] {
        assert!(found(clock).contains(expected), "{clock}: {}", found(clock));
    }
}

#[test]
fn numbers_can_be_expressions() {
    for (quorum, error) in [
        ("\"wait-for + 1\"", None),
        ("\"majority\"", None),
        ("3", None),
        (
            "4",
            Some("`service.lock.quorum` is 4, but `servers` is only 3"),
        ),
        (
            "\"wait-for / 2\"",
            Some("`service.lock.quorum` cannot be evaluated"),
        ),
        (
            "\"wait-fro\"",
            Some("`service.lock.quorum` cannot be evaluated"),
        ),
        (
            "0",
            Some("`service.lock.quorum` must be a whole number from 1 to 64, not 0"),
        ),
        (
            "true",
            Some(
                "`service.lock.quorum` must be a whole number, or a parameter in quotes, not `true`",
            ),
        ),
    ] {
        let text =
            long("[parameter]\nwait-for = 1").replace("quorum = 2", &format!("quorum = {quorum}"));
        let text = text.replace("owner = caller for 5", "owner = caller for wait-for");
        let found = ModelFile::parse("a.toml", &text).map(drop).err();
        let found = found.and_then(|found| found.first().map(|error| error.title().to_string()));
        assert_eq!(found.as_deref(), error, "{quorum}");
    }
    let text = long("").replace("quorum = 2\n", "");
    assert_eq!(errors(&text), ["3:1 `service.lock` has no `quorum`"]);
}

#[test]
fn code_sources_and_component_parameters_are_validated() {
    let found = |service: &str| {
        let text = long(&format!("[service.store]\n{service}"));
        errors(&text).join("\n")
    };
    assert!(
        found("use = \"library/stroe\"").contains("3:7 the library does not have `library/stroe`")
    );
    assert!(found("use = \"library/store\"").contains("`service.store` has no `fencing`"));
    assert!(
        found("use = \"library/store\"\nfencing = \"onn\"")
            .contains("4:11 `service.store.fencing` must be")
    );
    assert!(
        found("use = \"library/store\"\nfile = \"x\"\nfencing = \"on\"")
            .contains("gives its code in more than one way")
    );
    assert!(found("file = \"x.lock\"").contains("this model was not read from a file on disk"));
    assert!(found("servers = 2").contains("`service.store` has no `code`"));
    assert!(found("code = \"state\\n  x id\"").contains("3:20 expected `:`, found `id`"));
}

#[test]
fn invalid_copies_are_rejected() {
    let found = |copies: &str| errors(&long("").replace("copies = 2", copies)).join("\n");
    assert!(found("copies = []").contains("must be a list of at least one client"));
    assert!(found("copies = 9").contains("must be a whole number from 1 to 8"));
    assert!(found("copies = [\"A\", \"A\"]").contains("two clients have the name `A`"));
    assert!(found("copies = [{ length = 3 }]").contains("has no `name`"));
    assert!(found("copies = [\"a b\"]").contains("must be a letter followed by up to 11 letters"));
}

fn read(origin: &str, text: &str) -> ModelFile {
    ModelFile::parse(origin, text).unwrap_or_else(|errors| {
        let expected: Vec<String> = errors.iter().map(ToString::to_string).collect();
        panic!("{origin}\n{}\n{text}", expected.join("\n"));
    })
}

#[test]
#[ignore = "slow"]
fn the_catalogue_loads() {
    for (name, text) in catalogue::entries() {
        read(name, text);
    }
}

#[test]
fn the_template_loads() {
    read("new.toml", &template::text("new"));
}

/// Spans differ because formatting realigns comments.
fn without_spans(program: &Program) -> Program {
    let mut program = program.clone();
    for code in &mut program.codes {
        code.spans.clear();
    }
    for service in &mut program.services {
        service.acts.iter_mut().for_each(|act| act.span = 0..0);
        service
            .faults
            .iter_mut()
            .for_each(|fault| fault.span = 0..0);
    }
    program
}

/// The output of `--expanded` is formatted and resolves to the checked program.
#[test]
#[ignore = "slow"]
fn expansion_preserves_the_model() {
    for (name, text) in fencepost_test_support::effort::sample(catalogue::entries()) {
        let file = read(name, text);
        for variant in &file.variants {
            let short = file.model(Some(&variant.name), &[]).unwrap();
            let text = file.expanded(Some(&variant.name), &[]).unwrap();
            let long = read(&format!("{name} in full"), &text);
            let long = long.model(None, &[]).unwrap();
            let formatted = Formatted::of_text(name, text).unwrap();
            assert_eq!(formatted.difference(), None, "{name} {}", variant.name);
            if file.is_short() {
                let [one, other] = [&short, &long].map(|model| without_spans(&model.program));
                assert_eq!(one, other, "{name} {}", variant.name);
                assert_eq!(short.bounds(), long.bounds(), "{name} {}", variant.name);
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn every_short_form_expands() {
    let steps = [
        "read",
        "write",
        "release",
        "check",
        "check-deadline",
        "seal",
    ];
    let cases = ["A", "*"].map(|clients| Fencing::ALL.map(|rule| (clients, rule)));
    for (clients, rule) in cases.into_iter().flatten() {
        for seed in 0_usize..60 {
            let mut program = vec!["acquire"];
            let mut rest = seed * 7919 + 13;
            for _ in 0..seed % 7 {
                let step = steps[rest % steps.len()];
                rest = rest / steps.len() + seed * 31;
                if step == "write" && !program.contains(&"read") {
                    program.push("read");
                }
                program.push(step);
            }
            let words: Vec<String> = program.iter().map(|step| format!("\"{step}\"")).collect();
            let set = [
                format!("client.{clients}.program=[{}]", words.join(",")),
                format!("resource.fencing={}", rule.name()),
                format!("client.A.attempts={}", ["any", "1", "3"][seed % 3]),
                format!("client.*.rounds={}", ["any", "1", "2"][seed / 3 % 3]),
                format!("client.B.arrives={}", ["any", "0", "5"][seed / 9 % 3]),
            ];
            let set = set.map(|set| Override::parse(&set).unwrap());
            let file = ModelFile::parse("study-guide", catalogue::text("study-guide")).unwrap();
            if let Err(errors) = file.model(None, &set) {
                let text = errors[0].to_string();
                panic!("{clients}: {program:?} {rule:?} {seed}: {text}");
            }
        }
    }
}

#[test]
fn toml_errors_do_not_mask_code_errors() {
    let text = long("[adversary]\npause = \"any\"")
        .replace("owner is nobody", "owner is nobdy")
        .replace("drop", "drpo");
    let found = errors(&text);
    let place = |word: &str| {
        let at = text.find(word).unwrap();
        let line = text[..at].matches('\n').count() + 1;
        let column = at - text[..at].rfind('\n').unwrap();
        format!("{line}:{column} ")
    };
    assert!(found[0].starts_with("3:1 unknown key `pause`"), "{found:?}");
    assert!(found[1].starts_with(&place("nobdy")), "{found:?}");
    assert!(found[2].starts_with(&place("drpo")), "{found:?}");
    assert_eq!(found.len(), 3);
}

const PARAMETERS: &str = "[parameter]
ttl = 5
fencing = { value = \"off\", one-of = [\"off\", \"on\"] }
[service.store]
use = \"library/store\"
fencing = \"fencing\"";

fn set(file: &ModelFile, set: &str) -> Result<Model, String> {
    let set = Override::parse(set).unwrap();
    file.model(None, &[set])
        .map_err(|found| found[0].to_string())
}

#[test]
fn every_listed_key_can_be_overridden() {
    let text = long(PARAMETERS).replace("for 5", "for ttl");
    let file = read("a.toml", &text);
    let line = |key: &str| {
        set(&file, key)
            .unwrap_or_else(|error| panic!("{error}"))
            .line()
    };
    assert!(line("ttl=7").contains("ttl 7, fencing off"));
    assert!(line("fencing=on").contains("store (fencing on)"));
    assert!(line("store.fencing=strict").contains("fencing off; "));
    assert!(line("lock.servers=5").contains("lock (5 servers, quorum 2)"));
    assert!(line("lock.quorum=majority").contains("lock (3 servers)"));
    assert!(line("client.worker.copies=3").contains("worker (A, B, C)"));
    assert!(line("client.*.pace=any").contains("worker (A, B)"));
    assert!(line("adversary.pauses=any").contains("pauses of any number and length"));
    assert!(line("adversary.lock.evict=2").contains("at most 2 lock.evicts"));
    assert!(line("network.lock.acquire.loss=1").contains("at most 1 lost request of lock.acquire"));
    let pausable = set(&file, "adversary.A.pauses={count=1,length=2}").unwrap();
    assert_eq!(
        [0, 1].map(|client| pausable.is_pausable(ClientId(client))),
        [true, false]
    );
    assert_eq!(
        pausable.bounds(),
        ["at most 1 pause of A", "no pause of A longer than 2 ticks"]
    );
}

#[test]
fn unknown_override_keys_get_suggestions() {
    let text = long(PARAMETERS).replace("for 5", "for ttl");
    let file = read("a.toml", &text);
    for (key, expected) in [
        ("tll=7", "did you mean `ttl`?"),
        (
            "servers=7",
            "did you mean `store.servers` or `lock.servers`?",
        ),
        (
            "lock.cost=7",
            "this model does not have a key `lock.cost` that can be set",
        ),
        ("worker.crash=1", "did you mean `adversary.worker.crash`?"),
        (
            "dealy=1",
            "`network.delay`, `network.under-way`, `network.reorder`, `network.loss`",
        ),
        ("adversary.lock.crahs=1", "did you mean `crash`?"),
        ("client.wroker.copies=1", "did you mean `worker`?"),
        ("client.worker.copie=1", "did you mean `copies`?"),
        (
            "adversary.pauses.count=1",
            "`adversary.pauses` has no `length`",
        ),
        ("adversary.lock.evct=1", "did you mean `evict`?"),
        ("fencing=onn", "did you mean `on`?"),
    ] {
        let error = set(&file, key).unwrap_err();
        assert!(error.contains(expected), "{key}: {error}");
    }
}

#[test]
fn the_fencing_override_sets_a_parameter_or_a_component() {
    let rule = Override::new("resource.fencing", "writes");
    let file = read("a.toml", &long(PARAMETERS).replace("for 5", "for ttl"));
    let model = file.model(None, std::slice::from_ref(&rule)).unwrap();
    assert_eq!(model.fencing(), Some(Fencing::On));
    let only_store = "[service.store]\nuse = \"library/store\"\nfencing = \"reads\"";
    let file = read("a.toml", &long(only_store));
    assert_eq!(
        file.model(None, &[]).unwrap().fencing(),
        Some(Fencing::Reads)
    );
    let model = file.model(None, std::slice::from_ref(&rule)).unwrap();
    assert_eq!(model.fencing(), Some(Fencing::On));
    let file = read("a.toml", &long(""));
    let error = file.model(None, &[rule]).unwrap_err()[0].to_string();
    assert!(error.contains("this model has no fencing rule"), "{error}");
}

#[test]
fn only_numeric_keys_can_be_swept() {
    let file = read("a.toml", &long(PARAMETERS).replace("for 5", "for ttl"));
    let key = |word: &str| file.quantity(word).map(|quantity| quantity.key);
    assert_eq!(key("ttl").as_deref(), Some("ttl"));
    assert_eq!(key("pause").as_deref(), Some("adversary.pauses.length"));
    assert_eq!(key("lock.servers").as_deref(), Some("lock.servers"));
    for (word, numbers) in [
        ("network.delay", 1..=100),
        ("network.lock.acquire.loss", 0..=1000),
        ("adversary.worker.crash", 0..=1000),
        ("adversary.A.pauses.length", 1..=10_000),
        ("clock.lock.offset", 0..=100),
        ("clock.jump.times", 0..=10),
    ] {
        let quantity = file.quantity(word).expect("it takes numbers");
        assert_eq!((&quantity.key[..], quantity.range), (word, numbers));
    }
    for word in [
        "fencing",
        "store.fencing",
        "client.worker.on",
        "network.reorder",
        "adversary.pauses",
        "clock.rate",
        "nothing",
    ] {
        assert_eq!(key(word), None, "{word}");
    }
}

#[test]
fn code_can_be_loaded_from_a_file_beside_the_model() {
    let directory = tempfile::tempdir().unwrap();
    let code = format!("code = '''\n{LOCK}'''");
    let text = long("").replace(&code, "file = \"cell.lock\"");
    let path = directory.path().join("a.toml");
    std::fs::write(&path, text).unwrap();
    let missing = ModelFile::read(&path).map(drop).unwrap_err();
    assert!(
        missing[0].title().contains("cannot be read"),
        "{}",
        missing[0]
    );
    std::fs::write(directory.path().join("cell.lock"), LOCK).unwrap();
    ModelFile::read(&path).unwrap();
    std::fs::write(
        directory.path().join("cell.lock"),
        LOCK.replace("grant", "grnat"),
    )
    .unwrap();
    let wrong = ModelFile::read(&path).map(drop).unwrap_err();
    assert!(
        wrong[0].origin().unwrap().ends_with("cell.lock"),
        "{}",
        wrong[0]
    );
    assert_eq!(wrong[0].line_and_column(), Some((2, 10)));
}

#[test]
fn a_reserved_choice_word_is_reported_once() {
    let in_toml = |word: &str| {
        let text = long(&format!(
            "[parameter]\nfence = {{ value = \"{word}\", one-of = [\"on\", \"{word}\"] }}"
        ));
        let asks = format!("owner is nobody\n  refuse if fence is {word} or fence is on\n");
        errors(&text.replace("owner is nobody\n", &asks))
    };
    let of_code = |word: &str| {
        let declared = format!("state\n  phase: open or {word}\n");
        let text = long("").replacen("state\n", &declared, 1);
        let asks = format!("owner is nobody\n  refuse if phase is {word}\n  phase = {word}\n");
        errors(&text.replace("owner is nobody\n", &asks))
    };
    for word in ["none", "nobody"] {
        for (found, expected) in [
            (in_toml(word), "cannot be the name of a choice"),
            (of_code(word), "is a reserved word"),
        ] {
            let expected = format!("`{word}` {expected}");
            assert!(
                found.len() == 1 && found[0].ends_with(&expected),
                "{found:?}"
            );
        }
    }
}

#[test]
fn a_fault_budget_of_zero_equals_none() {
    let program = |rules: &str| -> std::sync::Arc<Program> {
        let file = ModelFile::parse("a.toml", &long(rules));
        let file = file.unwrap_or_else(|found| panic!("{rules}: {}", found[0]));
        file.model(None, &[]).expect("it has no errors").program
    };
    let none = program(
        "[adversary]\npauses = \"none\"\ncrash = \"none\"\nrestart = \"none\"\nlock.evict = \"none\"\n[network]\nloss = \"none\"\nlost-answers = \"none\"",
    );
    let never = program(
        "[adversary]\ncrash = 0\nrestart = 0\nlock.evict = 0\n[network]\nloss = 0\nlost-answers = 0",
    );
    assert_eq!(none.adversary, never.adversary);
    assert!(none.adversary.machines().is_empty());
}

/// Pausing the whole node would also stop the thread with its own rule, so the others are paused
/// individually.
#[test]
fn a_thread_pause_rule_overrides_its_node() {
    let pauses = |rules: &str| -> Vec<Vec<PauseTarget>> {
        let text = long(&format!("[adversary]\n{rules}"));
        let text = text.replace("thread work", "thread heart\n  wait any\n\nthread work");
        let file = ModelFile::parse("a.toml", &text);
        let file = file.unwrap_or_else(|found| panic!("{rules}: {}", found[0]));
        let program = file.model(None, &[]).expect("it has no errors").program;
        let rules = program.adversary.pauses.iter();
        rules.map(|rule| rule.of.clone()).collect()
    };
    // Threads 0 and 2 are the `heart` threads of the two clients.
    let (heartbeats, works) = (
        [0, 2].map(ThreadId).map(PauseTarget::Thread),
        [1, 3].map(ThreadId).map(PauseTarget::Thread),
    );
    for all in ["pauses = \"any\"", "worker.pauses = \"any\""] {
        let of = |heartbeat: &str| pauses(&format!("{all}\nworker.heart.pauses = {heartbeat}"));
        assert_eq!(of("\"none\""), [works.to_vec()], "{all}");
        let both = of("{ count = 1, length = 2 }");
        assert!(
            both.len() == 2 && both.contains(&heartbeats.to_vec()),
            "{all}"
        );
        assert!(both.contains(&works.to_vec()), "{all}");
    }
    let one = pauses("pauses = \"any\"\nA.heart.pauses = \"none\"");
    assert_eq!(
        one,
        [[PauseTarget::Node(1), PauseTarget::Thread(ThreadId(1))]]
    );
}

#[test]
fn a_pause_rule_on_a_shared_node_stops_what_it_names() {
    let pauses = |rules: &str| -> Vec<Vec<String>> {
        let text = format!(
            "name = 'm'\n[service.s]\ncode = '''\noperation op\n  refuse'''\n[client.worker]\ncode = 's.op'\ncopies = [\
             {{ name = 'A', on = 'host' }}, {{ name = 'B', on = 'host' }}, {{ name = 'C' }}]\n[adversary]\n{rules}"
        );
        let file = ModelFile::parse("a.toml", &text);
        let file = file.unwrap_or_else(|found| panic!("{rules}: {}", found[0]));
        let program = file.model(None, &[]).expect("it has no errors").program;
        let names = |of: &[PauseTarget]| of.iter().map(|it| program.pause_name(*it)).collect();
        let rules = program.adversary.pauses.iter();
        rules.map(|rule| names(&rule.of)).collect()
    };
    assert_eq!(pauses("A.pauses = 'any'"), [["A"]]);
    assert_eq!(pauses("host.pauses = 'any'"), [["host"]]);
    assert_eq!(pauses("worker.pauses = 'any'"), [["C", "A", "B"]]);
    assert_eq!(pauses("pauses = 'any'"), [["host", "C", "A", "B"]]);
    assert_eq!(
        pauses("pauses = 'any'\nC.pauses = 'none'"),
        [["host", "A", "B"]]
    );
    assert_eq!(pauses("pauses = 'any'\nA.pauses = 'none'"), [["C", "B"]]);
}
