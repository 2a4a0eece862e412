//! A worker for `fencepost test`. Replace the lock with your own, and keep the lines that print.

use std::hash::{BuildHasher, RandomState};
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::thread::sleep;
use std::time::{Duration, Instant};

type Result<T> = std::result::Result<T, Box<dyn std::error::Error>>;

const RELEASE: &str = "return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])";

fn main() -> Result<()> {
    let ports = setting("PORTS")?;
    let mut job = Lock {
        port: ports.split(',').next().ok_or("no port")?.parse()?,
        lease: duration("LEASE_MS")?,
        owner: String::new(),
    };
    let store = setting("DATA_PORT")?.parse()?;
    for round in 0..setting("ROUNDS")?.parse::<u32>()? {
        if round > 0 {
            sleep(duration("REST_MS")?);
        }
        job.acquire();
        // With a fencing token, println!("hold {token}").
        println!("hold");
        let value = call(store, &["GET", "data"])?;
        sleep(duration("WORK_MS")?);
        // If your library can report a lost lock, print "drop" as soon as it does, and skip the write.
        call(store, &["SET", "data", &(value + &setting("NAME")?)])?;
        println!("drop");
        job.release();
    }
    // A service lives on, and so does whatever its library has left running.
    sleep(duration("LINGER_MS")?);
    Ok(())
}

struct Lock {
    port: u16,
    lease: Duration,
    owner: String,
}

impl Lock {
    fn acquire(&mut self) {
        let lease = self.lease.as_millis().to_string();
        self.owner = format!("{:x}", RandomState::new().hash_one("owner"));
        loop {
            let asked = Instant::now();
            match call(self.port, &["SET", "job", &self.owner, "NX", "PX", &lease]) {
                // A reply that comes late may be for a lease that has ended.
                Ok(reply) if reply == "OK" && asked.elapsed() < self.lease / 2 => return,
                Ok(_) => {}
                Err(error) => eprintln!("acquire failed: {error}"),
            }
            sleep(self.lease / 8);
        }
    }

    fn release(&self) {
        if let Err(error) = call(self.port, &["EVAL", RELEASE, "1", "job", &self.owner]) {
            eprintln!("release failed: {error}");
        }
    }
}

/// Sends Redis a command whose answer is one line. A missing value is empty.
fn call(port: u16, words: &[&str]) -> Result<String> {
    let mut request = format!("*{}\r\n", words.len());
    for word in words {
        request += &format!("${}\r\n{word}\r\n", word.len());
    }
    let mut socket = TcpStream::connect(("127.0.0.1", port))?;
    socket.write_all(request.as_bytes())?;
    let mut lines = BufReader::new(socket).lines();
    let mut next_line = || -> Result<String> { Ok(lines.next().ok_or("connection closed")??) };
    match next_line()?.split_at(1) {
        ("$", "-1") => Ok(String::new()),
        ("$", _) => next_line(),
        ("-", error) => Err(error.into()),
        (_, value) => Ok(value.to_owned()),
    }
}

fn setting(name: &str) -> Result<String> {
    Ok(std::env::var(format!("FENCEPOST_{name}"))?)
}

fn duration(name: &str) -> Result<Duration> {
    Ok(Duration::from_millis(setting(name)?.parse()?))
}
