-- Fencing marks: the last holder that entered each resource. lock.fencing.jdbc.table sets the name of the table.
-- The key is nchar because the driver sends Unicode parameters, which could not use an index on char.
create table lock_fence (
    id nchar(64) not null primary key,
    resource_name nvarchar(700) not null,
    token bigint not null,
    holder nchar(64) not null,
    touched bigint not null
);
create index lock_fence_touched on lock_fence (touched);
