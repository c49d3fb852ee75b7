global:
  user: admin           # default: ssh's choice
pd_servers:
  - host: 10.0.1.5
tikv_servers:
  - host: 10.0.1.5
  - host: 10.0.1.6
    port: 20161
    manage_host: 192.168.1.6  # for ssh
    ssh_port: 2222
