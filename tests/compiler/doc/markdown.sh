# RUN: d=$(command -v dolc) && PATH=/nowhere "$d" doc doc/showcase --pages markdown --private --title 'The show' -o %t/md -Wno-tautology && for page in index show show.parts; do echo "==== $page.md"; cat %t/md/$page.md; done
# Documents a module with every construct, as Markdown. Graphviz is not used, because its drawings
# depend on its version.
