//! A bounded connection pool. Connections are opened on demand.
//!
//! A connection returns to the pool only when its user explicitly gives it back. If it is dropped
//! instead, during a statement or after an error, it is closed, so no statement ever reads the
//! reply to another.

use std::sync::Arc;

use meerkat_storage::{InState, Operation, Plugin, Pooled, StoreError, watched};
use parking_lot::Mutex;
use sqlx::FromRow;
use sqlx::postgres::{PgArguments, PgConnection, PgRow};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use super::failure::{Meaning, Named, meaning};
use super::primary::{Backend, Primary};
use super::{Options, connect};

/// The maximum number of attempts for a read whose connection turns out to be dead.
const ATTEMPTS: usize = 3;

pub type Query<'q, T> = sqlx::query::QueryAs<'q, sqlx::Postgres, T, PgArguments>;

pub struct Pool {
    pub options: Arc<Options>,
    pub primary: Arc<Primary>,
    places: Arc<Semaphore>,
    /// Last in, first out, so that the server can close surplus idle connections.
    idle: Mutex<Vec<Idle>>,
}

struct Idle {
    connection: PgConnection,
    backend: Backend,
    since: Instant,
    _counted: InState,
}

/// A checked-out connection and its pool permit.
pub struct Taken {
    pub connection: PgConnection,
    pub backend: Backend,
    place: OwnedSemaphorePermit,
    _counted: InState,
}

impl Pool {
    pub fn new(primary: Arc<Primary>) -> Pool {
        let options = primary.options.clone();
        let places = Arc::new(Semaphore::new(options.connections.max(1)));
        Pool {
            options,
            primary,
            places,
            idle: Mutex::new(Vec::new()),
        }
    }

    pub fn named(&self) -> &Named {
        &self.options.named
    }

    pub async fn take(&self) -> Result<Taken, StoreError> {
        let limit = self.options.acquire_limit;
        let waiting = self.counted(Pooled::Waiting);
        let place = match tokio::time::timeout(limit, self.places.clone().acquire_owned()).await {
            Ok(Ok(place)) => place,
            Ok(Err(_)) => return Err(StoreError::closed()),
            Err(_) => {
                return Err(StoreError::Unavailable(format!(
                    "all {} connections to {} are busy",
                    self.options.connections, self.options.named.place
                )));
            }
        };
        drop(waiting);
        let counted = self.counted(Pooled::InUse);
        let idle = {
            let mut idle = self.idle.lock();
            idle.retain(|idle| self.primary.is_current(idle.backend));
            idle.pop()
        };
        let connection = match idle {
            Some(idle) if idle.since.elapsed() < self.options.silence_limit => {
                Some((idle.connection, idle.backend))
            }
            Some(mut idle) => {
                let answers = connect::answers(&mut idle.connection).await;
                if !answers {
                    self.forget_idle();
                }
                answers.then_some((idle.connection, idle.backend))
            }
            None => None,
        };
        let (connection, backend) = match connection {
            Some(connection) => connection,
            None => self
                .primary
                .connect()
                .await
                .map_err(connect::Opening::error)?,
        };
        Ok(Taken {
            connection,
            backend,
            place,
            _counted: counted,
        })
    }

    fn counted(&self, state: Pooled) -> InState {
        InState::new(&self.options.named.watch, Plugin::Postgres, state)
    }

    pub fn give_back(&self, taken: Taken) {
        if !self.places.is_closed() {
            let idle = Idle {
                connection: taken.connection,
                backend: taken.backend,
                since: Instant::now(),
                _counted: self.counted(Pooled::Idle),
            };
            self.idle.lock().push(idle);
        }
        drop(taken.place);
    }

    /// Closes the idle connections after one was found dead, since they probably failed for the
    /// same reason.
    pub fn forget_idle(&self) {
        self.idle.lock().clear();
        self.primary.report_lost_connection();
    }

    /// Returns all rows of a statement. Retries after a lost connection or a transient error.
    pub async fn all<'q, T>(&self, query: impl Fn() -> Query<'q, T>) -> Result<Vec<T>, StoreError>
    where
        T: Send + Unpin + for<'r> FromRow<'r, PgRow>,
    {
        watched(
            &self.options.named.watch,
            Operation::PostgresRead,
            self.read(query),
        )
        .await
    }

    async fn read<'q, T>(&self, query: impl Fn() -> Query<'q, T>) -> Result<Vec<T>, StoreError>
    where
        T: Send + Unpin + for<'r> FromRow<'r, PgRow>,
    {
        let mut attempt = 1;
        loop {
            let taken = self.take().await;
            let mut taken = taken.map_err(|error| self.options.named.counted(error))?;
            let rows = query().fetch_all(&mut taken.connection);
            let error = match self
                .primary
                .supervise(taken.backend, self.options.statement_limit, rows)
                .await
            {
                Ok(rows) => {
                    self.give_back(taken);
                    return Ok(rows);
                }
                Err(error) => error,
            };
            let meaning = meaning(&error);
            match meaning {
                Meaning::Lost => self.forget_idle(),
                // A background write to a read-only database must not cost the readers their
                // connections.
                Meaning::Reconnect if self.primary.is_read_only() => {
                    self.give_back(taken);
                    return Err(self.named().counted(self.named().error(&error)));
                }
                Meaning::Reconnect => self.forget_idle(),
                Meaning::Again | Meaning::No => self.give_back(taken),
            }
            if meaning == Meaning::No || attempt == ATTEMPTS {
                let named = &self.options.named;
                return Err(named.counted(named.error(&error)));
            }
            attempt += 1;
        }
    }

    pub async fn one<'q, T>(
        &self,
        query: impl Fn() -> Query<'q, T>,
    ) -> Result<Option<T>, StoreError>
    where
        T: Send + Unpin + for<'r> FromRow<'r, PgRow>,
    {
        Ok(self.all(query).await?.into_iter().next())
    }

    /// Closes the pool. Connections that are checked out remain usable.
    pub fn close(&self) {
        self.places.close();
        self.idle.lock().clear();
    }
}
