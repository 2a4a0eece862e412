//! Imports the lock operations of a Jepsen history.

use std::collections::{BTreeSet, HashMap};

use serde_json::Value;

use super::BadLine;
use crate::event::{Event, Op, Outcome};
use crate::history::History;
use crate::time::{Nanos, Unit};

/// All times are read on the node that runs the test.
const HOST: &str = "control";

pub(super) fn is_operation(value: &Value) -> bool {
    value.get("op").is_none() && value.get("type").is_some() && value.get("f").is_some()
}

/// When an operation was logged.
#[derive(Clone, Copy)]
struct Stamp {
    time: Option<Nanos>,
    /// The number of lock operations up to it.
    position: Nanos,
}

/// An invocation and its completion.
struct Call {
    process: i64,
    op: Op,
    result: Outcome,
    /// The key, in a test of several independent locks.
    lock: Option<Box<str>>,
    fence: Option<u64>,
    start: Stamp,
    end: Option<Stamp>,
    /// That of the completion, if there is one.
    line: u32,
}

/// A lock that a client holds.
struct Held {
    /// The number of acquisitions that it has not released.
    depth: usize,
    fence: Option<u64>,
}

#[derive(Default)]
pub(super) struct Import {
    unit: Unit,
    calls: Vec<Call>,
    /// The open call of each process.
    pending: HashMap<i64, usize>,
    /// The owner that each process acts for, where operations name it.
    clients: HashMap<i64, String>,
    position: Nanos,
    is_untimed: bool,
    other_functions: BTreeSet<String>,
}

impl Import {
    pub(super) fn new(unit: Unit) -> Import {
        Import {
            unit,
            ..Import::default()
        }
    }

    pub(super) fn add(&mut self, operation: &Value, line: u32) -> Result<(), BadLine> {
        self.pair(operation, line).map_err(|it| (line, it))
    }

    fn pair(&mut self, operation: &Value, line: u32) -> Result<(), String> {
        let word = |key: &str| Some(operation[key].as_str()?.trim_start_matches(':'));
        let process = match (operation["process"].as_i64(), word("process")) {
            (Some(process), _) => Some(process),
            (None, Some("nemesis")) => return Ok(()),
            (None, text) => text.and_then(|it| it.parse().ok()),
        };
        let (Some(process), Some(kind), Some(function)) = (process, word("type"), word("f")) else {
            return Err("a Jepsen operation needs `type`, `f` and a numeric `process`".to_owned());
        };
        let op = match function {
            "acquire" | "lock" => Op::Acquire,
            "release" | "unlock" => Op::Release,
            _ => {
                self.other_functions.insert(format!("`{function}`"));
                return Ok(());
            }
        };
        let stamp = self.stamp(&operation["time"])?;
        let (lock, value) = match operation["value"].as_array().map(Vec::as_slice) {
            Some([key, value]) => (Some(text(key).into()), value),
            _ => (None, &operation["value"]),
        };
        if !value["client"].is_null() {
            self.clients.insert(process, text(&value["client"]));
        }
        let result = match kind {
            "ok" => Outcome::Ok,
            "fail" => Outcome::Refused,
            "info" => Outcome::Unknown,
            "invoke" => {
                if let Some(open) = self.pending.insert(process, self.calls.len()) {
                    let open = self.calls[open].line;
                    return Err(format!(
                        "process {process} has not completed its call of line {open}"
                    ));
                }
                self.calls.push(Call {
                    process,
                    op,
                    result: Outcome::Unknown,
                    lock,
                    fence: None,
                    start: stamp,
                    end: None,
                    line,
                });
                return Ok(());
            }
            _ => {
                return Err(format!(
                    "`type` is `{kind}`: expected `invoke`, `ok`, `fail` or `info`"
                ));
            }
        };
        let call = self.pending.remove(&process).map(|it| &mut self.calls[it]);
        let call = call.filter(|it| it.op == op);
        let call = call.ok_or_else(|| format!("process {process} has not invoked `{function}`"))?;
        (call.result, call.end, call.line) = (result, Some(stamp), line);
        call.fence = match &value["fence"] {
            Value::Null => None,
            fence => Some(fence.as_u64().ok_or("`fence` must be an integer from 0")?),
        };
        // Fence 0 stands for none.
        call.fence.take_if(|it| *it == 0);
        Ok(())
    }

    fn stamp(&mut self, time: &Value) -> Result<Stamp, String> {
        let time = (!time.is_null()).then(|| self.unit.time(&text(time)));
        let time = time.transpose().map_err(|why| format!("`time`: {why}"))?;
        self.is_untimed |= time.is_none();
        self.position += 1;
        let position = self.position;
        Ok(Stamp { time, position })
    }

    /// Adds the calls. Of nested acquisitions and releases, the outermost are the grant.
    pub(super) fn finish(self, history: &mut History) -> Result<(), BadLine> {
        let time = |it: Stamp| it.time.filter(|_| !self.is_untimed).unwrap_or(it.position);
        let mut held: HashMap<(String, Option<&str>), Held> = HashMap::new();
        for call in &self.calls {
            let client = self.clients.get(&call.process).cloned();
            let client = client.unwrap_or_else(|| format!("process {}", call.process));
            let key = (client.clone(), call.lock.as_deref());
            let op = match (call.op, call.result, held.get_mut(&key)) {
                (Op::Acquire, Outcome::Ok, Some(held)) if held.fence == call.fence => {
                    held.depth += 1;
                    continue;
                }
                (Op::Acquire, Outcome::Ok, _) => {
                    let fence = call.fence;
                    held.insert(key, Held { depth: 1, fence });
                    Op::Acquire
                }
                (Op::Acquire, Outcome::Refused, Some(_)) => continue,
                // The process ends here, and nothing says what becomes of its lock.
                (Op::Acquire, Outcome::Unknown, Some(_)) => {
                    held.remove(&key);
                    Op::Lost
                }
                (Op::Release, Outcome::Ok, Some(held @ Held { depth: 2.., .. })) => {
                    held.depth -= 1;
                    continue;
                }
                (op, ..) => {
                    held.remove(&key);
                    op
                }
            };
            let event = Event {
                result: call.result,
                host: Some(HOST.into()),
                lock: call.lock.as_deref().map(Into::into),
                end: call.end.map(time),
                token: call.fence.filter(|_| op == Op::Acquire),
                ..Event::new(op, client, time(call.start))
            };
            (history.push(&event, call.line)).map_err(|it| (call.line, it))?;
        }
        for (client, _) in held.keys() {
            let client = history.intern(client).map_err(|it| (1, it))?;
            history.survivors.insert(client);
        }
        history.is_untimed = self.is_untimed;
        if self.is_untimed {
            let assumption = "operations happen in the order of their lines";
            history.assumptions.push(assumption.to_owned());
        }
        if !self.other_functions.is_empty() {
            let functions = Vec::from_iter(self.other_functions).join(", ");
            (history.warnings).push(format!("ignored operations: {functions}"));
        }
        Ok(())
    }
}

fn text(value: &Value) -> String {
    value
        .as_str()
        .map_or_else(|| value.to_string(), str::to_owned)
}
