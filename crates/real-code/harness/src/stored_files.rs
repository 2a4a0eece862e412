//! Tests that the files which earlier releases wrote still load with all of their content. Never edit those files.
//!
//! | In `tests/released` | Release | Saved for |
//! |---|---|---|
//! | The top level | 0.3.0 | `seeded.py` without a defect |
//! | `format-2` to `format-6` | 0.4.0 to 0.7.0, and 0.9.0 | The Python template; `leaks.toml` for `similar_designs.py leaks` |
//!
//! The application files are beside the released models, in `tests/cli/released` of the root package.
//!
//! There are four kinds of file. An *expectations file* lists the known findings for `--expect`, an *application file* describes an
//! application to test, a *server file* describes a server, and `timelines.json` has schedules as its keys.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use fencepost_document::{SourceText, toml};

use crate::application::Application;
use crate::expectations::{self, Expectations, Expected};
use crate::fault::Trigger;
use crate::fault_kind::Kind;
use crate::property::Property;
use crate::schedule::Schedule;
use crate::server_file::{Protocol, SavesData, ServerFile};
use crate::server_kind::ServerKind;
use crate::workload::Work::{Long, Short};

fn released(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR"))
        .join("tests/released")
        .join(name)
}

/// Returns copies of `text` with each number up to `newest` as its `format`, and without a `format`. All other lines keep their numbers.
fn in_every_format(text: &str, newest: u8) -> Vec<String> {
    let Some(line) = text.lines().find(|line| line.starts_with("format = ")) else {
        return Vec::from_iter((1..=newest).map(|format| format!("{text}\nformat = {format}")));
    };
    let lines = (1..=newest).map(|format| format!("format = {format}"));
    Vec::from_iter(
        lines
            .chain([String::new()])
            .map(|other| text.replacen(line, &other, 1)),
    )
}

/// Reads an expectations file, and checks that the file's `format` changes nothing.
fn read_expectations(path: &Path, properties: &[Property]) -> Expectations {
    let read = expectations::read(path, properties).unwrap();
    for text in in_every_format(&fs::read_to_string(path).unwrap(), expectations::FORMAT) {
        assert_eq!(
            expectations::parse("e.toml", &text, properties).unwrap(),
            read,
            "{text}"
        );
    }
    read
}

/// `entries` has the name of each property, and its kinds of fault separated by spaces.
#[track_caller]
fn assert_entries(read: &Expectations, entries: &[(&str, &str)]) {
    let properties = read.properties.iter();
    let found = properties.map(|(property, (expected, _line))| (property.name(), expected.clone()));
    let wanted = entries.iter().map(|&(name, kinds)| {
        (
            name,
            Expected::ViolatedBy(kinds.split(' ').map(str::to_owned).collect()),
        )
    });
    assert_eq!(BTreeMap::from_iter(found), BTreeMap::from_iter(wanted));
}

#[test]
fn expectations_of_workers_keep_their_entries() {
    let unfenced = [
        ("stale-overwrite", "delay pause"),
        ("lost-update", "delay pause"),
    ];
    let seeded = [
        (
            "belief-overlap",
            "delay delay-reply isolate partition pause pause-reply slow",
        ),
        ("stale-overwrite", "delay pause"),
        ("lost-update", "delay pause"),
        ("belief-without-end", "isolate"),
    ];
    let leaks = [
        ("belief-overlap", "delay-reply"),
        ("stale-overwrite", "delay-reply"),
        ("lost-update", "delay-reply"),
        ("stuck-lock", "none"),
    ];
    // The flag says whether the file has a list of defects, which is empty in all of these files.
    for (name, lists_defects, entries) in [
        ("expectations.toml", false, &seeded[..]),
        ("format-2/expectations.toml", false, &unfenced),
        ("format-3/expectations.toml", true, &unfenced),
        ("format-3/leaks.toml", false, &leaks),
        ("format-4/expectations.toml", true, &unfenced),
        ("format-5/expectations.toml", true, &unfenced),
        ("format-6/expectations.toml", true, &unfenced),
    ] {
        let read = read_expectations(&released(name), &Vec::from_iter(Property::all()));
        assert_entries(&read, entries);
        let defects = read.defects.map(|(defects, _line)| defects);
        assert_eq!(defects, lists_defects.then(BTreeSet::new), "{name}");
    }
}

