"""Receives the reminders, verifies their signatures and drops duplicates."""
import os
import sys
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path

# Your own project installs the package instead.
sys.path.append(str(Path(__file__).resolve().parents[3] / "Api/Clients/Python"))
from time_machine_client import WebhookError, verify_webhook

handled_ids = set()  # A real service keeps them in its database, so that they survive a restart.


class Recipient(BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        try:
            webhook = verify_webhook(os.environ["WEBHOOK_SECRET"], self.headers, body)
        except WebhookError as error:
            self.send_error(401, str(error))
            return
        if webhook.id not in handled_ids:
            print(f"remind {webhook.meta['customer']} of cart {webhook.meta['cart']}", flush=True)
        handled_ids.add(webhook.id)
        self.send_response_only(204)
        self.end_headers()


port = int(os.environ.get("PORT", "9100"))
with HTTPServer(("127.0.0.1", port), Recipient) as server:
    print(f"listening on http://127.0.0.1:{port}", flush=True)
    server.serve_forever()
