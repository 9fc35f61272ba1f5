# RUN
# WAITS
# SLOW
# NEEDS: enr:gateway namespaces ansible-playbook ssh curl jq python3 dpkg-shlibdeps start-stop-daemon
# The playbooks take three fresh hosts over ssh to a first answer, distribute a file, and federate
# with a fourth host. A second run of each changes nothing, and no secret is logged or appears in a
# command line.
[ -x /usr/sbin/sshd ] || { echo "no sshd"; exit 77; }
/usr/bin/python3 -c 'import apt' 2>/dev/null || { echo "no python3-apt"; exit 77; }
[ ! -e /var/lib/enr ] || { echo "this machine has a node, so its overlays are not fresh"; exit 77; }
. runtime/enr/cluster/nodes.inc
packaging=$srcdir/runtime/enr/packaging

at() { # N COMMAND...: runs a command on a host
    at_host=$1
    shift
    nsenter --target "$(cat "$scratch/pid$at_host")" --net --mount "$@"
}

enr_at() { # N ARGUMENT...
    enr_host=$1
    shift
    at "$enr_host" /usr/bin/enr "$@" --config /var/lib/enr/enr.toml
}

play() { # PLAYBOOK INVENTORY [OPTION]...
    playbook=$packaging/ansible/$1.yml inventory=$scratch/$2.yml
    shift 2
    on 9 ansible-playbook "$playbook" -vvv -i "$inventory" "$@" >"$scratch/out" 2>&1 </dev/null
    played=$?
    cat "$scratch/out" >>"$scratch/transcript"
    for host in 1 2 3 4; do
        at $host cat /run/enr.log >"$scratch/log$host" 2>/dev/null
    done
    return $played
}

changed() { # prints the hosts that the last playbook has changed
    sed -n 's/^\([a-z0-9]*\) *: ok=[0-9]* *changed=[1-9].*/\1/p' "$scratch/out" | xargs
}

ask() { # N KEY_NAME MODEL: prints the answer to a chat request
    at "$1" curl -sf --noproxy '*' --max-time 60 http://127.0.0.1:7948/v1/chat/completions \
        -H "Authorization: Bearer $(cat "$scratch/enr-keys/$2")" -H 'Content-Type: application/json' \
        -d "{\"model\": \"$3\", \"stream\": true, \"messages\": [{\"role\": \"user\", \"content\": \"Hello\"}]}" |
        sed -n 's/^data: {/{/p' | jq -j '.choices[0].delta.content // empty'
}

# ---- hosts ----

mkdir "$scratch/build"
ln -s "$builddir/enr" "$builddir/.libs" "$scratch/build"
package=$(DPKG_DEB_COMPRESSOR_TYPE=none sh "$packaging/deb.sh" "$scratch/build" "$srcdir" 0.1.0) ||
    setup_failed "the package builds"
ssh-keygen -qt ed25519 -N '' -f "$scratch/host"
ssh-keygen -qt ed25519 -N '' -f "$scratch/user"
echo "* $(cat "$scratch/host.pub")" >"$scratch/known_hosts"
machines 1 2 3 4 9
for host in 1 2 3 4; do
    nsenter --net=/run/netns/m$host unshare --mount sh runtime/enr/packaging/host.sh "$scratch" \
        2>"$scratch/sshd$host" &
    echo $! >"$scratch/pid$host"
    eventually grep -q 'listening\|mount:' "$scratch/sshd$host" || setup_failed "sshd starts"
    ! grep 'mount:' "$scratch/sshd$host" || exit 77
done

# The model comes from a web server, and only host 3 can run it.
stub=$PWD/runtime/enr/inference/stub.py
at 3 install -m 755 "$stub" /usr/local/bin/llama-server
origin=http://10.0.0.9:8000
mkdir "$scratch/origin"
python3 "$stub" "$scratch/origin/tiny.gguf"
head -c 3000000 /dev/urandom >"$scratch/origin/image"
on 9 python3 -m http.server --directory "$scratch/origin" 8000 >"$scratch/downloads" 2>&1 &

