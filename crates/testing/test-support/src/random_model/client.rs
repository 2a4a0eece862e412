//! The code of the clients.

use super::fragments::{self, Fragment};
use super::service::{Interface, helpers};
use super::statement::{Routine, Scope};
use super::{Generator, data_flow, declare, has_data_flows, nested};

impl Generator {
    /// The declarations of a client. Its thread `main` acquires the lock, works and releases it, in a loop.
    pub(super) fn worker(&mut self, fragments: &[Fragment], lock: &Interface) -> Vec<String> {
        let fragments = match fragments {
            [] => &[fragments::PLAIN],
            some => some,
        };
        let scope = |routine| Scope { routine, fragments };
        let (thread, handler) = (scope(Routine::Thread), scope(Routine::Handler));
        let mut items = Vec::new();

        let mut body = Vec::from_iter(self.rng.once_in(2).then(|| "wait any".to_owned()));
        body.push(self.labelled("@want lock.owner"));
        body.extend(self.acquire(lock, &mut items));
        let data_flows = self.data_flows(lock, &mut items);
        let mut work = vec![
            fragments
                .iter()
                .map(|it| self.labelled(it.statements[0]))
                .collect::<Vec<_>>(),
        ];
        work[0].extend(self.block(thread, 3 - self.clients));
        work.insert(self.rng.below(2), data_flows);
        if self.rng.below(3) > 0 {
            let access = self.labelled("@store.read\n@store.write");
            work.insert(self.rng.one(&[0, 0, 2]), vec![access]);
        }
        body.extend(work.concat());
        // A variable that nothing reads is an error.
        let reaction = self
            .rng
            .one(&["wait 1", "drop lock.owner", "want lock.owner"]);
        body.extend(
            fragments
                .iter()
                .map(|it| format!("if {}\n  {reaction}", it.conditions[0])),
        );
        body.push(self.labelled("@drop lock.owner"));
        body.push(self.call("second", false));
        if self.servers > 1 && self.rng.once_in(4) {
            body.push(self.labelled(
                "@asked = each of lock.second from any\n@lock.second to those where asked from any",
            ));
        }
        items.push(nested("thread main", &[nested("loop", &body)]));

        let can_restart = self.faults.can_restart("worker");
        let blocks: &[&str] = if can_restart {
            &["state", "durable state"]
        } else {
            &["state"]
        };
        for fragment in fragments.iter().filter(|it| **it != fragments::NODE) {
            items.insert(0, self.declaration(blocks, fragment.variable));
            let body = if fragment.items.starts_with("thread") {
                self.block(thread, 1).join("\n").replace('\n', "\n    ")
            } else {
                self.handler(handler).join("\n").replace('\n', "\n  ")
            };
            declare(
                &mut items,
                &self.labelled(fragment.items).replace("BODY", &body),
            );
        }
        if can_restart && self.rng.once_in(2) {
            items.push(nested("on restart", &self.handler(handler)));
        }
        items
    }

    /// A handler is one step, so it has at most one call, which is answered at once.
    fn handler(&mut self, scope: Scope) -> Vec<String> {
        let mut body = self.block(scope, 1);
        if !self.faults.is_delayed("store") && self.rng.once_in(2) {
            body.push(self.rng.one(&["store.read", "store.write"]).to_owned());
        }
        body
    }

    /// Calls `lock.first` and starts to hold the lock.
    fn acquire(&mut self, lock: &Interface, items: &mut Vec<String>) -> Vec<String> {
        let mut lines = Vec::new();
        let mut hold = "hold lock.owner".to_owned();
        if self.rng.once_in(3) {
            // The timer starts before the request is sent, and only `hold` reads it.
            items.push("state\n  valid: timer".to_owned());
            lines.push(self.labelled("start valid for 4\n@"));
            hold += " while valid";
        }
        let operation = match lock.argument {
            Some("0..2") => {
                self.rng
                    .one(&["first(0)", "first(1)", "first(any n in 1..2 where n > 0)"])
            }
            Some("client") => self.rng.one(&["first(any client)", "first(nobody)"]),
            Some(_) => self.rng.one(&["first(no)", "first(any client is me)"]),
            None => "first",
        };
        let call = match lock.result {
            None => self.call(operation, lock.waits) + "\n" + &hold,
            Some(result) => self.call_for_result(operation, result, &hold),
        };
        vec![lines.concat() + &call]
    }

    fn call_for_result(&mut self, operation: &str, result: &str, hold: &str) -> String {
        let combination = match result {
            _ if self.servers == 1 => "",
            "last" | "count" => {
                self.rng
                    .one(&["same of ", "count of ", "highest of ", "lowest of "])
            }
            _ => "same of ",
        };
        let quorum = match self.servers {
            1 => "",
            _ => self.rng.one(&[" from majority", " from any"]),
        };
        let call = format!("x = {combination}lock.{operation}{quorum}");
        if combination == "count of " {
            return format!("{call}\nif x > 0\n  {hold}");
        }
        let retry = self.rng.one(&["", "", "retry "]);
        let token = if result == "last" { " with x" } else { "" };
        format!("{retry}{call}\nif x is not none\n  {hold}{token}")
    }

    /// A call of the lock, and what the client does if it fails.
    fn call(&mut self, operation: &str, waits: bool) -> String {
        let target = match self.servers {
            1 => "",
            _ => self.rng.one(&[
                " from majority",
                " from any",
                " from all",
                " to all",
                " at any server",
            ]),
        };
        let call = format!("lock.{operation}{target}");
        match self.rng.below(6) {
            0 | 1 => format!("retry {call}"),
            2 => format!("{call} within 2"),
            3 if self.rng.once_in(2) => format!("if not {call}\n  stop"),
            4 if waits => format!("{call} within 1"),
            _ => call,
        }
    }

    /// The data flows of the thread, and the calls of the lock's.
    fn data_flows(&mut self, lock: &Interface, items: &mut Vec<String>) -> Vec<String> {
        let calls = lock.data_flows.iter();
        let mut lines: Vec<_> = calls
            .map(|it| format!("@lock.{it} at any server"))
            .collect();
        let flow = self.in_turn(data_flow::IN_THREAD, 2);
        if has_data_flows(self.seed) && self.allows_single_use(&flow) {
            declare(&mut self.store_items, flow.store);
            items.extend(helpers(flow.usage, "carried"));
            if flow.ty.starts_with("timer") || flow.ty.starts_with("queue") || self.rng.once_in(2) {
                items.push(format!("state\n  carried: {}", flow.ty));
            }
            if flow.usage.starts_with("await") {
                declare(
                    &mut self.lock_items,
                    "operation warn\n  notify caller of lost",
                );
            }
            let code = format!("{}\nwait 1\n{}", flow.definition, flow.usage);
            lines.push(code.replace('$', "carried"));
        }
        if self.seed % 4 == 2 {
            let code = self.unreachable_definition(data_flow::UNREACHABLE_IN_THREAD);
            self.has_unreachable_code = true;
            items.extend(helpers(&code, "traced-value"));
            lines.push(code);
        }
        lines.iter().map(|it| self.labelled(it)).collect()
    }
}
