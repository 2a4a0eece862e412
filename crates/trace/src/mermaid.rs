//! A trace as a sequence diagram of Mermaid: who asks whom for what, in the order of time.
//!
//! Ticks in which nothing happens are folded, as in the timeline, and every message says its tick.

use std::fmt::Write;

use fencepost_language::document::wording::counted;
use fencepost_language::program::{ClientId, ServiceId};
use fencepost_semantics::interpreter::{Event, Observation};
use fencepost_semantics::property::Property;

use super::delivery::Arrival;
use super::step_summary::Deed;
use super::timeline::cell::{Cell, Look, TIE};
use super::timeline::row::Row;
use super::timeline::rows::{Line, rows, unmarked};
use super::{Trace, clocks, phrase, server_messages};

/// The diagram, with a mark where the trace violates the property.
#[must_use]
pub fn draw(trace: &Trace, property: Property) -> String {
    let mut diagram = Diagram {
        trace,
        text: "sequenceDiagram\n".to_string(),
        inside: 1,
    };
    diagram.title(property);
    diagram.participants();
    let mut in_loop = false;
    for line in rows(trace, [property].into_iter().collect()) {
        match line {
            Line::Row(row) => diagram.row(&row),
            Line::Remark(_) if in_loop => diagram.end(),
            Line::Remark(_) => {
                in_loop = true;
                diagram.begin("loop for ever");
            }
        }
    }
    diagram.text
}

struct Diagram<'a> {
    trace: &'a Trace,
    text: String,
    /// How many blocks are open around the next line.
    inside: usize,
}

impl Diagram<'_> {
    fn title(&mut self, property: Property) {
        let steps = counted(self.trace.steps.len(), "step");
        let faults = self.trace.faults();
        self.put(&format!("title {}, {faults}, {steps}", property.name()));
    }

    fn participants(&mut self) {
        for client in self.clients() {
            let name = text(&phrase::name(self.trace.program(), client));
            self.put(&format!("participant {} as {name}", id(client)));
        }
        let program = self.trace.program();
        for (service, it) in (0..).zip(&program.services) {
            let name = phrase::capital(&phrase::service(program, service));
            let name = match it.servers {
                1 => name,
                servers => format!("{name}, {servers} servers"),
            };
            self.put(&format!(
                "participant {} as {}",
                role(self.trace, service),
                text(&name)
            ));
        }
    }

    fn clients(&self) -> Vec<ClientId> {
        self.trace.active_clients()
    }

    fn row(&mut self, row: &Row) {
        let is_marked = row.services.iter().any(is_violation);
        if is_marked {
            self.begin("rect rgba(213, 94, 0, 0.2)");
        }
        let tick = match row.folded {
            Some(ticks) if ticks > 1 => format!("t={} to {}:", row.tick, row.tick + ticks - 1),
            _ => format!("t={}{}:", row.tick, self.clocks(row)),
        };
        match (self.addressee(row), &row.arrival) {
            (Some((client, whom)), _) => self.exchange(row, client, whom, &tick),
            (None, Some(arrival)) => self.arrival(row, arrival, &tick),
            (None, None) => self.happening(row, &tick),
        }
        if is_marked {
            self.end();
        }
    }

    /// A client's message, and the answer to it.
    fn exchange(&mut self, row: &Row, client: ClientId, whom: ServiceId, tick: &str) {
        let (client, role_of) = (id(client), role(self.trace, whom));
        // What travels has an open arrow: it arrives later.
        let step = &self.trace.steps[row.position];
        let travels = |seen: &Observation| server_messages::is_own(self.trace.program(), seen);
        let arrow = if step.seen.iter().any(travels) {
            "-)"
        } else {
            "->>"
        };
        for (_, does, _) in &row.deeds {
            self.put(&format!("{client}{arrow}{role_of}: {tick} {}", text(does)));
        }
        let said = words(&row.services[usize::from(whom)], |look| !is_mark(look));
        if !said.is_empty() {
            let arrow = if refuses(row) { "--x" } else { "-->>" };
            self.put(&format!("{role_of}{arrow}{client}: {}", text(&said)));
        }
        for (other, cell) in (0..).zip(&row.services) {
            let meanwhile = words(cell, |look| !is_mark(look));
            if other != whom && !meanwhile.is_empty() {
                self.note(&role(self.trace, other), &meanwhile);
            }
        }
        self.marks(row);
    }

    /// What the clocks show that differ from true time: " (B's clock 14)".
    fn clocks(&self, row: &Row) -> String {
        let now = &self.trace.steps[row.position].after;
        let shown = clocks::shown(self.trace.program(), now);
        let differing = clocks::that_differ(self.trace).into_iter();
        let told: Vec<_> = differing
            .map(|clock| format!("{} {}", shown[clock].0, shown[clock].1))
            .collect();
        match told.is_empty() {
            true => String::new(),
            false => format!(" ({})", text(&told.join(", "))),
        }
    }

    /// A message that was sent before arrives, or its answer is lost.
    fn arrival(&mut self, row: &Row, arrival: &Arrival, tick: &str) {
        let program = self.trace.program();
        let client = self.trace.steps[row.position].client(program);
        let sender = match arrival.from {
            Some((service, _)) => Some(role(self.trace, service)),
            None => client.map(id),
        };
        let whom = role(self.trace, arrival.service);
        let sentence = text(&arrival.sentence(program));
        match sender {
            Some(client) if arrival.is_answer => {
                self.put(&format!("{whom}--x{client}: {tick} {sentence}"));
            }
            Some(client) => {
                let arrow = if arrival.is_fault { "-x" } else { "->>" };
                self.put(&format!("{client}{arrow}{whom}: {tick} {sentence}"));
            }
            None => self.note_at(&whom, tick, &arrival.sentence(program)),
        }
        for (service, cell) in (0..).zip(&row.services) {
            let is_there = usize::from(service == arrival.service);
            let rest = Cell(cell.0.iter().skip(is_there).cloned().collect());
            let what = words(&rest, |look| !is_mark(look));
            if !what.is_empty() {
                self.note(&role(self.trace, service), &what);
            }
        }
        self.marks(row);
    }

    /// What happens without a message: notes beside those that it happens to.
    fn happening(&mut self, row: &Row, tick: &str) {
        for (client, does, _) in &row.deeds {
            self.note_at(&id(*client), tick, does);
        }
        let last = self.trace.program().services.len().saturating_sub(1);
        let last = ServiceId::try_from(last).unwrap_or(ServiceId::MAX);
        for (service, cell) in (0..).zip(&row.services) {
            let what = words(cell, |look| !is_mark(look));
            if what.is_empty() {
                continue;
            }
            let over = match (row.folded, self.clients().first()) {
                (Some(_), Some(first)) => format!("{},{}", id(*first), role(self.trace, last)),
                _ => role(self.trace, service),
            };
            self.note_at(&over, tick, &what);
        }
        self.marks(row);
    }

    fn marks(&mut self, row: &Row) {
        for (service, cell) in (0..).zip(&row.services) {
            for (mark, _) in cell.0.iter().filter(|(_, look)| is_mark(*look)) {
                self.note(&role(self.trace, service), &unmarked(mark).to_uppercase());
            }
        }
    }

    /// Whom the client of the row speaks to; `None` if it speaks to nobody.
    fn addressee(&self, row: &Row) -> Option<(ClientId, ServiceId)> {
        let program = self.trace.program();
        let step = &self.trace.steps[row.position];
        let Event::Act { thread, .. } = step.event else {
            return None;
        };
        if row.folded.is_some() {
            return None;
        }
        let of_lock = |lock: u8| program.locks[usize::from(lock)].service;
        let of_data = |data: u8| program.data[usize::from(data)].service;
        let whom = match Deed::of(self.trace, row.position, thread) {
            Deed::Acquired { lock, .. }
            | Deed::Denied { lock, .. }
            | Deed::Unanswered(lock)
            | Deed::Promised { lock, .. }
            | Deed::Waits { lock }
            | Deed::Renewed { lock }
            | Deed::Released { lock, .. } => of_lock(lock),
            Deed::Read { data, .. } | Deed::Write { data, .. } => of_data(data),
            Deed::Checked { service, .. }
            | Deed::Called { service, .. }
            | Deed::Sent { service, .. } => service,
            Deed::LookedAtTimer { .. }
            | Deed::Effect { .. }
            | Deed::Served { .. }
            | Deed::Held(_)
            | Deed::Dropped(_)
            | Deed::Wants(_)
            | Deed::WentOn => return None,
        };
        Some((self.trace.client_of(thread), whom))
    }

    fn note(&mut self, over: &str, what: &str) {
        self.put(&format!("Note over {over}: {}", text(what)));
    }

    fn note_at(&mut self, over: &str, tick: &str, what: &str) {
        self.put(&format!("Note over {over}: {tick} {}", text(what)));
    }

    fn begin(&mut self, what: &str) {
        self.put(what);
        self.inside += 1;
    }

    fn end(&mut self) {
        self.inside -= 1;
        self.put("end");
    }

    fn put(&mut self, line: &str) {
        let written = writeln!(self.text, "{:1$}{line}", "", 2 * self.inside);
        debug_assert!(written.is_ok(), "a String takes whatever is written to it");
    }
}

