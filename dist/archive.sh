#!/usr/bin/env bash
# Packs the distribution's directory: archive.sh <directory> <name> <archive.tar.gz>. The archive holds each jar once.
# Its bytes depend on neither the user, the umask nor the clock; SOURCE_DATE_EPOCH sets the time of its files.
set -euo pipefail
[ $# -eq 3 ] || { echo "usage: archive.sh <directory> <name> <archive.tar.gz>" >&2; exit 2; }
source=$1
name=$2
archive=$3

staging=$(mktemp -d "$(dirname "$archive")/archive.XXXXXX")
trap 'rm -rf "$staging"' EXIT
# links, not copies: nothing in the staging directory is written to, names in it are only replaced
cp -al "$source" "$staging/$name"
rm -rf "$staging/$name/.built" "$staging/$name/archives"
bash "$(dirname "$0")/link-jars.sh" "$staging/$name/lib"

tar --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime="@${SOURCE_DATE_EPOCH:-1767225600}" \
  -C "$staging" -cf - "$name" | gzip -n >"$archive"
