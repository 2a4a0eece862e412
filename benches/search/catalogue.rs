//! The tables that cover the catalogue's systems, with reductions and on two threads.

use std::collections::HashMap;
use std::io::{BufRead, BufReader};
use std::process::Stdio;
use std::time::Instant;

use fencepost_semantics::property::Property;
use serde_json::Value;

use crate::Options;
use crate::command::{Fallible, Fencepost};
use crate::figures::{count, rounded};
use crate::table;

/// The models of a subdirectory, such as `models/cases`, share a row.
pub(crate) fn systems(options: &Options) -> Fallible<()> {
    let entries = entries(&options.fencepost)?;
    let row_of = |entry: &Value| {
        let path = entry["path"].as_str().unwrap_or_default();
        let rest = path.trim_start_matches("models/").trim_end_matches(".toml");
        rest.split_inclusive('/').next().unwrap_or(rest).to_owned()
    };
    let mut rows = Vec::from_iter(entries.iter().map(row_of));
    rows.dedup();
    let columns = ["Variants", "Time (s)", "Peak MB"];
    let times = table::print(&columns, &options.select(rows), |row| {
        let (mut variants, mut seconds, mut megabytes) = (0, 0.0, 0.0);
        for entry in entries.iter().filter(|entry| row_of(entry) == row) {
            let name = entry["name"].as_str().ok_or("no name")?;
            let run = options
                .fencepost
                .run(&format!("check {name} --threads 2"))?;
            if run.exit_code != 0 {
                return Err(format!("{name} exits with {}", run.exit_code).into());
            }
            variants += entry["variants"].as_array().ok_or("no variants")?.len();
            seconds += run.seconds;
            megabytes = run.megabytes().max(megabytes);
        }
        if variants == 0 {
            return Err("this is not in the catalogue".into());
        }
        let cells = format!("{variants} | {} | {megabytes:.0}", rounded(seconds));
        Ok((cells, seconds))
    })?;
    println!("\nAll together take {} s.", rounded(times.iter().sum()));
    Ok(())
}

/// For each storage, the check that fails without a rule, and one that passes with a rule.
pub(crate) fn storage(options: &Options) -> Fallible<()> {
    let catalogue = fencepost_catalogue::entries().iter();
    let files = catalogue.filter_map(|(name, text)| fencepost_catalogue::parse(name, text).ok());
    let locks = files
        .filter(fencepost_loader::ModelFile::takes_storage)
        .map(|file| file.name);
    let columns = [
        "`sql`, until the timeline (s)",
        "`sql` (s)",
        "With `--fencing cas` (s)",
        "`api` (s)",
        "With `--fencing idempotency-key` (s)",
    ];
    let checks = [
        ("sql", 1),
        ("sql --fencing cas", 0),
        ("api", 1),
        ("api --fencing idempotency-key", 0),
    ];
    table::print(&columns, &options.select(locks), |lock| {
        let mut cells = vec![rounded(until_timeline(&options.fencepost, lock)?)];
        for (storage, exit_code) in checks {
            let line = format!("check {lock} --storage {storage} --threads 2");
            let run = options.fencepost.run(&line)?;
            if run.exit_code != exit_code {
                return Err(format!("`{line}` exits with {}", run.exit_code).into());
            }
            cells.push(rounded(run.seconds));
        }
        Ok((cells.join(" | "), ()))
    })?;
    Ok(())
}

/// The seconds until a failing check with an SQL database has printed the step that does the harm.
fn until_timeline(fencepost: &Fencepost, lock: &str) -> Fallible<f64> {
    let mut command = fencepost.command(["check", lock, "--storage", "sql", "--threads", "2"]);
    let begin = Instant::now();
    let mut child = command.stdout(Stdio::piped()).spawn()?;
    let mut lines = BufReader::new(child.stdout.take().ok_or("no output")?).lines();
    let has_harm = lines.any(|line| line.is_ok_and(|line| line.contains("<--")));
    let seconds = begin.elapsed().as_secs_f64();
    child.kill()?;
    child.wait()?;
    has_harm.then_some(seconds).ok_or("no timeline".into())
}

