//! The proofs of the catalogue's fixes, with two, three and any number of clients.

use serde_json::Value;

use crate::command::Fallible;
use crate::figures::rounded;
use crate::{Options, table};

struct Fix {
    /// The model and the variant.
    name: String,
    /// The arguments of `check`.
    arguments: String,
    /// Whether the catalogue claims it for any number of clients.
    has_any_clients: bool,
}

pub(crate) fn fixes(options: &Options) -> Fallible<()> {
    let fixes = catalogue_fixes()?;
    let names = options.select(fixes.iter().map(|fix| &fix.name));
    let columns = [
        "2 clients (s)",
        "3 clients (s)",
        "Any number (s)",
        "Peak MB",
    ];
    table::print(&columns, &names, |name| {
        let fix = fixes.iter().find(|fix| fix.name == name);
        let fix = fix.ok_or("this is not a fix of the catalogue")?;
        let (mut cells, mut megabytes) = (Vec::new(), 0.0);
        for clients in ["2", "3", "any"] {
            if clients == "any" && !fix.has_any_clients {
                cells.push(String::new());
                continue;
            }
            let line = format!(
                "check {} --clients {clients} --threads 2 --timeout {} --format json",
                fix.arguments, options.timeout
            );
            let run = options.fencepost.run(&line)?;
            let report = &run.json()?["runs"][0];
            cells.push(match report["properties"][0]["verdict"].as_str() {
                Some("proved" | "proved within bounds") => rounded(run.seconds),
                Some("unknown") if run.seconds >= options.timeout.into() => {
                    format!("over {}", options.timeout)
                }
                _ => return Err(format!("`{line}` does not prove the fix").into()),
            });
            megabytes = run.megabytes().max(megabytes);
        }
        Ok((format!("{} | {megabytes:.0}", cells.join(" | ")), ()))
    })?;
    Ok(())
}

/// A fix that needs slow clients for any number has them for every number.
fn catalogue_fixes() -> Fallible<Vec<Fix>> {
    let systems: Vec<Value> = serde_json::from_str(include_str!("../../models/comparison.json"))?;
    let mut fixes = Vec::new();
    for system in &systems {
        let model = system["model"].as_str().ok_or("no model")?;
        for fix in system["fixes"].as_array().into_iter().flatten() {
            let variant = fix["variant"].as_str().ok_or("no variant")?;
            let property = fix["property"].as_str().unwrap_or("lost-update");
            let name = format!("{model} --variant {variant}");
            let mut arguments = format!("{name} --property {property}");
            let lists = [&fix["set"], &fix["any_clients"]].map(Value::as_array);
            for setting in lists.into_iter().flatten().flatten() {
                arguments += &format!(" --set {}", setting.as_str().ok_or("no setting")?);
            }
            fixes.push(Fix {
                name,
                arguments,
                has_any_clients: fix["any_clients"].is_array(),
            });
        }
    }
    Ok(fixes)
}
