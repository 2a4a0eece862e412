//! The HTML, scripts and style sheet of the Explorer, the web page of the model checker stateright. The crate keeps these files private
//! to its server, so this module starts that server with an empty model, and downloads the files from it.

use std::io::{self, ErrorKind, Write};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::sync::OnceLock;
use std::thread;
use std::time::Duration;

use stateright::{Model, Property};

/// The path and the content type of each file.
const FILES: [(&str, &str); 4] = [
    ("/", "text/html; charset=utf-8"),
    ("/app.css", "text/css; charset=utf-8"),
    ("/app.js", "text/javascript; charset=utf-8"),
    ("/knockout-3.5.0.js", "text/javascript; charset=utf-8"),
];

/// stateright's page, with its scripts and its style sheet.
#[derive(Debug)]
pub struct Page(Vec<File>);

/// One file of the page.
#[derive(Debug)]
pub struct File {
    path: &'static str,
    /// The value for the header `Content-Type`, which stateright's own server does not send.
    pub content_type: &'static str,
    /// The content of the file, as stateright has served it.
    pub text: String,
}

impl Page {
    /// The file at a path such as `/` or `/app.js`.
    #[must_use]
    pub fn file(&self, path: &str) -> Option<&File> {
        let Page(files) = self;
        files.iter().find(|file| file.path == path)
    }
}

/// The first call starts stateright's server on a free loopback port, where it stays until the process ends.
/// That server prefers files in `./ui` to its built-in files.
///
/// # Errors
/// If no loopback port or thread is available.
pub fn page() -> io::Result<&'static Page> {
    static PAGE: OnceLock<io::Result<Page>> = OnceLock::new();
    let page = PAGE.get_or_init(fetch).as_ref();
    page.map_err(|error| io::Error::other(error.to_string()))
}

fn fetch() -> io::Result<Page> {
    let address = serve(Empty)?;
    let file = |(path, content_type)| {
        let text = get(address, path)?;
        Ok(File {
            path,
            content_type,
            text,
        })
    };
    let files: io::Result<_> = FILES.into_iter().map(file).collect();
    files.map(Page)
}

/// Starts stateright's own server, and waits until it listens.
pub(crate) fn serve(
    model: impl Model<State = u8, Action = u8> + Send + Sync + 'static,
) -> io::Result<SocketAddr> {
    // stateright accepts port 0, but does not say which port it was given.
    let address = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?.local_addr()?;
    let server = thread::Builder::new().spawn(move || drop(model.checker().serve(address)))?;
    loop {
        match TcpStream::connect(address) {
            Err(error) if error.kind() == ErrorKind::ConnectionRefused && !server.is_finished() => {
                thread::sleep(Duration::from_millis(5));
            }
            connected => return connected.map(|_| address),
        }
    }
}

/// The body of a response. With HTTP/1.0, it is not sent in chunks.
pub(crate) fn get(address: SocketAddr, path: &str) -> io::Result<String> {
    let mut stream = TcpStream::connect(address)?;
    stream.write_all(format!("GET {path} HTTP/1.0\r\n\r\n").as_bytes())?;
    let response = io::read_to_string(stream)?;
    let (_, body) = response
        .split_once("\r\n\r\n")
        .ok_or(ErrorKind::InvalidData)?;
    Ok(body.to_owned())
}

/// A model without any state to show or to search.
struct Empty;

impl Model for Empty {
    type State = u8;
    type Action = u8;

    fn init_states(&self) -> Vec<u8> {
        Vec::new()
    }

    fn actions(&self, _: &u8, _: &mut Vec<u8>) {}

    fn next_state(&self, _: &u8, _: u8) -> Option<u8> {
        None
    }

    fn properties(&self) -> Vec<Property<Empty>> {
        Vec::new()
    }
}
