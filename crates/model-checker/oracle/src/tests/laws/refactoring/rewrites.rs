//! Changes to the text of a model that do not change what executes.

use fencepost_language::parse_condition;
use fencepost_language::syntax::ast::{BinaryOp, Expr, SpannedExpr, StateWord};
use fencepost_test_support::rng::Rng;

use super::source::{Edit, Line, Site, Source};

/// Moves up to three statements into a procedure.
pub(super) fn into_procedure(site: &Site<'_>, rng: &mut Rng) -> Vec<Edit> {
    if site.above.is_empty() || site.line.continues_statement() {
        return Vec::new();
    }
    let starts = (1..)
        .zip(site.after)
        .filter(|it| !it.1.continues_statement());
    let ends = starts.map(|it| it.0).chain([site.after.len() + 1]);
    let ends = Vec::from_iter(ends.take(1 + rng.below(3)));
    let edit = |replaced: usize| {
        let body = [std::slice::from_ref(site.line), &site.after[..replaced - 1]].concat();
        Edit {
            replaced,
            lines: vec![Line::new(&site.name, [])],
            declaration: Some(Line::new(format!("procedure {}", site.name), body)),
        }
    };
    ends.into_iter().rev().map(edit).collect()
}

/// Moves a grant to the caller into a procedure that takes the client as an argument.
pub(super) fn grant_into_procedure(site: &Site<'_>, _: &mut Rng) -> Vec<Edit> {
    let Site { name, line, .. } = site;
    if !line.text.contains(" = caller") && !line.text.starts_with("push caller") {
        return Vec::new();
    }
    let body = Line::new(line.text.replace("caller", "grantee"), []);
    vec![Edit {
        declaration: Some(Line::new(
            format!("procedure {name}(grantee: client)"),
            [body],
        )),
        ..Edit::of_line([Line::new(format!("{name}(caller)"), [])])
    }]
}

/// The text of a line without its mark, and the mark.
fn split_mark(text: &str) -> (&str, &str) {
    text.split_at(text.trim_end_matches(" indefinitely").len())
}

/// Writes `retry` as a loop. Its mark goes to the call and to the wait.
pub(super) fn retry_as_loop(site: &Site<'_>, _: &mut Rng) -> Vec<Edit> {
    let (text, mark) = split_mark(&site.line.text);
    let Some(text) = text.strip_prefix("retry ") else {
        return Vec::new();
    };
    let (call, interval) = text.split_once(" every ").unwrap_or((text, "1"));
    let edit = |test: &str| {
        let exit = |condition| Line::new(format!("if {condition}"), [Line::new("break", [])]);
        let mut body = match call.split_once(" = ") {
            Some((targets, _)) => vec![
                Line::new(format!("{call}{mark}"), []),
                exit(format!("{}{test}", targets.split(',').next().unwrap())),
            ],
            None => vec![exit(format!("({call}){test}{mark}"))],
        };
        body.push(Line::new(format!("wait {interval}{mark}"), []));
        Edit::of_line([Line::new("loop", body)])
    };
    ["", " is not none"].map(edit).into()
}

/// Puts the declarations of each service and client, and their variables, into another order.
pub(super) fn reorder(source: &mut Source, rng: &mut Rng) {
    let has_delay = source.to_string().contains("delay");
    for section in &mut source.sections {
        let items = &mut section.items;
        let is_thread = |it: &Line| it.first_word() == "thread";
        let first = items.iter().find(|it| is_thread(it)).cloned();
        items.reverse();
        let by = rng.below(2) * rng.below(items.len());
        items.rotate_left(by);
        for item in items.iter_mut().filter(|it| it.declares_variables()) {
            item.below.reverse();
        }
        if has_delay && has_handler_that_sends(items) {
            items.sort_by_key(|it| Some(it) != first.as_ref());
        }
    }
}

/// A handler sends on the connection of the first thread, so with a delay it matters which thread that is.
fn has_handler_that_sends(items: &[Line]) -> bool {
    let sends = |it: &Line| it.any(&|text| text.starts_with("send "));
    let has_procedure = items
        .iter()
        .any(|it| it.first_word() == "procedure" && sends(it));
    items
        .iter()
        .any(|it| it.first_word() == "on" && (has_procedure || sends(it)))
}

/// Gives each client a first or last thread that does nothing.
///
/// It leaves out models in which a pause rule names a thread: a client stops running when its only thread is paused.
pub(super) fn add_idle_thread(source: &mut Source, rng: &mut Rng) {
    let text = source.to_string();
    let mut paused = text.lines().filter_map(|it| it.split_once(" of = "));
    if paused.any(|it| it.1.contains('.')) {
        return;
    }
    let has_delay = text.contains("delay");
    for section in source.sections.iter_mut().filter(|it| it.is_client) {
        let items = &mut section.items;
        let is_last = rng.once_in(2) || has_delay && has_handler_that_sends(items);
        let body = Line::new("loop", [Line::new("wait any", [])]);
        let at = if is_last { items.len() } else { 0 };
        items.insert(at, Line::new("thread bystander, background", [body]));
    }
}

/// A line that tests a condition.
struct Test<'a> {
    keywords: &'a str,
    condition: &'a str,
    expr: SpannedExpr,
    rest: &'a str,
}

