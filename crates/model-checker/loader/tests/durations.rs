//! Durations with units: what they resolve to, and the errors for their misuse.

use fencepost_document::duration;
use fencepost_language::program::{
    ClientId, Expr, Instruction, Literal, LockId, Program, ServiceId, ThreadId,
};
use fencepost_loader::{Model, ModelFile, Override};

const LONG: &str = r#"
name = "timed"
time.step = "10ms"
network.delay = ["1ms", "50ms"]

[parameter]
ttl = "30s"
factor = 2
slack = 0

[service.lock]
code = """
state
  owner: grant
operation acquire(length: 0..ttl)
  refuse unless owner is nobody
  owner = caller for length
operation renew
  if owner is not caller
    notify caller of lost within factor * 1s + slack
    return 0
  return ttl
"""

[client.A]
code = """
record entry
  expiry: timer
state
  t: timer
  entries: set of entry at most 2
wait any
start t for ttl
if t is over and entries is empty
  stop
CODE
"""
"#;

const SHORT: &str = r#"
name = "short"
lock = { servers = 1, ttl = 10, token = "counter" }
client = [{ name = "A", program = ["acquire", "read", "write"] }]
resource.fencing = "off"
adversary.pauses = "none"
"#;

fn load(text: &str, settings: &[&str]) -> Result<Model, String> {
    let shown = |errors: Vec<_>| errors.iter().map(ToString::to_string).collect::<String>();
    let file = ModelFile::parse("test.toml", text).map_err(shown)?;
    let settings: Vec<_> = settings
        .iter()
        .map(|it| Override::parse(it).expect("a setting"))
        .collect();
    file.model(None, &settings).map_err(shown)
}

fn with_code(code: &str, settings: &[&str]) -> Result<Model, String> {
    load(&LONG.replace("CODE", code), settings)
}

fn shown(program: &Program, index: impl Into<i32>) -> String {
    let timing = program.timing.as_ref().expect("a timed program");
    assert!(timing.durations.is_sorted_by(|a, b| a < b) && timing.durations[0] == 0);
    duration::format(timing.duration(index.into().try_into().expect("an index")))
}

/// The upper bounds of the constant waits.
fn waits(program: &Program) -> Vec<String> {
    let lines = program.thread_code(ThreadId(0)).lines.iter();
    lines
        .filter_map(|line| match line {
            Instruction::Wait {
                most: Some(Expr::Value(Literal::Number(index))),
                ..
            } => Some(shown(program, *index)),
            _ => None,
        })
        .collect()
}

#[test]
fn time_expressions_are_exact() {
    for (code, expected) in [
        ("wait 200ms", "200 ms"),
        ("wait 0.5m..1m30s", "90 s"),
        ("wait 1", "10 ms"),
        ("wait 0..slack + 2", "20 ms"),
        ("wait ttl + 1 - slack", "30.01 s"),
        ("wait 1s - ttl + 1m", "31 s"),
        ("wait ttl * factor / 3", "20 s"),
        ("wait 0..(ttl if ttl > 0 else factor)", "30 s"),
        ("repeat ttl / 30s\n  wait 3s", "3 s"),
        ("if slack > 0\n  wait factor..left of t\nwait 2s", "2 s"),
        ("nap(2s)\nprocedure nap(d: 0..ttl)\n  wait d + 1", "2.01 s"),
        ("retry lock.acquire(ttl) every 200ms", "200 ms"),
    ] {
        let model = with_code(code, &[]).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(waits(&model.program), [expected], "{code}");
    }
}

#[test]
fn fault_keys_index_the_sorted_table() {
    let model = with_code(
        "lock.renew",
        &[
            "adversary.pauses={count=1,length='ttl / 2 + 1 s'}",
            "network.partition={times=1,length='3ms'}",
            "clock.jump={ahead='1h',back='2ms',times=1}",
            "clock.rate=['9999/10000','101/100']",
            "clock.offset=['-1s','1s']",
        ],
    )
    .unwrap();
    let (program, adversary) = (&model.program, &model.program.adversary);
    let (delay, jump) = (
        program.network.delay(ServiceId(0)).unwrap(),
        &adversary.clocks.jumps[0],
    );
    let times = [
        delay.least,
        delay.most,
        jump.ahead,
        jump.back,
        adversary.pauses[0].length.unwrap(),
        adversary.partition.as_ref().unwrap().length.unwrap(),
        program.notice_delay(ClientId(0), 0).unwrap(),
    ];
    assert_eq!(
        times.map(|it| shown(program, it)),
        ["1 ms", "50 ms", "1 h", "2 ms", "16 s", "3 ms", "2.05 s"]
    );
    assert_eq!(adversary.clocks.all[0].beats.len(), 2);
    assert_eq!(program.network.links[0].room, 4);
    for phrase in [
        "ttl 30 s",
        "steps take up to 10 ms",
        "1 ms to 50 ms",
        "by at most 1 h",
    ] {
        assert!(model.line().contains(phrase), "{}", model.line());
    }
    assert!(
        model
            .bounds()
            .contains(&"no pause longer than 16 s".to_string())
    );
}

#[test]
fn durations_can_be_returned_compared_and_passed() {
    let code =
        "d = lock.renew\nif d is 0 or d < 5s or 1 > d\n  d = ttl\nagain: lock.acquire(d) within d";
    let program = with_code(code, &[]).unwrap().program;
    assert!(program.thread_code(ThreadId(0)).locals[0].ty.is_duration());
    assert!(program.services[ServiceId(0)].operations[1].answers[0].is_duration());
}

