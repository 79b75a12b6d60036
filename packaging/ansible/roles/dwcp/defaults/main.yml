# The inventory host that creates the cluster and keeps its CA. Name it if runs may be limited to other hosts.
dwcp_first_host: "{{ ansible_play_hosts_all[0] }}"
dwcp_cluster: default
dwcp_node: "{{ inventory_hostname }}"
# ADDRESS:PORT; by default dwcp chooses.
dwcp_listen: ""
# From your APT sources. Empty: install nothing.
dwcp_packages: [dwcp, libvirt-daemon-system, qemu-system-x86, qemu-utils]
dwcp_program: dwcp
dwcp_folder: /etc/dwcp
dwcp_state: /var/lib/dwcp
# Below another directory, only files are prepared.
dwcp_root: /
