//! The code of the services `lock` and `store`.

use super::data_flow::{self, HELPERS};
use super::fragments::{self, Fragment};
use super::statement::{Routine, Scope};
use super::{Generator, declare, mentions, nested};

/// What a client must know to call the lock.
pub(super) struct Interface {
    /// The type of the argument of `first`.
    pub(super) argument: Option<&'static str>,
    /// The variable that `first` returns.
    pub(super) result: Option<&'static str>,
    /// Whether `first` can block.
    pub(super) waits: bool,
    /// The operations with a data flow, which take no arguments.
    pub(super) data_flows: Vec<&'static str>,
}

impl Generator {
    /// The declarations of the lock. Clients acquire it with `first` and then call `second`.
    pub(super) fn lock(&mut self, fragments: &[Fragment]) -> (Vec<String>, Interface) {
        let scope = Scope {
            routine: Routine::Operation,
            fragments,
        };
        let mut items = self.variables("lock", fragments);
        let names = fragments
            .iter()
            .filter_map(|it| it.variable.split(':').next());
        let results: Vec<_> = names
            .filter(|it| ["owner", "last", "count", "sign", "leader"].contains(it))
            .collect();
        let arguments = [
            ("0..2", "given is 2"),
            ("client", "given is caller"),
            ("yes/no", "given"),
        ];
        let argument = self.rng.once_in(4).then(|| self.rng.one(&arguments));
        let mut interface = Interface {
            argument: argument.map(|it| it.0),
            result: results.last().copied().filter(|_| self.rng.once_in(2)),
            waits: self.rng.once_in(6),
            data_flows: Vec::new(),
        };

        let mut body = Vec::from_iter(argument.map(|it| format!("refuse if {}", it.1)));
        if self.rng.below(3) > 0 {
            body.push(self.rng.one(fragments::GRANTS).to_owned());
        }
        body.extend(self.block(scope, 3 - self.clients));
        if interface.waits {
            let waits = [
                "wait 1",
                "wait 0..1",
                "wait until owner is nobody",
                "wait 0..any",
            ];
            body.push(self.rng.one(&waits).to_owned());
            body.extend(self.block(scope, 0));
        }
        body.extend(interface.result.map(|it| format!("return {it}")));
        let parameter = argument.map_or(String::new(), |it| format!("(given: {})", it.0));
        items.push(nested(&format!("operation first{parameter}"), &body));

        let mut body = self.block(scope, 1);
        body.extend(fragments[1..].iter().map(|it| it.statements[0].to_owned()));
        items.push(nested("operation second", &body));

        if let Some(body) = self.single_use_in_operation() {
            items.push(nested("operation slow", &[body]));
            interface.data_flows.push("slow");
        }
        if self.seed % 4 == 2 {
            let body = self.unreachable_definition(data_flow::UNREACHABLE_IN_OPERATION);
            if self.allows(body.lines().last().unwrap()) {
                self.has_unreachable_code = true;
                items.push(nested("operation traced", &[body]));
                interface.data_flows.push("traced");
            }
        }
        items.extend(self.internal_routines("lock", fragments));
        (items, interface)
    }

    /// The declarations of the store.
    pub(super) fn store(&mut self) -> Vec<String> {
        let mut items = vec![
            self.declaration(
                &["state", "state", "shared"],
                "value: data guarded by lock.owner",
            ),
            "operation look\n  return value".to_owned(),
            "operation put(x: copy of value)\n  write value from x".to_owned(),
        ];
        let write = self.rng.one(&[
            "write value",
            "write value",
            "write value blind",
            "either\n  write value\nor\n  write value blind",
        ]);
        let (mut read, mut write) = (vec!["read value".to_owned()], vec![write.to_owned()]);
        let fragment = self
            .rng
            .one(&[fragments::SERVICE, fragments::STORE].concat());
        if self.rng.once_in(3 * self.clients) && self.adopt(&fragment) {
            let scope = Scope {
                routine: Routine::Operation,
                fragments: &[fragment],
            };
            items.extend(self.variables("store", scope.fragments));
            read.push(fragment.statements[0].to_owned());
            if self.rng.once_in(2) {
                read.insert(0, format!("refuse if {}", self.condition(scope)));
            }
            let at = self.rng.below(2);
            write.splice(at..at, self.block(scope, 1));
            if !mentions(fragment.conditions[0], &["caller"]) {
                items.extend(self.internal_routines("store", scope.fragments));
            }
        }
        items.push(nested("operation read", &read));
        items.push(nested("operation write", &write));
        items
    }

