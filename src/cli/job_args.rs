//! The option `--job`, which describes in one line the code that handles a request, a message or a
//! scheduled run.
//!
//! The jobs reach the loader as an override, like a setting from `--set`.

use clap::Args;
use fencepost_loader::{DEFAULT_MODEL, Override, jobs};

#[derive(Args)]
pub(super) struct JobArgs {
    /// Describe your code as a trigger and its steps, such as 'on request: lock; read row; write row; unlock' (repeatable)
    ///
    /// A job passes if every execution ends as if each request, message or scheduled run had run exactly once, one after
    /// another. Repeat the option for jobs that share a row or a lock.
    ///
    /// The trigger says what starts the job: `on request`, `on message` or `on schedule [with retry]`. A semicolon ends each
    /// step, and `and` joins steps into one transaction. `fencepost explain STEP` shows the code that a step stands for.
    ///
    /// To take and release a lock, use `[try] lock [KEY | per message | per request] [in database]` and `unlock [KEY]`.
    ///
    /// To read and change data, use `read [pending] ROWS [from replica | with token]`, `write ROWS [if unchanged | with
    /// token]`, `set ROWS`, `insert ROWS`, `increment ROWS`, `decrement ROWS`, `delete ROWS`, `ensure ROWS` and `commit`.
    /// ROWS are your own names for rows or tables, and can end with `per message`, `per request` or `in STORE`. `if
    /// unchanged` is optimistic locking with a version column, and `with token` checks a fencing token.
    ///
    /// To keep a deduplication record, use `skip if done` and `mark done`, or `claim`, which does both atomically.
    ///
    /// To call another service, use `call NAME [with key | at least once | at most once]`. `with key` sends an idempotency
    /// key.
    ///
    /// To use a cache, use `fill cache [with ttl]` and `delete cache`.
    ///
    /// The result does not depend on a particular lock service. If MODEL names a real lock, the report also says which
    /// faults make a worker lose that lock.
    #[arg(long, value_name = "LINE", conflicts_with_all = ["storage", "fencing"])]
    job: Vec<String>,
}

impl JobArgs {
    /// The model to use if the command line does not name a model.
    pub(super) fn default_model(&self) -> &'static str {
        if self.job.is_empty() {
            DEFAULT_MODEL
        } else {
            jobs::IDEAL_LOCK
        }
    }

    /// Returns the override for the jobs, followed by the other overrides.
    pub(super) fn before(&self, others: Vec<Override>) -> Vec<Override> {
        let own = (!self.job.is_empty()).then(|| jobs::option(&self.job));
        own.into_iter().chain(others).collect()
    }
}
