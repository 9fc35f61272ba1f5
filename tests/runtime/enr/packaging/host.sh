#!/bin/sh
# Turns a network namespace into a fresh Debian host for ansible.py, and runs its sshd. The host
# sees this machine's programs, but its changes go to a private overlay. It must be started in a new
# mount namespace.
# usage: host.sh KEYS_DIRECTORY
set -eu
mount -t tmpfs none /run
mkdir /run/sshd
cp "$1/host" "$1/user.pub" /run
for directory in etc usr var; do
    mkdir -p /run/overlay/$directory/upper /run/overlay/$directory/work
    mount -t overlay overlay /$directory \
        -o lowerdir=/$directory,upperdir=/run/overlay/$directory/upper,workdir=/run/overlay/$directory/work
done
# Without the lists of packages and the triggers, apt and dpkg take much less time.
mount -t tmpfs none /var/lib/apt/lists
: >/var/lib/dpkg/triggers/File

# systemd does not run here, so an init script stands for the package's unit.
rm -f /sbin/init /usr/bin/systemctl
cat >/etc/init.d/enr <<'END'
#!/bin/sh
### BEGIN INIT INFO
# Provides:       enr
# Required-Start:
# Required-Stop:
# Default-Start:  2 3 4 5
# Default-Stop:   0 1 6
### END INIT INFO
case $1 in
start)
    start-stop-daemon --start --background --no-close --make-pidfile --pidfile /run/enr.pid \
        --chuid enr --umask 077 --startas /usr/bin/enr -- node --config /var/lib/enr/enr.toml \
        </dev/null >>/run/enr.log 2>&1
    ;;
stop) start-stop-daemon --stop --oknodo --retry 60 --remove-pidfile --pidfile /run/enr.pid ;;
restart) "$0" stop && "$0" start ;;
status) start-stop-daemon --status --pidfile /run/enr.pid ;;
esac
END

# The role runs enr through runuser, so this wrapper sees each of its command lines.
cat >/usr/local/sbin/runuser <<'END'
#!/bin/sh
echo "$*" >>/run/commands
exec /usr/sbin/runuser "$@"
END
chmod +x /etc/init.d/enr /usr/local/sbin/runuser

exec /usr/sbin/sshd -D -e -f /dev/null -h /run/host -o 'AuthorizedKeysFile /run/user.pub' \
    -o 'StrictModes no' -o 'PasswordAuthentication no' -o 'Subsystem sftp internal-sftp' \
    -o 'SetEnv PATH=/usr/local/sbin:/usr/sbin:/usr/bin:/sbin:/bin'
