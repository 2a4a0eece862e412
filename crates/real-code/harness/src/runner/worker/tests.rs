//! Small programs under both mechanisms, without servers.

use std::net::TcpListener;
use std::process::Command;
use std::sync::Arc;

use fencepost_clock::Mechanism::{self, Library, Tracer};
use tempfile::TempDir;

use super::Worker;
use super::program::Program;
use crate::error::Result;
use crate::names::worker_name;
use crate::runner::worker;

const MECHANISMS: &[Mechanism] = if cfg!(target_arch = "x86_64") {
    &[Library, Tracer]
} else {
    &[Library]
};

/// A directory for programs and their clocks.
struct Programs(TempDir);

impl Programs {
    /// Runs a shell command in the directory. `$SOURCES` is `tests/programs`.
    fn build(script: &str) -> Programs {
        let directory = tempfile::tempdir().unwrap();
        worker::install(directory.path()).unwrap();
        let sources = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/programs");
        let output = Command::new("sh")
            .args(["-ec", script])
            .env("SOURCES", sources)
            .current_dir(&directory)
            .output()
            .unwrap();
        assert!(output.status.success(), "{output:?}");
        Programs(directory)
    }

    fn probe() -> Programs {
        Programs::build(
            r#"cc -std=gnu23 -fPIC -c "$SOURCES/probe.c"
            cc probe.o -o probe -pthread -ldl -lrt -Wl,--enable-new-dtags,-rpath,'$ORIGIN'
            cc probe.o -o probe.so -shared
            cp probe.so libjvm.so"#,
        )
    }

    /// A word that starts with `./` names a file of the directory.
    fn command(&self, words: &[&str]) -> Vec<String> {
        let resolve = |word: &&str| match word.strip_prefix("./") {
            Some(name) => self.0.path().join(name).display().to_string(),
            None => word.to_string(),
        };
        words.iter().map(resolve).collect()
    }

    /// Runs worker `index` to its end, and returns its output and the forbidden port that it tried.
    fn run_as(
        &self,
        index: usize,
        mechanism: Mechanism,
        words: &[&str],
        prepare: impl Fn(&mut Worker) -> std::io::Result<()>,
    ) -> Result<(String, Option<u64>)> {
        let program = Program {
            title: "the program".into(),
            id: worker_name(index),
            seed: 1,
            words: self.command(words).into_iter().map(Into::into).collect(),
            directory: None,
            environment: Vec::new(),
            mechanism,
            is_forked: false,
            logs_files: false,
            ports: Vec::new(),
            port_advice: "",
            _own_port: None,
        };
        let mut worker = Worker::new(program, self.0.path(), &Arc::default())?;
        worker.is_examined = true;
        prepare(&mut worker)?;
        worker.start(Vec::new())?;
        worker.settle()?;
        while let Some(timer) = worker.next_timer {
            assert!(timer.deadline < 200_000, "{words:?}, {mechanism:?}");
            worker.clock.set(timer.deadline)?;
            worker.clock.expire_if_due(Some(timer), timer.deadline)?;
            worker.settle()?;
        }
        match worker.status {
            Some(status) if status.success() => {
                Ok((worker.output().into(), worker.clock.refused_port()))
            }
            status => Err(worker.error(&status.map_or("hangs".to_owned(), crate::server::ending))),
        }
    }

    /// The output, or the error. The wall clock is 1,000 s behind.
    fn run(&self, mechanism: Mechanism, words: &[&str]) -> String {
        let result = self.run_as(0, mechanism, words, |it| {
            it.clock.set_wall_offset(-1_000_000)
        });
        result.map_or_else(|it| it.to_string(), |it| it.0)
    }

    fn assert_seeded(&self, mechanism: Mechanism, words: &[&str]) {
        let [first, again, rival] =
            [0, 0, 1].map(|it| self.run_as(it, mechanism, words, |_| Ok(())).unwrap());
        assert_eq!(first, again, "{words:?}, {mechanism:?}");
        assert_ne!(first, rival, "{words:?}, {mechanism:?}");
    }
}

const VIRTUAL: &str = "waited 100000 ms, at 1799999100";

