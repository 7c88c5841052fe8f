//! Connects with the right driver, and runs queries with time limits.

use std::time::{Duration, Instant};

use futures_util::TryStreamExt;
use futures_util::stream::BoxStream;
use sqlx::query::Query;
use sqlx::{AssertSqlSafe, ConnectOptions, Encode, Type};
use tokio::time::timeout;

use super::error::SqlError;
#[cfg(feature = "postgres")]
use super::postgres;
use super::spool::{CellReader, Spool};
use super::{Parameter, sqlite};
#[cfg(feature = "mysql")]
use super::{mysql, mysql_url};

const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);
/// While a query is silent, a second connection checks at this interval that the server is alive.
const PROBE_INTERVAL: Duration = Duration::from_secs(15);
/// The longest wait for a row from a live server. Counting a large archive takes minutes.
const ROW_TIMEOUT: Duration = Duration::from_mins(30);

pub enum Endpoint {
    Sqlite(Box<sqlx::sqlite::SqliteConnectOptions>),
    #[cfg(feature = "postgres")]
    Postgres(Box<meerkat_pgconnect::ConnectionUrl>),
    #[cfg(feature = "mysql")]
    MySql(Box<mysql::Server>),
}

pub enum Connection {
    Sqlite(sqlx::SqliteConnection),
    #[cfg(feature = "postgres")]
    Postgres(sqlx::PgConnection),
    #[cfg(feature = "mysql")]
    MySql(sqlx::MySqlConnection),
}

impl Endpoint {
    /// Returns the endpoint, and its URL without credentials.
    pub fn from_url(url: &str) -> Result<(Endpoint, String), SqlError> {
        #[cfg(feature = "postgres")]
        if meerkat_pgconnect::is_connection_string(url) {
            let url = postgres::parse_url(url)?;
            let address = postgres::address(&url);
            return Ok((Endpoint::Postgres(Box::new(url)), address));
        }
        match url.split_once("://").map(|(scheme, _)| scheme) {
            #[cfg(feature = "mysql")]
            Some("mysql" | "mariadb") => {
                let (address, tls) = mysql_url::check(url)?;
                let server = mysql::Server::new(url, &tls)?;
                Ok((Endpoint::MySql(Box::new(server)), address))
            }
            #[cfg(not(feature = "mysql"))]
            Some("mysql" | "mariadb") => Err(SqlError::NotBuilt("mysql")),
            Some("postgres" | "postgresql") => Err(SqlError::NotBuilt("postgres")),
            _ => Err(SqlError::Scheme),
        }
    }

    /// Returns a query for each table (`relation`, `is_view`) with each column (`attribute`).
    pub fn columns_query(&self) -> &'static str {
        match self {
            Endpoint::Sqlite(_) => sqlite::COLUMNS,
            #[cfg(feature = "postgres")]
            Endpoint::Postgres(_) => postgres::COLUMNS,
            #[cfg(feature = "mysql")]
            Endpoint::MySql(_) => mysql::COLUMNS,
        }
    }

    /// Returns the clause that ends a page. PostgreSQL's cached plan is for an average archive. If
    /// it knew that one fits the limit, it would sort the rest of a large archive for each page.
    pub fn limit_clause(&self, rows: u64) -> String {
        #[cfg(feature = "postgres")]
        if matches!(self, Endpoint::Postgres(_)) {
            return format!("LIMIT (SELECT {rows})");
        }
        format!("LIMIT {rows}")
    }

    pub async fn connect(&self) -> Result<Connection, SqlError> {
        let connecting = Box::pin(async {
            match self {
                Endpoint::Sqlite(options) => {
                    let opened = options.connect().await;
                    opened.map(Connection::Sqlite).map_err(SqlError::Connect)
                }
                #[cfg(feature = "postgres")]
                Endpoint::Postgres(url) => postgres::connect(url, CONNECT_TIMEOUT)
                    .await
                    .map(Connection::Postgres),
                #[cfg(feature = "mysql")]
                Endpoint::MySql(server) => server.connect().await.map(Connection::MySql),
            }
        });
        let limit = self.connect_timeout();
        let connected = timeout(limit, connecting).await;
        connected.map_err(|_| SqlError::Timeout(limit.as_secs()))?
    }

    fn connect_timeout(&self) -> Duration {
        #[cfg(feature = "postgres")]
        if let Endpoint::Postgres(url) = self {
            return url.connect_timeout.unwrap_or(CONNECT_TIMEOUT) * url.hosts.len() as u32;
        }
        CONNECT_TIMEOUT
    }

    pub async fn fetch(
        &self,
        connection: &mut Connection,
        sql: &str,
        parameters: &[Parameter],
        spool: Spool,
    ) -> Result<Spool, SqlError> {
        match connection {
            Connection::Sqlite(connection) => {
                let rows = bind::<sqlx::Sqlite>(sql, parameters).fetch(connection);
                self.receive(rows, sqlite::cell, spool).await
            }
            #[cfg(feature = "postgres")]
            Connection::Postgres(connection) => {
                let sql = postgres::number_parameters(sql, parameters.len());
                let rows = bind::<sqlx::Postgres>(&sql, parameters).fetch(connection);
                self.receive(rows, postgres::cell, spool).await
            }
            #[cfg(feature = "mysql")]
            Connection::MySql(connection) => {
                let rows = bind::<sqlx::MySql>(sql, parameters).fetch(connection);
                self.receive(rows, mysql::cell, spool).await
            }
        }
    }

    async fn receive<R: sqlx::Row>(
        &self,
        mut rows: BoxStream<'_, sqlx::Result<R>>,
        read: CellReader<R>,
        mut spool: Spool,
    ) -> Result<Spool, SqlError> {
        let mut last_row = Instant::now();
        loop {
            let Ok(next) = timeout(PROBE_INTERVAL, rows.try_next()).await else {
                self.check_alive(last_row).await?;
                continue;
            };
            let Some(row) = next? else { return Ok(spool) };
            spool.push(&row, read)?;
            last_row = Instant::now();
        }
    }

    async fn check_alive(&self, last_row: Instant) -> Result<(), SqlError> {
        if last_row.elapsed() > ROW_TIMEOUT {
            return Err(SqlError::Timeout(ROW_TIMEOUT.as_secs()));
        }
        match self.connect().await {
            // A refusal such as "too many connections" also comes from a live server.
            Ok(_) | Err(SqlError::Connect(sqlx::Error::Database(_))) => Ok(()),
            Err(error) => Err(error),
        }
    }
}

fn bind<'q, D: sqlx::Database>(sql: &str, parameters: &'q [Parameter]) -> Query<'q, D, D::Arguments>
where
    i64: Encode<'q, D> + Type<D>,
    &'q str: Encode<'q, D> + Type<D>,
{
    let query = sqlx::query(AssertSqlSafe(sql));
    parameters.iter().fold(query, |query, value| match value {
        Parameter::Integer(number) => query.bind(*number),
        Parameter::Text(text) => query.bind(text.as_str()),
    })
}
