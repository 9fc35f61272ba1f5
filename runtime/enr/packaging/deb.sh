#!/bin/sh
# Builds a Debian package with enr, its manual page, a systemd unit, Prometheus alerts and a Grafana
# dashboard. Requires dpkg-dev. Prints the path of the package.
# usage: deb.sh BUILDDIR SRCDIR VERSION
set -eu
build=$(cd "$1" && pwd) src=$(cd "$2" && pwd) version=$3
arch=$(dpkg --print-architecture)
file=$build/enr_${version}_$arch.deb
work=$(mktemp -d "${TMPDIR:-/tmp}/enr-deb.XXXXXX")
trap 'rm -rf "$work"' EXIT
root=$work/root
umask 022

# In a build with shared libraries, enr is libtool's wrapper script, and the program needs libdol.
if [ -f "$build/.libs/enr" ]; then
    install -D -s -m 755 "$build/.libs/enr" "$root/usr/bin/enr"
    install -D -s -m 644 "$build/.libs/libdol.so.0" "$root/usr/lib/libdol.so.0"
else
    install -D -s -m 755 "$build/enr" "$root/usr/bin/enr"
fi
[ ! -f "$build/enr-worker" ] || install -s -m 755 "$build/enr-worker" "$root/usr/bin"
install -D -m 644 "$src/docs/operations/enr.service" "$root/lib/systemd/system/enr.service"
install -D -m 644 "$src/docs/man/enr.1" "$root/usr/share/man/man1/enr.1"
gzip -9n "$root/usr/share/man/man1/enr.1"
install -D -m 644 "$src/docs/completions/enr.bash" "$root/usr/share/bash-completion/completions/enr"
install -D -m 644 -t "$root/usr/share/zsh/vendor-completions" "$src/docs/completions/_enr"
install -D -m 644 -t "$root/usr/share/fish/vendor_completions.d" "$src/docs/completions/enr.fish"
doc=$root/usr/share/doc/enr
install -D -m 644 "$src/LICENSE-MIT" "$doc/copyright"
install -m 644 "$src/LICENSE-APACHE" "$src/docs/enr/how-to/operations.md" \
    "$src/docs/enr/how-to/recovery.md" "$src/docs/enr/how-to/programs.md" \
    "$src/docs/operations/alerts.yml" "$src/docs/operations/dashboard.json" "$doc"

# dpkg-shlibdeps derives the dependencies from the linked libraries. It requires a debian/control file.
mkdir "$work/debian" "$root/DEBIAN"
printf 'Source: enr\n\nPackage: enr\nArchitecture: any\n' >"$work/debian/control"
depends=$(cd "$work" && dpkg-shlibdeps -O -lroot/usr/lib root/usr/bin/enr 2>/dev/null |
    sed -n 's/^shlibs:Depends=//p')
cat >"$root/DEBIAN/control" <<END
Package: enr
Version: $version
Architecture: $arch
Maintainer: The authors of dolc <enr@localhost>
Depends: $depends, adduser
Section: net
Priority: optional
Installed-Size: $(du -ks "$root/usr" | cut -f 1)
Description: use the language models of all your machines from each of them
 enr joins machines into a network that shares models, notes and programs.
 Run 'sudo enr init' on the first machine.
END
cat >"$root/DEBIAN/postinst" <<'END'
#!/bin/sh
set -e
if [ "$1" = configure ]; then
    adduser --system --group --quiet --home /var/lib/enr enr
    chmod 700 /var/lib/enr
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
