//! A verdict does not rest on a guessed unit, basis, field or zone.

use fencepost_audit::Verdict::{self, NotAsked, NotSeen, Possible, Violated};
use fencepost_audit::{Dialect, Error, History, Property, Reader, Unit};

use crate::profiles::{ACQUIRED, ATTEMPT, FAILED, klog, verdict};
use crate::{MS, audit, read, read_mapped, report, strongest_in_likely_units};

/// Audits calls of the form `OP CLIENT SECOND [TTL]`. A verdict that is only possible must name the option.
fn strongest(calls: &str, units: [Option<Unit>; 2], ttl: Option<&str>) -> Verdict {
    let log = String::from_iter(calls.split(';').map(|call| {
        let words = Vec::from_iter(call.split_whitespace());
        let (time, ttl) = (
            format!("2026-03-04T10:00:{}Z", words[2]),
            words.get(3).unwrap_or(&""),
        );
        format!(
            "op={} client={} result=ok start={time} end={time} ttl={ttl}\n",
            words[0], words[1]
        )
    }));
    let [unit, ttl_unit] = units;
    let reader = Reader::new(
        unit,
        Dialect {
            ttl_unit,
            ..Dialect::default()
        },
    );
    strongest_in_likely_units(reader, &log, ttl, "--ttl-unit")
}

#[test]
fn a_verdict_that_depends_on_a_doubtful_unit_of_leases_is_possible() {
    let (seconds, millis) = (Some(Unit::Seconds), Some(Unit::Milliseconds));
    let takeover =
        |ttl| format!("acquire a 00.001 {ttl}; acquire b 45.002 {ttl}; release b 45.003");
    for (ttl, units, expected) in [
        ("60", [None, None], Possible),
        ("3600", [None, None], Possible),
        ("60000", [Some(Unit::Microseconds), None], Possible),
        ("30000", [seconds, None], Possible),
        ("60", [None, seconds], Violated),
        ("60", [seconds, None], Violated),
        ("60000", [None, None], Violated),
        ("60", [None, millis], NotSeen),
        ("60ms", [None, None], NotSeen),
        ("30", [None, None], NotSeen),
        ("30000", [None, None], NotSeen),
    ] {
        assert_eq!(
            strongest(&takeover(ttl), units, None),
            expected,
            "{ttl} {units:?}"
        );
    }
    assert_eq!(strongest(&takeover(""), [None; 2], Some("60")), Possible);
    assert_eq!(strongest(&takeover(""), [None; 2], Some("60ms")), NotSeen);
    for (calls, expected) in [
        (
            "acquire a 00.001 60; release a 00.020; acquire b 05.001 60",
            NotSeen,
        ),
        (
            "acquire a 00.001 60; hold a 01.001; drop a 02.001; lost b 03.001",
            Possible,
        ),
        ("acquire a 00.001 60; acquire b 00.011 60", Violated),
    ] {
        assert_eq!(strongest(calls, [None; 2], None), expected, "{calls}");
    }
}

#[test]
fn two_writes_with_an_empty_or_null_basis_may_lose_an_update() {
    let json = |basis: &str| {
        String::from_iter([("A", 1), ("B", 2)].map(|(client, at)| {
            format!(r#"{{"op":"write","result":"ok","client":"{client}","start":{at},"end":{at},"version":"v{at}"{basis}}}"#) + "\n"
        }))
    };
    let csv = |basis: &str| {
        format!(
            "op,result,client,start,end,version,based-on\nwrite,ok,A,1,1,v1,{basis}\nwrite,ok,B,2,2,v2,{basis}"
        )
    };
    let logfmt = "op=write result=ok client=A start=1 end=1 version=1 based_on=<nil>\n\
                  op=write result=ok client=B start=2 end=2 version=2 based_on=";
    let null = json(r#","based-on":null"#);
    let lost_update = |log: &str| audit(log).property(Property::LostUpdate).clone();
    for log in [
        &null,
        &json(r#","based-on":"""#),
        &csv(""),
        &csv("NULL"),
        logfmt,
    ] {
        let result = lost_update(log);
        assert_eq!(result.verdict, Possible, "{log}");
        assert!(result.findings[0].message.contains("`--map based-on=-`"));
        let unused = report(&read_mapped(log, "based-on=-").unwrap());
        assert_eq!(unused.property(Property::LostUpdate).verdict, NotAsked);
    }
    assert_eq!(lost_update(&json("")).verdict, NotAsked);
    assert_eq!(
        lost_update(&null.replace("version", "size")).verdict,
        NotAsked
    );
    let chain = csv("").replace("v2,", "v2,v1");
    assert_eq!(lost_update(&chain).verdict, NotSeen);
}

#[test]
fn a_mapped_field_that_no_event_has_is_refused() {
    let log = "op=acquire result=ok client=A start=1 end=2 lease=30 prior=null\nmsg=hello other=1";
    for aliases in ["ttl=leas", "ttl=other", "ttl=lease,lock=a.b"] {
        let error = read_mapped(log, aliases).unwrap_err().message;
        assert!(
            error.starts_with("no event has the field that `--map"),
            "{error}"
        );
    }
    let history = read_mapped(log, "ttl=lease,based-on=prior,seq=-").unwrap();
    assert_eq!(history.event(0).ttl, Some(30 * MS));

    let library = klog(1, ACQUIRED) + " zone=east";
    assert!(read_mapped(&library, "host=zon").is_err());
    let history = read_mapped(&library, "host=zone").unwrap();
    assert_eq!(history.event(0).host.unwrap(), "east");
}

#[test]
fn times_with_and_without_a_zone_are_refused_if_their_holds_could_meet() {
    let read_beside = |local: &str, zone: Option<&str>| -> Result<History, Error> {
        let zone = zone.map(|zone| zone.parse().unwrap());
        let mut reader = Reader::new(
            None,
            Dialect {
                zone,
                ..Dialect::default()
            },
        );
        let zoned = format!("2026-03-04T10:00:00Z {ACQUIRED}\n2026-03-04T10:06:00Z {FAILED}");
        reader.read("zoned.log", zoned.as_bytes())?;
        reader.read("local.log", local.as_bytes())?;
        reader.finish()
    };
    let leader = format!("2026-03-04 11:05:00 {ACQUIRED}");
    for local in [
        &leader,
        &format!("I0304 23:05:00.000000 1 a.go:1] {ACQUIRED}"),
        "2026-03-04 11:05:00 error retrieving resource lock ns/job: timeout",
    ] {
        let error = read_beside(local, None).unwrap_err().to_string();
        assert!(
            error.starts_with("local.log:1: ") && error.contains("--time-zone"),
            "{error}"
        );
    }
    assert_eq!(
        verdict(&read_beside(&leader, Some("+01:00")).unwrap()),
        Violated
    );
    assert_eq!(
        verdict(&read_beside(&leader, Some("UTC")).unwrap()),
        NotSeen
    );
    for local in [
        format!("2026-03-04 11:05:00 {ATTEMPT}"),
        leader.replace("job", "other"),
        leader.replace("03-04", "03-06"),
    ] {
        assert_eq!(
            verdict(&read_beside(&local, None).unwrap()),
            NotSeen,
            "{local}"
        );
    }
    let merged = format!("[pod/a/c] 2026-03-04T10:00:00Z {ACQUIRED}\n[pod/b/c] {leader}");
    assert!(read(merged).unwrap_err().message.contains("--time-zone"));
}
