-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
-- The key is nchar because the driver sends Unicode parameters, which could not use an index on char.
create table distributed_lock (
    id nchar(64) not null primary key,
    lock_name nvarchar(700) not null,
    lock_version bigint not null,
    written bigint not null,
    claims varchar(max)
);
