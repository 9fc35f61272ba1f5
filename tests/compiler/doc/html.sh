# RUN: d=$(command -v dolc) && PATH=/nowhere "$d" doc doc/showcase -o %t/html -Wno-tautology && cat %t/html/show.html %t/html/search-index.js
# The same module as HTML, and the search index.
