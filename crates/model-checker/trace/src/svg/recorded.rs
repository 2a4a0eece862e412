//! Draws the steps of a real system, from a log or a test, like those of a model.
//!
//! The result is a sequence diagram with one row for each step. Each client and each server has a *lane*, a column with a vertical
//! *lifeline*. A *bar* beside a client's lifeline shows the period in which the client *acts as holder*, that is, believes that it
//! holds the lock. A *band* is the vertical range of a row together with its text.

use fencepost_document::collections::IntoTree;
use fencepost_document::wording::counted;
use fencepost_language::program::{ClientId, LockId, ServiceId};

use super::Diagram;
use super::elements::{Actor, Condition, Fate, Symbol};
use super::lanes::Lanes;
use super::legend::{Legend, Sign};
use super::paint::{CHARACTER, Canvas, Colour, GAP, MARGIN, length, text_width, towards};
use super::rows::{Band, Text};
use crate::timeline::cell::TextStyle;

/// The most characters in a line of text. Real requests are longer than the requests of a model.
const COLUMNS: usize = 72;
const FEWEST_COLUMNS: usize = 24;
/// A lost response ends this far before its client's lifeline, which is clear of the client's bar.
const SHORT: f64 = 21.0;

/// One row of a diagram.
#[derive(Clone, Debug, Default)]
pub struct Step {
    /// When it happens, as it is shown.
    pub time: String,
    /// Whose step it is.
    pub client: Option<String>,
    /// The server at the other end of a message.
    pub server: Option<String>,
    /// The other servers that the request reaches in the same step.
    pub further_servers: Vec<String>,
    /// What is drawn.
    pub kind: Kind,
    /// Whether the step ends its client's bar, as [`Kind::Drop`] does, whatever the step's kind is.
    pub ends_hold: bool,
    /// Whether the server responds, but the response does not reach the client.
    pub is_response_lost: bool,
    /// The text that stands beside the step.
    pub text: String,
}

/// What a [`Step`] is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Kind {
    /// Anything else; with a server, a call and its answer.
    #[default]
    Plain,
    /// A call that the server refuses.
    Refused,
    /// A call without an answer.
    Unanswered,
    /// A message from the server.
    Notice,
    /// An injected fault.
    Fault,
    /// The client begins to act as holder.
    Hold,
    /// The client stops acting as holder.
    Drop,
    /// The steps before violate a property.
    Violation,
    /// The steps before violate a property, but the violation is not a failure.
    Tolerated,
}

impl Step {
    /// A step without time, client or server.
    #[must_use]
    pub fn new(kind: Kind, text: String) -> Step {
        Step {
            kind,
            text,
            ..Step::default()
        }
    }

    /// The fates of the step's request and of its response. `None` stands for a message that the step does not have.
    fn messages(&self) -> [Option<Fate>; 2] {
        let response = if self.is_response_lost {
            Fate::Lost
        } else {
            Fate::Arrives
        };
        [
            (self.kind != Kind::Notice).then_some(Fate::Arrives),
            (self.kind != Kind::Unanswered).then_some(response),
        ]
    }

    /// The symbols that this step draws, each of which needs an entry in the legend.
    fn signs(&self) -> impl Iterator<Item = Sign> {
        let own = match self.kind {
            Kind::Refused => Some(Sign::Mark(Symbol::Refused)),
            Kind::Fault => Some(Sign::Mark(Symbol::Fault)),
            Kind::Hold => Some(Sign::Bar(Condition::Holder(ClientId(0), LockId(0)))),
            _ => None,
        };
        // The flag says whether the message is a reply.
        let messages = self.messages().into_iter().zip([false, true]);
        let arrows = messages.filter_map(|(fate, is_reply)| Some(Sign::Arrow(fate?, is_reply)));
        arrows.filter(|_| self.server.is_some()).chain(own)
    }

    fn paragraph(&self) -> Text {
        match (&self.client, self.kind) {
            (_, Kind::Violation) => Text::new(self.text.clone(), TextStyle::Violation),
            (_, Kind::Tolerated) => Text::new(self.text.clone(), TextStyle::Note),
            (Some(client), _) => Text::about(client, &self.text),
            (None, _) => Text::new(self.text.clone(), TextStyle::Idle),
        }
    }
}

struct Scene<'a> {
    steps: &'a [Step],
    clients: Vec<&'a String>,
    servers: Vec<&'a String>,
    /// The lanes of the clients, followed by the lanes of the servers.
    lanes: Lanes,
    bands: Vec<Band>,
    legend: Legend,
    width: f64,
    bottom: f64,
}

/// Draws the steps in their order, with a lane for each client and server that they name.
#[must_use]
pub fn diagram(steps: &[Step]) -> Diagram {
    let servers = distinct(
        steps
            .iter()
            .flat_map(|step| step.server.iter().chain(&step.further_servers)),
    );
    draw(&Scene::new(steps, servers, f64::INFINITY))
}

/// Draws the steps with these servers in this order. The diagram is `width` pixels wide if its lanes allow that.
#[must_use]
pub fn diagram_within(steps: &[Step], servers: &[String], width: f64) -> Diagram {
    draw(&Scene::new(steps, Vec::from_iter(servers), width))
}

