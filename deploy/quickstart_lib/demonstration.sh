# shellcheck shell=bash
# What deploy/quickstart does with its running cluster. Each step checks its answers, whether it is printed or not.
# shellcheck disable=SC2154 # deploy/quickstart sets the addresses and paths

# --- commands ----------------------------------------------------------------------------------------------------------

joined() { (IFS=, && echo "$*"); }

show() { transcribe "$(quoted curl "$@")" curl --silent --show-error --max-time 10 "$@"; }

show_troupe() { transcribe "$(quoted troupe "$@")" "$programs/troupe" --endpoints "$(joined "${peers[@]}")" "$@"; }

# The user's ETCDCTL_ variables are for another cluster.
show_etcdctl() {
  set -- etcdctl --endpoints "${etcd[0]}" "$@"
  transcribe "$(quoted "$@")" env -i PATH="$PATH" ETCDCTL_API=3 "$@"
}

on_tour() { if $tour; then "$@"; else without_output "$@"; fi; }

# Prints the name of the leader that the first node knows.
leader_name() { curl --silent --max-time 2 "http://${http[0]}/v1/cluster" | cluster_facts leader; }

# A slow machine needs longer for the vectors of an import than one search waits for them.
wait_for_vectors() {
  local deadline=$((SECONDS + start_seconds))
  until curl --silent --fail --max-time 10 --output /dev/null "${http[0]}/v1/search?q=a&mode=semantic&vectors=wait"; do
    ((SECONDS < deadline)) || fail "the values have no vectors after $start_seconds s"
    sleep 0.1
  done
}

# --- the first screen --------------------------------------------------------------------------------------------------

put_and_get() {
  say "Put a key on one node, and get it from another"
  show -X PUT "${http[0]}/v1/kv/app/db/host" -d db1.internal
  expect '"revision"'
  show "${http[2]}/v1/kv/app/db/host"
  expect db1.internal
}

import_and_search() {
  say "Import a CSV file of made-up products"
  show_troupe import examples/products.csv --prefix products/

  say "Search by words, with a typing mistake"
  show_troupe search 'glass ketle' --prefix products/ --limit 1
  expect 'Glass kettle'

  if [[ -z $model ]]; then return; fi
  say "Search by meaning: no product has these words"
  wait_for_vectors
  show_troupe search 'cycling safety' --prefix products/ --mode semantic --wait-vectors --limit 1
  expect helmet
}

write_to_two_nodes() {
  show -X PUT "$1/v1/kv/while-one-is-down" -d 'two of three are enough'
  expect '"revision"'
}

read_missed_write() {
  show "$1/v1/kv/while-one-is-down?consistency=stale"
  expect 'two of three'
}

