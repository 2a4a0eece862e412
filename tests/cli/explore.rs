//! The `fencepost explore` server without a browser: listen address, routes and shutdown.

use std::io::{Read, Write};
use std::net::{TcpListener, TcpStream};

use crate::server::{Server, command, request};

#[test]
fn a_ui_directory_in_the_working_directory_is_not_served() {
    let directory = tempfile::tempdir().unwrap();
    std::fs::create_dir(directory.path().join("ui")).unwrap();
    for name in ["index.htm", "app.js", "app.css", "knockout-3.5.0.js"] {
        std::fs::write(directory.path().join("ui").join(name), "LEAKED").unwrap();
    }
    let mut command = command("study-guide", "127.0.0.1:0");
    command.current_dir(directory.path());
    let server = Server::launch(command);
    for path in [
        "/",
        "/app.js",
        "/app.css",
        "/stateright/",
        "/stateright/app.js",
    ] {
        let response = request(server.addr, "GET", path);
        assert!(response.starts_with("HTTP/1.1 200"), "{path}: {response}");
        assert!(!response.contains("LEAKED"), "{path}");
    }
}

#[test]
fn only_one_address_is_printed_unless_verbose() {
    let mut server = Server::launch(crate::process::command(&[
        "explore",
        "--addr",
        "127.0.0.1:0",
    ]));
    // The server has taken its address from the first line, and answers only after it has printed all.
    request(server.addr, "GET", "/");
    assert_eq!(server.rest_of_output(), Vec::<String>::new());
    let link = Server::start("study-guide").printed_link("lost-update");
    assert!(link.contains("#/steps/0/"));
}

#[test]
fn one_request_returns_a_whole_path() {
    let server = Server::start("study-guide");
    let response = request(server.addr, "GET", "/way/0/1");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    let view = super::stateright::get(server.addr, "/way/0/1");
    for field in ["drawing", "figure"] {
        assert!(
            view[field].as_str().unwrap().contains("<title>Timeline"),
            "{response}"
        );
    }
    for wrong in ["/way/99", "/way/x", "/ways", "/way/"] {
        let response = request(server.addr, "GET", wrong);
        assert!(response.starts_with("HTTP/1.1 404"), "{wrong}: {response}");
    }
}

/// Guards against DNS rebinding: a foreign site can point its own name at this machine.
#[test]
fn requests_for_other_host_names_are_rejected() {
    let server = Server::launch(command("study-guide", "localhost:0"));
    let get_with_host = |host: &str| {
        let mut stream = TcpStream::connect(server.addr).unwrap();
        let request = format!("GET / HTTP/1.1\r\nHost: {host}\r\n\r\n");
        stream.write_all(request.as_bytes()).unwrap();
        let mut response = String::new();
        stream.read_to_string(&mut response).unwrap();
        response
    };
    let port = server.addr.port();
    for own in [format!("localhost:{port}"), server.addr.to_string()] {
        let response = get_with_host(&own);
        assert!(response.starts_with("HTTP/1.1 200"), "{own}: {response}");
        assert!(response.contains("lost-update"), "{own}: {response}");
    }
    for other in [format!("evil.example:{port}"), "evil.example".to_string()] {
        let response = get_with_host(&other);
        assert!(response.starts_with("HTTP/1.1 421"), "{other}: {response}");
        assert!(!response.contains("lost-update"), "{other}: {response}");
    }
}

#[cfg(target_os = "linux")]
#[test]
fn no_port_shows_the_model_to_another_host() {
    let server = Server::start("study-guide");
    assert!(request(server.addr, "GET", "/.status").contains("lost-update"));
    let ports = fencepost_test_support::process::listening_ports(server.process.id()).unwrap();
    assert!(ports.contains(&server.addr.port()), "{ports:?}");
    for port in ports {
        for route in ["/.status", "/.states/", "/.states/0"] {
            let head = format!("GET {route} HTTP/1.0\r\nHost: other.example");
            let response = crate::server::send(([127, 0, 0, 1], port).into(), &head);
            assert!(
                !response.contains("lost-update"),
                "{port}{route}: {response}"
            );
        }
    }
}

#[test]
fn a_path_beyond_the_limit_is_refused_on_every_route() {
    let server = Server::start("study-guide");
    for route in ["/way", "/.states/0", "/.panel/0"] {
        for length in [5_001, 30_000] {
            let response = request(
                server.addr,
                "GET",
                &(route.to_owned() + &"/0".repeat(length)),
            );
            assert!(response.starts_with("HTTP/1.1 414"), "{route}: {response}");
            assert!(response.contains("up to 5000 actions"), "{response}");
        }
        assert!(request(server.addr, "GET", route).starts_with("HTTP/1.1 200"));
    }
}

