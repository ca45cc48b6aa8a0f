# shellcheck shell=bash
# Provides programs from conda-forge to the scripts that source this file.

# conda_prefix NAME: prints the directory into which conda_install installs the package.
conda_prefix() {
  echo "${XDG_CACHE_HOME:-$HOME/.cache}/pando/$1"
}

# conda_install NAME [VERSION]: installs a package, unless it is there already. Fails if there is no micromamba.
conda_install() {
  conda_create "$(conda_prefix "$1")" "$1" "$1${2:+=$2}"
}

# conda_create PREFIX NAME ARGUMENT...: runs `micromamba create`, unless the prefix has the package NAME already.
conda_create() {
  # The package's record is written last, so an interrupted installation is repeated.
  if compgen -G "$1/conda-meta/$2-[0-9]*.json" >/dev/null; then
    return 0
  fi
  command -v micromamba >/dev/null || return 1
  timeout 600 micromamba create -q -y -p "$1" -c conda-forge "${@:3}" >&2
}
