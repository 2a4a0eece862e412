//! Starts a standalone ZooKeeper.

use std::ffi::OsString;
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use super::{Server, Signal, find_program};
use crate::error::{Error, Result};

/// The signal that stops the server.
pub const STOP: Signal = Signal::SIGKILL;
/// What the server logs once it listens.
pub const READY: &str = "Using checkIntervalMs";
/// The longest session timeout that the server grants.
pub const LONGEST_SESSION: Duration = Duration::from_hours(1);

const DEBIAN_JARS: [&str; 2] = [
    "/usr/share/java/zookeeper.jar",
    "/usr/share/java/slf4j-simple.jar",
];

fn class_path() -> Result<OsString> {
    match std::env::var_os("ZOOKEEPER_CLASSPATH") {
        Some(path) => Ok(path),
        None if Path::new(DEBIAN_JARS[0]).exists() => Ok(DEBIAN_JARS.join(":").into()),
        None => Err(Error::new(
            "ZooKeeper is missing; on Debian, install the package `zookeeper`, or set ZOOKEEPER_CLASSPATH",
        )),
    }
}

/// Writes the configuration, and returns the command. Sessions expire at multiples of `tick_ms`.
pub fn command(server: &Server, port: u16, tick_ms: u64) -> Result<Command> {
    let mut command = super::command(
        &find_program("java", &[], "zookeeper")?,
        "-Xmx128m -XX:TieredStopAtLevel=1 -XX:-UsePerfData -XX:+UseSerialGC -cp",
    );
    command.arg(class_path()?).args([
        "org.apache.zookeeper.server.ZooKeeperServerMain",
        "./zoo.cfg",
    ]);
    let settings = format!(
        "clientPortAddress=127.0.0.1\nclientPort={port}\nadmin.enableServer=false\nskipACL=yes\n\
         dataDir=./data\nforceSync=no\npreAllocSize=64\ntickTime={tick_ms}\nmaxSessionTimeout={}\n",
        LONGEST_SESSION.as_millis()
    );
    server.write_file("zoo.cfg", settings)?;
    Ok(command)
}
