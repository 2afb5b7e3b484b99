using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Uses every feature with a marker in each field, and then removes everything. A <c>~</c> begins a marker.
/// </summary>
internal sealed class MarkedTour(MarkedApi api)
{
    private const string Jobs = "/job/~db/~collection";
    private const string Schedules = "/schedule/~db/~collection";
    private const string Routes = "/route/~db";
    private const string Lane = "/lane/~db/~collection/~lane";
    private const string Content = """ "meta":"~meta","tags":{"~tag-name":"~tag-value"} """;
    private const string Later = $$""" "route":"~hook","delay_ms":86400000000,{{Content}} """;
    private const string ScheduleLane = """ "lane":{"key":"~schedule"} """;
    private const string Schedule = $$"""
        "route":"~hook","every_ms":1000,"meta":"~schedule-meta","tags":{"~schedule-tag":"~schedule-tag"},
        "alert":{"after_ms":60000,"route":"~notices","on_recovery":true}
        """;

    private string Trace => $"00-{api.Markers.TraceId}-00f067aa0ba902b7-01";

    public async Task UseEverythingAsync()
    {
        await PutRoutesAsync();
        await WriteJobsAsync();
        await FillLaneAsync();
        await SendWebhooksAsync();
        await WorkAsync();
        await RunSchedulesAsync();
        await DeclareAsync();
        await RestoreAsync();
        await RunOperationsAsync();
    }

    /// <summary>Returns when nothing can be read any more but the finished operations and the history.</summary>
    public async Task RemoveEverythingAsync()
    {
        await api.OkAsync($"DELETE {Schedules}/~schedule");
        await api.OkAsync($"DELETE {Schedules}/~second-schedule");
        await api.OkAsync($"DELETE {Schedules}/~declared");
        await api.OkAsync("DELETE /schedule/~db/timemachine-declarations/~application");
        await RunOperationAsync("""{"action":"delete","filter":{"id_prefix":"~batch"}}""");
        await RunOperationAsync("""{"action":"cancel","all":true}""");
        await api.OkAsync($"DELETE {Lane}");
        foreach (var route in (string[])["~hook", "~work", "~notices"])
        {
            await api.OkAsync($"DELETE {Routes}/{route}?force=true");
        }

        await api.OkAsync("DELETE /key/" + (await api.OkAsync("GET /key"))["keys"]![0]!["id"]);
        Wait();
        await api.AwaitRetentionAsync("~db");
        await api.OkAsync("DELETE /database/~db");
    }

    /// <summary>Returns the fields of TLS. The text in front of a PEM block is stored with it.</summary>
    private static string CertificateFields()
    {
        using var key = ECDsa.Create();
        using var certificate = new CertificateRequest("CN=shop", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UnixEpoch, DateTimeOffset.UnixEpoch.AddYears(200));
        var pem = certificate.ExportCertificatePem();
        var authorities = JsonSerializer.Serialize($"~authorities\n{pem}");
        var client = JsonSerializer.Serialize($"~certificate\n{pem}\n{key.ExportPkcs8PrivateKeyPem()}");
        return $$""" "authorities":{{authorities}},"client_certificate":{{client}} """;
    }

    private async Task PutRoutesAsync()
    {
        var hook = $$"""
            {"id":"~hook","webhook_url":"https://shop.example/~url","on_dead":"~notices","concurrency":8,
             "keep_responses":true,"keep_delivered":true,"headers":[{"name":"~header","value":"~header-value"}],
             "secrets":["whsec_~secret~secret~secret~secretxxxxxxxx"],{{CertificateFields()}}}
            """;
        await api.OkAsync("PUT /database/~db", """{"finished_retention_ms":60000,"dead_retention_ms":60000}""");
        await api.OkAsync("POST /key", """{"name":"~key","scopes":["read:~db"]}""");
        await api.OkAsync($"POST {Routes}", """{"id":"~notices","type":"pull"}""");
        await api.OkAsync($"PUT {Routes}/~work", """{"type":"pull","on_dead":"~notices","rate_per_s":100}""");
        await api.OkAsync($"PUT {Routes}/~hook", hook, ("Idempotency-Key", "~idempotency"));
        await api.OkAsync($"PATCH {Routes}/~hook", hook);
        await api.OkAsync($"POST {Routes}/~hook/test", """{"meta":"~test"}""");
        await api.OkAsync($"POST {Routes}/~hook/pause");
        await api.OkAsync($"POST {Routes}/~hook/resume");
    }