#[test]
fn applications_and_their_expectations_keep_their_entries() {
    let query = "SELECT balance FROM accounts";
    let command = format!("psql $DATABASE_URL -Atc '{query}'");
    // Each row has the directory, the command or query of the only check, and the index of the server that gets the query.
    for (release, run, server) in [
        ("format-6", command.as_str(), None),
        ("0.7.0", query, Some(1)),
        ("format-7", query, Some(1)),
    ] {
        let directory = Path::new(env!("CARGO_MANIFEST_DIR"))
            .join(format!("../../../tests/cli/released/{release}/application"));
        let path = directory.join("application.toml");
        let read: &Application = Box::leak(Application::read(&path).unwrap().into());
        assert_eq!(
            (&*read.run, read.lease, read.every, read.recovery),
            ("python3 job.py", 30_000, 60_000, None)
        );
        assert_eq!(
            read.setup.as_deref(),
            Some("psql $DATABASE_URL -v ON_ERROR_STOP=1 -f schema.sql")
        );
        assert_eq!(
            Vec::from_iter(
                read.servers
                    .iter()
                    .map(|server| (&*server.variable, server.kind))
            ),
            [
                ("REDIS_URL", ServerKind::Redis),
                ("DATABASE_URL", ServerKind::Postgres)
            ]
        );
        let [check] = &read.checks[..] else {
            panic!("{release} has one check, not {:?}", read.checks);
        };
        assert_eq!(
            (
                &*check.name,
                &*check.run,
                check.server,
                check.expect.as_deref()
            ),
            ("billed-once", run, server, Some("70"))
        );
        for text in in_every_format(&fs::read_to_string(&path).unwrap(), 3) {
            let other = Application::parse(&path, &text).unwrap();
            assert_eq!(format!("{other:?}"), format!("{read:?}"));
        }

        let expected = read_expectations(
            &directory.join("expectations.toml"),
            &[Property::Check(check)],
        );
        assert_entries(&expected, &[("billed-once", "pause")]);
    }
}

#[test]
fn server_files_keep_their_entries() {
    use Protocol::{Http, Opaque};
    use SavesData::{Always, Never, OnExit};

    let mariadb = "SELECT of settings,SET AUTOCOMMIT,SET NAMES,mysql_native_password";
    // The settings are the protocol, when the data is saved, the timer resolution and the shortest lease, both in milliseconds.
    for (name, settings, ignored) in [
        ("format-3/server.toml", (Opaque, Never, 100, 0), ""),
        ("format-4/server.toml", (Opaque, Never, 100, 0), ""),
        (
            "format-4/servers/consul.toml",
            (Http, Always, 50, 10_000),
            "",
        ),
        (
            "format-4/servers/dynamodb.toml",
            (Http, Always, 1, 0),
            "CreateTable,DescribeTable,ListTables",
        ),
        (
            "format-4/servers/mariadb.toml",
            (Opaque, Always, 100, 0),
            mariadb,
        ),
        (
            "format-4/servers/mongodb.toml",
            (Opaque, OnExit, 200, 0),
            "endSessions,hello",
        ),
        (
            "servers/mongodb.toml",
            (Opaque, OnExit, 200, 0),
            "hello\0,ismaster\0,isMaster\0,endSessions\0",
        ),
    ] {
        let path = released(name);
        let file = ServerFile::read(path.to_str().unwrap()).unwrap();
        assert_eq!(
            (
                file.protocol,
                file.saves_data,
                file.timer_resolution,
                file.shortest_lease
            ),
            settings,
            "{name}"
        );
        assert_eq!(file.ignored.names().join(","), ignored, "{name}");

        let source = fs::read_to_string(&path).unwrap().replace("\r\n", "\n");
        let root = toml::parse(&SourceText::file(name, &source)).unwrap();
        let text = |key| root.entry(key).and_then(|entry| entry.node.text());
        assert_eq!(file.name, text("name").unwrap_or("server"), "{name}");
        for (key, value) in [
            ("start", Some(file.start)),
            ("ready", Some(file.ready)),
            ("prepare", file.prepare),
            ("setup", file.setup),
            ("reset", file.reset),
            ("url", file.url),
            ("install", file.install),
            ("version-after", file.version_after),
            ("error-reply", file.error_reply),
        ] {
            assert_eq!(value.as_deref(), text(key), "{key} of {name}");
        }
        let table = root
            .entry("worker-env")
            .and_then(|entry| entry.node.table());
        let variables = table.into_iter().flat_map(|table| &table.entries);
        let variables =
            variables.map(|entry| (entry.key.clone(), entry.node.text().map(str::to_owned)));
        assert_eq!(
            BTreeMap::from_iter(file.worker_env),
            variables.collect(),
            "{name}"
        );
    }
}

#[test]
fn schedules_keep_their_workloads_and_faults() {
    let text = fs::read_to_string(released("timelines.json")).unwrap();
    let timelines: BTreeMap<String, serde_json::Value> = serde_json::from_str(&text).unwrap();
    let read = timelines.keys().map(|text| {
        let schedule: Schedule = text.parse().unwrap();
        assert_eq!(schedule.to_string(), *text);
        let faults = schedule
            .faults
            .iter()
            .map(|fault| (fault.worker, fault.request, fault.kind, fault.until));
        (schedule.workload.0.clone(), Vec::from_iter(faults))
    });
    assert_eq!(
        Vec::from_iter(read),
        [
            (vec![Long, Short], vec![(0, 3, Kind::Partition, None)]),
            (
                vec![Short; 3],
                vec![(0, 1, Kind::LoseReply, None), (1, 2, Kind::Restart, None)]
            ),
            (
                vec![Short; 2],
                vec![(0, 3, Kind::Pause, Some(Trigger::Read))]
            ),
        ]
    );
}
