# The settings of this server. 'jangada server --help' lists all of them.
# The first start bootstraps the cluster, so set 'name' and 'initial-cluster' before it.
name: default
data-dir: /var/lib/jangada
listen-client-urls: http://127.0.0.1:2379
listen-peer-urls: http://127.0.0.1:2380
# Without a limit, the history of the keys fills the memory and the disk.
auto-compaction-retention: 1h

# Other addresses than loopback need protection, or 'insecure: true'. For a cluster, replace the two URLs above by
# these lines. 'jangada secret create' and 'jangada certs' create the files.
# listen-client-urls: https://10.0.0.1:2379
# listen-peer-urls: https://10.0.0.1:2380
# initial-cluster: [n1=https://10.0.0.1:2380, n2=https://10.0.0.2:2380, n3=https://10.0.0.3:2380]
# secret-file: /etc/jangada/jangada.secret
# cert-file: /etc/jangada/n1.crt
# key-file: /etc/jangada/n1.key
# trusted-ca-file: /etc/jangada/ca.crt
