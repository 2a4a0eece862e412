//! The lanes of a diagram and their names. Servers of one service with the same history share a lane.

use std::collections::BTreeMap;

use fencepost_language::program::{Program, ServerId};

use super::elements::Actor;
use super::figures::Figures;
use super::paint::{Canvas, Colour, LINE, length, lines_height, text_width};
use super::rows::Rows;
use super::spans::{self, Span};
use crate::phrase;
use crate::timeline::cell::width;

/// The width that the lanes share, unless that makes them too narrow or too wide.
const ROOM: f64 = 300.0;
const NARROWEST: f64 = 34.0;
const WIDEST: f64 = 64.0;
/// Names wrap at this many characters, and words are broken at [`WORD`].
const NAME: usize = 10;
const WORD: usize = 16;
/// The space between two names, and above and below them.
const PADDING: f64 = 8.0;

pub(super) struct Lane {
    /// A client, or servers of one service.
    pub actors: Vec<Actor>,
    pub spans: Vec<Span>,
    pub left: f64,
    pub right: f64,
    /// Which of several servers it shows: "2", "1, 3", "all 5".
    numbers: Vec<String>,
}

impl Lane {
    /// The x of the lifeline.
    pub(super) fn x(&self) -> f64 {
        f64::midpoint(self.left, self.right)
    }

    pub(super) fn colour(&self) -> Colour {
        Colour::of(self.actors[0])
    }

    /// "A", "redis 1, 3".
    pub(super) fn name(&self, program: &Program) -> String {
        match self.actors[0] {
            Actor::Client(client) => phrase::name(program, client),
            Actor::Server(service, _) => {
                let some = phrase::some(program, " ", service, &servers(&self.actors));
                phrase::service(program, service) + &some
            }
        }
    }
}

/// The name of a client or service, over all its lanes.
struct Title {
    lines: Vec<String>,
    left: f64,
    right: f64,
    colour: Colour,
}

pub(super) struct Lanes {
    pub all: Vec<Lane>,
    titles: Vec<Title>,
    pub left: f64,
    pub right: f64,
    pub header_height: f64,
}

impl Lanes {
    pub(super) fn new(rows: &Rows<'_>, figures: &Figures, left: f64) -> Lanes {
        let program = rows.trace.program();
        let clients = rows.trace.client_ids();
        let clients = clients.map(|it| (phrase::name(program, it), vec![Actor::Client(it)]));
        let services = (0..).take(program.services.len());
        let services =
            services.map(|it| (phrase::service(program, it), Actor::servers(program, it)));
        let owners: Vec<_> = clients
            .chain(services)
            .map(|(name, actors)| (name, lanes_of(rows, figures, &actors)))
            .collect();
        Lanes::placed(owners, left)
    }

    /// One lane without bars for each name.
    pub(super) fn named(owners: impl Iterator<Item = (String, Actor)>, left: f64) -> Lanes {
        let lane = |actor| Lane {
            actors: vec![actor],
            spans: Vec::new(),
            left: 0.0,
            right: 0.0,
            numbers: Vec::new(),
        };
        Lanes::placed(owners.map(|it| (it.0, vec![lane(it.1)])).collect(), left)
    }

    fn placed(owners: Vec<(String, Vec<Lane>)>, left: f64) -> Lanes {
        let share = ROOM / length(owners.iter().map(|it| it.1.len()).sum());
        let (mut all, mut titles, mut right) = (Vec::new(), Vec::new(), left);
        for (name, lanes) in owners {
            let (lines, start) = (wrapped(&name), right);
            let least = share
                .clamp(NARROWEST, WIDEST)
                .max(widest(&lines) / length(lanes.len()));
            let colour = lanes.first().map_or(Colour::FAINT, Lane::colour);
            for mut lane in lanes {
                lane.left = right;
                right += least.max(widest(&lane.numbers));
                lane.right = right;
                all.push(lane);
            }
            titles.push(Title {
                lines,
                left: start,
                right,
                colour,
            });
        }
        let title_lines = titles.iter().map(|it| it.lines.len()).max();
        let number_lines = all.iter().map(|it| it.numbers.len()).max();
        let lines = title_lines.unwrap_or(0) + number_lines.unwrap_or(0);
        Lanes {
            all,
            titles,
            left,
            right,
            header_height: lines_height(lines) + 2.0 * PADDING,
        }
    }

