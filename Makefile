# Shorthands for Maven and the launcher; CONTRIBUTING.md describes them.
SEEDS ?= 1000
MODULE ?= broker-service
.PHONY: all fast check extended lint format sim golden cluster down smoke image k8s clean

all: check

fast:     ## compile one module and run its fast tests: make fast MODULE=common
	mvn -q test -pl $(MODULE) -am -Dcheck=$(MODULE:-service=)

check:    ## unit tests, short simulations and one real cluster
	mvn verify

extended: ## the extended stage of CI
	mvn verify -Pextended

lint:     ## check the format; run javac's lints, Error Prone and NullAway
	mvn clean test-compile -Plint

format:   ## format all sources
	mvn -q -Pformat process-sources

sim:      ## run the simulations: make sim SEEDS=10000
	mvn -q -pl cluster-tests -am test -Dtest='*SimulationTest' -Dsurefire.failIfNoSpecifiedTests=false -Dottla.sim.seeds=$(SEEDS)

golden:   ## update golden files and show what changed
	mvn -q test -Dottla.golden=update; git --no-pager diff --stat

cluster:  ## start three controllers and three brokers on loopback
	./ottla up

down:     ## stop the cluster and keep its data
	./ottla down

smoke:    ## kill real nodes under load and verify the acknowledged records
	mvn -q verify -Dit.test=KillTheClusterIT

image:    ## build the container image
	docker build -t ottla:dev .

k8s:      ## render the Kubernetes manifests
	kubectl kustomize k8s

clean:
	mvn -q clean
	rm -rf .ottla/dist
