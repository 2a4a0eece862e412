//! Generates the manual's reference of commands and options from the definition of the command line.

use std::fs;

use clap::Command;

const PAGE: &str = "docs/reference/commands.md";

/// The line that ends the page's introduction. Everything after this line is generated.
const MARKER: &str =
    "<!-- tests/cli/command_reference.rs generates the rest of this page from the help texts. -->";

/// Returns the section with a command's `--help`. The width is fixed, so that the page does not depend on the terminal.
fn section(title: &str, command: &Command) -> String {
    let help = command.clone().term_width(100).render_long_help();
    let help = help.to_string();
    let lines = Vec::from_iter(help.trim_end().lines().map(str::trim_end));
    format!("\n## `{title}`\n\n```text\n{}\n```\n", lines.join("\n"))
}

/// Returns a table of all commands, followed by a section for the program and for each command.
fn reference() -> String {
    let mut program = fencepost::command_line_definition().disable_help_subcommand(true);
    program.build();
    let mut table = String::from("\n| Command | Purpose |\n|---|---|\n");
    let mut sections = section("fencepost", &program);
    for command in program.get_subcommands() {
        let (name, about) = (command.get_name(), command.get_about().unwrap());
        table += &format!("| [`{name}`](#fencepost-{name}) | {about} |\n");
        sections += &section(&format!("fencepost {name}"), command);
    }
    table + &sections
}

#[test]
fn the_reference_of_commands_is_current() {
    let found = fs::read_to_string(PAGE).unwrap();
    let (introduction, _) = found.split_once(MARKER).unwrap();
    let expected = format!("{introduction}{MARKER}\n{}", reference());
    let updates = std::env::var("INSTA_UPDATE").is_ok_and(|it| it == "always");
    if updates && found != expected {
        fs::write(PAGE, expected).unwrap();
    } else {
        assert_eq!(
            found, expected,
            "{PAGE} differs from the help texts; INSTA_UPDATE=always rewrites it"
        );
    }
}
