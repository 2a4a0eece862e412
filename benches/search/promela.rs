//! Both tools as their users run them: each on a model in its own language, with its reductions.

use crate::Options;
use crate::command::Fallible;
use crate::figures::{count, median, rounded};
use crate::spin::Verifier;
use crate::table;

/// The arguments of `check`, and the setting that matches `DEFECT` in the Promela of that name.
const MODELS: [(&str, &str); 6] = [
    (
        "lamport-mutex --variant as-published --set processes=3",
        "break-ties=false",
    ),
    (
        "filter-lock --variant as-published --set processes=4",
        "wait-for-equals=false",
    ),
    (
        "mcs-lock --variant as-published --set processes=4",
        "atomic-swap=false",
    ),
    (
        "redis-single --variant as-documented --set ttl=120 --property belief-overlap",
        "validity-check=false",
    ),
    (
        "chubby --variant pauses --set lease=16 --clients 3 --property belief-overlap",
        "quiesce=false",
    ),
    (
        "chubby --variant pauses --set lease=64 --clients 3 --property belief-overlap",
        "quiesce=false",
    ),
];

pub(crate) fn against_spin(options: &Options) -> Fallible<()> {
    let columns = [
        "States",
        "SPIN: states",
        "Time (s)",
        "SPIN: time",
        "SPIN's compilation (s)",
    ];
    table::print(
        &columns,
        &options.select(MODELS.map(|(model, _)| model)),
        |model| {
            let known = MODELS.iter().find(|(known, _)| *known == model);
            let (_, defect) = known.ok_or("there is no Promela for this model")?;
            let name = model.split(' ').next().unwrap_or_default();
            let text = std::fs::read_to_string(format!("benches/search/promela/{name}.pml"))?;
            let lease = model
                .split(' ')
                .find_map(|word| word.strip_prefix("lease="));
            let text =
                lease.map_or_else(String::new, |ticks| format!("#define LEASE {ticks}\n")) + &text;
            let check = |more: &str| {
                options
                    .fencepost
                    .run(&format!("check {model} --threads 1 {more}"))
            };

            let broken = Verifier::of_promela(&format!("#define DEFECT\n{text}"));
            if !broken.is_err_and(|error| error.to_string().contains("assertion violated"))
                || check(&format!("--set {defect} --trace-format json"))?.exit_code != 1
            {
                return Err("a tool has missed the seeded defect".into());
            }
            let verifier = Verifier::of_promela(&text)?;
            let rounds = options.repeat(|| Ok((check("--format json")?, verifier.search()?)))?;
            let (own, (spin, states)) = &rounds[0];
            if own.exit_code != 0 || !spin.output.contains("errors: 0") {
                return Err("a tool has not proved the property".into());
            }
            let cells = format!(
                "{} | {} | {} | {} | {}",
                count(
                    own.json()?["runs"][0]["states"]
                        .as_u64()
                        .ok_or("no state count")?
                ),
                count(*states),
                rounded(median(&rounds, |(own, _)| own.seconds)),
                rounded(median(&rounds, |(own, (spin, _))| spin.seconds / own.seconds)),
                rounded(verifier.compilation.as_secs_f64()),
            );
            Ok((cells, ()))
        },
    )?;
    Ok(())
}