fn id(client: ClientId) -> String {
    format!("client{client}")
}

/// What the diagram calls a service: the library's two by their roles.
fn role(trace: &Trace, service: ServiceId) -> String {
    match phrase::service(trace.program(), service).as_str() {
        "lock service" => "lock".to_string(),
        "resource" => "resource".to_string(),
        _ => format!("service{service}"),
    }
}

fn is_mark(look: Look) -> bool {
    matches!(look, Look::Violation | Look::Note)
}

fn is_violation(cell: &Cell) -> bool {
    cell.0.iter().any(|(_, look)| *look == Look::Violation)
}

fn refuses(row: &Row) -> bool {
    row.deeds.iter().any(|(_, _, look)| *look == Look::Refused)
}

fn words(cell: &Cell, wanted: impl Fn(Look) -> bool) -> String {
    let wanted = cell.0.iter().filter(|(_, look)| wanted(*look));
    let texts: Vec<_> = wanted.map(|(text, _)| text.replace(TIE, " ")).collect();
    texts.join(", ")
}

/// The text with everything as a numbered entity that Mermaid could take for its own: it ends
/// statements at `;`, reads directives between `%%`, markup between `<` and `>`, and formulas between
/// `$$`.
fn text(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.replace(TIE, " ").chars() {
        if c.is_alphanumeric() || " ,.()[]'+-=/⋮…×".contains(c) {
            escaped.push(c);
        } else {
            let _ = write!(escaped, "#{};", u32::from(c));
        }
    }
    escaped
}

#[cfg(test)]
mod tests {
    use super::text;

    #[test]
    fn whatever_could_be_syntax_becomes_an_entity() {
        assert_eq!(text("A [0, 10), token 1"), "A [0, 10), token 1");
        assert_eq!(
            text("a;b #x; %%{init}%%"),
            "a#59;b #35;x#59; #37;#37;#123;init#125;#37;#37;"
        );
        assert_eq!(text("<b>\n$$"), "#60;b#62;#10;#36;#36;");
    }
}
