- name: Become a member
  when: not dwcp_membership.stat.exists
  vars:
    dwcp_options: >-
      {{ ['--node', dwcp_node, '--folder', dwcp_folder, '--state', dwcp_state, '--root', dwcp_root]
         + (['--listen', dwcp_listen] if dwcp_listen else []) }}
  block:
    - name: Create the cluster
      ansible.builtin.command:
        argv: "{{ [dwcp_program, 'cluster', 'init', '--name', dwcp_cluster] + dwcp_options }}"
      when: inventory_hostname == dwcp_first_host
      changed_when: true
      no_log: true  # it prints a token

    - name: Create an invitation
      ansible.builtin.command:
        argv:
          - "{{ dwcp_program }}"
          - cluster
          - invite
          - --json
          - --config
          - "{{ hostvars[dwcp_first_host].dwcp_folder | default(dwcp_folder) }}/agent.yaml"
      delegate_to: "{{ dwcp_first_host }}"
      when: inventory_hostname != dwcp_first_host
      register: dwcp_invitation
      changed_when: true
      no_log: true

    - name: Join the cluster
      ansible.builtin.command:
        argv: "{{ [dwcp_program] + (dwcp_invitation.stdout | from_json).join.split()[1:] + dwcp_options }}"
      when: inventory_hostname != dwcp_first_host and not ansible_check_mode
      register: dwcp_join
      until: dwcp_join.rc == 0
      retries: 12
      delay: 5
      changed_when: true
      no_log: true

- name: Prepare the host and start its agent
  ansible.builtin.command:
    argv: >-
      {{ [dwcp_program, 'cluster', 'prepare', '--json', '--folder', dwcp_folder, '--state', dwcp_state, '--root', dwcp_root] }}
  register: dwcp_preparation
  changed_when: dwcp_preparation.rc == 0 and (dwcp_preparation.stdout | from_json).changes | length > 0
