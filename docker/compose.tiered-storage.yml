# Adds tiered storage to docker-compose.yml. See docs/guides/docker.md.
#   docker compose -f docker-compose.yml -f docker/compose.tiered-storage.yml up --build --wait
x-broker: &broker
  environment:
    OTTLA_REMOTE_STORAGE_URL: ${BUCKET_URL:?set it to s3://BUCKET/PREFIX}
    OTTLA_REMOTE_STORAGE_S3_ENDPOINT: ${BUCKET_ENDPOINT:-}
    OTTLA_REMOTE_STORAGE_S3_REGION: ${BUCKET_REGION:-us-east-1}
    OTTLA_REMOTE_STORAGE_S3_CREDENTIALS_FILE: /run/secrets/remote-storage/credentials
    OTTLA_REMOTE_STORAGE_SECRET_FILE: /run/secrets/remote-storage/secret
  # A container sees a replaced file only if the directory is mounted. User 10001 must be able to read the files.
  volumes: ["${BUCKET_SECRETS:?set it to the directory with the files credentials and secret}:/run/secrets/remote-storage:ro"]

services:
  broker-1: *broker
  broker-2: *broker
  broker-3: *broker
