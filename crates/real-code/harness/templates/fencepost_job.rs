//! The worker contract of `fencepost test`: rounds, retries, the work, a lost lock, cancellation and shutdown.

#![allow(dead_code)] // A worker uses only a part.

use std::error::Error;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::net::TcpStream;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread::{self, sleep};
use std::time::{Duration, Instant};

pub type Result<T> = std::result::Result<T, Box<dyn Error>>;
type ErrorTest = fn(&(dyn Error + 'static)) -> bool;

const FENCE: &str =
    "if tonumber(redis.call('GET', 'fence') or 0) > tonumber(ARGV[1]) then return {err = 'stale token'} end
    redis.call('SET', 'fence', ARGV[1]) return redis.call(unpack(ARGV, 2))";

#[derive(Default)]
struct State {
    is_holding: bool,
    is_round_used: bool,
    is_shut_down: bool,
    on_cancel: Option<Box<dyn FnOnce() + Send>>,
    is_taken: Option<ErrorTest>,
    is_second: bool,
}

impl State {
    fn say(&self, line: &str) {
        let prefix = if self.is_second {
            "fencepost second "
        } else {
            ""
        };
        println!("{prefix}{line}");
    }

    fn report(&self, error: &(dyn Error + 'static)) {
        let kind = match self.is_taken {
            _ if self.is_round_used => "release",
            Some(is_taken) if is_taken(error) => return,
            Some(_) => "acquire",
            None => "undeclared",
        };
        self.say(&format!("fencepost error {kind} {error}").replace('\n', " "));
    }
}

/// Appends the worker's name to the data under the lock. For another store, change `work`.
pub struct Job {
    pub name: String,
    pub ports: Vec<u16>,
    pub data_port: u16,
    pub lease: Duration,
    state: Mutex<State>,
    dropped: Condvar,
}

impl Job {
    pub fn new() -> Result<Arc<Job>> {
        let ports = setting("PORTS")?;
        Ok(Arc::new(Job {
            name: setting("NAME")?,
            ports: ports
                .split(',')
                .map(|it| Ok(it.parse()?))
                .collect::<Result<_>>()?,
            data_port: setting("DATA_PORT")?.parse()?,
            lease: duration("LEASE_MS")?,
            state: Mutex::default(),
            dropped: Condvar::new(),
        }))
    }

    /// Calls `use_lock`, which acquires, calls `run` and releases, until it has held once in each round.
    pub fn serve(self: &Arc<Job>, use_lock: impl FnMut() -> Result<()>) -> Result<()> {
        self.begin()?;
        self.take_turns(use_lock)?;
        linger()
    }

    /// As `serve`, but in some schedules two threads contend. Each must use the job that it is given.
    pub fn serve_threads(
        self: &Arc<Job>,
        use_lock: impl Fn(&Arc<Job>) -> Result<()> + Sync,
    ) -> Result<()> {
        self.begin()?;
        println!("accept threads");
        let (second, use_lock) = (Job::new()?, &use_lock);
        second.state().is_second = true;
        second.state().is_taken = self.state().is_taken;
        thread::scope(|scope| {
            if let Ok(delay) = duration("SECOND_THREAD_MS") {
                scope.spawn(move || {
                    sleep(delay);
                    second
                        .take_turns(|| use_lock(&second))
                        .expect("the test sets the rounds");
                });
            }
            self.take_turns(|| use_lock(self))
        })?;
        linger()
    }

    /// Says which errors mean "the lock is taken". Without a fault, any other fails the test.
    pub fn taken_if(&self, is_taken: ErrorTest) {
        self.state().is_taken = Some(is_taken);
    }

    fn begin(self: &Arc<Job>) -> Result<()> {
        let (job, commands) = (Arc::clone(self), File::open(setting("COMMANDS")?)?);
        thread::spawn(move || job.obey(commands));
        println!("accept shutdown");
        println!("fencepost reports errors");
        Ok(())
    }

    fn take_turns(&self, mut use_lock: impl FnMut() -> Result<()>) -> Result<()> {
        for round in 0..setting("ROUNDS")?.parse::<u32>()? {
            if self.state().is_shut_down {
                break;
            } else if round > 0 {
                sleep(duration("REST_MS")?);
            }
            self.state().is_round_used = false;
            println!("accept cancel");
            while !self.state().is_round_used {
                if let Err(error) = use_lock() {
                    self.state().report(&*error);
                }
                if !self.state().is_round_used {
                    sleep(self.lease / 8);
                }
            }
        }
        Ok(())
    }

    /// Says how another thread cancels the acquisition that follows, for example by aborting its task.
    pub fn on_cancel(&self, cancel: impl FnOnce() + Send + 'static) {
        self.state().on_cancel = Some(Box::new(cancel));
    }

    /// Runs the critical section until the work is done, `stop` is called, or `until` is reached.
    /// The store refuses a fencing token that is older than another.
    pub fn run(&self, until: Option<Instant>, token: Option<u64>) -> Result<()> {
        let is_in_time = || until.into_iter().all(|it| Instant::now() < it);
        let mut state = self.state();
        state.on_cancel = None;
        if state.is_round_used || !is_in_time() {
            return Ok(());
        }
        (state.is_holding, state.is_round_used) = (true, true);
        match token {
            Some(token) => state.say(&format!("hold {token}")),
            None => state.say("hold"),
        }
        drop(state);
        thread::scope(|scope| {
            if let Some(until) = until {
                scope.spawn(move || {
                    self.holds_after(until.saturating_duration_since(Instant::now()));
                    self.stop();
                });
            }
            let result = self.work(token, is_in_time);
            self.stop();
            result
        })
    }

    /// Leaves the critical section. Call it from any thread as soon as the library reports a lost lock.
    pub fn stop(&self) {
        let mut state = self.state();
        if std::mem::take(&mut state.is_holding) {
            state.say("drop");
            self.dropped.notify_all();
        }
    }

    fn work(&self, token: Option<u64>, is_in_time: impl Fn() -> bool) -> Result<()> {
        let token = token.map(|it| it.to_string());
        let fence: Vec<_> = token
            .iter()
            .flat_map(|it| ["EVAL", FENCE, "0", it])
            .collect();
        let store = |command: &[&str]| call_redis(self.data_port, &[&fence, command].concat());
        let value = store(&["GET", "data"])?;
        if self.holds_after(duration("WORK_MS")?) && is_in_time() {
            store(&["SET", "data", &(value + &self.name)])?;
        }
        Ok(())
    }

    /// Sleeps, unless `stop` is called.
    fn holds_after(&self, duration: Duration) -> bool {
        let result = self
            .dropped
            .wait_timeout_while(self.state(), duration, |it| it.is_holding);
        result.is_ok_and(|(state, _)| state.is_holding)
    }

    fn obey(&self, commands: File) {
        for command in BufReader::new(commands).lines().map_while(|it| it.ok()) {
            self.state().is_round_used = true;
            self.state().is_shut_down = command == "shutdown";
            let cancel = self.state().on_cancel.take();
            match cancel {
                Some(cancel) => cancel(),
                None => self.stop(),
            }
        }
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no thread panics with the state")
    }
}

/// Sends Redis a command whose answer is one line. A missing value is empty.
pub fn call_redis(port: u16, words: &[&str]) -> Result<String> {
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

/// A service lives on, and so does whatever its library has left running.
fn linger() -> Result<()> {
    duration("LINGER_MS").map(sleep)
}

fn setting(name: &str) -> Result<String> {
    Ok(std::env::var(format!("FENCEPOST_{name}"))?)
}

fn duration(name: &str) -> Result<Duration> {
    Ok(Duration::from_millis(setting(name)?.parse()?))
}
