# shellcheck shell=bash
# Prints the first of ten consecutive free ports. They are below 20000, where the ports of the other tests begin, and therefore
# also below the ephemeral range, in which any outgoing connection could take a port before the server binds it.
free_ports() {
    local first port
    while :; do
        first=$((10000 + RANDOM % 1000 * 10))
        for port in $(seq "$first" $((first + 9))); do
            (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null && continue 2
        done
        echo "$first"
        return
    done
}
