# shellcheck shell=bash
# Runs Go with Debian's libraries, for the benchmark of dqlite.

# shellcheck disable=SC2034 # the scripts that source this file use it
go_packages=(gcc golang-go golang-github-canonical-go-dqlite-dev libdqlite-dev)

# debian_go ARGUMENT...
debian_go() {
  GO111MODULE=off GOFLAGS=-tags=libsqlite3 GOPATH=/usr/share/gocode CGO_LDFLAGS_ALLOW=-Wl,-z,now go "$@"
}
