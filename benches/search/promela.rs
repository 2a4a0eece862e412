//! Both tools as their users run them: each on a model in its own language, with its reductions.

use crate::Options;
use crate::command::Fallible;
use crate::figures::{count, median, rounded};
use crate::spin::Verifier;
use crate::table;

struct Comparison {
    name: &'static str,
    /// The arguments of `check`. The first also names the Promela file.
    arguments: &'static str,
    /// `SIZE` in the Promela.
    size: u16,
    /// The setting that matches `DEFECT` in the Promela.
    defect: &'static str,
}

/// SPIN searches each of the first three for over a second. The next two keep four processes, because MCS with five takes it gigabytes.
const COMPARISONS: [Comparison; 6] = [
    Comparison {
        name: "Lock on one Redis, 2 clients, lease of 240 ticks",
        arguments: "redis-single --variant as-documented --set ttl=240 --property belief-overlap",
        size: 240,
        defect: "validity-check=false",
    },
    Comparison {
        name: "Chubby, 3 clients, lease of 600 ticks",
        arguments: "chubby --variant pauses --set lease=600 --clients 3 --property belief-overlap",
        size: 600,
        defect: "quiesce=false",
    },
    Comparison {
        name: "Lamport's distributed mutex, 3 processes, clocks up to 7",
        arguments: "lamport-mutex --variant as-published --set processes=3 --set max-clock=7",
        size: 7,
        defect: "break-ties=false",
    },
    Comparison {
        name: "Filter lock, 4 processes",
        arguments: "filter-lock --variant as-published --set processes=4",
        size: 4,
        defect: "wait-for-equals=false",
    },
    Comparison {
        name: "MCS queue lock, 4 processes",
        arguments: "mcs-lock --variant as-published --set processes=4",
        size: 4,
        defect: "atomic-swap=false",
    },
    Comparison {
        name: "Start-up: Chubby, 3 clients, lease of 16 ticks",
        arguments: "chubby --variant pauses --set lease=16 --clients 3 --property belief-overlap",
        size: 16,
        defect: "quiesce=false",
    },
];

fn comparison(model: &str) -> Option<&'static Comparison> {
    COMPARISONS.iter().find(|known| known.arguments == model)
}

pub(crate) fn against_spin(options: &Options) -> Fallible<()> {
    let columns = [
        "States",
        "SPIN's states",
        "Time (s)",
        "SPIN's search (s)",
        "SPIN / ours",
        "SPIN's compilation (s)",
    ];
    table::print_named(
        &columns,
        &options.select(COMPARISONS.map(|known| known.arguments)),
        |model| {
            comparison(model)
                .map_or(model, |known| known.name)
                .to_owned()
        },
        |model| {
            let known = comparison(model).ok_or("there is no Promela for this model")?;
            let defect = known.defect;
            let name = model.split(' ').next().unwrap_or_default();
            let text = std::fs::read_to_string(format!("benches/search/promela/{name}.pml"))?;
            let text = format!("#define SIZE {}\n{text}", known.size);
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
                "{} | {} | {} | {} | {} | {}",
                count(
                    own.json()?["runs"][0]["states"]
                        .as_u64()
                        .ok_or("no state count")?
                ),
                count(*states),
                rounded(median(&rounds, |(own, _)| own.seconds)),
                rounded(median(&rounds, |(_, (spin, _))| spin.seconds)),
                rounded(median(&rounds, |(own, (spin, _))| spin.seconds / own.seconds)),
                rounded(verifier.compilation.as_secs_f64()),
            );
            Ok((cells, ()))
        },
    )?;
    Ok(())
}
