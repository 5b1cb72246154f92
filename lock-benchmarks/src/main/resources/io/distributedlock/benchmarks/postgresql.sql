create extension pg_stat_statements;

create table baseline_lock (
    name varchar(200) primary key,
    taken boolean not null
) with (fillfactor = 50);

-- The table from ShedLock's documentation.
create table shedlock (
    name varchar(64) primary key,
    lock_until timestamp not null,
    locked_at timestamp not null,
    locked_by varchar(255) not null
);
