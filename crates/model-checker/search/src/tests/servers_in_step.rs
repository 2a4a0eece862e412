//! A program whose servers are in step has only violations of the model.

use std::sync::Arc;

use fencepost_compiler::with_servers_in_step;
use fencepost_language::program::{Program, ServiceId};
use fencepost_loader::{ModelFile, Override};
use fencepost_semantics::property::CheckSet;
use fencepost_semantics::property::Property::{BeliefOverlap, GrantOverlap, LostUpdate};
use fencepost_test_support::catalogue;

use super::{findings, load};
use crate::{Fast, Limits};

fn redlock(variant: &str, settings: &[&str]) -> Arc<Program> {
    let settings = Vec::from_iter(
        settings
            .iter()
            .map(|setting| Override::parse(setting).unwrap()),
    );
    let file = ModelFile::parse("redlock", catalogue::text("redlock")).unwrap();
    file.program(Some(variant), &settings).unwrap()
}

fn violations(program: Arc<Program>) -> CheckSet {
    let asked = [GrantOverlap, BeliefOverlap, LostUpdate]
        .into_iter()
        .collect();
    let found = findings(&Fast::default(), &program, asked, &Limits::default());
    found.unwrap().violations.into_keys().collect()
}

#[test]
#[ignore = "slow"]
fn one_server_shows_the_harm_of_a_pause() {
    let model = redlock("as-specified", &[]);
    let in_step = with_servers_in_step(&model).unwrap();
    assert_eq!(in_step.services[ServiceId(0)].servers, 1);
    let expected = CheckSet::from_iter([LostUpdate]);
    assert_eq!(
        [violations(Arc::new(in_step)), violations(model)],
        [expected; 2]
    );
}

#[test]
fn each_fault_must_be_able_to_hit_all_servers_alike() {
    let can_be_in_step = |setting| with_servers_in_step(&redlock("defaults", &[setting])).is_some();
    for setting in [
        "redis.servers=5",
        "network.redis.loss=any",
        "adversary.worker.crash=1",
    ] {
        assert!(can_be_in_step(setting), "{setting}");
    }
    for setting in [
        "network.redis.loss=1",
        "adversary.redis.restart=1",
        "network.partition=1",
        "clock.drift=1%",
    ] {
        assert!(!can_be_in_step(setting), "{setting}");
    }
}

#[test]
fn no_code_may_tell_how_many_servers_there_are() {
    let can_be_in_step = |code: &str| {
        let text = format!(
            "name = 'm'\n[service.bank]\nservers = 3\ncode = '''\noperation ask\n  return yes\n'''\n\
             [client.worker]\ncode = '''\n{code}\n  effect pay\n'''\n"
        );
        with_servers_in_step(&load(&text).unwrap()).is_some()
    };
    assert!(can_be_in_step("if bank.ask to all from majority"));
    assert!(!can_be_in_step(
        "answers = count of bank.ask to all\nif answers < 2"
    ));
    assert!(!can_be_in_step("if bank.ask at 1"));
}
