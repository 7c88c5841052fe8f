//! A database opens at every schema, including those between two releases. Each test migrates the
//! data of the first release to a schema with plain SQL.

mod long {
    use meerkat_tests::ports::free_port;
    use meerkat_tests::released;
    use meerkat_tests::services::postgres::PostgresServer;
    use sqlx::sqlite::SqliteConnectOptions;
    use sqlx::{AssertSqlSafe, ConnectOptions, Connection};

    use crate::compat::stored_data::{has_everything, run_as_recorded, unpack};

    /// The schemas that no release has. `stored_data.rs` opens the others.
    const SCHEMAS: [u32; 10] = [10, 11, 12, 13, 15, 16, 17, 19, 20, 22];

    #[test]
    fn every_sqlite_schema_opens_with_all_data() {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let version = released::recorded("0.1");
        for schema in SCHEMAS {
            let mut server = unpack(&version, "sqlite");
            let sql = format!(
                "{} UPDATE meerkat_schema SET prepared = {schema}, knows = {schema};
                 PRAGMA user_version = {schema};",
                released::migrations("sqlite", 10..=schema)
            );
            runtime.block_on(async {
                let file = SqliteConnectOptions::new().filename(server.data().join("meerkat.db"));
                let mut file = file.connect().await.expect("a database");
                let migrated = sqlx::raw_sql(AssertSqlSafe(sql)).execute(&mut file).await;
                migrated.expect("valid SQL");
                file.close().await.expect("closes");
            });
            run_as_recorded(&mut server, &version, "sqlite", &[]);
            server.started();
            has_everything(&server, &version, "sqlite");
        }
    }

    #[test]
    fn every_postgres_schema_opens_with_all_data() {
        let runtime = tokio::runtime::Runtime::new().expect("a runtime");
        let version = released::recorded("0.1");
        for schema in SCHEMAS {
            let mut server = unpack(&version, "postgres");
            let sql = format!(
                "BEGIN; {} UPDATE meerkat_schema SET version = {schema}, prepared = {schema}; COMMIT;",
                released::migrations("postgres", 10..=schema)
            );
            let url = runtime.block_on(PostgresServer::shared().database());
            PostgresServer::restore(&url, &version.join("postgres.sql"));
            PostgresServer::restore(&url, &server.file("migrations.sql", &sql));
            let listen = format!("127.0.0.1:{}", free_port());
            let variables = [
                ("MEERKAT__STORAGE__POSTGRES__URL", &*url),
                ("MEERKAT__CLUSTER__LISTEN", &*listen),
            ];
            run_as_recorded(&mut server, &version, "postgres", &variables);
            server.started();
            has_everything(&server, &version, "postgres");
        }
    }
}
