-- Fencing marks: the last holder that entered each resource. lock.fencing.jdbc.table sets the name of the table.
create table lock_fence (
    id text not null primary key,
    resource_name text not null,
    token integer not null,
    holder text not null,
    touched integer not null
);
create index lock_fence_touched on lock_fence (touched);
