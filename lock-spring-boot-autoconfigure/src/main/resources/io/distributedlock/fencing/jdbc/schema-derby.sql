-- Fencing marks: the last holder that entered each resource. lock.fencing.jdbc.table sets the name of the table.
create table lock_fence (
    id char(64) not null primary key,
    resource_name varchar(700) not null,
    token bigint not null,
    holder char(64) not null,
    touched bigint not null
);
create index lock_fence_touched on lock_fence (touched);