/// Waits of `probe.c`, and what the library and the tracer make of them.
const WAITS: &[(&str, [&str; 2])] = &[
    ("sleep usleep nanosleep syscall-nanosleep", [VIRTUAL; 2]),
    ("until-monotonic until-realtime", [VIRTUAL; 2]),
    ("poll ppoll select pselect", [VIRTUAL; 2]),
    ("epoll_wait epoll_pwait", [VIRTUAL; 2]),
    ("cond_timedwait cond_clockwait cnd_timedwait", [VIRTUAL; 2]),
    ("mutex_timedlock sem_timedwait", [VIRTUAL; 2]),
    ("futex futex-until", [VIRTUAL; 2]),
    ("read readv recv recvfrom recvmsg", [VIRTUAL; 2]),
    ("alarm setitimer blocked-signals", [VIRTUAL; 2]),
    ("ignored-signal handled-signal thread child", [VIRTUAL; 2]),
    ("jvm-handshake short-sleep", [VIRTUAL; 2]),
    ("thrd_sleep", ["real time, in `nanosleep`", VIRTUAL]),
    ("sigtimedwait", ["real time, in `sigtimedwait`", VIRTUAL]),
    ("syscall-ppoll", ["real time, in `ppoll`", VIRTUAL]),
    ("fgetc", ["`SO_RCVTIMEO`", VIRTUAL]),
    ("send", ["`SO_SNDTIMEO`"; 2]),
    ("repeating", ["a repeating `setitimer`"; 2]),
    ("timerfd", ["`timerfd_settime`"; 2]),
    ("timer", ["`timer_settime`"; 2]),
];

#[test]
#[ignore = "slow"]
fn containers_have_the_same_process_ids_and_different_host_names() {
    let programs = Programs::probe();
    for &mechanism in MECHANISMS {
        let [real, first, second] = [0, 1, 2].map(|number| {
            let prepare = |worker: &mut Worker| {
                worker.container = std::num::NonZeroU8::new(number);
                Ok(())
            };
            let result = programs.run_as(0, mechanism, &["./probe", "identity"], prepare);
            result.unwrap().0
        });
        assert_eq!(first, "0x7f000002 4194305 4194304", "{mechanism:?}");
        assert_eq!(second, "0x7f000003 4194305 4194304", "{mechanism:?}");
        assert!(
            !real.contains("0x7f") && !real.contains("4194304"),
            "{real}"
        );
    }
}

#[test]
#[ignore = "slow"]
fn each_timed_wait_is_virtual_or_named() {
    let programs = Programs::probe();
    for (names, outcomes) in WAITS {
        for name in names.split(' ') {
            for (mechanism, expected) in MECHANISMS.iter().zip(outcomes) {
                let outcome = programs.run(*mechanism, &["./probe", "wait", name]);
                assert!(
                    outcome.contains(expected),
                    "{name}, {mechanism:?}: {outcome}"
                );
            }
        }
    }
}

#[test]
#[ignore = "slow"]
fn repeated_waits_with_a_zero_timeout_let_the_clock_move() {
    let programs = Programs::probe();
    for mechanism in MECHANISMS {
        let repeat = |name, span| programs.run(*mechanism, &["./probe", "repeat", name, span]);
        for name in "poll select epoll_wait epoll_pwait nanosleep sem_timedwait futex".split(' ') {
            assert_eq!(
                repeat(name, "0"),
                "64 waits in 1 ns",
                "{name}, {mechanism:?}"
            );
        }
        // 256 steps of a nanosecond, and two of a millisecond and a nanosecond.
        assert_eq!(repeat("poll", "2000000"), "16512 waits in 2000258 ns");
    }
}

#[test]
fn abseil_finds_the_frequency_of_the_cycle_counter() {
    let file = "/sys/devices/system/cpu/cpu0/tsc_freq_khz";
    let programs = Programs::probe();
    let kilohertz = std::fs::read_to_string(file).unwrap_or("2000000\n".to_owned());
    for mechanism in MECHANISMS {
        let run = |words: &[&str]| programs.run(*mechanism, words);
        assert_eq!(run(&["./probe", "open", file]), "opened", "{mechanism:?}");
        assert_eq!(run(&["head", file]), kilohertz, "{mechanism:?}");
    }
}

#[test]
fn random_numbers_repeat_and_differ_between_workers() {
    let programs = Programs::probe();
    for source in ["getrandom", "getentropy", "syscall", "urandom", "time"] {
        for mechanism in MECHANISMS {
            programs.assert_seeded(*mechanism, &["./probe", "draw", source]);
        }
    }
}

#[test]
fn only_given_ports_that_are_open_can_be_reached() {
    let programs = Programs::probe();
    for name in ["connect", "syscall", "deepbind", "glibc", "fast-open"] {
        for &mechanism in MECHANISMS {
            let listener = TcpListener::bind("127.0.0.1:0").unwrap();
            listener.set_nonblocking(true).unwrap();
            let port = listener.local_addr().unwrap().port();
            let check = |given: &[u16], closed: &[u16], expected: (&str, Option<u64>)| {
                let expected = match (name, mechanism) {
                    ("fast-open", _) | ("glibc", Library) => ("Operation not permitted", None),
                    _ => expected,
                };
                let words = ["./probe", "connect", name, &port.to_string()];
                let prepare = |it: &mut Worker| {
                    it.clock
                        .allow_ports(given)
                        .and(it.clock.refuse_ports(closed))
                };
                let (output, forbidden) = programs.run_as(0, mechanism, &words, prepare).unwrap();
                assert_eq!((&*output, forbidden), expected, "{name}, {mechanism:?}");
            };
            check(&[], &[], ("Connection refused", Some(port.into())));
            check(&[port], &[port], ("Connection refused", None));
            assert!(listener.accept().is_err(), "{name}, {mechanism:?}");
            check(&[port], &[], ("connected", None));
        }
    }
}

