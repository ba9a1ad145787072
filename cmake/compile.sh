#!/bin/sh
# Runs a compiler command. A precompiled header is removed before it is made again: ccache would hash the old one in
# place of the headers, and could return a result that lacks their changes.
previous=
for argument; do
  case "$previous $argument" in "-o "*.gch) rm -f "$argument" ;; esac
  previous=$argument
done
exec "$@"