failover() {
  local leader pid i survivor started
  leader=$(leader_name)
  i=$(index_of "$leader")
  [[ -n $i ]] || fail "no leader is known to ${http[0]}"
  survivor=${http[$(((i + 1) % ${#http[@]}))]}

  say "Failover: write to the leader, $leader, kill it, and read from another node"
  show -X PUT "${http[$i]}/v1/kv/app/db/port" -d 5432
  pid=$(running_pid "$leader") || fail "$leader does not run"
  echo "\$ kill -9 $pid"
  kill -9 "$pid"
  started=$(date +%s%N)
  until curl --silent --fail --max-time 5 --output /dev/null "http://$survivor/v1/kv/app/db/port"; do
    (($(date +%s%N) - started < start_seconds * 1000000000)) || fail "no new leader within $start_seconds s"
    sleep 0.02
  done
  echo "(a new leader serves after $((($(date +%s%N) - started) / 1000000)) ms)"
  show "$survivor/v1/kv/app/db/port"
  expect 5432
  on_tour write_to_two_nodes "$survivor"

  wait_gone "$pid" || fail "$leader (pid $pid) did not exit"
  start_node "$leader"
  wait_ready "$leader"
  echo "($leader was started again, and has caught up)"
  on_tour read_missed_write "${http[$i]}"
}

# --- the rest of the tour ----------------------------------------------------------------------------------------------

several_keys() {
  local json=(-H 'Content-Type: application/json') compare success
  say "A value keeps its content type"
  show -X PUT "${http[0]}/v1/kv/greeting" -H 'Content-Type: text/plain' -d hello
  expect '"revision"'
  show "${http[2]}/v1/kv/greeting" -w ' (%{content_type})'
  expect 'hello (text/plain'

  say "Atomic bulk write: both keys at one revision, or neither"
  show "${http[1]}/v1/bulk" "${json[@]}" \
    -d '{"items":[{"key":"user/1","value":{"name":"Ada"}},{"key":"user/2","value":{"name":"Grace"}}]}'
  expect '"count":2'
  show "${http[0]}/v1/kv?prefix=user/"
  expect Grace

  say "Transaction: add user/3 and read user/1, on condition that user/1 exists and user/0 does not"
  compare='{"key":"user/1","target":"exists","op":"==","value":true},'
  compare+='{"key":"user/0","target":"exists","op":"==","value":false}'
  success='{"put":{"key":"user/3","value":{"name":"Barbara"}}},{"get":{"key":"user/1"}}'
  show "${http[0]}/v1/txn" "${json[@]}" -d "{\"compare\":[$compare],\"success\":[$success],\"failure\":[]}"
  expect '"succeeded":true'

  say "Delete"
  show -X DELETE "${http[2]}/v1/kv/user/2"
  expect '"deleted":true'
  show "${http[0]}/v1/kv/user/2"
  expect '"status":404'
}

expiry() {
  say "A key with a TTL, and a watch on another node that sees it expire"
  show -X PUT "${http[0]}/v1/kv/code?ttl=500ms" -H 'Content-Type: text/plain' -d 4711
  expect '"ttl_ms":500'
  [[ $answer =~ \"revision\":([0-9]+) ]] || wrong "expected a revision"
  show "${http[1]}/v1/watch?key=code&from_revision=$((BASH_REMATCH[1] + 1))&wait=5s"
  expect '"kind":"expire"'
}

etcd_clients() {
  say "etcd's clients work unchanged, on the same keys (docs/guides/etcd.md)"
  if ((${#etcd[@]})) && command -v etcdctl >/dev/null; then
    show_etcdctl put motd 'written by a client of etcd'
  else
    echo "(by etcd's JSON gateway, which takes base64; for gRPC install etcdctl: apt install etcd-client)"
    show "${http[0]}/v3/kv/put" -d '{"key":"bW90ZA==","value":"d3JpdHRlbiBieSBhIGNsaWVudCBvZiBldGNk"}'
  fi
  show "${http[1]}/v1/search?q=etcd"
  expect motd
}

# find_by_meaning <question> <the key of the best hit>
find_by_meaning() {
  show -G "${http[2]}/v1/search" --data-urlencode "q=$1" -d prefix=help/ -d mode=semantic -d limit=1 -d vectors=wait
  expect "$2"
}

search_over_http() {
  say "Search over HTTP: first a bulk write of questions to a help centre, and of a few products"
  show "${http[0]}/v1/bulk" -H 'Content-Type: application/json' --data-binary @examples/help-centre.json
  expect '"count":20'

  say "By words, on another node, at once: a search sees every write that was acknowledged before it"
  show -G "${http[1]}/v1/search" --data-urlencode 'q=running shoes' --data-urlencode 'filter=price<50' \
    -d prefix=shoes/ -d facets=colour
  expect shoes/2
  show "${http[2]}/v1/search?q=pasword"
  expect help/password

  if [[ -z $model ]]; then return; fi
  say "By meaning: the leader's model makes a vector of each value, and Raft brings it to every node"
  wait_for_vectors
  find_by_meaning 'I forgot my login credentials' help/password
  find_by_meaning 'the package never showed up' help/delivery
  find_by_meaning 'I have a peanut intolerance' help/allergy
  find_by_meaning 'the software dies on startup' help/crash

  say "By both (hybrid), and what a score is made of"
  show -G "${http[0]}/v1/search" --data-urlencode 'q=stop subscription' -d mode=hybrid -d limit=2 -d vectors=wait \
    -d explain=true
  expect help/cancel
}

category_page() {
  say "A page of the products: kitchenware in stock for less than 30, the best rated first, and then the cheapest"
  show_troupe search --prefix products/ --filter 'category=kitchen price<30 in_stock=true' --sort rating:desc,price \
    --limit 5 --facet brand
  expect '5 of '
}

# On a node of its own, which ends with this subshell: access control cannot be turned off again.
access_control() (
  say "A token that may only read, on a fourth node; the cluster stays open for you (docs/operate/security.md)"
  directory=$(mktemp -d "$data/access.XXXXXX")
  read -r port peer_port <<<"$(cluster_facts two-free-ports)"
  printf '[[node]]\nid = "n4"\nhttp = "127.0.0.1:%s"\npeer = "127.0.0.1:%s"\ndata_dir = "%s"\n' \
    "$port" "$peer_port" "$directory/data" >"$directory/node.toml"
  echo "\$ $(basename "$server") --config $directory/node.toml --admin-token-file $directory/admin-token"
  "$server" --config "$directory/node.toml" --node n4 --admin-token-file "$directory/admin-token" \
    >"$directory/log" 2>&1 </dev/null &
  pid=$!
  trap 'kill "$pid" 2>/dev/null && wait "$pid" || true; rm -rf "$directory"' EXIT
  deadline=$((SECONDS + start_seconds))
  until [[ -e $directory/admin-token ]]; do
    ((SECONDS < deadline)) || fail "the fourth node made no token: $(tail -n 3 "$directory/log")"
    sleep 0.05
  done
  at=127.0.0.1:$port/v1
  admin=(-H "Authorization: Bearer $(<"$directory/admin-token")")
  show "${admin[@]}" -X PUT "$at/kv/news/1" -d 'for readers'
  show "${admin[@]}" -X PUT "$at/roles/reader" --json '{"read":["news/"]}'
  show "${admin[@]}" -X PUT "$at/users/ada" --json '{"roles":["reader"]}'
  show "${admin[@]}" "$at/tokens" --json '{"user":"ada","ttl":"1h"}'
  [[ $answer =~ troupe_[0-9a-f]+ ]] || wrong "expected a token"
  reader=(-H "Authorization: Bearer ${BASH_REMATCH[0]}")
  show "${reader[@]}" "$at/kv/news/1"
  expect 'for readers'
  show "${reader[@]}" -X PUT "$at/kv/news/1" -d 'changed'
  expect '"status":403'
  show "$at/kv/news/1"
  expect '"status":401'
)

# --- the whole ---------------------------------------------------------------------------------------------------------

demonstrate() {
  local step
  put_and_get
  import_and_search
  failover
  for step in several_keys expiry etcd_clients search_over_http category_page access_control; do
    on_tour "$step"
  done
}

closing_words() {
  say "The cluster is running. Where to go next"
  cat <<EOF
console       http://${http[0]}/console/
every route   http://${http[0]}/docs
tutorial      docs/start/tutorial.md (it starts a node of its own, so stop these first)
command line  $programs/troupe --endpoints $(joined "${peers[@]}") status
stop          deploy/quickstart stop
EOF
  if ! $tour; then
    echo "more          after a stop, deploy/quickstart --tour shows transactions, watches, etcd's clients and tokens"
    return
  fi
  cat <<EOF
HTTP          ${http[*]/#/http://}
status        curl ${http[0]}/v1/cluster
metrics       curl ${http[0]}/metrics
data          ${data_dirs[*]}
EOF
  if ((${#etcd[@]})); then echo "etcdctl       etcdctl --endpoints $(joined "${etcd[@]}") get motd"; fi
}
