# RUN
# CHECKS: 58
# NEEDS: python3
# Tests renames in the editor. They must change the right places. If a name would get another
# meaning, the rename must be refused.
python3 lsp/renames.py lsp/renames.txt "$scratch" dolc lsp || echo "not ok renames.py ended early"
