---
# Runs a hook that has plan: true in check mode. The callback baremetal.proxmox.hooks collects the results of its tasks.
- name: Preview the hook
  block:
    # Each task evaluates the keywords of a block for itself
    - name: Simulate its tasks  # noqa: ignore-errors
      when: lookup('baremetal.proxmox.due', 'hook_preview.simulates')
      diff: "{{ lookup('baremetal.proxmox.due', 'hook_preview.shows_diff') }}"
      # A task may need what an earlier one has only simulated. Each failure becomes a line of the plan.
      ignore_errors: "{{ __pve_hook is defined }}"
      ignore_unreachable: true
      block:
        - name: Include the tasks of the hook
          ansible.builtin.include_tasks: "{{ __pve_hook.tasks }}"

    - name: Run the handlers of the hook in check mode
      ansible.builtin.meta: flush_handlers
  rescue:
    - name: Continue with the next hook
      ansible.builtin.debug:
        msg: "The rest of {{ __pve_hook.name }} cannot be previewed on {{ inventory_hostname }}."
