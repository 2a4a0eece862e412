//! Random models of a holder, its job, and code that gives up the lock beside them.
//!
//! Each thread records in a variable whether it is at work, and the invariant `exclusive` restates `belief-overlap`.

use crate::rng::Rng;

/// A comment that stands where a test may insert further steps.
pub const GAP: &str = "# gap";

const STOP_JOB: &str = "stop job\n  job-works = no";
const STOP_MAIN: &str = "stop main\n  main-works = no";

/// Without `is_timed`, nothing expires and the clients run at any pace, so a delay cannot remove an overlap.
pub fn text(seed: u64, is_timed: bool) -> String {
    let rng = &mut Rng::new(seed);
    let mut timed = |text| if is_timed && rng.once_in(2) { text } else { "" };
    let (lease, main_timer, job_timer) = (
        timed(" for 5"),
        timed(" while valid"),
        timed(" while valid"),
    );
    let (fault, start_timer) = (
        timed("worker.restart = 1"),
        if is_timed { "start valid for 4" } else { "" },
    );
    let network = timed("[network.lock]\ndelay = 1");

    let is_pool = rng.once_in(3);
    let (declaration, start) = if is_pool {
        ("job\n  wait until queued", "queued = yes")
    } else {
        ("job, stopped\n  wait 1", "start job\n  job-works = yes")
    };
    let join = match rng.below(if is_pool { 2 } else { 3 }) {
        0 if !job_timer.is_empty() => "hold while valid\n  job-works = yes\n  job-is-timed = yes",
        0 => "hold\n  job-works = yes",
        1 => "under\n  job-works = yes",
        _ => "",
    };
    let job_end = rng.one(&["", "", "drop\n  wait 2", "drop\n  lock.release"]);
    let before_release = rng.one(&["", STOP_JOB, STOP_JOB, "wait until job is stopped"]);
    let stops = [STOP_MAIN, STOP_JOB, "stop valid"]
        .map(|it| rng.one(&[it, it, ""]))
        .join("\n  ");
    let other = match rng.below(4) {
        0 => format!("on notice yield\n  {stops}\n  drop\n  send lock.release"),
        1 => format!(
            "thread limit, background\n  wait 3\n  {GAP}\n  {stops}\n  drop\n  lock.release"
        ),
        _ => String::new(),
    };
    let (preempt, budget) = if other.starts_with("on") {
        (
            "fault preempt when owner is not nobody\n  notify owner of yield",
            "lock.preempt = 1",
        )
    } else {
        ("", "")
    };
    let (main_time, job_time) = (
        1 + rng.below(2),
        1 + rng.below(if is_timed { 6 } else { 2 }),
    );
    let pace = if is_timed { "" } else { "pace = 'any'" };
    let main_is_valid = if main_timer.is_empty() {
        ""
    } else {
        " and c.valid is running"
    };
    format!(
        "name = 'work'
[service.lock]
code = '''
state
  owner: grant
operation acquire
  refuse unless owner is nobody
  owner = caller{lease}
operation release
  if owner is caller
    owner = nobody
operation ping
  return
{preempt}
'''
[client.worker]
copies = 2
{pace}
code = '''
state
  valid: timer
  queued: yes/no
  main-works: yes/no
  job-works: yes/no
  job-is-timed: yes/no
thread main
  want
  retry lock.acquire
  stop valid
  {start_timer}
  hold{main_timer}
  main-works = yes
  job-is-timed = queued
  {GAP}
  {start}
  wait {main_time}
  {GAP}
  {before_release}
  main-works = no
  drop
  lock.release
  queued = no
thread {declaration}
  {join}
  wait {job_time}
  {GAP}
  job-works = no
  {job_end}
{other}
'''
[adversary]
{budget}
{fault}
{network}
[property.exclusive]
always = '(count c in worker: (c holds) or (c.main-works{main_is_valid}) or (c.job-works and (not c.job-is-timed or c.valid is running))) <= 1'
"
    )
}
