//! Oversized programs get one error that names a documented limit, and large ones keep their meaning.

use fencepost_compiler::{Compiled, Options};
use fencepost_loader::ModelFile;
use fencepost_semantics::interpreter::Product;
use fencepost_semantics::property::{CheckSet, Property};
use fencepost_test_support::manual;

use crate::common;

/// A lock with extra declarations, statements before its grant, and client steps.
fn model(declarations: &str, statements: &str, steps: &str) -> String {
    format!(
        "name = 'large'\n[service.lock]\ncode = '''\n{declarations}\n\
         state\n  owner: grant\n  n: 0..1 = 1\n  b: yes/no\n\
         operation acquire\n  refuse if b or n is 0\n  {statements}\n  owner = caller\n'''\n\
         [client.worker]\ncopies = 2\ncode = '''\nlock.acquire\n{steps}\n'''\n"
    )
}

/// Repeats the text with `#` replaced by 0, 1, … and `@` by the following number.
fn numbered(count: usize, text: &str) -> String {
    let copy = |index: usize| {
        text.replace('#', &index.to_string())
            .replace('@', &(index + 1).to_string())
    };
    (0..count).map(copy).collect()
}

/// A chain of procedures with this body, the last of which makes the lock exclusive.
fn procedures(count: usize, body: &str) -> String {
    let chain = numbered(count, &format!("procedure p#\n{body}"));
    model(
        &format!("{chain}procedure p{count}\n  refuse unless owner is nobody"),
        "p0",
        "",
    )
}

fn only_error(text: &str) -> String {
    let errors = ModelFile::parse("large.toml", text).map(drop).unwrap_err();
    assert_eq!(errors.len(), 1, "{}", errors[0].title());
    assert!(errors[0].line_and_column().is_some());
    errors[0].title().to_string()
}

#[track_caller]
fn exceeds(text: &str, limit: &str) {
    let title = only_error(text);
    assert!(title.contains(limit), "{title}");
    let row = title.replace("more than ", "").replacen(' ', " | ", 1);
    let documented = manual::page("docs/reference/limits.md");
    assert!(documented.contains(&format!("| {row} |")), "{row}");
}

fn is_exclusive(text: &str) -> bool {
    !common::violated(&common::explore(&common::model(text))).contains(Property::DoubleGrant)
}

#[test]
#[ignore = "slow"]
fn long_expressions_are_rejected() {
    for (link, count, limit) in [
        (" + n", 4_000, "operands"),
        (" and b", 20_000, "operands"),
        (" / 1", 1_000, "levels"),
        ("[0]", 20_000, "levels"),
        (".f", 20_000, "levels"),
    ] {
        exceeds(
            &model("", &format!("refuse if n{}", link.repeat(count)), ""),
            limit,
        );
    }
    let nested = "(".repeat(20) + "n" + &(" + n".repeat(50) + ")").repeat(20);
    exceeds(&model("", &format!("n = {nested}"), ""), "levels");
    for prefix in [
        "left of ",
        "count of ",
        "any x in ",
        "a.b() at ",
        "record r with f = ",
    ] {
        let title = only_error(&model("", &format!("n = {}n", prefix.repeat(2_000)), ""));
        assert!(title.contains("more than 64 levels"), "{title}");
    }
}

#[test]
#[ignore = "slow"]
fn long_code_is_rejected() {
    exceeds(&procedures(5_000, "  p@\n"), "nested blocks");
    exceeds(&procedures(40, "  p@\n  p@\n"), "unrolled iterations");
    exceeds(&model("", "", &numbered(20_000, "a#: want\n")), "labels");
    let branches = "if b\n    refuse\n  else ".repeat(20_000);
    exceeds(
        &model("", &format!("{branches}\n    refuse"), ""),
        "instructions",
    );
    let returns = format!("  if b\n    return d{}\n", ", d".repeat(249)).repeat(300);
    let operation = format!("state\n  d: data\noperation o\n{returns}  refuse");
    exceeds(&model(&operation, "", ""), "track protected values");
    let unrolled = format!(
        "repeat 64\n    repeat 64\n      refuse if no{}",
        " or no".repeat(200)
    );
    exceeds(&model("", &unrolled, ""), "after inlining");
}

