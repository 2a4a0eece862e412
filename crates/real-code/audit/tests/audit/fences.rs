//! Overlapping beliefs are tolerated if the store rejects the late write.

use fencepost_audit::Verdict::{NotSeen, Possible, Violated};

use crate::calls::assert_calls;

/// `b` takes over after `a`'s lease has expired, and `a` writes late.
const TAKEOVER: &str = "a acquire 0 ttl=10s token=1 lock=x; b acquire 11 ttl=10s token=2 lock=x;
    b write 12 version=v2 based-on=v1 lock=x; b release 13 lock=x;
    a write 15 version=v3 based-on=v1 lock=x result=refused; a release 16 lock=x result=refused";

#[test]
fn a_rejected_late_write_makes_the_overlap_harmless() {
    for calls in [
        TAKEOVER,
        &TAKEOVER.replace(" based-on=v1", ""),
        &TAKEOVER.replace(" token=1", "").replace(" token=2", ""),
        // A later overlap on the same lock has no late write.
        &format!(
            "{TAKEOVER}; c acquire 20 ttl=10s token=3; b acquire 31 ttl=10s token=4; b release 32;
             c release 33 result=refused"
        ),
        // The write is delayed on its way to the store.
        "a acquire 0 ttl=10s; a write 1; a write 9..15 result=refused; b acquire 11 ttl=10s;
         b write 12; b release 13; a release 16 result=refused",
        // The old holder is paused before it starts its work.
        "a acquire 0 ttl=10s token=1; b acquire 11 ttl=10s token=2; b hold 12; b write 13; a hold 14;
         a write 15 result=refused; a drop 16; b drop 17",
    ] {
        assert_calls(calls, "", NotSeen, "");
    }
}

#[test]
fn a_rejected_write_excuses_nothing_else() {
    for calls in [
        &TAKEOVER.replacen(" result=refused", "", 1),
        &TAKEOVER.replace("b acquire 11", "b acquire 9"),
        &format!("{TAKEOVER}; c write 20 version=v4 based-on=v1"),
        &format!(
            "{TAKEOVER}; c acquire 0 ttl=5s lock=y; d acquire 6 lock=y; d release 8 lock=y; c release 7 lock=y"
        ),
        // The rejected write precedes the overlap.
        "a acquire 0 ttl=10s; a write 1 based-on=v0 result=refused; a write 2 based-on=v1;
         b acquire 11 ttl=10s; b release 13; a release 12 result=refused",
        // The store has accepted a late write, and nothing shows whether it lost an update.
        "a acquire 0 ttl=10s token=1; b acquire 11 ttl=10s token=2; a write 12; b write 13;
         a write 14 result=refused",
        // The store has accepted one late write, on which the new holder's write is not based.
        "a acquire 0 ttl=10s; b acquire 11 ttl=10s; b read 12 version=v1;
         a write 13 version=v2 based-on=v1; b write 14 version=v3; a write 15 result=refused",
        &format!("{TAKEOVER}; a write 14 version=v4 based-on=v1 result=unknown"),
        // The rejected write is that of the rightful holder.
        "a acquire 0 ttl=10s; b acquire 11 ttl=10s; b write 12 result=refused; b release 13;
         a release 14 result=refused",
        "a acquire 0 ttl=10s; b acquire 11 ttl=10s; a write 12 version=v2 based-on=v1;
         b write 13 version=v3 based-on=v1 result=refused",
        "a acquire 0 ttl=10s; b acquire 11 ttl=10s; b hold 12; a hold 13; b write 14 result=refused;
         a drop 15; b drop 16",
    ] {
        assert_calls(calls, "", Violated, "");
    }
}

#[test]
fn an_unmapped_event_may_be_a_late_write_that_the_store_accepted() {
    for fields in ["token=1 lock=x", "version=v9", ""] {
        let calls = format!("{TAKEOVER}; a forced 15.5 {fields}");
        assert_calls(&calls, "write=saved", Possible, "`--map write=WORD`");
        assert_calls(&calls, "write=forced", Violated, "");
        assert_calls(&calls, "write=saved,skip=forced", NotSeen, "");
    }
}
