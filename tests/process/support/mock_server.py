"""The base of the HTTP servers that tests put beside a node or a browser."""

import ssl
import sys
from http.server import ThreadingHTTPServer


class MockServer(ThreadingHTTPServer):
    def handle_error(self, request, client_address):
        """Prints no traceback for a caller that was killed or has stopped waiting, since tests cause both."""
        if not isinstance(sys.exception(), (ConnectionError, ssl.SSLError)):
            super().handle_error(request, client_address)
