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

-- The table of the plain dialect, under a name of its own.
create table plain_lock (
    id char(64) not null primary key,
    lock_name varchar(700) not null,
    lock_version bigint not null,
    written bigint not null,
    claims varchar(32000)
);
