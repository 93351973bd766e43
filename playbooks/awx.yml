---
# Creates a project with its inventory, job templates and workflows in AWX, see docs/awx.md. Requires the collection awx.awx.
- name: Configure AWX
  hosts: localhost
  connection: local
  become: false
  gather_facts: false
  strategy: ansible.builtin.linear
  vars_files:
    - vars/awx_surveys.yml
  vars:
    awx_organization: Default
    awx_project: Proxmox
    __awx_synced: "{{ awx_inventory_source | default('', true) | length > 0 }}"
    awx_drill_schedule: DTSTART:20260104T060000Z RRULE:FREQ=WEEKLY;INTERVAL=1;BYDAY=SU
    awx_verify_schedule: DTSTART:20260104T070000Z RRULE:FREQ=DAILY;INTERVAL=1
    awx_drift_schedule: DTSTART:20260104T073000Z RRULE:FREQ=DAILY;INTERVAL=1
    awx_templates:
      - {name: validate, playbook: validate}
      - {name: preflight, playbook: preflight, job: {ask_limit_on_launch: true}}
      - {name: plan, playbook: plan, job: {ask_limit_on_launch: true, ask_tags_on_launch: true}}
      - {name: look for drift, playbook: plan, survey: false, job: {extra_vars: {pve_plan_fail: true}}}
      - {name: deploy, playbook: site, job: {ask_job_type_on_launch: true, ask_limit_on_launch: true, ask_tags_on_launch: true}}
      - {name: verify, playbook: verify, job: {ask_limit_on_launch: true}}
      - {name: report, playbook: report, job: {ask_limit_on_launch: true}}
      - {name: history, playbook: history}
      - {name: accept, playbook: accept, job: {ask_job_type_on_launch: true, ask_tags_on_launch: true}}
      - {name: restore guests, playbook: restore, job: {ask_job_type_on_launch: true, extra_vars: {pve_restore_site: false}}}
      - name: restore the whole site
        playbook: restore
        questions: restore_site
        initial_vars: {pve_restore_confirm: ''}
        job: {ask_job_type_on_launch: true}
      - {name: drill, playbook: drill, job: {ask_job_type_on_launch: true}}
      - {name: recover a node, playbook: recover, job: {ask_job_type_on_launch: true}}
      - name: recover a backup server
        playbook: backup_server_recovery
        job: {ask_job_type_on_launch: true, ask_limit_on_launch: true}
      - {name: preview the upgrade, playbook: upgrade, job: {job_type: check, ask_limit_on_launch: true}}
      - {name: upgrade, playbook: upgrade, job: {ask_job_type_on_launch: true, ask_limit_on_launch: true}}
      - name: upgrade to Proxmox VE 9
        playbook: upgrade
        job: {ask_job_type_on_launch: true, ask_limit_on_launch: true, extra_vars: {pve_upgrade_to: 9, pbs_server_upgrade_to: 4}}
      - {name: upgrade Ceph, playbook: ceph_upgrade, job: {ask_job_type_on_launch: true}}
      - {name: shut down, playbook: shutdown, job: {ask_job_type_on_launch: true}}
      - {name: start up, playbook: startup, job: {ask_job_type_on_launch: true}}
    awx_workflows:
      - {name: "plan, approve, deploy", questions: site, first: plan, approval: Deploy these changes, last: deploy}
      - name: preview, approve, upgrade
        questions: upgrade
        first: preview the upgrade
        approval: Install these versions
        last: upgrade
        job: {ask_limit_on_launch: true}
  tasks:
    - name: Check the variables
      ansible.builtin.assert:
        that: query('ansible.builtin.varnames', '^' ~ item ~ '$') | length > 0
        fail_msg: "Set {{ item }}, see docs/awx.md"
        quiet: true
      loop: [awx_inventory, awx_credentials, awx_project_url, awx_image]

    - name: Check the source of the inventory
      when: __awx_synced
      block:
        - name: Require a path inside the project
          ansible.builtin.assert:
            that: awx_inventory_source is string and awx_inventory_source is not match('/|~|[.][.]/')
            fail_msg: "awx_inventory_source: expected a path inside the project, such as inventory/hosts.yml"
            quiet: true

        - name: Require a Galaxy credential
          ansible.builtin.assert:
            that: >-
              query('awx.awx.controller_api', 'organizations',
                    query_params={'name': awx_organization, 'galaxy_credentials__isnull': false}) | length > 0
            fail_msg: >-
              awx_organization: {{ awx_organization }} does not exist or has no Galaxy credential. Without one, AWX ignores
              collections/requirements.yml. Edit the organization, and add the credential Ansible Galaxy.
            quiet: true

    - name: Create the execution environment
      awx.awx.execution_environment:
        name: "{{ awx_project }}"
        image: "{{ awx_image }}"
        organization: "{{ awx_organization }}"

    - name: Create the project
      awx.awx.project:
        name: "{{ awx_project }}"
        organization: "{{ awx_organization }}"
        scm_type: git
        scm_url: "{{ awx_project_url }}"
        credential: "{{ awx_project_credential | default(omit) }}"
        scm_update_on_launch: true
        default_environment: "{{ awx_project }}"
      # the module does not mask a login or a query in the URL
      no_log: "{{ awx_project_url is search('^https?://[^/]*@|[?]') }}"

    - name: Take the inventory from the project
      when: __awx_synced
      block:
        # AWX refuses a template whose playbook it has not seen
        - name: Fetch the latest commit
          awx.awx.project_update:
            name: "{{ awx_project }}"
            organization: "{{ awx_organization }}"

        - name: Create the inventory
          awx.awx.inventory:
            name: "{{ awx_inventory }}"
            organization: "{{ awx_organization }}"

        - name: Create the inventory source
          awx.awx.inventory_source:
            name: "{{ awx_project }}"
            organization: "{{ awx_organization }}"
            inventory: "{{ awx_inventory }}"
            source: scm
            source_project: "{{ awx_project }}"
            source_path: "{{ awx_inventory_source }}"
            # A source does not inherit that of its project
            execution_environment: "{{ awx_project }}"
            overwrite: true
            overwrite_vars: true
            update_on_launch: true

    - name: Create the job templates
      awx.awx.job_template: "{{ __awx_options }}"
      register: __awx_template
      # A project of an earlier release lacks these playbooks
      failed_when:
        - __awx_template is failed
        - item.playbook not in ('history', 'recover') or 'Playbook not found' not in __awx_template | string
      loop: "{{ awx_templates }}"
      loop_control:
        label: "{{ item.name }}"
      vars:
        __awx_options: >-
          {{ lookup('baremetal.proxmox.awx_template',
                    __awx_job
                    | combine(__awx_survey, {'extra_vars': {'inventory_dir': __awx_directory}} if __awx_synced else {},
                              item.job | default({}), recursive=true),
                    initial_vars=item.initial_vars | default({}), stated=item.job | default({}) | list) }}
        __awx_job:
          name: "{{ awx_project }}: {{ item.name }}"
          organization: "{{ awx_organization }}"
          project: "{{ awx_project }}"
          playbook: "playbooks/{{ item.playbook }}.yml"
          inventory: "{{ awx_inventory }}"
          credentials: "{{ awx_credentials }}"
          # Facts of a compromised node must not outlive the job
          use_fact_cache: false
        __awx_questions: "{{ item.questions | default(item.playbook) }}"
        __awx_survey: >-
          {{ {'survey_enabled': true, 'survey_spec': awx_surveys[__awx_questions]}
             if item.survey | default(__awx_questions in awx_surveys) else {} }}
        # A job gets its hosts from a script in another directory
        __awx_directory: >-
          {{ ('/runner/project/' ~ awx_inventory_source | default(''))
             | regex_replace('/(hosts|[^/]+[.](ya?ml|json|ini|toml))?$', '') }}

    - name: Create or remove the schedules
      awx.awx.schedule:
        name: "{{ item.name }}"
        organization: "{{ awx_organization }}"
        unified_job_template: "{{ awx_project }}: {{ item.template }}"
        rrule: "{{ item.rrule | default(omit, true) }}"
        state: "{{ 'present' if item.rrule else 'absent' }}"
      loop:
        - {name: Drill, template: drill, rrule: "{{ awx_drill_schedule }}"}
        - {name: Verify, template: verify, rrule: "{{ awx_verify_schedule }}"}
        - {name: Drift, template: look for drift, rrule: "{{ awx_drift_schedule }}"}
      loop_control:
        label: "{{ item.name }}"
      when: item.template in awx_templates | map(attribute='name')

    - name: Create the workflows whose templates are listed
      when: "[item.first, item.last] is subset(awx_templates | map(attribute='name') | list)"
      block:
        - name: Create the workflows
          awx.awx.workflow_job_template: "{{ __awx_options }}"
          loop: "{{ awx_workflows }}"
          loop_control:
            label: "{{ item.name }}"
          vars:
            __awx_options: >-
              {{ lookup('baremetal.proxmox.awx_template', __awx_job | combine(item.job | default({})),
                        endpoint='workflow_job_templates') }}
            __awx_job:
              name: "{{ awx_project }}: {{ item.name }}"
              organization: "{{ awx_organization }}"
              inventory: "{{ awx_inventory }}"
              survey_enabled: true
              survey_spec: "{{ awx_surveys[item.questions] }}"

        # As workflow_nodes of the task above, the approval would change in every run
        - name: Create the steps that make the changes
          awx.awx.workflow_job_template_node:
            workflow_job_template: "{{ awx_project }}: {{ item.name }}"
            organization: "{{ awx_organization }}"
            lookup_organization: "{{ awx_organization }}"
            identifier: "{{ item.last }}"
            unified_job_template: "{{ awx_project }}: {{ item.last }}"
          loop: "{{ awx_workflows }}"
          loop_control:
            label: "{{ item.name }}"

        - name: Create the approvals
          awx.awx.workflow_job_template_node:
            workflow_job_template: "{{ awx_project }}: {{ item.name }}"
            organization: "{{ awx_organization }}"
            lookup_organization: "{{ awx_organization }}"
            identifier: approve
            approval_node: {name: "{{ item.approval }}"}
          loop: "{{ awx_workflows }}"
          loop_control:
            label: "{{ item.name }}"

        # The module cannot create an approval and link it in one call
        - name: Link the approvals
          awx.awx.workflow_job_template_node:
            workflow_job_template: "{{ awx_project }}: {{ item.name }}"
            organization: "{{ awx_organization }}"
            identifier: approve
            success_nodes: ["{{ item.last }}"]
          loop: "{{ awx_workflows }}"
          loop_control:
            label: "{{ item.name }}"

        - name: Create the steps that show the changes
          awx.awx.workflow_job_template_node:
            workflow_job_template: "{{ awx_project }}: {{ item.name }}"
            organization: "{{ awx_organization }}"
            lookup_organization: "{{ awx_organization }}"
            identifier: "{{ item.first }}"
            unified_job_template: "{{ awx_project }}: {{ item.first }}"
            success_nodes: [approve]
          loop: "{{ awx_workflows }}"
          loop_control:
            label: "{{ item.name }}"
