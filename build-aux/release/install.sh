#!/bin/sh
# Installs, upgrades or removes enr and dolc. Everything is in functions, so that a download that
# breaks off runs nothing.
set -eu

readonly VERSION=@VERSION@ PUBLISHED_AT='@URL@'

usage() {
    cat <<END
usage: sh install.sh [OPTION]... [enr] [dolc]

Installs both programs of version $VERSION, or upgrades them. It verifies their checksums first, and
asks before it installs a service. It never removes the data of a node.

options:
  --prefix DIR   where to install (default: /usr/local for root, and otherwise ~/.local)
  --from PLACE   a directory or an https URL with the release (default: this script's directory)
  --key FILE     require that this public SSH key has signed the checksums
  --uninstall    remove the programs, and a service that runs them
  --help         show this help
END
}

fail() {
    echo "install.sh: $*" >&2
    exit 1
}

read_options() {
    prefix= from= key= action=install_all programs=
    while [ $# -gt 0 ]; do
        case $1 in
        --prefix=* | --from=* | --key=*) word=$1 && shift && set -- "${word%%=*}" "${word#*=}" "$@" && continue ;;
        --prefix | --from | --key)
            [ -n "${2:-}" ] || fail "$1 needs a value"
            case $1 in --prefix) prefix=$2 ;; --from) from=${2%/} ;; *) key=$2 ;; esac
            shift ;;
        --uninstall) action=uninstall_all ;;
        --help | -h) usage && exit ;;
        enr | dolc) case $programs in *$1*) ;; *) programs="$programs $1" ;; esac ;;
        *) fail "unexpected argument '$1'; see --help" ;;
        esac
        shift
    done
    [ "$(id -u)" != 0 ] || : "${prefix:=/usr/local}"
    : "${prefix:=${HOME:?}/.local}" "${programs:=dolc enr}"
    case $prefix in /*) ;; \~/*) prefix=$HOME${prefix#?} ;; *) prefix=$PWD/$prefix ;; esac
    prefix=${prefix%/}
    [ -n "$from" ] || [ ! -f "$0" ] || [ ! -f "$(dirname -- "$0")/SHA256SUMS" ] || from=$(dirname -- "$0")
    : "${from:=$PUBLISHED_AT}"
}

find_platform() {
    case $(uname -s):$(uname -m) in
    Linux:x86_64) platform=linux-x86_64 ;;
    Linux:aarch64 | Linux:arm64) platform=linux-aarch64 ;;
    Darwin:*) # A shell that runs under Rosetta reports x86_64.
        [ "$(sysctl -n hw.optional.arm64 2>/dev/null)" = 1 ] || fail "a Mac needs Apple silicon"
        platform=macos-aarch64 ;;
    MINGW* | MSYS* | CYGWIN*) fail "on Windows, unpack dolc-$VERSION-windows-x86_64.zip; enr needs WSL2" ;;
    *) fail "there is no release for $(uname -sm); it needs a 64-bit system, or a build from source" ;;
    esac
}

# ---- verifying ----

fetch() { # name
    case $from in
    '') fail "the release is not beside this script; name it with --from" ;;
    http://*) fail "$from is not encrypted; use https, or download the files yourself" ;;
    https://*)
        command -v curl >/dev/null || fail "downloading needs curl"
        curl --fail --location --proto '=https' --progress-bar -o "$work/$1" "$from/$1" ;;
    *) cp -- "$from/$1" "$work/$1" ;;
    esac || fail "cannot get $1 from $from"
}

verify_signature() {
    command -v ssh-keygen >/dev/null || fail "--key needs ssh-keygen"
    [ -r "$key" ] || fail "cannot read the key $key"
    fetch SHA256SUMS.sig
    sed 's/^/release /' "$key" >"$work/signers"
    ssh-keygen -Y verify -f "$work/signers" -I release -n file -s "$work/SHA256SUMS.sig" <"$work/SHA256SUMS" ||
        fail "$key has not signed this release; nothing was installed"
}

checksum() {
    if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -c 1-64
}

unpack() { # program
    name=$1-$VERSION-$platform
    expected=$(awk -v file="$name.tar.gz" '$2 == file { print $1 }' "$work/SHA256SUMS")
    [ -n "$expected" ] || fail "this release has no $name.tar.gz"
    fetch "$name.tar.gz"
    [ "$(checksum <"$work/$name.tar.gz")" = "$expected" ] ||
        fail "$name.tar.gz does not have its checksum; download it again. Nothing was installed."
    (cd "$work" && tar -xzof "$name.tar.gz" && mv "$name" "$1") || fail "cannot unpack $name.tar.gz into $work"
    "$work/$1/bin/$1" --version >/dev/null ||
        fail "$1 does not run here; it needs glibc 2.28 or macOS 13, and a prefix without noexec. Nothing was installed."
}

# ---- the service ----

# Sets `service` to the file of a service that runs the enr of this prefix, or to nothing.
find_service() {
    for service in /etc/systemd/system/enr.service /Library/LaunchDaemons/enr.node.plist \
        "${XDG_CONFIG_HOME:-${HOME:-}/.config}/systemd/user/enr.service" ''; do
        [ -r "$service" ] || continue
        runs=$(sed -n 's/^ExecStart="\([^"]*\)".*/\1/p; s/.*<array><string>\([^<]*\).*/\1/p' "$service")
        [ ! "$runs" -ef "$prefix/bin/enr" ] || return 0
    done
}

# Runs a command, with sudo if it changes a service of the system.
as_manager() { # command...
    case $(id -u):$service in
    0:* | *:*/systemd/user/*) "$@" ;;
    *) sudo "$@" ;;
    esac
}

restart_service() {
    case $service in
    *.plist) as_manager launchctl kickstart -k system/enr.node ;;
    */user/*) systemctl --user try-restart enr.service ;;
    *) as_manager systemctl try-restart enr.service ;;
    esac || fail "the programs are upgraded, but the service still runs the former version; restart it"
    echo "If the service was running, it now runs version $VERSION."
}

offer_service() {
    if [ ! -f "${ENR_CONFIG:-${HOME:-}/.enr/enr.toml}" ]; then
        echo "Run 'enr init' on your first machine, and 'enr join CODE' on the others."
        echo "Both ask before they install a service."
    elif [ -t 1 ] && printf 'Install the node as a service, so that it keeps running? [y/N] ' &&
        read -r answer </dev/tty && { [ "$answer" = y ] || [ "$answer" = yes ]; }; then
        [ "$platform" = macos-aarch64 ] || service=/systemd/user/
        as_manager "$prefix/bin/enr" node install
    else
        echo "If a node is running, restart it. 'enr node install' makes it a service."
    fi
}

# ---- files ----

list_of() { # program: names the list of its installed files
    echo "$prefix/share/doc/$1/installed-files"
}

check_list() { # program
    list=$(list_of "$1")
    [ -f "$list" ] || [ ! -e "$prefix/bin/$1" ] ||
        fail "this script has not installed $prefix/bin/$1; remove it, or use --prefix. Nothing was changed."
    [ ! -f "$list" ] || ! grep -E '(^|/)\.\.(/|$)' "$list" >&2 ||
        fail "$list has these files, which are not ours; remove their lines. Nothing was changed."
}

remove_files() { # reads their names
    while read -r file; do
        [ -n "$file" ] || continue
        rm -f -- "$prefix/$file"
        directory=${file%/*}
        while case $directory in */*) rmdir -- "$prefix/$directory" 2>/dev/null ;; *) false ;; esac; do
            directory=${directory%/*}
        done
    done
}

# Puts each file beside its place, which may be on another file system than the work directory.
stage() { # program
    (cd "$work/$1" && find . -type f | sed 's|^\./||' | sort) >"$work/$1.files"
    while read -r file; do
        echo "$prefix/$file.installing" >>"$work/staged"
        [ ! -d "$prefix/$file" ] && rm -f -- "$prefix/$file.installing" && mkdir -p "$prefix/${file%/*}" &&
            mv -- "$work/$1/$file" "$prefix/$file.installing" || fail "cannot write $prefix/$file. Nothing was installed."
    done <"$work/$1.files"
}

# A rename needs no space, and does not disturb a program that is running.
move_into_place() { # program
    list=$(list_of "$1")
    [ ! -f "$list" ] || { grep -vxFf "$work/$1.files" "$list" || :; } | remove_files
    mkdir -p "${list%/*}" && mv -f "$work/$1.files" "$list"
    while read -r file; do
        mv -f -- "$prefix/$file.installing" "$prefix/$file"
    done <"$list"
    installed=$("$prefix/bin/$1" --version)
    echo "Installed $installed in $prefix/bin."
}

clean_up() {
    [ ! -f "$work/staged" ] || while read -r file; do rm -f -- "$file"; done <"$work/staged"
    rm -rf "$work"
}

# The work directory is also the lock. A run that was killed has left its own behind.
lock_prefix() {
    work=$prefix/.installing
    [ ! -s "$work/pid" ] || kill -0 "$(cat "$work/pid")" 2>/dev/null || clean_up
    mkdir -p "$prefix" && [ -w "$prefix" ] || fail "cannot write to $prefix; use sudo or --prefix"
    mkdir -m 700 "$work" || fail "another install.sh is changing $prefix. If there is none, remove $work."
    trap clean_up EXIT
    trap 'exit 130' INT TERM HUP
    echo $$ >"$work/pid"
}

check_directories() { # program
    (cd "$work/$1" && find . -type d) | while read -r directory; do
        [ ! -e "$prefix/$directory" ] || { [ -d "$prefix/$directory" ] && [ -w "$prefix/$directory" ]; } ||
            fail "cannot write to $prefix/${directory#./}; use sudo or --prefix. Nothing was installed."
    done
}

install_all() {
    find_platform
    umask 022
    lock_prefix
    fetch SHA256SUMS
    [ -z "$key" ] || verify_signature
    for step in check_list unpack check_directories stage; do
        for program in $programs; do $step "$program"; done
    done
    trap '' INT TERM HUP # an interruption would leave a mixture of two versions
    for program in $programs; do move_into_place "$program"; done
    trap 'exit 130' INT TERM HUP
    found=$(command -v "$program" || :)
    [ "$found" = "$prefix/bin/$program" ] || echo "Put $prefix/bin into your PATH${found:+, before ${found%/*}}."
    case $programs in *enr*) ;; *) return ;; esac
    find_service
    if [ -n "$service" ]; then restart_service; else offer_service; fi
}

uninstall_all() {
    [ ! -d "$prefix" ] || lock_prefix
    present=
    for program in $programs; do
        [ ! -f "$(list_of "$program")" ] || { check_list "$program" && present="$present $program"; }
    done
    [ -n "$present" ] || fail "this script has installed nothing in $prefix; try --prefix, or with or without sudo"
    [ -w "$prefix/bin" ] || fail "cannot write to $prefix/bin; use sudo"
    for program in $present; do
        list=$(list_of "$program")
        find_service
        if [ "$program" = enr ] && [ -n "$service" ]; then
            config=$(sed -n 's/.* --config "\(.*\)"$/\1/p; s/^<string>--config<.string><string>\([^<]*\).*/\1/p' "$service")
            as_manager "$prefix/bin/enr" node uninstall --config "$config" ||
                fail "the service was not removed, so enr stays installed"
        fi
        { cat "$list" && echo "${list#"$prefix"/}"; } | remove_files
        echo "Removed $program from $prefix."
        [ "$program" != enr ] || echo "The data and keys in ~/.enr are kept. If you have started a node by hand, stop it."
    done
}

main() {
    read_options "$@"
    $action
}

main "$@"
