# Completion of enr for fish. enr lists the candidates from its table of commands.
complete -c enr -a '(enr --complete (commandline -opc)[2..-1] 2>/dev/null)'
