//! Promela statements and expressions, and their text.
//!
//! Invariants:
//! - An expression is a string that can be an operand without further parentheses. `0` and `1` are folded.
//! - Text from a model reaches the output only through [`comment`] or as an identifier from `Variables`.

use std::fmt::Display;

pub(crate) type Block = Vec<Stmt>;

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Stmt {
    /// An assignment, condition, assertion or `printf`.
    Simple(String),
    /// Mutually exclusive branches, and the `else` branch.
    If(Vec<(String, Block)>, Block),
    /// A nondeterministic choice among the blocks whose first statement is executable.
    Choice(Vec<Block>),
    While(String, Block),
    Label(usize),
    Goto(usize),
    /// A `d_step`, which SPIN executes deterministically as a single transition.
    DStep(Block),
}

impl Stmt {
    /// Visits this statement and all nested ones, with their nesting depth.
    pub(crate) fn for_each_nested(&self, depth: usize, visit: &mut impl FnMut(&Stmt, usize)) {
        visit(self, depth);
        let mut nested = |block: &Block| {
            block
                .iter()
                .for_each(|it| it.for_each_nested(depth + 1, visit));
        };
        match self {
            Stmt::If(branches, otherwise) => {
                branches.iter().for_each(|(_, block)| nested(block));
                nested(otherwise);
            }
            Stmt::Choice(blocks) => blocks.iter().for_each(nested),
            Stmt::While(_, block) | Stmt::DStep(block) => nested(block),
            Stmt::Simple(_) | Stmt::Label(_) | Stmt::Goto(_) => {}
        }
    }

    pub(crate) fn blocks_mut(&mut self) -> Vec<&mut Block> {
        match self {
            Stmt::If(branches, otherwise) => branches
                .iter_mut()
                .map(|it| &mut it.1)
                .chain([otherwise])
                .collect(),
            Stmt::Choice(blocks) => blocks.iter_mut().collect(),
            Stmt::While(_, block) | Stmt::DStep(block) => vec![block],
            Stmt::Simple(_) | Stmt::Label(_) | Stmt::Goto(_) => Vec::new(),
        }
    }
}

pub(crate) fn set(variable: impl Display, value: impl Display) -> Stmt {
    Stmt::Simple(format!("{variable} = {value}"))
}

pub(crate) fn set_if(condition: &str, variable: &str, value: impl Display) -> Stmt {
    set(variable, ternary(condition, value, variable))
}

pub(crate) fn set_max(variable: &str, value: &str) -> Stmt {
    set_if(&format!("({value} > {variable})"), variable, value)
}

pub(crate) fn clear<'a>(variables: impl IntoIterator<Item = &'a String>) -> Block {
    variables.into_iter().map(|it| set(it, 0)).collect()
}

pub(crate) fn if_else(condition: &str, then: Block, otherwise: Block) -> Block {
    match condition {
        "0" => otherwise,
        _ if condition == "1" || then == otherwise => then,
        _ if then.is_empty() => when(&not(condition), otherwise),
        _ => vec![Stmt::If(vec![(condition.to_owned(), then)], otherwise)],
    }
}

pub(crate) fn when(condition: &str, then: Block) -> Block {
    if_else(condition, then, Vec::new())
}

/// Runs `body` for each `i_` in `start..end`. These loops do not nest.
pub(crate) fn for_range(start: impl Display, end: impl Display, mut body: Block) -> Block {
    body.push(Stmt::Simple("i_++".to_owned()));
    vec![set("i_", start), Stmt::While(format!("(i_ < {end})"), body)]
}

pub(crate) fn assertion(condition: &str, error: &str) -> Stmt {
    Stmt::Simple(format!("assert({condition}) /* {} */", comment(error)))
}

/// Prints a line. Nothing in `text` can leave the format string.
pub(crate) fn print(prefix: &'static str, text: &str) -> Stmt {
    let text = text.replace('"', "'").replace('%', "%%");
    let text = text.replace(|it: char| it.is_control() || matches!(it, '\\' | '?'), " ");
    Stmt::Simple(format!("printf(\"{prefix}: {text}\\n\")"))
}

