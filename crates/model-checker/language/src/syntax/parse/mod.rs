//! The parser: recursive descent over indentation-structured lines.
//!
//! Error recovery is per line, so a syntax error does not mask those on other lines. This module
//! parses top-level declarations, which are called *items*.
//!
//! A `Tree` is one line together with the more deeply indented lines below it. The *head* of an item is its first line.

pub(super) mod block;
mod chain;
mod cursor;
mod expr;
pub(crate) mod formula;
mod increment;
pub(super) mod indent;
pub(super) mod lookahead;
pub(super) mod reserved;
mod simple_stmt;
mod stmt;
pub(crate) mod token;
mod types;

use fencepost_document::collections::OrderBy;

use self::block::{Tree, trees};
use self::cursor::{Cursor, ParseResult};
use self::stmt::Parser;
use self::token::{Line, Token};
use crate::syntax::ast::{
    Action, Binder, Block, Code, Declaration, Domain, Item, Spanned, StateKind, at,
};
use crate::syntax::diagnostic::Diagnostic;

/// Parses code into a syntax tree and all syntax errors, in source order.
#[must_use]
pub fn parse(text: &str) -> (Code, Vec<Diagnostic>) {
    let (lines, errors) = token::lines(text);
    let mut parser = Parser::default();
    let code = items(&lines, &mut parser);
    let mut all = errors;
    all.extend(parser.errors);
    all.extend(parser.increments.into_iter().map(|it| it.error(&code)));
    all.order_by(|error| (error.span.start, error.span.end));
    all.dedup();
    (code, all)
}

fn items(lines: &[Line], parser: &mut Parser) -> Code {
    let trees = trees(lines, &mut parser.errors);
    let mut code = Code::default();
    let mut next = 0;
    while next < trees.len() {
        let tree = &trees[next];
        let begins_item = begins_item(tree);
        if begins_item {
            code.items.extend(item(tree, parser));
            next += 1;
            continue;
        }
        // Top-level statements form the client's only thread.
        let end = trees[next..]
            .iter()
            .position(self::begins_item)
            .map_or(trees.len(), |offset| next + offset);
        let first = tree.lexemes[0].span.start;
        let from = lines_of(lines, tree);
        let to = trees
            .get(end)
            .map_or(lines.len(), |tree| lines_of(lines, tree));
        let body = parser.block(&lines[from..to]);
        let last = lines[from..to]
            .iter()
            .rev()
            .find_map(|line| line.lexemes.last());
        let span = first..last.map_or(first, |lexeme| lexeme.span.end);
        let thread = Item::Thread {
            name: None,
            stopped: false,
            background: false,
            body,
        };
        code.items.push(at(thread, span));
        next = end;
    }
    code
}

/// The index in `lines` of the first line of a tree.
fn lines_of(lines: &[Line], tree: &Tree<'_>) -> usize {
    let start = tree.lexemes[0].span.start;
    lines.partition_point(|line| line.lexemes[0].span.start < start)
}

fn begins_item(tree: &Tree<'_>) -> bool {
    let line = Cursor::new(tree.lexemes);
    let heads: [&[&str]; 13] = [
        &["state"],
        &["volatile", "state"],
        &["durable", "state"],
        &["shared"],
        &["record"],
        &["operation"],
        &["procedure"],
        &["when"],
        &["for", "any"],
        &["fault"],
        &["thread"],
        &["on", "notice"],
        &["on", "restart"],
    ];
    let is_rule = line.is_at(&["rule"]) && line.word_ahead(1).is_some();
    let is_head = is_rule || is_action(tree) || heads.iter().any(|head| line.is_at(head));
    // `state = 3` or `record: …` are statements of a client that has such names.
    is_head && !matches!(line.ahead(1), Some(Token::Symbol("=" | ":" | ".")))
}

/// Whether the line declares an action. Without a name after it, `action` is a variable, a label or a procedure.
fn is_action(tree: &Tree<'_>) -> bool {
    let line = Cursor::new(tree.lexemes);
    line.is_at(&["action"]) && line.word_ahead(1).is_some()
}

