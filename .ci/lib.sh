# Bash functions for the scripts in this directory, which source this file from the project's root.

# duration SECONDS: prints the time as M:SS.
duration() {
    printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

# install_packages LIST: installs the packages in the file LIST that are missing. If that is
# impossible, for example without a network, it reports the missing packages and fails. On a system
# without dpkg it does nothing, and configure reports what is missing.
install_packages() {
    local package missing=
    command -v dpkg-query >/dev/null || return 0
    for package in $(grep -v '^#' "$1"); do
        dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'install ok installed' ||
            missing="$missing $package"
    done
    [ -n "$missing" ] || return 0
    echo "installing:$missing"
    export DEBIAN_FRONTEND=noninteractive
    if ! { apt-get update -q && apt-get install -qy --no-install-recommends $missing; }; then
        echo "could not install:$missing"
        echo "apt-get needs root and a network. Install these packages and run the script again."
        return 1
    fi
}
