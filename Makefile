# Everything that is made at run time lies in .rack (RACK_STATE); `make demo-down` takes the machines down, `make clean` all of it.
SHELL := /bin/bash
.SHELLFLAGS := -eu -o pipefail -c
.ONESHELL:
.DEFAULT_GOAL := help

STATE := $(abspath $(or $(RACK_STATE),.rack))
VENV := $(STATE)/venv
NODES ?= 3
RELEASE ?= trixie
RACK_NAME ?= demo
export RACK_NAME
export RACK_STATE := $(STATE)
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

HOST_PACKAGES := debian-archive-keyring git gnupg iproute2 mmdebstrap mount openssh-client python3 python3-venv systemd-container util-linux wget xorriso zstd
METAL_PACKAGES := bzip2 dnsmasq-base e2fsprogs ipxe ovmf qemu-system-x86 qemu-utils slirp4netns xz-utils
BROWSER_PACKAGES := chromium

.PHONY: help
help: ## this list
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/:[^#]*## /\t/' | expand -t 20

# ---- what everything needs

$(STATE)/packages: PACKAGES = $(HOST_PACKAGES)
$(STATE)/metal-packages: PACKAGES = $(METAL_PACKAGES)
$(STATE)/browser-packages: PACKAGES = $(BROWSER_PACKAGES)
$(STATE)/packages $(STATE)/metal-packages $(STATE)/browser-packages: Makefile
	@mkdir -p $(STATE) $(HOME)
	if ! dpkg-query -W -f='$${db:Status-Status}\n' $(PACKAGES) 2>/dev/null | grep -cx installed | grep -qx $(words $(PACKAGES)); then
	  [ "$$(id -u)" = 0 ] || { echo "make: run as root, or install: $(PACKAGES)" >&2; exit 1; }
	  apt-get update -q
	  DEBIAN_FRONTEND=noninteractive apt-get install -yq --no-install-recommends $(PACKAGES)
	fi
	touch $@

# The tests need this release. Deployments, the demo and rehearsals also run with an older one, such as Debian's.
TEST_PYTHON := $(file < .python-version)
# $(call first_python,COMMANDS): the first one that can make a virtualenv
first_python = $(shell for python in $(1); do $$python -c 'import ensurepip, tomllib' 2>/dev/null && echo $$python && break; done)
PYTHON ?= $(or $(call first_python,python$(TEST_PYTHON) /usr/bin/python3),python3)
COLLECTION := $(STATE)/collections/ansible_collections/baremetal/proxmox
$(VENV)/bin/ansible-playbook: requirements.txt
	@mkdir -p $(dir $(COLLECTION)) $(HOME)
	rm -rf $(COLLECTION)
	ln -s $(CURDIR) $(COLLECTION)
	echo "Installing Ansible into $(VENV) ..."
	[ -x $(VENV)/bin/pip ] || $(PYTHON) -m venv $(VENV)
	$(VENV)/bin/pip install -q --no-compile -r requirements.txt
	touch $@

$(VENV)/scenario: $(VENV)/bin/ansible-playbook tests/requirements-scenario.txt
	@echo "Installing Molecule and pytest ..."
	$(VENV)/bin/pip install -q --no-compile -r tests/requirements-scenario.txt
	touch $@

$(VENV)/tests: $(VENV)/bin/ansible-playbook tests/requirements.txt tests/requirements-scenario.txt .python-version
	@found=$$($(VENV)/bin/python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')
	if ! printf '%s\n' $(TEST_PYTHON) $$found | sort --check=quiet --version-sort; then
	  echo "make: the tests need Python $(TEST_PYTHON), but $(VENV) has $$found." >&2
	  echo "Remove that directory, and put python$(TEST_PYTHON) on the PATH or set PYTHON." >&2
	  exit 1
	fi
	echo "Installing the test tools ..."
	$(VENV)/bin/pip install -q --no-compile -r tests/requirements.txt
	touch $@

.PHONY: venv
venv: $(VENV)/bin/ansible-playbook ## a virtualenv for real machines: Ansible, its libraries, this collection

.PHONY: tools
tools: $(VENV)/tests ## the same with the test tools

.PHONY: setup
setup: $(STATE)/packages ## what a virtual rack needs, as root: Debian's packages, and the virtualenv with Molecule and pytest
	@$(MAKE) --no-print-directory --silent $(VENV)/scenario

.PHONY: metal
metal: setup $(STATE)/metal-packages ## what a rack of QEMU machines needs on top (rack up --backend metal)

# ---- the demo

.PHONY: demo
demo: setup ## a virtual rack, a cluster with Ceph and its backup server on it: NODES=3 RELEASE=trixie|bookworm
	@python3 -m rack up tests/rack/specs/demo.yml --name $(RACK_NAME) --release $(RELEASE) --nodes $(NODES)
	ansible-playbook -i inventories/rack playbooks/site.yml
	[ $(NODES) -ge 3 ] || echo "  Ceph     none: it needs three machines (NODES=3)"
	[ $(NODES) -lt 2 ] || [ -n "$(RACK_PROXMOX_REPOSITORY)" ] ||
	  echo "  Guest    make demo-ssh NODE=10.99.0.120 (dns1, a container)"
	[ -n "$(RACK_PROXMOX_REPOSITORY)" ] || echo "  Proxmox  is simulated. Debian, corosync and Ceph are real (docs/standin.md)."
	sed "s,^,  ," <<-END
	  Log in   root@pam; the password is in $(STATE)/racks/$(RACK_NAME)/password
	  Shell    make demo-ssh NODE=pve1
	  Web API  make demo-net CMD='curl -k https://10.99.0.11:8006/api2/json/version' (the addresses exist in the rack only)
	  Down     make demo-down
	  Prove    make demo-accept (runs playbooks/accept.yml, and writes $(STATE)/acceptance.html)
	END

.PHONY: demo-accept
demo-accept: ## test the demo by using it: [TAGS=cabling,sameness] [CONFIRM=rack, to take links down and reset a node]
	@ansible-playbook -i inventories/rack playbooks/accept.yml --tags '$(or $(TAGS),all)' -e pve_accept_with_guests=true \
	  -e pve_accept_files=$(STATE)/acceptance.html,$(STATE)/acceptance.json $(if $(CONFIRM),-e pve_accept_confirm=$(CONFIRM))

NODE ?= pve1
.PHONY: demo-ssh
demo-ssh: ## log in to a machine of the demo, or to a container by its address: NODE=pve1
	@python3 -m rack --rack $(RACK_NAME) ssh $(NODE)

.PHONY: demo-net
demo-net: ## run a command in the networks of the demo: CMD='curl …'
	@python3 -m rack --rack $(RACK_NAME) net -- $(SHELL) -c '$(CMD)'

.PHONY: demo-down
demo-down: setup ## take the demo down
	@python3 -m rack down $(RACK_NAME)

# ---- the official ISO

.PHONY: official
official: metal tools ## install, deploy and test three QEMU machines with Proxmox's ISO, see docs/official.md: [ISO=file] [STANDIN=1]
	@exec python3 -m official --iso="$${ISO-}" --mirror="$${MIRROR-}" $(call flag,$(STANDIN),--stand-in)

.PHONY: official-down
official-down: setup ## remove the machines that a failed run has kept
	@python3 -m rack down official

# ---- the rehearsal

.PHONY: rehearse
rehearse: setup ## your inventory on a virtual twin of its machines: INVENTORY=path [FROM=older one], see docs/rehearsal.md
	@cd "$$CALLER_DIRECTORY"
	export HOME=$$CALLER_HOME ANSIBLE_CONFIG=$$CALLER_CONFIG ANSIBLE_COLLECTIONS_PATH=$$CALLER_COLLECTIONS
	exec "$(CURDIR)/tools/rehearse" $(call flag,$(KEEP),--keep) --release="$${RELEASE-}" --backend="$${BACKEND-}" \
	  --inventory="$${INVENTORY-}" --from="$${FROM-}" --playbook="$${PLAYBOOK-}" --tests="$${TESTS-}" --vars="$${VARS-}" \
	  --output="$${OUTPUT-}"

# ---- the documentation

SITE := $(STATE)/site
.PHONY: docs
docs: tools ## the documentation as a website that works offline: .rack/site/html/index.html
	@mkdir -p -m 755 $(SITE)/source/reference
	ln -sfn $(addprefix $(CURDIR)/,CONTRIBUTING.md README.md docs roles tests tools/site/index.md) $(SITE)/source
	rm -rf $(SITE)/source/inventories && mkdir $(SITE)/source/inventories
	# Not those of the user
	for hosts in $$(git ls-files 'inventories/*/hosts.yml'); do
	  inventory=$$(dirname $$hosts)
	  { echo "# $$(basename $$inventory)"
	    for file in $$hosts $$(git ls-files $$inventory/group_vars); do
	      printf '\n`%s`:\n\n```yaml\n%s\n```\n' $$file "$$(< $$file)"
	    done
	  } > $(SITE)/source/$$inventory.md
	done
	antsibull-docs collection --use-current --squash-hierarchy --cleanup everything --no-breadcrumbs --fail-on-error \
	  --no-add-antsibull-docs-version --dest-dir $(SITE)/source/reference baremetal.proxmox
	# All pages, because a heading that is gone breaks links on unchanged ones
	sphinx-build -aqW --keep-going -j 2 -c tools/site -d $(SITE)/doctrees $(SITE)/source $(SITE)/html ||
	  { rm -rf $(SITE)/doctrees; exit 1; }

PORT ?= 8000
.PHONY: docs-serve
docs-serve: docs ## the same at http://localhost:8000, or PORT=8080
	@python3 -m http.server --bind 127.0.0.1 --directory $(SITE)/html $(PORT)

# ---- the tests

# No DNS server knows the names in these tests, and one that does not answer costs 10 seconds each time.
# Without SSL_CERT_FILE, OpenSSL would read all public authorities for every connection.
PYTEST := RES_OPTIONS='timeout:1 attempts:1' SSL_CERT_FILE=/dev/null python3 -m pytest -q --dist loadfile --no-loadscope-reorder
SIMULATE := python3 -m simulation --failures $(STATE)/simulation
QUICK_TESTS := tests/conformance tests/contracts tests/unit rehearsal/tests
# $(call flag,VALUE,OPTION)
flag = $(if $(filter 1 yes true,$(1)),$(2))

.PHONY: check
check: tools ## lint and the tests that depend on what has changed since the last commit (or in it): [SINCE=main] [ALL=1]
	@changed=$$(git diff --name-only --no-renames $(or $(SINCE),HEAD); git ls-files --others --exclude-standard)
	[ -n "$$changed" ] ||
	  changed=$$(git show --pretty= --name-only --no-renames $$(git log -1 --no-merges --format=%h))
	ruff check .
	ruff format --check .
	yaml=$$(for file in $$changed; do [[ $$file =~ ^(inventories|molecule|playbooks|roles)/.*\.yml$$ && -e $$file ]] || continue; echo $$file; done)
	[ -z "$$yaml" ] || ansible-lint --offline --profile production $$yaml
	tests=$$(python3 tests/affected.py $(call flag,$(ALL),--all) $$changed)
	# 5: all of them are part of make test-long
	[ -z "$$tests" ] || $(PYTEST) -n 2 -m 'not system' $$tests || [ $$? = 5 ]
	echo "Changed files: $$(wc -w <<< "$$changed"). Checked in $$SECONDS s."

SCENARIOS := $(notdir $(patsubst %/,%,$(dir $(wildcard molecule/*/molecule.yml))))
PARTS := unit lint stories
LONG_PARTS := $(if $(filter metal,$(SCENARIOS)),metal-image) unit-system sanity docs build $(SCENARIOS:%=molecule-%)
JOBS ?= 3
# One more than two cores, because tests also wait for servers, timeouts and the disk
UNIT_WORKERS ?= 3

# $(call parts,NAMES)
define parts
rm -f $(STATE)/times
code=0
$(MAKE) --no-print-directory --keep-going --jobs=$(JOBS) --output-sync=recurse WANTED='$(1)' $(LANES) || code=$$?
printf '\n%s\n' "$(words $(1)) parts in $$((SECONDS / 60)) min:"
cat $(STATE)/times
if [ -n '$(filter unit,$(1))' ] && grep -qs '^SKIPPED.*no recorded answers' $(STATE)/logs/unit; then
  echo "Skipped: the conformance files that need Proxmox's answers in ../shared/golden. See 'Compare the stand-in' in CONTRIBUTING.md."
fi
exit $$code
endef

FIRST_TESTS := tests/conformance/test_access_role.py tests/conformance/test_guest_template.py tests/unit/plugins
.PHONY: test
test: tools ## ruff, mypy, the generated files, the quick tests of the plugins and a few playbooks: needs only Python
	@echo "Checking the generated files, the style and the types ..."
	$(MAKE) --no-print-directory lint-python
	echo "Testing the plugins and a few playbooks ..."
	$(PYTEST) -n $(UNIT_WORKERS) -m 'not system and not slow' $(FIRST_TESTS)
	echo "Simulating a few clusters ..."
	$(SIMULATE) --seed 1 --stories 4 > $(STATE)/stories.log || { cat $(STATE)/stories.log; exit 1; }
	echo "Passed in $$((SECONDS / 60)) min. Left to 'make test-all': ansible-lint, the slow tests of the plugins (such as killed runs),"
	echo "the other playbooks, the inventories, the manual's examples, the rehearsal, and the comparison with Proxmox's answers."

.PHONY: test-all
test-all: tools ## all lint and all tests that need only Python
	@$(call parts,$(PARTS))

.PHONY: test-long
test-long: metal $(STATE)/browser-packages tools ## as root: the Molecule scenarios, tests with a browser, sanity, documentation, build
	@$(call parts,$(LONG_PARTS))

# Three lanes run side by side, each one part at a time
LANES := lane-racks lane-unit lane-rest
lane-racks: LANE = $(filter molecule-%,$(WANTED))
lane-unit: LANE = $(filter unit,$(WANTED))
lane-rest: LANE = $(filter-out molecule-% unit,$(WANTED))
.PHONY: $(LANES)
$(LANES):
	@code=0
	for part in $(LANE); do $(MAKE) --no-print-directory timed-$$part || code=$$?; done
	exit $$code

# While the other racks run, so that the scenario metal does not wait for it
.PHONY: metal-image
metal-image: metal
	@python3 -m rack image tests/rack/specs/metal.yml

TIMED := $(addprefix timed-,$(PARTS) $(LONG_PARTS))
.PHONY: $(TIMED)
$(TIMED): timed-%:
	@code=0 result=passed
	mkdir -p $(STATE)/logs
	$(MAKE) --no-print-directory $* > $(STATE)/logs/$* 2>&1 || { code=$$? result=FAILED; echo "---- $*"; cat $(STATE)/logs/$*; }
	printf '  %-18s %s after %d:%02d min\n' $* $$result $$((SECONDS / 60)) $$((SECONDS % 60)) | tee -a $(STATE)/times
	exit $$code

.PHONY: generate
generate: tools ## write what comes from the resource definitions: modules, role options, docs/variables.md
	@python3 tools/generate.py

.PHONY: lint-python
lint-python: tools
	@python3 tools/generate.py --check
	ruff check .
	ruff format --check .
	$(MAKE) --no-print-directory types

.PHONY: lint
lint: lint-python
	@# the copy that it made of the collection the last time
	rm -rf $(HOME)/.ansible/collections
	ansible-lint --offline --profile production

# All sources but those in tools/untyped.txt, which is closed
.PHONY: types
types: tools
	@files=$$(git ls-files -co --exclude-standard 'plugins/*.py' 'tools/*.py' | grep -vxFf tools/untyped.txt)
	mypy --cache-dir $(STATE)/mypy $$files
	files=$$(git ls-files -co --exclude-standard 'rehearsal/src/*.py' | grep -vxFf tools/untyped.txt)
	MYPYPATH=rehearsal/src:rehearsal/src/pve_rehearsal/standin:tests mypy --cache-dir $(STATE)/mypy-rehearsal $$files \
	  tests/affected.py tests/used_code.py tests/acceptance/suite.py tests/acceptance/saved_racks.py tests/official/*.py

.PHONY: unit
unit: tools
	@$(PYTEST) -n $(UNIT_WORKERS) --durations=40 -m 'not system' $(QUICK_TESTS)

.PHONY: stories
stories: tools
	@$(SIMULATE) --seed 1 --stories 24

.PHONY: simulate
simulate: tools ## years of a cluster, from new seeds: [MINUTES=10] [SEED=number] [AGAINST=commit of an earlier release] [OPTIONS=...]
	@options="--minutes $(or $(MINUTES),10) $(if $(SEED),--seed $(SEED)) $(OPTIONS)"
	[ -n "$(AGAINST)" ] || exec $(SIMULATE) $$options
	rm -f $(STATE)/stories.json
	# 1: that release breaks an invariant
	python3 -m simulation $$options --release $(AGAINST) --shrink 0 --record $(STATE)/stories.json > $(STATE)/stories.log || [ $$? = 1 ]
	$(SIMULATE) --compare $(STATE)/stories.json

.PHONY: unit-system
unit-system: metal $(STATE)/browser-packages tools
	@$(PYTEST) -n 0 -m system $(QUICK_TESTS)

SANITY := $(STATE)/sanity/ansible_collections/baremetal/proxmox
# This release imports the plugins with the hosts' oldest Python, and gets all its tools from PyPI. 2.22 also needs GitHub.
.PHONY: sanity
sanity:
	@$(MAKE) --no-print-directory test-ansible-sanity ANSIBLE=2.19

test-ansible-sanity:
	@rm -rf $(SANITY) && mkdir -p $(SANITY)
	# what users get; rehearsal/ and tests/ are ruff's
	{ git ls-files -co --exclude-standard -z ':!rehearsal' ':!tests'; git ls-files -co --exclude-standard -z tests/sanity; } |
	  tar -c --null --ignore-failed-read -T - | tar -x -C $(SANITY)
	cache=$(HOME)/.ansible/test/cache
	mkdir -p $$cache
	venv=$$(python3 -c 'import sys; print(sys.prefix)')
	pip=$$(grep -rhoE "pip='[0-9.]+'" $$venv/lib/python3*/site-packages/ansible_test/_internal/python_requirements.py | tr -dc '0-9.')
	cp tests/sanity/get_pip.py $$cache/get_pip_$${pip//./_}.py
	cd $(SANITY) && git init -q .
	ansible-test sanity --color no --python $$(python3 -c 'import sys; print("%d.%d" % sys.version_info[:2])')

.PHONY: build
build: tools
	@rm -rf $(STATE)/build
	ansible-galaxy collection build --output-path $(STATE)/build
	# What Ansible Galaxy checks when it gets the collection. ansible-lint is a part of it, and of lint.
	cd $(STATE)/build
	GALAXY_IMPORTER_RUN_ANSIBLE_LINT=false python3 -m galaxy_importer.main ./*.tar.gz > importer.log || { cat importer.log; exit 1; }
	! grep -E '^(WARNING|ERROR)' importer.log

.PHONY: molecule
molecule: $(SCENARIOS:%=molecule-%) ## all scenarios, or SCENARIOS=metal

.PHONY: $(SCENARIOS:%=molecule-%)
molecule-metal: metal
$(SCENARIOS:%=molecule-%): molecule-%: setup tools
	@ANSIBLE_CALLBACK_RESULT_FORMAT=yaml molecule test -s $*

# ---- the tests with another ansible-core

ANSIBLE ?= 2.17
OTHER := $(STATE)/ansible-$(ANSIBLE)
# The oldest Python that this release runs on
OTHER_PYTHON := $(if $(filter 2.17 2.18 2.19,$(ANSIBLE)),3.11,$(if $(filter 2.20 2.21,$(ANSIBLE)),3.12,3.13))
$(OTHER)/ready: requirements.txt tests/requirements-scenario.txt | $(STATE)/packages
	@rm -rf $(OTHER)
	mkdir -p $(OTHER)/pycache $(OTHER)/collections/ansible_collections/baremetal $(HOME)
	ln -s $(CURDIR) $(OTHER)/collections/ansible_collections/baremetal/proxmox
	python=$(call first_python,python$(OTHER_PYTHON))
	if [ -z "$$python" ]; then
	  command -v micromamba > /dev/null ||
	    { echo "make: ansible-core $(ANSIBLE) is tested with Python $(OTHER_PYTHON). Install it, or micromamba." >&2; exit 1; }
	  micromamba create -qy -r $(STATE)/mamba -p $(OTHER)/python --override-channels -c conda-forge python=$(OTHER_PYTHON)
	  python=$(OTHER)/python/bin/python3
	fi
	$$python -m venv $(OTHER)/venv
	$(OTHER)/venv/bin/pip install -q --no-compile -r tests/requirements-scenario.txt ansible-runner 'ansible-core==$(ANSIBLE).*'
	touch $@

OTHER_PARTS := test-ansible-sanity test-ansible-secrets test-ansible-scenario
.PHONY: test-ansible test-ansible-venv $(OTHER_PARTS)
test-ansible: $(OTHER_PARTS) ## sanity, the tests for secrets and lying nodes, and the scenario default, with ANSIBLE=2.17 to 2.22
test-ansible-venv: $(OTHER)/ready

$(OTHER_PARTS): export PATH := $(OTHER)/venv/bin:$(PATH)
$(OTHER_PARTS): export PYTHONPATH := $(CURDIR)/rehearsal/src:$(CURDIR)/tests:$(OTHER)/collections
$(OTHER_PARTS): export PYTHONPYCACHEPREFIX := $(OTHER)/pycache
$(OTHER_PARTS): export ANSIBLE_COLLECTIONS_PATH := $(OTHER)/collections
$(OTHER_PARTS): $(OTHER)/ready

# $(call without_deprecations,COMMAND). The log also has the runs whose output a test captures.
define without_deprecations
export ANSIBLE_DEPRECATION_WARNINGS=true ANSIBLE_LOG_PATH=$(OTHER)/$@.log
rm -f $$ANSIBLE_LOG_PATH
code=0
$(1) || code=$$?
[ -s $$ANSIBLE_LOG_PATH ] || { echo "make: Ansible has logged nothing" >&2; exit 1; }
# Molecule calls ansible-config, which loads all callbacks of Ansible, even these two
if grep -aP '\[DEPRECATION WARNING\]: (?!(oneline|tree) has been deprecated)' $$ANSIBLE_LOG_PATH; then
  echo "make: ansible-core $(ANSIBLE) has printed deprecation warnings, see $$ANSIBLE_LOG_PATH" >&2
  exit 1
fi
exit $$code
endef

OTHER_TESTS := tests/unit/test_ansible_internals.py tests/conformance/test_secrets.py tests/conformance/test_lying_node.py
OTHER_TESTS += tests/unit/test_awx_workflow.py tests/unit/test_planned_hooks.py tests/unit/test_planned_hook_guards.py
test-ansible-secrets:
	@export RES_OPTIONS='timeout:1 attempts:1' SSL_CERT_FILE=/dev/null
	$(call without_deprecations,python3 -m pytest -q $(OTHER_TESTS))

test-ansible-scenario:
	@export ANSIBLE_CALLBACK_RESULT_FORMAT=yaml
	$(call without_deprecations,molecule test -s default)

# ---- the rest

ACCEPTANCE := python3 tests/acceptance/suite.py --state $(STATE)/acceptance --since='$(SINCE)' $(if $(QEMU),--qemu='$(QEMU)')
.PHONY: acceptance
acceptance: metal tools ## the long tests that have not passed on this code (hours): [FILES='backup site'] [QEMU=0] [SINCE=commit] [AGAIN=1]
	@$(ACCEPTANCE) $(call flag,$(AGAIN),--again) $(FILES)

.PHONY: acceptance-list
acceptance-list: ## their last results
	@$(ACCEPTANCE) --list $(FILES)

.PHONY: acceptance-package
acceptance-package: setup tools ## the long tests of the stand-in and the rehearsal, with the same options
	@$(ACCEPTANCE) --directory rehearsal/long_tests --state $(STATE)/acceptance-package $(call flag,$(AGAIN),--again) $(FILES)

.PHONY: bench
bench: setup tools ## how long things take, on one rack
	@python3 tests/bench.py
	python3 tests/bench_guests.py
	python3 tests/bench_health.py
	python3 tests/bench_restore.py
	python3 tests/bench_recovery.py
	python3 tests/bench_rehearsal.py
	$(SIMULATE) --seed 1 --stories 24 | tail -1

.PHONY: clean
clean: ## take all racks down and remove the state directory
	@[ ! -x $(VENV)/bin/python3 ] || python3 -m rack down --all
	rm -rf $(STATE)
