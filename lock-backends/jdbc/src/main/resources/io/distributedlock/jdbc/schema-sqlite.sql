-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
create table distributed_lock (
    id text not null primary key,
    lock_name text not null,
    lock_version integer not null,
    written integer not null,
    claims text
);