#[test]
fn oversized_declarations_are_rejected() {
    let variable = |ty: &str| format!("state\n  t: {ty}\n");
    let records = numbered(
        4,
        &format!(
            "record r#\n{}",
            numbered(50, "  f#: T\n").replace('T', "r@")
        ),
    );
    for (declarations, limit) in [
        (
            variable(&format!("yes/no{}", " per 0..9".repeat(9))),
            "values in one",
        ),
        (
            variable(&format!("data{}", " per 0..9999".repeat(9))),
            "protected values",
        ),
        (variable(&format!("id{}", " per 0..0".repeat(300))), "`per`"),
        (
            variable(&("queue of ".repeat(3) + "id" + &" at most 64".repeat(3))),
            "values in one",
        ),
        (
            variable("r0") + &records + "record r4\n  f: id",
            "values in one",
        ),
        (
            variable("r") + "record r\n  f: queue of r at most 1",
            "records nested",
        ),
        (
            variable("r") + "record r\n" + &numbered(257, "  f#: id\n"),
            "fields",
        ),
        (variable(&(numbered(255, "w# or ") + "last")), "words"),
        (
            numbered(7, "state\n  t#: id per 0..9999\n"),
            "state of the model",
        ),
        (numbered(254, "operation o#\n"), "in one service"),
        (numbered(255, "fault f#\n  b = no\n"), "in one service"),
        (
            format!("operation o({})", numbered(255, "a#: id, ")),
            "arguments",
        ),
        (
            numbered(5, "for any 0..9 x#, ") + "when b\n  b = no",
            "combinations",
        ),
        (
            "for any 0..256 x, when b\n  b = no".into(),
            "one `for any` variable",
        ),
    ] {
        exceeds(&model(&declarations, "", ""), limit);
    }
    exceeds(&model("", "", &numbered(255, "effect e#\n")), "effects");
    let per_client = "wait until t[1][1]\nstate\n  t: yes/no per 1..200 per 1..200";
    exceeds(&model("", "", per_client), "state of the model");
}

/// Services of this many servers in all, each with a clock that runs a timer.
fn servers_with_clocks(count: usize) -> String {
    let service = |first: usize| {
        format!(
            "[service.s{first}]\nservers = {}\ncode = '''\nstate\n  t: timer\n\
             operation o\n  refuse if t is running\n  start t for 2\n'''\n[clock.s{first}]\nrate = ['2']\n",
            (count - first).min(64)
        )
    };
    let services: String = (0..count).step_by(64).map(service).collect();
    model("", "", "") + &services
}

/// A lock with this many counters, and further declarations.
fn counters(count: usize, declarations: &str) -> String {
    model(
        &(numbered(count, "state\n  c#: counter\n") + declarations),
        &numbered(count, "refuse if c# < c#\n  "),
        "",
    )
}

fn on_servers(servers: usize, text: &str) -> String {
    let table = format!("[service.lock]\nservers = {servers}\nquorum = 1");
    text.replace("[service.lock]", &table)
        .replace("lock.acquire", "lock.acquire to all")
}

