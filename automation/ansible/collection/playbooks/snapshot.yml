# Takes the snapshot `snapshot_name` of every VM that has the tag `vm_tag`. With `snapshot_state=absent`, deletes it.
- name: Snapshot tagged VMs
  hosts: localhost
  gather_facts: false
  tasks:
    - name: List the VMs
      limiquantix.core.vm_info:
      register: vms

    - name: Take or delete their snapshots
      limiquantix.core.vm_snapshot:
        vm_id: "{{ item }}"
        name: "{{ snapshot_name }}"
        state: "{{ snapshot_state | default('present') }}"
      loop: "{{ vms.resources | selectattr('tags', 'contains', vm_tag) | map(attribute='name') | list }}"