export ANSIBLE_REMOTE_USER=root ANSIBLE_PIPELINING=1 ANSIBLE_REMOTE_TMP=/run/ansible ANSIBLE_TIMEOUT=60
export ANSIBLE_SSH_CONTROL_PATH_DIR=/run/ssh ANSIBLE_PRIVATE_KEY_FILE="$scratch/user"
export ANSIBLE_SSH_COMMON_ARGS="-F /dev/null -o UserKnownHostsFile=$scratch/known_hosts"
cat >"$scratch/hosts.yml" <<END
all:
  vars:
    ansible_python_interpreter: /usr/bin/python3
    enr_package: $package
    enr_timeout: 120
  children:
    enr:
      hosts:
        one: {ansible_host: 10.0.0.1}
        two: {ansible_host: 10.0.0.2}
        three:
          ansible_host: 10.0.0.3
          enr_settings: |
            [inference]
            server = "/usr/local/bin/llama-server"
      vars:
        enr_fleet:
          models: [{name: tiny, file: "$origin/tiny.gguf"}]
          keys: [{name: anna, models: [tiny]}]
        enr_files: [{name: image, source: "$origin/image"}]
        enr_partners: [{name: lab, lender: four, known_as: home, share: [--models, "*"]}]
    others:
      hosts:
        four: {ansible_host: 10.0.0.4}
END
cat >"$scratch/lender.yml" <<END
enr:
  hosts:
    four: {ansible_host: 10.0.0.4, ansible_python_interpreter: /usr/bin/python3, enr_package: $package}
END

# ---- bootstrap ----

started=$(date +%s)
play bootstrap hosts && [ "$(changed)" = "one three two" ] && [ "$(ask 2 anna tiny | wc -w)" = 20 ]
verdict "bootstrap takes three fresh hosts to a first answer" $?
echo "# $(($(date +%s) - started)) s from fresh hosts to the first answer"

nodes() { # prints the process ID of each node
    for host in 1 2 3; do at $host cat /run/enr.pid; done
}
before=$(nodes)
play bootstrap hosts && [ -z "$(changed)" ] && [ "$(nodes)" = "$before" ]
verdict "a second run changes nothing" $?

! play bootstrap hosts --limit two -e enr_settings=nonsense && grep -q 'failed to validate' "$scratch/out" &&
    enr_at 2 wait && [ "$(nodes)" = "$before" ]
verdict "invalid settings are refused before they stop a node" $?
! play bootstrap hosts --limit one,four -e enr_admin=four -i "$scratch/lender.yml" &&
    grep -q '"msg": "Other hosts already belong to a network' "$scratch/out"
verdict "a fresh admin does not create a second network" $?

# ---- distribute ----

has_image() { # N
    at "$1" cat "$(enr_at "$1" file list --json | jq -r '.files[] | select(.name == "image").path')" |
        cmp -s - "$scratch/origin/image"
}
play distribute hosts && has_image 1 && has_image 2 && has_image 3
verdict "distribute puts a file on every host" $?
play distribute hosts && [ -z "$(changed)" ] && [ "$(grep -c '"GET /' "$scratch/downloads")" = 2 ]
verdict "a second run of distribute changes nothing, and each file was downloaded once" $?

# ---- federate ----

play bootstrap lender || setup_failed "the lender is set up"
enr_at 4 share home --models old >"$scratch/out" 2>&1 || setup_failed "a run is interrupted"
play federate hosts && [ "$(changed)" = one ] &&
    enr_at 4 partner list --json | jq -e '.partners[0].caveats | index("models = *")' >/dev/null &&
    enr_at 3 wait --partner lab
verdict "federate connects the network to a lender, after an interrupted run" $?
play federate hosts && [ -z "$(changed)" ]
verdict "a second run of federate changes nothing" $?
! play federate hosts -e '{"enr_partners": [{"name": "x", "invitation": "enr-share-cut"}]}' &&
    grep -q '"msg": "enr: .*invitation' "$scratch/out"
verdict "an error is shown although the command has a secret" $?

# ---- secrets ----

token_length=$(enr_at 1 invite --json | jq '.token | length')
for host in 1 2 3 4; do at $host cat /run/commands; done >>"$scratch/transcript"
grep -q '^-u enr .* enr join ' "$scratch/transcript" &&
    ! grep -E "[0-9a-f]{$token_length}|enr-share-|$(cat "$scratch/enr-keys/anna")" \
        "$scratch/transcript" >"$scratch/out"
verdict "no secret is logged or appears in a command line" $?