    pub(super) fn of(&self, actor: Actor) -> &Lane {
        let lane = self.all.iter().find(|it| it.actors.contains(&actor));
        lane.expect("every client and server has a lane")
    }

    /// The names as a picture of their own.
    pub(super) fn header(&self, width: f64) -> String {
        let mut canvas = Canvas::new(
            (width, self.header_height),
            "Lanes",
            "The clients and servers",
        );
        self.draw_names(&mut canvas, width);
        canvas.finish()
    }

    pub(super) fn draw_names(&self, canvas: &mut Canvas, width: f64) {
        let bottom = self.header_height;
        canvas.tint((0.0, 0.0), (width, bottom), Colour::HEADER, 1.0);
        let title_lines = self.titles.iter().map(|it| it.lines.len()).max();
        let rule = PADDING / 2.0 + lines_height(title_lines.unwrap_or(0)) + 2.0;
        for title in &self.titles {
            let (x, top) = (
                f64::midpoint(title.left, title.right),
                rule - 2.0 - lines_height(title.lines.len()),
            );
            for (index, line) in title.lines.iter().enumerate() {
                canvas.centred((x, top + lines_height(index) + LINE / 2.0), line, true);
            }
            let ends = ((title.left + 4.0, rule), (title.right - 4.0, rule));
            canvas.line(ends.0, ends.1, title.colour, 3.0);
        }
        for lane in &self.all {
            for (index, line) in lane.numbers.iter().enumerate() {
                let y = rule + 4.0 + lines_height(index) + LINE / 2.0;
                canvas.centred((lane.x(), y), line, false);
            }
        }
        canvas.line((0.0, bottom), (width, bottom), Colour::GRID, 2.0);
    }
}

/// One lane for each history among the actors, not yet placed.
fn lanes_of(rows: &Rows<'_>, figures: &Figures, actors: &[Actor]) -> Vec<Lane> {
    let mut groups = BTreeMap::<_, Vec<Actor>>::new();
    for &actor in actors {
        let marks = figures.marks.range((actor, 0)..=(actor, usize::MAX));
        let marks: Vec<_> = marks.map(|(key, symbol)| (key.1, *symbol)).collect();
        let mut arrows: Vec<_> = figures
            .arrows
            .iter()
            .filter(|it| it.from.0 == actor || it.to.0 == actor)
            .map(|it| {
                let ends = [it.from, it.to].map(|end| ((end.0 != actor).then_some(end.0), end.1));
                (ends, it.client, it.is_reply, it.fate)
            })
            .collect();
        arrows.sort_unstable();
        let history = (spans::of(rows, actor), marks, arrows);
        groups.entry(history).or_default().push(actor);
    }
    let lane = |((spans, ..), group): ((Vec<Span>, _, _), Vec<Actor>)| Lane {
        numbers: match actors.len() {
            1 => Vec::new(),
            all if all == group.len() => vec![format!("all {all}")],
            _ => wrapped(&phrase::numbers(&servers(&group))),
        },
        actors: group,
        spans,
        left: 0.0,
        right: 0.0,
    };
    let mut lanes: Vec<_> = groups.into_iter().map(lane).collect();
    lanes.sort_by_key(|it| it.actors[0]);
    lanes
}

fn servers(actors: &[Actor]) -> Vec<ServerId> {
    let server = |actor: &Actor| match *actor {
        Actor::Server(_, server) => Some(server),
        Actor::Client(_) => None,
    };
    actors.iter().filter_map(server).collect()
}

fn wrapped(name: &str) -> Vec<String> {
    let longest = name.split([' ', '-']).map(width).max().unwrap_or(0);
    let lines = textwrap::wrap(name, (longest + 1).clamp(NAME, WORD)).into_iter();
    lines.map(String::from).collect()
}

/// The width that these lines need.
fn widest(lines: &[String]) -> f64 {
    lines.iter().map(|it| text_width(it)).fold(0.0, f64::max) + PADDING
}
