//! Renewals that come too late, lengthen the lease, or are refused.

use super::*;

#[test]
fn the_holder_loses_a_tie() {
    for (renewals, name) in [
        ("2000 A sets 2000", "missed-renewal"),
        (
            "500 A sets 2000; 900 A asks; 2500 A sets 2000",
            "missed-renewal",
        ),
        (
            "2001 A expires; 2050 A is-refused; 2050 A drops",
            "missed-renewal",
        ),
        ("1999 A sets 2000; 3998 A sets 2000", ""),
        ("500 A sets 6000; 2500 A sets 6000", ""),
        ("100 A pause 1900; 2000 A sets 2000", ""),
    ] {
        assert_names(
            "periodic",
            &format!("{A_HOLDS}; {renewals}"),
            "renewal-margin",
            name,
        );
    }
}

#[test]
fn a_periodic_request_that_extends_nothing_is_no_renewal() {
    for steps in [
        "700 A sets 2000; 1400 A sets 2000; 2000 A is-refused; 2100 A sets 2000",
        "2000 A is-refused; 2000 A drops",
    ] {
        let steps = format!("{A_HOLDS}; {steps}");
        assert_names("periodic", &steps, "renewal-margin", "");
    }
}

#[test]
fn without_a_key_a_rival_must_get_the_lock_while_the_renewal_is_delayed() {
    for (rival, name) in [
        ("2100 B sets; 2100 B holds", "missed-renewal"),
        ("2100 B tries; 4100 B sets; 4100 B holds", ""),
        ("9000 B tries", ""),
    ] {
        let steps = format!("{A_HOLDS}; 2000 A sets | {A_HOLDS}; {rival}");
        assert_names("periodic unobserved", &steps, "renewal-margin", name);
    }
}

#[test]
fn a_life_may_grow_only_up_to_a_limit() {
    for (lives, name) in [
        ([3100, 4200, 5300], "no-expiry"),
        ([2150, 2300, 2450], "no-expiry"),
        ([4000, 8000, 8000], ""),
        ([6000, 6000, 6000], ""),
        // Each expiry is a whole second.
        ([2100, 2200, 2300], ""),
    ] {
        let [first, second, third] = lives;
        let steps =
            format!("{A_HOLDS}; 900 A sets {first}; 1800 A sets {second}; 2700 A sets {third}");
        assert_names("", &steps, "growing-lease", name);
    }
}

#[test]
fn only_an_answer_to_a_renewal_is_a_refusal() {
    for (request, name) in [("is-refused", "refused-renewal"), ("subscribe", "?")] {
        let steps =
            format!("{A_HOLDS}; 0 A pause 5000; {B_TAKES_OVER}; 5000 A {request}; 6000 A drops");
        assert_names("", &steps, "belief-overlap", name);
    }
}
