"""Tries docs/samples/aspire as a new user would: outside the checkout, from packed packages, and without Docker.

It builds the sample, runs its unit test and its app host, and follows two requests through the dashboard's traces.
It needs the .NET SDK, NuGet, and the ports 19180 to 19184. Usage: python3 tests/Platforms/aspire.py
"""

import json
import os
import secrets
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from pathlib import Path
from xml.sax.saxutils import quoteattr

ROOT = Path(__file__).resolve().parents[2]
SDK = Path(shutil.which("dotnet")).resolve().parent
DASHBOARD, API, SILO = (f"http://127.0.0.1:{port}" for port in (19180, 19181, 19182))
DASHBOARD_KEY = secrets.token_hex(16)
PATIENCE_SECONDS = 600
QUIET = ("--nologo", "-v", "quiet")

# No cache of this machine can have this version.
VERSION = "0.0.0-aspire"

http = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def dotnet(*arguments, **options):
    print("dotnet", *arguments, flush=True)
    subprocess.run(["dotnet", *arguments], check=True, **options)


def pack(work):
    clients = (f"Api/Clients/{name}" for name in ("Aspire", "Client", "Orleans", "Supervisor", "Testing"))
    folders = ("Grains", "Grains/Core", "Grains/Storage", "Grains.Interfaces", "Silo", "Api", "deploy/Cli", *clients)
    projects = (f"<Project Path={quoteattr(str(next((ROOT / name).glob('*.csproj'))))} />" for name in folders)
    solution = work / "packages.slnx"
    solution.write_text(f"<Solution>{''.join(projects)}</Solution>")
    dotnet("build", solution, "-c", "Release", "-p:RunAnalyzers=false", *QUIET)
    dotnet("pack", solution, "--no-build", "-c", "Release", "-o", work / "nuget", f"-p:PackageVersion={VERSION}",
           *QUIET)


def link_programs(work):
    """The script dnx needs these."""
    (work / "programs").mkdir()
    for name in ("sh", "cut", "dirname", "tail"):
        (work / "programs" / name).symlink_to(shutil.which(name))


def user_environment(work):
    """Our packages get a cache of their own. Other packages come from the machine's cache, or from NuGet.

    The PATH has neither Docker nor the Aspire CLI, so Aspire gets its CLI from NuGet, through the SDK's dnx.
    """
    inherited = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
    return inherited | {
        "TimeMachineVersion": VERSION,
        "NUGET_PACKAGES": str(work / "cache"),
        "NUGET_FALLBACK_PACKAGES": os.environ.get("NUGET_PACKAGES", str(Path.home() / ".nuget/packages")),
        "RestoreAdditionalProjectSources": str(work / "nuget"),
        "NuGetAudit": "false",
        "PATH": f"{SDK}{os.pathsep}{work / 'programs'}",
        "ASPIRE_HOME": str(work / "aspire"),
        "ASPIRE_CLI_TELEMETRY_OPTOUT": "true",
        "DOTNET_CLI_TELEMETRY_OPTOUT": "true",
        "features__updateNotificationsEnabled": "false",
    }


