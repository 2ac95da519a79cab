# Takes newly installed hosts to a cluster with shared storage, high availability and nightly backups.
# The page "Ansible" of the manual shows its variables.
- name: Build a cluster
  hosts: localhost
  gather_facts: false
  module_defaults:
    group/limiquantix.core.all:
      api_url: "{{ cluster_hosts[0].address }}"
      api_fingerprint: "{{ cluster_hosts[0].fingerprint }}"
      api_password: "{{ admin_password }}"
  tasks:
    - name: Set up the first host
      limiquantix.core.setup_host:
        host_name: "{{ cluster_hosts[0].name }}"
        setup_code: "{{ cluster_hosts[0].setup_code }}"
      register: first

    - name: End a check of a host that has no administrator yet
      ansible.builtin.meta: end_play
      when: ansible_check_mode and first is changed

    # By index, because Ansible prints the items of a loop.
    - name: Add the other hosts
      limiquantix.core.cluster_member:
        address: "{{ cluster_hosts[item].address }}"
        code: "{{ cluster_hosts[item].setup_code }}"
      loop: "{{ range(1, cluster_hosts | length) | list }}"
      register: members

    - name: Name them
      limiquantix.core.host:
        host_id: "{{ item.cluster_member.id }}"
        host_name: "{{ cluster_hosts[item.item].name }}"
      when: item.cluster_member.id is defined
      loop: "{{ members.results }}"
      loop_control:
        label: "{{ cluster_hosts[item.item].name }}"

    - name: Name the cluster
      limiquantix.core.cluster:
        name: "{{ cluster_name }}"

    - name: Create the shared pool
      limiquantix.core.pool:
        name: shared
        source: "{{ pool_source }}"

    - name: Wait until three hosts vote
      limiquantix.core.api:
        path: /cluster
      register: cluster
      until: cluster.response.members | selectattr('voter') | list | length >= 3
      retries: 100
      delay: 2
      when: not ansible_check_mode

    - name: Enable high availability
      limiquantix.core.high_availability:
        enabled: true

    - name: Create the backup target
      limiquantix.core.backup_target:
        name: backups
        location: "{{ backup_location }}"
        passphrase: "{{ backup_passphrase }}"

    - name: Back up all VMs and the settings every night
      limiquantix.core.backup_job:
        name: nightly
        backup_target_id: backups
        all_vms: true
        schedule: {every: day, time: "02:00"}
