-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
-- varchar_casesensitive keeps names case-sensitive even with IGNORECASE=TRUE.
create table if not exists distributed_lock (
    name varchar_casesensitive(700) primary key,
    version bigint not null,
    written bigint not null,
    queue varchar(1000000) not null
);
