# Functions for the examples of the manual. TestManualOutputs runs each example in the root of the repository, with a temporary HOME.

# mock starts kscope mock with some arguments, and names it prod. It sets NODE, and writes the log to $HOME/mock.log.
mock() {
	mkfifo "$HOME/address"
	kscope mock 127.0.0.1:0 "$@" >"$HOME/address" 2>"$HOME/mock.log" &
	server=$!
	trap stop EXIT
	read -r NODE <"$HOME/address"
	mkdir -p "$HOME/.config/kscope/clusters"
	echo "bootstrap.servers=$NODE" >"$HOME/.config/kscope/clusters/prod.properties"
}

# stop ends that mock.
stop() {
	trap - EXIT
	kill "$server"
	wait "$server"
}

# shop starts a mock with the records in docs/testdata.
shop() {
	mock --topic orders:2 --topic payments --topic shop.public.customers
	{
		load orders orders.jsonl
		load payments payments.jsonl --value-schema internal/testers/demo/payment.avsc
		load shop.public.customers customers.jsonl
	} >"$HOME/shop.log" 2>&1 || cat "$HOME/shop.log"
}

load() {
	topic=$1 file=$2
	shift 2
	kscope produce prod "$topic" --input json --keep-timestamps --write "$@" <"docs/testdata/$file"
}
