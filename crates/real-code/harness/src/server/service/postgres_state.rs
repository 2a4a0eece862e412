//! Reads all data of PostgreSQL, so that two runs can be compared.
//!
//! The system catalogues cannot be compared between runs, because their objects get other OIDs each time. Their version
//! therefore only shows whether a run has changed the schema that it began with.
//!
//! *Hidden state* is anything that a request can observe and that this comparison does not cover, such as statistics. A *digest* is a
//! hash. In the queries, 16384 is the first OID that PostgreSQL gives to a user's objects.

use std::sync::LazyLock;

use regex::bytes::Regex;

use super::StoredState;
use crate::error::Result;

/// The result of a query: a list of rows, each of which is a list of values in bytes.
pub(super) type Rows = Vec<Vec<Vec<u8>>>;

/// Runs a query, and returns `None` if the server answers with an error.
type Query<'a> = &'a mut dyn FnMut(&str) -> Result<Option<Rows>>;

/// Returns the state of the transactions, or no row if there is state outside the tables and sequences of this database. A
/// backend can outlive its client, and its locks would also block the other queries.
const TRANSACTIONS: &str = "
    SELECT txid_current_snapshot()
    WHERE NOT EXISTS (SELECT FROM pg_stat_get_activity(NULL) WHERE backend_type = 'client backend' AND pid <> pg_backend_pid())
    AND NOT EXISTS (SELECT FROM pg_database WHERE datname NOT IN ('postgres', 'template0', 'template1'))
    AND NOT EXISTS (SELECT FROM pg_foreign_server)
    AND NOT EXISTS (SELECT FROM pg_prepared_xact())";

/// Returns a query for the number of rows in the catalogues, and for the sum of the transactions that have written them. In the
/// large catalogues it skips the built-in objects, which only a superuser can change. Frozen rows all have the greatest age.
const WRITE_VERSION_QUERY: &str = "
    SELECT 'SELECT count(*), sum(nullif(age(xmin), 2147483647) - (SELECT age(''3''::xid))) FROM (' || string_agg(
        'SELECT xmin FROM pg_catalog.' || relname || CASE
            WHEN relname ~ '^pg_(amop|amproc|attribute|class|collation|description|operator|proc|statistic|type)$'
            THEN ' WHERE ' || attname || ' >= 16384' ELSE '' END,
        ' UNION ALL ') || ') it'
    FROM pg_class JOIN pg_attribute ON attrelid = oid AND attnum = 1
    WHERE relnamespace = 'pg_catalog'::regnamespace AND relkind = 'r'";

/// Returns a query for a digest of each table and sequence, or no row if they would take longer to read than to test. The rows
/// stay in their stored order, which a statement without `ORDER BY` can depend on.
const WRITE_CONTENTS_QUERY: &str = "
    SELECT string_agg(
        format('SELECT %L, md5(string_agg(ROW(it.*)::text, '''')) FROM ONLY %s it', oid::regclass, oid::regclass),
        ' UNION ALL ' ORDER BY oid::regclass::text)
    FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'm', 'S')
    HAVING coalesce(sum(pg_table_size(oid)), 0) < 4000000";

/// Matches the requests that may use statistics, the identifiers of transactions, the places of rows, the server's files, other
/// databases, or random values that no seed controls.
static HIDDEN_STATE: LazyLock<Regex> = LazyLock::new(|| {
    let pattern = r"(?xi-u)
        \b (?: pg_stat | pg_current_ | pg_xact | pg_\w+_size | pg_read_ | pg_ls_ | pg_logical_ | txid_ | lo_export | dblink )
        | \b (?: xmin | xmax | ctid | template1 | TABLESAMPLE | PROGRAM | plpython3u | plperlu ) \b
        | (?: random | random_uuid | uuid_generate_v\d | uuidv\d ) \s* \(";
    Regex::new(pattern).expect("the pattern is valid")
});

#[derive(Default)]
pub(super) struct StateReader {
    /// Whether the harness's session has prepared the query for the version of the schema.
    has_prepared: bool,
    /// The last state, until the server gets another request.
    pub(super) last: Option<StoredState>,
    /// The state of the transactions when the schema's version was last read, and that version. Every change of the schema changes the
    /// state of the transactions, so the version is reused while that state stays the same.
    version: Option<(Rows, Vec<u8>)>,
    pub(super) has_used_hidden_state: bool,
}

fn text(rows: &Rows) -> String {
    String::from_utf8_lossy(&rows.concat().join(&b' ')).into_owned()
}

impl StateReader {
    pub(super) fn note_new_session(&mut self) {
        (self.has_prepared, self.last, self.version) = (false, None, None);
    }

    pub(super) fn note_reset(&mut self) {
        (self.has_used_hidden_state, self.last) = (false, None);
    }

    pub(super) fn note_request(&mut self, request: &[u8]) {
        self.last = None;
        self.has_used_hidden_state |= HIDDEN_STATE.is_match(request);
    }

    /// Reads the state. Returns `None` if the state cannot be read completely.
    pub(super) fn read(&mut self, query: Query<'_>) -> Result<Option<StoredState>> {
        if let Some(transactions) = query(TRANSACTIONS)?.filter(|it| !it.is_empty())
            && let Some(schema_version) = self.schema_version(transactions, query)?
            && let Some(sql) = query(WRITE_CONTENTS_QUERY)?.filter(|it| !it.is_empty())
            && let Some(rows) = query(&text(&sql))?
        {
            self.last = Some(StoredState {
                contents: rows.concat(),
                schema_version,
            });
        }
        Ok(self.last.clone())
    }

    fn schema_version(&mut self, transactions: Rows, query: Query<'_>) -> Result<Option<Vec<u8>>> {
        if !self.has_prepared
            && let Some(sql) = query(WRITE_VERSION_QUERY)?
        {
            self.has_prepared =
                query(&format!("PREPARE schema_version AS {}", text(&sql)))?.is_some();
        }
        if self.version.as_ref().is_none_or(|it| it.0 != transactions) {
            let rows = query("EXECUTE schema_version")?;
            self.version = rows.map(|it| (transactions, text(&it).into_bytes()));
        }
        Ok(self.version.as_ref().map(|it| it.1.clone()))
    }
}
