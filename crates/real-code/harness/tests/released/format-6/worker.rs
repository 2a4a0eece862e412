//! A worker for `fencepost test`. Replace the lock with your own.

mod fencepost_job;

use std::hash::{BuildHasher, RandomState};
use std::time::Instant;

use fencepost_job::{Job, Result, call_redis};

const RELEASE: &str = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

fn main() -> Result<()> {
    let job = Job::new()?;
    job.taken_if(|_| false); // Whether an error of your library says that the lock is taken.
    let (port, lease) = (job.ports[0], job.lease.as_millis().to_string());
    job.serve(|| {
        let owner = format!("{:x}", RandomState::new().hash_one("owner"));
        let asked = Instant::now();
        if call_redis(port, &["SET", "job", &owner, "NX", "PX", &lease])? != "OK" {
            return Ok(());
        }
        // If your library renews the lock, give no deadline, and let it call job.stop() when the lock is lost.
        let result = job.run(Some(asked + job.lease * 9 / 10), None);
        call_redis(port, &["EVAL", RELEASE, "1", "job", &owner])?;
        result
    })
}
