//! The cost of the symbolic attempt where it gives up, and a model that needs it.

use crate::check::Check;
use crate::command::Fallible;
use crate::figures::{count, median, rounded};
use crate::{Options, table};

const ABANDONED: [&str; 2] = [
    "redis-failover --variant wait-for-all --clients 3 --property lost-update",
    "redlock --variant as-specified --set adversary.pauses=none --set twice=true \
     --set network.redis.delay=[1,2] --set redis.servers=5 --property double-grant",
];

/// Too large for the explicit search.
const PROVED: &str =
    "hdfs-qjm --variant as-documented --set network.delay=[1,2] --property lost-update";

pub(crate) fn against_explicit(options: &Options) -> Fallible<()> {
    let models = options.select(ABANDONED.into_iter().chain([PROVED]));
    table::print(
        &["States", "Time (s)", "Time / explicit search"],
        &models,
        |model| {
            let check = |more: &str| {
                let line = format!("check {model} --threads 1 --format json {more}");
                Check::of(&mut [options.fencepost.command(line.split_whitespace())])
            };
            let rounds = options.repeat(|| {
                // Any limit on states disables the attempt.
                let explicit = (model != PROVED).then(|| check("--max-states 4000000000"));
                Ok((check("")?, explicit.transpose()?))
            })?;
            let ratios = rounds
                .iter()
                .map(|it| Some(it.0.run.seconds / it.1.as_ref()?.run.seconds));
            let ratios: Option<Vec<_>> = ratios.collect();
            let ratio = ratios.map(|all| format!("{:.2}", median(&all, |it| *it)));
            let states = count(rounds[0].0.states);
            let seconds = rounded(median(&rounds, |(both, _)| both.run.seconds));
            Ok((
                format!("{states} | {seconds} | {}", ratio.unwrap_or_default()),
                (),
            ))
        },
    )
    .map(drop)
}
