//! Lays out the lanes of a sequence diagram, and draws their names. All lengths are in pixels, unless they count characters.
//!
//! A *lane* is a column with a vertical *lifeline*. A *span* is a period, such as a lease or a pause, and is drawn as a vertical
//! *bar*. A *track* is a place for bars to the right of the lifeline. An *owner* is a client or a service, and can have several lanes.
//!
//! Servers of one service share a lane if they have the same history, that is, the same bars, marks and arrows. A client with several
//! threads has a narrow lane for each thread, followed by a lane for what concerns the client as a whole. *Compact* lanes are used if
//! there is little room. They are narrower than their names, which then stand on different lines.

use std::collections::{BTreeMap, BTreeSet};

use fencepost_document::collections::{IntoTree, OrderBy};
use fencepost_document::wording::truncated;
use fencepost_language::program::{ClientId, Program, ServerId};

use super::elements::{Actor, Track};
use super::figures::Figures;
use super::paint::{Canvas, Colour, LINE, length, lines_height, text_width};
use super::rows::Rows;
use super::spans::{self, Span};
use crate::phrase;
use crate::timeline::cell::{TextStyle, width};
use crate::timers::{self, Period};

/// The width that the lanes share, unless that makes them too narrow or too wide.
const ROOM: f64 = 300.0;
const NARROWEST: f64 = 34.0;
const WIDEST: f64 = 64.0;
/// Names wrap at this many characters, and words are broken at [`WORD`].
const NAME: usize = 10;
const WORD: usize = 16;
/// The space between two names, and above and below them.
const PADDING: f64 = 8.0;
/// The width of a thread's lane.
const THREAD: f64 = 24.0;
/// The least width of a compact lane, and the most characters of its name.
const COMPACT: f64 = 14.0;
const COMPACT_NAME: usize = 24;
/// The distance from a lifeline to its first track, and between two tracks.
const FIRST_TRACK: f64 = 12.0;
const TRACK: f64 = 7.0;

#[derive(Clone)]
pub(super) struct Lane {
    /// A client, a thread, or servers of one service.
    pub actors: Vec<Actor>,
    pub spans: Vec<Span>,
    pub left: f64,
    pub right: f64,
    /// The x of the lifeline.
    pub x: f64,
    /// Whether the lane has a lifeline. A client does not need a lifeline if only its threads act.
    pub has_lifeline: bool,
    /// The lines of text that say which of several servers the lane shows, such as "2", "1, 3" or "all 5".
    numbers: Vec<String>,
    /// The name of the thread, if this is the lane of a thread.
    thread: Option<String>,
}

impl Lane {
    /// Creates a lane that does not have a position yet.
    fn new(actors: Vec<Actor>, spans: Vec<Span>) -> Lane {
        Lane {
            actors,
            spans,
            left: 0.0,
            right: 0.0,
            x: 0.0,
            has_lifeline: true,
            numbers: Vec::new(),
            thread: None,
        }
    }

    fn tracks(&self) -> BTreeSet<Track> {
        self.spans
            .iter()
            .filter_map(|it| it.condition.track())
            .into_set()
    }

    /// Each span with its x. The tracks are to the right of the lifeline.
    pub(super) fn bars(&self) -> impl Iterator<Item = (f64, &Span)> {
        let tracks = self.tracks();
        self.spans.iter().map(move |span| {
            let offset = |track| FIRST_TRACK + length(tracks.range(..track).count()) * TRACK;
            (self.x + span.condition.track().map_or(0.0, offset), span)
        })
    }

    /// Places the lane so that it starts at `left`. The lane is `share` wide, or wider if its numbers or bars need more. The lane of a
    /// thread, and a lane that follows the lanes of threads, do not use `share`.
    fn place(&mut self, left: f64, share: f64, follows_threads: bool) {
        let half = share.max(widest(&self.numbers)) / 2.0;
        let bars = FIRST_TRACK + length(self.tracks().len()) * TRACK;
        // These are the widths to the left and to the right of the lifeline. The negative width puts the x of a client without a
        // lifeline on the lifeline of its last thread.
        let (before, after) = match (&self.thread, follows_threads) {
            (Some(_), false) => (FIRST_TRACK, THREAD / 2.0),
            (Some(_), true) => (THREAD / 2.0, THREAD / 2.0),
            (None, true) if self.has_lifeline => (THREAD / 2.0, bars),
            (None, true) => (-THREAD / 2.0, bars.max(THREAD / 2.0)),
            (None, false) => (half, half.max(bars - TRACK / 2.0)),
        };
        (self.left, self.x, self.right) = (left, left + before, left + before + after);
    }

    pub(super) fn colour(&self) -> Colour {
        Colour::of(self.actors[0])
    }