pub(crate) fn three_clients(options: &Options) -> Fallible<()> {
    let (fencepost, timeout) = (&options.fencepost, options.timeout);
    let (mut all, mut expectations) = (Vec::new(), HashMap::new());
    for (system, variants) in variants_by_system(fencepost)? {
        for variant in variants {
            let name = variant["name"].as_str().ok_or("no name")?;
            let model = format!("{system} --variant {name}");
            expectations.insert(model.clone(), variant["expect"].clone());
            all.push(model);
        }
    }
    let mut models = options.select(all);
    // A model that does not load keeps its row, which shows the error.
    models.retain(|it| !probe(fencepost, it).is_ok_and(|it| it["time_unit"].is_string()));
    let columns = ["States", "Time (s)", "Peak MB"];
    let rows = table::print(&columns, &models, |model| {
        let safety = safety_options(&probe(fencepost, model)?)?;
        let run = fencepost.run(&format!(
            "check {model} --clients 3 {safety} --threads 2 --timeout {timeout} --format json"
        ))?;
        let report = &run.json()?["runs"][0];
        let properties = report["properties"].as_array().ok_or("no verdicts")?;
        let is_decided = properties.iter().all(|it| it["verdict"] != "unknown");
        let note = match (is_decided, report["cut_off"].is_null()) {
            (true, _) => "",
            (false, true) => ", unknown",
            (false, false) => ", cut off",
        };
        let states = count(report["states"].as_u64().ok_or("no state count")?);
        let cells = format!(
            "{states}{note} | {} | {:.0}",
            rounded(run.seconds),
            run.megabytes()
        );
        let differences = differences(model, properties, &expectations[model]);
        Ok((cells, (is_decided, differences)))
    })?;
    let finished = rows.iter().filter(|it| it.0).count();
    println!(
        "\n{finished} of {} variants ({:.1}%) are decided within {timeout} s each.",
        rows.len(),
        100.0 * finished as f64 / rows.len() as f64
    );
    println!("\n| Model | Property | Expected | With three clients |\n|---|---|---|---|");
    for line in rows.iter().flat_map(|it| &it.1) {
        println!("{line}");
    }
    Ok(())
}

/// A table row for each verdict that is unknown, or not the one that the variant expects with its own clients.
fn differences(model: &str, properties: &[Value], expect: &Value) -> Vec<String> {
    let row = |property: &Value| {
        let (name, verdict) = (property["name"].as_str()?, property["verdict"].as_str()?);
        let expected = expect[name].as_str().unwrap_or("nothing");
        (verdict == "unknown" || verdict != expected)
            .then(|| format!("| `{model}` | `{name}` | {expected} | {verdict} |"))
    };
    properties.iter().filter_map(row).collect()
}

/// The catalogue of the measured executable.
fn entries(fencepost: &Fencepost) -> Fallible<Vec<Value>> {
    let catalogue = fencepost.run("models --format json")?.json()?;
    Ok(catalogue["models"].as_array().ok_or("no models")?.clone())
}

/// Its systems, without the study guide.
fn variants_by_system(fencepost: &Fencepost) -> Fallible<Vec<(String, Vec<Value>)>> {
    let mut systems = Vec::new();
    for model in entries(fencepost)? {
        let name = model["name"].as_str().ok_or("no name")?;
        if model["path"] == format!("models/{name}.toml") && name != "study-guide" {
            let variants = model["variants"].as_array().into_iter().flatten();
            systems.push((name.to_owned(), variants.cloned().collect()));
        }
    }
    Ok(systems)
}

/// The report of a check that stops at once. It lists the properties that apply, and has a unit if the model is timed.
fn probe(fencepost: &Fencepost, model: &str) -> Fallible<Value> {
    let line = format!("check {model} --clients 3 --threads 1 --max-states 1 --format json");
    Ok(fencepost.run(&line)?.json()?["runs"][0].take())
}

/// The options that select a report's built-in safety properties.
fn safety_options(report: &Value) -> Fallible<String> {
    let properties = report["properties"].as_array().into_iter().flatten();
    let options: Vec<_> = properties
        .filter_map(|it| Property::from_name(it["name"].as_str()?))
        .filter(|it| !it.is_about_loops() && !it.is_note())
        .map(|it| format!("--property {}", it.name()))
        .collect();
    if options.is_empty() {
        return Err("no built-in safety property applies".into());
    }
    Ok(options.join(" "))
}
