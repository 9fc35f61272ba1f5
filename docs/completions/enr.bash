# Completion of enr for bash. enr lists the candidates from its table of commands.
_enr() {
    mapfile -t COMPREPLY < <(compgen -W "$(enr --complete "${COMP_WORDS[@]:1:COMP_CWORD-1}" 2>/dev/null)" \
        -- "${COMP_WORDS[COMP_CWORD]}")
}
complete -o default -F _enr enr
