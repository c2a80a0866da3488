"""Serves moto on the port in the first argument, and answers dry runs of route changes as EC2 does.

moto would execute them, so each node's readiness check would move the routes to that node. It lacks SignalResource,
so those calls are only recorded, and /signals lists them.
"""
import io
import sys
from urllib.parse import parse_qs

from moto.server import DomainDispatcherApplication, create_backend_app
from werkzeug.serving import run_simple

moto = DomainDispatcherApplication(create_backend_app)
signals: list[bytes] = []


def application(request, respond):
    if request["PATH_INFO"] == "/signals":
        respond("200 OK", [("Content-Type", "text/plain")])
        return signals
    if request.get("CONTENT_TYPE", "").startswith("application/x-www-form-urlencoded"):
        body = request["wsgi.input"].read(int(request["CONTENT_LENGTH"]))
        request["wsgi.input"] = io.BytesIO(body)
        form = parse_qs(body.decode())
        if form.get("Action") == ["SignalResource"]:
            signals.append(body + b"\n")
            respond("200 OK", [("Content-Type", "text/xml")])
            return [b"<SignalResourceResponse/>"]
        if form.get("DryRun") == ["true"] and form["Action"][0].endswith("Route"):
            respond("412 Precondition Failed", [("Content-Type", "text/xml")])
            return [b"<Response><Errors><Error><Code>DryRunOperation</Code><Message>dry run</Message></Error></Errors></Response>"]
    return moto(request, respond)


run_simple("0.0.0.0", int(sys.argv[1]), application, threaded=True)
