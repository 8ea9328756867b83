module my_store

go 1.19