#[test]
fn the_short_form_takes_durations() {
    let model = load(
        SHORT,
        &[
            "time.step=1ms",
            "lock.ttl=30 s",
            "client.A.arrives=2s",
            "adversary.pauses={count=1,length='8s'}",
        ],
    )
    .unwrap();
    assert_eq!(waits(&model.program), ["2 s"]);
    assert_eq!(
        shown(
            &model.program,
            model.program.locks[LockId(0)].longest.unwrap()
        ),
        "30 s"
    );
    assert!(model.line().contains("1 pause of up to 8 s"));
    assert!(
        load(SHORT, &["lock.ttl=30s"])
            .unwrap_err()
            .contains("requires `time.step`")
    );
    assert!(
        load(SHORT, &["time.step=1ms"])
            .unwrap_err()
            .contains("10 has no unit")
    );
}

#[test]
fn copies_and_components_take_durations() {
    let text = LONG.replace("CODE", "wait nap")
        + "copies = [{ name = 'B', nap = 'ttl / 4' }]\n[service.other]\nuse = 'library/lock'\nttl = '2 * ttl'";
    let program = load(&text, &[]).unwrap().program;
    assert_eq!(waits(&program), ["7.5 s"]);
    assert_eq!(
        shown(&program, program.locks[LockId(1)].longest.unwrap()),
        "60 s"
    );
}

#[test]
fn invalid_settings_name_the_cause() {
    for (setting, cause) in [
        ("ttl=30", "`ttl` is used as a duration, but 30 has no unit"),
        ("ttl=-1s", "cannot be negative"),
        ("ttl=400d", "too long"),
        ("ttl=3fortnights", "unknown unit"),
        ("factor=2s", "2 s * 1 s is neither a number nor a duration"),
        ("time.step=0s", "must be positive"),
        ("time.step=5", "5 has no unit"),
        ("network.delay=[1,2]", "1 has no unit"),
        ("network.delay=-1s", "cannot be negative"),
        ("network.delay=ttl + 1", "one side has no unit"),
        ("network.delay=['2s','1s']", "exceeds the maximum"),
        ("lock.servers=ttl", "not a duration"),
    ] {
        let error = with_code("", &[setting]).expect_err(setting);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn unsupported_code_is_rejected() {
    let many: String = (1..=201).map(|it| format!("wait {it}s\n")).collect();
    for (code, cause) in [
        ("wait 0..left of t", "`left of` as a value is not supported"),
        ("push entry(expiry: t) to entries", "contain timers"),
        (
            "d = lock.renew\ne = d\nwait d + e",
            "several duration variables",
        ),
        (
            "d = lock.renew\ne = d\nwait min(d, e)",
            "at most one variable",
        ),
        (
            "d = 1s\nloop\n  wait d\n  d = d + 1s",
            "limit any duration that grows",
        ),
        ("wait 1.5", "1.5 has no unit"),
        ("n = 3\nwait n", "a number, not a duration"),
        ("n = 3\nwait until n is ttl", "different types"),
        ("repeat ttl\n  wait 1", "a duration, not a number"),
        (
            "d = any x in 0..ttl\nwait d",
            "cannot list all its possible values",
        ),
        ("repeat ttl / 7s\n  wait 1s", "30 / 7 has a remainder"),
        ("wait 1s - ttl", "cannot be negative"),
        ("wait ttl * 1000000000000", "too long"),
        ("wait 2s..1s", "less than its lower bound"),
        ("wait 3parsecs", "unknown unit"),
        (&many, "more than 200 distinct durations"),
    ] {
        let error = with_code(code, &[]).expect_err(code);
        assert!(error.contains(cause), "{error}");
    }
}

#[test]
fn the_formatter_keeps_literals_whole() {
    let formatted = fencepost_language::format("wait 0.5s .. 1m30s-1\nretry a.b every(2s)\n");
    assert_eq!(
        formatted.unwrap(),
        "wait 0.5s..1m30s - 1\nretry a.b every (2s)\n"
    );
}

#[test]
fn the_formatter_knows_fractions_and_backoff() {
    let code = "wait ttl*0.9-ttl*1%..min( d*2 ,16s)\nretry a.b every 1s  doubling to(cap)\n";
    assert_eq!(
        fencepost_language::format(code).unwrap(),
        "wait ttl * 0.9 - ttl * 1%..min(d * 2, 16s)\nretry a.b every 1s doubling to (cap)\n"
    );
}

#[test]
fn only_the_result_of_an_expression_is_rounded() {
    for (expression, value, is_rounded) in [
        ("ttl * 0.9", "27 s", false),
        ("ttl - ttl * 100ppm", "29.997 s", false),
        ("ttl / 7 * 7", "30 s", false),
        ("2 / 3 * ttl", "20 s", false),
        ("max(ttl / 3, 12s)", "12 s", false),
        ("10s / 3", "3.333333333 s", true),
        ("20s / 3", "6.666666667 s", true),
    ] {
        let model = load(&LONG.replace("CODE", &format!("wait {expression}")), &[]).unwrap();
        assert_eq!(waits(&model.program), [value]);
        assert_eq!(!model.rounded().is_empty(), is_rounded, "{expression}");
    }
}

#[test]
fn a_deadline_is_a_duration() {
    let text = LONG.replace("CODE", "")
        + "[property.expires]\nwhenever = 'A.t is running'\neventually = 'A.t is over'\nwithin = 'ttl + 1s'";
    let program = load(&text, &[]).unwrap().program;
    assert!(program.properties.named[0].formula.ends_with("within 31 s"));
}
