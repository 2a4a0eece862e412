//! A program with idle clients has only violations of the model.

use std::sync::Arc;

use fencepost_semantics::property::Property::DuplicateEffect;

use super::{findings, load};
use crate::{Fast, Limits};

/// Whether two of three clients with this code pay twice. `None` if the third cannot stay idle.
fn two_clients_pay_twice(code: &str) -> Option<bool> {
    let text = format!(
        "name = 'm'\n[service.bank]\ncode = '''\nstate\n  visits: 0..3\noperation visit\n  visits = visits + 1\n  notify caller of visited\n  \
         return visits\n'''\n[client.worker]\ncopies = 3\ncode = '''\n{code}\n'''\n"
    );
    let program = Arc::new(load(&text).unwrap().with_idle_clients(2)?);
    let asked = [DuplicateEffect].into_iter().collect();
    let found = findings(&Fast::default(), &program, asked, &Limits::default());
    Some(!found.unwrap().violations.is_empty())
}

#[test]
fn idle_clients_do_nothing() {
    let pays_from = |first: u8| {
        let code = format!("wait any\nvisit: rank = bank.visit\nif rank >= {first}\n  effect pay");
        two_clients_pay_twice(&code)
    };
    assert_eq!([pays_from(1), pays_from(2)], [Some(true), Some(false)]);
}

#[test]
fn a_client_can_rest_before_it_stays_idle() {
    let code = "loop\n  wait 2\n  wait any\n  bank.visit\n  effect pay\n  stop";
    assert_eq!(two_clients_pay_twice(code), Some(true));
}

#[test]
fn a_client_that_must_begin_cannot_stay_idle() {
    for code in [
        "bank.visit\neffect pay",
        "wait 2\nbank.visit\nwait any\neffect pay",
    ] {
        assert_eq!(two_clients_pay_twice(code), None);
    }
}

#[test]
fn a_handler_must_not_test_whether_a_thread_runs() {
    let with_handler = |test: &str| {
        two_clients_pay_twice(&format!(
            "thread main\n  wait any\n  bank.visit\non notice visited\n  if {test}\n    effect pay"
        ))
    };
    assert_eq!(with_handler("no"), Some(false));
    assert_eq!(with_handler("main is stopped"), None);
}
