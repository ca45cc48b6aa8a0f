# shellcheck shell=bash
# Provides programs from conda-forge to the scripts that source this file.

# conda_prefix NAME: prints the directory into which conda_install installs the package.
conda_prefix() {
  echo "${XDG_CACHE_HOME:-$HOME/.cache}/pando/$1"
}

# conda_install NAME [VERSION]: installs a package, unless it is there already. Fails if there is no micromamba.
conda_install() {
  local prefix
  prefix=$(conda_prefix "$1")
  # The package's record is written last, so an interrupted installation is repeated.
  if compgen -G "$prefix/conda-meta/$1-[0-9]*.json" >/dev/null; then
    return 0
  fi
  command -v micromamba >/dev/null || return 1
  timeout 600 micromamba create -q -y -p "$prefix" -c conda-forge "$1${2:+=$2}" >&2
}
