#!/bin/sh
# Runs a compiler command through ccache, which needs help with a precompiled header.
#
# The old one is removed first: ccache would hash it in place of the headers, and could return a result that lacks their
# changes. And it is looked up only by the bytes of its headers, not by their preprocessed text: `#pragma once`
# recognises a header by those bytes, so after the edit of a comment it would be included twice.
previous=
for argument; do
  case "$previous $argument" in "-o "*.gch)
    rm -f "$argument"
    export CCACHE_DEPEND=1
    ;;
  esac
  previous=$argument
done
exec "$@"
