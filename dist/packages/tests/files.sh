# shellcheck shell=bash disable=SC2154
# The trials of dist/packages/test that start no server.

validate_bom() { java -cp "$(<"$run/class-path")" "$here/tests/ValidateBom.java" "$@"; }

# Compares the libraries in the bill of materials with the jars in the tarball.
bom_lists_all_jars() {
  unpack_tarball
  diff <(find "$distribution" -name '*.jar' ! -name 'nyala-*' -printf '%i %p\n' | sort -un | cut -d' ' -f2- \
    | xargs -d '\n' sha256sum | cut -d' ' -f1 | sort -u) \
    <(jq -r '.components[].hashes[].content' "$packages/nyala-$version.cdx.json" | sort -u)
}

try_files() {
  need mvn lintian rpmlint skopeo
  check "the checksums match" env -C "$packages" sha256sum --check --strict SHA256SUMS
  check "Maven fetches CycloneDX's library" \
    mvn -B -q -f "$here/tests/pom.xml" dependency:build-classpath -Dmdep.outputFile="$run/class-path"
  check "the bills of materials are valid" validate_bom "$packages"/*.cdx.json
  jq '.components[0].hashes[0].content = "no digest"' "$packages/nyala-$version.cdx.json" >"$run/damaged.json"
  check "a damaged bill of materials is invalid" refuses validate_bom "$run/damaged.json"
  expect 'does not match the regex'
  check "the bill of materials has the digest of each library" bom_lists_all_jars
  check "skopeo reads the image as OCI archive" skopeo inspect "oci-archive:$packages/nyala-$version-image.tar"
  check "skopeo reads the image as Docker archive" skopeo inspect "docker-archive:$packages/nyala-$version-image.tar:nyala:$version"
  # The checks of Java would unpack each jar of other projects.
  check "lintian finds no error" lintian --dont-check-part languages/java,languages/java/bytecode \
    --suppress-tags-from-file "$here/tests/lintian-exceptions" "$packages"/*.deb
  check "rpmlint finds no error" rpmlint --rpmlintrc "$here/tests/rpmlint-exceptions" "$packages"/*.rpm
}

# The build uses a new temporary directory each time, so its paths differ too.
build_elsewhere() {
  umask 077
  TZ=Asia/Kathmandu LC_ALL=C "$here/build" --out "$run/rebuilt"
}

try_rebuild() {
  check "the packages are built with another umask, time zone and locale" build_elsewhere
  echo "$output"
  check "both builds have the same checksums" diff "$packages/SHA256SUMS" "$run/rebuilt/SHA256SUMS"
}
