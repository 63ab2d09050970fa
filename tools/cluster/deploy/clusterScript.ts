/** Generates `cluster.sh`, which makes each change to a cluster on Kubernetes one command. It needs only kubectl. */
import { type ClusterFile, type ClusterProcess, digest, quote } from "../../../runtime/index.ts";
import { GENERATED } from "./generatedFiles.ts";

export interface ScriptedNode {
  readonly label: string;
  readonly identity: string;
  readonly own: readonly ClusterProcess[];
}

/** @param certificates The path from the script to the directory of the certificates. */
export function clusterScript(
  file: ClusterFile,
  placement: string,
  nodes: readonly ScriptedNode[],
  certificates: string,
): string {
  const calls = nodes.map(({ label, identity, own }) => {
    const sets = own.map(({ name }) => `statefulset/${file.name}-${name}`);
    return `  "$1" ${label} ${quote(identity)} ${sets.join(" ")}`;
  });
  return `#!/bin/sh
# ${GENERATED}
set -eu
cluster=${file.name}
revision=${digest(file)}
planned=${placement}
here=$(dirname "$0")
certs=$here/${quote(certificates)}
client_roles=${quote(Object.keys(file.clients).map(encodeURIComponent).join(" "))}

# Calls a function with the name, the identity and the StatefulSets of each node.
each_node() {
${calls.join("\n")}
}

${COMMANDS}`;
}