#[test]
fn what_has_an_id_loads_up_to_its_limit_and_is_rejected_beyond() {
    type Generator = fn(usize) -> String;
    fn state(variables: &str) -> String {
        model(&format!("state\n{variables}"), "", "")
    }
    // The model has one lock and two clients of its own.
    let cases: [(Generator, usize, &str); 13] = [
        (
            |n| state(&numbered(n, "  d#: data\n")),
            254,
            "protected values",
        ),
        (
            |n| state(&format!("  d: data per 1..{n}\n  e: data")),
            253,
            "protected values",
        ),
        (
            |n| on_servers(64, &state(&numbered(n, "  d#: data\n"))),
            3,
            "protected values",
        ),
        (|n| state(&numbered(n, "  g#: grant\n")), 253, "locks"),
        (
            |n| state(&format!("  g: grant per 1..{n} per client")),
            126,
            "locks",
        ),
        (
            |n| {
                let table = format!("state\n  g: grant per 1..{n}");
                on_servers(64, &model(&table, "g[1] = caller for 2", ""))
                    .replace("copies = 2", "copies = 5")
            },
            203,
            "a lock, a server and a client",
        ),
        (
            |n| model("", "", &numbered(n, "thread t#\n  lock.acquire\n")),
            31,
            "threads",
        ),
        (
            |n| model("", "", "") + &numbered(n, "[node.n#]\ncode = 'state'\n"),
            62,
            "nodes",
        ),
        (|n| counters(n, ""), 256, "counters"),
        (
            |n| counters(n, "state\n  d: data\noperation v\n  return version of d"),
            255,
            "counters",
        ),
        (
            |n| counters(n, "record r\n  c: counter\noperation o\n  return r(c: c0)"),
            255,
            "counters",
        ),
        (servers_with_clocks, 256, "clocks"),
        (
            |n| on_servers(n, &model("", "", "")) + "[network]\ndelay = [1, 3]\nunder-way = 12",
            10,
            "messages in flight",
        ),
    ];
    for (generate, most, limit) in cases {
        if let Err(errors) = ModelFile::parse("large.toml", &generate(most)) {
            panic!("{most} {limit}: {}", errors[0]);
        }
        for excess in [1, 3, 20] {
            exceeds(&generate(most + excess), limit);
        }
    }
}

#[test]
fn too_many_clients_are_one_error() {
    let copies = format!("copies = [{}]", numbered(300, "'C#', "));
    let title = only_error(&model("", "", "").replace("copies = 2", &copies));
    assert_eq!(title, "a model can have at most 8 clients, not 300");
}

#[test]
fn notices_that_overflow_the_state_are_an_error() {
    let text = model(
        "state\n  t: yes/no per 1..9000",
        "notify caller of large t",
        "next: await large",
    );
    let program = common::model(&text).program;
    let error = Compiled::new(&program, CheckSet::EMPTY, Options::default()).err();
    assert!(error.unwrap().contains("more than 65,535 values"));
}

#[test]
fn monitors_that_overflow_the_state_are_an_error_in_both_back_ends() {
    let store = format!(
        "state\n{}operation put\n{}",
        numbered(3, "  d#: data\n"),
        numbered(3, "  read d#\n  write d#\n")
    );
    let threads = numbered(2, "thread t#\n  lock.put to all\n");
    let program = common::model(&on_servers(64, &model(&store, "", &threads))).program;
    let asked = [Property::LostUpdate].into_iter().collect();
    let error = Compiled::new(&program, asked, Options::default()).err();
    assert!(error.unwrap().contains("the monitors need more than"));
    let task = fencepost_search::Task {
        program: program.clone(),
        asked,
    };
    let failure = fencepost_search::check(
        &fencepost_search::Fast::default(),
        &task,
        &Default::default(),
    )
    .err();
    assert!(
        failure
            .unwrap()
            .message
            .contains("the monitors need more than")
    );
    let product = Product::new(&program, asked);
    let initial = product.initial();
    let error = product.step(&initial, &product.events(&initial)[0]).err();
    assert!(
        error
            .unwrap()
            .message
            .contains("the monitors need more than")
    );
}

#[test]
#[ignore = "slow"]
fn long_chains_within_the_limits_keep_their_meaning() {
    let guarded = |condition: &str| {
        model(
            "",
            &format!("refuse if owner is not nobody and ({condition})"),
            "",
        )
    };
    for count in [22, 100, 1_000] {
        // With n = 1, each repetition adds 1.
        let sum = format!("0{}", " - n + 3 - n".repeat(count));
        assert!(is_exclusive(&guarded(&format!("{sum} is {count}"))));
        assert!(!is_exclusive(&guarded(&format!("{sum} > {count}"))));
    }
    assert!(is_exclusive(&guarded(&("b or ".repeat(3_000) + "not b"))));
    assert!(is_exclusive(&procedures(1_000, "  p@\n")));
}

#[test]
fn a_flood_of_errors_is_cut_short_with_a_notice() {
    let text = model("", &numbered(300, "refuse if unknown#\n  "), "");
    let errors = ModelFile::parse("large.toml", &text).map(drop).unwrap_err();
    assert_eq!(errors.len(), 101);
    assert!(
        errors[100]
            .title()
            .starts_with("there are more than 100 errors")
    );
}
