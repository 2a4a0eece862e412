//! Renders the timeline's rows as a Mermaid sequence diagram. All model text is escaped.
//!
//! Each client and each service is a participant. A row has the text of each client that acts, and a *cell* of text for each service.
//! A *mark* is a piece of text in a cell that points out a violation. A *folded* row stands for a span of time instead of one step. A
//! model is *timed* if it has real durations instead of whole ticks.

use std::fmt::Write;

use fencepost_document::collections::IntoTree;
use fencepost_document::wording::counted;
use fencepost_language::program::{ClientId, ServiceId};
use fencepost_semantics::interpreter::Event;
use fencepost_semantics::property::CheckId;

use super::narrate::network::Delivery;
use super::rounding::rounded;
use super::svg::recorded::Step;
use super::timeline::cell::{Cell, NBSP, TextStyle};
use super::timeline::row::Row;
use super::timeline::rows::{Line, unmarked};
use super::{Trace, clocks, phrase, time, timeline};

/// The diagram, with the violation of `property` highlighted.
#[must_use]
pub fn draw(trace: &Trace, property: impl Into<CheckId>) -> String {
    let property = property.into();
    let trace = &*rounded(trace);
    let mut diagram = Diagram {
        trace,
        text: "sequenceDiagram\n".to_string(),
        depth: 1,
        skewed: clocks::skewed(trace),
    };
    diagram.title(property);
    diagram.participants();
    let mut in_loop = false;
    // The timeline has one remark at the start of a loop that repeats forever, and another remark at its end.
    for line in timeline::lines(trace, [property].into_iter().collect()) {
        match line {
            Line::Row(row) => diagram.row(&row),
            Line::Remark(_) if in_loop => diagram.end(),
            Line::Remark(_) => {
                in_loop = true;
                diagram.begin("loop forever");
            }
        }
    }
    diagram.text
}

/// Draws the diagram of steps that already have their text, such as the steps of a log or a test.
#[must_use]
pub fn of_steps(steps: &[Step]) -> String {
    let clients = steps.iter().flat_map(|step| &step.client).into_set();
    let servers = steps.iter().flat_map(|step| &step.server).into_set();
    let (first_server, names) = (
        clients.len(),
        Vec::from_iter(clients.into_iter().chain(servers)),
    );
    // The clients come first in `names`. `from` is where the search starts, so a server is not mistaken for a client with the same
    // name.
    let id = |name: &Option<String>, from: usize| {
        (from..names.len()).find(|index| Some(names[*index]) == name.as_ref())
    };
    let mut diagram = "sequenceDiagram\n".to_owned();
    for (index, name) in names.iter().enumerate() {
        let _ = writeln!(diagram, "    participant p{index} as {}", text(name));
    }
    for step in steps {
        let head = match (id(&step.client, 0), id(&step.server, first_server)) {
            (Some(client), Some(server)) => format!("p{client}->>p{server}"),
            (Some(client), None) => format!("Note over p{client}"),
            (None, _) => format!("Note over p0,p{}", names.len().saturating_sub(1)),
        };
        let _ = writeln!(diagram, "    {head}: {}", text(&step.text));
    }
    diagram
}

struct Diagram<'a> {
    trace: &'a Trace,
    text: String,
    /// Block nesting depth.
    depth: usize,
    /// The indices of the clocks that differ from true time.
    skewed: Vec<usize>,
}

