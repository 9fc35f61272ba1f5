# RUN
# CHECKS: 6
# WAITS: it installs the real package
# SLOW
# DOWNLOADS
# NEEDS: enr:node dpkg-shlibdeps debootstrap
# Installs the Debian package in a minimal system that has only its declared dependencies, as the
# container image does. MIRROR may select another Debian mirror.
set -u
[ "$(id -u)" = 0 ] || { echo "debootstrap needs root"; exit 77; }
root=$scratch/root
trap 'umount "$root/proc" 2>/dev/null' EXIT
verdict() { # NAME STATUS
    if [ "$2" = 0 ]; then echo "ok $1"; else echo "not ok $1"; cat "$scratch/out"; fi
}
package=$(sh "$srcdir/runtime/enr/packaging/deb.sh" "$builddir" "$srcdir" 0.1.0 2>"$scratch/out")
verdict "make deb" $?
sh "$srcdir/docs/operations/base.sh" "$package" "$scratch/image" >"$scratch/out" 2>&1
code=$?
if [ $code != 0 ] && grep -q 'Failed getting\|Unable to connect' "$scratch/out"; then
    echo "no mirror of Debian can be reached"
    exit 77
fi
verdict "the base of the container image" $code
rm -f "$package"

# Repeat the steps of the Containerfile.
unset TMPDIR # it does not exist in the image
mkdir "$root"
tar -C "$root" -xf "$scratch/image/base.tar"
mount -t proc proc "$root/proc"
cp "$scratch/image/enr.deb" "$root/tmp/enr.deb"
chroot "$root" sh -c 'dpkg -i /tmp/enr.deb' >"$scratch/out" 2>&1
verdict "the package can be installed" $?
chroot "$root" su -s /bin/sh enr -c 'enr init --data-dir /var/lib/enr && enr status --help' \
    >"$scratch/out" 2>&1
verdict "its user founds a network" $?
chroot "$root" sh -c 'enr dev up --nodes 3 --port 9100 --seconds 4' >"$scratch/out" 2>&1
grep -q '3 nodes run' "$scratch/out"
verdict "enr runs with the packages that it names" $?
chroot "$root" dpkg --purge enr >"$scratch/out" 2>&1 && [ ! -e "$root/usr/bin/enr" ]
verdict "the package can be removed" $?
