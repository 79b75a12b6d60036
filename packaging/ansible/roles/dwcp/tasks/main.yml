- name: Install the packages
  ansible.builtin.apt:
    name: "{{ dwcp_packages }}"
  when: dwcp_packages | length > 0

- name: Look for an existing membership
  ansible.builtin.stat:
    path: "{{ dwcp_folder }}/agent.yaml"
  register: dwcp_membership

# The others can join only once the first host's agent runs.
- name: Set up the first host
  ansible.builtin.include_tasks: member.yml
  when: inventory_hostname == dwcp_first_host

- name: Set up the other hosts
  ansible.builtin.include_tasks: member.yml
  when: inventory_hostname != dwcp_first_host
