controllers: {cpu: 500m, memory: 1Gi, storage: 20Gi}
brokers: {cpu: "2", memory: 4Gi, storage: 500Gi}
storageClass: ottla
oneNodePerHost: true
zones: spread
nodeSecrets: true
nodeTls: true
tls: true
login: true
closedNetwork: true
