//! A program with idle clients has only violations of the model.

use std::sync::Arc;

use fencepost_semantics::property::Property::DuplicateEffect;

use super::{findings, load};
use crate::{Fast, Limits};

/// Whether two of three clients with this code pay twice. `None` if the third cannot stay idle.
fn two_clients_pay_twice(code: &str) -> Option<bool> {
    let text = format!(
        "name = 'm'\n[service.bank]\ncode = '''\nstate\n  visits: 0..3\noperation visit\n  visits = visits + 1\n  \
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
fn a_client_that_must_begin_cannot_stay_idle() {
    assert_eq!(two_clients_pay_twice("bank.visit\neffect pay"), None);
}
