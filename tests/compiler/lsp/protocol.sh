# RUN
# CHECKS: 35
# LONG
# NEEDS: python3
# Tests the protocol: start and end, hostile clients, cancellation, encodings, folders, files and
# settings.
python3 lsp/protocol.py "$srcdir" "$scratch/protocol"