def start_app_host(work, shop, log):
    for port in range(19180, 19185):
        socket.create_server(("127.0.0.1", port)).close()
    environment = user_environment(work) | {
        "HOME": tempfile.mkdtemp(dir=work),
        "AppHost__DashboardApiKey": DASHBOARD_KEY,
        "DcpPublisher__WaitForResourceCleanup": "true",
        "ASPIRE_CLI_GENERATE_HTTPS_CERTIFICATE": "false",
        "ASPIRE_CLI_START_TIMEOUT": str(PATIENCE_SECONDS),
        "ASPIRE_DASHBOARD_TELEMETRY_OPTOUT": "true",
        "ASPIRE_NON_INTERACTIVE": "true",
        "ASPIRE_VERSION_CHECK_DISABLED": "true",
        "DOTNET_GENERATE_ASPNET_CERTIFICATE": "false",
    }
    command = [SDK / "dotnet", "run", "--no-build", "--project", "Shop.AppHost"]
    return subprocess.Popen(command, cwd=shop, env=environment, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def wait_for(what, app_host, look):
    end, problem = time.monotonic() + PATIENCE_SECONDS, None
    while app_host.poll() is None and time.monotonic() < end:
        try:
            if found := look():
                return found
        except OSError as error:
            problem = error
        time.sleep(0.5)
    sys.exit(f"FAILED: {what} did not appear. The last error: {problem}")


def post(url):
    """Returns the id of the request's trace."""
    trace = secrets.token_hex(16)
    headers = {"traceparent": f"00-{trace}-{secrets.token_hex(8)}-01"}
    http.open(urllib.request.Request(url, method="POST", headers=headers), timeout=60).close()
    return trace


def telemetry(kind, trace):
    """Returns the spans or logs of a trace, each with its service."""
    url = f"{DASHBOARD}/api/telemetry/{kind.lower()}?traceId={trace}"
    with http.open(urllib.request.Request(url, headers={"X-API-Key": DASHBOARD_KEY}), timeout=60) as response:
        resources = json.load(response)["data"].get(f"resource{kind}") or []
    return [
        item | {"service": attribute["value"]["stringValue"]}
        for resource in resources
        for attribute in resource["resource"]["attributes"] if attribute["key"] == "service.name"
        for scope in resource[f"scope{kind}"]
        for item in scope["spans" if kind == "Spans" else "logRecords"]
    ]


def path_to(message, trace, first, last):
    """Returns the spans from the request to the handler that logged the message, once all of them have arrived."""
    logs = [log for log in telemetry("Logs", trace) if log["body"]["stringValue"] == message]
    spans = {span["spanId"]: span for span in telemetry("Spans", trace)}
    path = []
    span = spans.get(logs[0]["spanId"]) if logs else None
    while span:
        path.insert(0, span)
        span = spans.get(span.get("parentSpanId"))
    has_node = any(span["service"] == "jobs" for span in spans.values())
    is_whole = path and path[0]["service"] == first and path[-1]["service"] == last
    is_from_request = path and path[0]["kind"] == 2 and any(span["name"].startswith("process ") for span in path)
    return path if has_node and is_whole and is_from_request else None


def follow(app_host, url, message, first, last):
    trace = wait_for(f"A response of {url}", app_host, lambda: post(url))
    path = wait_for(f"The trace to '{message}'", app_host, lambda: path_to(message, trace, first, last))
    print(f"POST {url}", *(f"{span['service']}: {span['name']}" for span in path), message, sep="\n  > ", flush=True)


def wait_for_cleanup(work):
    """The Aspire CLI gives the app host only a few seconds to stop, so its projects may outlive it."""
    end = time.monotonic() + PATIENCE_SECONDS
    while str(work) in subprocess.check_output(["ps", "-A", "-ww", "-o", "args"], text=True, errors="replace"):
        if time.monotonic() > end:
            sys.exit(f"FAILED: programs of {work} are still running.")
        time.sleep(0.5)


def run(work, shop):
    with open(work / "app-host.log", "w") as log:
        app_host = start_app_host(work, shop, log)
    try:
        follow(app_host, f"{API}/orders/42", "Order 42 was not paid", "api", "worker")
        follow(app_host, f"{SILO}/carts/7?item=tea", "Cart 7 still holds tea", "silo", "silo")
    except BaseException:
        print((work / "app-host.log").read_text())
        raise
    finally:
        app_host.send_signal(signal.SIGTERM)
        app_host.wait(PATIENCE_SECONDS)
        wait_for_cleanup(work)


def main():
    with tempfile.TemporaryDirectory(prefix="time-machine-aspire-", ignore_cleanup_errors=True) as directory:
        work = Path(directory)
        pack(work)
        link_programs(work)
        shop = shutil.copytree(ROOT / "docs/samples/aspire", work / "shop", ignore=shutil.ignore_patterns("bin", "obj"))
        dotnet("build", "-warnaserror", *QUIET, cwd=shop, env=user_environment(work))
        dotnet("run", "--no-build", "--project", "Shop.Tests", cwd=shop, env=user_environment(work))
        run(work, shop)
    print("passed")


if __name__ == "__main__":
    main()