fn action_head(line: &mut Cursor<'_>) -> ParseResult<Action> {
    line.advance();
    if line.is_at(&["when"]) || line.is_at(&["for", "any"]) {
        return Err(line.unexpected("the name of the action"));
    }
    let name = line.name("the name of the action")?;
    if line.is_at_symbol("(") {
        let help = "use `for any` instead, as in `action NAME for any p in 1..3`";
        return Err(Diagnostic::new(
            line.here(),
            "an action cannot have arguments",
            "an action is never called, so nothing could pass them",
        )
        .help([help.into()]));
    }
    line.eat_symbol(",");
    let binders = binders(line)?;
    let condition = line.with_before_clause(true, |it| it.after("when", Cursor::or))?;
    if line.is_at(&["within"]) {
        let help =
            "for a step that must happen within a given time, write `rule NAME when … within …`";
        return Err(Diagnostic::new(
            line.here(),
            "an action cannot have a deadline",
            "an action is not guaranteed to happen",
        )
        .help([help.into()]));
    }
    line.end()?;
    Ok(Action {
        name,
        binders,
        condition,
        body: Vec::new(),
    })
}

fn item(tree: &Tree<'_>, parser: &mut Parser) -> Option<Spanned<Item>> {
    let mut line = Cursor::new(tree.lexemes);
    let start = line.start();
    let head = if is_action(tree) {
        action_head(&mut line).map(Item::Action)
    } else {
        head(&mut line)
    };
    match head {
        Ok(head) => {
            let span = line.since(start);
            Some(at(with_body(head, tree, parser), span))
        }
        Err(error) => {
            parser.errors.push(error);
            // Still check the indented block for errors.
            match Cursor::new(tree.lexemes).peek_word() {
                Some("state" | "volatile" | "durable" | "shared" | "record") => {
                    declarations(tree, parser);
                }
                _ => drop(parser.block(tree.below)),
            }
            None
        }
    }
}

/// Parses the first line of any item but an action. `with_body` fills in the item's fields or body later.
fn head(line: &mut Cursor<'_>) -> ParseResult<Item> {
    let kinds: [(&[&str], StateKind); 4] = [
        (&["state"], StateKind::State),
        (&["volatile", "state"], StateKind::Volatile),
        (&["durable", "state"], StateKind::Durable),
        (&["shared"], StateKind::Shared),
    ];
    let fields = Vec::new();
    for (words, kind) in kinds {
        if line.take(words) {
            line.end()?;
            return Ok(Item::State { kind, fields });
        }
    }
    if line.take(&["record"]) {
        let name = line.name("the name of the record")?;
        line.end()?;
        return Ok(Item::Record { name, fields });
    }
    let item = code_head(line)?;
    line.end()?;
    Ok(item)
}

/// Parses the first line of an item whose body is statements.
fn code_head(line: &mut Cursor<'_>) -> ParseResult<Item> {
    let body = Vec::new();
    if line.take(&["operation"]) {
        let name = line.name("the name of the operation")?;
        return Ok(Item::Operation {
            name,
            params: line.params()?,
            body,
        });
    }
    if line.take(&["procedure"]) {
        let name = line.name("the name of the procedure")?;
        return Ok(Item::Procedure {
            name,
            params: line.params()?,
            body,
        });
    }
    if line.take(&["thread"]) {
        let name = Some(line.name("the name of the thread")?);
        let (mut stopped, mut background) = (false, false);
        while line.eat_symbol(",") {
            if line.take(&["stopped"]) {
                stopped = true;
            } else if line.take(&["background"]) {
                background = true;
            } else {
                return Err(line.unexpected("`stopped` or `background`"));
            }
        }
        return Ok(Item::Thread {
            name,
            stopped,
            background,
            body,
        });
    }
    if line.take(&["on", "restart"]) {
        return Ok(Item::OnRestart(body));
    }
    if line.take(&["on", "notice"]) {
        let name = line.name("the name of a notice")?;
        let value = line.after("with", |it| it.name("a name for its value"))?;
        return Ok(Item::OnNotice { name, value, body });
    }
    if line.take(&["fault"]) {
        let name = line.name("the name of the fault")?;
        line.eat_symbol(",");
        let binders = binders(line)?;
        let condition = line.after("when", Cursor::or)?;
        return Ok(Item::Fault {
            name,
            binders,
            condition,
            body,
        });
    }
    if line.take(&["rule"]) {
        // `InternalAction::given_name` reads the name from the header.
        line.name("the name of the rule")?;
        line.eat_symbol(",");
    }
    let binders = binders(line)?;
    line.expect(&["when"])?;
    let condition = line.with_before_clause(true, Cursor::or)?;
    let within = line.after("within", Cursor::sum)?;
    Ok(Item::When {
        binders,
        condition,
        within,
        body,
    })
}

