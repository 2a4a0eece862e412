//! The Markdown report of a check, for a job summary or a pull request.

use std::fmt::Write as _;

use fencepost_check::{CheckResult, Conclusion};
use fencepost_trace::escape::printable;

use super::text;
use crate::closing::answer::Answer;
use crate::closing::outcome::VariantOutcome;
use crate::closing::{configuration, omissions, pass, verdict, warning};
use crate::tables::fault_table::{TITLES, Table};
use crate::tables::harm_table::HarmTable;
use crate::tables::variant_table;
use crate::{Replayed, ReportOptions};

/// The answers, the closing block, the warnings, and for each model its verdicts and what does not pass.
pub fn report(checks: &[CheckResult], options: &ReportOptions) -> String {
    let block = match checks {
        [only] if !only.plan.checks_expectations() => {
            configuration::of_configuration(only, &options.invocation, false).text(false, true)
        }
        _ => text::summary(checks, options, false),
    };
    let models = || checks.chunk_by(|one, next| one.plan.origin == next.plan.origin);
    let passes = checks.iter().all(|it| it.conclusion() == Conclusion::Holds);
    let answered = models().filter(|it| passes && it[0].plan.checks_expectations());
    let mut page = String::from_iter(answered.map(|it| answer(it, it.len() == checks.len())))
        + &code_block(block.trim_start());
    for (_, omission) in omissions::distinct(checks) {
        let _ = write!(page, "\n{}", code_block(&omission.render(false)));
    }
    for (row, message) in checks.iter().flat_map(pass::notices) {
        let name = escaped(&row.plan.configuration_name());
        let _ = writeln!(page, "\n**Notice** for {name}: {}", prose(&message));
    }
    let warnings = warning::distinct(checks);
    if !warnings.is_empty() {
        page += "\n### Warnings\n\n";
    }
    for (_, warning) in warnings {
        let _ = writeln!(page, "- At {}.", prose(&warning::located(warning)));
    }
    for model in models() {
        page += &verdicts(model);
        let tables = model
            .iter()
            .filter_map(|it| Table::of(it, &options.invocation));
        page.extend(tables.map(|it| tried_faults(&it)));
        let tables = model.iter().filter_map(configuration::table);
        page.extend(tables.map(|table| harm_table(&table)));
        page.extend(model.iter().map(|it| problems(it, options)));
    }
    page
}

fn answer(model: &[CheckResult], is_only_model: bool) -> String {
    let answer = Answer::new(&Vec::from_iter(model), is_only_model);
    let headline = escaped(&format!("{}: {}", model[0].plan.name, answer.headline));
    let details = String::from_iter(answer.details().map(|it| prose(it) + "\n\n"));
    format!("**{headline}**\n\n{details}")
}

/// Indented, because no text can end such a block, as it could a fenced one.
pub fn code_block(text: &str) -> String {
    let lines = text.lines().map(|it| format!("    {}", printable(it)));
    lines.map(|it| it.trim_end().to_owned() + "\n").collect()
}

fn verdicts(model: &[CheckResult]) -> String {
    let plan = &model[0].plan;
    let mut table = format!(
        "\n### {}\n\n| Variant | Answer | Result | Verdicts |\n|---|---|---|---|\n",
        escaped(&format!("{} ({})", plan.name, plan.origin))
    );
    for check in model {
        let groups = verdict::names_by(check, |row| match row.vacuity() {
            Some(_) => Some("vacuous"),
            None if row.is_tolerated() => Some(row.label()),
            None => Some(row.predicate()),
        });
        let _ = writeln!(
            table,
            "| {} | {} | {} | {} |",
            escaped(&variant_table::name(check)),
            escaped(&VariantOutcome::of(check).text),
            text::result_word(check),
            Vec::from_iter(groups.iter().map(|it| escaped(it))).join("<br>")
        );
    }
    table
}

fn tried_faults(faults: &Table<'_>) -> String {
    let mut text = format!("\n{}\n", escaped(&faults.heading));
    if !faults.rows.is_empty() {
        let mut lines = vec![TITLES.map(String::from).to_vec()];
        lines.extend(faults.rows.iter().map(|row| row.cells().to_vec()));
        text += &table(&lines);
    }
    text
}

fn harm_table(harms: &HarmTable) -> String {
    let paragraph = |text: &Option<String>| {
        String::from_iter(text.iter().map(|text| format!("\n{}\n", prose(text))))
    };
    paragraph(&harms.assumptions) + &table(&harms.lines()) + &paragraph(&harms.hint)
}

/// The first line has the headings.
fn table(lines: &[Vec<impl AsRef<str>>]) -> String {
    let mut rows = Vec::from_iter(lines.iter().map(|line| {
        let cells = Vec::from_iter(line.iter().map(|cell| escaped(cell.as_ref())));
        format!("| {} |\n", cells.join(" | "))
    }));
    rows.insert(1, "|---".repeat(lines[0].len()) + "|\n");
    format!("\n{}", rows.concat())
}

/// Each verdict that does not pass with its cause, and a diagram of the first counterexample.
fn problems(check: &CheckResult, options: &ReportOptions) -> String {
    let mut text = String::new();
    if let Some(error) = check.model_error() {
        let _ = write!(text, "\n{}", code_block(&error.render(false)));
    }
    if let Some(message) = check.empty_check() {
        let _ = writeln!(text, "\nError: {}.", prose(message));
    }
    let mut has_diagram = false;
    let rows = check
        .rows_by_weight()
        .filter(|it| !verdict::is_among_stopped(check, it));
    for row in rows.filter(|it| it.status.conclusion() != Conclusion::Holds) {
        let block = configuration::of_property(check, row, &options.invocation);
        let _ = writeln!(text, "\n**{}**", prose(&block.result));
        for (label, items) in [
            ("Cause", &block.cause),
            ("Fix", &block.fix),
            ("Needs", &block.needs),
            ("Or", &block.questions),
        ] {
            text.extend(items.iter().map(|it| format!("\n{label}: {}\n", prose(it))));
        }
        let _ = write!(text, "\n{}", code_block(&block.next.join("\n")));
        if !has_diagram && let Some(case) = Replayed::of(check, row) {
            has_diagram = true;
            let diagram = case.mermaid();
            let _ = write!(text, "\n```mermaid\n{diagram}```\n");
        }
    }
    if text.is_empty() {
        return text;
    }
    format!(
        "\n#### {}\n{text}",
        escaped(&check.plan.configuration_name())
    )
}

/// As [`escaped`], but quoted code stays code, if its backticks are in simple pairs. Not for a table.
fn prose(text: &str) -> String {
    if text.contains("``") || text.matches('`').count() % 2 == 1 {
        return escaped(text);
    }
    let parts = text
        .split('`')
        .zip([escaped, printable].into_iter().cycle());
    Vec::from_iter(parts.map(|(part, escape)| escape(part))).join("`")
}

/// For the middle of a line.
fn escaped(text: &str) -> String {
    let mut escaped = String::new();
    for character in printable(text).chars() {
        if r"\`*_[]<>&|~$#".contains(character) {
            escaped.push('\\');
        }
        escaped.push(character);
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::prose;

    #[test]
    fn only_paired_backticks_stay_markup() {
        assert_eq!(prose("a < `b < c`"), r"a \< `b < c`");
        assert_eq!(prose("`<b>"), r"\`\<b\>");
        assert_eq!(prose("`<b>```"), r"\`\<b\>\`\`\`");
    }
}
