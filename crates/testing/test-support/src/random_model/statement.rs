//! Random statements and conditions over the fragments in scope.

use super::fragments::Fragment;
use super::{Generator, mentions, nested};

/// The kind of routine that a statement is in.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Routine {
    Operation,
    /// A declared fault or the restart handler of a server.
    Internal,
    Thread,
    /// A client's handler of a notification or a restart.
    Handler,
}

#[derive(Clone, Copy)]
pub(super) struct Scope<'a> {
    pub(super) routine: Routine,
    pub(super) fragments: &'a [Fragment],
}

impl Generator {
    /// One or two statements, nested up to `depth` levels.
    pub(super) fn block(&mut self, scope: Scope, depth: usize) -> Vec<String> {
        (0..=self.rng.below(2))
            .map(|_| self.statement(scope, depth))
            .collect()
    }

    fn statement(&mut self, scope: Scope, depth: usize) -> String {
        let condition = self.condition(scope);
        match (self.rng.below(12), scope.routine) {
            (0 | 1, _) if depth > 0 => {
                let mut text = nested(&format!("if {condition}"), &self.block(scope, depth - 1));
                if self.rng.once_in(2) {
                    text += &nested("\nelse", &self.block(scope, depth - 1));
                }
                text
            }
            (2, _) if depth > 0 => {
                nested("either", &self.block(scope, depth - 1))
                    + &nested("\nor", &self.block(scope, depth - 1))
            }
            (3, Routine::Thread) if depth > 0 => {
                let mut body = vec![self.labelled(&format!("@if {condition}\n  break"))];
                body.extend(self.block(scope, depth - 1));
                nested("repeat 2", &body) + "\notherwise\n  stop"
            }
            (4, Routine::Thread) => match self.rng.below(6) {
                0 => format!("wait until {condition}"),
                1 => format!("if {condition}\n  continue"),
                _ => self.one(
                    scope,
                    &["wait 1", "wait 1..2", "wait 2", "wait any", "wait 1..any"],
                ),
            },
            (4, Routine::Operation) => {
                let ending = self
                    .rng
                    .one(&["refuse if", "refuse unless", "no answer if"]);
                format!("{ending} {condition}")
            }
            (5 | 6, Routine::Thread | Routine::Handler) => self.client_action(scope),
            _ => {
                let statements = self.rng.one(scope.fragments).statements;
                self.one(scope, statements)
            }
        }
    }

    fn client_action(&mut self, scope: Scope) -> String {
        let actions = [
            "@store.read",
            "@store.write",
            "@store.write within 2",
            "send store.write",
            "send lock.second to all",
            "serve store.value",
            "effect pay",
            "want lock.owner",
            "hold lock.owner",
            "drop lock.owner",
        ];
        self.one(scope, &actions)
    }

    /// One of the statements that the scope allows, or else an effect.
    fn one(&mut self, scope: Scope, statements: &[&str]) -> String {
        let statement = self.allowed(scope, statements).unwrap_or("effect pay");
        self.labelled(statement)
    }

    fn allowed<'a>(&mut self, scope: Scope, candidates: &[&'a str]) -> Option<&'a str> {
        let is_allowed = |code: &&str| {
            self.allows(code)
                && match scope.routine {
                    Routine::Operation | Routine::Thread => true,
                    Routine::Internal => !mentions(code, &["caller", "send", "write", "fresh"]),
                    Routine::Handler => {
                        let is_delayed = |it| mentions(code, &[it]) && self.faults.is_delayed(it);
                        !code.contains('@')
                            && !mentions(code, &["await", "rest", "serve"])
                            && !is_delayed("lock")
                            && !is_delayed("store")
                    }
                }
        };
        let allowed: Vec<&str> = candidates.iter().copied().filter(is_allowed).collect();
        (!allowed.is_empty()).then(|| self.rng.one(&allowed))
    }

    /// Replaces each `@` by a new label.
    pub(super) fn labelled(&mut self, code: &str) -> String {
        let mut text = code.to_owned();
        while text.contains('@') {
            self.labels += 1;
            text = text.replacen('@', &format!("s{}: ", self.labels), 1);
        }
        text
    }

    /// A condition that is not constant.
    pub(super) fn condition(&mut self, scope: Scope) -> String {
        let (one, other) = (self.atom(scope), self.atom(scope));
        match self.rng.below(6) {
            0 => format!("not ({one})"),
            1 => format!("{one} and {other}"),
            2 => format!("{one} or {other}"),
            _ => one.to_owned(),
        }
    }

    /// The first fragment of every scope has a condition that is allowed in it.
    fn atom(&mut self, scope: Scope) -> &'static str {
        let conditions = self.rng.one(scope.fragments).conditions;
        self.allowed(scope, conditions)
            .unwrap_or(scope.fragments[0].conditions[0])
    }
}
