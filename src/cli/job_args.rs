//! The option `--job`.

use clap::Args;
use fencepost_loader::{DEFAULT_MODEL, Override, jobs};

#[derive(Args)]
pub(super) struct JobArgs {
    /// A job as its trigger and steps, such as 'on request: lock; read row; write row; unlock' (repeatable)
    ///
    /// The triggers are `on request`, `on message` and `on schedule [with retry]`. The steps are
    /// [try] lock [KEY | per message | per request] [in database], unlock [KEY],
    /// read [pending] ROWS [from replica | with token], write ROWS [if unchanged | with token],
    /// set ROWS, insert ROWS, increment ROWS, decrement ROWS, delete ROWS, ensure ROWS, commit,
    /// skip if done, mark done, claim, call NAME [with key | at least once | at most once],
    /// fill cache [with ttl] and delete cache. ROWS can end with `per message`, `per request` or
    /// `in STORE`. `and` joins steps into one transaction.
    ///
    /// A job passes if every execution ends as if each request, message or scheduled run had run exactly once, one after another.
    ///
    /// The jobs run under an ideal lock. If MODEL names a real one, the report adds which faults lose it.
    #[arg(long, value_name = "LINE", conflicts_with_all = ["storage", "fencing"])]
    job: Vec<String>,
}

impl JobArgs {
    /// The model of a command that names none.
    pub(super) fn default_model(&self) -> &'static str {
        if self.job.is_empty() {
            DEFAULT_MODEL
        } else {
            jobs::IDEAL_LOCK
        }
    }

    /// The jobs, and then the other overrides.
    pub(super) fn before(&self, others: Vec<Override>) -> Vec<Override> {
        let own = (!self.job.is_empty()).then(|| jobs::option(&self.job));
        own.into_iter().chain(others).collect()
    }
}
