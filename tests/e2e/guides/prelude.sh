# Runs before the script of a page, in namespaces of its own: see tests/e2e/guides.test.ts.
# SCRATCH is a directory for the test's own files. Standard output goes to $SCRATCH/output.
set -eEo pipefail
shopt -s inherit_errexit
trap 'echo "FAILED with $? in ${step-a hint}: $BASH_COMMAND" >&2' ERR
exec >>"$SCRATCH/output"
ip link set lo up

begin_step() {
  step=$1
  step_offset=$(wc -c <"$SCRATCH/output")
}

# The last block has printed this text.
expect_output() {
  [[ $(tail -c "+$((step_offset + 1))" "$SCRATCH/output") == *"$1"* ]] || {
    echo "expected output: $1" >&2
    return 1
  }
}

# Repeats a command until it succeeds. The test's timeout is the limit.
wait_until() {
  until eval "$1"; do sleep "${2-0.1}"; done
}

# Starts a command that keeps running, and waits until it prints some text.
run_in_background() {
  local log
  log=$(mktemp "$SCRATCH/background-XXXXXX")
  eval "exec env $1" >"$log" &
  local pid=$!
  [[ -z $2 ]] && return
  wait_until "grep -qF -- $(printf %q "$2") \"\$log\" || ! kill -0 $pid 2>/dev/null"
  cat "$log"
  grep -qF -- "$2" "$log"
}

# Functions for hints.

# Starts a server, by default a plain `martillo start`. The previous one is stopped first, as a reader would.
start_server() {
  stop_server
  run_in_background "${1-martillo start}" http
  server=$!
}

stop_server() {
  if [[ -n ${server-} ]]; then
    kill "$server"
    wait "$server"
    server=
  fi
}

# Prints a text field of the JSON on standard input: the first with this name.
field() {
  [[ $(cat) =~ \"$1\":\"([^\"]*)\" ]] && echo "${BASH_REMATCH[1]}"
}

# Prints the id of a new auction.
create_auction() {
  martillo auction create --title "A ship's clock" --opening 10 --duration 1h --json | field id
}

# Prints the id of a new sale with the lots 1 to 3, in which the bidder of this machine has a paddle.
create_sale() {
  local sale
  sale=$(martillo sale create --title 'Spring sale' --json | field id)
  printf 'lot,title,opening\n1,A clock,10\n2,A globe,10\n3,A vase,10\n' >"$SCRATCH/lots.csv"
  martillo sale import "$sale" "$SCRATCH/lots.csv" >&2
  martillo sale enter "$sale" >&2
  echo "$sale"
}

# Sells a lot, and prints the id of its order once the order exists.
sell_and_await_order() {
  local auction
  auction=$(create_auction)
  martillo bid "$auction" 20 >&2
  martillo auction close "$auction" >&2
  wait_until 'martillo after-sale orders --json | field id' 1
}

# Prints a token with the given role.
create_token() {
  martillo token --role "$1" --subject "a-$1" --json | field token
}