/// Fails verification because the export cannot represent what follows.
pub(crate) fn unknown(reason: &'static str) -> Block {
    vec![
        print("unknown", reason),
        Stmt::Simple("assert(false)".to_owned()),
    ]
}

pub(crate) fn ternary(condition: &str, then: impl Display, otherwise: impl Display) -> String {
    match condition {
        "1" => then.to_string(),
        "0" => otherwise.to_string(),
        _ => format!("({condition} -> {then} : {otherwise})"),
    }
}

pub(crate) fn not(condition: &str) -> String {
    match condition {
        "0" => "1".to_owned(),
        "1" => "0".to_owned(),
        // `!!` is Promela's sorted send.
        _ if condition.starts_with('!') => format!("!({condition})"),
        _ => format!("!{condition}"),
    }
}

pub(crate) fn all(operands: impl IntoIterator<Item = String>) -> String {
    join(operands, " && ", "1", Some("0"))
}

pub(crate) fn any(operands: impl IntoIterator<Item = String>) -> String {
    join(operands, " || ", "0", Some("1"))
}

pub(crate) fn sum(operands: impl IntoIterator<Item = String>) -> String {
    join(operands, " + ", "0", None)
}

/// Joins operands with an operator. Operands that equal `identity` are left out, and an operand that equals `absorbing` is the
/// result.
fn join(
    operands: impl IntoIterator<Item = String>,
    operator: &str,
    identity: &str,
    absorbing: Option<&str>,
) -> String {
    let operands: Vec<String> = operands.into_iter().filter(|it| it != identity).collect();
    let absorbing = operands.iter().find(|it| Some(it.as_str()) == absorbing);
    match (absorbing, &operands[..]) {
        (Some(result), _) | (None, [result]) => result.clone(),
        (None, []) => identity.to_owned(),
        _ => format!("({})", operands.join(operator)),
    }
}

/// Escapes text for a comment. Line breaks go too: the preprocessor could splice `*` and `/` across one.
pub(crate) fn comment(text: &str) -> String {
    text.replace(char::is_control, " ")
        .replace("*/", "* /")
        .replace("/*", "/ *")
}

/// Appends a block to `out`, indented by `depth` levels.
pub(crate) fn write(out: &mut String, block: &[Stmt], depth: usize) {
    for stmt in block {
        match stmt {
            Stmt::Simple(text) => line(out, depth, &format!("{text};")),
            // SPIN rejects a jump or `break` to the start of a `d_step` or past its end, hence the `skip`s.
            Stmt::Label(label) => line(out, depth, &format!("L{label}: skip;")),
            Stmt::Goto(label) => line(out, depth, &format!("goto L{label};")),
            Stmt::While(condition, body) => {
                line(out, depth, "do");
                branch(out, condition, body, depth);
                line(out, depth, ":: else -> break");
                line(out, depth, "od; skip;");
            }
            Stmt::If(branches, otherwise) => {
                line(out, depth, "if");
                for (condition, body) in branches {
                    branch(out, condition, body, depth);
                }
                branch(out, "else", otherwise, depth);
                line(out, depth, "fi;");
            }
            Stmt::Choice(blocks) => {
                line(out, depth, "if");
                for block in blocks {
                    let mut option = String::new();
                    write(&mut option, block, depth + 1);
                    line(out, depth, &format!(":: {}", option.trim()));
                }
                line(out, depth, "fi;");
            }
            Stmt::DStep(body) => {
                line(out, depth, "d_step {");
                write(out, body, depth + 1);
                line(out, depth, "};");
            }
        }
    }
}

fn branch(out: &mut String, condition: &str, body: &[Stmt], depth: usize) {
    match body {
        [] => line(out, depth, &format!(":: {condition}")),
        [Stmt::Goto(label)] => line(out, depth, &format!(":: {condition} -> goto L{label}")),
        [Stmt::Simple(text)] => line(out, depth, &format!(":: {condition} -> {text}")),
        _ => {
            line(out, depth, &format!(":: {condition} ->"));
            write(out, body, depth + 1);
        }
    }
}

fn line(out: &mut String, depth: usize, text: &str) {
    out.extend([&"  ".repeat(depth), text, "\n"]);
}
