//! Translates tests such as `x is running` from the syntax tree into the program's expressions. The *state words* `running`,
//! `over`, `stopped`, `up`, `down` and `empty` test a timer, a thread, a server or a collection. The same words can also be values
//! of a choice, which is an enumeration type.

use super::expr::negated;
use super::lower::{Context, Lower, Typed};
use super::number::to_id;
use super::types::{Ty, type_name};
use crate::program::{Expr, Literal, Type};
use crate::syntax::ast::{self, Spanned, SpannedExpr, StateWord};

impl Lower<'_, '_> {
    /// Whether `running` in `phase is running` is a word of a choice. The result of a call has no state.
    fn is_word(&mut self, of: &SpannedExpr, word: &str) -> bool {
        if self.as_call(of).is_some() {
            return true;
        }
        let ty = self.tentatively(|it| it.expr(of, None).ty);
        matches!(ty, Ty::Is(Type::Choice { words, .. }) if words.iter().any(|it| it == word))
    }

    pub(super) fn is_state(&mut self, of: &SpannedExpr, word: &Spanned<StateWord>) -> Typed {
        let spelled = spelled_word(word.node);
        if self.is_word(of, spelled) {
            let choice = self.expr(of, None);
            return self.is_choice(choice, spelled, &word.span);
        }
        if let StateWord::Up | StateWord::Down = word.node {
            return match (self.context, word.node) {
                (Context::Property, state) => self.machine_is(of, state == StateWord::Up),
                (_, StateWord::Up) => self.is_up(of, word),
                _ => negated(self.is_up(of, word)),
            };
        }
        if let ast::Expr::Name(name) = &of.node
            && self.lookup(name).is_none()
            && let Some(thread) = self.thread(name)
        {
            return self.thread_is(thread, word);
        }
        match word.node {
            StateWord::Empty => match self.collection(of) {
                Some((place, ..)) => {
                    let none = Expr::Value(Literal::Number(0));
                    Typed::yes_no(Expr::Is(Box::new(Expr::LengthOf(place)), Box::new(none)))
                }
                None => Typed::unknown(),
            },
            StateWord::Running | StateWord::Over => {
                let found = self.place_to_read(of);
                let Some(found) = self.as_timer(found, of) else {
                    return Typed::unknown();
                };
                self.reads(&found);
                let running = Typed::yes_no(Expr::IsRunning(found.place));
                match word.node {
                    StateWord::Running => running,
                    _ => negated(running),
                }
            }
            StateWord::Stopped | StateWord::Up | StateWord::Down => {
                let names = self.own_threads();
                let error = self.report.error(
                    &of.span,
                    "`is stopped` can only be used with a thread of this client",
                );
                if let ast::Expr::Name(name) = &of.node {
                    error.nearest(name, &names);
                }
                Typed::unknown()
            }
        }
    }

    fn is_choice(&mut self, choice: Typed, word: &str, span: &ast::Span) -> Typed {
        let position = match choice.ty.known() {
            Some(Type::Choice { words, .. }) => words.iter().position(|it| it == word),
            _ => None,
        };
        let Some(position) = position else {
            if let Ty::Is(ty) = &choice.ty {
                let title = format!("the call returns {}, and never `{word}`", type_name(ty));
                self.report.error(span, title);
            }
            return Typed::unknown();
        };
        let value = Expr::Value(Literal::Choice(to_id(position)));
        Typed::yes_no(match choice.expr {
            known @ Expr::Value(_) => Expr::Value(Literal::YesNo(known == value)),
            expr => Expr::Is(Box::new(expr), Box::new(value)),
        })
    }

    /// `primary is up`: servers of one service have perfect failure detection.
    fn is_up(&mut self, of: &SpannedExpr, word: &Spanned<StateWord>) -> Typed {
        let Some(service) = self.context.service() else {
            self.report
                .error(&word.span, "a client cannot test whether a server is up")
                .help("call the server instead: a server that is down does not respond");
            return Typed::unknown();
        };
        let Some(server) = self.expected(of, &Type::Server(to_id(service))) else {
            return Typed::unknown();
        };
        // If no server of the service can be seen as down, the test only has to exclude `none`, which is not a server.
        Typed::yes_no(match self.env.can_be_seen_as_down(service) {
            true => Expr::IsUp(Box::new(server.expr)),
            false if server.expr == Expr::MeServer => Expr::Value(Literal::YesNo(true)),
            false => {
                let is_nobody =
                    Expr::Is(Box::new(server.expr), Box::new(Expr::Value(Literal::None)));
                Expr::Not(Box::new(is_nobody))
            }
        })
    }

    fn thread_is(&mut self, thread: usize, word: &Spanned<StateWord>) -> Typed {
        let stopped = Typed::yes_no(Expr::IsStopped(to_id(thread)));
        match word.node {
            StateWord::Stopped => stopped,
            StateWord::Running => negated(stopped),
            _ => {
                self.report.error(
                    &word.span,
                    "a thread can only be tested with `is running` or `is stopped`",
                );
                Typed::unknown()
            }
        }
    }
}

fn spelled_word(word: StateWord) -> &'static str {
    match word {
        StateWord::Running => "running",
        StateWord::Over => "over",
        StateWord::Stopped => "stopped",
        StateWord::Up => "up",
        StateWord::Down => "down",
        StateWord::Empty => "empty",
    }
}