    fn variables(&mut self, service: &str, fragments: &[Fragment]) -> Vec<String> {
        let blocks: &[&str] = if self.faults.can_restart(service) {
            &["state", "volatile state", "volatile state", "shared"]
        } else {
            &["state", "state", "state", "state", "state", "shared"]
        };
        let mut items = Vec::new();
        for fragment in fragments {
            items.push(self.declaration(blocks, fragment.variable));
            declare(&mut items, fragment.items);
        }
        // A variable that nothing reads is an error.
        let reads = fragments
            .iter()
            .map(|it| format!("refuse if {}", it.conditions[0]));
        items.push(nested("operation inspect", &reads.collect::<Vec<_>>()));
        items
    }

    /// Sometimes a declared fault, and sometimes a restart handler.
    fn internal_routines(&mut self, service: &str, fragments: &[Fragment]) -> Vec<String> {
        let scope = Scope {
            routine: Routine::Internal,
            fragments,
        };
        let mut items = Vec::new();
        if self.rng.once_in(5) {
            let header = if self.rng.once_in(2) {
                format!("fault upset when {}", self.condition(scope))
            } else {
                "fault upset".to_owned()
            };
            items.push(nested(&header, &self.block(scope, 1)));
            self.faults
                .add("adversary", &format!("{service}.upset = 1"));
        }
        if self.faults.can_restart(service) && self.rng.once_in(2) {
            items.push(nested("on restart", &self.block(scope, 1)));
        }
        items
    }

    fn single_use_in_operation(&mut self) -> Option<String> {
        let flow = self.in_turn(data_flow::IN_OPERATION, 4);
        if !self.seed.is_multiple_of(4) || !self.allows_single_use(&flow) {
            return None;
        }
        declare(&mut self.store_items, flow.store);
        self.lock_items.extend(helpers(flow.usage, "carried"));
        Some(format!("{}\nwait 1\n{}", flow.definition, flow.usage).replace('$', "carried"))
    }

    /// A timed model cannot use a numeric variable as a time.
    pub(super) fn allows_single_use(&self, flow: &data_flow::SingleUse) -> bool {
        let is_time = ["for $", "within $", "promised $", "$..", "..$"]
            .iter()
            .any(|it| flow.ty == "1..2" && flow.usage.contains(it));
        self.allows(flow.usage) && !(is_time && self.is_timed)
    }

    /// Code that uses a local whose type comes from unreachable code alone.
    pub(super) fn unreachable_definition(&mut self, flows: &[(&str, &str)]) -> String {
        let (value, usage) = self.in_turn(flows, 4);
        if usage.contains("store.stamp") {
            declare(&mut self.store_items, data_flow::STAMP);
        }
        let definition = self.rng.one(&data_flow::UNREACHABLE_DEFINITIONS);
        format!("{}\n{usage}", definition.replace("VALUE", value)).replace('$', "traced-value")
    }
}

/// Declares the helpers of the variable `name` that code mentions.
pub(super) fn helpers(code: &str, name: &str) -> Vec<String> {
    let code = code.replace('$', name);
    let all = HELPERS.iter().map(|it| it.replace('$', name));
    all.filter(|it| mentions(&code, &[it.split(':').next().unwrap()]))
        .map(|it| format!("state\n  {it}"))
        .collect()
}
