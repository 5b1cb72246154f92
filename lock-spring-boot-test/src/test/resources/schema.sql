create table if not exists stock (sku varchar(20) primary key, amount int);
merge into stock values ('tea', 7);
