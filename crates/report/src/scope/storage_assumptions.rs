//! The sentences above the table: what each "safe" assumes of the job, with the keys that change it.

use fencepost_check::{CheckResult, StorageAnswer};
use fencepost_document::duration;
use fencepost_document::wording::counted;
use fencepost_loader::{Storage, StorageWork};

/// `None` if the model has its own code for the work.
pub(crate) fn text(check: &CheckResult) -> Option<String> {
    let (model, answer) = (&check.plan.model, check.storage_answer.as_ref()?);
    let (work, is_timed) = (model.work.as_ref()?, model.program.timing.is_some());
    let works = work.longest.as_deref().map(|time| works(time, is_timed));
    let works = works.map_or_else(String::new, |words| format!(" {words} (`work`),"));
    let order = if work.unlocks_early {
        "after"
    } else {
        "before"
    };
    let (job, retry) = if model.storage == Some(Storage::Api) {
        let job =
            format!("that is not recorded as done{works} calls the service, and records that");
        (job, "an error or a crash")
    } else {
        (
            format!("reads,{works} and commits"),
            "an error, but not after a crash",
        )
    };
    let stopping = work.stopping.as_ref().map_or_else(String::new, |known| {
        let does = if known.stops {
            "stops when its lock is in doubt"
        } else {
            "can go on after losing its lock"
        };
        format!(", and it {does} (`{}`)", known.setting)
    });
    let store = model.program.storage?;
    let instant = if is_timed || model.program.network.delay(store).is_some() {
        ""
    } else {
        " A write takes no time (`storage-delay`)."
    };
    Some(format!(
        "A job {job} {order} it unlocks (`unlock`). It runs again after {retry}{stopping}.{instant}{}",
        key_expiry(work, answer)
    ))
}

fn works(longest: &str, is_timed: bool) -> String {
    let time = match (longest, duration::parse(longest), longest.parse::<u32>()) {
        ("any", ..) => return "works for any time".to_owned(),
        ("0", ..) => return "takes no time to work".to_owned(),
        (_, Ok(nanos), _) => duration::format(nanos),
        (_, _, Ok(count)) => counted(count, if is_timed { "step" } else { "tick" }),
        _ => format!("`{longest}`"),
    };
    format!("works for up to {time}")
}

fn key_expiry(work: &StorageWork, answer: &StorageAnswer) -> &'static str {
    if answer.rule.unwrap_or(&work.rule) == "idempotency-key" {
        " An idempotency key is assumed not to have expired."
    } else {
        ""
    }
}