impl Diagram<'_> {
    fn title(&mut self, property: CheckId) {
        let steps = counted(self.trace.steps.len(), "step");
        let faults = self.trace.faults();
        self.put(&format!(
            "title {}, {faults}, {steps}",
            self.trace.property_name(property)
        ));
    }

    fn participants(&mut self) {
        for client in self.trace.active_clients() {
            let name = text(&phrase::name(self.trace.program(), client));
            self.put(&format!("participant {} as {name}", id(client)));
        }
        let program = self.trace.program();
        for (service, it) in program.services.iter_enumerated() {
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

    fn row(&mut self, row: &Row) {
        let is_marked = row.services.iter().any(is_violation);
        if is_marked {
            self.begin("rect rgba(213, 94, 0, 0.2)");
        }
        let at = |instant: u64| time::short(self.trace.program(), instant);
        let tick = match row.folded {
            Some(length) if self.trace.program().timing.is_some() => {
                format!("t={} to {}:", at(row.tick), at(row.tick + length))
            }
            Some(ticks) if ticks > 1 => {
                format!("t={} to {}:", at(row.tick), at(row.tick + ticks - 1))
            }
            _ => format!("t={}{}:", at(row.tick), self.clocks(row)),
        };
        match (self.addressee(row), &row.delivery) {
            (Some((client, callee)), _) => self.exchange(row, client, callee, &tick),
            (None, Some(delivery)) => self.delivery(row, delivery, &tick),
            (None, None) => self.notes(row, &tick),
        }
        if is_marked {
            self.end();
        }
    }

    /// Draws a request and its reply.
    fn exchange(&mut self, row: &Row, client: ClientId, callee: ServiceId, tick: &str) {
        let (client, role_of) = (id(client), role(self.trace, callee));
        // Delayed messages get an open arrow.
        let arrow = if row.is_send { "-)" } else { "->>" };
        for (_, does, _) in &row.actions {
            self.put(&format!("{client}{arrow}{role_of}: {tick} {}", text(does)));
        }
        let reply_text = words(&row.services[callee]);
        if !reply_text.is_empty() {
            let arrow = if refuses(row) { "--x" } else { "-->>" };
            self.put(&format!("{role_of}{arrow}{client}: {}", text(&reply_text)));
        }
        for (other, cell) in row.services.iter_enumerated() {
            let other_text = words(cell);
            if other != callee && !other_text.is_empty() {
                self.note(&role(self.trace, other), &other_text);
            }
        }
        self.marks(row);
    }

    /// Readings of the skewed clocks: " (B's clock 14)".
    fn clocks(&self, row: &Row) -> String {
        let now = &self.trace.steps[row.position].after;
        let shown = clocks::shown(self.trace.program(), now);
        let differing = self.skewed.iter().copied();
        // Each entry of `shown` is the name of a clock and its reading.
        let readings: Vec<_> = differing
            .map(|clock| format!("{} {}", shown[clock].0, shown[clock].1))
            .collect();
        if readings.is_empty() {
            String::new()
        } else {
            format!(" ({})", text(&readings.join(", ")))
        }
    }

    /// Draws the arrival or the loss of a message that was sent in an earlier step.
    fn delivery(&mut self, row: &Row, delivery: &Delivery, tick: &str) {
        let program = self.trace.program();
        let client = self.trace.steps[row.position].client(program);
        let sender = match delivery.from {
            Some((service, _)) => Some(role(self.trace, service)),
            None => client.map(id),
        };
        let callee = role(self.trace, delivery.service);
        let sentence = text(&delivery.sentence(program));
        match sender {
            Some(client) if delivery.is_reply => {
                self.put(&format!("{callee}--x{client}: {tick} {sentence}"));
            }
            Some(client) => {
                let arrow = if !delivery.arrives() { "-x" } else { "->>" };
                self.put(&format!("{client}{arrow}{callee}: {tick} {sentence}"));
            }
            None => self.note_at(&callee, tick, &delivery.sentence(program)),
        }
        for (client, does, _) in &row.actions {
            self.note(&id(*client), does);
        }
        for (service, cell) in row.services.iter_enumerated() {
            // Skip the first text in the cell of the receiving service, which describes the delivery itself.
            let is_there = usize::from(service == delivery.service);
            let rest = Cell(cell.0.iter().skip(is_there).cloned().collect());
            let what = words(&rest);
            if !what.is_empty() {
                self.note(&role(self.trace, service), &what);
            }
        }
        self.marks(row);
    }

    /// Events without a message become notes.
    fn notes(&mut self, row: &Row, tick: &str) {
        for (client, does, _) in &row.actions {
            self.note_at(&id(*client), tick, does);
        }
        let last = self.trace.program().services.last_key().unwrap_or_default();
        for (service, cell) in row.services.iter_enumerated() {
            let what = words(cell);
            if what.is_empty() {
                continue;
            }
            let over = match (row.folded, self.trace.active_clients().first()) {
                (Some(_), Some(first)) => format!("{},{}", id(*first), role(self.trace, last)),
                _ => role(self.trace, service),
            };
            self.note_at(&over, tick, &what);
        }
        self.marks(row);
    }

    /// Draws each mark of a row as a note in capital letters.
    fn marks(&mut self, row: &Row) {
        for (service, cell) in row.services.iter_enumerated() {
            for (mark, _) in cell.0.iter().filter(|(_, style)| style.is_mark()) {
                self.note(&role(self.trace, service), &unmarked(mark).to_uppercase());
            }
        }
    }

    /// The caller and the service called, if the row has a call.
    fn addressee(&self, row: &Row) -> Option<(ClientId, ServiceId)> {
        match self.trace.steps[row.position].event {
            Event::Act { thread, .. } => Some((self.trace.client_of(thread), row.service?)),
            _ => None,
        }
    }

    fn note(&mut self, over: &str, what: &str) {
        self.put(&format!("Note over {over}: {}", text(what)));
    }

    fn note_at(&mut self, over: &str, tick: &str, what: &str) {
        self.put(&format!("Note over {over}: {tick} {}", text(what)));
    }

    fn begin(&mut self, what: &str) {
        self.put(what);
        self.depth += 1;
    }

    fn end(&mut self) {
        self.depth -= 1;
        self.put("end");
    }

    fn put(&mut self, line: &str) {
        let written = writeln!(self.text, "{:1$}{line}", "", 2 * self.depth);
        assert!(written.is_ok(), "a String takes whatever is written to it");
    }
}

fn id(client: ClientId) -> String {
    format!("client{client}")
}

/// A service's participant id.
fn role(trace: &Trace, service: ServiceId) -> String {
    match phrase::role(trace.program(), service) {
        Some(phrase::Role::Lock) => "lock".to_string(),
        _ if trace.program().services[service].name == "resource" => "resource".to_string(),
        Some(phrase::Role::Resource) => "resource".to_string(),
        None => format!("service{service}"),
    }
}

fn is_violation(cell: &Cell) -> bool {
    cell.0
        .iter()
        .any(|(_, style)| *style == TextStyle::Violation)
}

fn refuses(row: &Row) -> bool {
    row.actions
        .iter()
        .any(|(_, _, style)| *style == TextStyle::Refused)
}

/// The text of a cell without its marks.
fn words(cell: &Cell) -> String {
    let wanted = cell.0.iter().filter(|(_, style)| !style.is_mark());
    let texts: Vec<_> = wanted.map(|(text, _)| text.replace(NBSP, " ")).collect();
    texts.join(", ")
}

/// Escapes anything that Mermaid could parse, such as `;`, `%%`, `<` and `$$`, as a numeric entity.
fn text(text: &str) -> String {
    let mut escaped = String::with_capacity(text.len());
    for c in text.replace(NBSP, " ").chars() {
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
    fn mermaid_syntax_is_escaped_as_entities() {
        assert_eq!(text("A [0, 10), token 1"), "A [0, 10), token 1");
        assert_eq!(
            text("a;b #x; %%{init}%%"),
            "a#59;b #35;x#59; #37;#37;#123;init#125;#37;#37;"
        );
        assert_eq!(text("<b>\n$$"), "#60;b#62;#10;#36;#36;");
    }
}