    private async Task WriteJobsAsync()
    {
        (string, string)[] headers = [("traceparent", Trace), ("tracestate", "a=~state"), ("Idempotency-Key", "~key")];
        await api.OkAsync($"POST {Jobs}", $$"""{"id":"~created",{{Later}}}""", headers);
        await api.OkAsync($"POST {Jobs}/batch", $$"""[{"id":"~batch-a",{{Later}}},{"id":"~batch-b",{{Later}}}]""");
        await api.OkAsync($"PUT {Jobs}/~replaced", $$"""{ {{Later}} }""");
        await api.OkAsync($"PUT {Jobs}/~replaced?debounce=true", $$"""{ {{Later}} }""");
        await api.OkAsync($"POST {Jobs}/~replaced/move", """{"delay_ms":3600000}""");
        await api.OkAsync($"DELETE {Jobs}/~replaced");
        await api.OkAsync($"POST {Jobs}/gather", $$$"""
            [{"create":{"id":"~gathered",{{{Later}}}},"idempotency_key":"~key","traceparent":"{{{Trace}}}",
              "tracestate":"a=~state"},
             {"cancel":"~created"},
             {"action":"put","id":"~gathered-put","body":{ {{{Later}}} }}]
            """);
        await api.OkAsync($"POST {Schedules}/gather", """
            [{"action":"put","id":"~gathered-schedule","idempotency_key":"~key","if_absent":true,
              "body":{"cron":"@yearly","route":"~hook","meta":"~meta"}}]
            """);
        await api.OkAsync($"POST {Schedules}/gather", """[{"action":"delete","id":"~gathered-schedule"}]""");
    }

    /// <summary>The lane gets more jobs than its row lists.</summary>
    private async Task FillLaneAsync()
    {
        await api.OkAsync($"PUT {Lane}", """{"concurrency":1,"gap_ms":10}""");
        for (var job = 0; job < 12; job++)
        {
            var id = $"{{~lane}}~queued{job}";
            await api.OkAsync($"POST {Jobs}", $$"""{"id":"{{id}}","lane":{"key":"~lane"},{{Later}}}""");
        }

        await api.OkAsync($"POST {Jobs}", $$"""{"id":"{~free-lane}~alone","lane":{"key":"~free-lane"},{{Later}}}""");
    }

    private async Task SendWebhooksAsync()
    {
        await api.OkAsync($"POST {Jobs}/~gathered/run");
        await api.OkAsync($"PUT {Jobs}/~refused", """{"route":"~hook","delay_ms":0,"meta":"refuse ~response"}""");
        await api.OkAsync($"PUT {Jobs}/~expired", """
            {"route":"~hook","trigger_time":"2030-01-01T00:00:00Z","expire_after_ms":1000}
            """);
        Wait();
        await api.OkAsync($"POST {Jobs}/~gathered/replay");
        await api.OkAsync($"POST {Jobs}/~refused/redrive");
        Wait();
    }

    private async Task WorkAsync()
    {
        var job = $$"""{"route":"~work","delay_ms":0,{{Content}}}""";
        foreach (var outcome in (string[])["done", "dead", "retry"])
        {
            await api.OkAsync($"PUT {Jobs}/~{outcome}", job);
            await api.OkAsync("POST /watch/~db", """{"routes":["~work"],"worker":"~worker","wait_ms":1000}""");
            await SettleNextAsync(outcome);
        }

        await api.OkAsync($"POST {Jobs}/~retry/give-up");
    }

    private async Task SettleNextAsync(string outcome)
    {
        var version = ("Time-Machine-Worker-Version", "~version");
        var pulled = await api.OkAsync($"POST {Routes}/~work/pull", """{"worker":"~worker","wait_ms":5000}""", version);
        var lease = pulled["jobs"]![0]!["lease"];
        await api.OkAsync($"POST {Routes}/~work/extend", $$"""
            {"leases":["{{lease}}"],"worker":"~worker",
             "progress":[{"lease":"{{lease}}","sequence":1,"value":"~progress"}]}
            """);
        if (outcome == "done")
        {
            var successor = """{"route":"~work","delay_ms":3600000,"meta":"~successor","tags":{"a":"~successor"}}""";
            await api.OkAsync($"PUT {Jobs}/~{outcome}?debounce=true", successor);
        }

        var error = outcome == "done" ? "" : """ "error":"~error","error_type":"~type","error_stack":"~stack", """;
        await api.OkAsync($"POST {Routes}/~work/settle", $$"""
            {"worker":"~worker","jobs":[{"lease":"{{lease}}","outcome":"{{outcome}}",{{error}}
             "progress":"~progress","trace_id":"{{api.Markers.TraceId}}"}]}
            """);
    }

