//! Two processes that log one name hide their overlap.

use fencepost_audit::Property::{
    BeliefOverlap, ForeignRelease, GrantOverlap, HoldAfterExpiry, RegrantWhileHolding,
};
use fencepost_audit::Verdict::{NotAsked, NotSeen, Possible, Violated};
use serde_json::json;

use crate::profiles::{ACQUIRED, ATTEMPT, files, klog, spring, two_logs, verdict};
use crate::{audit, read};

/// Two grants that overlap, as JSON Lines, logfmt, CSV, a Jepsen history and an API server's log.
fn formats(clients: [u8; 2]) -> [String; 5] {
    let lines = |line: &dyn Fn(u8, u8) -> String| {
        String::from_iter(
            (0..)
                .zip(clients)
                .map(|(at, client)| line(at, client) + "\n"),
        )
    };
    [
        lines(&|at, client| {
            json!({"op": "acquire", "result": "ok", "client": client, "start": at, "end": at, "ttl": "30s"}).to_string()
        }),
        lines(&|at, client| {
            format!("op=acquire result=ok client={client} start={at} end={at} ttl=30s")
        }),
        "op,result,client,start,end,ttl\n".to_owned()
            + &lines(&|at, client| format!("acquire,ok,{client},{at},{at},30s")),
        lines(&|at, client| {
            let line =
                |kind| format!("{{:type :{kind}, :f :acquire, :process {client}, :time {at}}}");
            line("invoke") + "\n" + &line("ok")
        }),
        lines(&|at, client| {
            let time = format!("2026-03-04T10:00:0{at}Z");
            json!({
                "verb": "update", "objectRef": {"resource": "leases", "namespace": "ns", "name": "job"},
                "requestReceivedTimestamp": time, "stageTimestamp": time, "responseStatus": {"code": 200},
                "requestObject": {"spec": {"holderIdentity": format!("pod-{client}"), "leaseDurationSeconds": 15}},
            })
            .to_string()
        }),
    ]
}

#[test]
fn one_name_is_no_pass_in_any_format() {
    for log in formats([1, 1]) {
        let report = audit(&log);
        let result = report.property(BeliefOverlap);
        assert_eq!(result.verdict, Possible, "{log}");
        assert!(
            result.findings[0]
                .message
                .contains("cannot detect an overlap")
        );
        assert_ne!(report.property(GrantOverlap).verdict, NotSeen, "{log}");
    }
    for log in formats([1, 2]) {
        let verdicts = audit(&log).properties.into_iter();
        let strongest = verdicts.map(|result| result.verdict).min();
        assert_eq!(strongest, Some(Violated), "{log}");
    }
}

#[test]
fn one_client_leaves_open_only_what_needs_a_rival() {
    let log = "op,result,client,start,end,ttl,owner
acquire,ok,a,0,1,1s
renew,ok,a,2,3,1s
hold,ok,a,5,5
drop,ok,a,2006,2006
release,ok,a,2007,2008,,a";
    let verdicts = |log: &str| {
        let report = audit(log);
        [
            GrantOverlap,
            ForeignRelease,
            RegrantWhileHolding,
            BeliefOverlap,
            HoldAfterExpiry,
        ]
        .map(|property| report.property(property).verdict)
    };
    assert_eq!(
        verdicts(log),
        [Possible, Possible, Possible, Possible, NotSeen]
    );
    assert_eq!(verdicts(&log.replace("5,5", "2005,2005"))[4], Violated);
    assert_eq!(
        verdicts(&format!("{log}\nacquire,refused,b,6,7")),
        [NotSeen; 5]
    );
    assert_eq!(verdicts(&format!("{log}\nread,ok,b,6,7"))[3], Possible);
    assert_eq!(
        verdicts("op=read result=ok client=a start=1 end=2"),
        [NotAsked; 5]
    );
}

#[test]
fn a_standby_is_a_second_client_and_a_thread_is_none() {
    assert_eq!(
        verdict(&two_logs(klog, &[(1, ACQUIRED)], &[(2, ATTEMPT)])),
        NotSeen
    );
    assert_eq!(verdict(&read(klog(1, ACQUIRED)).unwrap()), Possible);
    let (start, end) = ("Locked job.", "Unlocked job.");
    let tasks = [(0, start), (10, start), (10, end), (20, end)];
    let tasks = String::from_iter(tasks.map(|(at, line)| spring(at, line) + "\n"));
    assert_eq!(verdict(&files(&[("a", &tasks)])), Possible);
    let standby = spring(5, "Not executing 'job'. It's locked.");
    assert_eq!(verdict(&files(&[("a", &tasks), ("b", &standby)])), NotSeen);
}
