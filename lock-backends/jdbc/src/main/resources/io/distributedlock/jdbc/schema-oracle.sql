-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
create table distributed_lock (
    id char(64) not null primary key,
    lock_name varchar2(700) not null,
    lock_version number(19) not null,
    written number(19) not null,
    claims clob
);
