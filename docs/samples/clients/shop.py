import os
from datetime import timedelta
from wsgiref.simple_server import make_server
from time_machine_client import TimeMachine, handle_webhook

secret, port = os.environ["WEBHOOK_SECRET"], int(os.getenv("PORT", "5000"))

def application(request, respond):
    headers = {name[5:].replace("_", "-"): value for name, value in request.items() if name.startswith("HTTP_")}
    body = request["wsgi.input"].read(int(request["CONTENT_LENGTH"] or 0))
    reply = handle_webhook(secret, headers, body, lambda job: print(f"order {job.meta['order']} was not paid", flush=True))
    respond(f"{reply.status} {reply.status.phrase}", list(reply.headers.items()))
    return [reply.body]

jobs = TimeMachine(os.getenv("TIME_MACHINE_URLS", "http://127.0.0.1:8001"), os.getenv("TIME_MACHINE_KEY"), "python-shop")
jobs.put_route("shop", {"webhook_url": f"http://127.0.0.1:{port}/hook", "secrets": [secret]})
paid = jobs.schedule("payment-timeouts", {"order": 41}, route="shop", after=timedelta(minutes=15))
print("cancel:", jobs.cancel("payment-timeouts", paid["id"]), flush=True)
jobs.schedule("payment-timeouts", {"order": 42}, route="shop", after=timedelta(seconds=1))
make_server("127.0.0.1", port, application).serve_forever()