    /// "A", "A's heart", "redis 1, 3".
    pub(super) fn name(&self, program: &Program) -> String {
        match self.actors[0] {
            Actor::Client(client) => phrase::name(program, client),
            Actor::Thread(_, thread) => phrase::thread(program, thread),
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

/// The name of a compact lane.
struct Flag {
    name: String,
    x: f64,
    /// The number of lines of names below this name.
    level: usize,
    colour: Colour,
}

/// The name and the lanes of each client and service, not yet placed.
pub(super) type Owners = Vec<(String, Vec<Lane>)>;

pub(super) struct Lanes {
    pub all: Vec<Lane>,
    titles: Vec<Title>,
    flags: Vec<Flag>,
    pub left: f64,
    pub right: f64,
    pub header_height: f64,
}

impl Lanes {
    pub(super) fn owners(rows: &Rows<'_>, figures: &Figures) -> Owners {
        let program = rows.trace.program();
        let timers = timers::deciding(rows.trace, rows.slice.as_ref());
        let clients = rows.trace.client_ids();
        let clients = clients.map(|it| {
            (
                phrase::name(program, it),
                client_lanes(rows, figures, &timers, it),
            )
        });
        let services = program.services.keys().map(|it| {
            let lanes = server_lanes(rows, figures, &timers, &Actor::servers(program, it));
            (phrase::service(program, it), lanes)
        });
        clients.chain(services).collect()
    }

    /// Creates one lane without bars for each name. The lanes are compact if they would otherwise reach beyond `right`.
    pub(super) fn named(
        owners: impl Iterator<Item = (String, Actor)>,
        left: f64,
        right: f64,
    ) -> Lanes {
        let lane = |(name, actor)| (name, vec![Lane::new(vec![actor], Vec::new())]);
        let owners = Owners::from_iter(owners.map(lane));
        let lanes = Lanes::placed(owners.clone(), left);
        if lanes.right > right {
            return Lanes::compact(owners, left, right - left);
        }
        lanes
    }

    /// Places compact lanes, starting at `left`. Together they are about `room` wide, unless their marks and bars need more.
    pub(super) fn compact(owners: Owners, left: f64, room: f64) -> Lanes {
        let bars = |lane: &Lane| length(lane.tracks().len()) * TRACK;
        let lanes = || owners.iter().flat_map(|it| &it.1);
        let lifelines = length(lanes().filter(|it| it.has_lifeline).count().max(1));
        let share = ((room - lanes().map(bars).sum::<f64>()) / lifelines).clamp(COMPACT, WIDEST);
        let (mut all, mut flags, mut right) = (Vec::new(), Vec::new(), left);
        for (owner, lanes) in owners {
            for mut lane in lanes {
                let own = if lane.has_lifeline { share } else { 0.0 };
                (lane.left, lane.x) = (right, right + own - share / 2.0);
                right += own + bars(&lane);
                lane.right = right;
                let parts = lane
                    .thread
                    .take()
                    .into_iter()
                    .chain(std::mem::take(&mut lane.numbers));
                let name = match Vec::from_iter(parts).join(" ") {
                    parts if parts.is_empty() => owner.clone(),
                    parts => format!("{} {parts}", truncated(&owner, WORD)),
                };
                flags.extend(lane.has_lifeline.then(|| Flag {
                    name: truncated(&name, COMPACT_NAME),
                    x: lane.x,
                    level: 0,
                    colour: lane.colour(),
                }));
                all.push(lane);
            }
        }
        // A name stands above the names of all the lanes that it extends over.
        for index in (0..flags.len()).rev() {
            let end = flags[index].x + text_width(&flags[index].name) + PADDING;
            let reached = flags[index + 1..].iter().take_while(|it| it.x < end);
            flags[index].level = reached.map(|it| it.level + 1).max().unwrap_or(0);
        }
        let lines = flags.iter().map(|it| it.level + 1).max().unwrap_or(0);
        Lanes {
            all,
            titles: Vec::new(),
            flags,
            left,
            right,
            header_height: lines_height(lines) + 1.5 * PADDING,
        }
    }

    /// Places lanes of the usual width, starting at `left`, with one title above all lanes of each owner.
    pub(super) fn placed(owners: Owners, left: f64) -> Lanes {
        // A client with several threads needs about two shares.
        let shares = |lanes: &[Lane]| {
            if lanes.iter().any(|it| it.thread.is_some()) {
                2
            } else {
                lanes.len()
            }
        };
        let share = ROOM / length(owners.iter().map(|it| shares(&it.1)).sum());
        let (mut all, mut titles, mut right) = (Vec::new(), Vec::new(), left);
        for (name, lanes) in owners {
            let (lines, start) = (wrapped(&name), right);
            let least = share
                .clamp(NARROWEST, WIDEST)
                .max(widest(&lines) / length(lanes.len()));
            let colour = lanes.first().map_or(Colour::FAINT, Lane::colour);
            let (mut names_end, mut follows_threads) = (start + widest(&lines), false);
            for mut lane in lanes {
                lane.place(right, least, follows_threads);
                if let Some(name) = &lane.thread {
                    names_end = names_end.max(lane.x + text_width(name) + PADDING / 2.0);
                    follows_threads = true;
                }
                right = lane.right;
                all.push(lane);
            }
            right = right.max(names_end);
            titles.push(Title {
                lines,
                left: start,
                right,
                colour,
            });
        }
        let title_lines = titles.iter().map(|it| it.lines.len()).max();
        let threads = all.split(|it| it.thread.is_none()).map(<[Lane]>::len);
        let number_lines = all.iter().map(|it| it.numbers.len()).chain(threads).max();
        let lines = title_lines.unwrap_or(0) + number_lines.unwrap_or(0);
        Lanes {
            all,
            titles,
            flags: Vec::new(),
            left,
            right,
            header_height: lines_height(lines) + 2.0 * PADDING,
        }
    }

    pub(super) fn of(&self, actor: Actor) -> &Lane {
        let lane = self.all.iter().find(|it| it.actors.contains(&actor));
        lane.expect("every client, thread and server has a lane")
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
        let y = |line| rule + 4.0 + lines_height(line) + LINE / 2.0;
        for lane in &self.all {
            for (index, line) in lane.numbers.iter().enumerate() {
                canvas.centred((lane.x, y(index)), line, false);
            }
        }
        // Each thread's name has its own line, from which its lifeline descends.
        for threads in self.all.split(|it| it.thread.is_none()) {
            for (index, lane) in threads.iter().enumerate() {
                let name = lane.thread.as_deref().unwrap_or_default();
                canvas.text((lane.x - 4.0, y(index)), "", name, TextStyle::Plain);
                let top = (lane.x, y(index) + LINE / 2.0);
                canvas.line(top, (lane.x, bottom), lane.colour(), 1.0);
            }
        }
        for flag in &self.flags {
            let foot = bottom - PADDING - lines_height(flag.level);
            canvas.text(
                (flag.x - 4.0, foot - LINE / 2.0),
                &flag.name,
                "",
                TextStyle::Plain,
            );
            canvas.line((flag.x, foot), (flag.x, bottom), flag.colour, 2.0);
        }
        canvas.line((0.0, bottom), (width, bottom), Colour::GRID, 2.0);
    }
}

fn client_lanes(
    rows: &Rows<'_>,
    figures: &Figures,
    timers: &[Period],
    client: ClientId,
) -> Vec<Lane> {
    let program = rows.trace.program();
    let lane = |actor| Lane::new(vec![actor], spans::of(rows, timers, actor));
    let threads = program.clients[client].threads.clone();
    let threads = threads.filter_map(|thread| {
        let name = phrase::thread_of_several(program, thread)?;
        Some(Lane {
            thread: Some(truncated(&name, WORD)),
            ..lane(Actor::Thread(client, thread))
        })
    });
    let (mut lanes, actor) = (Vec::from_iter(threads), Actor::Client(client));
    lanes.push(Lane {
        has_lifeline: lanes.is_empty() || figures.marks.keys().any(|it| it.0 == actor),
        ..lane(actor)
    });
    lanes
}

/// Creates one lane for each different history among the servers of a service.
fn server_lanes(
    rows: &Rows<'_>,
    figures: &Figures,
    timers: &[Period],
    actors: &[Actor],
) -> Vec<Lane> {
    let mut groups = BTreeMap::<_, Vec<Actor>>::new();
    for &actor in actors {
        let marks = figures.marks.range((actor, 0)..=(actor, usize::MAX));
        let marks: Vec<_> = marks.map(|(key, symbol)| (key.1, *symbol)).collect();
        let mut arrows: Vec<_> = figures
            .arrows
            .iter()
            .filter(|it| it.from.0 == actor || it.to.0 == actor)
            .map(|it| {
                // Each end is an actor and a moment. The server itself is replaced by `None`, so that the arrows of two servers can be
                // equal.
                let ends = [it.from, it.to].map(|end| ((end.0 != actor).then_some(end.0), end.1));
                (ends, it.client, it.is_reply, it.fate)
            })
            .collect();
        arrows.sort_unstable();
        let history = (spans::of(rows, timers, actor), marks, arrows);
        groups.entry(history).or_default().push(actor);
    }
    let lane = |((spans, ..), group): ((Vec<Span>, _, _), Vec<Actor>)| Lane {
        numbers: match actors.len() {
            1 => Vec::new(),
            all if all == group.len() => vec![format!("all {all}"), "servers".to_owned()],
            _ => wrapped(&phrase::numbers(&servers(&group))),
        },
        ..Lane::new(group, spans)
    };
    let mut lanes: Vec<_> = groups.into_iter().map(lane).collect();
    lanes.order_by(|it| it.actors[0]);
    lanes
}

fn servers(actors: &[Actor]) -> Vec<ServerId> {
    let server = |actor: &Actor| match *actor {
        Actor::Server(_, server) => Some(server),
        Actor::Client(_) | Actor::Thread(..) => None,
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
