//! Words the sentences above the table of a check with `--storage`. They say what each "safe" in the table assumes about the client's
//! job and the faults, and name the keys that change these assumptions.
//!
//! The table has a row for each single fault. Its first column (`as_it_is`) is the result for the configuration as given, and its
//! second column is the result with a suggested *rule*, which is a protection in the database, such as a version column. A
//! proof *without the lock* shows that the rule alone keeps the data safe. A *timed* model uses real durations instead of ticks.

use fencepost_check::{Cell, CheckPlan, Proof, StorageRow};
use fencepost_document::duration;
use fencepost_document::wording::counted;
use fencepost_language::program::Program;
use fencepost_loader::{Model, SingleFault, StorageWork};
use fencepost_trace::capital;

use crate::scope::semantic_rules;

/// What `margin` and `sweep` say of a model with a storage, unless `only-fault` has chosen the rows that count.
pub fn without_table(model: &Model) -> Option<&'static str> {
    (model.storage.is_some() && model.storage_faults.only.is_none()).then_some(
        "This result covers only the configured faults. `check` also tries each single fault, and \
         can fail because of such a fault.",
    )
}

/// `rule` is the rule of the second column. The result is `None` if the model has its own code for the work.
pub(crate) fn text(plan: &CheckPlan, rows: &[StorageRow], rule: Option<&str>) -> Option<String> {
    let model = &plan.model;
    let (work, is_timed) = (model.work.as_ref()?, model.program.timing.is_some());
    let works = work.longest.as_deref().map(|time| works(time, is_timed));
    let works = works.map_or_else(String::new, |words| format!(" {words} (`work`),"));
    let order = if work.unlocks_early {
        "after"
    } else {
        "before"
    };
    let (job, retry) = if model.calls_service() {
        let job = format!(
            "checks that it is not done yet,{works} calls the service, and records the call"
        );
        (job, "an error or a crash")
    } else {
        (
            format!("reads,{works} and commits"),
            "an error, but not after a crash",
        )
    };
    let stopping = work.stopping.as_ref().map_or_else(String::new, |known| {
        let does = if known.stops {
            "stops when it may have lost its lock"
        } else {
            "can continue after losing its lock"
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
        "A job {job} {order} it unlocks (`unlock`). It runs again after {retry}{stopping}.{instant}{}{} For another job, use `--job`.",
        key_expiry(work, rule),
        String::from_iter(
            bounds(plan, rows, rule.is_some()).map(|bound| format!(" {}.", capital(&bound)))
        )
    ))
}

/// The bounds on which a row that passes relies, and that its label leaves out.
fn bounds(plan: &CheckPlan, rows: &[StorageRow], has_rule: bool) -> impl Iterator<Item = String> {
    let model = &plan.model;
    let of_row = |row: &StorageRow| match (row.fault?, row.as_it_is) {
        (_, Cell::Holds(Proof::WithoutLock)) => None,
        (SingleFault::Crash, Cell::Holds(_)) => semantic_rules::slow_start_up(&row.plan.model),
        (SingleFault::CutOff, Cell::Holds(_)) => longest_delay(&row.plan.model.program)
            .map(|time| format!("a message of the lock service is at most {time} late")),
        (SingleFault::Restart, Cell::Holds(_)) => model.storage_faults.restart_bound.clone(),
        (_, Cell::ForgetsNothing) => {
            Some("the lock service is assumed to forget nothing".to_owned())
        }
        _ => None,
    };
    let count = model.program.clients.len();
    let needs_no_lock = rows
        .iter()
        .any(|row| row.as_it_is == Cell::Holds(Proof::WithoutLock));
    let clients = if count > 2 && (needs_no_lock || has_rule) {
        Some("the table's proof of a `--fencing` rule is for 2 clients".to_owned())
    } else {
        (plan.has_any_clients()).then(|| format!("the table is for {}", counted(count, "client")))
    };
    rows.iter().filter_map(of_row).chain(clients)
}

/// Returns the longest delay of the lock's messages, if that delay is bounded.
fn longest_delay(program: &Program) -> Option<String> {
    let services = program.services.keys();
    let of_lock = services.filter(|id| Some(*id) != program.storage);
    let delays = of_lock.filter_map(|id| program.network.delay(id));
    let most = delays
        .filter(|delay| !delay.endless)
        .map(|delay| delay.most)
        .max()?;
    Some(match &program.timing {
        Some(timing) => duration::format(timing.duration(most)),
        None => counted(most, "tick"),
    })
}

/// Words the longest duration of the work, which is the value of the key `work`.
pub(crate) fn works(longest: &str, is_timed: bool) -> String {
    let time = match (longest, duration::parse(longest), longest.parse::<u32>()) {
        ("any", ..) => return "works for any time".to_owned(),
        ("0", ..) => return "takes no time to work".to_owned(),
        (_, Ok(nanos), _) => duration::format(nanos),
        (_, _, Ok(count)) => counted(count, if is_timed { "step" } else { "tick" }),
        _ => format!("`{longest}`"),
    };
    format!("works for up to {time}")
}

fn key_expiry(work: &StorageWork, rule: Option<&str>) -> &'static str {
    if rule.unwrap_or(&work.rule) == "idempotency-key" {
        " An idempotency key is assumed not to have expired."
    } else {
        ""
    }
}
