# The logic is in tools/tasks. All that is made at run time lies in .rack (RACK_STATE).
include tools/tasks/environment.mk
TASK = @tools/tasks/$@
SCENARIOS ?= $(patsubst molecule/%/molecule.yml,%,$(wildcard molecule/*/molecule.yml))
UNIT_TESTS := tests/conformance tests/contracts tests/unit rehearsal/tests
.PHONY: $(shell grep -oE '^[a-z-]+:' Makefile | tr -d :)

help: ## this list
	@grep -E '^[a-z-]+:.*## ' Makefile | sed -E 's/:[^#]*## /\t/' | expand -t 20

venv: $(VENV)/bin/ansible-playbook ## a virtualenv for real machines: Ansible, its libraries, this collection
tools: $(VENV)/tests ## the same with the test tools
setup: $(STATE)/packages $(VENV)/scenario ## as root: what a virtual rack needs
metal: setup $(STATE)/metal-packages ## as root: what a rack of QEMU machines needs

demo: setup ## a virtual cluster with Ceph and a backup server: NODES=3 RELEASE=trixie|bookworm
	$(TASK)
demo-accept: ## test the demo by using it: [TAGS=cabling] [CONFIRM=rack, to take links down and reset a node]
	$(TASK)
demo-ssh: ## log in to a machine, or to a container by its address: NODE=pve1
	@python3 -m rack --rack $(RACK_NAME) ssh $(or $(NODE),pve1)
demo-net: ## run a command in the networks of the demo: CMD='curl …'
	@python3 -m rack --rack $(RACK_NAME) net -- bash -c "$$CMD"
demo-down: setup ## take the demo down
	@python3 -m rack down $(RACK_NAME)
rehearse: setup ## your inventory on a virtual twin of its machines: INVENTORY=path [FROM=older one]
	$(TASK)
official: metal tools ## install and test three QEMU machines with Proxmox's ISO: [ISO=file] [STANDIN=1]
	@exec python3 -m official --iso="$$ISO" --mirror="$$MIRROR" $(call flag,$(STANDIN),--stand-in)
official-down: setup ## remove the machines that a failed run has kept
	@python3 -m rack down official

generate: tools ## write the generated modules, role options and pages
	@python3 tools/generate.py
docs: tools ## the manual as a website: .rack/site/html/index.html
	$(TASK)
docs-serve: docs ## the same at http://localhost:8000, or PORT=8080
	@python3 -m http.server --bind 127.0.0.1 --directory $(STATE)/site/html $(or $(PORT),8000)
build: tools $(STATE)/importer/ready ## the archive of the collection, in .rack/build
	$(TASK)

check: tools ## lint, and the tests of what has changed: [SINCE=main] [ALL=1]
	$(TASK)
test: tools ## style, types and the quick tests
	$(TASK)
test-all: tools ## all lint and all tests that need no root
	@tools/tasks/lanes unit 'lint stories'
test-long: metal $(STATE)/browser-packages tools ## as root: Molecule, tests with a browser, sanity, docs, build
	@tools/tasks/lanes '$(SCENARIOS:%=molecule-%)' 'metal-image unit-system sanity docs build'
molecule: $(SCENARIOS:%=molecule-%) ## as root: all scenarios, or SCENARIOS=metal
simulate: tools ## years of a cluster: [MINUTES=10] [SEED=number] [AGAINST=commit] [OPTIONS=...]
	$(TASK)
acceptance: metal tools ## as root, for hours: the long tests: [FILES='backup site'] [QEMU=0] [SINCE=commit] [AGAIN=1]
	@$(ACCEPTANCE)
acceptance-list: ## their last results
	@$(ACCEPTANCE) --list
acceptance-package: setup tools ## the long tests of the stand-in and the rehearsal
	@$(ACCEPTANCE) --directory rehearsal/long_tests
bench: setup tools ## how long things take, on one rack
	$(TASK)
clean: ## take all racks down, and remove .rack
	@[ ! -x $(VENV)/bin/python3 ] || python3 -m rack down --all
	@rm -rf $(STATE)

lint-python: tools
	$(TASK)
lint: lint-python
	$(TASK)
types: tools
	$(TASK)
sanity: tools
	$(TASK)
unit: tools
	@tools/tasks/pytest --durations=40 -m 'not system' $(UNIT_TESTS)
unit-system: metal $(STATE)/browser-packages tools
	@tools/tasks/pytest -n 0 -m system $(UNIT_TESTS)
stories: tools
	@python3 -m simulation --failures $(STATE)/simulation --seed 1 --stories 24
metal-image: metal
	@python3 -m rack image tests/rack/specs/metal.yml
molecule-metal: metal
$(SCENARIOS:%=molecule-%): molecule-%: setup tools
	@tools/tasks/molecule $*
