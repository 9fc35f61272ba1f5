# make_variable NAME: prints the words of a variable in the build's Makefile, one on each line.
make_variable() {
    make -s -C "$builddir" --old-file=Makefile --eval="print: ; \$(info \$($1))" print |
        tr -s ' ' '\n'
}
