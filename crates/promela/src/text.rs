//! Statements of Promela, and how they are written down.

use std::collections::BTreeSet;

/// A statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Stmt {
    /// One that is written as it is.
    Do(String),
    /// Words for people.
    Note(String),
    /// The first of these that is so, or else the other.
    If(Vec<(String, Block)>, Block),
    /// Any of these that is so, or else the other.
    Any(Vec<(String, Block)>, Block),
    /// A place that can be gone to.
    Label(String),
    /// Goes there.
    Goto(String),
}

/// Statements, one after another.
pub(super) type Block = Vec<Stmt>;

/// An assignment.
pub(super) fn set(place: &str, value: &str) -> Stmt {
    Stmt::Do(format!("{place} = {value}"))
}

/// If it is so; if not, nothing.
pub(super) fn when(is_so: impl Into<String>, block: Block) -> Stmt {
    Stmt::If(vec![(is_so.into(), block)], Vec::new())
}

/// An error of the model.
pub(super) fn wrong(words: &str) -> Stmt {
    Stmt::Do(format!(
        "assert(false) /* {} */",
        words.replace("*/", "* /")
    ))
}

/// What is so if all of these are.
pub(super) fn all(of: &[String]) -> String {
    joined(of, " && ", "true")
}

/// What is so if any of these is.
pub(super) fn any(of: &[String]) -> String {
    joined(of, " || ", "false")
}

/// What is so if it is not.
pub(super) fn not(of: &str) -> String {
    // Two of them in a row are another operator in Promela.
    match of.strip_prefix('!') {
        Some(of) => of.to_owned(),
        None => format!("!{of}"),
    }
}

/// How many of these are so.
pub(super) fn sum(of: &[String]) -> String {
    joined(of, " + ", "0")
}

fn joined(of: &[String], by: &str, none: &str) -> String {
    match of {
        [] => none.to_owned(),
        [one] => one.clone(),
        more => format!("({})", more.join(by)),
    }
}

/// Whether there is a free choice in it.
pub(super) fn has_choice(block: &[Stmt]) -> bool {
    block.iter().any(|stmt| match stmt {
        Stmt::Any(..) => true,
        Stmt::If(ways, other) => {
            ways.iter().any(|(_, block)| has_choice(block)) || has_choice(other)
        }
        _ => false,
    })
}

/// How many statements there are in it.
pub(super) fn size(block: &[Stmt]) -> usize {
    let each = block.iter().map(|stmt| match stmt {
        Stmt::Note(_) => 0,
        Stmt::Do(_) | Stmt::Label(_) | Stmt::Goto(_) => 1,
        Stmt::If(ways, other) | Stmt::Any(ways, other) => {
            let ways = ways.iter().map(|(_, block)| 1 + size(block).max(1));
            2 + ways.sum::<usize>() + size(other).max(1)
        }
    });
    each.sum()
}

/// Leaves out places that nobody goes to, and branches in which nothing happens.
pub(super) fn tidy(block: Block) -> Block {
    let mut used = BTreeSet::new();
    goals(&block, &mut used);
    cleared(block, &used)
}

fn goals(block: &[Stmt], used: &mut BTreeSet<String>) {
    for stmt in block {
        match stmt {
            Stmt::Goto(label) => {
                used.insert(label.clone());
            }
            Stmt::If(ways, other) | Stmt::Any(ways, other) => {
                ways.iter().for_each(|(_, block)| goals(block, used));
                goals(other, used);
            }
            _ => {}
        }
    }
}

fn cleared(block: Block, used: &BTreeSet<String>) -> Block {
    let mut kept = Vec::new();
    for stmt in block {
        match stmt {
            Stmt::Label(label) if !used.contains(&label) => {}
            Stmt::If(ways, other) => {
                let ways: Vec<_> = ways
                    .into_iter()
                    .map(|(is_so, block)| (is_so, cleared(block, used)))
                    .collect();
                let other = cleared(other, used);
                let (is_empty, only) = (other.is_empty(), ways.len() == 1);
                if ways.iter().all(|(_, block)| block.is_empty()) && is_empty {
                    continue;
                }
                match ways.as_slice() {
                    [(is_so, _)] if only && is_so == "true" => {
                        kept.extend(ways.into_iter().flat_map(|(_, block)| block));
                    }
                    [(is_so, _)] if only && is_so == "false" => kept.extend(other),
                    _ => kept.push(Stmt::If(ways, other)),
                }
            }
            Stmt::Any(ways, other) => {
                let ways = ways
                    .into_iter()
                    .map(|(is_so, block)| (is_so, cleared(block, used)));
                kept.push(Stmt::Any(ways.collect(), cleared(other, used)));
            }
            stmt => kept.push(stmt),
        }
    }
    kept
}

/// Writes statements down, each line so deep.
pub(super) fn write(text: &mut String, block: &[Stmt], depth: usize) {
    let margin = "  ".repeat(depth);
    if block.iter().all(|stmt| matches!(stmt, Stmt::Note(_))) {
        text.push_str(&format!("{margin}skip;\n"));
    }
    for stmt in block {
        match stmt {
            Stmt::Do(words) => text.push_str(&format!("{margin}{words};\n")),
            Stmt::Note(words) => {
                text.push_str(&format!("{margin}/* {} */\n", words.replace("*/", "* /")));
            }
            Stmt::Label(label) => text.push_str(&format!("{margin}{label}: skip;\n")),
            Stmt::Goto(label) => text.push_str(&format!("{margin}goto {label};\n")),
            Stmt::If(ways, other) | Stmt::Any(ways, other) => {
                text.push_str(&format!("{margin}if\n"));
                for (is_so, block) in ways {
                    write_way(text, is_so, block, depth);
                }
                match (stmt, other.as_slice()) {
                    (Stmt::Any(ways, _), []) if ways.iter().any(|(is_so, _)| is_so == "true") => {}
                    (_, other) => write_way(text, "else", other, depth),
                }
                text.push_str(&format!("{margin}fi;\n"));
            }
        }
    }
}

fn write_way(text: &mut String, is_so: &str, block: &[Stmt], depth: usize) {
    let margin = "  ".repeat(depth);
    match block {
        [] => text.push_str(&format!("{margin}:: {is_so} -> skip\n")),
        [Stmt::Do(words)] => text.push_str(&format!("{margin}:: {is_so} -> {words}\n")),
        [Stmt::Goto(label)] => text.push_str(&format!("{margin}:: {is_so} -> goto {label}\n")),
        block => {
            text.push_str(&format!("{margin}:: {is_so} ->\n"));
            write(text, block, depth + 2);
        }
    }
}
