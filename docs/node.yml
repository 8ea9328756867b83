# Configuration for one node of a three-node cluster. `snowflk help serve` lists all settings.
# First start:  snowflk serve --config node.yml --bootstrap  (or systemctl start snowflk-bootstrap)
# Later starts: snowflk serve --config node.yml              (or systemctl start snowflk)
# Addresses beyond loopback also need users_file and the tls_ files: see OPERATIONS.md.
cluster_id: 1
node_id: 1
peers:
  - { id: 1, address: 127.0.0.1:7101, clients: 127.0.0.1:6379 }
  - { id: 2, address: 127.0.0.1:7102, clients: 127.0.0.1:6380 }
  - { id: 3, address: 127.0.0.1:7103, clients: 127.0.0.1:6381 }
data_dir: /var/lib/snowflk/1
request_timeout: 5s
