//! Ordinary questions with real delays or three clients, as the commands that users type.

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
    let models = options.select(with_delays.into_iter().chain(others.map(str::to_owned)));
    table::print(&["Time (s)", "Peak MB"], &models, |model| {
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
