# shellcheck shell=bash
# Finds or installs the tools of the scripts in .ci. The scripts in dev/lint, dev/openapi and dev/wine install
# their own.

# shellcheck source=dev/lint/conda.sh
source dev/lint/conda.sh
# shellcheck source=dev/lint/go.sh
source dev/lint/go.sh

# has_command PACKAGE COMMAND...: succeeds if one of the commands exists. As root, it installs the Debian package first
# if none does.
has_command() {
  local package=$1
  shift
  if command -v "$@" >/dev/null; then
    return 0
  fi
  install_packages "$package"
}

# install_packages PACKAGE...: installs from Debian. Fails unless it runs as root.
install_packages() {
  [[ $(id -u) == 0 ]] || return 1
  command -v apt-get >/dev/null || return 1
  echo "Installing $*"
  timeout 120 apt-get -qq update || return 1
  DEBIAN_FRONTEND=noninteractive timeout 600 apt-get -qq install --no-install-recommends "$@" >/dev/null
}

# Sets kubernetes to a prefix with etcd and the programs of Kubernetes.
has_kubernetes() {
  kubernetes=$(conda_prefix kubernetes)
  conda_create "$kubernetes" kubernetes-server --no-deps kubernetes-server=1.34 kubernetes-client=1.34 etcd
}

# Adds conda-forge's MkDocs to the end of the PATH, or else installs Debian's.
has_mkdocs() {
  if conda_install mkdocs; then
    PATH=$PATH:$(conda_prefix mkdocs)/bin
  fi
  has_command mkdocs mkdocs
}

# Adds conda-forge's SeaweedFS to the end of the PATH, unless its program is there already.
has_seaweedfs() {
  if ! command -v weed >/dev/null; then
    conda_install seaweedfs 4.18 || return 1
    PATH=$PATH:$(conda_prefix seaweedfs)/bin
  fi
}

has_namespaces() {
  [[ $(id -u) == 0 ]] && has_command iproute2 ip && unshare --net --mount true
}

# has_tool TOOL: succeeds if the tool is there or could be installed.
has_tool() {
  case $1 in
    chromium) has_command chromium chromium chromium-browser google-chrome ;;
    nginx) has_command nginx-light nginx /usr/sbin/nginx ;;
    go-dqlite) dpkg -s "${go_packages[@]}" >/dev/null 2>&1 || install_packages "${go_packages[@]}" ;;
    gcc) gcc -E -include stdio.h - </dev/null >/dev/null 2>&1 || install_packages gcc libc6-dev ;;
    kubernetes) has_kubernetes ;;
    history) [[ $(git rev-parse --is-shallow-repository 2>/dev/null) == false ]] ;;
    locales) [[ -f /usr/share/i18n/locales/tr_TR ]] || has_command locales locale-gen ;;
    mkdocs) has_mkdocs ;;
    mvn) command -v mvn >/dev/null ;; # Debian's is too old
    seaweedfs) has_seaweedfs ;;
    systemd-analyze) has_command systemd systemd-analyze ;;
    namespaces) has_namespaces ;;
    wine) has_command wine64 /usr/lib/wine/wine64 ;;
    *) has_command "$1" "$1" ;;
  esac
}

# remedy TOOL: prints how to get a missing tool.
remedy() {
  case $1 in
    chromium) echo "install Chromium or Chrome" ;;
    nginx) echo "install nginx" ;;
    go-dqlite) echo "install Debian's packages ${go_packages[*]}" ;;
    gcc) echo "install gcc and the headers of the C library" ;;
    history) echo "use a git clone, and run 'git fetch --unshallow' if it is shallow" ;;
    kubernetes) echo "install micromamba" ;;
    mvn) echo "install Maven 3.10 or later" ;;
    namespaces) echo "run as root on Linux, with unshare and ip" ;;
    seaweedfs) echo "install micromamba, or put the program weed of SeaweedFS on the PATH" ;;
    wine) echo "install Debian's package wine64" ;;
    *) echo "install it" ;;
  esac
}

# require TOOL...: fails if a tool is missing and cannot be installed.
require() {
  local tool status=0
  for tool in "$@"; do
    if ! has_tool "$tool"; then
      echo "Missing: $tool. To get it, $(remedy "$tool")." >&2
      status=1
    fi
  done
  return "$status"
}
