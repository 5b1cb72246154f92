-- Locks: who has each of them, and who waits. The name of the table is lock.jdbc.table.
-- varchar_casesensitive distinguishes upper and lower case also with IGNORECASE=TRUE.
create table if not exists distributed_lock (
    name varchar_casesensitive(700) primary key,
    version bigint not null,
    written bigint not null,
    queue varchar(1000000) not null
);
