# shellcheck shell=bash
# Provides the programs of Debian's Prometheus packages to the scripts that source this file.

cache=${XDG_CACHE_HOME:-$HOME/.cache}/pando/promtool
PATH=$PATH:$cache

# unpack PROGRAM: unpacks the package instead of installing it, which would start a Prometheus server.
unpack() (
  command -v apt-get >/dev/null || exit
  work=$(mktemp -d)
  trap 'rm -rf "$work"' EXIT
  cd "$work" || exit
  if ! apt-cache show prometheus >/dev/null 2>&1 && [[ $(id -u) == 0 ]]; then
    timeout 120 apt-get -qq update
  fi
  # Newer releases of Debian have promtool in a package of its own.
  package=prometheus
  if apt-cache show "$1" 2>/dev/null | grep '^Package:' >/dev/null; then
    package=$1
  fi
  timeout 600 apt-get -qq download "$package" && dpkg -x ./*.deb . && mkdir -p "$cache" && mv usr/bin/prom* "$cache"
)

# require PROGRAM: exits unless promtool or prometheus is on the PATH or can be unpacked.
require() {
  if ! command -v "$1" >/dev/null && ! unpack "$1"; then
    echo "lint: $1 is not on the PATH and could not be downloaded; install it." >&2
    exit 1
  fi
}
