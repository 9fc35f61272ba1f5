# RUN
# CHECKS: 9
# WAITS: it runs kube-apiserver
# SLOW
# NEEDS: enr:gateway openssl etcd
# OPTIONAL: kube-apiserver kubectl
# enr admin operator against a real API server. There is no kubelet, so no pod runs: the server only
# validates the Deployment, and the operator runs here with the token of its service account.
# conda-forge has the programs, as kubernetes-server and kubernetes-client.
set -u
export PYTHONPATH=harness:runtime/enr
python3 -B runtime/enr/packaging/kubernetes.py
