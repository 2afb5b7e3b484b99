#!/usr/bin/env bash
# usage: oci.sh PROGRAMS VERSION FILE
#
# Builds a container image without a registry or a container engine, and writes it as an OCI archive. It contains a
# self-contained node and tm from the directory PROGRAMS, and the libraries that they need from this machine's
# distribution. It has no shell. Its settings are those of deploy/container/Dockerfile.
# https://github.com/opencontainers/image-spec/blob/v1.1.0/image-layout.md

set -euo pipefail
# shellcheck source=deploy/lib.sh
source "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"

[[ $# -eq 3 && -x $1/TimeMachine.Silo ]] || usage
programs=$(realpath "$1") version=$2 file=$(realpath "$3") user=1654
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
mkdir -p files/{etc/ssl/certs,tmp,var/lib/dpkg} volume/{data,backups} layout/blobs/sha256

ssl=$(dpkg-query -S libssl.so.3 | head -n 1 | cut -d : -f 1)
apt-get download -qq libc6 libgcc-s1 libstdc++6 zlib1g "$ssl" ca-certificates
# Scanners find the system's packages by os-release and by the status file of dpkg.
cp -L /etc/os-release files/etc
for package in *.deb; do
    dpkg-deb -x "$package" files
    dpkg-deb --field "$package" >> files/var/lib/dpkg/status
    printf 'Status: install ok installed\n\n' >> files/var/lib/dpkg/status
done
for folder in lib lib64; do
    [[ -e files/$folder || ! -d files/usr/$folder ]] || ln -s "usr/$folder" "files/$folder"
done
cat files/usr/share/ca-certificates/mozilla/*.crt > files/etc/ssl/certs/ca-certificates.crt
echo "app:x:$user:$user::/data:/nonexistent" > files/etc/passwd
cp -r "$programs" files/app
chmod -R a+rX files
chmod 1777 files/tmp
tar -C files --sort name --numeric-owner --owner 0 --group 0 -cf layer.tar .
tar -C volume --numeric-owner --owner "$user" --group "$user" -rf layer.tar ./data ./backups
content=$(sha256sum < layer.tar)
gzip -n layer.tar

# store FILE MEDIA_TYPE: moves a file into the layout, and prints the fields of its descriptor.
store() {
    local hash
    hash=$(sha256sum < "$1")
    printf '"mediaType":"application/vnd.docker.%s","digest":"sha256:%s","size":%s' "$2" "${hash%% *}" "$(wc -c < "$1")"
    mv "$1" "layout/blobs/sha256/${hash%% *}"
}

cat > config << JSON
{
  "architecture": "$(dpkg --print-architecture)",
  "os": "linux",
  "config": {
    "User": "$user:$user",
    "WorkingDir": "/data",
    "Entrypoint": ["/app/TimeMachine.Silo"],
    "Env": [
      "PATH=/app:/usr/bin:/bin",
      "TIME_MACHINE_IN_IMAGE=true",
      "SSL_CERT_FILE=/etc/ssl/certs/ca-certificates.crt",
      "TIMEMACHINE_NODE__DATADIRECTORY=/data/data",
      "TIMEMACHINE_NODE__LOGDIRECTORY=/data/raft",
      "TIMEMACHINE_LISTEN__LINKPORT=12111"
    ],
    "ExposedPorts": { "8001/tcp": {}, "11111/tcp": {}, "12111/tcp": {}, "30001/tcp": {} },
    "Volumes": { "/data": {} },
    "StopSignal": "SIGTERM",
    "Healthcheck": {
      "Test": ["CMD", "/app/tm", "node", "ready"],
      "Interval": 15000000000, "Timeout": 10000000000, "StartPeriod": 300000000000, "Retries": 3
    },
    "Labels": {
      "org.opencontainers.image.title": "time-machine",
      "org.opencontainers.image.version": "$version",
      "org.opencontainers.image.licenses": "MIT"
    }
  },
  "rootfs": { "type": "layers", "diff_ids": ["sha256:${content%% *}"] }
}
JSON
# The media types are Docker's, because podman ignores the health check of an image with those of OCI.
config=$(store config container.image.v1+json)
layer=$(store layer.tar.gz image.rootfs.diff.tar.gzip)
type=distribution.manifest.v2+json
echo "{\"schemaVersion\":2,\"mediaType\":\"application/vnd.docker.$type\",\"config\":{$config},\"layers\":[{$layer}]}" > manifest
manifest=$(store manifest "$type")
cat > layout/index.json << JSON
{"schemaVersion":2,"manifests":[{$manifest,"annotations":{"org.opencontainers.image.ref.name":"time-machine:$version"}}]}
JSON

# Docker reads this list instead of the index, unless it keeps its images in containerd.
blob_of() { [[ $1 =~ sha256:([0-9a-f]+) ]] && echo "blobs/sha256/${BASH_REMATCH[1]}"; }
cat > layout/manifest.json << JSON
[{"Config":"$(blob_of "$config")","RepoTags":["time-machine:$version"],"Layers":["$(blob_of "$layer")"]}]
JSON
echo '{"imageLayoutVersion":"1.0.0"}' > layout/oci-layout
# Syft refuses an archive with the entry "./".
tar -C layout --owner 0 --group 0 -cf "$file" oci-layout index.json manifest.json blobs
