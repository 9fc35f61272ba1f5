# Sets $python to an interpreter that has the module jsonschema, or skips the test.
# Debian installs the module for the system's Python, which may not be the first on PATH.
for python in python3 /usr/bin/python3 ''; do
    if [ -z "$python" ]; then
        echo "no Python module jsonschema (Debian: python3-jsonschema)"
        exit 77
    fi
    "$python" -c 'from jsonschema import Draft202012Validator' 2>/dev/null && break
done