const COMMANDS = `usage="Usage: sh cluster.sh <command>

  apply [<node>...]            store the certificates, and start the cluster or roll out a change node by node,
                               these nodes first
  secret [<file>]              store NAME=value lines as the Secret $cluster-env, and restart node by node
  migrate [--convert] [--accept-data-loss]
                               make the data fit these files, and then apply them
  backup <name>                copy all data to the claim $cluster-backups
  restore <name> [--convert] [--foreign-backup]
                               return to that backup, and then apply these files
  status                       query every process
  admit <process...> [--accept-data-loss]
                               readmit processes that lost their disks

An interrupted command can be run again. Example:
  KUBECTL='kubectl --namespace shop' sh cluster.sh backup monday"

kube() { \${KUBECTL:-kubectl} "$@"; }
fail() { echo "error: $*" >&2; exit 2; }

apply_node() { kube apply --filename "$here/nodes/$1.yaml"; }
await_node() { shift 2; for set; do kube rollout status "$set" --timeout 15m; done; }
update_node() { apply_node "$@"; await_node "$@"; }
update_first() { [ "$1" != "$first" ] || update_node "$@"; }
restart_node() { (shift 2; kube rollout restart "$@"); await_node "$@"; }
add_processes() { kube apply --filename "$here/nodes/$1.yaml" --selector "riven/process notin ($running)"; }

store_secret() {
  secret=$(kube create secret generic "$@" --dry-run=client --output yaml)
  printf '%s\\n' "$secret" | kube apply --filename -
}
store_certificate() {
  case $stored in *" $1 "*) fail "two certificates would share the Secret $cluster-$1-tls. Rename $2." ;; esac
  stored="$stored $1 "
  store_secret "$cluster-$1-tls" \\
    --from-file "$certs/$2/ca.crt" --from-file "$certs/$2/tls.crt" --from-file "$certs/$2/tls.key"
}
# The first line of a certificate holds its random serial number.
first_lines() { sed -n '/BEGIN/{n;p;}'; }
# A checkout has no certificates, and leaves those of the cluster as they are.
store_certificates() {
  trusted=$(kube get secret $cluster-operator-tls --ignore-not-found --output 'go-template={{index .data "ca.crt" | base64decode}}')
  if [ ! -d "$certs/operator" ]; then
    [ -n "$trusted" ] || fail "the cluster has no certificates, and there is no $certs/operator. Run riven deploy with --renew."
    return
  fi
  [ -z "$trusted" ] || grep -qxF "$(echo "$trusted" | first_lines)" "$certs/operator/ca.crt" ||
    fail "$certs is from another authority than the cluster's certificates. Nothing was changed."
  stored=
  each_node store_certificate
  store_certificate operator operator
  for role in $client_roles; do
    for path in "$certs/$role"/*/; do
      [ -d "$path" ] || continue
      client=$role/$(basename "$path")
      store_certificate "$(printf %s "$client" | tr A-Z a-z | tr -c a-z0-9 -)" "$client"
    done
  done
}

# Runs jobs/$1.yaml with further arguments. A Job cannot be changed, so this replaces the previous one.
run_job() {
  job=job/$cluster-$1 manifest=$here/jobs/$1.yaml patch='{"op":"test","path":"/kind","value":"Job"}'
  shift
  for word; do
    case $word in '' | .* | *[!A-Za-z0-9._:-]*) fail "'$word' must consist of letters, digits and . _ : -" ;; esac
    patch=$patch',{"op":"add","path":"/spec/template/spec/containers/0/args/-","value":"'$word'"}'
  done
  kube apply --filename "$here/service.yaml" >&2
  kube delete "$job" --ignore-not-found --cascade=foreground >&2
  kube patch --local --filename "$manifest" --type json --patch "[$patch]" --output yaml | kube create --filename - >&2
  echo "Waiting for $job, which continues if this script is interrupted." >&2
  while sleep 1; do
    state=$(kube get "$job" --output 'jsonpath={.status.conditions[?(@.status=="True")].type}')
    case $state in
      *Complete*) kube logs "$job" || true; return ;;
      *Failed*) kube logs "$job"; exit 1 ;;
    esac
    state=$(kube get pods --selector "job-name=\${job#job/}" --output 'jsonpath={..waiting.reason}')
    case $state in *BackOff* | *Invalid* | *Error*) kube delete "$job" >&2; fail "$job cannot start: $state." ;; esac
  done
}

# The ConfigMap of the clients is written last, so it records the last change that was completed.
published() { kube get configmap $cluster --ignore-not-found --output "jsonpath={.data.$1}"; }
publish() {
  kube apply --filename "$here/cluster.yaml"
  kube delete statefulset,configmap --selector "riven/cluster=$cluster,riven/revision,riven/revision!=$revision"
}
# A Job converts the data for its own image, and the previous image may refuse the result.
switch_all() { each_node apply_node; each_node await_node; publish; }
require_placement() {
  placement=$(published placement)
  case $placement in '' | "$planned") return ;; esac
  fail "these files place the data differently than the cluster does. Nothing was changed. Run: sh $0 migrate"
}

case \${1-}:$# in
  apply:*)
    shift
    for first; do [ -f "$here/nodes/$first.yaml" ] || fail "there is no $here/nodes/$first.yaml."; done
    require_placement
    store_certificates
    kube apply --filename "$here/service.yaml"
    if [ -z "$placement" ]; then each_node apply_node; run_job admit; fi
    for first; do each_node update_first; done
    each_node update_node
    publish
    ;;
  secret:[12])
    require_placement
    [ $# = 1 ] || store_secret $cluster-env --from-env-file "$2"
    [ -z "$placement" ] || each_node restart_node
    ;;
  migrate:*)
    # The pods would change to files that the data does not fit.
    case " $* " in *" --dry-run "*) fail "this script takes no --dry-run." ;; esac
    running=$(published processes)
    [ -n "$running" ] || fail "the cluster has not been started. Run: sh $0 apply"
    store_certificates
    # The running processes keep their version until the data has moved, so they resume if the Job refuses.
    each_node add_processes
    run_job "$@"
    switch_all
    ;;
  backup:[2-9] | restore:[2-9])
    require_placement
    kube get pvc $cluster-backups >/dev/null 2>&1 || kube create --filename "$here/backups.yaml" >&2
    run_job "$@"
    if [ "$1" = restore ]; then switch_all; else each_node await_node; fi >&2
    ;;
  status:* | admit:*) run_job "$@" ;;
  --help:1) echo "$usage" ;;
  *) echo "$usage" >&2; exit 2 ;;
esac
`;
