-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
-- Not a blob, which cannot be read while its row changes.
create table distributed_lock (
    id char(64) character set ascii not null primary key,
    lock_name varchar(700) character set ascii not null,
    lock_version bigint not null,
    written bigint not null,
    claims varchar(8000) character set ascii
);
