//! The tables that compare the times of two searches.

use crate::check::{Check, with_safety};
use crate::command::{Fallible, Run};
use crate::figures::{count, median, rounded};
use crate::spin::Verifier;
use crate::table::{self, range};
use crate::{Options, models};

pub(crate) fn against_spin(options: &Options, models: &[&str]) -> Fallible<()> {
    let columns = [
        "States",
        "Time (s)",
        "SPIN: time",
        "SPIN: memory",
        "SPIN's compilation (s)",
    ];
    let ratios = table::print(&columns, &options.select(models.iter().copied()), |model| {
        // In lockstep, both make one search of the same states. The algorithms have any pace.
        let is_lock_service = !model.contains("--property");
        let pace = if is_lock_service {
            " --set client.*.pace=lockstep"
        } else {
            ""
        };
        let model = &format!("{model}{pace}");
        let check = || Check::safety(&options.fencepost, model, 1);
        let states = check()?.states;
        let verifier = Verifier::build(&options.fencepost, model, states)?;
        let rounds = options.repeat(|| {
            let (own, (spin, found)) = (check()?, verifier.search()?);
            own.compare_states("SPIN", found)?;
            Ok((own.run, spin))
        })?;
        let ratio = median(&rounds, |(own, spin)| spin.seconds / own.seconds);
        let cells = format!(
            "{} | {} | {ratio:.1} | {:.0} | {:.0}",
            count(states),
            rounded(median(&rounds, |(own, _)| own.seconds)),
            median(&rounds, |(own, spin)| spin.bytes / own.bytes),
            verifier.compilation.as_secs_f64(),
        );
        Ok((cells, ratio))
    })?;
    let mean = ratios.iter().map(|it| it.ln()).sum::<f64>() / ratios.len() as f64;
    println!(
        "\nSPIN takes {:.1} times as long in the geometric mean, and at least {:.1} times.",
        mean.exp(),
        range(&ratios).0
    );
    Ok(())
}

/// Two independent searches side by side show what the second core can add.
pub(crate) fn two_threads(options: &Options) -> Fallible<()> {
    let columns = [
        "States",
        "1 thread (s)",
        "2 threads: speed",
        "2 searches: throughput",
        "2 threads / 2 searches",
    ];
    let fencepost = &options.fencepost;
    let shares = table::print(&columns, &options.select(models::THREADS), |model| {
        let search = || Check::command(fencepost, &with_safety(model), 1);
        let rounds = options.repeat(|| {
            let one = Check::of(&mut [search()])?;
            let two = Check::safety(fencepost, model, 2)?;
            one.compare_states("two threads", two.states)?;
            let pair = Run::of(&mut [search(), search()])?;
            let speed = one.run.seconds / two.run.seconds;
            let throughput = 2.0 * one.run.seconds / pair.seconds;
            Ok((one, speed, throughput))
        })?;
        let share = median(&rounds, |(_, speed, throughput)| 100.0 * speed / throughput);
        let cells = format!(
            "{} | {} | {:.2} | {:.2} | {share:.0}%",
            count(rounds[0].0.states),
            rounded(median(&rounds, |(one, ..)| one.run.seconds)),
            median(&rounds, |(_, speed, _)| *speed),
            median(&rounds, |(.., throughput)| *throughput),
        );
        Ok((cells, share))
    })?;
    let (least, most) = range(&shares);
    println!("\nTwo threads reach {least:.0}% to {most:.0}% of two independent searches.");
    Ok(())
}

pub(crate) fn all_properties(options: &Options) -> Fallible<()> {
    let columns = [
        "States, safety",
        "States, all",
        "Time, all (s)",
        "Ratio of time per state",
    ];
    let (fencepost, models) = (&options.fencepost, options.select(models::ALL_PROPERTIES));
    let ratios = table::print(&columns, &models, |model| {
        let rounds = options.repeat(|| {
            let safety = Check::safety(fencepost, model, 1)?;
            Ok((safety, Check::new(fencepost, model, 1)?))
        })?;
        let ratio = median(&rounds, |(safety, all)| {
            all.seconds_per_state() / safety.seconds_per_state()
        });
        let cells = format!(
            "{} | {} | {} | {ratio:.1}",
            count(rounds[0].0.states),
            count(rounds[0].1.states),
            rounded(median(&rounds, |(_, all)| all.run.seconds)),
        );
        Ok((cells, ratio))
    })?;
    let (least, most) = range(&ratios);
    println!("\nAll properties take {least:.1} to {most:.1} times as long per state as safety.");
    Ok(())
}
