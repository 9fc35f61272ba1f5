#!/bin/sh
# Runs as a service in the virtual machine of systemd.py, once in each boot, and then powers it off.
export HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin

verify() { # name, command...
    name=$1 && shift
    if "$@" >/tmp/output 2>&1; then echo "RESULT ok $name"; else echo "RESULT not ok $name" && cat /tmp/output; fi
}

main_process() {
    systemctl show --property MainPID --value enr
}

has_note() {
    enr wait --members 1 --timeout 120 && enr memory search default key | grep -q mat
}

is_new() { # former process
    [ "$(main_process)" != "$1" ] && [ "$(main_process)" != 0 ] && has_note
}

reloads() {
    before=$(main_process)
    systemctl reload enr || return
    until journalctl -u enr | grep -q gateway.reloaded; do sleep 1; done
    [ "$(main_process)" = "$before" ]
}

install_package() {
    dpkg -i /release/enr_*_amd64.deb && enr init --service && enr memory add default 'The key is under the mat'
}

upgrade_package() {
    before=$(main_process)
    dpkg -i /next.deb && is_new "$before"
}

runs_a_spirit() {
    cd /root && enr spirit new hello && enr spirit deploy hello && enr spirit run hello
}

install_archive() {
    dpkg --purge enr && mv /var/lib/enr /var/lib/former && sh /release/install.sh && hash -r &&
        enr init --service && enr memory add default 'The key is under the mat'
}

upgrade_archive() {
    before=$(main_process)
    sh /release/install.sh && is_new "$before"
}

uninstall_archive() {
    sh /release/install.sh --uninstall && [ "$(main_process)" = 0 ] &&
        [ ! -e /etc/systemd/system/enr.service ] && [ -f /root/.enr/enr.toml ]
}

echo boot >>/boots
case $(wc -l </boots) in
1) verify "the package installs a service" install_package ;;
2)
    verify "it starts at boot, with its data" has_note
    verify "it reloads" reloads
    verify "it survives an upgrade of the package" upgrade_package
    verify "it builds and runs a Spirit" runs_a_spirit
    verify "the archive installs a service" install_archive ;;
3)
    verify "that starts at boot, with its data" has_note
    verify "it survives an upgrade by install.sh" upgrade_archive
    verify "install.sh removes the service, and keeps the data" uninstall_archive ;;
esac
systemctl poweroff
