apiVersion: v2
name: time-machine
description: Time Machine DB, a distributed database that runs jobs at the right time
type: application
version: 0.6.0-dev
appVersion: 0.6.0-dev
# The pods use the sleep action of preStop.
kubeVersion: ">=1.30.0-0"