impl<'a> Test<'a> {
    fn of(line: &'a Line, keywords: &[&'static str]) -> Option<Test<'a>> {
        let text = &line.text;
        let keyword = keywords
            .iter()
            .find(|it| text.starts_with(**it) || **it == "when " && text.contains(" when "))?;
        let (keywords, tail) = text.split_at(text.find(keyword)? + keyword.len());
        let end = match *keyword {
            "when " => tail.find(" within ").unwrap_or(tail.len()),
            _ => split_mark(tail).0.len(),
        };
        let (condition, rest) = tail.split_at(end);
        Some(Test {
            keywords,
            condition,
            expr: parse_condition(condition).ok()?,
            rest,
        })
    }

    /// The text of a part of the condition.
    fn text(&self, part: &SpannedExpr) -> &str {
        &self.condition[part.span.clone()]
    }

    fn with(&self, condition: &str, line: &Line) -> Line {
        Line::new(
            format!("{}{condition}{}", self.keywords, self.rest),
            line.below.clone(),
        )
    }

    /// Another way to write a part of the condition.
    fn equivalent(&self, part: &SpannedExpr) -> String {
        match &part.node {
            Expr::Binary(left, operator, right) => {
                let (a, b) = (self.text(left), self.text(right));
                let negated = |it| format!("not ({})", self.equivalent(it));
                match operator.node {
                    BinaryOp::And => format!("not ({} or {})", negated(left), negated(right)),
                    BinaryOp::Or => format!("not ({} and {})", negated(left), negated(right)),
                    BinaryOp::Is => format!("not (({b}) is not ({a}))"),
                    BinaryOp::IsNot => format!("not (({b}) is ({a}))"),
                    BinaryOp::Less => format!("not (({b}) <= ({a}))"),
                    BinaryOp::AtMost => format!("not (({b}) < ({a}))"),
                    BinaryOp::Greater => format!("not (({b}) >= ({a}))"),
                    BinaryOp::AtLeast => format!("not (({b}) > ({a}))"),
                    _ => self.text(part).to_owned(),
                }
            }
            Expr::Not(inner) => format!("not ({})", self.equivalent(inner)),
            Expr::IsState(timer, state, false) if state.node == StateWord::Over => {
                format!("not ({} is running)", self.text(timer))
            }
            Expr::IsState(queue, state, false) if state.node == StateWord::Empty => {
                format!("length of {} is 0", self.text(queue))
            }
            _ => format!("not (not ({}))", self.text(part)),
        }
    }
}

const BRANCHES: [&str; 4] = ["if ", "refuse if ", "refuse unless ", "no answer if "];

/// Rewrites a condition by De Morgan's laws, by swapping the sides of comparisons, or as a conditional expression.
pub(super) fn equivalent_condition(site: &Site<'_>, rng: &mut Rng) -> Vec<Edit> {
    let keywords = [&BRANCHES[..], &["else if ", "wait until ", "when "]].concat();
    let Some(test) = Test::of(site.line, &keywords) else {
        return Vec::new();
    };
    let mut conditions = [
        test.equivalent(&test.expr),
        format!("(yes if {} else no)", test.condition),
    ];
    conditions.rotate_left(usize::from(rng.once_in(4)));
    conditions
        .map(|it| Edit::of_line([test.with(&it, site.line)]))
        .into()
}

/// Copies a condition, or the left side of a comparison, into a local variable and tests that.
///
/// An assignment makes the next label of a thread take a tick, so it is added only where that label takes one anyway,
/// or where all clients have any pace.
pub(super) fn copy_tested_value(site: &Site<'_>, rng: &mut Rng) -> Vec<Edit> {
    let Some(test) = Test::of(site.line, &BRANCHES) else {
        return Vec::new();
    };
    if begins_with_parameter(test.condition, site.source) {
        return Vec::new();
    }
    let name = &site.name;
    let edit = |value: &str, condition: &str| {
        let copy = Line::new(format!("{name} = {value}{}", test.rest), []);
        let test = Line::new(
            format!("{}{condition}", test.keywords),
            site.line.below.clone(),
        );
        Edit::of_line([copy, test])
    };
    let is_call = |it: &SpannedExpr| matches!(it.node, Expr::Call(_) | Expr::Field(..));
    let has_stepped = match site.before.last() {
        Some(line) => ["want", "hold", "drop", "start"].contains(&line.first_word()),
        None => site.above.last().is_some_and(|it| it.is_label()),
    };
    if site.is_client && site.above[0].first_word() != "on" {
        match &test.expr.node {
            _ if !has_stepped && !has_any_pace(site.source) => return Vec::new(),
            // A call can end the step, and then only the reply may be stored.
            Expr::Not(call) if is_call(call) => {
                return vec![edit(test.text(call), &format!("not {name}"))];
            }
            _ if test.condition.contains('.') && !is_call(&test.expr) => return Vec::new(),
            _ => {}
        }
    }
    let mut edits = vec![edit(test.condition, name)];
    if let Expr::Binary(left, operator, _) = &test.expr.node {
        let rest = &test.condition[operator.span.start..];
        edits.insert(
            usize::from(rng.once_in(3)),
            edit(test.text(left), &format!("{name} {rest}")),
        );
    }
    edits
}

fn has_any_pace(source: &Source) -> bool {
    let text = source.to_string().replace('"', "'");
    text.matches("\npace = 'any'").count() == text.matches("\n[client.").count()
}

/// A test of a parameter can remove the only grant, and then `unlocked-write` is not asked although it is reached.
fn begins_with_parameter(condition: &str, source: &Source) -> bool {
    let first = condition
        .split([' ', '(', ')'])
        .find(|it| !["", "not"].contains(it));
    let text = source.to_string();
    text.lines()
        .filter_map(|it| it.split_once('='))
        .any(|it| Some(it.0.trim_end()) == first)
}
