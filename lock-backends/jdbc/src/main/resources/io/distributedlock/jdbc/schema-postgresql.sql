-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
-- Rows are updated often. Free space in each page allows HOT updates, which need no new index entry.
create table if not exists distributed_lock (
    name varchar(700) collate "C" primary key,
    version bigint not null,
    written bigint not null,
    queue text not null
) with (fillfactor = 50);