    private async Task RunSchedulesAsync()
    {
        var nowMs = api.Cluster.Time.GetUtcNow().ToUnixTimeMilliseconds();
        await api.OkAsync($"POST {Schedules}/preview", """{"every_ms":1000}""");
        await api.OkAsync($"POST {Schedules}", $$"""{"id":"~schedule",{{ScheduleLane}},{{Schedule}}}""");
        await api.OkAsync(
            $"PUT {Schedules}/~second-schedule", $$"""{"lane":{"key":"~second-schedule"},{{Schedule}}}""");
        await api.OkAsync(
            $"PATCH {Schedules}/~schedule", $$"""{"id":"~schedule",{{ScheduleLane}},{{Schedule}},"keep_last":2}""");
        Wait();
        await api.OkAsync($"POST {Schedules}/~schedule/pause");
        await api.OkAsync($"POST {Schedules}/~schedule/run");
        await api.OkAsync($"POST {Schedules}/~schedule/backfill", $$"""{"from":{{nowMs - 9000}},"to":{{nowMs}}}""");
        await api.OkAsync($"POST {Schedules}/~schedule/resume");
    }

    private async Task DeclareAsync()
    {
        var result = await api.OkAsync("POST /application/~db/~application", """
            {"instance":"~instance","version":"~build","put_schedules":["/~collection/~schedule"],"seen":"~seen",
             "routes":[{"id":"~work","job_type":"~class","fields":{"type":"pull","on_dead":"~notices"},
                        "defaults":{"on_dead":"~notices"}}],
             "schedules":[{"collection":"~collection","id":"~declared","meta":"~declared-meta",
                           "fields":{"route":"~work","cron":"@yearly"}}]}
            """);
        Assert.Empty(result["refused"]!.AsArray());
    }

    private async Task RestoreAsync()
    {
        var pages = new List<JsonNode> { await api.OkAsync("GET /backup?db=~db") };
        while ((string?)pages[^1]["cursor"] is { } cursor)
        {
            pages.Add(await api.OkAsync($"GET /backup?db=~db&cursor={Uri.EscapeDataString(cursor)}"));
        }

        await RunOperationAsync("""{"action":"delete","filter":{"id_prefix":"~batch"}}""");
        var offset = pages.Max(static page => (long)page["offset"]!);
        var begunAt = api.Cluster.Time.GetUtcNow().ToString("O");
        foreach (var page in pages.Where(static page => (string?)page["kind"] == "jobs"))
        {
            var fields = $$""" "db":"~db","offset":{{offset}},"data":"{{page["data"]}}" """;
            const string Silent = """ "stayed_stopped":true,"stayed_paused":[{"db":"~db","id":"~hook"}] """;
            await api.OkAsync("POST /restore", $$"""{ {{fields}},{{Silent}} }""");
            await api.OkAsync("POST /restore/fill", $$"""{ {{fields}},"begun_at":"{{begunAt}}"}""");
        }
    }

    private async Task RunOperationsAsync()
    {
        var id = await RunOperationAsync("""
            {"action":"move","by_ms":1000,"filter":{"collection":"~collection","route":"~hook",
             "id_prefix":"~filter-prefix","tags":{"~filter-tag":"~filter-tag"}}}
            """);
        await api.OkAsync($"POST /operation/~db/{id}/stop");
        await RunOperationAsync("""{"action":"redrive","filter":{"reason":"~filter-reason"}}""");
        await RunOperationAsync("""{"action":"cancel","filter":{"lane_id":"~queued3"}}""");
        await RunOperationAsync("""{"action":"move","by_ms":1000,"all":true}""");
    }

    private async Task<string> RunOperationAsync(string spec)
    {
        var id = (string)(await api.OkAsync("POST /operation/~db", spec))["id"]!;
        Wait();
        Assert.Equal("done", (string?)(await api.OkAsync($"GET /operation/~db/{id}"))["state"]);
        return id;
    }

    private void Wait()
    {
        api.Cluster.Run(TimeSpan.FromSeconds(2));
        api.Cluster.Skip(TimeSpan.Zero);
    }
}