fn draw(scene: &Scene<'_>) -> Diagram {
    Diagram {
        svg: scene.paint(),
        header: scene.lanes.header(scene.width),
        width: scene.width,
        height: scene.legend.bottom,
        rows: scene.bands.iter().map(|it| (it.top, it.bottom)).collect(),
    }
}

fn distinct<'a>(names: impl Iterator<Item = &'a String>) -> Vec<&'a String> {
    Vec::from_iter(names.into_set())
}

impl<'a> Scene<'a> {
    fn new(steps: &'a [Step], servers: Vec<&'a String>, width: f64) -> Scene<'a> {
        let clients = distinct(steps.iter().flat_map(|it| &it.client));
        // An actor only selects the colour here.
        let owners = clients
            .iter()
            .zip(ClientId(0).onwards().cycle().map(Actor::Client));
        let owners = owners.chain(
            servers
                .iter()
                .map(|it| (it, Actor::Server(ServiceId(0), 0))),
        );
        let times = steps.iter().map(|it| text_width(&it.time));
        let lanes = Lanes::named(
            owners.map(|(name, actor)| (name.to_string(), actor)),
            MARGIN + times.fold(0.0, f64::max),
            width - length(FEWEST_COLUMNS) * CHARACTER - 2.0 * MARGIN,
        );
        let width_with = |columns| lanes.right + length(columns) * CHARACTER + 2.0 * MARGIN;
        let columns = (FEWEST_COLUMNS..=COLUMNS)
            .rfind(|columns| width_with(*columns) <= width)
            .unwrap_or(FEWEST_COLUMNS);
        let mut bottom = lanes.header_height;
        let bands = steps
            .iter()
            .map(|it| Band::stacked(&mut bottom, &[it.paragraph()], columns));
        let bands = bands.collect();
        let signs = steps.iter().flat_map(Step::signs).into_set();
        Scene {
            bands,
            legend: Legend::of_signs(signs, bottom, width_with(columns)),
            width: width_with(columns),
            steps,
            clients,
            servers,
            lanes,
            bottom,
        }
    }

    fn paint(&self) -> String {
        let description = counted(self.steps.len(), "step");
        let mut canvas = Canvas::new((self.width, self.legend.bottom), "Timeline", &description);
        let mut time = "";
        for (step, band) in self.steps.iter().zip(&self.bands) {
            let is_new =
                !step.time.is_empty() && std::mem::replace(&mut time, &step.time) != step.time;
            band.draw_background(&mut canvas, self.width, is_new.then_some(time), MARGIN);
            band.draw_text(&mut canvas, self.lanes.right);
        }
        for lane in &self.lanes.all {
            let (x, top) = (lane.x, self.lanes.header_height);
            canvas.line((x, top), (x, self.bottom), Colour::LIFELINE, 1.0);
        }
        for index in 0..self.steps.len() {
            self.draw_step(&mut canvas, index);
        }
        self.lanes.draw_names(&mut canvas, self.width);
        let (left, right) = ((0.0, self.bottom), (self.width, self.bottom));
        canvas.line(left, right, Colour::GRID, 1.0);
        canvas.group("legend", "", |canvas| self.legend.draw(canvas));
        canvas.finish()
    }

    fn draw_step(&self, canvas: &mut Canvas, index: usize) {
        let (step, y) = (&self.steps[index], self.bands[index].marks());
        let Some(client) = self
            .clients
            .iter()
            .position(|it| Some(*it) == step.client.as_ref())
        else {
            return;
        };
        let lane = &self.lanes.all[client];
        if let (Kind::Hold, Actor::Client(id)) = (step.kind, lane.actors[0]) {
            let mut later = self.steps.iter().zip(&self.bands).skip(index);
            let end = later.find(|(other, _)| {
                (other.ends_hold || other.kind == Kind::Drop) && other.client == step.client
            });
            let range = (y, end.map_or(self.bottom, |it| it.1.marks()));
            canvas.bar(lane.x + 11.0, range, Condition::Holder(id, LockId(0)));
        }
        let servers = step.server.iter().chain(&step.further_servers);
        for server in servers.filter_map(|name| self.servers.iter().position(|own| *own == name)) {
            let server = &self.lanes.all[self.clients.len() + server];
            let [request, response] = step.messages();
            let mut arrow = |from, to, is_reply, fate| {
                let gap = if fate == Fate::Lost { SHORT } else { GAP };
                canvas.group("arrow", Sign::Arrow(fate, is_reply).meaning(), |canvas| {
                    canvas.arrow(
                        [from, towards(to, from, gap)],
                        is_reply,
                        fate,
                        lane.colour(),
                    );
                });
            };
            if let Some(fate) = request {
                // The third argument says whether the arrow is a reply. A reply is drawn a little below its request.
                arrow((lane.x, y), (server.x, y), false, fate);
            }
            if let Some(fate) = response {
                arrow((server.x, y + 7.0), (lane.x, y + 7.0), true, fate);
            }
            let symbol = if step.kind == Kind::Refused {
                Symbol::Refused
            } else {
                Symbol::Step
            };
            canvas.symbol((server.x, y), symbol, server.colour());
        }
        let symbol = if step.kind == Kind::Fault {
            Symbol::Fault
        } else {
            Symbol::Step
        };
        canvas.symbol((lane.x, y), symbol, lane.colour());
    }
}
