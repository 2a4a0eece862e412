//! Remembers where each part of a schedule is written, so that an [`Obstacle`] can be reported at
//! its place in the file.
//!
//! A *schedule* fixes one execution of a model. An *obstacle* is the reason why the model cannot
//! follow the schedule.

use fencepost_document::SpecError;
use fencepost_document::text::Location;
use fencepost_language::program::ClientId;
use fencepost_loader::Model;

use crate::obstacle::{Obstacle, SchedulePart};

#[derive(Clone, Debug)]
pub(super) struct Locations {
    pub file: Location,
    pub clients: Vec<ClientLocations>,
    /// The location of each entry of the key `happens`, which lists events such as a crash.
    pub happens: Vec<Location>,
}

#[derive(Clone, Debug)]
pub(super) struct ClientLocations {
    /// The location of the client's `arrives` value, or else of its name.
    pub client: Location,
    pub pauses: Vec<Location>,
    pub steps: Vec<Location>,
}

impl ClientLocations {
    pub(super) fn new(client: &Location) -> ClientLocations {
        ClientLocations {
            client: client.clone(),
            pauses: Vec::new(),
            steps: Vec::new(),
        }
    }
}

impl Locations {
    pub(super) fn diagnostic(&self, obstacle: &Obstacle, model: &Model) -> SpecError {
        let place = self.place(obstacle.client, obstacle.spot);
        let diagnostic = SpecError::at(place, obstacle.title(model), obstacle.label(model));
        let diagnostic = match &obstacle.last {
            Some(last) => diagnostic.note(format!("the client's last step: {last}")),
            None => diagnostic,
        };
        diagnostic.help(obstacle.help(model))
    }

    /// The most precise location that is known: the part itself, or else its client, or else the
    /// file.
    fn place(&self, client: ClientId, spot: SchedulePart) -> &Location {
        let locations = self.clients.get(usize::from(client));
        let place = match spot {
            SchedulePart::Pause(position) => locations.and_then(|it| it.pauses.get(position)),
            SchedulePart::Step(position) => locations.and_then(|it| it.steps.get(position)),
            SchedulePart::Happening(position) => self.happens.get(position),
            SchedulePart::Client => None,
        };
        place
            .or(locations.map(|it| &it.client))
            .unwrap_or(&self.file)
    }
}
