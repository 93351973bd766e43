---
# Creates job templates and a workflow in AWX, see docs/awx.md. Requires the collection awx.awx.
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
    awx_drill_schedule: DTSTART:20260104T060000Z RRULE:FREQ=WEEKLY;INTERVAL=1;BYDAY=SU
    awx_verify_schedule: DTSTART:20260104T070000Z RRULE:FREQ=DAILY;INTERVAL=1
    awx_drift_schedule: DTSTART:20260104T073000Z RRULE:FREQ=DAILY;INTERVAL=1
    awx_templates:
      - {name: validate, playbook: validate}
      - {name: preflight, playbook: preflight}
      - {name: plan, playbook: plan}
      - {name: look for drift, playbook: plan, survey: false, job: {extra_vars: {pve_plan_fail: true}}}
      - {name: deploy, playbook: site, job: {ask_job_type_on_launch: true, ask_limit_on_launch: true, ask_tags_on_launch: true}}
      - {name: verify, playbook: verify}
      - {name: accept, playbook: accept, job: {ask_job_type_on_launch: true, ask_tags_on_launch: true}}
      - {name: restore guests, playbook: restore, job: {ask_job_type_on_launch: true, extra_vars: {pve_restore_site: false}}}
      - {name: restore the whole site, playbook: restore, survey: false, job: {ask_job_type_on_launch: true}}
      - {name: drill, playbook: drill}
      - {name: recover a backup server, playbook: backup_server_recovery, job: {ask_job_type_on_launch: true}}
      - {name: upgrade, playbook: upgrade}
      - {name: upgrade to Proxmox VE 9, playbook: upgrade, job: {extra_vars: {pve_upgrade_to: 9, pbs_server_upgrade_to: 4}}}
      - {name: shut down, playbook: shutdown, job: {ask_job_type_on_launch: true}}
      - {name: start up, playbook: startup}
  tasks:
    - name: Check the variables
      ansible.builtin.assert:
        that: query('ansible.builtin.varnames', '^' ~ item ~ '$') | length > 0
        fail_msg: "Set {{ item }}, see docs/awx.md"
        quiet: true
      loop: [awx_inventory, awx_credentials, awx_project_url, awx_image]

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

    - name: Create the job templates
      awx.awx.job_template: "{{ __awx_job | combine(__awx_survey, item.job | default({})) }}"
      loop: "{{ awx_templates }}"
      loop_control:
        label: "{{ item.name }}"
      vars:
        __awx_job:
          name: "{{ awx_project }}: {{ item.name }}"
          organization: "{{ awx_organization }}"
          project: "{{ awx_project }}"
          playbook: "playbooks/{{ item.playbook }}.yml"
          inventory: "{{ awx_inventory }}"
          credentials: "{{ awx_credentials }}"
          # Facts of a compromised node must not outlive the job
          use_fact_cache: false
        __awx_survey: >-
          {{ {'survey_enabled': true, 'survey_spec': awx_surveys[item.playbook]}
             if item.survey | default(item.playbook in awx_surveys) else {} }}

    - name: Create the schedules
      awx.awx.schedule:
        name: "{{ item.name }}"
        organization: "{{ awx_organization }}"
        unified_job_template: "{{ awx_project }}: {{ item.template }}"
        rrule: "{{ item.rrule }}"
      loop:
        - {name: Drill, template: drill, rrule: "{{ awx_drill_schedule }}"}
        - {name: Verify, template: verify, rrule: "{{ awx_verify_schedule }}"}
        - {name: Drift, template: look for drift, rrule: "{{ awx_drift_schedule }}"}
      loop_control:
        label: "{{ item.name }}"
      when: item.rrule | length > 0 and item.template in awx_templates | map(attribute='name')

    - name: Create the workflow
      awx.awx.workflow_job_template:
        name: "{{ awx_project }}: plan, approve, deploy"
        organization: "{{ awx_organization }}"
        inventory: "{{ awx_inventory }}"
        workflow_nodes:
          - identifier: plan
            unified_job_template: "{{ __awx_template | combine({'name': awx_project ~ ': plan'}) }}"
            related: {success_nodes: [{identifier: approve}]}
          - identifier: approve
            unified_job_template: {name: Deploy these changes, type: workflow_approval}
            related: {success_nodes: [{identifier: deploy}]}
          - identifier: deploy
            unified_job_template: "{{ __awx_template | combine({'name': awx_project ~ ': deploy'}) }}"
      vars:
        __awx_template: {organization: {name: "{{ awx_organization }}"}, type: job_template}
