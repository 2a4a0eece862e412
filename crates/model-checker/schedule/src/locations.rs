//! Source locations of a plan's parts, used to report an [`Obstacle`] in the schedule file.

use fencepost_document::SpecError;
use fencepost_document::text::Location;
use fencepost_language::program::ClientId;
use fencepost_loader::Model;

use crate::obstacle::{Obstacle, SchedulePart};

#[derive(Clone, Debug)]
pub(super) struct Locations {
    pub file: Location,
    pub clients: Vec<ClientLocations>,
    pub happens: Vec<Location>,
}

#[derive(Clone, Debug)]
pub(super) struct ClientLocations {
    /// The `arrives` value, or else the name.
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