/// `for any client c, for any j in jobs,`, or nothing.
fn binders(line: &mut Cursor<'_>) -> ParseResult<Vec<Binder>> {
    let mut binders = Vec::new();
    while line.take(&["for", "any"]) {
        binders.push(binder(line)?);
        line.eat_symbol(",");
    }
    Ok(binders)
}

/// `client c`, `0..2 v`, `j in jobs`.
fn binder(line: &mut Cursor<'_>) -> ParseResult<Binder> {
    if line.word_ahead(1) == Some("in") {
        let name = line.name("a name")?;
        line.advance();
        return Ok(Binder {
            name,
            over: line.domain()?,
        });
    }
    let over = line.domain()?;
    let over = match over {
        // `for any state s`: the name of a type that the author gave.
        Domain::Members(of) => match of.node {
            crate::syntax::ast::Expr::Name(name) => {
                Domain::Type(at(crate::syntax::ast::TypeExpr::Named(name), of.span))
            }
            _ => Domain::Members(of),
        },
        typed @ Domain::Type(_) => typed,
    };
    let name = line.name("a name")?;
    Ok(Binder { name, over })
}

fn with_body(mut item: Item, tree: &Tree<'_>, parser: &mut Parser) -> Item {
    let can_be_empty = matches!(item, Item::Operation { .. });
    let body = match &mut item {
        Item::State { fields, .. } | Item::Record { fields, .. } => {
            *fields = declarations(tree, parser);
            return item;
        }
        Item::Operation { body, .. }
        | Item::Procedure { body, .. }
        | Item::Thread { body, .. }
        | Item::OnRestart(body)
        | Item::OnNotice { body, .. }
        | Item::Fault { body, .. }
        | Item::When { body, .. }
        | Item::Action(Action { body, .. }) => body,
    };
    *body = body_of(tree, can_be_empty, parser);
    item
}

fn body_of(tree: &Tree<'_>, can_be_empty: bool, parser: &mut Parser) -> Block {
    if tree.below.is_empty() && !can_be_empty {
        let span = tree.lexemes[0].span.clone();
        parser.errors.push(
            Diagnostic::new(
                span,
                "this declaration does not have a body",
                "expected an indented block",
            )
            .help(["indent its body by two spaces".into()]),
        );
    }
    parser.block(tree.below)
}

fn declarations(tree: &Tree<'_>, parser: &mut Parser) -> Vec<Declaration> {
    let mut fields = Vec::new();
    for line in trees(tree.below, &mut parser.errors) {
        match Cursor::new(line.lexemes).declaration() {
            Ok(field) => fields.push(field),
            Err(error) => parser.errors.push(error),
        }
        if let Some(deeper) = line.below.first() {
            let span = deeper.lexemes[0].span.clone();
            parser.errors.push(Diagnostic::new(
                span,
                "a line cannot be indented under the declaration of a variable",
                "expected the same indentation as the line above",
            ));
        }
    }
    fields
}
