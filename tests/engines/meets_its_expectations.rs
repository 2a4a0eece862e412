//! A test for each model of the catalogue, which runs `check` without limits and compares its work with `tests/work.tsv`.
//!
//! The variants of the group `costly` are left out.

use std::collections::BTreeSet;

use fencepost_catalogue as catalogue;

use super::catalogue::{DIRECTORIES, files_in};
use super::work::{self, Group};

fn check_model(name: &str) {
    let mut directories = DIRECTORIES.into_iter();
    let directory = directories.find(|directory| files_in(directory).contains(name));
    let command = format!("check {}/{name}.toml", directory.unwrap());
    let mut failures = String::new();
    let report = work::run(Group::Catalogue, &command, &mut failures);
    assert_eq!(report["exit_code"], 0, "`fencepost {command}` failed");
    let runs = report["runs"].as_array().unwrap().iter();
    let complete = runs.filter(|run| run["complete"] == true).count();
    assert_eq!(
        complete + work::costly_variants(&command).len(),
        catalogue::get(name).unwrap().variants.len()
    );
    assert!(failures.is_empty(), "{failures}");
}

/// Defines a test for each name, in which an underscore stands for a hyphen.
macro_rules! test_each_model {
    ($($name:ident)*) => {
        const TESTED: &[&str] = &[$(stringify!($name)),*];
        $(
            #[test]
            #[ignore = "slow"]
            fn $name() {
                check_model(&stringify!($name).replace('_', "-"));
            }
        )*
    };
}

test_each_model! {
    child_outlives_its_lock
    chubby
    commit_record_cleaned_up_too_early
    consul
    dynamodb_lock_client
    elected_by_a_faster_clock
    etcd_election
    etcd_mutex
    every_instance_its_own_name
    extend_sets_the_key_again
    failover_forgets_a_lock
    fence_forgotten_by_a_restart
    filter_lock
    fischer_mutex
    free_by_anothers_clock
    get_then_del
    granted_after_its_lease_ended
    handed_out_past_its_validity
    hazelcast_fenced_lock
    hdfs_qjm
    heartbeat_revives_a_released_lock
    idle_competitor
    independent_counters
    kafka_leader
    kafka_producer
    kubernetes_lease
    lamport_mutex
    leader_quits_in_an_outage
    lease
    lease_judged_by_anothers_length
    lease_lengths
    lease_shorter_than_the_work
    majority_of_lost_keys
    mcs_lock
    no_expiry
    one_path_without_a_fence
    paid_twice_after_a_collection
    patroni
    pause_against_lease
    postgres_locks
    reaper_frees_a_living_lock
    recheck
    redis_failover
    redis_raft
    redis_single
    redisson
    redlock
    released_while_the_work_runs
    retried_acquire_counted_twice
    retried_unlock_deletes_the_next_lock
    revoked_by_a_deposed_leader
    row_moved_on_twice
    s3_conditional_writes
    sealed
    seeded_faults
    semaphore_refilled
    server_counts
    setnx_then_expire
    shedlock
    stale_lock_removed_by_two
    strict_two_writes
    study_guide
    success_before_the_record
    terraform_state
    tested_by_taking
    token_fetched_before_the_write
    token_that_never_rises
    unlock_deletes_anothers_lock
    updates_lost_under_a_lock
    user_properties
    waiter_overtaken
    watch_begins_too_late
    write_lands_after_the_fence
    writer_beside_a_reader
    zombie_serves_and_fences
    zookeeper
}

#[test]
fn every_model_has_a_test() {
    let tested = BTreeSet::from_iter(TESTED.iter().map(|name| name.replace('_', "-")));
    let files = BTreeSet::from_iter(DIRECTORIES.into_iter().flat_map(files_in));
    assert_eq!(tested, files);
}
