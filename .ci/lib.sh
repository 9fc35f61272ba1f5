# Bash functions for the scripts in this directory, which source this file from the project's root.

# duration SECONDS: prints the time as M:SS.
duration() {
    printf '%d:%02d' $(($1 / 60)) $(($1 % 60))
}

# installed_packages: prints the name of each installed package, and the names that it provides. For
# example, NodeSource's nodejs provides npm, and Debian's npm cannot be installed beside it.
installed_packages() {
    dpkg-query -W -f='${db:Status-Status} ${Package}, ${Provides}\n' |
        sed -n 's/^installed //p' | tr ',' '\n' | awk 'NF { print $1 }'
}

# install_packages LIST: installs the packages in the file LIST that are missing. If that is
# impossible, for example without a network, it reports the missing packages and fails. On a system
# without dpkg it does nothing, and configure reports what is missing.
install_packages() {
    local missing
    command -v dpkg-query >/dev/null || return 0
    missing=$(grep -v '^#' "$1" | grep -vxFf <(installed_packages) | xargs)
    [ -n "$missing" ] || return 0
    echo "installing: $missing"
    export DEBIAN_FRONTEND=noninteractive
    if ! { apt-get update -q && apt-get install -qy --no-install-recommends $missing; }; then
        echo "could not install: $missing"
        echo "apt-get needs root and a network. Install these packages and run the script again."
        return 1
    fi
}
