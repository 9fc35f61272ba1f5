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

# missing_packages LIST...: prints the packages in these files that are not installed. On a system
# without dpkg it prints nothing, and configure reports what is missing.
missing_packages() {
    command -v dpkg-query >/dev/null || return 0
    { grep -hv '^#' "$@" | grep -vxFf <(installed_packages) || :; } | xargs
}

# install_packages LIST...: installs the missing packages, with sudo unless the user is root. If that
# is impossible, for example without a network, it names them and fails.
install_packages() {
    local missing apt=(env DEBIAN_FRONTEND=noninteractive apt-get -q)
    missing=$(missing_packages "$@")
    [ -n "$missing" ] || return 0
    echo "installing: $missing"
    [ "$(id -u)" = 0 ] || apt=(sudo "${apt[@]}")
    "${apt[@]}" update && "${apt[@]}" install -y --no-install-recommends $missing && return
    echo "The packages could not be installed. Run this as root, and then start again:"
    echo "    apt-get update && apt-get install --no-install-recommends $missing"
    return 1
}
