-- One row per lock, with its holders and waiters. The table name must match lock.jdbc.table.
-- utf8mb4_nopad_bin is sensitive to case and trailing spaces. 700 characters are 2800 bytes; the index limit is 3072.
create table if not exists distributed_lock (
    name varchar(700) not null primary key,
    version bigint not null,
    written bigint not null,
    queue mediumtext not null
) engine = InnoDB default character set utf8mb4 collate utf8mb4_nopad_bin;
