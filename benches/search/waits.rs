//! Ordinary questions with real delays, three clients or long leases, as the commands that users type.

use crate::command::Fallible;
use crate::figures::rounded;
use crate::{Options, table};

const DELAYS: &str = r#"--set network.delay=["1ms","50ms"]"#;
const PAUSE_AND_DRIFT: &str =
    r#"--set adversary.pauses={count=1,length="8s"} --set clock.drift=1%"#;

pub(crate) fn print(options: &Options) -> Fallible<()> {
    let with_delays = [
        format!(
            "etcd-mutex --variant defaults --set fence=is-owner {DELAYS} {PAUSE_AND_DRIFT} --property lost-update"
        ),
        format!("consul --storage sql --fencing cas {DELAYS} --property lost-update"),
        format!("chubby --variant defaults --clients 3 {DELAYS} --property lost-update"),
        format!("kubernetes-lease --variant defaults --clients 3 {DELAYS} --property lost-update"),
    ];
    let others = [
        "etcd-mutex --variant pauses-is-owner --clients 3",
        "etcd-mutex --variant pauses-is-owner --try-faults",
        "redlock --variant sql-fence --clients any",
        "etcd-mutex --storage sql --clients 3",
        "redlock --variant defaults --clients 3",
        "redlock --variant as-specified --clients 3",
        "redlock --storage sql --set redis.servers=5",
        "redis-single --storage sql --clients 3",
    ];
    time(
        options,
        with_delays.into_iter().chain(others.map(str::to_owned)),
    )
}

pub(crate) fn long_leases(options: &Options) -> Fallible<()> {
    let models = [
        "redis-single --variant as-documented --set ttl=120",
        "redis-single --variant as-documented --set ttl=12000",
        "redis-single --variant as-documented --set ttl=60 --clients 3",
        "redlock --variant as-specified --set ttl=60",
    ];
    time(
        options,
        models.map(|model| format!("{model} --property belief-overlap")),
    )
}

fn time(options: &Options, models: impl IntoIterator<Item = String>) -> Fallible<()> {
    table::print(&["Time (s)", "Peak MB"], &options.select(models), |model| {
        let line = format!("check {model} --threads 1 --timeout {}", options.timeout);
        let run = options.fencepost.run(&line)?;
        let time = if run.seconds >= options.timeout.into() {
            format!("over {}", options.timeout)
        } else {
            rounded(run.seconds)
        };
        Ok((format!("{time} | {:.0}", run.megabytes()), ()))
    })?;
    Ok(())
}
