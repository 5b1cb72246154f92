-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
create table distributed_lock (
    id char(64) not null primary key,
    lock_name varchar(700) not null,
    lock_version bigint not null,
    written bigint not null,
    claims clob(1000000)
);