#[test]
fn head_is_supported_and_post_is_not() {
    let server = Server::start("study-guide");
    let response = request(server.addr, "HEAD", "/");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    assert!(response.ends_with("\r\n\r\n"), "{response}");
    let response = request(server.addr, "POST", "/");
    assert!(response.starts_with("HTTP/1.1 405"), "{response}");
}

#[cfg(target_os = "linux")]
#[test]
#[ignore = "slow"]
fn idle_connections_use_no_threads_and_block_no_request() {
    let server = Server::start("study-guide");
    let threads = || {
        let tasks = format!("/proc/{}/task", server.process.id());
        std::fs::read_dir(tasks).unwrap().count()
    };
    // After one request, both servers have started their threads.
    request(server.addr, "GET", "/.status");
    let before = threads();
    let idle: Vec<_> = (0..300)
        .map(|_| TcpStream::connect(server.addr).unwrap())
        .collect();
    let response = request(server.addr, "GET", "/");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    assert!(threads() <= before, "{} after {before}", threads());
    // The first connection was closed to make room; the last is still served.
    idle[0].set_nonblocking(true).unwrap();
    assert_eq!((&idle[0]).read(&mut [0]).unwrap(), 0);
    let mut last = idle.last().unwrap();
    last.write_all(b"GET / HTTP/1.1\r\nHost: localhost\r\n\r\n")
        .unwrap();
    assert!(
        std::io::read_to_string(last)
            .unwrap()
            .starts_with("HTTP/1.1 200")
    );
}

#[test]
fn a_port_in_use_is_an_error() {
    let taken = TcpListener::bind(("127.0.0.1", 0)).unwrap();
    let addr = taken.local_addr().unwrap().to_string();
    let output = command("study-guide", &addr).output().unwrap();
    let errors = String::from_utf8(output.stderr).unwrap();
    assert!(!output.status.success());
    assert!(errors.contains("already listens"), "{errors}");
    assert!(!errors.contains("panicked"), "{errors}");
}

/// Ctrl-C, and what a service manager sends.
#[cfg(unix)]
#[test]
#[ignore = "slow"]
fn a_signal_stops_the_server_and_leaves_no_temporary_files() {
    for signal in ["-INT", "-TERM"] {
        let mut server = Server::start("study-guide");
        let left = |server: &Server| server.temporary.path().read_dir().unwrap().count();
        let id = server.process.id().to_string();
        let kill = std::process::Command::new("kill")
            .args([signal, &id])
            .status();
        assert!(kill.unwrap().success());
        let status = server.process.wait().unwrap();
        assert!(status.success(), "{signal}: {status}");
        assert_eq!(left(&server), 0, "{signal}");
    }
}

/// `--open` runs the system's opener, here a script that records its argument.
#[cfg(target_os = "linux")]
#[test]
fn the_start_page_opens_in_a_browser() {
    use std::os::unix::fs::PermissionsExt;
    let directory = tempfile::tempdir().unwrap();
    let opener = directory.path().join("xdg-open");
    let url_file = directory.path().join("noted");
    let script = format!(
        "#!/bin/sh\necho \"$1\" > {}.new\n/bin/mv {0}.new {0}\n",
        url_file.display()
    );
    std::fs::write(&opener, script).unwrap();
    std::fs::set_permissions(&opener, std::fs::Permissions::from_mode(0o755)).unwrap();
    let mut command = command("study-guide", "127.0.0.1:0");
    command.arg("--open").env("PATH", directory.path());
    let server = Server::launch(command);
    let begin = std::time::Instant::now();
    while !url_file.exists() && begin.elapsed() < crate::process::WATCHDOG {
        std::thread::sleep(std::time::Duration::from_millis(10));
    }
    let opened = std::fs::read_to_string(url_file).unwrap();
    assert!(
        opened.starts_with(&format!("http://{}/stateright/#/steps/0", server.addr)),
        "{opened}"
    );
}

#[cfg(target_os = "linux")]
#[test]
fn a_missing_browser_prints_a_note_and_the_server_keeps_running() {
    let nowhere = tempfile::tempdir().unwrap();
    let mut command = command("study-guide", "127.0.0.1:0");
    command.arg("--open").env("PATH", nowhere.path());
    let mut server = Server::launch(command);
    let response = request(server.addr, "GET", "/");
    assert!(response.starts_with("HTTP/1.1 200"), "{response}");
    let mut errors = std::io::BufReader::new(server.process.stderr.take().unwrap());
    let mut line = String::new();
    std::io::BufRead::read_line(&mut errors, &mut line).unwrap();
    assert!(
        line.starts_with("note: no browser could be opened"),
        "{line}"
    );
}