#[test]
fn the_end_of_a_program_is_reported() {
    let programs = Programs::build("");
    for mechanism in MECHANISMS {
        for (words, expected) in [
            (&["./missing"][..], "No such file"),
            (&["sh", "-c", "sleep 9 & exit 3"], "exited with code 3"),
            (&["sh", "-c", "kill $$"], "killed by SIGTERM"),
        ] {
            let outcome = programs.run(*mechanism, words);
            assert!(outcome.contains(expected), "{mechanism:?}: {outcome}");
        }
    }
}

/// `.ci/lib/tools` installs what these need.
#[cfg(target_arch = "x86_64")]
mod with_runtimes {
    use super::*;

    #[test]
    #[ignore = "needs a static C library"]
    fn a_static_program_is_traced() {
        let programs = Programs::build(
            r#"cc -std=gnu23 -static "$SOURCES/probe.c" -o probe -pthread -ldl -lrt"#,
        );
        let choice = |words| Mechanism::for_command(&programs.command(words)).unwrap();
        let words = ["env", "./probe", "wait", "cond_timedwait"];
        assert_eq!(choice(&words), Tracer);
        assert_eq!(choice(&["sh", "-c", "anything"]), Tracer);
        assert_eq!(choice(&["env", "sleep", "1"]), Library);
        assert_eq!(programs.run(Tracer, &words), VIRTUAL);
        let error = programs.run(Library, &words);
        assert!(
            error.contains("did not load") && error.contains("FENCEPOST_TRACE=1"),
            "{error}"
        );
    }

    #[test]
    #[ignore = "computes for half a minute"]
    fn a_busy_wait_is_refused_with_its_process_and_its_calls() {
        let programs = Programs::probe();
        let words = ["sh", "-c", "$0 repeat poll 6000000000; true", "./probe"];
        for &mechanism in MECHANISMS {
            let error = programs.run(mechanism, &words);
            let line = "`probe repeat poll 6000000000` keeps calling `poll` and `clock_gettime`.";
            assert!(error.contains(line), "{mechanism:?}: {error}");
        }
    }

    #[test]
    #[ignore = "needs Python"]
    fn multiprocessing_runs() {
        let programs = Programs::build("");
        let script = "import multiprocessing as m\n\
            with m.Pool(2) as pool: print(m.Queue().empty(), pool.map(abs, [-1, -2]))";
        for &mechanism in MECHANISMS {
            let output = programs.run(mechanism, &["python3", "-c", script]);
            assert_eq!(output, "True [1, 2]\n", "{mechanism:?}");
        }
    }

    #[test]
    #[ignore = "needs Go"]
    fn go_waits_and_preempts_in_virtual_time() {
        let programs = Programs::build(r#"CGO_ENABLED=0 go build "$SOURCES/waits.go""#);
        assert_eq!(programs.run(Tracer, &["./waits"]), "100000");
    }

    #[test]
    #[ignore = "needs Ruby and PHP"]
    fn interpreters_wait_in_virtual_time_and_are_seeded() {
        let programs = Programs::build("");
        let ruby = "require 'timeout'; sleep 25; Thread.new { sleep }.join(25); system 'sleep 25'
            Timeout.timeout(25) { IO.pipe { |input, _| input.read } } rescue print Time.now.to_i";
        for &mechanism in MECHANISMS {
            for words in [
                ["ruby", "-e", ruby],
                ["php", "-r", "sleep(100); echo time();"],
            ] {
                assert_eq!(programs.run(mechanism, &words), "1799999100");
            }
            programs.assert_seeded(mechanism, &["ruby", "-e", "print rand"]);
            programs.assert_seeded(mechanism, &["php", "-r", "echo bin2hex(random_bytes(8));"]);
        }
    }
}

#[test]
fn a_panic_is_quoted_with_its_message() {
    for output in [
        "thread 'main' (7) panicked at src/lock.rs:3:9:\noverflow\nnote: run with a backtrace",
        "panic: overflow\n\ngoroutine 1 [running]:\nmain.wrapError()",
        "Error: earlier\nthread 'renewer' panicked at a.rs:1:1:\noverflow\n  3: Error::new",
    ] {
        assert_eq!(super::last_error(output).unwrap(), "panic: overflow");
    }
}
