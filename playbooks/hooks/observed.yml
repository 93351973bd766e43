---
# Runs a hook that has plan: true, and records what the callback baremetal.proxmox.hooks has seen of its tasks
- name: Run the hook
  block:
    # Each task evaluates the keyword of a block for itself
    - name: Keep secrets out of diffs
      diff: "{{ lookup('baremetal.proxmox.due', 'hook_preview.shows_diff') and ansible_diff_mode }}"
      block:
        - name: Include the tasks of the hook
          ansible.builtin.include_tasks: "{{ __pve_hook.tasks }}"

    - name: Run the handlers of the hook
      ansible.builtin.meta: flush_handlers
  always:
    - name: Record the changes of the hook
      baremetal.proxmox.history_record:
