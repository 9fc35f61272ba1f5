#!/bin/sh
# Builds a Debian package with enr, its manual page, a systemd unit, Prometheus alerts and a Grafana
# dashboard. It also has dolc, which builds Spirits, if BUILDDIR has it. Prints the path of the package.
# usage: deb.sh BUILDDIR SRCDIR VERSION
# For programs of this machine it requires dpkg-dev. For stripped programs of any machine, set DEB_ARCH
# and DEB_DEPENDS.
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd) version=$3
arch=${DEB_ARCH:-$(dpkg --print-architecture)}
strip=-s
[ -z "${DEB_ARCH:-}" ] || strip=
file=$build/enr_${version}_$arch.deb
work=$(mktemp -d "${TMPDIR:-/tmp}/enr-deb.XXXXXX")
trap 'rm -rf "$work"' EXIT
root=$work/root
umask 022

install -D $strip -m 755 "$build/enr" "$root/usr/bin/enr"
for program in enr-worker dolc; do
    [ ! -f "$build/$program" ] || install $strip -m 755 "$build/$program" "$root/usr/bin"
done
[ ! -f "$build/dolc" ] || (cd "$src" && find stdlib specs -name '*.dol' -o -name '*.h' -o -name dol.toml |
    while read -r name; do install -D -m 644 "$name" "$root/usr/share/dolc/$name"; done)
install -D -m 644 "$src/docs/operations/enr.service" "$root/lib/systemd/system/enr.service"
install -D -m 644 "$src/docs/man/enr.1" "$root/usr/share/man/man1/enr.1"
gzip -9n "$root/usr/share/man/man1/enr.1"
install -D -m 644 "$src/docs/completions/enr.bash" "$root/usr/share/bash-completion/completions/enr"
install -D -m 644 -t "$root/usr/share/zsh/vendor-completions" "$src/docs/completions/_enr"
install -D -m 644 -t "$root/usr/share/fish/vendor_completions.d" "$src/docs/completions/enr.fish"
doc=$root/usr/share/doc/enr
install -D -m 644 "$src/LICENSE-MIT" "$doc/copyright"
[ ! -f "$build/THIRD-PARTY.txt" ] || install -m 644 "$build/THIRD-PARTY.txt" "$doc"
install -m 644 "$src/LICENSE-APACHE" "$src/docs/enr/tutorial.md" "$src/docs/enr/how-to/operations.md" \
    "$src/docs/enr/how-to/recovery.md" "$src/docs/enr/how-to/programs.md" \
    "$src/docs/operations/alerts.yml" "$src/docs/operations/dashboard.json" "$doc"

# dpkg-shlibdeps derives the dependencies from the linked libraries. It requires a debian/control file.
mkdir "$work/debian" "$root/DEBIAN"
printf 'Source: enr\n\nPackage: enr\nArchitecture: any\n' >"$work/debian/control"
depends=${DEB_DEPENDS:-$(cd "$work" && dpkg-shlibdeps -O root/usr/bin/enr 2>/dev/null |
    sed -n 's/^shlibs:Depends=//p')}
cat >"$root/DEBIAN/control" <<END
Package: enr
Version: $version
Architecture: $arch
Maintainer: The authors of dolc <enr@localhost>
Depends: $depends, passwd
Recommends: ca-certificates
Section: net
Priority: optional
Installed-Size: $(find "$root/usr" -type f -printf '%s\n' | awk '{ sum += $1 } END { print int(sum / 1024) }')
Description: use the language models of all your machines from each of them
 enr joins machines into a network that shares models, notes and programs.
 Run 'sudo enr init' on the first machine.
END
cat >"$root/DEBIAN/postinst" <<'END'
#!/bin/sh
set -e
if [ "$1" = configure ]; then
    getent passwd enr >/dev/null ||
        useradd --system --user-group --home-dir /var/lib/enr --shell /usr/sbin/nologin enr
    install -d -m 700 -o enr -g enr /var/lib/enr
    if [ -d /run/systemd/system ]; then
        systemctl daemon-reload
        # Restart a running node so that it uses the new version.
        systemctl try-restart enr.service
    fi
fi
END
cat >"$root/DEBIAN/prerm" <<'END'
#!/bin/sh
set -e
if [ "$1" = remove ] && [ -d /run/systemd/system ]; then
    systemctl stop enr.service
fi
END
chmod 755 "$root/DEBIAN/postinst" "$root/DEBIAN/prerm"
dpkg-deb --root-owner-group --build "$root" "$file" >/dev/null
echo "$file"
