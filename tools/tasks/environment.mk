# The environment of all targets, and the files that tell what is installed. Scripts get the variables of make's command line, too.
SHELL := /bin/bash
.DEFAULT_GOAL := help

STATE := $(abspath $(or $(RACK_STATE),.rack))
VENV := $(STATE)/venv
export RACK_STATE := $(STATE)
export RACK_NAME ?= demo
# For rehearsals. sudo removes PWD, but stays in that directory.
export CALLER_HOME := $(or $(CALLER_HOME),$(HOME))
export CALLER_DIRECTORY := $(or $(CALLER_DIRECTORY),$(PWD),$(shell readlink /proc/$$(cut -d' ' -f4 /proc/$$PPID/stat)/cwd),$(CURDIR))
export CALLER_CONFIG := $(ANSIBLE_CONFIG)
export CALLER_COLLECTIONS := $(ANSIBLE_COLLECTIONS_PATH)
# nothing of ours lands in the user's home
export HOME := $(STATE)/home
# In a clone below /tmp, the validation would warn of the keys of the examples
export PVE_LASTING_DIRECTORY := $(STATE)
export PATH := $(VENV)/bin:$(PATH)
export PYTHONPATH := $(CURDIR)/rehearsal/src:$(CURDIR)/tests:$(STATE)/collections
export PYTHONPYCACHEPREFIX := $(STATE)/pycache
# with it, every process would compile its imports again
unexport PYTHONDONTWRITEBYTECODE
export ANSIBLE_CONFIG := $(CURDIR)/ansible.cfg
export ANSIBLE_COLLECTIONS_PATH := $(STATE)/collections

# $(call flag,VALUE,OPTION)
flag = $(if $(filter 1 yes true,$(1)),$(2))
ACCEPTANCE = python3 tests/acceptance/suite.py $(FILES) --state $(STATE)/$(@:-list=) --since='$(SINCE)' \
  $(if $(QEMU),--qemu='$(QEMU)') $(call flag,$(AGAIN),--again)

$(STATE)/packages $(STATE)/metal-packages $(STATE)/browser-packages: tools/tasks/packages
	@tools/tasks/packages $(@F) && touch $@

$(VENV)/bin/ansible-playbook: requirements.txt
	@tools/tasks/install $(VENV) $< && touch $@

$(VENV)/scenario: tests/requirements-scenario.txt $(VENV)/bin/ansible-playbook
	@tools/tasks/install $(VENV) $< && touch $@

$(VENV)/tests: tests/requirements.txt tests/requirements-scenario.txt $(VENV)/bin/ansible-playbook .python-version
	@tools/tasks/install $(VENV) $< && touch $@

$(STATE)/importer/ready: tests/requirements-build.txt
	@tools/tasks/install $(@D) $< && touch $@
