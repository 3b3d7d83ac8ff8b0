# From Node 24 on, uWebSockets.js needs glibc 2.38, and Debian 12 has 2.36. The tests would then all use the other transport.
# So this puts a copy of Node first on the PATH, which takes conda-forge's glibc. Source it. It does nothing where that is not needed.

has_older_version() { ! printf '%s\n' "$2" "$1" | sort --version-sort --check=quiet; }

if ! has_older_version "$(node --print process.versions.node)" 24 &&
  has_older_version "$(getconf GNU_LIBC_VERSION | cut -d ' ' -f 2)" 2.38; then
  if command -v micromamba >/dev/null; then
    tools=$(mktemp -d)
    # Some tests run Node as another user.
    chmod 755 "$tools"
    micromamba create --yes --quiet --prefix "$tools/glibc" --channel conda-forge 'sysroot_linux-64>=2.38' patchelf
    glibc=$(echo "$tools"/glibc/*/sysroot/lib64)

    node=$(node --print process.execPath)
    libraries=$(ldd "$node" | awk '$3 ~ /^\// { print $3 }' | xargs dirname | uniq | paste -s -d :)
    install -D "$node" "$tools/bin/node"
    "$tools/glibc/bin/patchelf" --set-interpreter "$glibc/ld-linux-x86-64.so.2" \
      --force-rpath --set-rpath "$glibc:$libraries" "$tools/bin/node"
    export PATH=$tools/bin:$PATH
  else
    echo 'uWebSockets.js does not load here, so its tests are skipped. Install micromamba to run them.'
  fi
fi
