//! Starts `fencepost explore` as a child process for tests.

use std::io::{BufRead, BufReader, Lines, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::time::{Duration, Instant};

use tempfile::TempDir;

use crate::process::WATCHDOG;

/// A running Explorer. It is killed when this is dropped.
pub(crate) struct Server {
    pub(crate) process: Child,
    pub(crate) addr: SocketAddr,
    /// Its `TMPDIR`, so that a killed server leaves no files elsewhere.
    #[cfg_attr(
        not(unix),
        allow(dead_code, reason = "only the test of signals looks into it")
    )]
    pub(crate) temporary: TempDir,
    lines: Lines<BufReader<ChildStdout>>,
}

impl Server {
    /// Starts the server on a free port and waits until its check has ended.
    pub(crate) fn start(model: &str) -> Server {
        Server::launch(command(model, "127.0.0.1:0"))
    }

    /// Runs the command and waits until its check has ended.
    pub(crate) fn launch(command: Command) -> Server {
        let (server, begin) = (Server::launch_during_check(command), Instant::now());
        while !request(server.addr, "GET", "/.reload").contains("\"pending\":null") {
            assert!(begin.elapsed() < WATCHDOG, "the check has not ended");
            std::thread::sleep(Duration::from_millis(20));
        }
        server
    }

    /// Runs the command and waits until it prints its address.
    pub(crate) fn launch_during_check(mut command: Command) -> Server {
        let temporary = tempfile::tempdir().unwrap();
        let mut process = command
            .env("TMPDIR", temporary.path())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .spawn()
            .unwrap();
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let addr = lines.find_map(|line| address_in(&line.unwrap()));
        let Some(addr) = addr else {
            let mut errors = String::new();
            let stderr = process.stderr.as_mut().unwrap();
            stderr.read_to_string(&mut errors).unwrap();
            panic!("the server did not say where it is: {errors}");
        };
        Server {
            process,
            addr,
            temporary,
            lines,
        }
    }

    /// Ends the server, and returns the lines that it has printed since the last one that was read.
    pub(crate) fn rest_of_output(&mut self) -> Vec<String> {
        self.process.kill().unwrap();
        self.lines.by_ref().map(Result::unwrap).collect()
    }

    /// Reads the output up to this property's link to stateright's Explorer.
    pub(crate) fn printed_link(&mut self, property: &str) -> String {
        let mut lines = self.lines.by_ref().map(Result::unwrap);
        let line = lines.find(|line| line.contains(property) && line.contains("/stateright/"));
        line.unwrap().rsplit(' ').next().unwrap().to_string()
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// The `explore` command for this model and address. It prints the link of each counterexample.
pub(crate) fn command(model: &str, addr: &str) -> Command {
    let mut command = Command::new(crate::BINARY);
    command.current_dir(crate::REPOSITORY);
    command.args(["explore", model, "--verbose", "--addr", addr]);
    command
}

/// Runs `check` and follows the instructions under its first counterexample, on a free port.
pub(crate) fn browse(arguments: &str) -> (Server, String) {
    let check: Vec<_> = ["check"].into_iter().chain(arguments.split(' ')).collect();
    let report = crate::process::stdout(&crate::process::fencepost(&check));
    let after = |label| {
        let line = report.lines().find_map(|line| line.strip_prefix(label));
        line.unwrap_or_else(|| panic!("no {label}: {report}"))
            .trim()
    };
    let mut explore = crate::process::command(&[]);
    explore.args(&shlex::split(after("Browse it:")).unwrap()[1..]);
    explore.args(["--verbose", "--addr", "127.0.0.1:0"]);
    let server = Server::launch(explore);
    let link = after("then open").replace("127.0.0.1:3000", &server.addr.to_string());
    (server, link)
}

/// The whole response to a request without a body.
pub(crate) fn request(addr: SocketAddr, method: &str, path: &str) -> String {
    send(
        addr,
        &format!("{method} {path} HTTP/1.1\r\nHost: localhost"),
    )
}

/// The whole response to a request line and headers.
pub(crate) fn send(addr: SocketAddr, head: &str) -> String {
    let mut stream = TcpStream::connect(addr).unwrap();
    stream
        .write_all(format!("{head}\r\n\r\n").as_bytes())
        .unwrap();
    std::io::read_to_string(stream).unwrap()
}

/// The address in a line that has one.
fn address_in(line: &str) -> Option<SocketAddr> {
    let (_, rest) = line.split_once("http://")?;
    rest.split('/').next()?.parse().ok()
}
