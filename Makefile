# LimiQuantix. `make help` lists what there is; every recipe calls one script.

.DEFAULT_GOAL := help
.PHONY: help run stop power-off power-on image extensions iso pxe keys update-bundle release feed audit test test-short test-due test-full tested check powercut dev screenshots bench clean
export PORT MEMORY CPUS DISK_SIZE FRESH RUN_IN EMULATED_KVM PXE_URL FEED_URL SHIM UPDATE_KEY UPDATE_SIGNER SECURE_BOOT_KEY NEW_KEYS CORES

help: ## Show this list
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-13s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

run: ## Build the image, boot it, print its address (HOSTS=3 PORT= MEMORY= CPUS= DISK_SIZE= FRESH=1)
	@scripts/node.sh image/run.ts

stop: ## Shut down what `make run` started
	@scripts/node.sh image/stop.ts

power-off: ## Cut the power of HOST=bravo of `make run HOSTS=3`, to try a failover
	@scripts/node.sh image/power.ts off "$(HOST)"

power-on: ## Restore the power of HOST=bravo
	@scripts/node.sh image/power.ts on "$(HOST)"

image: ## Build the disk image under build/image
	@scripts/node.sh image/build.ts

extensions: ## Build build/limiquantix-ceph-VERSION.lqxextension, the programs of Ceph for this image
	@scripts/node.sh image/extensions.ts

iso: ## Build build/limiquantix-VERSION.iso, which boots as CD and as USB drive (SHIM=no for own Secure Boot keys)
	@scripts/node.sh image/iso.ts

pxe: ## Build build/pxe, from which machines start over the network (PXE_URL= where it will be served)
	@scripts/node.sh pxe/tree.ts

keys: ## Make the keys that updates, boot loader and kernel are signed with, once, in keys/
	@scripts/node.sh image/keys.ts

update-bundle: ## Build build/limiquantix-VERSION.lqxupdate, which brings a host to this version
	@scripts/node.sh image/update-bundle.ts

release: ## Build dist/VERSION, everything that is published of a version (FEED_URL=; see docs/releasing.md)
	@scripts/node.sh image/release/main.ts

feed: ## Sign the update feed in dist/ again, before it expires
	@scripts/node.sh image/release/feed.ts

audit: ## List the security fixes that the image, or the release of SBOM=, lacks; TRACKER= is Debian's JSON file
	@scripts/node.sh image/release/audit.ts "$(TRACKER)" "$(SBOM)"

test: ## Check the sources, build the image, and test the main path of each capability
	@scripts/test.sh all

test-due: ## Run and record the other tests that are most overdue, for MINUTES=n, or those of FILES=a,b
	@scripts/node.sh tests/due.ts --minutes="$(MINUTES)" --files="$(FILES)"

test-short: ## Run them without emulated hosts and long variants, and record nothing: all, MINUTES=n or FILES=a,b
	@scripts/node.sh tests/due.ts --short --minutes="$(MINUTES)" --files="$(FILES)"

test-full: ## Run and record all of them, with their long variants; takes many hours without KVM
	@scripts/node.sh tests/due.ts --all

tested: ## Write tests/tested.md, the table of all tests on the image and their latest runs
	@IMAGE=no scripts/node.sh tests/tested.ts

check: ## Lint, type-check and unit-test; needs no image, no browser and no root
	@scripts/test.sh check

powercut: image ## Cut the power CUTS=200 times during an update, check the disk, boot N=6 of them (SEED=1)
	@scripts/node.sh tests/powercut/main.ts $(or $(CUTS),200) $(or $(N),6) $(or $(SEED),1)

dev: ## Run the service on simulated hosts, and the UI with live reload; needs Node only
	@exec env IMAGE=no scripts/node.sh mgmt/scripts/dev.ts

screenshots: ## Take the pictures of the manual from `make dev`; needs Chromium
	@IMAGE=no scripts/node.sh tests/screenshots.ts

bench: image ## Measure, and print the goals beside the figures (PARTS=api,vms for some)
	@scripts/node.sh tests/bench/main.ts --only="$(PARTS)"

clean: ## Delete everything that was built, but not the package caches
	@scripts/clean.sh
