EXTRA_DIST += editors/nvim editors/tree-sitter-dol editors/vscode
include editors/playground/local.mk
