//! Measures `check --clients any` on the study guide and on the catalogue's claims for any number of clients, and
//! prints a Markdown table.

#![allow(
    clippy::print_stdout,
    reason = "a program that prints its measurements"
)]

mod command;

use serde_json::Value;

use command::{Fallible, Fencepost, Run};

#[derive(clap::Parser)]
struct Options {
    #[command(flatten)]
    fencepost: Fencepost,
}

fn main() -> Fallible<()> {
    let Options { fencepost } = command::options();
    println!("| Model | Variant | Property | Views | Time (s) | Time / 2 clients | Peak MB |");
    println!("|---|---|---|--:|--:|--:|--:|");
    row(&fencepost, "study-guide", "fenced-reads", None, &[])?;
    let systems: Vec<Value> = serde_json::from_str(include_str!("../models/comparison.json"))?;
    for system in &systems {
        let fixes = system["fixes"].as_array().into_iter().flatten();
        for fix in fixes {
            let Some(settings) = fix["any_clients"].as_array() else {
                continue;
            };
            row(
                &fencepost,
                system["model"].as_str().ok_or("no model")?,
                fix["variant"].as_str().ok_or("no variant")?,
                Some(fix["property"].as_str().unwrap_or("lost-update")),
                settings,
            )?;
        }
    }
    Ok(())
}

/// Without a property, all are checked.
fn row(
    fencepost: &Fencepost,
    model: &str,
    variant: &str,
    property: Option<&str>,
    settings: &[Value],
) -> Fallible<()> {
    let run = |clients| {
        let mut command =
            fencepost.command(["check", model, "--variant", variant, "--clients", clients]);
        command.args(["--threads", "1", "--format", "json"]);
        command.args(property.iter().flat_map(|it| ["--property", it]));
        let settings = settings.iter().filter_map(Value::as_str);
        command.args(settings.flat_map(|it| ["--set", it]));
        Run::of(&mut [command])
    };
    let (two, any) = (run("2")?, run("any")?);
    let report = any.json()?;
    if any.exit_code != 0 {
        return Err(format!("{model}, {variant} is not proved for any number of clients").into());
    }
    println!(
        "| `{model}` | `{variant}`{} | {} | {} | {:.1} | {:.0} | {:.0} |",
        if settings.is_empty() {
            ""
        } else {
            ", slow clients"
        },
        property.map_or("all".to_owned(), |it| format!("`{it}`")),
        report["runs"][0]["views"],
        any.seconds,
        any.seconds / two.seconds,
        any.megabytes()
    );
    Ok(())
}
