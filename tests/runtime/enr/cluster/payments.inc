# Payments and balances, for scripts that source nodes.inc. `post` needs curl.

post() { # N PATH BODY [KEY]: writes the response to $scratch/out
    curl -s -m 20 --unix-socket "$scratch/home$1/.enr/enr.sock" --data-binary "$3" \
        ${4:+-H "Idempotency-Key: $4"} "http://enr$2" >"$scratch/out"
}

response_is() { # FILTER: tests the JSON in $scratch/out
    [ "$(jq "$1" "$scratch/out")" = true ]
}

batch_ends() { # STATUS N BODY KEY
    post "$2" /v1/payments "$3" "$4" && response_is ".status == \"$1\""
}

credits() { # N OWNER: prints a linearizable balance, in the ledger of node N's region
    on "$1" enr balance --json 2>/dev/null | jq -e ".balances[\"$(id_of "$2")\"].total"
}

has_credits() { # N OWNER CREDITS
    [ "$(credits "$1" "$2")" = "$3" ]
}

# Starts a founder that deposits no credits in other regions, so that only payments change balances.
start_founder() { # N
    found "$1" && printf '[credits]\nremote_balances = false\n' >>"$scratch/home$1/.enr/enr.toml" &&
        start "$1"
}
